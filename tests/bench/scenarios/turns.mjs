// SPDX-License-Identifier: Apache-2.0
// Whole turns of coding agents, with responses as long and as slow as a model's. The turns of a run begin within one
// second, and the run lasts until all have ended. The mock writes into each event when it was sent.
import { conversation, STREAMED } from '../lib/bodies.mjs';
import { calls } from '../lib/calls.mjs';
import { alternating, judge, noteRuns, noteShares, ratios } from '../lib/pairs.mjs';
import { OLD, OLD_NAME } from '../lib/peers.mjs';
import { DIRECT, HOLDFAST, setStage, variant } from '../lib/stage.mjs';

const BYTES = 200_000;
const INTERVAL_MS = 14;

/** Creates an organisation with the strict ceiling, and returns a target that calls the same edge with its key. */
async function strict(target) {
    const { tenant, key } = await target.web.org('strict');
    await tenant.ctl('org', 'set', '--ceiling', 'strict', '--provisional-prices', 'no');
    return variant(target, 'strict', { key });
}

export default {
    name: 'turns',
    title: "Whole turns at a model's pace",
    comparesReleases: true,
    async run(ctx) {
        const { result } = ctx;
        const [agents, events] = ctx.quick ? [4, 10] : [100, 500];
        const stage = await setStage(ctx, {
            asIf: { ...STREAMED, metadata: { mock_stamp: 1, mock_tokens: events, mock_interval_ms: INTERVAL_MS } },
            peers: [OLD, 'nginx'], // The others cannot relay so many events.
        });
        const args = ['--clients', agents, '--rate', agents, ...conversation(stage, BYTES), '--stamps',
            '--expect', '"stop"', '--expect', 'data: [DONE]'];
        const measure = async (target, own = ctx) => {
            const run = await calls(own, target, args, { seconds: 1, warmup: 0 });
            const { p50, p99 } = run.bench.latency_us['chunk delay'];
            const pace = events * 1000 / (run.p50 - run.first); // On a busy machine, the mock falls behind.
            return run.us ? { ...run, cpu: run.us.gateway / 1000, pace, delay_p50: p50 / 1000, delay_p99: p99 / 1000 } : run;
        };
        const [standard, ...peers] = stage.targets.filter(({ id }) => id !== DIRECT);
        const targets = [await strict(standard), standard, ...peers]; // The two rows of a pair follow each other.
        for (const target of targets) { // This opens its connections to the provider.
            await measure(target, { ...ctx, say() {} });
        }
        result.about = `${agents} turns at once, each of about 200 KB. A response has ${events} events, one every ${INTERVAL_MS} ms. `
            + "An event's delay is its time from the provider to the client.";
        result.columns = [
            { key: 'cpu', head: 'CPU a turn, ms', digits: 1 },
            { key: 'ledger_us', head: "ledger's CPU a turn, µs", single: true },
            { key: 'pace', head: 'events/s in a stream', single: true },
            { key: 'first', head: 'first byte, ms', digits: 1, single: true },
            { key: 'delay_p50', head: 'delay p50, ms', digits: 1, single: true },
            { key: 'delay_p99', head: 'delay p99, ms', digits: 1, single: true, tail: true },
        ];
        result.rows = await alternating(ctx, targets.map((target) => ({ ...target, measure: () => measure(target) })));
        result.notes.push('Strict: the organisation has the strict ceiling, so a turn holds its worst case from the start');
        noteShares(result, HOLDFAST, ['nginx']);
        noteRuns(result);
    },
    judge(result) {
        judge(result, `CPU for a whole turn: at most 1.05 times ${OLD_NAME}'s`, ratios(result, HOLDFAST, OLD, 'cpu'), { most: 1.05 });
        judge(result, "CPU for a whole turn under the strict ceiling: at most 1.05 times the standard ceiling's",
            ratios(result, `${HOLDFAST}, strict`, HOLDFAST, 'cpu'), { most: 1.05 });
    },
};
