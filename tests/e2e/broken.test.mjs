// SPDX-License-Identifier: Apache-2.0
// What broken connections cost: clients that retry, and clients that leave a server of one's own.
// ../cases/broken.case has what the clients are told.
import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import OpenAI from 'openai';
import { readBill, readCalls } from '../chaos/lib/bill.mjs';
import { APIS } from '../chaos/lib/callers.mjs';
import { Cluster } from './lib/cluster.mjs';
import { FastClock } from './lib/fast-clock.mjs';
import { temporary } from './lib/place.mjs';
import { Tenant, chat, dollars, importPrices, mockStats, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const [INPUT, OUTPUT] = [1000, 10_000]; // nano-dollars of a token
const ASSUMED_PACE = 150; // tokens a second on a new route
const SERVERS = {
    vllm: 'kind = vllm', llamacpp: 'kind = llamacpp', 'bills-all': 'kind = vllm\nbills_all = true', openrouter: 'kind = openrouter', other: '',
    ollama: 'kind = ollama',
};

const billFile = join(temporary({ after }), 'bill');
const clock = new FastClock({ after });
const cluster = Cluster.make({ after }, { nodes: 1, edges: 1, env: clock.env, mockArgs: ['--bill', billFile], edgeSettings: 'hold_wait_ms = 0' });
await cluster.init();
for (const [name, lines] of Object.entries(SERVERS)) {
    appendFileSync(join(cluster.dir, 'edge-1.conf'),
        `[provider ${name}]\nbase_url = ${cluster.providerUrl}\n${lines}\n[route ${name}]\nprovider = ${name}\nupstream_model = m\n`);
}
appendFileSync(join(cluster.dir, 'edge-1.conf'), '[route long-at-openrouter]\nprovider = openrouter\nupstream_model = long\n');
for (const model of ['big:cloud', 'big:120b-cloud']) {
    appendFileSync(join(cluster.dir, 'edge-1.conf'), `[route ${model}]\nprovider = ollama\nprice_model = m\n`);
}
await cluster.startAll();
await importPrices(cluster, {
    m: priced({ input_cost_per_token: dollars(INPUT), output_cost_per_token: dollars(OUTPUT), search_context_cost_per_query: { low: 0.01 } }),
    long: priced({ input_cost_per_token: dollars(INPUT), output_cost_per_token: dollars(OUTPUT), max_output_tokens: 100_000 }),
});
const tenant = await Tenant.create(cluster, 'acme', { deposit: '100' });

async function keyWith(label, limit) {
    const { key, api_key: apiKey } = await tenant.key(label);
    await tenant.budget('key', key, dollars(limit));
    return apiKey;
}

/** What each of a customer's holds was charged. */
async function chargesOf(customer) {
    await until('the holds to end', async () => (await tenant.show()).held_nanos === 0);
    const calls = await readCalls(cluster, 1, (name, model, hold) => `${name} ${hold}`);
    return [...calls].filter(([key]) => key.startsWith(`${customer} `)).map(([, call]) => call.charged);
}

test('F83_an_sdk_that_retries_for_ever_stops_at_its_budget', async () => {
    const tokens = 200;
    const client = new OpenAI({ baseURL: `${cluster.edgeUrl(1)}/v1`, apiKey: await keyWith('sdk', 2.9 * tokens * OUTPUT), maxRetries: 1e9 });
    await assert.rejects(client.chat.completions.create(chat('m', { max_tokens: tokens, user: 'sdk', metadata: { mock_cut_after: 0 } })), { status: 402 });
    assert.equal((await chargesOf('sdk')).length, 2);
});

for (const [name, { path, request }] of Object.entries(APIS)) {
    test(`F61_F83_a_client_that_repeats_every_broken_stream_stops_at_its_budget_in_${name}`, async () => {
        const limit = 5000 * OUTPUT;
        const key = await keyWith(name, limit);
        const body = request('m', 'Say it.', true, name, { mock_tokens: 500, mock_cut_after: 200 });
        const statuses = [];
        do {
            statuses.push((await post(cluster.edgeUrl(1), key, body, { path: typeof path === 'function' ? path('m', true) : path })).status);
        } while (statuses.at(-1) === 200);
        const charges = await chargesOf(name);
        assert.deepEqual(statuses, [...charges.map(() => 200), 402]);
        const charged = charges.reduce((a, b) => a + b);
        const billed = readBill(billFile, { m: [INPUT, OUTPUT] }).get(name);
        assert.ok(charges.length > 1 && billed <= charged && charged <= limit, `billed ${billed}, charged ${charges}`);
    });
}

test('F83_gemini_cli_gets_an_error_when_money_ends_its_stream', async () => {
    const { path, request } = APIS.gemini;
    const ask = async (agent) => String((await post(cluster.edgeUrl(1), await keyWith(agent, 1200 * OUTPUT),
        request('m', 'Say it.', true, agent, { mock_tokens: 2000 }), { path: path('m', true), headers: { 'user-agent': agent } })).body);
    assert.match(await ask('GeminiCLI'), /\ndata: \{"error":\{"code":402,.*\n\n\{"error":\{"code":402,.*\}$/);
    assert.match(await ask('curl'), /\ndata: \{"error":\{"code":402,.*\n\n$/);
});

const CLOSES = { vllm: true, llamacpp: true, ollama: true, 'big:cloud': false, 'big:120b-cloud': false, 'bills-all': false, other: false };
for (const [model, closes] of Object.entries(CLOSES)) {
    test(`F83_a_non_streaming_call_without_a_client_${closes ? 'is_closed' : 'goes_on'}_at_${model}`, async () => {
        const [seconds, bound] = [10, 16_000];
        const running = async () => (await mockStats(cluster)).in_flight;
        const { api_key: key } = await tenant.key(model);
        const before = await running();
        const leave = new AbortController();
        const call = post(cluster.edgeUrl(1), key, chat(model, { max_tokens: bound, user: model, metadata: { mock_hang: 1 } }), { signal: leave.signal });
        await until('the call to reach the server', async () => await running() > before);
        await clock.pass(seconds * 1000);
        leave.abort();
        await assert.rejects(call);
        await clock.pass(1000);
        if (closes) {
            await until('the server to stop', async () => await running() === before);
            const [charged] = await chargesOf(model);
            assert.ok(charged > seconds * ASSUMED_PACE * OUTPUT && charged < bound * OUTPUT, `charged ${charged}`);
        } else {
            assert.equal(await running(), before + 1);
        }
    });
}

const HANGS = { mock_tokens: 2000, mock_hang_after: 5 };
const OPEN_COSTS = {
    openrouter: ['/v1/chat/completions', chat('openrouter', { stream: true, max_tokens: 16_000, metadata: HANGS })],
    grounding: [APIS.gemini.path('m', true), {
        ...APIS.gemini.request('m', 'Say it.', true, 'grounding', HANGS), generationConfig: { maxOutputTokens: 16_000 }, tools: [{ googleSearch: {} }],
    }],
};
for (const [name, [path, body]] of Object.entries(OPEN_COSTS)) {
    test(`F61_a_stream_without_a_client_goes_on_if_only_its_end_tells_the_cost_of_${name}`, async () => {
        const { api_key: key } = await tenant.key(name);
        const before = (await mockStats(cluster)).in_flight;
        const answer = await fetch(cluster.edgeUrl(1) + path, {
            method: 'POST', headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json' }, body: JSON.stringify(body),
        });
        assert.equal(answer.status, 200);
        await answer.body.cancel();
        await clock.pass(20_000);
        assert.equal((await mockStats(cluster)).in_flight, before + 1);
    });
}

function streamAtOpenRouter(key, more) {
    return fetch(`${cluster.edgeUrl(1)}/v1/chat/completions`, {
        method: 'POST',
        headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json' },
        body: JSON.stringify({ ...chat('openrouter', { stream: true, metadata: HANGS }), max_tokens: undefined, ...more }),
    });
}

test('F53_the_bounds_of_all_open_streams_at_openrouter_fit_their_budget', async (t) => {
    const key = await keyWith('parallel', 125_000 * OUTPUT);
    const answers = [];
    t.after(() => Promise.all(answers.map((answer) => answer.body.cancel())));
    for (let i = 0; i < 7; i++) {
        answers.push(await streamAtOpenRouter(key, { model: 'long-at-openrouter' }));
    }
    assert.deepEqual(answers.map((answer) => answer.status), [...Array(6).fill(200), 402]);
    const [first, ...others] = answers.slice(0, 6).map((answer) => Number(answer.headers.get('x-holdfast-max-output')));
    assert.ok(first > 30_000 && first <= 125_000 / 4, `the first stream gets a quarter of the money, not ${first}`);
    assert.deepEqual(others, Array(5).fill(16_384));
});

test('F61_a_stream_at_openrouter_is_read_on_when_its_key_is_revoked', async () => {
    const { key, api_key: apiKey } = await tenant.key('revoked');
    const answer = await streamAtOpenRouter(apiKey, { max_tokens: 16_000 });
    await tenant.ctl('key', 'revoke', '--key', key);
    await clock.pass(20_000);
    assert.match(await answer.text(), /key_revoked[^]*settlement=pending/);
});

test('a stream at OpenRouter is read on when a pause cuts it', async () => {
    const paused = await Tenant.create(cluster, 'paused', { deposit: '1' });
    const answer = await streamAtOpenRouter((await paused.key('main')).api_key, { max_tokens: 16_000 });
    await paused.ctl('org', 'pause');
    await clock.pass(20_000);
    assert.match(await answer.text(), /ended=\w*paused[^]*settlement=pending/);
});
