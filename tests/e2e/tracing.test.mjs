// SPDX-License-Identifier: Apache-2.0
// F73: spans for OpenTelemetry. They are decoded by OpenTelemetry's own definitions.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { acts, startFronts } from './lib/fronts.mjs';
import { root } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { Tenant, chat, importPrices, nanos, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const require = createRequire(import.meta.url);
const { ExportTraceServiceRequest } = require('@opentelemetry/otlp-transformer/build/src/generated/root.js').opentelemetry.proto.collector.trace.v1;
const CONVENTIONS = new Set(Object.values(require('@opentelemetry/semantic-conventions/incubating')));
CONVENTIONS.add('gen_ai.usage.cache_write.input_tokens'); // The npm package is older than this name.
const page = readFileSync(join(root, 'docs/operate/tracing.md'), 'utf8');

const hex = (bytes) => Buffer.from(bytes ?? []).toString('hex');
const unwrap = (value) => value.arrayValue?.values.map(unwrap) ?? Object.values(value)[0];
const plain = (attributes) => Object.fromEntries(attributes.map(({ key, value }) => [key, unwrap(value)]));
const collector = { spans: [], requests: [], answer: () => 200 };
const server = createServer(async (request, response) => {
    const bytes = await buffer(request);
    const status = await collector.answer();
    const [{ resource, scopeSpans: [{ spans }] }] = ExportTraceServiceRequest.toObject(ExportTraceServiceRequest.decode(bytes), { longs: Number }).resourceSpans;
    collector.requests.push({ url: request.url, headers: request.headers, bytes, resource: plain(resource.attributes) });
    if (status === 200) {
        collector.spans.push(...spans.map((span) => ({
            ...span, traceId: hex(span.traceId), spanId: hex(span.spanId), parentSpanId: hex(span.parentSpanId), is: plain(span.attributes),
        })));
    }
    response.writeHead(status).end();
});
await once(server.listen(0, '127.0.0.1'), 'listening');
after(() => server.close().closeAllConnections());

const cluster = Cluster.make({ after }, { nodes: 1, edges: 1 });
await cluster.init();
let scripted; // This function writes the response of the provider `odd`.
const urlOf = await startFronts({ after }, cluster.providerUrl, (name) => ({ down: acts.status(503), odd: ({ res }) => scripted(res) })[name]);
const file = join(cluster.dir, 'edge-1.conf');
const own = readFileSync(file, 'utf8').replace(/^workers = .*\n/m, '').replace('[edge]\n', '[edge]\nworkers = 1\nmetrics = 127.0.0.1:0\n');
const example = page.match(/```ini\n(.*?)```/s)[1].replace('4318', server.address().port);
writeFileSync(join(cluster.dir, 'otel.header'), '\ufeffAuthorization: Basic c2VjcmV0\r\n');
const ODD_KEY = 'sk-odd-0123456789abcdefghij';
writeFileSync(join(cluster.dir, 'odd.key'), ODD_KEY);
writeFileSync(file, `${own}
[provider down]\nbase_url = ${urlOf('down')}
[provider up]\nbase_url = ${urlOf('up')}\nkind = mistral
[target two down]\npriority = 1\nprice_model = m
[target two up]\npriority = 2\nupstream_model = m
[provider odd]\nbase_url = ${urlOf('odd')}\napi_key_file = odd.key
[route odd]\nprovider = odd\nprice_model = m
[provider claude]\nbase_url = ${urlOf('claude')}\nkind = anthropic
[route claude]\nprovider = claude\nprice_model = m
[provider google]\nbase_url = ${cluster.providerUrl.replace(/\/v1$/, '')}/v1beta/openai\nkind = gemini
[route gemini]\nprovider = google\nprice_model = m
${example}credential_file = otel.header\nheader = X-Scope-OrgID: 7\ntimeout_ms = 60000\n`);
await cluster.startAll();
await importPrices(cluster, { m: priced({ input_cost_per_token: '1e-6', output_cost_per_token: '2e-6' }) });
const tenant = await Tenant.create(cluster, 'acme', { deposit: '100' });
const key = await tenant.key('any');
const [, metricsPort] = await cluster.edges.get(1).waitLine(/"event":"metrics_listening".*"port":(\d+)/);
const counted = async (end) => Number((await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text())
    .match(new RegExp(`^holdfast_edge_spans_total{end="${end}"} (\\d+)`, 'm'))[1]);

const PARENT = '00f067aa0ba902b7';
/** A call in a trace of its own. spans() waits for them: the call's first, then its tries. */
async function traced(body, { apiKey = key.api_key, headers, flags = '01', ...options } = {}) {
    const trace = hex(randomBytes(16));
    const answer = await post(cluster.edgeUrl(1), apiKey, body, { headers: { traceparent: `00-${trace}-${PARENT}-${flags}`, ...headers }, ...options });
    const got = () => collector.spans.filter((span) => span.traceId === trace).sort((a, b) => a.kind - b.kind);
    return { ...answer, got, spans: () => until('the spans', () => got()[0]?.kind === 2 && got()) };
}
const has = (span, expected) => assert.deepEqual(Object.fromEntries(Object.keys(expected).map((name) => [name, span.is[name]])), expected);

test('F73_a_call_and_its_tries_continue_the_clients_trace_with_cost_and_decision', async () => {
    const before = Date.now();
    const answer = await traced(chat('two', { text: 'a private prompt', user: 'Zoë' }), { headers: { tracestate: 'a=b', 'x-holdfast-agent': 'bot' } });
    const [call, first, second] = await answer.spans();
    const { usage } = JSON.parse(answer.body);
    const cost = Number(nanos(answer.headers['x-holdfast-request-cost']));
    assert.deepEqual([call, first, second].map((span) => [span.name, span.kind, span.parentSpanId, span.status?.code, span.traceState]), [
        ['POST /v1/chat/completions', 2, PARENT, undefined, 'a=b'], ['chat two', 3, call.spanId, 2, 'a=b'], ['chat m', 3, call.spanId, undefined, 'a=b']]);
    const times = [call.startTimeUnixNano, first.startTimeUnixNano, first.endTimeUnixNano, second.startTimeUnixNano, second.endTimeUnixNano, call.endTimeUnixNano];
    assert.deepEqual(times, times.toSorted((a, b) => a - b));
    assert.ok(times[0] / 1e6 >= before - 1 && times[5] / 1e6 <= Date.now() + 1, `${times}`);
    has(call, {
        'holdfast.decision': 'held', 'holdfast.tries': 2, 'holdfast.total_nanos': cost, 'holdfast.org': tenant.org, 'holdfast.key': key.public,
        'holdfast.customer': 'Zoë', 'gen_ai.agent.name': 'bot', 'http.response.status_code': 200, 'gen_ai.usage.input_tokens': undefined,
    });
    has(first, { 'error.type': '503', 'holdfast.settlement': 'released', 'holdfast.cost_nanos': 0, 'gen_ai.provider.name': 'down', 'holdfast.try': 1 });
    assert.ok(first.is['holdfast.held_nanos'] > 0 && second.is['holdfast.held_nanos'] >= cost, 'a try shows its hold');
    has(first, { 'gen_ai.response.id': undefined, 'gen_ai.response.finish_reasons': ['error'] });
    has(second, {
        'gen_ai.operation.name': 'chat', 'gen_ai.provider.name': 'mistral_ai', 'gen_ai.request.model': 'm', 'gen_ai.request.max_tokens': 16,
        'gen_ai.usage.input_tokens': usage.prompt_tokens, 'gen_ai.usage.output_tokens': usage.completion_tokens,
        'holdfast.settlement': 'settled', 'holdfast.cost_source': 'usage', 'holdfast.cost_nanos': cost, 'holdfast.cost_usd': cost / 1e9,
        'holdfast.hold': answer.headers['x-holdfast-hold'], 'server.address': '127.0.0.1', 'server.port': Number(new URL(urlOf('up')).port),
    });
    const [{ url, headers, resource, bytes }] = collector.requests;
    assert.deepEqual([url, headers['content-type'], headers.authorization, headers['x-scope-orgid'], resource['service.name']],
        ['/v1/traces', 'application/x-protobuf', 'Basic c2VjcmV0', '7', 'holdfast-edge']);
    assert.doesNotMatch(bytes.toString('latin1'), new RegExp(`private|says 503|${key.api_key.slice(-12)}`));
});

const summaryOf = ({ is }) => ['id', 'model', 'finish_reasons'].map((name) => is[`gen_ai.response.${name}`]);

test('F73_spans_have_the_names_that_a_child_key_has_fixed', async () => {
    const headers = { 'x-holdfast-agent': 'bot', 'x-holdfast-session': 'made-up' };
    for (const [budget, status, count] of [['1', 200, 2], ['0.000000001', 402, 1]]) {
        const cut = await post(cluster.edgeUrl(1), key.api_key, { budget, customer: 'fixed', session: 'run-1' }, { path: '/v1/keys' });
        const answer = await traced(chat('m', { user: 'another' }), { apiKey: JSON.parse(cut.body).api_key, headers });
        const spans = await answer.spans();
        assert.deepEqual([answer.status, spans.length], [status, count]);
        for (const span of spans) {
            has(span, { 'holdfast.customer': 'fixed', 'gen_ai.conversation.id': 'run-1', 'gen_ai.agent.name': 'bot' });
        }
    }
});

test('F123_spans_have_the_customer_and_environment_of_a_bound_key', async () => {
    const headers = { 'x-holdfast-agent': 'bot', 'x-holdfast-env': 'made-up' };
    const bound = await tenant.key('bound', '--customer', 'ann', '--env', 'prod');
    for (const [apiKey, customer, env] of [[bound.api_key, 'ann', 'prod'], [key.api_key, 'bob', 'made-up']]) {
        for (let call = 0; call < 2; call++) {
            const spans = await (await traced(chat('m', { user: 'bob' }), { apiKey, headers })).spans();
            assert.equal(spans.length, 2);
            for (const span of spans) {
                has(span, { 'holdfast.customer': customer, 'holdfast.env': env, 'gen_ai.agent.name': 'bot' });
            }
        }
    }
});

test('F73_a_try_has_the_id_model_and_finish_reasons_of_the_provider_in_each_api', async () => {
    const contents = [{ role: 'user', parts: [{ text: 'hi' }] }];
    for (const stream of [false, true]) {
        const [metadata, generationConfig] = [{ mock_tokens: '3' }, { maxOutputTokens: 16 }];
        const calls = [
            ['/v1/chat/completions', chat('m', { stream, metadata, n: 2 }), /^(stop),\1$/],
            ['/v1/messages', chat('claude', { stream, metadata }), /^end_turn$/],
            ['/v1/chat/completions', chat('claude', { stream }), /^(end_turn|max_tokens)$/], // translated
            ['/v1/responses', { model: 'm', input: 'hi', max_output_tokens: 16, store: false, stream, metadata }, /^completed$/],
            [`/v1beta/models/gemini:${stream ? 'streamGenerateContent?alt=sse' : 'generateContent'}`, { contents, generationConfig }, /^(STOP|MAX_TOKENS)$/],
        ];
        await Promise.all(calls.map(async ([path, body, reasons]) => {
            const answer = await traced(body, { path });
            const text = answer.body.toString();
            assert.equal(answer.status, 200, text);
            const [id, model, got] = summaryOf((await answer.spans())[1]);
            assert.match(text, new RegExp(`"(id|responseId)": ?"${id}"`));
            assert.match(text, new RegExp(`"(model|modelVersion)": ?"${model}"`));
            assert.match(String(got), reasons, path);
        }));
    }
});

test('F73_odd_values_of_a_response_stay_out_of_its_span', async () => {
    const usage = { prompt_tokens: 9, completion_tokens: 1, prompt_tokens_details: { cache_write_tokens: 4 } };
    const choice = (index, finish_reason) => ({ index, finish_reason, message: { content: 'a private answer' } });
    const tryOf = async (response, rest) => {
        scripted = (res) => res.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify({ usage, ...response }), 'latin1');
        return (await (await traced(chat('odd', rest))).spans())[1];
    };
    const [id, model, reason] = ['i'.repeat(128), 'm'.repeat(128), 'r'.repeat(40)];
    const longest = await tryOf({ id, model, choices: Array.from({ length: 9 }, (_, i) => choice(8 - i, i === 8 ? 'length' : reason)) }, { n: 9 });
    assert.deepEqual(summaryOf(longest), [id, model, ['length', ...Array(7).fill(reason)]]);
    has(longest, { 'gen_ai.usage.cache_write.input_tokens': 4, 'gen_ai.usage.cache_creation.input_tokens': 4 });
    for (const response of [
        { id: `${id}i`, model: `${model}m`, choices: [choice(0, `${reason}r`)] },
        { id: 'a\xff', model: 7, choices: [choice(0, 'a private reason'), choice(1e9, 'stop')] },
        { id: `of-${ODD_KEY}`, choices: [choice(0, 'stop')] },
    ]) {
        assert.deepEqual(summaryOf(await tryOf(response)), [undefined, undefined, undefined]);
    }
    assert.ok(collector.requests.every(({ bytes }) => !bytes.includes('private')));
    const cut = await traced(chat('m', { stream: true, metadata: { mock_cut_after: '2' } }));
    assert.deepEqual(summaryOf((await cut.spans())[1]).slice(1), ['m', ['error']]);
});

test('F73_streams_refusals_and_odd_parents', async () => {
    const poor = await tenant.key('poor');
    await tenant.budget('key', poor.key, '0.000001');
    const unsampled = await traced(chat('m'), { flags: '00' });
    await post(cluster.edgeUrl(1), key.api_key, chat('m', { user: 'orphan' }), { headers: { traceparent: `00-${'0'.repeat(32)}-${PARENT}-01` } });
    const [stream, refused, wrong] = await Promise.all([
        traced(chat('m', { stream: true })), traced(chat('m'), { apiKey: poor.api_key }), traced('{"model": "m", "messages": "a private'),
    ].map(async (answer) => (await answer).spans()));
    assert.ok(stream[1].is['gen_ai.response.time_to_first_chunk'] > 0 && stream[1].is['gen_ai.usage.output_tokens'] > 0);
    assert.deepEqual([refused.length, refused[0].status, refused[0].is['holdfast.ledger_index'] > 0], [1, undefined, true]);
    has(refused[0], { 'holdfast.decision': 'refused', 'holdfast.ceiling': 'budget', 'http.response.status_code': 402, 'holdfast.total_nanos': 0 });
    has(wrong[0], { 'holdfast.decision': 'none', 'http.response.status_code': 400, 'holdfast.hold': undefined });
    const orphan = collector.spans.find((span) => span.kind === 2 && span.is['holdfast.customer'] === 'orphan');
    assert.deepEqual([orphan.parentSpanId, /[^0]/.test(orphan.traceId), unsampled.got()], ['', true, []]);
    for (const name of new Set(collector.spans.flatMap((span) => Object.keys(span.is)))) {
        assert.ok(name.startsWith('holdfast.') || CONVENTIONS.has(name), `${name} is no convention`);
        assert.ok(page.includes(`\`${name}\``), `${name} is not in the manual`);
    }
});

test('F73_calls_go_on_while_the_collector_is_silent_and_spans_beyond_the_limit_are_counted', async (t) => {
    const { promise, resolve } = Promise.withResolvers();
    const agent = new Agent({ keepAlive: true });
    t.after(() => agent.destroy());
    const headers = { tracestate: `a=${'b'.repeat(510)}`, ...Object.fromEntries(['agent', 'user', 'env'].map((name) => [`x-holdfast-${name}`, 'n'.repeat(128)])) };
    const before = await until('the counts', async () => await counted('sent') === collector.spans.length && collector.spans.length);
    let calls = 0;
    collector.answer = () => promise;
    await until('dropped spans', async () => {
        const answers = await Promise.all(Array.from({ length: 32 }, () => traced(chat('m', { user: 'n'.repeat(128) }), { agent, headers })));
        assert.deepEqual([...new Set(answers.map(({ status }) => status))], [200]);
        calls += answers.length;
        return await counted('dropped') > 0;
    }, { everyMs: 0 });
    collector.answer = () => 200;
    resolve(503); // so the request that has waited comes again
    await until('each span is counted', async () => await counted('sent') + await counted('dropped') === before + 2 * calls);
    assert.deepEqual([new Set(collector.spans.map((span) => span.spanId)).size, await counted('failed')], [await counted('sent'), 0]);
    collector.answer = () => 401;
    await traced(chat('m'));
    await until('a refusal is final', async () => await counted('failed') === 2);
    collector.answer = () => 200;
});

test('F73_an_edge_that_stops_sends_its_last_spans', async () => {
    const answer = await traced(chat('m'));
    await cluster.endEdge(1);
    assert.equal(answer.got().length, 2);
});

test('F73_a_wrong_section_names_its_fault', async () => {
    writeFileSync(join(cluster.dir, 'bare.header'), 'c2VjcmV0\n');
    for (const [keys, words] of [
        ['endpoint = collector:4318', /endpoint.*expected http/],
        ['endpoint = http://127.0.0.1:4317', /gRPC/],
        ['endpoint = http://127.0.0.1:9\ncredential_file = bare.header', /expected one header field/],
        ['endpoint = http://collector.example.com\ncredential_file = otel.header', /endpoint.*clear text/],
        ['endpoint = http://127.0.0.1:9\nsample_percent = 0.5', /sample_percent/],
    ]) {
        writeFileSync(file, `${own}\n[otel]\n${keys}\n`);
        const { stderr } = await run(cluster.program('holdfast-edge'), ['--check', '--config', file], { env: cluster.env, check: false });
        assert.match(stderr, words);
        assert.doesNotMatch(stderr, /c2VjcmV0/);
    }
});
