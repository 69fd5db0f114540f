// SPDX-License-Identifier: Apache-2.0
// What the Overview shows of the present: what is left, the forecast, who is refused, and the budgets at risk.
import { byUrgency, forecastNote, isAtRisk, isRefusing, noRiskText, onDay, stateOf } from '../budget-state.js';
import { asideNote, balanceFigure, balanceNote, bindingBudget } from '../credit.js';
import { THIS, capital, day, money, plural, whose } from '../format.js';
import { link } from '../route.js';
import { SCOPES } from '../scopes.js';
import { h } from '../ui/dom.js';
import { bar, card, empty, figure, oneLine, rowActions } from '../ui/parts.js';
import { budgetName, fullest, limitOf, meter, raiseBudget, raiseFor } from './budgets.js';
import { ceilingName, ceilingOf } from './key-ceiling.js';
import { budgetsOf } from './member-budgets.js';

/** @import { Answer, Me, Org, Row } from '../../answers.ts' */
/** @typedef {Row<'budget/list'>} Budget */

const BUDGETS_SHOWN = 3;
const COUNTS_ALL = 0.99; // A budget and a report are not read at the same instant.

/** @param {Budget} budget @param {unknown[]} notes */
const leftOf = (budget, ...notes) => figure('Left to spend', money(budget.left_nanos), [
    bar(1 - (budget.left_nanos / limitOf(budget) || 0), stateOf(budget).tone),
    'Of ', money(limitOf(budget)), ` ${THIS[/** @type {keyof typeof THIS} */ (budget.window)]}`,
    notes, isRefusing(budget) && forecastNote(budget),
]);

/** For somebody who does not see all: what their own keys can spend, or a lead's team. @param {Me} me */
export async function ownLeftFigure(me) {
    const caller = me.sees === 'team' ? { team: me.team } : { team: me.team, member: me.member };
    const budget = ceilingOf(caller, await budgetsOf(me));
    return budget && leftOf(budget, `, in ${ceilingName(budget)}`);
}

/** Shows whichever ends first: a budget of the whole organisation, or its money. @param {Org} org @param {Budget[]} budgets */
export function leftFigure(org, budgets) {
    const budget = bindingBudget(org, budgets);
    if (!budget) {
        return balanceFigure(org);
    }
    return leftOf(budget, Boolean(budget.label) && `, in the budget “${budget.label}”`, balanceNote(org), asideNote(org));
}

/**
 * The lowest monthly budget that counts all calls. One that was made in this month may lack the earlier ones.
 * @param {Budget[]} budgets @param {number} spent
 */
const budgetOfMonth = (budgets, spent) => budgets
    .filter((one) => one.scope === 'org' && one.window === 'monthly' && one.models.length === 0 && one.limit !== null && one.outlook)
    .filter((one) => one.spent_nanos >= COUNTS_ALL * spent)
    .sort((a, b) => limitOf(a) - limitOf(b)).at(0);

/** @param {Partial<Answer<'usage'>>} month this month's usage; empty if reports do not work @param {Budget[]} budgets */
export function forecastFigure(month, budgets) {
    const [all] = month.usage ?? [];
    const budget = budgetOfMonth(budgets, all?.spent_nanos ?? 0);
    if (budget?.reset && budget.outlook === 'used_up' && budget.mode !== 'alert_only') {
        return figure('Forecast', h('span.words', stateOf(budget).text), h('span.warning', 'The budget of ', money(limitOf(budget)), ` resets ${onDay(budget.reset)}`));
    }
    const nanos = (budget ?? all)?.forecast_nanos;
    if (nanos === undefined) {
        return (budget || month.usage) && figure('Forecast', h('span.words', 'Not known yet'),
            budget?.forecast_from ? `Available ${onDay(budget.forecast_from)}` : 'Requires three days of calls');
    }
    const end = `By ${day(Date.parse(budget?.reset ?? month.period?.until ?? '') - 1)}`;
    if (!budget) {
        return figure('Forecast', money(nanos), `${end}, at this pace`);
    }
    const over = nanos - limitOf(budget);
    const verdict = [money(Math.abs(over)), over > 0 ? ' over' : ' under', ' the budget of ', money(limitOf(budget))];
    return figure('Forecast', money(nanos), [`${end}: `, h('span', { class: over > 0 && 'warning' }, verdict)]);
}

/** On this page, only the tile Forecast says that it is too early for one. @param {Budget} budget */
const briefMeter = (budget) => meter(budget.outlook === 'too_early' ? { ...budget, outlook: undefined } : budget);

/** A counter under a budget for each member or name is called after that one. @param {Budget} budget */
const titleOf = (budget) => budget.email || (budget.selector === '*' ? whose(budget) : budgetName(budget));

/** @param {Budget} budget */
const raiseButton = (budget) => rowActions(titleOf(budget), { Raise: () => (budget.member ? raiseFor(budget) : raiseBudget(budget)) });

/**
 * Counts whom the budgets refuse: "1 team and 7 members". A member whom two budgets refuse counts once.
 * @param {Budget[]} refusing @param {boolean} isPart whether the ledger has stopped counting
 */
function refusedText(refusing, isPart) {
    const parts = Object.entries(SCOPES).flatMap(([scope, title]) => {
        const { size } = new Set(refusing.filter((one) => one.scope === scope).map((one) => one.member || one.key || one.subject || one.name));
        if (size === 0) {
            return [];
        }
        return scope === 'org' ? 'the whole organisation' : plural(size, title.toLowerCase());
    });
    return capital(`${isPart ? 'at least ' : ''}${new Intl.ListFormat('en').format(parts)}`);
}

/** @param {{ title: string, about?: string }} head @param {Budget[]} budgets @param {(budget: Budget) => boolean} [mayRaise] */
function listCard(head, budgets, mayRaise) {
    const linkText = budgets.length > BUDGETS_SHOWN ? 'See the others' : 'All budgets';
    return budgets.length > 0 && card({ ...head, action: h('a', { href: link('budgets') }, linkText) },
        h('ul.list', budgets.slice(0, BUDGETS_SHOWN).map((budget) => h('li',
            h('div.spread', h('span.name', oneLine(titleOf(budget))), h('div', mayRaise?.(budget) && !budget.shared && raiseButton(budget))), briefMeter(budget)))));
}

/** Takes the place of the budgets at risk when there are none. @param {Budget[]} budgets all @param {Budget[]} calm those with one counter */
function calmCard(budgets, calm) {
    const action = h('a', { href: link('budgets') }, 'All budgets');
    if (budgets.length === 0) {
        return card({ title: 'Budgets', action }, empty('No budgets yet', 'A budget stops calls before they overspend.'));
    }
    const shown = [...calm, ...budgets.filter(({ name }) => name === '*')].slice(0, BUDGETS_SHOWN);
    return card({ ...noRiskText(budgets), action }, h('ul.list', shown.map((budget) => h('li', h('div.name', budgetName(budget)), briefMeter(budget)))));
}

/** A budget that stops more people comes earlier. Names come last: a free tier always refuses some. @param {Budget} budget */
const reach = ({ scope, selector }) => (selector === '*' && scope !== 'member' ? -2 : ['team', 'org'].indexOf(scope ?? ''));

/**
 * @param {Budget[]} budgets @param {Budget[]} names the counters at risk under budgets for each name
 * @param {(budget: Budget) => boolean} mayRaise
 */
export function budgetCards(budgets, names, mayRaise) {
    /** @type {Budget[]} */
    const single = fullest(budgets.filter((budget) => !budget.key_revoked));
    const urgent = [...single.filter(isAtRisk), ...names].sort((a, b) => reach(b) - reach(a) || byUrgency(a, b));
    const calm = single.filter((budget) => !isAtRisk(budget));
    if (urgent.length === 0) {
        return { risks: calmCard(budgets, calm) };
    }
    const about = refusedText(urgent.filter(isRefusing), budgets.some((budget) => budget.refusing_more));
    const refused = listCard({ title: 'Who is refused', about }, urgent.filter(isRefusing), mayRaise);
    const risks = listCard({ title: 'Budgets at risk' }, urgent.filter((budget) => !isRefusing(budget)));
    const others = listCard({ title: 'Other budgets' }, calm);
    return risks ? { refused, risks, others } : { refused, risks: others };
}
