// SPDX-License-Identifier: Apache-2.0
// The new messages of a later turn hold a token for each byte that the provider gets, in every API and direction.
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { PRICE, startScripted } from './lib/scripted.mjs';
import { Tenant, dollars, post } from './lib/tenant.mjs';

const OLD = 'word '.repeat(20_000), OLD_TOKENS = 20_000;
const APIS = ['chat', 'messages', 'responses'];

/** The provider bills a token for each byte of a conversation and its tools, except for the text OLD. */
function inputOf({ messages, input, contents, tools }) {
    return JSON.stringify([messages ?? input ?? contents, tools]).replace(OLD, 'x'.repeat(OLD_TOKENS)).length;
}

let bill = 0;
/** The provider awaits this before each answer. */
let onCall = () => {};
const routes = [...APIS, 'gemini'].map((api) => `
[provider ${api}]\nbase_url = $URL\ndialects = ${api}\ntranslate = true\n${api === 'gemini' ? 'kind = gemini\ncount_input = no' : ''}
[route ${api}]\nprovider = ${api}\nprice_model = big`);
const cluster = await startScripted({ after }, async (body) => {
    await onCall();
    const tokens = inputOf(body);
    bill += tokens * PRICE.input + PRICE.output;
    if (body.contents) {
        return { candidates: [], usageMetadata: { promptTokenCount: tokens, candidatesTokenCount: 1 } };
    }
    return { choices: [{ message: { content: 'a' } }], content: [], output: [], usage: { input_tokens: tokens, output_tokens: 1 } };
}, ['hold_wait_ms = 0'], [], '', routes.join('\n'));
const tenant = await Tenant.create(cluster, 'acme', { deposit: '100' });

const user = (content) => ({ role: 'user', content });
const many = (n, item) => Array(n).fill(item);

// `call` is a tool's call with these arguments, and its result. `parts` has many small parts.
const CLIENTS = {
    chat: {
        path: () => '/v1/chat/completions',
        body: (model, messages) => ({ model, max_tokens: 16, messages }),
        call: (input, content) => [
            { role: 'assistant', tool_calls: [{ id: 'c', type: 'function', function: { name: 'f', arguments: input } }] },
            { role: 'tool', tool_call_id: 'c', content }],
        parts: [{ role: 'assistant', tool_calls: many(500, {}) }, user('a')],
    },
    messages: {
        path: () => '/v1/messages',
        body: (model, messages) => ({ model, max_tokens: 16, messages }),
        call: (input, content) => [
            { role: 'assistant', content: [{ type: 'tool_use', id: 'c', name: 'f', input }] },
            user([{ type: 'tool_result', tool_use_id: 'c', content }])],
        parts: [{ role: 'assistant', content: many(500, { type: 'tool_use', name: 'f' }) }, user('a')],
    },
    responses: {
        path: () => '/v1/responses',
        body: (model, input) => ({ model, max_output_tokens: 16, store: false, input }),
        call: (input, output) => [
            { type: 'custom_tool_call', call_id: 'c', name: 'f', input: JSON.stringify(input) },
            { type: 'custom_tool_call_output', call_id: 'c', output }],
        parts: [{ type: 'additional_tools', tools: Array.from({ length: 100 }, (_, i) => ({ type: 'custom', name: `f${i}` })) }, user('a')],
    },
    gemini: {
        path: (model) => `/v1beta/models/${model}:generateContent`,
        body: (_, [first, ...rest]) => ({ generationConfig: { maxOutputTokens: 16 }, contents: [{ parts: [{ text: first.content }] }, ...rest] }),
        call: (args, text) => [
            { role: 'model', parts: [{ functionCall: { name: 'f', args } }] },
            { role: 'user', parts: [{ functionResponse: { name: 'f', response: { text } } }] }],
        parts: [{ role: 'user', parts: many(500, { text: '' }) }],
    },
};

/** Returns a function that sends a conversation which begins with `first`. */
const sender = (api, model, first, more) => (key, turns = []) =>
    post(cluster.edgeUrl(1), key, { ...CLIENTS[api].body(model, [user(first), ...turns]), ...more }, { path: CLIENTS[api].path(model) });

/** Bills the first message, and returns a function that finds the held and the billed tokens of a later turn. */
async function afterFirstTurn(label, send) {
    const { key, api_key: apiKey } = await tenant.key(label);
    assert.equal((await send(apiKey)).status, 200);
    await tenant.budget('key', key, '0.000001'); // Nothing fits this budget, so a refusal shows the hold.
    return async (turns) => {
        const refusal = await send(apiKey, turns);
        assert.equal(refusal.status, 402, refusal.body);
        bill = 0;
        assert.equal((await send(unlimited, turns)).status, 200);
        return { held: /"needed":"?(\d+\.\d+)/.exec(refusal.body)[1] * 1e9 / PRICE.input, billed: bill / PRICE.input };
    };
}
const unlimited = (await tenant.key('unlimited')).api_key;

const SOURCE = 'static int count(const struct list *list)\n{\n    puts("counting");\n    return list->n;\n}\n'.repeat(50);
for (const [api, upstream] of [...APIS.flatMap((one) => APIS.map((other) => [one, other])), ['gemini', 'gemini']]) {
    test(`F1_a_later_turn_holds_each_new_byte_from_${api}_to_${upstream}`, async () => {
        const { call, parts } = CLIENTS[api];
        const turn = await afterFirstTurn(`${api}-${upstream}`, sender(api, upstream, OLD));
        for (const [what, turns] of Object.entries({
            brackets: call({ a: many(5000, []) }, 'ok'),
            'empty strings': call({ a: many(5000, '') }, 'ok'),
            quotes: call({ a: '"\\'.repeat(2500) }, 'ok'),
            'control characters': call({ a: '\x01'.repeat(2500) }, '\x02\n'.repeat(1000)),
            parts,
        })) {
            const { held, billed } = await turn(turns);
            assert.ok(held >= billed, `${what}: ${held} tokens are held for ${billed}`);
        }
        // An ordinary turn holds the earlier bill, its own text, and little more.
        const { held, billed } = await turn(call({ path: 'list.c' }, SOURCE));
        assert.ok(held >= billed && held < OLD_TOKENS + 1.1 * SOURCE.length + 600, `${held} tokens are held for ${billed}`);
    });
}

test('F1_a_later_turn_holds_the_deferred_tools_that_its_translation_offers', async () => {
    const tools = [{ type: 'function', name: 'f', description: 'd'.repeat(20_000), defer_loading: true }];
    const turn = await afterFirstTurn('deferred', sender('responses', 'chat', 'hi', { tools }));
    const { held, billed } = await turn([{ type: 'tool_search_call', execution: 'server' }, user('a')]);
    assert.ok(billed > 20_000 && held >= billed, `${held} tokens are held for ${billed}`);
});

// Each call is billed $0.15, so some fit.
for (const [who, limit] of [['a_key', 1e9], ['a_child_key', 0.25e9]]) {
    test(`F1_twenty_calls_full_of_brackets_pass_no_budget_of_${who}`, async () => {
        const send = sender('messages', 'messages', 'hi');
        let { key, api_key: apiKey } = await tenant.key(who);
        await tenant.budget('key', key, '1');
        if (who === 'a_child_key') {
            apiKey = JSON.parse((await post(cluster.edgeUrl(1), apiKey, { budget: dollars(limit) }, { path: '/v1/keys' })).body).api_key;
        }
        bill = 0;
        assert.equal((await send(apiKey)).status, 200);
        const turns = CLIENTS.messages.call({ a: many(10_000, []) }, 'ok');
        // A bill would teach the edge. So none comes before each call is refused or at the provider.
        const { promise: decided, resolve } = Promise.withResolvers();
        let open = 20;
        onCall = () => {
            if (--open === 0) {
                resolve();
            }
            return decided;
        };
        const answers = await Promise.all(Array.from({ length: 20 }, () => send(apiKey, turns).finally(onCall)));
        assert.ok(bill <= limit, `the bill is $${dollars(bill)}`);
        assert.deepEqual(new Set(answers.map(({ status }) => status)), new Set([200, 402]));
    });
}
