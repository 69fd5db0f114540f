// SPDX-License-Identifier: Apache-2.0
// The clients that speak Chat Completions to any provider, in the form of frameworks.mjs. Like many
// applications, they name their end user and send `store: false`.
import assert from 'node:assert/strict';
import { createOpenAICompatible } from '@ai-sdk/openai-compatible';
import OpenAI from 'openai';
import { z } from 'zod';
import { pageSchema, readPage, vercelConversation } from './frameworks.mjs';
import { STEPS, TOOL } from './model.mjs';

/**
 * @typedef {object} ChatClient
 * @property {string} name
 * @property {(url: string, apiKey: string, model: string, user: string) => any} connect
 * @property {import('./frameworks.mjs').Framework['converse']} converse
 */

/** The SDK's own tool loop ignores the finish reason, but a loop written by hand depends on it. */
function openAiConversation({ client, model, user }, { streams }) {
    const tools = [{ type: 'function', function: { ...TOOL, parameters: z.toJSONSchema(pageSchema), parse: JSON.parse, function: readPage } }];
    return async (content) => {
        const request = { model, user, store: false, stream: streams, tools, messages: [{ role: 'user', content }] };
        const runner = client.chat.completions.runTools(request, { maxChatCompletions: STEPS });
        const text = await runner.finalContent();
        const reasons = runner.allChatCompletions().map(({ choices }) => choices[0].finish_reason);
        assert.deepEqual(reasons, [...Array(STEPS - 1).fill('tool_calls'), 'stop']);
        return text;
    };
}

/** @type {ChatClient[]} */
export const CHAT_CLIENTS = [
    {
        name: 'openai', converse: openAiConversation,
        connect: (url, apiKey, model, user) => ({ model, user, client: new OpenAI({ baseURL: `${url}/v1`, apiKey }) }),
    },
    {
        name: 'vercel-compatible',
        converse: ({ model, user }, options) => vercelConversation(model, options, { holdfast: { user, store: false } }),
        connect: (url, apiKey, model, user) => ({ user, model: createOpenAICompatible({ name: 'holdfast', baseURL: `${url}/v1`, apiKey })(model) }),
    },
];
