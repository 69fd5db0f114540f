// SPDX-License-Identifier: Apache-2.0
// Latency at a fixed rate: a cycle is due at its time, even if earlier ones have no answer yet, and its
// latency counts from then.
//
// Each run is long enough for a checkpoint. The work that it leaves behind ends before the next run begins.
import { CYCLES, HOLDFAST, Ledger, releases } from '../lib/ledger.mjs';
import { alternating, judge, noteRuns, soundRatios } from '../lib/pairs.mjs';
import { OLD } from '../lib/peers.mjs';
import { figure } from '../lib/table.mjs';

const RATES = [1000, 10_000];
const LONGER = { 1000: 10, 10_000: 20 / 3 }; // 15 s and 10 s by default

export default {
    name: 'offered',
    title: 'Reserve and settle cycles, open loop',
    async run(ctx) {
        const { result, quick } = ctx;
        const ledgers = [];
        for (const release of releases(ctx)) {
            const ledger = await Ledger.start(ctx, { bin: release.bin });
            ledgers.push({ ...release, ledger, many: await ledger.prepare('many', quick ? 20 : 1000) });
        }
        result.columns = [...CYCLES.slice(0, 2), { key: 'reserve_p99', head: 'p99, ms', digits: 1 },
            { key: 'longest', head: 'longest, ms', most: true }, CYCLES.at(-1)];
        for (const rate of quick ? [500] : RATES) {
            result.rows.push(...await alternating(ctx, ledgers.map(({ id, name, ledger, many }) => ({
                id: `${id}, ${rate}`,
                name: `${name}, ${figure(rate)}/s`,
                measure: () => ledger.cycles(many, quick ? { rate } : { rate, seconds: ctx.seconds * LONGER[rate], drain: true }),
            }))));
        }
        await ledgers[0].ledger.checkSettled();
        noteRuns(result);
    },
    judge(result) {
        for (const rate of RATES) {
            judge(result, `a reserve's p99 at ${figure(rate)} cycles a second: at most half of ${OLD}'s`,
                soundRatios(result, `${HOLDFAST}, ${rate}`, `${OLD}, ${rate}`, 'reserve_p99', rate), { most: 0.5 });
        }
    },
};
