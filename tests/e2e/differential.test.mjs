// SPDX-License-Identifier: Apache-2.0
// F83: what the official SDKs can do at the provider, they can do through an edge (lib/differential.mjs).
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { GoogleGenAI } from '@google/genai';
import OpenAI from 'openai';
import { Comparison } from './lib/differential.mjs';
import { SCENARIOS } from './lib/scenarios.mjs';

const [GPT, CLAUDE, GEMINI] = ['gpt-5', 'claude-sonnet-5', 'gemini-2.5-pro'];
const SYSTEM = 'Be brief. '.repeat(2000); // about as many tokens as the provider reports

const openai = ({ url, key }) => new OpenAI({ baseURL: `${url}/v1`, apiKey: key });
const dataUrl = (image) => `data:image/png;base64,${image.toString('base64')}`;
const joined = async (stream, textOf) => (await Array.fromAsync(stream, textOf)).join('');

/** Where an API has no compaction, the client asks the model for a summary. */
const summarizing = (ask) => async (place, prompt, scenario) =>
    ask(place, scenario.compacts ? await ask(place, `${prompt} Write a <summary>.`, {}) : prompt, scenario);

const chatWith = (model) => summarizing(async (place, text, { image }) => {
    const content = [{ type: 'text', text }, ...image ? [{ type: 'image_url', image_url: { url: dataUrl(image) } }] : []];
    const stream = await openai(place).chat.completions.create({ model, stream: true, messages: [{ role: 'system', content: SYSTEM }, { role: 'user', content }] });
    return joined(stream, (chunk) => chunk.choices[0]?.delta.content);
});

async function respond(place, text, { image, compacts }) {
    const { responses } = openai(place);
    const content = [{ type: 'input_text', text }, ...image ? [{ type: 'input_image', image_url: dataUrl(image) }] : []];
    const request = { model: GPT, instructions: SYSTEM, input: [{ role: 'user', content }] };
    if (compacts) {
        request.input = (await responses.compact(request)).output;
    }
    return joined(await responses.create({ ...request, store: false, stream: true }), (event) => event.delta);
}

async function message({ url, key }, text, { image, compacts }) {
    const { messages } = new Anthropic({ baseURL: url, apiKey: key }).beta;
    const source = { type: 'base64', media_type: 'image/png', data: image?.toString('base64') };
    const content = [{ type: 'text', text }, ...image ? [{ type: 'image', source }] : []];
    const request = { model: CLAUDE, max_tokens: 64_000, system: SYSTEM, messages: [{ role: 'user', content }] };
    if (compacts) {
        request.betas = ['compact-2026-01-12'];
        const compacted = await messages.stream({ ...request, context_management: { edits: [{ type: 'compact_20260112' }] } }).finalMessage();
        request.messages.push({ role: 'assistant', content: compacted.content }, { role: 'user', content: 'Go on.' });
    }
    return messages.stream(request).finalText();
}

// This SDK retries only if it is told to.
async function generate({ url, key }, text, { image }) {
    const { models } = new GoogleGenAI({ vertexai: false, apiKey: key, httpOptions: { baseUrl: url, retryOptions: { attempts: 3, initialDelay: 0.1 } } });
    const contents = [{ text }, ...image ? [{ inlineData: { mimeType: 'image/png', data: image.toString('base64') } }] : []];
    return joined(await models.generateContentStream({ model: GEMINI, contents, config: { systemInstruction: SYSTEM } }), (chunk) => chunk.text);
}

// No SDK repeats a stream that has begun.
const clients = {
    'a chat': { ask: chatWith(GPT), fails: /drop_in_mid_stream/ },
    'a chat with Claude': { ask: chatWith(CLAUDE), fails: /drop_in_mid_stream/ },
    'a response': { ask: respond, fails: /drop_in_mid_stream/ },
    "Anthropic's SDK": { ask: message, fails: /drop_in_mid_stream/ },
    "Google's SDK": { ask: summarizing(generate), fails: /drop/ },
};

const comparison = await Comparison.start({ after });
for (const scenario of SCENARIOS) {
    test(`F83_the_sdks_and_${scenario.name}`, () => comparison.compare(scenario, clients));
}
