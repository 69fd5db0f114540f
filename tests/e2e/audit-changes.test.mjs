// SPDX-License-Identifier: Apache-2.0
// Changes of prices, plans and providers in the audit trail of the operator's organisation. The tests build on each other.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Admin } from './lib/admin.mjs';
import { join as joinOrg, startWithPeople } from './lib/people.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';
import { until } from './lib/wait.mjs';

const mock = await startMock({ after });
const m = new Machine({ after }, mock);
const { org, link } = await m.setup(...FREE_PORTS);
await m.run();
const url = new URL(link).origin, editToken = readFileSync(m.file('edit.token'), 'utf8').trim();
const invite = (...args) => joinOrg({ made: { web: url }, ctl: (...words) => m.ctl(...words) }, ...args);
const owner = await invite(org, 'olga@example.com', 'owner');
const trail = async (...words) => (await m.ctl('audit', '--org', org, ...words)).audit;
const isShared = ({ action }) => ['price_import', 'providers_put', 'plan_put', 'plan_retire'].includes(action);
await until("the courier to name the operator's organisation", async () => (await trail()).some(isShared));

test('F122_the_audit_trail_has_the_person_and_the_values_of_a_price', async () => {
    await m.ctl('price', 'set', 'tern', '--input', '1', '--output', '2');
    await owner.bearer(editToken).ok('price/set', { model: 'tern', output: '2.5' });
    const operator = await new Admin(url).session((await m.ctl('web')).link);
    await operator.bearer(editToken).ok('price/rollback', {});
    const rows = (await trail()).filter(({ after: state }) => state.startsWith('model="tern"'));
    assert.deepEqual(rows.map(({ role, who, before, after: state }) => [role, who, before, state]), [
        ['operator', '', 'model="tern" input=none output=none', 'model="tern" input=1.00 output=2.00'],
        ['service', owner.email, 'model="tern" output=2.00', 'model="tern" output=2.50'],
        ['operator', '', 'model="tern" output=2.50', 'model="tern" output=2.00'],
    ]);
    assert.match((await owner.send('audit?format=csv')).text, /olga@example\.com,.*output=2\.00.*output=2\.50/);
});

test('F122_the_audit_trail_has_the_values_of_a_plan_and_of_a_provider_but_no_secret', async () => {
    const set = (body) => owner.bearer(editToken).ok('provider/set', { name: 'openai', force: true, ...body });
    await m.ctl('provider', 'set', 'openai', '--set', 'price_factor=0.85');
    await set({ settings: ['price_factor=0.7', `base_url=${mock}/private-path/v1`], api_key: 'sk-a-second-secret-key' });
    await m.ctl('plan', 'create', '--name', 'pro', '--fee', '4%', '--max-rpm', '60');
    const [plan, provider] = (await owner.ok('audit?latest=yes')).audit;
    assert.match(plan.after, /^plan="pro" .*max_rpm=60/);
    assert.equal(provider.email, owner.email);
    const wordsOf = (state) => state.split(' ').slice(1).sort();
    assert.deepEqual(wordsOf(provider.before), ['api_key=hidden', `base_url="${mock}"`, 'price_factor="0.85"']);
    assert.deepEqual(wordsOf(provider.after), ['api_key=new', `base_url="${mock}"`, 'price_factor="0.7"']);
    assert.doesNotMatch(JSON.stringify(await trail()), /second-secret|private-path/);
});

test('F122_only_those_who_see_the_providers_get_these_entries', async () => {
    const { org: tenant } = await m.ctl('org', 'create', '--name', 'tenant');
    for (const reader of [await invite(tenant, 'tom@example.com', 'owner'), await invite(org, 'adam@example.com', 'admin')]) {
        const { audit } = await reader.ok('audit');
        assert.deepEqual([audit.length > 0, audit.filter(isShared)], [true, []]);
    }
    assert.deepEqual((await m.ctl('audit', '--org', tenant)).audit.filter(isShared), []);
});

test('F122_without_a_named_org_the_operator_gets_these_entries_only_in_the_sole_org', async (t) => {
    const { cluster, url: web } = await startWithPeople(t, { mail: false });
    await cluster.ctl('org', 'create', '--name', 'first');
    await cluster.ctl('plan', 'create', '--name', 'private', '--fee', '4%');
    const operator = await new Admin(web).session((await cluster.ctl('web')).link);
    const hasShared = async (name) => (await operator.ok(`audit?org=${name}`)).audit.some(isShared);
    assert.equal(await hasShared('first'), true);
    await cluster.ctl('org', 'create', '--name', 'second');
    assert.deepEqual([await hasShared('first'), await hasShared('second')], [false, false]);
});

test('F122_pages_in_both_directions_have_each_changed_model_once', async () => {
    const MODELS = 300, table = join(m.home, 'table');
    for (const input of [1, 2]) {
        writeFileSync(table, `${Array.from({ length: MODELS }, (_, i) => `model bird-${i}\ninput ${input} output 9\n`).join('')}`);
        await m.ctl('price', 'import', '--merge', table);
        await owner.ok('org/set', { low_balance: String(input) });
    }
    const [forwards, backwards] = [await trail(), await trail('--latest')];
    const texts = (rows) => rows.map(({ index, action, after: state }) => `${index} ${action} ${state}`).sort();
    assert.deepEqual(texts(backwards), texts(forwards));
    assert.equal(new Set(texts(forwards)).size, forwards.length);
    assert.deepEqual(forwards.map(({ index }) => index), backwards.map(({ index }) => index).reverse());
    const birds = (rows) => rows.filter(({ after: state }) => /^model="bird-\d+" input=2\.00$/.test(state)).length;
    assert.deepEqual([birds(forwards), birds((await m.ctl('audit', '--group')).audit)], [MODELS, MODELS]);

    const lastSeen = forwards.findLast(isShared).number; // A script goes on after this number, and must lose nothing.
    assert.deepEqual((await trail('--after', String(lastSeen))).at(-1), forwards.at(-1));
});

test('F122_a_price_rollback_with_one_id_runs_once', async () => {
    for (const way of [[], ['--url', url, '--token-file', m.file('edit.token')]]) {
        await m.ctl('price', 'set', 'tern', '--input', '100');
        const words = ['price', 'rollback', '--id', (await m.ctl('uuid')).uuid, ...way];
        const first = await m.ctl(...words);
        if (way.length === 0) {
            await assert.rejects(m.ctl(...words), /COMMAND_ID_REUSED/);
        } else {
            assert.deepEqual(await m.ctl(...words), first);
        }
        assert.equal((await m.ctl('price', 'show', 'tern')).input, '1.00');
    }
});
