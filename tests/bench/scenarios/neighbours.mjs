// SPDX-License-Identifier: Apache-2.0
// Whether one org's large bodies delay another org's small calls. Both loads have a fixed rate, and latency counts
// from the time when a call was due. The large bodies go to a second mock. So the row of the provider shows what
// sharing the machine costs by itself.
import { largeChat } from '../lib/bodies.mjs';
import { calls, endOf, startLoad, warmUp, WHOLE } from '../lib/calls.mjs';
import { quiet } from '../lib/machine.mjs';
import { alternating, judge, noteRuns, series } from '../lib/pairs.mjs';
import { OLD } from '../lib/peers.mjs';
import { HOLDFAST, setStage } from '../lib/stage.mjs';
import { OTHER_MODEL } from '../lib/web.mjs';

const LARGE_A_SECOND = 4;

async function beside(ctx, target, neighbour, { small, large }) {
    const load = startLoad(neighbour, 'http', [...large, '--warmup', 0, '--seconds', 3600, '--watch', 0]);
    const run = await calls(ctx, target, small).finally(() => load.signal('SIGTERM'));
    const { json, failed } = await endOf(load);
    const disturbed = failed === 0 && json.per_second > 0; // a refused body disturbs less
    return { p99: disturbed ? run.p99 : NaN, failed: run.failed + failed, large: json.per_second };
}

/** Both runs of a round. Each comes first in every other round. */
async function measure(ctx, target, neighbour, loads, round) {
    const runs = [];
    for (const at of round % 2 ? [1, 0] : [0, 1]) {
        await quiet();
        runs[at] = await (at ? beside(ctx, target, neighbour, loads) : calls(ctx, target, loads.small));
    }
    const [alone, disturbed] = runs;
    return { alone: alone.p99, beside: disturbed.p99, times: disturbed.p99 / alone.p99, large: disturbed.large,
        failed: alone.failed + disturbed.failed, others: alone.others };
}

export default {
    name: 'neighbours',
    title: "Small calls beside another org's large bodies",
    async run(ctx) {
        const { result, quick } = ctx;
        const [rate, mb] = quick ? [50, 1] : [1000, 10];
        const stage = await setStage(ctx, { asIf: {}, peers: [OLD], providers: 2 });
        const loads = {
            small: ['--clients', quick ? 4 : 64, '--rate', rate, ...WHOLE],
            large: ['--clients', 2, '--rate', LARGE_A_SECOND, '--body', stage.file('large', largeChat(mb * 1e6, { model: OTHER_MODEL })), ...WHOLE],
        };
        await warmUp(ctx, stage.targets, loads.small);
        const cases = [];
        for (const target of stage.targets) {
            const neighbour = { ...target, ...target.web ? { key: (await target.web.org('neighbour')).key } : stage.providers[1] };
            cases.push({ ...target, measure: (round) => measure(ctx, target, neighbour, loads, round) });
        }
        result.about = `One org sends ${rate.toLocaleString('en')} small calls a second. Another sends ${LARGE_A_SECOND} bodies of ${mb} MB a second.`;
        result.columns = [
            { key: 'alone', head: 'p99 alone, ms', digits: 1 },
            { key: 'beside', head: 'p99 beside them, ms', digits: 1 },
            { key: 'times', head: 'times', digits: 1, single: true },
            { key: 'large', head: 'large bodies/s', digits: 1, single: true },
        ];
        result.rows = await alternating(ctx, cases);
        noteRuns(result);
        judge(result, `p99 of small calls beside bodies of ${mb} MB: at most twice that without`, series(result, HOLDFAST, 'times'), { most: 2 });
    },
};
