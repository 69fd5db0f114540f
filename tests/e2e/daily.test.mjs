// SPDX-License-Identifier: Apache-2.0
// F87: a node's daily backup and audit, on usual days and on bad ones.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { cpSync, existsSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { extname, join } from 'node:path';
import test from 'node:test';
import { Shim } from '../chaos/lib/shim.mjs';
import { Daily, FIRST_FILE, HOUR_MS, damage, inodeOf, reportOf } from './lib/daily.mjs';
import { program, temporary } from './lib/place.mjs';
import { Program, run } from './lib/process.mjs';
import { replaceInState } from './lib/state-file.mjs';
import { until } from './lib/wait.mjs';

const MB = 2 ** 20;
const noMounts = spawnSync('unshare', ['-rm', 'mount', '-t', 'tmpfs', 'none', '/mnt']).status !== 0 && 'it needs namespaces';

test('F87_each_day_continues_the_last_one', async (t) => {
    const daily = await Daily.start(t);
    assert.equal(await daily.attention(), '');
    const first = await daily.day();
    assert.equal(reportOf(first).start.basis, 'genesis');
    let last = await daily.day();

    await t.test('it shares log files, and begins at the stored digest', () => {
        const { basis, digest } = reportOf(last).start;
        assert.deepEqual([basis, digest], ['digest', first.digest]);
        assert.equal(inodeOf(last), inodeOf(first));
    });
    await t.test('it keeps two backups, and all foreign files', async () => {
        const [copy, remains] = [`${first.backup}.copy`, `${first.backup}.deleting`];
        cpSync(first.backup, copy, { recursive: true });
        writeFileSync(join(first.backup, 'notes.txt'), 'mine');
        const idle = await daily.attempt();
        assert.deepEqual(daily.kept(), [copy, remains, last.backup, idle.backup].sort());
        assert.deepEqual(readdirSync(remains), ['notes.txt']);
        [copy, remains].forEach((path) => rmSync(path, { recursive: true }));
        last = idle;
    });
    for (const file of [FIRST_FILE, 'state/data.mdb']) {
        await t.test(`damage to ${file} is reported, and not passed on`, async () => {
            damage(join(last.backup, file));
            const flawed = await daily.attempt();
            assert.deepEqual([flawed.status, flawed.state, flawed.assumed], [1, 'flawed', 0]);
            assert.match(await daily.attention(), /^warning: [^,]* has found a problem, .* an earlier backup is damaged/);
            await daily.restore(flawed);
            last = await daily.day();
            assert.deepEqual(daily.kept(), [flawed.backup, last.backup].sort());
            assert.equal(await daily.attention(), '');
        });
    }
    await t.test('without its backups, it checks the whole log by the stored digest', async () => {
        rmSync(daily.folder(), { recursive: true });
        last = await daily.day();
        assert.deepEqual([reportOf(last).result, reportOf(last).start.basis], ['proven', 'genesis']);
    });
    await t.test('a restored cluster leaves the old one\'s backups alone', async () => {
        const restored = await daily.restore(last);
        for (let day = 0; day < 3; day++) {
            assert.equal((await restored.ledger('daily', 1, '--to', join(daily.folder(), '..'))).status, 0);
        }
        assert.equal(daily.kept().length, 3);
        assert.ok(existsSync(last.backup));
    });
    await t.test('after a reset to a snapshot, the backup of the lost entries stays, and is critical', async () => {
        const { cluster } = daily, data = cluster.dataDir(1);
        await cluster.endNode(1);
        cpSync(data, `${data}.snapshot`, { recursive: true });
        await cluster.startNode(1);
        await daily.day();
        await daily.work();
        const lost = await daily.day();
        await cluster.endNode(1);
        rmSync(data, { recursive: true });
        renameSync(`${data}.snapshot`, data);
        await cluster.startNode(1);
        await cluster.leader();
        for (const log of ['shorter', 'longer']) {
            const { status, state, fork, drift } = await daily.attempt();
            assert.deepEqual([status, state, fork, drift], [4, 'flawed', lost.backup, ''], `the log is ${log} than the backup's`);
            assert.equal(await daily.attention(), 'critical: The log of node 1 does not continue one of its backups, although there was no restore.');
            for (let i = 0; i < 4; i++) {
                await daily.work();
            }
        }
        await daily.restore(lost);

        const aside = temporary(t);
        renameSync(lost.backup, join(aside, 'newer'));
        renameSync((await daily.attempt()).fork, join(aside, 'older'));
        await daily.day();
        assert.equal(await daily.attention(), '');
    });
});

test('F87_drift_is_critical_until_it_is_cleared', async (t) => {
    const daily = await Daily.start(t);
    async function editState(from, to) {
        await daily.cluster.endNode(1);
        replaceInState(daily.cluster.dataDir(1), from, to, { forge: true });
        await daily.cluster.startNode(1);
        await daily.cluster.leader();
    }
    const good = [await daily.day(), await daily.day()].map(({ backup }) => backup);
    await editState('organisation-1', 'organisation-0');
    for (let day = 0; day < 3; day++) {
        assert.equal((await daily.attempt()).status, 4);
    }
    assert.deepEqual(daily.kept().filter((path) => !good.includes(path)).map((path) => path.split('.').at(-1)).sort(), ['drift', 'unaudited']);
    assert.ok(good.every(existsSync));

    await daily.cluster.endNode(1);
    assert.equal((await daily.cluster.ledger('rebuild', 1)).status, 0);
    await daily.cluster.startNode(1);
    await daily.cluster.leader();
    const mended = await daily.attempt();
    assert.deepEqual([mended.status, mended.state], [4, 'ok']);
    assert.match(await daily.attention(), /^critical: .* books of node 1 differ from its log\.$/);
    assert.equal((await daily.day({ args: ['--clear-drift'] })).assumed, 0);
    assert.equal(await daily.attention(), '');

    await editState('organisation-1', 'organisation-0');
    assert.equal((await daily.attempt({ args: ['--clear-drift'] })).status, 4, 'drift that nobody has seen is not cleared');
    const accepted = await daily.day({ args: ['--clear-drift'] });
    assert.equal((await daily.day()).assumed, accepted.index);
});

// A step is a change of a file's name. With HOLDFAST_EVERY_WRITE=1, each write and flush is one, too.
// Each run must have the same steps, so the node has no usage store and no entry after its checkpoint.
test('F87_the_job_can_be_killed_at_each_step', async (t) => {
    const daily = await Daily.start(t, { settings: '[report]\nusage = off' });
    const { env } = new Shim(temporary(t), 'job');
    const calls = process.env.HOLDFAST_EVERY_WRITE ? 'disk' : 'names';
    const seen = new Set();
    await daily.day();
    await daily.day();
    for (let step = 1, last = false; !last; step++) {
        await daily.work();
        await daily.checkpointed();
        const { code } = await new Program(program('holdfast-ledger'), ['daily', '--config', daily.conf()],
            { env: { ...env, HOLDFAST_SHIM_DIE: `${calls}:${step}` } }).exited;
        daily.kept().forEach((path) => seen.add(extname(path)));
        last = seen.has('.deleting') || (code === 0 && daily.kept().length === 2); // The kill has met the final deletion.
        seen.add(`${daily.record().state} with ${daily.kept().filter((path) => /Z-\w+$/.test(path)).length} backups`);
        await daily.restore(daily.record());
        await daily.day();
        assert.equal(daily.kept().length, 2, `after step ${step}`);
    }
    for (const stage of ['.partial', '.unaudited', 'failed with 3 backups', 'ok with 3 backups']) {
        assert.ok(seen.has(stage), [...seen].join('; '));
    }
});

test('F87_the_last_good_backup_survives', async (t) => {
    const daily = await Daily.start(t);
    const shim = new Shim(temporary(t), 'job');
    const command = ['daily', '--config', daily.conf()];
    await daily.day();
    await daily.day();

    /** Starts a job that waits for the log. The returned function lets it go on. */
    async function startBlocked() {
        const holder = await daily.holdLog('--exclusive');
        const job = new Program(program('holdfast-ledger'), command, { env: shim.env });
        await until('the job to begin', () => daily.kept().some((path) => path.includes('.scratch'))
            && /\) S /.test(readFileSync(`/proc/${job.pid}/stat`, 'utf8')));
        return { job, release: () => holder.end() };
    }
    await t.test('a second run, and a kill of the whole job', async () => {
        const { job, release } = await startBlocked();
        assert.match((await daily.attempt()).error.message, /is running/);
        await job.kill();
        await release();
        await until('the lock to be free', async () => (await daily.attempt({ args: ['--if-due'] })).state);
        assert.match(await daily.attention(), /has failed: it was interrupted/);
    });
    await t.test('a disk that nears the ledger\'s limit, during a run or before it', async () => {
        const { job, release } = await startBlocked();
        shim.free(15 * MB);
        assert.equal((await job.exited).code, 1);
        await release();
        assert.match(await daily.attention(), /was skipped: it was stopped when the ledger's disk had only 15 MB free/);
        shim.free(16 * MB);
        await daily.restore(await daily.attempt({ env: shim.env }));
        assert.match(await daily.attention(), /was skipped: it needs \d+ MB with the ledger's reserve/);
        assert.equal(daily.kept().length, 2);
    });
    await t.test('an unaudited backup gives way to the next run, but only if that run then fits', async () => {
        const { backup: good } = await daily.day(), left = `${good}.unaudited`;
        cpSync(good, left, { recursive: true });
        writeFileSync(join(left, 'state/data.mdb'), randomBytes(8 * MB));
        shim.free(MB);
        assert.equal((await daily.attempt({ env: shim.env })).state, 'skipped');
        assert.ok(existsSync(left));
        shim.free(16 * MB);
        await daily.day({ env: shim.env });
        assert.deepEqual(daily.kept(), [good, daily.record().backup].sort());
    });
    await t.test('another disk, which no hard link reaches, and which fills without notice', { skip: noMounts }, async () => {
        const disk = temporary(t), saved = join(temporary(t), 'saved');
        const before = daily.record();
        shim.free(1000 * MB);
        const { stdout } = await run('unshare', ['-rm', 'bash', '-ec', `mount -t tmpfs -o size=8m none "$0"
            "$@" && good=$(echo "$0"/node-1/*)
            cat /dev/zero >"$0/filler" || true
            until "$@"; do
                rm -rf "$SAVED" && cp -r "$good" "$SAVED"
                truncate -s -32K "$0/filler"
            done`, disk, program('holdfast-ledger'), ...command, '--json', '--to', disk],
        { env: { ...shim.env, SAVED: saved }, deadlineMs: 120_000 });
        const [good, ...later] = stdout.trim().split('\n').map((line) => JSON.parse(line));
        assert.equal(reportOf({ backup: saved }).start.digest, before.digest);
        assert.equal(later.pop().state, 'ok');
        assert.match(later[0].problem, /No space left/);
        for (const { state, problem, drift } of later) {
            assert.deepEqual([state, drift], [problem.startsWith('the usage store is not copied') ? 'flawed' : 'failed', '']);
        }
        await daily.restore({ ...good, backup: saved });
    });
});

test('F87_a_job_that_never_starts_becomes_overdue', async (t) => {
    const shim = new Shim(temporary(t), 'clock');
    const daily = await Daily.start(t, { env: shim.env });
    shim.clock(37 * HOUR_MS);
    assert.match(await daily.attention(), /^warning: The daily backup of node 1 is overdue: the run of [\d-]+ has not begun/);
    await daily.attempt({ args: ['--plan', '--off'] });
    assert.equal(await daily.attention(), '');
});

test('F87_nodes_take_turns_and_catch_up', async (t) => {
    const daily = await Daily.start(t, { nodes: 3 });
    const shim = new Shim(temporary(t), 'clock');
    const midnightMs = Math.ceil(Date.now() / (24 * HOUR_MS)) * 24 * HOUR_MS;
    async function startedAt(hours, minutes) {
        const atMs = midnightMs + hours * HOUR_MS + minutes * 60_000, started = [];
        shim.clock(atMs - Date.now());
        for (const n of [1, 2, 3]) {
            if ((await daily.attempt({ n, args: ['--if-due'], env: shim.env })).began_us >= atMs * 1000) {
                started.push(n);
            }
        }
        return started.join();
    }
    async function expect(...ticks) {
        for (const [hours, minutes, nodes] of ticks) {
            assert.equal(await startedAt(hours, minutes), nodes, `at ${hours}:${minutes}`);
        }
    }
    await expect([0, 1, ''], [3, 1, '1'], [3, 11, ''], [4, 1, ''], [4, 11, '2'], [5, 21, '3']);
    await expect([58, 11, '2'], [58, 21, '3']); // All machines were off for two nights.
    shim.free(MB);
    await expect([59, 1, '1'], [60, 1, '']);
    shim.free(0);
    await expect([62, 1, '1'], [65, 1, '']);
    assert.deepEqual([1, 2, 3].map((n) => daily.kept(n).length), [2, 2, 2]);
    assert.equal(await daily.attention(), '');
});
