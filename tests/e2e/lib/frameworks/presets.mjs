// SPDX-License-Identifier: Apache-2.0
// One installation with many rows of providers.mjs, each behind a route with one target. A chat client
// must get the same result from each of them as from a provider without quirks.
import assert from 'node:assert/strict';
import { costOf, sum } from '../../../bench/usable/billing.mjs';
import { PROVIDER_KEY } from '../set-up.mjs';
import { chat } from './apis/chat.mjs';
import { Installation } from './installation.mjs';
import { Mock } from './mock.mjs';
import { STEPS } from './model.mjs';

const DOLLAR = 1e9;
/** The calls alternate between two edges, so by then each has seen a request with and without a history. */
const CALLS_TO_LEARN = 3;
const SCRIPT = { tokens: 100, pace: Infinity };

function runToolLoop(client, { url, key }, model, run, streams) {
    const ask = client.converse(client.connect(url, key, model, run.name), { streams, hasTool: true });
    return ask(`This is ${run.name}. What does the harbour log say?`);
}

export class Presets {
    installation;
    #plain;
    #mocks = new Map();
    #directResults = new Map();

    /** @param {import('./providers.mjs').Provider[]} providers */
    static async start(t, providers) {
        const presets = new Presets();
        presets.#plain = await Mock.start(t, { models: [], apis: [chat], quirks: [] });
        presets.installation = await Installation.start(t, presets.#plain.url, 'standard');
        await presets.installation.limitCustomers();
        for (const provider of providers) {
            presets.#mocks.set(provider, await Mock.start(t, provider));
        }
        await presets.installation.add([...presets.#mocks].map(([provider, { url }]) => ({ provider, mockUrl: url, options: ['--models', provider.models[0]] })));
        return presets;
    }

    /**
     * Lets `work` use a new key at the provider's first model, and checks the run's rejections and charge.
     * @param {import('./providers.mjs').Provider} provider
     * @param {Partial<import('./mock.mjs').Script>} script
     * @param {(access: {url: string, key: string}, model: string, run: import('./mock.mjs').Run) => Promise<unknown>} work
     */
    async serve(t, provider, script, work) {
        const mock = this.#mocks.get(provider);
        const [model] = provider.models;
        const run = mock.newRun({ ...SCRIPT, ...script });
        const result = await work(await this.installation.newKey(t, run.name, 5 * DOLLAR), model, run).finally(() => assert.ifError(mock.errors[0]));
        assert.equal(run.calls.length, script.steps ?? STEPS, 'the billed calls');
        assert.deepEqual(run.rejectedAfter.filter((calls) => calls >= CALLS_TO_LEARN), [], 'the rejections that an edge should have foreseen');
        const prices = this.installation.prices.get(model);
        const bill = sum(run.calls.map((call) => Math.round(costOf(prices, call) * DOLLAR)));
        assert.equal(await this.installation.charged(run.name), bill, "the key's charge");
        return { result, run, bill };
    }

    /** @param {import('./chat-clients.mjs').ChatClient} client */
    async checkToolLoop(t, provider, client, streams) {
        if (!this.#directResults.has(client)) {
            this.#directResults.set(client, runToolLoop(client, { url: this.#plain.url, key: PROVIDER_KEY }, 'plain', this.#plain.newRun(SCRIPT), false));
        }
        const direct = await this.#directResults.get(client);
        assert.match(direct, /^Answer \w{8}\. /);
        const { result, run, bill } = await this.serve(t, provider, {}, (access, model, own) => runToolLoop(client, access, model, own, streams));
        assert.equal(result, direct);
        assert.equal(await this.installation.chargedToCustomer(run.name), bill, "the customer's charge");
    }
}
