// SPDX-License-Identifier: Apache-2.0
// F27, F17: docs/openapi.json is a valid document, and what a real edge answers (successes, and every
// kind of error that a client can bring about) is what it says, fields of the head included.
import assert from 'node:assert/strict';
import { appendFileSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import * as tls from 'node:tls';
import Ajv2020 from 'ajv/dist/2020.js';
import addFormats from 'ajv-formats';
import { Validator } from '@seriousme/openapi-schema-validator';
import { Cluster } from './lib/cluster.mjs';
import { pauseProvider } from './lib/paused.mjs';
import { root } from './lib/place.mjs';
import { Tenant, chat, importPrices, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const document = JSON.parse(readFileSync(join(root, 'docs/openapi.json'), 'utf8'));
const ajv = new Ajv2020({ strict: true, strictTypes: false, strictRequired: false, allErrors: true });
addFormats(ajv);
for (const keyword of ['components', 'info', 'openapi', 'paths', 'security', 'servers']) {
    ajv.addKeyword(keyword);
}
ajv.addSchema(document, 'openapi');

const resolve = (thing) => (thing?.$ref ? resolve(thing.$ref.slice(2).split('/')
    .reduce((at, name) => at[name], document)) : thing);

/** Without the provider's own errors, which may be anything and share the statuses. */
const ours = (schema) => schema?.anyOf?.find((one) => !one.$ref?.endsWith('/ProviderAnswer')) ?? schema;

/** Of a JSON pointer into the document, or of a schema in it. */
function validatorOf(schema) {
    return ajv.compile(JSON.parse(JSON.stringify(schema).replaceAll('"#/', '"openapi#/')));
}

const cluster = Cluster.make({ after }, { nodes: 3, edges: 1, initArgs: [], edgeSettings: 'hold_wait_ms = 0' });
await cluster.init();
appendFileSync(join(cluster.dir, 'edge-1.conf'), [
    '', '[provider nobody]', 'base_url = http://127.0.0.1:1/v1', '[route nobody]', 'provider = nobody', 'price_model = flat',
    '[provider slow]', `base_url = ${cluster.providerUrl}`, 'first_byte_timeout_ms = 200', '[route slow]',
    'provider = slow', 'price_model = flat', '',
].join('\n'));
await cluster.startAll();
await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001', output_cost_per_image: '0.04' }) });
const tenant = await Tenant.create(cluster, 'acme', { deposit: '10' });
const key = await tenant.key('k');

/** One request, byte by byte as it is given; what comes back, taken apart. */
function raw(bytes) {
    const { hostname, port } = new URL(cluster.edgeUrl(1));
    return new Promise((done, fail) => {
        const pieces = [];
        const socket = tls.connect({ host: hostname, port, ca: tls.getCACertificates('default') }, () => socket.write(bytes));
        socket.on('data', (piece) => pieces.push(piece));
        socket.on('error', (error) => (pieces.length > 0 ? socket.destroy() : fail(error)));
        socket.on('close', () => done(parse(Buffer.concat(pieces))));
    });
}

function fieldsOf(lines) {
    return Object.fromEntries(lines.map((line) => [
        line.slice(0, line.indexOf(':')).toLowerCase(), line.slice(line.indexOf(':') + 1).trim()]));
}

function parse(bytes) {
    const text = bytes.toString();
    const end = text.indexOf('\r\n\r\n');
    const [first, ...lines] = text.slice(0, end).split('\r\n');
    const answer = { status: Number(first.split(' ')[1]), headers: fieldsOf(lines), body: text.slice(end + 4), trailers: {} };
    if (answer.headers['transfer-encoding'] === 'chunked') {
        let rest = answer.body;
        answer.body = '';
        for (let size; (size = parseInt(rest, 16)) > 0;) {
            const at = rest.indexOf('\r\n') + 2;
            answer.body += rest.slice(at, at + size);
            rest = rest.slice(at + size + 2);
        }
        answer.trailers = fieldsOf(rest.split('\r\n').slice(1).filter(Boolean));
    }
    return answer;
}

function call(method, path, { apiKey = key.api_key, body, fields = [] } = {}) {
    const payload = body === undefined ? '' : typeof body === 'string' ? body : JSON.stringify(body);
    return raw([`${method} ${path} HTTP/1.1`, 'Host: edge', 'Connection: close', 'TE: trailers',
        ...(apiKey ? [`Authorization: Bearer ${apiKey}`] : []),
        ...(payload ? ['Content-Type: application/json', `Content-Length: ${Buffer.byteLength(payload)}`] : []),
        ...fields, '', payload].join('\r\n'));
}

const seen = new Map(); // "path method" -> statuses

/** What the document says of that answer; fails where the answer is another. */
function check(template, method, answer) {
    const operation = document.paths[template][method];
    const said = resolve(operation.responses[answer.status] ?? operation.responses.default);
    assert.ok(said, `${method} ${template}: ${answer.status} is not in the document`);
    seen.set(`${template} ${method}`, (seen.get(`${template} ${method}`) ?? new Set()).add(String(answer.status)));
    const type = answer.headers['content-type']?.split(';')[0];
    const whole = said.content?.[type]?.schema;
    const passedOn = answer.headers['x-holdfast-hold'] && !answer.body.includes('"provider_error"');
    const schema = passedOn ? whole : ours(whole);
    assert.ok(schema || answer.status === 204, `${answer.status}: no ${type} in the document`);
    if (type === 'application/json') {
        const validate = validatorOf(schema);
        assert.ok(validate(JSON.parse(answer.body)), `${answer.body}\n${ajv.errorsText(validate.errors)}`);
    }
    const usual = /^(date|content-(type|length)|connection|transfer-encoding|trailer|cache-control|x-accel-buffering|(x-)?request-id|server|openai-processing-ms|keep-alive)$/;
    for (const [name, value] of [...Object.entries(answer.headers), ...Object.entries(answer.trailers)]) {
        if (!usual.test(name)) {
            const header = resolve(said.headers?.[name]);
            assert.ok(header, `${answer.status}: the field ${name} is not in the document`);
            assert.ok(validatorOf(header.schema)(value), `${name}: ${value}`);
        }
    }
    return answer;
}

/** A call whose answer must have this status and this error code, and be as the document says. */
async function expect(status, code, template, method, answered) {
    const answer = check(template, method, await answered);
    assert.equal(answer.status, status, answer.body);
    if (code !== undefined) {
        assert.equal(JSON.parse(answer.body).error.code, code);
    }
    return answer;
}

const chats = '/v1/chat/completions';
const ask = (body, options) => call('POST', chats, { body, ...options });
const refused = (status, code, body, options) => expect(status, code, chats, 'post', ask(body, options));

test('F27_the_document_is_valid_openapi', async () => {
    const { valid, errors } = await new Validator().validate(structuredClone(document));
    assert.ok(valid, JSON.stringify(errors));
});

test('F27_geminis_answers_are_as_documented', async () => {
    const body = { contents: [{ parts: [{ text: 'hi' }] }] };
    for (const [status, action, query] of [[200, 'generateContent', ''], [200, 'streamGenerateContent', '?alt=sse'], [400, 'embedContent', '']]) {
        await expect(status, undefined, `/v1beta/models/{model}:${action}`, 'post', call('POST', `/v1beta/models/flat:${action}${query}`, { body }));
    }
    await expect(200, undefined, '/v1beta/models', 'get', call('GET', '/v1beta/models'));
    await expect(401, 401, '/v1beta/models/{model}', 'get', call('GET', '/v1beta/models/flat', { apiKey: null }));
});

test('F27_answers_are_as_documented', async () => {
    const whole = await expect(200, undefined, chats, 'post', ask(chat('flat')));
    for (const field of ['x-holdfast-request-cost', 'x-holdfast-receipt', 'x-holdfast-hold']) {
        assert.ok(whole.headers[field], field);
    }
    const stream = await expect(200, undefined, chats, 'post', ask(chat('flat', { stream: true })));
    assert.equal(stream.headers['content-type'].split(';')[0], 'text/event-stream');
    assert.match(stream.body, /\n: holdfast cost=0\.001 receipt=\d+:\d+:[0-9a-f]{64}\n\n$/);
    assert.ok(stream.trailers['x-holdfast-receipt']);
    const chunk = validatorOf(document.components.schemas.ChatChunk);
    for (const [, data] of stream.body.matchAll(/^data: (\{.*)$/gm)) {
        assert.ok(chunk(JSON.parse(data)), data);
    }
    await expect(200, undefined, '/v1/completions', 'post', call('POST', '/v1/completions', { body: { model: 'flat', prompt: 'hi' } }));
    await expect(200, undefined, '/v1/embeddings', 'post', call('POST', '/v1/embeddings', { body: { model: 'flat', input: 'hi' } }));
    const { messages } = chat('flat');
    for (const [path, body] of [
        ['/v1/messages', { messages }], ['/v1/messages/count_tokens', { messages }],
        ['/v1/responses', { input: 'hi' }], ['/v1/responses/input_tokens', { input: 'hi' }],
        ['/v1/responses/compact', { input: 'hi' }], ['/v1/images/generations', { prompt: 'hi' }],
        ['/v1/images/edits', { prompt: 'hi', images: [{ image_url: 'data:image/png;base64,AAAA' }] }],
    ]) {
        await expect(200, undefined, path, 'post', call('POST', path, { body: { model: 'flat', ...body } }));
        await expect(400, undefined, path, 'post', call('POST', path, { body: { ...body } }));
        await expect(401, undefined, path, 'post', call('POST', path, { apiKey: 'sk-other', body: { model: 'flat', ...body } }));
    }
    await expect(200, undefined, '/v1/moderations', 'post', call('POST', '/v1/moderations', { body: { input: 'hi' } }));
    await expect(200, undefined, '/v1/models', 'get', call('GET', '/v1/models'));
    await expect(200, undefined, '/v1/models/{id}', 'get', call('GET', '/v1/models/flat'));
    await expect(200, undefined, '/v1/model/info', 'get', call('GET', '/v1/model/info'));
    await expect(204, undefined, chats, 'options', call('OPTIONS', chats, { apiKey: null,
        fields: ['Origin: https://a.example.org', 'Access-Control-Request-Method: POST', 'Access-Control-Request-Headers: authorization'] }));
    await expect(200, undefined, '/holdfast.sh', 'get', call('GET', '/holdfast.sh', { apiKey: null }));
    await expect(200, undefined, '/healthz', 'get', call('GET', '/healthz', { apiKey: null }));
    await expect(200, undefined, '/readyz', 'get', call('GET', '/readyz', { apiKey: null }));
    await expect(200, undefined, '/readyz/calls', 'get', call('GET', '/readyz/calls', { apiKey: null }));
});

test('F74_F77_child_keys_and_holds_are_as_documented', async () => {
    const make = async (path, body) => JSON.parse((await expect(200, undefined, path, 'post', call('POST', path, { body }))).body);
    const child = await make('/v1/keys', { budget: '0.0005' });
    await refused(402, 'request_exceeds_budget', chat('flat'), { apiKey: child.api_key });
    await expect(200, undefined, '/v1/key', 'get', call('GET', '/v1/key', { apiKey: child.api_key }));
    await expect(200, undefined, '/v1/keys/{id}', 'delete', call('DELETE', `/v1/keys/${child.id}`));
    await expect(404, 'key_unknown', '/v1/keys/{id}', 'get', call('GET', '/v1/keys/99'));
    await expect(402, 'insufficient_credit', '/v1/keys', 'post', call('POST', '/v1/keys', { body: { budget: '11', set_aside: true } }));
    const { id, token } = await make('/v1/holds', { tool: 'search', amount: '0.01' });
    await expect(200, undefined, '/v1/holds/{id}/settle', 'post', call('POST', `/v1/holds/${id}/settle`, { body: { token, amount: '0.01' } }));
    await expect(409, 'hold_closed', '/v1/holds/{id}/release', 'post', call('POST', `/v1/holds/${id}/release`, { body: { token } }));
});

test('F17_errors_of_requests_are_as_documented', async () => {
    const hello = { messages: [{ role: 'user', content: 'hi' }] };
    await refused(400, 'invalid_json', '{"model"');
    await refused(400, 'missing_required_parameter', { ...hello });
    await refused(400, 'invalid_type', { model: 'flat', ...hello, stream: 1 });
    await refused(400, 'invalid_value', { model: 'flat', ...hello, n: 0 });
    await refused(400, 'duplicate_key', '{"model":"flat","model":"flat","messages":[{"role":"user","content":"hi"}]}');
    await refused(400, 'invalid_header', chat('flat'), { fields: [`Idempotency-Key: ${'k'.repeat(256)}`] });
    await refused(400, 'unbounded_request', chat('flat', { web_search_options: {} }));
    await refused(400, 'model_unpriced', chat('nobody-knows'));
    await expect(400, null, chats, 'post', raw(`POST ${chats} HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n`));
    await refused(401, 'invalid_api_key', chat('flat'), { apiKey: null });
    await refused(401, 'invalid_api_key', chat('flat'), { apiKey: 'sk-other' });
    const gone = await tenant.key('gone');
    await tenant.ctl('key', 'revoke', '--key', String(gone.key));
    await refused(401, 'key_revoked', chat('flat'), { apiKey: gone.api_key });
    const guarded = await tenant.key('guarded');
    await tenant.ctl('guardrail', 'put', '--name', 'g', '--pii', 'block');
    await tenant.ctl('guardrail', 'bind', '--name', 'g', '--scope', 'key', '--subject', 'guarded');
    await refused(400, 'guardrail_blocked', chat('flat', { user: 'a@b.org' }), { apiKey: guarded.api_key });
    await tenant.ctl('guardrail', 'put', '--name', 'g', '--patterns', 'block');
    await refused(503, 'guardrail_unavailable', chat('flat'), { apiKey: guarded.api_key });
    const narrow = await tenant.key('narrow', '--models', 'other');
    await refused(403, 'model_not_allowed', chat('flat'), { apiKey: narrow.api_key });
    await tenant.ctl('customer', 'block', '--name', 'mallory');
    await refused(403, 'customer_blocked', chat('flat', { user: 'mallory' }));
    await expect(404, 'model_not_found', '/v1/models/{id}', 'get', call('GET', '/v1/models/nothing'));
    await expect(404, 'unknown_url', chats, 'post', call('POST', '/v1/nothing'));
    await expect(404, 'not_served', chats, 'post', call('POST', '/v1/files'));
    await expect(404, 'response_not_found', '/v1/responses/{id}', 'get', call('GET', '/v1/responses/resp_1'));
    await refused(415, 'unsupported_encoding', chat('flat'), { fields: ['Content-Encoding: br'] });
    await expect(405, 'method_not_allowed', chats, 'post', call('GET', chats));
    await expect(426, 'websocket_not_served', '/v1/responses', 'post', call('GET', '/v1/responses',
        { fields: ['Upgrade: websocket', 'Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ=='] }));
    await expect(405, 'method_not_allowed', '/v1/models', 'get', call('DELETE', '/v1/models'));
    await expect(401, 'invalid_api_key', '/v1/models', 'get', call('GET', '/v1/models', { apiKey: null }));
    await expect(413, 'body_too_large', chats, 'post', raw(`POST ${chats} HTTP/1.1\r\nHost: a\r\nContent-Length: 99999999\r\n\r\n`));
    await expect(414, null, chats, 'post', raw(`POST /${'u'.repeat(9000)} HTTP/1.1\r\nHost: a\r\n\r\n`));
    await expect(417, null, chats, 'post', raw(`POST ${chats} HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\nExpect: 200-ok\r\n\r\n`));
    await expect(431, null, chats, 'post', raw(`POST ${chats} HTTP/1.1\r\nHost: a\r\nX: ${'x'.repeat(40_000)}\r\n\r\n`));
    await expect(501, null, chats, 'post', raw(`POST ${chats} HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: gzip, chunked\r\n\r\n`));
    await expect(505, null, chats, 'post', raw(`POST ${chats} HTTP/2.0\r\nHost: a\r\n\r\n`));
});

test('F17_F52_refusals_of_the_ledger_are_as_documented', async (t) => {
    const broke = await Tenant.create(cluster, 'broke');
    const penniless = await broke.key('k');
    await refused(402, 'insufficient_credit', chat('flat'), { apiKey: penniless.api_key });
    const small = await tenant.key('small');
    await tenant.budget('key', small.key, '0.0005');
    await refused(402, 'request_exceeds_budget', chat('flat'), { apiKey: small.api_key });
    const one = await tenant.key('one');
    await tenant.budget('key', one.key, '0.001', '--window', 'daily');
    const provider = pauseProvider(t, cluster);
    const held = ask(chat('flat'), { apiKey: one.api_key });
    await until('it is held', async () => (await tenant.show()).open_holds > 0);
    await refused(402, 'budget_in_flight', chat('flat'), { apiKey: one.api_key });
    provider.resume();
    assert.equal((await held).status, 200);
    await refused(402, 'budget_exceeded', chat('flat'), { apiKey: one.api_key });
    await expect(200, undefined, '/v1/key', 'get', call('GET', '/v1/key', { apiKey: one.api_key }));
    await expect(200, undefined, '/api/oauth/usage', 'get', call('GET', '/api/oauth/usage', { apiKey: one.api_key }));
    const polite = await tenant.key('polite');
    await tenant.budget('key', polite.key, '0.0005', '--status', '429');
    await refused(429, 'request_exceeds_budget', chat('flat'), { apiKey: polite.api_key });
    const once = { fields: ['Idempotency-Key: once'] };
    await expect(200, undefined, chats, 'post', ask(chat('flat'), once));
    await refused(409, 'idempotent_repeat', chat('flat'), once);
    await broke.ctl('org', 'pause');
    await refused(429, 'paused', chat('flat'), { apiKey: penniless.api_key });
});

test('F17_failures_of_providers_are_as_documented', async () => {
    for (const status of [400, 402, 404, 409, 413, 422, 429, 500, 503]) { // the provider's own
        const { body } = await expect(status, undefined, chats, 'post', ask(chat('flat', { metadata: { mock_status: String(status) } })));
        assert.ok(body.includes('mock'));
    }
    await refused(502, 'provider_unreachable', chat('nobody'));
    for (const status of ['401', '403']) {
        await refused(502, 'provider_misconfigured', chat('flat', { metadata: { mock_status: status } }));
    }
    await refused(504, 'provider_timeout', chat('slow', { metadata: { mock_hang: '1' } }));
});

test('F27_every_error_in_the_source_is_in_the_document', () => {
    const source = ['edge/dialect', 'edge/exchange', 'edge/hold', 'edge/serve', 'edge/stage']
        .flatMap((folder) => readdirSync(join(root, folder), { recursive: true }).map((name) => join(root, folder, name)))
        .filter((name) => name.endsWith('.c')).map((name) => readFileSync(name, 'utf8')).join('\n');
    const responses = Object.values(document.paths).flatMap((path) => Object.values(path))
        .flatMap((operation) => Object.entries(operation.responses))
        .map(([status, response]) => [status, ours(resolve(response).content?.['application/json']?.schema)]);
    const found = [...source.matchAll(/edge_error_set\([^,]+,\s*(\d{3}),\s*"(\w+)",\s*"(\w+)"/g)];
    assert.ok(found.length >= 12, `only ${found.length} found`);
    for (const [, status, type, code] of found) {
        const error = { message: 'x', type, code, param: null };
        assert.ok(responses.some(([at, schema]) => at === status && validatorOf(schema)({ error })),
            `${status} ${type} ${code}`);
    }
    for (const [, code] of source.matchAll(/edge_error_of_request\(\s*error,[^,]+,\s*"(\w+)"/g)) {
        const error = { message: 'x', type: 'invalid_request_error', code, param: null };
        assert.ok(responses.some(([at, schema]) => at === '400' && validatorOf(schema)({ error })), code);
    }
});

test('F17_without_a_ledger_it_is_as_documented', async () => {
    for (const n of [1, 2, 3]) {
        await cluster.killNode(n);
    }
    await refused(503, 'ledger_unavailable', chat('flat'));
    await expect(503, 'ledger_unavailable', '/v1/models', 'get', call('GET', '/v1/models'));
    await until('not ready', async () => (await call('GET', '/readyz', { apiKey: null })).status === 503);
    await expect(503, undefined, '/readyz', 'get', call('GET', '/readyz', { apiKey: null }));
    await expect(503, undefined, '/readyz/calls', 'get', call('GET', '/readyz/calls', { apiKey: null }));
});

test('F27_all_that_is_documented_was_seen', () => {
    const late = new Set(['408']); // takes as long as it says: tests/http
    const documented = Object.keys(document.paths[chats].post.responses).filter((status) => !late.has(status) && status !== 'default');
    assert.deepEqual(documented.filter((status) => !seen.get(`${chats} post`).has(status)), []);
});
