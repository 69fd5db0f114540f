// SPDX-License-Identifier: Apache-2.0
// Streams that think unseen on routes of which two edges know nothing yet. The provider keeps its own bill.
import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { FastClock } from './lib/fast-clock.mjs';
import { INPUT_TOKENS, PacedProvider } from './lib/paced-provider.mjs';
import { Tenant, dollars, importPrices, nanos, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const STREAMS = 20;
const INPUT_NANOS = 1000;
/** The nano-dollars of an output token, as in the built-in prices. Each test has models of its own. */
const OUTPUT_NANOS = {
    'gpt-6.3-astra': 40_000,
    'gpt-6.2-astra': 40_000,
    'claude-fable-5-2': 40_000,
    'claude-fable-5-1': 40_000,
    'gpt-5.4-mini': 4500,
    'gpt-5.4-nano': 1250,
    'claude-haiku-4-5': 5000,
    'claude-opus-5-6': 20_000,
};

const clock = new FastClock({ after });
const provider = await PacedProvider.start({ after }, clock);
const cluster = Cluster.make({ after }, { nodes: 1, edges: 2, providerUrl: `${provider.url}/v1`, env: clock.env });
await cluster.init();
for (const edge of [1, 2]) {
    appendFileSync(join(cluster.dir, `edge-${edge}.conf`), ['',
        '[provider a]', `base_url = ${provider.url}/v1`, 'kind = anthropic', 'bills_all = false', '[route claude-*]', 'provider = a',
        '[provider o]', `base_url = ${provider.url}/v1`, 'kind = openai', 'bills_all = false', '[route gpt-*]', 'provider = o', ''].join('\n'));
}
await cluster.startAll();
await importPrices(cluster, Object.fromEntries(Object.entries(OUTPUT_NANOS).map(([model, each]) =>
    [model, priced({ input_cost_per_token: dollars(INPUT_NANOS), output_cost_per_token: dollars(each), max_output_tokens: 128_000 })])));

let orgs = 0;

/** Returns an org with that budget, whose streams all go to one model. */
async function orgWith(budget, model) {
    const account = `org${++orgs}`;
    const tenant = await Tenant.create(cluster, account, { deposit: '100' });
    const { api_key: key } = await tenant.key('k');
    await tenant.budget('org', null, budget);
    const path = model.startsWith('claude') ? '/v1/messages' : '/v1/chat/completions';
    let sent = 0;
    return {
        calls: () => provider.calls(account),
        billed: () => provider.calls(account).reduce((sum, { made }) => sum + INPUT_TOKENS * INPUT_NANOS + made * OUTPUT_NANOS[model], 0),
        charged: async () => (await tenant.quiet()).usage_nanos,
        stream(script, options = {}) {
            const messages = [{ role: 'user', content: JSON.stringify({ account, ...script }) }];
            return post(cluster.edgeUrl(1 + sent++ % 2), key, { model, stream: true, max_tokens: 32_000, messages }, { path, ...options });
        },
    };
}

async function finish(streams) {
    let open = streams.length;
    const answers = Promise.all(streams.map((stream) => stream.finally(() => open--)));
    await provider.runUntil(() => open === 0);
    return answers;
}

test('20 thinking streams worth $2.40 all finish under $5', async (t) => {
    const runs = [];
    for (const [model, hidden, text] of [
        ['gpt-6.3-astra', 2000, 1000], ['gpt-6.2-astra', 1200, 1800], ['claude-fable-5-2', 2000, 1000], ['claude-fable-5-1', 1200, 1800],
    ]) {
        runs.push({ name: `${model} with ${hidden} + ${text} tokens`, script: { pace: 60, hidden, text }, org: await orgWith('5', model) });
    }
    const streams = runs.flatMap(({ org, script }) => Array.from({ length: STREAMS }, () => org.stream(script)));
    await until('all streams at the provider', () => runs.every(({ org }) => org.calls().length === STREAMS));
    await finish(streams);
    for (const { name, org } of runs) {
        await t.test(name, async () => {
            assert.equal(org.calls().filter(({ made, wanted }) => made === wanted).length, STREAMS);
            assert.equal(await org.charged(), org.billed());
        });
    }
});

test('20 streams of a cheap model that thinks at 300 tokens a second stay within $0.30', async (t) => {
    const org = await orgWith('0.3', 'gpt-5.4-mini');
    const streams = Array.from({ length: STREAMS }, () => org.stream({ pace: 300, hidden: 12_000, text: 300 }));
    await until('the first stream at the provider', () => org.calls().length > 0);
    await finish(streams);
    const charged = await org.charged();
    t.diagnostic(`billed $${dollars(org.billed())}, charged $${dollars(charged)}`);
    assert.ok(org.billed() <= charged && charged <= nanos('0.3'));
    assert.ok(org.billed() > nanos('0.15'), 'the streams have used most of the money');
});

for (const model of ['claude-opus-5-6', 'claude-haiku-4-5', 'gpt-5.4-nano']) {
    for (const end of ['an Esc', 'a break']) {
        test(`${end} while ${model} thinks costs 150 tokens a second, and two more seconds`, async (t) => {
            const org = await orgWith('5', model);
            const esc = new AbortController();
            const beganMs = clock.now();
            const stream = org.stream({ pace: 100, hidden: 12_000 }, { signal: esc.signal });
            const [call] = await until('the stream at the provider', () => org.calls().length > 0 && org.calls());
            await provider.run(3);
            if (end === 'an Esc') {
                esc.abort();
                await assert.rejects(stream, { name: 'AbortError' });
            } else {
                call.response.destroy();
                await stream;
            }
            await until('the provider to stop', () => call.response.destroyed);
            const seconds = (clock.now() - beganMs) / 1000;
            const charged = await org.charged();
            t.diagnostic(`billed $${dollars(org.billed())}, charged $${dollars(charged)}, after ${seconds} seconds`);
            const INPUT_MAX = 400; // At a token for each byte.
            assert.ok(charged >= org.billed());
            assert.ok(charged <= INPUT_MAX * INPUT_NANOS + 150 * (seconds + 2) * OUTPUT_NANOS[model]);
        });
    }
}
