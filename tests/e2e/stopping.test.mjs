// SPDX-License-Identifier: Apache-2.0
// F119: a budget holds at providers that finish and bill a stream after its connection has closed.
// Every preset is added to an installation from `setup`, with two edges.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, describe, test } from 'node:test';
import { costOf, sum } from '../bench/usable/billing.mjs';
import { Installation } from './lib/frameworks/installation.mjs';
import { Mock } from './lib/frameworks/mock.mjs';
import { PROVIDERS } from './lib/frameworks/providers.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';
import { until } from './lib/wait.mjs';

const DOLLAR = 1e9;
const USERS = 20;
const TOKENS = 2000; // An answer costs $0.20.
const TRUSTED_KINDS = ['openai', 'azure', 'anthropic', 'deepseek', 'xai', 'ollama', 'vllm', 'llamacpp'];

const rowOf = (name) => PROVIDERS.find((row) => row.name === name);
const isTrusted = ({ label, settings = [] }) => TRUSTED_KINDS.includes(label) || settings.includes('bills_all=false');
const rows = [
    // At this price, the allowance for the thinking of xAI and DashScope would exceed the budget.
    ...PROVIDERS.map((row) => ({ ...row, model: `${row.name}-non-reasoning` })),
    { ...rowOf('anthropic'), label: 'anthropic-gateway', model: 'gateway-long', settings: ['kind=other', 'dialects=messages'] },
    { ...rowOf('ollama'), label: 'ollama-cloud', model: 'long:cloud', isCloud: true },
].map((row) => ({ label: row.name, ...row, models: [row.model], isPriced: false, outputPrice: '100' }));
const stopping = rows.filter((row) => isTrusted(row) && !row.isCloud);

const mocks = new Map(await Promise.all(rows.map(async (row) => [row, await Mock.start({ after }, row)])));
const installation = await Installation.start({ after }, mocks.get(rows[0]).url, 'standard');
await installation.add(rows.map((row) => ({ provider: row, mockUrl: mocks.get(row).url, options: ['--models', row.model] })));

function ask({ url, key }, { model }, run, signal) {
    const messages = [{ role: 'user', content: `This is ${run.name}. Tell a long story.` }];
    const body = JSON.stringify({ model, messages, max_tokens: TOKENS, stream: true });
    return fetch(`${url}/v1/chat/completions`, { method: 'POST', body, signal, headers: { authorization: `Bearer ${key}` } });
}

/** Leaves at the first bytes of the answer. */
async function pressStop(response) {
    const reader = response.body.getReader();
    await reader.read();
    await reader.cancel();
}

/** Waits until the run has ended on both sides, and returns its bill, which must be what was charged. */
async function chargedBill(row, run) {
    const charged = await installation.charged(run.name);
    await until('the provider to finish', () => run.calls.every(({ isOpen }) => !isOpen));
    assert.equal(charged, sum(run.calls.map((call) => Math.round(costOf(installation.prices.get(row.model), call) * DOLLAR))));
    return charged;
}

/** Lets 20 users share $1, and checks that the provider's bill is charged and fits. Returns what `read` gives for each. */
async function useUpDollar(t, row, read) {
    const run = mocks.get(row).newRun({ tokens: TOKENS, pace: 4000, goesOn: true });
    const access = await installation.newKey(t, run.name, DOLLAR);
    const results = await Promise.all(Array.from({ length: USERS }, async () => read(await ask(access, row, run))));
    const bill = await chargedBill(row, run);
    assert.ok(bill > 0.75 * DOLLAR && bill <= DOLLAR, `the bill is ${bill / DOLLAR}`);
    return results;
}

describe('a provider that goes on', { concurrency: 4 }, () => {
    for (const row of rows.filter((each) => !stopping.includes(each))) {
        test(`${row.label}: users who press Stop keep within the budget`, (t) => useUpDollar(t, row, pressStop));

        test(`${row.label}: long streams keep within the budget, and those that it covers are whole`, async (t) => {
            const texts = await useUpDollar(t, row, (response) => response.text());
            assert.ok(texts.filter((text) => /"finish_reason":"stop"/.test(text)).length >= 4);
        });
    }
});

test('a stream that ends for its client before the first byte is read to its end', async (t) => {
    const row = rows.find(({ label }) => label === 'bedrock');
    const { promise: begins, resolve: letModelBegin } = Promise.withResolvers();
    const begin = async (signal) => {
        const run = mocks.get(row).newRun({ tokens: 5 * TOKENS, pace: 4000, goesOn: true, begins });
        const text = ask(await installation.newKey(t, run.name, DOLLAR), row, run, signal).then((response) => response.text(), String);
        await until('the provider to get the call', () => run.calls.length > 0);
        return { run, text };
    };
    const stop = new AbortController();
    const [left, paused] = await Promise.all([begin(stop.signal), begin()]);
    stop.abort();
    await installation.ctl('org', 'pause');
    t.after(() => installation.ctl('org', 'resume'));
    assert.match(await paused.text, /paused/);
    letModelBegin();
    for (const { run } of [left, paused]) {
        assert.ok(await chargedBill(row, run) > 0.2 * DOLLAR);
    }
});

test('provider list says which providers stop', async () => {
    const { providers } = await installation.ctl('provider', 'list');
    const said = Object.fromEntries(providers.map((provider) => [provider.name, provider.stops_streams]));
    assert.deepEqual([said.anthropic, said.vllm, said['anthropic-gateway'], said.openrouter], ['yes', 'yes', 'no', 'by_host']);
});

describe('a provider that stops', { concurrency: true }, () => {
    for (const row of stopping) {
        test(`${row.label}: Stop closes the stream`, async (t) => {
            const run = mocks.get(row).newRun({ tokens: TOKENS, pace: 200 });
            await pressStop(await ask(await installation.newKey(t, run.name, DOLLAR), row, run));
            await until('the provider to stop', () => !run.calls[0].isOpen);
            assert.ok(run.calls[0].output < TOKENS, `${run.calls[0].output} tokens were written`);
        });
    }
});

test('setup trusts an unrecognised server from --local-url, but not one from --openai-url', async (t) => {
    const mock = await startMock(t);
    const machine = new Machine(t, mock);
    await machine.setup(...FREE_PORTS, '--local-url', `${mock}/v1`, '--openai-url', `${mock}/v1`);
    const sections = readFileSync(machine.file('edge.conf'), 'utf8').split(/^(?=\[)/m);
    const trusted = sections.filter((text) => /^bills_all = false$/m.test(text));
    assert.deepEqual(trusted.map((text) => text.split('\n')[0]), ['[provider local]']);
});
