// SPDX-License-Identifier: Apache-2.0
// Budgets and dated names, write-offs, stopped keys, and defaults for a team's members. The keys speak
// at the ledger's port, where a call can report any cost. Each test has its own org.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import test, { after } from 'node:test';
import { DOLLAR, newChild } from './lib/cast.mjs';
import { Cluster } from './lib/cluster.mjs';
import { join } from './lib/people.mjs';
import { Port, credential } from './lib/port.mjs';
import { run } from './lib/process.mjs';
import { screenOf } from './lib/terminal.mjs';
import { SOURCE, Tenant, importPrices, priced } from './lib/tenant.mjs';

const cluster = await Cluster.start({ after }, { nodes: 1, edges: 1, initArgs: ['--web-port', '0'] });
const price = priced({ input_cost_per_token: '1e-6', output_cost_per_token: '1e-6' });
await importPrices(cluster, { small: price, 'gpt-5': price, 'gpt-5-2025-08-07': price });
const port = await Port.open({ after }, cluster);

/** Holds `held` dollars, and reports `cost`. Returns the hold, and the code of the reserve. */
async function pay(org, cred, held, cost = held, model = 'small') {
    const call = { hold: port.newId(), token: randomBytes(32) };
    const reserve = { token: call.token, ttl_us: 600e6, price_version: 1, candidates: [{ model, amount: held * DOLLAR }] };
    const [{ code }] = await port.batch([['reserve', { cred, id: call.hold }, reserve]]);
    if (code === 'OK') {
        await port.all([['settle', { org: org.org }, { ...call, source: SOURCE.provider, cost: cost * DOLLAR }]]);
    }
    return { code, hold: call.hold };
}

const codeOf = async (...args) => (await pay(...args)).code;
const makeOrg = (name, ...args) => Tenant.create(cluster, name, { deposit: '100', args: ['--allow-provider-cost', 'yes', ...args] });
const lineOf = async (org, kind) => (await org.ctl('attention')).attention.find((line) => line.kind === kind);
const piped = async (org, ...args) => (await run(cluster.program('holdfastctl'), [...args, '--org', org.org, '--config', cluster.dir], { env: cluster.env })).stdout;

async function cut(parent, dollars, more) {
    const text = credential('sk');
    await port.all([['child_create', { cred: parent }, { ...newChild(text), budget: dollars * DOLLAR, ...more }]]);
    return text;
}

async function personalKey(org, email, ...args) {
    await join(cluster, org.org, email, 'member', args);
    return (await org.key(email, '--member', email)).api_key;
}

test('a_write_off_uses_up_a_budget_until_adjust_frees_it', async () => {
    const org = await makeOrg('write-off', '--overrun-limit', '0');
    const budget = await org.budget('org', null, '10'), key = (await org.key('ci')).api_key;
    await pay(org, key, 1, 4);
    await pay(org, key, 1, 50);
    assert.equal(await codeOf(org, key, 1), 'BUDGET_EXCEEDED');
    const row = await org.counter(budget);
    assert.deepEqual([row.spent, row.written_off, row.left], ['2.00', '8.00', '0.00']);
    assert.equal((await org.show()).available, '98.00');
    assert.match(await piped(org, 'budget', 'list'), / WRITTEN OFF\n.* 8\.00\n$/);
    assert.match(await piped(org, 'budget', 'list', '--csv'), /,forecast_alert,written_off,team,team_name\n.*,8\.00,0,\n$/);

    const { text } = await lineOf(org, 'write_off');
    assert.match(text, /\$52\.00 was written off in 2 calls of small/);
    await org.ctl('adjust', '--hold', /hold (\S+)\.$/.exec(text)[1], '--amount', '0.5', '--free-budget', '--reason', 'a wrong report');
    const freed = await org.counter(budget);
    assert.deepEqual([freed.spent, freed.written_off, freed.left], ['1.50', '3.00', '5.50']);
    assert.equal(await codeOf(org, key, 1), 'OK');
    assert.match(await screenOf(org, 'calls'), /written off: \$49/);
    const { hold } = (await org.ctl('calls')).calls.find((call) => call.written_off === '3.00');
    assert.match(await screenOf(org, `adjust --hold ${hold} --amount 0 --free-budget`), /budgets no longer count/);
    assert.equal((await org.counter(budget)).left, '7.50');
});

test('attention_names_the_write_off_that_took_the_room', async () => {
    const org = await makeOrg('named', '--overrun-limit', '0');
    const budget = await org.budget('org', null, '4'), key = (await org.key('ci')).api_key;
    const second = { hold: port.newId(), token: randomBytes(32) };
    const reserve = { token: second.token, ttl_us: 600e6, price_version: 1, candidates: [{ model: 'small', amount: DOLLAR }] };
    await port.all([['reserve', { cred: key, id: second.hold }, reserve]]);
    await pay(org, key, 1, 3);
    await port.all([['settle', { org: org.org }, { ...second, source: SOURCE.provider, cost: 3 * DOLLAR }]]);
    const { text, advice } = await lineOf(org, 'write_off');
    assert.match(advice, /reports its own cost.*price update.*input_overhead_tokens.*lists the others\.$/);
    assert.match(text, /\$4\.00 was written off in 2 calls/);
    await org.ctl('adjust', '--hold', /hold (\S+)\.$/.exec(text)[1], '--amount', '0', '--free-budget', '--reason', 'a wrong report');
    assert.equal((await org.counter(budget)).left, '2.00');
});

test('count_spent_adds_up_a_model_and_its_dated_names', async () => {
    const org = await makeOrg('dated'), key = (await org.key('ci')).api_key;
    await pay(org, key, 3, 3, 'gpt-5');
    await pay(org, key, 2, 2, 'gpt-5-2025-08-07');
    await org.budget('model', '*', '6', '--count-spent');
    assert.deepEqual([await codeOf(org, key, 2, 2, 'gpt-5'), await codeOf(org, key, 1, 1, 'gpt-5')], ['BUDGET_EXCEEDED', 'OK']);
});

test('a_write_off_uses_up_a_child_key', async () => {
    const org = await makeOrg('child', '--overrun-limit', '0');
    const child = await cut((await org.key('ci')).api_key, 3);
    await pay(org, child, 1, 50);
    assert.equal(await codeOf(org, child, 1), 'BUDGET_EXCEEDED');
    const [row] = (await org.ctl('child', 'list')).children;
    assert.deepEqual([row.spent, row.written_off, row.left], ['1.00', '2.00', '0.00']);
    assert.match(await piped(org, 'child', 'list'), / WRITTEN OFF\n.* 2\.00\n$/);
    const answer = await fetch(`${cluster.edgeUrl(1)}/v1/keys/${row.child}`, { headers: { authorization: `Bearer ${child}` } });
    assert.equal((await answer.json()).written_off, '2.00');
});

test('a_stopped_key_keeps_nothing_aside', async () => {
    const org = await makeOrg('aside'), ann = 'eve@example.com';
    const other = (await org.key('other')).api_key;
    await cut(await personalKey(org, ann), 100, { set_aside: true });
    assert.notEqual(await codeOf(org, other, 1), 'OK');
    const line = await lineOf(org, 'set_aside');
    assert.match(`${line.text} ${line.advice}`, /'eve@example.com'.*\$100.*child revoke/);
    const ofOperator = (await cluster.ctl('status')).attention.find(({ kind }) => kind === 'set_aside');
    assert.deepEqual([line.severity, ofOperator.severity], ['warning', 'notice']);
    for (const blocked of ['yes', 'no']) {
        await org.ctl('member', 'set', '--member', ann, '--blocked', blocked);
        assert.equal(await codeOf(org, other, 1), 'OK');
    }
    assert.equal(await lineOf(org, 'set_aside'), undefined);
});

test('F90_a_teams_default_replaces_the_orgs_also_for_those_who_join_later', async () => {
    const org = await makeOrg('teams');
    await org.ctl('team', 'create', '--name', 'lab');
    await org.budget('member', '*', '2');
    const [released] = (await piped(org, 'budget', 'list')).split('\n');
    await org.budget('member', '*', '5', '--team', 'lab');
    assert.match(await piped(org, 'budget', 'list'), new RegExp(`^${released} +TEAM NAME\n.* -\n.* lab\n$`));
    assert.match(await piped(org, 'budget', 'list', '--csv'), /,team,team_name\n.*,0,\n.*,1,lab\n$/);
    const ann = await personalKey(org, 'ann@example.com', '--team', 'lab'), bo = await personalKey(org, 'bo@example.com');
    assert.deepEqual([await codeOf(org, ann, 5), await codeOf(org, ann, 1)], ['OK', 'BUDGET_EXCEEDED']);
    assert.deepEqual([await codeOf(org, bo, 2), await codeOf(org, bo, 1)], ['OK', 'BUDGET_EXCEEDED']);
    await org.budget('member', 'ann@example.com', '6');
    assert.deepEqual([await codeOf(org, ann, 2), await codeOf(org, ann, 1)], ['BUDGET_EXCEEDED', 'OK']);
    await assert.rejects(org.budget('org', null, '9', '--team', 'lab'), /--team needs the subject \*/);
});

test('F90_only_an_admin_of_the_org_changes_a_teams_default', async () => {
    const org = await makeOrg('sender'), other = await makeOrg('stranger');
    const tokenOf = async (tenant, role) => (await tenant.ctl('token', 'create', '--label', role, '--role', role)).admin_token;
    await org.ctl('team', 'create', '--name', 'lab');
    const budget = await org.budget('member', '*', '5', '--team', 'lab');
    const codes = async (head) => (await port.batch([['budget_put', head, { budget, limit: DOLLAR }], ['budget_delete', head, { budget }]]))
        .map(({ code }) => code);
    for (const cred of [await tokenOf(other, 'admin'), await tokenOf(org, 'viewer')]) {
        assert.deepEqual(await codes({ cred, org: org.org }), ['FORBIDDEN', 'FORBIDDEN']);
    }
    assert.equal((await org.counter(budget)).limit, '5.00');
    assert.deepEqual(await codes({ cred: await tokenOf(org, 'admin') }), ['OK', 'OK']);
});

test('F90_a_higher_daily_budget_names_the_monthly_default_that_it_lifts', async () => {
    const org = await makeOrg('lifted');
    const putDaily = async (...args) => (await org.ctl('budget', 'put', '--scope', 'member', '--window', 'daily', '--limit', '6', ...args)).notice;
    await org.ctl('team', 'create', '--name', 'lab');
    await org.ctl('budget', 'put', '--scope', 'member', '--subject', '*', '--limit', '2');
    assert.match(await putDaily('--subject', '*', '--team', 'lab'), /For this team it replaces.*No monthly limit is left.\n.*--limit 2\.00/);
    assert.match(await screenOf(org, 'budget put --scope member --subject * --team lab --limit 5'), /for each member of lab\n/);
    await join(cluster, org.org, 'cy@example.com', 'member', ['--team', 'lab']);
    await join(cluster, org.org, 'di@example.com');
    const file = `${cluster.dir}/lifted.json`;
    writeFileSync(file, JSON.stringify({ version: 2, budgets: [{ scope: 'member', subject: 'cy@example.com', window: 'daily', limit: 6 }] }));
    assert.match((await org.ctl('apply', file)).changes[0].notes.join(), /No monthly limit is left.*--limit 5\.00/);
    await org.ctl('budget', 'delete', '--budget', '4');
    assert.match(await putDaily('--subject', 'cy@example.com'), /No monthly limit is left.\n.*--limit 5\.00/);
    assert.match(await putDaily('--subject', 'di@example.com'), /No monthly limit is left.\n.*--limit 2\.00/);
});

test('F90_a_raise_of_a_default_that_does_not_bind_the_member_says_so', async () => {
    const org = await makeOrg('raised'), [fay, gus] = ['fay@example.com', 'gus@example.com'];
    const raise = async (budget, member) => (await org.ctl('budget', 'raise', '--budget', String(budget), '--member', member, '--by', '1')).notice;
    await org.ctl('team', 'create', '--name', 'lab');
    const ofOrg = await org.budget('member', '*', '2'), ofLab = await org.budget('member', '*', '5', '--team', 'lab');
    await join(cluster, org.org, fay, 'member', ['--team', 'lab']);
    await join(cluster, org.org, gus);
    assert.deepEqual([await raise(ofLab, fay), await raise(ofOrg, gus)], [undefined, undefined]);
    assert.match(await screenOf(org, `budget raise --budget ${ofLab} --member ${gus} --by 1 --dry-run`), /no effect now, because the member is not in the team 'lab'/);
    assert.match(await raise(ofOrg, fay), /no effect now, because this member has the budget of \$5.00 in total for each member of the team 'lab'/);
    await org.budget('member', fay, '6');
    assert.match(await raise(ofLab, fay), /no effect now, because this member has the budget of \$6.00/);
});

test('F90_an_org_file_of_either_version_has_team_defaults', async () => {
    for (const version of [1, 2]) {
        const org = await makeOrg(`file${version}`), file = `${cluster.dir}/org.json`;
        for (const limit of ['5.00', '7.00']) {
            const budgets = [{ scope: 'member', subject: '*', team: 'lab', window: 'monthly', limit }];
            writeFileSync(file, JSON.stringify({ version, teams: [{ name: 'lab' }], budgets }));
            await org.ctl('apply', file);
            assert.deepEqual((await org.ctl('export')).budgets, budgets);
        }
    }
});
