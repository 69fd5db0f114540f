// SPDX-License-Identifier: Apache-2.0
// Streams near the end of their money, and calls that end without a report. ../cases/last-money.case
// has how each API ends at a lowered bound, and ../sim/money_sim.c tests the rules by seed.
import assert from 'node:assert/strict';
import { on, once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { FastClock, MINUTE_MS } from './lib/fast-clock.mjs';
import { Tenant, edgesReady, importPrices, nanos, post, priced } from './lib/tenant.mjs';
import { until, within } from './lib/wait.mjs';

const event = (data) => `data: ${JSON.stringify(data)}\n\n`;
const delta = (content, more) => event({ choices: [{ index: 0, delta: { content } }], ...more });
const end = (tokens) => `${event({ choices: [], usage: { prompt_tokens: 10, completion_tokens: tokens } })}data: [DONE]\n\n`;
const ask = (model, more) => ({ model, stream: true, messages: [{ role: 'user', content: 'Write.' }], ...more });

const provider = createServer({ keepAliveTimeout: 0 });
await once(provider.listen(0, '127.0.0.1'), 'listening');
after(() => provider.close().closeAllConnections());
const arrivals = on(provider, 'request');
const providerUrl = `http://127.0.0.1:${provider.address().port}`;

const clock = new FastClock({ after });
const cluster = Cluster.make({ after }, { nodes: 1, edges: 1, providerUrl: `${providerUrl}/v1`, env: clock.env });
await cluster.init();
const route = (kind) => [`[provider ${kind}]`, `base_url = ${providerUrl}/${kind}`, `kind = ${kind}`, 'count_input = no', `[route ${kind}]`, `provider = ${kind}`];
appendFileSync(join(cluster.dir, 'edge-1.conf'), ['', '[edge]', 'drain_timeout_ms = 0', ...route('openrouter'), ...route('anthropic'),
    '[moderator judge]', `base_url = ${providerUrl}/judge`, 'kind = chat', ''].join('\n'));
await cluster.startAll();
const price = priced({ input_cost_per_token: '0.0000001', output_cost_per_token: '0.000025', max_input_tokens: 2_000_000, max_output_tokens: 64_000 });
await importPrices(cluster, { plain: price, openrouter: price, anthropic: price });
await edgesReady(cluster);

let orgs = 0;

/** An org with a budget for all of its keys. */
async function orgWith(limit) {
    const tenant = await Tenant.create(cluster, `org${++orgs}`, { deposit: '100' });
    const { api_key: key } = await tenant.key('k');
    await tenant.ctl('budget', 'put', '--scope', 'org', '--limit', limit);
    return {
        ctl: (...words) => tenant.ctl(...words),
        call: (body, options) => post(cluster.edgeUrl(1), key, body, { agent: false, ...options }),
        fetch: (path, body, signal) => fetch(cluster.edgeUrl(1) + path, {
            method: 'POST', headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json' }, body: JSON.stringify(body), signal,
        }),
        held: async () => (await tenant.show()).held_nanos,
        async spent() {
            await until('the holds to end', async () => (await tenant.show()).held_nanos === 0);
            return (await tenant.show()).usage_nanos;
        },
    };
}

async function nextTry() {
    const { value: [request, response] } = await within('a call at the provider', arrivals.next());
    return { body: await json(request), response, stream: () => response.writeHead(200, { 'content-type': 'text/event-stream' }) };
}

test('F53_an_answer_that_fits_arrives_although_its_estimate_does_not_fit', async () => {
    const org = await orgWith('1');
    const answer = org.call(ask('plain'));
    const call = await nextTry();
    assert.equal(call.body.max_tokens, 39_999);
    call.stream().write(delta('x = f(1);\n'.repeat(10_000)));
    await until('the whole bound to be held', async () => await org.held() > nanos('0.999'));
    await clock.pass(10_000);
    call.response.end(end(25_000));
    assert.doesNotMatch(String((await answer).body), /holdfast ended/);
    assert.equal(await org.spent(), nanos('0.625001'));
});

test('F53_a_long_request_gets_the_bound_that_its_input_leaves', async () => {
    const org = await orgWith('1');
    const content = 'many words '.repeat(100_000);
    const answer = org.call(ask('plain', { messages: [{ role: 'user', content }] }));
    const call = await nextTry();
    assert.equal(call.body.messages[0].content, content);
    assert.equal(call.body.max_tokens, 35_599);
    call.stream().end(end(5));
    assert.equal((await answer).headers['x-holdfast-max-output'], '35599');
});

test('F53_the_bound_is_what_the_money_buys_although_prices_change_before_the_call_is_sent', async () => {
    const org = await orgWith('1');
    await org.ctl('guardrail', 'put', '--name', 'judged', '--moderation', 'block', '--moderator', 'judge');
    await org.ctl('guardrail', 'bind', '--name', 'judged', '--scope', 'org');
    const answer = org.call(ask('plain'));
    const question = await nextTry();
    await importPrices(cluster, { plain: price, openrouter: price, anthropic: price, newer: price });
    const other = (await orgWith('1')).call(ask('newer')); // The edge has the new prices when it sends this.
    (await nextTry()).stream().end(end(5));
    await other;
    question.response.end('{"choices":[{"message":{"content":"safe"}}]}');
    const call = await nextTry();
    assert.equal(call.body.max_tokens, 39_999);
    call.stream().end(end(5));
    assert.equal((await answer).status, 200);
    assert.equal(await org.spent(), nanos('0.000126'));
});

for (const [limit, more] of [['5', {}], ['5', { max_tokens: 64_000 }], ['1', { max_tokens: 64_000 }]]) {
    test(`F53_ten_streams_at_a_host_that_cancels_overlap_under_${limit}_dollars_with_${more.max_tokens ?? 'no'}_bound`, async () => {
        const org = await orgWith(limit);
        const answers = Array.from({ length: 10 }, () => org.call(ask('openrouter', more)));
        const calls = [];
        while (calls.length < answers.length) {
            calls.push(await nextTry());
            calls.at(-1).stream().write(delta('Hello', { provider: 'Anthropic' }));
        }
        calls.forEach((call) => call.response.end(end(5)));
        assert.deepEqual((await Promise.all(answers)).map((answer) => answer.status), Array(10).fill(200));
    });
}

for (const [host, closes] of [['Anthropic', true], ['Amazon Bedrock', false]]) {
    test(`F61_a_stream_without_a_client_is_${closes ? 'closed' : 'read_on'}_at_${host.replace(' ', '_')}`, async () => {
        const org = await orgWith('5');
        const answer = org.fetch('/v1/chat/completions', ask('openrouter'));
        const call = await nextTry();
        call.stream().write(delta('Hello', { provider: host }));
        await (await answer).body.cancel();
        await clock.pass(20_000);
        if (closes) {
            await until('the connection to close', () => call.response.destroyed);
            assert.ok(await org.spent() < nanos('0.1'));
        } else {
            assert.ok(call.body.max_tokens > 48_000, 'the limit is what a quarter of the money buys');
            assert.ok(await org.held() > call.body.max_tokens * nanos('0.000025'));
            call.response.end(end(3000));
            assert.equal(await org.spent(), nanos('0.075001'));
        }
    });
}

const TIMEOUTS = {
    'an_early_504_is_free': [504, 0, '<h1>Gateway Time-out</h1>', 0],
    'a_late_500_of_xai_is_free': [500, 32_000, '{"code":"Internal error","error":"Try again."}', 0],
    'a_late_500_of_vllm_is_free': [500, 32_000, '{"object":"error","message":"The engine is dead."}', 0],
    'a_late_429_of_a_proxy_is_free': [429, 32_000, '<h1>Too Many Requests</h1>', 0],
    'a_late_504_of_the_provider_costs_the_output_bound': [504, 32_000, '{"error":{"message":"Deadline exceeded"}}', 4000],
    'a_late_408_of_a_proxy_costs_the_output_bound': [408, 32_000, '', 4000],
    'a_late_502_of_a_proxy_costs_the_output_bound': [502, 32_000, '{"message":"An invalid response"}', 4000],
    'a_late_524_of_a_proxy_costs_the_output_bound': [524, 32_000, '<h1>A timeout occurred</h1>', 4000],
};
for (const [name, [status, ms, page, tokens]] of Object.entries(TIMEOUTS)) {
    test(`F61_${name}`, async () => {
        const org = await orgWith('1');
        const answer = org.call(ask('plain', { stream: false, max_tokens: 4000 }));
        const call = await nextTry();
        await clock.pass(ms, { stepMs: 16_000 });
        call.response.writeHead(status).end(page);
        assert.equal((await answer).status, status);
        assert.equal(Math.floor(await org.spent() / nanos('0.000025')), tokens);
    });
}

test('F61_the_time_before_the_headers_of_anthropic_is_no_output', async () => {
    const org = await orgWith('5');
    const answer = org.fetch('/v1/messages', ask('anthropic', { max_tokens: 64_000 }));
    const call = await nextTry();
    await clock.pass(2 * MINUTE_MS, { stepMs: 30_000 });
    call.response.destroy();
    assert.match(await (await answer).text(), /event: error/);
    assert.ok(await org.spent() < nanos('0.01'));
});

test('F88_a_call_that_a_stopping_edge_cuts_pays_for_a_usual_answer', async () => {
    const org = await orgWith('5');
    const answer = org.call(ask('plain', { stream: false, max_tokens: 64_000 }));
    await nextTry();
    const stopped = cluster.endEdge(1);
    await answer;
    await stopped;
    assert.ok(await org.spent() < nanos('0.5'));
});
