// SPDX-License-Identifier: Apache-2.0
// All nodes lose power at once, under load, in the middle of each kind of flush. What they had not
// flushed is lost or torn (lib/power.mjs). Nothing acknowledged may be missing afterwards.
// HOLDFAST_CHAOS_SEED chooses other sectors, HOLDFAST_CHAOS_HOURS repeats the cuts for that long, and
// HOLDFAST_CHAOS_NODES=1 cuts a single node.
import assert from 'node:assert/strict';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Cluster } from '../e2e/lib/cluster.mjs';
import { Load, compareWithLog } from '../e2e/lib/load.mjs';
import { aheadFormat } from '../e2e/lib/state-file.mjs';
import { Tenant, dollars, importPrices, mockStats, nodesAgree, priced } from '../e2e/lib/tenant.mjs';
import { until, within } from '../e2e/lib/wait.mjs';
import { fixedChance } from './lib/chance.mjs';
import { Power } from './lib/power.mjs';

const PRICE = 1_000_003;
const HOURS = Number(process.env.HOLDFAST_CHAOS_HOURS ?? 0);
const NODES = [1, 2, 3].slice(0, Number(process.env.HOLDFAST_CHAOS_NODES ?? 3));
const MAJORITY = Math.floor(NODES.length / 2) + 1;
const FILL_SEGMENT_MS = 180_000;
const FRAME_BLOCK = 4096;
const FRAME_HEAD = 32;
const AHEAD_FORMAT = 2;

// The flushes in which the power fails. tears: a file that has several unflushed sectors then.
// cuts: a file that has at least one, which is all that a small frame changes.
// frames: the cut finds current frames, in the newest format.
// elect: only an election makes that flush. report: only a report makes it soon.
const FLUSHES = [
    { pattern: 'sync */log/AHEAD', cuts: /^log\/AHEAD$/, frames: true },
    { pattern: 'sync */log/*[0-9]/data.mdb', tears: /^log\/\d+\/data\.mdb$/ },
    { pattern: 'write */log/*/data.mdb' },
    { pattern: 'sync */vote/data.mdb', tears: /^vote\/data\.mdb$/, elect: true },
    { pattern: 'write */vote/data.mdb', elect: true },
    { pattern: 'sync */state/data.mdb', tears: /^state\/data\.mdb$/ },
    { pattern: 'write */state/data.mdb' },
    { pattern: 'sync */usage/*' },
    { pattern: 'sync */usage/usage.sqlite-wal', cuts: /^usage\/usage\.sqlite-wal$/, report: true },
    { pattern: 'sync */log' }, // the name of a new segment
].filter((flush) => NODES.length > 1 || !flush.elect);

async function startUnderLoad(t, limits) {
    let load = null;
    t.after(() => load?.stop());
    const cluster = Cluster.make(t, { nodes: NODES.length, edges: 2, mockArgs: ['--latency-ms', '3'] });
    const power = new Power(cluster);
    await cluster.init();
    for (const n of NODES) {
        appendFileSync(join(cluster.dir, `node-${n}.conf`), `\n[limits]\n${limits}\n`);
    }
    await cluster.startAll();
    await importPrices(cluster, { flat: priced({ input_cost_per_request: dollars(PRICE) }) });
    const tenant = await Tenant.create(cluster, 'cut', { deposit: '100' });
    load = new Load(cluster, [{ apiKey: (await tenant.key('k')).api_key, clients: 8 }]);
    return { cluster, power, tenant, load };
}

const aheadFile = (cluster, n) => join(cluster.dataDir(n), 'log/AHEAD');

/** Waits for a new receipt, and returns the status of the nodes after it. */
async function acknowledgeMore({ cluster, load }) {
    const since = performance.now();
    await load.servedMore(20, since);
    await until('a receipt', () => load.served.some((call) => call.started > since && call.receipt));
    return until('the status of all nodes', async () => {
        const { nodes } = await cluster.ctl('status');
        return nodes.every((node) => node.reachable) && nodes;
    });
}

const hasDied = (cluster) => [...cluster.nodes.values()].some((node) => node.exit);

/** Kills the leader, unless a node has already died in an election that came by itself. */
async function causeElection(cluster) {
    const leader = await until('a leader', async () => hasDied(cluster) || (await cluster.ctl('status')).leader);
    if (!hasDied(cluster)) {
        await cluster.killNode(leader);
    }
}

async function dieInFlush({ cluster, power, tenant }, { pattern, elect, report }) {
    power.failIn(pattern);
    if (elect) {
        await causeElection(cluster);
    }
    if (report) {
        await until('a report that writes the store', async () => {
            await tenant.tryCtl('usage', '--timeout', '1');
            return hasDied(cluster);
        });
    }
    const deaths = [...cluster.nodes.values()].map(async (node) => ({ node, exit: await node.exited }));
    const { node, exit } = await within(`a flush "${pattern}"`, Promise.race(deaths), FILL_SEGMENT_MS);
    assert.equal(exit.signal, 'SIGKILL', node.story());
}

/** Reads the disks before the nodes start, because a node could repair its own from the others. */
async function checkDisks({ cluster, load }, before) {
    // The chain of the latest receipt covers all earlier entries.
    const receipts = load.served.filter((call) => call.receipt).map((call) => call.receipt.split(':'));
    const [index, , chain] = receipts.sort((a, b) => a[0] - b[0]).at(-1);
    const replays = await Promise.all(NODES.map((n) => cluster.replay(n, '--expect-head', `${index}:${chain}`)));
    const copies = replays.filter((replay) => replay.status === 0).length;
    assert.ok(copies >= MAJORITY, `the acknowledged entry ${index} is on ${copies} disks: ${replays.map((replay) => replay.stdout)}`);
    for (const n of NODES) {
        let replay = replays[n - 1];
        if (replay.status !== 0) {
            replay = await cluster.replay(n); // A log that is behind must still be intact.
        }
        assert.equal(replay.status, 0, `node ${n} is damaged: ${replay.stdout}${replay.stderr}`);
        assert.notEqual(replay.json.reports.result, 'differ', `the reports of node ${n}: ${replay.stdout}`);
        assert.ok(replay.json.applied.index >= before[n - 1].checkpoint_index, `node ${n} has lost a checkpoint`);
    }
}

async function restart({ cluster }, before) {
    await Promise.all(NODES.map((n) => cluster.startNode(n)));
    for (const n of NODES) {
        const [, term] = await cluster.nodes.get(n).waitLine(/"event":"role".*"term":(\d+)/);
        assert.ok(Number(term) >= before[n - 1].term, `node ${n} has lost its vote`);
        assert.ok(!existsSync(join(cluster.dataDir(n), 'REPAIRED')), `node ${n} took a power cut for damage`);
    }
}

/** Cuts the power of a new cluster `laps` times in each kind of flush, and compares its log with the answers. */
async function cutInEachFlush(t, random, laps) {
    const scene = await startUnderLoad(t, 'segment_mb = 1\ncheckpoint_ms = 100');
    const { cluster, power, tenant, load } = scene;

    const loseAllUnflushed = async () => {
        const before = await acknowledgeMore(scene);
        await power.cut();
        await checkDisks(scene, before);
        await restart(scene, before);
    };
    await loseAllUnflushed(); // of a new directory
    for (let i = 0; i < laps * FLUSHES.length; i++) {
        const flush = FLUSHES[i % FLUSHES.length];
        const before = await acknowledgeMore(scene);
        await dieInFlush(scene, flush);
        const files = await power.cut(random);
        const torn = files.filter((file) => file.lost > 0 && file.kept > 0).map((file) => file.path);
        t.diagnostic(`${flush.pattern}: torn ${torn.join(' ')}`);
        assert.ok(!flush.tears || torn.some((path) => flush.tears.test(path)), `${flush.tears} was not torn`);
        const cut = files.filter((file) => file.lost + file.kept > 0).map((file) => file.path);
        assert.ok(!flush.cuts || cut.some((path) => flush.cuts.test(path)), `${flush.cuts} was not cut`);
        if (flush.frames) {
            const formats = NODES.map((n) => aheadFormat(join(cluster.dataDir(n), 'log')));
            assert.ok(formats.includes(AHEAD_FORMAT), `the write-ahead files have the formats ${formats}`);
        }
        await checkDisks(scene, before);
        await restart(scene, before);
    }
    await loseAllUnflushed(); // of a new segment

    await load.servedMore(20);
    await load.stop();
    t.diagnostic(`answers: ${JSON.stringify(load.answers())}`);
    assert.deepEqual(load.records.filter((record) => record.error || record.broken), []);
    const org = await tenant.quiet({ deadlineMs: 60_000 });
    await nodesAgree(cluster);
    const sum = await compareWithLog(cluster, tenant.org, load.records, NODES);
    assert.equal(org.usage_nanos, sum);
    assert.equal((await mockStats(cluster)).completed, load.served.length);
    const { usage } = await tenant.ctl('usage', '--by', 'model');
    assert.equal(usage.find((row) => row.model === 'flat').cost_nanos, sum);
}

test('F43_F51_a_power_cut_of_all_nodes_under_load_loses_nothing_acknowledged', { timeout: HOURS * 3_600_000 + 600_000 }, async (t) => {
    const random = fixedChance(55);
    t.diagnostic(`seed ${random.seed}`);
    const end = performance.now() + HOURS * 3_600_000;
    await t.test('one cut in each flush', (part) => cutInEachFlush(part, random, 1));
    // A long run uses many clusters, because the comparison keeps a whole log in memory.
    while (performance.now() < end) {
        await t.test('three cuts in each flush', (part) => cutInEachFlush(part, random, 3));
    }
});

/** Without checkpoints by time, only a clean stop stores the level that allows the file. */
async function useAheadFile({ cluster, power, load }) {
    await load.servedMore(20);
    await Promise.all(NODES.map((n) => cluster.endNode(n)));
    await power.cut();
    await Promise.all(NODES.map((n) => cluster.startNode(n)));
    await until('the write-ahead files', () => NODES.every((n) => existsSync(aheadFile(cluster, n))));
    await load.servedMore(20);
}

/** Flips a bit in the last frame, by the layout in docs/develop/log-format.md. */
function damageLastFrame(path) {
    const file = readFileSync(path);
    const generation = file.readBigUInt64LE(0);
    let last = 0;
    for (let at = 0; at < file.length; at += FRAME_BLOCK) {
        if (file.readBigUInt64LE(at) === generation) {
            last = at;
        }
    }
    file[last + FRAME_HEAD] ^= 1;
    writeFileSync(path, file);
}

test('a node whose last frame is damaged catches up, and no charge is lost', { skip: NODES.length === 1 }, async (t) => {
    const scene = await startUnderLoad(t, 'checkpoint_ms = 3600000');
    const { cluster, power, tenant, load } = scene;
    await useAheadFile(scene);
    const leader = await cluster.leader();
    const before = await acknowledgeMore(scene);
    await load.stop(); // so that the last frame is an acknowledged one
    await power.cut();
    damageLastFrame(aheadFile(cluster, leader));
    await restart(scene, before);
    const org = await tenant.quiet({ deadlineMs: 60_000 });
    await nodesAgree(cluster);
    assert.equal(org.usage_nanos, await compareWithLog(cluster, tenant.org, load.records));
});

test('F51_nodes_that_skip_the_flush_of_their_log_fail_that_test', async (t) => {
    // Without checkpoints, the disks are intact and only lack the last entries.
    const scene = await startUnderLoad(t, 'checkpoint_ms = 3600000');
    await useAheadFile(scene);
    scene.power.skip('*/log/*');
    const before = await acknowledgeMore(scene);
    await scene.load.stop();
    await scene.power.cut();
    await assert.rejects(checkDisks(scene, before), /the acknowledged entry \d+ is on 0 disks/);
});
