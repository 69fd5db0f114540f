// SPDX-License-Identifier: Apache-2.0
// An installation as `setup`, `price update` and `provider add` make it, through which recorded calls are sent.
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { Agent, request } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { Admin } from '../admin.mjs';
import { program } from '../place.mjs';
import { run } from '../process.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY } from '../set-up.mjs';
import { until, within } from '../wait.mjs';
import { Replayer } from './provider.mjs';

const BUDGET = '1000000'; // dollars, so that no call lacks money

/** The edge puts a tail behind the id of what a provider stores. A client sends the id back with it. */
export const ID_TAIL = /_hf[0-9a-f]{32}/g;
const ID_WITH_TAIL = new RegExp(`"([\\w-]+)(${ID_TAIL.source})"`, 'g');
const WORD_IN_QUOTES = /(?<=")[\w-]+(?=")/g;

const VERTEX = ['/v1/projects/p/locations/global', '--set', 'kind=vertex'];
/** The path of a provider's base URL, and further options of `provider add`. The others have /v1, and none. */
const ACCESS = {
    gemini: ['/v1beta/openai'],
    openrouter: ['/api/v1'],
    perplexity: ['/v1', '--set', 'trust_cost=auto'],
    vertex: VERTEX,
    'vertex-claude': [...VERTEX, '--set', 'dialects=messages'],
    'bedrock-claude': ['/anthropic/v1', '--preset', 'bedrock'],
};

export const isStrict = process.env.HOLDFAST_CEILING === 'strict';

export class Installation {
    #agent = new Agent({ keepAlive: true, noDelay: true });
    #conversations = new Map();
    #provider = null;
    #keeper;
    #admin;

    static async start(t) {
        const it = new Installation();
        t.after(() => it.#agent.destroy());
        it.replayer = await Replayer.start(t);
        it.machine = new Machine(t, it.replayer.url, {});
        await it.machine.setup(...FREE_PORTS, '--provider', 'none', '--budget', BUDGET);
        it.#keeper = await it.machine.run();
        await it.machine.ctl('price', 'update', '--from', it.replayer.pricesUrl, '--yes');
        if (isStrict) {
            await it.machine.ctl('org', 'set', '--ceiling', 'strict', '--provisional-prices', 'no');
        }
        const { admin_token: token } = await it.machine.ctl('token', 'create', '--label', 'replay');
        it.#admin = new Admin(new URL(it.machine.stands.link).origin).bearer(token);
        writeFileSync(it.#keyFile, PROVIDER_KEY);
        return it;
    }

    get #keyFile() {
        return join(this.machine.home, 'provider.key');
    }

    /** Makes this the only provider, so that it gets every model. `options` are those of `provider add`. */
    async useProvider(name, ...options) {
        if (this.#provider !== null) {
            await this.machine.ctl('provider', 'remove', this.#provider);
        }
        const [path, ...own] = ACCESS[name] ?? ['/v1'];
        this.replayer.play(null);
        await this.machine.ctl('provider', 'add', name, '--base-url', this.replayer.url + path, '--key-file', this.#keyFile, ...own, ...options);
        this.#provider = name;
    }

    /** The edge learns margins for each key. So each conversation has its own, and cannot raise another's hold. */
    async #conversationOf({ conversation: name }) {
        if (!this.#conversations.has(name)) {
            const { api_key: key } = await this.#admin.ok('key/create', { label: `conversation-${this.#conversations.size}` });
            this.#conversations.set(name, { key, tails: new Map() });
        }
        return this.#conversations.get(name);
    }

    /**
     * Sends the pair's request, and lets the provider give its answer.
     * Returns {status, headers, trailers, text, received}, where `received` has the calls that the provider got.
     */
    async replay(pair) {
        const { key, tails } = await this.#conversationOf(pair);
        const body = pair.request.replace(WORD_IN_QUOTES, (word) => word + (tails.get(word) ?? ''));
        const received = this.replayer.play(pair);
        const headers = {
            authorization: `Bearer ${key}`, 'content-type': 'application/json', 'anthropic-version': '2023-06-01', te: 'trailers',
            ...(pair.beta && { 'anthropic-beta': pair.beta }),
        };
        const answer = await within('an answer', this.#post(pair.path, body, headers)).catch((error) => {
            throw new Error(`pair ${pair.id}: ${error.message}\n${this.#keeper.story()}`, { cause: error });
        });
        for (const [, id, tail] of answer.text.matchAll(ID_WITH_TAIL)) {
            tails.set(id, tail);
        }
        return { ...answer, received };
    }

    async #post(path, body, headers) {
        const call = request(this.machine.stands.url + path, { method: 'POST', agent: this.#agent, headers });
        const [answer] = await once(call.end(body), 'response');
        const bytes = await buffer(answer);
        return { status: answer.statusCode, headers: answer.headers, trailers: answer.trailers, text: bytes.toString() };
    }

    /** Executes the node's log again, once nothing is held. Returns {report, commands}, as readLog does for a cluster. */
    async readLog() {
        await until('all holds to end', async () => (await this.machine.ctl('org', 'show')).open_holds === 0);
        const { stdout } = await run(program('holdfastctl'), ['replay', '--config', this.machine.dir, '--log', '--json'],
            { env: this.machine.env, deadlineMs: 90_000 });
        const lines = stdout.trim().split('\n').map((line) => JSON.parse(line));
        return { report: lines.pop(), commands: lines.filter((line) => line.command) };
    }
}
