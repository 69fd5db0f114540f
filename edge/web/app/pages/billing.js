// SPDX-License-Identifier: Apache-2.0
// The organisation's money: balance, auto-topup, plan, payments and statements.
import { balanceFigure } from '../credit.js';
import { h } from '../ui/dom.js';
import { heading } from '../ui/parts.js';
import { statementsCard } from './statements.js';

/** @param {{org: import('../credit.js').Org}} context */
export async function billingPage(context) {
    return [
        heading('Billing', 'What is left, and what was paid.'),
        h('dl.figures', balanceFigure(context.org)),
        await statementsCard(context),
    ];
}
