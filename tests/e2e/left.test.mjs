// SPDX-License-Identifier: Apache-2.0
// F123: keys that are bound to a customer, and what `key show`, `customer show` and GET /v1/key say is left.
// Each call costs one cent, so the number of calls that two edges serve checks each figure.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import test, { after } from 'node:test';
import { toFile } from 'openai';
import { fixedChance } from '../chaos/lib/chance.mjs';
import { Admin } from './lib/admin.mjs';
import { Batches } from './lib/batches.mjs';
import { join, startWithPeople } from './lib/people.mjs';
import { Port } from './lib/port.mjs';
import { screenOf } from './lib/terminal.mjs';
import { Tenant, chat, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const CENT = 10_000_000;
const { cluster, url } = await startWithPeople({ after }, { edges: 2, mail: false });
const price = priced({ input_cost_per_request: '0.01' });
await importPrices(cluster, { flat: price, other: price });
const operator = await new Admin(url).session((await cluster.ctl('web')).link);

const dollars = (cents) => (cents / 100).toFixed(2);
const labels = ({ budgets }) => budgets.map(({ label }) => label);

/** Returns an org with $100 and the teams `free` and `paid`. */
async function found(name) {
    const { org } = await operator.ok('org/create', { name });
    await operator.ok(`deposit?org=${org}`, { amount: '100' });
    const admin = new Admin(url).bearer((await operator.ok(`token/create?org=${org}`, { label: 'backend' })).admin_token);
    await admin.ok('team/create', { name: 'free' });
    await admin.ok('team/create', { name: 'paid' });
    const put = (label, cents, fields) => admin.ok('budget/put', { label, limit: dollars(cents), override: true, ...fields });
    return { org, admin, put, tenant: new Tenant(cluster, org) };
}

async function gateway(secret, path, body) {
    const answer = await fetch(cluster.edgeUrl(1) + path, {
        method: body ? 'POST' : 'GET',
        headers: { authorization: `Bearer ${secret}`, 'content-type': 'application/json' },
        body: JSON.stringify(body),
    });
    assert.ok(answer.ok, `${path}: ${answer.status}`);
    return answer.json();
}

const call = (secret, fields, edge = 1) => post(cluster.edgeUrl(edge), secret, chat('flat', fields));

/** Makes `n` calls at once. Returns how many were served; all others must get 402. */
async function served(secret, n, fields) {
    const answers = await Promise.all(Array.from({ length: n }, (_, i) => call(secret, fields, 1 + i % 2)));
    assert.deepEqual(answers.filter(({ status }) => status !== 200 && status !== 402).map(({ body }) => String(body)), []);
    return answers.filter(({ status }) => status === 200).length;
}

const settled = (admin, path) => until('nothing held', async () => {
    const shown = await admin.ok(path);
    return shown.budgets.every(({ held_nanos }) => held_nanos === 0) && shown;
});

async function spentByCustomer(admin, cents) {
    const rows = await until('the usage report', async () => {
        const { usage } = await admin.ok('usage?by=customer');
        return usage.reduce((sum, row) => sum + row.spent_nanos, 0) === cents * CENT && usage;
    });
    return Object.fromEntries(rows.map((row) => [row.customer, row.spent]));
}

test('F123 a bound key counts towards its customer, whatever a call, a child key, a tool or a direct client says', async (t) => {
    const { admin, put } = await found('bound');
    await put('each', 10, { scope: 'customer', subject: '*' });
    const { api_key: secret, key } = await admin.ok('key/create', { label: 'app', customer: ' ann ' });
    assert.equal((await admin.ok('key/list')).keys[0].customer, 'ann');

    const child = await gateway(secret, '/v1/keys', { budget: '3', customer: 'bob' });
    assert.equal(child.customer, 'ann');
    assert.equal(await served(child.api_key, 1, { user: 'cy' }), 1);
    const tool = await gateway(secret, '/v1/holds', { tool: 'search', amount: '0.02' });
    await gateway(secret, `/v1/holds/${tool.id}/settle`, { token: tool.token, amount: '0.02' });
    const port = await Port.open(t, cluster);
    const [direct] = await port.batch([['reserve', { cred: secret }, { token: randomBytes(32), ttl_us: 1e6, customer: 'bob', candidates: [{ amount: 8 * CENT }] }]]);
    assert.equal(direct.code, 'BUDGET_EXCEEDED');
    assert.equal(await served(secret, 20, { user: 'bob' }), 7);
    assert.deepEqual(await spentByCustomer(admin, 10), { ann: '0.10' });
    const { invoices } = await admin.ok('statement?month=this&each=customer');
    assert.deepEqual(invoices.map(({ customer, total }) => [customer, total]), [['ann', '0.10']]);

    // Other changes keep the customer, and a preview names the budget that an unbound key leaves.
    await admin.ok('key/set', { key, models: ['flat', 'other'], env: 'prod' });
    await admin.ok('key/rotate', { key, overlap: '1h' });
    assert.equal(await served(secret, 1, { user: 'bob' }), 0);
    const preview = await admin.ok('key/set', { key, customer: '', dry_run: true });
    assert.deepEqual(preview.changes, [{ field: 'customer', before: 'ann', after: '' }]);
    assert.match(preview.effects[0].text, /no longer applies to the key/);
    await admin.ok('key/create', { label: 'app', customer: 'di', update: true });
    assert.equal((await admin.ok('customer/show?name=di')).key, key);
    assert.equal((await admin.ok('customer/show?name=ann')).key, null);
    await admin.ok('key/set', { key, customer: '' });
    await until('a call for bob', async () => await served(secret, 1, { user: 'bob' }) === 1);
    assert.deepEqual(await spentByCustomer(admin, 11), { ann: '0.10', bob: '0.01' });
});

test('F123 a batch of a bound key counts towards its customer', async (t) => {
    const rig = await Batches.start(t, { nodes: 1, edges: 1 });
    const tenant = await Tenant.create(rig.cluster, 'batches', { deposit: '10' });
    await tenant.budget('customer', '*', '5');
    const client = rig.cluster.openai(1, (await tenant.key('app', '--customer', 'ann')).api_key);
    const line = { custom_id: '1', method: 'POST', url: '/v1/chat/completions', body: chat('tiny', { user: 'bob', max_tokens: 10 }) };
    const file = await client.files.create({ purpose: 'batch', file: await toFile(Buffer.from(JSON.stringify(line)), 'in.jsonl') });
    await client.batches.create({ input_file_id: file.id, endpoint: line.url, completion_window: '24h' });
    const used = async (name) => (await tenant.ctl('customer', 'show', name)).left_nanos < 500 * CENT;
    assert.deepEqual([await used('ann'), await used('bob')], [true, false]);
});

// In each chain, the first budget that exists replaces the others.
const CHAINS = {
    key: [{ subject: 'app' }, { subject: '*', team: 'free' }, { subject: '*' }],
    customer: [{ subject: 'ann' }, { subject: '*', team: 'free', default: true }, { subject: '*', default: true }],
    member: [{ subject: 'mia' }, { subject: '*', team: 'free' }, { subject: '*' }],
    env: [{ subject: 'prod' }],
    team: [{ subject: 'free' }],
    org: [{ window: 'absolute' }],
};
// These budgets are for other callers, or refuse no call to the model `flat`.
const BYSTANDERS = [{ scope: 'key', subject: '*', team: 'paid' }, { scope: 'customer', subject: 'bob' }, { scope: 'env', subject: 'dev' }];
const HARMLESS = [{ scope: 'customer', subject: 'ann', mode: 'alert_only' }, { scope: 'key', subject: 'app', models: ['other'] }];

test('F123 key show and customer show agree with the calls that follow, for many combinations of budgets', async () => {
    const chance = fixedChance(137);
    for (let round = 0; round < 24; round++) {
        const { org, admin, put } = await found(`mix-${round}`);
        const member = round % 3 === 0 ? (await join(cluster, org, `mia${round}@example.com`, 'member', ['--team', 'free'])).member : undefined;
        const { api_key: secret } = await admin.ok('key/create', { label: 'app', team: 'free', customer: 'ann', env: 'prod', member });
        const binding = new Map();
        for (const [scope, chain] of Object.entries(CHAINS).filter(([name]) => member || name !== 'member')) {
            const drawn = chain.filter(() => chance.below(2) === 0);
            for (const fields of drawn.toReversed()) {
                const [label, cents] = [`${scope} ${chain.indexOf(fields)}`, 1 + chance.below(9)];
                await put(label, cents, { scope, ...fields, ...(fields.subject === 'mia' && { subject: member }) });
                if (fields === drawn[0]) {
                    binding.set(label, cents);
                }
            }
        }
        await put('bystander', 1, chance.of(BYSTANDERS));
        await put('harmless', 1, chance.of(HARMLESS));
        const least = Math.min(...binding.values());
        const context = `seed ${chance.seed}, round ${round}`;

        const before = await admin.ok('key/show?key=app');
        assert.deepEqual(labels(before).toSorted(), [...binding.keys(), 'harmless'].toSorted(), context);
        assert.equal(before.left, binding.size > 0 ? dollars(least) : null, context);
        assert.equal(before.reset, before.binding?.reset ?? null, context);
        const ofCustomer = await admin.ok(`customer/show?name=ann${member ? '&key=app' : ''}`);
        assert.deepEqual([labels(ofCustomer), ofCustomer.left], [labels(before), before.left], context);

        const calls = await served(secret, 12, { user: 'bob' });
        assert.equal(calls, Math.min(least, 12), context);
        const afterwards = await settled(admin, 'key/show?key=app');
        assert.equal(afterwards.left, binding.size > 0 ? '0.00' : null, context);
        for (const { label, left } of afterwards.budgets.filter((row) => binding.has(row.label))) {
            assert.equal(left, dollars(binding.get(label) - calls), `${context}, ${label}`);
        }
        const mayKnow = labels(afterwards).filter((label) => !/^(env|team|org) /.test(label));
        assert.deepEqual(labels(await gateway(secret, '/v1/key')), mayKnow, context);
    }
});

test('F123 customer show follows the customer’s key to a new tier, and works before the first call', async () => {
    const { admin, put } = await found('tiers');
    await put('each', 5, { scope: 'customer', subject: '*', default: true });
    await put('each of paid', 30, { scope: 'customer', subject: '*', team: 'paid', default: true });
    await put('free tier', 3, { scope: 'key', subject: '*', team: 'free' });
    const show = async (query) => {
        const shown = await admin.ok(`customer/show?name=${query}`);
        return [shown.left, ...labels(shown)];
    };
    assert.deepEqual([await show('ann'), await show('ann&team=paid'), await show('ann&team=free')], [['0.05', 'each'], ['0.30', 'each of paid'], ['0.05', 'each']]);

    const { key } = await admin.ok('key/create', { label: 'ann', team: 'free', customer: 'ann' });
    assert.deepEqual([await show('ann'), await show('Ann')], [['0.03', 'free tier', 'each'], ['0.05', 'each']]);
    await admin.ok('key/set', { key, team: 'paid' });
    assert.deepEqual(await show('ann'), ['0.30', 'each of paid']);
    await admin.ok('key/create', { label: 'second', team: 'free', customer: 'ann' });
    assert.deepEqual([await show('ann'), await show('ann&key=ann')], [['0.03', 'free tier', 'each'], ['0.30', 'each of paid']]);
    await admin.ok('key/revoke', { key: 'second' });
    assert.deepEqual(await show('ann'), ['0.30', 'each of paid']);

    for (const [query, status, message] of [
        ['customer/show?name=bob&key=ann', 400, /key is bound to another customer/], ['customer/show?name=%20', 400, /name is empty/],
        ['customer/show?name=ann&key=ann&team=free', 400, /only one of the two/], ['customer/show?name=ann&team=9', 404, /team/],
        ['key/show?key=nobody', 404, /no such key/], ['key/show?key=%2399', 404, /key/], ['key/show', 400, /key is missing/]]) {
        const answer = await admin.send(query);
        assert.equal(answer.status, status, query);
        assert.match(answer.json.error.message, message);
    }
});

test('F123 key show names the refusal that every call gets', async () => {
    const { admin, put } = await found('refused');
    await put('own', 50, { scope: 'customer', subject: 'ann' });
    const { api_key: secret, key } = await admin.ok('key/create', { label: 'app', team: 'free', customer: 'ann' });
    for (const [refusal, status, change, undo] of [
        ['CUSTOMER_BLOCKED', 403, ['customer/block', { name: 'ann' }], ['customer/unblock', { name: 'ann' }]],
        ['KEY_BLOCKED', 401, ['key/set', { key, blocked: true }], ['key/set', { key, blocked: false }]],
        ['KEY_BLOCKED', 401, ['team/set', { team: 'free', blocked: true }], ['team/set', { team: 'free', blocked: false }]],
        ['PAUSED', 429, ['org/pause', {}], ['org/resume', {}]],
        ['KEY_REVOKED', 401, ['key/revoke', { key }]]]) {
        assert.equal((await admin.ok('key/show?key=app')).refusal, null);
        await admin.ok(...change);
        const shown = await admin.ok(`key/show?key=${key}`);
        assert.deepEqual([shown.refusal, shown.left, shown.reset], [refusal, '0.00', null]);
        assert.equal((await admin.ok('customer/show?name=ann')).blocked, refusal === 'CUSTOMER_BLOCKED');
        await until(`the refusal ${refusal}`, async () => (await call(secret, { user: 'bob' })).status === status);
        if (undo) {
            await admin.ok(...undo);
        }
    }
});

test('F123 key show says that nothing is left once the organisation’s balance is spent', async () => {
    const tenant = await Tenant.create(cluster, 'broke', { deposit: '0.02' });
    await tenant.budget('key', '*', '5');
    const { api_key: secret } = await tenant.key('app');
    assert.equal((await tenant.ctl('key', 'show', 'app')).refusal, null);
    assert.equal(await served(secret, 3), 2);
    await tenant.quiet();
    const shown = await tenant.ctl('key', 'show', 'app');
    assert.deepEqual([shown.refusal, shown.left, shown.budgets[0].left], ['INSUFFICIENT_CREDIT', '0.00', '4.98']);
});

test('F123 of two budgets that are used up, the later reset counts', async () => {
    const { admin, put } = await found('resets');
    const { api_key: secret } = await admin.ok('key/create', { label: 'app', customer: 'ann' });
    await put('day', 2, { scope: 'key', subject: 'app', window: 'daily' });
    await put('month', 2, { scope: 'customer', subject: 'ann' });
    assert.equal(await served(secret, 3), 2);
    const { reset, budgets } = await settled(admin, 'key/show?key=app');
    assert.deepEqual([reset, (await gateway(secret, '/v1/key')).binding.label], [budgets[1].reset, 'month']);
});

test('F123 GET /v1/key shows a child key its fixed customer’s budget, and nothing of its root, team or organisation', async () => {
    const { admin, put } = await found('child');
    await put('tier', 90, { scope: 'key', subject: '*', team: 'free' });
    await put('team', 80, { scope: 'team', subject: 'free', window: 'weekly' });
    await put('each', 2, { scope: 'customer', subject: '*' });
    const { api_key: root } = await admin.ok('key/create', { label: 'app', team: 'free' });
    assert.deepEqual(labels(await gateway(root, '/v1/key')), ['tier']);
    const { api_key: child } = await gateway(root, '/v1/keys', { budget: '3', customer: 'ann', label: 'job' });
    assert.equal(await served(child, 5), 2);
    await settled(admin, 'customer/show?name=ann');
    const info = await gateway(child, '/v1/key');
    assert.deepEqual([labels(info), info.customer, info.binding.scope], [['job', 'each'], 'ann', 'customer']);
    assert.match(info.summary, /^\$0\.00 of \$0\.02 left in this customer's monthly budget, until /);
    const { api_key: unnamed } = await gateway(root, '/v1/keys', { budget: '3', label: 'free job' });
    assert.deepEqual(labels(await gateway(unnamed, '/v1/key')), ['free job']);
    assert.equal((await new Admin(url).bearer(root).send('key/show?key=app')).status, 403);
});

test('F123 a member who sees only their own figures learns nothing about a customer by binding a key to it', async () => {
    const { org, admin, put } = await found('sight');
    await admin.ok('settings/set', { members_see: 'own' });
    await put('secret', 7, { scope: 'customer', subject: 'ann' });
    await put('each member', 9, { scope: 'member', subject: '*' });
    const shared = await admin.ok('key/create', { label: 'shared', customer: 'ann' });
    const max = await join(cluster, org, 'max@example.com');
    const own = await max.ok('key/create', { label: 'mine', customer: 'ann' });
    const shown = await max.ok('key/show?key=mine');
    assert.deepEqual([labels(shown), shown.org_balance], [['each member'], null]);
    assert.deepEqual(labels(await gateway(own.api_key, '/v1/key')), ['each member']);
    assert.deepEqual([(await max.send(`key/show?key=%23${shared.key}`)).status, (await max.send('customer/show?name=ann')).status], [404, 403]);
    assert.equal((await admin.ok('customer/show?name=ann')).key, shared.key);
});

test('F123 a customer’s key learns no amount or name of a budget that it shares', async () => {
    const { admin, put } = await found('stranger');
    await admin.ok('team/create', { name: 'secret team' });
    const create = async (label, more) => (await admin.ok('key/create', { label, team: 'secret team', env: 'prod', ...more })).api_key;
    const [bound, staff] = [await create('ann', { customer: 'ann' }), await create('staff')];
    const { api_key: child } = await gateway(bound, '/v1/keys', { budget: '3' });
    const refusal = async (secret, path, body = chat('flat')) => {
        const answer = await fetch(cluster.edgeUrl(1) + path, {
            method: 'POST', headers: { authorization: `Bearer ${secret}`, 'content-type': 'application/json', 'user-agent': 'claude-cli/2.0.0' },
            body: JSON.stringify(body),
        });
        assert.equal(answer.status, 402);
        return JSON.stringify([...answer.headers, await answer.json()]);
    };
    const isHidden = [[{ scope: 'org' }, true], [{ scope: 'team', subject: 'secret team' }, true], [{ scope: 'env', subject: 'prod' }, true],
        [{ scope: 'model', subject: 'flat' }, true], [{ scope: 'key', subject: '*' }, false], [{ scope: 'customer', subject: '*' }, false]];
    for (const [fields, hidden] of isHidden) {
        const { budget } = await put('secret plan', 0, { ...fields, limit: '0.00777' });
        assert.match(await refusal(staff, '/v1/chat/completions', chat('flat', { user: 'bob' })), /of \$0\.00777 left.*secret plan/);
        const answers = [await refusal(bound, '/v1/chat/completions'), await refusal(child, '/v1/chat/completions')];
        if (fields.scope !== 'model') {
            answers.push(await refusal(bound, '/v1/holds', { tool: 'search', amount: '0.02' }));
        }
        for (const answer of answers) {
            assert.equal(/0\.00777|secret/.test(answer), !hidden, answer);
        }
        assert.equal(/0\.00777|secret plan/.test(JSON.stringify(await gateway(bound, '/v1/key'))), !hidden, fields.scope);
        await admin.ok('budget/delete', { budget });
    }
});

test('F123 key show and customer show on a terminal and as JSON', async () => {
    const { tenant, put } = await found('screen');
    await put('free tier', 420, { scope: 'key', subject: '*', team: 'free' });
    await tenant.key('app', '--team', 'free', '--customer', 'ann');
    const shown = await tenant.ctl('key', 'show', 'app');
    assert.deepEqual([shown.label, shown.customer, shown.team_name, shown.left, shown.org_balance], ['app', 'ann', 'free', '4.20', '100.00']);
    const screen = await screenOf(tenant, 'key show app');
    assert.match(screen, /^\$4\.20 left until .+, in budget 1 \(key app\)\./);
    assert.match(screen, /customer +ann\s[^]*free tier +key app +\$4\.20\/month/);
    assert.match(await screenOf(tenant, 'customer show bob'), /No budget limits all its calls\. The organisation's balance allows only \$100\.00\./);
    await tenant.ctl('customer', 'block', 'ann');
    assert.match(await screenOf(tenant, 'customer show ann'), /All calls are refused: the customer is blocked\./);
});
