// SPDX-License-Identifier: Apache-2.0
// A node that nobody watches: its backups are current, it recovers from a full disk, and it fits
// its memory.
import assert from 'node:assert/strict';
import { appendFileSync, copyFileSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import test from 'node:test';
import { Shim } from '../chaos/lib/shim.mjs';
import { Admin } from './lib/admin.mjs';
import { Cluster } from './lib/cluster.mjs';
import { FastClock, MINUTE_MS } from './lib/fast-clock.mjs';
import { Load } from './lib/load.mjs';
import { program, temporary } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { files } from './lib/programs.mjs';
import { Tenant, chat, dollars, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const PRICE = 1_500_000;
const MB = 2 ** 20;
const confOf = (cluster, n = 1) => join(cluster.dir, `node-${n}.conf`);
const reported = async (tenant) => (await tenant.ctl('usage')).usage[0].cost_nanos;

/** Starts a cluster with an org. `charge` returns when the ledger has acknowledged three more calls. */
async function start(t, options, settings = '') {
    const cluster = Cluster.make(t, { nodes: 1, edges: 1, ...options });
    await cluster.init();
    appendFileSync(confOf(cluster), settings);
    await cluster.startAll();
    await importPrices(cluster, { flat: priced({ input_cost_per_request: dollars(PRICE) }) });
    const acme = await Tenant.create(cluster, 'acme', { deposit: '400' });
    const { api_key: apiKey } = await acme.key('k');
    async function charge() {
        for (let i = 0; i < 3; i++) {
            assert.equal((await post(cluster.edgeUrl(1), apiKey, chat('flat'))).status, 200);
        }
        await acme.quiet();
    }
    return { cluster, acme, apiKey, charge };
}

/** Node 1 writes a checkpoint as it stops, and none afterwards. */
async function endCheckpoints(cluster) {
    await cluster.endNode(1);
    appendFileSync(confOf(cluster), '\n[limits]\ncheckpoint_ms = 3600000\n');
    await cluster.startNode(1);
}

/** Backs node 1 up and restores it. Returns the backup's warnings, and the org in the new cluster. */
async function backUpAndRestore(t, cluster, acme) {
    const to = join(temporary(t), 'backup');
    const taken = await cluster.ledger('backup', 1, '--to', to);
    assert.equal(taken.status, 0, taken.stderr);
    const renewed = Cluster.make(t, { nodes: 1, edges: 0, providerUrl: cluster.providerUrl });
    await renewed.init();
    copyFileSync(join(cluster.dir, files.operatorToken), join(renewed.dir, files.operatorToken));
    assert.equal((await renewed.ledger('restore', 1, '--from', to)).status, 0);
    renewed.started.add(1);
    await renewed.startAll();
    return { warnings: taken.stderr, restored: new Tenant(renewed, acme.org) };
}

async function assertBackupHas(t, cluster, acme, calls) {
    const { warnings, restored } = await backUpAndRestore(t, cluster, acme);
    assert.equal((await restored.show()).usage_nanos, calls * PRICE);
    assert.equal(await reported(restored), calls * PRICE);
    assert.equal(warnings, '');
}

test('F45_the_backup_of_a_single_node_has_every_acknowledged_charge', async (t) => {
    const { cluster, acme, charge } = await start(t);
    await endCheckpoints(cluster);
    await charge();
    const checkpoint = async () => (await cluster.ctl('status')).nodes[0].checkpoint_index;
    const before = await checkpoint();
    await assertBackupHas(t, cluster, acme, 3);
    assert.equal(await checkpoint(), before);
    await charge();
    await cluster.killNode(1);
    await assertBackupHas(t, cluster, acme, 6);
});

test('F45_a_usage_store_that_cannot_advance_does_not_stop_a_backup', async (t) => {
    const { cluster, acme, charge } = await start(t);
    const usage = join(cluster.dataDir(1), 'usage');
    const earlier = join(temporary(t), 'earlier');
    await endCheckpoints(cluster);
    await charge();
    assert.equal(await reported(acme), 3 * PRICE); // The store is ahead of the checkpoint.
    assert.equal((await cluster.ledger('backup', 1, '--to', earlier)).status, 0);
    await charge();
    await cluster.killNode(1);
    rmSync(usage, { recursive: true });
    cpSync(join(earlier, 'usage'), usage, { recursive: true });
    const db = new DatabaseSync(join(usage, 'usage.sqlite'));
    db.exec("CREATE TRIGGER stuck BEFORE UPDATE ON position WHEN new.entry > old.entry BEGIN SELECT RAISE(ABORT, 'stuck'); END");
    db.close();

    const { warnings, restored } = await backUpAndRestore(t, cluster, acme);
    assert.match(warnings, /the usage store is not copied: .*stuck\n.*a restore makes the reports from its log/);
    assert.equal((await restored.show()).usage_nanos, 6 * PRICE);
    assert.equal(await reported(restored), 6 * PRICE);
});

test('F45_a_backup_of_one_of_three_has_what_is_committed_and_no_more', async (t) => {
    const { cluster, acme, apiKey, charge } = await start(t, { nodes: 3 });
    await cluster.lead(2);
    const usual = readFileSync(confOf(cluster), 'utf8').replace(/^election_timeout_ms.*/m, '');
    writeFileSync(confOf(cluster), `${usual}\n[raft]\nelection_timeout_ms = 60000\n`); // Alone, it goes on leading.
    await endCheckpoints(cluster);
    await charge();
    await assertBackupHas(t, cluster, acme, 3);

    await cluster.lead(1);
    await charge();
    await Promise.all([cluster.killNode(2), cluster.killNode(3)]);
    const unheld = post(cluster.edgeUrl(1), apiKey, chat('flat')).catch(() => null);
    await until('a hold that is not committed', async () => {
        const [node] = (await cluster.tryCtl('status', '--timeout', '1')).json.nodes;
        return node.last_index > node.commit_index;
    });
    await Promise.all([cluster.killEdge(1), unheld]);
    const { warnings, restored } = await backUpAndRestore(t, cluster, acme);
    assert.match(warnings, /may lack the latest charges/);
    const org = await restored.show();
    assert.deepEqual([org.usage_nanos, org.open_holds], [6 * PRICE, 0]);
    await cluster.killNode(1);
});

test('the usage store is written every five minutes or for a report, and loses nothing in a crash', async (t) => {
    const clock = new FastClock(t);
    const { cluster, acme, charge } = await start(t, { env: clock.env }, '\n[node]\nmetrics = 127.0.0.1:0\n');
    function storedEntry() {
        const db = new DatabaseSync(join(cluster.dataDir(1), 'usage/usage.sqlite'), { readOnly: true, timeout: 10_000 });
        const { entry } = db.prepare('SELECT entry FROM position').get();
        db.close();
        return entry;
    }
    const status = async () => (await cluster.ctl('status', '--strict')).nodes[0];
    await charge();
    assert.equal(await reported(acme), 3 * PRICE);
    const afterReport = storedEntry();

    await charge();
    await clock.pass(MINUTE_MS);
    const [, port] = await cluster.nodes.get(1).waitLine(/metrics_listening.*"port":(\d+)/);
    assert.match(await (await fetch(`http://127.0.0.1:${port}/metrics`)).text(), /^holdfast_ledger_usage_gaps 0$/m);
    assert.equal((await status()).usage_lag, 0);
    await clock.pass(MINUTE_MS);
    assert.equal(storedEntry(), afterReport);

    await charge(); // These calls are only in the log, and the three before them are in the spool.
    await cluster.killNode(1);
    await cluster.startNode(1);
    await cluster.leader();
    assert.equal(await reported(acme), 9 * PRICE);

    await charge();
    const { applied_index: applied } = await status();
    await clock.pass(5 * MINUTE_MS);
    await until('the periodic drain', () => storedEntry() >= applied);
});

test('a report through the edge outlasts a drain that is longer than the deadline of a query', async (t) => {
    const shim = new Shim(temporary(t), 'disk');
    const { cluster, acme, charge } = await start(t, { launch: () => ({ env: shim.env }), initArgs: ['--web-port', '0'] },
        '\n[limits]\ncheckpoint_ms = 3600000\n');
    const { admin_token: token } = await acme.ctl('token', 'create', '--label', 'reports', '--role', 'admin');
    await charge();
    shim.flushSlower(550_000); // A drain flushes a file of facts, its directory and the store.
    const { usage } = await new Admin(cluster.made.web).bearer(token).ok('usage');
    shim.mend();
    assert.equal(usage[0].cost_nanos, 3 * PRICE);
});

test('F40_a_full_disk_leaves_no_gap_at_first', async (t) => {
    const shim = new Shim(temporary(t), 'disk');
    const { cluster, acme, charge } = await start(t, { launch: () => ({ env: shim.env }) },
        '\n[limits]\ndisk_free_percent = 0\n[report]\nclose_gaps = false\n');
    shim.free(550 * MB); // This is enough for the ledger, but not for the usage store.
    await charge();
    assert.equal(await reported(acme), 3 * PRICE);
    shim.mend();

    const obstacle = join(cluster.dataDir(1), 'usage/new');
    await until('no file of facts to be under way', () => mkdirSync(obstacle) ?? true);
    await charge();
    await cluster.nodes.get(1).waitLine(/facts about usage wait in memory/);
    await charge();
    rmSync(obstacle, { recursive: true });
    assert.equal(await reported(acme), 9 * PRICE);
});

test('F40_a_node_closes_a_gap_from_its_log_when_it_has_room', async (t) => {
    const shim = new Shim(temporary(t), 'disk');
    const { cluster, acme, apiKey, charge } = await start(t, { launch: () => ({ env: shim.env }) });
    await charge();
    const obstacle = join(cluster.dataDir(1), 'usage/new');
    await until('no file of facts to be under way', () => mkdirSync(obstacle) ?? true);
    await charge();
    await cluster.endNode(1);
    rmSync(obstacle, { recursive: true });
    shim.free(MB);
    await cluster.startNode(1);
    await cluster.leader();
    assert.equal((await acme.tryCtl('usage')).json.error.code, 'USAGE_INCOMPLETE');

    const load = new Load(cluster, [{ apiKey, clients: 2 }]);
    t.after(() => load.stop());
    shim.mend();
    await cluster.nodes.get(1).waitLine(/usage_repaired/);
    await load.servedMore(10);
    await load.stop();
    await acme.quiet();
    assert.equal(await reported(acme), (await acme.show()).usage_nanos);
    assert.equal((await acme.ctl('statement', '--month', new Date().toISOString().slice(0, 7))).not_itemised_nanos, 0);
    assert.ok(!existsSync(join(cluster.dataDir(1), 'usage.repair')));
});

/** Returns what `holdfast-ledger --check` says after the shell's commands. */
async function checkAfter(cluster, commands, through = []) {
    const [first, ...rest] = [...through, 'sh', '-ec', `${commands}; exec "$0" --check --config "$1"`];
    return (await run(first, [...rest, program('holdfast-ledger'), confOf(cluster)])).stderr;
}

const hasShadowMemory = /__[at]san_init/.test(readFileSync(program('holdfast-ledger'), 'latin1'));
test('F36_the_default_cache_fits_a_memory_limit', { skip: hasShadowMemory && 'a sanitizer needs more address space' }, async (t) => {
    const cluster = Cluster.make(t, { nodes: 1, edges: 0 });
    await cluster.init();
    assert.match(await checkAfter(cluster, `ulimit -d ${256 * 1024}`), /cache_fitted.*"cache_records":131072,"limit":"ulimit -d"/);
    assert.match(await checkAfter(cluster, `ulimit -v ${1024 * 1024}`), /cache_fitted.*"cache_records":131072/);
    assert.match(await checkAfter(cluster, `ulimit -d ${100 * 1024}`), /warning: the memory limit is 100 MB.*cache_records = 10000 /);
    appendFileSync(confOf(cluster), '\n[limits]\ncache_records = 2500000\n');
    assert.match(await checkAfter(cluster, `ulimit -d ${256 * 1024}`), /cache_records = 2500000 can need.*remove cache_records/);
});

test('F36_the_last_error_of_a_node_without_memory_names_the_cache', async (t) => {
    const shim = new Shim(temporary(t), 'disk');
    const cluster = await Cluster.start(t, { nodes: 1, edges: 0, launch: () => ({ env: shim.env }) });
    const ended = cluster.nodes.get(1).waitLine(/"the node ends".*/);
    shim.writeFails(constants.errno.ENOMEM);
    await cluster.tryCtl('org', 'create', '--name', 'acme', '--timeout', '2');
    assert.match((await ended)[0], /"what":"memory".*lower cache_records/);
});

const OWN_MOUNTS = ['unshare', '--map-root-user', '--mount'];
const mayMount = (await run(OWN_MOUNTS[0], [...OWN_MOUNTS.slice(1), 'true'], { check: false })).status === 0;
test('F36_the_default_cache_fits_the_limit_of_a_parent_cgroup', { skip: !mayMount && 'needs root and a mount namespace' }, async (t) => {
    const cluster = Cluster.make(t, { nodes: 1, edges: 0 });
    await cluster.init();
    for (const [line, folder, file] of [['0::/slice/unit', '.', 'memory.max'], ['4:memory:/slice/unit', 'memory', 'memory.limit_in_bytes']]) {
        const groups = temporary(t);
        mkdirSync(join(groups, folder, 'slice/unit'), { recursive: true });
        writeFileSync(join(groups, folder, 'slice/unit', file), 'max\n');
        writeFileSync(join(groups, folder, 'slice', file), `${256 * MB}\n`);
        writeFileSync(join(groups, 'own'), `${line}\n`);
        const mounts = `mount --bind '${groups}' /sys/fs/cgroup; mount --bind '${groups}/own' /proc/$$/cgroup`;
        assert.ok((await checkAfter(cluster, mounts, OWN_MOUNTS)).includes(`"cache_records":131072,"limit":"${file}"`));
    }
});
