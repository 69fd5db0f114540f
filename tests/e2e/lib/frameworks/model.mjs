// SPDX-License-Identifier: Apache-2.0
// The model behind the mock provider, in no particular API. Its answer depends only on the prompt, and
// begins with a digest of it. So a program gets another result if any part of its history is lost.
import { createHash, randomBytes } from 'node:crypto';

/**
 * @typedef {object} Entry One part of a prompt.
 * @property {'setting' | 'user' | 'file' | 'assistant' | 'reasoning' | 'call' | 'result'} kind
 * @property {string} text For reasoning, this is the signature. For a file, it is the base64.
 *
 * @typedef {object} Answer
 * @property {string} id
 * @property {number} reasoning Tokens that the client does not see.
 * @property {string} signature The encrypted reasoning.
 * @property {string} text
 * @property {{id: string, name: string, input: object}} [call]
 * @property {boolean} isCut The answer has reached the output limit.
 * @property {number} output All output tokens.
 */

export const TOOL = { name: 'read_page', description: 'Returns one page of the harbour log.' };
/** With the tool, the model needs this many calls to finish. */
export const STEPS = 10;
export const CALL_TOKENS = 20;
/** The first question of a conversation names the run that pays for it. */
export const RUN_NAME = /run-\d{4}/;

const PAGE_TOOL = { name: TOOL.name, inputOf: (page) => ({ page }) };
const TOKEN_BYTES = 4;
const SIGNATURE_BYTES = 5; // For each token of reasoning, as in Gemini's recorded signatures.
const ENTRY_TOKENS = 3;
const FILE_TOKENS = 8000;
const REASONING_SHARE = 0.4;
const PIECE_TOKENS = 20;
const PROSE = 'The anchor holds the ship while the tide turns, and the crew waits for the morning. ';

export const prose = (tokens, start = '') => `${start.padEnd(tokens * TOKEN_BYTES - 1, PROSE)}.`;
export const newId = () => randomBytes(12).toString('hex');

/** @param {Entry} entry */
export function tokensOf({ kind, text }) {
    if (kind === 'file') {
        return FILE_TOKENS;
    }
    if (kind === 'reasoning') {
        return Math.floor(Buffer.byteLength(text, 'base64') / SIGNATURE_BYTES);
    }
    return ENTRY_TOKENS + Math.ceil(Buffer.byteLength(text) / TOKEN_BYTES);
}

/** Returns the entries of a request's tools or instructions, which may be missing. */
export function settings(...values) {
    return values.filter(Boolean).map((value) => ({ kind: 'setting', text: JSON.stringify(value) }));
}

const reasoningOf = ({ tokens, reasoning }) => reasoning ?? tokens * REASONING_SHARE;

/** Returns whether a text is the whole of an answer without a tool call. */
export const isWhole = (text, script) => text.length === (script.tokens - reasoningOf(script)) * TOKEN_BYTES;

function digestOf(prompt) {
    const said = prompt.filter(({ kind }) => kind !== 'setting' && kind !== 'reasoning');
    return createHash('sha1').update(JSON.stringify(said).replace(RUN_NAME, '')).digest('hex').slice(0, 8);
}

/**
 * @param {Entry[]} prompt
 * @param {import('./mock.mjs').Script} script
 * @param {number} limit The request's output limit.
 * @returns {Answer}
 */
export function answerTo(prompt, script, limit) {
    const { tokens, tool = PAGE_TOOL, steps = STEPS } = script;
    const output = Math.min(tokens, limit);
    const reasoning = Math.min(reasoningOf(script), output);
    const answer = { id: newId(), reasoning, signature: randomBytes(reasoning * SIGNATURE_BYTES).toString('base64'), isCut: output < tokens, output };
    const hasTool = prompt.some(({ kind, text }) => kind === 'setting' && text.includes(tool.name));
    const step = 1 + prompt.filter(({ kind }) => kind === 'result').length;
    let textTokens = output - reasoning;
    if (hasTool && step < steps && !answer.isCut) {
        answer.call = { id: `call_${newId()}`, name: tool.name, input: tool.inputOf(step) };
        textTokens -= CALL_TOKENS;
    }
    return { ...answer, text: prose(textTokens, `Answer ${digestOf(prompt)}. `).slice(0, textTokens * TOKEN_BYTES) };
}

// A stream is a list of events and numbers. A number is the tokens that the model writes before the next event.

/** Returns the part of a stream in which the model reasons. */
export function* thinking({ reasoning }) {
    for (let left = reasoning; left > 0; left -= PIECE_TOKENS) {
        yield Math.min(left, PIECE_TOKENS);
    }
}

/** Returns the part of a stream that has the text. `eventOf` gets each piece, and the tokens of text so far. */
export function* writing({ text }, eventOf) {
    for (let at = 0; at < text.length; at += PIECE_TOKENS * TOKEN_BYTES) {
        const piece = text.slice(at, at + PIECE_TOKENS * TOKEN_BYTES);
        yield piece.length / TOKEN_BYTES;
        yield eventOf(piece, (at + piece.length) / TOKEN_BYTES);
    }
}
