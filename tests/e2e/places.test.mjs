// SPDX-License-Identifier: Apache-2.0
// F25: a finding at any place of any API's request does not reach the provider. HOLDFAST_SEED chooses
// other findings and other data around them.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { Agent, globalAgent } from 'node:https';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { root } from './lib/place.mjs';
import { placesOfApis } from './lib/places.mjs';
import { Tenant, importPrices, post, priced } from './lib/tenant.mjs';

const CARD = '4111111111111111';
const WORDS = [CARD, 'kestrel', ['ghp', 'Zq8vR2mT7xKc4LbN9wYd3HfJ6sPa1GeU5oXi'].join('_')];

// These places are exempt on purpose. docs/guides/guardrails.md sums them up.
const EXEMPT = [
    // The provider signs the model's thinking, but not its summary.
    { path: /\[(thinking|redacted_thinking|reasoning)\](?!\.summary)/ },
    // The provider needs them to reach an MCP server.
    { path: /(mcp_servers\[url\]|(tools|definition)\[mcp\]|streamableHttpTransport)\.(url|server_url|headers|authorization|authorization_token)$/ },
    // The provider needs them to run a hosted tool.
    { path: /(AiSearch\.apiKey|domain_secrets\.value)$/ },
    // These settings have an open type, but their names are the API's or numbers of tokens.
    { kind: 'open', path: /\.(logit_bias|fallbacks|trigger)$|^\.tool_choice/ },
    // One word is taken for an ID, a signature, ciphertext or a word of the API.
    { word: true, path: /\.(id|(call|tool_call|tool_use|item|approval_request|previous_response|comparison_response|file)_id|model|role|type|status|stop_reason|voice)$/ },
    { word: true, path: /\.(signature|resumption\[enabled\]\.token|thoughtSignature|encrypted_(content|index|stdout)|mimeType|media_type|known_speaker_references)$/ },
    // One word is taken for the bytes or the address of an attachment.
    { word: true, path: /(inlineData\.data|fileData\.fileUri|\[(base64|url|image)\]\.(data|url)|input_audio\.data|audio_url|image_url(\.url)?|file_(data|url)|generation_call\]\.result)$/ },
    // These numbers are settings.
    { kind: 'number', path: /^\.(\w+$|tools|text|output_config|generationConfig|toolConfig)/ },
];

let state = Number(process.env.HOLDFAST_SEED ?? 1);
function pick(list) {
    state = (Math.imul(state, 1103515245) + 12345) >>> 0;
    return list[(state >>> 16) % list.length];
}

const base64 = (content) => Buffer.from(content).toString('base64');
const dataUrl = (content, type = 'text/plain') => `data:${type};base64,${base64(content)}`;

// Names that mean something in some API mean nothing in a user's own data.
const NAMES = ['id', 'type', 'role', 'data', 'url', 'model', 'signature', 'headers', 'file_data', '$id', '$ref', 'encrypted_content'];
const BESIDE = [{ role: 'developer' }, { role: 'system' }, { type: 'file' }, { type: 'reasoning' }, { type: 'mcp' }, { type: 'base64' }];
const ownData = (word) => [
    { ...pick(BESIDE), [pick(NAMES)]: word },
    { [pick(['messages', 'content', 'inlineData', 'tools'])]: [{ ...pick(BESIDE), [pick(NAMES)]: word }] },
    { [word]: 'x' },
    { [pick(NAMES)]: pick([Number(CARD), [1, Number(CARD), true, Number(CARD)]]) },
];

/** Returns the values to try at a place, each with the word that must not arrive. */
function trials({ kind, path }) {
    const word = pick(WORDS);
    if (kind !== 'string') {
        return (kind === 'open' ? ownData(word) : [Number(CARD)]).map((value) => ({ value, word: JSON.stringify(value).includes(word) ? word : CARD }));
    }
    const sentence = `pay with ${word} today`;
    const files = /(data|url|uri)$/i.test(path) ? [{ value: dataUrl(sentence, pick(['text/plain', 'text/csv;charset=utf-8', 'application/json'])), word }] : [];
    return [{ value: sentence, word }, { value: word, word, bare: true }, ...files];
}

/** Returns the text, and all that it has in base64. */
const readable = (body) => body + (body.match(/[\w+/]{16,}/g) ?? []).map((run) => Buffer.from(run, 'base64')).join();

// The provider refuses each call, so that nothing is charged. Its message tells what it has read.
let last;
// It keeps idle connections: to close one just as the edge uses it again would fail that call.
const provider = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
    last = await text(request);
    if (request.headers['content-type'] === 'application/json') {
        JSON.parse(last);
    }
    const message = `read:${WORDS.map((word) => Number(readable(last).includes(word))).join('')}`;
    const judges = request.url.startsWith('/moderator');
    response.writeHead(judges ? 200 : 400, { 'content-type': 'application/json' })
        .end(JSON.stringify(judges ? { results: [{ flagged: true }] } : { error: { message } }));
}).listen(0, '127.0.0.1').unref();
await once(provider, 'listening');
const url = `http://127.0.0.1:${provider.address().port}`;

const cluster = Cluster.make({ after }, { nodes: 1, edges: 1 });
await cluster.init();
appendFileSync(join(cluster.dir, 'edge-1.conf'), `
[provider all]\nbase_url = ${url}\napi_key_file = provider.key
[provider google]\nbase_url = ${url}/v1beta/openai\nkind = gemini
[provider talker]\nbase_url = ${url}\ndialects = chat
[provider claude]\nbase_url = ${url}\ndialects = messages
[route same]\nprovider = all
[route google]\nprovider = google\nprice_model = same
[route talker]\nprovider = talker\nprice_model = same
[route claude]\nprovider = claude\nprice_model = same
[route picture]\nprovider = all
[route voice]\nprovider = all
[route ears]\nprovider = all
[batches]\ntoken_file = batches.token
[moderator judge]\nbase_url = ${url}/moderator
`);
writeFileSync(join(cluster.dir, 'provider.key'), 'the-key-of-the-operator-at-this-provider', { mode: 0o600 });
await cluster.startNode(1);
await cluster.leader();
await cluster.ctl('service', 'make', '--name', 'batches', '--rights', 'batches', '--out', join(cluster.dir, 'batches.token'));
await cluster.startEdge(1);
await importPrices(cluster, {
    same: priced({ input_cost_per_token: '1e-9', output_cost_per_token: '1e-9', max_input_tokens: 9000, max_output_tokens: 99 }),
    picture: priced({ mode: 'image_generation', output_cost_per_image: '1e-6' }),
    voice: priced({ mode: 'audio_speech', input_cost_per_character: '1e-9' }),
    ears: priced({ mode: 'audio_transcription', input_cost_per_second: '1e-9' }),
});

async function keyUnder(name, ...rules) {
    const org = await Tenant.create(cluster, name, { deposit: '1000' });
    await org.ctl('org', 'set', '--allow-unbounded', 'yes');
    await org.ctl('guardrail', 'put', '--name', 'all', ...rules);
    await org.ctl('guardrail', 'bind', '--name', 'all', '--scope', 'org');
    return (await org.key('k')).api_key;
}
const everything = (action) => ['--pii', action, '--secrets', action, '--words', action, '--word-list', 'kestrel'];
const keys = {
    redact: await keyUnder('redacts', ...everything('redact')),
    block: await keyUnder('blocks', ...everything('block'), '--where', 'user,tool_result,system,tools'),
};

const HELLO = [{ role: 'user', content: 'hi' }];
const PARTS = { parts: [{ text: 'hi' }] };
// For each API: its path, its models, and what its edge needs beyond the required fields.
const APIS = {
    chat: ['/v1/chat/completions', ['same', 'claude'], { messages: HELLO }],
    completions: ['/v1/completions', ['same']],
    embeddings: ['/v1/embeddings', ['same']],
    moderations: ['/v1/moderations', ['same']],
    images: ['/v1/images/generations', ['picture']],
    speech: ['/v1/audio/speech', ['voice']],
    transcriptions: ['/v1/audio/transcriptions', ['ears']],
    responses: ['/v1/responses', ['same', 'talker'], { input: 'hi' }],
    messages: ['/v1/messages', ['same', 'talker'], { messages: HELLO }],
    rerank: ['/v1/rerank', ['same'], { documents: ['a'] }],
    embedContent: ['/v1beta/models/google:embedContent', ['google'], { content: PARTS }],
    generateContent: ['/v1beta/models/google:generateContent', ['google'], { contents: [PARTS] }],
};

async function asForm(body) {
    const form = new FormData();
    const add = (name, value) => (typeof value === 'object'
        ? Object.entries(value).forEach(([key, inner]) => add(`${name}[${Array.isArray(value) ? '' : key}]`, inner)) : form.append(name, value));
    Object.entries(body).forEach(([name, value]) => add(name, value));
    form.append('file', new Blob([readFileSync(join(root, 'tests/samples/audio/silence.mp3'))]));
    const request = new Response(form);
    return [Buffer.from(await request.arrayBuffer()), { 'content-type': request.headers.get('content-type') }];
}

async function send(api, fields, { key = keys.redact, model = APIS[api][1][0] } = {}) {
    const [path, , needs = {}] = APIS[api];
    const isEmpty = ([name, value]) => name in needs && JSON.stringify(value).length === 2;
    const body = { ...needs, ...Object.fromEntries(Object.entries(fields).filter((field) => !isEmpty(field))), model };
    const [payload, headers] = api === 'transcriptions' ? await asForm(body) : [body];
    const answer = await post(cluster.edgeUrl(1), key, payload, { path, headers, agent });
    return { status: answer.status, said: answer.body.toString(), read: /read:(\d+)/.exec(answer.body)?.[1] };
}
const agent = new Agent({ ...globalAgent.options, keepAlive: true });
after(() => agent.destroy());

test('F25_a_finding_at_any_place_of_any_api_does_not_reach_the_provider', async (t) => {
    const calls = Object.entries(placesOfApis()).flatMap(([api, places]) => places.filter((place) => place.path !== '.model')
        .flatMap((place) => trials(place).flatMap((trial) => APIS[api][1].map((model) => ({ api, model, place, ...trial })))))
        .map((call) => ({ ...call, action: pick(['redact', 'redact', 'block']) }));
    const [leaks, used, served] = [[], new Set(), Object.fromEntries(Object.keys(APIS).map((api) => [api, 0]))];
    const waiting = calls.values();
    await Promise.all(Array.from({ length: 16 }, async () => {
        for (const { api, model, place, value, word, bare, action } of waiting) {
            const { status, said, read } = await send(api, place.put(value), { key: keys[action], model });
            assert.equal(status, 400, `${api} ${place.path}: ${said}`);
            served[api] += read !== undefined;
            const exempt = EXEMPT.find((one) => one.path.test(place.path) && (!one.word || bare) && (one.kind ?? place.kind) === place.kind);
            if (read?.[WORDS.indexOf(word)] === '1') {
                used.add(exempt ?? leaks.push(`${api} ${model} ${action} ${place.path} ${JSON.stringify(value)}`));
            }
        }
    }));
    t.diagnostic(`${calls.length} calls at ${new Set(calls.map((call) => call.place)).size} places; served: ${JSON.stringify(served)}`);
    assert.equal(leaks.sort().join('\n'), '');
    assert.deepEqual(EXEMPT.filter((one) => !used.has(one)), [], 'Each exemption is needed.');
    assert.deepEqual(Object.keys(served).filter((api) => served[api] === 0), [], 'Each API reaches the provider.');
});

const turn = (part) => ({ contents: [{ role: 'user', parts: [part] }] });
const content = (part) => ({ messages: [{ role: 'user', content: [part] }] });
const SAID = `"Grüße"\n${CARD}`;
const REDACTED = '"Grüße"\n<CARD_1>';

// Each row makes a request from a text, or from a number. The provider must get that of the placeholder.
const EXAMPLES = [
    ['generateContent', Number(CARD), (card) => turn({ functionResponse: { name: 'f', response: { n: 12345678, card, all: [card, 1, card] } } })],
    ['messages', Number(CARD), (card) => ({ messages: [{ role: 'assistant', content: [{ type: 'tool_use', id: 'a', name: 'f', input: { card } }] }] })],
    ['chat', Number(CARD), (id) => ({ messages: [{ role: 'tool', content: { type: 'file', id } }] })],
    ['rerank', SAID, (said) => ({ query: 'q', documents: [{ role: 'developer', text: said }, { type: 'file', data: said, url: said }] })],
    ['generateContent', SAID, (said) => turn({ inlineData: { mimeType: 'text/plain', data: base64(said) } })],
    ['embedContent', SAID, (said) => ({ content: { parts: [{ inline_data: { data: base64(said), mime_type: 'text/csv' } }] } })],
    ['chat', SAID, (said) => content({ type: 'file', file: { file_data: dataUrl(said) } })],
    ['chat', SAID, (said) => content({ type: 'file', file: { filename: 'a.txt', file_data: base64(said) } })],
    ['chat', SAID, (said) => content({ type: 'image_url', image_url: { url: dataUrl(said, 'image/svg+xml') } })],
    ['messages', SAID, (said) => content({ type: 'document', source: { type: 'base64', media_type: 'text/plain', data: base64(said + ' a'.repeat(9000)) } })],
    ['responses', SAID, (said) => ({ input: [{ role: 'user', content: [{ type: 'input_file', file_data: dataUrl(said, 'application/octet-stream') }] }] })],
    ['responses', SAID, (said) => ({ input: [{ type: 'function_call_output', call_id: 'a', output: [{ type: 'input_text', role: 'system', text: said }] }] })],
];

test('F25_numbers_and_files_of_text_are_redacted_in_place', async () => {
    for (const [api, finding, make] of EXAMPLES) {
        assert.equal((await send(api, make(finding))).read, '000', make.toString());
        const expected = make(finding === SAID ? REDACTED : '<CARD_1>');
        assert.deepEqual(JSON.parse(last), { ...JSON.parse(last), ...expected });
    }
    const result = (card) => turn({ functionResponse: { name: 'f', response: { card } } });
    await send('generateContent', result(JSON.rawJSON(`${CARD}.0`)));
    assert.deepEqual(JSON.parse(last).contents, result('<CARD_1>').contents);
    await send('responses', { input: [{ type: 'function_call', call_id: 'a', name: 'f', arguments: `{"a":-${CARD},"b":"${CARD}."}` }] });
    assert.deepEqual(JSON.parse(JSON.parse(last).input[0].arguments), { a: '<CARD_1>', b: '<CARD_2>.' });
});

test('F25_they_are_blocked_and_moderated_at_the_default_places', async () => {
    const [blocked, moderated] = [await keyUnder('usual', '--pii', 'block'), await keyUnder('judged', '--moderation', 'block')];
    for (const [api, finding, make] of EXAMPLES) {
        assert.match((await send(api, make(finding), { key: blocked })).said, /rule 'pii' found/, make.toString());
        assert.match((await send(api, make(finding), { key: moderated })).said, /rule 'moderation' found/);
        assert.ok(last.includes(CARD), make.toString());
    }
});

test('F25_what_cannot_be_redacted_is_refused_and_other_files_pass', async () => {
    const file = (bytes, mimeType) => turn({ inlineData: { mimeType, data: bytes.toString('base64') } });
    for (const encoding of ['latin1', 'utf16le']) {
        assert.match((await send('generateContent', file(Buffer.from(SAID, encoding), 'text/plain'))).said, /not UTF-8/);
    }
    const tools = [{ type: 'function', function: { name: 'f', parameters: { enum: [Number(CARD)] } } }];
    assert.match((await send('chat', { tools })).said, /a schema has a finding as a number/);
    const numbers = { largest: Number.MAX_SAFE_INTEGER, ms: 1798378510123, share: Number(`0.${CARD}`), seconds: 1798378510, id: 4155552671 };
    for (const fields of [file(Buffer.from(`%PDF-1.7 ${CARD}`), 'application/pdf'), file(Buffer.alloc(900, 0xfe), 'audio/pcm'),
        turn({ functionResponse: { name: 'f', response: numbers } })]) {
        await send('generateContent', fields);
        assert.deepEqual(JSON.parse(last).contents, fields.contents);
    }
    const key = await keyUnder('plain', '--attachments', 'block');
    assert.equal((await send('rerank', { query: 'q', documents: [{ type: 'file' }] }, { key })).read, '000');
    assert.match((await send('rerank', { query: 'q', documents: [{ content: [{ image_url: { url } }] }] }, { key })).said, /attachments/);
});

test('F117_the_credentials_of_a_hosted_tool_reach_the_provider_but_no_secret_beside_them', async () => {
    const [secret, blocking] = [WORDS[2], await keyUnder('secretive', '--secrets', 'block')];
    const headers = { Authorization: `Bearer ${secret}` };
    const mcp = (name) => ({ type: 'mcp', server_label: name, server_url: 'https://mcp.invalid', authorization: secret });
    const network = (name) => ({ type: 'allowlist', allowed_domains: [], domain_secrets: [{ domain: 'a.invalid', name, value: secret }] });
    const responses = (fields) => ['/v1/responses', { model: 'same', input: 'hi', store: false, ...fields }];
    const gemini = (tool) => [APIS.generateContent[0], { contents: [PARTS], tools: [tool] }];
    for (const make of [
        (name) => responses({ tools: [mcp(name)] }),
        (name) => responses({ input: [{ type: 'additional_tools', role: 'developer', tools: [mcp(name)] }, ...HELLO] }),
        (name) => responses({ tools: [{ type: 'shell', environment: { type: 'container_auto', network_policy: network(name) } }] }),
        (name) => gemini({ mcpServers: [{ name, streamableHttpTransport: { url: 'https://mcp.invalid', headers } }] }),
        (name) => gemini({ mcp_servers: [{ name, streamable_http_transport: { url: 'https://mcp.invalid', headers } }] }),
        (name) => gemini({ exaAiSearch: { apiKey: secret, customConfigs: { apiKey: name } } }),
        (name) => gemini({ parallel_ai_search: { api_key: secret, custom_configs: { api_key: name } } }),
        (name) => ['/v1beta/interactions', { model: 'google', input: 'hi', tools: [{ type: 'mcp_server', name, url: 'https://mcp.invalid', headers }] }],
    ]) {
        const ask = async (key, [path, body]) => (await post(cluster.edgeUrl(1), key, body, { path, agent })).body.toString();
        assert.match(await ask(blocking, make('a')), /read:001/, make.toString());
        assert.match(await ask(keys.redact, make('a')), /read:001/, make.toString());
        assert.match(await ask(blocking, make(secret)), /rule 'secrets' found/, make.toString());
    }
});

test('F25_the_lines_of_a_batch_are_read_in_the_same_way', async () => {
    const upload = async (key, said) => {
        const line = { custom_id: 'a', method: 'POST', url: '/v1/chat/completions', body: { model: 'same', max_tokens: 9, ...said } };
        const form = new FormData();
        form.append('purpose', 'batch');
        form.append('file', new Blob([`${JSON.stringify(line)}\n`]), 'a.jsonl');
        const request = new Response(form);
        const headers = { 'content-type': request.headers.get('content-type') };
        return (await post(cluster.edgeUrl(1), key, Buffer.from(await request.arrayBuffer()), { path: '/v1/files', headers })).body.toString();
    };
    for (const [, finding, make] of EXAMPLES.filter(([api]) => api === 'chat')) {
        assert.match(await upload(keys.block, make(finding)), /rule 'pii' found/);
        last = '';
        const said = await upload(keys.redact, make(finding));
        assert.ok(readable(last).includes('<CARD_1>') && !readable(last).includes(CARD), said);
    }
});
