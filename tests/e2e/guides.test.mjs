// SPDX-License-Identifier: Apache-2.0
// The commands of docs/guides work as they stand, pasted after `holdfastctl setup`.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { root } from './lib/place.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';

/** The sh blocks of a guide, in order. */
const blocks = (guide) => [...readFileSync(join(root, `docs/guides/${guide}.md`), 'utf8').matchAll(/^```sh\n(.*?)^```$/gms)]
    .map((match) => match[1]);
const field = (name, printed) => new RegExp(`^${name} +(\\S+)$`, 'm').exec(printed)[1];

/** A running machine. paste(...blocks) returns what they print; accept(printed) opens the invitation's link in it. */
async function setUp(t) {
    const m = new Machine(t, await startMock(t));
    await m.setup(...FREE_PORTS);
    await m.run();
    const paste = (...texts) => m.shell(texts.join(''), { HOLDFAST_CTL_CONF: m.dir, HOLDFAST_SESSION_FILE: join(m.home, 'session') });
    const accept = (printed) => {
        const link = field('link', printed);
        return paste(`holdfastctl login --url ${new URL(link).origin} --link '${link}'`);
    };
    return { m, paste, accept };
}

test('F49_F90_each_member_gets_a_budget', async (t) => {
    const { m, paste, accept } = await setUp(t);
    const [team, members, teamDefault, tier, lead] = blocks('budgets');
    const limitOf = async (email) => {
        m.key = field('api_key', await paste(`holdfastctl key create --member ${email}`));
        return (await m.call()).headers.get('x-holdfast-budget-limit');
    };
    await paste(team);
    for (const person of ['ann@example.com', 'bob@example.com --team research']) {
        await accept(await paste(`holdfastctl member invite --email ${person}`));
    }
    await paste(members);
    assert.deepEqual([await limitOf('ann@example.com'), await limitOf('bob@example.com')], ['500.00', '200.00']);
    const own = (await m.ctl('budget', 'list', '--member', 'ann@example.com')).budgets;
    assert.deepEqual(own.map((b) => [b.limit, b.spent_nanos > 0]).sort(), [['50.00', false], ['500.00', true]]);
    await paste(teamDefault);
    assert.equal(await limitOf('bob@example.com'), '250.00');
    await paste(lead);
    assert.equal((await m.ctl('member', 'show', '--member', 'ann@example.com')).lead, true);
    m.key = field('api_key', await paste(tier));
    assert.equal((await m.call()).headers.get('x-holdfast-budget-limit'), '50.00');
});

test('F16_F18_an_example_for_each_mode_and_template', async (t) => {
    const { m, paste } = await setUp(t);
    const reset = blocks('budgets').find((block) => block.includes('budget delete'));
    const examples = blocks('budgets').filter((block) => block !== reset && !/--scope member|--member|--team pro /.test(block));
    m.key = field('api_key', await paste(...examples));
    const { budgets } = await m.ctl('budget', 'list');
    assert.deepEqual(budgets.map((b) => [b.mode, b.scope, b.window, b.limit, b.soft_limit, b.raised]), [
        ['hard_block', 'org', 'monthly', '1000.00', '0.00', '0.00'],
        ['hard_block', 'team', 'monthly', '400.00', '0.00', '50.00'],
        ['hard_block', 'customer', 'daily', '2.00', '0.00', '0.00'],
        ['hard_block', 'customer', 'daily', '0.10', '0.00', '0.00'],
        ['hard_block', 'customer', 'daily', '5.00', '0.00', '0.00'],
        ['hard_block', 'env', 'monthly', '50.00', '0.00', '0.00'],
        ['hard_block', 'session', 'absolute', '5.00', '0.00', '0.00'],
        ['auto_downgrade', 'team', 'daily', '10.00', '8.00', '0.00'],
        ['throttle', 'agent', 'monthly', null, '5.00', '0.00'],
        ['alert_only', 'key', 'monthly', '20.00', '0.00', '0.00'],
        ['hard_block', 'org', 'daily', '10.00', '0.00', '0.00'],
        ['auto_downgrade', 'org', 'daily', '100.00', '80.00', '0.00'],
        ['hard_block', 'org', 'monthly', '1000.00', '0.00', '0.00'],
    ]);
    const call = async () => {
        const { status, headers } = await m.call('gpt-4o');
        return [status, headers.get('x-holdfast-downgraded-from')];
    };
    assert.deepEqual(await call(), [200, null]);
    await m.ctl('budget', 'put', '--budget', '8', '--soft-limit', '0.000001');
    assert.deepEqual(await call(), [200, 'gpt-4o']);

    const spent = async (label) => (await m.ctl('budget', 'show', '--budget', label)).spent_nanos;
    assert.ok(await spent('research') > 0);
    await paste(reset);
    assert.equal(await spent('research'), 0);
    assert.ok(await spent('monthly') > 0, 'a reset leaves other budgets alone');

    await m.ctl('budget', 'put', '--budget', 'end-users', '--limit', '0.0000001');
    assert.equal((await m.call('gpt-4o', { user: 'user-1234' })).status, 402);
    assert.equal((await m.call('gpt-4o')).status, 200);
});

test('F49_the_guides_on_limits_people_statements_and_selling', async (t) => {
    const { m, paste, accept } = await setUp(t);
    await paste(...blocks('rate-limits'));
    assert.equal((await m.call(undefined, { user: 'globex' })).headers.get('x-ratelimit-limit-requests'), '600');

    const [invite, importPeople, restrict] = blocks('people');
    await accept(await paste(invite));
    writeFileSync(join(m.home, 'people.csv'), 'email,role,team\nbob@example.com,member,\n');
    assert.match(await paste(importPeople), /bob@example.com .*invited/);
    await accept(await paste('holdfastctl member invite --email bob@example.com'));
    await paste(restrict);
    assert.equal((await m.call('gpt-4o')).status, 403);
    const [link] = blocks('sign-in'); // The other block is for a laptop, and script.test.mjs covers its commands.
    assert.match(await paste(link, ...blocks('scim')), /^link +http[^]*\/scim\/v2/m);

    // The organisation is new, so its calls are in this month.
    assert.match(await paste(...blocks('statements')), /Closing balance/);
    assert.match(await paste(...blocks('statements').map((block) => block.replaceAll('--month last', '--month this'))), /2026-117.*globex/);

    await accept(await paste(...blocks('selling-access')));
    const { balance, fee_ppm: fee } = await m.ctl('org', 'show', '--org', 'globex');
    assert.deepEqual([balance, fee], ['100.00', 40000]);
});
