// SPDX-License-Identifier: Apache-2.0
// Cycles of reserve and settle as fast as possible, over many orgs and on one. Each release has its own load.
//
// The nodes sum up usage every 5 s. So the runs are longer than those of calls: short ones would leave that work out.
import { CYCLES, Ledger } from '../lib/ledger.mjs';
import { alternating, judge, noteRuns, ratios } from '../lib/pairs.mjs';
import { installed, OLD } from '../lib/peers.mjs';
import { figure } from '../lib/table.mjs';

const LONGER = 10 / 3; // 5 s by default

export default {
    name: 'cycles',
    title: 'Reserve and settle cycles at the ledger',
    async run(ctx) {
        const { result, quick } = ctx;
        const [orgs, clients] = quick ? [20, 64] : [1000, 1024];
        const load = { clients, seconds: quick ? ctx.seconds : ctx.seconds * LONGER };
        const caseOf = async (id, name, ledger, count) => {
            const population = await ledger.prepare(id, count);
            return { id, name, measure: () => ledger.cycles(population, load) };
        };
        const ledger = await Ledger.start(ctx);
        const pair = [await caseOf('many', `${figure(orgs)} orgs`, ledger, orgs)];
        if (ctx.peers.includes(OLD)) {
            pair.push(await caseOf(OLD, `${figure(orgs)} orgs, ${OLD}`, await Ledger.start(ctx, { bin: installed(OLD, 'bin') }), orgs));
        }
        result.about = `${figure(clients)} clients. Each reserves, settles, and begins again.`;
        result.columns = CYCLES;
        result.rows = await alternating(ctx, pair);
        result.rows.push(...await alternating({ runs: Math.min(ctx.runs, 3) }, [await caseOf('hot', 'one org', ledger, 1)]));
        await ledger.checkSettled();
        noteRuns(result);
        judge(result, `cycles a second, ${figure(orgs)} orgs: at least 1.2 times ${OLD}'s`, ratios(result, 'many', OLD, 'per_second'), { least: 1.2 });
    },
};
