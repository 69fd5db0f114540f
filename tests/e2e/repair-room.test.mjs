// SPDX-License-Identifier: Apache-2.0
// A node keeps the sound segments of a damaged log, so a repair needs little space.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { appendFileSync, cpSync, readFileSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { fixedChance } from '../chaos/lib/chance.mjs';
import { Power } from '../chaos/lib/power.mjs';
import { Shim } from '../chaos/lib/shim.mjs';
import { SEGMENT_BYTES, damageLateSegment, linesOf, namesInLog, repaired, segmentsOf } from './lib/long-log.mjs';
import { program, temporary } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { openFixture } from './lib/released.mjs';
import { until, within } from './lib/wait.mjs';

const ROOM_BYTES = 3 * SEGMENT_BYTES;
const canMount = spawnSync('unshare', ['-rm', 'mount', '-t', 'tmpfs', 'none', '/mnt']).status === 0;

/** Puts a file system with the files of $SAVED and $ROOM free bytes on $0, and runs the other arguments. */
const ON_SMALL_DISK = `mount -t tmpfs -o mode=700 none "$0"
    cp -a "$SAVED/." "$0"
    mount -o remount,size=$(($(du -sB1 "$0" | cut -f1) + ROOM)) "$0"
    exec "$@"`;

const bytesOf = (paths) => paths.reduce((sum, path) => sum + statSync(path).size, 0);

/** Starts the node with little free space. Returns its data directory, as this process reaches it. */
async function startOnSmallDisk(t, cluster) {
    const data = cluster.dataDir(1), saved = join(temporary(t), 'saved');
    if (!canMount) {
        const shim = new Shim(temporary(t), 'disk');
        shim.free(ROOM_BYTES);
        cluster.launch = () => ({ env: shim.env });
        await cluster.startNode(1);
        return data;
    }
    cpSync(data, saved, { recursive: true, preserveTimestamps: true });
    cluster.launch = () => ({ before: ['unshare', '-rm', 'sh', '-ec', ON_SMALL_DISK, data], env: { SAVED: saved, ROOM: String(ROOM_BYTES) } });
    await cluster.startNode(1);
    return `/proc/${cluster.nodes.get(1).pid}/root${data}`;
}

test('a node repairs a late segment on a disk that has room for three more', async (t) => {
    const { daily, cluster, data } = await damageLateSegment(t, 8);
    const logBytes = bytesOf(segmentsOf(data));
    writeFileSync(daily.conf(), readFileSync(daily.conf(), 'utf8').replace('disk_free_mb = 8', 'disk_free_mb = 0'));
    const startMs = statSync(daily.conf()).mtimeMs;
    const seen = await startOnSmallDisk(t, cluster);
    await repaired(cluster);
    const written = bytesOf(segmentsOf(seen).slice(0, -1).filter((path) => statSync(path).mtimeMs >= startMs));
    t.diagnostic(`it wrote ${written} bytes of a log with ${logBytes}, on ${canMount ? 'tmpfs' : 'the shim'}`);
    assert.ok(written > 0 && written < 1.25 * SEGMENT_BYTES, `${written} bytes`);
    assert.equal(namesInLog(seen, /-/).length, 1, 'only the damaged segment remains');
    const { json } = await run(program('holdfast-replay'), ['--data', seen, '--json']);
    assert.equal(json.start.basis, 'genesis');
});

test('a power cut in each step of a repair loses nothing', async (t) => {
    const { cluster, data } = await damageLateSegment(t, 4);
    const power = new Power(cluster), random = fixedChance(116);
    for (const flush of ['sync */log/sound-*[0-9]/data.mdb', 'sync */log', 'sync */log/patch-*[0-9]/data.mdb', 'write */log/patch-*[0-9]/data.mdb',
        'sync */history/patch/state/data.mdb', 'sync */log', 'sync */log']) {
        power.failIn(flush);
        await cluster.startNode(1).catch((error) => assert.match(error.message, /SIGKILL/));
        if (cluster.nodes.has(1)) {
            assert.equal((await within(flush, cluster.nodes.get(1).exited, 60_000)).signal, 'SIGKILL');
        }
        await power.cut(random);
    }
    await cluster.startNode(1);
    await repaired(cluster);
    assert.equal(namesInLog(data, /^(damaged|kept)-/).length, 1);
    assert.equal((await cluster.replay(1)).status, 0);
});

test('a node takes over the segments that 0.23.0 has set aside, and repairs its log with them', async (t) => {
    const { cluster } = await openFixture(t, '10d0dfa8', { name: 'damaged' }), data = cluster.dataDir(1);
    const keptAndDamaged = () => [namesInLog(data, /^kept-/).length, namesInLog(data, /^damaged-/).length];
    assert.deepEqual(keptAndDamaged(), [0, 4]);
    await cluster.startAll();
    assert.deepEqual(keptAndDamaged(), [3, 1]);

    await cluster.endNode(1);
    appendFileSync(join(cluster.dir, 'node-1.conf'), '[log]\narchive = sound-log\n');
    await cluster.startAll();
    await repaired(cluster);
    assert.deepEqual(keptAndDamaged(), [0, 1]);
    assert.equal((await cluster.replay(1)).status, 0);
});

test('the sound segments wait for a copy of the damaged one', async (t) => {
    const { daily, cluster, data, backup } = await damageLateSegment(t, 5);
    const shim = new Shim(temporary(t), 'disk'), away = `${backup}.away`;
    const damaged = Number(namesInLog(data, /^\d+$/).at(-2));
    const restart = async () => {
        await cluster.endNode(1);
        await cluster.startNode(1);
        await cluster.leader();
    };
    renameSync(backup, away);
    cluster.launch = () => ({ env: shim.env });
    await cluster.startNode(1);

    await t.test('the node keeps them across a restart', async () => {
        await cluster.leader();
        await daily.work();
        await restart();
        assert.deepEqual([namesInLog(data, /^kept-/).length, namesInLog(data, /^damaged-/).length], [3, 1]);
        assert.match((await linesOf(cluster, 'damage'))[0].advice, /If there is none, accept the gap/);
    });
    await t.test('replay reads them, and names the damage', async () => {
        const { status, json } = await cluster.replay(1);
        assert.deepEqual([status, json.reason], [2, 'missing_history']);
        assert.match(json.cause, new RegExp(`gap from entry ${damaged} on: the node has set a damaged segment aside`));
        const { stdout } = await run(program('holdfast-replay'), ['--data', data, '--log'], { check: false });
        assert.match(stdout, /organisation-1/);
        assert.equal((await cluster.replay(1, '--archive', away)).status, 0);
    });
    await t.test('status and daily do not say that the gap begins with the sound segments', async () => {
        assert.match((await linesOf(cluster, 'damage'))[0].text, /has a gap: it has set a damaged segment aside, among the entries 1 to \d+\.$/);
        assert.match((await daily.attempt()).problem, /has a gap at a damaged segment/);
    });
    await t.test('replay names damage as a cause of a backup that begins late', async () => {
        const during = join(temporary(t), 'during');
        await cluster.ledger('backup', 1, '--to', during);
        const { json } = await run(program('holdfast-replay'), ['--data', during, '--json'], { check: false });
        assert.match(json.cause, /set aside because of damage/);
    });
    await t.test('status does not advise accepting the gap if only space is lacking', async () => {
        shim.free(10 * SEGMENT_BYTES);
        renameSync(away, backup);
        await restart();
        await until('the cause', async () => (await linesOf(cluster, 'history')).some(({ text }) => /must stay free/.test(text)));
        assert.match((await linesOf(cluster, 'damage'))[0].advice, /has found a copy/);
        renameSync(backup, away);
        shim.mend();
    });
    await t.test('they join the log even after the gap was accepted', async () => {
        await daily.day({ args: ['--clear-drift'] });
        assert.match((await cluster.replay(1)).json.cause, /damaged segment/);
        appendFileSync(daily.conf(), `[log]\narchive = ${join(away, 'log')}\n`);
        await restart();
        await until('the whole log', () => namesInLog(data, /^kept-/).length === 0);
        assert.equal((await daily.day()).assumed, 0);
        assert.equal((await cluster.replay(1)).status, 0);
    });
});
