// SPDX-License-Identifier: Apache-2.0
// OpenAI's official client and its newer API against an edge. The mock keeps the provider's bill: what
// the ledger charged must be equal to it.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { APIError } from 'openai';
import { Cluster } from './lib/cluster.mjs';
import { temporary } from './lib/place.mjs';
import { Tenant, importPrices, mockStats, nanos, post, priced } from './lib/tenant.mjs';

const billFile = join(temporary({ after }), 'bill');
const cluster = await Cluster.start({ after }, {
    nodes: 1,
    edges: 1,
    mockArgs: ['--price-in-nanos', '1000', '--price-out-nanos', '5000', '--bill', billFile, '--keep-last'],
});
await importPrices(cluster, {
    gpt: priced({
        input_cost_per_token: '0.000001', output_cost_per_token: '0.000005', cache_read_input_token_cost: '0.0000001',
        cache_creation_input_token_cost: '0.00000125', search_context_cost_per_query: { search_context_size_high: '0.01' },
        max_input_tokens: 200000,
    }),
});
const acme = await Tenant.create(cluster, 'acme', { deposit: '10' });
const { api_key } = await acme.key('main');
const openai = cluster.openai(1, api_key, { maxRetries: 0 });
const ask = (metadata = {}, rest = {}) => ({ model: 'gpt', max_output_tokens: 20, input: 'hi', metadata, ...rest });
const lastBill = () => JSON.parse(readFileSync(billFile, 'utf8').trim().split('\n').at(-1));
const seen = async () => (await fetch(`${cluster.providerUrl.replace(/\/v1$/, '')}/mock/last`)).json();

/** Makes a call, and compares what it cost with the provider's bill. */
async function charged(action) {
    const before = (await acme.show()).usage_nanos;
    const result = await action();
    const spent = (await acme.quiet()).usage_nanos - before;
    assert.equal(spent, lastBill().cost_nanos);
    return { result, spent };
}

const SEARCH = { tools: [{ type: 'web_search' }] };

test('F27_F61_responses_cost_what_the_provider_bills', async () => {
    for (const [metadata, rest] of [
        [{}, {}],
        [{ mock_prompt_tokens: 1000, mock_cached_tokens: 700, mock_written_tokens: 100 }, {}],
        [{ mock_searches: 2 }, SEARCH],
    ]) {
        const whole = await charged(() => openai.responses.create(ask(metadata, rest)).withResponse());
        const { data, response } = whole.result;
        assert.deepEqual([data.status, data.usage.output_tokens], ['completed', 16]);
        assert.equal(nanos(response.headers.get('x-holdfast-request-cost')), whole.spent);
        const streamed = await charged(() => openai.responses.stream(ask(metadata, rest)).finalResponse());
        assert.equal(streamed.result.output_text, data.output_text);
        assert.equal(streamed.spent, whole.spent);
    }
});

test('F27_what_the_client_sends_reaches_the_provider_as_it_was', async () => {
    const body = ask({}, { store: false, include: ['reasoning.encrypted_content'], reasoning: { effort: 'low' } });
    const { result } = await charged(() => openai.responses.create(body));
    const { path, headers, body: forwarded } = await seen();
    assert.equal(path, '/v1/responses');
    assert.deepEqual(JSON.parse(forwarded), body);
    assert.equal(JSON.stringify(headers).includes(api_key), false);
    assert.doesNotMatch(result.id, /_[0-9a-f]{32}$/); // nobody can refer to it
    // The edge bounds output and searches of a client that does not.
    await charged(() => openai.responses.create({ model: 'gpt', input: 'hi', ...SEARCH }));
    const bounded = JSON.parse((await seen()).body);
    assert.ok(bounded.max_output_tokens > 0);
    assert.equal(bounded.max_tool_calls, 3);
});

test('F27_a_stored_response_belongs_to_its_org', async () => {
    const other = await Tenant.create(cluster, 'other', { deposit: '10' });
    const stranger = cluster.openai(1, (await other.key('k')).api_key, { maxRetries: 0 });
    const colleague = cluster.openai(1, (await acme.key('colleague')).api_key, { maxRetries: 0 });
    const whole = (await charged(() => openai.responses.create(ask()))).result;
    const events = [];
    await charged(async () => {
        for await (const event of await openai.responses.create(ask({}, { stream: true }))) {
            events.push(event);
        }
    });
    const ids = new Set(events.filter(({ response }) => response).map(({ response }) => response.id));
    assert.equal(ids.size, 1); // the same in each event
    for (const id of [whole.id, ...ids]) {
        await charged(() => colleague.responses.create(ask({}, { previous_response_id: id })));
        const known = JSON.parse((await seen()).body).previous_response_id;
        assert.equal(id.length, known.length + 33);
        assert.ok(id.startsWith(known));
        const { received } = await mockStats(cluster);
        for (const [client, previous] of [[stranger, id], [stranger, known], [colleague, known], [colleague, `${id.slice(0, -1)}x`]]) {
            const body = { model: 'gpt', input: 'hi', previous_response_id: previous };
            const notFound = { status: 400, code: 'previous_response_not_found' };
            await assert.rejects(client.responses.create(body), notFound);
            await assert.rejects(client.responses.inputTokens.count(body), notFound);
        }
        assert.equal((await mockStats(cluster)).received, received);
    }
    assert.equal((await other.quiet()).usage_nanos, 0);
});

test('F64_what_the_provider_keeps_for_its_account_is_not_served', async () => {
    for (const rest of [
        { conversation: 'conv_1' }, { prompt: { id: 'pmpt_1' } }, { background: true },
        { input: [{ type: 'item_reference', id: 'msg_1' }] },
        { input: [{ role: 'user', content: [{ type: 'input_file', file_id: 'file_1' }] }] },
    ]) {
        await assert.rejects(openai.responses.create(ask({}, rest)), { status: 400, code: 'not_served' });
    }
    // However it is hidden, a tool that nothing bounds is refused.
    const python = { type: 'code_interpreter', container: { type: 'auto' } };
    for (const rest of [{ tools: [python] }, { input: [{ type: 'additional_tools', role: 'developer', tools: [python] }] }]) {
        await assert.rejects(openai.responses.create(ask({}, rest)), { status: 400, code: 'unbounded_request' });
    }
});

test('F28_a_stream_that_breaks_off_ends_as_the_api_says', async () => {
    await assert.rejects(openai.responses.stream(ask({ mock_cut_after: '6' })).finalResponse(), /broke off/);
    const raw = await post(cluster.edgeUrl(1), api_key, ask({ mock_cut_after: '6' }, { stream: true }), { path: '/v1/responses' });
    assert.equal(raw.broken, false);
    assert.match(raw.body.toString(), /\nevent: response\.failed\ndata: \{.*\}\n\n: holdfast ended=provider_stream_broken /);
    assert.ok((await acme.quiet()).usage_nanos > 0);
});

test('F3_F17_over_the_budget_the_provider_hears_nothing', async () => {
    const key = await acme.key('poor');
    await acme.budget('key', key.key, '0.000001', '--label', 'poor');
    const { received } = await mockStats(cluster);
    await assert.rejects(cluster.openai(1, key.api_key).responses.create(ask()), (error) => {
        assert.ok(error instanceof APIError);
        assert.deepEqual([error.status, error.code], [402, 'request_exceeds_budget']);
        return true;
    });
    assert.equal((await mockStats(cluster)).received, received);
});

test('F27_F30_models_tell_their_limits_and_prices', async () => {
    const narrow = await acme.key('narrow', '--models', 'other');
    const facts = {
        id: 'gpt', max_input_tokens: 200000, max_output_tokens: null, input_cost_per_token: 0.000001, output_cost_per_token: 0.000005,
        cache_read_input_token_cost: 0.0000001, cache_creation_input_token_cost: 0.00000125,
    };
    const listed = async (apiKey) => [
        ...(await cluster.openai(1, apiKey).models.list()).data,
        ...(await new Anthropic({ baseURL: cluster.edgeUrl(1), apiKey }).models.list()).data,
        ...(await (await fetch(`${cluster.edgeUrl(1)}/v1/model/info`, { headers: { 'x-api-key': apiKey } })).json())
            .data.map((one) => one.model_info),
    ];
    const all = await listed(api_key);
    assert.equal(all.length, 3);
    for (const one of all) {
        assert.deepEqual(Object.fromEntries(Object.keys(facts).map((name) => [name, one[name]])), facts);
    }
    assert.deepEqual(await listed(narrow.api_key), []);
});

test('F23_F27_counting_tokens_is_a_call_that_costs_nothing', async () => {
    const key = await acme.key('counter');
    await acme.budget('key', key.key, '0.000000001'); // too little for any call
    await acme.ctl('limit', 'put', '--scope', 'key', '--subject', String(key.key), '--rpm', '2');
    const claude = new Anthropic({ baseURL: cluster.edgeUrl(1), apiKey: key.api_key, maxRetries: 0 });
    const before = (await acme.quiet()).usage_nanos;
    const messages = [{ role: 'user', content: 'four words of text' }];
    assert.deepEqual(await claude.messages.countTokens({ model: 'gpt', messages }), { input_tokens: 5 });
    const client = cluster.openai(1, key.api_key, { maxRetries: 0 });
    const { data, response } = await client.responses.inputTokens.count({ model: 'gpt', input: 'four words of text' }).withResponse();
    assert.equal(data.input_tokens, 5);
    assert.equal(response.headers.get('x-holdfast-request-cost'), '0');
    await assert.rejects(claude.messages.countTokens({ model: 'gpt', messages }), { status: 429 });
    assert.equal((await acme.quiet()).usage_nanos, before);
});
