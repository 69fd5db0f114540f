// SPDX-License-Identifier: Apache-2.0
// holdfast-mock: the shapes that OpenAI's clients expect, its overrides, its counters.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { mkdtempSync, rmSync } from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import { after, before, test } from 'node:test';
import { sample, shared } from '../samples/sets.mjs';
import { Raw, startMock, until } from './lib.mjs';

let mock, base, dir;
before(async () => {
  dir = mkdtempSync(path.join(os.tmpdir(), 'hf-mock-'));
  mock = await startMock('--port-file', path.join(dir, 'port'), '--cost-header', 'x-cost', '--workers', '2', '--keep-last',
    '--price-in-nanos', '150', '--price-out-nanos', '600', '--models', 'a,b');
  base = `http://127.0.0.1:${mock.port}`;
});
after(async () => {
  const { code } = await mock.stop();
  rmSync(dir, { recursive: true, force: true });
  assert.equal(code, 0, mock.output);
});

const call = (body, where = '/v1/chat/completions', headers = {}) => fetch(base + where, {
  method: 'POST', headers: { 'content-type': 'application/json', ...headers }, body: typeof body === 'string' ? body : JSON.stringify(body) });
const ask = (extra = {}, metadata = undefined) => ({ model: 'gpt-4o', messages: [{ role: 'user', content: 'hello, world' }], ...extra, metadata });
const mockStats = async () => (await fetch(`${base}/mock/stats`)).json();
const events = (text) => text.split('\n\n').filter(Boolean).map((e) => e.replace(/^data: /, ''));
const chunks = (text) => events(text).filter((e) => e !== '[DONE]').map((e) => JSON.parse(e));

test('F49_mock_port_file_models_and_health', async () => {
  assert.equal(readFileSync(path.join(dir, 'port'), 'utf8'), `${mock.port}\n`);
  const models = await (await fetch(`${base}/v1/models`)).json();
  assert.equal(models.object, 'list');
  assert.deepEqual(models.data.map((m) => [m.id, m.object]), [['a', 'model'], ['b', 'model']]);
  assert.equal((await fetch(`${base}/healthz`)).status, 200);
  assert.equal((await fetch(`${base}/nowhere`)).status, 404);
  assert.equal((await fetch(`${base}/v1/chat/completions`)).status, 405);
});

test('F49_mock_chat', async () => {
  const res = await call(ask({ max_tokens: 5, n: 2 }));
  assert.equal(res.status, 200);
  assert.equal(res.headers.get('x-cost'), '0.00000645'); // 3 * 150 + 10 * 600 nano-dollars
  const body = await res.json();
  assert.match(body.id, /^chatcmpl-/);
  assert.equal(body.object, 'chat.completion');
  assert.equal(body.model, 'gpt-4o');
  assert.equal(body.choices.length, 2);
  assert.equal(body.choices[1].index, 1);
  assert.equal(body.choices[0].message.role, 'assistant');
  assert.equal(body.choices[0].message.content.split(' ').length, 5);
  assert.equal(body.choices[0].finish_reason, 'length');
  assert.deepEqual([body.usage.prompt_tokens, body.usage.completion_tokens, body.usage.total_tokens], [3, 10, 13]);
  const parts = await (await call({ ...ask(), messages: [{ role: 'system', content: 'abcd' }, { role: 'user', content: [{ type: 'text', text: 'é"\n12' }] }] })).json();
  assert.equal(parts.usage.prompt_tokens, 3); // 4 + 6 bytes
  assert.equal(parts.choices[0].finish_reason, 'stop');
  assert.equal(parts.usage.completion_tokens, 16);
});

test('F49_mock_stream', async () => {
  const res = await call(ask({ stream: true, max_completion_tokens: 3, n: 2, stream_options: { include_usage: true } }));
  assert.match(res.headers.get('content-type'), /^text\/event-stream/);
  const text = await res.text();
  assert.ok(text.endsWith('data: [DONE]\n\n'));
  const all = chunks(text);
  assert.ok(all.every((c) => c.object === 'chat.completion.chunk' && c.id === all[0].id));
  assert.equal(all[0].choices[0].delta.role, 'assistant');
  const last = all.pop();
  assert.deepEqual(last.choices, []);
  assert.equal(last.usage.completion_tokens, 6);
  assert.ok(all.every((c) => c.usage === null));
  for (const index of [0, 1]) {
    const mine = all.flatMap((c) => c.choices).filter((c) => c.index === index);
    assert.equal(mine.map((c) => c.delta.content ?? '').join('').split(' ').length, 3);
    assert.equal(mine.at(-1).finish_reason, 'length');
  }
  const plain = chunks(await (await call(ask({ stream: true }))).text());
  assert.ok(plain.every((c) => c.choices.length === 1 && !('usage' in c)));
});

test('F49_mock_completions_and_embeddings', async () => {
  const body = await (await call({ model: 'm', prompt: ['abcd', 'ef'], max_tokens: 2 }, '/v1/completions')).json();
  assert.equal(body.object, 'text_completion');
  assert.equal(body.choices[0].text.split(' ').length, 2);
  assert.equal(body.usage.prompt_tokens, 2);
  const stream = await (await call({ model: 'm', prompt: 'x', stream: true, max_tokens: 2 }, '/v1/completions')).text();
  assert.equal(chunks(stream).map((c) => c.choices[0].text).join(''), body.choices[0].text);
  const floats = await (await call({ model: 'e', input: ['a', 'b'] }, '/v1/embeddings')).json();
  const packed = await (await call({ model: 'e', input: ['a', 'b'], encoding_format: 'base64' }, '/v1/embeddings')).json();
  for (const i of [0, 1]) {
    const bytes = Buffer.from(packed.data[i].embedding, 'base64');
    const values = Array.from({ length: bytes.length / 4 }, (_, k) => bytes.readFloatLE(4 * k));
    assert.deepEqual(values, floats.data[i].embedding);
  }
  assert.equal(packed.usage.total_tokens, 1);
});

test('F49_mock_overrides', async () => {
  const tokens = await (await call(ask({}, { mock_tokens: '7', mock_prompt_tokens: '99', mock_cached_tokens: '50' }))).json();
  assert.deepEqual([tokens.usage.completion_tokens, tokens.usage.prompt_tokens, tokens.usage.prompt_tokens_details.cached_tokens], [7, 99, 50]);
  assert.equal((await (await call(ask({ max_tokens: 4 }, { mock_tokens: '7' }))).json()).usage.completion_tokens, 4);
  assert.equal((await (await call(ask({ max_tokens: 4 }, { mock_tokens: '7', mock_ignore_max: '1' }))).json()).usage.completion_tokens, 7);
  const failed = await call(ask({ stream: true }, { mock_status: '429' }));
  assert.equal(failed.status, 429);
  assert.equal((await failed.json()).error.type, 'rate_limit_error');
  assert.equal((await call(ask({}, { mock_cost: '1.25' }))).headers.get('x-cost'), '1.25');
  assert.equal((await (await call(ask({}, { mock_no_usage: '1' }))).json()).usage, undefined);
  const started = Date.now();
  await call(ask({}, { mock_latency_ms: '120' }));
  assert.ok(Date.now() - started >= 119);
  const paced = Date.now();
  await (await call(ask({ stream: true, max_tokens: 4 }, { mock_interval_ms: '20' }))).text();
  assert.ok(Date.now() - paced >= 100);
  const cut = await call(ask({ stream: true }, { mock_cut_after: '3' }));
  await assert.rejects(cut.text());
  await assert.rejects(call(ask({}, { mock_cut_after: '0' })));
});

test('F49_mock_bad_requests', async () => {
  for (const body of ['', '{', '[]', '{}', '{"model":1,"messages":[]}', '{"model":"a"}', '{"model":"a","messages":"x"}']) {
    const res = await call(body);
    assert.equal(res.status, 400, body);
    assert.equal((await res.json()).error.type, 'invalid_request_error');
  }
  const odd = await (await call({ ...ask(), model: 'a"\\\n\u0001é' })).json();
  assert.equal(odd.model, 'a"\\\n\u0001é');
});

test('F49_mock_counts', async () => {
  const was = await mockStats();
  await (await call(ask({ stream: true, max_tokens: 5 }))).text();
  await (await call(ask({}, { mock_status: '500' }))).text();
  const hung = await Raw.open(mock.port);
  const body = JSON.stringify(ask({}, { mock_hang: '1' }));
  hung.send(`POST /v1/chat/completions HTTP/1.1\r\nHost: a\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
  await until(async () => (await mockStats()).in_flight === 1, 'the call to hang');
  hung.close();
  await until(async () => (await mockStats()).in_flight === 0, 'the caller to be missed');
  const now = await mockStats();
  const grown = Object.fromEntries(Object.keys(was).filter((k) => k !== 'endpoints').map((k) => [k, now[k] - was[k]]));
  assert.deepEqual(grown, { received: 3, completed: 1, failed: 1, aborted: 1, in_flight: 0, unauthorized: 0,
    prompt_tokens: 3, completion_tokens: 5, cost_nanos: 3450 });
  const last = await (await fetch(`${base}/mock/last`)).json();
  assert.equal(last.path, '/v1/chat/completions');
  assert.equal(last.body, body);
  assert.equal(last.headers.Host, 'a');
});

async function playAll(t, set) {
  const player = await startMock('--script-dir', set.path('streams'));
  t.after(() => player.stop());
  const play = (metadata) => fetch(`http://127.0.0.1:${player.port}/v1/chat/completions`, {
    method: 'POST', body: JSON.stringify(ask({ stream: true }, metadata)) });
  const cases = readFileSync(set.path('streams/manifest.jsonl'), 'utf8').trim().split('\n').map((l) => JSON.parse(l)).filter((c) => c.api === 'openai.chat');
  for (const c of cases) {
    const recorded = readFileSync(set.path(`streams/${c.file}`), 'utf8');
    const expected = c.framing === 'sse' ? recorded
      : `${recorded.split(/\r?\n/).filter(Boolean).map((l) => `data: ${l}\n\n`).join('')}data: [DONE]\n\n`;
    const whole = await (await play({ mock_script: c.file })).text();
    assert.equal(whole, expected, c.file);
    const pieces = await (await play({ mock_script: c.file, mock_piece: '997' })).text();
    assert.equal(pieces, expected, c.file);
  }
  t.diagnostic(`${cases.length} recordings`);
  const first = cases.find((c) => c.framing === 'sse').file;
  const cut = await play({ mock_script: first, mock_cut_after: '2' });
  await assert.rejects(cut.text());
  for (const name of ['../README.md', '/etc/hostname', 'none'])
    assert.equal((await play({ mock_script: name })).status, 404);
  assert.equal((await player.stop()).code, 0, player.output);
}

for (const set of [sample, shared])
  test(`F28_mock_serves_recorded_streams_byte_for_byte/${set.name}`, { skip: set.skipWithout('streams/manifest.jsonl') }, (t) => playAll(t, set));

test('F49_mock_api_key_and_end', async () => {
  const other = await startMock('--api-key', 'sk-x', '--tokens', '3');
  const url = `http://127.0.0.1:${other.port}/v1/chat/completions`;
  const tryKey = async (authorization) => (await fetch(url, { method: 'POST', body: JSON.stringify(ask()), headers: authorization ? { authorization } : {} })).status;
  assert.deepEqual([await tryKey(), await tryKey('Bearer sk-y'), await tryKey('Bearer sk-x')], [401, 401, 200]);
  // SIGTERM: a call that hangs on purpose does not hold up the end.
  const hung = fetch(url, { method: 'POST', headers: { authorization: 'Bearer sk-x' }, body: JSON.stringify(ask({}, { mock_hang: '1' })) });
  const gone = assert.rejects(hung);
  await until(async () => (await (await fetch(`http://127.0.0.1:${other.port}/mock/stats`)).json()).in_flight === 1, 'the call to hang');
  assert.equal((await other.stop()).code, 0);
  await gone;
});

test('F61_mock_tokens_depend_on_the_text', async (t) => {
  const other = await startMock('--tokenize');
  t.after(() => other.stop());
  const chat = async (content, metadata) => (await fetch(`http://127.0.0.1:${other.port}/v1/chat/completions`, {
    method: 'POST', body: JSON.stringify(ask({ messages: [{ role: 'user', content }] }, metadata)) })).json();
  const bytes = createHash('shake256', { outputLength: 6000 }).digest();
  const each = (make) => [...bytes].map(make).join('');
  const letter = (byte) => String.fromCharCode(97 + byte % 26);
  // Bytes of a token; tools/mock/tokens.c has those of a real tokenizer.
  for (const [kind, text, least, most] of [
    ['prose', 'When the answer has ended, the edge charges what the provider has reported, and gives the rest back. '.repeat(9), 4.2, 5.2],
    ['code', readFileSync(new URL('lib.mjs', import.meta.url), 'utf8'), 3, 4],
    ['letters', each(letter), 1.5, 2],
    ['short words of random letters', each((byte, i) => (i % 4 ? letter(byte) : ' ')), 1.5, 2],
    ['digits', each((byte) => byte % 10), 3, 3],
    ['base64', bytes.toString('base64'), 1.2, 1.5],
    ['Chinese', each((byte) => String.fromCodePoint(0x4e00 + byte)), 3, 3],
    ['emoji', each((byte) => String.fromCodePoint(0x1f600 + byte % 80)), 2, 2],
  ]) {
    const perToken = Buffer.byteLength(text) / (await chat(text)).usage.prompt_tokens;
    assert.ok(least <= perToken && perToken <= most, `${kind}: ${perToken}`);
  }
  for (const kind of ['prose', 'code', 'letters', 'chinese']) {
    const { choices, usage } = await chat('hi', { mock_text: kind, mock_pace: 1e6, mock_tokens: 500, mock_hidden_tokens: 100 });
    assert.deepEqual([usage.completion_tokens, (await chat(choices[0].message.content)).usage.prompt_tokens], [500, 400], kind);
  }
});

test('F61_mock_breaks_off_within_the_text_and_bills_it', async (t) => {
  const bill = path.join(dir, 'bill');
  const other = await startMock('--tokenize', '--bill', bill);
  t.after(() => other.stop());
  for (const stream of [true, false]) {
    const answer = await fetch(`http://127.0.0.1:${other.port}/v1/chat/completions`, {
      method: 'POST', body: JSON.stringify(ask({ stream }, { mock_pace: 1000, mock_tokens: stream ? 100_000 : 100, mock_cut_tokens: 50 })) });
    assert.equal(answer.status, 200);
    await assert.rejects(answer.text());
  }
  const [streamed, whole] = readFileSync(bill, 'utf8').trim().split('\n').map((line) => JSON.parse(line));
  assert.deepEqual([streamed.end, whole.end, whole.output], ['cut', 'cut', 100]);
  assert.ok(streamed.output >= 50 && streamed.output < 100_000, `${streamed.output} tokens`);
  const agoMs = Number(process.hrtime.bigint() / 1_000_000n) - whole.work.started_ms;
  assert.ok(agoMs >= 100 && agoMs < 60_000, 'the bill has the clock of its readers');
});

// For each kind: [API, members beside a good request's, status, what the answer has, header fields].
// The mocks have --tokens 100, --longest 200, --window 150, and the key "k". A prompt has 3 tokens.
const tokensOut = (n) => new RegExp(`"(completion|output)_tokens":${n}\\b`);
const badKey = { authorization: 'Bearer wrong' };
const OPENAI = [
  ['chat', { max_tokens: 7, user: 'u', metadata: { mock_tokens: '9' } }, 200, tokensOut(7)],
  ['chat', { metadata: { a: 'b' } }, 400, /only allowed when 'store' is enabled.*"param":"metadata"/],
  ['chat', { metadata: {} }, 400, /'store'/],
  ['chat', { metadata: { a: 'b' }, store: true }, 200, tokensOut(100)],
  ['chat', { 'top_k"': 1 }, 400, /Unrecognized request argument supplied: top_k"/],
  ['chat', { stream_options: {} }, 400, /'stream' is enabled/],
  ['chat', { max_tokens: 7, max_completion_tokens: 7 }, 400, /invalid_parameter_combination/],
  ['chat', { model: 'o3', max_tokens: 7 }, 400, /unsupported_parameter/],
  ['chat', { model: 'gpt-5-mini', max_tokens: 7 }, 400, /Use 'max_completion_tokens' instead/],
  ['chat', { model: 'gpt-5-mini', max_completion_tokens: 7 }, 200, tokensOut(7)],
  ['chat', { max_completion_tokens: 5e6 }, 400, /too large: 5000000\. This model supports at most 200 /],
  ['chat', { max_tokens: 148 }, 400, /requested 151 tokens.*context_length_exceeded/],
  ['responses', { max_output_tokens: 16, metadata: { a: 'b' } }, 200, tokensOut(16)],
  ['responses', { max_output_tokens: 15 }, 400, /integer_below_min_value/],
  ['responses', { max_tokens: 16 }, 400, /Unknown parameter: 'max_tokens'/],
];
const CLAUDE = [
  ['messages', { metadata: { user_id: 'u' } }, 200, tokensOut(7)],
  ['messages', { max_tokens: undefined }, 400, /^{"type":"error".*max_tokens: Field required/],
  ['messages', {}, 400, /anthropic-version: header is required/, { 'anthropic-version': undefined }],
  ['messages', { user: 'u' }, 400, /user: Extra inputs/],
  ['messages', { metadata: { customer_id: 'u' } }, 400, /metadata.customer_id: Extra inputs/],
  ['messages', { context_management: {} }, 400, /context_management: Extra inputs/],
  ['messages', { context_management: {} }, 200, tokensOut(7), { 'anthropic-beta': 'effort-2025-11-24, context-management-2025-06-27' }],
  ['messages', { max_tokens: 201 }, 400, /max_tokens: 201 > 200/],
  ['messages', { system: 'x'.repeat(600) }, 400, /prompt is too long: 153 tokens > 150/],
  ['messages', { messages: [{ role: 'user', content: [{ type: 'tool_result', tool_use_id: 'functions.f:0' }] }] }, 400, /pattern '\^\[a-zA-Z0-9_-\]\+\$'/],
];
const ONLY_MAX_TOKENS = [['chat', { max_completion_tokens: 7, odd: 1 }, 200, tokensOut(100)], ['chat', { max_tokens: 7 }, 200, tokensOut(7)]];
const HABITS = {
  openai: [...OPENAI, ['messages', {}, 404, /unknown path/], ['chat', {}, 401, /invalid_api_key/, { authorization: undefined, 'api-key': 'k' }]],
  azure: [...OPENAI, ['chat', {}, 200, tokensOut(100), { authorization: undefined, 'api-key': 'k' }], ['chat', {}, 401, /subscription key/, badKey]],
  anthropic: [...CLAUDE, ['messages', {}, 200, tokensOut(7), { 'anthropic-beta': 'claude-code-20250219', authorization: undefined, 'x-api-key': 'k' }]],
  bedrock: [...CLAUDE, ['messages', {}, 400, /invalid beta flag/, { 'anthropic-beta': 'effort-2025-11-24,claude-code-20250219' }]],
  gemini: [
    ['chat', {}, 400, /^\[{"error":{"code":400,"message":"Please pass a valid API key"/, badKey],
    ['chat', { metadata: { a: 'b' } }, 400, /^\[.*Unknown name \\"metadata\\"/],
    ['chat', { max_tokens: 7, max_completion_tokens: 7 }, 400, /cannot both be set/],
  ],
  deepseek: [...ONLY_MAX_TOKENS, ['chat', { max_tokens: 201 }, 400, /is \[1, 200\]/]],
  ollama: ONLY_MAX_TOKENS,
  mistral: [
    ...['max_completion_tokens', 'user', 'stream_options'].map((name) => ['chat', { [name]: 7 }, 422, new RegExp(`extra_forbidden","loc":\\["body","${name}"`)]),
    ['chat', { max_tokens: 7, stream: true }, 200, tokensOut(7)],
  ],
  xai: [
    ['chat', { max_tokens: 7 }, 200, /"completion_tokens":7,"total_tokens":310,.*"reasoning_tokens":300/],
    ['chat', { model: 'grok-4-non-reasoning', max_tokens: 7 }, 200, /"total_tokens":10,/],
    ['responses', { metadata: { a: 'b' } }, 400, /Argument not supported: metadata/],
    ['chat', {}, 400, /"error":"Incorrect API key/, badKey],
  ],
  vllm: [['chat', { max_tokens: 148 }, 400, /\(148 > 150 - 3\)/], ['chat', { max_tokens: 147, odd: 1 }, 200, tokensOut(100)]],
  llamacpp: [
    ['chat', { max_tokens: 999, metadata: { mock_tokens: '999' } }, 200, tokensOut(147)],
    ['chat', { messages: [{ role: 'user', content: 'x'.repeat(604) }] }, 400, /exceed_context_size_error/],
  ],
  openrouter: [['chat', { max_tokens: 148 }, 400, /about 151 tokens/]],
  groq: [['chat', { odd: 1 }, 400, /property 'odd' is unsupported/], ['chat', { metadata: { a: 'b' } }, 400, /`metadata` is not supported/]],
};
const GOOD = {
  chat: ['/v1/chat/completions', ask(), {}],
  responses: ['/v1/responses', { model: 'm', input: 'hello, world' }, {}],
  messages: ['/v1/messages', ask({ max_tokens: 7 }), { 'anthropic-version': '2023-06-01' }],
};

async function checkHabits(t, args, habits) {
  const strict = await startMock('--tokens', '100', '--longest', '200', '--window', '150', '--api-key', 'k', ...args);
  t.after(() => strict.stop());
  for (const [api, members, status, has, fields] of habits) {
    const [where, body, usual] = GOOD[api];
    const headers = Object.entries({ authorization: 'Bearer k', ...usual, ...fields }).filter(([, value]) => value);
    const answer = await fetch(`http://127.0.0.1:${strict.port}${where}`, { method: 'POST', headers, body: JSON.stringify({ ...body, ...members }) });
    const text = await answer.text();
    assert.equal(answer.status, status, `${args} ${JSON.stringify(members)}: ${text}`);
    assert.match(members.stream ? text : JSON.stringify(JSON.parse(text)), has);
  }
}

for (const [kind, habits] of Object.entries(HABITS))
  test(`F49_mock_has_the_habits_of_${kind}`, (t) => checkHabits(t, ['--strict', kind], habits));

test('F49_mock_without_credit', async (t) => {
  for (const [kind, status, has] of [['anthropic', 400, /credit balance is too low/], ['openai', 429, /insufficient_quota/],
    ['deepseek', 402, /Insufficient Balance/], ['xai', 403, /any credits/], ['openrouter', 402, /Insufficient credits/]])
    await checkHabits(t, ['--strict', kind, '--no-credit'], [['chat', {}, status, has]]);
  await assert.rejects(startMock('--strict', 'nobody'), /no kind of provider/);
  await assert.rejects(startMock('--strict', 'ollama', '--no-credit'), /--no-credit needs/);
});
