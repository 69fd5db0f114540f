// SPDX-License-Identifier: Apache-2.0
// The budgets that bind a member's personal keys, each with what is left.
import { get, getAll } from '../api.js';
import { bindingNote } from '../budget-state.js';
import { THIS, minute, money, whose, zone } from '../format.js';
import { addressOf } from '../people.js';
import { canOf, leadMayRaise, mayRaise } from '../rights.js';
import { linkHere, route } from '../route.js';
import { h } from '../ui/dom.js';
import { toast } from '../ui/form.js';
import { empty, muted, named, rowActions, table } from '../ui/parts.js';
import { MODES, addBudget, amounts, editBudget, fullest, modelsNote, raiseFor, removeBudget } from './budgets.js';
import { ceilingOf, ceilingSentence, stopsCalls } from './key-ceiling.js';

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
    const counters = budgets.map((budget) => ({ ...budget, member: person.member, email: person.email, name: addressOf(person) }));
    const rank = (/** @type {Budget} */ { scope }) => OF_PERSON.indexOf(scope ?? '');
    return [...counters, ...all.filter(isShared)].sort((a, b) => rank(a) - rank(b) || a.models.length - b.models.length);
}

/** Names the budget that ends this person's calls first. @param {Person} person @param {Budget[]} budgets from budgetsOf */
export function tightestSentence({ member, team }, budgets) {
    const ceiling = ceilingOf({ member, team }, budgets);
    return ceiling && ceilingSentence(ceiling);
}

/** Tells somebody whose calls are refused who can help. A member may not see whether the team has a lead. @param {Me} me @param {Budget[]} budgets from budgetsOf */
export function whomToAsk(me, budgets) {
    const ceiling = ceilingOf({ member: me.member, team: me.team }, budgets);
    if (!ceiling || !stopsCalls(ceiling) || mayRaise(me, ceiling, true, budgets)) {
        return false;
    }
    return leadMayRaise(ceiling, me.team, budgets) ? ' Ask an admin to raise it, or your team’s lead if it has one.' : ' Ask an admin to raise it.';
}

/** @param {Person} person @param {Budget} [like] a default that the new budget replaces */
export const giveBudget = (person, like) => addBudget({ scope: 'member', subject: `#${person.member}`, name: addressOf(person) },
    like && { ...like, budget: undefined, label: '', alert_at: undefined });

/**
 * Opens the form of the member's own budget for all models. A new budget begins with the values of the default that it replaces.
 * @param {Person} person @param {Budget[]} budgets from withMemberCounters
 */
export function setBudgetOf(person, budgets) {
    const counters = budgets.filter(({ member, models }) => member === person.member && models.length === 0);
    /** @type {Budget[]} */
    const candidates = fullest(counters.map((counter) => ({ ...counter, name: addressOf(person) })));
    const own = candidates.find(({ selector }) => selector !== '*');
    return own ? editBudget(own) : giveBudget(person, candidates[0]);
}

/** @param {Budget} budget @param {boolean} [isMine] whether the reader is the person whom the budget binds */
function titleOf(budget, isMine) {
    if (budget.scope === 'member') {
        return budget.label || 'Personal budget';
    }
    return budget.scope === 'team' && isMine ? 'Your team' : whose(budget);
}

/** Refusals quote a budget's name, so the note of a shared budget has the name. @param {Budget} budget @param {boolean} isMine */
function kindOf({ scope, selector, name, label, team_name: team }, isMine) {
    if (scope !== 'member') {
        return [scope === 'team' ? `Shared by everybody in ${name}` : 'Shared by everybody', Boolean(label) && h('div', `Budget “${label}”`)];
    }
    if (team) {
        return `Default for each member of ${team}`;
    }
    if (selector === '*') {
        return 'Default for each member';
    }
    return isMine ? 'Set for you' : 'Set for this member';
}

/** Most budgets refuse calls at their limit, and need no note. @param {Budget} budget */
const modeNote = ({ mode }) => mode !== 'hard_block' && h('div', MODES[/** @type {keyof typeof MODES} */ (mode)]);

/** @param {Me} me @param {Person} person @param {Budget} budget @param {Budget[]} budgets from budgetsOf */
export function budgetActions(me, person, budget, budgets) {
    if (budget.scope !== 'member' || !mayRaise(me, budget, person.team === me.team, budgets)) {
        return false;
    }
    const changes = budget.selector === '*'
        ? { Replace: () => giveBudget(person, budget) }
        : { Edit: () => editBudget(budget), Delete: () => removeBudget(budget) };
    return rowActions([titleOf(budget), ...budget.models].join(' '), { Raise: () => raiseFor(budget), ...(canOf(me)('manage') && changes) });
}

/** Says how much the lead has to divide. @param {Person} person @param {Budget[]} budgets */
function teamNote({ team }, budgets) {
    const ceiling = ceilingOf({ team }, budgets.filter(({ scope }) => scope === 'team'));
    return ceiling && h('div.note', 'The whole team has ', money(ceiling.left_nanos), ` left ${THIS[/** @type {keyof typeof THIS} */ (ceiling.window)]}`);
}

/**
 * The link in a lead's mail has raise=BUDGET. This opens that form once, and takes it out of the address.
 * @param {Me} me @param {Person} person @param {Budget[]} budgets
 */
export function openLinkedRaise(me, person, budgets) {
    const { member, raise } = route().query;
    if (!raise || member !== String(person.member)) {
        return;
    }
    history.replaceState(null, '', linkHere({ raise: undefined }));
    const counter = budgets.find(({ scope, budget }) => scope === 'member' && String(budget) === raise);
    if (!counter) {
        toast('The budget in this link no longer applies to this member.');
    } else if (mayRaise(me, counter, person.team === me.team, budgets)) {
        raiseFor(counter, teamNote(person, budgets));
    } else {
        toast('You cannot raise this budget. An admin can.');
    }
}

/** @param {Budget[]} budgets @param {{ isMine?: boolean, actionsOf?: (budget: Budget) => unknown }} options */
export function budgetsTable(budgets, { isMine = false, actionsOf }) {
    /** @type {[string, (budget: Budget) => unknown, string?][]} */
    const columns = [
        ['Budget', (budget) => named(titleOf(budget, isMine), [modelsNote(budget), kindOf(budget, isMine), modeNote(budget)]), 'who'],
        ['Left', (budget) => [budget.limit === null ? muted('No limit') : h('strong', money(budget.left_nanos)), bindingNote(budget)], 'number'],
        ['Spent', amounts, 'meter'],
        [`Resets (${zone()})`, (budget) => (budget.reset ? minute(budget.reset) : 'Never'), 'when'],
        ['Actions', (budget) => actionsOf?.(budget), 'buttons'],
    ];
    return table(columns, budgets.filter(({ scope }) => OF_PERSON.includes(scope ?? '')),
        { ifEmpty: empty('No budget applies', 'Neither this person, nor the team, nor the organisation has a budget.') });
}
