// SPDX-License-Identifier: Apache-2.0
// Default budgets for each key, which make a team a tier. The official SDK calls through two edges,
// and each call costs $0.06. Each test has its own org.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import test, { after } from 'node:test';
import { Admin } from './lib/admin.mjs';
import { Cluster } from './lib/cluster.mjs';
import { WITH_DASHBOARD } from './lib/dashboard.mjs';
import { join } from './lib/people.mjs';
import { Tenant, chat, importPrices, post, priced } from './lib/tenant.mjs';
import { screenOf } from './lib/terminal.mjs';
import { until } from './lib/wait.mjs';

const cluster = await Cluster.start({ after }, { ...WITH_DASHBOARD, edges: 2 });
await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.06' }) });

/** Returns an org with the teams `free` and `pro`. */
async function makeOrg(name, args = []) {
    const org = await Tenant.create(cluster, name, { deposit: '100', args });
    const api = new Admin(cluster.made.web).bearer((await org.ctl('token', 'create', '--label', 'shop')).admin_token);
    for (const team of ['free', 'pro']) {
        await api.ok('team/create', { name: team });
    }
    return {
        org,
        api,
        tier: (label, limit, more) => api.ok('budget/put', { scope: 'key', subject: '*', label, limit, ...more }),
        signUp: async (label, more) => (await api.ok('key/create', { label, ...more })).api_key,
        show: (budget, key) => api.ok(`budget/show?${new URLSearchParams({ budget, name: key })}`),
        /** Makes `n` calls at once. Returns how many were served; all others must get 402. */
        async served(key, n = 20) {
            const edges = [1, 2].map((edge) => cluster.openai(edge, key, { maxRetries: 0 }));
            const calls = await Promise.allSettled(Array.from({ length: n }, (_, i) => edges[i % 2].chat.completions.create(chat('flat'))));
            const refusals = calls.filter(({ status }) => status === 'rejected');
            assert.deepEqual(refusals.filter(({ reason }) => reason.status !== 402), []);
            await org.quiet();
            return n - refusals.length;
        },
    };
}

test('F123_each_key_has_its_own_counter_and_takes_its_spending_into_another_tier', async () => {
    const { org, api, tier, signUp, show, served } = await makeOrg('tiers');
    await org.ctl('org', 'set', '--new-names', '1'); // Keys are no names, so they never share a counter.
    await tier('free', '0.13', { team: 'free', default: true });
    await tier('pro', '0.61', { team: 'pro' });
    const keys = await Promise.all(['ann', 'bo', 'cy'].map((label) => signUp(label, { team: 'free' })));
    assert.deepEqual(await Promise.all(keys.map((key) => served(key))), [2, 2, 2]);
    assert.equal(await served(await signUp('no team')), 20);

    const { error } = JSON.parse((await post(cluster.edgeUrl(1), keys[0], chat('flat'))).body);
    assert.match(error.message, /^Key 'ann' monthly budget/);
    const counter = await show('free', 'ann');
    assert.deepEqual([counter.name, counter.spent, counter.state], ['ann', '0.12', 'refusing']);
    const { alerts } = await api.ok('alert/list');
    assert.equal(alerts.find(({ name }) => name === 'ann').subject, counter.key);
    assert.deepEqual((await api.ok('budget/list?at_risk=yes')).budgets.filter(({ key }) => key).map(({ name }) => name).sort(), ['ann', 'bo', 'cy']);
    assert.match(await screenOf(org, 'budget list'), /each key of free[^]*3 are refused/);

    assert.match((await api.ok('key/set', { key: 'ann', team: 'pro' })).notice, /for each key of the team 'pro' applies to the key, which has \$0.49 left/);
    assert.deepEqual([await served(keys[0]), await served(keys[1])], [8, 0]);
    assert.match((await api.ok('key/set', { key: 'ann', team: 'free' })).notice, /which has \$0.00 left of it, so calls are refused/);
    assert.deepEqual([(await show('free', 'ann')).spent, await served(keys[0])], ['0.60', 0]);
});

test('F123_an_own_budget_or_a_tier_replaces_the_default_and_a_shorter_one_is_added', async () => {
    const { api, tier, signUp, show, served } = await makeOrg('replaced');
    await tier('all', '0.13');
    const [ann, bo, cy] = await Promise.all([signUp('ann', { team: 'pro' }), signUp('bo'), signUp('cy')]);
    assert.deepEqual(await Promise.all([served(ann), served(bo)]), [2, 2]);

    const pro = await tier('pro', '0.31', { team: 'pro', from_zero: true });
    assert.match(pro.notice, /For this team it replaces the default/);
    const own = await api.ok('budget/put', { scope: 'key', subject: 'bo', limit: '0.43', from_zero: true });
    assert.match(own.notice, /For this key it replaces the default/);
    assert.doesNotMatch(own.notice, /personal keys/);
    assert.deepEqual(await Promise.all([served(ann), served(bo)]), [3, 5]);
    const replaced = await Promise.all([show('all', 'ann'), show('all', 'bo')]);
    assert.deepEqual(replaced.map((row) => [row.replaced_by, row.spent, row.state]), [[pro.budget, '0.30', undefined], [own.budget, '0.42', undefined]]);
    assert.match((await api.ok('budget/delete', { budget: own.budget })).notice, /The default applies again.*already spent/);
    assert.equal(await served(bo), 0);

    assert.match((await api.ok('budget/put', { scope: 'key', subject: 'cy', limit: '0.12', window: 'daily' })).notice, /It is added to the default/);
    await api.ok('budget/put', { budget: 'all', limit: '0.07' });
    assert.equal(await served(cy), 1);
});

test('F123_a_raise_is_for_one_key_whose_children_and_secrets_share_its_counter', async () => {
    const { api, tier, signUp, show, served } = await makeOrg('raised');
    await tier('free', '0.13', { team: 'free' });
    const [ann, bo] = await Promise.all(['ann', 'bo'].map((label) => signUp(label, { team: 'free' })));
    const child = JSON.parse((await post(cluster.edgeUrl(1), ann, { budget: '5' }, { path: '/v1/keys' })).body).api_key;
    assert.deepEqual([await served(child, 1), await served(ann)], [1, 1]);
    const rotated = (await api.ok('key/rotate', { key: 'ann' })).api_key;
    assert.equal(await served(rotated), 0);

    await api.ok('budget/raise', { budget: 'free', name: 'ann', by: '0.12' });
    assert.deepEqual([await served(rotated), await served(bo)], [2, 2]);
    assert.equal((await api.send('budget/raise', { budget: 'free', name: 'nobody', by: '1' })).code, 'KEY_UNKNOWN');
    const { key } = await show('free', 'bo');
    await api.ok('key/revoke', { key });
    assert.equal((await api.send('budget/raise', { budget: 'free', name: `#${key}`, by: '1' })).code, 'KEY_REVOKED');
    assert.deepEqual((await api.ok('budget/list?at_risk=yes')).budgets.filter((row) => row.key).map(({ name }) => name), ['ann']);
});

test('F123_a_new_default_counts_what_each_key_has_spent', async () => {
    const { api, tier, signUp, show, served } = await makeOrg('earlier');
    const [ann, bo] = await Promise.all([signUp('ann', { team: 'free' }), signUp('bo', { team: 'pro' })]);
    await Promise.all([served(ann, 3), served(bo, 1)]);
    await until('the calls in the usage store', async () => (await api.ok('usage')).usage[0]?.calls === 4);
    assert.match((await tier('free', '0.13', { team: 'free' })).notice, /1 key has already spent this limit/);
    await tier('all', '0.13');
    assert.deepEqual([(await show('free', 'ann')).spent, (await show('all', 'bo')).spent], ['0.18', '0.06']);
    assert.deepEqual([await served(ann), await served(bo)], [0, 1]);
});

test('F123_a_personal_key_must_fit_both_defaults_and_a_member_sees_no_other_key', async () => {
    const { org, api, tier, signUp, served } = await makeOrg('people');
    const ann = await join(cluster, 'people', 'ann@example.com', 'member');
    await tier('keys', '0.13');
    await api.ok('budget/put', { scope: 'member', subject: '*', limit: '0.19', default: false });
    const [laptop, desk] = await Promise.all(['laptop', 'desk'].map((label) => signUp(label, { member: ann.email })));
    assert.deepEqual([await served(laptop), await served(desk), await served(await signUp('secret'))], [2, 1, 2]);
    await org.ctl('settings', 'set', '--members-see', 'own');
    const seen = JSON.stringify([await ann.ok('budget/list'), await ann.ok('budget/list?at_risk=yes')]);
    assert.match(seen, /laptop/);
    assert.doesNotMatch(seen, /secret/);
    assert.notEqual((await ann.send('budget/show?budget=keys&name=%233')).status, 200);
});

test('F123_an_org_file_has_tiers_and_wrong_input_is_named', async () => {
    const { org, api, signUp, served } = await makeOrg('file');
    const key = await signUp('ann', { team: 'pro' });
    const file = `${cluster.dir}/tiers.json`;
    const apply = (budgets) => {
        writeFileSync(file, JSON.stringify({ version: 2, budgets }));
        return org.ctl('apply', file, '--prune');
    };
    const all = { name: 'all', scope: 'key', subject: '*', window: 'monthly', limit: '0.07' };
    const pro = { name: 'pro', scope: 'key', subject: '*', team: 'pro', window: 'monthly', limit: '0.19' };
    const own = { name: 'own', scope: 'key', subject: 'ann', limit: '0.31' };
    await apply([all, { ...pro, default: true }]);
    assert.deepEqual((await org.ctl('export')).budgets, [all, pro]);
    assert.deepEqual((await apply([all, { ...pro, default: true }])).changes, []);
    assert.equal(await served(key), 3);
    assert.match((await apply([all, pro, own])).changes[0].notes.join(), /replaces the default, the budget 'pro'/);
    assert.equal(await served(key), 2);

    await assert.rejects(apply([{ ...all, default: false }]), /always a default/);
    assert.match((await api.send('budget/put', { scope: 'key', subject: '*', limit: '1', default: false })).json.error.message, /always a default/);
    assert.match((await api.send('limit/put', { scope: 'key', subject: '*', rpm: 1 })).json.error.message, /subject.*one key/);
    assert.match((await api.send('prompt/put', { scope: 'key', subject: '*', text: 'hi' })).json.error.message, /subject.*one key/);
});

test('F123_a_tier_is_shown_as_a_default_and_not_as_unused', async () => {
    const { org, api, tier, signUp, show, served } = await makeOrg('shown');
    const put = (more) => tier('free', '0.13', { team: 'free', default: true, ...more });
    const preview = await put({ dry_run: true });
    assert.equal(preview.changes.find(({ field }) => field === 'default').after, true);
    assert.deepEqual([(await put()).default, (await put({ update: true })).default], [true, true]);
    const [ann] = await Promise.all(['ann', 'bo'].map((label) => signUp(label, { team: 'free' })));
    await api.ok('budget/put', { scope: 'key', subject: 'bo', limit: '1' });
    assert.equal(await served(ann, 1), 1);

    const [each, own] = (await api.ok('budget/list')).budgets;
    assert.deepEqual([each.default, each.matched, each.notice], [true, null, undefined]);
    assert.deepEqual([own.default, own.matched, own.notice], [false, false, 'no call has counted in this window']);
    assert.equal((await show('free', 'ann')).matched, true);
    assert.match(await screenOf(org, 'budget list'), /each key of free[^]*default/);
});
