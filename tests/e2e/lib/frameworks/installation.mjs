// SPDX-License-Identifier: Apache-2.0
// An installation from `setup` and `provider add`, with a second edge, in front of mock providers.
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { Admin } from '../admin.mjs';
import { program } from '../place.mjs';
import { Program, run } from '../process.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY } from '../set-up.mjs';
import { until } from '../wait.mjs';

const ORG_BUDGET = '1000000'; // Dollars. Only the keys' budgets limit the runs.
const CUSTOMERS = 'customers'; // The label of the budget for each end user.
const REFUSAL = /budget_exceeded|budget_in_flight|request_exceeds_budget/;

/** Starts an edge with the first edge's settings, but without the dashboard and the services. Returns its URL. */
async function startSecondEdge(machine) {
    const sections = readFileSync(machine.file('edge.conf'), 'utf8').split(/^(?=\[)/m).filter((text) => /^\[(edge|ledger)\]/.test(text));
    const file = machine.file('edge-2.conf');
    writeFileSync(file, sections.join('').replace(/^listen = .*/m, 'listen = 127.0.0.1:0').replace(/^state_dir = .*/m, '$&-2'));
    const edge = new Program(program('holdfast-edge'), ['--config', file], { env: machine.env, log: machine.file('edge-2.log') });
    machine.started.push(edge);
    const [, url] = await edge.waitLine(/^ready address=(http\S+)/);
    await edge.waitHttp(`${url}/readyz`);
    return url;
}

/** Starts a load balancer that sends each call to the next edge. `refusals` collects the reasons of refusals and cuts. */
async function startBalancer(t, edges) {
    const refusals = new Set();
    let calls = 0;
    const server = createServer({ keepAliveTimeout: 0 }, (incoming, response) => {
        const { method, headers, url } = incoming;
        const outgoing = request(edges[calls++ % edges.length] + url, { method, headers, agent: false }, (answer) => {
            response.writeHead(answer.statusCode, answer.headers).flushHeaders();
            pipeline(answer, response, () => {});
            answer.on('data', (bytes) => REFUSAL.exec(bytes)?.forEach((code) => refusals.add(code)));
        });
        response.on('close', () => outgoing.destroy());
        incoming.pipe(outgoing).on('error', () => response.destroy());
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    return { url: `http://127.0.0.1:${server.address().port}`, refusals };
}

export class Installation {
    /** By model, in the form that `costOf` takes. */
    prices = new Map();
    #admin;
    #edges;
    #machine;

    /**
     * @param {string} mockUrl The default URLs of all providers lead there.
     * @param {'standard' | 'strict'} ceiling
     * @param {Record<string, string>} env Further variables of its programs.
     */
    static async start(t, mockUrl, ceiling, env = {}) {
        const machine = new Machine(t, mockUrl, env);
        await machine.setup(...FREE_PORTS, '--provider', 'none', '--budget', ORG_BUDGET);
        await machine.run();
        if (ceiling === 'strict') {
            await machine.ctl('org', 'set', '--ceiling', 'strict', '--provisional-prices', 'no');
        }
        const { admin_token: token } = await machine.ctl('token', 'create', '--label', 'frameworks');

        const installation = new Installation();
        installation.#machine = machine;
        installation.#admin = new Admin(new URL(machine.stands.link).origin).bearer(token);
        installation.#edges = [machine.stands.url, await startSecondEdge(machine)];
        return installation;
    }

    /**
     * `provider add` waits about a second for the edges, so the next one starts as soon as its change is stored.
     * @param {{provider: import('./providers.mjs').Provider, mockUrl: string, options?: string[]}[]} additions
     */
    async add(additions) {
        const machine = this.#machine;
        const keyFile = join(machine.home, 'provider.key');
        const commands = [];
        writeFileSync(keyFile, PROVIDER_KEY);
        for (const { provider, mockUrl, options = [] } of additions) {
            await this.#price(provider);
            const settings = (provider.settings ?? []).flatMap((setting) => ['--set', setting]);
            const label = provider.label ?? provider.name;
            commands.push(machine.ctl('provider', 'add', label, '--preset', provider.name, '--base-url', mockUrl + provider.path,
                '--key-file', keyFile, ...settings, ...options));
            const isStored = async () => (await machine.ctl('provider', 'list')).providers.some(({ name }) => name === label);
            await Promise.race([commands.at(-1), until(`${label} to be stored`, isStored)]);
        }
        await Promise.all(commands);
    }

    /** Runs holdfastctl, and returns what it prints. */
    ctl(...args) {
        return this.#machine.ctl(...args);
    }

    async #price({ models, isPriced, outputPrice = '4' }) {
        for (const model of models) {
            if (!isPriced) {
                await this.#machine.ctl('price', 'set', model, '--input', '1', '--output', outputPrice);
            }
            this.prices.set(model, (await this.#machine.ctl('price', 'show', model)).points);
        }
    }

    /** Returns the names of all presets, which `provider add` lists if it gets another name. */
    async presetNames() {
        const { holdfastctl, dir, env } = this.#machine;
        const { stderr } = await run(holdfastctl, ['provider', 'add', 'nobody', '--config', dir], { env, check: false });
        return /one of (.*?)\. For/s.exec(stderr)[1].split(/,\s+/);
    }

    /** Gives each end user an ample budget, as the guide to budgets says. */
    async limitCustomers() {
        await this.#machine.ctl('budget', 'put', '--scope', 'customer', '--subject', '*', '--limit', ORG_BUDGET, '--label', CUSTOMERS);
    }

    async chargedToCustomer(name) {
        return (await this.#admin.ok(`budget/show?budget=${CUSTOMERS}&name=${name}`)).spent_nanos;
    }

    /** Returns {url, key, refusals} for a new key with a budget of so many nano-dollars. */
    async newKey(t, label, budgetNanos) {
        const { api_key: key } = await this.#admin.ok('key/create', { label, budget: (budgetNanos / 1e9).toFixed(9), window: 'absolute' });
        return { key, ...await startBalancer(t, this.#edges) };
    }

    /** Waits until a key holds nothing, and returns the nano-dollars that it was charged. */
    async charged(label) {
        const { spent_nanos: nanos } = await until(`the holds of ${label} to end`, async () => {
            const budget = await this.#admin.ok(`budget/show?budget=${label}`);
            return budget.held_nanos === 0 && budget;
        });
        return nanos;
    }
}
