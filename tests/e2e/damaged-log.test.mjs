// SPDX-License-Identifier: Apache-2.0
// Damage to a node's log is found, and repaired from a copy. Without one, the gap is named and no charge is lost.
import assert from 'node:assert/strict';
import {
    appendFileSync, copyFileSync, cpSync, existsSync, linkSync, readFileSync, readdirSync, renameSync, rmSync, statSync, truncateSync, writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { Shim } from '../chaos/lib/shim.mjs';
import { Daily, FIRST_FILE, HOUR_MS } from './lib/daily.mjs';
import { Life } from './lib/life/life.mjs';
import { todaysPrograms } from './lib/life/time.mjs';
import { program, temporary } from './lib/place.mjs';
import { Program, run } from './lib/process.mjs';
import { editStoreFile, flipOlderTransaction, zeroPagesWith } from './lib/state-file.mjs';
import { importPrices, nodesAgree, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const NEEDS_ATTENTION = 4;
const BLOCK_BYTES = 4096;

function flipIn(path, name) {
    editStoreFile(path, (file) => {
        for (let at = file.indexOf(name); at >= 0; at = file.indexOf(name, at)) {
            file[at] ^= 1;
        }
    });
}

/** The steps of these tests, on node 1. */
async function start(t, options) {
    const daily = await Daily.start(t, options), { cluster } = daily;
    const data = cluster.dataDir(1), log = join(data, 'log');
    const segments = () => readdirSync(log).filter((name) => /^\d+$/.test(name)).sort().map((name) => join(log, name, 'data.mdb'));
    const lines = async (kind) => (await cluster.ctl('status')).attention.filter((line) => line.kind === kind);
    return {
        daily, cluster, data, log, segments, lines,
        /** The lines that fail `status --check`. A few seconds after each start, these clusters also report that they have no edge. */
        faults: async () => (await cluster.ctl('status')).attention.filter(({ kind, severity }) => severity !== 'notice' && kind !== 'no_edge'),
        orgs: async (of = cluster) => JSON.stringify(await of.ctl('org', 'list', '--token-file', join(cluster.dir, 'operator.token'))),
        /** Adds an entry that has this name, and then another one. */
        async write(name) {
            await cluster.ctl('org', 'create', '--name', name);
            await daily.work();
            await daily.checkpointed();
        },
        flip: (name) => flipIn(segments().findLast((path) => readFileSync(path).includes(name)), name),
        async restart(meanwhile = () => {}) {
            await cluster.endNode(1);
            await meanwhile();
            await cluster.startNode(1);
            await cluster.leader();
        },
        repairs: (count) => until(`repair ${count}`, async () => (await lines('repaired')).length === count && (await lines('damage')).length === 0),
        async replaysFromEntry1() {
            const { status, json, stderr } = await cluster.replay(1);
            assert.deepEqual([status, json.start.basis], [0, 'genesis'], stderr);
        },
        async salvage(name) {
            const backup = join(cluster.dir, name);
            const { json, stderr } = await run(program('holdfast-ledger'), ['salvage', '--data', data, '--to', backup, '--json'], { env: cluster.env });
            const restored = await daily.restore({ backup, index: json.index });
            await restored.startNode(1);
            await restored.leader();
            const orgs = await this.orgs(restored);
            await restored.endNode(1);
            return { stderr, orgs };
        },
    };
}

test('a single node repairs its log from the backup, or names the gap', async (t) => {
    const node = await start(t), { daily, cluster, log, segments, lines, orgs, write, flip, restart, repairs } = node;
    let complete;
    await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001' }) }); // Otherwise every check fails.

    await t.test('the daily job finds a flipped bit, and a restart repairs it', async () => {
        await write('in-the-backup');
        const good = await daily.day();
        await daily.checkpointed();
        flip('in-the-backup');
        const failed = await daily.attempt();
        assert.deepEqual([failed.status, failed.state, failed.backup], [1, 'failed', good.backup]);
        assert.match(failed.problem, /^the log is damaged: restart the node/);
        const { status, json } = await cluster.tryCtl('status', '--check');
        assert.deepEqual([status, json.history_copies], [NEEDS_ATTENTION, 0]);
        assert.equal((await lines('damage'))[0].text, 'The log of node 1 is damaged.');
        await restart();
        await repairs(1);
        await node.replaysFromEntry1();
        assert.equal((await daily.day()).assumed, 0);
        assert.deepEqual(await node.faults(), []);
        assert.match((await lines('repaired'))[0].text, /^Node 1 has repaired its damaged log/);
        assert.equal(readdirSync(log).filter((name) => name.startsWith('damaged-')).length, 1, 'the damaged segment is kept');
    });
    await t.test('a start completes a cut that a crash has interrupted, and lists the repair even if the cut is old', async () => {
        const before = await orgs(), monthAgoUs = (Date.now() - 30 * 24 * HOUR_MS) * 1000;
        await restart(() => {
            const [, second] = readdirSync(log).filter((name) => /^\d+$/.test(name)).sort();
            renameSync(join(log, second), join(log, `sound-${second}`));
            writeFileSync(join(node.data, 'GAP'), `1 ${monthAgoUs}\n`);
            writeFileSync(join(node.data, 'REPAIRED'), `${Date.now() * 1000} 0\n`);
            writeFileSync(join(log, 'CUT'), `${Number(second)} 1\n`);
        });
        await repairs(2);
        assert.equal(await orgs(), before);
    });
    await t.test('an older segment that does not open is repaired, too', async () => {
        await restart(() => truncateSync(segments()[0], 4096));
        await repairs(3);
        await node.replaysFromEntry1();
    });
    await t.test('the entry at which the state stands is repaired, too', async () => {
        await cluster.ctl('org', 'create', '--name', 'the-last-entry');
        complete = await daily.attempt();
        await restart(() => flip('the-last-entry'));
        await repairs(4);
        await node.replaysFromEntry1();
    });
    await t.test('without a copy, salvage saves the state, and names the gap', async () => {
        await write('only-in-the-log');
        flip('only-in-the-log');
        assert.match((await daily.attempt()).problem, /^the log is damaged/);
        assert.equal((await cluster.ledger('backup', 1, '--to', join(cluster.dir, 'refused'))).status, 3);
        const saved = await node.salvage('salvaged');
        assert.match(saved.stderr, /lacks the entries before \d+/);
        assert.doesNotMatch(saved.stderr, /entries after/);
        assert.equal(saved.orgs, await orgs());
    });
    await t.test('the node serves on, and the gap fails the check and the daily job until it is accepted', async () => {
        const before = await orgs(), repaired = await lines('repaired');
        await restart();
        assert.equal(await orgs(), before);
        assert.match((await lines('damage'))[0].text, /^The log of node 1 has a gap: .* entries 1 to \d+/);
        await daily.work();
        const flawed = await daily.attempt();
        assert.deepEqual([flawed.status, flawed.state, flawed.assumed], [1, 'flawed', flawed.index]);
        assert.match(flawed.problem, /has a gap/);
        assert.match((await cluster.ledger('backup', 1, '--to', join(cluster.dir, 'with-gap'))).stderr, /lacks the entries before \d+/);
        assert.equal((await cluster.tryCtl('status', '--check')).status, NEEDS_ATTENTION);
        assert.ok((await node.faults()).some(({ kind }) => kind === 'damage'));
        const accepted = await daily.day({ args: ['--clear-drift'] });
        assert.equal(accepted.assumed, flawed.index);
        assert.deepEqual(await node.faults(), []);
        await daily.day();
        await daily.day();
        assert.ok(existsSync(join(complete.backup, FIRST_FILE)), 'the last complete backup stays');
        assert.deepEqual(await lines('repaired'), repaired, 'a gap is no repair');
    });
    await t.test('F117 a restored bit does not pass for the repair of the gap', async () => {
        const earlier = (await lines('repaired')).map(({ subject }) => subject);
        await restart(() => flipOlderTransaction(segments().at(-1)));
        const added = (await lines('repaired')).filter(({ subject }) => !earlier.includes(subject));
        assert.equal(added.length, 1);
        assert.doesNotMatch(added[0].text, /damaged log/);
        assert.match((await cluster.replay(1)).json.cause, /has a gap.*damaged segment/);
    });
    await t.test('a node that has lost the end of its log stops, and salvage saves its state', async () => {
        const before = await orgs();
        await cluster.endNode(1);
        truncateSync(segments().at(-1), 4096);
        await assert.rejects(cluster.startNode(1), /the end of its log is damaged.*holdfast-ledger salvage/);
        const saved = await node.salvage('truncated');
        assert.match(saved.stderr, /lacks any entries after \d+/);
        assert.equal(saved.orgs, before);
    });
});

test('damage after the checkpoint stops a single node', async (t) => {
    const node = await start(t), { cluster } = node;
    const state = join(node.data, 'state/data.mdb'), earlier = join(cluster.dir, 'earlier.mdb');
    await node.restart(() => copyFileSync(state, earlier));
    await cluster.ctl('org', 'create', '--name', 'intact');
    const sound = await node.orgs();
    await node.write('after-the-checkpoint');
    await cluster.endNode(1);
    copyFileSync(earlier, state); // This is what a crash before the next checkpoint leaves.
    node.flip('after-the-checkpoint');
    await cluster.startNode(1).catch(() => {}); // It meets the entry before or after it says that it is ready.
    await until('the mark', () => existsSync(join(node.log, 'DAMAGED')));
    if (cluster.nodes.has(1)) {
        await cluster.killNode(1);
    }
    await assert.rejects(cluster.startNode(1), /entry \d+ is damaged, and the state ends at entry \d+.*salvage/);
    const saved = await node.salvage('salvaged');
    assert.match(saved.stderr, /lacks any entries after \d+/);
    assert.equal(saved.orgs, sound);
});

test('a single node stops at a damaged write-ahead file, and salvage saves the entries before it', async (t) => {
    const node = await start(t), { cluster } = node;
    await node.write('in-a-frame');
    const sound = await node.orgs();
    await cluster.killNode(1); // Only a clean stop says that the file has no entries.
    truncateSync(join(node.log, 'AHEAD'), 0);
    await assert.rejects(cluster.startNode(1), /the end of its log is damaged.*AHEAD.*salvage/);
    const saved = await node.salvage('salvaged');
    assert.match(saved.stderr, /lacks any entries after \d+/);
    assert.doesNotMatch(saved.stderr, /entries before/);
    assert.equal(saved.orgs, sound);
});

/** Like start, on a disk that the test can give an unreadable block in node 1's write-ahead file. */
async function startWithBadBlock(t, options) {
    const folder = temporary(t), shim = new Shim(folder, 'disk');
    const node = await start(t, { ...options, env: shim.env }), file = join(node.log, 'AHEAD');
    const inode = () => statSync(file, { bigint: true }).ino;
    await node.write('in-a-frame');
    return {
        ...node, inode,
        breakBlock(number) {
            linkSync(file, join(folder, `${inode()}`)); // No later file can get this inode.
            shim.readFails(inode(), number * BLOCK_BYTES, (number + 1) * BLOCK_BYTES);
        },
    };
}

test('an unreadable block of the write-ahead file stops a single node only if it may hide an entry', async (t) => {
    const node = await startWithBadBlock(t), { daily, cluster } = node;

    await t.test('an unused block harms nothing, and the next start replaces the file', async () => {
        const old = node.inode();
        node.breakBlock(400);
        await daily.day();
        await node.replaysFromEntry1();
        const before = await node.orgs();
        const beside = await node.salvage('beside');
        await cluster.killNode(1);
        await node.replaysFromEntry1();
        for (const saved of [beside, await node.salvage('crashed')]) {
            assert.doesNotMatch(saved.stderr, /damaged/);
            assert.equal(saved.orgs, before);
        }
        await cluster.startNode(1);
        await node.write('after-the-start');
        assert.notEqual(node.inode(), old);
        assert.deepEqual([await node.lines('damage'), await node.lines('repaired')], [[], []]);
    });
    await t.test('a running node still has the entries of a used block, so a restart loses nothing', async () => {
        const before = await node.orgs();
        node.breakBlock(0);
        assert.match((await daily.attempt()).problem, /^the log is damaged: restart the node.*cannot read a block/);
        await node.restart();
        assert.equal(await node.orgs(), before);
        await daily.day();
        assert.deepEqual(await node.lines('damage'), []);
    });
    await t.test('after a crash, a used block leads to salvage', async () => {
        await node.write('before-the-crash');
        const before = await node.orgs();
        await cluster.killNode(1);
        node.breakBlock(0);
        await assert.rejects(cluster.startNode(1), /the end of its log is damaged.*AHEAD.*cannot read a block.*salvage/);
        const saved = await node.salvage('salvaged');
        assert.match(saved.stderr, /lacks any entries after \d+/);
        assert.equal(saved.orgs, before);
    });
});

test('a node of three is seeded if an unreadable block may hide an entry', async (t) => {
    const node = await startWithBadBlock(t, { nodes: 3 }), { cluster } = node;
    await cluster.killNode(1);
    node.breakBlock(0);
    await node.daily.work();
    await cluster.startNode(1);
    await node.repairs(1);
    assert.ok(existsSync(join(node.data, 'log.before-seed')));
    assert.equal((await nodesAgree(cluster)).chains_agree, true);
});

test('holdfastctl replay reports damage to the node, but only in its own data', async (t) => {
    const node = await start(t), { daily, cluster } = node;
    const copy = join(cluster.dir, 'copy'), marks = () => [node.data, copy].map((dir) => existsSync(join(dir, 'log/DAMAGED')));
    const replay = async (...args) => (await cluster.tryCtl('replay', ...args)).status;
    await node.write('found-by-replay');
    await daily.day();
    assert.equal(await replay('--expect-head', `2:${'0'.repeat(64)}`), 1);
    await node.restart(() => {
        node.flip('found-by-replay');
        cpSync(node.data, copy, { recursive: true });
    });
    assert.deepEqual([await replay('--data', copy), await replay('--copy'), (await cluster.replay(1)).status], [1, 1, 1]);
    assert.deepEqual(marks(), [false, false]);

    const found = await cluster.tryCtl('replay');
    assert.equal(found.status, 1);
    assert.match(found.stderr, /the log is damaged: restart the node/);
    assert.deepEqual(marks(), [true, false]);
    assert.equal((await node.lines('damage'))[0].text, 'The log of node 1 is damaged.');
    await node.restart();
    await node.repairs(1);
    assert.equal(await replay(), 0);

    truncateSync(node.segments()[0], 0);
    assert.equal(await replay('--data', `${node.data}/`), 2);
    assert.deepEqual(marks(), [true, false], 'a segment that does not open is damage, too');
});

test('a single node stops if its log opens but has lost its end, and salvage saves its state', async (t) => {
    const node = await start(t), { cluster } = node;
    const [segment] = node.segments(), earlier = join(cluster.dir, 'earlier.mdb');
    await node.restart(() => copyFileSync(segment, earlier));
    await node.write('only-in-the-state');
    const sound = await node.orgs();
    await cluster.endNode(1);
    const faults = {
        'lost writes': () => copyFileSync(earlier, segment),
        'a lost segment': () => rmSync(dirname(segment), { recursive: true }),
    };
    for (const [name, damage] of Object.entries(faults)) {
        await t.test(name, async () => {
            damage();
            rmSync(join(node.log, 'DAMAGED'), { force: true });
            await assert.rejects(cluster.startNode(1), /the end of its log is damaged.*holdfast-ledger salvage/);
            const saved = await node.salvage(name);
            assert.match(saved.stderr, /lacks any entries after \d+/);
            assert.equal(saved.orgs, sound);
        });
    }
});

test('the archiver reports a damaged entry, so that a restart repairs it', async (t) => {
    const node = await start(t), { daily, cluster } = node;
    await node.write('first-damage');
    await daily.day();
    await daily.checkpointed();
    node.flip('first-damage');
    await daily.attempt();
    await node.restart();
    await node.repairs(1); // This leaves a sealed segment, which the archiver reads.
    await node.restart(() => {
        node.flip('organisation-1');
        appendFileSync(daily.conf(), '[log]\narchive = archive\n');
    });
    await until('the damage to be listed', async () => (await node.lines('damage')).length === 1);
    await node.restart();
    await node.repairs(2);
    await cluster.endNode(1);
    await node.replaysFromEntry1();
});

test('a node that trims its log repairs a zeroed page from the archive', async (t) => {
    const node = await start(t, { settings: '[report]\nusage = off\n[log]\nkeep_mb = 64\narchive = archive' }), { cluster } = node;
    const archive = join(cluster.dir, 'archive');
    await node.write('in-the-archive');
    const load = new Program(program('holdfast-bench'), ['ledger', '--config', join(cluster.dir, 'ctl.conf'), '--rate', '3000', '--seconds', '600', '--warmup', '0']);
    await until('an archived segment', () => existsSync(archive) && readdirSync(archive).some((name) => name.endsWith('.hflog')),
        { deadlineMs: 120_000 }).finally(() => load.kill());
    await node.restart(async () => {
        zeroPagesWith(node.segments()[0], 'in-the-archive');
        assert.match((await cluster.ledger('backup', 1, '--to', join(cluster.dir, 'refused'))).stderr, /the log is damaged/);
    });
    await node.repairs(1);
    await cluster.endNode(1);
    await node.replaysFromEntry1();
});

test('a node of three repairs its log from the others', async (t) => {
    const node = await start(t, { nodes: 3 }), { daily, cluster, segments, write, flip, restart, repairs } = node;
    const copies = async () => (await cluster.ctl('status')).history_copies;
    await write('on-all-nodes');

    await t.test('a leader keeps serving when a joining node needs its damaged entry', async () => {
        await restart(() => flip('on-all-nodes'));
        await cluster.lead(1);
        await until('node 3 to be removed', async () => (await cluster.tryCtl('cluster', 'remove', '--node', '3')).status === 0);
        await cluster.endNode(3);
        rmSync(cluster.dataDir(3), { recursive: true });
        assert.equal((await cluster.ledger('init', 3, '--join')).status, 0);
        await cluster.startNode(3);
        await until('the leader to meet the damage', async () => {
            await cluster.tryCtl('cluster', 'add', '--node', '3', '--timeout', '1');
            return existsSync(join(node.log, 'DAMAGED'));
        });
        await daily.work();
        assert.doesNotMatch(readFileSync(join(cluster.dir, 'node-1.log'), 'utf8'), /the node ends/);
        await cluster.lead(2);
        await until('node 3 to vote', async () => (await cluster.ctl('status')).nodes[2].state === 'ok');
        await nodesAgree(cluster);
        assert.equal(await copies(), 2);
    });
    await t.test('it fetches an old entry', async () => {
        await restart();
        await repairs(1);
        assert.equal(await copies(), 3);
        await node.replaysFromEntry1();
    });
    await t.test('it is seeded if it has lost the end of its log', async () => {
        await restart(() => truncateSync(segments().at(-1), 4096));
        await repairs(2);
        assert.ok(existsSync(join(node.data, 'log.before-seed')));
        await daily.work();
        assert.equal((await nodesAgree(cluster)).chains_agree, true);
    });
    await t.test('it does not vote with an empty log if it has lost all segments', async () => {
        await restart(() => segments().forEach((path) => rmSync(dirname(path), { recursive: true })));
        assert.ok(existsSync(join(node.data, 'log.before-seed.1')), 'it is seeded');
        await repairs(3);
    });
});

test('grow seeds a machine that joins beside a damaged log', async (t) => {
    const life = new Life();
    await life.begin(t, 1, todaysPrograms());
    const [first] = life.machines, machines = [first, life.newMachine(2), life.newMachine(3)];
    await first.ctl('org', 'create', '--name', 'in-the-backup');
    await first.ctl('org', 'create', '--name', 'later');
    await first.ctl('daily');
    await first.ctl('grow', '--hosts', machines.map(({ address }) => address).join(','));
    await first.keeper.end();
    flipIn(first.file('data/node/log/00000000000000000001/data.mdb'), 'in-the-backup');
    first.start('run');
    await first.serves();
    assert.match((await first.type(['daily'], { check: false })).json.problem, /^the log is damaged/);
    await first.shell(`cp -r machine-2 ${machines[1].home}`);
    await machines[1].setUpAndRun(['setup', '--join', 'machine-2']);
    assert.doesNotMatch(readFileSync(join(first.home, 'run.log'), 'utf8'), /the node ends/);
    assert.deepEqual((await first.ctl('cluster', 'status')).members.map(({ id }) => id), [1, 2]);
});
