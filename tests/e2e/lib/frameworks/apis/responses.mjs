// SPDX-License-Identifier: Apache-2.0
// OpenAI's Responses at the mock provider. Unless a request says `store: false`, the response and each of
// its items are stored. A response's ID stands for its whole conversation, and an item's ID for that item.
import { CALL_TOKENS, prose, settings, thinking, writing } from '../model.mjs';
import { blocksOf, invalid, namedEvent, nowS, said, textOf } from './common.mjs';

/** OpenAI explains its web search to the model. Recorded pairs 12322 and 12352 read that prefix from the cache. */
const SEARCH_INSTRUCTIONS = prose(4400);

function storedItem(store, id) {
    if (!store.has(id)) {
        throw invalid(404, `Item with id '${id}' not found.`, 'input');
    }
    return store.get(id);
}

function entriesOf(item, store) {
    if (item.role) {
        return blocksOf(item.content).map((block) => {
            if (block.type === 'input_file') {
                return { kind: 'file', text: block.file_data };
            }
            return said(item.role, block.text);
        });
    }
    if (item.type === 'function_call') {
        return [{ kind: 'call', text: item.arguments }];
    }
    if (item.type === 'function_call_output') {
        return [{ kind: 'result', text: textOf(item.output) }];
    }
    if (item.encrypted_content) {
        return [{ kind: 'reasoning', text: item.encrypted_content }];
    }
    return storedItem(store, item.id);
}

function previousEntries({ previous_response_id: id }, store) {
    if (!id) {
        return [];
    }
    if (!store.has(id)) {
        throw invalid(400, `Previous response with id '${id}' not found.`, 'previous_response_id', 'previous_response_not_found');
    }
    return store.get(id);
}

function read({ body, store }) {
    let items = body.input ?? [];
    if (typeof items === 'string') {
        items = [{ role: 'user', content: items }];
    }
    const search = body.tools?.some(({ type }) => type.startsWith('web_search')) && SEARCH_INSTRUCTIONS;
    const prompt = [...settings(search, body.tools, body.instructions), ...previousEntries(body, store), ...items.flatMap((item) => entriesOf(item, store))];
    return { prompt, limit: body.max_output_tokens, streams: body.stream };
}

function keep({ body, store }, prompt, { id, output }) {
    if (body.store === false) {
        return;
    }
    for (const item of output) {
        store.set(item.id, entriesOf(item, store));
    }
    const conversation = prompt.filter(({ kind }) => kind !== 'setting');
    store.set(id, [...conversation, ...output.flatMap((item) => store.get(item.id))]);
}

// Each of these returns a finished item, the fields that it has at its start, and the stream in between.

/** OpenAI sends `encrypted_content` by default: see ResponseReasoningItem in its SDK. */
function reasoningItem(answer) {
    const item = { id: `rs_${answer.id}`, type: 'reasoning', summary: [], encrypted_content: answer.signature };
    return { item, start: { encrypted_content: null }, stream: [...thinking(answer)] };
}

function messageItem(answer) {
    const part = { type: 'output_text', annotations: [], logprobs: [], text: answer.text };
    const event = (type, fields) => ({ type: `response.${type}`, content_index: 0, ...fields });
    return {
        item: { id: `msg_${answer.id}`, type: 'message', status: 'completed', role: 'assistant', content: [part] },
        start: { status: 'in_progress', content: [] },
        stream: [
            event('content_part.added', { part: { ...part, text: '' } }),
            ...writing(answer, (delta) => event('output_text.delta', { delta, logprobs: [] })),
            event('output_text.done', { text: answer.text, logprobs: [] }),
            event('content_part.done', { part }),
        ],
    };
}

function callItem({ id, call }) {
    const text = JSON.stringify(call.input);
    return {
        item: { id: `fc_${id}`, type: 'function_call', status: 'completed', call_id: call.id, name: call.name, arguments: text },
        start: { status: 'in_progress', arguments: '' },
        stream: [CALL_TOKENS, { type: 'response.function_call_arguments.delta', delta: text }, { type: 'response.function_call_arguments.done', arguments: text }],
    };
}

/** Adds the fields that `fieldsOf` returns to each event of a stream. */
function amended(stream, fieldsOf) {
    return stream.map((part) => {
        if (typeof part === 'number') {
            return part;
        }
        return { ...part, ...fieldsOf() };
    });
}

function itemStream({ item, start, stream }, index) {
    return [
        { type: 'response.output_item.added', output_index: index, item: { ...item, ...start } },
        ...amended(stream, () => ({ output_index: index, item_id: item.id })),
        { type: 'response.output_item.done', output_index: index, item },
    ];
}

function write({ body, model }, answer, input) {
    const items = [reasoningItem(answer), messageItem(answer)];
    if (answer.call) {
        items.push(callItem(answer));
    }
    const begun = {
        id: `resp_${answer.id}`, object: 'response', created_at: nowS(), status: 'in_progress', error: null, incomplete_details: null, model, output: [],
        previous_response_id: body.previous_response_id ?? null, store: body.store ?? true, tools: body.tools ?? [], usage: null,
    };
    const usage = {
        input_tokens: input.total, input_tokens_details: { cached_tokens: input.cached, cache_write_tokens: input.written },
        output_tokens: answer.output, output_tokens_details: { reasoning_tokens: answer.reasoning }, total_tokens: input.total + answer.output,
    };
    const whole = { ...begun, status: 'completed', output: items.map(({ item }) => item), usage };
    if (answer.isCut) {
        Object.assign(whole, { status: 'incomplete', incomplete_details: { reason: 'max_output_tokens' } });
    }
    const stream = [
        { type: 'response.created', response: begun },
        { type: 'response.in_progress', response: begun },
        ...items.flatMap(itemStream),
        { type: `response.${whole.status}`, response: whole },
    ];
    let events = 0;
    return { whole, stream: amended(stream, () => ({ sequence_number: events++ })) };
}

/** @type {import('./common.mjs').Api} */
export const responses = {
    path: /\/responses$/, counter: { path: /\/responses\/input_tokens$/, field: 'input_tokens' }, read, write, frame: namedEvent, keep,
};
