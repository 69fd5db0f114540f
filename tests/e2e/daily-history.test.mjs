// SPDX-License-Identifier: Apache-2.0
// F87: the daily job on nodes whose log loses or gains its beginning.
import assert from 'node:assert/strict';
import { appendFileSync, copyFileSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync, truncateSync } from 'node:fs';
import { basename, join } from 'node:path';
import test from 'node:test';
import { Daily, FIRST_FILE, SETTINGS, damage, reportOf } from './lib/daily.mjs';
import { program } from './lib/place.mjs';
import { Program, run } from './lib/process.mjs';
import { files } from './lib/programs.mjs';
import { nodesAgree } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const TRIMS = '[report]\nusage = off\n[log]\nkeep_mb = 1\n';
const ALWAYS_KEPT = 1000; // entries; see ledger/node/trim.h
const segments = ({ cluster }, n = 1) => readdirSync(join(cluster.dataDir(n), 'log')).filter((name) => /^\d+$/.test(name)).map(Number).sort((a, b) => a - b);
const hasEntryOne = ({ backup }) => existsSync(join(backup, FIRST_FILE));

async function workUntil({ cluster }, what, condition) {
    const load = new Program(program('holdfast-bench'), ['ledger', '--config', join(cluster.dir, 'ctl.conf'), '--rate', '1000', '--seconds', '600', '--warmup', '0']);
    await until(what, condition, { deadlineMs: 180_000 }).finally(() => load.kill());
}
const trimPast = (daily, index) => workUntil(daily, `entry ${index} to be trimmed`, () => segments(daily)[0] > index);

/** Waits until the line of `status` about the archive matches. Only that line may fail `--check`. */
async function archiveLineIs({ cluster }, pattern) {
    await until(`the archive's line to match ${pattern}`, async () => {
        const { status, json } = await cluster.tryCtl('status', '--check');
        const line = json.attention.find(({ kind }) => kind === 'archive');
        assert.ok(!line || status !== 0);
        return pattern.test(line?.text ?? 'none');
    });
}

test('F87_without_an_archive_the_backups_keep_what_is_trimmed', async (t) => {
    const daily = await Daily.start(t, { settings: `${TRIMS}trim_unarchived = true` });
    await workUntil(daily, 'a second segment', () => segments(daily).length > 1);
    const first = await daily.day();
    await workUntil(daily, 'retention to reach beyond the backup', () => segments(daily)[0] > 1 && segments(daily).length > 3);
    const second = await daily.day();
    assert.equal(reportOf(second).start.digest, first.digest);
    assert.equal((await (await daily.restore(second)).replay(1)).json.start.basis, 'genesis');

    await daily.attempt({ args: ['--off'] });
    await trimPast(daily, second.index + 1);
    const gap = await daily.attempt();
    assert.equal(gap.assumed, gap.index);
    assert.match(await daily.attention(), /the audits have a gap before entry/);
    const later = [await daily.day(), await daily.day()];
    assert.deepEqual(daily.kept(), [first, second, ...later].map(({ backup }) => backup).sort());
});

test('F87_an_archive_completes_the_backups', async (t) => {
    const daily = await Daily.start(t, { settings: `${TRIMS}archive = archive` });
    const archive = join(daily.cluster.dir, 'archive'), archived = join(daily.cluster.dir, FIRST_FILE.replace('log', 'archive'));
    const first = await daily.day();
    await trimPast(daily, first.index + 1);
    const second = await daily.day();
    assert.equal(reportOf(second).start.digest, first.digest);
    assert.equal(hasEntryOne(second), false);

    await t.test('holdfastctl replay finds the archive', async () => {
        copyFileSync(daily.conf(), join(daily.cluster.dir, 'node.conf'));
        assert.equal((await daily.cluster.ctl('replay')).start.basis, 'genesis');
    });
    await t.test('a backup stays while the archive lacks its entries', async () => {
        renameSync(archived, `${archived}.away`);
        await daily.day();
        assert.ok(hasEntryOne(first));
        renameSync(`${archived}.away`, archived);
        damage(archived);
        await daily.work();
        assert.equal((await daily.attempt()).state, 'flawed');
        await until('the line about the damage', async () => /the archive is damaged: .*01\.hflog/.test(await daily.attention()));
        const { status, json } = await daily.cluster.tryCtl('status', '--check');
        assert.deepEqual([status, json.attention.filter(({ text }) => text.includes('damaged')).length], [4, 1]);
        assert.ok(hasEntryOne(first));
        damage(archived);
        await daily.day();
        await archiveLineIs(daily, /^none/);
        assert.equal(daily.kept().length, 2);
    });
    await t.test('one audit reaches entry 1 after a restore, and the old cluster keeps its archive', async () => {
        const restored = new Daily(), backup = await daily.day();
        const sound = async (folder) => (await run(program('holdfast-ledger'), ['archive', '--from', folder, '--json'])).json;
        restored.cluster = await daily.restore(backup);
        copyFileSync(join(daily.cluster.dir, files.operatorToken), join(restored.cluster.dir, files.operatorToken));
        appendFileSync(restored.conf(), `${SETTINGS}${TRIMS}archive = ${archive}\n`);
        await restored.cluster.startAll();
        await Promise.all([daily, restored].map((one) => trimPast(one, backup.index + 1)));
        const { assumed, backup: folder } = await restored.attempt();
        assert.deepEqual([assumed, reportOf({ backup: folder }).restores.length], [0, 1]);
        await archiveLineIs(restored, /^none/);
        await restored.cluster.endNode(1);
        for (const { cluster } of [daily, restored]) {
            assert.equal((await cluster.replay(1, '--archive', archive)).json.start.basis, 'genesis');
        }
        await daily.day();

        const [own] = readdirSync(archive).filter((name) => name.includes('-')), apart = join(restored.cluster.dir, 'archive');
        const { files: all } = await sound(archive);
        renameSync(join(archive, own), apart); // Earlier releases asked for a new directory.
        assert.ok((await sound(archive)).files < all);
        assert.equal((await restored.cluster.replay(1, '--archive', apart)).json.reason, 'missing_history');
        assert.equal((await restored.cluster.replay(1, '--archive', archive, '--archive', apart)).json.start.basis, 'genesis');
    });
    await t.test('status lists a lost beginning until the operator accepts it, and an archive that cannot be written', async () => {
        const moved = join(archive, 'older'), away = join(daily.cluster.dir, 'older');
        mkdirSync(away);
        renameSync(archived, join(away, basename(archived)));
        await archiveLineIs(daily, /^The archive of node 1 has lost its beginning: the entries 1 to \d+ are missing in /);
        assert.match((await daily.day()).archive_loss, /^the entries 1 to/);
        rmSync(join(daily.cluster.dataDir(1), 'ARCHIVED'));
        await archiveLineIs(daily, /^none/);

        const { size } = statSync(join(away, basename(archived)));
        appendFileSync(join(away, basename(archived)), 'x'); // No history leads through a file without a trailer.
        renameSync(away, moved);
        assert.match((await daily.attempt()).problem, /^the archive is damaged: .*older\/0+1\.hflog/);
        truncateSync(join(moved, basename(archived)), size);
        await daily.day();
        assert.equal((await daily.cluster.ctl('replay')).start.basis, 'genesis');
        renameSync(join(moved, basename(archived)), archived);
        renameSync(join(archive, 'LOCK'), join(moved, 'LOCK'));
        mkdirSync(join(archive, 'LOCK')); // Permissions would not stop root.
        await archiveLineIs(daily, /^The archive of node 1 cannot be written: open .*LOCK/);
        rmSync(join(archive, 'LOCK'), { recursive: true });
    });
    await t.test('shared files leave the backups when the node has trimmed them', async () => {
        const filesOf = ({ backup }) => readdirSync(join(backup, 'log')).sort();
        const holder = await daily.holdLog('--shared'), before = segments(daily);
        await workUntil(daily, 'a segment that may be trimmed', () => segments(daily).length > before.length && segments(daily).at(-1) > segments(daily)[1] + ALWAYS_KEPT);
        const long = await daily.day();
        await holder.end();
        await until('a trim', async () => await daily.work() && segments(daily)[0] > before[0], { everyMs: 500, deadlineMs: 60_000 });
        const short = await daily.day(), [oldest] = filesOf(short);
        assert.ok(filesOf(long).indexOf(oldest) > 0);
        assert.equal(statSync(join(short.backup, 'log', oldest)).nlink, 2);
        await daily.restore(short);
    });
    await t.test('history that was lost before the first run needs no attention, and is audited when it returns', async () => {
        renameSync(archived, `${archived}.away`);
        rmSync(daily.folder(), { recursive: true });
        rmSync(join(daily.cluster.dataDir(1), 'DAILY'));
        assert.equal(reportOf(await daily.day()).start.basis, 'assumed');
        assert.equal(reportOf(await daily.day()).start.basis, 'digest');
        renameSync(`${archived}.away`, archived);
        damage(archived);
        const flawed = await daily.attempt();
        assert.deepEqual([flawed.state, flawed.drift], ['flawed', ''], 'a damaged archive is no drift');
        assert.match(flawed.problem, /^the archive is damaged/);
        assert.equal(reportOf(flawed).start.basis, 'digest');
        damage(archived);
        const whole = await daily.day();
        assert.deepEqual([whole.assumed, reportOf(whole).result, reportOf(whole).start.basis], [0, 'proven', 'genesis']);
    });
});

test('F87_the_history_of_a_seeded_node_enters_its_backups', async (t) => {
    const daily = await Daily.start(t, { nodes: 3 });
    const { cluster } = daily, n = (await cluster.leader()) % 3 + 1;
    const before = await daily.day({ n });
    await cluster.endNode(n);
    rmSync(cluster.dataDir(n), { recursive: true });
    assert.equal((await cluster.ledger('daily', n, '--if-due')).status, 0);
    assert.equal(existsSync(cluster.dataDir(n)), false);
    await daily.work();
    const { index } = await daily.day({ n: await cluster.leader() });
    await until('checkpoints after the gap', async () => (await cluster.ctl('status')).nodes.every((node) => node.id === n || node.checkpoint_index >= index));
    assert.equal((await cluster.ledger('seed', n)).status, 0);

    const holder = await daily.holdLog('--shared', n); // The fetched history waits for this lock.
    await cluster.startNode(n);
    await daily.work();
    await nodesAgree(cluster);
    assert.match((await daily.attempt({ n })).problem, /have a gap/);
    assert.equal(hasEntryOne(await daily.day({ n })), false);
    assert.ok(hasEntryOne(before));

    await holder.end();
    await until('the history', () => segments(daily, n)[0] === 1, { deadlineMs: 90_000 });
    const whole = await daily.day({ n });
    assert.deepEqual([hasEntryOne(whole), whole.assumed, reportOf(whole).result, daily.kept(n).length], [true, 0, 'proven', 2]);
});
