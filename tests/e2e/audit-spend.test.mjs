// SPDX-License-Identifier: Apache-2.0
// F123: `holdfast-replay --spend` gives the lines of a statement from a backup alone. HOLDFAST_SPEND_KEYS=100000 makes
// the large organisation so large.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { LAST_RELEASE } from '../released/releases.mjs';
import { Admin } from './lib/admin.mjs';
import { Cluster } from './lib/cluster.mjs';
import { WITH_DASHBOARD } from './lib/dashboard.mjs';
import { program } from './lib/place.mjs';
import { Port, credential, named, uuidText } from './lib/port.mjs';
import { run } from './lib/process.mjs';
import { Clock, openFixture } from './lib/released.mjs';
import { SOURCE, Tenant, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const KEYS = Number(process.env.HOLDFAST_SPEND_KEYS ?? 300);
const EVIL = '=1+1;@"x",\u009b';
const cluster = Cluster.make({ after }, { ...WITH_DASHBOARD, nodes: 1, edges: 1 });
const clock = new Clock(cluster);
const travel = (time) => clock.set(`2031-${time}Z`);
travel('01-10T12:00');
await cluster.init();
await cluster.startAll();
const PRICE = priced({ input_cost_per_token: '1e-6', output_cost_per_token: '1e-6' });
await importPrices(cluster, { small: PRICE, large: PRICE });
const port = await Port.open({ after }, cluster, clock);

const OPEN = ['--allow-provider-cost', 'yes', '--credit-line', 'unlimited'];
const acme = await Tenant.create(cluster, 'old-name', { args: [...OPEN, '--fee-ppm', '40000', '--time-zone', 'Europe/Amsterdam', '--overrun-limit', '0'] });
const shop = await Tenant.create(cluster, 'shop', { args: OPEN });
const admin = new Admin(cluster.made.web).bearer((await acme.ctl('token', 'create', '--label', 'test', '--expires', 'never')).admin_token);
await admin.ok('team/create', { name: 'research' });
await admin.ok('team/create', { name: 'support' });
const keys = {};
for (const [label, team] of [['lab', 'research'], ['desk', 'support'], ['solo']]) {
    keys[label] = (await admin.ok('key/create', { label, team })).api_key;
}

function reserve(amount, { key = keys.lab, model = 'small', customer = '' } = {}) {
    const it = { hold: port.newId(), token: randomBytes(32) };
    return [it, ['reserve', { cred: key, id: it.hold }, { token: it.token, ttl_us: 600e6, price_version: 1, customer, candidates: [{ model, amount }] }]];
}
async function hold(amount, who) {
    const [it, command] = reserve(amount, who);
    await port.all([command]);
    return it;
}
const ending = (it, cost, { org } = acme) => ['settle', { org }, { ...it, source: SOURCE.provider, cost, status: 200, units: [{ unit: 0, n: 11 }, { unit: 1, n: 7 }] }];
const settle = (it, cost) => port.all([ending(it, cost)]);
async function call(cost, who) {
    const it = await hold(2 * cost, who);
    await settle(it, cost);
    return it;
}

/** The backup has no usage store, so the sums can only come from its log. */
async function backUp(name) {
    const to = join(cluster.dir, name);
    const { status, stderr } = await cluster.ledger('backup', 1, '--to', to);
    assert.equal(status, 0, stderr);
    rmSync(join(to, 'usage'), { recursive: true });
    return to;
}

await call(1_234_567_891, { customer: 'ann' });
await call(20_000_000_003, { key: keys.desk, model: 'large', customer: ' bob ' });
await call(5, { customer: EVIL });
await settle(await hold(1000, { key: keys.solo }), 5000); // The operator bears the overrun.
const child = JSON.parse((await post(cluster.edgeUrl(1), keys.desk, { budget: '5', customer: 'cy' }, { path: '/v1/keys' })).body);
await call(333_333_337, { key: child.api_key });
await admin.ok('key/set', { key: 'lab', team: 'support' });
await call(70_000_001, { customer: 'ann' });
await admin.ok('team/set', { team: 'research', name: 'science' });
await admin.ok('customer/block', { name: 'cy' });
travel('01-31T22:55'); // five minutes before February, in Amsterdam
const charged = await call(5_000_000_007, { customer: 'dee' });
const [running, silent] = [await hold(900_000_001, { customer: 'ann' }), await hold(4_000_000_000, { model: 'large', customer: 'bob' })];
await hold(600_000_000, { customer: 'lost' });
const january = await backUp('january');

travel('01-31T23:01');
await settle(running, 700_000_001);
await acme.ctl('adjust', '--hold', uuidText(charged.hold), '--amount', '1.000000009');
travel('02-01T12:00');
await until('the silent calls to be unconfirmed', async () => (await admin.ok('org/show')).unconfirmed_nanos === 4_784_000_000);
travel('02-03T12:00');
await acme.quiet(); // They are charged in full.
await settle(silent, 1_000_000_001);
await acme.ctl('rebate', '--day', '2031-01-10', '--key', 'desk', '--model', 'large', '--customer', 'bob', '--cost', '2', '--fee', '0.08');
await admin.ok('key/revoke', { key: 'solo' });
await acme.ctl('org', 'set', '--name', 'acme', '--billing-day', '15', '--time-zone', '-05:30');
travel('03-15T05:25'); // February now lasts until the 15th of March.
await call(777, { customer: 'ann' });
travel('03-15T05:35');
await call(9_000_000_001, { customer: 'ann' });

for (let made = 0; made < KEYS; made += 100) {
    const texts = Array.from({ length: 100 }, () => credential('sk'));
    await port.all(texts.map((text, i) => ['key_create', { cred: cluster.operatorToken(), org: shop.org }, { ...named(text), label: `k${made + i}` }]));
    const holds = texts.map((key, i) => reserve(1e6, { key, customer: `c${made + i}` }));
    await port.all(holds.map(([, command]) => command));
    await port.all(holds.map(([it], i) => ending(it, 1 + made + i, shop)));
}
travel('04-20T12:00');
const april = await backUp('april');

const tryReplay = (data, ...args) => run(program('holdfast-replay'), ['--data', data, '--spend', ...args], { env: cluster.env, check: false, deadlineMs: 300_000 });
async function spendOf(data, ...args) {
    const { status, json, stderr } = await tryReplay(data, '--json', ...args);
    assert.equal(status, 0, stderr);
    return json.spend;
}

/** Returns the sums that are not 0, by name and model. */
function sumsOf(rows, by, amount) {
    const groups = Map.groupBy(rows, (row) => JSON.stringify([row[by], row[`${by}_number`], row.model]));
    const sums = [...groups].map(([name, list]) => [name, [amount, 'input_tokens', 'output_tokens'].map((field) => list.reduce((sum, row) => sum + row[field], 0))]);
    return Object.fromEntries(sums.filter(([, figures]) => figures.some(Boolean)));
}
const chargesOf = (one) => [one.spend_nanos, one.fee_nanos, one.given_back_nanos, one.total_nanos];

function assertEqualsStatement(spend, statement) {
    assert.deepEqual(chargesOf(spend), chargesOf(statement), statement.month);
    assert.deepEqual(sumsOf(spend.lines, 'team', 'total_nanos'), sumsOf(statement.lines, 'team', 'amount_nanos'), statement.month);
}

test('F123_the_lines_of_each_month_equal_the_statement_to_the_nano_dollar', async () => {
    for (const month of ['2031-01', '2031-02', '2031-03']) {
        const statement = await admin.ok(`statement?month=${month}`);
        const [spend] = await spendOf(april, '--org', 'acme', '--month', month, '--by', 'team,model');
        assertEqualsStatement(spend, statement);
        assert.deepEqual([Date.parse(spend.since), Date.parse(spend.until), spend.final], [Date.parse(statement.period.since), Date.parse(statement.period.until), true]);
        assert.equal(spend.calls, statement.lines.reduce((sum, line) => sum + line.calls, 0));

        // An invoice is rounded to cents, so the exact amounts are those of the report from which it is made.
        const period = new URLSearchParams({ since: statement.period.since, until: statement.period.until });
        for (const by of ['key', 'customer']) {
            const { usage } = await admin.ok(`usage?by=${by},model&${period}`);
            const [{ lines }] = await spendOf(april, '--org', acme.org, '--month', month, '--by', `${by},model`);
            assert.deepEqual(sumsOf(lines, by, 'total_nanos'), sumsOf(usage, by, 'spent_nanos'), `${month} ${by}`);
        }
    }
});

test('F123_late_changes_count_for_the_customer_of_their_call_in_the_month_in_which_they_are_made', async () => {
    const [{ lines }] = await spendOf(april, '--org', 'acme', '--month', '2031-02', '--by', 'customer');
    assert.deepEqual(Object.fromEntries(lines.map((line) => [line.customer, line.total_nanos])),
        { ann: 728_000_002 + 809, bob: 1_040_000_002 - 2_080_000_000, dee: -1_000_000_009, lost: 624_000_000 });
    const { calls } = await admin.ok(`calls?call=${uuidText(silent.hold)}`);
    assert.deepEqual(calls.map(({ bill }) => bill.lines.map(({ item }) => item)), [['hold', 'fee'], ['reported', 'earlier', 'fee']]);
    assert.equal(calls[1].bill.lines[0].amount_nanos, 1_000_000_001);
});

test('F123_CSV_and_text_keep_a_name_as_text', async () => {
    const words = ['--org', 'acme', '--month', '2031-01', '--by', 'customer'];
    const [head, , evil] = (await tryReplay(april, ...words, '--csv')).stdout.split('\n');
    assert.equal(head, 'org,org_name,month,since,until,final,customer,calls,input_tokens,output_tokens,spend,fee,given_back,total');
    assert.equal(evil, `${acme.org},acme,2031-01,2030-12-31T23:00:00.000000Z,2031-01-31T23:00:00.000000Z,true,"'=1+1;'@""x"",\u009b",1,11,7,0.000000005,0.000000001,0.00,0.000000006`);
    assert.match((await tryReplay(april, ...words)).stdout, /^ +1 +0.000000005 +0.000000001 +0.00 +0.000000006 {2}=1\+1;@"x",\\u009b$/m);
});

test('F123_a_month_of_which_the_log_lacks_a_part_gets_no_totals', async () => {
    const cases = [
        [january, ['--month', '2031-01'], /the backup is from 2031-01-31T22:5.*Use a later backup/],
        [april, ['--month', '2031-01', '--from-backup', january], /the audit skips entries/],
        [april, ['--month', '2031-02', '--by', 'customer', '--from-backup', january], /began before the start of the audit/],
        [april, ['--month', '2031-09'], /has not begun/],
    ];
    for (const [data, words, cause] of cases) {
        const { status, stdout, stderr } = await tryReplay(data, '--org', acme.org, '--csv', ...words);
        assert.deepEqual([status, stdout], [2, '']);
        assert.match(stderr, cause);
    }
    const february = ['--org', 'acme', '--month', '2031-02', '--by', 'key'];
    assert.deepEqual(await spendOf(april, ...february, '--from-backup', january), await spendOf(april, ...february));
    const [open] = await spendOf(april, '--org', 'acme', '--month', 'this');
    assert.deepEqual([open.month, open.final, open.notice], ['2031-04', false, 'The log ends before the period does. These are its figures so far.']);
});

test('F123_bad_options_name_their_cause', async () => {
    const cases = [[['--by', 'planet'], /expected team, key, customer/], [['--month', '2031-13'], /a year and a month/], [['--csv', '--json'], /exclude each other/],
        [['--org', 'old-name', '--by', 'key'], /no such organisation/], [['--org', 'acme', '--transactions'], /expected a UUID/]];
    for (const [words, cause] of cases) {
        const { status, stdout, stderr } = await tryReplay(april, ...words);
        assert.equal(status, 2);
        assert.match(stdout + stderr, cause);
    }
});

test('F123_each_key_of_a_large_organisation_has_its_line', async (t) => {
    const began = performance.now();
    const { stdout } = await tryReplay(april, '--org', 'shop', '--month', 'last', '--by', 'key', '--csv');
    t.diagnostic(`${KEYS} keys: ${Math.round(performance.now() - began)} ms`);
    const rows = stdout.trim().split('\n').slice(1).map((line) => line.split(','));
    assert.equal(rows.length, KEYS);
    assert.ok(rows.every((row) => Math.round(Number(row.at(-1)) * 1e9) === 1 + Number(row[6].slice(1))));
});

const isRootOfManyUsers = process.getuid() === 0 && !readFileSync('/proc/self/uid_map', 'utf8').trim().endsWith(' 1');
test('F123_another_user_needs_only_read_access', { skip: !isRootOfManyUsers }, async () => {
    await run('chmod', ['-R', 'a+rX', cluster.dir]);
    const words = ['--data', april, '--spend', '--by', 'customer', '--month', '2031-02', '--csv'];
    const stranger = await run('setpriv', ['--reuid=65534', '--regid=65534', '--clear-groups', program('holdfast-replay'), ...words], { env: { ...cluster.env, TMPDIR: '/tmp' } });
    assert.equal(stranger.stdout, (await tryReplay(april, ...words.slice(3))).stdout);
});

// These histories have batches, waived holds and provisional prices. Models are not compared, because the stores of
// these releases lack the model of a call that has ended over 30 days after its start.
for (const release of ['671ea86', LAST_RELEASE.commit]) {
    test(`F123_the_backup_of_${release}_gives_its_statements`, async (t) => {
        const { cluster: old, stored } = await openFixture(t, release);
        const words = ['--data', join(old.dir, 'backup'), '--by', 'team', '--json', '--month'];
        const thisMonth = stored.stopped.slice(0, 7);
        const lastMonth = new Date(Date.parse(thisMonth) - 1).toISOString().slice(0, 7);
        const spends = [];
        for (const month of [lastMonth, 'this']) {
            spends.push(...(await run(program('holdfast-replay'), [...words, month], { env: old.env })).json.spend);
        }
        await Promise.all([1, 2, 3].map((n) => old.startNode(n)));
        await old.leader();
        const busy = spends.filter(({ lines }) => lines.length > 0);
        assert.ok(busy.length >= 4);
        for (const spend of busy) {
            const { json } = await until('the statement', () => old.tryCtl('statement', '--org', spend.org, '--month', spend.month).then((told) => told.status === 0 && told));
            assertEqualsStatement(spend, { ...json, lines: json.lines.map((line) => ({ ...line, model: undefined })) });
        }
    });
}
