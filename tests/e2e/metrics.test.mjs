// SPDX-License-Identifier: Apache-2.0
// F48: what edges and ledger nodes tell Prometheus is well-formed, true, and fits the alert rules that
// come along. reference.test.mjs compares it with the manual.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { portOf, scrape, startMetered } from './lib/metered.mjs';
import { freePorts, root } from './lib/place.mjs';
import { Tenant, chat, edgesReady, nanos, post } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const promtool = [join(root, 'build/tools/promtool/usr/bin/promtool'), '/usr/bin/promtool'].find(existsSync);
const skip = !promtool && 'no promtool: run tools/setup --tests';

const cluster = await startMetered({ after });

/** name{labels} -> number */
async function figures(program) {
    const { text } = await scrape(await portOf(program));
    return new Map(text.split('\n').filter((line) => line && !line.startsWith('#')).map((line) => {
        const at = line.lastIndexOf(' ');
        return [line.slice(0, at), Number(line.slice(at + 1))];
    }));
}

const edge = () => cluster.edges.get(1);
const nodes = () => [...cluster.nodes.values()];

const tenant = await Tenant.create(cluster, 'metered', { deposit: '10' });
const key = await tenant.key('k');
const poor = await tenant.key('poor');
await tenant.budget('key', poor.key, '0.0005');
const ask = (apiKey, model, rest) => post(cluster.edgeUrl(1), apiKey, chat(model, rest));

test('F48_the_figures_of_an_edge_are_what_happened', async () => {
    for (let i = 0; i < 5; i++) {
        assert.equal((await ask(key.api_key, 'flat')).status, 200);
    }
    assert.equal((await ask(key.api_key, 'flat', { stream: true })).status, 200);
    assert.equal((await ask(poor.api_key, 'flat')).status, 402);
    assert.equal((await ask(poor.api_key, 'flat')).status, 402);
    assert.equal((await ask('sk-hf-nobody', 'flat')).status, 401);
    assert.equal((await ask(key.api_key, 'nobody')).status, 502);
    await tenant.quiet();
    const f = await until('all counted', async () => {
        const now = await figures(edge());
        return now.get('holdfast_edge_calls_in_flight') === 0 && now;
    });
    assert.equal(f.get('holdfast_edge_responses_total{status="402"}'), 2);
    assert.equal(f.get('holdfast_edge_responses_total{status="401"}'), 1);
    assert.equal(f.get('holdfast_edge_responses_total{status="502"}'), 1);
    assert.equal(f.get('holdfast_edge_errors_total{type="request_exceeds_budget",code="request_exceeds_budget"}'), 2);
    for (const [ceiling, n] of [['credit', 0], ['budget', 2], ['rate', 0]]) { // F26
        assert.equal(f.get(`holdfast_edge_refusals_total{ceiling="${ceiling}"}`), n);
    }
    assert.equal(f.get('holdfast_edge_holds_total{event="reserved"}'), 7);
    assert.equal(f.get('holdfast_edge_holds_total{event="settled_usage"}'), 6);
    assert.equal(f.get('holdfast_edge_holds_total{event="released"}'), 1);
    assert.equal(f.get('holdfast_edge_holds_total{event="forestalled"}'), 0);
    assert.equal(f.get('holdfast_edge_charged_dollars_total'), 0.006);
    assert.equal(f.get('holdfast_edge_provider_calls_total{provider="mock",end="answered"}'), 6);
    assert.equal(f.get('holdfast_edge_provider_calls_total{provider="nobody",end="not_sent"}'), 1);
    assert.equal(f.get('holdfast_edge_provider_first_byte_seconds_count{provider="mock"}'), 6);
    assert.equal(f.get('holdfast_edge_reserve_seconds_count'), 9);
    assert.equal(f.get('holdfast_edge_settle_seconds_count'), 7);
    assert.equal(f.get('holdfast_edge_ledger_answers'), f.get('holdfast_edge_workers'));
    assert.equal((await tenant.show()).usage_nanos, nanos('0.006'));
});

test('F48_the_figures_of_the_nodes_agree_with_the_books', async () => {
    const leader = await cluster.leader();
    const reached = Math.max(...(await cluster.ctl('status')).nodes.map((node) => node.commit_index));
    const all = await until('all nodes at one index, behind what was done', async () => {
        const now = await Promise.all(nodes().map(figures));
        return new Set(now.map((f) => f.get('holdfast_ledger_applied_index'))).size === 1 &&
            now[0].get('holdfast_ledger_applied_index') >= reached && now;
    });
    const org = await tenant.show();
    for (const f of all) {
        assert.equal(f.get('holdfast_ledger_leader'), leader);
        assert.equal(f.get('holdfast_ledger_drift_dollars'), 0);
        assert.equal(f.get('holdfast_ledger_open_holds'), 0);
        assert.equal(f.get('holdfast_ledger_diverged'), 0);
        assert.equal(f.get('holdfast_ledger_strangers_refused_total'), 0);
        assert.equal(f.get('holdfast_ledger_holds_total{event="reserved"}'), 7);
        assert.equal(f.get('holdfast_ledger_holds_total{event="settled"}'), org.settled);
        assert.equal(f.get('holdfast_ledger_holds_total{event="released"}'), 1);
        assert.equal(f.get('holdfast_ledger_settled_dollars_total'), 0.006);
        assert.equal(f.get('holdfast_ledger_results_total{code="request_exceeds_budget",name="REQUEST_EXCEEDS_BUDGET"}'), 2);
        assert.ok(f.get('holdfast_ledger_disk_free_bytes') > 0);
        assert.ok(f.get('holdfast_ledger_log_bytes') > 0);
    }
    assert.equal(all.filter((f) => f.get('holdfast_ledger_role{role="leader"}') === 1).length, 1);
    const lags = [...all.find((f) => f.get('holdfast_ledger_role{role="leader"}') === 1).keys()]
        .filter((name) => name.startsWith('holdfast_ledger_peer_lag_entries{'));
    assert.equal(lags.length, 2);
});

test('F48_promtool_finds_nothing_to_say', { skip }, async () => {
    for (const program of [edge(), ...nodes()]) {
        const { status, type, text } = await scrape(await portOf(program));
        assert.equal(status, 200);
        assert.match(type, /^text\/plain; version=0\.0\.4/);
        const said = spawnSync(promtool, ['check', 'metrics'], { input: text, encoding: 'utf8' });
        assert.equal(said.status, 0, said.stdout + said.stderr);
        assert.equal(said.stdout + said.stderr, '');
    }
    assert.equal((await scrape(await portOf(edge()), '/')).status, 404);
});

const scrapeAll = async () =>
    (await Promise.all([edge(), ...nodes()].map(async (p) => (await scrape(await portOf(p))).text))).join('');

/** Checks a file of rules with promtool, and that the programs serve every figure in it. */
async function checkRules(file) {
    execFileSync(promtool, ['check', 'rules', file]);
    const served = await scrapeAll();
    for (const name of readFileSync(file, 'utf8').match(/\b(holdfast|process)_[a-z_]+/g)) {
        assert.ok(served.includes(`# TYPE ${name.replace(/_bucket$/, '')} `), `no figure ${name}`);
    }
}

test('F48_the_alert_rules_are_rules_about_figures_that_exist', { skip },
    () => checkRules(join(root, 'tools/packaging/holdfast-alerts.yml')));

test('F48_the_grafana_board_asks_for_figures_that_exist', { skip }, async () => {
    const { panels } = JSON.parse(readFileSync(join(root, 'tools/packaging/holdfast-grafana.json')));
    const rules = panels.flatMap((panel) => panel.targets ?? [])
        .map(({ expr }, i) => ({ record: `query_${i}`, expr: expr.replace(/\$__(rate_interval|range)/g, '5m') }));
    const file = join(cluster.dir, 'board.yml'); // JSON is YAML
    writeFileSync(file, JSON.stringify({ groups: [{ name: 'board', rules }] }));
    await checkRules(file);
});

test('F48_no_label_has_values_that_a_client_or_a_tenant_chooses', async () => {
    // A new label must be added here, under what bounds it.
    const bounded = {
        program: ['action', 'ceiling', 'certificate', 'code', 'end', 'event', 'how', 'kind', 'le', 'name', 'program', 'reason', 'result', 'role', 'rule', 'severity', 'state', 'status', 'type', 'version', 'what'],
        configuration: ['node', 'peer', 'provider', 'route'],
        table: ['field', 'like', 'model'], // edge/base/novelty.h bounds these, and the `name` of its metrics
    };
    const mark = 'madeup';
    const other = await Tenant.create(cluster, mark, { deposit: '1' });
    const { api_key } = await other.key(mark, '--env', mark);
    const headers = Object.fromEntries(['customer', 'user', 'agent', 'session'].map((name) => [`x-holdfast-${name}`, mark]));
    assert.equal((await post(cluster.edgeUrl(1), api_key, chat('flat'), { headers })).status, 200);
    await post(cluster.edgeUrl(1), api_key, chat(mark));
    await post(cluster.edgeUrl(1), api_key, chat('flat'), { path: `/v1/${mark}` });
    const served = await scrapeAll();
    assert.ok(!served.includes(mark) && !served.includes(other.org));
    const labels = new Set(served.match(/(?<=[{,])\w+(?==")/g));
    assert.deepEqual([...labels.difference(new Set(Object.values(bounded).flat()))], []);
});

test('F48_two_edges_share_a_port_and_the_metrics_follow', async () => {
    const file = join(cluster.dir, 'edge-1.conf');
    const [port] = await freePorts(1);
    await cluster.endEdge(1);
    writeFileSync(file, readFileSync(file, 'utf8').replace('metrics = 127.0.0.1:0', `share_port = true\nmetrics = 127.0.0.1:${port}`));
    await cluster.startEdge(1);
    const old = edge();
    try {
        await cluster.startEdge(1); // a new version, with the same configuration
        await edge().waitLine(/"event":"metrics_waiting"/);
        assert.equal((await scrape(port)).status, 200);
    } finally {
        assert.deepEqual(await old.end(), { code: 0, signal: null });
    }
    assert.equal(await portOf(edge()), port);
    assert.equal((await scrape(port)).status, 200);
    await edgesReady(cluster); // it has the prices
    assert.equal((await ask(key.api_key, 'flat')).status, 200);
});
