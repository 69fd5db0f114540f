// SPDX-License-Identifier: Apache-2.0
// Cycles of reserve and settle as fast as possible, over many orgs and on one. Each release has its own load.
//
// The nodes sum up usage every 5 s. So the runs are longer than those of calls: short ones would leave that work out.
import { CYCLES, HOLDFAST, Ledger, releases, THREADS } from '../lib/ledger.mjs';
import { alternating, judge, noteRuns, soundRatios } from '../lib/pairs.mjs';
import { OLD } from '../lib/peers.mjs';
import { figure } from '../lib/table.mjs';

const LONGER = 20 / 3; // 10 s by default

export default {
    name: 'cycles',
    title: 'Reserve and settle cycles at the ledger',
    async run(ctx) {
        const { result, quick } = ctx;
        const [orgs, clients] = quick ? [20, 64] : [1000, 1024];
        const load = { clients, seconds: quick ? ctx.seconds : ctx.seconds * LONGER, drain: !quick };
        const caseOf = async (id, name, ledger, count) => {
            const population = await ledger.prepare(id, count);
            return { id, name, ledger, measure: () => ledger.cycles(population, load) };
        };
        const pair = [];
        for (const { id, name, bin } of releases(ctx)) {
            pair.push(await caseOf(id, `${name}, ${figure(orgs)} orgs`, await Ledger.start(ctx, { bin }), orgs));
        }
        const [{ ledger }] = pair;
        result.about = `${figure(clients)} clients. Each reserves, settles, and begins again.`;
        result.columns = [...CYCLES, ...THREADS];
        result.rows = await alternating(ctx, pair);
        result.rows.push(...await alternating({ runs: Math.min(ctx.runs, 3) }, [await caseOf('hot', 'Holdfast, one org', ledger, 1)]));
        await ledger.checkSettled();
        noteRuns(result);
    },
    judge(result) {
        judge(result, `cycles a second, 1,000 orgs: at least 1.2 times ${OLD}'s`, soundRatios(result, HOLDFAST, OLD, 'per_second'), { least: 1.2 });
    },
};
