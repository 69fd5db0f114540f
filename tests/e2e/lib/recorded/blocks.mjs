// SPDX-License-Identifier: Apache-2.0
// What a model has written in one turn, as a list of blocks: thinking, texts and tool calls. It is read from a recorded
// answer, or from the request that brings the turn back. The provider's own tools are left out, as translation does.
import { valuesOf } from './pairs.mjs';

const thinking = (text, seal) => ({ type: 'thinking', text, seal });
/** A model takes a text without a phase for a final answer. */
const said = (text, phase) => ({ type: 'text', text, ...(phase === 'commentary' && { phase }) });
const called = (id, name, input) => ({ type: 'call', id, name, input });
const partsOf = (content) => (typeof content === 'string' ? [{ type: 'text', text: content }] : content ?? []);
const textOf = (parts) => partsOf(parts).map((part) => part.text ?? part.refusal ?? '').join('');

/** A message can hold only an object. So the edge wraps other arguments, such as those that the output bound has cut. */
function inputOf(text) {
    try {
        return JSON.parse(text || '{}') ?? { INVALID_JSON: text };
    } catch {
        return { INVALID_JSON: text };
    }
}

function ofMessage({ content }) {
    return partsOf(content).flatMap((block) => {
        switch (block.type) {
        case 'thinking': return thinking(block.thinking, block.signature);
        case 'redacted_thinking': return thinking('', block.data);
        case 'text': return said(block.text);
        case 'tool_use': return called(block.id, block.name, block.input);
        default: return [];
        }
    });
}

function messageOfEvents(events) {
    const content = [];
    for (const { type, index, content_block: block, delta } of events) {
        if (type === 'content_block_start') {
            content[index] = { ...block };
        } else if (type === 'content_block_delta') {
            for (const field of ['text', 'thinking', 'signature', 'partial_json'].filter((name) => name in delta)) {
                content[index][field] = (content[index][field] ?? '') + delta[field];
            }
        }
    }
    return { content: content.map((block) => (block.partial_json ? { ...block, input: inputOf(block.partial_json) } : block)) };
}

/** The ciphertext has all of the reasoning, so its summary need not come back. Without one, only the provider's store could restore it. */
function ofItem(item) {
    switch (item.type ?? 'message') {
    case 'reasoning': return item.encrypted_content ? { ...thinking('', item.encrypted_content), id: item.id } : [];
    case 'message': return said(textOf(item.content), item.phase);
    case 'function_call': return called(item.call_id, item.name, inputOf(item.arguments));
    default: return [];
    }
}

/** Mistral has its reasoning among the parts of the content. */
function reasoningOf({ reasoning_content: content, reasoning, content: parts }) {
    return content || reasoning || partsOf(parts).map((part) => textOf(part.thinking)).join('');
}

/** DeepSeek demands reasoning with each tool call, so the edge sends a space where there was none. */
function ofChat(message) {
    const calls = (message.tool_calls ?? []).filter((call) => call.function);
    return [
        ...(reasoningOf(message).trim() ? [thinking(reasoningOf(message))] : []),
        said(textOf(message.content) + (message.refusal ?? '')),
        ...calls.map(({ id, function: { name, arguments: text } }) => called(id, name, inputOf(text))),
    ];
}

function chatOfChunks(chunks) {
    const deltas = chunks.flatMap(({ choices }) => choices ?? []).map(({ delta }) => delta ?? {});
    const calls = [];
    for (const piece of deltas.flatMap((delta) => delta.tool_calls ?? [])) {
        if (piece.function.name) {
            calls.push({ ...piece, function: { ...piece.function, arguments: '' } });
        }
        calls.findLast(({ index }) => index === piece.index).function.arguments += piece.function.arguments ?? '';
    }
    const joined = (read) => deltas.map(read).join('');
    return { reasoning: joined(reasoningOf), content: joined((delta) => textOf(delta.content)), refusal: joined((delta) => delta.refusal), tool_calls: calls };
}

const isOfModel = ({ role }) => role === 'assistant';

/** For each API, the blocks of an answer's body, of a stream's events, and of the model's turns in a request. */
const READERS = {
    chat: {
        body: ({ choices }) => ofChat(choices[0].message),
        stream: (chunks) => ofChat(chatOfChunks(chunks)),
        request: ({ messages }) => messages.filter(isOfModel).flatMap(ofChat),
    },
    messages: {
        body: ofMessage,
        stream: (events) => ofMessage(messageOfEvents(events)),
        request: ({ messages }) => messages.filter(isOfModel).flatMap(ofMessage),
    },
    responses: {
        body: ({ output }) => output.flatMap(ofItem),
        stream: (events) => events.filter(({ type }) => type === 'response.output_item.done').flatMap(({ item }) => ofItem(item)),
        request: ({ input }) => input.filter((item) => isOfModel(item) || !item.role).flatMap(ofItem),
    },
};

/** Claude splits a text at each citation, and refuses a blank one. So neighbours of the same phase count as one text, and a blank one as none. */
function withWholeTexts(blocks) {
    const whole = [];
    for (const block of blocks.filter(({ type, text }) => type !== 'text' || text)) {
        const last = whole.at(-1);
        if (block.type === 'text' && last?.type === 'text' && last.phase === block.phase) {
            last.text += block.text;
        } else {
            whole.push(block);
        }
    }
    return whole.filter(({ type, text }) => type !== 'text' || text.trim());
}

export function blocksOfAnswer(pair) {
    const values = valuesOf(pair);
    const blocks = withWholeTexts(pair.isStream ? READERS[pair.api].stream(values) : READERS[pair.api].body(values[0]));
    // OpenAI refuses reasoning that no answer follows, so that must not come back.
    return pair.api === 'responses' ? blocks.slice(0, blocks.findLastIndex(({ type }) => type !== 'thinking') + 1) : blocks;
}

export const blocksOfRequest = (api, text) => withWholeTexts(READERS[api].request(JSON.parse(text)));
