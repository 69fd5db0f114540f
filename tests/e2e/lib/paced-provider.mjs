// SPDX-License-Identifier: Apache-2.0
// A provider whose models think unseen and then write, at a steady pace of a FastClock. It speaks chats and
// Messages, stops when a stream is closed, and keeps its own bill. Each prompt is the script of its answer.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { prose } from './frameworks/model.mjs';

/**
 * @typedef {object} Script
 * @property {string} account The name under which `calls` lists the call.
 * @property {number} [pace] Tokens a second. Without a pace, the call ends at once, and shows no text.
 * @property {number} [hidden] Tokens of reasoning.
 * @property {number} [text] Tokens of text.
 * @property {string} [tier] The `service_tier` that a chat reports.
 */

export const INPUT_TOKENS = 20;
const TOKEN_BYTES = 4;
const event = (data) => `data: ${JSON.stringify(data)}\n\n`;

const CHAT = {
    start: () => event({ choices: [{ index: 0, delta: { role: 'assistant' } }] }),
    text: (content) => event({ choices: [{ index: 0, delta: { content } }] }),
    end({ made, hidden, tier }) {
        const usage = { prompt_tokens: INPUT_TOKENS, completion_tokens: made, completion_tokens_details: { reasoning_tokens: Math.min(hidden, made) } };
        return `${event({ choices: [{ index: 0, delta: {}, finish_reason: 'stop' }] })}${event({ choices: [], service_tier: tier, usage })}data: [DONE]\n\n`;
    },
};

const MESSAGES = {
    start: () => event({ type: 'message_start', message: { usage: { input_tokens: INPUT_TOKENS, output_tokens: 1 } } }),
    text: (text) => event({ type: 'content_block_delta', index: 0, delta: { type: 'text_delta', text } }),
    end({ made, hidden }) {
        const usage = { output_tokens: made, output_tokens_details: { thinking_tokens: Math.min(hidden, made) } };
        return event({ type: 'message_delta', delta: { stop_reason: 'end_turn' }, usage }) + event({ type: 'message_stop' });
    },
};

export class PacedProvider {
    url;
    #calls = [];
    #clock;

    /** @param {import('./fast-clock.mjs').FastClock} clock */
    static async start(t, clock) {
        const provider = new PacedProvider();
        const server = createServer({ keepAliveTimeout: 0 }, async (request, response) => provider.#serve(request.url, await json(request), response));
        await once(server.listen(0, '127.0.0.1'), 'listening');
        t.after(() => server.close().closeAllConnections());
        provider.#clock = clock;
        provider.url = `http://127.0.0.1:${server.address().port}`;
        return provider;
    }

    /** Returns the calls of an account. `made` is the output that a call is billed for. */
    calls(account) {
        return this.#calls.filter((call) => call.account === account);
    }

    /** Lets time pass, a second at a time, until the condition holds. */
    async runUntil(isDone) {
        const SECONDS_MAX = 300;
        for (let second = 0; !isDone(); second++) {
            if (second === SECONDS_MAX) {
                throw new Error(`the calls have run for ${SECONDS_MAX} seconds`);
            }
            await this.run(1);
        }
    }

    run(seconds) {
        return this.#clock.pass(seconds * 1000, { stepMs: 1000, each: () => this.#calls.forEach((call) => this.#advance(call)) });
    }

    #serve(path, body, response) {
        if (!/\/(completions|messages)$/.test(path)) {
            response.end(JSON.stringify({ input_tokens: INPUT_TOKENS }));
            return;
        }
        const script = { hidden: 0, text: 0, ...JSON.parse(body.messages[0].content) };
        const wanted = script.hidden + script.text;
        const api = path.endsWith('/messages') ? MESSAGES : CHAT;
        const most = Math.min(wanted, body.max_completion_tokens ?? body.max_tokens ?? wanted);
        const call = { ...script, api, response, wanted, most, made: 0, beganMs: this.#clock.now() };
        this.#calls.push(call);
        response.writeHead(200, { 'content-type': 'text/event-stream' }).write(api.start());
        if (script.pace === undefined) {
            call.made = most;
            response.end(api.end(call));
        }
    }

    #advance(call) {
        const { api, response, hidden } = call;
        if (response.destroyed || response.writableEnded) {
            return;
        }
        const before = Math.max(call.made - hidden, 0);
        call.made = Math.min(Math.floor((this.#clock.now() - call.beganMs) * call.pace / 1000), call.most);
        if (call.made - hidden > before) {
            response.write(api.text(prose(call.text).slice(before * TOKEN_BYTES, (call.made - hidden) * TOKEN_BYTES)));
        }
        if (call.made === call.most) {
            response.end(api.end(call));
        }
    }
}
