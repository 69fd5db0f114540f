// SPDX-License-Identifier: Apache-2.0
// Every member of the official clients' request types has been judged: the edge's lists say what it
// does to the cost of a call. A new member of an API fails this test before it costs money unseen.
// The same holds for the fields of input items, tools and all other nested objects: see judged-fields.txt.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { root } from './lib/place.mjs';
import { fieldsOfApis, readJudged } from './lib/sdk-fields.mjs';
import { Tenant, post } from './lib/tenant.mjs';

const types = {
    'openai.c': [
        ['openai/resources/chat/completions/completions.d.ts', 'ChatCompletionCreateParamsBase'],
        ['openai/resources/completions.d.ts', 'CompletionCreateParamsBase'],
        ['openai/resources/embeddings.d.ts', 'EmbeddingCreateParams'],
        ['openai/resources/moderations.d.ts', 'ModerationCreateParams'],
    ],
    'images.c': [
        ['openai/resources/images.d.ts', 'ImageGenerateParamsBase'],
        ['openai/resources/images.d.ts', 'ImageEditParamsBase'],
    ],
    'speech.c': [['openai/resources/audio/speech.d.ts', 'SpeechCreateParams']],
    'transcription.c': [
        ['openai/resources/audio/transcriptions.d.ts', 'TranscriptionCreateParamsBase'],
        ['openai/resources/audio/translations.d.ts', 'TranslationCreateParams'],
    ],
    'rerank.c': [
        ['cohere-ai/api/resources/v2/client/requests/V2RerankRequest.d.ts', 'V2RerankRequest'],
        ['cohere-ai/api/client/requests/RerankRequest.d.ts', 'RerankRequest'],
    ],
    'gemini.c': [], // its members have two spellings, so they stand in no list
    'interactions.c': [], // it has a test of its own below
    'search.c': [], // only Codex calls this API, and no client has types for it
    'messages.c': [
        ['@anthropic-ai/sdk/resources/messages/messages.d.ts', 'MessageCreateParamsBase'],
        ['@anthropic-ai/sdk/resources/messages/messages.d.ts', 'MessageCountTokensParams'],
        ['@anthropic-ai/sdk/resources/beta/messages/messages.d.ts', 'MessageCreateParamsBase'],
        ['@anthropic-ai/sdk/resources/beta/messages/messages.d.ts', 'MessageCountTokensParams'],
    ],
    'responses.c': [
        ['openai/resources/responses/responses.d.ts', 'ResponseCreateParamsBase'],
        ['openai/resources/responses/input-tokens.d.ts', 'InputTokenCountParams'],
        ['openai/resources/responses/responses.d.ts', 'ResponseCompactParams'],
        ['openai/resources/beta/responses/responses.d.ts', 'ResponseCompactParams'],
        ['openai/resources/beta/responses/responses.d.ts', 'ResponseCreateParamsBase'],
    ],
};

/** The members of an interface; those of types inside it are indented further. */
function membersOf(file, name) {
    const text = readFileSync(join(import.meta.dirname, 'node_modules', file), 'utf8').replaceAll('\r', '');
    const body = text.split(new RegExp(`(?:export (?:declare )?interface|declare type) ${name}(?:<.*>)?(?: =)? \\{\n`))[1].split('\n}')[0];
    return [...body.matchAll(/^ {4}'?([\w-]+)'?\??:/gm)].map((match) => match[1]);
}

const HEADERS = new Set(['betas', 'user_profile_id', 'workspace_id']); // the client sends these as header fields

test('F64_every_member_of_a_request_is_judged', () => {
    const lists = readdirSync(join(root, 'edge/dialect'))
        .filter((file) => /struct edge_cost_member \w+\[\] =/.test(readFileSync(join(root, 'edge/dialect', file), 'utf8')));
    assert.deepEqual(lists.sort(), Object.keys(types).sort());
    for (const [list, interfaces] of Object.entries(types)) {
        const source = [list, 'body.h'].map((file) => readFileSync(join(root, 'edge/dialect', file), 'utf8')).join('');
        const judged = new Set([...source.matchAll(/\{"(\w+)", EDGE_COST_\w+\}/g)].map((match) => match[1]));
        for (const [file, name] of interfaces) {
            const members = membersOf(file, name).map((member) => member.replace(/[A-Z]/g, (c) => `_${c.toLowerCase()}`))
                .filter((member) => !HEADERS.has(member));
            assert.ok(members.includes('model'), name);
            assert.deepEqual(members.filter((member) => !judged.has(member)), [], `${name} and edge/dialect/${list}`);
        }
    }
});

test('F64_every_setting_of_gemini_is_judged', () => {
    const inClient = ['httpOptions', 'abortSignal', 'automaticFunctionCalling', 'automaticContinuation'];
    // The bound on the output counts thinking, and each image is held at the highest resolution.
    const free = ['temperature', 'topP', 'topK', 'stopSequences', 'logprobs', 'presencePenalty', 'frequencyPenalty', 'seed',
        'responseMimeType', 'responseSchema', 'responseJsonSchema', 'safetySettings', 'toolConfig', 'mediaResolution', 'audioTimestamp',
        'thinkingConfig', 'audioTranscriptionConfig', 'imageConfig', 'enableEnhancedCivicAnswers', 'store',
        'cacheControl'];
    const sentAs = { generationOutputConfig: 'outputConfig' };
    const source = readFileSync(join(root, 'edge/dialect/gemini.c'), 'utf8');
    const members = membersOf('@google/genai/dist/genai.d.ts', 'GenerateContentConfig');
    assert.ok(members.includes('maxOutputTokens'));
    assert.deepEqual(members.filter((name) => ![...inClient, ...free].includes(name) && !source.includes(`"${sentAs[name] ?? name}"`)), []);
});

test('every setting of a Gemini interaction is read, or known to cost nothing', () => {
    const free = ['labels', 'response_mime_type', 'safety_settings', 'image_config', 'seed', 'stop_sequences', 'temperature',
        'thinking_level', 'thinking_summaries', 'tool_choice', 'top_p', 'transcription_config', 'cache_control', 'input_mode',
        'audio_config', 'proactivity_config', 'stream_function_call_arguments'];
    const source = ['interactions.c', 'interactions_input.c'].map((file) => readFileSync(join(root, 'edge/dialect', file), 'utf8')).join('');
    const members = ['CreateModelInteraction', 'GenerationConfig_2'].flatMap((name) => membersOf('@google/genai/dist/genai.d.ts', name));
    assert.ok(members.includes('model') && members.includes('max_output_tokens'));
    assert.deepEqual(members.filter((name) => !free.includes(name) && !source.includes(`"${name}"`)), []);
});

// ---- nested fields ----

const judged = readJudged(readFileSync(join(import.meta.dirname, 'judged-fields.txt'), 'utf8'));
const fields = fieldsOfApis((key) => judged.get(key) === 'refused');

test('F117_every_field_of_an_item_or_nested_object_is_judged', () => {
    const found = new Set(fields.map((field) => field.key));
    assert.deepEqual([...found].filter((key) => !judged.has(key)), [], 'Judge these fields, and add them to judged-fields.txt.');
    assert.deepEqual([...judged.keys()].filter((key) => !found.has(key)), [], 'The SDKs no longer have these fields.');
});

const HELLO = { messages: [{ role: 'user', content: 'hi' }] };
// An item's container counts only if a tool could run in it.
const CONTAINER = { input: 'hi', tools: [{ type: 'code_interpreter', container: { type: 'auto' } }] };
// For each request type: its path, and the fields that a request has unless the test sets them.
const REQUESTS = {
    chat: ['/v1/chat/completions', HELLO],
    images: ['/v1/images/generations'],
    images_edit: ['/v1/images/edits', { images: [{ image_url: 'x' }] }],
    speech: ['/v1/audio/speech'],
    responses: ['/v1/responses', CONTAINER],
    responses_beta: ['/v1/responses', CONTAINER],
    responses_count: ['/v1/responses/input_tokens', CONTAINER],
    responses_compact: ['/v1/responses/compact', CONTAINER],
    messages: ['/v1/messages', HELLO],
    messages_count: ['/v1/messages/count_tokens', HELLO],
    gemini: ['/v1beta/models/m:generateContent', { contents: [{ parts: [{ text: 'hi' }] }] }],
    interactions: ['/v1beta/interactions', { input: 'hi' }],
};

test('F117_a_field_that_names_the_account_of_the_provider_is_refused_at_each_of_its_places', async (t) => {
    const cluster = Cluster.make(t, { nodes: 1, edges: 1 });
    await cluster.init();
    await cluster.startNode(1);
    await cluster.leader();
    await cluster.startEdge(1);
    const org = await Tenant.create(cluster, 'acme', { deposit: '1' });
    await org.ctl('org', 'set', '--allow-unbounded', 'yes');
    const key = (await org.key('k')).api_key;
    const refused = fields.filter((field) => judged.get(field.key) === 'refused');
    const passed = [];
    for (const { request, path, body } of refused) {
        const [url, usual] = REQUESTS[request];
        const given = Object.entries(body()).filter(([, value]) => !Array.isArray(value) || value.length > 0);
        const answer = await post(cluster.edgeUrl(1), key, { ...usual, ...Object.fromEntries(given), model: 'm' }, { path: url });
        if (answer.status !== 400 || !/is not served|Only inline delivery/.test(answer.body.toString())) {
            passed.push(`${request} ${path}`);
        }
    }
    t.diagnostic(`${refused.length} of ${fields.length} places are refused`);
    assert.deepEqual(passed, []);
});
