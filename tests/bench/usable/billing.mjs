// SPDX-License-Identifier: Apache-2.0
// How a provider counts and bills: as in real life, or as badly as its contract allows.
import { createHash } from 'node:crypto';
import { TOKEN_BYTES } from './conversations.mjs';

const FILE_TOKENS = { 'application/pdf': 7000, 'image/png': 1366 }; // Three pages; 1280 x 800 pixels.
const UNREAD = new Set(['cache_control', 'internal_chat_message_metadata_passthrough']);

export const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

/** The parts of a prompt, in the order in which a cache stores them. */
function partsOf(request) {
    const body = request.generateContentRequest ?? request;
    return [body.tools ?? [], body.system ?? body.instructions ?? body.systemInstruction ?? '', ...body.messages ?? body.input ?? body.contents];
}

/** The tokens of a JSON value. weigh(text) gives those of one name or value. */
function tokensOf(value, weigh) {
    if (value === null || typeof value !== 'object') {
        return weigh(String(value));
    }
    if (Array.isArray(value)) {
        return sum(value.map((item) => tokensOf(item, weigh)));
    }
    const fields = Object.entries(value).filter(([name]) => !UNREAD.has(name));
    return FILE_TOKENS[value.media_type] ?? sum(fields.map(([name, item]) => weigh(name) + tokensOf(item, weigh)));
}

/** For JSON.stringify: a cache mark, and the text block that only carries it, do not change a prompt. */
function withoutMarks(name, value) {
    if (name === 'content' && value?.length === 1 && value[0].type === 'text') {
        return value[0].text;
    }
    return UNREAD.has(name) ? undefined : value;
}

/** Anthropic and OpenAI bill these models' uncached input as a write to the cache. */
export const missed = (api, tokens) => (api !== 'gemini' ? { input: 0, written: tokens } : { input: tokens, written: 0 });

/** Four bytes are a token, and the longest prefix that was sent before comes from the cache. */
export function lifelike() {
    const cache = new Set();
    const weigh = (text) => Math.ceil(text.length / TOKEN_BYTES);
    const count = (body) => tokensOf(partsOf(body), weigh);
    function usage({ api, model, body }, output) {
        const hash = createHash('sha1').update(model);
        let cached = 0;
        for (const part of partsOf(body)) {
            const prefix = hash.update(JSON.stringify(part, withoutMarks)).copy().digest('hex');
            if (cache.has(prefix)) {
                cached += tokensOf(part, weigh);
            }
            cache.add(prefix);
        }
        return { ...missed(api, count(body) - cached), cached, output };
    }
    return { count, usage };
}

/** Each byte is a token, the cache always misses, and each answer fills its bound. */
export function worst() {
    const count = (body) => tokensOf(partsOf(body), (text) => Buffer.byteLength(text));
    const usage = ({ api, body }) => ({
        ...missed(api, count(body)), cached: 0, output: body.max_tokens ?? body.max_output_tokens ?? body.generationConfig.maxOutputTokens });
    return { count, usage };
}

/** What a usage costs in dollars. points: from `holdfastctl price show`. */
export function costOf(points, { input, written, cached, output }) {
    const applying = points.filter((p) => p.class === 'standard' && (p.above ?? 0) < input + written + cached).toSorted((a, b) => (b.above ?? 0) - (a.above ?? 0));
    const units = Object.entries({ input, cache_write: written, cache_read: cached, output }).filter(([, tokens]) => tokens > 0);
    const priceOf = (unit) => applying.find((p) => p.unit === unit);
    return sum(units.map(([unit, tokens]) => tokens * (priceOf(unit) ?? priceOf('input')).dollars_per_million)) / 1e6;
}
