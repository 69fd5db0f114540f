// SPDX-License-Identifier: Apache-2.0
// F119: a call that holds its whole output limit gets a minimum, and more while money is ample. A failure pays only for the minimum.
import assert from 'node:assert/strict';
import { setMaxListeners } from 'node:events';
import { after, test } from 'node:test';
import { MINUTE_MS } from './lib/fast-clock.mjs';
import { MINIMUM, MODEL_OUTPUT, startGated } from './lib/gated.mjs';
import { PRICE } from './lib/scripted.mjs';
import { nanos } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const { cluster, clock, orgWith } = await startGated({ after }, ['', '', '']);
const STREAM = { model: 'relayed', stream: true };
const tokensFor = (dollars) => nanos(dollars) / PRICE.output;

function assertBetween(value, least, most) {
    assert.ok(value >= least && value <= most, `${value} is not between ${least} and ${most}`);
}

for (const [what, options] of [['a non-streaming call', {}], ['a stream that cannot be stopped', STREAM]]) {
    const name = options.stream ? 'stream' : 'whole';

    test(`${what} without a limit gets the model's maximum under $100, and a quarter of $5`, async () => {
        assert.equal(await (await orgWith(`${name}-rich`, '100')).limitOf('lone', undefined, options), MODEL_OUTPUT);
        assertBetween(await (await orgWith(`${name}-five`, '5')).limitOf('lone', undefined, options), tokensFor('1.1'), tokensFor('1.25'));
        assert.equal(await (await orgWith(`${name}-one`, '1')).limitOf('lone', undefined, options), MINIMUM);
    });

    test(`${what} keeps its own limit if that costs a quarter of the free money, whatever others hold`, async () => {
        const { limitOf, block } = await orgWith(`${name}-own`, '5', { args: ['--fee-ppm', '33333'] });
        const end = await block('other', '2');
        assert.equal(await limitOf('kept', 32_001, options), 32_001);
        assert.equal(await limitOf('lowered', 40_000, options), MINIMUM);
        assert.equal(await limitOf('plain', undefined, options), MINIMUM);
        assert.equal(await limitOf('small', 100, options), 100);
        await end();
        assert.equal(await limitOf('alone', 40_000, options), 40_000);
    });

    test(`${what} keeps its thinking budget, and room for text beside it`, async () => {
        const { limitOf, atProvider } = await orgWith(`${name}-thinks`, '1');
        const thinking = { type: 'enabled', budget_tokens: 30_000 };
        assert.equal(await limitOf('own', MODEL_OUTPUT, { ...options, thinking }), 34_096);
        assert.equal(await limitOf('tight', 32_000, { ...options, thinking }), 32_000);
        assert.equal(await limitOf('plain', undefined, { ...options, thinking }), 34_096);
        assert.deepEqual(atProvider('plain').body.thinking, thinking);
    });

    test(`${what} that a proxy gives up pays for the minimum, or for what its time allows`, async () => {
        const { org, call, arrival } = await orgWith(`${name}-given-up`, '100');
        async function outputPaid(text, ms) {
            const before = (await org.show()).usage_nanos;
            const result = call(text, undefined, options);
            const { end, limit } = await arrival(text);
            await clock.pass(ms);
            end({ status: 504 });
            await result;
            assert.equal(limit, MODEL_OUTPUT);
            return ((await org.quiet()).usage_nanos - before) / PRICE.output;
        }
        assertBetween(await outputPaid('soon', 35_000), MINIMUM, MINIMUM + 100);
        assertBetween(await outputPaid('late', 4 * MINUTE_MS), 2 * MINIMUM, MODEL_OUTPUT / 2);
    });
}

test('a non-streaming call that a proxy gives up pays for a limit of its own that was kept', async () => {
    const { org, call, arrival } = await orgWith('kept', '100');
    const result = call('long', 64_000);
    const { end } = await arrival('long');
    await clock.pass(35_000);
    end({ status: 504 });
    await result;
    assertBetween((await org.quiet()).usage_nanos / PRICE.output, 64_000, 64_100);
});

test('when no more calls can be read on, a client that leaves or provokes a guardrail pays for its optional part', async (t) => {
    const PLACES_OF_KEY = 500;
    const { org, call, arrival } = await orgWith('leaving', '9000');
    await org.ctl('guardrail', 'put', '--name', 'birds', '--words', 'block', '--word-list', 'heron');
    await org.ctl('guardrail', 'bind', '--name', 'birds', '--scope', 'org');
    let paid = 0;
    async function assertPaysWholeLimit() {
        const before = paid;
        paid = await until('the charge of the closed call', async () => {
            const { usage_nanos: now } = await org.show();
            return now > before && now;
        });
        assertBetween((paid - before) / PRICE.output, MODEL_OUTPUT, MODEL_OUTPUT + 100);
    }

    const stop = new AbortController();
    setMaxListeners(0, stop.signal);
    const texts = Array.from({ length: PLACES_OF_KEY + 1 }, (_, i) => `call ${i}`);
    const results = texts.map((text) => assert.rejects(call(text, undefined, { edge: 2, signal: stop.signal })));
    const running = await Array.fromAsync(texts, (text) => arrival(text));
    t.after(() => {
        running.forEach(({ end }) => end({ tokens: 1 }));
        return org.quiet();
    });
    stop.abort();
    await Promise.all(results);
    await assertPaysWholeLimit();

    const blocked = call('blocked', undefined, { ...STREAM, edge: 2 });
    (await arrival('blocked')).write(`A heron.${' And so on.'.repeat(50)}`);
    await blocked;
    await assertPaysWholeLimit();
});

test('20 streams that go on without their clients hold only the input that a vendor has reported', async () => {
    const [BYTES, INPUT, LIMIT] = [80_000, 20_000, 1000];
    const { org, call, arrival } = await orgWith('read-on', '20');
    const stop = new AbortController();
    setMaxListeners(0, stop.signal);
    const streams = await Promise.all([...Array(20).fill('vendor'), 'relayed'].map(async (model, i) => {
        const result = assert.rejects(call(`call ${i}`, LIMIT, { model, stream: true, edge: 1 + i % 2, padding: BYTES, signal: stop.signal }));
        const stream = await arrival(`call ${i}`);
        stream.write('Well', { prompt_tokens: INPUT, completion_tokens: 1 });
        return { ...stream, result };
    }));
    const [uncounted, reported] = [BYTES, INPUT].map((input) => input * PRICE.input + LIMIT * PRICE.output);
    assert.ok((await org.show()).held_nanos > 21 * uncounted);
    stop.abort();
    await Promise.all(streams.map(({ result }) => result));
    const held = await until('the holds to shrink', async () => {
        const { held_nanos: now } = await org.show();
        return now < 20 * reported + 1.1 * uncounted && now;
    });
    assert.ok(held > 20 * reported + uncounted, 'the first report of an unknown host frees nothing');
    streams.forEach(({ end }) => end({ tokens: LIMIT - 1, input: INPUT }));
    assert.equal((await org.quiet()).usage_nanos, 21 * (reported - PRICE.output));
});

test('each turn of a long conversation at two edges gets its whole limit', async () => {
    const { limitOf } = await orgWith('talk', '20');
    const turns = [];
    for (let turn = 0; turn < 30; turn++) {
        turns.push({ role: 'assistant', content: 'Done' }, { role: 'user', content: 'Go on. '.repeat(500) });
        const messages = [{ role: 'system', content: `talk turn ${turn}` }, ...turns];
        assert.equal(await limitOf(`turn ${turn}`, MODEL_OUTPUT, { ...STREAM, edge: 1 + turn % 2, messages }), MODEL_OUTPUT);
    }
});

test("the operator's limit, Azure's default and a strict limit on tokens get no optional part", async () => {
    const { org, limitOf } = await orgWith('fixed', '100');
    assert.equal(await limitOf('operator', undefined, { model: 'capped' }), 40_000);
    assert.equal(await limitOf('azure', undefined, { model: 'deployed' }), MINIMUM);
    assert.equal(await limitOf('azure own', 64_000, { model: 'deployed' }), 64_000);
    await org.ctl('limit', 'put', '--scope', 'org', '--tpm', '100000', '--strict', 'yes');
    assert.equal(await limitOf('limited', undefined), MINIMUM);
    assert.equal(await limitOf('limited own', 64_000), 64_000);
});

test('a strict limit on tokens counts all of a limit that the client has set', async () => {
    const { org, call } = await orgWith('counted', '100');
    await org.ctl('limit', 'put', '--scope', 'org', '--tpm', '100000', '--strict', 'yes');
    assert.equal((await call('never', MODEL_OUTPUT))[0], 'request_exceeds_rate_limit');
});

test('a free model keeps its limit under a budget that is nearly used up', async () => {
    const { limitOf } = await orgWith('free', '0.000001');
    assert.equal(await limitOf('own', 64_000, { model: 'free' }), 64_000);
});

test('the strict ceiling raises only the limit of a stream, within a twentieth of the money', async () => {
    const { limitOf } = await orgWith('strict', '20', { args: ['--ceiling', 'strict'] });
    assert.equal(await limitOf('whole', undefined), MINIMUM);
    assert.equal(await limitOf('thinks', undefined, { thinking: { type: 'enabled', budget_tokens: 30_000 } }), MINIMUM);
    assertBetween(await limitOf('stream', undefined, STREAM), tokensFor('0.8'), tokensFor('1'));
    assert.equal(await limitOf('own', MODEL_OUTPUT), MODEL_OUTPUT);
});

test('the hold of an edge that has died keeps only the minimum after its deadline', async () => {
    const { org, call, arrival } = await orgWith('lost', '100');
    const result = assert.rejects(call('lost', undefined, { edge: 3 }));
    await arrival('lost');
    assert.ok((await org.show()).held_nanos > MODEL_OUTPUT * PRICE.output);
    await cluster.killEdge(3);
    await result;
    await clock.pass(13 * MINUTE_MS, { stepMs: 20_000 });
    assertBetween((await org.show()).held_nanos / PRICE.output, MINIMUM, MINIMUM + 100);
});
