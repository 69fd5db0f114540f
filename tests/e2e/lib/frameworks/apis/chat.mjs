// SPDX-License-Identifier: Apache-2.0
// OpenAI's Chat Completions at the mock provider.
import { CALL_TOKENS, settings, thinking, writing } from '../model.mjs';
import { blocksOf, nowS, said, textOf, unnamedEvent } from './common.mjs';

const DONE = '[DONE]';

function entriesOf({ role, content, tool_calls: calls }) {
    if (role === 'tool') {
        return [{ kind: 'result', text: textOf(content) }];
    }
    const entries = blocksOf(content).map((block) => {
        if (block.type === 'file') {
            return { kind: 'file', text: block.file.file_data };
        }
        return said(role, block.text);
    });
    return [...entries, ...(calls ?? []).map((call) => ({ kind: 'call', text: call.function.arguments }))];
}

function read({ body }) {
    const prompt = [...settings(body.tools), ...body.messages.flatMap(entriesOf)];
    return { prompt, limit: body.max_completion_tokens ?? body.max_tokens, streams: body.stream };
}

function write({ body, model }, answer, input) {
    const head = { id: `chatcmpl-${answer.id}`, created: nowS(), model };
    const chunk = (fields) => ({ ...head, object: 'chat.completion.chunk', ...fields });
    const delta = (fields, reason = null) => chunk({ choices: [{ index: 0, delta: fields, finish_reason: reason }] });
    const usage = {
        prompt_tokens: input.total, completion_tokens: answer.output, total_tokens: input.total + answer.output,
        prompt_tokens_details: { cached_tokens: input.cached, cache_write_tokens: input.written },
        completion_tokens_details: { reasoning_tokens: answer.reasoning },
    };
    const message = { role: 'assistant', content: answer.text };
    const stream = [...thinking(answer), delta({ role: 'assistant', content: '' }), ...writing(answer, (content) => delta({ content }))];
    let reason = 'stop';
    if (answer.isCut) {
        reason = 'length';
    }
    if (answer.call) {
        const { id, name } = answer.call;
        const text = JSON.stringify(answer.call.input);
        reason = 'tool_calls';
        message.tool_calls = [{ id, type: 'function', function: { name, arguments: text } }];
        stream.push(
            delta({ tool_calls: [{ index: 0, id, type: 'function', function: { name, arguments: '' } }] }),
            CALL_TOKENS,
            delta({ tool_calls: [{ index: 0, function: { arguments: text } }] }));
    }
    stream.push(delta({}, reason));
    if (body.stream_options?.include_usage) {
        stream.push(chunk({ choices: [], usage }));
    }
    const whole = { ...head, object: 'chat.completion', choices: [{ index: 0, message, finish_reason: reason }], usage };
    return { whole, stream: [...stream, DONE] };
}

function frame(event) {
    if (event === DONE) {
        return `data: ${DONE}\n\n`;
    }
    return unnamedEvent(event);
}

/** @type {import('./common.mjs').Api} */
export const chat = { path: /\/chat\/completions$/, read, write, frame };
