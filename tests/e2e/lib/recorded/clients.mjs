// SPDX-License-Identifier: Apache-2.0
// The official SDKs as clients of a recorded answer. Each asks a question, and builds its next turn from what it has read.
import Anthropic from '@anthropic-ai/sdk';
import OpenAI from 'openai';

const QUESTION = { role: 'user', content: 'What do you say?' };
const FOLLOW_UP = { role: 'user', content: 'Go on.' };
const RESULT = 'Done.';
const SCHEMA = { type: 'object', properties: {} };
const MAX_TOKENS = 20_000; // Anthropic's SDK allows little more without a stream.

const typed = (items, wanted) => (items ?? []).filter(({ type }) => type === wanted);
const orFollowUp = (results) => (results.length > 0 ? results : [FOLLOW_UP]);

/** For each API: its SDK, the form of a tool, and a call that returns the turns to append. */
const CLIENTS = {
    chat: {
        Sdk: OpenAI,
        base: '/v1',
        tool: (name) => ({ type: 'function', function: { name, parameters: SCHEMA } }),
        async ask({ chat: { completions } }, fields, messages, isStream) {
            const body = { ...fields, messages };
            const { choices: [{ message }] } = await (isStream ? completions.stream(body).finalChatCompletion() : completions.create(body));
            const results = typed(message.tool_calls, 'function').map(({ id }) => ({ role: 'tool', tool_call_id: id, content: RESULT }));
            return [message, ...orFollowUp(results)];
        },
    },
    messages: {
        Sdk: Anthropic,
        base: '',
        tool: (name) => ({ name, input_schema: SCHEMA }),
        async ask(sdk, fields, messages, isStream) {
            const body = { ...fields, messages, max_tokens: MAX_TOKENS };
            const { content } = await (isStream ? sdk.messages.stream(body).finalMessage() : sdk.messages.create(body));
            const results = typed(content, 'tool_use').map(({ id }) => ({ type: 'tool_result', tool_use_id: id, content: RESULT }));
            return [{ role: 'assistant', content }, results.length > 0 ? { role: 'user', content: results } : FOLLOW_UP];
        },
    },
    responses: {
        Sdk: OpenAI,
        base: '/v1',
        tool: (name) => ({ type: 'function', name, parameters: SCHEMA, strict: false }),
        async ask({ responses }, fields, input, isStream) {
            const body = { ...fields, input, store: false };
            const { output } = await (isStream ? responses.stream(body).finalResponse() : responses.create(body));
            const results = typed(output, 'function_call').map(({ call_id: id }) => ({ type: 'function_call_output', call_id: id, output: RESULT }));
            return [...output, ...orFollowUp(results)];
        },
    },
};

export const APIS = Object.keys(CLIENTS);

/**
 * A client of `api` offers the tools with these names, and gets the pair's answer in two turns.
 * Returns {turns, error}: what Installation.replay has returned for each turn, and what the SDK has thrown.
 */
export async function converse(installation, api, pair, toolNames) {
    const { Sdk, base, tool, ask } = CLIENTS[api];
    const turns = [];
    async function fetch(url, { body }) {
        const turn = await installation.replay({ ...pair, path: new URL(url).pathname, request: body, beta: null });
        turns.push(turn);
        return new Response(turn.text, { status: turn.status, headers: { 'content-type': turn.headers['content-type'] } });
    }
    const sdk = new Sdk({ baseURL: installation.machine.stands.url + base, apiKey: 'replaced', maxRetries: 0, fetch });
    const fields = { model: pair.model, ...(toolNames.length > 0 && { tools: toolNames.map(tool) }) };
    try {
        const more = await ask(sdk, fields, [QUESTION], pair.isStream);
        await ask(sdk, fields, [QUESTION, ...more], pair.isStream);
        return { turns };
    } catch (error) {
        return { turns, error };
    }
}
