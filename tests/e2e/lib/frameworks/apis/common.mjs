// SPDX-License-Identifier: Apache-2.0
// What the mock provider needs from an API, and the parts that the APIs share.

/**
 * @typedef {import('../model.mjs').Entry} Entry
 * @typedef {{path: string, body: any, model: string, store: Map<string, Entry[]>}} Request `store` has the stored IDs.
 * @typedef {{total: number, input: number, cached: number, written: number}} Input `total` is the sum of the others.
 *
 * @typedef {object} Api
 * @property {RegExp} path
 * @property {{path: RegExp, field: string}} [counter] The route that counts tokens, and the field of its result.
 * @property {(request: Request) => {prompt: Entry[], limit?: number, streams?: boolean}} read
 * @property {(request: Request, answer: import('../model.mjs').Answer, input: Input) => {whole: object, stream: any[]}} write
 * @property {(event: any) => string} frame Returns an event as it is sent.
 * @property {(request: Request, prompt: Entry[], whole: any) => void} [keep] Stores a finished response.
 */

/** The provider answers with this status and body, and bills nothing. */
export class Rejection extends Error {
    constructor(status, body) {
        super(JSON.stringify(body));
        this.status = status;
    }
}

/** Returns a rejection in OpenAI's format. */
export function invalid(status, message, param = null, code = null) {
    return new Rejection(status, { error: { message, type: 'invalid_request_error', param, code } });
}

export const namedEvent = (event) => `event: ${event.type}\ndata: ${JSON.stringify(event)}\n\n`;
export const unnamedEvent = (event) => `data: ${JSON.stringify(event)}\n\n`;
export const nowS = () => Math.floor(Date.now() / 1000);

/** Returns a message's content as a list of blocks. */
export function blocksOf(content) {
    if (typeof content === 'string') {
        return [{ type: 'text', text: content }];
    }
    return content ?? [];
}

export const textOf = (content) => blocksOf(content).map((block) => block.text).join('');

/** Returns the entry of a text that has this role. */
export function said(role, text) {
    const kind = { user: 'user', assistant: 'assistant', model: 'assistant' }[role] ?? 'setting';
    return { kind, text };
}
