// SPDX-License-Identifier: Apache-2.0
// The official client, unmodified, against three ledger nodes and two edges over TLS. What one edge
// does with a single call stands in tests/cases.
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { APIError, APIUserAbortError, AuthenticationError, RateLimitError } from 'openai';
import { Cluster } from './lib/cluster.mjs';
import { pauseProvider } from './lib/paused.mjs';
import { until } from './lib/wait.mjs';
import {
    Tenant, chat, closingComment, dollars, importPrices, mockStats, nanos, nodesAgree, post, priced,
} from './lib/tenant.mjs';

// The mock answers with 16 tokens at most, and counts one prompt token for "hi".
const IN = 1000, OUT = 2000; // nano-dollars a token
const cluster = await Cluster.start({ after }, { nodes: 3, edges: 2, edgeSettings: 'hold_wait_ms = 0' });
await importPrices(cluster, {
    tokens: priced({ input_cost_per_token: '0.000001', output_cost_per_token: '0.000002' }),
    flat: priced({ input_cost_per_request: '0.001' }),
});
const acme = await Tenant.create(cluster, 'acme', { deposit: '10' });
await acme.ctl('team', 'create', '--name', 'research');
const main = await acme.key('main', '--team', 'research');
const cost = (prompt, completion) => prompt * IN + completion * OUT;

/** What a call did to the org: its cost and its open holds. */
async function spentBy(tenant, action) {
    const before = (await tenant.show()).usage_nanos;
    const result = await action();
    return { result, spent: (await tenant.quiet()).usage_nanos - before };
}

test('F27_F10_an_answer_with_its_cost_and_a_receipt_that_stands_in_the_log', async () => {
    for (const edge of [1, 2]) {
        const openai = cluster.openai(edge, main.api_key);
        const { result, spent } = await spentBy(acme, () =>
            openai.chat.completions.create(chat('tokens', { max_tokens: 10 })).withResponse());
        const { data, response } = result;
        assert.equal(data.object, 'chat.completion');
        assert.equal(data.choices[0].finish_reason, 'length');
        assert.deepEqual([data.usage.prompt_tokens, data.usage.completion_tokens], [1, 10]);
        assert.equal(nanos(response.headers.get('x-holdfast-request-cost')), cost(1, 10));
        assert.equal(spent, cost(1, 10));
        assert.match(response.headers.get('x-holdfast-hold'), /^[0-9a-f-]{36}$/);

        const receipt = response.headers.get('x-holdfast-receipt');
        await nodesAgree(cluster);
        for (const n of [1, 2, 3]) {
            const proof = await cluster.replay(n, '--verify-receipt', receipt);
            assert.equal(proof.status, 0, proof.stderr);
            assert.equal(proof.json.receipt.command.body.hold, response.headers.get('x-holdfast-hold'));
            assert.equal(proof.json.receipt.result.body.cost, cost(1, 10));
        }
        // A receipt that names another entry, or another chain, is none.
        const [index, ordinal, chain] = receipt.split(':');
        for (const forged of [`${index - 1}:${ordinal}:${chain}`, `${index}:7:${chain}`,
            `${index}:${ordinal}:${'0'.repeat(64)}`]) {
            assert.equal((await cluster.replay(1, '--verify-receipt', forged)).status, 1, forged);
        }
    }
});

test('F10_a_stream_tells_its_cost_in_a_comment_and_in_trailers', async () => {
    const answer = await post(cluster.edgeUrl(2), main.api_key, chat('tokens', { stream: true }),
        { headers: { te: 'trailers' } });
    assert.equal(answer.status, 200);
    assert.equal(answer.broken, false);
    const text = answer.body.toString();
    assert.match(text, /\ndata: \[DONE\]\n\n: holdfast cost=[0-9.]+ receipt=\d+:\d+:[0-9a-f]{64}\n\n$/);
    const told = closingComment(text);
    assert.equal(nanos(told.cost), cost(1, 16));
    assert.equal(answer.trailers['x-holdfast-request-cost'], told.cost);
    assert.equal(answer.trailers['x-holdfast-receipt'], told.receipt);
    const proof = await cluster.replay(await cluster.leader(), '--verify-receipt', told.receipt);
    assert.equal(proof.status, 0, proof.stderr);
});

test('F28_a_client_that_leaves_before_the_answer_still_pays_for_what_it_asked', async (t) => {
    const provider = pauseProvider(t, cluster);
    const { spent } = await spentBy(acme, async () => {
        const controller = new AbortController();
        const call = cluster.openai(1, main.api_key).chat.completions.create(
            chat('tokens', { max_tokens: 4, metadata: { mock_latency_ms: '300' } }), { signal: controller.signal });
        await provider.called();
        controller.abort();
        await assert.rejects(call, APIUserAbortError);
        provider.resume();
        await until('the call to be over', async () => (await acme.show()).open_holds === 0);
    });
    assert.equal(spent, cost(1, 4));
});

test('F3_F17_F52_over_the_budget_is_402_once_and_the_provider_hears_nothing', async () => {
    const key = await acme.key('one-call');
    const budget = await acme.budget('key', key.key, '0.001', '--label', 'support-bot', '--window', 'daily');
    const openai = cluster.openai(1, key.api_key); // with the client's own retries
    await openai.chat.completions.create(chat('flat'));
    const { received } = await mockStats(cluster);
    let calls = 0;
    const counted = cluster.openai(2, key.api_key, {
        fetch: (...args) => {
            calls++;
            return fetch(...args);
        },
    });
    const refused = counted.chat.completions.create(chat('flat'));
    await assert.rejects(refused, (error) => {
        assert.ok(error instanceof APIError);
        assert.equal(error.status, 402);
        assert.equal(error.type, 'budget_exceeded');
        assert.equal(error.code, 'budget_exceeded');
        assert.equal(error.headers.get('x-should-retry'), 'false');
        assert.equal(error.headers.get('x-holdfast-request-cost'), '0');
        const body = error.error;
        assert.match(error.message, new RegExp("^402 Key 'one-call' daily budget has \\$0.00 of \\$0.001 left, too little for this call. "
            + 'It resets on [-0-9]{10} 00:00 UTC, or an administrator can raise it.$'));
        assert.deepEqual(
            [body.scope, body.budget, body.label, body.period, body.spent, body.spent_nanos, body.held_nanos,
                body.limit, body.limit_nanos, body.needed_nanos],
            ['key', budget, 'support-bot', 'daily', '0.001', 1_000_000, 0, '0.001', 1_000_000, 1_000_000]);
        const reset = new Date(body.reset_at);
        assert.ok(reset > new Date() && reset - new Date() <= 86_400_000, body.reset_at);
        assert.equal(reset.toISOString().slice(11), '00:00:00.000Z');
        assert.ok(Number.isInteger(body.ledger_index) && body.ledger_index > 0);
        return true;
    });
    assert.equal(calls, 1);
    assert.equal((await mockStats(cluster)).received, received);

    // What can never fit says so, and what only waits for others says when to come again.
    await assert.rejects(openai.chat.completions.create(chat('tokens', { max_tokens: 100_000 })), (error) => {
        assert.deepEqual([error.status, error.code], [402, 'request_exceeds_budget']);
        return true;
    });
    const list = await openai.models.list(); // F55
    assert.ok(list.data.some((model) => model.id === 'flat'));
});

test('F52_a_budget_full_of_open_holds_says_in_flight', async () => {
    const key = await acme.key('in-flight');
    await acme.budget('key', key.key, '0.001');
    const openai = cluster.openai(1, key.api_key, { maxRetries: 0 });
    const controller = new AbortController();
    const { in_flight } = await mockStats(cluster);
    const first = openai.chat.completions.create(
        chat('flat', { stream: true, metadata: { mock_hang: '1' } }), { signal: controller.signal });
    first.catch(() => {});
    await until('the first call at the provider', async () => (await mockStats(cluster)).in_flight === in_flight + 1);
    await assert.rejects(cluster.openai(2, key.api_key, { maxRetries: 0 }).chat.completions.create(chat('flat')),
        (error) => {
            assert.deepEqual([error.status, error.code], [402, 'budget_in_flight']);
            assert.ok(Number(error.headers.get('retry-after')) > 0);
            assert.equal(error.headers.get('x-should-retry'), 'true');
            assert.equal(error.error.held_nanos, 1_000_000);
            assert.equal(error.error.spent_nanos, 0);
            return true;
        });
    controller.abort();
    await assert.rejects(first, APIUserAbortError);
    await acme.quiet();
});

test('F21_a_paused_org_is_refused_on_every_edge_at_once', async () => {
    const org = await Tenant.create(cluster, 'paused', { deposit: '1' });
    const key = await org.key('k');
    const call = (edge) => cluster.openai(edge, key.api_key, { maxRetries: 0 })
        .chat.completions.create(chat('flat'));
    await Promise.all([call(1), call(2)]);
    const { received } = await mockStats(cluster);
    await org.ctl('org', 'pause', '--reason', 'drill');
    for (const edge of [1, 2]) { // the very next call
        await assert.rejects(call(edge), (error) => {
            assert.ok(error instanceof RateLimitError);
            assert.deepEqual([error.status, error.code], [429, 'paused']);
            return true;
        });
    }
    assert.equal((await mockStats(cluster)).received, received);
    await org.ctl('org', 'resume');
    await Promise.all([call(1), call(2)]);
    assert.equal((await org.show()).usage_nanos, 4_000_000);
});

test('F38_unknown_and_revoked_keys_are_401', async () => {
    const key = await acme.key('soon gone');
    const openai = cluster.openai(1, key.api_key, { maxRetries: 0 });
    await openai.chat.completions.create(chat('flat'));
    await acme.ctl('key', 'revoke', '--key', key.public);
    for (const edge of [1, 2]) {
        await assert.rejects(cluster.openai(edge, key.api_key).chat.completions.create(chat('flat')), (error) => {
            assert.ok(error instanceof AuthenticationError);
            assert.equal(error.code, 'key_revoked');
            return true;
        });
    }
    for (const bad of [`${key.api_key}x`, 'sk-hf-000000000000-nobody', 'sk-other']) {
        await assert.rejects(cluster.openai(2, bad).chat.completions.create(chat('flat')),
            (error) => error instanceof AuthenticationError && error.code === 'invalid_api_key');
    }
});

test('F38_F62_what_a_revoked_key_holds_can_be_taken_back_at_once', async () => {
    const key = await acme.key('stolen');
    const controller = new AbortController();
    const { in_flight } = await mockStats(cluster);
    const call = cluster.openai(1, key.api_key, { maxRetries: 0 }).chat.completions.create(
        chat('flat', { stream: true, metadata: { mock_hang: '1' } }), { signal: controller.signal });
    call.catch(() => {});
    await until('the call at the provider', async () => (await mockStats(cluster)).in_flight === in_flight + 1);
    const release = ['hold', 'release', '--key', key.public, '--reason', 'stolen'];
    assert.match((await acme.tryCtl(...release)).stdout, /"key_in_use"/);
    await acme.ctl('key', 'revoke', '--key', key.public);
    const { holds, released_nanos } = await acme.ctl(...release);
    assert.deepEqual([holds, released_nanos, (await acme.show()).held_nanos], [1, 1_000_000, 0]);
    controller.abort();
    await assert.rejects(call, APIUserAbortError);
});

test('F27_F30_both_sdks_list_the_models', async () => {
    for (const client of [cluster.openai(1, main.api_key), new Anthropic({ baseURL: cluster.edgeUrl(1), apiKey: main.api_key })]) {
        assert.equal((await client.models.list()).data.find(({ id }) => id === 'tokens').input_cost_per_token, 0.000001);
        assert.equal((await client.models.retrieve('flat')).id, 'flat');
    }
});

test('F4_F5_the_books_agree_on_all_three_nodes_after_all_that', async () => {
    const org = await acme.quiet();
    await nodesAgree(cluster);
    for (const n of [1, 2, 3]) {
        const { status, json } = await cluster.replay(n);
        assert.equal(status, 0);
        assert.equal(json.drift_nanos, 0);
        const books = json.orgs.find((one) => one.org === acme.org);
        assert.equal(books.sum_of_accounts_nanos, 0);
        assert.equal(books.accounts_with_tail_nanos.usage, org.usage_nanos);
        assert.equal(books.accounts_with_tail_nanos.available, nanos('10') - org.usage_nanos);
        assert.equal(dollars(books.accounts_with_tail_nanos.held), '0.000000000');
    }
});
