// SPDX-License-Identifier: Apache-2.0
// F41: one payment is one charge and one credit, whoever dies. HOLDFAST_PAYMENT_RUNS=100 makes the long proof.
//
// A run has three kills, each of the leader and both edges: during payments by hand, during automatic ones,
// and while a refund and a dispute are booked.
// At a kill, each step of a payment has one organisation that stands there: before or after
// one of the edge's requests to Stripe.
import assert from 'node:assert/strict';
import test from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { fixedChance } from '../chaos/lib/chance.mjs';
import { DAY, DOLLAR, MINUTE, startShop } from './lib/payments.mjs';
import { nodesAgree } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const RUNS = Number(process.env.HOLDFAST_PAYMENT_RUNS ?? 1);
const draw = fixedChance(1);
const around = (...names) => names.flatMap((name) => [['before', name], ['after', name]]);
const BY_HAND = around('customers.create', 'checkout.sessions.create', 'checkout.sessions.retrieve', 'paymentIntents.retrieve', 'customers.update');
const AUTOMATIC = around('customers.retrieve', 'paymentIntents.create', 'paymentIntents.retrieve', 'paymentIntents.confirm');
const TAKEN_BACK = around('paymentIntents.retrieve', 'refunds.list', 'disputes.list');

/** The order of the deaths, and what becomes of the requests that Stripe holds. It may return what is done after the restart. */
const ORDERS = {
    async 'Stripe answers nobody'({ leader, edges, go }) {
        await Promise.all([leader(), edges()]);
        go(() => [undefined, 500, 'drop'][draw.below(3)]);
    },
    async 'the reports are on their way'({ leader, edges, go }) {
        go(() => undefined);
        await pause(draw.below(40)); // this chooses the moment of the kill; it waits for nothing
        await Promise.all([leader(), edges()]);
    },
    async 'the edges outlive the leader'({ leader, edges, go, cluster }) {
        await leader();
        go(() => [undefined, 500][draw.below(2)]);
        await cluster.leader();
        await edges();
    },
    async 'the requests arrive after the next try'({ leader, edges, go }) {
        await Promise.all([leader(), edges()]);
        return () => go(() => undefined);
    },
};

/** Stops each payer at its step, and kills. Afterwards Stripe has forgotten its keys, or it fails each step with a 500. */
async function killAt(shop, steps, payers, begin, { order, forgets }) {
    const { cluster, stripe } = shop;
    const isAt = (i) => (request) => request.name === steps[i][1] && payers[i].sends(request);
    const stops = steps.map(([when], i) => {
        let count = 0;
        return stripe.stopAt(when, (request) => isAt(i)(request) && count++ === 0);
    });
    const leader = await cluster.leader();
    const begun = Promise.allSettled(payers.map(begin));
    await until('a payment at each step', () => {
        assert.deepEqual(steps.filter((_, i) => stops[i].stopped.length === 0), []);
        return true;
    });
    const late = await ORDERS[order]({
        cluster,
        leader: () => cluster.killNode(leader),
        edges: () => Promise.all([1, 2].map((n) => cluster.killEdge(n))),
        go: (how) => stops.forEach((stop) => stop.go(how())),
    });
    await begun;
    if (forgets) {
        stripe.forgetKeys();
    }
    const failures = forgets ? [] : steps.map(([when], i) => stripe.fail(when, isAt(i)));
    shop.pass(MINUTE + 1); // the tries of the dead are over
    await Promise.all([cluster.startNode(leader), cluster.startEdge(1), cluster.startEdge(2)]);
    await cluster.leader();
    return () => {
        failures.forEach((remove) => remove());
        late?.();
    };
}

/** Waits until each payer's payments are so. seconds: as for shop.minutes(). */
async function settle(shop, payers, what, isDone, seconds) {
    const minutes = shop.minutes(seconds);
    await until(what, async () => {
        minutes();
        for (const payer of payers) {
            const payments = await payer.payments();
            assert.ok(isDone(payments), `${payer.name}: ${JSON.stringify(payments)}`);
        }
        return true;
    }, { everyMs: 100, deadlineMs: 60_000 });
}

const paid = (count) => (payments) => payments.filter(({ state }) => state === 'paid').length >= count;

/** The owner pays whatever link the dashboard gives. */
async function payByHand(payer) {
    const { payment, url } = await payer.owner.ok('payment/start', { amount: '10', save_card: true });
    payer.shop.stripe.pay(url);
    payer.hasPaid = true;
    await payer.owner.ok('payment/check', { payment });
}

async function run(shop, number) {
    const names = Object.keys(ORDERS);
    const faults = (kill) => ({ order: names[(number + kill) % names.length], forgets: (Math.floor(number / names.length) + kill) % 2 === 0 });
    const payers = await Promise.all(BY_HAND.map((_, i) => shop.payer(`run-${number}-step-${i}`)));
    let end = await killAt(shop, BY_HAND, payers, payByHand, faults(0));
    await Promise.all(payers.map((payer) => until('a link', () => payer.hasPaid || payByHand(payer), { everyMs: 200 })));
    await settle(shop, payers, 'the payments by hand', paid(1));
    end();

    const automatic = payers.slice(0, AUTOMATIC.length);
    await Promise.all(automatic.map((payer) => payer.signIn()));
    end = await killAt(shop, AUTOMATIC, automatic, (payer) => payer.owner.ok('topup/set', { threshold: '15', amount: '25', cap: '1000' }), faults(1));
    await settle(shop, automatic, 'the automatic payments', paid(2));
    end();

    const losers = payers.slice(-TAKEN_BACK.length), disputes = [];
    const takenBack = (dollars) => (payments) => payments.some((one) => one.taken_back_nanos === dollars * DOLLAR && one.next_try === null);
    await settle(shop, losers, 'the paid ones to rest', (payments) => payments.every(({ state, next_try }) => state !== 'paid' || next_try === null));
    end = await killAt(shop, TAKEN_BACK, losers, async (payer) => {
        const { intent } = (await payer.payments()).find(({ state }) => state === 'paid');
        shop.stripe.refund(intent, 300);
        disputes.push(shop.stripe.dispute(intent, { amount: 400 }));
    }, faults(2));
    await settle(shop, losers, 'the refunds and disputes', takenBack(7));
    end();

    // The disputes are won, and no event tells of it. The daily checks of both edges find them.
    const { webhookUrl } = shop.stripe;
    shop.stripe.webhookUrl = '';
    disputes.forEach((dispute) => shop.stripe.closeDispute(dispute, 'won'));
    shop.stripe.webhookUrl = webhookUrl;
    await settle(shop, losers, 'the won disputes', takenBack(3), DAY + MINUTE);

    // Stripe sends every event again. Sessions whose link nobody got expire.
    const events = shop.stripe.events.splice(0).filter(({ type }) => /succeeded|completed|refund|dispute/.test(type));
    shop.pass(61 * MINUTE);
    await Promise.all(events.map((event) => until('the event to be taken', async () => (await shop.stripe.deliver(event)).status === 200)));
    await settle(shop, payers, 'all payments to rest', (payments) => payments.every(({ next_try }) => next_try === null));
    return payers.map((payer) => [payer, automatic.includes(payer) ? [10, 25] : [10], losers.includes(payer) ? [-7, 4] : []]);
}

test('F41_one_charge_and_one_credit_with_leader_and_edges_killed_at_each_step', async (t) => {
    const shop = await startShop(t, { nodes: 3, edges: 2 });
    const expected = [];
    const first = RUNS === 1 ? draw.below(8) : 0; // eight runs have each order with each fault of Stripe
    for (let number = first; number < first + RUNS; number++) {
        expected.push(...await run(shop, number));
    }
    await nodesAgree(shop.cluster);
    const replay = await shop.replay();
    assert.equal(replay.status, 0, JSON.stringify(replay.report));
    for (const [payer, amounts, back] of expected) {
        const moves = [...amounts, ...back];
        assert.deepEqual({ charges: payer.charges(), credits: replay.of(payer).map(({ amount_nanos }) => amount_nanos / DOLLAR), balance: (await payer.show()).balance_nanos / DOLLAR },
            { charges: amounts, credits: moves.map(Math.abs), balance: moves.reduce((a, b) => a + b) }, payer.name);
    }
    const charges = shop.stripe.all('charge', { paid: true }).length;
    assert.equal(charges, RUNS * (BY_HAND.length + AUTOMATIC.length));
    t.diagnostic(`${RUNS} runs, ${3 * RUNS} kills, ${charges} payments, ${RUNS * TAKEN_BACK.length} refunds and as many disputes, ${shop.stripe.requests.length} requests to Stripe, `
        + `of which ${shop.stripe.requests.filter(({ status }) => status === 500).length} got a 500`);
});
