// SPDX-License-Identifier: Apache-2.0
// F112, F119: a call that holds its whole output limit waits for open holds until hold_wait_max_ms, and only then gets less than its minimum.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { MINUTE_MS } from './lib/fast-clock.mjs';
import { ANSWER_TOKENS, MINIMUM, MODEL_OUTPUT, startGated } from './lib/gated.mjs';
import { PRICE, metricsOf } from './lib/scripted.mjs';
import { nanos } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const EDGE = { off: 3, small: 4 };
const STREAM = { model: 'relayed', stream: true };
const { cluster, clock, orgWith } = await startGated({ after }, ['', '', 'hold_wait_ms = 0\nhold_wait_max_ms = 240000', 'memory = 134217728']);

const metric = async (edge, name) => Number(new RegExp(`^holdfast_edge_${name} (\\d+)`, 'm').exec(await metricsOf(cluster, edge))[1]);
const waiting = async () => await metric(1, 'calls_waiting_for_holds') + await metric(2, 'calls_waiting_for_holds');
const queued = (n) => until(`${n} waiting calls`, async () => await waiting() === n);

test('calls get their minimum after three minutes in which no hold has ended, and not the scrap that was free', async () => {
    const { call, serve, block } = await orgWith('quiet', '1');
    const end = await block('slow', '0.9');
    const results = [call('own', MODEL_OUTPUT), call('plain', undefined), call('stream', undefined, STREAM)];
    await queued(3);
    await clock.pass(3 * MINUTE_MS);
    assert.equal(await waiting(), 3);
    await end();
    assert.deepEqual(await Promise.all(['own', 'plain', 'stream'].map((text) => serve(text, { tokens: 1 }))), Array(3).fill(MINIMUM));
    assert.deepEqual(await Promise.all(results), [[200, String(MINIMUM)], [200, String(MINIMUM)], [200, null]]); // The stream got its headers while it waited.
});

for (const [model, price, ceiling, rounds] of [['at25', 25_000, 'budget', 3], ['at50', 50_000, 'budget', 5], ['at50', 50_000, 'credit', 5]]) {
    test(`20 calls with a huge limit at two edges are served in ${rounds} rounds, with a ${ceiling} of $5 and the model ${model}`, async () => {
        const { org, call, atProvider } = await orgWith(`fan-${model}-${ceiling}`, '5', { ceiling });
        const texts = Array.from({ length: 20 }, (_, n) => `call ${n}`);
        const answers = new Map(texts.map((text, n) => [text, call(text, MODEL_OUTPUT, { model, edge: 1 + n % 2 })]));
        const running = () => [...answers.keys()].filter(atProvider);
        let left = nanos('5');
        for (let round = 1; answers.size > 0; round++) {
            assert.ok(round <= rounds, `${answers.size} calls are left`);
            const free = () => running().reduce((rest, text) => rest - atProvider(text).limit * price, left);
            await until('a full budget', () => running().length === answers.size || free() < MINIMUM * price + nanos('0.02'));
            const batch = running();
            batch.forEach((text) => atProvider(text).end());
            for (const text of batch) {
                const { limit } = atProvider(text);
                assert.ok(limit >= MINIMUM);
                assert.deepEqual(await answers.get(text), [200, String(limit)]);
                answers.delete(text);
                left -= PRICE.input + ANSWER_TOKENS * price;
            }
        }
        assert.equal((await org.quiet()).usage_nanos, nanos('5') - left);
        await org.assertRefusals({ calls: texts.length, refused: 0 });
    });
}

test('a call that the unspent money cannot give its minimum waits for that money, and not for what is free', async () => {
    const { call, serve, block } = await orgWith('short', '0.3');
    const end = await block('other', '0.25');
    const result = call('plain', undefined);
    await queued(1);
    await end({ tokens: 1 });
    const limit = await serve('plain');
    assert.ok(limit > 14_500 && limit < 15_000, `${limit} tokens`);
    assert.deepEqual(await result, [200, String(limit)]);
});

test('such a call does not wait for a small hold', async () => {
    const { limitOf, block } = await orgWith('nearly', '0.3');
    const end = await block('other', '0.02');
    const limit = await limitOf('plain', undefined);
    assert.ok(limit > 13_500 && limit < 14_000, `${limit} tokens`);
    await end({ tokens: 1 });
});

test('after hold_wait_max_ms, a call gets what is free, or is refused if it has a limit of its own', async () => {
    const { org, call, serve, block, atProvider } = await orgWith('limits', '1');
    const end = await block('slow', '0.9');
    const [own, plain] = [call('never', MODEL_OUTPUT), call('plain', undefined, { edge: 2 })];
    await queued(2);
    await clock.pass(4 * MINUTE_MS + 5000);
    assert.equal((await own)[0], 'budget_in_flight');
    const limit = await serve('plain');
    assert.ok(limit > 4800 && limit < 5000, `${limit} tokens`);
    assert.deepEqual(await plain, [200, String(limit)]);
    await end();
    await org.assertRefusals({ calls: 2, refused: 1 });
    assert.equal(atProvider('never'), undefined);
});

test('a stream whose hold grows is refused after hold_wait_ms, and any call at once without that setting', async () => {
    const { call, block, atProvider } = await orgWith('brief', '1');
    const end = await block('slow', '0.995');
    assert.deepEqual(await call('never', MINIMUM, { edge: EDGE.off }), ['budget_in_flight', null]);
    const growing = call('never', MINIMUM, { model: 'stoppable', stream: true });
    await queued(1);
    await clock.pass(35_000);
    assert.deepEqual(await growing, ['budget_in_flight', null]);
    await end();
    assert.equal(atProvider('never'), undefined);
});

test('a waiting call is never sent if its client leaves, and waits only within the memory limit', async () => {
    const { org, call, block, atProvider } = await orgWith('memory', '1');
    const end = await block('first', '0.9');
    const clients = new AbortController();
    const answers = [];
    let refusal;
    while (!refusal) {
        assert.ok(answers.length < 64, 'more calls wait than the memory allows');
        const options = { edge: EDGE.small, model: 'terse', padding: 2 << 20, signal: clients.signal };
        answers.push(call('never', MINIMUM, options).then(([code]) => (refusal = code), (error) => error.name));
        await until('a wait or a refusal', async () => refusal || await metric(EDGE.small, 'calls_waiting_for_holds') === answers.length);
    }
    assert.equal(refusal, 'budget_in_flight');
    assert.ok(answers.length > 1);
    assert.ok(await metric(EDGE.small, 'memory_used_bytes') < await metric(EDGE.small, 'memory_limit_bytes'));

    clients.abort();
    assert.deepEqual(new Set(await Promise.all(answers)), new Set(['AbortError', refusal]));
    await until('an empty queue', async () => await metric(EDGE.small, 'calls_waiting_for_holds') === 0);
    await end();
    assert.equal((await org.quiet()).usage_nanos, PRICE.input + ANSWER_TOKENS * PRICE.output);
    assert.equal(atProvider('never'), undefined);
});
