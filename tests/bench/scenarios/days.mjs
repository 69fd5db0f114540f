// SPDX-License-Identifier: Apache-2.0
// Whether a node's memory levels off over days. Its timers run in simulated time, so it takes every checkpoint,
// drain and hourly cleanup of those days. At this rate, the record cache, the cache of log entries (64 MiB) and that of
// the usage store (32 MiB) are full after one day.
import { readdirSync } from 'node:fs';
import { memory } from '../lib/machine.mjs';
import { judge, noteRuns, series } from '../lib/pairs.mjs';
import { SimulatedNode } from '../lib/simulated.mjs';
import { figure } from '../lib/table.mjs';

const PACE = { rate: 4, clients: 8, timers: true, stepMs: 4000 };
const ORGS = 100;
const CACHE_RECORDS = 20_000;
const PERIODS = 8;
const PERIOD_HOURS = 6;
const GROWTH_MOST_MIB = 2;

export default {
    name: 'days',
    title: 'Memory over two simulated days',
    long: true,
    runs: 1,
    async run(ctx) {
        const { result, quick } = ctx;
        const configure = (/** @type {string} */ text) => `${text}\n[limits]\ncache_records = ${CACHE_RECORDS}\n`;
        const node = await SimulatedNode.start(ctx, { orgs: ORGS, keysPerOrg: 10, configure });
        const { pid } = node.ledger.cluster.nodes.get(1);
        for (let period = 1; period <= (quick ? 2 : PERIODS); period++) {
            const load = await node.pass(quick ? 30 : PERIOD_HOURS * 3600, PACE);
            const run = { ...load, own: memory(pid).own, files: readdirSync(`/proc/${pid}/fd`).length };
            const hours = period * PERIOD_HOURS;
            ctx.say(`after ${hours} hours: ${figure(run.own, 1)} MiB`);
            result.rows.push({ id: hours, name: `after ${hours} hours`, runs: [run] });
        }
        result.about = `One node with ${ORGS} orgs and \`cache_records = ${CACHE_RECORDS}\`, at ${PACE.rate} calls a second.`;
        result.columns = [{ key: 'calls', head: 'calls' }, { key: 'own', head: 'own MiB', digits: 1 }, { key: 'files', head: 'open files' }];
        await node.ledger.checkSettled();
        noteRuns(result);
    },
    judge(result) {
        const [before] = series(result, (PERIODS - 2) * PERIOD_HOURS, 'own');
        judge(result, `growth of the own memory in the last ${2 * PERIOD_HOURS} hours: at most ${GROWTH_MOST_MIB} MiB`,
            series(result, PERIODS * PERIOD_HOURS, 'own').map((own) => own - before), { most: GROWTH_MOST_MIB, unit: ' MiB' });
    },
};
