// SPDX-License-Identifier: Apache-2.0
// Conversations with the fields and sizes of the coding agents' requests. In each turn the model
// thinks and calls a tool, and the agent sends everything again with the tool's result.

const RESULT_BYTES = [1500, 6000, 500, 9000, 3000];
const THINKING_TOKENS = 600;
export const TOKEN_BYTES = 4;
export const TASK = 'Read all the parts.';
export const DONE = 'Finished.';

const prose = (bytes, topic) => `${topic}: `.padEnd(bytes, 'the anchor holds the ship while the tide turns. ');
export const resultOf = (n) => prose(RESULT_BYTES[n % RESULT_BYTES.length], `part ${n}`);
/** What the model writes in turn n, beside the tool's input. `output` is the tokens of all of it. */
export const stepOf = (n) => ({ id: `call_step_${n}`, thinking: `${n}`.padEnd(THINKING_TOKENS * TOKEN_BYTES, 'c2Vh'), output: THINKING_TOKENS + 150 });

function tools(count, bytes, schemaField) {
    return Array.from({ length: count }, (_, n) => ({
        name: `tool_${n}`, description: prose(bytes / count - 120, n), [schemaField]: { type: 'object', properties: { path: { type: 'string' } } } }));
}

const MARK = { cache_control: { type: 'ephemeral' } };
const codexItem = (item) => ({ ...item, internal_chat_message_metadata_passthrough: { turn_id: '0'.repeat(36) } });
const codexText = (role, text) => codexItem({ type: 'message', role, content: [{ type: 'input_text', text }] });

const MASKING = { keptTokens: 50_000, leastTokens: 30_000, endBytes: 250, tag: '<tool_output_masked>' };

/**
 * Gemini CLI keeps its last tool result, and the 50,000 tokens of results before it. Once 30,000 older
 * ones have gathered, it replaces each by its two ends and the name of a file.
 */
function maskOldResults(contents) {
    const tokensOf = ({ output }) => output.length / TOKEN_BYTES;
    const results = contents.slice(0, -1).flatMap(({ parts }) => parts[0].functionResponse?.response ?? [])
        .filter(({ output }) => !output.startsWith(MASKING.tag));
    let newer = 0;
    const old = results.toReversed().filter((result) => (newer += tokensOf(result)) > MASKING.keptTokens);
    if (old.reduce((tokens, result) => tokens + tokensOf(result), 0) < MASKING.leastTokens) {
        return;
    }
    for (const result of old) {
        const masked = [MASKING.tag, result.output.slice(0, MASKING.endBytes), result.output.slice(-MASKING.endBytes), prose(200, 'its file')].join('\n');
        if (masked.length < result.output.length) {
            result.output = masked;
        }
    }
}

/**
 * tool: the call that reads part n. opening: the first messages. turn: the messages that one step
 * adds. body: the request. bound: is 0 for a call that names no output bound.
 * shorten: edits the history after a step.
 */
export const shapes = {
    claude_code: {
        api: 'messages',
        path: () => '/v1/messages?beta=true',
        tool: (n) => ({ name: 'Bash', input: { command: `cat part-${n}`, description: 'Read the next part' } }),
        opening: (task) => [
            { role: 'user', content: [{ type: 'text', text: prose(600, task) }] },
            { role: 'system', content: prose(10_000, 'reminders'), output_config: { effort: 'medium' } },
        ],
        turn: ({ id, thinking }, tool, content) => [
            { role: 'assistant', content: [{ type: 'thinking', thinking: '', signature: thinking }, { type: 'tool_use', id, ...tool }] },
            { role: 'user', content: [{ type: 'tool_result', tool_use_id: id, content }] },
        ],
        body: (messages, stream, bound) => ({
            model: 'claude-opus-5-6', messages, system: [{ type: 'text', text: prose(6000, 'system'), ...MARK }], tools: tools(12, 32_000, 'input_schema'),
            max_tokens: bound || 128_000, thinking: { type: 'adaptive', display: 'omitted' }, output_config: { effort: 'medium' }, stream, ...MARK,
            context_management: { edits: [{ type: 'clear_thinking_20251015', keep: 'all' }] },
        }),
    },
    codex: {
        api: 'responses',
        path: () => '/v1/responses',
        tool: (n) => ({ name: 'exec', input: `text(await tools.exec_command({ cmd: "cat part-${n}" }))` }),
        opening: (task) => [
            { type: 'additional_tools', role: 'developer', tools: tools(10, 27_000, 'parameters').map((tool) => ({ type: 'function', ...tool })) },
            codexText('developer', prose(28_000, 'instructions')), codexText('user', prose(500, task)),
        ],
        turn: ({ id, thinking }, tool, text) => [
            { type: 'reasoning', summary: [], content: null, encrypted_content: thinking },
            { type: 'custom_tool_call', status: 'completed', call_id: id, ...tool },
            { type: 'custom_tool_call_output', call_id: id, output: [{ type: 'input_text', text }] },
        ].map(codexItem),
        body: (input, stream, bound) => ({
            model: 'gpt-6.3-astra', input, stream, store: false, tool_choice: 'auto', reasoning: { effort: 'medium', context: 'all_turns' },
            include: ['reasoning.encrypted_content'], max_output_tokens: bound || undefined,
        }),
    },
    gemini_cli: {
        api: 'gemini',
        path: (stream) => `/v1beta/models/gemini-3.1-pro-preview-customtools:${stream ? 'streamGenerateContent?alt=sse' : 'generateContent'}`,
        tool: (n) => ({ name: 'read_file', input: { file_path: `part-${n}` } }),
        opening: (task) => [{ role: 'user', parts: [{ text: prose(700, task) }] }],
        turn: ({ id, thinking }, { name, input }, output) => [
            { role: 'model', parts: [{ functionCall: { id, name, args: input }, thoughtSignature: thinking }] },
            { role: 'user', parts: [{ functionResponse: { id, name, response: { output } } }] },
        ],
        shorten: maskOldResults,
        body: (contents, stream, bound) => ({
            contents, systemInstruction: { role: 'user', parts: [{ text: prose(30_000, 'system') }] },
            tools: [{ functionDeclarations: tools(8, 7500, 'parametersJsonSchema') }],
            generationConfig: { maxOutputTokens: bound || undefined, thinkingConfig: { includeThoughts: true, thinkingLevel: 'HIGH' } },
        }),
    },
};

function fileResult(type, mediaType, head, bytes) {
    return [{ type, source: { type: 'base64', media_type: mediaType, data: Buffer.concat([head], bytes).toString('base64') } }];
}

/** Tool results of Claude Code: a PDF, and a PNG of 1280 x 800 pixels. Only their first bytes are real. */
export const PDF = fileResult('document', 'application/pdf', Buffer.from('%PDF-1.7\n'), 90_000);
export const SCREENSHOT = fileResult('image', 'image/png', Buffer.from('89504e470d0a1a0a0000000d4948445200000500000003200806', 'hex'), 150_000);

/**
 * Takes turns until a call is refused, or until `stops` says so. After each task a new one begins.
 * @param {{url: string, key: string}} client
 * @param {object} shape
 * @param {object} options results: other tool results, by turn. edit: may return another body for a turn.
 *   takesFragments: goes on with the partial response of a non-streaming call that the edge has shortened.
 */
export async function converse({ url, key }, shape,
    { name = '', stream = true, bound = 0, results = {}, edit = (body) => body, stops = () => false, takesFragments = false }) {
    let messages = shape.opening(`${TASK} ${name}`);
    for (let n = 0; !stops(n); n++) {
        const answer = await fetch(url + shape.path(stream), {
            method: 'POST', body: JSON.stringify(edit(shape.body(messages, stream, bound), n)),
            headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json', 'anthropic-version': '2023-06-01' } });
        const text = await answer.text();
        if (answer.status === 402 || /budget_(exceeded|in_flight)/.test(text)) {
            return;
        }
        const isFragment = takesFragments && answer.status === 400 && JSON.parse(text).error.partial_response !== undefined;
        if (!isFragment && (!answer.ok || text.includes('"error":'))) {
            throw new Error(`turn ${n}: ${answer.status} ${text}`);
        }
        if (text.includes(DONE)) {
            messages = shape.opening(`${TASK} ${name} ${n}`);
        } else {
            messages.push(...shape.turn(stepOf(n), shape.tool(n), results[n] ?? resultOf(n)));
            shape.shorten?.(messages);
        }
    }
}
