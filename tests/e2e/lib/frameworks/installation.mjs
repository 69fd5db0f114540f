// SPDX-License-Identifier: Apache-2.0
// An installation from `setup` and `provider add`, with a second edge, in front of one mock provider.
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { Admin } from '../admin.mjs';
import { program } from '../place.mjs';
import { Program } from '../process.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY } from '../set-up.mjs';
import { until } from '../wait.mjs';

const ORG_BUDGET = '1000000'; // Dollars. Only the keys' budgets limit the runs.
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

    /**
     * @param {import('./providers.mjs').Provider} provider
     * @param {string} mockUrl
     * @param {'standard' | 'strict'} ceiling
     */
    static async start(t, provider, mockUrl, ceiling) {
        const machine = new Machine(t, mockUrl, {});
        await machine.setup(...FREE_PORTS, '--provider', 'none', '--budget', ORG_BUDGET);
        await machine.run();
        const keyFile = join(machine.home, 'provider.key');
        writeFileSync(keyFile, PROVIDER_KEY);
        await machine.ctl('provider', 'add', provider.name, '--base-url', mockUrl + provider.path, '--key-file', keyFile);
        if (ceiling === 'strict') {
            await machine.ctl('org', 'set', '--ceiling', 'strict', '--provisional-prices', 'no');
        }
        const { admin_token: token } = await machine.ctl('token', 'create', '--label', 'frameworks');

        const installation = new Installation();
        installation.#admin = new Admin(new URL(machine.stands.link).origin).bearer(token);
        installation.#edges = [machine.stands.url, await startSecondEdge(machine)];
        for (const model of provider.models) {
            installation.prices.set(model, (await machine.ctl('price', 'show', model)).points);
        }
        return installation;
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
