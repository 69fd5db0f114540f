// SPDX-License-Identifier: Apache-2.0
// The budgets that bind a member's personal keys, each with what is left.
import { get, getAll } from '../api.js';
import { bindingNote } from '../budget-state.js';
import { minute, money, whose, zone } from '../format.js';
import { addressOf } from '../people.js';
import { h } from '../ui/dom.js';
import { empty, muted, named, rowActions, table } from '../ui/parts.js';
import { MODES, addBudget, amounts, editBudget, modelsNote, raiseBudget, removeBudget } from './budgets.js';
import { ceilingOf, ceilingSentence } from './key-ceiling.js';

/** @import { Me, Member, Row } from '../../answers.ts' */
/**
 * @typedef {Row<'budget/list'>} Budget
 * @typedef {Me | Member} Person
 */

/** The scopes that bind all personal keys, in the order of the table. */
const OF_PERSON = ['member', 'team', 'org'];

/** The member's own counters, and all other budgets that can bind a personal key. @param {Person} person @returns {Promise<Budget[]>} */
export async function budgetsOf(person) {
    const [{ budgets }, all] = await Promise.all([get('budget/list', { member: person.member }), getAll('budget/list')]);
    const isShared = (/** @type {Budget} */ { scope, subject, deleted }) => !deleted
        && (['org', 'key', 'env'].includes(scope ?? '') || (scope === 'team' && subject === person.team));
    const counters = budgets.map((budget) => ({ ...budget, member: person.member, name: addressOf(person) }));
    const rank = (/** @type {Budget} */ { scope }) => OF_PERSON.indexOf(scope ?? '');
    return [...counters, ...all.filter(isShared)].sort((a, b) => rank(a) - rank(b) || a.models.length - b.models.length);
}

/** Names the budget that ends this person's calls first. @param {Person} person @param {Budget[]} budgets from budgetsOf */
export function tightestSentence({ member, team }, budgets) {
    const ceiling = ceilingOf({ member, team }, budgets);
    return ceiling && ceilingSentence(ceiling);
}

/** @param {Person} person @param {Budget} [like] a default that the new budget replaces */
export const giveBudget = (person, like) => addBudget({ scope: 'member', subject: `#${person.member}`, name: addressOf(person) },
    like && { ...like, budget: undefined, label: '', alert_at: undefined });

/** @param {Budget} budget */
const titleOf = (budget) => budget.label || (budget.scope === 'member' ? 'Personal budget' : whose(budget));

/** @param {Budget} budget */
function kindOf({ scope, selector, team_name: team }) {
    if (scope !== 'member') {
        return 'Shared with others';
    }
    if (team) {
        return `The same for each member of ${team}`;
    }
    return selector === '*' ? 'The same for each member' : 'Set for this member';
}

/** @param {Budget} budget @param {Person} person */
const actions = (budget, person) => budget.scope === 'member' && rowActions([titleOf(budget), ...budget.models].join(' '), {
    Raise: () => raiseBudget(budget),
    Replace: budget.selector === '*' && (() => giveBudget(person, budget)),
    Edit: budget.selector !== '*' && (() => editBudget(budget)),
    Delete: budget.selector !== '*' && (() => removeBudget(budget)),
});

/** @param {Budget[]} budgets @param {Person | false} changeable whose budgets get buttons */
export function budgetsTable(budgets, changeable) {
    /** @type {[string, (budget: Budget) => unknown, string?][]} */
    const columns = [
        ['Budget', (budget) => named(titleOf(budget), [modelsNote(budget), kindOf(budget)]), 'who'],
        ['Left', (budget) => [budget.limit === null ? muted('No limit') : h('strong', money(budget.left_nanos)), bindingNote(budget)], 'number'],
        ['Spent', amounts, 'meter'],
        ['When it runs out', (budget) => MODES[/** @type {keyof MODES} */ (budget.mode)]],
        [`Starts again (${zone()})`, (budget) => (budget.reset ? minute(budget.reset) : 'Never'), 'when'],
        ['Actions', (budget) => changeable && actions(budget, changeable), 'buttons'],
    ];
    return table(columns, budgets.filter(({ scope }) => OF_PERSON.includes(scope ?? '')),
        { ifEmpty: empty('No budget applies', 'Neither this person, nor the team, nor the organisation has a budget.') });
}
