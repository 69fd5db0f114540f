// SPDX-License-Identifier: Apache-2.0
// F124: `status` warns if edges differ in a setting that decides which budget or guardrail applies.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { reload } from './lib/reload.mjs';
import { importPrices, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const cluster = await Cluster.start({ after }, { nodes: 1, edges: 3 });
await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.01' }) });
const fileOf = (n) => `${cluster.dir}/edge-${n}.conf`;
const original = [1, 2, 3].map((n) => readFileSync(fileOf(n), 'utf8'));
const portOf = (n) => new URL(cluster.edgeUrl(n)).port;

function configure(n, settings, sections = '') {
    writeFileSync(fileOf(n), `${original[n - 1].replace('[edge]\n', `[edge]\n${settings}\n`)}\n${sections}\n`);
}

async function restart(n, ...configuration) {
    await cluster.endEdge(n);
    configure(n, ...configuration);
    await cluster.startEdge(n);
}

/** Waits until `status` lists these states of edges, and warns of exactly these settings. */
const warnings = (settings, states = 'serving,serving,serving') => until(`warnings about [${settings}]`, async () => {
    const status = await cluster.ctl('status');
    const lines = status.attention.filter(({ kind }) => kind === 'unlike_edges');
    const isComplete = String(status.edges.map(({ state }) => state).toSorted()) === states;
    return isComplete && String(lines.map(({ subject }) => subject).toSorted()) === String(settings) && lines;
});

test('F124 status names the setting and the edge that differ, and no default or local setting', async () => {
    await restart(3, 'customer_header = x-tenant\nread_client_ids = true\nuser_header = x-holdfast-user\ndebug_log = true');
    const [line] = await warnings(['customer_header']);
    assert.equal(line.severity, 'warning');
    assert.match(line.text, new RegExp(`^The setting customer_header is different on \\S+:${portOf(3)} than on \\S+, \\S+\\. `));
    assert.doesNotMatch(line.text + line.advice, /x-tenant/);
    await assert.rejects(cluster.ctl('status', '--check'));

    await restart(3, 'header_prefix = x-acme\nread_client_ids = false');
    await warnings(['header_prefix', 'read_client_ids']);
    await restart(3, '');
    await warnings([]);
});

test('F124 status compares patterns after a reload, in any order', async () => {
    const [ticket, project] = ['[pattern ticket]\nexpression = T-[0-9]+\n', '[pattern project]\nexpression = bluebird\n'];
    const change = (n, sections) => {
        configure(n, '', sections);
        return reload(cluster.edges.get(n));
    };
    await change(1, ticket + project);
    assert.doesNotMatch(JSON.stringify(await warnings(['[pattern]'])), /bluebird/);
    await change(2, project + ticket);
    await change(3, ticket + project);
    await warnings([]);
});

test('F124 an edge that drains is not compared', async () => {
    await restart(3, 'drain_delay_ms = 600000');
    await warnings(['[pattern]']);
    process.kill(cluster.edges.get(3).pid, 'SIGTERM');
    await warnings([], 'draining,serving,serving');
    await cluster.killEdge(3);
});
