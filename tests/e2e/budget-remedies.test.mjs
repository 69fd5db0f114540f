// SPDX-License-Identifier: Apache-2.0
// The dashboard leads from a problem to its remedy: templates, the spending so far, refusals, and tiers for customers.
import assert from 'node:assert/strict';
import { join as joinPath } from 'node:path';
import test, { after, afterEach } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { DESKTOP, PHONE, WITH_DASHBOARD, assertAccessible, launchBrowser, pressButton, upToDate } from './lib/dashboard.mjs';
import { join } from './lib/people.mjs';
import { Tenant, chat, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const [cluster, browser] = await Promise.all([Cluster.start({ after }, WITH_DASHBOARD), launchBrowser()]);
after(() => browser.close());
await importPrices(cluster, {
    flat: priced({ input_cost_per_request: '0.061234' }), mini: priced({ input_cost_per_request: '0.01', output_cost_per_token: '0.000000001' }),
});
const acme = await Tenant.create(cluster, 'acme', { args: ['--credit-line', 'unlimited'] });
await Promise.all(['product', 'search'].map((name) => acme.ctl('team', 'create', '--name', name)));
const [admin, lead, ann] = await Promise.all([
    join(cluster, 'acme', 'admin@example.com', 'admin'),
    ...['lead', 'ann'].map((name) => join(cluster, 'acme', `${name}@example.com`, 'member', ['--team', 'product']))]);
await acme.ctl('member', 'set', '--member', lead.email, '--lead', 'yes');
const [shared, personal] = await Promise.all([acme.key('chat', '--team', 'product'), acme.key('laptop', '--member', ann.email)]);

async function call(key, customer) {
    const answer = await post(cluster.edgeUrl(1), key.api_key, chat('flat', { metadata: { customer_id: customer, mock_latency_ms: 0 } }));
    await acme.quiet();
    return answer;
}

for (const [key, customer] of [[shared, 'globex'], [shared, 'globex'], [shared, 'initech'], [personal], [personal]]) {
    assert.equal((await call(key, customer)).status, 200);
}
await until('all calls in the reports', async () => (await acme.ctl('usage')).usage[0]?.calls === 5);

const page = await browser.newPage({ viewport: DESKTOP });
const complaints = [];
page.on('pageerror', (error) => complaints.push(error.stack));
afterEach(() => assert.deepEqual(complaints.splice(0), []));

const dialog = page.locator('dialog[open]');
const field = (label) => dialog.getByLabel(label).filter({ visible: true });
const card = (title) => page.locator('.card', { has: page.getByRole('heading', { name: title, exact: true }) });
const budgets = async () => (await acme.ctl('budget', 'list')).budgets.filter(({ deleted }) => !deleted);
const deleteBudgets = async () => Promise.all((await budgets()).map(({ budget }) => acme.ctl('budget', 'delete', '--budget', String(budget))));

async function be(person, address) {
    const [name, value] = person.headers.cookie.split('=');
    await page.goto('about:blank');
    await page.context().addCookies([{ name, value, url: cluster.made.web }]);
    await page.goto(`${cluster.made.web}/#/${address}`);
    await page.locator('main h1').waitFor();
}

async function fill(values) {
    for (const [label, value] of Object.entries(values)) {
        const isChoice = await field(label).evaluate((control) => control.tagName === 'SELECT');
        await (isChoice ? field(label).selectOption(value) : field(label).fill(value));
    }
}

async function submit(name) {
    await pressButton(dialog, name);
    await dialog.waitFor({ state: 'detached' });
    await upToDate(page);
}

async function look(name) {
    for (const viewport of process.env.HOLDFAST_PICTURES ? [PHONE, DESKTOP] : []) {
        await page.setViewportSize(viewport);
        await assertAccessible(page);
        await page.screenshot({ path: joinPath(process.env.HOLDFAST_PICTURES, `remedies-${name}-${viewport.width}.png`) });
    }
}

test('each template makes the budget that `budget put --template` makes, also from the empty page', async () => {
    const settings = ({ scope, window, limit, soft_limit, mode, downgrade_to, alert_at }) => ({ scope, window, limit, soft_limit, mode, downgrade_to, alert_at });
    await be(admin, 'budgets');
    await page.getByText('No budgets yet').waitFor();
    await look('empty');
    await pressButton(page, 'Growth');
    await until('the priced models', () => dialog.locator('option[value=mini]').count());
    await page.keyboard.type('mini');
    await assertAccessible(page);
    await look('growth');
    await page.setViewportSize({ ...DESKTOP, height: 700 });
    const { y, height } = await dialog.getByRole('button', { name: 'Create budget' }).boundingBox();
    await page.setViewportSize(DESKTOP);
    assert.ok(y + height <= 700, `the button ends at ${y + height}`);
    await submit('Create budget');
    await pressButton(page, 'New budget');
    await pressButton(dialog, 'Growth');
    await pressButton(dialog, 'Enterprise');
    await submit('Create budget');
    await pressButton(page, 'Conservative');
    await pressButton(dialog, 'Create budget');
    await dialog.getByText('Limit ($): 100.00 → 10.00').waitFor();
    const byForm = (await budgets()).map(settings);
    await submit('Confirm');
    byForm.push(settings((await budgets())[0]));

    await deleteBudgets();
    for (const args of [['growth', '--downgrade-to', 'mini'], ['enterprise'], ['conservative']]) {
        await acme.ctl('budget', 'put', '--template', ...args);
    }
    assert.deepEqual(byForm, (await budgets()).map(settings));
    await deleteBudgets();
});

test('a new budget shows the spending so far in each scope and window', async () => {
    await be(admin, 'budgets');
    await pressButton(page, 'New budget');
    for (const [values, text] of [
        [{}, 'this month: $0.31'],
        [{ 'Applies to': 'Key', 'Which key': 'chat', Resets: 'Every week' }, 'this week: $0.18'],
        [{ 'Applies to': 'Team', 'Which team': 'search' }, 'this week: $0.00'],
        [{ 'Applies to': 'One member', 'Which member': ann.email, Resets: 'Every day' }, 'today: $0.12'],
        [{ 'Applies to': 'Each member' }, `today: $0.12 by ${ann.email}`],
        [{ 'Applies to': 'Each key' }, 'today: $0.18 by chat'],
        [{ 'Applies to': 'Customer', Resets: 'Never' }, 'in total: $0.12 by globex'],
        [{ 'Which one': 'initech' }, 'in total: $0.06'],
        [{ 'Applies to': 'Model', 'Which one': 'flat' }, 'in total: $0.31'],
        [{ 'Which one': 'mini' }, 'in total: $0.00'],
    ]) {
        await fill(values);
        await dialog.getByText(`Already spent ${text}`).waitFor();
    }
});

test('a limit below the spending is not saved before its warning has shown', async () => {
    const warning = dialog.getByText('This limit is already spent, so calls are refused at once');
    await be(admin, 'teams');
    await pressButton(page, 'Set budget product');
    await fill({ 'Limit ($)': '0.20' });
    await pressButton(dialog, 'Create budget');
    await warning.waitFor();
    assert.deepEqual(await budgets(), []);
    await look('below');
    await field('Count what was already spent').uncheck();
    await warning.waitFor({ state: 'detached' });
    await submit('Create budget');
    assert.equal((await budgets())[0].spent_nanos, 0);

    await be(admin, 'budgets');
    await pressButton(page, 'New budget');
    await fill({ 'Applies to': 'Team', 'Which team': 'product', 'Limit ($)': '0.25' });
    await pressButton(dialog, 'Create budget');
    await dialog.getByText('already have a budget').waitFor();
    await warning.waitFor();
    await submit('Confirm');
    assert.deepEqual((await budgets()).map(({ limit, spent }) => [limit, spent]), [['0.25', '0.30617']]);

    await pressButton(page, 'Raise Team product');
    await fill({ 'New limit': '0.30' });
    await pressButton(dialog, 'Raise');
    await dialog.getByText('Calls are still refused').waitFor();
    await fill({ 'New limit': '2' });
    await submit('Raise');
    await pressButton(page, 'Edit Team product');
    await dialog.getByText('It is raised to $2.00 this month').waitFor();
    await fill({ 'Limit ($)': '1', Resets: 'Every week' });
    await dialog.getByText('Already spent this week: $0.31').waitFor();
    await pressButton(dialog, 'Save');
    await dialog.getByText('The raise to $2.00 ends, so the limit is $1.00').waitFor();
    await submit('Confirm');
    await acme.ctl('budget', 'put', '--budget', String((await budgets())[0].budget), '--window', 'monthly');
});

test('the Overview ranks shared keys with people, and shows refusals above the chart', async () => {
    const titles = async () => (await page.locator('main h2').allTextContents()).join().match(/Spend by|Who is refused|Top spenders/g);
    await be(admin, 'overview');
    assert.deepEqual(await card('Top spenders').locator('.spread').allTextContents(), ['chat Shared key$0.18', `${ann.email}$0.12`]);
    assert.deepEqual(await titles(), ['Spend by', 'Top spenders']);
    await acme.budget('member', '*', '0.10', '--window', 'monthly', '--from-zero');
    assert.deepEqual([(await call(personal)).status, (await call(personal)).status], [200, 402]);
    await card('Who is refused').waitFor();
    assert.deepEqual(await titles(), ['Who is refused', 'Top spenders', 'Spend by']);
    await look('overview');
});

test('a refusal names its budget, and offers Raise to an admin, and to a lead only for a member', async () => {
    const raise = page.getByRole('button', { name: 'Raise', exact: true });
    const refusal = async (key, customer) => {
        const { status, headers: { 'x-request-id': id } } = await call(key, customer);
        assert.equal(status, 402);
        await until('the refusal in the reports', async () => (await admin.ok(`calls?call=${id}`)).calls.length > 0);
        return `calls?find=${id}`;
    };
    const perCustomer = await acme.budget('customer', '*', '0.15', '--count-spent');
    const [ofMember, ofCustomer] = [await refusal(personal), await refusal(shared, 'globex')];
    await acme.ctl('settings', 'set', '--members-see', 'own');
    const [SHOWN, HIDDEN] = [/^Budget\s+Each member[^]*Spent\s+\$0\.06\s/, /^Why\s+The ledger refused it: a budget is spent/];
    for (const [person, address, facts, raises] of [[ann, ofMember, SHOWN, 0], [lead, ofCustomer, HIDDEN, 0], [lead, ofMember, SHOWN, 1]]) {
        await be(person, address);
        assert.match(await page.locator('.facts').innerText(), facts);
        assert.equal(await raise.count(), raises);
    }
    await raise.click();
    await fill({ 'New limit': '0.50' });
    await submit('Raise');
    assert.equal((await call(personal)).status, 200);

    await be(admin, 'calls?event=refused');
    await page.getByRole('row', { name: 'Customer globex' }).getByRole('button', { name: /^Details/ }).click();
    assert.match(await dialog.innerText(), /Budget\s+Each customer\s+Raise\s+For\s+Customer globex[^]*Spent\s+\$0\.12\s[^]*up to \$0\.06\s/);
    await assertAccessible(page);
    await look('refusal');
    await raise.click();
    await fill({ 'New limit': '1' });
    await look('raise');
    await submit('Raise');
    assert.equal((await call(shared, 'globex')).status, 200);

    await acme.ctl('budget', 'delete', '--budget', String(perCustomer));
    await be(admin, ofCustomer);
    assert.match(await page.locator('.facts').innerText(), /Each customer\s*\(deleted\)/);
    assert.equal(await raise.count(), 0);
    await deleteBudgets();
});

test('F115_a_paid_customer_gets_more_than_the_free_tier_once_that_is_a_default', async () => {
    const row = (name) => page.locator('main tr', { has: page.locator('th').getByText(name, { exact: true }) });
    const search = await acme.key('search', '--team', 'search');
    async function statuses(key, customer) {
        return [(await call(key, customer)).status, (await call(key, customer)).status, (await call(key, customer)).status];
    }
    async function create(values) {
        await pressButton(page, 'New budget');
        await fill({ 'Applies to': 'Customer', Resets: 'Every day', ...values });
    }
    await be(admin, 'budgets');
    await create({ 'Limit ($)': '0.10' });
    await pressButton(dialog, 'Create budget');
    await dialog.getByText('1 customer has already spent this limit').waitFor();
    await submit('Confirm');
    await create({ 'Which one': 'vip', 'Limit ($)': '5' });
    assert.equal(await field(/^(Default|For the keys of)/).count(), 0);
    await pressButton(dialog, 'Create budget');
    await dialog.getByText('$0.10 a day for each customer still applies').waitFor();
    await look('capped');
    await submit('Make it a default');
    assert.deepEqual([await statuses(shared, 'vip'), await statuses(shared, 'free')], [[200, 200, 200], [200, 402, 402]]);

    await create({ 'For the keys of': 'search', 'Limit ($)': '0.15' });
    await field('Default').check();
    await assertAccessible(page);
    await look('team-default');
    await submit('Create budget');
    assert.deepEqual(await statuses(search, 'seeker'), [200, 200, 402]);
    assert.deepEqual(await page.locator('main tbody th').allInnerTexts().then((names) => names.sort()),
        ['Customer vip', 'Each customer\nDefault', 'Each customer of search\nTeam’s default']);
    await look('tiers');

    await be(admin, 'customers');
    await row('vip').getByText('$0.18 of $5.00 today').waitFor();
    await row('seeker').getByText('$0.12 of $0.15 today').waitFor();
    await look('customers');

    await be(admin, 'budgets');
    await pressButton(page, 'Edit Each customer');
    await field('Default').uncheck();
    await pressButton(dialog, 'Save');
    await dialog.getByText('2 narrower budgets allow more than this one').waitFor();
    await submit('Confirm');
    assert.deepEqual(await statuses(shared, 'vip'), [402, 402, 402], 'the budget now counts what vip has spent today');
});

test('refused customers do not push a refused member off the Overview, and a team default names its team', async () => {
    const names = () => card('Who is refused').locator('.name').allTextContents();
    await deleteBudgets();
    await acme.budget('customer', '*', '0.10', '--team', 'product');
    await acme.budget('member', '*', '0.10');
    for (const [key, customer] of [[shared, 'c1'], [shared, 'c2'], [shared, 'c3'], [personal]]) {
        assert.deepEqual([(await call(key, customer)).status, (await call(key, customer)).status], [200, 402]);
    }
    await be(admin, 'overview');
    await card('Who is refused').getByText('1 member and 3 customers').waitFor();
    assert.deepEqual(await names(), [ann.email, 'Customer c1 of product', 'Customer c2 of product']);
});

test('a new default can start from zero, so that a customer of one product is not refused in another', async () => {
    await deleteBudgets();
    const other = await acme.key('other', '--team', 'search');
    assert.deepEqual([(await call(shared, 'eve')).status, (await call(shared, 'eve')).status], [200, 200]);
    await be(admin, 'budgets');
    for (const values of [{ 'Limit ($)': '0.10' }, { 'For the keys of': 'product', 'Limit ($)': '1' }]) {
        await pressButton(page, 'New budget');
        await fill({ 'Applies to': 'Customer', Resets: 'Every day', ...values });
        await field('Default').check();
        await field('Count what was already spent').uncheck();
        await submit('Create budget');
    }
    assert.deepEqual([(await call(other, 'eve')).status, (await call(other, 'eve')).status], [200, 402]);
});

test('a lead is offered Raise only under a covering budget of the team, and a refused member reads whom to ask', async () => {
    await deleteBudgets();
    await acme.budget('member', '*', '0.10', '--window', 'weekly', '--from-zero');
    assert.deepEqual([(await call(personal)).status, (await call(personal)).status], [200, 402]);
    async function check(isOffered, advice) {
        for (const address of ['overview', 'members', `members?member=${ann.member}`]) {
            await be(lead, address);
            assert.equal(await page.getByRole('button', { name: /^Raise/ }).count() > 0, isOffered, address);
        }
        await be(ann, 'my-keys');
        assert.match(await card('Budgets').innerText(), advice);
    }
    await acme.budget('team', 'product', '5', '--window', 'daily');
    await acme.budget('team', 'product', '20', '--window', 'monthly', '--mode', 'alert_only');
    await check(false, /Ask an admin to raise it\./);
    await acme.budget('team', 'product', '20', '--window', 'weekly');
    await check(true, /Ask an admin to raise it, or your team’s lead/);
});

test('F122_a_remedy_asks_before_it_replaces_a_budget', async () => {
    await deleteBudgets();
    const made = await acme.key('terminal', '--member', ann.email);
    const label = `sign-in-desk-${made.public.slice(-6)}`;
    await admin.ok('key/set', { key: made.key, label });
    await acme.budget('member', ann.email, '10', '--window', 'daily');
    const ownLimit = async () => (await budgets()).find(({ scope }) => scope === 'member').limit;
    await be(admin, 'budgets');
    await pressButton(page, 'New budget');
    await fill({ 'Applies to': 'Key' });
    await fill({ 'Which key': `#${made.key}`, Resets: 'Every day', 'Limit ($)': '100' });
    await pressButton(dialog, 'Create budget');
    await pressButton(dialog, 'Set it for all of the member\'s keys');
    await dialog.getByText('Limit: 10.00 → 100.00').waitFor();
    assert.equal(await ownLimit(), '10.00');
    await submit('Confirm');
    assert.equal(await ownLimit(), '100.00');
});

test('F122_a_key_can_be_revoked_although_its_dry_run_fails', async () => {
    const failure = (status, field) => (route) => route.fulfill({ status, json: { error: { message: 'no', field } } });
    for (const [label, fail] of Object.entries({ down: failure(503), busy: failure(429), old: failure(400, 'dry_run'), silent: (route) => route.abort() })) {
        const key = await acme.key(label);
        await page.route('**/key/revoke*', (route) => (route.request().postDataJSON().dry_run ? fail(route) : route.continue()));
        await be(admin, 'keys');
        await pressButton(page, `Revoke ${label}`);
        await dialog.getByText('could not be checked').waitFor();
        await fill({ Type: label });
        await submit('Revoke key');
        assert.equal((await call(key)).status, 401);
        await page.unrouteAll();
    }
});
