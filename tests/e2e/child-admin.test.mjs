// SPDX-License-Identifier: Apache-2.0
// What admins see and do about child keys, paid tools, money set aside and budgets of providers.
// The keys speak at the ledger's port. The tests share the ledger, and run in order.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import test, { after } from 'node:test';
import { DOLLAR, newChild } from './lib/cast.mjs';
import { Cluster } from './lib/cluster.mjs';
import { DAY_MS } from './lib/exports.mjs';
import { program } from './lib/place.mjs';
import { Port, credential } from './lib/port.mjs';
import { run } from './lib/process.mjs';
import { Clock } from './lib/released.mjs';
import { RESERVE_TOOL, SOURCE, Tenant } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const DAY = Math.ceil(Date.now() / DAY_MS) * DAY_MS;

const cluster = Cluster.make({ after }, { nodes: 1, edges: 1 });
await cluster.init();
const clock = new Clock(cluster);
clock.set(DAY + DAY_MS / 2);
await cluster.startNode(1);
const port = await Port.open({ after }, cluster, clock);
const acme = await Tenant.create(cluster, 'acme', { deposit: '100' });
const root = (await acme.key('ci', '--budget', '10', '--window', 'absolute')).api_key;

async function cut(parent, label, dollars, more) {
    const text = credential('sk');
    await port.all([['child_create', { cred: parent }, { ...newChild(text), label, budget: dollars * DOLLAR, ...more }]]);
    return text;
}

/** Returns the code of the reserve. */
async function payTool(cred, amount) {
    const call = { hold: port.newId(), token: randomBytes(32) };
    const reserve = { token: call.token, ttl_us: 600e6, flags: RESERVE_TOOL, session: 'mine', candidates: [{ model: 'tool:search', amount }] };
    const [{ code }] = await port.batch([['reserve', { cred, id: call.hold }, reserve]]);
    if (code === 'OK') {
        await port.all([['settle', { org: acme.org }, { ...call, source: SOURCE.provider, cost: amount }]]);
    }
    return code;
}

const labels = async (...args) => (await acme.ctl('child', 'list', ...args)).children.map(({ label }) => label);
const printed = async (...args) => (await run(program('holdfastctl'), [...args, '--org', 'acme', '--config', cluster.dir], { env: cluster.env })).stdout;
const onTerminal = async (...args) => (await run('python3',
    [`${import.meta.dirname}/lib/terminal.py`, '[]', program('holdfastctl'), ...args, '--org', 'acme', '--config', cluster.dir], { env: cluster.env })).json.shown;

test('F74_child_list_shows_the_tree_and_usage_shows_runs_and_tools', async () => {
    assert.doesNotMatch(await onTerminal('budget', 'list'), /set aside/);
    const job = await cut(root, 'job', 6, { set_aside: true, session: 'run-1' });
    await cut((await acme.key('other')).api_key, 'beside', 1);
    const review = await cut(job, 'review', 2);
    assert.equal(await payTool(review, DOLLAR), 'OK');
    assert.equal(await payTool(review, 2 * DOLLAR), 'BUDGET_EXCEEDED');

    assert.deepEqual(await labels(), ['review', 'beside', 'job']);
    assert.deepEqual(await labels('--key', 'ci'), ['review', 'job']);
    assert.match(await printed('child', 'list'), /\n2 .* beside .*\n1 .* job +active +6.00 +1.00 +0.00 +5.00 .*\n {2}3 .* review /);

    const [row] = (await acme.ctl('usage', '--by', 'session', '--and', 'model')).usage;
    assert.deepEqual([row.session, row.model, row.spent], ['run-1', 'tool:search', '1.00']);
    assert.match((await acme.ctl('calls')).calls[0].why, /The budget of the child key 'review' refused it/);
});

test('F76_budgets_and_the_org_show_money_set_aside_until_the_revoke', async () => {
    const [budget] = (await acme.ctl('budget', 'list')).budgets;
    assert.deepEqual([budget.set_aside, budget.left], ['5.00', '4.00']);
    assert.match(await onTerminal('budget', 'list'), /set aside: \$5\b/);
    assert.doesNotMatch(await printed('budget', 'list'), /SET ASIDE/);
    assert.match(await printed('budget', 'list', '--csv'), /^.*,forecast_alert,written_off,team,team_name\n/);
    assert.match(await printed('key', 'list', '--csv'), /^.*,maker\n/);
    assert.match(await printed('org', 'show'), /set_aside +5.00/);
    await acme.ctl('child', 'revoke', '--child', '1');
    assert.deepEqual(await labels('--active'), ['beside']);
    assert.equal((await acme.ctl('org', 'show')).set_aside, '0.00');
    assert.match((await acme.tryCtl('child', 'revoke', '--child', '9')).json.error.message, /no such child key/);
});

test('F74_an_admin_forbids_and_allows_children', async () => {
    const { api_key: key } = await acme.key('page', '--children', '0');
    await assert.rejects(cut(key, 'never', 1), { actual: 'FORBIDDEN' });
    assert.equal(await payTool(key, 1), 'FORBIDDEN');
    await acme.ctl('key', 'set', '--key', 'page', '--children', '1');
    await cut(key, 'one', 1, { set_aside: true });
    await assert.rejects(cut(key, 'two', 1), { actual: 'QUOTA_EXCEEDED' });
    assert.deepEqual((await acme.ctl('key', 'list')).keys.map(({ children }) => children), [100_000, 100_000, 1]);
});

test('F76_the_rules_and_the_end_of_a_member_reach_the_children', async () => {
    const [number] = await port.join({ cred: cluster.operatorToken(), org: acme.org }, [{ role: 'member' }]);
    const member = ['--member', String(number)];
    await acme.ctl('budget', 'put', '--scope', 'member', '--subject', '*', '--limit', '3');
    const [laptop, desktop] = [await acme.key('laptop', ...member), await acme.key('desktop', ...member)];
    const before = (await acme.ctl('org', 'show')).set_aside;
    const job = await cut(laptop.api_key, 'night', 2, { set_aside: true });
    assert.equal(await payTool(desktop.api_key, DOLLAR + 1), 'BUDGET_IN_FLIGHT');
    assert.equal(await payTool(desktop.api_key, DOLLAR), 'OK');
    assert.equal(await payTool(job, DOLLAR), 'OK');
    const [who] = (await port.query('whoami', { cred: job })).rows;
    assert.deepEqual([who.member, who.address.length], [0, 0]);

    await acme.ctl('member', 'set', ...member, '--models', 'gpt-*');
    assert.equal(await payTool(job, 1), 'MODEL_NOT_ALLOWED');
    await acme.ctl('member', 'set', ...member, '--role', 'viewer');
    assert.equal(await payTool(job, 1), 'KEY_STOPPED');
    await acme.ctl('member', 'remove', ...member);
    assert.equal(await payTool(job, 1), 'KEY_REVOKED');
    assert.equal((await acme.ctl('org', 'show')).set_aside, before);
});

test('F78_a_budget_of_a_provider_begins_without_spend', async () => {
    const put = await acme.ctl('budget', 'put', '--scope', 'provider', '--subject', 'azure', '--limit', '5', '--count-spent');
    assert.equal(put.spent_before, '0.00');
});

test('F76_money_returns_after_all_nodes_were_off_and_replay_agrees', async () => {
    await cluster.endNode(1);
    clock.set(DAY + 3 * DAY_MS);
    await cluster.startNode(1);
    await until('the money returns', async () => (await acme.ctl('org', 'show')).set_aside === '0.00');
    assert.deepEqual(await labels(), []);
    await cluster.endNode(1);
    const replay = await cluster.replay(1);
    assert.equal(replay.status, 0, replay.stdout);
});
