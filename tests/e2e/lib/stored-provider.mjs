// SPDX-License-Identifier: Apache-2.0
// A provider that stores conversations, and keeps its own bill. Each model reads a conversation in its own way:
// it counts images differently, and reads only its family's reasoning, as `reasoning.context` tells it to.
// A reasoning model spends all of its output limit, except for ANSWER tokens, on reasoning. A response has as many
// function calls as `metadata.calls` asks for.
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { Cluster } from './cluster.mjs';
import { Tenant, importPrices, priced, readLog } from './tenant.mjs';

export const ANSWER = 16;

/** `input` and `output` are nano-dollars for a token, `image` is in tokens, and `bytes` are those of one token. */
export const MODELS = {
    'gpt-5.6-sol': { input: 4000, output: 20_000, image: 255, bytes: 4, family: '5.6', context: 'all_turns' },
    'gpt-5.6-luna': { input: 200, output: 1200, image: 255, bytes: 4, family: '5.6', context: 'all_turns' },
    'gpt-4.1': { input: 2000, output: 8000, image: 85, bytes: 4 },
    'gpt-4.1-mini': { input: 400, output: 1600, image: 2489, bytes: 4 },
    // The first nine bits of the hashes of these two names are equal.
    'gpt-5.1-2025-11-13': { input: 1250, output: 10_000, image: 70, bytes: 4, family: '5.1', context: 'current_turn' },
    'gpt-4.1-nano': { input: 100, output: 400, image: 3779, bytes: 2 },
    'gemini-2.5-flash': { input: 300, output: 2500, image: 258, bytes: 4, family: 'gemini', context: 'current_turn' },
    'gemini-3.5-flash': { input: 1500, output: 9000, image: 1120, bytes: 4, family: 'gemini', context: 'all_turns' },
};

/** Only the head of a PNG file, of 1280 x 1280 pixels. */
const PNG = Buffer.from('89504e470d0a1a0a0000000d494844520000050000000500', 'hex').toString('base64');
export const IMAGE = { type: 'input_image', detail: 'low', image_url: `data:image/png;base64,${PNG}` };
export const GEMINI_IMAGE = { type: 'image', mime_type: 'image/png', data: PNG };
export const FILE = { type: 'input_file', file_data: 'data:application/pdf;base64,JVBE' };
const FILE_PAGES = 30;

class Provider {
    /** Nano-dollars. */
    bill = 0;
    counts = 0;
    /** Each call is answered once the promise that this function returns is fulfilled. */
    onCall = async () => {};
    #stored = new Map();

    #entriesOf(item) {
        if (typeof item === 'string') {
            return [{ bytes: item.length }];
        }
        if (['input_image', 'computer_screenshot', 'image'].includes(item.type)) {
            return [{ images: 1 }];
        }
        if (item.type === 'input_file') {
            return [{ images: FILE_PAGES }];
        }
        if (item.encrypted_content) {
            return [{ reasoning: item.encrypted_content.length / 2, family: '5.6' }];
        }
        if (item.id) {
            return this.#stored.get(item.id);
        }
        const entries = [item.content ?? item.output ?? item.result ?? item.text].flat().flatMap((part) => this.#entriesOf(part));
        return item.role === 'user' ? [{ beginsTurn: true }, ...entries] : entries;
    }

    #conversationOf(body) {
        const previous = this.#stored.get(body.previous_response_id ?? body.previous_interaction_id) ?? [];
        const input = typeof body.input === 'string' ? [{ role: 'user', content: body.input }] : body.input;
        return [...previous, ...input.flatMap((item) => this.#entriesOf(item))];
    }

    #inputOf(body) {
        const model = MODELS[body.model];
        const entries = this.#conversationOf(body);
        const readsAll = (body.reasoning?.context ?? model.context) === 'all_turns';
        const first = readsAll ? 0 : entries.findLastIndex((entry) => entry.beginsTurn);
        const image = body.generation_config?.media_resolution === 'low' ? 64 : model.image;
        let tokens = 0;
        for (const [i, { bytes = 0, images = 0, reasoning = 0, family }] of entries.entries()) {
            tokens += Math.ceil(bytes / model.bytes) + images * image;
            if (family === model.family && i >= first) {
                tokens += reasoning;
            }
        }
        return tokens;
    }

    #run(body) {
        const model = MODELS[body.model];
        const input = this.#inputOf(body);
        const reasoning = model.family ? (body.max_output_tokens ?? body.generation_config.max_output_tokens) - ANSWER : 0;
        const number = String(this.#stored.size).padStart(8, '0');
        const thought = { reasoning, family: model.family };
        const message = { bytes: ANSWER * model.bytes };
        this.#stored.set(`resp_${number}`, [...this.#conversationOf(body), thought, message]);
        this.#stored.set(`rs_${number}`, [thought]).set(`msg_${number}`, [message]);
        this.bill += input * model.input + (reasoning + ANSWER) * model.output;
        return { number, input, reasoning };
    }

    #respond(body) {
        const { number, input, reasoning } = this.#run(body);
        const calls = Array.from({ length: body.metadata?.calls ?? 0 }, (_, i) => ({ id: `fc_${number}_${i}`, type: 'function_call' }));
        for (const { id } of calls) {
            this.#stored.set(id, []);
        }
        const response = {
            id: `resp_${number}`,
            output: [{ id: `rs_${number}`, type: 'reasoning' }, { id: `msg_${number}`, type: 'message' }, ...calls],
            usage: { input_tokens: input, output_tokens: reasoning + ANSWER, output_tokens_details: { reasoning_tokens: reasoning } },
        };
        return body.stream ? { type: 'response.completed', response } : response;
    }

    #interact(body) {
        const { number, input, reasoning } = this.#run(body);
        const interaction = { id: `resp_${number}`, usage: { total_input_tokens: input, total_output_tokens: ANSWER, total_thought_tokens: reasoning } };
        return body.stream ? { event_type: 'interaction.completed', interaction } : interaction;
    }

    async serve(request, response) {
        const body = await json(request);
        if (request.url.endsWith('/input_tokens')) {
            this.counts++;
            return response.setHeader('content-type', 'application/json').end(JSON.stringify({ input_tokens: this.#inputOf(body) }));
        }
        if (request.url.endsWith(':countTokens')) {
            return response.writeHead(404).end();
        }
        await this.onCall();
        const text = JSON.stringify(request.url.endsWith('/interactions') ? this.#interact(body) : this.#respond(body));
        response.setHeader('content-type', body.stream ? 'text/event-stream' : 'application/json');
        return response.end(body.stream ? `data: ${text}\n\n` : text);
    }
}

/** Each of OpenAI's models is also served as plain/NAME, by a provider without a token counter. */
function sectionsFor(url) {
    const provider = (name, settings) => `[provider ${name}]\napi_key_env = PROVIDER_KEY\n${settings}\n`;
    const sections = [
        provider('gpt', `kind = openai\ncount_input = all\nbase_url = ${url}/v1`),
        provider('plain', `base_url = ${url}/v1`),
        provider('google', `kind = gemini\nbase_url = ${url}/v1beta/openai`),
    ];
    for (const model of Object.keys(MODELS)) {
        if (model.startsWith('gemini')) {
            sections.push(`[route ${model}]\nprovider = google\n`);
        } else {
            sections.push(`[route ${model}]\nprovider = gpt\n`, `[route plain/${model}]\nprovider = plain\nupstream_model = ${model}\nprice_model = ${model}\n`);
        }
    }
    return sections.join('');
}

/** Starts the provider and one ledger node with its edges. `options` are those of Cluster. */
export async function startStored(t, options) {
    const provider = new Provider();
    const server = createServer((request, response) => provider.serve(request, response));
    server.keepAliveTimeout = 0; // A call on a connection that the provider is closing would fail.
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    const url = `http://127.0.0.1:${server.address().port}`;
    const cluster = Cluster.make(t, {
        nodes: 1, providerUrl: `${url}/v1`, env: { PROVIDER_KEY: 'the-key-of-the-operator' },
        edgeSettings: 'hold_wait_ms = 0', // In a burst, no call ends before each one is held or refused.
        ...options,
    });
    await cluster.init();
    writeFileSync(join(cluster.dir, 'notes.key'), 'a5'.repeat(32), { mode: 0o600 });
    for (let n = 1; n <= cluster.size.edges; n++) {
        const conf = join(cluster.dir, `edge-${n}.conf`);
        writeFileSync(conf, `${readFileSync(conf, 'utf8').replace('[edge]\n', '$&providers_key = notes.key\n')}\n${sectionsFor(url)}`);
    }
    await cluster.startAll();
    await importPrices(cluster, Object.fromEntries(Object.entries(MODELS).map(([name, { input, output }]) => [
        name, priced({ input_cost_per_token: `${input}e-9`, output_cost_per_token: `${output}e-9`, max_input_tokens: 1_000_000 }),
    ])));
    return { provider, cluster };
}

let orgs = 0;

/** An organisation with plenty of money. */
export class Client {
    static async create({ provider, cluster }, ceiling) {
        const org = await Tenant.create(cluster, `org${++orgs}`, { deposit: '1000' });
        await org.ctl('org', 'set', '--ceiling', ceiling);
        return Object.assign(new Client(), { provider, cluster, org, apiKey: (await org.key('app')).api_key });
    }

    /** Returns {status, text, hold}, and the fields of the response or interaction. */
    async send(edge, { limit = ANSWER, resolution, previous, ...fields }, apiKey = this.apiKey) {
        let path = '/v1/responses';
        let body = { input: 'Go on.', max_output_tokens: limit, previous_response_id: previous, ...fields };
        if (fields.model.startsWith('gemini')) {
            path = '/v1beta/interactions';
            body = { input: 'Go on.', generation_config: { max_output_tokens: limit, media_resolution: resolution }, previous_interaction_id: previous, ...fields };
        }
        const headers = { authorization: `Bearer ${apiKey}`, 'content-type': 'application/json' };
        const response = await fetch(this.cluster.edgeUrl(edge) + path, { method: 'POST', headers, body: JSON.stringify(body) });
        const text = await response.text();
        const answer = JSON.parse(/^data: (.*)/m.exec(text)?.[1] ?? text);
        return { ...(answer.response ?? answer.interaction ?? answer), status: response.status, text, hold: response.headers.get('x-holdfast-hold') };
    }

    /** Sends the turns as one conversation, to the edges in turn. Returns the last ID. */
    async converse(edges, turns, previous) {
        for (const [i, turn] of turns.entries()) {
            const { status, text, id } = await this.send(edges[i % edges.length], { ...turn, previous });
            if (status !== 200) {
                throw new Error(`turn ${i + 1} got ${status}: ${text}`);
            }
            previous = id;
        }
        return previous;
    }

    /**
     * Sends 20 calls at once, with a new key that has a budget of `dollars`. The provider answers none before each
     * has arrived or was refused. Returns the number of served calls, and their bill and charge in dollars.
     */
    async burst(edges, call, dollars) {
        const CALLS = 20;
        const { key, api_key: apiKey } = await this.org.key(`burst${++orgs}`);
        const budget = await this.org.budget('key', key, dollars);
        const { promise: allDecided, resolve } = Promise.withResolvers();
        let decided = 0;
        const decide = () => {
            if (++decided === CALLS) {
                resolve();
            }
            return allDecided;
        };
        const before = this.provider.bill;
        this.provider.onCall = decide;
        const answers = await Promise.all(Array.from({ length: CALLS }, async (_, i) => {
            const answer = await this.send(edges[i % edges.length], call, apiKey);
            if (answer.status !== 200) {
                decide();
            }
            return answer;
        }));
        this.provider.onCall = async () => {};
        const failed = answers.find(({ status }) => status !== 200 && status !== 402);
        if (failed) {
            throw new Error(`a call got ${failed.status}: ${failed.text}`);
        }
        await this.org.quiet();
        return {
            served: answers.filter(({ status }) => status === 200).length,
            bill: (this.provider.bill - before) / 1e9,
            charge: (await this.org.counter(budget)).spent_nanos / 1e9,
        };
    }
}

/** Returns the nano-dollars that each hold was opened with, by its ID. */
export async function holdsOf(cluster) {
    const reserves = (await readLog(cluster, 1)).commands.filter(({ command }) => command.command === 'reserve');
    return new Map(reserves.map(({ command }) => [command.head.id, command.body.candidates[0].amount]));
}
