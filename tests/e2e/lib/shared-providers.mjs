// SPDX-License-Identifier: Apache-2.0
// Clusters whose edges take their providers from the ledger, and a provider that checks its keys.
import { createHmac, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { Admin } from './admin.mjs';
import { Cluster } from './cluster.mjs';
import { Port, sha256 } from './port.mjs';
import { Tenant, chat, importPrices, post, priced } from './tenant.mjs';

const SERVICE_PROVIDERS = 16;
const USAGE = { prompt_tokens: 10, completion_tokens: 5, total_tokens: 15 };
const PRICE = priced({ input_cost_per_token: '1e-6', output_cost_per_token: '2e-6' });
const hmac = (key, data) => createHmac('sha256', key).update(data).digest();

/** Each path under /upstream- stands for one provider. An answer's text is that name. */
export class Upstream {
    /** @type {{name: string, path: string, key?: string, model?: string}[]} */
    requests = [];
    /** The status with which a provider fails, by its name. */
    failing = new Map();
    /** Streams pause after their first event until this promise is fulfilled. */
    gate = Promise.resolve();

    static async start(t) {
        const upstream = new Upstream();
        const server = createServer((request, response) => upstream.#serve(request, response));
        server.keepAliveTimeout = 0;
        await once(server.listen(0, '127.0.0.1'), 'listening');
        t.after(() => server.close().closeAllConnections());
        return Object.assign(upstream, { port: server.address().port });
    }

    url(name) {
        return `http://127.0.0.1:${this.port}/upstream-${name}`;
    }

    /** A provider accepts only the keys with its own name. */
    key(name, number = 1) {
        return `upstream-${name}-secret-key-${number}`;
    }

    /** The body of provider/add. */
    provider(name, more) {
        return { name, base_url: this.url(name), api_key: this.key(name), ...more };
    }

    async #serve(request, response) {
        const [, name, path] = /^\/upstream-(\w+)(.*)/.exec(request.url);
        const key = request.headers['x-api-key'] ?? request.headers.authorization?.replace('Bearer ', '');
        const { model, stream } = request.method === 'POST' ? await json(request) : {};
        const status = key?.startsWith(this.key(name, '')) ? this.failing.get(name) : 401;
        const send = (code, body) => response.writeHead(code, { 'content-type': 'application/json' }).end(JSON.stringify(body));
        const event = (data) => response.write(`data: ${JSON.stringify(data)}\n\n`);
        this.requests.push({ name, path, key, model });
        if (status) {
            send(status, { error: { message: `Nothing for the API key ${key}` } });
        } else if (path.startsWith('/responses')) {
            send(200, { id: 'resp_1', object: 'response', status: 'completed', output: [], usage: { input_tokens: 10, output_tokens: 5 } });
        } else if (request.method === 'GET') {
            send(200, { data: [] });
        } else if (stream) {
            response.writeHead(200, { 'content-type': 'text/event-stream' });
            event({ choices: [{ index: 0, delta: { content: name } }] });
            await this.gate;
            event({ choices: [{ index: 0, delta: {}, finish_reason: 'stop' }], usage: USAGE });
            response.end('data: [DONE]\n\n');
        } else {
            send(200, { choices: [{ index: 0, message: { role: 'assistant', content: name }, finish_reason: 'stop' }], usage: USAGE });
        }
    }
}

export class SharedProviders {
    #files = new Map();

    /** Writes the files, and starts nothing. The edges' files have no provider. */
    static async make(t, upstream, { key = randomBytes(32), ...options } = {}) {
        const cluster = Cluster.make(t, { nodes: 1, edges: 1, initArgs: ['--web-port', '0'], providerUrl: upstream.url('none'), ...options });
        await cluster.init();
        const half = randomBytes(16);
        const secret = Buffer.concat([half, hmac(hmac(key, 'vault\0edit token'), half)], 32); // as in proto/secret/providers_key.c
        const token = `sv-hf-${secret.toString('base64url')}`;
        const site = Object.assign(new SharedProviders(), { cluster, key, token, editor: new Admin(cluster.made.web).bearer(token) });
        site.write('providers.key', key.toString('hex'));
        for (let n = 1; n <= cluster.size.edges; n++) {
            site.#files.set(n, readFileSync(site.path(`edge-${n}.conf`), 'utf8').replace(/^\[(provider|route) .*\n(?:(?!\[).*\n)*/gm, '')
                .replace(/^\[web\]\n/m, '$&operator_org = acme\n'));
            site.configure(n);
        }
        return site;
    }

    static async start(t, upstream, options) {
        const site = await SharedProviders.make(t, upstream, options);
        await site.cluster.startAll();
        await site.fund();
        await site.register(t);
        return site;
    }

    /** Prices the models `flat` and `other`, and makes the org `acme` with a key. */
    async fund() {
        await importPrices(this.cluster, { flat: PRICE, other: PRICE });
        this.tenant = await Tenant.create(this.cluster, 'acme', { deposit: '100' });
        this.apiKey = (await this.tenant.key('app')).api_key;
    }

    /** Makes the ledger accept a token with the right `providers`. */
    async register(t, token = this.token, name = 'editor') {
        const port = await Port.open(t, this.cluster);
        await port.all([['service_make', { cred: this.cluster.operatorToken() }, { name, rights: SERVICE_PROVIDERS, secret: sha256(token) }]]);
    }

    path(name) {
        return join(this.cluster.dir, name);
    }

    write(name, text) {
        writeFileSync(this.path(name), text, { mode: 0o600 });
    }

    /** Writes the file of edge n with these further sections. */
    configure(n, sections = '', keyLine = 'providers_key = providers.key') {
        this.write(`edge-${n}.conf`, `${this.#files.get(n).replace('[edge]\n', `$&${keyLine}\n`)}\n${sections}`);
    }

    /** Makes a change, and waits until all running edges have loaded it. */
    async change(verb, body = {}) {
        const answer = await this.editor.ok(`provider/${verb}`, body);
        const loaded = new RegExp(`"providers_loaded".*"version":${answer.version}\\b`);
        await Promise.all([...this.cluster.edges.values()].map((edge) => answer.changed && edge.waitLine(loaded)));
        return answer;
    }

    list() {
        return this.editor.ok('provider/list');
    }

    /** Returns the name of the provider that serves a call, or the status of the error. */
    async servedBy(model = 'flat', n = 1) {
        const { status, body } = await post(this.cluster.edgeUrl(n), this.apiKey, chat(model));
        return status === 200 ? JSON.parse(body).choices[0].message.content : status;
    }
}
