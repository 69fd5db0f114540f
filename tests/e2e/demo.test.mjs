// SPDX-License-Identifier: Apache-2.0
// The demo of tools/quickstart: its history, members, providers and runs, its replay, and its end.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { startDemo } from './lib/demo.mjs';
import { run } from './lib/process.mjs';

// A calendar month would be empty at this time, and the month before it is the shortest.
const START = '2027-03-01T00:10:00Z';

test('F49_the_demo_opens_with_a_month_of_history_that_replays', async (t) => {
    const ahead = Number(process.env.HOLDFAST_CALENDAR_S ?? 0) + Math.round((Date.parse(START) - Date.now()) / 1000);
    const { output, ctl, top, stop } = await startDemo(t, { HOLDFAST_CALENDAR_S: String(ahead) });
    assert.match(output, /drift on node 1, 2, 3 \(nanos\) +0 0 0\n/);

    const daysWithSpend = async (...period) => (await ctl('usage', '--step', 'day', ...period)).usage.filter((day) => day.spent_nanos > 0).length;
    assert.equal(await daysWithSpend('--since', '40d'), 32);
    assert.ok(await daysWithSpend('--month', 'this') >= 24);

    const { members } = await ctl('member', 'list');
    assert.deepEqual(members.map(({ email }) => email.split('@')[1]), Array(5).fill('example.com'));
    const { usage } = await ctl('usage', '--by', 'key');
    assert.deepEqual(members.filter(({ email }) => !usage.some(({ key }) => email.startsWith(`${key}@`))), []);

    const monthly = (await ctl('budget', 'list')).budgets.filter(({ window }) => window === 'monthly');
    const full = monthly.filter(({ spent, limit }) => spent > 0.9 * limit);
    assert.deepEqual(full.map(({ email }) => email), ['ml-engineer@example.com']);
    assert.ok(full[0].refusing_since);
    assert.ok(full[0].spent > 29.99 && full[0].spent <= 30, full[0].spent);

    const { providers } = await ctl('provider', 'list');
    assert.deepEqual(providers.map(({ name }) => name).sort(), ['mock', 'mock-anthropic', 'mock-openai']);
    const { children } = await ctl('child', 'list', '--key', 'coding-agent');
    const agent = children.find(({ label }) => label === 'Fix the tests');
    const subagents = children.filter(({ parent, spent_nanos }) => parent === agent.child && spent_nanos > 0);
    assert.deepEqual(subagents.map(({ label }) => label).sort(), ['code', 'explore', 'review']);

    const [, pids] = /^HOLDFAST_PIDS='(.*)'$/m.exec(readFileSync(`${top}/build/demo/demo.env`, 'utf8'));
    const running = async () => (await run('grep', ['-ls', '^State:.[^Z]', ...pids.split(' ').map((pid) => `/proc/${pid}/status`)], { check: false }))
        .stdout.split('\n').length - 1;
    assert.equal(await running(), 6);
    await stop(); // This does not say where the programs came from.
    assert.equal(await running(), 0);
});
