// SPDX-License-Identifier: Apache-2.0
// F117: OpenAI's SDK adds a hosted tool in a configuration_update. The provider searches as often as the
// request allows, and keeps the tool for the later turns of a stored conversation.
import assert from 'node:assert/strict';
import { json } from 'node:stream/consumers';
import test, { after } from 'node:test';
import { toFile } from 'openai';
import { Batches } from './lib/batches.mjs';
import { Tenant, priced } from './lib/tenant.mjs';

const SEARCH_NANOS = 10_000_000;
const SEARCHES_WITHOUT_LIMIT = 50;
const BUDGET_NANOS = 250_000_000;
const SEARCH = { type: 'web_search' };
const FUNCTION = { type: 'function', name: 'f', parameters: {} };
const GO = { role: 'user', content: 'Go.' };
const adding = (definition) => [{ type: 'configuration_update', tools: { add: [{ definition }] } }, GO];

const gpt = priced({
    input_cost_per_token: '1e-8', output_cost_per_token: '1e-8', max_input_tokens: 200_000, search_context_cost_per_query: { low: '0.01' },
});
const rig = await Batches.start({ after }, { nodes: 1, edges: 2, models: { gpt } });
const { cluster } = rig;

let billedNanos = 0;
const canSearch = new Map(); // Whether each response has the tool, by its ID.
rig.meddle = async (from, response) => {
    if (from.url !== '/v1/responses') {
        return false;
    }
    const body = await json(from);
    const id = `resp_${canSearch.size}`;
    canSearch.set(id, JSON.stringify(body.input).includes(SEARCH.type) || canSearch.get(body.previous_response_id));
    const searches = canSearch.get(id) ? body.max_tool_calls ?? SEARCHES_WITHOUT_LIMIT : 0;
    billedNanos += searches * SEARCH_NANOS + 1100;
    const output = Array(searches).fill({ type: 'web_search_call', action: { type: 'search' } });
    response.writeHead(200, { 'content-type': 'application/json' })
        .end(JSON.stringify({ id, object: 'response', output, usage: { input_tokens: 100, output_tokens: 10 } }));
    return true;
};

const org = await Tenant.create(cluster, 'acme', { deposit: '100' });

/** Returns a client of each edge for a new key with a small budget, and a function that returns what the key has spent. */
async function newKey(label) {
    const { key, api_key: secret } = await org.key(label);
    const budget = await org.budget('key', `#${key}`, String(BUDGET_NANOS / 1e9));
    billedNanos = 0;
    const spent = async () => {
        await org.quiet();
        return (await org.counter(budget)).spent_nanos;
    };
    return { clients: [1, 2].map((edge) => cluster.openai(edge, secret, { maxRetries: 0 })), spent };
}

const ask = (client, fields) => client.responses.create({ model: 'gpt', max_output_tokens: 100, ...fields });

test('F117_parallel_calls_that_add_a_search_stay_within_the_budget', async () => {
    const { clients, spent } = await newKey('parallel');
    const statuses = await Promise.all(Array.from({ length: 20 },
        (_, i) => ask(clients[i % 2], { input: adding(SEARCH), store: false }).then(() => 200, (error) => error.status)));
    assert.ok(billedNanos <= BUDGET_NANOS, `The provider has billed ${billedNanos}.`);
    assert.ok(statuses.includes(200) && statuses.every((status) => [200, 402, 429].includes(status)), statuses.join());
    assert.equal(await spent(), billedNanos);
});

test('F117_a_stored_conversation_can_gain_functions_but_no_search', async () => {
    const { clients, spent } = await newKey('stored');
    let previous;
    for (let turn = 0; turn < 20; turn++) {
        const client = clients[turn % 2];
        await assert.rejects(ask(client, { input: adding(SEARCH), previous_response_id: previous }), { code: 'unbounded_request' });
        previous = (await ask(client, { input: adding(FUNCTION), previous_response_id: previous })).id;
    }
    assert.ok(billedNanos < SEARCH_NANOS);
    assert.equal(await spent(), billedNanos);
});

test('F117_the_updates_in_a_batch_are_checked_and_limited', async () => {
    const { clients: [client] } = await newKey('batch');
    const upload = async (fields) => {
        const line = { custom_id: 'a', method: 'POST', url: '/v1/responses', body: { model: 'gpt', max_output_tokens: 100, ...fields } };
        return client.files.create({ file: await toFile(Buffer.from(JSON.stringify(line)), 'in.jsonl'), purpose: 'batch' });
    };
    await assert.rejects(upload({ input: adding({ type: 'file_search', vector_store_ids: ['vs_1'] }) }), { code: 'not_served' });
    await assert.rejects(upload({ input: [GO], tools: SEARCH }), { code: 'invalid_type' });
    const limited = await upload({ input: adding(SEARCH), store: false });
    assert.equal((await (await client.files.content(limited.id)).json()).body.max_tool_calls, 3);
    await assert.rejects(upload({ input: adding(SEARCH) }), { code: 'unbounded_request' });
});
