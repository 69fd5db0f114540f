// SPDX-License-Identifier: Apache-2.0
// The differential test (F83). A client meets each scenario twice: directly at a scripted provider,
// and through an edge from `setup` with its default settings. Both runs must end with the same text.
// ../differential.test.mjs has the SDKs as clients, and ../agents/differential.test.mjs the agents.
import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { FastClock } from './fast-clock.mjs';
import { ANSWER } from './scenarios.mjs';
import { startProvider } from './scripted-apis.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY } from './set-up.mjs';
import { sayThatMocksStop } from './stopping.mjs';

/**
 * @typedef {object} Client
 * @property {(place: {url: string, key: string}, prompt: string, scenario: object) => Promise<string>} ask rejects if the client fails
 * @property {(scenario: object) => object} [opening] the reply to the client's first request, before the scenario begins
 * @property {RegExp} [fails] the scenarios that the client does not survive at the provider
 */

const count = (body) => Math.ceil(JSON.stringify(body).length / 4);

export class Comparison {
    #runs = [];
    #keys = 0;
    /** The runs through the edge that have not ended, and the steps of time that they wait for. */
    #active = 0;
    #waiting = [];

    /**
     * failover: each model also has a target at a second provider, as in docs/providers/failover.md.
     * stops: the edge knows that the providers stop, as it does at the vendors' own hosts.
     */
    static async start(t, { failover = false, stops = false } = {}) {
        const self = new Comparison();
        const { url } = await startProvider(t, (request) => self.#reply({ ...request, provider: 'first' }), count);
        const clock = new FastClock(t);
        const machine = new Machine(t, url, { OPENAI_API_KEY: PROVIDER_KEY, ANTHROPIC_API_KEY: PROVIDER_KEY, ...clock.env });
        await machine.setup(...FREE_PORTS, '--budget', '10000');
        const configure = (text) => appendFileSync(machine.file('edge.conf'), `\n${text}\n`);
        configure(`[provider google]\nbase_url = ${url}/v1beta/openai\nkind = gemini\n[route gemini-*]\nprovider = google`);
        if (failover) {
            const second = await startProvider(t, (request) => self.#reply({ ...request, provider: 'second' }), count);
            configure(`[provider azure]\nbase_url = ${second.url}/openai/v1\nkind = azure\n[target * azure]\npriority = 2`);
            configure(`[provider other]\nbase_url = ${second.url}/v1\ndialects = messages\n[target claude-* other]\npriority = 2`);
        }
        if (stops) {
            sayThatMocksStop(machine.file('edge.conf'));
        }
        await machine.start('run').waitLine(/prices_loaded/);
        return Object.assign(self, { clock, machine, direct: { url, key: PROVIDER_KEY }, edge: { url: machine.stands.url, key: machine.key } });
    }

    #reply(request) {
        const run = this.#runs.find(({ prompt }) => request.text.includes(prompt));
        if (!run) {
            return { text: 'A title' };
        }
        if (run.client.opening && !run.opened) {
            run.opened = true;
            return run.client.opening(run.scenario);
        }
        return run.scenario.reply(request, { ...run, turn: run.turn++ });
    }

    /** All runs share the edge's clock. So it steps only when all of them wait for that. */
    async #step() {
        if (this.#active > 0 && this.#waiting.length >= this.#active) {
            const waiting = this.#waiting.splice(0);
            await this.clock.pass(waiting[0].ms);
            waiting.forEach(({ resolve }) => resolve());
        }
    }

    #pass(ms) {
        return new Promise((resolve, reject) => {
            this.#waiting.push({ ms, resolve });
            this.#step().catch(reject);
        });
    }

    async #run(place, client, scenario, pass) {
        const run = { client, scenario, pass, turn: 0, prompt: `Do errand ${this.#runs.length}.` };
        this.#runs.push(run);
        return client.ask(place, run.prompt, scenario).then((text) => ({ text }), (error) => ({ error }));
    }

    async #edgeWith(budget) {
        const label = `key-${++this.#keys}`;
        const { api_key: key } = await this.machine.ctl('key', 'create', '--label', label);
        await this.machine.ctl('budget', 'put', '--scope', 'key', '--subject', label, '--limit', budget, '--window', 'absolute');
        return { ...this.edge, key };
    }

    async #runThroughEdge(client, scenario) {
        this.#active++;
        const place = scenario.budget ? await this.#edgeWith(scenario.budget) : this.edge;
        const outcome = await this.#run(place, client, scenario, (ms) => this.#pass(ms));
        this.#active--;
        await this.#step();
        return outcome;
    }

    /**
     * Runs a scenario with all these clients at once. A client keeps the usual time, so no time passes in its direct run.
     * @param {Record<string, Client>} clients
     */
    async compare(scenario, clients) {
        const outcomes = await Promise.all(Object.entries(clients).map(([name, client]) =>
            Promise.all([name, this.#run(this.direct, client, scenario, () => {}), this.#runThroughEdge(client, scenario)])));
        for (const [name, direct, edge] of outcomes) {
            const expected = clients[name].fails?.test(scenario.name) ? undefined : ANSWER;
            assert.ok(direct.text === expected, `${name} at the provider: ${direct.error ?? direct.text}`);
            // The edge may save a call that fails at the provider, but never with half an answer.
            const mayFail = direct.error && !scenario.failover && !scenario.budget;
            assert.ok(edge.text === ANSWER || (mayFail && edge.error), `${name} through the edge: ${edge.error ?? edge.text}`);
        }
    }
}
