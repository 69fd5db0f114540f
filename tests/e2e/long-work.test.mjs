// SPDX-License-Identifier: Apache-2.0
// Calls that take minutes, on an edge with default timeouts and a fast clock.
import assert from 'node:assert/strict';
import { on, once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { GoogleGenAI } from '@google/genai';
import { ChatGoogleGenerativeAI } from '@langchain/google-genai';
import OpenAI from 'openai';
import { Cluster } from './lib/cluster.mjs';
import { FastClock, MINUTE_MS } from './lib/fast-clock.mjs';
import { Tenant, chat, closingComment, edgesReady, importPrices, nanos, post, priced } from './lib/tenant.mjs';
import { until, within } from './lib/wait.mjs';

const TEXT = 'At last.';
const COST = '0.000023';
const COARSE = { stepMs: 30_000 };
const usage = { prompt_tokens: 3, completion_tokens: 5 };
const event = (data) => `${data.type ? `event: ${data.type}\n` : ''}data: ${JSON.stringify(data)}\n\n`;
const delta = (content, reason = null) => event({ choices: [{ index: 0, delta: { role: 'assistant', content }, finish_reason: reason }] });
const CHAT_END = `${delta(TEXT, 'stop')}${event({ choices: [], usage })}data: [DONE]\n\n`;
const GEMINI_END = event({
    candidates: [{ content: { role: 'model', parts: [{ text: TEXT }] }, finishReason: 'STOP' }],
    usageMetadata: { promptTokenCount: 3, candidatesTokenCount: 5 },
});

const provider = createServer({ keepAliveTimeout: 0 });
await once(provider.listen(0, '127.0.0.1'), 'listening');
after(() => provider.close().closeAllConnections());
const arrivals = on(provider, 'request');
const providerUrl = `http://127.0.0.1:${provider.address().port}`;

const clock = new FastClock({ after });
const cluster = Cluster.make({ after }, { nodes: 1, edges: 1, providerUrl: `${providerUrl}/v1`, env: clock.env });
await cluster.init();
const route = (name, ...lines) => [`[provider ${name}]`, `base_url = ${providerUrl}/${name}`, ...lines, `[route ${name}]`, `provider = ${name}`];
appendFileSync(join(cluster.dir, 'edge-1.conf'), ['', '[edge]', 'hold_wait_ms = 300000',
    ...route('translated', 'dialects = chat', 'translate = true'),
    ...route('gemini', 'dialects = gemini'),
    ...route('hasty', 'request_timeout_ms = 600000'),
    ...route('twice'), '[target twice translated]', 'priority = 2',
    ...route('mute'), '[target mute translated]', 'priority = 2',
    ...route('eager', 'retry_unknown = true'), '[target eager translated]', 'priority = 2',
    ...route('prompt', 'kind = anthropic', 'count_input = no', 'retry_unknown = true'), '[target prompt translated]', 'priority = 2',
    ...route('alone', 'retry_unknown = true'), '',
].join('\n'));
await cluster.startAll();
const price = priced({
    input_cost_per_token: '0.000001', output_cost_per_token: '0.000004', max_output_tokens: 128000,
    search_context_cost_per_query: { search_context_size_high: '0.01' },
});
await importPrices(cluster, Object.fromEntries(['plain', 'translated', 'gemini', 'hasty', 'twice', 'mute', 'eager', 'prompt', 'alone'].map((model) => [model, price])));
const tenant = await Tenant.create(cluster, 'acme', { deposit: '100' });
const { api_key: apiKey } = await tenant.key('k');
await edgesReady(cluster);
const url = cluster.edgeUrl(1);

/** The next request at the provider, and ways to answer it. */
async function nextTry() {
    const { value: [request, response] } = await within('a call at the provider', arrivals.next());
    return {
        path: request.url,
        body: await json(request),
        response,
        stream: () => response.writeHead(200, { 'content-type': 'text/event-stream' }),
        reply: (status, body, headers) => response.writeHead(status, { 'content-type': 'application/json', ...headers }).end(JSON.stringify(body)),
    };
}

/** Starts a call, and waits until the provider has it. `pieces` is what the client has got so far. */
async function start(body, options = {}) {
    const pieces = [];
    const answer = post(url, apiKey, body, { agent: false, onData: (piece) => pieces.push(String(piece)), ...options })
        .then((got) => ({ ...got, text: String(got.body) }), (error) => ({ error }));
    return { ...await nextTry(), pieces, ended: () => within('the end of the call', answer) };
}

const streamed = (model, rest) => chat(model, { stream: true, ...rest });
const unconfirmed = async () => (await tenant.ctl('hold', 'list')).holds;

// Each SDK makes one call, and returns its text.
const headers = { connection: 'close' }; // The fast clock ends idle connections at any moment.
const openai = new OpenAI({ baseURL: `${url}/v1`, apiKey, maxRetries: 0, defaultHeaders: headers });
const anthropic = new Anthropic({ baseURL: url, apiKey, maxRetries: 0, defaultHeaders: headers });
const google = new GoogleGenAI({ apiKey, httpOptions: { baseUrl: url, headers } });
const sdks = {
    chat: () => openai.chat.completions.stream(chat('plain')).finalContent(),
    responses: async () => (await openai.responses.stream({ model: 'translated', input: 'hi' }).finalResponse()).output[0].content[0].text,
    messages: () => anthropic.messages.stream(chat('translated')).finalText(),
    gemini: async () => (await Array.fromAsync(await google.models.generateContentStream({ model: 'gemini', contents: 'hi' })))[0].text,
};

async function startSdks() {
    const calls = {};
    for (const [api, ask] of Object.entries(sdks)) {
        calls[api] = { outcome: ask().catch((error) => error), ...await nextTry() };
    }
    return calls;
}

test('F83_a_call_may_take_an_hour_unless_the_operator_has_set_less', async () => {
    const [growing, bounded, hasty] = [await start(streamed('plain', { max_tokens: undefined })), await start(streamed('plain', { max_tokens: 200 })),
        await start(streamed('hasty', { max_tokens: 200 }))];
    const whole = await start(chat('plain'));
    const flows = [growing, bounded, hasty].map((call) => call.stream());
    await clock.pass(60 * MINUTE_MS, { ...COARSE, each: () => flows.forEach((flow) => flow.write(delta('a'))) });
    assert.match((await hasty.ended()).text, /"provider_timeout"/);
    assert.equal((await tenant.show()).open_holds, 3);
    assert.deepEqual(await unconfirmed(), []);

    for (const call of [growing, bounded]) {
        call.response.end(CHAT_END);
        assert.equal(closingComment((await call.ended()).text).cost, COST);
    }
    whole.reply(200, { choices: [{ message: { content: TEXT } }], usage });
    assert.equal((await whole.ended()).headers['x-holdfast-request-cost'], COST);
});

test('F95_retry_unknown_charges_no_output_for_the_time_in_which_anthropic_has_sent_no_headers', async () => {
    const hung = await start(streamed('prompt', { max_tokens: 64_000 }), { path: '/v1/messages' });
    await clock.pass(125_000);
    (await nextTry()).stream().end(CHAT_END);
    const { text } = await hung.ended();
    assert.ok(nanos(closingComment(text).cost) < nanos('0.005'), text);
});

test('F83_a_timeout_has_its_name_also_if_the_edge_notices_it_late', async () => {
    const [stream, whole] = [await start(streamed('hasty', { max_tokens: 200 })), await start(chat('hasty'))];
    stream.stream().write(delta('a'));
    whole.response.writeHead(200, { 'content-type': 'application/json' }).write('{"choices":');
    await until('the first word', () => stream.pieces.length > 0);
    const lateMs = 10.5 * MINUTE_MS; // By then libcurl ends the transfer itself.
    await clock.pass(lateMs, { stepMs: lateMs, each: () => [stream, whole].forEach((call) => call.response.write('\n')) });
    assert.match((await stream.ended()).text, /"provider_timeout"/);
    assert.match((await whole.ended()).text, /"provider_timeout"/);
    await tenant.quiet();
});

test('F83_the_sdks_get_their_text_after_ten_silent_minutes_before_the_head_and_ten_after_it', async () => {
    const calls = Object.entries(await startSdks());
    await clock.pass(10 * MINUTE_MS, COARSE);
    calls.forEach(([, call]) => call.stream().flushHeaders());
    await clock.pass(10 * MINUTE_MS, COARSE);
    for (const [api, call] of calls) {
        call.response.end(api === 'gemini' ? GEMINI_END : CHAT_END);
        assert.equal(await call.outcome, TEXT, api);
    }
});

test('F83 LangChain gets the text of a Gemini stream after keep-alives', async () => {
    const model = new ChatGoogleGenerativeAI({ model: 'gemini', apiKey, baseUrl: url, customHeaders: headers, maxRetries: 0 });
    const chunks = model.stream('hi').then((stream) => Array.fromAsync(stream));
    const call = await nextTry();
    await clock.pass(2 * MINUTE_MS, COARSE);
    call.stream().end(GEMINI_END);
    assert.deepEqual((await chunks).map(({ text }) => text), [TEXT]);
});

test('F83_keep_alives_prevent_neither_an_edit_nor_a_failover', async () => {
    const call = await start(streamed('twice'));
    await clock.pass(50_000);
    await until('a keep-alive', () => call.pieces.length > 0);
    call.reply(400, { error: { message: 'Unknown parameter: stream_options' } });
    const edited = await nextTry();
    assert.equal(edited.body.stream_options, undefined);
    await clock.pass(20_000);
    edited.reply(503, { error: { message: 'Busy.' } });
    const last = await nextTry();
    assert.match(last.path, /^\/translated/);
    last.stream().end(CHAT_END);
    const answer = await call.ended();
    assert.match(answer.text, /^(: keep-alive\n\n){2,}data: .*At last/);
    assert.equal(closingComment(answer.text).cost, COST);
    assert.equal(answer.headers['x-accel-buffering'], 'no');
});

test('F83_a_stream_that_waits_for_an_open_hold_gets_keep_alives', async () => {
    const tight = await Tenant.create(cluster, 'tight', { deposit: '0.001' });
    const { api_key: key } = await tight.key('k');
    const body = streamed('plain', { max_tokens: 100 });
    const first = await start(body, { headers: { authorization: `Bearer ${key}` } });
    let alive = false;
    const second = post(url, key, body, { agent: false, onData: () => { alive = true; } });
    await until('a keep-alive', () => clock.pass(5000).then(() => alive));
    first.stream().end(CHAT_END);
    (await nextTry()).stream().end(CHAT_END);
    assert.match(String((await second).body), /^: keep-alive\n\n.*At last/s);
});

test('F83_an_error_keeps_its_status_until_the_first_keep_alive', async () => {
    const [stream, whole] = [await start(streamed('plain')), await start(chat('plain'))];
    for (const [call, ms] of [[stream, 20_000], [whole, MINUTE_MS]]) {
        await clock.pass(ms);
        call.reply(400, { error: { message: 'No.' } });
        assert.equal((await call.ended()).status, 400);
    }
});

test('F29_a_call_on_which_a_proxy_has_given_up_goes_to_no_other_target', async () => {
    const call = await start(streamed('twice'));
    await clock.pass(MINUTE_MS, COARSE);
    call.response.writeHead(504, { 'content-type': 'text/html' }).end('<h1>Gateway Time-out</h1>');
    assert.match((await call.ended()).text, /\ndata: {"error":{"message":"The provider answered with status 504/);
});

test('F95_another_late_error_of_a_proxy_is_charged_and_still_fails_over_or_is_repeated', async () => {
    for (const [model, headers, path] of [['twice', {}, /^\/translated/], ['twice', { 'idempotency-key': 'late' }, /^\/translated/], ['plain', {}, /^\/v1/]]) {
        const call = await start(streamed(model, { max_tokens: 4000 }), { headers });
        await clock.pass(MINUTE_MS, COARSE);
        call.response.writeHead(502, { 'content-type': 'text/html' }).end('<h1>Bad Gateway</h1>');
        const next = await nextTry();
        assert.match(next.path, path);
        next.stream().end(CHAT_END);
        const { text } = await call.ended();
        assert.match(text, /At last/);
        assert.ok(nanos(closingComment(text).cost) > nanos('0.016'), text);
    }
});

test('F6_an_idempotency_key_still_binds_the_try_that_follows_a_late_error', async () => {
    const headers = { 'idempotency-key': 'binds' };
    const call = await start(chat('twice'), { headers });
    await clock.pass(MINUTE_MS, COARSE);
    call.response.writeHead(502, { 'content-type': 'text/html' }).end('<h1>Bad Gateway</h1>');
    (await nextTry()).response.destroy();
    assert.equal((await call.ended()).headers['x-should-retry'], 'false');
    assert.equal((await post(url, apiKey, chat('twice'), { agent: false, headers })).status, 409);
});

test('F29_retry_unknown_waits_two_minutes_only_for_the_headers_of_a_stream_that_has_another_target', async () => {
    const patient = [await start(streamed('alone')), await start(streamed('twice')),
        await start(streamed('eager'), { headers: { 'idempotency-key': 'once' } }), await start(streamed('eager'))];
    patient.at(-1).stream().flushHeaders();
    const [whole, hung] = [await start(chat('eager')), await start(streamed('eager'))];
    await clock.pass(110_000);
    assert.equal(hung.response.closed, false);
    await clock.pass(15_000);
    const next = await nextTry();
    assert.match(next.path, /^\/translated/);
    next.stream().end(CHAT_END);
    assert.match((await hung.ended()).text, /At last/);

    await clock.pass(MINUTE_MS, COARSE);
    for (const call of patient) {
        call.response.end(CHAT_END);
        assert.equal(closingComment((await call.ended()).text).cost, COST);
    }
    whole.reply(200, { choices: [{ message: { content: TEXT } }], usage });
    assert.equal((await whole.ended()).headers['x-holdfast-request-cost'], COST);
});

test('F83_an_unbilled_error_after_keep_alives_is_repeated_when_the_provider_allows', async () => {
    const call = await start(streamed('plain'));
    await clock.pass(55_000);
    call.reply(503, { error: { message: 'Busy.' } }, { 'retry-after': '40' });
    await tenant.quiet();
    const repeat = nextTry();
    await clock.pass(20_000);
    assert.equal((await tenant.show()).open_holds, 0);
    await clock.pass(20_000);
    (await repeat).stream().end(CHAT_END);
    const { text } = await call.ended();
    assert.match(text, /^(: keep-alive\n\n){3,}data: .*At last/);
    assert.equal(closingComment(text).cost, COST);
});

test('F83_a_billed_error_after_keep_alives_is_not_repeated', async () => {
    const call = await start(streamed('plain'));
    await clock.pass(MINUTE_MS, COARSE);
    call.reply(503, { error: { message: 'Busy.' }, usage });
    const { text } = await call.ended();
    assert.match(text, /\ndata: {"error":{"message":"Busy/);
    assert.equal(closingComment(text).cost, COST);
});

test('F83_the_sdks_throw_an_error_that_comes_after_keep_alives_and_again', async () => {
    const calls = await startSdks();
    await clock.pass(MINUTE_MS, COARSE);
    for (const [api, call] of Object.entries(calls)) {
        const body = { error: { message: 'Slow down.', type: 'requests', code: 'rate_limit_exceeded' } };
        call.reply(429, body);
        (await nextTry()).reply(429, body);
        assert.match((await call.outcome).message, /Slow down/, api);
    }
    assert.equal((await calls.chat.outcome).code, 'rate_limit_exceeded');
    assert.equal((await calls.messages.outcome).error.error.type, 'rate_limit_error');
    assert.equal((await calls.gemini.outcome).status, 429);
});

test('F83_codex_gets_events_as_keep_alives_and_a_code_that_stands_for_the_status', async () => {
    for (const [status, sent, got] of [[503, null, 'server_error'], [429, 'rate_limit_exceeded', 'server_error'], [400, null, 'invalid_prompt'],
        [429, 'insufficient_quota', 'insufficient_quota'], [400, 'context_length_exceeded', 'context_length_exceeded']]) {
        const call = await start({ model: 'plain', input: 'hi', stream: true }, { path: '/v1/responses', headers: { 'user-agent': 'codex_exec/1' } });
        await clock.pass(MINUTE_MS, COARSE);
        const body = { error: { message: 'No.', code: sent } };
        call.reply(status, body);
        if (got === 'server_error') {
            (await nextTry()).reply(status, body);
        }
        const { text } = await call.ended();
        assert.match(text, new RegExp(`^event: keepalive\n.*"response.failed".*"code":"${got}"`, 's'));
        assert.equal(closingComment(text).cost, '0');
    }
});

test('F83_a_dead_provider_holds_no_money_for_an_hour', async () => {
    const call = await start(streamed('plain'));
    await clock.pass(16 * MINUTE_MS, COARSE);
    assert.match((await call.ended()).text, /"provider_timeout"/);
    await tenant.quiet();
});

test('F29_a_target_on_whose_silence_clients_give_up_is_passed_over', async () => {
    const leave = new AbortController();
    for (let n = 0; n < 5; n++) {
        await start(streamed('mute'), { signal: leave.signal });
    }
    await clock.pass(5 * MINUTE_MS, COARSE);
    leave.abort();
    await clock.pass(6 * MINUTE_MS, COARSE);
    await cluster.edges.get(1).waitLine(/"target_down","route":"mute"/);
    await tenant.quiet();
});

test('F53_a_stream_without_a_bound_goes_on_until_its_budget_is_used_up', async () => {
    const poor = await Tenant.create(cluster, 'poor', { deposit: '0.2' }); // 50,000 tokens
    const headers = { authorization: `Bearer ${(await poor.key('k')).api_key}` };
    const call = await start(streamed('plain', { max_tokens: undefined }), { headers });
    const flow = call.stream();
    const tokens = call.body.max_tokens;
    await clock.pass(Math.floor(tokens / 400) * 1000, { stepMs: 1000, each: () => flow.write(delta(' a'.repeat(400))) });
    flow.end(`${delta('', 'length')}${event({ choices: [], usage: { ...usage, completion_tokens: tokens } })}data: [DONE]\n\n`);
    const { text } = await call.ended();
    const cost = nanos(closingComment(text).cost);
    assert.doesNotMatch(text, /"finish_reason":"length"|\[DONE\]/);
    assert.match(text, /data: \{"error".*\n\n: holdfast ended=credit/);
    assert.ok(tokens > 49_000 && tokens * 4000 <= cost && cost <= nanos('0.2'), `${tokens} tokens cost ${cost}`);
});

test('F53_the_hold_of_a_stream_without_headers_covers_what_all_hosted_tools_read_again', async () => {
    const body = { model: 'plain', input: 'hi', stream: true, store: false, tools: [{ type: 'web_search' }] };
    const call = await start(body, { path: '/v1/responses' });
    await clock.pass(3 * MINUTE_MS, COARSE);
    const made = 3 * 60 * 150; // tokens, at the assumed pace
    const readAgain = 3 * made + (1 + 2 + 3) * 16_384; // The round after each search reads the output and all results.
    const held = nanos((await tenant.show()).held);
    assert.ok(held > made * 4000 + readAgain * 1000 + 3 * nanos('0.01'), `${held} are held`);
    call.reply(400, { error: { message: 'No.' } });
    await call.ended();
});

test('F62_a_call_ends_before_a_deadline_that_cannot_be_moved', async () => {
    const call = await start(streamed('plain', { max_tokens: 200 }));
    const flow = call.stream();
    const closed = once(flow, 'close');
    await cluster.nodes.get(1).end();
    await clock.pass(10.5 * MINUTE_MS, { ...COARSE, each: () => flow.write(delta('a')) });
    await within('the edge to close the call', closed);
    await cluster.startNode(1);
    assert.match((await call.ended()).text, /"ledger_unavailable"/);
    await tenant.quiet();
});

test('F62_the_holds_of_a_dead_edge_are_noticed_within_eleven_minutes', async () => {
    await start(chat('plain'));
    await clock.pass(12 * MINUTE_MS, COARSE);
    await start(chat('plain'));
    await cluster.edges.get(1).kill();
    for (const [minutes, holds] of [[3, 1], [8, 2]]) {
        await clock.pass(minutes * MINUTE_MS, COARSE);
        await until(`${holds} unconfirmed holds`, async () => (await unconfirmed()).length === holds);
    }
});
