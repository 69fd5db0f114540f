// SPDX-License-Identifier: Apache-2.0
// The third shape of a refusal (F17) through the official clients, with their own retries.
// Edge 1 has nm_budget_errors = exact, edge 2 has nm_budget_errors = true.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { Cluster } from './lib/cluster.mjs';
import { Tenant, importPrices, priced } from './lib/tenant.mjs';

const WORD = 'NM_BUDGET_HARD_LIMIT';
const cluster = Cluster.make({ after }, { nodes: 1, edges: 2 });
await cluster.init();
for (const [n, value] of [[1, 'exact'], [2, 'true']]) {
    const conf = join(cluster.dir, `edge-${n}.conf`);
    writeFileSync(conf, readFileSync(conf, 'utf8').replace('[edge]\n', `[edge]\nnm_budget_errors = ${value}\n`));
}
await cluster.startAll();
await importPrices(cluster, { tiny: priced({ input_cost_per_token: '0.000001', output_cost_per_token: '0.000002' }) });

const messages = [{ role: 'user', content: 'hi' }];
const defaultHeaders = { 'x-holdfast-agent': 'support-bot' };
const openai = (edge, apiKey, options) => cluster.openai(edge, apiKey, { defaultHeaders, ...options });
const apis = {
    chat: (body, ...client) => openai(...client).chat.completions.create({ ...body, messages, max_tokens: 100_000 }),
    completions: (body, ...client) => openai(...client).completions.create({ ...body, prompt: 'hi', max_tokens: 100_000 }),
    responses: (body, ...client) => openai(...client).responses.create({ ...body, input: 'hi', max_output_tokens: 100_000 }),
    messages: (body, edge, apiKey, options) =>
        new Anthropic({ baseURL: cluster.edgeUrl(edge), apiKey, defaultHeaders, timeout: 60_000, ...options })
            .messages.create({ ...body, messages, max_tokens: 100_000 }),
};
const errorOf = (thrown) => thrown.error.error ?? thrown.error;

async function limited(name, limit) {
    const org = await Tenant.create(cluster, name, { deposit: '10' });
    const budget = await org.budget('agent', 'support-bot', limit, '--window', 'daily');
    return { org, budget, apiKey: (await org.key('bot')).api_key };
}

function assertExact(thrown) {
    const { type, agent, spent, limit, period, reset_at: reset } = errorOf(thrown);
    assert.deepEqual({ type, agent, spent, limit, period }, { type: WORD, agent: 'support-bot', spent: 0, limit: 0.00001, period: 'daily' });
    assert.match(reset, /T00:00:00/);
    return true;
}

test('F17_exact_puts_the_word_into_type_and_no_client_tries_again', async () => {
    const { apiKey } = await limited('spent', '0.00001');
    for (const [api, call] of Object.entries(apis)) {
        for (const stream of [false, true]) {
            const statuses = [];
            const watched = (...args) => fetch(...args).then((answer) => statuses.push(answer.status) && answer);
            await assert.rejects(call({ model: 'tiny', stream }, 1, apiKey, { fetch: watched }), assertExact);
            assert.deepEqual(statuses, [429], api);
        }
        await assert.rejects(call({ model: 'tiny' }, 2, apiKey), (thrown) => {
            const { type, code, details } = errorOf(thrown);
            assert.deepEqual([thrown.status, type, code ?? details.error_code], [429, api === 'messages' ? 'rate_limit_error' : 'request_exceeds_budget', WORD]);
            return true;
        });
    }
});

test('F17_the_message_calls_a_budget_exceeded_although_money_is_left', async () => {
    const { apiKey } = await limited('half', '0.201');
    await apis.chat({ model: 'tiny', metadata: { mock_tokens: '1000' } }, 2, apiKey);
    await assert.rejects(apis.chat({ model: 'tiny', reasoning: { max_tokens: 99_000 } }, 2, apiKey), // This keeps the limit from being lowered.
        /budget of \$0\.201 exceeded\. \$0\.19\d+ of it is left, and this call can cost up to \$0\.2\d+\. Lower max_tokens, wait until /);
});

test('F17_a_budget_with_nothing_left_does_not_advise_a_smaller_call', async () => {
    const { org, budget, apiKey } = await limited('emptied', '5');
    await apis.chat({ model: 'tiny', metadata: { mock_tokens: '1000' } }, 2, apiKey);
    await org.quiet();
    await org.ctl('budget', 'put', '--budget', String(budget), '--limit', '0.002');
    await assert.rejects(apis.chat({ model: 'tiny' }, 2, apiKey), /can cost up to \$[\d.]+\. Ask an administrator to raise the limit\./);
});

test('nm_budget_errors keeps its text for a large call, a large input and money that is set aside', async () => {
    const org = await Tenant.create(cluster, 'texts', { deposit: '10' });
    const { key, api_key: apiKey } = await org.key('bot');
    await org.budget('key', key, '0.01');
    const client = openai(2, apiKey);
    const refusal = (/** @type {string} */ content, /** @type {number} */ max_tokens) => client.chat.completions
        .create({ model: 'tiny', messages: [{ role: 'user', content }], max_tokens })
        .catch((thrown) => errorOf(thrown).message.replaceAll(/up to \$\d+\.\d+/g, 'up to $X'));
    const tooSmall = "Key 'bot' budget of $0.01 is too small for this call, which can cost up to $X.";
    const ask = 'or ask an administrator to raise the limit.';
    assert.equal(await refusal('hi', 100_000), `${tooSmall} Lower max_tokens, ${ask}`);
    assert.equal(await refusal('a'.repeat(20_000), 10), `${tooSmall} Its input alone can cost up to $X. Send less, ${ask}`);
    await client.post('/keys', { body: { budget: '0.01', set_aside: true } });
    assert.equal(await refusal('hi', 10), "Key 'bot' budget of $0.01 is taken up: $0.00 is spent, $0.00 is held, and $0.01 is set aside "
        + 'for child keys. This call can cost up to $X. What those keys do not spend returns when they end.');
});

test('F17_F53_a_stream_that_a_budget_stops_ends_with_that_error', async () => {
    async function stopped(api, edge) {
        const { org, budget, apiKey } = await limited(`${api} ${edge}`, '5');
        const metadata = { mock_tokens: '100000', mock_interval_ms: '1' };
        const stream = await apis[api]({ model: 'tiny', stream: true, metadata }, edge, apiKey);
        await Promise.all([Array.fromAsync(stream), org.ctl('budget', 'put', '--budget', String(budget), '--limit', '0.00001')]);
    }
    await Promise.all([
        assert.rejects(stopped('chat', 2), { code: 'request_exceeds_budget' }),
        ...Object.keys(apis).map((api) => assert.rejects(stopped(api, 1), assertExact)),
    ]);
});
