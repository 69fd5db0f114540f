// SPDX-License-Identifier: Apache-2.0
// F53: the steps in which the holds of streams grow. ../unit/test_growing_holds.c has a ledger that is away.
import assert from 'node:assert/strict';
import test, { after, before } from 'node:test';
import { Paced, STOPS, chatDelta, chatEnd, perMillion } from './lib/paced.mjs';
import { metricsOf } from './lib/scripted.mjs';

const PACE = 60; // tokens a second
const PROMPT = 'Write about the tide. '.repeat(40);
const rig = await Paced.start({ after }, { known: { price: perMillion(8, 40), lines: STOPS } }, ['[edge]', 'metrics = 127.0.0.1:0']);

async function extendsSoFar() {
    const counts = (await metricsOf(rig.cluster, 1)).matchAll(/^holdfast_edge_\w+\{.*extended.*\} (\d+)/gm);
    return counts.reduce((sum, [, count]) => sum + Number(count), 0);
}

/** Runs so many streams at once under a budget. Each answer has so many tokens. */
async function run(t, streams, tokens, limit) {
    const org = await rig.org(limit);
    const earlier = await extendsSoFar();
    const answers = [];
    const responses = [];
    for (let i = 0; i < streams; i++) {
        answers.push(org.call({ model: 'known', stream: true, messages: [{ role: 'user', content: PROMPT }] }));
        responses.push((await rig.nextTry()).stream());
    }
    let billed = 0;
    const write = () => responses.filter((response) => !response.closed).forEach((response) => {
        response.write(chatDelta('tide '.repeat(PACE)));
        billed += PACE * 40e-6;
    });
    await rig.clock.pass(tokens / PACE * 1000, { stepMs: 1000, each: write });
    responses.forEach((response) => response.end(chatEnd(tokens)));
    const whole = (await Promise.all(answers)).filter(({ text }) => !text.includes('holdfast ended')).length;
    const result = { whole, billed, spent: await org.spent(), extendsEach: (await extendsSoFar() - earlier) / streams };
    t.diagnostic(JSON.stringify(result));
    return result;
}

before((t) => run(t, 55, 3000, '1000'));

test('20 streams on a known route that are worth $2.40 all finish under $5', async (t) => {
    const { whole, extendsEach } = await run(t, 20, 3000, '5');
    assert.equal(whole, 20);
    assert.ok(extendsEach <= 5);
});

for (const [limit, most] of [['5', 45], ['1000', 13]]) {
    test(`a stream of 30,000 tokens needs at most ${most} extends under $${limit}`, async (t) => {
        const { whole, extendsEach } = await run(t, 1, 30_000, limit);
        assert.ok(whole === 1 && extendsEach <= most);
    });
}

test('parallel streams that the money does not cover are cut within their budget, and use most of it', async (t) => {
    const { whole, billed, spent } = await run(t, 8, 7500, '2');
    assert.equal(whole, 0);
    assert.ok(billed <= spent && spent <= 2 && billed > 1.4);
});

// This test comes last, because its answers make the first piece of later streams longer.
test('parallel streams all finish if the money covers their estimates and a few seconds more', async (t) => {
    assert.equal((await run(t, 8, 7500, '3.5')).whole, 8);
});
