// SPDX-License-Identifier: Apache-2.0
// The budget that refused a call, as it is now: its name on the page Budgets, and Raise for those who may raise it.
import { asUnknown } from '../activity.js';
import { get, numbered } from '../api.js';
import { raisableBy } from '../people.js';
import { button } from '../ui/parts.js';
import { budgetName, raiseBudget, raiseFor } from './budgets.js';

/** @import { Me, Row } from '../../answers.ts' */
/**
 * @typedef {Row<'budget/list'>} Budget
 * @typedef {Row<'calls'>} Call
 */

/** The counter that counts this call. null if the budget no longer applies to it. @param {Budget} budget @param {Call} call */
async function counterOf(budget, { refusal: { name, subject }, member, email }) {
    const show = (/** @type {object} */ whose) => get('budget/show', { budget: `#${budget.budget}`, ...whose }).catch(asUnknown);
    if (budget.scope === 'member') {
        const counter = member && await show({ member });
        return counter ? { ...counter, member, email } : null;
    }
    if (budget.scope === 'key' && budget.selector === '*') {
        const counter = await show({ name: `#${subject}` });
        return counter?.state ? counter : null;
    }
    if (budget.selector !== '*' || !name) {
        return budget;
    }
    const counter = await show({ name });
    return counter && !counter.replaced_by ? { ...counter, name } : null;
}

/** @param {Budget} counter */
const raiseButton = (counter) => button('Raise', (/** @type {{ target: Element }} */ { target }) => {
    target.closest('dialog')?.close();
    return counter.member ? raiseFor(counter) : raiseBudget(counter);
});

/**
 * Returns nothing if no budget refused the call, or if this person may not see the budget.
 * @param {Call} call @param {Me} me @returns {Promise<import('../refusal.js').Current | undefined>}
 */
export async function refusingBudget(call, me) {
    const number = call.refusal?.budget;
    const budgets = number ? await numbered('budget', [number]).catch(asUnknown) : null;
    const budget = budgets?.find((one) => one.budget === number);
    if (!budget) {
        return undefined;
    }
    if (budget.deleted) {
        return { name: budgetName(budget), action: '(deleted)' };
    }
    const [counter, mayRaise] = await Promise.all([counterOf(budget, call), raisableBy(me)]);
    const isRaisable = counter && !call.refusal.shared && !budget.key_revoked && mayRaise(counter);
    return { name: budgetName(budget), action: isRaisable && raiseButton(counter) };
}
