// SPDX-License-Identifier: Apache-2.0
// Audits two histories of which one is ten times as long. Both are longer than the week for which the ledger keeps a
// call's record, so their live states have the same size. replay-fixture writes them, with a backup before and after
// the last day.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { program, temporary } from '../../e2e/lib/place.mjs';
import { run } from '../../e2e/lib/process.mjs';
import { alternating, judge, noteRuns, ratios } from '../lib/pairs.mjs';
import { installed, OLD, OLD_NAME } from '../lib/peers.mjs';
import { figure } from '../lib/table.mjs';

const SHORT_DAYS = 10, LONG_DAYS = 100;
const CALLS_AN_ENTRY = 50;
const DEADLINE_MS = 600_000;
const COUNTED_ENTRIES = 400;
const ADDRESS_BYTES = 16 * 2 ** 30;
const PARTS = { execution: 'replay_execute', digest: 'replay_digest_scan' };
/** Whole replays. In the second, the live state is larger than the memory, as that of a busy ledger is. */
const WHOLE = [
    { id: 'memory', name: `all ${SHORT_DAYS} days, in memory`, days: SHORT_DAYS, memoryMib: 1024 },
    { id: 'file', name: `all ${LONG_DAYS} days, with a temporary file`, days: LONG_DAYS, memoryMib: 16 },
];

async function timed(replay, ...args) {
    const { json, stderr } = await run('bash', ['-c', 'time "$@"', 'bash', replay, '--json', ...args],
        { env: { TIMEFORMAT: '%R %U %S', LC_ALL: 'C' }, deadlineMs: DEADLINE_MS });
    const [seconds, user, system] = stderr.trim().split(' ').map(Number);
    return { ms: 1000 * seconds, cpu_ms: 1000 * (user + system), commands: json.commands, records: json.records, digest: json.digest };
}

/** Counts the instructions of one function of a replay, with all that it calls. The replay runs in a child process. */
async function millionsIn(name, replay, data) {
    const { stderr } = await run('valgrind', ['--tool=callgrind', `--callgrind-out-file=${data}.callgrind.%p`, `--toggle-collect=${name}`,
        replay, '--data', data], { deadlineMs: DEADLINE_MS });
    const counted = /Collected : ([1-9]\d*)/.exec(stderr);
    if (!counted) {
        throw new Error(`${replay}: no instruction of ${name} was counted; was it renamed or inlined?`);
    }
    return Number(counted[1]) / 1e6;
}

/** Counts the execution of a log apart from the digest of its state, so that a gain in one cannot hide a loss in the other. */
async function countParts(ctx, data) {
    const { result } = ctx;
    // LMDB's default map is too large for valgrind. With this limit, the fixture chooses a smaller one.
    await run('prlimit', [`--as=${ADDRESS_BYTES}`, program('replay-fixture'), data, COUNTED_ENTRIES, CALLS_AN_ENTRY, 0].map(String));
    const replays = [program('holdfast-replay'), installed(OLD, 'bin/holdfast-replay')];
    result.parts = {};
    for (const [part, name] of Object.entries(PARTS)) {
        const [now, before] = await Promise.all(replays.map((replay) => millionsIn(name, replay, data)));
        result.parts[part] = [before / now];
        result.notes.push(`In a replay of ${figure(COUNTED_ENTRIES * CALLS_AN_ENTRY)} calls, callgrind counts ${figure(now)} million `
            + `instructions for the ${part}`);
        result.notes.push(`With ${OLD_NAME}, it counts ${figure(before)} million`);
    }
    result.notes.push('Under callgrind, the hashes use neither AVX-512 nor the SHA instructions');
}

export default {
    name: 'audit',
    title: 'Auditing a long history',
    comparesReleases: true,
    async run(ctx) {
        const { result } = ctx;
        const replay = program('holdfast-replay'), place = temporary(ctx.t, 'holdfast-bench-');
        const entriesADay = ctx.quick ? 1 : 100;
        const node = (days) => join(place, `days-${days}`);
        const cases = [];
        for (const days of [SHORT_DAYS, LONG_DAYS]) {
            await run(program('replay-fixture'), [node(days), days * entriesADay, CALLS_AN_ENTRY, 0, entriesADay].map(String), { deadlineMs: DEADLINE_MS });
            const yesterday = `${node(days)}.0`, today = `${node(days)}.1`;
            for (const backup of [yesterday, today]) { // The fixture has no usage store, and an audit checks that, too.
                await timed(replay, '--data', backup, '--usage', join(backup, 'usage'));
            }
            const { digest } = await timed(replay, '--data', yesterday);
            cases.push({
                id: `day ${days}`,
                name: `only day ${days}`,
                measure: () => timed(replay, '--data', today, '--from-backup', yesterday, '--expect-digest', digest),
            });
        }
        for (const { id, name, days, memoryMib } of WHOLE) {
            const args = ['--data', node(days), '--memory', String(memoryMib)];
            cases.push({ id, name, measure: () => timed(replay, ...args) });
            if (ctx.peers.includes(OLD)) {
                cases.push({ id: `${OLD}, ${id}`, name: `the same with ${OLD_NAME}`, measure: () => timed(installed(OLD, 'bin/holdfast-replay'), ...args) });
            }
        }
        result.rows = await alternating(ctx, cases);
        result.about = `${figure(entriesADay * CALLS_AN_ENTRY)} calls a day. The audit of one day begins at the backup of the day before.`;
        result.columns = [{ key: 'ms', head: 'ms' }, { key: 'cpu_ms', head: 'CPU, ms' },
            { key: 'commands', head: 'commands', single: true }, { key: 'records', head: 'records', single: true }];
        if (!ctx.quick && ctx.peers.includes(OLD) && spawnSync('valgrind', ['--version']).status === 0) {
            await countParts(ctx, join(place, 'counted')).catch(ctx.fail);
        }
        noteRuns(result);
    },
    judge(result) {
        judge(result, 'auditing one day after ten times the history takes at most 1.5 times as long',
            ratios(result, `day ${LONG_DAYS}`, `day ${SHORT_DAYS}`, 'ms'), { most: 1.5 });
        for (const { id, name } of WHOLE) {
            const speeds = ratios(result, id, `${OLD}, ${id}`, 'ms').map((times) => 1 / times);
            judge(result, `a replay of ${name}: at least 0.95 times the speed of ${OLD_NAME}`, speeds, { least: 0.95 });
        }
        for (const part of Object.keys(PARTS)) {
            judge(result, `a replay's ${part}, by its instructions: at least 0.95 times the speed of ${OLD_NAME}`,
                result.parts?.[part] ?? [], { least: 0.95 });
        }
    },
};
