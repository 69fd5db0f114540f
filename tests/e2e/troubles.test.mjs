// SPDX-License-Identifier: Apache-2.0
// F86: a lasting trouble of the cluster reaches the operator's channels once, and once when it ends.
// tests/unit/test_troubles.c has the rules for the timing.
import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { ADMIN_KEY, callAt, startBillingMock } from './lib/bill.mjs';
import { Cluster } from './lib/cluster.mjs';
import { FastClock, MINUTE_MS } from './lib/fast-clock.mjs';
import { run } from './lib/process.mjs';
import { addCourier, environment, startReceivers } from './lib/receivers.mjs';
import { reload } from './lib/reload.mjs';
import { Tenant, chat, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

function edit(cluster, name, from, to) {
    const conf = join(cluster.dir, name);
    writeFileSync(conf, readFileSync(conf, 'utf8').replace(from, to));
}

/** Starts the nodes, and gives each edge a courier. `passUntil` lets time pass until its condition holds. */
async function prepare(t, { nodes, edges, stepMs, billed = false }) {
    let cluster = null;
    t.after(() => cluster.stop());
    const clock = new FastClock(t);
    const mock = billed && await startBillingMock(t, clock.env);
    cluster = Cluster.make(t, { nodes, edges, ...billed && { providerUrl: `${mock}/v1` }, initArgs: ['--web-port', '0'], env: { ...environment, ...clock.env } });
    await cluster.init();
    const pass = (ms) => clock.pass(ms, { stepMs });
    const passUntil = (what, condition) => until(what, async () => {
        await pass(5000);
        return condition();
    }, { deadlineMs: 3 * MINUTE_MS });
    for (let n = 1; n <= nodes; n++) {
        edit(cluster, `node-${n}.conf`, /\[raft]\nelection.*\n|$/, '[raft]\nelection_timeout_ms = 2000\n');
        appendFileSync(join(cluster.dir, `node-${n}.conf`), '[limits]\ndisk_free_percent = 0\ndisk_free_mb = 1\n');
        await cluster.startNode(n);
    }
    await cluster.leader();
    await importPrices(cluster, { flat: priced({ input_cost_per_token: '1e-6', output_cost_per_token: '1e-6' }) });
    const { relay, web } = await startReceivers(t, cluster);
    for (let n = 1; n <= edges; n++) {
        addCourier(cluster, n, { relay }, 20_000);
    }
    const orgWithHook = async (name) => {
        const org = await Tenant.create(cluster, name);
        await org.ctl('channel', 'put', '--kind', 'webhook', '--to', web.url(`/${name}`));
        return org;
    };
    const told = (name) => web.at(`/${name}`).flatMap(({ json }) => json.alerts);
    return { cluster, clock, mock, relay, web, pass, passUntil, orgWithHook, told };
}

test('F86 a sole org hears once of a dead node and of its return, although leader and courier change', async (t) => {
    const { cluster, relay, web, pass, passUntil, orgWithHook, told } = await prepare(t, { nodes: 3, edges: 2, stepMs: 500 });
    const acme = await orgWithHook('acme');
    await cluster.startEdge(1);
    await acme.ctl('channel', 'put', '--kind', 'slack', '--to', web.url('/slack'));
    await acme.ctl('channel', 'put', '--kind', 'email', '--to', 'ops@acme.example', '--label', 'ops');
    const [, code] = /Code: +(\S+)/.exec((await relay.mailTo('ops@acme.example')).text);
    await acme.ctl('channel', 'confirm', '--channel', 'ops', '--code', code);
    await cluster.lead(1);
    await cluster.killNode(3);
    const began = await passUntil('the alert', () => told('acme')[0]);
    assert.deepEqual([began.kind, began.trouble, began.name, began.severity, began.title],
        ['trouble', 'node', '3', 'critical', 'Critical: Node 3 is unreachable']);
    assert.ok(Date.parse(began.time) - Date.parse(began.since) >= MINUTE_MS);
    const mail = await relay.mailTo('ops@acme.example', ({ fields }) => fields.subject.includes(began.title));
    for (const body of [mail.text, mail.html, (await web.wait('/slack'))[0].body]) {
        assert.ok(body.includes('Start the node, or check the network to it.'), body);
    }

    await cluster.endEdge(1);
    await cluster.lead(2);
    await cluster.startEdge(2);
    await pass(1.5 * MINUTE_MS);
    assert.equal(told('acme').length, 1);
    await cluster.startNode(3);
    const ended = await passUntil('the end', () => told('acme')[1]);
    assert.deepEqual([ended.kind, ended.trouble, ended.name, ended.since, ended.title],
        ['trouble_ended', 'node', '3', began.since, 'Resolved: Node 3 is unreachable']);
    assert.deepEqual((await acme.ctl('alert', 'list')).alerts.map(({ kind }) => kind), ['trouble_ended', 'trouble', 'confirm']);
});

test('F86 a certificate without the edge\'s name is listed, and no tenant hears of it', async (t) => {
    const { cluster, pass, passUntil, orgWithHook, told } = await prepare(t, { nodes: 1, edges: 1, stepMs: 5000 });
    const tenant = await orgWithHook('tenant');
    await orgWithHook('acme');
    const lineOf = (kind) => passUntil(`a line ${kind}`, async () => (await cluster.ctl('status')).attention.find((line) => line.kind === kind));
    const change = (from, to) => {
        edit(cluster, 'edge-1.conf', from, to);
        return reload(cluster.edges.get(1));
    };
    const assertIdle = async () => {
        const lastIndex = async () => (await cluster.ctl('status')).nodes[0].last_index;
        await pass(MINUTE_MS / 2);
        const before = await lastIndex();
        await pass(2 * MINUTE_MS);
        assert.equal(await lastIndex(), before);
    };
    await cluster.startEdge(1);
    const { text, advice } = await lineOf('operator_org');
    assert.match(text, /operator_org is not set/);
    assert.equal((await cluster.ctl('cluster', 'upgrade')).notice, `${text} ${advice}`);
    assert.equal((await cluster.tryCtl('status', '--check', '--wait', '20')).status, 0);

    await change('[web]\n', '$&api_url = https://moved.example\n');
    assert.match((await lineOf('certificate_name')).advice, /'holdfastctl expose --host moved.example'/);
    assert.equal((await cluster.tryCtl('status', '--check')).status, 4);
    await assertIdle();
    const command = /printf .*/.exec(advice)[0].replace('NAME', 'acme').replace('sudo ', '').replace(/\S+$/, join(cluster.dir, 'edge-1.conf'));
    await run('sh', ['-c', command]);
    await reload(cluster.edges.get(1));
    assert.match((await passUntil('the alert', () => told('acme')[0])).text, /does not include the name moved.example/);
    assert.equal((await cluster.ctl('cluster', 'upgrade')).notice, undefined);
    await assertIdle();

    assert.equal((await cluster.ctl('alert', 'list', '--org', 'acme')).alerts[0].label, 'certificate_name');
    await change(/^api_url.*\n/m, '');
    await passUntil('the end', () => told('acme')[1]);
    assert.deepEqual(told('acme').map(({ kind }) => kind), ['trouble', 'trouble_ended']);
    assert.deepEqual((await tenant.ctl('alert', 'list')).alerts, []);
});

test('F91 a finding alerts once although two machines compare the bill, and either can accept it', async (t) => {
    const { cluster, clock, mock, pass, passUntil, orgWithHook, told } = await prepare(t, { nodes: 2, edges: 1, stepMs: 500, billed: true });
    const acme = await orgWithHook('acme');
    await acme.ctl('deposit', '--amount', '1');
    await cluster.startEdge(1);
    const { api_key: key } = await acme.key('app');
    await until('a call', async () => (await post(cluster.edgeUrl(1), key, chat('flat'))).status === 200);
    const passDays = (days) => clock.pass(days * 1440 * MINUTE_MS, { stepMs: days * 1440 * MINUTE_MS });
    await passDays(1);
    await callAt(mock, 'sk-of-a-script', 'flat');
    await passDays(2);
    await cluster.leader();

    // Each folder looks like the installation of one node.
    const files = readdirSync(cluster.dir).filter((name) => !/^node-\d.conf/.test(name));
    writeFileSync(join(cluster.dir, 'admin.key'), ADMIN_KEY);
    const reconcile = async (n, ...args) => (await run(cluster.program('holdfastctl'), ['reconcile', '--json', '--dir', `machine-${n}`, ...args],
        { cwd: cluster.dir, env: cluster.env, check: false })).json.accounts[0];
    for (const n of [1, 2]) {
        const dir = join(cluster.dir, `machine-${n}`);
        mkdirSync(dir);
        files.forEach((name) => symlinkSync(`../${name}`, join(dir, name)));
        symlinkSync(`../node-${n}.conf`, join(dir, 'node.conf'));
        const { bill } = await reconcile(n, '--connect', 'openai', '--key-file', 'admin.key', '--base-url', mock, '--ours', 'key_1', '--provider', 'mock');
        assert.equal(bill, 'differs');
    }
    const began = await passUntil('the alert', () => told('acme')[0]);
    assert.deepEqual([began.trouble, began.title], ['bill', 'Warning: The bill of openai includes spend from another key']);
    await pass(MINUTE_MS / 4);
    await reconcile(2, '--accept', began.name);
    const { bill, attention } = await cluster.ctl('status');
    assert.deepEqual([bill, attention.filter(({ kind }) => kind === 'bill'), told('acme').length], ['tolerated', [], 1]);
});
