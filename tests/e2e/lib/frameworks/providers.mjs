// SPDX-License-Identifier: Apache-2.0
// The providers that the mock plays, one in each row. Every preset must have a row.
import { chat } from './apis/chat.mjs';
import { Rejection, invalid } from './apis/common.mjs';
import { gemini } from './apis/gemini.mjs';
import { messages } from './apis/messages.mjs';
import { responses } from './apis/responses.mjs';
import { callsIn, reasonsIn, usageWithFinish, withFields, withTurn } from './quirks.mjs';

/**
 * @typedef {import('./apis/common.mjs').Request & {api: import('./apis/common.mjs').Api}} Request
 *
 * @typedef {object} Quirk A way in which a provider differs from the plain API.
 * @property {string} source Where the behaviour is documented or recorded.
 * @property {(request: Request) => Rejection | false} [rejects]
 * @property {(part: any, request: Request) => void} [alters] Changes a non-streaming response, or each event, in place.
 * @property {(stream: any[], whole: any) => any[]} [restreams] Returns the stream with other events.
 *
 * @typedef {object} Provider
 * @property {string} name The preset of `holdfastctl provider add`.
 * @property {string} [label] The provider's name, if it is not the preset's.
 * @property {string} path The path of its base URL.
 * @property {string[]} models No two rows may share a name. The cells of the presets use the first one.
 * @property {boolean} [isPriced] The built-in catalogue has their prices. Otherwise the test sets one.
 * @property {string} [outputPrice] That price of a million output tokens, in dollars.
 * @property {string[]} [settings] They replace what the edge would infer from the provider's real host.
 * @property {import('./apis/common.mjs').Api[]} apis
 * @property {{from: number, billsWrites?: boolean}} [cache] It caches prompts of at least `from` tokens without being asked.
 * @property {boolean} [keepsReasoning] The reasoning before the last question is billed as input too.
 * @property {Quirk[]} quirks
 */

const lacksSignature = ({ parts }) => parts.some((part) => part.functionCall) && !parts.some((part) => part.thoughtSignature);

const lacksReasoning = (message) => message.tool_calls && !message.reasoning_content;
const hasReasoning = (message) => 'reasoning_content' in message;
const isMistralId = (id) => /^[a-zA-Z0-9]{9}$/.test(id);

const ofGoogle = (message) => new Rejection(400, [{ error: { code: 400, message, status: 'INVALID_ARGUMENT' } }]);
const ofCerebras = (path) => new Rejection(400, {
    message: `${path}: property '${path}' is unsupported`, type: 'invalid_request_error', param: 'validation_error', code: 'wrong_api_format',
});

function extraInputs(paths) {
    const detail = paths.map((path) => ({ type: 'extra_forbidden', loc: ['body', path].flat(), msg: 'Extra inputs are not permitted' }));
    return new Rejection(422, { object: 'error', message: { detail }, type: 'invalid_request_error', param: null, code: null });
}

/** @type {Quirk[]} */
const OF_MISTRAL = [{
    source: 'https://github.com/Gitlawb/openclaude/issues/739, https://github.com/danny-avila/LibreChat/issues/1540, https://github.com/cline/cline/issues/582',
    rejects: withFields(['store', 'user', 'max_completion_tokens', 'stream_options'], extraInputs),
}, {
    source: 'https://github.com/charmbracelet/crush/issues/1590',
    rejects: withTurn(hasReasoning, (position) => extraInputs([['messages', position, 'assistant', 'reasoning_content']])),
}, {
    // The mock's own IDs are longer, like those of a conversation that began at another provider.
    source: 'https://github.com/nearai/ironclaw/issues/1241',
    rejects: withTurn((message) => message.tool_calls?.some(({ id }) => !isMistralId(id)), (_, { tool_calls: [{ id }] }) =>
        new Rejection(400, { object: 'error', message: `Tool call id was ${id} but must be a-z, A-Z, 0-9, with a length of 9.` })),
}, {
    source: 'recorded pair 3138', restreams: usageWithFinish,
}, {
    source: 'recorded pair 12067',
    alters(part) {
        if (part.object === 'chat.completion.chunk') {
            callsIn(part).forEach((call) => delete call.type);
        }
    },
}];

/** The edge trusts these vendors to stop at a close, but they have no kind, so it knows them only at their real hosts. */
const STOPS = ['bills_all=false'];

/** @type {Provider[]} */
export const PROVIDERS = [
    {
        name: 'openai', path: '/v1', models: ['gpt-6.3-astra'], isPriced: true, apis: [chat, responses], cache: { from: 1024, billsWrites: true },
        quirks: [{
            source: "max_tokens in ChatCompletionCreateParams of OpenAI's SDK",
            rejects: ({ body }) => 'max_tokens' in body
                && invalid(400, "Unsupported parameter: 'max_tokens' is not supported with this model.", 'max_tokens', 'unsupported_parameter'),
        }, {
            source: 'recorded pairs 1165 and 1167',
            alters(part) {
                const response = part.response ?? part;
                if (response.object) {
                    response.service_tier = 'default';
                }
            },
        }],
    },
    {
        // At 128,000 tokens, one answer of Opus fits a budget of $5, and one of Fable does not.
        name: 'anthropic', path: '/v1', models: ['claude-opus-5-6', 'claude-fable-5-2'], isPriced: true, apis: [messages], keepsReasoning: true,
        quirks: [],
    },
    {
        name: 'gemini', path: '/v1beta/openai', models: ['gemini-3.1-pro-preview'], isPriced: true, apis: [gemini, chat], cache: { from: 4096 },
        quirks: [{
            source: 'https://ai.google.dev/gemini-api/docs/thought-signatures',
            rejects: ({ api, body }) => api === gemini && body.contents.some(lacksSignature)
                && new Rejection(400, { error: { code: 400, message: 'Function call is missing a thought_signature.', status: 'INVALID_ARGUMENT' } }),
        }, {
            source: 'https://ai.google.dev/gemini-api/docs/thought-signatures',
            rejects: withTurn(({ tool_calls: calls }) => calls && !calls[0].extra_content?.google?.thought_signature,
                () => ofGoogle('Function call is missing a thought_signature in functionCall parts.')),
            alters(part) {
                for (const call of callsIn(part).filter(({ id }) => id)) {
                    call.extra_content = { google: { thought_signature: 'c2lnbmF0dXJl' } };
                }
            },
        }, {
            source: 'https://github.com/liliMozi/openhanako/issues/394',
            rejects: withFields(['store'], ([name]) => ofGoogle(`Invalid JSON payload received. Unknown name "${name}": Cannot find field.`)),
        }, {
            source: 'https://github.com/open-webui/computer/issues/224',
            alters: (part) => callsIn(part).forEach((call) => delete call.index),
        }, {
            source: 'https://github.com/googleapis/python-genai/issues/2868',
            alters(part) {
                const choice = part.choices?.[0];
                if (choice?.delta && choice.finish_reason === 'tool_calls') {
                    choice.finish_reason = 'stop';
                }
            },
        }],
    },
    { name: 'azure', path: '/openai/v1', models: ['my-deployment'], apis: [chat, responses], quirks: [] },
    { name: 'bedrock', path: '/openai/v1', models: ['openai.gpt-oss-120b-1:0'], apis: [chat, responses], quirks: [] },
    {
        name: 'deepseek', path: '/v1', models: ['deepseek-v4-pro'], isPriced: true, apis: [chat, responses],
        quirks: [{
            source: 'https://github.com/MoonshotAI/kimi-cli/issues/2141',
            rejects: withTurn(lacksReasoning, () => invalid(400, 'The `reasoning_content` in the thinking mode must be passed back to the API.')),
        }, {
            source: 'recorded pairs 2545 and 11781', alters: reasonsIn('reasoning_content'), restreams: usageWithFinish,
        }],
    },
    { name: 'mistral', path: '/v1', models: ['mistral-medium-latest'], apis: [chat], quirks: OF_MISTRAL },
    { name: 'xai', path: '/v1', models: ['grok-4.7'], isPriced: true, apis: [chat, responses], quirks: [] },
    {
        name: 'dashscope', path: '/compatible-mode/v1', models: ['qwen-plus'], apis: [chat, responses],
        quirks: [{ source: 'recorded pair 11515', alters: reasonsIn('reasoning_content') }],
    },
    {
        name: 'groq', path: '/openai/v1', models: ['openai/gpt-oss-20b'], apis: [chat, responses],
        quirks: [{
            source: 'https://github.com/janhq/jan/issues/8136',
            rejects: withTurn(hasReasoning, (position) => invalid(400,
                `'messages.${position}' : for 'role:assistant' the following must be satisfied[('messages.${position}' : property 'reasoning_content' is unsupported)]`)),
        }, {
            source: 'recorded pairs 665 and 681', alters: reasonsIn('reasoning'), restreams: usageWithFinish,
        }],
    },
    {
        name: 'openrouter', path: '/api/v1', models: ['z-ai/glm-4.6'], apis: [chat, messages, responses],
        quirks: [{ source: 'recorded pairs 1361 and 3790', alters: reasonsIn('reasoning'), restreams: usageWithFinish }],
    },
    {
        name: 'together', path: '/v1', models: ['openai/gpt-oss-120b'], settings: STOPS, apis: [chat],
        quirks: [{ source: 'recorded pair 12476', alters: reasonsIn('reasoning') }],
    },
    {
        name: 'fireworks', path: '/inference/v1', models: ['accounts/fireworks/models/gpt-oss-120b'], settings: STOPS, apis: [chat],
        quirks: [{
            source: 'https://github.com/Portkey-AI/gateway/pull/1727',
            alters(part) {
                if (part.choices?.length === 0) {
                    delete part.choices;
                }
            },
        }],
    },
    {
        name: 'moonshot', path: '/v1', models: ['kimi-k2.6'], apis: [chat],
        quirks: [{
            source: 'https://github.com/continuedev/continue/issues/11600',
            rejects: withTurn(lacksReasoning, (position) =>
                invalid(400, `thinking is enabled but reasoning_content is missing in assistant tool call message at index ${position}`)),
            alters: reasonsIn('reasoning_content'),
        }, {
            source: 'https://github.com/northes/go-moonshot/issues/17',
            restreams: usageWithFinish,
            alters(part) {
                if (part.usage && part.choices[0].delta) {
                    part.choices[0].usage = part.usage;
                    delete part.usage;
                }
            },
        }],
    },
    {
        name: 'cerebras', path: '/v1', models: ['gpt-oss-120b'], apis: [chat],
        quirks: [{
            source: 'https://github.com/huggingface/huggingface.js/pull/2268',
            rejects: withFields(['store'], ([name]) => ofCerebras(name)),
        }, {
            source: 'https://github.com/anomalyco/opencode/issues/33413',
            rejects: withTurn(hasReasoning, (position) => ofCerebras(`messages.${position}.assistant.reasoning_content`)),
        }, {
            source: 'recorded pairs 11737 and 11757', alters: reasonsIn('reasoning'), restreams: usageWithFinish,
        }],
    },
    { name: 'deepinfra', path: '/v1/openai', models: ['Qwen/Qwen3-32B'], settings: STOPS, apis: [chat], quirks: [] },
    { name: 'perplexity', path: '/v1', models: ['openai/gpt-5.5'], apis: [responses], quirks: [] },
    {
        name: 'cohere', path: '/compatibility/v1', models: ['command-a-03-2025'], settings: STOPS, apis: [chat],
        quirks: [{
            source: 'https://docs.cohere.com/docs/compatibility-api#unsupported-parameters, https://github.com/davidmigloz/ai_clients_dart/issues/26',
            rejects: withFields(['store'], ([name]) => new Rejection(422, { id: 'e1', message: `unprocessable entity: ${name} is not supported` })),
        }],
    },
    { name: 'codestral', path: '/v1', models: ['codestral-latest'], settings: ['kind=mistral'], apis: [chat], quirks: OF_MISTRAL },
    { name: 'ollama', path: '/v1', models: ['qwen3:8b'], apis: [chat, messages, responses], quirks: [] },
    { name: 'vllm', path: '/v1', models: ['Qwen/Qwen3-8B'], apis: [chat, messages, responses], quirks: [] },
    { name: 'llamacpp', path: '/v1', models: ['qwen3-8b.gguf'], apis: [chat, messages, responses], quirks: [] },
    {
        name: 'other', path: '/v1', models: ['open-7b'], apis: [chat],
        quirks: [{
            source: "recorded pair 11982, of Hugging Face's router",
            alters(part) {
                for (const call of callsIn(part).filter((each) => 'index' in each)) {
                    call.index = -1;
                }
            },
        }],
    },
];
