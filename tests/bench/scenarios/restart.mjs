// SPDX-License-Identifier: Apache-2.0
// Kills a node under load and starts it again at once. It is ready when it has executed all that was committed before
// its death. The load goes on meanwhile.
//
// The nodes are killed in turn, the leader too. Under the light load each has then run for another time: the longer a
// release puts off its checkpoint, the more a node must execute again.
import { setTimeout as pause } from 'node:timers/promises';
import { nodesAgree } from '../../e2e/lib/tenant.mjs';
import { until } from '../../e2e/lib/wait.mjs';
import { Ledger, NODES } from '../lib/ledger.mjs';
import { judge, noteRuns } from '../lib/pairs.mjs';
import { withStalls } from '../lib/stalls.mjs';
import { figure } from '../lib/table.mjs';

const READY_MOST_MS = 3000;
const LOADS = [ // times: how many of --seconds lie between two kills
    { id: 'light', name: '1,000 cycles/s', load: { rate: 1000 }, kills: 3, times: 6 },
    { id: 'full', name: 'full load', load: { clients: 1024 }, kills: 6, times: 2 },
];

/** Returns a function that reads the node's metrics, by their names without the prefix. */
async function metricsOf(node) {
    const [, port] = await node.waitLine(/metrics_listening.*"port":(\d+)/);
    return async () => {
        const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
        return Object.fromEntries([...text.matchAll(/^holdfast_ledger_(\w+) (\S+)$/gm)].map(([, name, value]) => [name, Number(value)]));
    };
}

async function crash(ctx, cluster, n, readers) {
    const before = await readers[n]();
    await cluster.killNode(n);
    const started = performance.now();
    await cluster.startNode(n);
    const listens = performance.now() - started;
    readers[n] = await metricsOf(cluster.nodes.get(n));
    await until(`node ${n} to be ready`, async () => (await readers[n]()).applied_index >= before.commit_index, { everyMs: 20, deadlineMs: 120_000 });
    const run = { ready: performance.now() - started, listens, entries: before.commit_index - before.checkpoint_index };
    ctx.say(`node ${n} is ready after ${figure(run.ready)} ms; it executed ${figure(run.entries)} entries again`);
    return run;
}

export default {
    name: 'restart',
    title: 'A crashed node is ready again',
    runs: 1,
    async run(ctx) {
        const { result, quick } = ctx;
        const ledger = await Ledger.start(ctx, { configure: (text) => text.replace('[node]\n', '[node]\nmetrics = 127.0.0.1:0\n') });
        const { cluster } = ledger;
        const many = await ledger.prepare('many', quick ? 20 : 1000);
        const readers = {};
        for (const n of NODES) {
            readers[n] = await metricsOf(cluster.nodes.get(n));
        }
        for (const { id, name, load, kills, times } of quick ? [{ ...LOADS[0], kills: 1, times: 1 }] : LOADS) {
            const row = { id, name: `${name}, ${kills} kills`, runs: [] };
            const program = ledger.startLoad(many, load);
            try {
                for (let i = 0; i < kills; i++) {
                    await pause(times * ctx.seconds * 1000);
                    row.runs.push(await withStalls(() => crash(ctx, cluster, NODES[i % NODES.length], readers)));
                }
            } finally {
                await program.end({ deadlineMs: 60_000 });
            }
            if (program.exit.code !== 0) {
                throw new Error(program.story());
            }
            const { per_second } = JSON.parse(program.lines.findLast((line) => line.startsWith('{')));
            row.runs.forEach((run) => Object.assign(run, { per_second }));
            result.rows.push(row);
            await nodesAgree(cluster, { deadlineMs: 120_000 });
        }
        result.about = 'The time from starting the process until it has executed every entry that was committed before the crash.';
        result.columns = [{ key: 'ready', head: 'ms' }, { key: 'entries', head: 'entries executed again' },
            { key: 'per_second', head: 'cycles/s', single: true }];
        await ledger.checkSettled();
        noteRuns(result);
    },
    judge(result) {
        const times = result.rows.flatMap((row) => row.runs.map((run) => (run.per_second > 0 ? run.ready : NaN)));
        judge(result, 'a crashed node is ready within 3 s, after each kill', [Math.max(...times)], { most: READY_MOST_MS, unit: ' ms' });
    },
};
