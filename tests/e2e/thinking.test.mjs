// SPDX-License-Identifier: Apache-2.0
// Streams that think, search and write at a model's pace, near the end of their money. The provider keeps
// its own bill. ../cases/last-money.case has the bounds that the provider gets.
import assert from 'node:assert/strict';
import { on, once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { FastClock } from './lib/fast-clock.mjs';
import { Tenant, dollars, edgesReady, importPrices, nanos, priced } from './lib/tenant.mjs';
import { until, within } from './lib/wait.mjs';

const [WRITE_NANOS, OUTPUT_NANOS, SEARCH_NANOS] = [6250, 25_000, 10_000_000];
const event = (data) => `data: ${JSON.stringify(data)}\n\n`;
const start = (usage) => event({ type: 'message_start', message: { usage: { input_tokens: 1, output_tokens: 1, ...usage } } });
const delta = (fields) => event({ type: 'content_block_delta', index: 0, delta: fields });
const end = (tokens) => event({ type: 'message_delta', delta: { stop_reason: 'end_turn' }, usage: { output_tokens: tokens } })
    + event({ type: 'message_stop' });

const provider = createServer({ keepAliveTimeout: 0 });
await once(provider.listen(0, '127.0.0.1'), 'listening');
after(() => provider.close().closeAllConnections());
const arrivals = on(provider, 'request');
const providerUrl = `http://127.0.0.1:${provider.address().port}`;

const clock = new FastClock({ after });
const cluster = Cluster.make({ after }, { nodes: 1, edges: 1, providerUrl: `${providerUrl}/v1`, env: clock.env });
await cluster.init();
appendFileSync(join(cluster.dir, 'edge-1.conf'), ['',
    '[provider anthropic]', `base_url = ${providerUrl}/a`, 'kind = anthropic', '[route claude]', 'provider = anthropic',
    '[provider google]', `base_url = ${providerUrl}/v1beta`, 'dialects = gemini', '[route gemini]', 'provider = google', ''].join('\n'));
await cluster.startAll();
const price = priced({ input_cost_per_token: '0.000005', cache_creation_input_token_cost: dollars(WRITE_NANOS),
    cache_read_input_token_cost: '0.0000005', output_cost_per_token: dollars(OUTPUT_NANOS), max_output_tokens: 64_000,
    search_context_cost_per_query: { search_context_size_high: SEARCH_NANOS / 1e9 } });
await importPrices(cluster, { claude: price, gemini: price, plain: price });
await edgesReady(cluster);

let orgs = 0;

async function orgWith(limit) {
    const tenant = await Tenant.create(cluster, `org${++orgs}`, { deposit: '100' });
    const { api_key: key } = await tenant.key('k');
    await tenant.ctl('budget', 'put', '--scope', 'org', '--limit', limit);
    const send = (path, body, by = key) => fetch(cluster.edgeUrl(1) + path, {
        method: 'POST', headers: { authorization: `Bearer ${by}`, 'content-type': 'application/json' }, body: JSON.stringify(body),
    });
    return {
        tenant,
        send,
        call: (path, body, by) => send(path, body, by).then((answer) => answer.text()),
        held: async () => (await tenant.show()).held_nanos,
        async spent() {
            await until('the holds to end', async () => (await tenant.show()).held_nanos === 0);
            return (await tenant.show()).usage_nanos;
        },
    };
}

async function nextTry() {
    const { value: [request, response] } = await within('a call at the provider', arrivals.next());
    response.setHeader('content-type', 'text/event-stream');
    return { path: request.url, body: await json(request), response };
}

const messages = (content) => ({ model: 'claude', stream: true, max_tokens: 64_000, messages: [{ role: 'user', content }] });
const SUMMARY = 'the sum of it is not yet known to me '.repeat(2);
/** The path, the request, and what each second of thinking shows. */
const THINKERS = {
    a_summary_in_messages: ['/v1/messages', messages('Think.'), delta({ type: 'thinking_delta', thinking: SUMMARY })],
    a_summary_in_responses: ['/v1/responses', { model: 'plain', stream: true, store: false, input: 'Think.' },
        event({ type: 'response.reasoning_summary_text.delta', delta: SUMMARY })],
    a_summary_in_a_chat: ['/v1/chat/completions', { ...messages('Think.'), model: 'plain' },
        event({ choices: [{ index: 0, delta: { reasoning_content: SUMMARY } }] })],
    a_summary_of_gemini: ['/v1beta/models/gemini:streamGenerateContent?alt=sse', { contents: [{ parts: [{ text: 'Think.' }] }] },
        event({ candidates: [{ content: { parts: [{ text: SUMMARY, thought: true }] } }] })],
    a_relay_that_keeps_the_headers_back: ['/v1/messages', messages('Think.'), null],
};
for (const [name, [path, body, shown]] of Object.entries(THINKERS)) {
    test(`F95_four_streams_that_think_pass_no_budget_with_${name}`, async (t) => {
        const [PACE, SECONDS] = [120, 60];
        const org = await orgWith('0.4');
        const answers = [], calls = [];
        while (calls.length < 4) {
            answers.push(org.call(path, body));
            calls.push(await nextTry());
            assert.doesNotMatch(calls.at(-1).path, /count_?tokens/i, 'the first hold fits without a count');
        }
        let billed = 0;
        const running = () => calls.filter((call) => !call.response.destroyed);
        const think = () => running().forEach((call) => {
            billed += PACE * OUTPUT_NANOS;
            if (shown !== null) {
                call.response.write(shown);
            }
        });
        for (let second = 0; second < SECONDS && running().length > 0; second++) {
            await clock.pass(1000, { each: think });
        }
        running().forEach((call) => call.response.destroy());
        await Promise.all(answers);
        const charged = await org.spent();
        t.diagnostic(`billed $${dollars(billed)}, charged $${dollars(charged)}`);
        assert.ok(billed <= charged && charged <= nanos('0.4'));
        assert.ok(billed > nanos('0.2'), 'the streams have used most of the money');
    });
}

test('F95_an_answer_that_fits_is_not_cut_although_its_own_bound_does_not_fit', async (t) => {
    const [INPUT, PACE, SECONDS] = [8000, 60, 80];
    const org = await orgWith('0.3');
    const answer = org.call('/v1/messages', messages('word'.repeat(INPUT)));
    let call = await nextTry();
    if (call.path.endsWith('/count_tokens')) {
        call.response.end(JSON.stringify({ input_tokens: INPUT }));
        call = await nextTry();
    }
    call.response.write(start({ input_tokens: 0, cache_creation_input_tokens: INPUT }));
    let tokens = 0;
    await clock.pass(SECONDS * 1000, { stepMs: 1000, each() {
        if (!call.response.destroyed) {
            tokens += PACE;
            call.response.write(delta({ type: 'text_delta', text: 'x = f(1); // set\n'.repeat(PACE / 5) }));
        }
    } });
    call.response.end(end(tokens));
    const billed = INPUT * WRITE_NANOS + tokens * OUTPUT_NANOS, charged = await org.spent();
    t.diagnostic(`billed $${dollars(billed)}, charged $${dollars(charged)}, bound ${call.body.max_tokens}`);
    assert.doesNotMatch(await answer, /holdfast ended/);
    assert.equal(charged, billed);
});

// ---- hosted tools ----

const FOUND = 20_000;
const SEARCHES = { model: 'plain', stream: true, store: false, input: 'Search.', tools: [{ type: 'web_search' }], max_tool_calls: 8 };
const SEARCH = event({ type: 'response.output_item.added', item: { type: 'web_search_call' } });
const CREATED = event({ type: 'response.created', response: {} });
const completed = (searches, input) => event({ type: 'response.completed', response: {
    usage: { input_tokens: input, output_tokens: 10 }, tool_usage: { web_search: { num_requests: searches } },
} });
/** All eight searches of SEARCHES hold more than this. */
const ALL_NANOS = 36 * FOUND * WRITE_NANOS;

test('a stream with tool search and 100 deferred tools runs nine searches under $5', async () => {
    const deferred = Array.from({ length: 100 }, (_, i) => ({ name: `f${i}`, description: 'd'.repeat(600), defer_loading: true }));
    const org = await orgWith('5');
    const answer = org.call('/v1/messages', { ...messages('Find.'), tools: [{ type: 'tool_search_tool_bm25_20251119' }, ...deferred] });
    const { response } = await nextTry();
    const first = await org.held();
    assert.ok(first < nanos('1'));
    response.write(start({ input_tokens: 700 }));
    await clock.pass(27_000, { stepMs: 3000, each() {
        response.write(event({ type: 'content_block_start', content_block: { type: 'server_tool_use', name: 'tool_search_tool_bm25' } }));
    } });
    await until('a hold for ten searches', async () => await org.held() > first + 45 * 6000 * WRITE_NANOS);
    response.end(end(100));
    assert.doesNotMatch(await answer, /holdfast ended/);
    assert.ok(await org.spent() < nanos('0.01'));
});

test('a stream that keeps searching is cut before its searches exceed the budget', async () => {
    const org = await orgWith('1.2');
    const answer = org.call('/v1/responses', SEARCHES);
    const { response } = await nextTry();
    let searches = 0, billed = 0;
    for (; !response.destroyed; searches++) {
        const held = await org.held();
        response.write(SEARCH);
        billed += SEARCH_NANOS + (searches + 1) * FOUND * WRITE_NANOS;
        assert.ok(billed <= held, `search ${searches + 1} was held before it began`);
        await until('a larger hold, or the cut', async () => response.destroyed || await org.held() > held + FOUND * WRITE_NANOS);
    }
    assert.match(await answer, /The call needs less without hosted tools/);
    assert.equal(searches, 3);
    const charged = await org.spent();
    assert.ok(billed <= charged && charged <= nanos('1.2'));
});

test('searches that come at once with their report are charged in full', async () => {
    const org = await orgWith('5');
    await org.tenant.ctl('org', 'set', '--overrun-limit', '0');
    const answer = org.call('/v1/responses', SEARCHES);
    (await nextTry()).response.end(SEARCH.repeat(4) + completed(4, 10 * FOUND));
    assert.doesNotMatch(await answer, /holdfast ended/);
    assert.equal(await org.spent(), 4 * SEARCH_NANOS + 10 * FOUND * 5000 + 10 * OUTPUT_NANOS);
});

/** Writes events without text until the edge no longer reads them. */
function flood(response) {
    const padding = event({ type: 'response.in_progress', padding: 'p'.repeat(60_000) });
    const write = () => {
        while (response.write(padding));
    };
    response.on('drain', write);
    write();
    return () => response.off('drain', write);
}

for (const cause of ['its headers are late', 'its client lags']) {
    for (const [limit, result] of [['10', 'holds all its searches'], ['1.2', 'is cut unless the money buys all its searches']]) {
        test(`a stream ${result} if ${cause}`, async () => {
            const org = await orgWith(limit);
            const answer = org.send('/v1/responses', SEARCHES);
            const { response } = await nextTry();
            await clock.pass(5000);
            assert.ok(!response.destroyed && await org.held() < nanos('0.3'));
            const stop = cause === 'its client lags' ? flood(response) : null;
            await clock.pass(stop === null ? 5000 : 0);
            await until('the whole hold, or the cut', async () => response.destroyed || await org.held() > ALL_NANOS);
            assert.equal(response.destroyed, limit === '1.2');
            stop?.();
            response.end(CREATED + completed(0, 10));
            assert.equal(/needs less without hosted tools/.test(await (await answer).text()), limit === '1.2');
        });
    }
}

// ---- fast tiers ----

/** What a fast call asks for, and what its report says. Each way has a model, and so a pace, of its own. */
const FAST_WAYS = {
    'fast-asked': [{ service_tier: 'ultrafast' }, { service_tier: 'standard' }],
    'fast-reported': [{}, { service_tier: 'ultrafast' }],
    'fast-speed': [{ speed: 'fast' }, { speed: 'fast' }],
    'fast-speed-reported': [{}, { speed: 'fast' }],
};
test('edge: a fast tier raises the estimates of its own calls, and not those of another key', async (t) => {
    const [PACE, SECONDS] = [750, 5];
    await importPrices(cluster, { ...Object.fromEntries(Object.keys(FAST_WAYS).map((model) => [model, price])), 'fast-speed@fast': price });
    await edgesReady(cluster);
    const org = await orgWith('100');
    const { api_key: otherKey } = await org.tenant.key('other');
    /** Returns the charged tokens of a stream that thinks in silence. Without `tokens`, it then breaks off. */
    async function think(model, { asked, reported, key, tokens }) {
        const before = await org.spent();
        const answer = org.call('/v1/messages', { ...messages('Think.'), model, ...asked }, key);
        const { response } = await nextTry();
        await new Promise((resolve) => response.write(start(reported), resolve));
        await clock.pass(SECONDS * 1000, { stepMs: 2500 });
        if (tokens) {
            response.end(end(tokens));
        } else {
            response.destroy();
        }
        await answer;
        return Math.round((await org.spent() - before) / OUTPUT_NANOS);
    }
    const wrong = [];
    for (const [model, [asked, reported]] of Object.entries(FAST_WAYS)) {
        const fast = { asked, reported, tokens: PACE * SECONDS };
        await think(model, fast);
        await think(model, fast);
        const [own, other] = [await think(model, { asked, reported }), await think(model, { key: otherKey })];
        t.diagnostic(`${model}: a broken stream is charged ${own} tokens, and another key's standard one ${other}`);
        if (own < fast.tokens || other > fast.tokens) {
            wrong.push(model);
        }
    }
    assert.deepEqual(wrong, []);
});
