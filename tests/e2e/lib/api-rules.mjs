// SPDX-License-Identifier: Apache-2.0
// What the real APIs refuse in a request, for scripted providers. Each rule has its source. "Types"
// are the request types of the API's official SDK, in node_modules.

const list = (value) => (Array.isArray(value) ? value : []);
const typed = (items, ...types) => list(items).filter((item) => types.includes(item.type));
const hasOthers = (object, names) => Object.keys(object).some((name) => !names.split(' ').includes(name));
const differ = (a, b) => JSON.stringify(a.toSorted()) !== JSON.stringify(b.toSorted());
const objectsIn = (value) => (typeof value === 'object' && value !== null ? [value, ...Object.values(value).flatMap(objectsIn)] : []);
const blocksOf = ({ messages }) => messages.flatMap(({ content }) => list(content));

/** The providers sign their reasoning with these, and refuse anything else. */
export const SEALS = { messages: (n) => `ErUBCkYI${n}Zm9v==`, responses: (n) => `gAAAAAB${n}x-_Zm9v==` };
const isSealOf = (api, seal) => seal === SEALS[api](/\d+/.exec(seal)?.[0]);

function chatResultsDiffer({ messages }) {
    return messages.some((message, i) => {
        const end = messages.findIndex(({ role }, k) => k > i && role !== 'tool');
        const results = messages.slice(i + 1, end < 0 ? undefined : end).map((result) => result.tool_call_id);
        return message.role !== 'tool' && differ(list(message.tool_calls).map(({ id }) => id), results);
    });
}

function messageResultsDiffer({ messages }) {
    return messages.some((message, i) => differ(typed(message.content, 'tool_use').map(({ id }) => id),
        typed(messages[i + 1]?.content, 'tool_result').map((result) => result.tool_use_id)));
}

const callIds = (input, ...types) => typed(input, ...types).map((item) => item.call_id);
const partTypes = (input, byModel) => list(input).filter(({ role }) => role && (role === 'assistant') === byModel)
    .flatMap(({ content }) => list(content).map(({ type }) => type));

/** For each API: [the error, its source, whether a body breaks the rule]. */
const RULES = {
    chat: [
        ['Unrecognized request argument supplied', 'Types: ChatCompletionCreateParams', (body) => hasOthers(body,
            'model messages max_tokens max_completion_tokens stream stream_options tools tool_choice parallel_tool_calls response_format '
            + 'reasoning_effort verbosity temperature top_p stop user service_tier prompt_cache_key')],
        ["Missing required parameter: 'tools[0].function'.", 'github.com/Wei-Shaw/sub2api/pull/5861',
            ({ tools }) => list(tools).some((tool) => !tool[tool.type]?.name)],
        ["An assistant message with 'tool_calls' must be followed by tool messages responding to each 'tool_call_id'.",
            'Types: ChatCompletionToolMessageParam', chatResultsDiffer],
        ['Invalid file data: expected a base64-encoded data URL with an application/pdf MIME type.', 'developers.openai.com/api/docs/guides/file-inputs',
            (body) => typed(blocksOf(body), 'file').some(({ file }) => !file.file_data?.startsWith('data:application/pdf;base64,'))],
        ["Function tools with reasoning_effort are not supported for gpt-6-astra in /v1/chat/completions. To use function tools, use /v1/responses or set reasoning_effort to 'none'.",
            'github.com/onyx-dot-app/onyx/issues/15008', ({ model, tools }) => model === 'gpt-6-astra' && list(tools).length > 0],
    ],
    messages: [
        ['Extra inputs are not permitted', 'Types: MessageCreateParams', (body) => hasOthers(body,
            'model messages system max_tokens stream tools tool_choice thinking output_config metadata temperature top_p top_k stop_sequences service_tier cache_control')],
        ['max_tokens: Field required', 'Types: MessageCreateParams', (body) => !body.max_tokens],
        ['`tool_use` ids were found without `tool_result` blocks immediately after', 'Types: ToolResultBlockParam', messageResultsDiffer],
        ['Invalid `signature` in `thinking` block', 'Types: ThinkingBlockParam',
            (body) => typed(blocksOf(body), 'thinking').some(({ thinking, signature }) => thinking !== 'Let me see.' || !isSealOf('messages', signature))],
        ['text content blocks must be non-empty', 'Types: TextBlockParam', (body) => typed(blocksOf(body), 'text').some(({ text }) => !text)],
        ["media_type: Input should be 'image/jpeg', 'image/png', 'image/gif' or 'image/webp'", 'Types: Base64ImageSource',
            (body) => typed(blocksOf(body), 'image').some(({ source }) => source.data && !/^image\/(jpeg|png|gif|webp)$/.test(source.media_type))],
        ['A maximum of 4 blocks with cache_control may be provided.', 'github.com/tghamm/Anthropic.SDK/issues/50',
            (body) => objectsIn(body).filter((object) => object.cache_control).length > 4],
        ['input_schema does not support oneOf, allOf, or anyOf at the top level', 'github.com/anthropics/claude-code/issues/5319',
            ({ tools }) => list(tools).some(({ input_schema: schema }) => schema.type !== 'object' || schema.oneOf || schema.allOf || schema.anyOf)],
        ["For 'object' type, 'additionalProperties' must be explicitly set to false", 'github.com/veryfront/veryfront-code/pull/3921',
            (body) => typed(objectsIn(body.output_config?.format?.schema), 'object').some((object) => object.additionalProperties !== false)],
    ],
    responses: [
        ['Unknown parameter', 'Types: ResponseCreateParams', (body) => hasOthers(body,
            'model input instructions max_output_tokens stream store include tools tool_choice parallel_tool_calls reasoning text temperature top_p '
            + 'user safety_identifier service_tier prompt_cache_key')],
        ["Invalid 'max_output_tokens': integer below minimum value.", 'github.com/vectorize-io/hindsight/issues/58', (body) => body.max_output_tokens < 16],
        ["Missing required parameter: 'tools[0].name'.", 'Types: FunctionTool', ({ tools }) => list(tools).some(({ name }) => !name)],
        ["Missing required parameter: 'text.format.name'.", 'Types: ResponseFormatTextJSONSchemaConfig',
            ({ text }) => text?.format?.type === 'json_schema' && !(text.format.name && text.format.schema)],
        ["Invalid 'input.call_id': string too long.", 'github.com/decolua/9router/issues/393', ({ input }) => list(input).some((item) => item.call_id?.length > 64)],
        ['No tool output found for function call', 'Types: ResponseInputItem.FunctionCallOutput', ({ input }) => ['function_call', 'custom_tool_call']
            .some((type) => differ(callIds(input, type), callIds(input, `${type}_output`)))],
        ["Invalid value. Supported values are: 'input_text', 'input_image', and 'input_file'.", 'Types: ResponseInputContent, ResponseOutputMessage',
            ({ input }) => partTypes(input, false).some((type) => !/^input_(text|image|file)$/.test(type)) || partTypes(input, true).some((type) => type !== 'output_text')],
        ["Missing required parameter: 'input.summary', or 'input.id'.", 'github.com/microsoft/agent-framework-go/pull/784',
            ({ input }) => typed(input, 'reasoning').some(({ id, summary }) => !id || !summary)],
        ['Mutually exclusive parameters', 'github.com/0xPlaygrounds/rig/pull/2166',
            ({ input }) => typed(objectsIn(input), 'input_file').some((file) => file.file_url && file.filename)],
        ['The encrypted content could not be verified.', 'Types: ResponseReasoningItem',
            ({ input }) => typed(input, 'reasoning').some((item) => !isSealOf('responses', item.encrypted_content))],
    ],
};

/** Returns the reply of scripted-apis.mjs that refuses the request, if it breaks a rule. */
export function refusalOf({ api, body }) {
    const broken = RULES[api].find(([, , breaks]) => breaks(body));
    return broken && { error: { status: 400, type: 'invalid_request_error', message: broken[0] } };
}
