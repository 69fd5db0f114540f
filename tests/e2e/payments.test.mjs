// SPDX-License-Identifier: Apache-2.0
// F41 through the shipped programs, against the stand-in for Stripe: paying by card, auto-topup, events,
// refunds and disputes. payments-kills.test.mjs has the deaths, payments-page.test.mjs the browser.
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after, afterEach } from 'node:test';
import { Admin } from './lib/admin.mjs';
import { Cluster } from './lib/cluster.mjs';
import { DAY, DOLLAR, HOUR, MINUTE, addBilling, startShop } from './lib/payments.mjs';
import { join as joinOrg } from './lib/people.mjs';
import { CARDS } from './lib/stripe.mjs';
import { Tenant, chat, importPrices, post, priced } from './lib/tenant.mjs';
import { screenOf } from './lib/terminal.mjs';
import { until } from './lib/wait.mjs';

const shop = await startShop({ after });
const { cluster, stripe } = shop;
const url = stripe.webhookUrl;
await importPrices(cluster, { five: priced({ input_cost_per_request: '5' }) });
shop.pass(Math.ceil((new Date().setUTCMonth(new Date().getUTCMonth() + 1, 2) - Date.now()) / 1000)); // no month ends by chance

afterEach(() => {
    stripe.webhookUrl = url;
    assert.deepEqual(stripe.requests.splice(0).filter(({ status }) => [400, 401, 404].includes(status)), [], 'Stripe has refused requests');
});

/** It costs $5. */
async function call(payer) {
    payer.apiKey ??= (await payer.key('k')).api_key;
    const { status, body } = await post(cluster.edgeUrl(1), payer.apiKey, chat('five'));
    await payer.quiet();
    return { status, text: body.toString(), ...JSON.parse(body).error };
}

/** The member `topup` of a 402, once it has this state. The edge keeps it for a second. */
const refusedWith = (payer, state) => until(`a 402 that says ${state}`, async () => {
    const { status, topup, text } = await call(payer);
    assert.deepEqual([status, topup?.state], [402, state], text);
    return topup;
}, { everyMs: 200 });

/** It has paid $5, and saved the card. Its payment 2 is automatic, and begins with the first call. */
async function withTopup(name, card, cap = '100') {
    const payer = await shop.payer(name);
    await payer.pay(5, { save_card: true });
    if (card !== undefined) {
        stripe.changeCard((await payer.billing()).customer, card);
    }
    await payer.owner.ok('topup/set', { threshold: '1', amount: '10', cap });
    return payer;
}

const audit = async (payer, pattern) => (await payer.ctl('audit')).audit.filter((entry) => pattern.test(entry.after));
const secondsUntil = (time) => (Date.parse(time) - shop.clock.now()) / 1000;
const atRest = (payer, number) => payer.until(number, { next_try: null });

test('F41_a_payment_is_credited_once_whatever_its_events_do', async () => {
    stripe.webhookUrl = '';
    const payer = await shop.payer('events');
    const start = (amount) => payer.owner.ok('payment/start', { amount });
    const [reversed, missing] = [await start('12.34'), await start('20'), await start('40')];
    assert.throws(() => stripe.pay(reversed.url, CARDS.declined), /declined/);
    stripe.pay(reversed.url);
    const events = stripe.events.splice(0).reverse();
    const deliverAll = async () => {
        for (const event of [...events, ...events]) {
            assert.equal((await stripe.deliver(event, { url })).status, 200);
        }
    };
    await deliverAll();
    const { receipt_url, intent } = await payer.until(1, { state: 'paid' });
    assert.equal(receipt_url, stripe.all('charge', { payment_intent: intent, paid: true })[0].receipt_url);

    stripe.pay(missing.url); // no event comes, and the browser does not return
    shop.pass(HOUR + MINUTE);
    await payer.until(2, { state: 'paid' }, shop.minutes());
    await payer.until(3, { state: 'cancelled' }, shop.minutes());
    events.push(...stripe.events.splice(0));
    shop.pass(2 * DAY);
    await deliverAll(); // late
    await Promise.all([1, 2, 3].map((number) => atRest(payer, number)));
    assert.deepEqual([payer.charges(), await payer.dollars(), (await payer.billing()).card], [[12.34, 20], 32.34, false]);
    assert.deepEqual((await audit(payer, / paid=/)).map(({ email, ip }) => [email, ip]), Array(2).fill([payer.email, '127.0.0.1']));
});

test('F41_a_bad_webhook_changes_nothing', async () => {
    stripe.webhookUrl = '';
    const payer = await shop.payer('forged');
    const { url: checkout } = await payer.owner.ok('payment/start', { amount: '50' });
    const [session] = stripe.all('checkout.session', { url: checkout });
    const event = { id: 'evt_forged', object: 'event', type: 'checkout.session.completed', data: { object: { ...session, payment_status: 'paid' } } };
    const body = JSON.stringify(event);
    const before = await payer.payments();
    for (const [text, options, status, cause] of [
        [body, { secret: 'whsec_ofAnotherAccount' }, 400, /signature/i],
        [`${body} `, { signature: stripe.sign(body) }, 400, /signature/i],
        [body, { signature: '' }, 400, /Stripe-Signature/],
        [body, { signature: stripe.sign(body).replace('v1=', 'v0=') }, 400, /v1/],
        [body, { timestamp: stripe.now() - 310 }, 400, /300/],
        [body, { timestamp: stripe.now() + 400 }, 400, /300/],
        ['[1, 2', {}, 400, /no event/],
        [body.padEnd(256 * 1024 + 1), {}, 413, /262144|256 KiB/],
        [body.replaceAll(session.id, 'cs_test_ofAnotherShop'), {}, 200, /foreign/],
    ]) {
        const answer = await stripe.deliver(text, { url, ...options });
        assert.equal(answer.status, status, answer.text);
        assert.match(answer.text, cause);
    }
    assert.deepEqual(await payer.payments(), before);

    // Even with a right signature, an event only makes the edge ask Stripe.
    const asked = stripe.stopAt('after', (request) => payer.sends(request));
    assert.match((await stripe.deliver(body.padEnd(256 * 1024), { url, secret: 'whsec_theSecondOne' })).text, /taken/);
    await until('the question', () => asked.stopped.length);
    asked.go();
    shop.pass(HOUR + MINUTE);
    await payer.until(1, { state: 'cancelled' }, shop.minutes());
    assert.equal(await payer.dollars(), 0);
});

test('F41_only_a_fresh_owner_pays_and_only_whole_cents', async () => {
    const payer = await shop.payer('strict');
    const refused = async (who, path, body, status, cause) => {
        const answer = await who.send(path, body);
        assert.equal(answer.status, status, answer.text);
        assert.match(answer.text, cause);
    };
    for (const amount of ['5.001', 5.001, '4.99', '1000000', '0', '-5', '5,00', 'five']) {
        await refused(payer.owner, 'payment/start', { amount }, 400, /amount/);
        await refused(payer.owner, 'topup/set', { threshold: '1', amount, cap: '2000000' }, 400, /amount/);
    }
    await refused(payer.owner, 'payment/start', { amount: '5', plan: 'gold' }, 404, /no such plan/);
    await refused(payer.owner, 'topup/set', { threshold: '1', amount: '5', cap: '5' }, 409, /saved card/);
    await refused(payer.owner, 'payment/portal', {}, 409, /pay once/);
    const admin = await payer.invite('admin@strict.example.com', 'admin');
    await refused(admin, 'payment/start', { amount: '5' }, 403, /FORBIDDEN/);
    await refused(admin, 'payment/portal', {}, 403, /FORBIDDEN/);
    shop.pass(16 * MINUTE);
    await refused(payer.owner, 'payment/start', { amount: '5' }, 403, /NOT_FRESH/);
    assert.deepEqual([await payer.payments(), stripe.requests.filter((request) => payer.sends(request))], [[], []]);

    shop.pass(DAY - stripe.now() % DAY + MINUTE);
    await payer.signIn();
    stripe.fail('after', (request) => request.name === 'checkout.sessions.create', 500, 11);
    for (let count = 1; count <= 11; count++) { // Starts that fail at Stripe do not count.
        await refused(payer.owner, 'payment/start', { amount: '5' }, 502, /nothing was charged/);
    }
    await payer.pay('999999.99');
    for (let count = 2; count <= 10; count++) {
        await payer.owner.ok('payment/start', { amount: '5' });
    }
    await refused(payer.owner, 'payment/start', { amount: '5' }, 429, /10 payments a day/);
    assert.deepEqual([payer.charges(), await payer.dollars()], [[999999.99], 999999.99]);
});

test('F41_another_amount_or_currency_is_not_credited', async () => {
    stripe.webhookUrl = '';
    const payer = await shop.payer('differs');
    for (const change of [{ amount_received: 999 }, { currency: 'eur' }]) {
        const { payment, url: checkout } = await payer.owner.ok('payment/start', { amount: '10' });
        Object.assign(stripe.pay(checkout), change);
        await payer.owner.ok('payment/check', { payment });
        assert.match((await payer.until(payment, { state: 'failed' })).note, /another amount or currency/);
    }
    await cluster.edges.get(1).waitLine(/payment_not_credited/);
    assert.equal(await payer.dollars(), 0);
});

test('F41_a_decline_is_tried_three_more_times_and_a_need_to_authenticate_never', async () => {
    const payers = await Promise.all([withTopup('declined', CARDS.declined), withTopup('bank', CARDS.authenticated), withTopup('cardless', null)]);
    const [declined, bank, cardless] = payers;
    await Promise.all(payers.map(call));
    for (const [i, hours] of [1, 6, 24].entries()) {
        await declined.until(2, { declines: i + 1 }, shop.minutes());
        const woken = stripe.stopAt('before', (request) => declined.sends(request)); // an event does not end the pause
        await stripe.deliver({ ...stripe.events.findLast(({ data }) => declined.sends({ params: data.object })), id: `evt_again${i}` });
        await until('the event\'s try', () => woken.stopped.length);
        const { topup, retry_at } = await declined.billing();
        woken.go();
        assert.deepEqual([topup, Math.round(secondsUntil(retry_at) / HOUR), declined.charges(false).length], ['retrying', hours, i + 1]);
        if (i === 0) {
            assert.ok((await refusedWith(declined, 'failed')).retry_at);
        }
        shop.pass(hours * HOUR + MINUTE);
    }
    for (const [payer, declines, note] of [[declined, 4, /declined/], [bank, 1, /authentication_required/], [cardless, 0, /No default card/]]) {
        const payment = await payer.until(2, { state: 'failed' }, shop.minutes());
        assert.match(payment.note, note);
        assert.equal(payer.charges(false).length, declines);
        assert.equal(stripe.objects.get(payment.intent)?.status, declines ? 'canceled' : undefined);
        const told = await until('a 402 without a next try', async () => { // the edge remembers the state for a moment
            const topup = await refusedWith(payer, 'failed');
            return !topup.retry_at && topup;
        }, { everyMs: 200 });
        assert.equal(told.url, `${cluster.made.web}/#/billing`);
        assert.equal((await payer.payments()).length, 2);
    }

    // An owner pays by hand with a card that works. That starts auto-topup again.
    await declined.signIn();
    await declined.pay(5, { save_card: true });
    await call(declined);
    shop.pass(2 * MINUTE);
    await declined.until(4, { state: 'paid', automatic: true });
    assert.deepEqual([declined.charges(), await declined.dollars()], [[5, 5, 10], 10]);
});

test('F41_a_topup_that_is_no_longer_wanted_is_cancelled_unless_it_has_succeeded', async () => {
    const payers = await Promise.all([withTopup('recovers', CARDS.declined), withTopup('deleted', CARDS.declined), withTopup('late')]);
    const [recovers, deleted, late] = payers;
    const confirm = stripe.stopAt('before', (request) => request.name === 'paymentIntents.confirm' && late.sends(request));
    await Promise.all(payers.map(call));
    await until('the confirmation', () => confirm.stopped.length);
    await refusedWith(late, 'pending');
    await late.owner.ok('topup/off', {});
    confirm.go();
    await late.until(2, { state: 'paid' });
    assert.deepEqual([await late.dollars(), (await call(late)).status], [10, 200]);
    assert.deepEqual((await audit(late, /automatic paid=/)).map(({ email, ip }) => [email, ip]), [[late.email, '127.0.0.1']]);

    await Promise.all([recovers, deleted].map((payer) => payer.until(2, { declines: 1 })));
    await recovers.ctl('deposit', '--amount', '3');
    await deleted.owner.ok('org/delete', { confirm: 'deleted' });
    for (const payer of [recovers, deleted]) {
        const payment = () => payer.ctl('payment', 'show', '--payment', '2');
        await until('the payment to be cancelled', async () => (await payment()).state === 'cancelled', { everyMs: 100 });
        assert.deepEqual([stripe.objects.get((await payment()).intent).status, payer.charges()], ['canceled', [5]]);
    }
});

test('F41_at_the_cap_the_next_month_tops_up_without_any_call', async () => {
    const payer = await withTopup('capped', undefined, '19.99');
    await call(payer);
    await payer.until(2, { state: 'paid' });
    await call(payer);
    await call(payer);
    const { retry_at } = await refusedWith(payer, 'capped');
    assert.match(retry_at, /-01T00:00:00/);
    assert.deepEqual([payer.charges(), await payer.dollars()], [[5, 10], 0]);
    shop.pass(Math.ceil(secondsUntil(retry_at)) + 1);
    await payer.until(3, { state: 'paid' });
    assert.deepEqual([payer.charges(), await payer.dollars(), (await payer.billing()).topped_up_nanos], [[5, 10, 10], 10, 10 * DOLLAR]);
});

test('F41_refunds_and_disputes_are_booked_and_undone', async () => {
    const payer = await shop.payer('disputes');
    const { intent } = await payer.pay(20, { save_card: true });
    await payer.owner.ok('topup/set', { threshold: '1', amount: '10', cap: '100' });
    const booked = async (takenBack, writtenOff, balance) => {
        await payer.until(1, { taken_back_nanos: takenBack * DOLLAR, written_off_nanos: writtenOff * DOLLAR, next_try: null });
        assert.equal(await payer.dollars(), balance);
    };
    stripe.webhookUrl = '';
    Array.from({ length: 100 }, () => stripe.refund(intent, 1)); // a full page
    stripe.webhookUrl = url;
    const pending = stripe.refund(intent, 400, 'pending');
    await booked(5, 0, 15);
    stripe.failRefund(pending);
    stripe.dispute(intent, { inquiry: true });
    await booked(1, 0, 19);
    await call(payer);
    await call(payer);
    const dispute = stripe.dispute(intent, { amount: 1900 });
    await booked(20, 10, 0);
    assert.equal((await payer.billing()).topup, 'halted');
    stripe.closeDispute(dispute, 'won');
    await booked(1, 0, 9);
    assert.deepEqual(payer.charges(), [20]);
    assert.deepEqual((await audit(payer, /taken_back=|returned=/)).map(({ after, email, ip }) => [after.split(' ').at(-1), email, ip]),
        ['taken_back=5.00', 'returned=4.00', 'taken_back=19.00', 'returned=19.00'].map((what) => [what, payer.email, '127.0.0.1']));
});

test('F41_an_org_whose_customer_was_deleted_at_stripe_can_save_a_card_again', async () => {
    const payer = await withTopup('forgotten');
    stripe.deleteCustomer((await payer.billing()).customer);
    await call(payer);
    assert.match((await payer.until(2, { state: 'failed' })).note, /no longer has this customer/);
    const portal = await payer.owner.send('payment/portal', {});
    assert.deepEqual([portal.status, /save a card again/.test(portal.text)], [409, true], portal.text);
    stripe.requests.splice(stripe.requests.findIndex(({ name }) => name === 'billingPortal.sessions.create'), 1);
    await payer.pay(5, { save_card: true });
    await call(payer);
    await payer.until(4, { state: 'paid', automatic: true }, shop.minutes());
    assert.deepEqual([payer.charges(), await payer.dollars()], [[5, 5, 10], 10]);
});

test('F41_the_operator_ends_a_payment_that_stripe_does_not_know', async () => {
    const payer = await withTopup('moved');
    const unhook = stripe.fail('before', (request) => request.name === 'paymentIntents.retrieve' && payer.sends(request), 404, Infinity);
    await call(payer);
    await until('the intent', async () => (await payer.ctl('payment', 'list')).payments[0].intent && stripe.requests.some(({ status }) => status === 404));
    await until('the end of the try', async () => (await payer.tryCtl('payment', 'abandon', '--payment', '2')).status === 0);
    unhook();
    await payer.until(3, { state: 'paid', automatic: true }, shop.minutes());
    assert.deepEqual([(await payer.until(2, { state: 'cancelled' })).next_try, payer.charges()], [null, [5, 10]]);
    assert.match(await screenOf(payer, 'payment list'), /^3 .* \$10 +paid\b[^]*^2 .* \$10 +cancelled\b/m);
    assert.match(await screenOf(payer, 'payment show 3'), /^amount +\$10$/m);
    stripe.requests.splice(0);
});

test('F41_F45_a_restored_cluster_charges_nobody_until_the_operator_says_so', async (t) => {
    const payers = await Promise.all([withTopup('before'), withTopup('entered')]);
    const making = stripe.stopAt('before', 'paymentIntents.create');
    await Promise.all(payers.map(call));
    await until('both payments', () => making.stopped.length === 2);
    await cluster.killEdge(1);
    making.go('drop');
    await cluster.endNode(1);
    const backup = join(cluster.dir, 'backup');
    assert.equal((await cluster.ledger('backup', 1, '--to', backup)).status, 0);

    // The old cluster goes on, and charges one of the two.
    await cluster.startNode(1);
    await payers[0].ctl('topup', 'off');
    await cluster.startEdge(1);
    shop.pass(2 * MINUTE);
    const { intent } = await payers[1].until(2, { state: 'paid' });

    const restored = Cluster.make(t, { nodes: 1, edges: 1, initArgs: cluster.initArgs, env: cluster.env, providerUrl: cluster.providerUrl });
    await restored.init();
    for (const name of ['operator.token', 'vault.key', 'billing.token']) {
        copyFileSync(join(cluster.dir, name), join(restored.dir, name));
    }
    assert.equal((await restored.ledger('restore', 1, '--from', backup)).status, 0);
    await addBilling(restored, stripe);
    restored.started.add(1);
    await restored.startAll();
    await restored.edges.get(1).waitLine(/outbox resume/);
    const [before, entered] = payers.map(({ org }) => new Tenant(restored, org));
    const owner = await joinOrg(restored, before.org, 'second@before.example.com', 'owner');
    assert.match((await owner.send('payment/start', { amount: '5' })).text, /outbox resume/);
    assert.deepEqual(payers.map((payer) => payer.charges()), [[5], [5, 10]]);

    await entered.ctl('deposit', '--amount', '10', '--reference', intent);
    await restored.ctl('outbox', 'resume');
    await until('the top-up', async () => (await before.show()).balance_nanos === 10 * DOLLAR);
    assert.equal((await entered.ctl('payment', 'show', '--payment', '2')).state, 'cancelled');
    assert.deepEqual(payers.map((payer) => payer.charges()), [[5, 10], [5, 10]]);
});

// Nobody pays after this test, because one org in 256 shares the rate that it uses up.
test('F41_an_org_cannot_use_up_the_operators_rate_at_stripe', async () => {
    const payer = await shop.payer('eager');
    const { payment } = await payer.pay(5);
    for (const [path, body] of [['payment/check', { payment }], ['payment/portal', {}]]) {
        let answer;
        for (let i = 0; i < 200 && answer?.status !== 429; i++) {
            answer = await payer.owner.send(path, body);
        }
        assert.match(answer.text, /asked Stripe too often/);
    }
    await atRest(payer, payment);
});

test('F41_an_installation_without_stripe_has_none_of_it', async (t) => {
    const plain = await Cluster.start(t, { nodes: 1, edges: 1, initArgs: cluster.initArgs, providerUrl: cluster.providerUrl });
    await importPrices(plain, { five: priced({ input_cost_per_request: '5' }) });
    const acme = await Tenant.create(plain, 'acme');
    const owner = await joinOrg(plain, acme.org, 'owner@example.com', 'owner');
    for (const [path, body] of [['offer'], ['start', { amount: '5' }], ['check', { payment: 1 }], ['portal', {}]]) {
        assert.equal((await owner.send(`payment/${path}`, body)).status, 404, path);
    }
    assert.equal((await stripe.deliver('{}', { url: `${plain.made.web}/stripe/webhook` })).status, 404);
    const { status, body } = await post(plain.edgeUrl(1), (await acme.key('k')).api_key, chat('five'));
    assert.equal(status, 402);
    assert.doesNotMatch(body.toString(), /topup|stripe|card|billing/i);
    assert.equal((await new Admin(cluster.made.web).send('payment/offer')).status, 401);
});

test('F41_the_replay_agrees_and_no_log_has_a_secret_or_a_link', async () => {
    const { status, report } = await shop.replay();
    assert.equal(status, 0, JSON.stringify(report));
    const logs = ['edge-1.log', 'node-1.log'].map((name) => readFileSync(join(cluster.dir, name), 'utf8')).join('');
    assert.match(logs, /payment_reported/);
    assert.doesNotMatch(logs, /sk_test_|whsec_|pi_\w+_secret_|\/pay\/|\/receipts\/|example\.com/);
});
