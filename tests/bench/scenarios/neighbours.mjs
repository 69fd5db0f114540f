// SPDX-License-Identifier: Apache-2.0
// Whether one org's large bodies delay another org's small calls. Both loads have a fixed rate, and latency counts
// from the time when a call was due. The ledger's files are in memory, because a disk's delays would hide the edge's.
// The large bodies go to a second mock. So the row of the provider shows what sharing the machine costs by itself.
import { readFileSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { until } from '../../e2e/lib/wait.mjs';
import { largeChat } from '../lib/bodies.mjs';
import { calls, endOf, startLoad, warmUp, WHOLE } from '../lib/calls.mjs';
import { quiet } from '../lib/machine.mjs';
import { alternating, judgeTail, noteRuns, REACHED, series } from '../lib/pairs.mjs';
import { OLD, OLD_NAME } from '../lib/peers.mjs';
import { HOLDFAST, setStage } from '../lib/stage.mjs';
import { stallsOf } from '../lib/stalls.mjs';
import { OTHER_MODEL } from '../lib/web.mjs';

const LARGE_A_SECOND = 4;
const NO_GATHERING = '\n[raft]\ngather_ms = 0\n'; // that wait would hide the edge's delays, as a disk does
const [MEMORY, MEMORY_BYTES] = ['/dev/shm', 2 ** 31]; // a container often has only 64 MiB there

function hasMemory() {
    const { bavail, bsize } = statfsSync(MEMORY);
    return bavail * bsize >= MEMORY_BYTES;
}

/** As setStage, with all files in that folder. */
async function setStageIn(folder, ctx, options) {
    const before = tmpdir();
    process.env.TMPDIR = folder;
    return setStage(ctx, options).finally(() => Object.assign(process.env, { TMPDIR: before }));
}

const SIGTERM_BIT = 1 << 14;
const handlesSigterm = (pid) => parseInt(/^SigCgt:.*(.{4})$/m.exec(readFileSync(`/proc/${pid}/status`, 'latin1'))[1], 16) & SIGTERM_BIT;

async function beside(ctx, target, neighbour, { small, large }) {
    const load = startLoad(neighbour, 'http', [...large, '--warmup', 0, '--seconds', 3600, '--watch', 0]);
    const run = await until('the neighbour to start', () => handlesSigterm(load.pid))
        .then(() => calls(ctx, target, small)).finally(() => load.signal('SIGTERM'));
    const { json, failed } = await endOf(load);
    const disturbed = failed === 0 && json.per_second >= LARGE_A_SECOND - 1; // refused or late bodies disturb less
    return { ...run, p99: disturbed ? run.p99 : NaN, failed: run.failed + failed, large: json.per_second };
}

/** Both runs of a round. Each comes first in every other round. */
async function measure(ctx, target, neighbour, loads, round) {
    const runs = [];
    for (const at of round % 2 ? [1, 0] : [0, 1]) {
        await quiet();
        runs[at] = await (at ? beside(ctx, target, neighbour, loads) : calls(ctx, target, loads.small));
    }
    const [alone, disturbed] = runs;
    const rise = alone.per_second >= REACHED * loads.rate ? disturbed.p99 - alone.p99 : NaN; // a backlog would hide the delay
    return { alone: alone.p99, beside: disturbed.p99, rise, large: disturbed.large, ...stallsOf(alone, disturbed),
        failed: alone.failed + disturbed.failed, others: alone.others };
}

export default {
    name: 'neighbours',
    title: "Small calls beside another org's large bodies",
    comparesReleases: true,
    async run(ctx) {
        const { result, quick } = ctx;
        const [rate, mb] = quick ? [50, 1] : [1000, 10];
        const inMemory = hasMemory();
        const stage = await setStageIn(inMemory ? MEMORY : tmpdir(), ctx, { asIf: {}, peers: [OLD], providers: 2, nodeConf: NO_GATHERING });
        const { targets } = stage;
        const loads = {
            rate,
            small: ['--clients', quick ? 4 : 64, '--rate', rate, ...WHOLE],
            large: ['--clients', 2, '--rate', LARGE_A_SECOND, '--body', stage.file('large', largeChat(mb * 1e6, { model: OTHER_MODEL })), ...WHOLE],
        };
        await warmUp(ctx, targets, loads.small);
        const cases = [];
        for (const target of targets) {
            const neighbour = { ...target, ...target.web ? { key: (await target.web.org('neighbour')).key } : stage.providers[1] };
            cases.push({ ...target, measure: (round) => measure(ctx, target, neighbour, loads, round) });
        }
        result.about = `One org sends ${rate.toLocaleString('en')} small calls a second. Another sends ${LARGE_A_SECOND} bodies of ${mb} MB a second.`;
        result.columns = [
            { key: 'alone', head: 'p99 alone, ms', digits: 1, tail: true },
            { key: 'beside', head: 'p99 beside them, ms', digits: 1, tail: true },
            { key: 'rise', head: 'rise, ms', digits: 1, single: true, tail: true },
            { key: 'large', head: 'large bodies/s', digits: 1, single: true },
        ];
        result.rows = await alternating(ctx, cases);
        noteRuns(result);
        result.notes.push(inMemory ? "The ledger's files are in memory" : `${MEMORY} has less than 2 GiB free, so the ledger's files are on disk`);
        result.notes.push("The nodes have `gather_ms = 0`, because a wait for a shared commit would hide the edge's delays");
    },
    judge(result) {
        const ours = series(result, HOLDFAST, 'rise');
        const shares = series(result, OLD, 'rise').map((old, round) => (old > 0 ? ours[round] / old : NaN));
        judgeTail(result, `rise of small calls' p99 beside large bodies: at most 1.05 times ${OLD_NAME}'s`, shares, { rows: [HOLDFAST, OLD], most: 1.05 });
    },
};
