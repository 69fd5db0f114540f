// SPDX-License-Identifier: Apache-2.0
// Every refusal by a ceiling through the official clients, with their own retries: they try again
// where waiting helps and nowhere else, and a person can read their error.
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import Anthropic, { APIError as AnthropicError, RateLimitError as AnthropicRateError } from '@anthropic-ai/sdk';
import { APIError, RateLimitError } from 'openai';
import { Cluster } from './lib/cluster.mjs';
import { pauseProvider } from './lib/paused.mjs';
import { Tenant, chat, importPrices, mockStats, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const cluster = await Cluster.start({ after }, { nodes: 1, edges: 1, edgeSettings: 'hold_wait_ms = 0' });
await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001' }) });

const clients = {
    openai: {
        call: (apiKey, options, metadata) =>
            cluster.openai(1, apiKey, options).chat.completions.create(chat('flat', { metadata })),
        classes: { 402: APIError, 429: RateLimitError },
        errorOf: (thrown) => thrown.error,
        codeOf: (error) => error.code,
    },
    anthropic: {
        call: (apiKey, options) => new Anthropic({ baseURL: cluster.edgeUrl(1), apiKey, ...options })
            .messages.create({ model: 'flat', max_tokens: 10, messages: [{ role: 'user', content: 'hi' }] }),
        classes: { 402: AnthropicError, 429: AnthropicRateError },
        errorOf: (thrown) => thrown.error.error,
        codeOf: (error) => error.details.error_code,
    },
};

/** What keeps each call of a new key from being made. The key has an own org with $1. */
const refusals = [
    ['insufficient_credit', 402, /^The organisation's balance does not cover this call\. Ask an administrator to top up\.$/,
        { needed_nanos: 1_000_000 }, (org) => org.ctl('refund', '--amount', '0.9995')],
    ['budget_exceeded', 402, /^Key 'bot' daily budget has \$0\.0005 of \$0\.0015 left, too little for this call\. It resets on /,
        { scope: 'key', label: 'bot', period: 'daily', spent: '0.001', limit: '0.0015', left: '0.0005', needed: '0.001' },
        async (org, key) => {
            await org.budget('key', key.key, '0.0015', '--label', 'bot', '--window', 'daily');
            await clients.openai.call(key.api_key);
        }],
    ['request_exceeds_budget', 402, /^Key 'bot' budget has \$0\.0005 of \$0\.0005 left, too little for this call\. An administrator can raise it\.$/,
        { scope: 'key', limit: '0.0005', reset_at: null },
        (org, key) => org.budget('key', key.key, '0.0005', '--label', 'bot')],
    ['request_exceeds_rate_limit', 429, /^Key 'bot' is limited to 5 tokens a minute\. .* Its input is too large\. Send less, or ask /,
        { scope: 'key', limit: 5 }, (org, key) => limit(org, key, '--tpm', '5')],
    ['paused', 429, /^The organisation is paused/, {}, (org) => org.ctl('org', 'pause', '--reason', 'drill')],
];

/** What lets a call through only when the key's running call has ended. */
const waits = [
    ['credit_in_flight', 402, (org) => org.ctl('refund', '--amount', '0.9985')],
    ['budget_in_flight', 402, (org, key) => org.budget('key', key.key, '0.0015')],
    ['rate_limit_exceeded', 429, (org, key) => limit(org, key, '--parallel', '1')],
];

const limit = (org, key, ...args) => org.ctl('limit', 'put', '--scope', 'key', '--subject', String(key.key), ...args);

/** A new org and key, limited by `prepare`. */
async function prepared(name, prepare) {
    const org = await Tenant.create(cluster, name, { deposit: '1' });
    const key = await org.key('bot');
    await prepare(org, key);
    return key.api_key;
}

/** Options of a client; each of its HTTP answers is kept in `answers`. */
const watched = (answers, options = {}) => ({
    ...options,
    fetch: async (...args) => {
        const answer = await fetch(...args);
        answers.push(answer);
        return answer;
    },
});

for (const [name, { call, classes, errorOf, codeOf }] of Object.entries(clients)) {
    test(`F17_F26_F52_${name}_does_not_repeat_what_waiting_cannot_help`, async () => {
        for (const [code, status, message, fields, prepare] of refusals) {
            const apiKey = await prepared(`${name} ${code}`, prepare);
            const { received } = await mockStats(cluster);
            const answers = [];
            await assert.rejects(call(apiKey, watched(answers)), (thrown) => {
                const error = errorOf(thrown);
                assert.ok(thrown instanceof classes[status], thrown.constructor.name);
                assert.deepEqual([thrown.status, codeOf(error)], [status, code]);
                assert.match(error.message, message);
                assert.ok(thrown.message.includes(error.message.slice(0, 40)), thrown.message);
                assert.deepEqual(Object.fromEntries(Object.keys(fields).map((field) => [field, error[field]])), fields);
                assert.ok(error.ledger_index > 0);
                return true;
            });
            assert.deepEqual(answers.map(({ headers }) => headers.get('x-should-retry')), ['false'], code);
            assert.equal((await mockStats(cluster)).received, received);
        }
    });

    test(`F17_F26_F52_${name}_waits_where_that_helps`, async (t) => {
        for (const [code, status, prepare] of waits) {
            const apiKey = await prepared(`${name} ${code}`, prepare);
            const provider = pauseProvider(t, cluster);
            // It fails in the end, so its money comes back.
            const running = assert.rejects(clients.openai.call(apiKey, { maxRetries: 0 }, { mock_status: '500' }));
            await provider.called();
            const answers = [];
            await Promise.all([running, call(apiKey, watched(answers, { maxRetries: 10 })),
                until('the first answer', () => answers.length > 0).then(provider.resume)]);
            assert.deepEqual([answers[0].status, answers[0].headers.get('x-should-retry')], [status, 'true'], code);
            assert.equal(answers.at(-1).status, 200);
        }
    });
}
