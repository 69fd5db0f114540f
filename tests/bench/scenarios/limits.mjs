// SPDX-License-Identifier: Apache-2.0
// What limits on calls and tokens cost: the same cycles on orgs without any, and on orgs with one on org, team
// and key. They take turns.
//
// The nodes sum up a run's usage during the next run, and that is more work for 1,000 orgs than for one. So each
// measured run follows a run with the same number of orgs. They sum up every 5 s: shorter runs get unequal shares.
import { CYCLES, interleaved, Ledger, noteRuns } from '../lib/ledger.mjs';
import { figure, median } from '../lib/table.mjs';

/** Returns two rows: without limits, and with them. */
async function pairs(ctx, ledger, name, orgs) {
    const cases = [];
    for (const [limits, more] of [['no limits', []], ['limits on org, team and key', ['--limits']]]) {
        const population = await ledger.prepare(`${name}, ${limits}`, orgs, 1, more);
        cases.push({ name: population.name, measure: () => ledger.cycles(population, { clients: ctx.quick ? 64 : 1024 }) });
    }
    await cases[1].measure(); // the run that the first one follows
    return interleaved(ctx, cases);
}

export default {
    name: 'limits',
    title: 'Reserve and settle cycles, with limits on calls and tokens',
    async run(ctx) {
        const { result } = ctx;
        const ledger = await Ledger.start(ctx);
        result.columns = CYCLES;
        result.rows = [];
        for (const [name, orgs] of [['1,000 orgs', ctx.quick ? 20 : 1000], ['one org', 1]]) {
            const [without, limited] = await pairs(ctx, ledger, name, orgs);
            const shares = limited.runs.map((one, i) => 100 * one.per_second / without.runs[i].per_second);
            result.rows.push(without, limited);
            result.verdicts.push({ goal: `${name}: at least 90 % of the cycles/s without limits`, met: median(shares) >= 90,
                measured: `${figure(median(shares))} % (single pairs: ${figure(Math.min(...shares))} to ${figure(Math.max(...shares))} %)` });
        }
        result.notes.push(await ledger.settled());
        noteRuns(result);
    },
};
