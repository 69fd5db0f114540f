// SPDX-License-Identifier: Apache-2.0
// An installation from `holdfastctl setup`. Each run gets a key with a budget, a provider, and new
// edges behind a round robin, so it gains nothing from earlier runs.
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { program } from '../../e2e/lib/place.mjs';
import { Program } from '../../e2e/lib/process.mjs';
import { startProvider } from '../../e2e/lib/scripted-apis.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY } from '../../e2e/lib/set-up.mjs';
import { sayThatMocksStop } from '../../e2e/lib/stopping.mjs';
import { until } from '../../e2e/lib/wait.mjs';
import { costOf, lifelike, missed, sum } from './billing.mjs';
import { DONE, TASK, shapes, stepOf } from './conversations.mjs';

const NO_PROVIDER = 'http://127.0.0.1:9';
const TASK_TOKENS = 140_000;

/** A stream first holds 1,024 tokens, or six seconds of output. To the edge, an answer takes at least a second. */
const firstPiece = (answerMs) => Math.max(1024, 6000 * stepOf(0).output / Math.max(answerMs, 1000));

/** Each call gets a new connection, and so any worker of its edge. A stream that is cut counts as refused. */
async function startRoundRobin(t, urls, onRefusal) {
    let calls = 0;
    const server = createServer({ keepAliveTimeout: 0 }, async (req, res) => {
        const body = await buffer(req).catch(() => '');
        request(urls[calls++ % urls.length] + req.url, { method: req.method, headers: req.headers, agent: false }, (answer) => {
            if (answer.statusCode === 402) {
                onRefusal(JSON.parse(body));
            }
            answer.on('data', (events) => {
                if (answer.statusCode === 200 && /budget_(exceeded|in_flight)/.test(events)) {
                    onRefusal(JSON.parse(body));
                }
            });
            answer.on('error', () => res.destroy()).pipe(res.writeHead(answer.statusCode, answer.headers));
        }).on('error', () => res.destroy()).end(body);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    return `http://127.0.0.1:${server.address().port}`;
}

/** The model reads one part after the other, until its context is full. */
function nextStep({ api, text }, full) {
    if (full) {
        return { text: DONE };
    }
    const last = [...text.matchAll(/call_step_(\d+)/g)].at(-1);
    if (!last && !text.includes(TASK)) {
        return { text: 'A title' };
    }
    const n = last ? Number(last[1]) + 1 : 0;
    const { id, thinking, output } = stepOf(n);
    return { call: { id, ...Object.values(shapes).find((shape) => shape.api === api).tool(n) }, signature: thinking, output };
}

export class Installation {
    #runs = 0;
    #prices = new Map();

    static async start(t) {
        const machine = new Machine(t, NO_PROVIDER, { OPENAI_API_KEY: PROVIDER_KEY, ANTHROPIC_API_KEY: PROVIDER_KEY });
        await machine.setup(...FREE_PORTS);
        await machine.run();
        await machine.ctl('budget', 'put', '--budget', 'monthly', '--limit', '10000');
        return Object.assign(new Installation(), { t, machine });
    }

    /**
     * Starts an edge with the configuration that setup wrote, plus Google, and without the services.
     * setup takes a mock of OpenAI for a proxy, whose counter is not used by default. So all providers get count_input.
     */
    async #startEdge(name, providerUrl, { workers = 1, countInput = 'all' }) {
        const written = readFileSync(this.machine.file('edge.conf'), 'utf8');
        const sections = written.split(/^(?=\[)/m).filter((text) => /^\[(edge|ledger|provider|route)\b/.test(text));
        const google = `[provider google]\nbase_url = ${NO_PROVIDER}/v1beta/openai\nkind = gemini\n[route gemini-*]\nprovider = google\n`;
        const file = this.machine.file(`${name}.conf`);
        writeFileSync(file, [...sections, google].join('').replaceAll(`${NO_PROVIDER}/`, `${providerUrl}/`)
            .replace(/^listen = .*/m, 'listen = 127.0.0.1:0').replace(/^workers = .*/m, `workers = ${workers}`).replace(/^state_dir = .*/m, `$&-${name}`)
            .replace(/^\[provider .*\n/gm, `$&count_input = ${countInput}\n`));
        sayThatMocksStop(file);
        const edge = new Program(program('holdfast-edge'), ['--config', file], { env: this.machine.env });
        this.machine.started.push(edge);
        const [, url] = await edge.waitLine(/^ready address=(http\S+)/);
        await until('the edge to serve', async () => (await fetch(`${url}/readyz`)).ok);
        return { url, edge };
    }

    async #keyWith(name, budget) {
        const { api_key: key } = await this.machine.ctl('key', 'create', '--label', name);
        await this.machine.ctl('budget', 'put', '--scope', 'key', '--subject', name, '--limit', String(budget), '--window', 'absolute');
        return key;
    }

    async #cost({ model, usage }) {
        if (!this.#prices.has(model)) {
            this.#prices.set(model, this.machine.ctl('price', 'show', model));
        }
        return costOf((await this.#prices.get(model)).points, usage);
    }

    /**
     * Lets `work` spend a budget. All amounts are dollars by the provider's own bill.
     * @param {object} options budget, edges, workers, countInput. billing: from billing.mjs. answerMs: the
     *   time that an answer takes. taskTokens: the context at which a task ends. aside: answers an agent's own calls.
     *   key: is used instead of a new key with that budget.
     * @param {(client: {url: string, key: string, refused: () => boolean}) => Promise<unknown>} work
     * @returns bill: of all calls. used, calls: those that the provider had at the first refusal. needed:
     *   the refused call's input with a cache miss. piece: its first piece of output.
     */
    async spend({ budget, edges = 1, billing = lifelike(), answerMs = 0, taskTokens = TASK_TOKENS, aside = () => false, ...settings }, work) {
        const name = `run-${++this.#runs}`;
        const bills = [];
        const provider = await startProvider(this.t, (asked) => {
            const reply = aside(asked) || nextStep(asked, billing.count(asked.body) >= taskTokens);
            const usage = billing.usage(asked, reply.output ?? reply.text.length);
            bills.push({ api: asked.api, model: asked.model, usage });
            provider.served.fill(null); // The bodies would fill the memory.
            const deliver = (response, parts) => setTimeout(() => response.end(parts.join('')), answerMs);
            return { deliver, ...reply, prompt: usage, tokens: usage.output };
        }, billing.count);
        const key = settings.key ?? await this.#keyWith(name, budget);
        const started = await Promise.all(Array.from({ length: edges }, (_, n) => this.#startEdge(`${name}-${n}`, provider.url, settings)));
        let refusal;
        const url = await startRoundRobin(this.t, started.map((each) => each.url), (body) => {
            refusal ??= { calls: bills.length, tokens: billing.count(body) };
        });
        await work({ url, key, refused: () => refusal !== undefined });
        await Promise.all(started.map(({ edge }) => edge.end()));

        const costs = await Promise.all(bills.map((bill) => this.#cost(bill)));
        const calls = refusal?.calls ?? bills.length;
        const warnings = started.flatMap(({ edge }) => edge.lines.filter((line) => /prefix_off|input_above|overrun|count_failed/.test(line)));
        const result = { calls, bill: sum(costs), used: sum(costs.slice(0, calls)), warnings };
        if (refusal && calls > 0) {
            const { api, model } = bills[calls - 1];
            const withOutput = (output) => this.#cost({ model, usage: { ...missed(api, refusal.tokens), cached: 0, output } });
            result.needed = await withOutput(0);
            result.piece = await withOutput(firstPiece(answerMs)) - result.needed;
        }
        return result;
    }
}
