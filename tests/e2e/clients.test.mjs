// SPDX-License-Identifier: Apache-2.0
// F27: the SDKs, unmodified and with their default retries, work by the pages of docs/clients alone.
// Each one streams, and runs the tool that the mock asks for. The coding agents are in agents/.
import assert from 'node:assert/strict';
import { symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { jsonSchema, stepCountIs, streamText } from 'ai';
import OpenAI from 'openai';
import { Trial, blockOf } from './lib/clients.mjs';
import { temporary } from './lib/place.mjs';
import { claudeCodeSession } from './lib/session.mjs';
import { chat, post } from './lib/tenant.mjs';

const trial = await Trial.start({ after }, 'count={"turn":{n}}');
const TURNS_MAX = 10;
const TOOL = { name: 'count', description: 'Counts a turn.' };
const SCHEMA = { type: 'object', properties: { turn: { type: 'number' } }, required: ['turn'] };
const start = () => [{ role: 'user', content: 'Count.' }];
const folder = temporary({ after });
symlinkSync(join(import.meta.dirname, 'node_modules'), join(folder, 'node_modules'));
globalThis.AI_SDK_LOG_WARNINGS = false;

/** Does what a page says: sets its variables, or imports its code. */
async function follow(page, key) {
    Object.keys(process.env).filter((name) => /^(OPENAI|ANTHROPIC)_/.test(name)).forEach((name) => delete process.env[name]);
    Object.assign(process.env, { EDGE: trial.cluster.edgeUrl(1), KEY: key });
    if (page === 'sdks') {
        return blockOf(page).matchAll(/^export (\w+)=\$(\w+)(.*)$/gm).forEach(([, name, from, rest]) => (process.env[name] = process.env[from] + rest));
    }
    writeFileSync(join(folder, `${page}.mjs`), blockOf(page));
    return import(`${folder}/${page}.mjs?${key}`);
}

// Each of these talks until the model calls no tool, and returns why the last answer has ended.

async function openaiChat(model, count) {
    const tools = [{ type: 'function', function: { ...TOOL, parameters: SCHEMA, parse: JSON.parse, function: count } }];
    const runner = new OpenAI().chat.completions.runTools({ model, messages: start(), tools, stream: true });
    return (await runner.finalChatCompletion()).choices[0].finish_reason;
}

async function openaiResponses(model, count, input = start()) {
    const tools = [{ type: 'function', ...TOOL, parameters: SCHEMA }];
    const { output, status, error } = await new OpenAI().responses.stream({ model, input, tools }).finalResponse();
    const call = output.find((item) => item.type === 'function_call');
    const result = call && { type: 'function_call_output', call_id: call.call_id, output: count(JSON.parse(call.arguments)) };
    return call ? openaiResponses(model, count, [...input, ...output, result]) : error?.message ?? status;
}

async function anthropic(model, count, messages = start()) {
    const tools = [{ ...TOOL, input_schema: SCHEMA }];
    const { content, stop_reason } = await new Anthropic().messages.stream({ model, max_tokens: 8000, messages, tools }).finalMessage();
    const call = content.find((block) => block.type === 'tool_use');
    const result = call && { role: 'user', content: [{ type: 'tool_result', tool_use_id: call.id, content: count(call.input) }] };
    return call ? anthropic(model, count, [...messages, { role: 'assistant', content }, result]) : stop_reason;
}

async function vercel(options, count) {
    const tools = { count: { inputSchema: jsonSchema(SCHEMA), execute: count } };
    const result = streamText({ ...options, messages: start(), tools, stopWhen: stepCountIs(TURNS_MAX), onError() {} });
    for await (const part of result.fullStream) {
        if (part.type === 'error') {
            throw part.error;
        }
    }
    return result.finishReason;
}

async function langchain(model, count, messages = start()) {
    const chunks = await Array.fromAsync(await model.bindTools([{ ...TOOL, schema: SCHEMA }]).stream(messages));
    const answer = chunks.reduce((all, chunk) => all.concat(chunk));
    const [call] = answer.tool_calls;
    const result = call && { role: 'tool', tool_call_id: call.id, content: count(call.args) };
    return call ? langchain(model, count, [...messages, answer, result]) : JSON.stringify(answer.response_metadata);
}

for (const [name, page, talk, modelOf = (_, model) => model] of [
    ['openai_chat', 'sdks', openaiChat],
    ['openai_responses', 'sdks', openaiResponses],
    ['anthropic_messages', 'sdks', anthropic],
    ['vercel_chat', 'vercel-ai-sdk', vercel, (made, model) => ({ model: made.openai.chat(model) })],
    ['vercel_responses', 'vercel-ai-sdk', vercel, (made, model) => ({ model: made.openai(model) })],
    ['vercel_messages', 'vercel-ai-sdk', vercel, (made, model) => ({ model: made.anthropic(model) })],
    ['langchain_chat', 'langchain', langchain, (made, model) => made.openai(model)],
    ['langchain_responses', 'langchain', langchain, (made, model) => made.openai(model, { useResponsesApi: true })],
    ['langchain_messages', 'langchain', langchain, (made, model) => made.anthropic(model)],
]) {
    test(`F27_${name}`, (t) => trial.run(t, async (model, key) => {
        let tools = 0;
        const count = ({ turn }) => String(tools += turn === tools + 1);
        const end = await talk(modelOf(await follow(page, key), model), count)
            .then((told) => ({ told }), (error) => ({ told: error.message ?? JSON.stringify(error), failed: true }));
        return { ...end, tools };
    }));
}

test('F53_F64_a_session_in_the_shape_of_claude_code', (t) => trial.runSession(t,
    (model, apiKey) => claudeCodeSession(new Anthropic({ baseURL: trial.cluster.edgeUrl(1), apiKey }), model, TOOL.name)));

test('F28_cline_has_time_to_read_its_text_before_the_cut', async () => {
    const began = performance.now();
    const answer = await post(trial.cluster.edgeUrl(1), trial.key, chat('broken', { stream: true, max_tokens: 100 }),
        { headers: { 'user-agent': 'ai-sdk-openai-compatible/3.0.67' } });
    assert.ok(answer.broken);
    assert.ok(performance.now() - began > 450);
});
