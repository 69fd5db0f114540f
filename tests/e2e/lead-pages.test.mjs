// SPDX-License-Identifier: Apache-2.0
// F46: the dashboard as the lead of some developers sees it. They have no teams or customers, and each has a key "laptop".
import assert from 'node:assert/strict';
import test, { after, afterEach } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { DESKTOP, PHONE, WITH_DASHBOARD, assertAccessible, launchBrowser, pressButton, titled, upToDate, visit } from './lib/dashboard.mjs';
import { join } from './lib/people.mjs';
import { Tenant, chat, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const DEVELOPERS = 8;
const REFUSALS = 3;

const [cluster, browser] = await Promise.all([Cluster.start({ after }, WITH_DASHBOARD), launchBrowser()]);
after(() => browser.close());
await importPrices(cluster, { flat: priced({ input_cost_per_token: '0.000000001', output_cost_per_token: '0.0001' }) });
const acme = await Tenant.create(cluster, 'acme', { args: ['--credit-line', 'unlimited'] });
await acme.budget('org', null, '100', '--window', 'monthly');
await acme.budget('member', '*', '0.85', '--window', 'monthly');

async function spend(key, cents) {
    const body = chat('flat', { max_tokens: 100 * cents, metadata: { mock_tokens: 100 * cents, mock_latency_ms: 0 } });
    return (await post(cluster.edgeUrl(1), key.api_key, body)).status;
}

// Developer n spends n dimes, and the last one is then refused. The first one has a second laptop.
const keys = await Promise.all(Array.from({ length: DEVELOPERS }, async (_, i) => {
    const { email } = await join(cluster, 'acme', `dev${i + 1}@example.com`);
    const key = await acme.key('laptop', '--member', email);
    assert.equal(await spend(key, 10 * (i + 1)), 200);
    return key;
}));
const twin = await acme.key('laptop', '--member', 'dev1@example.com');
assert.equal(await spend(twin, 5), 200);
await acme.quiet();
for (let i = 0; i < REFUSALS; i++) {
    assert.equal(await spend(keys.at(-1), 10), 402);
}
await until('all calls in the reports', async () => {
    const { usage: [all] } = await acme.ctl('usage');
    return all?.calls === DEVELOPERS + 1 && all.refused === REFUSALS;
});

const page = await browser.newPage({ viewport: DESKTOP });
const complaints = [];
page.on('pageerror', (error) => complaints.push(error.stack));
afterEach(() => assert.deepEqual(complaints.splice(0), []));
await page.goto((await cluster.ctl('web')).link);
await titled(page, 'Overview');

const dialog = page.locator('dialog[open]');
const rows = page.locator('.card > table tbody tr');
const row = (text) => rows.filter({ hasText: text });
const card = (title) => page.locator('.card', { has: page.getByRole('heading', { name: title, exact: true }) });

async function submit(name) {
    await pressButton(dialog, name);
    await dialog.waitFor({ state: 'detached' });
    await upToDate(page);
}

test('F46_the_overview_tells_what_is_left_who_is_refused_and_who_spends_most', async () => {
    assert.match(await page.locator('.figure').first().innerText(), /^Left to spend\s+\$96\.35\s+Of \$100\.00 this month$/);
    assert.match(await card('Who is refused').innerText(), /dev8@example.com.*\$0\.80 of \$0\.85.*Refusing since/s);
    const top = [8, 7, 6, 5, 4].map((n) => `dev${n}@example.com`);
    assert.deepEqual(await card('Top members').locator('.name').allTextContents(), top);
    assert.deepEqual(await card('Spend by member').locator('.legend li').allTextContents(), [...top, 'All others']);
    assert.doesNotMatch(await page.locator('main').innerText(), /No team|customers|Holds opened/);

    await page.getByRole('link', { name: 'See why' }).click();
    await titled(page, 'Calls');
    assert.match(await rows.innerText(), /dev8@example.com.*\(3×/s);
    await page.getByRole('link', { name: 'All organisations' }).click();
    await titled(page, 'Organisations');
    assert.match(await row('acme').innerText(), /\$96\.35$/);
    await row('acme').getByRole('link').click();
    await titled(page, 'Overview');
});

test('F102_calls_name_the_member_in_two_lines_on_a_phone_and_an_opened_row_shows_every_cell', async (t) => {
    await visit(page, 'Calls');
    t.after(() => page.setViewportSize(DESKTOP));
    await page.setViewportSize(PHONE);
    const call = row('dev7@');
    assert.deepEqual(await call.locator('td:visible').allInnerTexts(), ['dev7@example.com', '$0.700000']);
    assert.ok((await call.boundingBox()).height < 70);
    assert.deepEqual(await row('dev8@').first().locator('td:visible').allInnerTexts(), ['dev8@example.com', 'Refused']);
    await pressButton(call, 'Whole row');
    await page.evaluate(() => globalThis.dispatchEvent(new Event('refresh')));
    await upToDate(page);
    assert.deepEqual(await call.locator('td:visible').allTextContents(), await call.locator('td:not(:empty)').allTextContents());
});

test('F69_members_show_their_month_and_no_page_asks_for_each_of_them', async () => {
    const asked = [];
    page.on('request', (request) => asked.push(request.url()));
    for (const title of ['Budgets', 'Overview', 'Members']) {
        await visit(page, title);
    }
    assert.deepEqual(asked.filter((url) => /[?&]member=/.test(url)), []);
    assert.match(await row('dev1@').innerText(), /\$0\.15 of \$0\.85 this month\s+18%/);
    assert.match(await row('dev8@').innerText(), /Refusing since/);
});

test('F46_reports_tell_keys_of_one_name_apart_and_teams_fold_them', async () => {
    await visit(page, 'Usage');
    await page.getByLabel('By').selectOption('key');
    await card('Spend by key').waitFor();
    assert.equal(await page.locator('.legend li').first().textContent(), 'laptop (dev8@example.com)');
    assert.deepEqual(await row('dev1@').locator('th').allTextContents(), [keys[0], twin].map((key) => `laptop (dev1@example.com, ${key.public})`));
    await visit(page, 'Teams');
    assert.match(await row('Show 3 more').innerText(), /\$0\.65/);
    await row('Show 3 more').getByRole('link').click();
    assert.match(await row('dev1@').innerText(), /\$0\.15/, 'one row has both laptops');
});

test('F46_a_row_menu_keeps_its_key_while_rows_move_and_revoked_keys_are_hidden', async () => {
    await visit(page, 'API keys');
    assert.match(await row(twin.public).innerText(), /Today/);
    await pressButton(row(twin.public), 'More actions for laptop');
    await assertAccessible(page);
    await acme.key('newer');
    await row('newer').waitFor();
    await dialog.getByText('Revoke').click();
    await dialog.getByLabel('to confirm').fill('laptop');
    await submit('Revoke key');
    assert.equal(await row(twin.public).count(), 0);
    await page.getByLabel('Show').selectOption('ended');
    await row(twin.public).getByText('Revoked').waitFor();
    assert.equal(await rows.count(), 1);
});

test('F46_a_new_budget_asks_who_how_much_and_how_often', async () => {
    await visit(page, 'Budgets');
    await pressButton(page, 'New budget');
    await dialog.waitFor();
    assert.deepEqual(await dialog.locator('label:visible').allTextContents(), ['Applies to', 'Limit ($)', 'Resets', 'Count what was already spent in this window']);
    await submit('Cancel');
});

test('F46_the_lead_raises_a_refused_member_renames_a_team_and_moves_the_member_with_the_key', async () => {
    await visit(page, 'Overview');
    await pressButton(card('Who is refused'), 'Raise dev8@example.com');
    await dialog.getByLabel('New limit this month').fill('1.85');
    await submit('Raise');
    assert.match(await card('Most refused keys').innerText(), /laptop \(dev8@example.com\)\s+3 calls/);

    await acme.ctl('team', 'create', '--name', 'core');
    await visit(page, 'Teams');
    await pressButton(page, 'Edit core');
    await dialog.getByLabel('Name', { exact: true }).fill('platform');
    await submit('Save');
    await visit(page, 'Members');
    await pressButton(page, 'Edit dev8@example.com');
    await dialog.getByLabel('Team', { exact: true }).selectOption('platform');
    await submit('Save');
    assert.equal((await acme.ctl('key', 'list')).keys.find(({ key }) => key === keys.at(-1).key).team_name, 'platform');
    assert.equal(await spend(keys.at(-1), 10), 200);
});
