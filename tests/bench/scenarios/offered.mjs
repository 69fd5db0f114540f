// SPDX-License-Identifier: Apache-2.0
// Latency at a fixed rate: a cycle is due at its time, even if earlier ones have no answer yet, and its
// latency counts from then.
//
// The work that a run leaves behind ends before the next run begins, or it would delay the other release. At the high
// rate, each run is long enough for a checkpoint. At the low rate, checkpoints are too rare to move the median.
import { CYCLES, HOLDFAST, Ledger, releases } from '../lib/ledger.mjs';
import { alternating, FEW_RUNS, judge, noteRuns, soundRatios } from '../lib/pairs.mjs';
import { OLD, OLD_NAME } from '../lib/peers.mjs';
import { figure } from '../lib/table.mjs';

const [LOW, HIGH] = [1000, 10_000]; // cycles a second
const [LOW_LONGER, HIGH_LONGER] = [4 / 3, 10 / 3]; // 2 s and 5 s by default

export default {
    name: 'offered',
    title: 'Reserve and settle cycles, open loop',
    comparesReleases: true,
    async run(ctx) {
        const { result, quick } = ctx;
        const ledgers = [];
        for (const release of releases(ctx)) {
            const ledger = await Ledger.start(ctx, { bin: release.bin });
            ledgers.push({ ...release, ledger, many: await ledger.prepare('many', quick ? 20 : 1000) });
        }
        result.columns = [...CYCLES.slice(0, 2), { key: 'reserve_p99', head: 'p99, ms', digits: 1, tail: true },
            { key: 'longest', head: 'longest, ms', most: true, tail: true }, CYCLES.at(-1)];
        const caseOf = ({ id, name, ledger, many }, load) =>
            ({ id: `${id}, ${load.rate}`, name: `${name}, ${figure(load.rate)}/s`, measure: () => ledger.cycles(many, load) });
        const low = quick ? { rate: 500 } : { rate: LOW, seconds: ctx.seconds * LOW_LONGER, drain: true };
        result.rows = await alternating(ctx, ledgers.map((one) => caseOf(one, low)));
        if (!quick) {
            const high = caseOf(ledgers[0], { rate: HIGH, seconds: ctx.seconds * HIGH_LONGER, drain: true });
            result.rows.push(...await alternating(ctx, [{ ...high, runs: FEW_RUNS }]));
        }
        await ledgers[0].ledger.checkSettled();
        noteRuns(result);
    },
    judge(result) {
        for (const [name, key] of [['median', 'reserve_p50'], ['p99', 'reserve_p99']]) {
            judge(result, `a hold's ${name} at ${figure(LOW)} calls a second: at most 1.05 times ${OLD_NAME}'s`,
                soundRatios(result, `${HOLDFAST}, ${LOW}`, `${OLD}, ${LOW}`, key, LOW), { most: 1.05 });
        }
    },
};
