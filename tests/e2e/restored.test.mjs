// SPDX-License-Identifier: Apache-2.0
// Backup and restore in places that are not kind (F45, F40): reports are whole afterwards, two
// containers may both be process 1, and the address space may be limited.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { appendFileSync, copyFileSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { Load } from './lib/load.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { files } from './lib/programs.mjs';
import { lastReleasePrograms } from './lib/released.mjs';
import { Tenant, dollars, importPrices, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const AS_ONE = ['unshare', '-rpf', '--kill-child'];
const LIMITED = ['sh', '-c', 'ulimit -v 2000000 && exec "$@"', 'sh'];
const works = ([first, ...rest]) => spawnSync(first, [...rest, program('holdfast-ledger'), '--version']).status === 0;
const noNamespaces = !works(AS_ONE) && 'no namespaces here';
const noLimit = !works(LIMITED) && 'a sanitizer needs more address space';

let before = [];
const cluster = await Cluster.start({ after }, { nodes: 1, edges: 1, launch: () => ({ before }) });
await importPrices(cluster, { flat: priced({ input_cost_per_request: dollars(1_000_003) }) });
const acme = await Tenant.create(cluster, 'acme', { deposit: '1000' });
const key = await acme.key('k');
const conf = join(cluster.dir, 'node-1.conf');
let backups = 0;

function ledger(through, ...args) {
    const [first, ...rest] = [...through, program('holdfast-ledger'), ...args];
    return run(first, rest, { check: false });
}

async function backup(through = [], node = cluster) {
    const to = join(cluster.dir, `backup-${++backups}`);
    const answer = await ledger(through, 'backup', '--config', join(node.dir, 'node-1.conf'), '--to', to, '--json');
    assert.equal(answer.status, 0, answer.stderr);
    return { ...answer, to };
}

/** A new cluster of one node. Returns it, and what restore said. */
async function restore(t, from, { through = [], of = cluster, bin, settings = '' } = {}) {
    const renewed = Cluster.make(t, { nodes: 1, edges: 0, providerUrl: cluster.providerUrl, bin });
    await renewed.init();
    copyFileSync(join(of.dir, files.operatorToken), join(renewed.dir, files.operatorToken));
    appendFileSync(join(renewed.dir, 'node-1.conf'), settings);
    const [first, ...rest] = [...through, renewed.program('holdfast-ledger')];
    const answer = await run(first, [...rest, 'restore', '--config', join(renewed.dir, 'node-1.conf'), '--from', from, '--json'],
        { check: false });
    return { renewed, ...answer };
}

/** The reports of a restored cluster add up to its books, and have no gap. */
async function isWhole({ renewed, status, stderr, json }, org = acme.org) {
    assert.equal(status, 0, stderr);
    await renewed.startAll();
    const tenant = new Tenant(renewed, org);
    const { usage: [sum] } = await tenant.ctl('usage');
    const books = await tenant.show();
    assert.ok(books.settled > 0);
    assert.deepEqual([sum.calls, sum.cost_nanos], [books.settled, books.usage_nanos]);
    assert.deepEqual((await tenant.ctl('gaps')).gaps, []);
    assert.equal(json.usage_whole, true);
    assert.equal((await renewed.replay(1)).status, 0);
}

async function restart(through, meanwhile = () => {}) {
    await cluster.killNode(1);
    before = through;
    await until('the directory to be free', () => spawnSync('flock', ['-n', join(cluster.dataDir(1), 'LOCK'), 'true']).status === 0);
    await meanwhile();
    await cluster.startNode(1);
    await cluster.leader();
}

test('F45_F40_reports_are_whole_after_a_backup_beside_running_calls', async (t) => {
    const load = new Load(cluster, [{ apiKey: key.api_key, clients: 3 }]);
    t.after(() => load.stop());
    await load.servedMore(20);
    await until('a checkpoint', async () => (await cluster.ctl('status')).nodes[0].checkpoint_index > 0);
    await acme.ctl('usage'); // now the usage store is ahead of the state on disk
    const taken = await backup();
    await load.stop();
    assert.equal(taken.stderr, '');
    await isWhole(await restore(t, taken.to));

    const store = join(taken.to, 'usage/usage.sqlite');
    writeFileSync(store, readFileSync(store).fill(1, 9000, 9001));
    assert.match((await restore(t, taken.to)).json.error.message, /usage.sqlite is damaged: to restore without it, delete it/);
    rmSync(store);
    const mended = await restore(t, taken.to);
    assert.match(mended.stderr, /warning: .*usage.sqlite: No such file/);
    await isWhole(mended);
});

test('F45_F40_a_damaged_usage_store_is_left_out_and_made_from_the_log', async (t) => {
    await acme.quiet();
    await cluster.endNode(1);
    const store = join(cluster.dataDir(1), 'usage/usage.sqlite');
    const sound = readFileSync(store);
    writeFileSync(store, Buffer.from(sound).fill(0x5a, 8192));
    const taken = await backup();
    writeFileSync(store, sound);
    await cluster.startNode(1);
    assert.match(taken.stderr, /warning: the usage store is not copied: .*malformed/);
    await isWhole(await restore(t, taken.to));
});

test('F45_F40_backups_go_both_ways_between_the_last_release_and_this_version', async (t) => {
    const bin = lastReleasePrograms();
    const old = await Cluster.start(t, { nodes: 1, edges: 1, providerUrl: cluster.providerUrl, bin });
    await importPrices(old, { flat: priced({ input_cost_per_request: dollars(7) }) });
    const tenant = await Tenant.create(old, 'old', { deposit: '1' });
    const load = new Load(old, [{ apiKey: (await tenant.key('k')).api_key, clients: 1 }]);
    await load.servedMore(3);
    await load.stop();
    await tenant.quiet();
    await old.stop();
    const to = join(old.dir, 'backup');
    assert.equal((await old.ledger('backup', 1, '--to', to)).status, 0);
    await isWhole(await restore(t, to, { of: old }), tenant.org);
    assert.equal((await restore(t, (await backup([], old)).to, { of: old, bin })).status, 0);
});

test('F45_backup_and_replay_work_if_they_and_the_node_are_process_1', { skip: noNamespaces }, async () => {
    await restart(AS_ONE);
    await backup(AS_ONE);
    await run(AS_ONE[0], [...AS_ONE.slice(1), program('holdfast-replay'), '--data', cluster.dataDir(1)]);
    await acme.ctl('deposit', '--amount', '1');
});

test('F45_all_works_under_a_limit_of_the_address_space', { skip: noLimit }, async (t) => {
    await restart([]);
    await backup(LIMITED); // beside a node with a map of 4 TiB
    await restart(LIMITED);
    await acme.ctl('deposit', '--amount', '1');
    await run(LIMITED[0], [...LIMITED.slice(1), program('holdfast-replay'), '--data', cluster.dataDir(1)]);
    await isWhole(await restore(t, (await backup(LIMITED)).to, { through: LIMITED }));

    const usual = readFileSync(conf, 'utf8');
    await restart([], async () => {
        appendFileSync(conf, '\n[limits]\nstate_map_mb = 100000\n');
        const { status, stderr } = await ledger(LIMITED, '--config', conf);
        writeFileSync(conf, usual);
        assert.equal(status, 1);
        assert.match(stderr, /no address space for a map of 100000 MB.*ulimit -v.*1953 MB.*state_map_mb/);
    });
});

test('F45_neither_backup_nor_restore_fails_for_the_room_that_reports_need', { skip: noLimit }, async (t) => {
    const usual = readFileSync(conf, 'utf8');
    await restart([], () => appendFileSync(conf, '\n[limits]\nstate_map_mb = 100000\ncheckpoint_ms = 60000\n'));
    await acme.ctl('deposit', '--amount', '1');
    await acme.ctl('usage'); // the usage store is ahead, so backup writes to its copy of the state
    const taken = await backup(LIMITED).finally(() => restart([], () => writeFileSync(conf, usual)));

    rmSync(join(taken.to, 'usage'), { recursive: true });
    const { renewed, status, stderr, json } = await restore(t, taken.to,
        { through: LIMITED, settings: '\n[limits]\nstate_map_mb = 1100\n' }); // no room for a second state
    assert.equal(status, 0, JSON.stringify(json));
    assert.equal(json.usage_whole, false);
    assert.match(stderr, /no address space[^]*reports will have a gap.*holdfast-replay/);
    assert.equal((await renewed.replay(1, '--usage', join(renewed.dataDir(1), 'usage'))).status, 0);
    await isWhole({ renewed, status, stderr, json: { usage_whole: true } });
});

test('F43_F51_a_map_that_is_nearly_full_refuses_new_work_and_says_why', async () => {
    const usual = readFileSync(conf, 'utf8');
    const size = () => statSync(join(cluster.dataDir(1), 'state/data.mdb')).size;
    const many = Array.from({ length: 3000 }, (_, i) => [`model-${i}`, priced({ input_cost_per_request: dollars(i + 1) })]);
    await restart([], () => appendFileSync(conf, '\n[limits]\ncheckpoint_ms = 20\n'));
    await until('a state of 1 MB', async () => await importPrices(cluster, Object.fromEntries(many.slice(size() % 7))) && size() > 2 ** 20);
    await cluster.endNode(1);
    appendFileSync(conf, 'state_map_mb = 1\n');
    await cluster.startNode(1);
    const { unwell } = await until('the refusal', async () => {
        const status = await cluster.ctl('status');
        return status.refusing && status;
    });
    assert.match(unwell, /map_full: .*raise state_map_mb/);
    assert.equal((await acme.tryCtl('deposit', '--amount', '1')).json.error.code, 'NO_ROOM');
    await restart([], () => writeFileSync(conf, usual));
    await cluster.ctl('status', '--strict', '--wait', '25');
});
