// SPDX-License-Identifier: Apache-2.0
// Latency at a fixed rate: a cycle is due at its time, even if earlier ones have no answer yet, and its
// latency counts from then.
import { CYCLES, Ledger } from '../lib/ledger.mjs';
import { alternating, noteRuns } from '../lib/pairs.mjs';
import { figure, of } from '../lib/table.mjs';

export default {
    name: 'offered',
    title: 'Reserve and settle cycles, open loop',
    runs: 3,
    async run(ctx) {
        const { result, quick } = ctx;
        const ledger = await Ledger.start(ctx);
        const many = await ledger.prepare('many', quick ? 20 : 1000);
        const rates = quick ? [500] : [1000, 10_000, 20_000];
        result.columns = CYCLES;
        result.rows = await alternating(ctx, rates.map((rate) => ({
            name: `${figure(rate)} cycles/s offered`,
            measure: () => ledger.cycles(many, { rate }),
        })));
        await ledger.checkSettled();
        noteRuns(result);
        const row = result.rows.at(-1);
        for (const [key, name, goal] of [['reserve_p50', 'p50', 3], ['reserve_p99', 'p99', 10]]) {
            const { median } = of(row, key);
            result.verdicts.push({ goal: `${name} of one command at 20,000 cycles/s at most ${goal} ms`,
                measured: `${figure(median, 2)} ms`, met: median <= goal });
        }
    },
};
