// SPDX-License-Identifier: Apache-2.0
// A steady load for a long time, to see whether memory or open files grow, or balances drift.
import { readdirSync } from 'node:fs';
import { calls, WHOLE_STREAM } from '../lib/calls.mjs';
import { Ledger } from '../lib/ledger.mjs';
import { memory } from '../lib/machine.mjs';
import { alternating, noteRuns } from '../lib/pairs.mjs';
import { HOLDFAST, setStage } from '../lib/stage.mjs';
import { figure } from '../lib/table.mjs';

const RATE = 2000;
const CALL_RATE = 50;
const EVERY_MS = 5000;
const CACHE_RECORDS = 200_000; // A node's cache is then full after a few minutes.
const SETTLES = 0.5; // of the time

const SIZES = { node_mib: "a node's own MiB", node_files: "a node's open files", edge_mib: "the edge's own MiB", edge_files: "the edge's open files" };

const openFiles = (pid) => readdirSync(`/proc/${pid}/fd`).length;

function sizesOf(web) {
    const nodes = Object.values(web.nodePids());
    return {
        node_mib: Math.max(...nodes.map((pid) => memory(pid).own)),
        node_files: Math.max(...nodes.map(openFiles)),
        edge_mib: memory(web.edge.pid).own,
        edge_files: openFiles(web.edge.pid),
    };
}

export default {
    name: 'soak',
    title: `Soak at ${figure(RATE)} cycles/s, and ${CALL_RATE} streamed calls/s through an edge`,
    runs: 1,
    async run(ctx) {
        const { result, quick } = ctx;
        const { targets } = await setStage(ctx, { peers: [], nodeConf: `\n[limits]\ncache_records = ${CACHE_RECORDS}\n` });
        const edge = targets.find(({ id }) => id === HOLDFAST);
        await edge.web.freshEdge();
        const ledger = new Ledger(ctx, edge.web.cluster);
        const many = await ledger.prepare('many', quick ? 20 : 1000);
        const length = { seconds: ctx.soakMinutes * 60, warmup: 1 };
        const measure = async () => {
            const [cycles, streamed] = await Promise.all([
                ledger.cycles(many, { rate: quick ? 200 : RATE, ...length }),
                calls(ctx, edge, ['--stream', '--clients', 16, '--rate', CALL_RATE, ...WHOLE_STREAM], length),
            ]);
            return { ...cycles, calls: streamed.per_second, failed_calls: streamed.failed };
        };
        const samples = [sizesOf(edge.web)];
        const timer = setInterval(() => samples.push(sizesOf(edge.web)), quick ? 500 : EVERY_MS);
        try {
            result.rows = await alternating({ ...ctx, runs: 1 }, [{ name: `${figure(ctx.soakMinutes, 1)} minutes`, measure }]);
        } finally {
            clearInterval(timer);
        }
        const [run] = result.rows[0].runs;
        run.samples = samples;
        result.columns = [
            { key: 'per_second', head: 'cycles/s' }, { key: 'p99', head: 'p99, ms', digits: 2, tail: true },
            { key: 'calls', head: 'calls/s' }, { key: 'failed_calls', head: 'failed calls' },
        ];
        for (const [key, head] of Object.entries(SIZES)) {
            run[`${key}_settled`] = samples[Math.floor(samples.length * SETTLES)][key];
            run[key] = samples.at(-1)[key];
            result.columns.push({ key: `${key}_settled`, head: `${head} at ${100 * SETTLES} %` }, { key, head: 'at the end' });
        }
        await ledger.checkSettled();
        noteRuns(result);
    },
};
