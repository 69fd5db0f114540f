// SPDX-License-Identifier: Apache-2.0
// F41 and F42 in a real browser: the page Billing, and the way to Stripe's pages and back.
// HOLDFAST_PICTURES=FOLDER saves a picture of each state that axe checks.
import assert from 'node:assert/strict';
import test, { after, afterEach } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { DESKTOP, LOOKS, WITH_DASHBOARD, assertAccessible, launchBrowser, titled, visit } from './lib/dashboard.mjs';
import { MINUTE, startShop } from './lib/payments.mjs';
import { CARDS } from './lib/stripe.mjs';
import { Tenant } from './lib/tenant.mjs';

const browser = await launchBrowser();
after(() => browser.close());
const shop = await startShop({ after });
const { cluster, stripe } = shop;
stripe.webhookUrl = ''; // the browser's return is enough
await cluster.ctl('plan', 'create', '--name', 'Standard', '--fee-ppm', '40000', '--max-rpm', '600', '--default');
await cluster.ctl('plan', 'create', '--name', 'Monthly', '--fee-ppm', '20000', '--max-rpm', '6000', '--prepayment', '500', '--days', '31');
await cluster.ctl('plan', 'create', '--name', '<b>Yearly', '--fee-ppm', '0', '--prepayment', '5000', '--days', '366');
const acme = await shop.payer('acme');

// Errors of scripts, and reports of the CSP.
const complaints = [];
afterEach(() => assert.deepEqual(complaints.splice(0), []));

const context = await browser.newContext({ viewport: DESKTOP, ignoreHTTPSErrors: true });
context.on('weberror', (error) => complaints.push(error.error().stack));
context.on('console', (line) => line.type() === 'error' && !/^Failed to load resource/.test(line.text()) && complaints.push(line.text()));
const page = await context.newPage();
const dialog = page.locator('dialog[open]').last();
const press = (name, place = page) => place.getByRole('button', { name, exact: true }).first().click();
const shows = (text) => page.getByText(text).first().waitFor();

async function openBilling(link) {
    await page.goto('about:blank');
    await page.goto(link);
    await page.locator('.menu').waitFor();
    await visit(page, 'Billing');
}

async function submit(fields, button) {
    for (const [label, value] of Object.entries(fields)) {
        await dialog.getByLabel(label).fill(value);
    }
    await press(button, dialog);
}

async function enterCard(number, button) {
    await page.getByLabel('Card number').fill(number);
    await press(button);
}

async function look(name) {
    for (const [colorScheme, size] of LOOKS) {
        await Promise.all([page.setViewportSize(size), page.emulateMedia({ colorScheme })]);
        await assertAccessible(page);
        if (process.env.HOLDFAST_PICTURES) {
            await page.screenshot({ path: `${process.env.HOLDFAST_PICTURES}/billing-${name}-${size.width}-${colorScheme}.png`, fullPage: true });
        }
    }
}

test('F41_an_owner_pays_sets_auto_topup_and_mends_its_failure', async () => {
    await page.goto(await acme.link());
    await page.locator('.menu').waitFor();
    await visit(page, 'Overview');
    await page.getByRole('link', { name: 'Add money' }).click();
    await shows('No payment yet');
    await press('Add money');
    await submit({ Amount: '5.001' }, 'Continue to Stripe');
    await shows(/Amount.*whole cents/);
    await submit({ Amount: '30' }, 'Continue to Stripe');
    await page.getByRole('link', { name: 'Back' }).click();
    await shows('The payment of $30.00 was not made');

    await press('Pay and save a card');
    await submit({ Amount: '25' }, 'Continue to Stripe');
    await titled(page, 'Pay $25.00');
    await enterCard(CARDS.authenticated, 'Pay');
    await shows('Your payment of $25.00 was added to the balance');
    assert.equal(await page.getByRole('link', { name: 'Receipt of payment 2' }).getAttribute('href'), stripe.all('charge')[0].receipt_url);

    shop.pass(16 * MINUTE);
    await press('Turn on');
    await look('form');
    await submit({ Threshold: '200', Amount: '100', 'Monthly cap': '150' }, 'Save');
    await shows('Sign in again');
    const tab = await context.newPage();
    await tab.goto(await acme.link());
    await shows(/Auto-topup has failed.*authentication_required/);
    await tab.close();
    await look('failed');

    await press('Change the card');
    await enterCard(CARDS.good, 'Save');
    await page.getByRole('link', { name: 'Back' }).click();
    await acme.until(3, { state: 'failed' });
    await titled(page, 'Billing');
    await visit(page, 'Overview');
    await press('Try again');
    await submit({}, 'Charge the card');
    await dialog.waitFor({ state: 'hidden' });
    await visit(page, 'Billing');
    await shows('Charging the card');
    shop.pass(2 * MINUTE);
    await shows('would exceed the monthly cap of $150.00');
    assert.deepEqual([acme.charges(), await acme.dollars()], [[25, 100], 125]);
});

test('F42_an_owner_buys_and_cancels_a_plan_and_a_viewer_only_reads', async () => {
    await press('Buy Monthly');
    await submit({ Amount: '499' }, 'Continue to Stripe');
    await shows('less than the plan');
    await submit({ Amount: '500' }, 'Continue to Stripe');
    await enterCard(CARDS.good, 'Pay');
    await shows(/Until .*You then move to Standard, with a fee of 4%/);
    await shows('<b>Yearly');
    await look('plan');
    await press('Cancel the plan');
    await submit({}, 'Cancel the plan');
    await shows('The plan Monthly has ended');
    assert.deepEqual([(await acme.billing()).plan, await acme.dollars()], ['Standard', 625]);

    const payments = (await acme.payments()).map((payment) => ({ ...payment, receipt_url: 'javascript:alert(1)' }));
    await page.route('**/payment/list*', (route) => route.fulfill({ json: { payments } }));
    await openBilling((await acme.ctl('web', '--role', 'viewer')).link);
    await shows('Top-up #2');
    assert.equal(await page.locator('main button:not(.row-opener), a[href^=javascript]').count(), 0);
    await page.unrouteAll({ behavior: 'ignoreErrors' });
});

test('F41_without_stripe_and_plans_the_page_has_nothing_of_them', async (t) => {
    const plain = await Cluster.start(t, { ...WITH_DASHBOARD, providerUrl: cluster.providerUrl });
    const org = await Tenant.create(plain, 'acme', { deposit: '12' });
    await openBilling((await org.ctl('web')).link);
    await shows('$12.00');
    assert.doesNotMatch(await page.locator('main').innerText(), /stripe|card|top-?up|plan|add money|available/i);
    await page.goto('about:blank');
});
