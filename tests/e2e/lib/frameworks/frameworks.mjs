// SPDX-License-Identifier: Apache-2.0
// The frameworks, one in each row. Each gets an address, a key and a model, and keeps its other defaults.
import { createAnthropic } from '@ai-sdk/anthropic';
import { createGoogleGenerativeAI } from '@ai-sdk/google';
import { createOpenAI } from '@ai-sdk/openai';
import { ChatAnthropic } from '@langchain/anthropic';
import { HumanMessage } from '@langchain/core/messages';
import { tool as langChainTool } from '@langchain/core/tools';
import { ChatGoogleGenerativeAI } from '@langchain/google-genai';
import { ChatOpenAI } from '@langchain/openai';
import * as agents from '@openai/agents';
import * as ai from 'ai';
import { z } from 'zod';
import { STEPS, TOOL, prose } from './model.mjs';

/**
 * @typedef {object} Options
 * @property {boolean} streams
 * @property {boolean} [stops] The user presses Stop at a stream's first text. Not in the Agents SDK.
 * @property {number} [limit] The output limit. Only in Vercel's SDK.
 * @property {boolean} [hasTool] The model can call TOOL.
 * @property {boolean} [isChained] Each turn sends `previous_response_id` instead of the history.
 * @property {boolean} [offersSearch] The model can use OpenAI's hosted web search.
 *
 * @typedef {(question: string, pdf?: string) => Promise<string>} Ask Adds a turn, and returns its last text. `pdf` is base64.
 *
 * @typedef {object} Framework
 * @property {string} name
 * @property {Record<string, (url: string, apiKey: string, model: string) => any>} clients By the name of the provider.
 * @property {(client: any, options: Options) => Ask} converse Begins a conversation.
 * @property {boolean} [usesResponses] It calls OpenAI's Responses by default, and supports `isChained` and `offersSearch`.
 */

// No framework may send traces to its maker.
agents.setTracingDisabled(true);
agents.setTraceProcessors([]);
for (const name of Object.keys(process.env).filter((each) => /^(LANGSMITH|LANGCHAIN)_/.test(each))) {
    delete process.env[name];
}

const PDF = { type: 'application/pdf', name: 'log.pdf' };
const PAGE_TOKENS = 100;
export const pageSchema = z.object({ page: z.number() });
export const readPage = ({ page }) => prose(PAGE_TOKENS, `Page ${page}. `);

/** `streamText` reports an error to a callback, while `generateText` throws it. */
async function vercelStream(request, stops) {
    const errors = [];
    const stop = new AbortController();
    const onChunk = ({ chunk }) => stops && chunk.type === 'text-delta' && stop.abort();
    const result = ai.streamText({ ...request, abortSignal: stop.signal, onChunk, onError: ({ error }) => errors.push(error) });
    await result.consumeStream({ onError: (error) => errors.push(error) });
    if (errors.length > 0) {
        throw errors[0];
    }
    return result;
}

export function vercelConversation(model, { streams, stops, limit, hasTool, isChained, offersSearch }, providerOptions) {
    const request = { model, providerOptions, maxOutputTokens: limit, messages: [] };
    if (hasTool) {
        request.tools = { [TOOL.name]: ai.tool({ description: TOOL.description, inputSchema: pageSchema, execute: readPage }) };
        request.stopWhen = ai.stepCountIs(STEPS);
    }
    if (offersSearch) {
        request.tools = { web_search: createOpenAI().tools.webSearch() };
    }
    return async (text, pdf) => {
        const content = [{ type: 'text', text }];
        if (pdf) {
            content.push({ type: 'file', data: pdf, mediaType: PDF.type, filename: PDF.name });
        }
        request.messages.push({ role: 'user', content });
        const result = await (streams ? vercelStream(request, stops) : ai.generateText(request));
        if (isChained) {
            request.messages = [];
            request.providerOptions = { openai: { previousResponseId: (await result.providerMetadata).openai.responseId } };
        } else {
            request.messages.push(...(await result.response).messages);
        }
        return result.text;
    };
}

async function langChainStream(model, messages, stops) {
    const stop = new AbortController();
    let message;
    for await (const chunk of await model.stream(messages, { signal: stop.signal })) {
        message = message?.concat(chunk) ?? chunk;
        if (stops && chunk.text) {
            stop.abort();
        }
    }
    return message;
}

function langChainConversation(client, { streams, stops, hasTool }) {
    const tool = langChainTool(readPage, { ...TOOL, schema: pageSchema });
    const model = hasTool ? client.bindTools([tool]) : client;
    const messages = [];
    return async (text, pdf) => {
        const contentBlocks = [{ type: 'text', text }];
        if (pdf) {
            contentBlocks.push({ type: 'file', data: pdf, mimeType: PDF.type, metadata: { filename: PDF.name } });
        }
        messages.push(new HumanMessage({ contentBlocks }));
        for (let step = 0; step < STEPS; step++) {
            const answer = await (streams ? langChainStream(model, messages, stops) : model.invoke(messages));
            messages.push(answer);
            if (answer.tool_calls.length === 0) {
                return answer.text;
            }
            messages.push(...await tool.batch(answer.tool_calls));
        }
        throw new Error(`the model has not finished after ${STEPS} steps`);
    };
}

function agentsConversation({ runner, model }, { streams, hasTool, isChained, offersSearch }) {
    const tools = [];
    if (hasTool) {
        tools.push(agents.tool({ ...TOOL, parameters: pageSchema, execute: readPage }));
    }
    if (offersSearch) {
        tools.push(agents.webSearchTool());
    }
    const agent = new agents.Agent({ name: 'Clerk', model, tools });
    let history = [];
    let previousResponseId;
    return async (text, pdf) => {
        const content = [{ type: 'input_text', text }];
        if (pdf) {
            content.push({ type: 'input_file', file: `data:${PDF.type};base64,${pdf}`, filename: PDF.name });
        }
        const result = await runner.run(agent, [...history, agents.user(content)], { stream: streams, previousResponseId });
        if (streams) {
            await result.toStream().pipeTo(new WritableStream());
            await result.completed;
        }
        if (isChained) {
            previousResponseId = result.lastResponseId;
        } else {
            history = result.history;
        }
        return result.finalOutput;
    };
}

/** @type {Framework[]} */
export const FRAMEWORKS = [
    {
        name: 'vercel', converse: vercelConversation, usesResponses: true,
        clients: {
            openai: (url, apiKey, model) => createOpenAI({ baseURL: `${url}/v1`, apiKey })(model),
            anthropic: (url, apiKey, model) => createAnthropic({ baseURL: `${url}/v1`, apiKey })(model),
            gemini: (url, apiKey, model) => createGoogleGenerativeAI({ baseURL: `${url}/v1beta`, apiKey })(model),
        },
    },
    {
        name: 'langchain', converse: langChainConversation,
        clients: {
            openai: (url, apiKey, model) => new ChatOpenAI({ model, apiKey, configuration: { baseURL: `${url}/v1` } }),
            anthropic: (url, apiKey, model) => new ChatAnthropic({ model, apiKey, anthropicApiUrl: url }),
            gemini: (url, apiKey, model) => new ChatGoogleGenerativeAI({ model, apiKey, baseUrl: url }),
        },
    },
    {
        name: 'agents', converse: agentsConversation, usesResponses: true,
        clients: {
            openai: (url, apiKey, model) => ({ model, runner: new agents.Runner({ modelProvider: new agents.OpenAIProvider({ baseURL: `${url}/v1`, apiKey }) }) }),
        },
    },
];
