// SPDX-License-Identifier: Apache-2.0
// F41 on a busy day: top-ups, refunds and disputes while calls hold money, and a Stripe that has a bad day.
// HOLDFAST_PICTURES=FOLDER saves pictures of the dashboard.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after, afterEach } from 'node:test';
import { toFile } from 'openai';
import { DESKTOP, assertAccessible, launchBrowser, titled, visit } from './lib/dashboard.mjs';
import { DAY, DOLLAR, MINUTE, startShop } from './lib/payments.mjs';
import { Port } from './lib/port.mjs';
import { CARDS } from './lib/stripe.mjs';
import { chat, edgesReady, post } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const TOPUP_STUCK = 9; // in proto/rules/alert.h
const shop = await startShop({ after }, { async prepare(cluster) {
    const conf = join(cluster.dir, 'edge-1.conf');
    await cluster.ctl('service', 'make', '--name', 'batches', '--rights', 'batches', '--out', join(cluster.dir, 'batches.token'));
    writeFileSync(conf, `${readFileSync(conf, 'utf8').replace('[edge]\n', '[edge]\nmetrics = 127.0.0.1:0\nhold_wait_ms = 0\n')}
[batches]\ntoken_file = batches.token\npoll_ms = 100\n`);
    // 1,000 tokens of output cost $1, also in a batch.
    for (const [model, output, serviceClass] of [['dollar', '10000', 'standard'], ['dollar', '10000', 'batch']]) {
        await cluster.ctl('price', 'set', model, '--input', '0', '--output', output, '--class', serviceClass);
    }
} });
const { cluster, stripe } = shop;
const { webhookUrl, secretKey } = stripe;
const edge = cluster.edges.get(1);
const [, metricsPort] = await edge.waitLine(/"event":"metrics_listening".*"port":(\d+)/);
await edgesReady(cluster);
const mock = (what) => fetch(new URL(`/mock/batches/${what}`, cluster.providerUrl), { method: 'POST' });
await mock('wait');
const browser = await launchBrowser();
after(() => browser.close());
afterEach(() => Object.assign(stripe, { webhookUrl, secretKey }));

/** It has paid so many dollars with its payment 1, and saved the card. topup: its auto-topup is on. */
async function found(name, dollars, { topup = true } = {}) {
    const payer = await shop.payer(name);
    const { intent } = await payer.pay(dollars, { save_card: true });
    if (topup) {
        await payer.owner.ok('topup/set', { threshold: '10', amount: '50', cap: '500' });
    }
    return Object.assign(payer, { intent, apiKey: (await payer.key('k')).api_key });
}

/** The body of a call that holds so many dollars, and spends `spends`. Its limit is too low to be lowered. */
const holding = (dollars, spends = dollars) => chat('dollar', { max_tokens: 100 * dollars, metadata: { mock_tokens: 100 * spends } });

async function send(payer, body, path) {
    const answer = await post(cluster.edgeUrl(1), payer.apiKey, body, { path });
    return { ...JSON.parse(answer.body).error, status: answer.status, headers: answer.headers };
}

const batch = (payer, ...cost) => send(payer, { requests: [{ custom_id: 'a', params: holding(...cost) }] }, '/v1/messages/batches');

/** Makes a batch as OpenAI's clients do. */
async function fileBatch(payer, ...cost) {
    const sdk = cluster.openai(1, payer.apiKey, { maxRetries: 0 });
    const line = JSON.stringify({ custom_id: 'a', method: 'POST', url: '/v1/chat/completions', body: holding(...cost) });
    const file = await sdk.files.create({ file: await toFile(Buffer.from(line), 'in.jsonl'), purpose: 'batch' });
    return sdk.batches.create({ input_file_id: file.id, endpoint: '/v1/chat/completions', completion_window: '24h' });
}

async function endBatches(...payers) {
    await mock('end');
    await Promise.all(payers.map((payer) => payer.quiet()));
}

/** The edge reads its gauges every 10 seconds. */
const gauge = (name, isRight) => until(name, async () => {
    const text = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
    return isRight(Number(new RegExp(`^${name} (\\d+)$`, 'm').exec(text)?.[1])) || shop.pass(10);
}, { everyMs: 100 });

/** Opens pages as the operator. pages: title -> what it must show. */
async function look(payer, name, pages) {
    const page = await browser.newPage({ viewport: DESKTOP });
    await page.goto((await cluster.ctl('web')).link);
    await page.getByRole('link', { name: 'All organisations' }).click();
    await titled(page, 'Organisations');
    await page.getByRole('link', { name: payer.name, exact: true }).click();
    await titled(page, 'Overview');
    for (const [title, texts] of Object.entries(pages)) {
        await visit(page, title);
        await Promise.all(texts.map((text) => page.getByText(text).first().waitFor()));
        if (process.env.HOLDFAST_PICTURES) {
            await page.screenshot({ path: join(process.env.HOLDFAST_PICTURES, `busy-${name}-${title}.png`), fullPage: true });
        }
    }
    await assertAccessible(page);
    await page.close();
}

test('F41_the_daily_check_finds_what_no_event_has_told_and_a_missing_webhook_shows', async () => {
    stripe.webhookUrl = '';
    const payer = await found('unheard', 100, { topup: false });
    const { webhook_seen, notice } = await payer.ctl('billing', 'show');
    assert.deepEqual([webhook_seen, /no webhook event/.test(notice)], [false, true]);
    await gauge('holdfast_edge_stripe_webhook_timestamp_seconds', (seconds) => seconds === 0);
    await look(payer, 'webhook', { Billing: ['No webhook event'] });

    const check = async (seconds) => {
        edge.lines.splice(0);
        stripe.requests.splice(0);
        shop.pass(seconds);
        return Number((await edge.waitLine(/"stripe_checked".*"changed":(\d+)/))[1]);
    };
    const booked = async (dollars) => {
        await payer.until(1, { taken_back_nanos: dollars * DOLLAR, next_try: null });
        assert.equal(await payer.dollars(), 100 - dollars);
    };
    const dispute = stripe.dispute(payer.intent, { amount: 3000 }), refund = stripe.refund(payer.intent, 500, 'pending');
    const other = stripe.pay(stripe.createSession({ line_items: [{ quantity: 1, price_data: { currency: 'usd', unit_amount: 500, product_data: { name: 'A hat' } } }] }).id);
    Array.from({ length: 100 }, () => stripe.refund(other.id, 1)); // another sale fills the first page
    assert.equal(await check(DAY + MINUTE), 2);
    await booked(35);

    assert.equal(await check(DAY + MINUTE), 0);
    assert.deepEqual(stripe.requests.map(({ name }) => name), ['disputes.list', 'refunds.list', 'refunds.list']);

    // Both change late, and Stripe fails at first.
    stripe.closeDispute(dispute, 'won');
    stripe.failRefund(refund);
    stripe.fail('before', 'disputes.list');
    shop.pass(200 * DAY);
    await edge.waitLine(/"stripe_failed".*daily_check/);
    await payer.renewToken();
    await payer.until(1, { taken_back_nanos: 0 }, shop.minutes());
    await booked(0);
    assert.equal((await payer.ctl('billing', 'show')).webhook_seen, false);

    assert.match((await stripe.deliver(stripe.events.at(-1), { url: webhookUrl })).text, /taken/);
    const heard = await payer.ctl('billing', 'show');
    assert.deepEqual([heard.webhook_seen, heard.notice], [true, undefined]);
    await gauge('holdfast_edge_stripe_webhook_timestamp_seconds', (seconds) => Math.abs(seconds - stripe.now()) < 3600);
});

test('F41_an_entry_by_hand_and_what_stripe_takes_back_are_each_booked_once', async () => {
    const dispute = (intent) => stripe.dispute(intent, { amount: 3000 }), refund = (intent) => stripe.refund(intent, 3000);
    const TAKEN = /return it with 'deposit'/, NOT_TAKEN = /take this with 'chargeback'/;
    const cases = [
        { byHand: 'refund', atStripe: dispute, left: 40, note: TAKEN },
        { byHand: 'chargeback', atStripe: refund, left: 40, note: TAKEN },
        { byHand: 'refund', atStripe: refund, left: 70, note: NOT_TAKEN },
        { byHand: 'chargeback', atStripe: dispute, left: 70, note: NOT_TAKEN },
        { byHand: 'chargeback', atStripe: dispute, heard: true, left: 70, note: NOT_TAKEN },
        { byHand: 'refund', atStripe: refund, wire: '30', left: 70, note: TAKEN },
    ];
    const payers = await Promise.all(cases.map((_, i) => found(`hand${i}`, 100, { topup: false })));
    for (const [i, { byHand, atStripe, heard, wire }] of cases.entries()) {
        if (wire) {
            await payers[i].ctl('deposit', '--amount', wire);
        }
        await payers[i].ctl(byHand, '--amount', '30');
        await payers[i].until(1, { next_try: null });
        stripe.webhookUrl = heard ? webhookUrl : '';
        atStripe(payers[i].intent);
    }
    shop.pass(DAY + MINUTE);
    for (const [i, { left, note }] of cases.entries()) {
        await payers[i].until(1, { taken_back_nanos: 30 * DOLLAR, next_try: null }, shop.minutes());
        assert.equal(await payers[i].dollars(), left, `case ${i}`);
        assert.match((await payers[i].payments())[0].note, note, `case ${i}`);
    }
    await edge.waitLine(/"taken_back_unclear"/);
    assert.match((await payers[0].ctl('chargeback', '--amount', '30')).notice, /already taken back \$30.00 of payment 1/);
});

test('F41_a_hold_and_a_refused_call_start_a_topup_but_not_one_after_another', async () => {
    const [held, short, bound] = await Promise.all([found('held', 60), found('short', 25), found('bound', 25)]);
    await fileBatch(held, 59, 1);
    await held.until(2, { state: 'paid', automatic: true });
    assert.equal((await send(held, holding(20))).status, 200);

    // No top-up would let these pass.
    await bound.budget('org', null, '30');
    assert.deepEqual([(await send(bound, holding(32))).status, (await send(short, holding(76))).topup], [402, undefined]);
    const refused = await send(short, holding(32));
    assert.deepEqual([refused.status, refused.topup?.state, refused.headers['x-should-retry']], [402, 'pending', 'true']);
    await short.until(2, { state: 'paid', automatic: true });

    // Of $75, the call holds $32 and spends $1. A larger call must now wait until $25 are spent.
    assert.equal((await send(short, holding(32, 1))).status, 200);
    for (let i = 0; i < 3; i++) {
        assert.deepEqual([(await send(short, holding(70, 1))).status, (await send(short, holding(80))).status], [200, 402]);
    }
    await short.quiet();
    assert.deepEqual([(await short.payments()).length, (await bound.payments()).length], [2, 1]);
    assert.equal((await send(short, holding(21))).status, 200);
    await short.quiet();
    assert.equal((await send(short, holding(80))).status, 402);
    await short.until(3, { state: 'paid' }, shop.minutes());
    await endBatches(held);
    assert.deepEqual([held.charges(), short.charges(), bound.charges()], [[60, 50], [25, 50, 50], [25]]);
});

test('F41_money_that_is_taken_back_while_it_is_held_is_owed_and_only_the_spent_part_is_written_off', async () => {
    const payers = await Promise.all(['refunded', 'disputed', 'won'].map((name) => found(name, 100, { topup: false })));
    const [refunded, disputed, won] = payers;
    await Promise.all(payers.map((payer) => fileBatch(payer, 40, 15)));
    stripe.refund(refunded.intent);
    const [late, early] = [stripe.dispute(disputed.intent), stripe.dispute(won.intent)];
    const booked = async (payer, takenBack, debt, writtenOff, balance) => {
        await payer.until(1, { taken_back_nanos: takenBack * DOLLAR, debt_nanos: debt * DOLLAR, written_off_nanos: writtenOff * DOLLAR });
        assert.deepEqual([(await payer.billing()).debt_nanos / DOLLAR, await payer.dollars()], [debt, balance]);
    };
    await Promise.all(payers.map((payer) => booked(payer, 100, 40, 0, 40)));
    assert.equal((await send(refunded, holding(1))).code, 'insufficient_credit');
    await look(refunded, 'debt', { Billing: ['Debt', 'Calls still hold $40.00 of it', /Balance\s*\$0\.00\s*After a debt of \$40\.00/] });
    stripe.closeDispute(early, 'won');
    await booked(won, 0, 0, 0, 100);
    await endBatches(...payers);
    await Promise.all([booked(refunded, 100, 0, 15, 0), booked(disputed, 100, 0, 15, 0), booked(won, 0, 0, 0, 85)]);
    stripe.closeDispute(late, 'won');
    await booked(disputed, 0, 0, 0, 85);
});

test('F42_a_plan_follows_the_money_that_stays_paid', async () => {
    await cluster.ctl('plan', 'create', '--name', 'Yearly', '--fee-ppm', '0', '--prepayment', '1000', '--days', '365');
    const payer = await shop.payer('yearly');
    const { intent } = await payer.pay(1000, { plan: 'Yearly' });
    const has = async (number, takenBack, plan, days) => {
        await payer.until(number, { taken_back_nanos: takenBack * DOLLAR });
        const billing = await payer.billing();
        assert.deepEqual([billing.plan, billing.plan_until && Math.round((Date.parse(billing.plan_until) - shop.clock.now()) / 1000 / DAY)], [plan, days]);
    };
    const duplicate = await payer.pay(1000, { plan: 'Yearly' });
    await has(2, 0, 'Yearly', 730);
    stripe.refund(duplicate.intent);
    await has(2, 1000, 'Yearly', 365);
    const dispute = stripe.dispute(intent);
    await has(1, 1000, '', null);
    stripe.closeDispute(dispute, 'won');
    await has(1, 0, 'Yearly', 365);
    const refund = stripe.refund(intent, undefined, 'pending');
    await has(1, 1000, '', null);
    stripe.failRefund(refund);
    await has(1, 0, 'Yearly', 365);
});

test('F41_an_owner_who_picks_link_or_a_bank_account_is_told_to_choose_a_card', async () => {
    await Promise.all(['link', 'us_bank_account'].map(async (type) => {
        const payer = await found(type.replaceAll('_', '-'), 12);
        const { customer } = await payer.billing();
        stripe.chooseMethod(customer, type);
        await send(payer, holding(5));
        assert.match((await payer.until(2, { state: 'failed' })).note, /not a card.*Choose a card as the default\.$/);
        assert.match((await payer.api('alert/list')).alerts[0].label, /Choose a card/);
        stripe.changeCard(customer, CARDS.good);
        await payer.ctl('topup', 'set', '--threshold', '10', '--amount', '50', '--cap', '500');
        await payer.until(3, { state: 'paid' }, shop.minutes());
    }));
});

test('F41_every_api_tells_of_a_topup_and_with_a_refused_key_everybody_hears_that_it_is_stuck', async (t) => {
    const payer = await found('stuck', 30);
    await fileBatch(payer, 15, 1);
    stripe.secretKey = 'sk_test_rolled';
    const gemini = { contents: [{ role: 'user', parts: [{ text: 'hi' }] }], generationConfig: { maxOutputTokens: 4000 } };
    const refusals = async () => [
        await send(payer, holding(20)), // credit_in_flight
        await send(payer, holding(40)),
        await send(payer, { model: 'dollar', input: 'hi', max_output_tokens: 4000 }, '/v1/responses'),
        await send(payer, holding(40), '/v1/messages'),
        await send(payer, gemini, '/v1beta/models/dollar:generateContent'),
        await batch(payer, 40),
        await fileBatch(payer, 40).catch(({ status, error }) => ({ ...error, status })),
    ];
    const pending = await refusals();
    assert.equal(pending[0].code, 'credit_in_flight');
    for (const { status, topup, message } of pending) {
        assert.deepEqual([status, topup?.state], [402, 'pending'], message);
        assert.doesNotMatch(message, /administrator|shortly/);
    }
    await gauge('holdfast_edge_topups_stuck', (count) => count === 0);

    await until('the first try', () => stripe.requests.some(({ name, status }) => name === 'customers.retrieve' && status === 401));
    shop.pass(11 * MINUTE);
    const nextTry = shop.minutes();
    await until('the log to name the cause', () => {
        nextTry();
        return edge.lines.some((line) => /"topup_stuck".*does not accept the secret key/.test(line));
    });
    await until('a 402 that says stuck', async () => (await send(payer, holding(40))).topup.state === 'stuck', { everyMs: 200 });
    for (const { status, topup, message } of await refusals()) {
        assert.deepEqual([status, topup?.state, /is stuck/.test(message), /under way\./.test(message)], [402, 'stuck', true, false], message);
    }
    assert.equal((await send(payer, holding(40))).headers['x-should-retry'], 'false');
    await gauge('holdfast_edge_topups_stuck', (count) => count === 1);
    assert.deepEqual([(await payer.billing()).stuck, (await payer.payments()).map(({ stuck }) => stuck)], [true, [false, true]]);
    assert.deepEqual((await payer.api('attention')).attention.map(({ kind }) => kind), ['topup']);
    await look(payer, 'stuck', { Overview: ['A top-up of $50.00 is stuck'], Alerts: ['It is retried every minute'], Billing: ['Stuck'] });

    // A stream whose hold cannot grow tells it in its last message.
    const stream = { model: 'dollar', input: 'hi', stream: true, max_output_tokens: 4000, metadata: { mock_tokens: '4000', mock_interval_ms: '2' } };
    const cut = await post(cluster.edgeUrl(1), payer.apiKey, stream, { path: '/v1/responses' });
    assert.equal(cut.status, 200, cut.body.toString());
    assert.match(cut.body.toString().slice(-3000), /^event: error\n.*top-up is stuck/m);

    // A courier gets the alert.
    const port = await Port.open(t, cluster, shop.clock);
    const file = join(cluster.dir, 'courier.token');
    await cluster.ctl('service', 'make', '--name', 'courier', '--out', file);
    const dueFor = async (of) => (await port.query('outbox', { cred: readFileSync(file, 'utf8').trim(), of })).rows.filter(({ kind }) => kind === TOPUP_STUCK).length;
    assert.equal(await dueFor(4), 1);

    stripe.secretKey = secretKey;
    await payer.until(2, { state: 'paid', stuck: false }, shop.minutes());
    await gauge('holdfast_edge_topups_stuck', (count) => count === 0);
    assert.deepEqual((await payer.api('alert/list')).alerts.map(({ kind }) => kind), ['topup_stuck']);
    await endBatches(payer);
    const { status, report } = await shop.replay();
    assert.equal(status, 0, JSON.stringify(report));
});
