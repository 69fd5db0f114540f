// SPDX-License-Identifier: Apache-2.0
// F88: killed edges stay listed, one alert names their holds, and one command ends those.
// The tests build on each other. tests/unit/test_lost_edges.c has the large numbers.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join as path } from 'node:path';
import test, { after } from 'node:test';
import { Admin } from './lib/admin.mjs';
import { Cluster } from './lib/cluster.mjs';
import { FastClock, MINUTE_MS } from './lib/fast-clock.mjs';
import { join } from './lib/people.mjs';
import { program, root } from './lib/place.mjs';
import { Port } from './lib/port.mjs';
import { run } from './lib/process.mjs';
import { addCourier, environment, startReceivers } from './lib/receivers.mjs';
import { Tenant, chat, edgesReady, importPrices, mockStats, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const DOLLAR = 1e9;
let cluster = null;
after(() => cluster.stop());
const clock = new FastClock({ after });
cluster = Cluster.make({ after }, { nodes: 1, edges: 4, initArgs: ['--web-port', '0'], env: { ...environment, ...clock.env } });
await cluster.init();
appendFileSync(path(cluster.dir, 'node-1.conf'), '[limits]\ndisk_free_percent = 0\ndisk_free_mb = 1\n[backup]\ncopied = true\n');
const conf = path(cluster.dir, 'edge-1.conf');
writeFileSync(conf, readFileSync(conf, 'utf8').replace('[web]\n', '$&operator_org = ops\n'));
await cluster.startNode(1);
await cluster.leader();
await importPrices(cluster, { flat: priced({ input_cost_per_request: '1', input_cost_per_token: '0', output_cost_per_token: '0' }) });
const [ops, acme, other] = [await Tenant.create(cluster, 'ops'),
    await Tenant.create(cluster, 'acme', { deposit: '100' }), await Tenant.create(cluster, 'other', { deposit: '100' })];
const [acmeKey, otherKey] = [(await acme.key('app')).api_key, (await other.key('app')).api_key];
const { relay, web } = await startReceivers({ after }, cluster);
addCourier(cluster, 1, { relay }, 60_000);
await ops.ctl('channel', 'put', '--kind', 'webhook', '--to', web.url('/ops'));
await Promise.all([1, 2, 3, 4].map((n) => cluster.startEdge(n)));
await edgesReady(cluster);

const told = () => web.at('/ops').flatMap(({ json }) => json.alerts);
const pass = (ms) => clock.pass(ms, { stepMs: 8000 });
const passUntil = (what, condition) => until(what, async () => {
    await pass(24_000);
    return condition();
}, { deadlineMs: 3 * MINUTE_MS });
const endAll = (...args) => cluster.ctl('hold', 'end', '--all', ...args);
const figures = ({ holds, held, charged, released }) => [holds, held, charged, released];
const onTerminal = async (...args) => (await run('python3',
    [path(root, 'tests/e2e/lib/terminal.py'), '[]', program('holdfastctl'), ...args, '--config', cluster.dir], { env: cluster.env })).json.shown;
const operator = async () => new Admin(cluster.made.web).session((await cluster.ctl('web')).link);

/** Sends the ledger one command on a connection of its own, because idle ones are closed. */
async function send(t, ...command) {
    return (await (await Port.open(t, cluster, clock)).batch([command]))[0].code;
}

/** Holds money as a direct client does. */
async function hold(t, cred, dollars, seconds) {
    const port = await Port.open(t, cluster, clock);
    const it = { hold: port.newId(), token: randomBytes(32) };
    await port.all([['reserve', { cred, id: it.hold }, { token: it.token, ttl_us: seconds * 1e6, candidates: [{ amount: dollars * DOLLAR }] }]]);
    return it;
}

test('F88 three killed edges stay listed, and that alone fails no check', async () => {
    const hang = (edge, key) => post(cluster.edgeUrl(edge), key, chat('flat', { metadata: { mock_hang: '1' } }), { agent: false }).catch(() => {});
    const calls = [hang(2, acmeKey), hang(3, acmeKey)];
    await until('two calls', async () => (await mockStats(cluster)).received === 2);
    await pass(2 * MINUTE_MS); // The deadlines are further apart than an alert usually waits.
    calls.push(hang(4, acmeKey), hang(4, otherKey));
    await until('four calls', async () => (await mockStats(cluster)).received === 4);
    const names = (await cluster.ctl('status')).edges.map(({ name }) => name);
    await Promise.all([2, 3, 4].map((n) => cluster.killEdge(n)));
    await Promise.all(calls);
    await pass(12_000);
    const silent = await cluster.ctl('status', '--check');
    assert.deepEqual(silent.attention.map(({ kind, severity }) => `${kind} ${severity}`), Array(3).fill('edge warning'));
    await pass(MINUTE_MS);

    const status = await cluster.ctl('status', '--check', '--strict');
    assert.deepEqual([status.edges.length, status.attention, status.all_well], [1, [], true]);
    assert.deepEqual(status.lost_edges.map(({ state }) => state), ['lost', 'lost', 'lost']);
    assert.deepEqual([...status.edges, ...status.lost_edges].map(({ name }) => name).sort(), names.sort());
    assert.match(await onTerminal('status'), /lost.edges +\S+:\d+ did not sign off; last report at /);
    assert.deepEqual((await (await operator()).ok('cluster')).lost_edges, status.lost_edges);
});

test('F88 one alert names all their holds, and no tenant learns the sum', async (t) => {
    const alert = await passUntil('the alert', () => told()[0]);
    const { holds } = await acme.ctl('hold', 'list');
    const text = `$4.00 is held in 4 unconfirmed holds. It will be charged in full from ${holds[0].ends_by_itself.slice(0, 19)}Z on.`;
    assert.equal(alert.text, text);
    assert.match(alert.advice, /'holdfastctl hold end --all --percent N'/);
    const { status, json } = await cluster.tryCtl('status', '--check');
    assert.deepEqual([status, json.all_well, json.attention.map((line) => [line.kind, line.text])], [4, true, [['unconfirmed_holds', text]]]);

    const ownerOf = (org) => join(cluster, org, `owner@${org}.example`, 'owner');
    assert.equal((await (await ownerOf('ops')).ok('attention')).attention[0].text, text);
    const tenant = await ownerOf('other');
    assert.deepEqual((await tenant.ok('attention')).attention, []);
    assert.equal((await tenant.send('hold/end', { all: true, percent: 0 })).status, 403);
    const port = await Port.open(t, cluster, clock);
    const { admin_token: cred } = await other.ctl('token', 'create', '--label', 'direct', '--role', 'viewer');
    for (const head of [{}, { cred, org: other.org, of: 1 }]) {
        assert.deepEqual((await port.query('attention', head)).rows.map((row) => row.text), ['Some holds are unconfirmed.']);
    }
});

test('F88 hold end --all refuses options that do not fit', async () => {
    for (const [args, message] of [
        ['--all', /^--percent NUMBER is missing/],
        ['--all --percent 101', /^--percent: expected a number from 0 to 100/],
        ['--all --percent 5 --confirm yes', /^--confirm: expected a time/],
        ['--all --percent 5 --confirm 2100-01-01T00:00:00Z', /^--confirm is in the future/],
        ['--all --charge 0', /^--charge and --all exclude each other/],
        ['--percent 5', /^--percent needs --all/],
        ['--charge 0', /^--hold UUID is missing/],
    ]) {
        const { status, json } = await cluster.tryCtl('hold', 'end', ...args.split(' '));
        assert.equal(status, 2, args);
        assert.match(json.error.message, message);
    }
});

test('F88 hold end --all ends the holds of its preview, and no batch or open hold', async (t) => {
    const revoked = await acme.key('revoked');
    await hold(t, revoked.api_key, 10, 3600);
    await acme.ctl('key', 'revoke', '--key', 'revoked');
    const batch = await hold(t, acmeKey, 20, 8);
    assert.equal(await send(t, 'batch_open', { org: acme.org }, { ...batch, provider: 'mock', api: 'chat', lines: 1, create_us: 8e6 }), 'OK');
    const tokenFile = path(cluster.dir, 'poller.token');
    await cluster.ctl('service', 'make', '--name', 'poller', '--rights', 'batches', '--out', tokenFile);
    assert.equal(await send(t, 'batch_find', { org: acme.org, cred: readFileSync(tokenFile, 'utf8').trim() }, { hold: batch.hold }), 'OK');
    await passUntil('the lost batch to be unconfirmed', async () => (await acme.show()).unconfirmed === '23.00');

    const preview = await endAll('--percent', '25');
    assert.deepEqual([preview.preview, ...figures(preview)], [true, 4, '4.00', '1.00', '3.00']);
    const shown = await onTerminal('hold', 'end', '--all', '--percent', '25');
    assert.match(shown, /settlement\s+is\s+ignored[^]*would end 4 unconfirmed holds of \$4/);
    assert.ok(shown.includes(`--confirm ${preview.confirm}`));
    const late = await hold(t, otherKey, 8, 8);
    await passUntil('a further hold', async () => (await other.show()).unconfirmed === '9.00');

    const agreed = ['--percent', '25', '--confirm', preview.confirm];
    assert.deepEqual(figures(await endAll(...agreed, '--org', 'other')), [1, '1.00', '0.25', '0.75']);
    assert.deepEqual(figures(await endAll(...agreed)), [3, '3.00', '0.75', '2.25']);
    assert.deepEqual(figures(await endAll(...agreed)), [0, '0.00', '0.00', '0.00']);
    const books = async (org) => [(await org.show()).usage, (await org.show()).held];
    assert.deepEqual([await books(acme), await books(other)], [['0.75', '30.00'], ['0.25', '8.00']]);

    const session = await operator();
    const { confirm } = await session.ok('hold/end', { all: true, percent: 50 });
    assert.deepEqual(figures(await session.ok('hold/end', { all: true, percent: 50, confirm })), [1, '8.00', '4.00', '4.00']);
    assert.equal(await send(t, 'settle', { org: other.org }, { ...late, source: 1, cost: 7 * DOLLAR }), 'OK');
    assert.deepEqual(await books(other), ['4.25', '0.00']);

    const [line] = (await cluster.ctl('status')).attention;
    assert.match(line.advice, /^Find the holds of batches \(1\)/);
    await acme.ctl('hold', 'end', '--hold', (await acme.ctl('hold', 'list')).holds.find(({ held }) => held === '20.00').hold, '--charge', '0');
    await passUntil('the end of the trouble', () => told()[1]);
    assert.deepEqual(told().map(({ kind }) => kind), ['trouble', 'trouble_ended']);
});
