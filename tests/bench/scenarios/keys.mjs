// SPDX-License-Identifier: Apache-2.0
// Whether the number of keys matters. Two clusters get the same load, in which each cycle uses a random key. Each key
// has a budget.
import { CYCLES, Ledger, THREADS } from '../lib/ledger.mjs';
import { memory } from '../lib/machine.mjs';
import { alternating, judge, judgeFigure, noteRuns, series, soundRatios } from '../lib/pairs.mjs';
import { figure } from '../lib/table.mjs';

const JUDGED = 1_000_000; // the targets are for so many keys; fewer prove nothing
const KEYS_OF_AN_ORG = 100;
const LONGER = 8; // 12 s by default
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
    const measure = async () => {
        const run = await ledger.cycles(population, load);
        return { ...run, keys, made: population.seconds, own: own(), resident: Math.max(...Object.values(run.memory).map((one) => one.resident)) };
    };
    return { id, name: `${figure(keys)} keys`, ledger, measure };
}

export default {
    name: 'keys',
    title: 'Many keys with budgets',
    long: true,
    runs: 3,
    async run(ctx) {
        const { result, quick } = ctx;
        const [few, many] = quick ? [[10, 1], [10, 10]] : [[1000, 1], [Math.ceil(ctx.keys / KEYS_OF_AN_ORG), KEYS_OF_AN_ORG]];
        const cases = await Promise.all([caseOf(ctx, 'few', ...few), caseOf(ctx, 'many', ...many)]);
        result.about = `Each cycle uses a random key. The many keys are ${KEYS_OF_AN_ORG} in each org.`;
        result.columns = [...CYCLES, ...THREADS, { key: 'made', head: 'made in, s', single: true }, { key: 'own', head: 'own MiB', most: true },
            { key: 'resident', head: 'resident MiB', most: true }];
        result.rows = await alternating(ctx, cases);
        await cases[1].ledger.checkSettled();
        await cases[1].ledger.stop(); // its last checkpoint takes longer than the usual end allows
        noteRuns(result);
    },
    judge(result) {
        const enough = series(result, 'many', 'keys')[0] >= JUDGED;
        const most = (key) => (enough ? Math.max(...series(result, 'many', key)) : null);
        judgeFigure(result, 'a million keys are made in five minutes', most('made'), { most: 300, unit: ' s' });
        judge(result, "cycles with a million keys: at least 0.8 of 1,000 keys'", enough ? soundRatios(result, 'many', 'few', 'per_second') : [], { least: 0.8 });
        judgeFigure(result, "a node's own memory with a million keys: under 2 GiB", most('own'), { most: 2048, unit: ' MiB' });
    },
};
