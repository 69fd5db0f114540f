// SPDX-License-Identifier: Apache-2.0
// docs/guides/batches.md: a batch's line gets the same edits, the same hold and the same errors as a single call.
import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import test, { after } from 'node:test';
import { toFile } from 'openai';
import { Batches } from './lib/batches.mjs';
import { Tenant, chat, priced, readLog } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const CHAT = '/v1/chat/completions';
// These models have no batch prices, so equal amounts are equal tokens.
const PRICE = priced({ input_cost_per_token: '0.000001', output_cost_per_token: '0.00001', max_output_tokens: 50_000 });
const CACHING = { ...PRICE, ...priced({ cache_creation_input_token_cost: '0.00000125' }) };
const models = {
    plain: PRICE, newer: PRICE, strict: PRICE, wordy: PRICE, doubled: PRICE, tokenless: PRICE,
    // The import derives the price of the 12-hour cache for the first of these. The second is like a row of an earlier release.
    'gpt-6-new': CACHING, 'gpt-stored': CACHING,
    moving: PRICE, successor: priced({ input_cost_per_token: '0.000003', output_cost_per_token: '0.00003' }),
    'grok-short': { ...PRICE, max_output_tokens: 1000 },
};
const sections = (url) => `
[provider cloud]\nbase_url = ${url}\nkind = azure\nentra_tenant = t\nentra_client_id = c
entra_client_secret_env = HOLDFAST_E2E_PROVIDER_KEY\ntoken_url = ${url}/no-tokens
[route tokenless*]\nprovider = cloud
[provider twice]\nbase_url = ${url}/nowhere\napi_key_env = HOLDFAST_E2E_PROVIDER_KEY
[provider  twice]\nbase_url = ${url}\napi_key_env = HOLDFAST_E2E_PROVIDER_KEY
[route doubled]\nprovider = twice
`;
const rig = await Batches.start({ after }, {
    nodes: 1, edges: 1, models, prepare: (made) => appendFileSync(join(made.dir, 'edge-1.conf'), sections(made.providerUrl)),
});
const { cluster } = rig;
const tenant = await Tenant.create(cluster, 'lines', { deposit: '100' });
const clientOf = async (...key) => cluster.openai(1, (await tenant.key(...key)).api_key, { maxRetries: 0 });
const openai = await clientOf('all');

/** The body of the last call that the provider has got. */
let received;
/** If it is set, each batch has one result with this report. */
let report;
/** The model that such a result names. */
let answering;
rig.meddle = async (from, response) => {
    const reply = (status, body) => response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    if (from.url.includes('/nowhere')) {
        reply(404, {});
        return true;
    }
    if (report && from.url.endsWith('/content')) {
        reply(200, { custom_id: 'a', response: { status_code: 200, body: { model: answering, usage: report } } });
        return true;
    }
    if (from.url !== CHAT) {
        return false;
    }
    received = await json(from);
    if (received.model === 'newer' && received.max_tokens) {
        reply(400, { error: { message: "Unsupported parameter: 'max_tokens' is not supported with this model. Use 'max_completion_tokens' instead." } });
    } else if (received.model === 'strict' && received.metadata) {
        reply(400, { error: { message: "The 'metadata' parameter is only allowed when 'store' is enabled." } });
    } else {
        reply(200, { usage: { prompt_tokens: 3, completion_tokens: received.model === 'wordy' ? 500 : 5 } });
    }
    return true;
};

const call = (client, body) => client.chat.completions.create(body);
async function upload(client, body) {
    const line = JSON.stringify({ custom_id: 'a', method: 'POST', url: CHAT, body });
    return client.files.create({ file: await toFile(Buffer.from(line), 'in.jsonl'), purpose: 'batch' });
}

/** Sends a body as a line and as a call. Returns what the provider gets of each, and what each reserves. */
async function lineAndCall(body) {
    await call(openai, body); // The edge learns the model's habits from this call.
    const fresh = await clientOf(body.model); // A key's earlier bills would lower the input of its call.
    const file = await upload(fresh, body);
    await call(fresh, body);
    const line = await (await openai.files.content(file.id)).json();
    const reserves = (await readLog(cluster, 1)).commands.filter(({ command }) => command.command === 'reserve');
    const [ofLine, ofCall] = reserves.slice(-2).map(({ command }) => command.body.candidates);
    assert.equal(ofCall[0].model, body.model);
    return [{ body: line.body, candidates: ofLine }, { body: received, candidates: ofCall }];
}

for (const [what, model, more] of [
    ['a_refused_bound_field', 'newer'],
    ['refused_metadata', 'strict', { metadata: { customer_id: 'c' } }],
    ['an_ignored_bound', 'wordy'],
    ['reasoning_beyond_the_longest_answer', 'grok-short'],
]) {
    test(`a_line_is_edited_and_held_like_a_call_with_${what}`, async () => {
        const [ofLine, ofCall] = await lineAndCall(chat(model, more));
        assert.deepEqual(ofLine, ofCall);
    });
}

test('a line without a limit is edited and held like the minimum of a call', async () => {
    const [ofLine, ofCall] = await lineAndCall(chat('plain', { max_tokens: undefined, n: 2 }));
    assert.equal(ofCall.body.max_tokens, 50_000);
    assert.deepEqual(ofLine.body, { ...ofCall.body, max_tokens: 16_384 });
    assert.deepEqual(ofLine.candidates, ofCall.candidates.map((candidate) => ({ ...candidate, wanted: 0 })));
});

await tenant.ctl('team', 'create', '--name', 'research', '--models', 'plain');
const limited = await clientOf('limited', '--team', 'research');
for (const [code, client, body, message] of [
    ['provider_token_missing', openai, chat('tokenless'), /no token/],
    ['provider_token_missing', openai, chat('tokenless-and-unpriced'), /no token/],
    ['model_unpriced', openai, chat('unknown'), /no price/],
    ['model_not_allowed', limited, chat('wordy'), /its team 'research'/],
    ['unbounded_request', openai, chat('plain', { web_search_options: {} }), /no upper bound.*web_search_options/],
    ['unbounded_request', openai, chat('wordy', { tools: [{ type: 'browser_search' }] }), /The cause is 'browser_search' in 'tools'/],
]) {
    test(`a_line_is_refused_like_a_call_with_${code}: ${body.model}`, async () => {
        const refusal = (send) => send(client, body).then(() => assert.fail('it was served'), (error) => {
            assert.match(error.message, message);
            return { status: error.status, type: error.type, code: error.code, param: error.param };
        });
        const ofCall = await refusal(call);
        assert.equal(ofCall.code, code);
        assert.deepEqual(await refusal(upload), ofCall);
    });
}

test('F112_a_line_keeps_its_own_limit_where_a_call_gets_a_lower_one', async () => {
    const key = await tenant.key('short');
    await tenant.budget('key', key.key, '0.3');
    const client = cluster.openai(1, key.api_key, { maxRetries: 0 });
    const body = chat('plain', { max_tokens: 50_000 });
    await assert.rejects(upload(client, body), { status: 402, code: 'request_exceeds_budget' });
    await call(client, body);
    assert.equal(received.max_tokens, 16_384);
});

test('of_two_providers_with_one_name_a_batch_uses_the_one_that_calls_use', async () => {
    await call(openai, chat('doubled'));
    const file = await upload(openai, chat('doubled'));
    await openai.batches.create({ input_file_id: file.id, endpoint: CHAT, completion_window: '24h' });
    await until('the poller to settle the batch', async () => (await tenant.ctl('batch', 'list')).batches[0].state === 'settled');
});

test('F72_cache_writes_of_a_batch_are_charged_by_their_lifetime', async () => {
    const payer = await Tenant.create(cluster, 'caching', { deposit: '10' });
    const client = cluster.openai(1, (await payer.key('k')).api_key, { maxRetries: 0 });
    const both = { ttl_12h_tokens: 600, ttl_30m_tokens: 400 };
    let sum = 0;
    for (const model of ['gpt-stored', 'gpt-6-new']) {
        for (const [ttl, details, cost] of [['12h', both, 2_000_000], ['12h', undefined, 2_500_000], ['30m', undefined, 1_250_000]]) {
            report = { prompt_tokens: 1000, completion_tokens: 0, prompt_tokens_details: { cache_write_tokens: 1000, cache_write_tokens_details: details } };
            const file = await upload(client, chat(model, { max_tokens: 1000, prompt_cache_options: { ttl } }));
            await client.batches.create({ input_file_id: file.id, endpoint: CHAT, completion_window: '24h' });
            sum += cost;
            assert.equal((await payer.quiet()).usage_nanos, sum, `${model} ${ttl}`);
        }
    }
    report = undefined;
});

test('a batch pays for the model that its results name, and the next batch holds that price', async () => {
    const payer = await Tenant.create(cluster, 'moving', { deposit: '10' });
    const client = cluster.openai(1, (await payer.key('k')).api_key, { maxRetries: 0 });
    const file = await upload(client, chat('moving', { max_tokens: 1000 }));
    report = { prompt_tokens: 10, completion_tokens: 10 };
    for (const [model, sum] of [['successor', 330_000], ['moving', 440_000]]) {
        answering = model;
        await client.batches.create({ input_file_id: file.id, endpoint: CHAT, completion_window: '24h' });
        assert.equal((await payer.quiet()).usage_nanos, sum, model);
    }
    const reserves = (await readLog(cluster, 1)).commands.filter(({ command }) => command.command === 'reserve');
    const [first, second] = reserves.slice(-2).map(({ command }) => command.body.candidates[0].amount);
    assert.equal(second, 3 * first);
    report = answering = undefined;
});
