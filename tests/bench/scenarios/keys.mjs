// SPDX-License-Identifier: Apache-2.0
// Whether the number of keys matters. Two clusters get the same load, in which each cycle uses a random key. Each key
// has a budget.
import { CYCLES, Ledger, THREADS } from '../lib/ledger.mjs';
import { memory } from '../lib/machine.mjs';
import { alternating, noteRuns } from '../lib/pairs.mjs';
import { figure } from '../lib/table.mjs';

const KEYS_OF_AN_ORG = 100;
const LONGER = 20 / 3; // 10 s by default
const LOOK_MS = 250;

/** Returns a function that tells the most own memory that a node has had from now on. */
function watchMemory(ctx, ledger) {
    let most = 0;
    const look = () => {
        const running = [...ledger.cluster.nodes.values()].filter((node) => !node.exit);
        most = Math.max(most, ...running.map((node) => memory(node.pid).own));
        return most;
    };
    const timer = setInterval(look, LOOK_MS);
    ctx.t.after(() => clearInterval(timer));
    return look;
}

async function caseOf(ctx, id, orgs, keysPerOrg) {
    const ledger = await Ledger.start(ctx);
    const own = watchMemory(ctx, ledger);
    const population = await ledger.prepare(id, orgs, keysPerOrg);
    const keys = orgs * keysPerOrg;
    ctx.say(`${figure(keys)} keys were made in ${figure(population.seconds)} s; a node has ${figure(own())} MiB`);
    const load = ctx.quick ? { clients: 64 } : { clients: 1024, seconds: ctx.seconds * LONGER, drain: true };
    const measure = async (zipf) => {
        const run = await ledger.cycles(population, { ...load, zipf });
        return { ...run, keys, made: population.seconds, own: own(), resident: Math.max(...Object.values(run.memory).map((one) => one.resident)) };
    };
    return { id, name: `${figure(keys)} keys`, ledger, measure: () => measure(false), measureZipf: () => measure(true) };
}

export default {
    name: 'keys',
    title: 'Many keys with budgets',
    long: true,
    runs: 2,
    async run(ctx) {
        const { result, quick } = ctx;
        const [few, many] = quick ? [[10, 1], [10, 10]] : [[1000, 1], [Math.ceil(ctx.keys / KEYS_OF_AN_ORG), KEYS_OF_AN_ORG]];
        const cases = await Promise.all([caseOf(ctx, 'few', ...few), caseOf(ctx, 'many', ...many)]);
        cases.push({ id: 'zipf', name: `${cases[1].name}, Zipf`, measure: cases[1].measureZipf });
        result.about = `Each cycle uses a random key. The large rows have ${KEYS_OF_AN_ORG} keys per organisation. `
            + "By Zipf's law, the n-th busiest key makes 1/n as many calls as the busiest. In the other rows, all keys are equally likely.";
        result.columns = [...CYCLES, ...THREADS, { key: 'made', head: 'made in, s', single: true }, { key: 'own', head: 'own MiB', most: true },
            { key: 'resident', head: 'resident MiB', most: true }];
        result.rows = await alternating(ctx, cases);
        await cases[1].ledger.checkSettled();
        await cases[1].ledger.stop(); // its last checkpoint takes longer than the usual end allows
        noteRuns(result);
    },
};
