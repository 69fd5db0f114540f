// SPDX-License-Identifier: Apache-2.0
// A cluster whose organisation acme has made calls for 55 days. tools/demo/history sends them, as in the demo.
// Needs the target holdfast-demo-clock.
//
//   const { cluster, acme, calls, month } = await startWithHistory(t);
//
// On any date:
//  - The monthly budget of $55 is on pace for $57. The team research and the customer Alder Health pass theirs, too.
//  - In the last 7 days the key coding-agent has spent three times as much, on claude-opus-4-5.
//  - Each day, the budget "Free trial" has refused a call of the key trial.
//  - This month is 9 to 26 days old. For that, the billing day is not always the 1st.
import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Cluster } from './cluster.mjs';
import { program, root, temporary } from './place.mjs';
import { run } from './process.mjs';
import { files } from './programs.mjs';
import { Tenant, edgesReady, nanos } from './tenant.mjs';
import { until } from './wait.mjs';

export const DAYS = 55;
const DAY_MS = 86400e3;
const PACE_DOLLARS = 57;
const PRICES = join(root, 'tools/demo/prices.json');
const KEYS = { chat: 'product', trial: 'product', helpdesk: 'support', 'coding-agent': 'research', notebook: 'research', copywriter: 'marketing' };

/** {billingDay, start, end, lastStart}, in UTC and milliseconds. */
function monthAt(now) {
    const today = new Date(now).getUTCDate();
    const first = new Date(today >= 10 && today <= 26 ? now - (today - 1) * DAY_MS : now - 18 * DAY_MS);
    const billingDay = Math.min(first.getUTCDate(), 28);
    const [lastStart, start, end] = [-1, 0, 1].map((n) => Date.UTC(first.getUTCFullYear(), first.getUTCMonth() + n, billingDay));
    return { billingDay, lastStart, start, end };
}

/** Returns {acme, keys}. */
async function makeOrg(cluster, month) {
    await cluster.ctl('price', 'import', PRICES);
    const acme = await Tenant.create(cluster, 'acme', { deposit: '250', args: ['--billing-day', String(month.billingDay)] });
    for (const team of new Set(Object.values(KEYS))) {
        await acme.ctl('team', 'create', '--name', team);
    }
    const keys = {};
    mkdirSync(join(cluster.dir, 'keys'));
    for (const [label, team] of Object.entries(KEYS)) {
        keys[label] = (await acme.key(label, '--team', team)).api_key;
        writeFileSync(join(cluster.dir, 'keys', label), `${keys[label]}\n`);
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

/** Reads a line of tools/demo/history. */
function callOf(line) {
    const [status, seconds, key, model, customer, cost, id] = line.split(',');
    assert.equal(status, key === 'trial' ? '402' : '200', line);
    return { time: seconds * 1000, team: KEYS[key], key, model, customer, status: Number(status), headers: { 'x-request-id': id }, nanos: nanos(cost || '0') };
}

/**
 * Options are the cluster's; it has one node, one edge and a dashboard.
 * @returns {Promise<{cluster: Cluster, acme: Tenant, keys: Record<string, string>, month: object, calls: object[]}>}
 *   keys: label -> API key. month: see monthAt. calls: {time, team, key, model, customer, status, headers, nanos}, the oldest first.
 */
export async function startWithHistory(t, options = {}) {
    const clock = join(temporary(t), 'clock');
    symlinkSync(String(DAYS * DAY_MS / 1000), clock);
    const env = { ...options.env, HOLDFAST_DEMO_CLOCK: clock, LD_PRELOAD: `${program('holdfast-demo-clock.so')} ${process.env.LD_PRELOAD ?? ''}` };
    const cluster = await Cluster.start(t, { nodes: 1, edges: 1, initArgs: ['--web-port', '0'], ...options, env });
    const month = monthAt(Date.now());
    const { acme, keys } = await makeOrg(cluster, month);
    const PATH = `${dirname(program('holdfastctl'))}:${process.env.PATH}`;
    const { stdout } = await run(join(root, 'tools/demo/history'),
        [join(cluster.dir, 'keys'), cluster.edgeUrl(1), join(cluster.dir, files.webCa), String(PACE_DOLLARS)],
        { env: { ...cluster.env, PATH, HOLDFAST_CTL_CONF: cluster.dir }, deadlineMs: 180_000 });
    const calls = stdout.trim().split('\n').map(callOf);
    await acme.quiet();
    await until('all calls in the reports', async () => {
        const { usage: [all] } = await acme.ctl('usage');
        return all.calls + all.refused === calls.length;
    });
    return { cluster, acme, keys, month, calls };
}
