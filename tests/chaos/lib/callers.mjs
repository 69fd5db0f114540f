// SPDX-License-Identifier: Apache-2.0
// Clients whose calls end in every way: some leave, and the mock fails in some. Each call names a customer
// of its own, so that the bill and the ledger can be compared call by call.
import { Agent } from 'node:https';
import { setTimeout as pause } from 'node:timers/promises';
import { chat, post } from '../../e2e/lib/tenant.mjs';
import { MEDIA } from './media.mjs';
import { textOf } from './texts.mjs';

export const WHOLE = 'whole';
const FAILED = 'an edge died or a line was cut';

/** The APIs: their path, the member with the bound, a request, and what a whole stream ends with. */
export const APIS = {
    chat: {
        path: '/v1/chat/completions',
        bound: 'max_tokens',
        end: /\ndata: \[DONE\]/,
        request: (model, text, stream, user, metadata) => chat(model, { text, max_tokens: 2000, stream, user, metadata }),
    },
    messages: {
        path: '/v1/messages',
        bound: 'max_tokens',
        end: /\nevent: message_stop/,
        request: (model, content, stream, user, metadata) => ({
            model, max_tokens: 2000, stream, messages: [{ role: 'user', content }], metadata: { ...metadata, user_id: user },
        }),
    },
    responses: {
        path: '/v1/responses',
        bound: 'max_output_tokens',
        end: /\nevent: response\.(completed|incomplete)/,
        request: (model, input, stream, user, metadata) => ({ model, max_output_tokens: 2000, stream, input, user, metadata }),
    },
    gemini: {
        path: (model, stream) => `/v1beta/models/${model}:${stream ? 'streamGenerateContent?alt=sse' : 'generateContent'}`,
        end: /"finishReason"/,
        request: (_model, text, _stream, user, metadata) => ({
            contents: [{ role: 'user', parts: [{ text }] }], generationConfig: { maxOutputTokens: 2000 }, labels: { ...metadata, customer_id: user },
        }),
    },
};

/** What a client says of an answer. */
function tell({ status, broken, body }, stream, end) {
    if (status === 200 && !broken && (!stream || end.test(body))) {
        return WHOLE;
    }
    return status === 504 ? 'the provider was late' : FAILED;
}

export class Callers {
    /**
     * Clients of both edges that call until stop(). held: calls that have ended and had a hold, as far as a
     * client can tell; last: the last answer, for errors.
     * @param payers [{apiKey, refused}], refused counts answers with 402. The first one pays 18 of 20 calls
     * @param models their names, to draw from
     * @param lengths of answers in tokens, likewise
     * @param media some calls are transcriptions and reranks
     * @param extras further kinds of calls, as in extras.mjs
     * @param faults further ones of the provider: [name, what is asked of the mock]
     * @param unbounded some streams name no bound of their output
     */
    constructor(cluster, { draw, payers, clients, models, lengths, media = false, extras = [], faults = [], unbounded = false }) {
        Object.assign(this, { cluster, draw, payers, models, lengths, media, extras, faults, unbounded, begun: 0, held: 0, stopping: false });
        this.calls = new Map(); // customer -> {payer, model, path, told}
        this.agent = new Agent({ keepAlive: true, maxFreeSockets: clients });
        this.all = Promise.all(Array.from({ length: clients }, () => this.#run()));
    }

    async #run() {
        while (!this.stopping) {
            const customer = `c${this.begun++}`;
            const call = { payer: this.payers[Math.max(0, this.draw.below(20) - 17)] };
            this.calls.set(customer, call);
            call.told = await this.#call(customer, call);
        }
    }

    /** A fault's name, if its call is charged, and what is asked of the mock. */
    #provider() {
        const tokens = { mock_tokens: this.draw.of(this.lengths) };
        const faults = [
            ['the provider broke off', { mock_cut_after: 1 + this.draw.below(6) }],
            ['the provider reported no usage', { mock_no_usage: 1 }],
            [undefined, { mock_status: this.draw.of([429, 500, 503]) }],
            ...this.faults,
        ];
        const [name, metadata] = faults[this.draw.below(30)] ?? [];
        return [name, { ...tokens, ...metadata }];
    }

    async #call(customer, call) {
        const { payer } = call;
        const { cluster, draw, agent } = this;
        const [fault, metadata] = this.#provider();
        const stream = draw.below(5) > 0;
        const leaves = draw.below(100) < 15;
        const usual = this.media && draw.below(6) === 0 ? MEDIA : Object.values(APIS);
        const api = draw.of(this.extras.length > 0 && draw.below(5) === 0 ? this.extras : usual);
        const { path: pathOf, end, request, headers, extra } = api;
        const model = api.model ?? draw.of(this.models);
        const path = typeof pathOf === 'function' ? pathOf(model, stream) : pathOf;
        Object.assign(call, { model, path, extra });
        const text = draw.of(['prose', 'prose', 'code', 'code', 'letters']);
        const body = request(model, textOf(draw, text, 1 + draw.below(4000)), stream, customer, { ...metadata, mock_text: text });
        if (this.unbounded && stream && api === APIS.chat && draw.below(3) === 0) {
            delete body[api.bound];
        }
        for (;;) {
            const signal = leaves ? AbortSignal.timeout(1 + draw.below(3000)) : undefined;
            try {
                const answer = await post(cluster.edgeUrl(1 + draw.below(2)), payer.apiKey, body, { path, headers, agent, signal });
                payer.refused += answer.status === 402 ? 1 : 0;
                this.held += answer.headers['x-holdfast-hold'] ? 1 : 0;
                this.last = answer.status === 200 ? '200' : answer.body.toString();
                return fault ?? tell(answer, stream, end);
            } catch (error) {
                this.last = error.message;
                if (error.code !== 'ECONNREFUSED' || this.stopping) {
                    return fault ?? (signal?.aborted ? 'the client left' : FAILED);
                }
                await pause(20); // its edge was killed: the call was not made
            }
        }
    }

    async stop() {
        this.stopping = true;
        await this.all;
        this.agent.destroy();
    }
}
