// SPDX-License-Identifier: Apache-2.0
// A steady load for a long time, to see whether memory grows or balances drift.
import { Ledger } from '../lib/ledger.mjs';
import { memory } from '../lib/machine.mjs';
import { alternating, noteRuns } from '../lib/pairs.mjs';
import { figure } from '../lib/table.mjs';

const RATE = 2000;
const EVERY_MS = 5000;
const SETTLES = 0.5; // of the time: the records kept in memory reach their bound (cache_records)

export default {
    name: 'soak',
    title: `Soak at ${figure(RATE)} cycles/s`,
    runs: 1,
    async run(ctx) {
        const { result, quick } = ctx;
        const ledger = await Ledger.start(ctx);
        const many = await ledger.prepare('many', quick ? 20 : 1000);
        const seconds = ctx.soakMinutes * 60;
        const samples = [];
        const started = performance.now();
        const look = () => samples.push({ s: (performance.now() - started) / 1000,
            nodes: Object.values(ledger.pids()).map((pid) => memory(pid)) });
        look();
        const timer = setInterval(look, quick ? 500 : EVERY_MS);
        let load;
        try {
            [load] = await alternating({ ...ctx, runs: 1 }, [{ name: `${figure(ctx.soakMinutes, 1)} minutes`,
                measure: () => ledger.cycles(many, { rate: quick ? 200 : RATE, seconds, warmup: 1 }) }]);
        } finally {
            clearInterval(timer);
        }
        look();
        const settled = samples.filter((one) => one.s >= seconds * SETTLES);
        load.runs[0].samples = samples;
        const own = (sample, i) => sample.nodes[i].own;
        const most = Math.max(...[0, 1, 2].map((i) => own(settled.at(-1), i) / own(settled[0], i) - 1));
        load.runs[0].growth = settled.length > 1 ? most : NaN;
        for (const [key, sample] of Object.entries({ start: samples[0], settled: settled[0], end: settled.at(-1) })) {
            load.runs[0][key] = Math.max(...[0, 1, 2].map((i) => own(sample, i)));
        }
        result.columns = [
            { key: 'per_second', head: 'cycles/s' }, { key: 'p99', head: 'p99, ms', digits: 2, tail: true },
            { key: 'start', head: "a node's own MiB: start" }, { key: 'settled', head: `at ${100 * SETTLES} %` }, { key: 'end', head: 'end' },
        ];
        result.rows = [load];
        await ledger.checkSettled();
        noteRuns(result);
    },
};
