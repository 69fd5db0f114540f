// SPDX-License-Identifier: Apache-2.0
// Today's programs on the clusters that earlier releases have stored (tests/released). For b675346, see migrate.test.mjs.
import assert from 'node:assert/strict';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Direct } from '../released/direct.mjs';
import { release as releaseOf, reserve, units } from '../released/holds.mjs';
import { releasesWithLevel } from '../released/releases.mjs';
import { Admin } from './lib/admin.mjs';
import { signedIn, stranger } from './lib/people.mjs';
import { run } from './lib/process.mjs';
import { NEW_LEVEL, adoptJournals, differences, openFixture } from './lib/released.mjs';
import { Scim } from './lib/scim.mjs';
import { startStripe } from './lib/stripe.mjs';
import { chat, edgesReady, nanos, nodesAgree, readLog } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const NODES = [1, 2, 3];
/** These change while the test runs: a forecast, and the state of a channel whose courier has gone. */
const BY_THE_CLOCK = /\.forecast(_nanos)?: was "?[\d.]+"?, is "?[\d.]+"?$|\.state: was "(failing|given_up)", is "unserved"$/;
/** 671ea86 had called its courier gone. That is not stored: a new leader first gives a courier time to come. */
const COURIER_GONE = /\.courier: was "gone"|\.notice: was "nothing delivers alerts: the courier does not run|\.state: was "unserved", is "(failing|given_up)"$/;
/** From level 14 on, the call of a fixture's killed edge counts as a parallel one until its lease lapses, about 40 seconds after the start. */
const LEASE_LAPSED = /^limit list .*\.running: was 2, is 1$/;

async function succeeds(running) {
    const result = await running;
    assert.equal(result.status, 0, result.stderr + result.stdout);
    return result;
}

/** The arguments with which replay must reach the release's last entry on any node. */
const toHead = (cluster, { head }) => ['--archive', join(cluster.dir, 'archive'), '--expect-head', `${head.index}:${head.chain}`];

async function start(cluster, nodes = NODES) {
    await Promise.all(nodes.map((n) => cluster.startNode(n)));
    await cluster.leader();
    await until('the usage stores', async () =>
        (await cluster.ctl('status')).nodes.filter((node) => node.usage_lag === 0).length === nodes.length);
}

/** Before 0.10.0, a statement had a rebate in the line of its calls. */
function withRebatesNetted(answer) {
    const lines = [];
    for (const line of answer.currency ? answer.lines : []) {
        const calls = lines.at(-1);
        if (line.rebate && calls?.model === line.model && calls.team_number === line.team_number) {
            calls.amount_nanos += line.amount_nanos;
            calls.amount = (calls.amount_nanos / 1e9).toFixed(9).replace(/0{1,7}$/, '');
        } else {
            lines.push(line);
        }
    }
    return answer.currency ? { ...answer, lines } : answer;
}

const asInRelease = (old, today) => (old.currency && old.lines.some((line) => line.rebate) ? today : withRebatesNetted(today));

/** What the release answered, and today's programs answer otherwise. */
async function changedAnswers(cluster, answers) {
    const found = [];
    for (let i = 0; i < answers.length; i += 8) {
        found.push(...await Promise.all(answers.slice(i, i + 8).map(async ({ args, json }) =>
            differences(json, asInRelease(json, await cluster.ctl(...args)), `${args.join(' ')} `))));
    }
    return found.flat().filter((line) => ![BY_THE_CLOCK, COURIER_GONE, LEASE_LAPSED].some((pattern) => pattern.test(line)));
}

async function startEdge(cluster) {
    await cluster.startEdge(1);
    await edgesReady(cluster);
}

async function call(cluster, { api_key: apiKey }, path = '/v1/chat/completions', body = chat('small')) {
    const answer = await fetch(`${cluster.edgeUrl(1)}${path}`, {
        method: 'POST',
        headers: { 'authorization': `Bearer ${apiKey}`, 'content-type': 'application/json' },
        body: JSON.stringify(body),
    });
    await answer.text();
    return answer;
}

/** A call with a stored key is charged as it says. Keys that were refused stay refused. */
async function goesOn(cluster, { keys, orgs }) {
    const balance = async () => (await cluster.ctl('org', 'show', '--org', orgs.globex)).balance_nanos;
    const before = await balance();
    const { status, headers } = await call(cluster, keys.globex);
    assert.equal(status, 200);
    const cost = nanos(headers.get('x-holdfast-request-cost'));
    assert.ok(cost > 0);
    assert.equal(await balance(), before - cost);
    const expected = { 'web': 200, 'rotated': 200, 'before rotation': 401, 'revoked': 401, 'expired': 401, 'tight': 429, 'initech': 402 };
    for (const [name, wanted] of Object.entries(expected)) {
        assert.equal((await call(cluster, keys[name])).status, wanted, name);
    }
    const again = await cluster.tryCtl('deposit', '--amount', '5', '--reference', 'pay-1', '--org', orgs.acme);
    assert.equal(again.json.error.code, 'REFERENCE_USED');
}

async function proveAll(cluster, stored) {
    await nodesAgree(cluster);
    for (const n of NODES) {
        assert.equal((await succeeds(cluster.replay(n, ...toHead(cluster, stored)))).json.drift_nanos, 0);
    }
}

for (const { commit: release, level } of releasesWithLevel(1)) {
    test(`F44_the_log_of_${release}_replays_to_the_same_chain`, async (t) => {
        const { cluster, stored } = await openFixture(t, release);
        for (const n of NODES) {
            const { json } = await succeeds(cluster.replay(n, ...toHead(cluster, stored)));
            const varying = { seconds: 0, data: '' };
            const { orgs } = stored.replays[0]; // for the killed node 2, the release left committed entries out of its sums
            assert.deepEqual(differences({ ...stored.replays[n - 1], orgs, ...varying }, { ...json, ...varying }), []);
            assert.notEqual(json.reports.result, 'differ');
        }
        const { chains, commands } = await readLog(cluster, 1);
        assert.ok(stored.receipts.length > 100);
        for (const { code, receipt } of stored.receipts) {
            const [index, ordinal, chain] = receipt.split(':');
            assert.equal(chains.get(Number(index)), chain, receipt);
            assert.equal(commands.find((line) => `${line.index}:${line.ordinal}` === `${index}:${ordinal}`).result.code, code, receipt);
        }
        for (const { receipt } of [stored.receipts[0], stored.receipts.at(-1)]) { // in the archive, and in the log
            await succeeds(cluster.replay(3, ...toHead(cluster, stored), '--verify-receipt', receipt));
        }
    });

    test(`F43_the_cluster_of_${release}_answers_as_before_and_goes_on`, async (t) => {
        const { cluster, stored } = await openFixture(t, release);
        const acme = () => cluster.ctl('org', 'show', '--org', stored.orgs.acme);
        await start(cluster);
        assert.deepEqual(await changedAnswers(cluster, stored.answers), []);

        await t.test('the settlement in the journal arrives once', async () => {
            const journals = join(cluster.dir, 'data/edge-1');
            cpSync(journals, `${journals}.kept`, { recursive: true });
            const before = await acme();
            await startEdge(cluster);
            const settled = await until('the settlement', async () => {
                const org = await acme();
                return org.open_holds === before.open_holds - 1 && org;
            });
            assert.equal(settled.settled, before.settled + 1);
            assert.ok(settled.usage_nanos > before.usage_nanos);
            await cluster.endEdge(1);
            cpSync(`${journals}.kept`, journals, { recursive: true }); // as if the edge had died before it noted the answer
            adoptJournals(journals);
            await startEdge(cluster);
            const results = await until('the second settlement', async () => {
                const sent = (await readLog(cluster, 1)).commands
                    .filter(({ command }) => command.command === 'settle' && command.body.hold === stored.holds.journal.hold);
                return sent.length === 2 && sent.map(({ result }) => result.code);
            }, { everyMs: 200 });
            assert.deepEqual(results, ['OK', 'OK']);
            assert.deepEqual(await acme(), settled);
        });

        await t.test('at its own level', async () => {
            assert.equal((await cluster.ctl('cluster', 'status')).level, level);
            await goesOn(cluster, stored);
        });

        await t.test('at the highest level', async () => {
            assert.equal((await cluster.ctl('cluster', 'upgrade')).changed, NEW_LEVEL > level);
            await goesOn(cluster, stored);
            await proveAll(cluster, stored);
        });
    });

    test(`F44_the_state_of_${release}_is_rebuilt_from_its_log`, async (t) => {
        const { cluster, stored } = await openFixture(t, release);
        await Promise.all([1, 2].map((n) => succeeds(cluster.ledger('rebuild', n))));
        await start(cluster, [1, 2]);
        assert.deepEqual(await changedAnswers(cluster, stored.answers), []);
    });

    test(`F45_the_backup_of_${release}_is_restored_and_its_usage_is_made_anew`, async (t) => {
        const { cluster, stored } = await openFixture(t, release);
        const conf = join(cluster.dir, 'cluster.conf');
        writeFileSync(conf, readFileSync(conf, 'utf8').replace(/^uuid = \S+/m, 'uuid = 01900000-0000-7000-8000-000000000001'));
        for (const n of [1, 2]) {
            rmSync(cluster.dataDir(n), { recursive: true });
            await succeeds(cluster.ledger('restore', n, '--from', join(cluster.dir, 'backup')));
            await succeeds(cluster.replay(n, '--expect-head', stored.backup.head, '--usage', join(cluster.dataDir(n), 'usage')));
        }
        await start(cluster, [1, 2]);
        // Two holds were charged after more than 30 days. A running node has forgotten their names by then; replay has not.
        const withoutNames = stored.answers.filter(({ args }) => !/^(calls|facts)|--by (?!team|key)/.test(args.join(' ')));
        assert.deepEqual(await changedAnswers(cluster, withoutNames), []);
    });

    test(`F43_the_cluster_of_${release}_starts_years_later`, async (t) => {
        const { cluster, stored } = await openFixture(t, release, { later: '2040-06-01T00:00Z' });
        await start(cluster);
        await startEdge(cluster);
        assert.equal((await call(cluster, stored.keys.globex)).status, 200);
        await proveAll(cluster, stored);
    });
}

/** A stand-in for Stripe that has the fixture's account. */
async function storedStripe(t, { cluster, stored, clock }) {
    const stripe = await startStripe(t), conf = join(cluster.dir, 'edge-1.conf');
    const secret = (name) => readFileSync(join(cluster.dir, name), 'utf8').split('\n')[0];
    stored.service.stripe.forEach((object) => stripe.objects.set(object.id, object));
    stripe.advance(Math.round((clock.now() - Date.now()) / 1000));
    writeFileSync(conf, readFileSync(conf, 'utf8').replace(/^api_url = .*$/m, `api_url = ${stripe.url}\nca = ${stripe.ca}`));
    return Object.assign(stripe, { secretKey: secret('stripe.key'), webhookSecret: secret('stripe.whsec'), webhookUrl: `${cluster.made.web}/stripe/webhook` });
}

async function serviceGoesOn(t, release, level) {
    const opened = await openFixture(t, release), { cluster, stored, clock } = opened, { service, keys, holds } = stored, { web } = cluster.made;
    const stripe = await storedStripe(t, opened);
    const hooli = (...words) => cluster.ctl(...words, '--org', stored.orgs.hooli);
    const balance = async () => (await hooli('org', 'show')).balance_nanos;
    await start(cluster);
    assert.equal((await cluster.ctl('cluster', 'upgrade')).changed, NEW_LEVEL > level);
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

for (const { commit: release, level } of releasesWithLevel(7)) {
    test(`F43_the_people_payments_and_batches_of_${release}_go_on_at_the_highest_level`, (t) => serviceGoesOn(t, release, level));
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

    assert.equal((await cluster.ctl('status')).restores.length, 1);
    const forget = async (setting) => (await cluster.tryCtl('cluster', 'forget', setting)).status;
    assert.deepEqual([await forget('openai_reporting_key'), await forget('anthropic_reporting_key')], [0, 1]);
    await proveAll(cluster, stored);
});
