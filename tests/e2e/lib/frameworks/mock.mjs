// SPDX-License-Identifier: Apache-2.0
// A server that plays one row of providers.mjs. It writes at a steady pace, counts tokens, stores
// responses, and keeps a separate bill and cache for each run of a program.
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { setTimeout as pause } from 'node:timers/promises';
import { sum } from '../../../bench/usable/billing.mjs';
import { Rejection, invalid } from './apis/common.mjs';
import { RUN_NAME, answerTo, tokensOf } from './model.mjs';

const JSON_TYPE = { 'content-type': 'application/json' };

/**
 * @typedef {object} Script How the model behaves in a run.
 * @property {number} tokens The length of each answer.
 * @property {number} [reasoning] So many of these tokens are hidden, instead of the usual share.
 * @property {number} pace Tokens a second, or Infinity.
 * @property {boolean} [goesOn] The model finishes a stream whose connection has closed, and bills all of it.
 * @property {Promise<void>} [begins] The model writes nothing before this has resolved.
 * @property {number} [breaks] The connection of this call, counted from 1, is dropped after half of the answer.
 * @property {{name: string, inputOf: (step: number) => object}} [tool] The model calls this tool instead of TOOL.
 * @property {number} [steps] The model needs this many calls instead of STEPS.
 *
 * @typedef {{input: number, cached: number, written: number, output: number, round: number, isOpen: boolean, isBroken: boolean}} Call
 *     Its round follows that of every call which had ended when it began.
 * @typedef {Script & {name: string, calls: Call[], cache: Set<string>, rejectedAfter: number[]}} Run `calls` is its bill, in
 *     tokens. For each rejection by a quirk, `rejectedAfter` has the number of billed calls before it.
 */

/** Returns the prefixes of a prompt, from the shortest to the longest. */
function prefixesOf(prompt) {
    const hash = createHash('sha1');
    let tokens = 0;
    return prompt.map((entry) => {
        tokens += tokensOf(entry);
        return { tokens, digest: hash.update(JSON.stringify(entry)).copy().digest('hex') };
    });
}

/** Divides a prompt's tokens by their price, and adds the prompt to the run's cache. */
function inputOf(prompt, { cache }, run) {
    const total = sum(prompt.map(tokensOf));
    if (!cache || total < cache.from) {
        return { total, input: total, cached: 0, written: 0 };
    }
    const prefixes = prefixesOf(prompt).filter(({ tokens }) => tokens >= cache.from);
    const cached = prefixes.findLast(({ digest }) => run.cache.has(digest))?.tokens ?? 0;
    prefixes.forEach(({ digest }) => run.cache.add(digest));
    if (cache.billsWrites) {
        return { total, input: 0, cached, written: total - cached };
    }
    return { total, input: total - cached, cached, written: 0 };
}

/** The mocks share this count, so that a run's name can label a key in an installation with several of them. */
let runs = 0;

export class Mock {
    url;
    /** Requests that the mock could not read. Each is a fault of the test. */
    errors = [];
    #provider;
    #runs = new Map();
    #store = new Map();

    /** @param {import('./providers.mjs').Provider} provider */
    static async start(t, provider) {
        const mock = new Mock();
        const server = createServer({ keepAliveTimeout: 0 }, (request, response) => mock.#serve(request, response).catch((error) => mock.#fail(response, error)));
        await once(server.listen(0, '127.0.0.1'), 'listening');
        t.after(() => server.close().closeAllConnections());
        mock.#provider = provider;
        mock.url = `http://127.0.0.1:${server.address().port}`;
        return mock;
    }

    /**
     * @param {Script} script
     * @returns {Run}
     */
    newRun(script) {
        const run = { ...script, name: `run-${String(runs++).padStart(4, '0')}`, calls: [], cache: new Set(), rejectedAfter: [] };
        this.#runs.set(run.name, run);
        return run;
    }

    #fail(response, error) {
        if (error instanceof Rejection) {
            response.writeHead(error.status, JSON_TYPE).end(error.message);
        } else {
            this.errors.push(error);
            response.destroy();
        }
    }

    /** Returns the entries that count as input. */
    #billed(prompt) {
        const question = prompt.findLastIndex(({ kind }) => kind === 'user');
        return prompt.filter(({ kind }, i) => kind !== 'reasoning' || i > question || this.#provider.keepsReasoning);
    }

    async #serve(incoming, response) {
        const [path] = incoming.url.split('?');
        if (/\/(models|key)$/.test(path)) { // `provider add` checks the key here.
            return response.writeHead(200, JSON_TYPE).end(JSON.stringify({ data: this.#provider.models.map((id) => ({ id })) }));
        }
        const api = this.#provider.apis.find((each) => each.path.test(path) || each.counter?.path.test(path));
        if (!api) {
            throw invalid(404, `Unknown request URL: ${incoming.method} ${path}.`, null, 'unknown_url');
        }
        const body = await json(incoming);
        const request = { api, path, body, model: body.model ?? /models\/(.*):/.exec(path)?.[1], store: this.#store };
        if (!request.model) { // `provider add` checks the key of some providers with an empty call.
            throw invalid(400, 'You must provide a model parameter.');
        }
        if (api.path.test(path)) {
            return this.#answer(request, response);
        }
        const tokens = sum(this.#billed(api.read(request).prompt).map(tokensOf));
        return response.writeHead(200, JSON_TYPE).end(JSON.stringify({ [api.counter.field]: tokens }));
    }

    async #answer(request, response) {
        const { api } = request;
        const { quirks } = this.#provider;
        const { prompt, limit, streams } = api.read(request);
        const question = prompt.find(({ kind, text }) => kind === 'user' && RUN_NAME.test(text));
        const run = this.#runs.get(RUN_NAME.exec(question.text)[0]);
        const rejection = quirks.map((quirk) => quirk.rejects?.(request)).find(Boolean);
        if (rejection) {
            run.rejectedAfter.push(run.calls.length);
            throw rejection;
        }
        const input = inputOf(this.#billed(prompt), this.#provider, run);
        const answer = answerTo(prompt, run, limit ?? Infinity);
        const { whole, stream: plain } = api.write(request, answer, input);
        const stream = quirks.reduce((parts, quirk) => quirk.restreams?.(parts, whole) ?? parts, plain);
        const round = 1 + Math.max(0, ...run.calls.filter(({ isOpen }) => !isOpen).map((ended) => ended.round));
        const call = { ...input, output: 0, round, isOpen: true, isBroken: false };
        const breaks = run.calls.push(call) === run.breaks;
        await run.begins;

        // The model always finishes a non-streaming response.
        for (const part of stream) {
            call.isBroken = breaks && call.output >= answer.output / 2;
            if (call.isBroken || (streams && response.closed && !run.goesOn)) {
                call.isOpen = false;
                return response.destroy();
            }
            if (typeof part === 'number') {
                await pause(1000 * part / run.pace);
                call.output += part;
            } else if (streams) {
                this.#sendEvent(response, part, request);
            }
        }
        api.keep?.(request, prompt, whole);
        call.isOpen = false;
        if (streams) {
            return response.end();
        }
        return response.writeHead(200, JSON_TYPE).end(JSON.stringify(this.#altered(whole, request)));
    }

    #sendEvent(response, event, request) {
        if (!response.headersSent) {
            response.writeHead(200, { 'content-type': 'text/event-stream' });
        }
        response.write(request.api.frame(this.#altered(event, request)));
    }

    #altered(part, request) {
        const copy = structuredClone(part);
        this.#provider.quirks.forEach((quirk) => quirk.alters?.(copy, request));
        return copy;
    }
}
