// SPDX-License-Identifier: Apache-2.0
// Whether the number of keys matters: the same load, where each cycle uses a random key.
import { CYCLES, Ledger } from '../lib/ledger.mjs';
import { memory } from '../lib/machine.mjs';
import { alternating, judgeFigure, measured, noteRuns } from '../lib/pairs.mjs';
import { figure } from '../lib/table.mjs';

// [orgs, keys of each]. An org has at most 100, because making a budget reads all others of the org: the
// set-up would take most of the time.
const SIZES = [[1000, 1], [1000, 100], [10_000, 100], [50_000, 100]];
const JUDGED = 3; // the bar is for so many of them: up to a million keys

export default {
    name: 'keys',
    title: 'Keys touched uniformly',
    runs: 3,
    async run(ctx) {
        const { result, quick } = ctx;
        const sizes = quick ? [[10, 1], [10, 10]] : SIZES.filter(([orgs, each]) => orgs * each <= ctx.keys);
        const ledger = await Ledger.start(ctx);
        const cases = [];
        for (const [orgs, keysPerOrg] of sizes) {
            const name = `${figure(orgs * keysPerOrg)} keys`;
            const population = await ledger.prepare(`keys-${orgs * keysPerOrg}`, orgs, keysPerOrg);
            const nodes = Object.values(ledger.pids()).map((pid) => memory(pid));
            const own = Math.max(...nodes.map((one) => one.own)); // with the keys of the rows before
            cases.push({ name, measure: async () => ({ ...await ledger.cycles(population, { clients: quick ? 64 : 1024 }), own }) });
        }
        result.columns = [...CYCLES, { key: 'own', head: "a node's own MiB", single: true }];
        result.rows = await alternating(ctx, cases);
        await ledger.checkSettled();
        noteRuns(result);
    },
    judge(result) {
        const rows = result.rows.slice(0, JUDGED);
        const speeds = rows.map((row) => measured(row, 'per_second'));
        const apart = 100 * (1 - Math.min(...speeds) / Math.max(...speeds));
        judgeFigure(result, `the rows up to ${rows.at(-1).name} within 25 % of each other`, apart, { most: 25, unit: ' %' });
    },
};
