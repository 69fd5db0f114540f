// SPDX-License-Identifier: Apache-2.0
// F89: the official SDKs, unmodified, reach a model in each of the three APIs. The providers refuse
// what the real ones refuse. Details of single calls: tests/cases/directions.case.
import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { createOpenAI } from '@ai-sdk/openai';
import Anthropic from '@anthropic-ai/sdk';
import { generateText } from 'ai';
import Ajv from 'ajv';
import OpenAI from 'openai';
import { SEALS, refusalOf } from './lib/api-rules.mjs';
import { Cluster } from './lib/cluster.mjs';
import { startProvider } from './lib/scripted-apis.mjs';
import { Tenant, importPrices, nanos, priced } from './lib/tenant.mjs';

const APIS = ['chat', 'messages', 'responses'];
const PORTS = ['Oban', 'Mull'];
const ANSWER = '{"leaves": "at six"}';
const PROMPT = { input: 30, cached: 400 };
const COST_NANOS = 30 * 2000 + 400 * 200 + 20 * 10_000;
const PNG = 'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==';
const PDF = 'JVBERi0xLjQK';
const object = (name) => ({ type: 'object', properties: { [name]: { type: 'string' } }, required: [name], additionalProperties: false });
const [ARGUMENTS, FORMAT] = [object('port'), object('leaves')];
const [SYSTEM, QUESTION] = ['Be brief.', 'When does the ferry leave?'];
const IMAGE_URL = `data:image/png;base64,${PNG}`;
const FILE = { filename: 'plan.pdf', file_data: `data:application/pdf;base64,${PDF}` };

/** The model reasons in each turn. It calls the tool for each port, and then answers. */
const provider = await startProvider({ after }, (request) => {
    const turn = request.body.tools ? PORTS.filter((port) => request.text.includes(`Nothing at ${port}`)).length : PORTS.length;
    const said = turn < PORTS.length ? { call: { id: `call_ferry_${turn}`, name: 'timetable', input: { port: PORTS[turn] } } } : { text: ANSWER };
    return refusalOf(request) ?? { ...said, signature: SEALS[request.api]?.(turn), prompt: PROMPT, tokens: 20 };
});

const cluster = Cluster.make({ after }, { nodes: 1, edges: 1 });
await cluster.init();
const route = (model, keys) => `[provider ${model}]\nbase_url = ${provider.url}/v1\n${keys}\n[route ${model}]\nprovider = ${model}\nprice_model = m\n`;
appendFileSync(join(cluster.dir, 'edge-1.conf'),
    `\n${APIS.map((api) => route(api, `dialects = ${api}`)).join('')}${route('gpt-6-astra', 'kind = openai\ncount_input = no')}`);
await cluster.startAll();
await importPrices(cluster, {
    m: priced({ input_cost_per_token: '2e-6', cache_read_input_token_cost: '2e-7', output_cost_per_token: '1e-5', max_input_tokens: 100000 }),
});
const tenant = await Tenant.create(cluster, 'acme', { deposit: '10' });
const { api_key: apiKey } = await tenant.key('main');
const settings = { baseURL: `${cluster.edgeUrl(1)}/v1`, apiKey, maxRetries: 0 };
const openai = new OpenAI(settings);
const anthropic = new Anthropic({ ...settings, baseURL: cluster.edgeUrl(1) });

/** For each API: the first turns, a call that returns {said, call, text}, and a tool's result. */
const CLIENTS = {
    chat: {
        start: [{ role: 'system', content: SYSTEM }, {
            role: 'user', content: [{ type: 'text', text: QUESTION }, { type: 'image_url', image_url: { url: IMAGE_URL } }, { type: 'file', file: FILE }],
        }],
        async ask(model, messages, stream) {
            const body = {
                model, messages, tools: [{ type: 'function', function: { name: 'timetable', parameters: ARGUMENTS } }],
                response_format: { type: 'json_schema', json_schema: { name: 'ferry', schema: FORMAT } },
            };
            const { completions } = openai.chat;
            const { choices: [{ message }] } = await (stream ? completions.stream(body).finalChatCompletion() : completions.create(body));
            const call = message.tool_calls?.[0];
            return { said: [message], call: call && { id: call.id, ...JSON.parse(call.function.arguments) }, text: message.content };
        },
        result: (id, content) => ({ role: 'tool', tool_call_id: id, content }),
    },
    messages: {
        start: [{
            role: 'user',
            content: [{ type: 'text', text: QUESTION }, { type: 'image', source: { type: 'base64', media_type: 'image/png', data: PNG } },
                { type: 'document', source: { type: 'base64', media_type: 'application/pdf', data: PDF } }],
        }],
        async ask(model, messages, stream) {
            const body = {
                model, messages, system: SYSTEM, max_tokens: 500, tools: [{ name: 'timetable', input_schema: ARGUMENTS }],
                output_config: { format: { type: 'json_schema', schema: FORMAT } },
            };
            const { content } = await (stream ? anthropic.messages.stream(body).finalMessage() : anthropic.messages.create(body));
            const last = content.at(-1);
            return { said: [{ role: 'assistant', content }], call: last.input && { id: last.id, ...last.input }, text: last.text };
        },
        result: (id, content) => ({ role: 'user', content: [{ type: 'tool_result', tool_use_id: id, content }] }),
    },
    responses: {
        start: [{ role: 'user', content: [{ type: 'input_text', text: QUESTION }, { type: 'input_image', image_url: IMAGE_URL, detail: 'low' }, { type: 'input_file', ...FILE }] }],
        async ask(model, input, stream) {
            const body = {
                model, input, instructions: SYSTEM, store: false, tools: [{ type: 'function', name: 'timetable', parameters: ARGUMENTS, strict: false }],
                text: { format: { type: 'json_schema', name: 'ferry', schema: FORMAT } },
            };
            const { output } = await (stream ? openai.responses.stream(body).finalResponse() : openai.responses.create(body));
            const last = output.at(-1);
            return { said: output, call: last.call_id && { id: last.call_id, ...JSON.parse(last.arguments) }, text: last.content?.[0].text };
        },
        result: (id, output) => ({ type: 'function_call_output', call_id: id, output }),
    },
};

async function runLoop(client, model, stream) {
    const turns = [...client.start];
    for (const port of PORTS) {
        const { said, call } = await client.ask(model, turns, stream);
        assert.equal(call.port, port);
        turns.push(...said, client.result(call.id, `Nothing at ${port}.`));
    }
    assert.equal((await client.ask(model, turns, stream)).text, ANSWER);
}

const WAYS = [
    ...APIS.flatMap((from) => APIS.map((to) => [from, to, to])),
    ['chat', 'responses', 'gpt-6-astra'], // It speaks both APIs, but takes tools only in responses.
    ['messages', 'responses', 'gpt-6-astra'],
];
for (const [from, to, model] of WAYS) {
    for (const stream of [false, true]) {
        test(`F89_${from}_reach_${model}_${stream ? 'streamed' : 'whole'}`, async () => {
            const before = provider.served.length;
            await runLoop(CLIENTS[from], model, stream);
            const served = provider.served.slice(before);
            assert.deepEqual(served.map(({ api, body }) => [api, Boolean(body.stream)]), Array(3).fill([to, stream]));
            const { text, body } = served.at(-1);
            const seals = to === 'chat' ? [] : PORTS.map((_, turn) => `"${SEALS[to](turn)}"`);
            const kept = [SYSTEM, QUESTION, PNG, PDF, JSON.stringify(ARGUMENTS), JSON.stringify(FORMAT), ...seals];
            assert.deepEqual(kept.filter((part) => !text.includes(part)), [], 'what the model has not got');
            assert.equal(body.store, to === 'responses' ? false : undefined);
            assert.equal(text.split('cache_control').length - 1, from === 'responses' && to === 'messages' ? 4 : 0);
            assert.equal((await tenant.quiet()).balance_nanos, nanos('10') - provider.served.length * COST_NANOS, 'the charge is the bill');
        });
    }
}

const LINK = 'http://127.0.0.1:9/plan';
const NOTES = '# Fähren, north pier';
const urlOf = ({ url, type, data }) => url ?? `data:${type};base64,${data}`;
const sourceOf = ({ url, type, data }) => (url ? { type: 'url', url } : { type: 'base64', media_type: type, data });

/** For each API: its parts for an image, a file and a file of text. */
const PARTS = {
    chat: {
        image: (file) => ({ type: 'image_url', image_url: { url: urlOf(file) } }),
        file: (file) => ({ type: 'file', file: { file_data: urlOf(file) } }),
        text: () => `<file>\n${NOTES}\n</file>`,
    },
    messages: {
        image: (file) => ({ type: 'image', source: sourceOf(file) }),
        file: (file) => ({ type: 'document', source: sourceOf(file) }),
        text: () => ({ type: 'document', source: { type: 'text', media_type: 'text/plain', data: NOTES } }),
    },
    responses: {
        image: (file) => ({ type: 'input_image', image_url: urlOf(file), detail: 'auto' }),
        file: (file) => ({ type: 'input_file', [file.url ? 'file_url' : 'file_data']: urlOf(file) }),
        text: () => ({ type: 'input_text', text: PARTS.chat.text() }),
    },
};

/** Each row has a file, the parts in which a client attaches it, and the part that the provider must get. */
const ATTACHED = [
    [{ type: 'image/png', data: PNG }, ['image', 'file'], 'image'],
    [{ type: 'application/pdf', data: PDF }, ['image', 'file'], 'file'],
    ...['text/markdown', 'text/html', 'text/x-python', 'text/csv', 'application/json']
        .map((type) => [{ type, data: Buffer.from(NOTES).toString('base64') }, ['file'], 'text']),
    [{ url: LINK }, ['image'], 'image'],
    [{ url: LINK }, ['file'], 'file'],
];

/** Returns the first part of the user's message in the last call, without the edge's file name and cache mark. */
function lastAttached() {
    const body = JSON.parse(provider.served.at(-1).text, (name, value) => (['filename', 'cache_control'].includes(name) ? undefined : value));
    const { content } = (body.messages ?? body.input).at(-1);
    return Array.isArray(content) ? content[0] : content;
}

for (const from of APIS) {
    for (const to of APIS.filter((api) => api !== from)) {
        test(`F89_the_sdk_of_${from}_attaches_each_kind_of_file_for_${to}`, async () => {
            for (const [file, parts, expected] of ATTACHED) {
                for (const part of parts) {
                    const asked = CLIENTS[from].ask(to, [{ role: 'user', content: [PARTS[from][part](file)] }], false);
                    if (to === 'chat' && part === 'file' && file.url) {
                        await assert.rejects(asked, /takes no file by its URL/);
                    } else {
                        assert.equal((await asked).call.port, PORTS[0]);
                        assert.deepEqual(lastAttached(), PARTS[to][expected](file));
                    }
                }
            }
            assert.equal((await tenant.quiet()).balance_nanos, nanos('10') - provider.served.length * COST_NANOS, 'the charge is the bill');
        });
    }
}

test('F89_the_second_turn_of_vercels_sdk_names_its_remedies_and_both_work', async () => {
    const vercel = createOpenAI(settings);
    async function twoTurns(model, providerOptions) {
        const messages = [{ role: 'user', content: QUESTION }];
        const { response } = await generateText({ model, messages, providerOptions, maxRetries: 0 });
        messages.push(...response.messages, { role: 'user', content: 'And then?' });
        return (await generateText({ model, messages, providerOptions, maxRetries: 0 })).text;
    }
    for (const model of ['chat', 'messages']) {
        await assert.rejects(twoTurns(vercel(model)), /'store: false'.*'openai\.chat'/);
        assert.equal(await twoTurns(vercel.chat(model)), ANSWER);
        assert.equal(await twoTurns(vercel(model), { openai: { store: false } }), ANSWER);
    }
    assert.ok(provider.served.at(-1).text.includes(SEALS.messages(PORTS.length)));
});

const fields = (names, more) => ({ properties: Object.fromEntries(names.map((name) => [name, { type: 'integer' }])), required: names, ...more });
const TYPED = { type: 'object' };
/** [a schema, values that fit it, values that do not] */
const SCHEMAS = {
    allOf_of_two_objects: [{ allOf: [fields(['a'], TYPED), fields(['b'], TYPED)] }, [{ a: 1, b: 2 }], [{ a: 1 }, { a: 1, b: 'x' }, { a: 1, b: 2, c: 3 }]],
    a_type_beside_oneOf: [{ ...TYPED, oneOf: [fields(['a']), fields(['b'])] }, [{ a: 1 }, { b: 2 }], [{}, { c: 3 }]],
    fields_beside_anyOf: [fields(['k'], { ...TYPED, anyOf: [fields(['a']), { $ref: '#/$defs/b' }], $defs: { b: fields(['b'], TYPED) } }),
        [{ k: 0, a: 1 }, { k: 0, b: 2 }], [{ a: 1 }, { k: 0 }]],
    allOf_with_references: [{ allOf: [{ $ref: '#/definitions/b' }, fields(['c'])], definitions: { a: fields(['a'], TYPED), b: { allOf: [{ $ref: '#/definitions/a' }, fields(['b'])] } } },
        [{ a: 1, b: 2, c: 3 }], [{ b: 2, c: 3 }]],
    a_reference_into_oneOf: [{ ...TYPED, properties: { x: { oneOf: [fields(['a'], TYPED), { type: 'null' }] }, y: { $ref: '#/properties/x/oneOf/0' } } },
        [{ x: null, y: { a: 1 } }], [{ y: null }]],
    a_field_in_both_parts: [{ allOf: ['a', 'b'].map((name) => ({ ...TYPED, properties: { x: fields([name], TYPED) } })) }, [{ x: { a: 1, b: 2 } }], [{ x: { b: 2 } }]],
};
for (const [name, [schema, good, bad]] of Object.entries(SCHEMAS)) {
    test(`F89_claude_can_follow_a_schema_with_${name}`, async () => {
        await openai.chat.completions.create({
            model: 'messages', messages: [{ role: 'user', content: QUESTION }], response_format: { type: 'json_schema', json_schema: { name, schema } },
            tools: [{ type: 'function', function: { name: 'timetable', parameters: schema, strict: true } }],
        });
        const { output_config: { format }, tools: [tool] } = provider.served.at(-1).body;
        const [answer, input] = [format.schema, tool.input_schema].map((sent) => new Ajv({ strict: false }).compile(sent));
        assert.deepEqual([good.filter((value) => !answer(value) || !input(value)), bad.filter((value) => answer(value))], [[], []]);
    });
}
