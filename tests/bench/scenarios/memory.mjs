// SPDX-License-Identifier: Apache-2.0
// The memory that an edge needs for large bodies and for a large answer: how far the peak of its resident memory
// rises. Each run has a new edge.
import { post } from '../../e2e/lib/tenant.mjs';
import { until } from '../../e2e/lib/wait.mjs';
import { largeChat, smallChat } from '../lib/bodies.mjs';
import { reconfigure } from '../lib/calls.mjs';
import { peak } from '../lib/machine.mjs';
import { alternating, noteRuns } from '../lib/pairs.mjs';
import { OLD } from '../lib/peers.mjs';
import { HOLDFAST, setStage } from '../lib/stage.mjs';
import { figure } from '../lib/table.mjs';

const MIB = 2 ** 20;
const BUDGET = 4096 * MIB; // One key sends all bodies, and its share of the default budget is too small for them.

async function served(target, body) {
    const answer = await post(target.url, target.key, body);
    if (answer.status !== 200 || answer.broken) {
        throw new Error(`${target.name}: status ${answer.status}: ${answer.body.subarray(0, 500)}`);
    }
    return answer.body.length;
}

/** Sends the bodies at once. The provider answers none. Returns their bytes when it has them all. */
async function admitted(target, provider, body, count) {
    await until('earlier calls to end', async () => await provider.openCalls() === 0);
    const calls = Array.from({ length: count }, () => post(target.url, target.key, body));
    const answered = Promise.race(calls).then((answer) => {
        throw new Error(`${target.name}: status ${answer.status}: ${answer.body}`);
    });
    await Promise.race([answered, until('all bodies at the provider', async () => await provider.openCalls() === count, { deadlineMs: 60_000 })]);
    return body.length * count;
}

/** load(): returns the bytes that it has sent or got. */
async function measure(target, load) {
    await target.web.freshEdge();
    await served(target, smallChat());
    const risen = peak(target.web.edge.pid);
    try {
        const bytes = await load();
        return { mib: risen(), times: risen() * MIB / bytes };
    } finally {
        await target.web.cluster.killEdge(1); // or it would wait for the provider's answers
    }
}

export default {
    name: 'memory',
    title: 'Memory for large bodies and answers',
    runs: 3,
    async run(ctx) {
        const { result, quick } = ctx;
        const [count, mib, choices, words] = quick ? [2, 2, 1, 500_000] : [40, 7.5, 14, 940_000];
        const stage = await setStage(ctx, { peers: [OLD] });
        for (const target of stage.targets.filter(({ id }) => [HOLDFAST, OLD].includes(id))) {
            await reconfigure(target, 'workers = 1', `workers = 1\nmemory = ${BUDGET}`);
        }
        const body = Buffer.from(JSON.stringify(largeChat(mib * MIB, { metadata: { mock_hang: '1' } })));
        const long = smallChat({ n: choices, max_tokens: words + 1, metadata: { mock_tokens: String(words) } });
        let answerBytes;
        result.rows = await alternating(ctx, stage.targets.filter((target) => target.web).map((target) => ({
            ...target,
            measure: async () => {
                const bodies = await measure(target, () => admitted(target, stage.providers[0], body, count));
                const answer = await measure(target, async () => answerBytes = await served(target, long));
                ctx.say(`${target.name}: ${figure(bodies.mib)} MiB for the bodies, ${figure(answer.mib)} MiB for the answer`);
                return { bodies_mib: bodies.mib, bodies_times: bodies.times, answer_mib: answer.mib, answer_times: answer.times };
            },
        })));
        result.about = `The increase of the edge's peak memory: for ${count} bodies of ${mib} MiB that wait for the provider, `
            + `and for a non-streaming response of ${figure(answerBytes / 1e6)} MB.`;
        result.columns = [
            { key: 'bodies_mib', head: 'bodies, MiB' },
            { key: 'bodies_times', head: 'times their bytes', digits: 2, single: true },
            { key: 'answer_mib', head: 'answer, MiB' },
            { key: 'answer_times', head: 'times its bytes', digits: 2, single: true },
        ];
        noteRuns(result);
    },
};
