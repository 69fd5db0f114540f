// SPDX-License-Identifier: Apache-2.0
// F27: clients that name the model in the path, unmodified and by their pages in docs/clients: Google's
// SDK, and AzureOpenAI. Each spelling of a request is in tests/cases: gemini.case and azure.case.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, readFileSync } from 'node:fs';
import { request } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import test, { after } from 'node:test';
import { GoogleGenAI } from '@google/genai';
import { AzureOpenAI } from 'openai';
import { blockOf } from './lib/clients.mjs';
import { Cluster } from './lib/cluster.mjs';
import { root } from './lib/place.mjs';
import { Tenant, importPrices, post, priced } from './lib/tenant.mjs';

const PROVIDER_KEY = 'AIzaSy-the-key-of-the-operator';
const cluster = Cluster.make({ after }, {
    nodes: 1, edges: 1, env: { PROVIDER_KEY }, mockArgs: ['--tokens', '4', '--keep-last', '--tool', 'add={"a":2,"b":3}'],
});
await cluster.init();
const mockUrl = new URL(cluster.providerUrl).origin;
appendFileSync(join(cluster.dir, 'edge-1.conf'), `
[provider google]\nkind = gemini\nbase_url = ${mockUrl}/v1beta/openai\napi_key_env = PROVIDER_KEY
[provider openai]\nkind = openai\nbase_url = ${cluster.providerUrl}\napi_key_env = PROVIDER_KEY
[route gem]\nprovider = google
[route bot]\nprovider = openai\nupstream_model = gpt
[route gpt]\nprovider = openai
`);
await cluster.startAll();
const TEXT = priced({ input_cost_per_token: '1e-6', output_cost_per_token: '5e-6', max_input_tokens: 100000, max_output_tokens: 60000 });
await importPrices(cluster, {
    gem: TEXT,
    gpt: TEXT,
    'dall-e-3': { mode: 'image_generation', input_cost_per_image: '0.04' },
    'whisper-1': { mode: 'audio_transcription', input_cost_per_second: '0.0001' },
    'tts-1': { mode: 'audio_speech', input_cost_per_character: '0.000015' },
});
const acme = await Tenant.create(cluster, 'acme', { deposit: '10' });
const { api_key: apiKey } = await acme.key('main');

/** Sets the variables of a page, and no others that the SDKs read. */
function follow(page, key) {
    Object.keys(process.env).filter((name) => /^(GOOGLE|GEMINI|AZURE|OPENAI)_/.test(name)).forEach((name) => delete process.env[name]);
    for (const [, name, value] of blockOf(page).matchAll(/^export (\w+)=(.*)$/gm)) {
        process.env[name] = value.replace('$EDGE', cluster.edgeUrl(1)).replace('$KEY', key);
    }
}

function google(key = apiKey) {
    follow('gemini', key);
    return new GoogleGenAI({}).models;
}

const lastAtMock = async () => (await fetch(`${mockUrl}/mock/last`)).json();
const costOf = (answer) => answer.sdkHttpResponse.headers['x-holdfast-request-cost'];
const HI = { model: 'gem', contents: 'hi', config: { maxOutputTokens: 100 } };

/** The status and the code of the error that a call ends with. */
async function refusalOf(calling) {
    const { status, message } = await calling.then(() => assert.fail('it was served'), (error) => error);
    const { error } = JSON.parse(message.slice(message.indexOf('{')));
    assert.equal(error.code, status);
    return [status, error.status, error.details[0].reason];
}

test('F27_the_provider_gets_what_googles_sdk_would_send_it', async () => {
    const call = { ...HI, config: { ...HI.config, systemInstruction: 'Be brief.', thinkingConfig: { thinkingBudget: 0 } } };
    const direct = new GoogleGenAI({ vertexai: false, apiKey: PROVIDER_KEY, httpOptions: { baseUrl: mockUrl, apiVersion: 'v1beta' } }).models;
    for (const method of ['generateContent', 'generateContentStream']) {
        const got = [];
        for (const models of [direct, google()]) {
            const answer = await models[method](call);
            const text = answer.text ?? (await Array.fromAsync(answer)).map((chunk) => chunk.text).join('');
            const { path, query, body, headers } = await lastAtMock();
            got.push({ text, path, query, body, key: headers['x-goog-api-key'], bearer: headers.authorization });
        }
        assert.deepEqual(got[1], got[0]);
        assert.equal(got[1].text, 'hold fast to the');
    }
});

test('F27_googles_sdk_calls_tools_counts_embeds_and_lists', async () => {
    const models = google();
    assert.equal(costOf(await models.generateContent(HI)), '0.000021');
    const { functionCalls } = await models.generateContent({ ...HI, config: { tools: [{ functionDeclarations: [{ name: 'add' }] }] } });
    assert.deepEqual(functionCalls, [{ name: 'add', args: { a: 2, b: 3 } }]);
    const counted = await models.countTokens({ model: 'gem', contents: 'hello there' });
    assert.deepEqual([counted.totalTokens, costOf(counted)], [3, '0']);
    const embedded = await models.embedContent({ model: 'gem', contents: ['hold', 'fast'] });
    assert.deepEqual([embedded.embeddings.length, costOf(embedded)], [2, '0.000002']);
    const names = (await Array.fromAsync(await models.list())).map((model) => model.name);
    assert.deepEqual([names.includes('models/gem'), names.includes('models/gpt')], [true, false]);
    assert.equal((await models.get({ model: 'gem' })).outputTokenLimit, 60000);
    assert.deepEqual(await refusalOf(models.get({ model: 'gpt' })), [404, 'NOT_FOUND', 'model_not_found']);
});

test('F17_F27_each_ceiling_refuses_in_googles_shape', async () => {
    const poor = await Tenant.create(cluster, 'poor', { deposit: '0.000001' });
    const [broke, tight, slow] = [await poor.key('broke'), await acme.key('tight'), await acme.key('slow')];
    await acme.budget('key', tight.key, '0.0004');
    await acme.ctl('limit', 'put', '--scope', 'key', '--subject', String(slow.key), '--tpm', '1');
    const refused = (key) => refusalOf(google(key).generateContentStream(HI));
    assert.deepEqual(await refused(broke.api_key), [402, 'RESOURCE_EXHAUSTED', 'insufficient_credit']);
    assert.deepEqual(await refused(tight.api_key), [402, 'RESOURCE_EXHAUSTED', 'request_exceeds_budget']);
    await assert.rejects(google(tight.api_key).generateContent(HI), /A lower maxOutputTokens may fit/);
    assert.deepEqual(await refused(slow.api_key), [429, 'RESOURCE_EXHAUSTED', 'request_exceeds_rate_limit']);
    assert.deepEqual(await refused('AIza-of-google'), [401, 'UNAUTHENTICATED', 'invalid_api_key']);
});

test('F28_F53_a_stream_ends_when_its_hold_cannot_grow', async () => {
    const { key, api_key: own } = await acme.key('short');
    const budget = await acme.budget('key', key, '0.006');
    const config = { labels: { mock_tokens: '60000', mock_pace: '1000' } };
    const stream = await google(own).generateContentStream({ ...HI, config });
    assert.deepEqual((await refusalOf(Array.fromAsync(stream))).slice(0, 2), [402, 'RESOURCE_EXHAUSTED']);
    await acme.quiet();
    const { spent_nanos: spent } = await acme.counter(budget);
    assert.ok(spent > 0 && spent <= 6_000_000, `${spent}`);
});

test('F28_a_stream_that_breaks_off_is_an_error', async () => {
    const stream = await google().generateContentStream({ ...HI, config: { labels: { mock_cut_after: '2' } } });
    assert.deepEqual(await refusalOf(Array.fromAsync(stream)), [502, 'UNAVAILABLE', 'provider_stream_broken']);
});

test('F27_a_key_in_the_query_reaches_neither_log_nor_provider', async () => {
    const ask = (path) => post(cluster.edgeUrl(1), '', { contents: { parts: { text: 'hi' } } }, { path: `${path}?key=${apiKey}`, headers: { authorization: [] } });
    assert.equal((await ask('/v1beta/models/gem:generateContent')).status, 200);
    const refusal = await ask('/v1beta/models/gem:predict');
    for (const text of [JSON.stringify(await lastAtMock()), refusal.body.toString(), readFileSync(join(cluster.dir, 'edge-1.log'), 'utf8')]) {
        assert.ok(!text.includes(apiKey.slice(-20)), text);
    }
});

test('F27_the_http_server_refuses_in_the_shape_of_the_api', async () => {
    const tooLarge = async (path) => {
        const call = request(cluster.edgeUrl(1) + path, { method: 'POST', headers: { 'content-length': 1 << 30 } }).on('error', () => {});
        call.flushHeaders();
        return json((await once(call, 'response'))[0]);
    };
    const { error } = await tooLarge('/v1beta/models/gem:generateContent?alt=sse');
    assert.deepEqual([error.code, error.status], [413, 'INVALID_ARGUMENT']);
    assert.match(error.message, /max_body/);
    assert.equal((await tooLarge('/v1/messages')).type, 'error');
    assert.equal((await tooLarge('/v1/chat/completions')).error.code, 'body_too_large');
});

test('F27_azures_client_reaches_each_api', async () => {
    follow('azure', apiKey);
    const [azure, bot] = [new AzureOpenAI({ maxRetries: 0 }), new AzureOpenAI({ maxRetries: 0, deployment: 'bot' })];
    const messages = [{ role: 'user', content: 'hi' }];
    const paid = async (calling) => (await calling.asResponse()).headers.get('x-holdfast-request-cost');
    assert.equal(await paid(bot.chat.completions.create({ model: '', messages })), '0.000021');
    const { path, query, body, headers } = await lastAtMock();
    assert.deepEqual([path, query, JSON.parse(body).model, headers['api-key']], ['/v1/chat/completions', '', 'gpt', undefined]);
    assert.equal(await bot.chat.completions.stream({ model: 'gem', messages }).finalContent(), 'hold fast to the');
    assert.equal(await paid(bot.embeddings.create({ model: '', input: 'hold' })), '0.000001');
    assert.equal(await paid(azure.images.generate({ model: 'dall-e-3', prompt: 'a cat' })), '0.04');
    assert.equal(await paid(azure.audio.speech.create({ model: 'tts-1', voice: 'ash', input: 'hello' })), '0.000075');
    const file = new File([readFileSync(join(root, 'tests/samples/audio/silence.mp3'))], 'silence.mp3');
    const whisper = new AzureOpenAI({ maxRetries: 0, deployment: 'whisper-1' });
    assert.equal((await whisper.audio.transcriptions.create({ model: '', file })).text, 'hold fast to the');
    const { id } = await azure.responses.create({ model: 'bot', input: 'hi' });
    assert.equal((await azure.responses.retrieve(id)).id, id);
    assert.ok((await azure.models.list()).data.some((model) => model.id === 'bot'));
    assert.equal((await post(cluster.edgeUrl(1), apiKey, { model: 'bot', messages }, { path: '/openai/v1/chat/completions' })).status, 200);
});
