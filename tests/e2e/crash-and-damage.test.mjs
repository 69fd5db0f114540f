// SPDX-License-Identifier: Apache-2.0
// A node crashes, and its disk also zeroes the write-ahead file or flips a bit in an LMDB meta page.
// The node repairs itself, or it stops with the cause. test_env_meta.c and test_log_ahead.c try all places.
import assert from 'node:assert/strict';
import { appendFileSync, existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { Load, compareWithLog } from './lib/load.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { editStoreFile, flipOlderTransaction } from './lib/state-file.mjs';
import { Tenant, importPrices, nodesAgree, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

/** Without checkpoints by time, no state reveals that the log has lost its end. */
async function start(t, nodes, checkpointMs = 3_600_000) {
    const cluster = Cluster.make(t, { nodes, edges: 1 });
    const numbers = [1, 2, 3].slice(0, nodes);
    await cluster.init();
    for (const n of numbers) {
        appendFileSync(join(cluster.dir, `node-${n}.conf`), `\n[limits]\ncheckpoint_ms = ${checkpointMs}\n`);
    }
    await cluster.startAll();
    await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001' }) });
    const tenant = await Tenant.create(cluster, 'crashed', { deposit: '100' });
    const { api_key: apiKey } = await tenant.key('k');
    await nodesAgree(cluster);
    await Promise.all(numbers.map((n) => cluster.endNode(n))); // This stores the level that allows the write-ahead file.
    await Promise.all(numbers.map((n) => cluster.startNode(n)));
    const data = cluster.dataDir(1), log = join(data, 'log'), records = [];
    return {
        cluster, data,
        newestSegment: () => join(log, readdirSync(log).filter((name) => /^\d+$/.test(name)).sort().at(-1), 'data.mdb'),
        zeroAheadFile: () => editStoreFile(join(log, 'AHEAD'), (file) => file.fill(0)),
        salvage: () => run(program('holdfast-ledger'), ['salvage', '--data', data, '--to', join(cluster.dir, 'salvaged'), '--json'], { env: cluster.env }),
        repairs: async () => (await cluster.ctl('status')).attention.filter((line) => line.kind === 'repaired').length,
        /** Returns the index of the last acknowledged entry. */
        async chargeAndCrash() {
            const load = new Load(cluster, [{ apiKey, clients: 4 }]);
            await load.servedMore(20).finally(() => load.stop());
            records.push(...load.records);
            await tenant.quiet();
            const { nodes: [{ last_index: last }] } = await cluster.ctl('status');
            await cluster.killNode(1);
            return last;
        },
        async assertHasAllCharges() {
            const org = await tenant.quiet();
            assert.equal(org.usage_nanos, await compareWithLog(cluster, tenant.org, records, numbers));
        },
    };
}

async function assertReadersRefuse(cluster, cause) {
    const replay = await cluster.replay(1);
    assert.notEqual(replay.status, 0);
    assert.match(replay.stdout + replay.stderr, cause);
    const backup = await cluster.ledger('backup', 1, '--to', join(cluster.dir, 'refused'), '--uncommitted');
    assert.equal(backup.status, 3, backup.stderr);
    assert.match(backup.stderr, /damaged.*restart the node/);
}

test('F117 a single node stops at a zeroed write-ahead file, and no reader takes it for the end of the log', async (t) => {
    const node = await start(t, 1), { cluster } = node;
    await node.chargeAndCrash();
    node.zeroAheadFile();
    await assert.rejects(cluster.startNode(1), /the end of its log is damaged.*AHEAD.*overwritten with zeros.*salvage/);
    await assertReadersRefuse(cluster, /AHEAD.*overwritten with zeros/);
    assert.match((await node.salvage()).stderr, /lacks any entries after \d+/);
});

test('F117 a single node restores a flipped bit in a meta page, and keeps every charge', async (t) => {
    const node = await start(t, 1), { cluster, data } = node;
    const files = { log: node.newestSegment(), state: join(data, 'state/data.mdb') };
    let repairs = 0;
    for (const [name, file] of Object.entries(files)) {
        await t.test(`in the ${name}`, async () => {
            await node.chargeAndCrash();
            flipOlderTransaction(file);
            await assertReadersRefuse(cluster, /flipped bit in meta page/);
            await cluster.startNode(1);
            await node.assertHasAllCharges();
            assert.equal(await node.repairs(), ++repairs);
        });
    }
    await t.test('in the vote', async () => {
        await node.chargeAndCrash();
        flipOlderTransaction(join(data, 'vote/data.mdb'));
        await cluster.startNode(1);
        await node.assertHasAllCharges();
        assert.equal(await node.repairs(), ++repairs);
    });
    await t.test('salvage restores it, too', async () => {
        const last = await node.chargeAndCrash();
        flipOlderTransaction(files.log);
        const { json, stderr } = await node.salvage();
        assert.ok(json.index >= last, `${json.index} of ${last} entries`);
        assert.match(stderr, /flipped bit.*nothing is lost/);
        assert.doesNotMatch(stderr, /lacks/);
    });
});

test('F117 a node of three with a zeroed write-ahead file is seeded from the others', async (t) => {
    const node = await start(t, 3, 100), { cluster } = node; // Seeding waits for a checkpoint.
    await node.chargeAndCrash();
    node.zeroAheadFile();
    await cluster.leader();
    await cluster.startNode(1);
    assert.ok(existsSync(join(node.data, 'log.before-seed')));
    await until('the repair', async () => (await node.repairs()) === 1);
    assert.equal((await nodesAgree(cluster)).chains_agree, true);
});
