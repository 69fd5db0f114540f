// SPDX-License-Identifier: Apache-2.0
// What each earlier release has stored for its own features (tests/released) goes on at today's highest level.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Direct } from '../released/direct.mjs';
import { CENT, release as releaseOf, reserve, units } from '../released/holds.mjs';
import { LAST_RELEASE, releasesWithLevel } from '../released/releases.mjs';
import { firstAddedEdge, suffixed } from '../released/routing.mjs';
import { ofCustomer } from '../released/tiers.mjs';
import { Admin } from './lib/admin.mjs';
import { signedIn, stranger } from './lib/people.mjs';
import { run } from './lib/process.mjs';
import { NEW_LEVEL, differences, openFixture } from './lib/released.mjs';
import { Scim } from './lib/scim.mjs';
import { call, proveAll, start, startEdge } from './lib/stored.mjs';
import { startStripe } from './lib/stripe.mjs';
import { chat, nanos } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

/** A stand-in for Stripe that has the fixture's account. */
async function storedStripe(t, { cluster, stored, clock }) {
    const stripe = await startStripe(t), conf = join(cluster.dir, 'edge-1.conf');
    const secret = (name) => readFileSync(join(cluster.dir, name), 'utf8').split('\n')[0];
    stored.service.stripe.forEach((object) => stripe.objects.set(object.id, object));
    stripe.advance(Math.round((clock.now() - Date.now()) / 1000));
    writeFileSync(conf, readFileSync(conf, 'utf8').replace(/^api_url = .*$/m, `api_url = ${stripe.url}\nca = ${stripe.ca}`));
    return Object.assign(stripe, { secretKey: secret('stripe.key'), webhookSecret: secret('stripe.whsec'), webhookUrl: `${cluster.made.web}/stripe/webhook` });
}

async function serviceGoesOn(t, release) {
    const opened = await openFixture(t, release), { cluster, stored, clock } = opened, { service, keys, holds } = stored, { web } = cluster.made;
    const stripe = await storedStripe(t, opened);
    const hooli = (...words) => cluster.ctl(...words, '--org', stored.orgs.hooli);
    const balance = async () => (await hooli('org', 'show')).balance_nanos;
    await start(cluster);
    assert.equal((await cluster.ctl('cluster', 'upgrade')).changed, NEW_LEVEL > LAST_RELEASE.level);
    await startEdge(cluster);

    await t.test('a session, a password, an invitation and a personal key work', async () => {
        assert.equal((await new Admin(web, service.session).ok('whoami')).email, service.email);
        await stranger(web).ok('sign-in/password', { email: service.email, password: service.password });
        assert.equal((await signedIn(web, await stranger(web).send('invite/accept', { token: service.invitation })).ok('whoami')).role, 'admin');
        assert.equal((await call(cluster, keys.personal)).status, 200);
    });

    await t.test('the id of a response is still good, but only in its organisation', async () => {
        const followUp = (key) => call(cluster, key, '/v1/responses', { model: 'small', input: 'hi', previous_response_id: service.response });
        assert.deepEqual([(await followUp(keys.hooli)).status, (await followUp(keys.globex)).status], [200, 400]);
    });

    await t.test('a refund at Stripe takes a stored payment back', async () => {
        const before = await balance();
        stripe.refund(service.intent, 123);
        await until('the refund', async () => (await hooli('payment', 'show', '--payment', '3')).taken_back_nanos === nanos('1.23'));
        assert.equal(await balance(), before - nanos('1.23'));
    });

    await t.test('the running batch is settled at its stored prices', async () => {
        const direct = await Direct.make(release, cluster, clock), before = await balance();
        const { org, hold } = holds.batch, cred = readFileSync(join(cluster.dir, 'batches.token'), 'utf8').trim();
        const groups = direct.encode('batch_group', { input: 1000, units: units({ 0: 1000 }) });
        await direct.connect();
        const [{ code }] = await direct.send([['batch_settle', { org, cred }, { hold, id: 'batch_running', groups, answered: 7 }]]);
        await direct.close();
        assert.equal(code, 'OK');
        const { state, charged_nanos: charged } = await hooli('batch', 'show', '--batch', '4');
        assert.deepEqual([state, before - await balance()], ['settled', charged]);
        // 1,000 tokens at $1.33752 a million, and the fee of the plan, 20,001 ppm.
        assert.ok(Math.abs(charged - 1_337_520 * 1.020001) < 2, String(charged));
    });

    await t.test('a proof of the release holds against its head', async () => {
        const { heads } = await cluster.ctl('heads');
        await run(cluster.program('holdfast-replay'), ['--check-proof', join(cluster.dir, 'charge.proof'), '--head', heads.at(-1).hash]);
    });
    await proveAll(cluster, stored);
}

for (const { commit: release } of releasesWithLevel(7)) {
    test(`F43_the_people_payments_and_batches_of_${release}_go_on_at_the_highest_level`, (t) => serviceGoesOn(t, release));
}

test('F43_the_access_rules_provisional_prices_and_debts_of_671ea86_go_on_at_the_highest_level', async (t) => {
    const { cluster, stored, clock } = await openFixture(t, '671ea86'), { keys, tokens, holds, orgs } = stored;
    await start(cluster);
    await cluster.ctl('cluster', 'upgrade');
    await startEdge(cluster);

    const statusOf = async (key, model) => (await call(cluster, key, undefined, chat(model))).status;
    assert.deepEqual([await statusOf(keys.umbrella, 'large'), await statusOf(keys.narrow, 'large'), await statusOf(keys.blocked, 'small')], [200, 403, 401]);

    const scim = new Scim({ scim_url: `${cluster.made.web}/scim/v2`, admin_token: tokens.directory });
    assert.deepEqual((await scim.gets(200, 'GET', '/Users')).Resources.map(({ userName, active }) => [userName, active]),
        [['gus@example.com', true], ['hal@example.com', false]]);

    await cluster.ctl('price', 'set', 'large-3', '--like', 'small');
    assert.ok((await cluster.ctl('price', 'rebate')).given_back_nanos > 0);

    const direct = await Direct.make('671ea86', cluster, clock);
    await direct.connect();
    const [{ code }] = await direct.send([releaseOf(holds.owed)]);
    await direct.close();
    assert.deepEqual([code, (await cluster.ctl('org', 'show', '--org', orgs.indebted)).balance_nanos], ['OK', 0], 'the hold pays the debt');
    await proveAll(cluster, stored);
});

test('F43_the_child_keys_tools_and_shared_providers_of_c5cb549_go_on_at_the_highest_level', async (t) => {
    const { cluster, stored } = await openFixture(t, 'c5cb549'), { keys, orgs, service: { tool, providers } } = stored;
    const stark = (...words) => cluster.ctl(...words, '--org', orgs.stark);
    await start(cluster);
    await cluster.ctl('cluster', 'upgrade');
    await startEdge(cluster);

    const before = await stark('org', 'show');
    assert.equal((await call(cluster, keys.job, `/v1/holds/${tool.id}/settle`, { token: tool.token, amount: '0.03' })).status, 200);
    assert.equal((await stark('org', 'show')).usage_nanos, before.usage_nanos + nanos('0.03'));
    for (const [name, wanted] of Object.entries({ 'subagent': 200, 'poor child': 402, 'refused': 402, 'revoked child': 401, 'ended child': 401 })) {
        assert.equal((await call(cluster, keys[name])).status, wanted, name);
    }
    assert.ok(before.set_aside_nanos > 0);
    await stark('child', 'revoke', '--child', String(keys.job.child));
    assert.equal((await stark('org', 'show')).set_aside_nanos, 0);
    assert.equal((await call(cluster, keys.subagent)).status, 401);

    assert.deepEqual(differences(providers, await cluster.ctl('provider', 'show')), []);
    assert.equal((await cluster.ctl('provider', 'rollback')).version, providers.version + 1);
    await proveAll(cluster, stored);
});

test('F43_the_team_defaults_write_offs_and_pools_of_11b6b659_go_on_at_the_highest_level', async (t) => {
    const { cluster, stored, clock } = await openFixture(t, '11b6b659'), { keys, holds, orgs } = stored;
    const wayne = (...words) => cluster.ctl(...words, '--org', orgs.wayne);
    const statusOf = async (name) => (await call(cluster, keys[name])).status;
    await start(cluster);
    await cluster.ctl('cluster', 'upgrade');
    await startEdge(cluster);

    assert.deepEqual([await statusOf('overrun child'), await statusOf('freed child')], [402, 200]);
    await wayne('adjust', '--hold', holds['overrun child'].hold, '--amount', '0', '--free-budget');
    assert.equal(await statusOf('overrun child'), 200);
    assert.equal((await wayne('budget', 'show', '--budget', 'all')).written_off_nanos, 0);

    const direct = await Direct.make('11b6b659', cluster, clock);
    await direct.connect();
    const beyondTheTeamsDefault = reserve({ keys, priceVersion: (await cluster.ctl('price', 'list')).version }, 'in a team');
    const results = await direct.send([beyondTheTeamsDefault, ...[holds.pooled, holds.shrunk, holds.leased].map(releaseOf)]);
    await direct.close();
    assert.deepEqual(results.map(({ code }) => code), ['REQUEST_EXCEEDS_BUDGET', 'OK', 'OK', 'OK']);
    for (const budget of [['all'], ['each-model', '--name', 'large']]) {
        assert.equal((await wayne('budget', 'show', '--budget', ...budget)).held_nanos, 0);
    }
    await proveAll(cluster, stored);
});

test('F43_the_leads_sign_ins_and_restore_of_db718756_go_on_at_the_highest_level', async (t) => {
    const { cluster, stored } = await openFixture(t, 'db718756'), { keys, orgs, service: { sessions } } = stored;
    const [lead, dev, finance] = ['lead', 'dev', 'finance'].map((name) => new Admin(cluster.made.web, sessions[name]));
    const tyrell = (...words) => cluster.ctl(...words, '--org', orgs.tyrell);
    const raised = async () => (await tyrell('budget', 'show', '--budget', 'each', '--member', 'dev@example.com')).raised_nanos;
    await start(cluster);
    await cluster.ctl('cluster', 'upgrade');
    await startEdge(cluster);

    assert.deepEqual([(await call(cluster, keys['signed in'])).status, (await call(cluster, keys['signed out'])).status], [200, 401]);
    assert.deepEqual([(await finance.send('statement')).status, (await dev.send('statement')).status], [200, 403]);
    assert.equal(await raised(), nanos('0.50'));
    await tyrell('team', 'create', '--name', 'blue');
    await tyrell('member', 'set', '--member', 'dev@example.com', '--team', 'blue');
    assert.equal(await raised(), 0, "the lead's stored raise ends when the member leaves the team");
    await tyrell('member', 'set', '--member', 'dev@example.com', '--team', 'red');
    const { budget } = await tyrell('budget', 'show', '--budget', 'each', '--member', 'dev@example.com');
    await lead.ok('budget/raise', { budget, name: String((await dev.ok('whoami')).member), by: '0.60' });
    assert.equal(await raised(), nanos('0.60'));

    assert.equal((await tyrell('org', 'show')).refusal_mail, false, 'an older organisation must ask for these mails');
    assert.equal((await cluster.ctl('status')).restores.length, 1);
    const forget = async (setting) => (await cluster.tryCtl('cluster', 'forget', setting)).status;
    assert.deepEqual([await forget('openai_reporting_key'), await forget('anthropic_reporting_key')], [0, 1]);
    await proveAll(cluster, stored);
});

for (const { commit: release } of releasesWithLevel(18).slice(0, 1)) {
    test(`F43_the_ceiling_model_limits_and_blocks_of_${release}_go_on_at_the_highest_level`, async (t) => {
        const { cluster, stored } = await openFixture(t, release), { keys, orgs, service } = stored, { web } = cluster.made;
        const [lead, barred] = ['invited lead', 'barred'].map((name) => new Admin(web, service.sessions[name]));
        const statusOf = async (name, model) => (await call(cluster, keys[name], undefined, chat(model))).status;
        const unblock = async (key) => (await lead.send('key/set', { key, blocked: false })).status;
        await start(cluster);
        await cluster.ctl('cluster', 'upgrade');
        await startEdge(cluster);

        const conflict = await cluster.tryCtl('org', 'set', '--allow-unpriced', 'yes', '--org', orgs.soylent);
        assert.equal(conflict.json.error.code, 'CEILING_CONFLICT');
        assert.deepEqual([await statusOf('patterned child', 'small'), await statusOf('patterned child', 'large')], [200, 403]);
        assert.deepEqual([await statusOf('limited', 'large'), await statusOf('limited', 'large'), await statusOf('limited', 'small')], [200, 429, 200]);
        assert.deepEqual([await unblock('lead-blocked'), await unblock('admin-blocked')], [200, 403]);
        assert.equal((await barred.send('key/create', { label: 'another' })).status, 403);

        await stranger(web).ok('invite/accept', { token: service.leadInvitation });
        const joined = await cluster.ctl('member', 'show', '--member', 'next-lead@example.com', '--org', orgs.soylent);
        assert.deepEqual([joined.lead, joined.finance], [true, true]);
        await proveAll(cluster, stored);
    });
}

test('the routing suffixes, larger holds and added edges of 10d0dfa8 go on at the highest level', async (t) => {
    const { cluster, stored, clock } = await openFixture(t, '10d0dfa8'), { keys, holds, orgs } = stored;
    const heldNanos = async () => (await cluster.ctl('org', 'show', '--org', orgs.wonka)).held_nanos;
    await start(cluster);
    await cluster.ctl('cluster', 'upgrade');
    assert.equal(await heldNanos(), (40 + 46) * CENT);

    const { version: priceVersion } = await cluster.ctl('price', 'list');
    const direct = await Direct.make('10d0dfa8', cluster, clock);
    await direct.connect();
    // As an edge does, the test learns the version of the rules from a refusal.
    const rules = (await direct.send([reserve({ keys, priceVersion }, 'routed', { rules_version: 999 })]))[0].body[2];
    const results = await direct.send([
        reserve({ keys, priceVersion }, 'routed', { ...suffixed('exacto', 6 * CENT), rules_version: rules }),
        firstAddedEdge({ cred: cluster.operatorToken() }, 12),
        releaseOf(holds['as wanted']),
        releaseOf(holds['less than wanted']),
    ]);
    await direct.close();
    assert.deepEqual(results.map(({ code }) => code), ['BUDGET_EXCEEDED', 'VERSION_CONFLICT', 'OK', 'OK']);
    assert.equal(await heldNanos(), 0);
    await proveAll(cluster, stored);
});

test('the tiers of 63c1f8ae go on at the highest level', async (t) => {
    const { cluster, stored, clock } = await openFixture(t, '63c1f8ae'), { keys } = stored;
    await start(cluster);
    await cluster.ctl('cluster', 'upgrade');

    const { version: priceVersion } = await cluster.ctl('price', 'list');
    const direct = await Direct.make('63c1f8ae', cluster, clock);
    await direct.connect();
    const rules = (await direct.send([reserve({ keys, priceVersion }, 'shop', { rules_version: 999 })]))[0].body[2];
    const calls = [['shop', 'ann', 10], ['shop', 'cy', 10], ['pro-shop', 'bo', 20], ['pro-shop', 'di', 20], ['shop', 'vip', 50], ['shop', 'vip', 40]];
    const results = await direct.send(calls.map(([key, customer, cents]) =>
        reserve({ keys, priceVersion }, key, { ...ofCustomer(customer, cents), rules_version: rules })));
    await direct.close();
    assert.deepEqual(results.map(({ code }) => code), ['BUDGET_EXCEEDED', 'OK', 'BUDGET_EXCEEDED', 'OK', 'BUDGET_EXCEEDED', 'OK']);
    await proveAll(cluster, stored);
});
