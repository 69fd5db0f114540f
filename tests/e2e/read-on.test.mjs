// SPDX-License-Identifier: Apache-2.0
// The user presses Esc in a late turn of a coding agent. The installation has the defaults of setup and
// the built-in prices. The provider has a bill of its own, and stops when the edge closes the call.
import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import test, { after } from 'node:test';
import { costOf, lifelike, missed } from '../bench/usable/billing.mjs';
import { shapes, stepOf } from '../bench/usable/conversations.mjs';
import { FastClock } from './lib/fast-clock.mjs';
import { startProvider } from './lib/scripted-apis.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY } from './lib/set-up.mjs';
import { until } from './lib/wait.mjs';

const PACE = 60; // tokens a second
const CONTEXT = 'the anchor holds the ship while the tide turns. '.repeat(7500); // With the tools, 100,000 tokens.
const CENT = 0.01;

const billing = lifelike();
let script;
const provider = await startProvider({ after }, (asked) => script(asked), billing.count);
const clock = new FastClock({ after });
const machine = new Machine({ after }, provider.url, { OPENAI_API_KEY: PROVIDER_KEY, ...clock.env });
await machine.setup(...FREE_PORTS);
const route = (models, kind, path = '/v1') => [`[provider at-${kind}]`, `base_url = ${provider.url}${path}`, `kind = ${kind}`, 'count_input = all',
    `[route ${models}]`, `provider = at-${kind}`];
appendFileSync(machine.file('edge.conf'), ['', '[edge]', 'linger_cost = 0.05',
    ...route('gpt-6*', 'openai'), ...route('claude-opus-*', 'anthropic'), ...route('gemini-*', 'gemini', '/v1beta/openai'), ''].join('\n'));
await machine.run();

let keys = 0;

/**
 * Sends a first turn, and then a second one whose client leaves. Returns that turn's charge and bill.
 * `atMiss` is what it had cost when the client left, if the cache had missed.
 * @param {object} turn tokens: of the whole answer. leavesS, headS: when the client leaves, and when the
 *   headers come. bound: the request's. each(prompt): returns the events of one second.
 */
async function interrupt(t, shape, { tokens, leavesS = 10, headS = 0, bound = 0, each = () => '' }) {
    const label = `key-${++keys}`;
    const { api_key: key } = await machine.ctl('key', 'create', '--label', label);
    await machine.ctl('budget', 'put', '--scope', 'key', '--subject', label, '--limit', '5');
    const messages = [...shape.opening(label), ...shape.turn(stepOf(0), shape.tool(0), CONTEXT)];
    const send = (signal) => fetch(machine.stands.url + shape.path(true), {
        method: 'POST', body: JSON.stringify(shape.body(messages, true, bound)), signal,
        headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json', 'anthropic-version': '2023-06-01' },
    }).then((answer) => answer.text());
    const charges = async () => (await machine.ctl('calls', '--key', label)).calls.map((call) => call.cost_nanos / 1e9).filter(Boolean);

    script = (asked) => ({ text: 'Read.', prompt: billing.usage(asked, 0) });
    await send();
    const [first] = await until('the first charge', async () => (await charges()).length === 1 && charges());

    const { promise: arrived, resolve: arrive } = Promise.withResolvers();
    script = (asked) => {
        const prompt = billing.usage(asked, 0);
        return { text: 'All done.', prompt, tokens, deliver: (response, events) => arrive({ model: asked.model, prompt, response, events }) };
    };
    messages.push(...shape.turn(stepOf(1), shape.tool(1), 'The next part.'));
    const client = new AbortController();
    const left = send(client.signal).catch(() => {});
    const { model, prompt, response, events } = await arrived;
    let seconds = 0;
    for (; !response.closed && seconds * PACE < tokens; seconds++) {
        if (seconds >= headS) {
            response.write(seconds === headS ? events.shift() : each(prompt));
        }
        if (seconds === leavesS) {
            client.abort();
            await left;
        }
        await clock.pass(1000);
    }
    response.end(events.join(''));

    const both = await until('the second charge', async () => (await charges()).length === 2 && charges());
    const charge = both[0] + both[1] - first;
    const output = Math.min(seconds * PACE, tokens);
    const { points } = await machine.ctl('price', 'show', model);
    const bill = costOf(points, { ...prompt, output });
    const atMiss = costOf(points, { ...missed(shape.api, prompt.cached + prompt.input + prompt.written), cached: 0, output: leavesS * PACE });
    t.diagnostic(`charged $${charge.toFixed(4)} for a bill of $${bill.toFixed(4)}, after ${seconds} seconds`);
    assert.ok(charge > bill - 1e-6, `$${charge} are charged for a bill of $${bill}`);
    return { charge, bill, atMiss, readS: seconds - leavesS };
}

test('F95_a_stream_without_a_reported_input_is_read_for_its_report', async (t) => {
    const { charge, bill } = await interrupt(t, shapes.codex, { tokens: 5000 });
    assert.equal(charge.toFixed(6), bill.toFixed(6));
});

test('F95_reading_on_ends_when_it_has_cost_what_an_estimate_would_overcharge', async (t) => {
    const { charge, bill, atMiss } = await interrupt(t, shapes.codex, { tokens: 100_000 });
    assert.ok(bill > atMiss / 3 && charge < 2.2 * atMiss);
});

test('F95_a_stream_with_a_reported_input_is_closed_at_once', async (t) => {
    const { charge, bill, readS } = await interrupt(t, shapes.claude_code, { tokens: 100_000 });
    assert.ok(readS <= 1 && charge < 2 * bill + CENT);
});

test('F95_the_early_report_of_gemini_lacks_its_cached_input_so_the_stream_is_read_on', async (t) => {
    const each = ({ input, cached }) => `data: ${JSON.stringify({ candidates: [], usageMetadata: { promptTokenCount: input + cached } })}\n\n`;
    const { charge, bill } = await interrupt(t, shapes.gemini_cli, { tokens: 2400, each });
    assert.equal(charge.toFixed(6), bill.toFixed(6));
});

test('F95_linger_cost_still_reads_a_cheap_rest_for_its_report', async (t) => {
    const { charge, bill } = await interrupt(t, shapes.claude_code, { tokens: 1800, leavesS: 3, bound: 2000 });
    assert.equal(charge.toFixed(6), bill.toFixed(6));
});

test('F95_a_client_that_leaves_pays_for_the_thinking_before_late_headers', async (t) => {
    await interrupt(t, shapes.claude_code, { tokens: 100_000, headS: 30 });
    await interrupt(t, shapes.claude_code, { tokens: 100_000, headS: 30, leavesS: 31 });
});

test('F95_a_client_that_leaves_pays_for_the_thinking_behind_a_summary', async (t) => {
    const delta = { type: 'content_block_delta', index: 0, delta: { type: 'thinking_delta', thinking: ' then the next one' } };
    await interrupt(t, shapes.claude_code, { tokens: 100_000, leavesS: 30, each: () => `event: ${delta.type}\ndata: ${JSON.stringify(delta)}\n\n` });
});

test('F95_reading_on_also_ends_if_the_headers_never_come', async (t) => {
    const { charge, atMiss } = await interrupt(t, shapes.codex, { tokens: 100_000, headS: Infinity });
    assert.ok(charge < 2.2 * atMiss);
});
