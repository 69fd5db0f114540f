// SPDX-License-Identifier: Apache-2.0
// Cycles of reserve and settle as fast as possible, over many orgs and on one. Each release has its own load.
//
// The nodes sum up usage every 5 s. So a run lasts that long, and the next one follows without a pause. The work that
// a run leaves behind then slows the next one, as under a steady load. Its CPU time counts for the right release.
import { CYCLES, HOLDFAST, Ledger, releases, THREADS } from '../lib/ledger.mjs';
import { alternating, FEW_RUNS, judge, noteRuns, soundRatios } from '../lib/pairs.mjs';
import { OLD, OLD_NAME } from '../lib/peers.mjs';
import { figure } from '../lib/table.mjs';

const LONGER = 10 / 3; // 5 s by default

export default {
    name: 'cycles',
    title: 'Reserve and settle cycles at the ledger',
    comparesReleases: true,
    async run(ctx) {
        const { result, quick } = ctx;
        const [orgs, clients] = quick ? [20, 64] : [1000, 1024];
        const load = { clients, seconds: quick ? ctx.seconds : ctx.seconds * LONGER, carry: true };
        const caseOf = async (id, name, ledger, count) => {
            const population = await ledger.prepare(id, count);
            return { id, name, ledger, measure: () => ledger.cycles(population, load) };
        };
        const pair = [];
        for (const { id, name, bin } of releases(ctx)) {
            pair.push(await caseOf(id, `${name}, ${figure(orgs)} orgs`, await Ledger.start(ctx, { bin }), orgs));
        }
        const [{ ledger }] = pair;
        result.about = `${figure(clients)} clients. Each reserves and settles in a loop.`;
        result.columns = [...CYCLES, ...THREADS];
        result.rows = await alternating(ctx, pair);
        result.rows.push(...await alternating({ ...ctx, runs: Math.min(ctx.runs, FEW_RUNS) }, [await caseOf('hot', 'Holdfast, one org', ledger, 1)]));
        await ledger.checkSettled();
        noteRuns(result);
    },
    judge(result) {
        judge(result, `cycles a second, 1,000 orgs: at least 0.95 times ${OLD_NAME}'s`, soundRatios(result, HOLDFAST, OLD, 'per_second'), { least: 0.95 });
    },
};
