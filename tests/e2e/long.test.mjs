// SPDX-License-Identifier: Apache-2.0
// Long bodies and whole answers: they pass unchanged, and take little more memory than their bytes.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { inspectable } from './lib/place.mjs';
import { Tenant, edgesReady, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const USAGE = '"usage":{"prompt_tokens":3999999,"completion_tokens":1}';
const LONGEST = 128_000; // The output limit of a model whose price does not state it.
const digest = (/** @type {string} */ text) => createHash('sha256').update(text).digest('hex');

/** @type {string[]} digests of the bodies that the provider has got */
const got = [];
/** @type {string | Promise<string>} */
let answer = `{${USAGE}}`;
/** @type {string[]} its next answers, with status 400 */
const refusals = [];
const provider = createServer(async (request, response) => {
    const hash = createHash('sha256');
    await once(request.on('data', (bytes) => hash.update(bytes)), 'end');
    got.push(hash.digest('hex'));
    const refusal = refusals.shift();
    response.statusCode = refusal ? 400 : 200;
    const text = refusal ?? await answer;
    response.setHeader('content-type', text.startsWith('data:') ? 'text/event-stream' : 'application/json').end(text);
}).listen(0, '127.0.0.1');
await once(provider, 'listening');
const { port } = /** @type {import('node:net').AddressInfo} */ (provider.address());
const cluster = await Cluster.start({ after }, { nodes: 1, edges: 1, env: inspectable(), providerUrl: `http://127.0.0.1:${port}/v1` });
after(() => provider.close());
await importPrices(cluster, { m: priced({ input_cost_per_token: '0.000000001', output_cost_per_token: '0.000000001' }) });
const key = (await (await Tenant.create(cluster, 'long', { deposit: '100' })).key('long')).api_key;
const chat = (/** @type {string} */ content) => JSON.stringify({ model: 'm', messages: [{ role: 'user', content }] });

/**
 * Asserts that a new edge's peak of memory rises by at most 1.5 times `bytes` during `work`.
 * @param {import('node:test').TestContext} t @param {number} bytes @param {() => Promise<void>} work
 */
async function fits(t, bytes, work) {
    await cluster.killEdge(1);
    await cluster.startEdge(1);
    await edgesReady(cluster);
    const proc = `/proc/${cluster.edges.get(1).pid}`;
    const peak = () => Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`${proc}/status`, 'latin1'))?.[1]) * 1024;
    const before = peak();
    await work();
    const times = (peak() - before) / bytes;
    t.diagnostic(`${times.toFixed(2)} times ${bytes} bytes`);
    const sanitized = /lib[at]san/.test(readFileSync(`${proc}/maps`, 'latin1')); // it keeps freed memory
    assert.ok(sanitized || times <= 1.5, `the edge took ${times.toFixed(2)} times the bytes`);
}

test('F36_long_bodies_are_edited_without_a_copy', async (t) => {
    const CALLS = 16;
    const body = chat('a "line" of text\n'.repeat(250_000));
    const { promise, resolve } = Promise.withResolvers();
    answer = promise;
    got.length = 0;
    await fits(t, CALLS * body.length, async () => {
        const calls = Array.from({ length: CALLS }, () => post(cluster.edgeUrl(1), key, body));
        await until('all bodies at the provider', () => got.length === CALLS);
        resolve(`{${USAGE}}`);
        assert.deepEqual(new Set((await Promise.all(calls)).map((call) => call.status)), new Set([200]));
    });
    assert.deepEqual(new Set(got), new Set([digest(`{"max_tokens":${LONGEST},${body.slice(1)}`)]));
});

const vector = `{"embedding":[${'-0.012345678,'.repeat(1535)}1e-3]}`;
const logprob = '{"token":"a","logprob":-0.5,"bytes":[97],"top_logprobs":[]}';
const answers = {
    text: () => `{"choices":[{"message":{"content":"${'a \\"line\\" of t\\u00e9xt\\n'.repeat(1_000_000)}"}}],${USAGE}}`,
    numbers: () => `{"data":[${Array(1200).fill(vector)}],${USAGE}}`,
    base64: () => `{"data":[${Array(2048).fill(`{"embedding":"${'Ab+/'.repeat(2048)}"}`)}],${USAGE}}`,
    logprobs: () => `{"choices":[{"message":{"content":"a","annotations":[]},"logprobs":{"content":[${Array(400_000).fill(logprob)}]}}],${USAGE}}`,
};
for (const [name, make] of Object.entries(answers)) {
    test(`F36_a_long_answer_of_${name}_is_charged_and_passed_on_without_a_copy`, async (t) => {
        const text = make();
        answer = text;
        await fits(t, text.length, async () => {
            const call = await post(cluster.edgeUrl(1), key, chat('hello'));
            assert.equal(digest(call.body.toString()), digest(text));
            assert.equal(call.headers['x-holdfast-request-cost'], '0.004');
        });
    });
}

test('F29_a_long_body_is_edited_anew_for_the_next_try', async () => {
    const body = chat('word '.repeat(200_000));
    answer = `{${USAGE}}`;
    got.length = 0;
    refusals.push('{"error":{"message":"Unsupported parameter: max_tokens"}}');
    assert.equal((await post(cluster.edgeUrl(1), key, body)).status, 200);
    assert.deepEqual(got, ['max_tokens', 'max_completion_tokens'].map((name) => digest(`{"${name}":${LONGEST},${body.slice(1)}`)));
});

test('F36_long_events_pass_whole_through_tls', async () => {
    const event = `data: {"choices":[{"delta":{"content":"${'some text '.repeat(200_000)}"}}]}\n\n`;
    const events = `${event}${event}data: {"choices":[{"delta":{},"finish_reason":"stop"}],${USAGE}}\n\ndata: [DONE]\n\n`;
    answer = events;
    assert.match(cluster.edgeUrl(1), /^https:/);
    const call = await post(cluster.edgeUrl(1), key, { ...JSON.parse(chat('hello')), stream: true, max_tokens: 10_000_000 });
    assert.equal(digest(String(call.body).slice(0, events.length)), digest(events));
});

test('F25_a_long_answer_is_restored_or_blocked_and_then_charged', async () => {
    const tenant = await Tenant.create(cluster, 'guarded', { deposit: '100' });
    await tenant.ctl('guardrail', 'put', '--name', 'all', '--pii', 'redact', '--words', 'block', '--word-list', 'kestrel');
    await tenant.ctl('guardrail', 'bind', '--name', 'all', '--scope', 'org');
    const { api_key: guarded } = await tenant.key('guarded');
    const endingIn = (/** @type {string} */ word) => `{"choices":[{"message":{"content":"${'some text '.repeat(60_000)}${word}"}}],${USAGE}}`;
    const call = () => post(cluster.edgeUrl(1), guarded, chat('Write to ada@lovelace.org'));

    answer = endingIn('<EMAIL_1>');
    assert.equal(digest(String((await call()).body)), digest(endingIn('ada@lovelace.org')));
    answer = endingIn('kestrel');
    const blocked = await call();
    assert.equal(blocked.status, 400);
    assert.match(String(blocked.body), /'all' blocked/);
    assert.equal(blocked.headers['x-holdfast-request-cost'], '0.004');
});

test('F36_clients_leave_and_the_edge_reloads_and_ends_while_threads_read_long_calls', async () => {
    const tenant = await Tenant.create(cluster, 'leaving', { deposit: '100' });
    const { api_key: leaving } = await tenant.key('leaving');
    const body = Buffer.from(chat('a "line" of text\n'.repeat(60_000)));
    answer = `{"choices":[{"message":{"content":"${'some text\\n'.repeat(100_000)}"}}],${USAGE}}`;
    const call = (/** @type {AbortSignal} */ signal) => post(cluster.edgeUrl(1), leaving, body, { signal }).catch(() => null);
    const client = async (/** @type {number} */ n) => {
        for (let i = 0; i < 10; i++) {
            await call(AbortSignal.timeout(5 + (n * 10 + i) * 37 % 200));
            process.kill(cluster.edges.get(1).pid, 'SIGHUP');
        }
    };
    await Promise.all(Array.from({ length: 8 }, (_, n) => client(n)));
    const last = new AbortController();
    const calls = Array.from({ length: 8 }, () => call(last.signal));
    assert.equal((await Promise.race(calls))?.status, 200);
    const ended = cluster.endEdge(1);
    last.abort();
    assert.equal((await ended).code, 0);
    await tenant.quiet();
});
