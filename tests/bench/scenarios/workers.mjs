// SPDX-License-Identifier: Apache-2.0
// Whether a second worker of an edge costs CPU time for each call. The two edges have a ledger each.
import { calls, reconfigure, warmUp, WHOLE } from '../lib/calls.mjs';
import { alternating, noteRuns } from '../lib/pairs.mjs';
import { OLD } from '../lib/peers.mjs';
import { setStage } from '../lib/stage.mjs';

const CONNECTIONS = 64; // for each worker

const idOf = (id, workers) => `${id}, ${workers}`;

async function withWorkers(ctx, workers) {
    const holdfasts = (await setStage(ctx, { peers: [OLD] })).targets.filter((target) => target.web);
    const args = ['--clients', workers * (ctx.quick ? 4 : CONNECTIONS), ...WHOLE];
    for (const target of holdfasts) {
        await reconfigure(target, 'workers = 1', `workers = ${workers}`);
    }
    await warmUp(ctx, holdfasts, args);
    return holdfasts.map((target) => ({ id: idOf(target.id, workers), name: `${target.name}, ${workers === 1 ? 'one worker' : 'two workers'}`,
        measure: () => calls(ctx, target, args, { seconds: ctx.seconds * 2 / 3 }) }));
}

export default {
    name: 'workers',
    title: 'Two workers against one',
    runs: 3,
    async run(ctx) {
        const { result } = ctx;
        const [one, two] = [await withWorkers(ctx, 1), await withWorkers(ctx, 2)];
        result.about = `Small calls on ${CONNECTIONS} connections for each worker.`;
        result.columns = [
            { key: 'per_second', head: 'calls/s' },
            { key: 'per_cpu_second', head: 'calls for each CPU second' },
            { key: 'p99', head: 'p99, ms', digits: 1, single: true, tail: true },
            { key: 'ledger_us', head: "ledger's CPU a call, µs", single: true },
        ];
        result.rows = await alternating(ctx, one.flatMap((row, i) => [row, two[i]]));
        noteRuns(result);
    },
};
