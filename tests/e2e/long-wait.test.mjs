// SPDX-License-Identifier: Apache-2.0
// docs/reference/holds.md: after hold_wait_ms, a non-streaming call gets a lower limit, or goes on waiting while holds end.
// The tests run side by side, because one of them takes the real minute after which a call gives up.
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { PRICE, metricsOf, startScripted } from './lib/scripted.mjs';
import { Tenant, chat, importPrices, nanos, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const FLOOR = 16_384;
const WHOLE = 128_000;
const ANSWER_TOKENS = 2400; // A model writes so many in 40 seconds.
const STALL_MS = 60_000;
const BRIEF_MS = 8000;
const QUICK = 'debug_log = true\nhold_wait_ms = 200\nhold_wait_max_ms';
const EDGE = { first: 1, second: 2, brief: 3, patient: 4, off: 5, small: 6 };

/** The calls that have reached the provider, by their text. @type {Map<string, {limit: number, end: () => void}>} */
const sent = new Map();
const cluster = await startScripted({ after }, async (body) => {
    const { promise, resolve } = Promise.withResolvers();
    sent.set(body.messages[0].content.trim(), { limit: body.max_tokens ?? body.max_completion_tokens, end: resolve });
    await promise;
    return { choices: [], usage: { prompt_tokens: 1, completion_tokens: ANSWER_TOKENS } };
}, [
    `${QUICK} = 240000`, `${QUICK} = 240000`, `${QUICK} = ${BRIEF_MS}`,
    'debug_log = true\nhold_wait_ms = 600000', 'hold_wait_ms = 0\nhold_wait_max_ms = 240000', `${QUICK} = 240000\nmemory = 134217728`,
], ['--plain-http']);
const priceOf = (output) => priced({ input_cost_per_token: '5e-6', output_cost_per_token: output });
await importPrices(cluster, {
    big: priceOf('2e-5'), at25: priceOf('25e-6'), at50: priceOf('5e-5'),
    terse: priced({ input_cost_per_token: '1e-9', output_cost_per_token: '2e-5' }),
});

/** Returns the output limit that holds so many dollars on the model `big`. @param {string} dollars */
const holding = (dollars) => nanos(dollars) / PRICE.output;

/** An org with money, in a budget or as its balance. @param {string} name @param {string} money @param {'budget' | 'credit'} ceiling */
async function orgWith(name, money, ceiling = 'budget') {
    const org = await Tenant.create(cluster, name, { deposit: ceiling === 'credit' ? money : '100' });
    if (ceiling === 'budget') {
        await org.budget('org', null, money);
    }
    const key = (await org.key('agent')).api_key;
    const atProvider = (text) => sent.get(`${name} ${text}`);

    /** Resolves to the error's code or 200, and the limit in the header. */
    async function call(text, limit, { edge = EDGE.first, model = 'big', padding = 0, stream, signal } = {}) {
        const body = chat(model, { text: `${name} ${text}${' '.repeat(padding)}`, max_tokens: limit, stream });
        const answer = await fetch(`${cluster.edgeUrl(edge)}/v1/chat/completions`, {
            method: 'POST', signal, body: JSON.stringify(body), headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json' } });
        return [(await answer.json()).error?.code ?? answer.status, answer.headers.get('x-holdfast-max-output')];
    }
    /** Waits for the call to reach the provider, and lets it end. Returns the limit that the provider got. */
    async function serve(text) {
        const { limit, end } = await until(`${text} at the provider`, () => atProvider(text));
        end();
        return limit;
    }
    /** Begins a call that stays at the provider. Returns the function that ends it. */
    async function block(text, limit) {
        const answer = call(text, limit, { edge: EDGE.second });
        await until(`${text} at the provider`, () => atProvider(text));
        return async () => {
            await serve(text);
            assert.deepEqual(await answer, [200, null]);
        };
    }
    /** Returns how often the edges have chosen this remedy for the key's calls. */
    const remedies = (remedy) => [...cluster.edges.values()].flatMap(({ lines }) => lines)
        .filter((line) => line.includes(`"remedy":"${remedy}"`) && line.includes(key.split('-')[2])).length;
    const longWaits = (n) => until(`${n} long waits`, () => remedies('long_wait') === n);
    return { org, call, serve, block, atProvider, remedies, longWaits };
}

// An edge fetches new prices after a refusal, which the reports of the tests below must not count.
const penniless = await orgWith('penniless', '0.000001');
for (const edge of Object.values(EDGE)) {
    assert.deepEqual(await penniless.call('never', FLOOR, { edge, model: 'at50' }), ['request_exceeds_budget', null]);
}

describe('F112 a non-streaming call that open holds keep out', { concurrency: true }, () => {
    test('stops waiting when no hold has ended for a minute, and sees the holds of another edge end', async () => {
        const [moving, stalled] = [await orgWith('moving', '1'), await orgWith('stalled', '1')];
        const ends = [await moving.block('small', holding('0.1')), await moving.block('large', holding('0.8')), await stalled.block('large', holding('0.9'))];
        const patient = [moving.call('a', FLOOR), moving.call('b', FLOOR)];
        await moving.longWaits(2);
        const since = performance.now();
        const refused = stalled.call('never', FLOOR);
        assert.deepEqual(await stalled.call('never', FLOOR, { edge: EDGE.brief }), ['budget_in_flight', null]);
        await ends[0]();
        assert.deepEqual(await refused, ['budget_in_flight', null]);
        const waited = performance.now() - since;
        assert.ok(waited > STALL_MS - 1000 && waited < 1.5 * STALL_MS, `${waited} ms`);

        await ends[1]();
        await Promise.all([moving.serve('a'), moving.serve('b'), ends[2]()]);
        assert.deepEqual(await Promise.all(patient), [[200, null], [200, null]]);
        assert.equal(stalled.atProvider('never'), undefined);
    });

    // With answers of 40 seconds, the sixth round begins after 200 seconds and ends after 240.
    for (const [model, price, ceiling] of [['at25', 25_000, 'budget'], ['at50', 50_000, 'budget'], ['at50', 50_000, 'credit']]) {
        test(`is served within six rounds, as one of 20 at two edges with a ${ceiling} of $5 and the model ${model}`, async () => {
            const { org, call, atProvider, remedies } = await orgWith(`fan-${model}-${ceiling}`, '5', ceiling);
            const texts = Array.from({ length: 20 }, (_, n) => `call ${n}`);
            const answers = new Map(texts.map((text, n) => [text, call(text, WHOLE, { model, edge: 1 + n % 2 })]));
            const running = () => [...answers.keys()].filter(atProvider);
            await until('the end of hold_wait_ms', () => running().length + remedies('long_wait') >= texts.length);
            let left = nanos('5');
            for (let round = 1; answers.size > 0; round++) {
                assert.ok(round <= 6, `${answers.size} calls are left`);
                const free = () => running().reduce((rest, text) => rest - atProvider(text).limit * price, left);
                await until('a full budget', () => running().length === answers.size || free() < FLOOR * price + nanos('0.02'));
                const batch = running();
                batch.forEach((text) => atProvider(text).end());
                for (const text of batch) {
                    const { limit } = atProvider(text);
                    assert.ok(limit >= FLOOR);
                    assert.deepEqual(await answers.get(text), [200, limit === WHOLE ? null : String(limit)]);
                    answers.delete(text);
                    left -= PRICE.input + ANSWER_TOKENS * price;
                }
            }
            assert.equal((await org.quiet()).usage_nanos, nanos('5') - left);
            await org.assertRefusals({ calls: texts.length, refused: 0 });
        });
    }

    test('keeps its whole limit within hold_wait_ms, and gets two thirds of the free money after that', async () => {
        const { call, serve, block, remedies } = await orgWith('whole', '5');
        const end = await block('first', WHOLE);
        const patient = call('patient', WHOLE, { edge: EDGE.patient });
        await until('the wait', () => remedies('wait') > 0);
        const hasty = call('hasty', WHOLE);
        const limit = await serve('hasty');
        assert.ok(limit > holding('1.62') && limit < holding('1.63'), `${limit} tokens`);
        assert.deepEqual(await hasty, [200, String(limit)]);
        await end();
        assert.equal(await serve('patient'), WHOLE);
        assert.deepEqual(await patient, [200, null]);
    });

    test('is served at once beside a call whose own limit was lowered', async () => {
        const { call, serve, atProvider } = await orgWith('beside', '2');
        const lowered = call('lowered', WHOLE, { edge: EDGE.off });
        await until('the lowered call at the provider', () => atProvider('lowered'));
        const small = call('small', FLOOR, { edge: EDGE.off });
        assert.equal(await Promise.race([serve('small'), small]), FLOOR);
        assert.deepEqual(await small, [200, null]);
        const limit = await serve('lowered');
        assert.deepEqual(await lowered, [200, String(limit)]);
    });

    test('waits for the whole default limit if it has none, and not for the first scrap of money', async () => {
        const { call, serve, block, remedies, longWaits, atProvider } = await orgWith('default', '1');
        const ends = [await block('small', holding('0.1')), await block('large', holding('0.89'))];
        const answer = call('plain', undefined);
        await longWaits(1);
        await ends[0]();
        const asked = remedies('wait');
        await until('two more turns', () => remedies('wait') >= asked + 2 || atProvider('plain'));
        await ends[1]();
        assert.equal(await serve('plain'), FLOOR);
        assert.deepEqual(await answer, [200, String(FLOOR)]);
    });

    test('is refused after hold_wait_max_ms, but at once without hold_wait_ms, and a stream after hold_wait_ms', async () => {
        const { org, call, block, remedies, atProvider } = await orgWith('limits', '1');
        const end = await block('first', holding('0.999'));
        assert.deepEqual(await call('never', FLOOR, { edge: EDGE.off }), ['budget_in_flight', null]);
        assert.deepEqual(await call('never', FLOOR, { stream: true }), ['budget_in_flight', null]);
        assert.equal(remedies('long_wait'), 0);
        const since = performance.now();
        assert.equal((await call('never', 2 * FLOOR, { edge: EDGE.brief }))[0], 'budget_in_flight');
        const waited = performance.now() - since;
        assert.ok(waited > BRIEF_MS - 100 && waited < STALL_MS / 2, `${waited} ms`);
        await end();
        await org.assertRefusals({ calls: 1, refused: 3 });
        assert.equal(atProvider('never'), undefined);
    });

    test('is never sent if its client leaves, and waits only within the memory limit', async () => {
        const { org, call, block, remedies, atProvider } = await orgWith('memory', '1');
        const metric = async (name) => Number(new RegExp(`^holdfast_edge_${name} (\\d+)`, 'm').exec(await metricsOf(cluster, EDGE.small))[1]);
        const end = await block('first', holding('0.9'));
        const clients = new AbortController();
        const answers = [];
        let refusal;
        while (!refusal) {
            assert.ok(answers.length < 64, 'more calls wait than the memory allows');
            const options = { edge: EDGE.small, model: 'terse', padding: 2 << 20, signal: clients.signal };
            answers.push(call('never', FLOOR, options).then(([code]) => (refusal = code), (error) => error.name));
            await until('a long wait or a refusal', () => refusal || remedies('long_wait') === answers.length);
        }
        assert.equal(refusal, 'budget_in_flight');
        assert.ok(answers.length > 1);
        assert.ok(await metric('memory_used_bytes') < await metric('memory_limit_bytes'));

        clients.abort();
        assert.deepEqual(new Set(await Promise.all(answers)), new Set(['AbortError', refusal]));
        await until('an empty queue', async () => await metric('calls_waiting_for_holds') === 0);
        await end();
        assert.equal((await org.quiet()).usage_nanos, PRICE.input + ANSWER_TOKENS * PRICE.output);
        assert.equal(atProvider('never'), undefined);
    });
});
