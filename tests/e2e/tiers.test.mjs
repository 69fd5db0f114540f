// SPDX-License-Identifier: Apache-2.0
// Defaults for each customer, user, agent, environment and session, and the budgets that replace them.
// The official SDK calls through two edges. Each test has its own org.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { root } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { screenOf } from './lib/terminal.mjs';
import { Tenant, chat, importPrices, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const cluster = await Cluster.start({ after }, { nodes: 1, edges: 2 });
const price = priced({ input_cost_per_request: '0.06' });
await importPrices(cluster, { flat: price, other: price });

/** Returns an org with the teams `chat` and `search`, and a key for each team. */
async function makeOrg(name) {
    const org = await Tenant.create(cluster, name, { deposit: '100' });
    const keys = {};
    for (const team of ['chat', 'search']) {
        await org.ctl('team', 'create', '--name', team);
        keys[team] = (await org.key(team, '--team', team)).api_key;
    }
    const put = (subject, limit, ...args) => org.ctl('budget', 'put', '--scope', 'customer', '--subject', subject, '--limit', limit, ...args);
    const show = (budget, customer) => org.ctl('budget', 'show', '--budget', String(budget), '--name', customer);
    return { org, keys, put, show };
}

/** Makes `n` calls of $0.06 at once. Returns how many were served; all others must get 402. */
async function served(org, key, user, n = 20) {
    const edges = [1, 2].map((edge) => cluster.openai(edge, key, { maxRetries: 0 }));
    const calls = await Promise.allSettled(Array.from({ length: n }, (_, i) => edges[i % 2].chat.completions.create(chat('flat', { user }))));
    const refusals = calls.filter(({ status }) => status === 'rejected');
    assert.deepEqual(refusals.filter(({ reason }) => reason.status !== 402), []);
    await org.quiet();
    return n - refusals.length;
}

const reported = (org, calls) => until('the calls in the usage store', async () => (await org.ctl('calls')).calls.filter((call) => call.spent_nanos > 0).length === calls);

test('F115_a_paying_customer_gets_more_than_the_default_and_each_product_has_its_own', async () => {
    const { org, keys, put, show } = await makeOrg('tiers');
    const free = (await put('*', '0.10', '--window', 'daily', '--default', 'yes')).budget;
    assert.equal(await served(org, keys.search, 'vip'), 1);
    assert.equal((await show(free, 'vip')).state, 'refusing');

    const paid = await put('vip', '0.60');
    assert.match(paid.notice, /For this customer it replaces the default, the budget of \$0.10 a day for each customer. No daily limit is left/);
    assert.deepEqual(await Promise.all([served(org, keys.search, 'vip'), served(org, keys.search, 'ann')]), [10, 1]);
    const replaced = await show(free, 'vip');
    assert.deepEqual([replaced.spent, replaced.replaced_by, replaced.state], ['0.06', paid.budget, undefined]);
    assert.deepEqual((await org.ctl('budget', 'list', '--at-risk')).budgets.filter((row) => row.budget === free && row.name === 'vip'), []);
    assert.match((await org.ctl('budget', 'raise', '--budget', String(free), '--name', 'vip', '--by', '1')).notice, /no effect now, because this customer has the budget of \$0.60 a month/);

    const ofChat = await put('*', '0.20', '--window', 'daily', '--team', 'chat', '--default', 'yes');
    assert.match(ofChat.notice, /For this team it replaces the default/);
    assert.deepEqual([await served(org, keys.chat, 'bo'), await served(org, keys.search, 'bo'), await served(org, keys.chat, 'vip')], [3, 1, 0]);
    assert.match(await screenOf(org, 'budget list'), /each customer of chat/);
    assert.match((await put('cy', '5', '--window', 'daily')).notice, /it replaces the default, the budget of \$0.20 a day for each customer of the team 'chat'/);
    assert.match((await put('di', '5', '--mode', 'alert_only')).notice, /\$0.20 a day for each customer of the team 'chat' still applies/);
});

test('F115_budget_put_warns_of_a_budget_for_each_name_that_still_binds', async () => {
    const { org, keys, put } = await makeOrg('unmarked');
    const each = (await put('*', '0.10')).budget;
    assert.match((await put('vip', '5')).notice, new RegExp(`\\$0.10 a month for each customer still applies.*\n.*--budget "#${each}" --default yes`));
    assert.doesNotMatch((await put('poor', '0.05')).notice, /still applies/);
    assert.equal(await served(org, keys.chat, 'vip'), 1);
    assert.match((await org.ctl('budget', 'put', '--budget', String(each), '--limit', '0.11')).notice, /1 narrower budget allows more than this one/);
    await org.ctl('budget', 'put', '--budget', String(each), '--default', 'yes');
    assert.equal(await served(org, keys.chat, 'vip'), 20);

    assert.match((await put('watched', '5', '--mode', 'alert_only')).notice, /only alerts does not replace it/);
    assert.match((await put('picky', '5', '--models', 'flat')).notice, /only a budget for the same models can replace it/);
    assert.deepEqual([await served(org, keys.chat, 'watched'), await served(org, keys.chat, 'picky')], [1, 1]);
    await assert.rejects(put('ann', '1', '--default', 'yes'), /--default needs the subject \*/);
    await assert.rejects(put('ann', '1', '--team', 'chat'), /--team needs the subject \*/);
});

test('F115_count_spent_adds_only_the_calls_that_a_default_counts', async () => {
    const { org, keys, put, show } = await makeOrg('counted');
    await Promise.all([served(org, keys.chat, 'ann', 3), served(org, keys.search, 'ann', 2), served(org, keys.search, 'vip', 1)]);
    await reported(org, 6);
    await put('vip', '5');
    const ofChat = (await put('*', '1', '--team', 'chat', '--count-spent')).budget;
    const ofOrg = (await put('*', '1', '--default', 'yes', '--count-spent')).budget;
    const counters = await Promise.all([show(ofChat, 'ann'), show(ofOrg, 'ann'), show(ofOrg, 'vip')]);
    assert.deepEqual(counters.map(({ spent }) => spent), ['0.18', '0.12', '0.00']);
});

test('F115_an_org_file_has_defaults_and_a_teams_budget_for_each_name', async () => {
    const { org, keys } = await makeOrg('file');
    const file = `${cluster.dir}/tiers.json`;
    const apply = (budgets) => {
        writeFileSync(file, JSON.stringify({ version: 2, budgets }));
        return org.ctl('apply', file, '--prune');
    };
    const free = { name: 'free', scope: 'customer', subject: '*', window: 'daily', limit: '0.10' };
    const others = [
        { name: 'of chat', scope: 'customer', subject: '*', team: 'chat', default: true, window: 'daily', limit: '0.20' },
        { name: 'of chats', scope: 'agent', subject: '*', team: 'chat', window: 'daily', limit: '9.00' },
        { name: 'vip', scope: 'customer', subject: 'vip', window: 'daily', limit: '5.00' },
    ];
    assert.match((await apply([free, ...others])).changes.at(-1).notes.join(), /\$0.10 a day for each customer still applies/);
    for (const budgets of [[{ ...free, default: true }, ...others], [free, ...others], [{ ...free, default: true }, ...others]]) {
        assert.equal((await apply(budgets)).changes.length, 1);
        assert.deepEqual((await org.ctl('export')).budgets, budgets);
    }
    assert.deepEqual([await served(org, keys.chat, 'vip'), await served(org, keys.chat, 'ann')], [20, 3]);
    await assert.rejects(apply([{ ...others[2], default: true }]), /default needs the subject \*/);
});

test('F115_apply_counts_no_spending_of_a_team_in_the_default_that_its_budget_replaces', async () => {
    const { org, keys, show } = await makeOrg('ordered');
    await Promise.all([served(org, keys.chat, 'ann', 3), served(org, keys.search, 'ann', 1)]);
    await reported(org, 4);
    const file = `${cluster.dir}/ordered.json`, each = { scope: 'customer', subject: '*', default: true };
    writeFileSync(file, JSON.stringify({ version: 2, budgets: [{ name: 'free', ...each, limit: '0.15' }, { name: 'chat', ...each, team: 'chat', limit: '1' }] }));
    await org.ctl('apply', file);
    assert.deepEqual([(await show('free', 'ann')).spent, (await show('chat', 'ann')).spent], ['0.06', '0.18']);
    assert.equal(await served(org, keys.search, 'ann'), 1);
    assert.deepEqual((await org.ctl('apply', file)).changes, []);
});

test('F115_a_default_adds_no_column_to_budget_list_in_a_pipe', async () => {
    const { org, put } = await makeOrg('piped');
    await put('*', '2', '--default', 'yes');
    await put('*', '3', '--team', 'chat');
    for (const args of [['list'], ['list', '--csv']]) {
        const { stdout } = await run(cluster.program('holdfastctl'), ['budget', ...args, '--org', org.org, '--config', cluster.dir], { env: cluster.env });
        assert.match(stdout, /^budget/i);
        assert.doesNotMatch(stdout.split('\n')[0], /default/i);
    }
});

test("the guide's budget for a project fits within the $100 that setup allows", async () => {
    const { org } = await makeOrg('project');
    await org.budget('org', null, '100', '--window', 'monthly');
    const [, command] = /^holdfastctl (budget put --scope env .*)$/m.exec(readFileSync(`${root}/docs/guides/budgets.md`, 'utf8'));
    assert.equal((await org.ctl(...command.split(' '))).label, 'apollo');
});
