// SPDX-License-Identifier: Apache-2.0
// The stand-in for Stripe (lib/stripe.mjs) against the official package: its client sends the
// requests and reads the errors, it verifies the events, and tsc checks with its types.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { API, formatDiagnostics, ModuleKind } from 'typescript/sync';
import { CARDS, startStripe } from './lib/stripe.mjs';
import { until } from './lib/wait.mjs';

const checkout = (customer, more) => ({
    mode: 'payment', customer, success_url: 'http://127.0.0.1/paid', allowed_payment_method_types: ['card'],
    line_items: [{ quantity: 1, price_data: { currency: 'usd', unit_amount: 2500, product_data: { name: 'Credit' } } }], ...more,
});

test('the official client works against the stand-in', async (t) => {
    const stripe = await startStripe(t);
    const api = stripe.client();
    const { id: customer } = await api.customers.create({ name: 'acme', metadata: { org: '1' } });
    const newIntent = () => api.paymentIntents.create({ amount: 1000, currency: 'usd', customer });
    const confirm = async ({ id }, options) => api.paymentIntents.confirm(id,
        { off_session: true, payment_method: (await api.customers.retrieve(customer)).invoice_settings.default_payment_method }, options);
    const charges = ({ id }) => stripe.all('charge', { payment_intent: id, paid: true }).length;

    await t.test('Checkout is paid once, and saves a card only if it is asked to', async () => {
        for (const saved of [false, true]) {
            const { id, url } = await api.checkout.sessions.create(checkout(customer, saved && { payment_intent_data: { setup_future_usage: 'off_session' } }));
            assert.throws(() => stripe.pay(url, CARDS.declined), /declined/);
            stripe.pay(url);
            assert.throws(() => stripe.pay(url), /complete/);
            const { status, payment_intent: intent } = await api.checkout.sessions.retrieve(id, { expand: ['payment_intent.latest_charge'] });
            assert.deepEqual([status, intent.status, intent.amount_received, charges(intent)], ['complete', 'succeeded', 2500, 1]);
            assert.match(intent.latest_charge.receipt_url, /^https:/);
            const update = api.customers.update(customer, { invoice_settings: { default_payment_method: intent.payment_method } });
            await (saved ? update : assert.rejects(update, /must be attached/));
            await assert.rejects(api.checkout.sessions.expire(id), { statusCode: 400 });
        }
        const { id } = await api.checkout.sessions.create(checkout(customer, { expires_at: stripe.now() + 3600 }));
        stripe.advance(3600);
        assert.equal((await api.checkout.sessions.retrieve(id)).status, 'expired');
        assert.match((await api.billingPortal.sessions.create({ customer })).url, /^https:/);
    });

    await t.test('an intent succeeds at most once; a decline leaves it open', async () => {
        const intent = await newIntent();
        await assert.rejects(api.paymentIntents.confirm(intent.id, { off_session: true }), /missing a payment method/);
        for (const [card, code] of [[CARDS.declined, 'card_declined'], [CARDS.authenticated, 'authentication_required']]) {
            stripe.changeCard(customer, card);
            await assert.rejects(confirm(intent), { type: 'StripeCardError', statusCode: 402, code });
            const { status, last_payment_error } = await api.paymentIntents.retrieve(intent.id);
            assert.deepEqual([status, last_payment_error.code], ['requires_payment_method', code]);
        }
        stripe.changeCard(customer, CARDS.good);
        await confirm(intent);
        await assert.rejects(confirm(intent), { code: 'payment_intent_unexpected_state' });
        await assert.rejects(api.paymentIntents.cancel(intent.id), { code: 'payment_intent_unexpected_state' });
        assert.equal(charges(intent), 1);
        await assert.rejects(confirm(await api.paymentIntents.cancel((await newIntent()).id)), /canceled/);
    });

    await t.test('a key repeats its first answer, also a 500, until it is forgotten', async () => {
        const create = (name) => api.customers.create({ name }, { idempotencyKey: 'a' });
        const stop = stripe.stopAt('after', 'customers.create');
        const first = create('one');
        await until('the request', () => stop.stopped.length);
        await assert.rejects(create('one'), { statusCode: 409 });
        stop.go();
        assert.equal((await first).id, (await create('one')).id);
        await assert.rejects(create('two'), { type: 'StripeIdempotencyError' });
        stripe.forgetKeys();
        assert.notEqual((await create('one')).id, (await first).id);

        const intent = await newIntent();
        stripe.fail('after', 'paymentIntents.confirm');
        await assert.rejects(confirm(intent, { idempotencyKey: 'b' }), { type: 'StripeAPIError' });
        await assert.rejects(confirm(intent, { idempotencyKey: 'b' }), ({ statusCode, headers }) => statusCode === 500 && 'idempotent-replayed' in headers);
        assert.equal(charges(intent), 1);
    });

    await t.test('refunds come in pages; a dispute that is won moves its money back', async () => {
        const { id: payment_intent } = await confirm(await newIntent());
        for (let amount = 1; amount <= 12; amount++) {
            await api.refunds.create({ payment_intent, amount });
        }
        await assert.rejects(api.refunds.create({ payment_intent, amount: 1000 }), { param: 'amount' });
        assert.equal((await api.refunds.list({ payment_intent })).has_more, true);
        const refunds = await api.refunds.list({ payment_intent }).autoPagingToArray({ limit: 100 });
        assert.deepEqual(refunds.map(({ amount }) => amount), [12, 11, 10, 9, 8, 7, 6, 5, 4, 3, 2, 1]);
        stripe.closeDispute(stripe.dispute(payment_intent), 'won');
        const { data: [dispute] } = await api.disputes.list({ payment_intent, expand: ['data.charge'] });
        assert.deepEqual([dispute.charge.disputed, ...dispute.balance_transactions.map(({ amount }) => amount)], [true, -1000, 1000]);
        const body = JSON.stringify(stripe.events.at(-1));
        assert.equal(api.webhooks.constructEvent(body, stripe.sign(body), stripe.webhookSecret).type, 'charge.dispute.closed');
    });

    await t.test('wrong requests are refused', async () => {
        await assert.rejects(stripe.client('sk_test_other').customers.create(), { type: 'StripeAuthenticationError' });
        await assert.rejects(api.customers.create({}, { apiVersion: '2020-08-27' }), /API version/);
        await assert.rejects(api.checkout.sessions.create(checkout(customer, { payment_method_types: ['card'] })), { code: 'parameter_unknown' });
        await assert.rejects(api.paymentIntents.create({ amount: 500.1, currency: 'usd' }), /Invalid integer/);
        await assert.rejects(api.paymentIntents.create({ amount: 500 }), { code: 'parameter_missing' });
        await assert.rejects(api.paymentIntents.retrieve('pi_none'), { statusCode: 404, code: 'resource_missing' });
        await assert.rejects(api.customers.retrieve(customer, { expand: ['name'] }), /cannot be expanded/);
    });
});

test('the stand-in\'s objects and parameters fit the official types', () => {
    const main = join(import.meta.dirname, 'lib/stripe.mjs');
    using compiler = new API();
    const program = compiler.createProgram([main], {
        allowJs: true, checkJs: true, strict: true, noImplicitAny: false, noEmit: true, module: ModuleKind.Preserve,
        typeRoots: [join(import.meta.dirname, 'node_modules/@types')], types: ['node'],
    });
    const files = program.getSourceFileNames().filter((name) => name.startsWith(main.replace('.mjs', '')));
    assert.equal(files.length, 6);
    const findings = files.flatMap((file) => program.getSemanticDiagnostics(file));
    assert.equal(formatDiagnostics(findings, program), '');
});
