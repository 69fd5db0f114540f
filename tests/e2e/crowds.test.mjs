// SPDX-License-Identifier: Apache-2.0
// Crowds of refusals (F51): calls that cannot be served, in a loop, by whoever has a revoked key, no
// money, or a captured edge's certificate. They fill no log. As soon as the cause ends, the next call
// is served.
import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { pauseProvider } from './lib/paused.mjs';
import { Tenant, chat, importPrices, post, priced, readLog } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';
import { NONE, REQUEST, STATUS, Wire, bytesOf, command, decode, request, uuid7 } from './lib/wire.mjs';

const CROWD = 5000;
const FRAME = 20; // commands in one request
const LOGGED = 100 + FRAME; // ledger/node/crowd.h; a frame's commands are in one entry

const cluster = await Cluster.start({ after }, { nodes: 3, edges: 1 });
await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001' }) });
const pem = (name) => readFileSync(join(cluster.dir, 'certs', name));

async function toLeader() {
    const section = readFileSync(join(cluster.dir, 'cluster.conf'), 'utf8').split(/^\[/m)
        .find((part) => part.startsWith(`node ${leader}]`));
    return Wire.open(Number(/^client = .*:(\d+)/m.exec(section)[1]),
        { ca: pem('client-ca.crt'), cert: pem('edge-1.pem'), key: pem('edge-1.pem'), checkName: false });
}
const leader = await cluster.leader();
const wire = await toLeader();
after(() => wire.close());

const reserve = (key, model = 'flat') => () => command('reserve',
    { token: randomBytes(32), price_version: 1, ttl_us: 60_000_000, candidates: [{ model, amount: 1_000_000 }] },
    { cred: createHash('sha256').update(key).digest() });

/** Sends a crowd of commands; all get this code. */
async function crowd(make, code) {
    const began = performance.now();
    for (let sent = 0; sent < CROWD; sent += FRAME) {
        const [[, status], items] = await wire.ask(
            request(cluster.made.cluster, REQUEST.commands, Array.from({ length: FRAME }, make)));
        assert.equal(status, STATUS.done);
        items.forEach((item) => assert.equal(decode(item[3])[0], code));
    }
    return Math.round(CROWD / (performance.now() - began) * 1000);
}

/** How many commands with this result the log holds. */
async function logged(code) {
    const { commands } = await readLog(cluster, leader);
    return commands.filter((line) => line.result.code === code).length;
}

async function fillsNoLog(t, make, number, name) {
    const before = await logged(name);
    const rate = await crowd(make, number);
    const written = await logged(name) - before;
    t.diagnostic(`${CROWD} times ${name}: ${written} in the log, ${rate} a second`);
    assert.ok(written <= LOGGED, `${written} in the log`);
}

/** A call over the edge. */
const call = async (key) => (await post(cluster.edgeUrl(1), key, chat('flat'))).status;

test('F51_strangers_fill_no_log', async (t) => {
    const org = randomBytes(16);
    await fillsNoLog(t, reserve('sk-hf-unknown'), 2, 'UNAUTHENTICATED');
    await fillsNoLog(t, () => command('settle', { hold: uuid7(), token: randomBytes(32), source: 1, cost: 1 }, { org }), 20, 'ORG_UNKNOWN');
});

test('F51_a_revoked_key_in_a_loop_fills_no_log', async (t) => {
    const org = await Tenant.create(cluster, 'revoked', { deposit: '1' });
    const old = await org.key('old');
    await org.ctl('key', 'revoke', '--key', String(old.key));
    await fillsNoLog(t, reserve(old.api_key), 4, 'KEY_REVOKED');
    assert.equal(await call(old.api_key), 401);
    assert.equal(await call((await org.key('new')).api_key), 200);
});

test('F51_who_never_paid_fills_no_log_and_is_served_once_he_pays', async (t) => {
    const org = await Tenant.create(cluster, 'poor');
    const { api_key: key } = await org.key('k');
    await fillsNoLog(t, reserve(key), 10, 'INSUFFICIENT_CREDIT');
    assert.equal(await call(key), 402);
    await org.ctl('deposit', '--amount', '1');
    assert.equal(await call(key), 200);
});

test('F51_a_spent_budget_fills_no_log_and_serves_once_it_is_raised', async (t) => {
    const org = await Tenant.create(cluster, 'tight', { deposit: '1' });
    const { api_key: key } = await org.key('k');
    const budget = await org.budget('org', null, '0.001');
    assert.equal(await call(key), 200);
    await until('the call to be settled', async () => (await org.show()).usage_nanos > 0);
    await fillsNoLog(t, reserve(key), 11, 'BUDGET_EXCEEDED');
    assert.equal(await call(key), 402);
    await org.ctl('budget', 'put', '--budget', String(budget), '--limit', '1');
    assert.equal(await call(key), 200);
});

test('F51_a_paused_org_fills_no_log_and_is_served_once_it_goes_on', async (t) => {
    const org = await Tenant.create(cluster, 'paused', { deposit: '1' });
    const { api_key: key } = await org.key('k');
    await org.ctl('org', 'pause');
    await fillsNoLog(t, reserve(key), 6, 'PAUSED');
    await org.ctl('org', 'resume');
    assert.equal(await call(key), 200);
});

test('F51_money_of_a_running_call_is_there_for_the_next_one_at_once', async (t) => {
    const org = await Tenant.create(cluster, 'single', { deposit: '0.0015' });
    const { api_key: key } = await org.key('k');
    const provider = pauseProvider(t, cluster);
    const running = post(cluster.edgeUrl(1), key, chat('flat', { metadata: { mock_status: '400' } })); // it costs nothing
    await until('a hold', async () => (await org.show()).open_holds > 0);
    await fillsNoLog(t, reserve(key), 44, 'CREDIT_IN_FLIGHT');
    provider.resume();
    assert.equal((await running).status, 400);
    assert.equal(await call(key), 200);
});

test('F51_models_without_a_price_fill_no_log', async (t) => {
    const org = await Tenant.create(cluster, 'odd', { deposit: '1' });
    const { api_key: key } = await org.key('k');
    await fillsNoLog(t, reserve(key, 'unheard-of'), 8, 'MODEL_UNPRICED');
    assert.equal(await call(key), 200);
});

test('F51_invented_holds_of_a_captured_edge_fill_no_log', async (t) => {
    const org = await Tenant.create(cluster, 'victim', { deposit: '1' });
    const { api_key: key } = await org.key('k');
    const head = { org: bytesOf(org.org) };
    const token = randomBytes(32);
    await fillsNoLog(t, () => command('settle', { hold: uuid7(), token, source: 1, cost: 1 }, head), 14, 'HOLD_UNKNOWN');
    await fillsNoLog(t, () => command('extend', { hold: uuid7(), token, amount: 1, ttl_us: 60_000_000 },
        { cred: createHash('sha256').update(key).digest() }), 14, 'HOLD_UNKNOWN');
    await fillsNoLog(t, () => command('release', { hold: uuid7(), token }, head), 14, 'HOLD_UNKNOWN');
    assert.equal(await call(key), 200);
});

test('F22_F51_names_that_are_too_long_are_refused_before_the_ledger', async () => {
    const org = await Tenant.create(cluster, 'wordy', { deposit: '1' });
    const { api_key: key } = await org.key('k');
    const named = (field, n) => post(cluster.edgeUrl(1), key, chat('flat'), { headers: { [field]: 'x'.repeat(n) } });
    for (const field of ['x-holdfast-user', 'x-holdfast-agent', 'x-holdfast-env']) {
        const { status, body } = await named(field, 129);
        assert.equal(status, 400);
        assert.match(JSON.parse(body).error.message, new RegExp(`${field} must be at most 128 bytes`));
        assert.equal((await named(field, 128)).status, 200);
    }
    assert.equal((await named('user-agent', 8000)).status, 200); // it stays at the edge
});
