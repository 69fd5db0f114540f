// SPDX-License-Identifier: Apache-2.0
// Latency at a fixed rate: a cycle is due at its time, even if earlier ones have no answer yet, and its
// latency counts from then.
import { CYCLES, Ledger } from '../lib/ledger.mjs';
import { alternating, judgeFigure, measured, noteRuns, REACHED } from '../lib/pairs.mjs';
import { figure } from '../lib/table.mjs';

const RATES = [1000, 10_000, 20_000];

export default {
    name: 'offered',
    title: 'Reserve and settle cycles, open loop',
    runs: 3,
    async run(ctx) {
        const { result, quick } = ctx;
        const ledger = await Ledger.start(ctx);
        const many = await ledger.prepare('many', quick ? 20 : 1000);
        const rates = quick ? [500] : RATES;
        result.columns = CYCLES;
        result.rows = await alternating(ctx, rates.map((rate) => ({
            name: `${figure(rate)} cycles/s offered`,
            measure: () => ledger.cycles(many, { rate }),
        })));
        await ledger.checkSettled();
        noteRuns(result);
    },
    judge(result) {
        const rate = RATES.at(-1);
        for (const [name, most] of [['p50', 3], ['p99', 10]]) {
            judgeFigure(result, `${name} of one command at ${figure(rate)} cycles/s at most ${most} ms`,
                measured(result.rows.at(-1), `reserve_${name}`, REACHED * rate), { most, unit: ' ms', digits: 2 });
        }
    },
};
