// SPDX-License-Identifier: Apache-2.0
// Reads the recorded calls of real providers, which are part of the shared data. A pair is a request with its answer.
// HOLDFAST_PAIRS takes a sample: `1/20` is each twentieth conversation, and `505,1299` those with these pairs.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { shared } from '../../../samples/sets.mjs';

const PAIRS = 'recorded/pairs.jsonl.xz';
const PRICES = 'recorded/prices.jsonl';
const MAP = 'prices/litellm_model_prices_2026-08-01.json';
const PAIRS_BYTES_MAX = 1 << 28;

/** LiteLLM's price map of the month in which the newest pairs were recorded. */
export const PRICE_MAP = shared.path(MAP);

/** For a test's `skip` option: false, or why there is nothing to replay. */
export const skipWithoutPairs = shared.skipWithout(PAIRS) || shared.skipWithout(PRICES) || shared.skipWithout(MAP);

/** Whether readPairs leaves some out. */
export const isSample = Boolean(process.env.HOLDFAST_PAIRS);

const linesOf = (text) => text.trimEnd().split('\n').map((line) => JSON.parse(line));

function unpack(file) {
    const { status, stdout, stderr, error } = spawnSync('xz', ['-dc', file], { encoding: 'utf8', maxBuffer: PAIRS_BYTES_MAX });
    if (status !== 0) {
        throw new Error(`xz cannot unpack ${file}: ${error?.message ?? stderr}`);
    }
    return stdout;
}

/** Gemini's own paths are the edge's, too. All others begin with /v1 there. */
function pathAtEdge({ path, query }) {
    const own = path.includes('/models/') ? path : path.replace(/^(\/api|\/openai|\/v1beta\/openai)?(\/v1)?\//, '/v1/');
    return query ? `${own}?${query}` : own;
}

/** The APIs that the edge translates. */
const API_OF_PATH = { '/v1/chat/completions': 'chat', '/v1/messages': 'messages', '/v1/responses': 'responses' };

const nanosOf = (dollars) => (typeof dollars === 'number' ? Math.round(dollars * 1e9) : null);

function pairOf(line, price) {
    const { id, provider, beta, request, status, type, answer } = line;
    return {
        id, provider, beta, request, status, type, answer,
        conversation: `${line.source}:${line.file}`,
        path: pathAtEdge(line),
        api: API_OF_PATH[pathAtEdge(line).split('?')[0]],
        model: /\/models\/([^:]*):/.exec(line.path)?.[1] ?? JSON.parse(request).model,
        isStream: type.startsWith('text/event-stream'),
        reportedNanos: nanosOf(price?.bill),
        pricedNanos: nanosOf(price?.dollars),
    };
}

/** A later turn needs the earlier ones, so a sample has whole conversations. */
function sampleOf(pairs, wish) {
    const every = /^1\/([1-9]\d*)$/.exec(wish)?.[1];
    const ids = wish.split(',');
    const chosen = new Set(every
        ? [...new Set(pairs.map((pair) => pair.conversation))].filter((_, i) => i % Number(every) === 0)
        : pairs.filter((pair) => ids.includes(String(pair.id))).map((pair) => pair.conversation));
    if (chosen.size === 0) {
        throw new Error(`HOLDFAST_PAIRS=${wish} names no pair: expected ids as 505,1299, or a share as 1/20`);
    }
    return pairs.filter((pair) => chosen.has(pair.conversation));
}

/**
 * The pairs, with each conversation in its order. `request` and `answer` are texts. `reportedNanos` is the cost that
 * the provider has reported, and `pricedNanos` the price by genai-prices. Either may be null.
 */
export function readPairs() {
    const prices = new Map(linesOf(readFileSync(shared.path(PRICES), 'utf8')).map((price) => [price.id, price]));
    // The few answers without a row of prices are from other servers that speak a provider's API.
    const lines = linesOf(unpack(shared.path(PAIRS))).filter((line) => line.status !== 200 || prices.has(line.id));
    const pairs = lines.map((line) => pairOf(line, prices.get(line.id)));
    return isSample ? sampleOf(pairs, process.env.HOLDFAST_PAIRS) : pairs;
}

/** The JSON values of a recorded answer: its body, or the events of its stream. */
export function valuesOf({ answer, isStream }) {
    const texts = isStream ? [...answer.matchAll(/^data: ?(.*)$/gm)].map((match) => match[1]) : [answer];
    return texts.filter((text) => text.trimStart().startsWith('{')).map((text) => JSON.parse(text));
}
