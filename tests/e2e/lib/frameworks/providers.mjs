// SPDX-License-Identifier: Apache-2.0
// The providers that the mock plays, one in each row.
import { chat } from './apis/chat.mjs';
import { Rejection, invalid } from './apis/common.mjs';
import { gemini } from './apis/gemini.mjs';
import { messages } from './apis/messages.mjs';
import { responses } from './apis/responses.mjs';

/**
 * @typedef {import('./apis/common.mjs').Request & {api: import('./apis/common.mjs').Api}} Request
 *
 * @typedef {object} Quirk A way in which a provider differs from the plain API.
 * @property {string} source Where the behaviour is documented or recorded.
 * @property {(request: Request) => Rejection | false} [rejects]
 * @property {(part: any, request: Request) => void} [alters] Changes a non-streaming response, or each event, in place.
 *
 * @typedef {object} Provider
 * @property {string} name The preset of `holdfastctl provider add`.
 * @property {string} path The path of its base URL.
 * @property {string[]} models The built-in catalogue must have their prices.
 * @property {import('./apis/common.mjs').Api[]} apis
 * @property {{from: number, billsWrites?: boolean}} [cache] It caches prompts of at least `from` tokens without being asked.
 * @property {boolean} [keepsReasoning] The reasoning before the last question is billed as input too.
 * @property {Quirk[]} quirks
 */

const lacksSignature = ({ parts }) => parts.some((part) => part.functionCall) && !parts.some((part) => part.thoughtSignature);

/** @type {Provider[]} */
export const PROVIDERS = [
    {
        name: 'openai', path: '/v1', models: ['gpt-6.3-astra'], apis: [chat, responses], cache: { from: 1024, billsWrites: true },
        quirks: [{
            source: "max_tokens in ChatCompletionCreateParams of OpenAI's SDK",
            rejects: ({ body }) => 'max_tokens' in body
                && invalid(400, "Unsupported parameter: 'max_tokens' is not supported with this model.", 'max_tokens', 'unsupported_parameter'),
        }, {
            source: 'recorded pairs 1165 and 1167',
            alters(part) {
                const response = part.response ?? part;
                if (response.object) {
                    response.service_tier = 'default';
                }
            },
        }],
    },
    {
        // At 128,000 tokens, one answer of Opus fits a budget of $5, and one of Fable does not.
        name: 'anthropic', path: '/v1', models: ['claude-opus-5-6', 'claude-fable-5-2'], apis: [messages], keepsReasoning: true, quirks: [],
    },
    {
        name: 'gemini', path: '/v1beta/openai', models: ['gemini-3.1-pro-preview'], apis: [gemini], cache: { from: 4096 },
        quirks: [{
            source: 'https://ai.google.dev/gemini-api/docs/thought-signatures',
            rejects: ({ api, body }) => api === gemini && body.contents.some(lacksSignature)
                && new Rejection(400, { error: { code: 400, message: 'Function call is missing a thought_signature.', status: 'INVALID_ARGUMENT' } }),
        }],
    },
];
