// SPDX-License-Identifier: Apache-2.0
// What each cloud documents: which model is on which path, which versions it takes, and its errors.
// A rule returns the cloud's refusal as [status, body], or nothing if the cloud serves the call.
import { EventStreamCodec } from '@smithy/core/event-streams';

/** @typedef {{url: URL, headers: Record<string, any>, body: Record<string, any>}} Call */
/** @typedef {[number, unknown] | undefined} Refusal */

/** Bedrock has these Claudes only at InvokeModel. */
export const OLDER = [
    'claude-3-haiku-20240307-v1:0', 'claude-3-5-haiku-20241022-v1:0', 'claude-3-5-sonnet-20241022-v2:0', 'claude-3-7-sonnet-20250219-v1:0',
    'claude-sonnet-4-20250514-v1:0', 'claude-opus-4-20250514-v1:0', 'claude-opus-4-1-20250805-v1:0', 'claude-sonnet-4-5-20250929-v1:0',
    'claude-haiku-4-5-20251001-v1:0', 'claude-opus-4-5-20251101-v1:0', 'claude-opus-4-6-v1', 'claude-sonnet-4-6',
];
/** These are at the Messages API. The last two do not exist yet. */
export const NEWER = ['claude-haiku-4-5', 'claude-opus-4-7', 'claude-sonnet-5', 'claude-fable-5-1', 'claude-opus-4-10', 'claude-ballad-7'];

const FIELDS = ['max_tokens', 'messages', 'metadata', 'output_config', 'stop_sequences', 'system', 'temperature', 'thinking', 'tool_choice', 'tools', 'top_k', 'top_p'];
/** The betas that every cloud has, and the field that each allows. */
const BETAS = { 'context-1m-2025-08-07': '', 'effort-2025-11-24': '', 'context-management-2025-06-27': 'context_management' };
const NEWER_BETAS = { ...BETAS, 'dangerous-tool-use-2026-09-03': 'safeguards' };
/** @type {Refusal} */
const NO_SUCH_PATH = [200, { Output: { __type: 'com.amazon.coral.service#UnknownOperationException' }, Version: '1.0' }];

/** @type {(status: number, message: string) => Refusal} */
const ofAnthropic = (status, message) => [status, { type: 'error', error: { type: status === 404 ? 'not_found_error' : 'invalid_request_error', message } }];
/** @param {string} model */
const claudeOf = (model) => /^(?:(?:us|eu|apac|global)\.)?anthropic\.(.*)/.exec(model)?.[1] ?? '';

/**
 * Returns what Claude says against the fields of a body.
 * @param {Record<string, any>} body
 * @param {string[]} allowed
 */
function faultOfFields(body, allowed) {
    const extra = Object.keys(body).find((name) => ![...FIELDS, ...allowed].includes(name));
    return extra && `${extra}: Extra inputs are not permitted`;
}

/**
 * @param {Call} call
 * @param {Record<string, string>} known
 * @param {string[]} allowed
 * @returns {Refusal}
 */
function byHeader({ headers, body }, known, allowed) {
    /** @type {string[]} */
    const betas = headers['anthropic-beta']?.split(/, */) ?? [];
    const unknown = betas.filter((beta) => !(beta in known)).map((beta) => `\`${beta}\``);
    const fault = unknown.length > 0 ? `Unexpected value(s) ${unknown.join(', ')} for the \`anthropic-beta\` header.`
        : faultOfFields(body, [...allowed, ...betas.map((beta) => known[beta])]);
    return fault ? ofAnthropic(400, fault) : undefined;
}

/** @type {(call: Call, exists: boolean) => Refusal} */
function messages(call, exists) {
    if (!['2023-06-01', '2026-10-21'].includes(call.headers['anthropic-version'])) {
        return ofAnthropic(400, 'anthropic-version: header is required');
    }
    return exists ? byHeader(call, NEWER_BETAS, ['model', 'stream']) : ofAnthropic(404, `The model '${call.body.model}' does not exist`);
}

/** @type {(call: Call, model: string) => Refusal} */
function invokeModel({ headers, body }, model) {
    /** @type {Record<string, string>} */
    const known = BETAS;
    /** @type {string[]} */
    const betas = body.anthropic_beta ?? [];
    if (!headers.authorization) {
        return [403, { message: 'Authorization header is missing' }];
    }
    const message = [
        !model.startsWith('arn:') && !OLDER.includes(claudeOf(model)) && 'The provided model identifier is invalid.',
        !['application/json', '*/*', undefined].includes(headers.accept) && 'The provided Accept Type is invalid or not supported for this model.',
        body.anthropic_version !== 'bedrock-2023-05-31' && `Invalid API version: ${body.anthropic_version}`,
        betas.some((beta) => !(beta in known)) && 'invalid beta flag',
        faultOfFields(body, ['anthropic_version', 'anthropic_beta', ...betas.map((beta) => known[beta])]),
        !body.max_tokens && 'max_tokens: Field required',
    ].find(Boolean);
    return message ? [400, { message }] : undefined;
}

/** @type {(call: Call) => Refusal} */
const openAiAtBedrock = ({ body }) => (/^(openai|moonshotai)\./.test(body.model) ? undefined : [404, { error: { code: 'model_not_found', message: 'The model does not exist.' } }]);

/** @satisfies {Record<string, (call: Call) => Refusal>} */
export const CLOUDS = {
    'bedrock-runtime'(call) {
        const path = call.url.pathname;
        const model = /^\/model\/([^/]+)\/invoke(-with-response-stream)?$/.exec(path)?.[1];
        if (model) {
            return invokeModel(call, decodeURIComponent(model));
        }
        if (path === '/anthropic/v1/messages') {
            return messages(call, NEWER.includes(claudeOf(call.body.model)));
        }
        return /^\/openai\/v1\/(chat\/completions|responses)/.test(path) ? openAiAtBedrock(call) : NO_SUCH_PATH;
    },

    'bedrock-mantle'(call) {
        const path = call.url.pathname;
        if (/^\/anthropic\/v1\/messages(\/count_tokens)?$/.test(path)) {
            return messages(call, NEWER.includes(claudeOf(call.body.model)));
        }
        return /^(\/openai)?\/v1\/(chat\/completions|responses)/.test(path) ? openAiAtBedrock(call) : [404, {}];
    },

    vertex(call) {
        const { url, headers, body } = call;
        const path = /^\/v1\/projects\/[^/]+\/locations\/[^/]+(\/.*)/.exec(url.pathname)?.[1] ?? '';
        const claude = /^\/publishers\/anthropic\/models\/(claude-.+|count-tokens):(rawPredict|streamRawPredict)$/.exec(path)?.[1];
        if (!headers.authorization?.startsWith('Bearer ')) {
            return [401, { error: { code: 401, status: 'UNAUTHENTICATED', message: 'Request is missing required authentication credential.' } }];
        }
        if (claude && !['vertex-2023-10-16', '2026-10-21'].includes(body.anthropic_version)) {
            return ofAnthropic(400, `anthropic_version: invalid version ${body.anthropic_version}`);
        }
        if (claude) {
            return byHeader(call, BETAS, ['anthropic_version', 'stream', claude === 'count-tokens' ? 'model' : '']);
        }
        const served = path === '/endpoints/openapi/chat/completions' ? /^google\/gemini-|^[\w-]+\/.*-maas$/.test(body.model) : path.startsWith('/publishers/google/models/gemini-');
        return served ? undefined : [404, { error: { code: 404, status: 'NOT_FOUND', message: 'Publisher Model was not found.' } }];
    },

    azure(call) {
        const { url, headers, body } = call;
        const forClaude = url.pathname.startsWith('/anthropic/v1/messages');
        if (!headers[forClaude ? 'x-api-key' : 'api-key'] && !headers.authorization) {
            return [401, { error: { code: '401', message: 'Access denied due to missing subscription key.' } }];
        }
        if (forClaude) {
            return messages(call, true);
        }
        const inPath = url.searchParams.has('api-version') ? /^\/openai\/deployments\/([^/]+)\//.exec(url.pathname)?.[1] : undefined;
        const deployment = url.pathname.startsWith('/openai/v1/') ? body.model : inPath;
        return deployment === 'my-deployment' ? undefined : [404, { error: { code: deployment ? 'DeploymentNotFound' : '404', message: 'Resource not found' } }];
    },
};

// ---- Bedrock's streams, written by AWS's own encoder ----

const codec = new EventStreamCodec((bytes) => Buffer.from(bytes).toString(), (text) => Buffer.from(text));

/**
 * @param {Record<string, string>} headers
 * @param {unknown} payload
 */
export const frame = (headers, payload) => Buffer.from(codec.encode({
    headers: {
        ':date': { type: 'timestamp', value: new Date(0) },
        ...Object.fromEntries(Object.entries({ ':content-type': 'application/json', ...headers }).map(([name, value]) => [name, { type: 'string', value }])),
    },
    body: Buffer.from(JSON.stringify(payload)),
}));

/** @param {string} json an event of Anthropic's API. Bedrock pads it with `p`. */
export const chunk = (json) => frame({ ':message-type': 'event', ':event-type': 'chunk' }, { bytes: Buffer.from(json).toString('base64'), p: 'abcdef' });

/** @type {(type: string, message: string) => Buffer} */
export const exception = (type, message) => frame({ ':message-type': 'exception', ':exception-type': type }, { message });

/** @param {string} events server-sent events */
export const asFrames = (events) => Buffer.concat([...events.matchAll(/^data: (.*)/gm)].map(([, json]) => chunk(json)));
