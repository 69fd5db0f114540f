// SPDX-License-Identifier: Apache-2.0
// Reads the recorded calls of real providers, which are part of the shared data. A pair is a request with its answer.
// HOLDFAST_PAIRS takes a sample: `1/20` is each twentieth conversation, and `505,1299` those with these pairs.
// Without it, the first set is whole, and the second one is a sample. `1/1` gives all.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { shared } from '../../../samples/sets.mjs';
import { asClientCall, cloudPriceOf } from './clouds.mjs';

export const FIRST_SET = { pairs: 'recorded/pairs.jsonl.xz', prices: 'recorded/prices.jsonl', share: '1/1' };
export const SECOND_SET = { pairs: 'recorded-2/pairs.jsonl.xz', prices: 'recorded-2/prices.jsonl', clouds: 'recorded-2/clouds.jsonl.xz', share: '1/5' };

const LIST = 'prices/openrouter_models_2026-08.json';
const MAP = 'prices/litellm_model_prices_2026-08-01.json';
const PAIRS_BYTES_MAX = 1 << 28;

/** LiteLLM's price map of the month in which the newest pairs were recorded. */
export const PRICE_MAP = shared.path(MAP);
/** OpenRouter's own list of that month. */
export const OPENROUTER_LIST = shared.path(LIST);

/** For a test's `skip` option: false, or why there is nothing to replay. */
export function skipWithout({ pairs, prices, clouds = pairs }) {
    return [pairs, prices, clouds, MAP, LIST].map(shared.skipWithout).find(Boolean) ?? false;
}

/** Whether HOLDFAST_PAIRS chooses the pairs. */
export const isChosen = Boolean(process.env.HOLDFAST_PAIRS);

const wishFor = (set) => process.env.HOLDFAST_PAIRS || set.share;

/** Whether readPairs leaves some out. */
export const isSample = (set) => wishFor(set) !== '1/1';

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
    const own = path.includes('/models/') ? path : path.replace(/^(\/api|\/compatible-mode|\/openai|\/v1beta\/openai)?(\/v1)?\//, '/v1/');
    return query ? `${own}?${query}` : own;
}

/** The APIs that the edge translates. */
const API_OF_PATH = { '/v1/chat/completions': 'chat', '/v1/messages': 'messages', '/v1/responses': 'responses' };

const nanosOf = (dollars) => (typeof dollars === 'number' ? Math.round(dollars * 1e9) : null);

function pairOf(line, price) {
    const { id, provider, beta, request, status, type, answer, wire, cloudPath } = line;
    return {
        id, provider, beta, request, status, type, answer, wire, cloudPath,
        conversation: `${line.source}:${line.file}`,
        path: pathAtEdge(line),
        api: API_OF_PATH[pathAtEdge(line).split('?')[0]],
        model: /\/models\/([^:]*):/.exec(line.path)?.[1] ?? JSON.parse(request).model,
        isStream: type.startsWith('text/event-stream'),
        reportedNanos: nanosOf(price?.bill),
        pricedNanos: nanosOf(price?.dollars),
    };
}

function cloudPairOf(line) {
    const pair = pairOf(asClientCall(line));
    return pair.status === 200 ? { ...pair, pricedNanos: nanosOf(cloudPriceOf(pair, usageOf(pair))) } : pair;
}

/** A later turn needs the earlier ones, so a sample has whole conversations. */
function sampleOf(pairs, wish) {
    const every = /^1\/([1-9]\d*)$/.exec(wish)?.[1];
    const ids = wish.split(',');
    const chosen = new Set(every
        ? [...new Set(pairs.map((pair) => pair.conversation))].filter((_, i) => i % Number(every) === 0)
        : pairs.filter((pair) => ids.includes(String(pair.id))).map((pair) => pair.conversation));
    return pairs.filter((pair) => chosen.has(pair.conversation));
}

/**
 * The pairs, with each conversation in its order. `request` and `answer` are texts. `reportedNanos` is the cost that
 * the provider has reported, and `pricedNanos` the price by genai-prices. Either may be null.
 */
export function readPairs(set) {
    const prices = new Map(linesOf(readFileSync(shared.path(set.prices), 'utf8')).map((price) => [price.id, price]));
    // The few answers without a row of prices are from other servers that speak a provider's API.
    const lines = linesOf(unpack(shared.path(set.pairs))).filter((line) => line.status !== 200 || prices.has(line.id));
    const pairs = lines.map((line) => pairOf(line, prices.get(line.id)));
    const clouds = set.clouds ? linesOf(unpack(shared.path(set.clouds))).map(cloudPairOf) : [];
    return sampleOf([...pairs, ...clouds], wishFor(set));
}

/** The JSON values of a recorded answer: its body, or the events of its stream. */
export function valuesOf({ answer, isStream }) {
    const texts = isStream ? [...answer.matchAll(/^data: ?(.*)$/gm)].map((match) => match[1]) : [answer];
    return texts.filter((text) => /^\s*\[?\{/.test(text)).flatMap((text) => JSON.parse(text));
}

/** The usage that an answer reports, with the last value of each field. */
export function usageOf(pair) {
    return Object.assign({}, ...valuesOf(pair).map((value) => value.usage ?? value.usageMetadata ?? (value.response ?? value.message)?.usage));
}
