// SPDX-License-Identifier: Apache-2.0
// Anthropic's Messages at the mock provider. The model's thinking is omitted, and only its signature is sent.
import { CALL_TOKENS, settings, thinking, writing } from '../model.mjs';
import { blocksOf, namedEvent, said, textOf } from './common.mjs';

function entryOf(role, block) {
    switch (block.type) {
    case 'document':
        return { kind: 'file', text: block.source.data };
    case 'thinking':
        return { kind: 'reasoning', text: block.signature };
    case 'tool_use':
        return { kind: 'call', text: JSON.stringify(block.input) };
    case 'tool_result':
        return { kind: 'result', text: textOf(block.content) };
    default:
        return said(role, block.text);
    }
}

function read({ body }) {
    const history = body.messages.flatMap(({ role, content }) => blocksOf(content).map((block) => entryOf(role, block)));
    return { prompt: [...settings(body.tools, body.system), ...history], limit: body.max_tokens, streams: body.stream };
}

function write({ model }, answer, input) {
    const content = [];
    const blocks = [];
    const delta = (fields) => ({ type: 'content_block_delta', index: content.length, delta: fields });
    function add(block, start, stream) {
        const index = content.push(block) - 1;
        blocks.push({ type: 'content_block_start', index, content_block: { ...block, ...start } }, ...stream, { type: 'content_block_stop', index });
    }

    const { signature, text, call } = answer;
    add({ type: 'thinking', thinking: '', signature }, { signature: '' }, [...thinking(answer), delta({ type: 'signature_delta', signature })]);
    add({ type: 'text', text }, { text: '' }, [...writing(answer, (piece) => delta({ type: 'text_delta', text: piece }))]);
    let reason = 'end_turn';
    if (answer.isCut) {
        reason = 'max_tokens';
    }
    if (call) {
        reason = 'tool_use';
        add({ type: 'tool_use', ...call }, { input: {} }, [CALL_TOKENS, delta({ type: 'input_json_delta', partial_json: JSON.stringify(call.input) })]);
    }
    const usage = { input_tokens: input.input, cache_read_input_tokens: input.cached, cache_creation_input_tokens: input.written, output_tokens: answer.output };
    const whole = { id: `msg_${answer.id}`, type: 'message', role: 'assistant', model, content, stop_reason: reason, stop_sequence: null, usage };
    const stream = [
        { type: 'message_start', message: { ...whole, content: [], stop_reason: null, usage: { ...usage, output_tokens: 1 } } },
        ...blocks,
        { type: 'message_delta', delta: { stop_reason: reason, stop_sequence: null }, usage },
        { type: 'message_stop' },
    ];
    return { whole, stream };
}

/** @type {import('./common.mjs').Api} */
export const messages = { path: /\/messages$/, counter: { path: /\/messages\/count_tokens$/, field: 'input_tokens' }, read, write, frame: namedEvent };
