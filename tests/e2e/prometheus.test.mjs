// SPDX-License-Identifier: Apache-2.0
// F48: a real Prometheus, configured with the YAML of the manual, scrapes a cluster. Only the
// addresses of the targets are replaced. Most of the time passes in waiting for the second scrape.
import assert from 'node:assert/strict';
import { appendFileSync, copyFileSync, readFileSync, statfsSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import test from 'node:test';
import { parse, stringify } from 'yaml';
import { portOf, startMetered } from './lib/metered.mjs';
import { freePorts, root, temporary } from './lib/place.mjs';
import { Program } from './lib/process.mjs';
import { prometheus, rulesFile } from './lib/rules.mjs';
import { Tenant, chat, post } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

/** @typedef {import('./lib/cluster.mjs').Cluster} Cluster */
/** @typedef {(path: string, parameters?: Record<string, string>) => Promise<any>} Api */

const skip = !prometheus && 'no Prometheus: run tools/setup --tests';
const manual = readFileSync(join(root, 'docs/operate/monitoring.md'), 'utf8');
const dashboard = JSON.parse(readFileSync(join(root, 'tools/packaging/holdfast-grafana.json'), 'utf8'));

/** The scrape interval that Grafana's data source assumes by default. */
const GRAFANA_SCRAPE_S = 15;
/** Grafana's $__interval is the period divided by a panel's width. This is its minimum, the hardest case. */
const INTERVAL_S = GRAFANA_SCRAPE_S;
const RATE_INTERVAL_S = Math.max(INTERVAL_S + GRAFANA_SCRAPE_S, 4 * GRAFANA_SCRAPE_S);
/** This is long enough for two scrapes even at Prometheus's default of one a minute. */
const DATA_DEADLINE_MS = 135_000;
/** The node whose disk will soon be full. */
const FILLING = 2;

/** @type {{title: string, query: string}[]} */
const QUERIES = dashboard.panels.flatMap(({ title, targets = [] }) => targets.map(({ refId, expr }) => ({
    title: `${title} (${refId})`,
    query: expr.replaceAll('$__rate_interval', `${RATE_INTERVAL_S}s`).replaceAll('$__range', dashboard.time.from.replace('now-', '')),
})));

/** @param {Program} program */
const targetOf = async (program) => `127.0.0.1:${await portOf(program)}`;

/**
 * Gives one node less than twice its minimum of free space, and the others plenty.
 * @param {Cluster} cluster
 */
function limitDisks(cluster) {
    const { bavail, bsize } = statfsSync(cluster.dir);
    for (const n of [1, 2, 3]) {
        const minimumMb = n === FILLING ? Math.floor(0.7 * bavail * bsize / 2 ** 20) : 1;
        appendFileSync(join(cluster.dir, `node-${n}.conf`), `[limits]\ndisk_free_percent = 0\ndisk_free_mb = ${minimumMb}\n`);
    }
}

/**
 * @param {import('node:test').TestContext} t
 * @param {Cluster} cluster
 * @returns {Promise<Api>} a function that returns the `data` of an API response
 */
async function startPrometheus(t, cluster) {
    const config = parse(/```yaml\n(.*?)```/s.exec(manual)[1]);
    const programs = { '127.0.0.1:9464': cluster.edges, '127.0.0.1:9465': cluster.nodes };
    for (const group of config.scrape_configs.flatMap((job) => job.static_configs)) {
        group.targets = await Promise.all(group.targets.flatMap((target) => [...programs[target].values()]).map(targetOf));
    }
    const folder = temporary(t);
    writeFileSync(join(folder, 'prometheus.yml'), stringify(config));
    copyFileSync(rulesFile, join(folder, basename(rulesFile)));
    const [port] = await freePorts(1);
    const server = new Program(prometheus,
        ['--config.file=prometheus.yml', '--storage.tsdb.path=data', `--web.listen-address=127.0.0.1:${port}`], { cwd: folder });
    t.after(() => server.end());
    await server.waitLine(/Server is ready to receive web requests/);
    return async (path, parameters = {}) => {
        const response = await fetch(`http://127.0.0.1:${port}/api/v1/${path}?${new URLSearchParams(parameters)}`);
        const body = await response.json();
        assert.equal(body.status, 'success', body.error);
        return body.data;
    };
}

/**
 * Returns the titles of the queries that give Grafana nothing to draw.
 * @param {Api} api
 * @returns {Promise<string[]>}
 */
async function emptyQueries(api) {
    const empty = [];
    for (const { title, query } of QUERIES) {
        const { result } = await api('query', { query });
        if (!result.some(({ value: [, number] }) => Number.isFinite(Number(number)))) {
            empty.push(title);
        }
    }
    return empty;
}

test('F48 Prometheus works with the configuration in the manual', { skip }, async (t) => {
    const cluster = await startMetered(t, limitDisks);
    const api = await startPrometheus(t, cluster);
    const tenant = await Tenant.create(cluster, 'acme', { deposit: '10' });
    const key = await tenant.key('k');

    await t.test('each query of the Grafana dashboard returns data', async () => {
        assert.ok(QUERIES.length > 0);
        await until('data for each query', async () => {
            // A quantile is NaN unless there were calls between two scrapes.
            assert.equal((await post(cluster.edgeUrl(1), key.api_key, chat('flat'))).status, 200);
            const empty = await emptyQueries(api);
            assert.equal(empty.length, 0, `${empty.length} of ${QUERIES.length} queries are empty: ${empty.join(', ')}`);
            return true;
        }, { deadlineMs: DATA_DEADLINE_MS, everyMs: 2000 });
    });

    await t.test('HoldfastDiskFillsUp selects the same node as status', async () => {
        const { attention } = await cluster.ctl('status');
        assert.deepEqual(attention.filter(({ kind }) => kind === 'disk').map(({ subject }) => subject), [`${FILLING}`]);
        await until('a scrape of each node', async () => {
            const { result } = await api('query', { query: 'holdfast_ledger_disk_free_bytes' });
            return result.length === cluster.nodes.size;
        });
        const { groups } = await api('rules');
        const { query } = groups.flatMap(({ rules }) => rules).find(({ name }) => name === 'HoldfastDiskFillsUp');
        const { result } = await api('query', { query });
        assert.deepEqual(result.map(({ metric }) => metric.instance), [await targetOf(cluster.nodes.get(FILLING))]);
    });
});
