// SPDX-License-Identifier: Apache-2.0
// A cluster whose organisation acme has made calls for 55 days. They are real calls to the mock provider,
// and the cluster's clock walks through the days meanwhile. Needs the target holdfast-shim.
//
//   const { cluster, acme, calls, month } = await startWithHistory(t);
//
// On any date:
//  - The monthly budget of $55 is on pace for $57. The team research and the customer Alder Health pass theirs, too.
//  - In the last 7 days the key coding-agent has spent three times as much, on claude-opus-4-5.
//  - Each day, the budget "Free trial" has refused a call of the key trial.
//  - This month is 9 to 26 days old. For that, the billing day is not always the 1st.
import assert from 'node:assert/strict';
import { Agent } from 'node:https';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Shim } from '../../chaos/lib/shim.mjs';
import { Cluster } from './cluster.mjs';
import { root, temporary } from './place.mjs';
import { Tenant, chat, edgesReady, nanos, post } from './tenant.mjs';
import { until } from './wait.mjs';

export const DAYS = 55;
const DAY_MS = 86400e3;
const PACE_DOLLARS = 57;
const PRICES = join(root, 'tools/demo/prices.json');
const KEYS = { chat: 'product', trial: 'product', helpdesk: 'support', 'coding-agent': 'research', notebook: 'research', copywriter: 'marketing' };
/** Key, model, customer, and its part of a day's spend. */
const WORK = [
    ['chat', 'gpt-4o', 'Alder Health', 13],
    ['chat', 'claude-sonnet-4-5', 'Brightline Legal', 10],
    ['chat', 'claude-sonnet-4-5', 'Alder Health', 8],
    ['chat', 'gpt-4o-mini', 'Juniper Bank', 0.4],
    ['helpdesk', 'gpt-4o', 'Cobalt Freight', 9],
    ['helpdesk', 'claude-haiku-4-5', 'Marlow & Finch', 4],
    ['coding-agent', 'claude-opus-4-5', '', 17],
    ['notebook', 'claude-sonnet-4-5', '', 11],
    ['copywriter', 'gpt-4o', '', 7],
];
const CALL_DOLLARS_MAX = 0.2; // more work is split into several calls
const INPUT_PER_OUTPUT = 12;

/** {billingDay, start, end, lastStart}, in UTC and milliseconds. */
function monthAt(now) {
    const today = new Date(now).getUTCDate();
    const first = new Date(today >= 10 && today <= 26 ? now - (today - 1) * DAY_MS : now - 18 * DAY_MS);
    const billingDay = Math.min(first.getUTCDate(), 28);
    const [lastStart, start, end] = [-1, 0, 1].map((n) => Date.UTC(first.getUTCFullYear(), first.getUTCMonth() + n, billingDay));
    return { billingDay, lastStart, start, end };
}

/** For each day, the oldest first: {ago, work: [{key, model, customer, dollars}]}. The last day is today. */
function planOf(now, month) {
    const days = Array.from({ length: DAYS }, (_, i) => {
        const ago = DAYS - 1 - i;
        const isWeekend = new Date(now - ago * DAY_MS).getUTCDay() % 6 === 0;
        const size = (isWeekend ? 0.4 : 1) * (1 - ago / 150);
        const work = WORK.map(([key, model, customer, part], n) => ({
            key, model, customer, dollars: part * size * (1 + 0.2 * Math.sin(ago * 7 + n * n)) * (key === 'coding-agent' && ago < 7 ? 3 : 1),
        }));
        return { ago, work };
    });
    const planned = days.filter(({ ago }) => now - ago * DAY_MS >= month.start).flatMap(({ work }) => work).reduce((sum, one) => sum + one.dollars, 0);
    const factor = PACE_DOLLARS * (now - month.start) / (month.end - month.start) / planned;
    for (const one of days.flatMap(({ work }) => work)) {
        one.dollars *= factor;
    }
    return days;
}

/** Returns {acme, keys}. */
async function makeOrg(cluster, month) {
    await cluster.ctl('price', 'import', PRICES);
    const acme = await Tenant.create(cluster, 'acme', { deposit: '250', args: ['--billing-day', String(month.billingDay)] });
    for (const team of new Set(Object.values(KEYS))) {
        await acme.ctl('team', 'create', '--name', team);
    }
    const keys = {};
    for (const [label, team] of Object.entries(KEYS)) {
        keys[label] = (await acme.key(label, '--team', team)).api_key;
    }
    const monthly = ['--window', 'monthly'];
    await acme.budget('org', null, '55', ...monthly, '--forecast-alert', 'yes');
    await acme.budget('team', 'research', '22', ...monthly, '--mode', 'alert_only');
    await acme.budget('team', 'support', '12', ...monthly);
    await acme.budget('customer', '*', '11', ...monthly, '--mode', 'alert_only');
    await acme.budget('key', 'trial', '0.01', '--window', 'daily', '--label', 'Free trial');
    await edgesReady(cluster);
    return { acme, keys };
}

/** The calls that cost so much: [{key, model, customer, input, output}]. */
function callsOf({ dollars, ...who }, prices) {
    const { input_cost_per_token: input, output_cost_per_token: output } = prices[who.model];
    const n = Math.ceil(dollars / CALL_DOLLARS_MAX);
    const tokens = Math.round(dollars / n / (INPUT_PER_OUTPUT * input + output));
    return Array.from({ length: n }, () => ({ ...who, input: INPUT_PER_OUTPUT * tokens, output: tokens }));
}

/**
 * Options are the cluster's; it has one node, one edge and a dashboard.
 * @returns {Promise<{cluster: Cluster, acme: Tenant, keys: Record<string, string>, shim: Shim, month: object, calls: object[]}>}
 *   keys: label -> API key. month: see monthAt. calls: {time, team, key, model, customer, status, headers, nanos}, the oldest first.
 */
export async function startWithHistory(t, options = {}) {
    const prices = JSON.parse(readFileSync(PRICES, 'utf8'));
    const shim = new Shim(temporary(t), 'clock');
    shim.clock(-DAYS * DAY_MS);
    const cluster = await Cluster.start(t, { nodes: 1, edges: 1, initArgs: ['--web-port', '0'], ...options, env: { ...options.env, ...shim.env } });
    const now = Date.now();
    const month = monthAt(now);
    const { acme, keys } = await makeOrg(cluster, month);
    const agent = new Agent({ keepAlive: true });
    t.after(() => agent.destroy());
    const calls = [];

    async function send({ key, model, customer, input, output }, time) {
        const metadata = { ...(customer && { customer_id: customer }), mock_prompt_tokens: input, mock_tokens: output, mock_latency_ms: 0 };
        const body = chat(model, { text: `${time} `.padEnd(input, '0'), max_tokens: output, metadata });
        const { status, headers, body: answer } = await post(cluster.edgeUrl(1), keys[key], body, { agent });
        assert.equal(status, key === 'trial' ? 402 : 200, String(answer));
        calls.push({ time, team: KEYS[key], key, model, customer, status, headers, nanos: nanos(headers['x-holdfast-request-cost'] ?? '0') });
    }

    // The past days keep the time of day of `now`, so that a slow run does not move calls over midnight.
    for (const { ago, work } of planOf(now, month)) {
        const time = ago > 0 ? Math.min(now, now - now % DAY_MS + DAY_MS - 600e3) - ago * DAY_MS : Date.now();
        shim.clock(ago > 0 ? time - Date.now() : 0);
        const refused = { key: 'trial', model: 'gpt-4o', customer: '', input: 2000, output: 4000 };
        await Promise.all([...work.flatMap((one) => callsOf(one, prices)), refused].map((call) => send(call, time)));
    }
    await acme.quiet();
    await until('all calls in the reports', async () => {
        const { usage: [all] } = await acme.ctl('usage');
        return all.calls + all.refused === calls.length;
    });
    return { cluster, acme, keys, shim, month, calls };
}
