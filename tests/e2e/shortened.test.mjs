// SPDX-License-Identifier: Apache-2.0
// F119: SDKs and frameworks raise an error for an answer that reaches a limit which the edge has chosen,
// and do not repeat the call. tests/cases/shortened.case has the bytes.
import assert from 'node:assert/strict';
import test from 'node:test';
import { inspect } from 'node:util';
import { createOpenAICompatible } from '@ai-sdk/openai-compatible';
import Anthropic from '@anthropic-ai/sdk';
import { GoogleGenAI } from '@google/genai';
import { GoogleGenerativeAI } from '@google/generative-ai';
import OpenAI from 'openai';
import { HALF, MODELS, startAtLimit } from './lib/at-limit.mjs';
import { FRAMEWORKS, vercelConversation } from './lib/frameworks/frameworks.mjs';
import { nanos } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const INCOMPLETE = /The answer is incomplete: it has reached an output limit of \d+ tokens/;
const messages = [{ role: 'user', content: 'Write.' }];
/** Each buys more than 16,384 tokens of its model, and less than four times the longest answer. */
const BUDGETS = { openai: '2', anthropic: '2', gemini: '1', chat: '0.1' };

test('F119 an answer at the edge\'s own limit', async (file) => {
    const { machine, provider, keyWith } = await startAtLimit(file);
    await machine.ctl('budget', 'put', '--budget', 'monthly', '--limit', '1000');
    const { url } = machine.stands;
    const openai = (apiKey) => new OpenAI({ baseURL: `${url}/v1`, apiKey });
    const google = (apiKey) => new GoogleGenAI({ apiKey, httpOptions: { baseUrl: url } }).models;
    const all = async (stream) => Array.fromAsync(await stream);

    /** Runs `call`, which must fail after one billed call. Returns its error. */
    async function failure(name, call) {
        const key = await keyWith(BUDGETS[name]);
        const before = provider.served.length;
        const error = await call(key, MODELS[name]).then((result) => assert.fail(inspect(result)), (thrown) => thrown);
        assert.equal(provider.served.length - before, 1, inspect(error));
        return error;
    }

    await file.test('OpenAI\'s SDK gets the cost and the partial response, and calls lists the charge', async () => {
        const error = await failure('openai', (key, model) => openai(key).chat.completions.create({ model, messages }));
        assert.deepEqual([error.status, error.code], [400, 'output_limit_reached']);
        assert.equal(error.error.partial_response.choices[0].message.content, HALF);
        const call = await until('the call', async () => (await machine.ctl('calls')).calls.find(({ status }) => status === 400));
        assert.ok(call.cost_nanos > 0);
        assert.equal(Number(call.cost_nanos), nanos(error.headers.get('x-holdfast-request-cost')));
    });

    await file.test('OpenAI\'s SDK reads the text and the usage of a stream before its error', async () => {
        const chunks = [];
        const error = await failure('openai', async (key, model) => {
            for await (const chunk of await openai(key).chat.completions.create({ model, messages, stream: true, stream_options: { include_usage: true } })) {
                chunks.push(chunk);
            }
        });
        assert.equal(error.code, 'output_limit_reached');
        assert.equal(chunks.map(({ choices }) => choices[0]?.delta.content ?? '').join(''), HALF);
        assert.deepEqual(chunks.filter(({ choices }) => choices[0]?.finish_reason), []);
        assert.equal(chunks.at(-1).usage.completion_tokens, provider.served.at(-1).reply.tokens);
    });

    const SDKS = [
        ['chat', ['anthropic'], (key, model, stream) => openai(key).chat.completions.create({ model, messages, stream })],
        ['responses', ['openai', 'anthropic', 'chat'], (key, model, stream) => openai(key).responses.create({ model, input: 'Write.', stream })],
        ['messages', ['anthropic', 'chat'], (apiKey, model, stream) => new Anthropic({ baseURL: url, apiKey, timeout: 60_000 })
            .messages.create({ model, messages, stream, max_tokens: 128_000 })],
        ['generateContent', ['gemini'], (key, model, stream) => google(key)[stream ? 'generateContentStream' : 'generateContent']({ model, contents: 'Write.' })],
    ];
    for (const streams of [false, true]) {
        const form = streams ? 'a stream' : 'a non-streaming call';
        for (const [api, names, call] of SDKS) {
            for (const name of names) {
                await file.test(`the SDK of ${api} raises an error for ${form} to ${name}`, async () => {
                    const error = await failure(name, (key, model) => all(call(key, model, streams)));
                    assert.match(error.message, streams && api === 'messages' ? /incomplete|too little/ : INCOMPLETE);
                });
            }
        }
    }

    await file.test('Google\'s first SDK raises an error for the last chunk of a stream, and for its whole text', async () => {
        const error = await failure('gemini', async (key, model) => {
            const client = new GoogleGenerativeAI(key).getGenerativeModel({ model }, { baseUrl: url });
            const { stream, response } = await client.generateContentStream('Write.');
            const chunks = await all(stream);
            assert.throws(() => chunks.at(-1).text(), INCOMPLETE);
            return (await response).text();
        });
        assert.match(error.message, /^\[GoogleGenerativeAI Error]/);
        assert.match(error.message, INCOMPLETE);
    });

    const compatible = (base, apiKey, model) => createOpenAICompatible({ name: 'edge', baseURL: `${base}/v1`, apiKey })(model);
    const frameworks = [...FRAMEWORKS, { name: 'vercel', converse: vercelConversation, clients: { chat: compatible } }];
    for (const { name: framework, clients, converse } of frameworks) {
        // Anthropic's clients always set a limit, and the edge keeps a low one.
        for (const [name, client] of Object.entries(clients).filter(([each]) => each !== 'anthropic')) {
            for (const streams of [false, true]) {
                await file.test(`${framework} raises an error for ${streams ? 'a stream' : 'a non-streaming call'} to ${name}`, async () => {
                    const error = await failure(name, (key, model) => converse(client(url, key, model), { streams })('Write.'));
                    assert.match(inspect(error), INCOMPLETE);
                });
            }
        }
    }
});
