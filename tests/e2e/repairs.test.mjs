// SPDX-License-Identifier: Apache-2.0
// F83: a failover saves the call. The official SDKs call providers that refuse what real ones refuse:
// another provider's reasoning, a hint, a call beyond their capacity.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { GoogleGenAI } from '@google/genai';
import { Cluster } from './lib/cluster.mjs';
import { acts, startFronts } from './lib/fronts.mjs';
import { Tenant, importPrices, priced } from './lib/tenant.mjs';

const cluster = Cluster.make({ after }, { nodes: 1, edges: 1 });
await cluster.init();
let running; // The present call's rule, and what the providers have got of it.
const urlOf = await startFronts({ after }, new URL(cluster.providerUrl).origin, (name, body) => {
    running.path.push(name);
    running.sent = body;
    return running.rule(name, body) || undefined;
});

const POOL = Array.from({ length: 11 }, (_, i) => `k${i}`);
const PROVIDERS = {
    ...Object.fromEntries(['a', 'b', ...POOL].map((name) => [name, 'api_key_file = provider.key'])),
    claude: 'dialects = messages', strict: 'dialects = messages\ntranslate_strict = true', local: 'dialects = chat',
    chats: 'dialects = chat\ntranslate = true',
};
const unused = Array.from({ length: 90 }, (_, i) => `m${i}`); // Their breakers have seen nothing.
const MODELS = {
    ...Object.fromEntries(unused.map((model) => [model, ['a', 'b']])),
    pool: POOL, trio: ['a', 'b', 'k0'], translated: ['a', 'chats'], claude: ['claude'], strict: ['strict'], local: ['local'], gem: ['ga', 'gb'], small: ['a', 'b'], equal: ['a'], large: ['b'],
};
writeFileSync(join(cluster.dir, 'provider.key'), 'the-secret-that-signs-stored-ids', { mode: 0o600 });
const conf = join(cluster.dir, 'edge-1.conf');
writeFileSync(conf, [
    readFileSync(conf, 'utf8').replace(/^workers = .*\n/m, '').replace('[edge]\n', '[edge]\nworkers = 1\n'),
    ...Object.entries(PROVIDERS).map(([name, keys]) => `[provider ${name}]\nbase_url = ${urlOf(name)}/v1\n${keys}`),
    ...['ga', 'gb'].map((name) => `[provider ${name}]\nkind = gemini\nbase_url = ${urlOf(name)}/v1beta/openai`),
    ...Object.entries(MODELS).flatMap(([model, names]) => names.map((name, i) =>
        `[target ${model} ${name}]\npriority = ${i + 1}\nprice_model = ${model === 'large' ? 'wide' : 'usual'}`)),
    '[alias auto]\nmodels = small equal large\nby = order\n',
].join('\n'));
await cluster.startAll();
const withWindow = (tokens) => priced({ input_cost_per_token: '1e-6', output_cost_per_token: '1e-6', max_input_tokens: tokens });
await importPrices(cluster, { usual: withWindow(1_000_000), wide: withWindow(2_000_000) });
const tenant = await Tenant.create(cluster, 'acme', { deposit: '100' });
let keys = 0;
const newKey = () => tenant.key(`key-${keys++}`);
const [KEY, OTHER_KEY, THIRD_KEY] = [await newKey(), await newKey(), await newKey()];

const USER = { role: 'user', content: 'Which tram goes to the zoo?' };
const openai = (apiKey) => cluster.openai(1, apiKey, { maxRetries: 0 });

async function headersOf(request, stream) {
    const { data, response } = await request.withResponse();
    assert.match(JSON.stringify(stream ? await Array.fromAsync(data) : data), /"(text|content)":"[^"]/);
    return Object.fromEntries(response.headers);
}

const SDKS = {
    chat: (key, body) => headersOf(openai(key).chat.completions.create({ max_tokens: 9, messages: [USER], ...body }), body.stream),
    responses: (key, body) => headersOf(openai(key).responses.create({ max_output_tokens: 16, store: false, input: [USER], ...body }), body.stream),
    messages: (apiKey, body) => headersOf(
        new Anthropic({ baseURL: cluster.edgeUrl(1), apiKey, maxRetries: 0 }).messages.create({ max_tokens: 9, messages: [USER], ...body }), body.stream),
    async gemini(apiKey, { stream, ...body }) {
        const { models } = new GoogleGenAI({ apiKey, vertexai: false, httpOptions: { baseUrl: cluster.edgeUrl(1) } });
        const request = { contents: USER.content, ...body, config: { maxOutputTokens: 9, ...body.config } };
        const pieces = stream ? await Array.fromAsync(await models.generateContentStream(request)) : [await models.generateContent(request)];
        assert.ok(pieces.some(({ text }) => text));
        return pieces[0].sdkHttpResponse.headers;
    },
};

/** rule(provider, body) returns an act, or nothing for a good answer. `story` is the status and the providers that got the call. */
async function call(api, body, rule = () => {}, key = KEY) {
    running = { rule, path: [] };
    let [status, said] = [200, ''];
    let headers;
    try {
        headers = await SDKS[api](key.api_key, body);
    } catch (error) {
        assert.ok(error.status, error);
        ({ status, message: said } = error);
        headers = Object.fromEntries(error.headers ?? []);
    }
    return { story: `${status} ${running.path}`, sent: running.sent, said, headers, dropped: headers['x-holdfast-dropped'], tries: headers['x-holdfast-tries'] };
}
const story = async (...args) => (await call(...args)).story;

const refuse = (message, { status = 400, code, ...more } = {}) => ({ res }) => res.writeHead(status, { 'content-type': 'application/json' })
    .end(JSON.stringify({ type: 'error', error: { type: 'invalid_request_error', message, code }, ...more }));
const firstDoes = (act, rule = () => {}) => (name, body) => (name.endsWith('a') ? act : rule(name, body));
const firstIsLimited = (rule) => firstDoes(acts.status(429), rule);

// A seal is "gAAAA", the last letter of its provider's name, and a number.
const sealsIn = (value) => JSON.stringify(value).match(/gAAAA[a-z]\d+/g) ?? [];
const foreignTo = (name, value) => sealsIn(value).find((seal) => seal[5] !== name.at(-1));
let seals = 1000;
const sealOf = (letter) => `gAAAA${letter}${seals++}`;

function openAiRule(name, { input }) {
    const foreign = foreignTo(name, input);
    if (foreign) {
        return refuse(`The encrypted content gAAA...${foreign.slice(-4)} could not be verified.`, { code: 'invalid_encrypted_content' });
    }
    const alone = input.find((item, i) => item.id?.startsWith('fc_') && input[i - 1].type !== 'reasoning');
    return alone && refuse(`Item '${alone.id}' of type 'function_call' was provided without its required 'reasoning' item.`);
}

function claudeRule(name, { messages, thinking, context_management: management }) {
    const at = messages.findIndex((message) => foreignTo(name, message));
    const lacksThinking = messages.at(-1).content[0].type === 'tool_result' && messages.at(-2).content[0].type !== 'thinking';
    const message = [
        at >= 0 && `messages.${at}.content.0: Invalid \`signature\` in \`thinking\` block`,
        messages.some(({ content }) => content.length === 0) && 'all messages must have non-empty content',
        thinking && lacksThinking && 'messages.1.content.0.type: Expected `thinking` or `redacted_thinking`, but found `tool_use`.',
        !thinking && management?.edits.length > 0 && '`clear_thinking_20251015` strategy requires `thinking` to be enabled',
    ].find(Boolean);
    return message && refuse(message);
}

function geminiRule(name, body) {
    const calls = body.contents?.flatMap(({ parts }) => parts.filter((part) => part.functionCall)) ?? body.messages.flatMap((one) => one.tool_calls ?? []);
    if (calls.some((one) => !one.thoughtSignature && !one.extra_content?.google.thought_signature)) {
        return refuse('Function call is missing a thought_signature in functionCall parts.');
    }
    return foreignTo(name, body) && refuse('Corrupted thought signature.');
}

const thought = (signature) => ({ type: 'thinking', thinking: 'Look it up.', signature });
/** For each API: its strict provider, a conversation with one turn for each seal, and the name of the loss. */
const TALKS = {
    responses: [openAiRule, (list) => ({
        input: [USER, ...list.flatMap((seal, i) => [
            { type: 'reasoning', id: `rs_${i}`, summary: [], encrypted_content: seal },
            { type: 'function_call', id: `fc_${i}`, call_id: `c${i}`, name: 'map', arguments: '{}' },
            { type: 'function_call_output', call_id: `c${i}`, output: '6' }])],
    }), 'input:reasoning'],
    messages: [claudeRule, (list) => ({
        messages: [USER, ...list.flatMap((seal) => [{ role: 'assistant', content: [thought(seal)] }, USER])],
    }), 'messages.content:thinking'],
    gemini: [geminiRule, (list) => ({
        model: 'gem',
        contents: [{ role: 'user', parts: [{ text: USER.content }] }, ...list.flatMap((seal) => [
            { role: 'model', parts: [{ functionCall: { name: 'map', args: {} }, thoughtSignature: seal }] },
            { role: 'user', parts: [{ functionResponse: { name: 'map', response: {} } }] }])],
    }), 'contents.parts.thoughtSignature'],
    chat: [geminiRule, (list) => ({
        messages: [USER, ...list.flatMap((seal, i) => [
            { role: 'assistant', tool_calls: [{ id: `c${i}`, type: 'function', function: { name: 'map', arguments: '{}' }, extra_content: seal && { google: { thought_signature: seal } } }] },
            { role: 'tool', tool_call_id: `c${i}`, content: '6' }])],
    }), 'messages.tool_calls.extra_content'],
};

for (const [api, [rule, talk, loss]] of Object.entries(TALKS)) {
    test(`F83_${api}_goes_to_another_target_and_back_and_each_keeps_its_own_reasoning`, async () => {
        for (const stream of [false, true]) {
            const model = unused.pop();
            const [a1, a2, b1, b2, a3] = [...'aabba'].map(sealOf);
            const turn = async (list, ...more) => {
                const got = await call(api, { model, stream, ...talk(list) }, ...more);
                return [got.story.replaceAll('g', ''), sealsIn(got.sent), got.dropped];
            };
            assert.deepEqual(await turn([a1, a2], firstIsLimited(rule)), ['200 a,b,b', [], loss]);
            assert.deepEqual(await turn([a1, a2, b1], firstIsLimited(rule)), ['200 a,b', [b1], loss]);
            assert.deepEqual(await turn([a1, a2, b1, b2], rule), ['200 a,a', [a1, a2], loss]);
            assert.deepEqual(await turn([a1, a2, b1, b2, a3], rule), ['200 a', [a1, a2, a3], loss]);
            assert.deepEqual(await turn([a3], rule), ['200 a', [a3], undefined]);
            assert.deepEqual(await turn([b1], undefined, OTHER_KEY), ['200 a', [b1], undefined]);
        }
    });
}

test('F83_a_long_or_translated_call_loses_foreign_reasoning_too', async () => {
    const many = TALKS.responses[1](Array.from({ length: 1100 }, () => sealOf('b')));
    const long = { model: unused.pop(), ...many, instructions: 'word '.repeat(110_000) };
    assert.deepEqual([await story('responses', long, openAiRule), await story('responses', long, openAiRule)], ['200 a,a', '200 a']);
    const messages = [USER, { role: 'assistant', content: 'Six.', thinking_blocks: [thought(sealOf('b'))] }, USER];
    const got = await call('chat', { model: 'claude', messages }, claudeRule);
    assert.deepEqual([got.story, got.dropped], ['200 claude,claude', 'messages.thinking_blocks']);
});

test('F83_a_refusal_inside_a_stream_is_repaired', async () => {
    const rule = (name, body) => foreignTo(name, body) && acts.error('invalid_encrypted_content');
    const turn = (letter) => ({ model: unused.pop(), stream: true, ...TALKS.responses[1]([sealOf(letter)]) });
    assert.equal(await story('responses', turn('b'), rule), '200 a,a');
    assert.equal(await story('responses', turn('a'), firstIsLimited(rule)), '200 a,b,b');
});

test('F83_a_tool_loop_without_its_thinking_ends_without_thinking', async () => {
    const messages = [USER, { role: 'assistant', content: [thought(sealOf('b')), { type: 'tool_use', id: 't', name: 'map', input: {} }] },
        { role: 'user', content: [{ type: 'tool_result', tool_use_id: 't', content: '6' }] }];
    const thinking = { type: 'enabled', budget_tokens: 1024 };
    const body = { model: unused.pop(), messages, thinking, context_management: { edits: [{ type: 'clear_thinking_20251015' }] } };
    assert.equal(await story('messages', body, claudeRule), '200 a,a,a');
    const again = await call('messages', body, claudeRule);
    assert.deepEqual([again.story, again.dropped], ['200 a', 'messages.content:thinking, thinking']);
    const next = await call('messages', { ...body, messages: [...messages, { role: 'assistant', content: 'Six.' }, USER] }, claudeRule);
    assert.deepEqual([next.story, next.sent.thinking], ['200 a', thinking]);
});

test('F83_turns_of_another_kind_of_model_are_adapted', async () => {
    const model = unused.pop();
    assert.equal(await story('gemini', TALKS.gemini[1]([undefined]), geminiRule), '200 ga,ga');
    assert.equal(await story('chat', { model, ...TALKS.chat[1]([undefined]) }, geminiRule), '200 a,a');
    const messages = [USER, { role: 'assistant', content: 'Six.', reasoning_content: 'Look it up.' }, USER];
    const rule = (_, body) => body.messages[1].reasoning_content && refuse("'messages.1' : property 'reasoning_content' is unsupported");
    assert.equal((await call('chat', { model, messages }, rule)).dropped, 'messages.reasoning_content');
    assert.equal(await story('chat', { model: 'local', messages }, rule), '200 local,local');
});

const answer = (status, body) => ({ res }) => res.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
const toolTurn = (id, more) => [
    { role: 'assistant', tool_calls: [{ id, type: 'function', function: { name: 'map', arguments: '{}' } }], ...more },
    { role: 'tool', tool_call_id: id, content: '6' }];
const callItems = (id) => [{ type: 'function_call', id, call_id: 'call_1', name: 'map', arguments: '{}' }, { type: 'function_call_output', call_id: 'call_1', output: '6' }];
const reasoned = (id, letter) => ({ type: 'reasoning', id, summary: [], encrypted_content: sealOf(letter) });
const saidItem = (id) => ({ type: 'message', id, role: 'assistant', content: [{ type: 'output_text', text: 'Six.' }] });
const callIds = ({ messages }) => messages.flatMap((one) => one.tool_calls?.map(({ id }) => id) ?? one.tool_call_id ?? []);
const itemIds = ({ input }) => input.flatMap(({ id }) => id ?? []);

function mistralRule(_, body) {
    const extra = ['store', 'user'].filter((name) => name in body)
        .map((name) => ({ type: 'extra_forbidden', loc: ['body', name], msg: 'Extra inputs are not permitted' }));
    if (extra.length > 0) {
        return answer(422, { object: 'error', message: { detail: extra }, type: 'invalid_request_error' });
    }
    const wrong = callIds(body).find((id) => !/^[a-zA-Z0-9]{9}$/.test(id));
    return wrong && answer(400, { object: 'error', message: `Tool call id was ${wrong} but must be a-z, A-Z, 0-9, with a length of 9.` });
}

/** The second provider, the API, the request, that provider's rule, how often it refuses, and a check of what it accepts. */
const REFUSALS = [
    // github.com/maximhq/bifrost, its tests
    ['Bedrock', 'responses', () => ({ input: [USER, reasoned('rs_a', 'a'), ...callItems('fc_a')] }),
        (name, body) => foreignTo(name, body) && refuse('encrypted content missing recognized prefix (expected `rsn_` or `smry_`)', { code: 'validation_error' }),
        1, (sent) => assert.equal(sent.input.length, 3)],
    // Several public gateways quote this text.
    ['Azure', 'responses', () => ({ input: [USER, saidItem('msg_a'), USER, reasoned('rs_a', 'a'), ...callItems('fc_a')] }),
        (_, body) => itemIds(body).length > 0 && refuse('The requested item was created under a different Azure OpenAI resource.'),
        1, (sent) => assert.equal(sent.input.length, 5)],
    // github.com/openai/codex/issues/33176
    ['OpenAI', 'responses', () => ({ input: [USER, reasoned('item_0', 'b'), saidItem('item_1'), ...callItems('item_2'), saidItem('msg_3'), USER] }),
        (_, body) => itemIds(body).some((id) => id.startsWith('item')) && refuse("Invalid 'input[2].id': 'item_1'. Expected an ID that begins with 'msg'."),
        1, (sent) => assert.deepEqual([itemIds(sent), sent.input.length], [['msg_3'], 6])],
    ['OpenAI_with_a_long_id', 'chat', () => ({ messages: [USER, ...toolTurn('x'.repeat(41)), ...toolTurn('call_1')] }),
        (_, body) => callIds(body).some((id) => id.length > 40) && refuse("Invalid 'messages[1].tool_calls[0].id': string too long."),
        1, (sent) => assert.match(String(callIds(sent)), /^(\w{9}),\1,call_1,call_1$/)],
    // github.com/earendil-works/pi/issues/3636
    ['DeepSeek', 'chat', () => ({ messages: [USER, ...toolTurn('call_1'), ...toolTurn('call_2', { reasoning_content: 'Hm.' })] }),
        (_, { messages }) => messages.some((one) => one.tool_calls && !one.reasoning_content)
            && refuse('The `reasoning_content` in the thinking mode must be passed back to the API.'),
        1, (sent) => assert.deepEqual(sent.messages.flatMap((one) => one.reasoning_content ?? []), [' ', 'Hm.'])],
    // github.com/nearai/ironclaw/issues/1241, github.com/Gitlawb/openclaude/issues/739
    ['Mistral', 'chat', () => ({ store: false, user: 'ada', messages: [USER, ...toolTurn('call_1'), ...toolTurn('call_2'), ...toolTurn('abcDEF123')] }),
        mistralRule, 3, (sent) => assert.match(String(callIds(sent)), /^(\w{9}),\1,(?!\1)(\w{9}),\2,abcDEF123,abcDEF123$/)],
    // github.com/Routstr/routstr-core/issues/505
    ['Gemini', 'chat', () => ({ store: false, user: 'ada', messages: [USER, ...toolTurn('call_1')] }),
        (_, body) => 'store' in body && answer(400, [{ error: { code: 400, message: 'Invalid JSON payload received. Unknown name "store": Cannot find field.' } }]),
        1, (sent) => assert.equal(sent.user, 'ada')],
];

for (const [provider, api, talk, rule, refusals, check] of REFUSALS) {
    test(`F83_a_tool_loop_goes_on_at_${provider}`, async () => {
        for (const stream of [false, true]) {
            const body = { model: unused.pop(), stream, ...talk() };
            const first = await call(api, body, firstDoes(acts.status(503), rule));
            assert.equal(first.story, `200 a${',b'.repeat(1 + refusals)}`);
            check(first.sent);
            const next = await call(api, body, firstDoes(acts.status(503), rule));
            assert.deepEqual([next.story, next.sent], ['200 a,b', first.sent]);
        }
    });
}

test('F83_a_translated_tool_loop_gets_ids_that_Mistral_takes', async () => {
    const messages = [USER, { role: 'assistant', content: [{ type: 'tool_use', id: 'toolu_01', name: 'map', input: {} }] },
        { role: 'user', content: [{ type: 'tool_result', tool_use_id: 'toolu_01', content: '6' }] }];
    for (const [api, body] of [['messages', { messages }], ['responses', { stream: true, input: [USER, ...callItems('fc_1')] }]]) {
        const got = await call(api, { model: 'translated', ...body }, firstDoes(acts.status(503), mistralRule));
        assert.equal(got.story, '200 a,chats,chats');
        assert.match(String(callIds(got.sent)), /^(\w{9}),\1$/);
    }
});

test('F83_a_response_never_loses_store_false', async () => {
    const got = await call('responses', { model: unused.pop() }, firstDoes(acts.status(503), () => refuse("Unknown parameter: 'store'.")));
    assert.deepEqual([got.story, got.sent.store], ['503 a,b', false]);
});

test('F83_a_refusal_without_a_repair_gives_the_error_of_the_first_target', async () => {
    const down = acts.status(503, { 'retry-after': '0' });
    for (const [api, stream, act] of [
        ['chat', false, refuse('No.')], ['messages', true, refuse('No.', { status: 422 })], ['responses', false, refuse('No such model.', { status: 404 })],
        ['chat', true, acts.error('invalid_request_error')], ['chat', false, refuse('Pay.', { status: 402 })],
    ]) {
        const { story: path, said, headers } = await call(api, { model: unused.pop(), stream }, firstDoes(down, () => act));
        assert.deepEqual([path, headers['retry-after'], headers['x-holdfast-request-cost']], ['503 a,b', '0', '0']);
        assert.match(said, /a says 503/);
    }
    assert.equal(await story('chat', { model: 'trio' }, firstDoes(down, (name) => name === 'b' && refuse('No.'))), '200 a,b,k0');
    assert.equal(await story('chat', { model: 'trio' }, firstDoes(down, () => refuse('No.'))), '503 a,b,k0');
    const billed = refuse('No.', { usage: { prompt_tokens: 9, completion_tokens: 1 } });
    assert.equal(await story('chat', { model: unused.pop() }, firstDoes(down, () => billed)), '400 a,b');
});

test('F83_the_retry_after_such_a_refusal_reaches_the_resting_target', async () => {
    const body = { model: unused.pop() };
    const limited = firstDoes(acts.status(429, { 'retry-after': '60' }), () => refuse('No.'));
    assert.equal(await story('chat', body, limited), '429 a,b');
    assert.equal(await story('chat', body, limited), '429 b,a');
    assert.equal(await story('chat', body, () => refuse('No.')), '400 b,a');
});

test('F83_a_target_rests_for_the_retryDelay_of_Google', async () => {
    const error = { code: 429, message: 'Slow down.', details: [{ '@type': 'type.googleapis.com/google.rpc.RetryInfo', retryDelay: '59s' }] };
    for (const limited of [answer(429, { error }), answer(429, [{ error }])]) {
        const body = { model: unused.pop() };
        assert.deepEqual([await story('chat', body, firstDoes(limited)), await story('chat', body)], ['200 a,b', '200 b']);
    }
});

test('F83_a_compaction_is_never_removed', async () => {
    const body = { model: unused.pop(), input: [{ type: 'compaction', encrypted_content: sealOf('a') }, USER] };
    assert.equal(await story('responses', body, firstDoes(acts.status(429, { 'retry-after': '60' }), openAiRule)), '502 a,b');
    const retry = await call('responses', body, openAiRule);
    assert.deepEqual([retry.story, retry.sent.input], ['200 b,a', body.input]);
});

test('F83_a_billed_refusal_is_not_repeated_and_a_stubborn_one_ends', async () => {
    const body = () => ({ model: 'claude', ...TALKS.messages[1]([sealOf('b'), sealOf('b')]) });
    const message = 'messages.3.content.0: Invalid `signature` in `thinking` block';
    assert.equal(await story('messages', body(), () => refuse(message, { usage: { input_tokens: 9, output_tokens: 1 } })), '400 claude');
    assert.equal(await story('messages', body(), () => refuse(message)), '400 claude,claude,claude');
});

test('F83_a_removed_image_does_not_lower_the_hold', async () => {
    const [key, model, seal] = [await newKey(), unused.pop(), sealOf('b')];
    await tenant.budget('key', key.key, '0.1');
    assert.equal(await story('responses', { model, ...TALKS.responses[1]([seal]) }, openAiRule, key), '200 a,a');
    const content = [{ type: 'input_image', image_url: `data:image/png;base64,${'A'.repeat(200_000)}` }];
    const input = [{ type: 'reasoning', encrypted_content: seal, content }, { role: 'user', content: 'word '.repeat(40_000) }];
    assert.equal(await story('responses', { model, input }, openAiRule, key), '402 ');
});

test('F83_a_repaired_call_holds_its_stored_context', async () => {
    const [key, model, seal] = [await newKey(), unused.pop(), sealOf('b')];
    await tenant.budget('key', key.key, '0.01');
    const body = { model, ...TALKS.responses[1]([seal]) };
    assert.equal(await story('responses', body, openAiRule, key), '200 a,a');
    const { id } = await openai(KEY.api_key).responses.create({ model, max_output_tokens: 16, input: [{ role: 'user', content: 'word '.repeat(40_000) }] });
    assert.equal(await story('responses', { ...body, previous_response_id: id }, openAiRule, key), '402 ');
});

test('F83_a_hint_that_a_translation_or_failover_brought_is_dropped_for_that_key', async () => {
    for (const [api, body, field, message, loss] of [
        ['chat', { model: 'claude', reasoning_effort: 'low' }, 'output_config', 'This model does not support the effort parameter.', 'reasoning_effort'],
        ['chat', { model: 'claude', temperature: 0.2 }, 'temperature', '`temperature` is deprecated for this model.', 'temperature'],
        ['messages', { model: 'local', top_p: 0.2 }, 'top_p', "Unsupported parameter: 'top_p' is not supported with this model.", 'top_p'],
        ['responses', { model: 'local', reasoning: { effort: 'low' } }, 'reasoning_effort', 'Unrecognized request argument supplied: reasoning_effort', 'reasoning_effort'],
        ['responses', { model: unused.pop(), reasoning: { effort: 'low' } }, 'reasoning', "Unsupported parameter: 'reasoning.effort'", 'reasoning.effort'],
        ['messages', { model: unused.pop(), thinking: { type: 'adaptive' } }, 'thinking', 'adaptive thinking is not supported on this model', 'thinking'],
        ['gemini', { model: 'gem', config: { thinkingConfig: { thinkingLevel: 'LOW' } } }, 'thinkingConfig', 'Thinking level is not supported for this model.', 'generationConfig.thinkingConfig'],
    ]) {
        const rule = firstIsLimited((_, sent) => JSON.stringify(sent).includes(`"${field}"`) && refuse(message));
        for (const [key, stream, refusals] of [[KEY, false, 1], [KEY, true, 0], [OTHER_KEY, true, 1]]) {
            const { tries, dropped } = await call(api, { ...body, stream }, rule, key);
            assert.deepEqual([Number(tries), dropped], [MODELS[body.model].length + refusals, loss], message);
        }
    }
});

test('F83_other_hints_stay', async () => {
    const always = () => refuse('`temperature` is deprecated for this model.');
    assert.equal(await story('chat', { model: 'strict', temperature: 0.2 }, always), '400 strict');
    assert.equal(await story('chat', { model: unused.pop(), temperature: 0.2 }, always), '400 a');
    const rule = (_, body) => body.output_config?.effort === 'max' && refuse("This model does not support effort level 'max'.");
    const effort = (level) => call('chat', { model: 'claude', reasoning_effort: level }, rule, THIRD_KEY);
    assert.deepEqual([(await effort('max')).tries, (await effort('max')).tries, (await effort('low')).sent.output_config], ['2', '1', { effort: 'low' }]);
});

test('F83_a_target_rests_for_its_retry_after_but_not_for_all_on_the_word_of_one', async () => {
    for (const headers of [{ 'retry-after': '60' }, { 'retry-after-ms': '60000' }, { 'retry-after': 'Fri, 01 Jan 2100 00:00:00 GMT' }]) {
        const [body, limited] = [{ model: unused.pop() }, firstDoes(acts.status(429, headers))];
        assert.equal(await story('chat', body, limited), '200 a,b');
        assert.equal(await story('chat', body), '200 b');
        assert.equal(await story('chat', body, limited, OTHER_KEY), '200 a,b');
        assert.equal(await story('chat', body, undefined, THIRD_KEY), '200 b');
        assert.equal(await story('chat', body, (name) => name === 'b' && acts.status(503)), '200 b,a');
    }
});

test('F83_a_429_does_not_use_up_a_try', async () => {
    for (const stream of [false, true]) {
        const got = await call('chat', { model: 'pool', stream }, (name) => name !== POOL.at(-1) && acts.status(429));
        assert.deepEqual([got.story, got.tries], [`200 ${POOL}`, '11']);
    }
    assert.equal(await story('chat', { model: 'pool' }, () => acts.status(429)), `429 ${POOL}`);
});

test('F83_a_lack_of_capacity_or_a_retired_model_goes_to_the_next_target', async () => {
    for (const [status, code] of [[413, 'rate_limit_exceeded'], [498, 'capacity_exceeded'], [400, 'model_decommissioned'], [410, 'gone']]) {
        const act = refuse('The call is not served.', { status, code });
        assert.equal(await story('chat', { model: unused.pop() }, firstDoes(act)), '200 a,b');
        assert.equal(await story('chat', { model: 'local' }, () => act), `${status} local`);
    }
});

test('F83_a_model_that_DeepSeek_has_withdrawn_goes_to_the_next_target', async () => {
    assert.equal(await story('chat', { model: unused.pop() }, firstDoes(refuse('Model Not Exist'))), '200 a,b');
});

test('F83_a_full_window_goes_only_to_a_larger_model_of_an_alias', async () => {
    const full = refuse('prompt is too long: 1000001 tokens > 1000000 maximum');
    for (const [api, stream, act] of [['messages', false, full], ['responses', true, acts.error('context_length_exceeded')]]) {
        const got = await call(api, { model: 'auto', stream }, (_, { model }) => model !== 'large' && act);
        assert.deepEqual([got.story, got.sent.model], ['200 a,b', 'large']);
    }
    for (const text of ['Range of input length should be [1, 129024]', 'Your request exceeded model token limit: 262144', 'Prompt exceeds max length']) {
        assert.equal(await story('chat', { model: 'auto' }, (_, { model }) => model !== 'large' && refuse(text)), '200 a,b');
    }
    assert.equal(await story('messages', { model: 'auto' }, () => full), '400 a,b');
    assert.equal(await story('messages', { model: 'small' }, () => full), '400 a');
    await tenant.quiet();
});
