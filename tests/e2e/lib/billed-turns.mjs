// SPDX-License-Identifier: Apache-2.0
// Turns of a coding agent that end early, at a provider with a bill of its own. The installation has the
// defaults of setup and the built-in prices, and its clock is fast.
import { appendFileSync } from 'node:fs';
import { costOf, lifelike, missed } from '../../bench/usable/billing.mjs';
import { stepOf } from '../../bench/usable/conversations.mjs';
import { FastClock } from './fast-clock.mjs';
import { startProvider } from './scripted-apis.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY } from './set-up.mjs';
import { until } from './wait.mjs';

export const PACE = 60; // tokens a second
export const CONTEXT = 'the anchor holds the ship while the tide turns. '.repeat(7500); // With the tools, 100,000 tokens.

const sse = (data) => `event: ${data.type}\ndata: ${JSON.stringify(data)}\n\n`;

/** How the provider, or a relay in front of it, can end a call. `billed`: the output that it then bills. */
export const ENDS = {
    drop: { billed: 'made', send: (response) => response.destroy() },
    event: (data) => ({ billed: 'made', send: (response) => response.end(sse(data)) }),
    status: (status, billed, body = { error: { message: 'Request timed out.' } }) => ({
        billed, hasNoHead: true,
        send: (response) => response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body)),
    }),
};

class Conversation {
    #charged = 0;

    constructor(site, shape, label, key) {
        Object.assign(this, { site, shape, label, key, messages: shape.opening(label), steps: 0 });
    }

    /** Adds a step of the agent, with this result of its tool. */
    add(result = 'The next part.') {
        this.messages.push(...this.shape.turn(stepOf(this.steps), this.shape.tool(this.steps), result));
        this.steps++;
        return this;
    }

    async #send({ stream = true, bound = 0, fields, headers }, signal) {
        const { shape } = this;
        const answer = await fetch(this.site.machine.stands.url + shape.path(stream), {
            method: 'POST', body: JSON.stringify({ ...shape.body(this.messages, stream, bound), ...fields }), signal,
            headers: { authorization: `Bearer ${this.key}`, 'content-type': 'application/json', 'anthropic-version': '2023-06-01', ...headers },
        });
        return { status: answer.status, text: await answer.text() };
    }

    /** Returns the dollars that were charged since the last call of this function. */
    async #charge() {
        const { machine } = this.site;
        await until('the hold to end', async () => (await machine.ctl('org', 'show')).open_holds === 0);
        const { budgets } = await machine.ctl('budget', 'list');
        const before = this.#charged;
        this.#charged = budgets.find(({ budget }) => budget === this.budget).spent_nanos;
        return (this.#charged - before) / 1e9;
    }

    /** Lets the model think until the call ends. Returns its seconds. */
    async #think({ response, events, prompt }, { tokens, atS = 10, headS = 0, end, each = () => '' }, leave) {
        let seconds = 0;
        for (; !response.closed && seconds * PACE < tokens; seconds++) {
            if (seconds >= headS && !end?.hasNoHead) {
                response.write(seconds === headS ? events.shift() : each(prompt));
            }
            if (seconds === atS && end) {
                await this.site.clock.idle();
                end.send(response);
                return seconds;
            }
            if (seconds === atS) {
                await leave();
            }
            await this.site.clock.pass(1000);
        }
        response.end(events.join(''));
        return seconds;
    }

    /**
     * Sends the conversation. Returns the client's status, and the call's charge and bill in dollars.
     * `atMiss` is what it had cost at `atS`, if the cache had missed. `readS` is how long it went on.
     * @param {object} turn tokens: of the whole answer; without them, it comes at once. atS: when the client
     *   leaves, or when `end` comes. headS: when the headers come. each(prompt): returns the events of one
     *   second. misses: the cache does. stream, bound, fields, headers: of the request.
     */
    async turn(turn = {}) {
        const { site, shape } = this;
        const { tokens = 0, atS = 10, end } = turn;
        const { promise: arrived, resolve: arrive } = Promise.withResolvers();
        site.script = (asked) => {
            const hit = site.billing.usage(asked, 0);
            const miss = { ...missed(shape.api, hit.cached + hit.input + hit.written), cached: 0 };
            const prompt = turn.misses ? miss : hit;
            return { text: 'All done.', prompt, tokens: tokens || 1, deliver: (response, events) => arrive({ model: asked.model, prompt, miss, response, events }) };
        };
        const client = new AbortController();
        const answered = this.#send(turn, client.signal).catch(() => ({ status: 0 }));
        const call = await Promise.race([arrived, answered]);
        if (!call.response) {
            return { ...call, charge: await this.#charge(), bill: 0 };
        }
        const seconds = await this.#think(call, { ...turn, tokens }, async () => {
            client.abort();
            await answered;
        });
        const output = { made: Math.min(seconds * PACE, tokens), all: tokens }[end?.billed ?? 'made'];
        const { points } = await site.machine.ctl('price', 'show', call.model);
        return {
            ...await answered,
            charge: await this.#charge(),
            bill: end?.billed === 'nothing' ? 0 : costOf(points, { ...call.prompt, output: output || 1 }),
            atMiss: costOf(points, { ...call.miss, output: atS * PACE }),
            readS: seconds - atS,
        };
    }
}

export class Site {
    billing = lifelike();
    script;
    #keys = 0;

    /** edgeLines: further lines of [edge]. The models gpt-5* are at a provider with bills_all. */
    static async start(t, ...edgeLines) {
        const site = new Site();
        const provider = await startProvider(t, (asked) => site.script(asked), site.billing.count);
        site.clock = new FastClock(t);
        site.machine = new Machine(t, provider.url, { OPENAI_API_KEY: PROVIDER_KEY, ...site.clock.env });
        await site.machine.setup(...FREE_PORTS);
        const route = (models, name, kind, path, ...lines) => [
            `[provider ${name}]`, `base_url = ${provider.url}${path}`, `kind = ${kind}`, 'count_input = all', ...lines,
            `[route ${models}]`, `provider = ${name}`];
        appendFileSync(site.machine.file('edge.conf'), [
            '', '[edge]', ...edgeLines,
            ...route('gpt-6*', 'at-openai', 'openai', '/v1'),
            ...route('gpt-5*', 'goes-on', 'openai', '/v1', 'bills_all = true'),
            ...route('claude-opus-*', 'at-anthropic', 'anthropic', '/v1'),
            ...route('gemini-*', 'at-gemini', 'gemini', '/v1beta/openai', 'bills_all = false'), ''].join('\n'));
        await site.machine.run();
        return site;
    }

    /** Returns a conversation of a new key, which has a budget of so many dollars. */
    async conversation(shape, limit = '5') {
        const label = `key-${++this.#keys}`;
        const { api_key: key } = await this.machine.ctl('key', 'create', '--label', label);
        const { budget } = await this.machine.ctl('budget', 'put', '--scope', 'key', '--subject', label, '--limit', limit);
        return Object.assign(new Conversation(this, shape, label, key), { budget });
    }

    /** Returns a conversation whose last call has reported a cache of 100,000 tokens, and which has a new step. */
    async longConversation(shape, limit, turn) {
        const conversation = await this.conversation(shape, limit);
        await conversation.add(CONTEXT).turn(turn);
        await conversation.add().turn(turn); // Only a second call at Gemini names its cache.
        return conversation.add();
    }
}

/** Prints a call's figures, and returns the call. */
export function show(t, call, what = '') {
    t.diagnostic(`${what}${what && ': '}charged $${call.charge.toFixed(4)} for a bill of $${call.bill.toFixed(4)}`);
    return call;
}
