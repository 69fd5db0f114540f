// SPDX-License-Identifier: Apache-2.0
// docs/guides/batches.md: both official SDKs make batches at two edges. A relay before the mock keeps what the provider
// gets, and can fail a request. HOLDFAST_BATCH_MB=200 makes the large batches as large as providers allow.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, mkdirSync, openAsBlob, readFileSync, readdirSync, readlinkSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { request as requestTls } from 'node:https';
import { join } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { toFile } from 'openai';
import { Cluster } from './lib/cluster.mjs';
import { WITH_DASHBOARD, assertAccessible, launchBrowser } from './lib/dashboard.mjs';
import { inspectable } from './lib/place.mjs';
import { Tenant, edgesReady, importPrices, post, priced } from './lib/tenant.mjs';
import { screenOf } from './lib/terminal.mjs';
import { until } from './lib/wait.mjs';

const LARGE_MB = Number(process.env.HOLDFAST_BATCH_MB ?? 12);
const CHAT = '/v1/chat/completions';
const cluster = Cluster.make({ after }, { ...WITH_DASHBOARD, edges: 2, env: inspectable() });
await cluster.startMock();
const mock = new URL(cluster.providerUrl);

/** @type {{path: string, body: string, version: unknown}[]} the POSTs that have reached the provider, with their first bytes */
const posts = [];
/** @type {((response: import('node:http').ServerResponse) => void) | null} answers the next POST */
let fault = null;
const relay = createServer({ keepAliveTimeout: 0 }, (from, response) => {
    const got = { path: from.url, body: '', version: from.headers['anthropic-version'] };
    from.on('data', (piece) => {
        got.body += got.body.length < 65536 ? piece : '';
    });
    if (from.method === 'POST') {
        posts.push(got);
    }
    if (from.method === 'POST' && fault) {
        from.on('end', fault.bind(null, response));
        fault = null;
        return;
    }
    from.pipe(request(new URL(from.url, mock), { method: from.method, headers: from.headers }, (answer) => {
        response.on('close', () => answer.destroy());
        answer.pipe(response.writeHead(answer.statusCode, answer.headers));
    }).on('error', () => response.destroy()));
}).listen(0, '127.0.0.1');
await once(relay, 'listening');
after(() => relay.close().closeAllConnections());
cluster.providerUrl = `http://127.0.0.1:${relay.address().port}/v1`;

await cluster.init();
await cluster.startNode(1);
await cluster.leader();
await cluster.ctl('service', 'make', '--name', 'batches', '--rights', 'batches', '--out', join(cluster.dir, 'batches.token'));
const spool = join(cluster.dir, 'spool');
mkdirSync(spool);
writeFileSync(join(cluster.dir, 'foreign.key'), `${'5a'.repeat(32)}\n`, { mode: 0o600 });
for (const [n, keys] of [[1, 'drain_timeout_ms = 200\n'], [2, 'max_body = 100000\nspool_max = 2000000\nforeign_keys = foreign.key\n']]) {
    const conf = join(cluster.dir, `edge-${n}.conf`);
    writeFileSync(conf, `${readFileSync(conf, 'utf8').replace('[edge]\n', `[edge]\nspool_dir = ${spool}\n${keys}`)}
[batches]\ntoken_file = batches.token\npoll_ms = 100
[route house]\nprovider = mock\nupstream_model = tiny\nmax_output = 50\n`);
    await cluster.startEdge(n);
}
const prices = (output) => ({
    tiny: priced({
        input_cost_per_token: '0.000002', input_cost_per_token_batches: '0.000001',
        output_cost_per_token: '0.00002', output_cost_per_token_batches: output, max_input_tokens: 200_000,
    }),
    painter: priced({ mode: 'image_generation', output_cost_per_image: '0.04' }),
    tiered: priced({ input_cost_per_token: '0.000001', input_cost_per_token_above_1k_tokens: '0.0001', output_cost_per_token: '0.000001' }),
});
await importPrices(cluster, prices('0.00001'));

const control = (what) => fetch(new URL(`/mock/batches/${what}`, mock), { method: 'POST' });
await control('wait');

const clients = (apiKey, edge = 1, maxRetries = 0) => ({
    openai: cluster.openai(edge, apiKey, { maxRetries }),
    claude: new Anthropic({ baseURL: cluster.edgeUrl(edge), apiKey, maxRetries }).messages.batches,
});
async function customer(deposit = '100') {
    const tenant = await Tenant.create(cluster, `org-${randomUUID()}`, { deposit });
    const key = (await tenant.key('first')).api_key;
    return { tenant, key, ...clients(key) };
}
const ask = (content, more) => ({ model: 'tiny', max_tokens: 8, messages: [{ role: 'user', content }], ...more });
const line = (id, body, url = CHAT) => JSON.stringify({ custom_id: id, method: 'POST', url, body });
const upload = async (openai, text, more) => openai.files.create({ file: await toFile(Buffer.from(text), 'in.jsonl'), purpose: 'batch', ...more });
const order = (openai, file, more, options) => openai.batches.create({ input_file_id: file.id, endpoint: CHAT, completion_window: '24h', ...more }, options);
const linesOf = async (openai, id) => (await (await openai.files.content(id)).text()).trim().split('\n').map((one) => JSON.parse(one));
const ids = async (pages) => (await Array.fromAsync(pages)).map(({ id }) => id);
const refused = (promise, status, code, message = /./) => assert.rejects(promise, (error) => {
    const body = error.error.error ?? error.error;
    assert.deepEqual([error.status, body.code ?? body.details.error_code], [status, code], error.message);
    assert.match(body.message, message);
    return true;
});
const spools = (edge) => {
    const folder = `/proc/${cluster.edges.get(edge).pid}/fd`;
    return readdirSync(folder).filter((fd) => {
        try {
            return readlinkSync(join(folder, fd)).startsWith(spool);
        } catch {
            return false;
        }
    }).length;
};
/** An upload to edge 1 that has begun to fill its spool. */
async function unfinished(key) {
    const before = spools(1);
    const call = requestTls(`${cluster.edgeUrl(1)}/v1/messages/batches`, { method: 'POST', headers: { 'x-api-key': key } });
    call.on('error', () => {}).write(`{"requests":[${Array(100).fill(JSON.stringify({ custom_id: 'a', params: ask('x'.repeat(9000)) }))}`);
    await until('a spool', () => spools(1) > before);
    return call;
}

test('F72_openai_a_file_from_one_edge_is_a_batch_at_another', async () => {
    const { tenant, key, openai } = await customer();
    const other = clients(key, 2).openai;
    const unbounded = { model: 'house', messages: ask('hi').messages };
    const file = await upload(openai, `\ufeff${line('a', unbounded)}\r\n\r\n  \n${line('b', ask('hi', { model: 'house' }))}`,
        { expires_after: { anchor: 'created_at', seconds: 7200 } });
    assert.match(posts.at(-1).body, /name="expires_after\[seconds\]"\r\n\r\n7200\r\n/);
    assert.deepEqual(await other.files.retrieve(file.id), file);
    assert.deepEqual(await other.withOptions({ baseURL: `${cluster.edgeUrl(2)}/openai` }).files.retrieve(file.id), file, "Azure's path");
    const sent = await linesOf(other, file.id);
    assert.deepEqual(sent.map(({ custom_id: id, body }) => [id, body.model, body.max_tokens]), [['a', 'tiny', 50], ['b', 'tiny', 8]]);

    const batch = await order(other, file, { metadata: { run: '7' } });
    assert.deepEqual([batch.input_file_id, batch.metadata], [file.id, { run: '7' }]);
    const input = sent.reduce((sum, { body }) => sum + JSON.stringify(body).length + 64 + 16, 0);
    assert.equal((await tenant.show()).held_nanos, input * 1000 + 58 * 10_000, 'all lines, at batch prices');
    await control('end');
    const ended = await openai.batches.retrieve(batch.id);
    assert.deepEqual([ended.id, ended.status, ended.input_file_id], [batch.id, 'completed', file.id]);
    const results = await linesOf(openai, ended.output_file_id);
    assert.deepEqual(results.map((one) => [one.custom_id, one.response.status_code]), [['a', 200], ['b', 200]]);
    await tenant.quiet();
    assert.deepEqual(await other.files.delete(ended.output_file_id), { id: ended.output_file_id, object: 'file', deleted: true });

    const again = await order(openai, { id: ended.input_file_id });
    assert.equal((await other.batches.cancel(again.id)).status, 'cancelling');
    assert.deepEqual(await ids(openai.batches.list({ limit: 1 })), [again.id, batch.id]);
    assert.ok((await openai.files.delete(file.id)).deleted);
    await assert.rejects(order(openai, file), { status: 400, message: /input_file_id is no file/ });
    await tenant.quiet();
});

test('F72_anthropic_results_come_through_the_edge', async () => {
    const { tenant, key, claude } = await customer();
    const other = clients(key, 2).claude;
    const made = [];
    for (const id of ['a', 'b', 'c']) {
        made.unshift((await claude.create({ requests: [{ custom_id: id, params: ask('hi', { model: 'house' }) }] })).id);
    }
    assert.deepEqual(JSON.parse(posts.at(-1).body), { requests: [{ custom_id: 'c', params: ask('hi') }] });
    assert.deepEqual(await ids(other.list({ limit: 2 })), made);
    assert.deepEqual(await ids(other.list({ limit: 1, before_id: made[2] })), [made[1], made[0]]);
    await refused(other.delete(made[1]), 409, 'batch_not_settled');
    assert.equal((await other.cancel(made[2])).processing_status, 'canceling');
    await control('end');
    const path = `/v1/messages/batches/${made[0]}/results`;
    assert.equal((await other.retrieve(made[0])).results_url, cluster.edgeUrl(2) + path);
    const behind = async (headers) => (await other.retrieve(made[0], {}, { headers })).results_url;
    assert.equal(await behind({ 'x-forwarded-proto': 'https', 'x-forwarded-host': 'llm.example.com' }), `https://llm.example.com${path}`);
    assert.equal(await behind({ 'x-forwarded-for': '192.0.2.1' }), path);
    for (const headers of [{}, { 'x-forwarded-for': '192.0.2.1' }]) {
        const results = await Array.fromAsync(await other.results(made[0], {}, { headers }));
        assert.deepEqual(results.map((one) => [one.custom_id, one.result.type]), [['c', 'succeeded']]);
    }
    await tenant.quiet();
    assert.equal((await other.delete(made[1])).id, made[1]);
    assert.deepEqual(await ids(other.list({ limit: 1 })), [made[0], made[2]]);
});

test('F72_a_batch_has_the_version_of_its_client_and_holds_the_window_of_its_betas', async () => {
    const { tenant, claude } = await customer();
    const params = ask([{ type: 'document', source: { type: 'url', url: 'http://127.0.0.1:9/a.pdf' } }]);
    const held = async (headers) => {
        const before = (await tenant.show()).held_nanos;
        await claude.create({ requests: [{ custom_id: 'a', params }] }, { headers });
        return (await tenant.show()).held_nanos - before;
    };
    const usual = await held({ 'anthropic-version': '2026-10-21' });
    assert.equal(posts.at(-1).version, '2026-10-21');
    assert.equal(await held({ 'anthropic-version': null, 'anthropic-beta': 'context-1m-2025-08-07' }), usual + 800_000 * 1000);
    assert.equal(posts.at(-1).version, '2023-06-01');
    await control('end');
});

test('F61_a_refusal_in_a_batch_costs_only_what_the_provider_bills', async () => {
    const { tenant, claude } = await customer();
    const refusal = (kind, tokens) => ({ custom_id: `c${kind}`, params: ask('x'.repeat(400), { metadata: { mock_refusal: kind, mock_prompt_tokens: tokens } }) });
    await claude.create({ requests: [refusal(1, 90), refusal(2, 7)] });
    await control('end');
    await tenant.quiet();
    assert.equal((await tenant.show()).usage_nanos, 7 * 1000);
});

test('F72_no_tenant_reaches_the_batches_of_another', async () => {
    const [acme, evil] = [await customer(), await customer()];
    const file = await upload(acme.openai, line('a', ask('hi')));
    const batch = await order(acme.openai, file);
    const inline = await acme.claude.create({ requests: [{ custom_id: 'a', params: ask('hi') }] });
    await control('end');
    const output = (await acme.openai.batches.retrieve(batch.id)).output_file_id;
    const own = await upload(evil.openai, line('a', ask('hi')));
    const bare = (id) => id.slice(0, id.indexOf('_hf'));
    const before = posts.length;
    for (const id of [file.id, output, bare(file.id), bare(file.id) + own.id.slice(bare(own.id).length)]) {
        for (const act of ['retrieve', 'content', 'delete']) {
            await refused(evil.openai.files[act](id), 404, 'file_not_found');
        }
        await refused(order(evil.openai, { id }), 404, 'file_not_found');
    }
    for (const act of ['retrieve', 'cancel']) {
        await refused(evil.openai.batches[act](batch.id), 404, 'batch_not_found');
    }
    for (const act of ['retrieve', 'cancel', 'results', 'delete']) {
        await refused(evil.claude[act](inline.id), 404, 'batch_not_found');
    }
    assert.deepEqual([await ids(evil.openai.batches.list()), await ids(evil.claude.list())], [[], []]);
    await refused(evil.openai.files.list(), 404, 'not_served');
    await refused(order(acme.openai, { id: output }), 404, 'file_not_found');
    await refused(upload(clients(`${acme.key.slice(0, -4)}0000`).openai, line('a', ask('hi'))), 401, 'invalid_api_key');
    assert.equal(posts.length, before);
});

test('F72_guardrails_read_each_line_and_each_answer', async () => {
    const { tenant, openai: free } = await customer();
    const { openai, claude } = clients((await tenant.key('guarded')).api_key);
    const rules = (...args) => tenant.ctl('guardrail', 'put', '--name', 'g', ...args);
    await rules('--pii', 'redact', '--words', 'block', '--word-list', 'heron');
    await tenant.ctl('guardrail', 'bind', '--name', 'g', '--scope', 'key', '--subject', 'guarded');
    const texts = ['hi', 'write to ada@lovelace.org', 'a heron'];
    const text = (n) => texts.slice(0, n).map((one, i) => line(`id-${i}`, ask(one))).join('\n\n');
    const requests = (n) => ({ requests: texts.slice(0, n).map((one, i) => ({ custom_id: `id-${i}`, params: ask(one) })) });
    const before = posts.length;
    await refused(upload(openai, text(3)), 400, 'guardrail_blocked', /^Line 5 \(custom_id 'id-2'\): The guardrail 'g' blocked/);
    await refused(claude.create(requests(3)), 400, 'guardrail_blocked', /^requests\[2\] \(custom_id 'id-2'\): /);
    assert.equal(posts.length, before);

    const file = await upload(openai, text(2));
    const { data: inline, response } = await claude.create(requests(2)).withResponse();
    assert.equal(response.headers.get('x-holdfast-guardrail'), 'pii=redact, restore=none');
    assert.deepEqual(posts.slice(before).map(({ body }) => /write to [^"]*/.exec(body)[0]), Array(2).fill('write to <EMAIL_1>'));
    await refused(order(openai, await upload(free, text(3))), 400, 'file_outdated', /guardrails/);
    const narrow = clients((await tenant.key('narrow', '--models', 'tiered')).api_key).openai;
    await refused(upload(narrow, text(1)), 403, 'model_not_allowed');
    await refused(order(narrow, await upload(free, text(1))), 403, 'model_not_allowed');
    await tenant.ctl('team', 'create', '--name', 'few', '--models', 'tier*');
    const ofTeam = clients((await tenant.key('of-team', '--team', 'few')).api_key).openai;
    await refused(upload(ofTeam, text(1)), 403, 'model_not_allowed', /list of models of its team/);
    await tenant.ctl('team', 'set', '--team', 'few', '--models', 't*');
    await upload(ofTeam, text(1));
    await upload(openai, line('long', ask('hi', { user: `${'_'.repeat(120)}/a@bc.de` })));
    assert.match(posts.at(-1).body, /"user":"_{120}\/<EMAIL_/, 'a placeholder may make an ID longer than a name');

    const batch = await order(openai, file);
    await control('end');
    const output = (await openai.batches.retrieve(batch.id)).output_file_id;
    const said = async (client) => (await linesOf(client, output)).map((one) => one.error?.code ?? one.response.body.choices[0].message.content);
    const plain = await said(free);
    const word = plain[0].split(' ')[1];
    await rules('--words', 'redact', '--word-list', word);
    assert.equal((await said(openai))[0], plain[0].replaceAll(word, '<WORD>'));
    await rules('--words', 'block');
    assert.equal((await said(openai))[0], 'guardrail_blocked');
    const [first] = await Array.fromAsync(await claude.results(inline.id));
    assert.deepEqual([first.custom_id, first.result.type], ['id-0', 'errored']);
    await refused(order(openai, file), 400, 'file_outdated');
    await rules('--moderation', 'block', '--moderate-answers', 'yes');
    await refused(upload(openai, text(1)), 400, 'guardrail_blocked', /moderator/);
    await assert.rejects(said(openai), { message: /moderator/ });
});

test('F72_a_bad_batch_is_refused_by_its_line', async () => {
    const { key, openai } = await customer();
    const good = line('a', ask('hi'));
    const before = posts.length;
    for (const [text, status, code, message] of [
        ['\n', 400, 'invalid_value', /no requests/],
        [`[${good}]`, 400, 'missing_required_parameter', /one request on each line/],
        [Buffer.from(`\ufeff${good}`, 'utf16le'), 400, 'invalid_json', /one request on each line, in UTF-8/],
        [`${good}\n{"custom_id"`, 400, 'invalid_json', /^Line 2: /],
        [`${good}\n${line('b', ask('hi', { model: 'house' }))}`, 400, 'batch_mixed', /^Line 2 \(custom_id 'b'\).*same model.*'tiny'.*'house'/],
        [`${good}\n${line('b', ask('hi', { user: 'ann' }))}`, 400, 'batch_mixed', /same customer/],
        [`${good}\n${line('b', { model: 'tiny', input: 'hi' }, '/v1/embeddings')}`, 400, 'batch_mixed', /same url/],
        [`${good.slice(0, -1)},"body":{}}`, 400, 'invalid_value', /once each/],
        [line('a', ask('hi'), '/v1/videos'), 400, 'not_served', /'url' must be/],
        [line('a', ask('hi', { stream: true })), 400, 'not_served', /no streams/],
        [line('a', { model: 'tiny', input: 'hi', previous_response_id: 'r' }, '/v1/responses'), 400, 'not_served', /stored/],
        [line('a', { model: 'tiny', input: 'hi', tools: [{ type: 'image_generation' }] }, '/v1/responses'), 400, 'not_served', /'image_generation'/],
        [line('a', ask('hi', { n: 0 })), 400, 'invalid_value', /^Line 1 \(custom_id 'a'\): 'n' must/],
        [line('a', ask('hi', { model: 'new' })), 400, 'model_unpriced', /'new' has no price/],
        [line('a', ask('hi', { model: 'painter' })), 400, 'model_unpriced', /'painter' has no price for/],
        [`x\n${`${good}\n`.repeat(30_000)}`, 400, 'invalid_json', /^Line 1: /], // the SDK is still sending
        [`${good}\n${line('b', ask('x'.repeat(100_000)))}`, 413, 'body_too_large', /^Line 2: .*100000 bytes/],
        [`${line('a', ask('x'.repeat(90_000)))}\n`.repeat(12), 413, 'batch_too_large', /1000000 bytes.*spool_max/],
    ]) {
        await refused(upload(clients(key, 2).openai, text), status, code, message);
    }
    await refused(upload(openai, '%PDF-1.7', { purpose: 'user_data' }), 400, 'not_served', /purpose 'batch'/);
    const inline = async (body, headers) => JSON.parse((await post(cluster.edgeUrl(1), key, body, { path: '/v1/messages/batches', headers })).body).error.message;
    const advised = ask('hi', { tools: [{ type: 'advisor_20260301', name: 'advisor', model: 'wise' }] });
    assert.match(await inline(JSON.stringify({ requests: [{ custom_id: 'a', params: advised }] })), /cannot have 'advisor'/);
    // The route renames the line's model to "tiny", but the provider would run its own "house" as the advisor.
    const renamed = ask('hi', { model: 'house', tools: [{ type: 'advisor_20260301', name: 'advisor', model: 'house' }] });
    assert.match(await inline(JSON.stringify({ requests: [{ custom_id: 'a', params: renamed }] })), /cannot have 'advisor'/);
    assert.match(await inline('{"requests":[],"more":1}'), /and nothing else/);
    assert.match(await inline('', { 'content-length': 300_000_000 }), /the limit is 256 MiB/);
    assert.equal(posts.length, before);

    const asAtAzure = await upload(openai, line('a', ask('hi'), '/chat/completions'));
    assert.equal((await order(openai, asAtAzure, { endpoint: '/chat/completions' })).endpoint, CHAT);
    const file = await upload(openai, good);
    await refused(order(openai, file, { endpoint: '/v1/embeddings' }), 400, 'invalid_value', /'endpoint' must be/);
    await refused(order(openai, file, { metadata: { holdfast_hold: 'x' } }), 400, 'invalid_value', /holdfast_/);
    await refused(order(openai, file, { output_expires_after: { anchor: 'created_at', seconds: 3600 } }), 400, 'not_served');
    await refused(upload(openai, `${good}\n${line('b', ask('hi', { web_search_options: {} }))}`), 400, 'unbounded_request', /^Line 2: /);
});

test('F72_the_whole_batch_stands_under_the_ceilings', async () => {
    const { tenant, openai } = await customer('1');
    const held = async (texts, more) => {
        const before = (await tenant.show()).held_nanos;
        await order(openai, await upload(openai, texts.map((one, i) => line(`${i}`, ask(one, { model: 'tiered', ...more }))).join('\n')));
        return (await tenant.show()).held_nanos - before;
    };
    const long = 'x'.repeat(1000);
    const [one, big] = [await held(['hi']), await held([long])];
    assert.equal(big, (one / 1000 + 998) * 100_000);
    assert.equal(await held([...Array(20).fill('hi'), long]), 20 * one + big, 'each line has its own tier');
    const before = posts.length;
    await refused(held(Array(9).fill(long)), 402, 'insufficient_credit', /does not cover the whole batch\. Ask an administrator to top up\.$/);
    await refused(held(Array(7).fill(long)), 402, 'credit_in_flight', /the whole batch\. Running calls hold part of it; try again shortly\.$/);
    assert.match((await tenant.ctl('hold', 'list')).next, /holdfastctl batch list/);
    assert.match(await screenOf(tenant, 'batch list'), /^\d+ .* tiered +\$0\.\d*[1-9]/m);
    await tenant.budget('customer', 'ann', '0.2');
    await refused(held([long, long], { user: 'ann' }), 402, 'request_exceeds_budget');
    assert.equal(posts.length, before, 'not even a file has reached the provider');
    await tenant.ctl('limit', 'put', '--scope', 'org', '--rpm', '2');
    const file = await upload(openai, line('a', ask('hi')));
    await order(openai, file);
    await refused(order(openai, file), 429, 'rate_limit_exceeded');
    await refused(upload(openai, line('a', ask('hi'))), 429, 'rate_limit_exceeded');
    assert.equal(posts.length, before + 2);
    await control('end');
});

test('F72_a_batch_meets_the_budget_of_a_customer_whom_it_names_as_for_litellm', async () => {
    const { tenant, key } = await customer();
    const { openai, claude } = clients(key, 2);
    await tenant.budget('customer', 'ann', '0.000001');
    const named = { headers: { 'x-litellm-customer-id': 'ann' } };
    const plain = line('a', ask('hi', { user: 'bob' }));
    for (const create of [
        async () => order(openai, await upload(openai, line('a', ask('hi', { safety_identifier: 'ann' })))),
        async () => order(openai, await upload(openai.withOptions({ defaultHeaders: named.headers }), plain)),
        async () => order(openai, await upload(openai, plain), {}, named),
        () => claude.create({ requests: [{ custom_id: 'a', params: ask('hi') }] }, named),
    ]) {
        await refused(create(), 402, 'request_exceeds_budget');
    }
});

test('F115 a batch has the safety_identifier of its requests as its customer, if they all agree', async () => {
    const { tenant, openai } = await customer();
    await tenant.budget('customer', 'ann', '0.000001');
    const create = async (...fields) => order(openai, await upload(openai, fields.map((more, i) => line(`r${i}`, ask('hi', more))).join('\n')));
    const ann = { safety_identifier: 'ann' };
    await refused(create(ann, ann), 402, 'request_exceeds_budget');
    for (const fields of [[ann, { safety_identifier: 'bob' }, ann], [ann, {}], [{}, ann], [{ ...ann, user: 'bob' }], [{ safety_identifier: ['ann'] }]]) {
        assert.match((await create(...fields)).id, /^batch/);
    }
    await refused(create(ann, { user: 'bob' }), 400, 'batch_mixed');
});

test('F123 a batch of a bound key belongs to its customer, whoever the requests name', async () => {
    const { tenant, claude: unbound } = await customer();
    const { openai, claude } = clients((await tenant.key('bound', '--customer', 'globex')).api_key);
    await tenant.budget('customer', 'ann', '0.000001');
    const budget = await tenant.budget('customer', 'globex', '1');
    const requests = ['ann', 'bob', undefined].map((name, i) => ({ custom_id: `r${i}`, params: ask('hi', { metadata: { user_id: name } }) }));
    const lines = ['ann', 'bob', undefined].map((user, i) => line(`r${i}`, ask('hi', { user }))).join('\n');
    await refused(unbound.create({ requests }), 400, 'batch_mixed');

    await claude.create({ requests });
    assert.deepEqual(JSON.parse(posts.at(-1).body), JSON.parse(JSON.stringify({ requests })));
    const file = await upload(openai, lines);
    assert.deepEqual((await linesOf(openai, file.id)).map(({ body }) => body.user), ['ann', 'bob', undefined]);
    await order(openai, file);
    await control('end');
    const { usage_nanos: usage } = await tenant.quiet();
    assert.ok(usage > 0);
    assert.equal((await tenant.counter(budget)).spent_nanos, usage);

    await tenant.budget('customer', 'globex', '0.000001', '--window', 'daily');
    await assert.rejects(claude.create({ requests }), { status: 402 });
    await assert.rejects(order(openai, file), { status: 402 });
});

test('F72_the_overview_tells_why_money_stays_on_hold', async (t) => {
    const { tenant, openai } = await customer();
    await order(openai, await upload(openai, line('a', ask('hi'))));
    const browser = await launchBrowser();
    t.after(() => browser.close());
    const page = await browser.newPage();
    await page.goto((await tenant.ctl('web')).link);
    const held = page.locator('.card', { hasText: 'Running batches' }).locator('data');
    assert.equal(Number(await held.getAttribute('value')), (await tenant.show()).held_nanos);
    await assertAccessible(page);
    await control('end');
});

test('F72_a_batch_is_created_once', async () => {
    const { tenant, key } = await customer();
    const { openai } = clients(key, 1, 2);
    const file = await upload(openai, line('a', ask('hi')));
    let before = posts.length;
    const tries = () => -before + (before = posts.length);
    const answer = (status) => (response) => response.writeHead(status, { 'content-type': 'application/json' }).end('{"error":{"message":"no"}}');
    fault = answer(400);
    await assert.rejects(order(openai, file), { status: 400, message: '400 no' });
    await tenant.quiet();
    fault = answer(401);
    await refused(order(openai, file, {}, { maxRetries: 0 }), 502, 'provider_misconfigured');
    await tenant.quiet();
    assert.equal(tries(), 2);
    for (const unclear of [answer(500), answer(408), (response) => response.destroy()]) {
        fault = unclear;
        await refused(order(openai, file), 502, 'batch_unclear');
    }
    assert.deepEqual([tries(), (await tenant.show()).open_holds], [3, 3]);

    let lost = 0; // the edge's first answer does not reach the SDK
    const losing = cluster.openai(2, key, { async fetch(...args) {
        const response = await fetch(...args);
        return lost++ === 0 ? Promise.reject(new Error('reset')) : response;
    } });
    const batch = await order(losing, file, { metadata: { run: 'lost' } });
    assert.deepEqual([lost, tries(), await ids(openai.batches.list())], [2, 1, [batch.id]]);
    const options = { headers: { 'Idempotency-Key': 'once' } };
    const first = await order(openai, file, {}, options);
    await refused(order(openai, file, {}, options), 409, 'idempotent_repeat', new RegExp(first.id));
    assert.equal(tries(), 1);
    await control('end');
});

test('F72_a_large_batch_does_not_stand_in_memory', async (t) => {
    const { tenant, key, openai } = await customer('100000');
    const status = (name) => Number(new RegExp(`${name}:\\s+(\\d+) kB`).exec(readFileSync(`/proc/${cluster.edges.get(1).pid}/status`, 'utf8'))[1]) / 1024;
    const lines = LARGE_MB * 240;
    const body = ask('the ledger holds '.repeat(235));
    const [jsonl, json] = [join(cluster.dir, 'large.jsonl'), join(cluster.dir, 'large.json')];
    for (let i = 0; i < lines; i++) {
        appendFileSync(jsonl, `${line(`${i}`, body)}\n`);
        appendFileSync(json, `${i === 0 ? '{"requests":[' : ','}${JSON.stringify({ custom_id: `${i}`, params: body })}`);
    }
    appendFileSync(json, ']}');
    await tenant.ctl('guardrail', 'put', '--name', 'g', '--pii', 'redact');
    await tenant.ctl('guardrail', 'bind', '--name', 'g', '--scope', 'org');
    await upload(openai, line('warm', body));
    writeFileSync(`/proc/${cluster.edges.get(1).pid}/clear_refs`, '5'); // resets VmHWM
    const [before, began] = [status('VmRSS'), Date.now()];

    const file = await openai.files.create({ file: new File([await openAsBlob(jsonl)], 'large.jsonl'), purpose: 'batch' });
    const uploadMs = Date.now() - began;
    const batch = await order(openai, file);
    let bytes = 0;
    for await (const piece of (await openai.files.content(file.id)).body) {
        bytes += piece.length;
    }
    assert.equal(bytes, (await openAsBlob(jsonl)).size);
    const inline = await fetch(`${cluster.edgeUrl(1)}/v1/messages/batches`, { method: 'POST', headers: { 'x-api-key': key }, body: await openAsBlob(json) });
    assert.equal((await inline.json()).request_counts.processing, lines);
    await control('end');
    assert.equal((await linesOf(openai, (await openai.batches.retrieve(batch.id)).output_file_id)).length, lines);
    await tenant.quiet();
    const peak = status('VmHWM');
    t.diagnostic(`${bytes} bytes, uploaded in ${uploadMs} ms; the edge had ${before.toFixed(0)} MiB before, and ${peak.toFixed(0)} MiB at most`);
    const sanitized = /lib[at]san|__[at]san_init/.test(readFileSync(cluster.program('holdfast-edge'), 'latin1')); // they keep freed memory
    assert.ok(sanitized || peak - before < 8, `it grew by ${peak - before} MiB`);
});

test('F72_long_lines_count_as_memory_until_their_client_has_read_them', async () => {
    const { key, openai } = await customer();
    const file = await upload(openai, line('a', ask('x'.repeat(15 << 20))));
    const read = async () => (await fetch(`${cluster.edgeUrl(1)}/v1/files/${file.id}/content`, { headers: { 'x-api-key': key } })).body.getReader();
    const readers = [];
    await assert.rejects(async () => {
        while (readers.length < 8) {
            const reader = await read();
            await reader.read();
            readers.push(reader);
        }
    });
    assert.equal(readers.length, 5, 'of 45 MiB each');
    await Promise.all(readers.map((reader) => reader.cancel()));
});

test('F72_rules_prices_clients_and_edges_may_change_halfway', async () => {
    const { tenant, key, openai } = await customer();
    const [cheap, same] = [await upload(openai, line('a', ask('hi'))), await upload(openai, line('a', ask('hi', { model: 'tiered' })))];
    const before = posts.length;
    await until('no spool', () => spools(1) + spools(2) === 0);
    const leaving = await unfinished(key);
    assert.deepEqual(readdirSync(spool), [], 'it has no name');
    leaving.destroy();
    await until('no spool', () => spools(1) === 0);

    const slow = await unfinished((await tenant.key('slow')).api_key);
    await tenant.ctl('guardrail', 'put', '--name', 'g', '--pii', 'block');
    await tenant.ctl('guardrail', 'bind', '--name', 'g', '--scope', 'key', '--subject', 'slow');
    const [answer] = await once(slow.end(']}'), 'response');
    assert.match(await textOf(answer), /guardrails or system prompts have changed/);
    await until('no spool', () => spools(1) === 0);
    assert.deepEqual([posts.length, (await tenant.show()).open_holds], [before, 0]);

    await unfinished(key);
    fault = () => {}; // the provider does not answer
    const cut = assert.rejects(order(openai, same));
    await until('the provider has it', () => posts.length > before);
    await importPrices(cluster, prices('0.000015'));
    cluster.edges.get(1).child.kill('SIGTERM');
    await cut;
    assert.equal((await cluster.endEdge(1)).code, 0); // a second signal: it waits no longer
    await cluster.startEdge(1);
    await edgesReady(cluster);
    await refused(order(openai, cheap), 400, 'file_outdated', /prices/);
    assert.equal((await order(openai, same)).status, 'validating', 'its own price is the same');
    assert.equal((await tenant.show()).open_holds, 2, 'the restart has not ended the unclear hold');
});
