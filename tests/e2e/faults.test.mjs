// SPDX-License-Identifier: Apache-2.0
// A node that runs and leads, but refuses calls or loses data (F48, F51): status --strict fails and
// says what to do, and an alert rule fires on the figures that the node really serves.
import assert from 'node:assert/strict';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import test, { after } from 'node:test';
import { Shim } from '../chaos/lib/shim.mjs';
import { Cluster } from './lib/cluster.mjs';
import { firing, serveMetrics } from './lib/rules.mjs';
import { temporary } from './lib/place.mjs';
import { Tenant, chat, dollars, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const shim = new Shim(temporary({ after }), 'node');
const cluster = Cluster.make({ after }, { nodes: 1, edges: 1, launch: () => ({ env: shim.env }) });
await cluster.init();
serveMetrics(cluster, 1);
await cluster.startAll();
await importPrices(cluster, { flat: priced({ input_cost_per_request: dollars(1000) }) });
const acme = await Tenant.create(cluster, 'acme', { deposit: '10' });
const key = await acme.key('k');
const call = async () => (await post(cluster.edgeUrl(1), key.api_key, chat('flat'))).status;
const conf = join(cluster.dir, 'node-1.conf');
const usage = join(cluster.dataDir(1), 'usage');
const store = join(usage, 'usage.sqlite');
const well = () => cluster.ctl('status', '--strict', '--wait', '25');

async function unwell(state, advice, rule) {
    const { json } = await until(`the state ${state}`, async () => {
        const answer = await cluster.tryCtl('status', '--strict');
        return answer.status === 4 && answer.json.nodes[0].state === state && answer;
    }, { everyMs: 100 });
    assert.match(json.unwell, advice);
    assert.equal((await cluster.tryCtl('status')).status, 0);
    await firing(cluster.nodes.get(1), { [rule]: true });
}

async function restart(meanwhile) {
    await cluster.endNode(1);
    await meanwhile();
    await cluster.startNode(1);
    await cluster.leader();
}

async function reportFails() {
    const { status, json } = await acme.tryCtl('calls');
    assert.equal(status, 1);
    assert.match(json.error.message, /damaged.*holdfastctl status/);
    assert.doesNotMatch(json.error.message, /again/);
}

async function mendAsTold() {
    const { settled } = await acme.quiet();
    await restart(async () => {
        rmSync(usage, { recursive: true });
        assert.equal((await cluster.replay(1, '--usage', usage)).status, 0);
    });
    await well();
    assert.equal((await acme.ctl('usage')).usage[0].calls, settled);
}

test('F48_a_sound_node_raises_no_alert', async () => {
    assert.equal(await call(), 200);
    await well();
    await firing(cluster.nodes.get(1), Object.fromEntries(
        ['NoRoom', 'DiskStalls', 'UsageBroken', 'UsageLost', 'ArchiveFails'].map((name) => [`Holdfast${name}`, false])));
});

test('F40_F48_damage_of_the_usage_store_is_named_and_the_advice_mends_it', async () => {
    const overwrite = (from, to) => writeFileSync(store, readFileSync(store).fill(0x5a, from, to));
    const sql = (use) => {
        const db = new DatabaseSync(store);
        const result = use(db);
        db.close();
        return result;
    };
    const advice = /move usage\/.*holdfast-replay --data DIR --usage/;
    await acme.quiet();
    await acme.ctl('calls'); // the store has them now

    await restart(() => overwrite(0, 100)); // it cannot be opened
    await unwell('usage_damaged', advice, 'HoldfastUsageBroken');
    await reportFails();
    await mendAsTold();

    await restart(() => { // it opens, and no report has met the damage yet
        const page = sql((db) => db.prepare("SELECT rootpage FROM sqlite_schema WHERE name = 'blocks'").get().rootpage);
        overwrite((page - 1) * 8192, page * 8192);
    });
    await unwell('usage_damaged', advice, 'HoldfastUsageBroken');
    await reportFails();
    await until('calls to be served', async () => await call() === 200);
    await reportFails(); // now it cannot be written either
    await mendAsTold();

    await restart(() => sql((db) => db.exec("UPDATE blocks SET facts = x'0102'"))); // SQLite sees no fault
    await reportFails();
    await unwell('usage_damaged', /a block of calls is damaged/, 'HoldfastUsageBroken');
    await mendAsTold();
});

test('F40_F48_a_usage_store_that_cannot_be_written_is_named_until_it_can', async () => {
    const lock = new DatabaseSync(store);
    lock.exec('PRAGMA busy_timeout = 20000; BEGIN IMMEDIATE');
    await until('calls to be served', async () => await call() === 200);
    assert.equal((await acme.tryCtl('usage')).status, 3); // busy: a lock may end
    await unwell('usage_failing', /database is locked/, 'HoldfastUsageBroken');
    lock.close();
    await acme.ctl('usage');
    await well();
});

/** Waits until the check from outside names this cause. `statuses`: of that check, and of the load balancers' one. */
async function outsideCheckSays(cause, statuses) {
    const ask = (path) => fetch(`${cluster.edgeUrl(1)}${path}`);
    await until('the check from outside', async () => (await (await ask('/readyz/calls')).json()).cause === cause);
    assert.deepEqual([(await ask('/readyz/calls')).status, (await ask('/readyz')).status], statuses);
}

test('F48_F51_status_fails_while_calls_are_refused_for_lack_of_disk', async () => {
    await acme.quiet();
    shim.free(100 << 20);
    await unwell('disk_short', /only 100 MB are free, and every new call is refused: make room/, 'HoldfastNoRoom');
    assert.equal(await call(), 503);
    await outsideCheckSays('ledger_disk_nearly_full', [503, 200]);
    shim.mend();
    await until('calls to be served', async () => await call() === 200);
    await outsideCheckSays(undefined, [200, 200]);
});

test('F48_F51_a_disk_that_hangs_and_an_archive_that_fails_are_named', async () => {
    await restart(() => writeFileSync(conf, `${readFileSync(conf, 'utf8')}\n[log]\ntrim_unarchived = true\narchive = cluster.conf/archive\n`));
    await acme.show();
    shim.flushSlower(30_000_000);
    assert.equal((await acme.tryCtl('deposit', '--amount', '1', '--timeout', '1')).status, 3);
    await unwell('stalled', /has not finished a write.*no call is served/, 'HoldfastDiskStalls');
    await outsideCheckSays('no_ledger', [503, 503]);
    shim.mend();
    await cluster.killNode(1);
    await cluster.startNode(1);
    await unwell('unarchived', /Fix the archive.*cluster.conf\/archive/, 'HoldfastArchiveFails');
});
