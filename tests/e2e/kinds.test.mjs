// SPDX-License-Identifier: Apache-2.0
// The official SDKs, through the edge, to a mock with the habits of each kind of provider (--strict).
// Edge 1 is told each provider's kind. Edge 2 is not: it must serve whatever the provider serves without it.
import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import OpenAI from 'openai';
import { billLines, costOf, readCalls } from '../chaos/lib/bill.mjs';
import { Cluster } from './lib/cluster.mjs';
import { program, temporary } from './lib/place.mjs';
import { Program } from './lib/process.mjs';
import { environment, programs } from './lib/programs.mjs';
import { Tenant, chat, dollars, edgesReady, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const KEY = environment.HOLDFAST_E2E_PROVIDER_KEY;
const PRICES = [1000, 4000]; // nano-dollars of an input and of an output token
const [BOUND, ROUTE_BOUND, ANSWER] = [20, 30, 120]; // tokens: the client's bound, the route's, an answer without one
const [LONGEST, WINDOW] = [8192, 128_000];
const REASONING = 300; // tokens that xAI spends beside the bound

// ignores: a member that does not bind there. A server of one's own has no longest answer but its window.
const KINDS = {
    openai: { models: ['gpt-4o', 'gpt-5', 'o3'], apis: ['chat', 'responses'] },
    azure: { models: ['gpt-4o', 'gpt-5'], apis: ['chat', 'responses'] },
    anthropic: { models: ['claude-sonnet-4-5'], apis: ['messages', 'chat'] },
    bedrock: { models: ['global.anthropic.claude-sonnet-4-5'], apis: ['messages'] }, // no regional surcharge
    gemini: { models: ['gemini-2.5-flash'] },
    deepseek: { models: ['deepseek-chat'], ignores: 'max_completion_tokens' },
    mistral: { models: ['mistral-large-latest'] },
    xai: { models: ['grok-4'], apis: ['chat', 'responses'] },
    ollama: { models: ['llama3'], ignores: 'max_completion_tokens' },
    vllm: { models: ['phi-4'], window: LONGEST },
    llamacpp: { models: ['tiny'], window: LONGEST },
    openrouter: { models: ['qwen3'], window: LONGEST },
    groq: { models: ['llama-3.3-70b'] },
};
// Providers that blame our account with status 400.
const LOCKED = { anthropic: ['--no-credit'], gemini: ['--api-key', 'another'], xai: ['--api-key', 'another'] };

const messages = [{ role: 'user', content: 'Name a river.' }];
const openai = (url, apiKey) => new OpenAI({ baseURL: `${url}/v1`, apiKey, maxRetries: 0 });
const anthropic = (url, apiKey) => new Anthropic({ baseURL: url, apiKey, authToken: null, maxRetries: 0 });
// bounds: the members that a client may use; null: none. text: of an answer or of an event.
const APIS = {
    chat: {
        bounds: ['max_tokens', null, 'max_completion_tokens'],
        extras: { metadata: { customer_id: 'ada' } },
        create: (url, key, body) => openai(url, key).chat.completions.create({ messages, ...body }),
        text: ({ choices: [choice] }) => (choice?.message ?? choice?.delta)?.content,
    },
    responses: {
        bounds: ['max_output_tokens', null],
        extras: { metadata: { customer_id: 'ada' } },
        create: (url, key, body) => openai(url, key).responses.create({ input: messages, ...body }),
        text: (one) => one.output_text ?? one.delta,
    },
    messages: {
        bounds: ['max_tokens'],
        extras: { metadata: { user_id: 'ada' }, betas: ['claude-code-20250219', 'interleaved-thinking-2025-05-14'] },
        create: (url, key, body) => anthropic(url, key).beta.messages.create({ messages, ...body }),
        text: (one) => (one.content?.[0] ?? one.delta)?.text,
    },
};

const folder = temporary({ after });

async function startMock(name, kind, args) {
    const bill = join(folder, name);
    const { command, args: all, ready } = programs.mock({
        mockArgs: ['--strict', kind, '--bill', bill, '--tokens', ANSWER, '--longest', LONGEST, '--reasoning-tokens', REASONING,
            '--window', KINDS[kind].window ?? WINDOW, ...args].map(String),
    });
    const mock = new Program(program(command), all);
    after(() => mock.end());
    return [name, { kind, bill, url: (await mock.waitLine(ready))[1] }];
}

const mocks = Object.fromEntries(await Promise.all([
    ...Object.keys(KINDS).map((kind) => startMock(kind, kind, ['--api-key', KEY])),
    ...Object.entries(LOCKED).map(([kind, args]) => startMock(`locked-${kind}`, kind, args)),
]));

const routeOf = (name, model, capped) => `${name}-${model}${capped ? '-capped' : ''}`;
const sectionsOf = (name, { kind, url }, told) => `
[provider ${name}]
base_url = ${url}/v1
api_key_env = HOLDFAST_E2E_PROVIDER_KEY
${told ? `kind = ${kind}` : ''}
${KINDS[kind].models.flatMap((model) => [false, true].map((capped) => `
[route ${routeOf(name, model, capped)}]
provider = ${name}
upstream_model = ${model}
price_model = ${model}
${capped ? `max_output = ${ROUTE_BOUND}` : ''}
`)).join('')}`;

const cluster = Cluster.make({ after }, { nodes: 1, edges: 2 });
await cluster.init();
await cluster.startNode(1);
await cluster.leader();
await importPrices(cluster, Object.fromEntries(Object.values(KINDS).flatMap(({ models, window = WINDOW }) => models.map((model) => [model, priced({
    input_cost_per_token: dollars(PRICES[0]), output_cost_per_token: dollars(PRICES[1]), max_input_tokens: window, max_output_tokens: LONGEST,
})]))));

/** Starts an edge that has all the mocks, and makes an org for it. */
async function startEdge(n, told) {
    appendFileSync(join(cluster.dir, `edge-${n}.conf`), Object.entries(mocks).map(([name, mock]) => sectionsOf(name, mock, told)).join(''));
    await cluster.startEdge(n);
    const tenant = await Tenant.create(cluster, `org${n}`, { deposit: '1000' });
    const { api_key: apiKey } = await tenant.key('k');
    await edgesReady(cluster);
    return { url: cluster.edgeUrl(n), apiKey, tenant };
}

/** The calls to one kind: each model, API and way to bound the answer, whole and streamed. */
function callsOf(kind, withExtras) {
    const { models, apis = ['chat'] } = KINDS[kind];
    const ways = (api) => APIS[api].bounds.flatMap((member) => (member ? [{ member }] : [{ capped: true }, {}]));
    return models.flatMap((model) => apis.flatMap((api) => ways(api).flatMap((way) => [false, true].flatMap((stream) => withExtras.map((extras) => ({
        kind, model, api, ...way, body: { stream, ...(way.member && { [way.member]: BOUND }), ...(extras && APIS[api].extras) },
    }))))));
}

/** {hold, words} of an answer, and `error` if the SDK throws one. A word is a token. */
async function ask(url, key, { api, body }, model) {
    const got = { words: 0 };
    try {
        const { data, response } = await APIS[api].create(url, key, { model, ...body }).withResponse();
        got.hold = response.headers.get('x-holdfast-hold');
        for await (const one of body.stream ? data : [data]) {
            got.words += APIS[api].text(one)?.match(/\S+/g)?.length ?? 0;
        }
    } catch (error) {
        got.error = error.message;
    }
    return got;
}

/** Makes a call through the edge, and adds to it what came back and the mock's lines of the bill. */
async function askEdge({ url, apiKey }, call) {
    const { bill } = mocks[call.kind];
    const before = billLines(bill).length;
    Object.assign(call, await ask(url, apiKey, call, routeOf(call.kind, call.model, call.capped)));
    if (call.hold) {
        await until('the line of the bill', () => billLines(bill).length > before);
    }
    call.lines = billLines(bill).slice(before);
}

/** Makes all calls: those of a kind one after another. Then adds what the ledger has of each. */
async function askAll(edge, calls) {
    await Promise.all([...Map.groupBy(calls, ({ kind }) => kind).values()].map(async (own) => {
        for (const call of own) {
            await askEdge(edge, call);
        }
    }));
    await edge.tenant.quiet();
    const holds = await readCalls(cluster, 1, (customer, model, hold) => hold);
    calls.forEach((call) => Object.assign(call, holds.get(call.hold)));
}

/** What is wrong with a call; nothing if it is served, keeps to its bound and is charged as billed. */
function faultOf({ member, capped, error, words, lines, charged, overrun }, { binds = true, held = true } = {}) {
    const expected = member ? BOUND : (capped && ROUTE_BOUND) || ANSWER;
    const billed = lines.reduce((sum, line) => sum + costOf(line, PRICES), 0);
    return (error && `not served: ${error}`)
        || (lines.length !== 1 && `billed ${lines.length} times`)
        || (binds && words !== expected && `${words} tokens, not ${expected}`)
        || (charged !== billed && `charged ${charged}, billed ${billed}`)
        || (held && overrun && 'charged above its hold');
}

async function judge(t, calls, fault) {
    for (const [kind, own] of Map.groupBy(calls, (call) => call.kind)) {
        const named = (call) => `${call.model}${call.capped ? ' with max_output' : ''}, ${call.api} ${JSON.stringify(call.body)}: ${fault(call)}`;
        await t.test(kind, () => assert.deepEqual(own.filter(fault).map(named), []));
    }
}

async function checkLocked(t, { url, apiKey }) {
    for (const kind of Object.keys(LOCKED)) {
        await t.test(`${kind} blames our account`, async () => {
            const path = kind === 'anthropic' ? '/v1/messages' : '/v1/chat/completions';
            const { status, body } = await post(url, apiKey, chat(routeOf(`locked-${kind}`, KINDS[kind].models[0])), { path });
            assert.match(`${status} ${body}`, /^502 .*provider_misconfigured/);
        });
    }
}

test('F29_each_kind_of_provider_is_served_bounded_and_charged_as_billed', async (t) => {
    const edge = await startEdge(1, true);
    const calls = Object.keys(KINDS).flatMap((kind) => callsOf(kind, [true]));
    await askAll(edge, calls);
    await judge(t, calls, faultOf);
    await checkLocked(t, edge);
});

test('F29_without_a_kind_the_edge_serves_what_the_provider_serves', async (t) => {
    const edge = await startEdge(2, false);
    const all = Object.keys(KINDS).flatMap((kind) => callsOf(kind, [false, true]));
    const direct = await Promise.all(all.map((call) => ask(mocks[call.kind].url, KEY, call, call.model)));
    const calls = all.filter((_, i) => !direct[i].error);
    assert.deepEqual([...new Set(calls.map(({ kind }) => kind))], Object.keys(KINDS));
    await askAll(edge, calls);
    await judge(t, calls, (call) => {
        // The edge cannot know in advance that a bound is ignored, or that it leaves out reasoning.
        const ignored = call.member !== undefined && call.member === KINDS[call.kind].ignores;
        if (ignored && call.body.stream && call.words < ANSWER) { // ended at its hold
            return call.words < BOUND && `ended after ${call.words} tokens: ${call.error}`;
        }
        return faultOf(call, { binds: !ignored, held: !ignored && call.kind !== 'xai' });
    });
    await checkLocked(t, edge);
});
