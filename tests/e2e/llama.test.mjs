// SPDX-License-Identifier: Apache-2.0
// The main job with a real provider: the official SDKs, an edge, nginx and llama.cpp, or Ollama. The
// model never stops by itself, so only a bound ends an answer.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import OpenAI from 'openai';
import { LlamaSite, MODELS, costOf, skipWithoutLlama } from './lib/llama.mjs';
import { skipWithoutOllama, startOllama } from './lib/ollama.mjs';
import { environment } from './lib/programs.mjs';
import { WORDS } from './lib/reciter.mjs';
import { FREE_PORTS, Machine } from './lib/set-up.mjs';
import { SOURCE, chat, dollars, nanos, post } from './lib/tenant.mjs';
import { until, within } from './lib/wait.mjs';

const CONTEXT = 1024;
const MAX_OUTPUT = 40;
const BOUND = 17;
const NOBODY = 'http://127.0.0.1:9';

const sum = (amounts) => amounts.reduce((a, b) => a + b, 0);
const recited = (count) => Array.from({ length: count }, (_, n) => ` ${WORDS[n % WORDS.length]}`).join('');
const asked = (prompt) => [{ role: 'user', content: prompt }];

// send(clients, {model, stream}, prompt, bound); whole and piece give the text of an answer and of an event.
const APIS = {
    chat: {
        send: ({ openai }, call, prompt, bound) => openai.chat.completions.create({ ...call, messages: asked(prompt), max_completion_tokens: bound }),
        whole: (answer) => answer.choices[0].message.content,
        piece: (event) => event.choices[0]?.delta.content,
    },
    completions: {
        send: ({ openai }, call, prompt, bound) => openai.completions.create({ ...call, prompt, max_tokens: bound }),
        whole: (answer) => answer.choices[0].text,
        piece: (event) => event.choices[0]?.text,
    },
    messages: {
        send: ({ anthropic }, call, prompt, bound) => anthropic.messages.create({ ...call, messages: asked(prompt), max_tokens: bound }),
        whole: (answer) => answer.content[0].text,
        piece: (event) => event.delta?.text,
    },
    responses: {
        send: ({ openai }, call, prompt, bound) => openai.responses.create({ ...call, input: prompt, max_output_tokens: bound }),
        whole: (answer) => answer.output_text,
        piece: (event) => event.delta,
    },
};

/** The text of an answer. The client leaves a stream once it has `enough` characters. */
async function ask(clients, { api, model, stream, prompt, bound, enough = Infinity }) {
    const answer = await api.send(clients, { model, stream }, prompt, bound);
    if (!stream) {
        return api.whole(answer);
    }
    let text = '';
    for await (const event of answer) {
        text += api.piece(event) ?? '';
        if (text.length >= enough) {
            break;
        }
    }
    return text;
}

async function clientsOf({ cluster, acme }, label) {
    const { key, api_key: apiKey } = await acme.key(label);
    const options = { maxRetries: 0, timeout: 60_000 };
    return { key, apiKey, openai: cluster.openai(1, apiKey, options), anthropic: new Anthropic({ baseURL: cluster.edgeUrl(1), apiKey, ...options }) };
}

const ways = Object.values(APIS).flatMap((api) => [false, true].map((stream) => ({ api, stream })));

async function chargesAreExact(site, model) {
    const clients = await clientsOf(site, model);
    const outputs = [];
    for (const [n, way] of ways.entries()) {
        // The second call finds most of its prompt in the server's cache.
        for (const bound of [BOUND, undefined]) {
            const prompt = `${`${model} ${n} `.repeat(20)}${bound}`;
            outputs.push(bound ?? MAX_OUTPUT);
            assert.equal(await ask(clients, { ...way, model, prompt, bound }), recited(outputs.at(-1)));
        }
    }
    const calls = await site.newExactCalls();
    assert.deepEqual(calls.map((call) => call.output), outputs);
    assert.deepEqual(calls.map((call) => call.cached > call.fresh), outputs.map((output) => output === MAX_OUTPUT));
    assert.deepEqual(new Set(site.fronts[model].calls().map((call) => call.http)), new Set([MODELS[model]]));
}

async function theCeilingHolds(t, site) {
    const limit = '0.02';
    const clients = await clientsOf(site, 'limited');
    const budget = await site.acme.budget('key', clients.key, limit);
    const models = Object.keys(MODELS);
    const refused = new Set();
    let served = 0;
    for (let round = 0; refused.size < ways.length; round++) {
        assert.ok(round < 20, 'the budget refuses nothing');
        for (const way of ways) {
            await ask(clients, { ...way, model: models[round % models.length], prompt: `call ${served}` }).then(() => served++, (error) => {
                assert.equal(error.status, 402, error.message);
                refused.add(way);
            });
        }
    }
    const calls = await site.newExactCalls();
    const bill = sum(calls.map(costOf));
    t.diagnostic(`${served} calls for $${dollars(bill)} under a budget of $${limit}`);
    assert.equal(calls.length, served);
    assert.ok(bill <= nanos(limit) && bill > 0.9 * nanos(limit));
    assert.equal((await site.acme.counter(budget)).spent_nanos, bill);
}

// llama.cpp obeys n_predict before max_completion_tokens, and that before the member of the API.
// The edge may refuse such a call, take the member out, or hold for it.
async function nothingLiftsTheBound(site) {
    const { apiKey } = await clientsOf(site, 'lifting');
    const bodies = {
        '/v1/chat/completions': { messages: asked('hi'), max_tokens: BOUND },
        '/v1/completions': { prompt: 'hi', max_tokens: BOUND },
        '/v1/messages': { messages: asked('hi'), max_tokens: BOUND },
        '/v1/responses': { input: 'hi', max_output_tokens: BOUND },
    };
    for (const [path, body] of Object.entries(bodies)) {
        for (const name of ['n_predict', 'max_completion_tokens']) {
            const answer = await post(site.cluster.edgeUrl(1), apiKey, { model: 'llama-http1', ...body, [name]: 500 }, { path });
            const calls = await site.newExactCalls();
            assert.deepEqual([answer.status, calls.length], calls.length === 0 ? [400, 0] : [200, 1]);
        }
    }
}

async function theContextIsTheServersLimit(site) {
    const clients = await clientsOf(site, 'wordy');
    for (const way of ways) {
        await assert.rejects(ask(clients, { ...way, model: 'llama-http1', prompt: 'x'.repeat(CONTEXT), bound: BOUND }),
            { status: 400, message: /exceeds the available context size/ });
    }
    assert.deepEqual(await site.newCalls(), []);
    await ask(clients, { api: APIS.chat, model: 'llama-http1', stream: false, prompt: 'hi', bound: 2 * CONTEXT });
    assert.deepEqual((await site.newExactCalls()).map((call) => call.tokens), [CONTEXT]);
}

// The server would need minutes to reach the bound. How far it gets depends on the machine's load.
async function aClientLeaves(t, model) {
    const site = await LlamaSite.start(t, { context: 131072, maxOutput: 100000 });
    const clients = await clientsOf(site, 'leaving');
    for (const [name, api] of Object.entries(APIS)) {
        // The same prompt before tells its size, which the log of a cancelled call lacks.
        const call = { api, model, stream: true, prompt: `${name} `.repeat(200) };
        await ask(clients, { ...call, bound: BOUND });
        const [first] = await site.newExactCalls();
        const input = { fresh: 1, cached: first.tokens - BOUND - 1 };
        await ask(clients, { ...call, bound: 100000, enough: recited(5).length });
        const [left] = await site.newCalls();
        const output = left.tokens - input.fresh - input.cached;
        t.diagnostic(`${name}: ${output} tokens were made; bill $${dollars(costOf({ ...input, output }))}, charged $${dollars(left.charged)}`);
        assert.deepEqual([left.output, left.source], [undefined, SOURCE.estimate], 'the call was not cancelled');
        assert.ok(left.charged >= costOf({ ...input, output: 5 }) && left.charged <= left.held, JSON.stringify(left));
    }
}

test('llama_cpp_behind_nginx', { skip: skipWithoutLlama }, async (t) => {
    const site = await LlamaSite.start(t, { context: CONTEXT, maxOutput: MAX_OUTPUT });
    for (const model of Object.keys(MODELS)) {
        await t.test(`F27_F61_each_charge_is_the_servers_report_${model}`, () => chargesAreExact(site, model));
    }
    await t.test('setup recognises llama.cpp', async (sub) => {
        const m = new Machine(sub, NOBODY, {});
        writeFileSync(join(m.home, 'key'), environment.HOLDFAST_E2E_PROVIDER_KEY);
        await m.setup(...FREE_PORTS, '--local-url', site.server.url, '--local-key-file', 'key');
        assert.match(readFileSync(m.file('edge.conf'), 'utf8'), /^kind = llamacpp$/m);
    });
    await t.test('F3_calls_end_at_the_ceiling', (sub) => theCeilingHolds(sub, site));
    await t.test('F64_no_other_member_lifts_the_bound', () => nothingLiftsTheBound(site));
    await t.test('F27_a_prompt_or_a_bound_above_the_context', () => theContextIsTheServersLimit(site));
});

test('F27_a_rerank_is_charged_the_tokens_that_llama_cpp_reports', { skip: skipWithoutLlama }, async (t) => {
    const site = await LlamaSite.start(t, { context: CONTEXT, maxOutput: MAX_OUTPUT, flags: ['--rerank'] });
    const call = { model: 'llama-http1', query: 'q'.repeat(100), documents: ['first', 'second', 'third'] };
    const answer = await post(site.cluster.edgeUrl(1), (await site.acme.key('k')).api_key, call, { path: '/v2/rerank' });
    const { results, usage } = JSON.parse(answer.body);
    assert.ok(results.length === 3 && usage.total_tokens > 300, answer.body);
    assert.equal(nanos(answer.headers['x-holdfast-request-cost']), costOf({ fresh: usage.total_tokens, cached: 0, output: 0 }));
});

for (const model of Object.keys(MODELS)) {
    test(`F28_the_server_stops_when_a_client_leaves_${model}`, { skip: skipWithoutLlama }, (t) => aClientLeaves(t, model));
}

// ---- Ollama ----

const OLLAMA_PRICE = { input: 200, output: 600 }; // nano-dollars a token
const LOCAL_PRICE = ['--local-price', '0.20,0.60'];
// `adds`: the server is added after setup. `prices`: setup prices its models.
// `pricesLater`: that price also covers the models that are pulled later.
const WAYS_IN = {
    'setup --local-url': { flags: (url) => ['--local-url', url, ...LOCAL_PRICE], prices: true, pricesLater: true },
    'setup --provider ollama': { flags: (url) => ['--provider', 'ollama', '--base-url', url, ...LOCAL_PRICE], prices: true },
    'setup --provider other': { flags: (url) => ['--provider', 'other', '--base-url', url] },
    'provider add': { flags: () => ['--provider', 'none'], adds: true },
};

async function install(t, url, { flags, adds, prices }) {
    const m = new Machine(t, NOBODY, {});
    await m.setup(...FREE_PORTS, ...flags(url));
    await m.run();
    if (!prices) {
        await m.ctl('price', 'set', 'reciter:latest', '--input', '0.20', '--output', '0.60');
    }
    if (adds) {
        await m.ctl('provider', 'add', 'gpu', '--base-url', url);
    }
    const options = { apiKey: m.key, maxRetries: 0, timeout: 60_000 };
    const clients = { openai: new OpenAI({ baseURL: m.stands.base_url, ...options }), anthropic: new Anthropic({ baseURL: m.stands.url, ...options }) };
    return { m, clients };
}

async function eachApiObeysTheLimit(clients) {
    for (const model of ['reciter', 'reciter:latest']) {
        for (const way of ways) {
            assert.equal(await ask(clients, { ...way, model, prompt: 'hi', bound: BOUND }), recited(BOUND));
        }
    }
}

async function aStrictBudgetHolds(m) {
    const limit = '0.0002';
    await m.ctl('org', 'set', '--ceiling', 'strict', '--provisional-prices', 'no');
    m.key = (await m.ctl('key', 'create', '--label', 'limited', '--budget', limit)).api_key;
    const call = () => m.call('reciter', { max_tokens: undefined, max_completion_tokens: BOUND });
    let bill = 0;
    let answer = await call();
    while (answer.status === 200) {
        const { usage } = await answer.json();
        const cost = usage.prompt_tokens * OLLAMA_PRICE.input + usage.completion_tokens * OLLAMA_PRICE.output;
        assert.deepEqual([usage.completion_tokens, nanos(answer.headers.get('x-holdfast-request-cost'))], [BOUND, cost]);
        bill += cost;
        assert.ok(bill <= nanos(limit));
        answer = await call();
    }
    assert.ok(answer.status === 402 && bill > 0, await answer.text());
}

// The server would need minutes to reach the limit, and runs no other call until then.
async function aCancelledCallFreesTheServer(clients, url) {
    const leave = new AbortController();
    const long = clients.openai.chat.completions.create(chat('reciter', { max_tokens: 1_000_000 }), { signal: leave.signal });
    const isBusy = () => fetch(`${url}/chat/completions`, {
        method: 'POST', body: JSON.stringify(chat('reciter', { max_tokens: 1 })), signal: AbortSignal.timeout(500),
    }).then(() => false, () => true);
    await until('Ollama to be busy', isBusy);
    leave.abort();
    await assert.rejects(long, OpenAI.APIUserAbortError);
    assert.equal(await within('the next call', ask(clients, { api: APIS.chat, model: 'reciter', prompt: 'hi', bound: BOUND })), recited(BOUND));
}

test('Ollama on a random port', { skip: skipWithoutOllama }, async (t) => {
    const ollama = await startOllama(t, ['reciter', 'nomic-embed-text', 'team/reciter:1b']);
    for (const [n, [name, wayIn]] of Object.entries(WAYS_IN).entries()) {
        await t.test(name, async (sub) => {
            const { m, clients } = await install(sub, ollama.url, wayIn);
            await sub.test('each API obeys the output limit, with and without :latest', () => eachApiObeysTheLimit(clients));
            await sub.test('the first listed model is not the one for embeddings', async () => {
                assert.match((await clients.openai.models.list()).data[0].id, /^reciter/);
            });
            await sub.test('a cancelled call frees the server', () => aCancelledCallFreesTheServer(clients, ollama.url));
            if (wayIn.pricesLater) {
                await sub.test('a model that is pulled later is served', async () => {
                    await ollama.create(`shy${n}`);
                    assert.equal(await ask(clients, { api: APIS.chat, model: `shy${n}`, prompt: 'hi', bound: BOUND }), recited(BOUND));
                });
            }
            await sub.test('calls pay the reported usage, and end at a strict budget', () => aStrictBudgetHolds(m));
        });
    }
});
