// SPDX-License-Identifier: Apache-2.0
// OpenAI's official client, unmodified: images, speech, moderations, stored responses, and chat
// completions with a provider that speaks only messages.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, readFileSync, readdirSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { sample, shared } from '../samples/sets.mjs';
import { Cluster } from './lib/cluster.mjs';
import { Tenant, importPrices, priced } from './lib/tenant.mjs';

let recording = '';
const player = createServer((request, response) => {
    request.resume().on('end', () => response.writeHead(200, { 'content-type': 'text/event-stream' }).end(recording));
}).listen(0, '127.0.0.1').unref();
await once(player, 'listening');

const cluster = Cluster.make({ after }, {
    nodes: 1, edges: 1, env: { PROVIDER_KEY: 'sk-of-the-provider' }, mockArgs: ['--keep-last', '--tokens', '4', '--tool', 'add={"a":2,"b":3}', '--tool-calls', '2'],
});
await cluster.init();
appendFileSync(join(cluster.dir, 'edge-1.conf'), `
[provider keyed]\nbase_url = ${cluster.providerUrl}\napi_key_env = PROVIDER_KEY
[provider anthropic]\nbase_url = ${cluster.providerUrl}\ndialects = messages
[provider player]\nbase_url = http://127.0.0.1:${player.address().port}\ndialects = messages
[route gpt]\nprovider = keyed
[route claude]\nprovider = anthropic\nprice_model = gpt
[route recorded]\nprovider = player\nprice_model = gpt\ninput_overhead_tokens = 100000
`);
await cluster.startAll();
await importPrices(cluster, {
    gpt: priced({ input_cost_per_token: '0.000001', output_cost_per_token: '0.000005', cache_read_input_token_cost: '0.0000001', max_input_tokens: 1000 }),
    'dall-e-3': { mode: 'image_generation', input_cost_per_image: '0.04' },
    'gpt-image': { mode: 'image_generation', input_cost_per_token: '0.000005', output_cost_per_image_token: '0.00004' },
    'gpt-editor': {
        mode: 'image_generation', input_cost_per_token: '0.000005', input_cost_per_image_token: '0.00001', output_cost_per_image_token: '0.00004',
    },
    'tts-1': { mode: 'audio_speech', input_cost_per_character: '0.000015' },
});
const { api_key: apiKey } = await (await Tenant.create(cluster, 'acme', { deposit: '10' })).key('main');
const openai = cluster.openai(1, apiKey, { maxRetries: 0 });
const costOf = (response) => response.headers.get('x-holdfast-request-cost');
const messages = [{ role: 'user', content: 'hi' }];

test('F27_images_speech_and_moderations', async () => {
    for (const [model, cost] of [['dall-e-3', '0.08'], ['gpt-image', '0.00033']]) {
        const { data, response } = await openai.images.generate({ model, prompt: 'a cat', n: 2 }).withResponse();
        assert.deepEqual([data.data.length, costOf(response)], [2, cost]);
    }
    const speech = await openai.audio.speech.create({ model: 'tts-1', voice: 'ash', input: 'hello' });
    assert.deepEqual([(await speech.arrayBuffer()).byteLength, costOf(speech)], [96, '0.000075']);
    const { results } = await openai.moderations.create({ input: ['hello', 'mock_flag'] });
    assert.deepEqual(results.map((result) => result.flagged), [false, true]);
    await assert.rejects(openai.files.list(), { status: 404, code: 'not_served' });
});

test('images.edit pays for its prompt, its input images and its output', async () => {
    const made = await openai.images.generate({ model: 'gpt-editor', prompt: 'a cat' });
    const png = Buffer.from(made.data[0].b64_json, 'base64');
    const small = new File([png], 'cat.png');
    const large = new File([png, Buffer.alloc(3 << 20, 0xff)], 'photo.png'); // As text, it would hold over $30.
    for (const [inputs, tokens, cost] of [
        [{ image: small, n: 1 }, 200, '0.00217'],
        [{ image: [small, large], mask: small, n: 2, input_fidelity: 'high' }, 400, '0.00433'],
    ]) {
        const { data, response } = await openai.images.edit({ model: 'gpt-editor', prompt: 'a hat', ...inputs }).withResponse();
        assert.deepEqual([data.data.length, data.usage.input_tokens_details.image_tokens, costOf(response)], [inputs.n, tokens, cost]);
    }
    const images = [{ image_url: `data:image/png;base64,${Buffer.from(await large.arrayBuffer()).toString('base64')}` }];
    const { response } = await openai.post('/images/edits', { body: { model: 'gpt-editor', prompt: 'a hat', images } }).withResponse();
    assert.equal(costOf(response), '0.00217');
});

test('F27_a_stored_response_is_read_compacted_and_deleted', async () => {
    const { id } = await openai.responses.create({ model: 'gpt', input: 'hi' });
    assert.equal((await openai.responses.retrieve(id)).id, id);
    const compacted = await openai.responses.compact({ model: 'gpt', input: 'more', previous_response_id: id });
    assert.equal(compacted.output[0].type, 'compaction');
    await openai.responses.delete(id);
    const { method, path } = await (await fetch(new URL('/mock/last', cluster.providerUrl))).json();
    assert.equal(method, 'DELETE');
    const [, providersId] = /^\/v1\/responses\/(resp.+)$/.exec(path);
    assert.ok(id.startsWith(providersId), `${path} is not the response ${id}`);
});

test('F27_the_client_runs_tools_through_the_translation', async () => {
    for (const stream of [false, true]) {
        const add = { name: 'add', parameters: { type: 'object' }, parse: JSON.parse, function: ({ a, b }) => a + b };
        const runner = openai.chat.completions.runTools({ model: 'claude', messages, stream, tools: [{ type: 'function', function: add }] });
        assert.equal(await runner.finalContent(), 'hold fast to the');
        assert.deepEqual(runner.messages.filter((one) => one.role === 'tool').map((one) => one.content), ['5', '5']);
    }
});

// Left out: tools that the provider runs, which a chat cannot ask for, and streams that were damaged on purpose.
async function readByBothClients(t, set, least) {
    const anthropic = new Anthropic({ baseURL: cluster.edgeUrl(1), apiKey, maxRetries: 0 });
    const asked = { model: 'recorded', messages, max_tokens: 4000 };
    let compared = 0;
    for (const name of readdirSync(set.path('streams/anthropic'))) {
        recording = readFileSync(set.path(`streams/anthropic/${name}`), 'utf8');
        if (recording.includes('"server_tool_use","id"') || /incomplete|spliced|toolrefusal/.test(name)) {
            continue;
        }
        if (name.endsWith('.jsonl')) {
            recording = recording.replace(/^.+$/gm, (line) => `event: ${JSON.parse(line).type}\ndata: ${line}\n\n`);
        }
        const own = await anthropic.messages.stream(asked).finalMessage();
        const { choices: [{ message }], usage } = await openai.chat.completions
            .stream({ ...asked, stream_options: { include_usage: true } }).finalChatCompletion();
        const blocks = (type) => own.content.filter((block) => block.type === type);
        assert.equal(message.content ?? '', blocks('text').map((block) => block.text).join(''), name);
        assert.deepEqual(message.thinking_blocks ?? [], blocks('thinking'), name);
        assert.deepEqual((message.tool_calls ?? []).map((call) => [call.id, call.function.name, JSON.parse(call.function.arguments)]),
            blocks('tool_use').map((block) => [block.id, block.name, block.input]), name);
        const input = own.usage.input_tokens + (own.usage.cache_read_input_tokens ?? 0) + (own.usage.cache_creation_input_tokens ?? 0);
        assert.deepEqual([usage.prompt_tokens, usage.completion_tokens], [input, own.usage.output_tokens], name);
        compared++;
    }
    t.diagnostic(`${compared} recordings`);
    assert.ok(compared >= least);
}

for (const [set, least] of [[sample, 3], [shared, 10]]) {
    test(`F27_both_official_clients_read_the_same_from_recorded_streams/${set.name}`, { skip: set.skipWithout('streams/anthropic') },
        (t) => readByBothClients(t, set, least));
}
