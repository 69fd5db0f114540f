// SPDX-License-Identifier: Apache-2.0
// A bill as OpenAI and Anthropic export it. The members are those of the official SDKs' types, and for
// Anthropic's *_report routes those of its API reference.
import { dollars } from './tenant.mjs';

export const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;

/**
 * @typedef {{time: number, model: string, input: number, cached?: number, output: number, cost: number, tier?: string}} Line
 *   time: ms; input: with the cached tokens; cost: nano-dollars
 * @typedef {{since: number, until: number, width?: number, limit?: number}} Range width: of a bucket of usage; limit: of a page
 */

const rfc3339 = (ms) => new Date(ms).toISOString().replace('.000', '');
export const dateOf = (ms) => rfc3339(ms).slice(0, 10);
const cents = (nanos) => dollars(nanos * 100).slice(0, -2);

/** [{start, end, sums}], with a sum for each model and tier. */
function buckets(lines, { since, until }, width) {
    return Array.from({ length: (until - since) / width }, (_, i) => {
        const start = since + i * width;
        const sums = new Map();
        for (const line of lines.filter(({ time }) => time >= start && time < start + width)) {
            const key = `${line.model} ${line.tier}`;
            const sum = sums.get(key) ?? { model: line.model, tier: line.tier, calls: 0, input: 0, cached: 0, output: 0, cost: 0 };
            ['input', 'cached', 'output', 'cost'].forEach((name) => { sum[name] += line[name] ?? 0; });
            sums.set(key, { ...sum, calls: sum.calls + 1 });
        }
        return { start, end: start + width, sums: [...sums.values()] };
    });
}

function pages(items, { limit = 7 }, more = {}) {
    return Array.from({ length: Math.ceil(items.length / limit) }, (_, i) => {
        const last = (i + 1) * limit >= items.length;
        return { ...more, data: items.slice(i * limit, (i + 1) * limit), has_more: !last, next_page: last ? null : `page_${i + 1}` };
    });
}

/** The pages of usage/completions and costs. @param {Line[]} lines @param {Range} range */
export function openaiExports(lines, range) {
    const of = (width, result) => pages(buckets(lines, range, width).map(({ start, end, sums }) =>
        ({ object: 'bucket', start_time: start / 1000, end_time: end / 1000, results: sums.map(result) })), range, { object: 'page' });
    return {
        usage: of(range.width ?? DAY_MS, (sum) => ({
            object: 'organization.usage.completions.result', model: sum.model, service_tier: sum.tier ?? 'default', batch: false,
            input_tokens: sum.input, input_cached_tokens: sum.cached, input_uncached_tokens: sum.input - sum.cached, output_tokens: sum.output,
            input_audio_tokens: 0, output_audio_tokens: 0, num_model_requests: sum.calls, project_id: null, api_key_id: null,
        })),
        cost: of(DAY_MS, (sum) => ({
            object: 'organization.costs.result', amount: { value: Number(dollars(sum.cost)), currency: 'usd' }, line_item: sum.model, project_id: null,
        })),
    };
}

const group = (sum) => ({ model: sum.model, service_tier: sum.tier ?? 'standard', context_window: '0-200k', speed: 'standard', inference_geo: 'global' });
const tokens = (sum) => ({
    uncached_input_tokens: sum.input - sum.cached, cache_read_input_tokens: sum.cached, output_tokens: sum.output,
    cache_creation: { ephemeral_5m_input_tokens: 0, ephemeral_1h_input_tokens: 0 }, server_tool_use: { web_search_requests: 0 },
});
const span = ({ start, end }) => ({ starting_at: rfc3339(start), ending_at: rfc3339(end) });

/** The pages of usage_report/messages and cost_report. */
export function anthropicReports(lines, range) {
    const of = (width, result) => pages(buckets(lines, range, width).map((bucket) => ({ ...span(bucket), results: bucket.sums.map(result) })), range);
    return {
        usage: of(range.width ?? DAY_MS, (sum) => ({ ...group(sum), ...tokens(sum) })),
        cost: of(DAY_MS, (sum) => ({ model: sum.model, cost_type: 'tokens', amount: cents(sum.cost), currency: 'USD' })),
    };
}

/** The pages of analytics/usage and analytics/cost: rows, in no order of time. */
export function anthropicAnalytics(lines, range) {
    const of = (figures) => pages(buckets(lines, range, range.width ?? DAY_MS).toReversed().flatMap((bucket) =>
        bucket.sums.map((sum) => ({ ...span(bucket), group: group(sum), ...figures(sum) }))), range, { data_refreshed_at: rfc3339(range.until) });
    return {
        usage: of((sum) => ({ usage: { ...tokens(sum), requests: sum.calls, total_tokens: sum.input + sum.output } })),
        cost: of((sum) => ({ cost: { amount: cents(sum.cost), list_amount: cents(2 * sum.cost), currency: 'USD', requests: sum.calls } })),
    };
}
