// SPDX-License-Identifier: Apache-2.0
// The organisation's money: balance, auto-topup, plan, payments and statements.
import { get } from '../api.js';
import { balanceFigure } from '../credit.js';
import { money } from '../format.js';
import { seesAll } from '../sight.js';
import { stripeOffer } from '../stripe.js';
import { h } from '../ui/dom.js';
import { addButton, banner, figure, heading } from '../ui/parts.js';
import { topupBanner, topupCard } from './auto-topup.js';
import { askToPay, paymentsCard, readPayments, returnBanner } from './payments.js';
import { fee, planCard } from './plans.js';
import { statementsCard } from './statements.js';

/** @import { View } from '../../answers.ts' */

/**
 * What this installation has: without Stripe nothing about cards, and without plans nothing about them.
 * @param {View} view
 */
async function paying({ org, query, me, can }) {
    const offer = await stripeOffer();
    const [billing, { plans }, page] = await Promise.all([get('billing/show'), get('plan/list'), offer && (can('audit') || can('books')) && readPayments(query)]);
    const owns = can('own') && !org.deleted;
    const mayPay = owns && Boolean(offer);
    return {
        action: mayPay && addButton('Add money', () => askToPay({})),
        banners: offer && [
            offer.test_mode && banner('', 'Stripe is in test mode: only test cards work, and no real money moves.', null),
            me.role === 'operator' && Boolean(billing.notice)
                && banner('warn', 'No webhook event from Stripe is on record, so refunds and disputes can be a day late. Check the webhook in Stripe’s dashboard.', null),
            page && returnBanner(query, page.payments, mayPay),
            topupBanner(billing, mayPay),
        ],
        cards: [
            offer && topupCard(billing, org, mayPay),
            planCard(billing, plans, { mayCancel: owns, mayPay, forSale: Boolean(offer) }),
        ],
        payments: page && paymentsCard(page),
    };
}

/** @param {View} context */
export async function billingPage(context) {
    const { org, me } = context;
    if (!seesAll(me)) { // The ledger tells this person 0 for each amount.
        return heading('Billing', 'You cannot see the organisation’s balance. The My keys page shows what you can spend.');
    }
    const [{ action, banners, cards, payments }, statements] = await Promise.all([paying(context), statementsCard(context)]);
    return [
        heading('Billing', 'Your balance and payments.', action),
        banners,
        h('dl.figures.few', balanceFigure(org), org.debt_nanos > 0 && figure('Debt', money(org.debt_nanos),
            'Reversed payments that running calls still hold. The debt is repaid when those calls end.'),
            org.fee_ppm > 0 && figure('Fee', fee(org), 'On top of the providers’ cost')),
        cards,
        statements,
        payments,
    ];
}

/** Takes the place of Billing for an organisation that is not billed. @param {View} view */
export const statementsPage = async (view) => [heading('Statements', 'What each month has cost.'), await statementsCard(view)];
