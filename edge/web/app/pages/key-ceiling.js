// SPDX-License-Identifier: Apache-2.0
// The ceiling of a key: of all budgets that count its calls, the one that refuses them first.
import { asUnknown } from '../activity.js';
import { get, getAll } from '../api.js';
import { isRefusing, stateOf } from '../budget-state.js';
import { THIS, money, whose } from '../format.js';
import { h } from '../ui/dom.js';
import { badge, bar, muted } from '../ui/parts.js';
import { budgetOf, limitOf, meter } from './budgets.js';

/** @import { Row } from '../../answers.ts' */
/**
 * @typedef {Row<'budget/list'> & { of_key?: number }} Budget `of_key`: the row is what binds this key, and no other
 * @typedef {Row<'key/list'>} Key
 * @typedef {Partial<Pick<Key, 'key' | 'member' | 'team' | 'env' | 'customer'>>} Caller a key, or all keys of a member or team
 */

/**
 * Replaces the budgets for members by each member's counters.
 * @param {Budget[]} budgets all of the organisation @returns {Promise<Budget[]>}
 */
export async function withMemberCounters(budgets) {
    const others = budgets.filter(({ scope }) => scope !== 'member');
    const counters = others.length < budgets.length && await getAll('budget/members').catch(asUnknown);
    return [...others, .../** @type {Budget[]} */ (counters || [])];
}

/** @param {Budget} budget */
export const isKeyDefault = ({ scope, selector }) => scope === 'key' && selector === '*';

/** Asks what binds each key. No list has a key's counter in a default. @param {Key[]} keys @returns {Promise<Budget[]>} */
export async function countersOfKeys(keys) {
    const shown = await Promise.all(keys.map(({ key }) => get('key/show', { key }).catch(asUnknown)));
    return /** @type {Budget[]} */ (shown.flatMap((key) => key?.budgets.map((budget) => ({ ...budget, of_key: key.key })) ?? []));
}

/** Budgets for the names that a call chooses, such as a user's, are not the key's. @param {Budget} budget @param {Caller} key */
function counts(budget, key) {
    if (budget.of_key) {
        return budget.of_key === key.key;
    }
    switch (budget.scope) {
    case 'org': return true;
    case 'team': return budget.subject === key.team;
    case 'key': return budget.subject === key.key;
    case 'member': return budget.member === key.member;
    case 'env': return budget.name === key.env;
    case 'customer': return budget.name === key.customer;
    default: return false;
    }
}

/** @param {Budget} budget */
export const stopsCalls = (budget) => isRefusing(budget) || (budget.state === 'used_up' && budget.mode === 'hard_block');

/** Those that stop calls come first, and then those with the least left. @param {Caller} key @param {Budget[]} budgets */
const ceilingsOf = (key, budgets) => budgets.filter((budget) => counts(budget, key) && budget.mode !== 'alert_only' && budget.limit !== null)
    .sort((a, b) => Number(stopsCalls(b)) - Number(stopsCalls(a)) || a.left_nanos - b.left_nanos);

/** @param {Budget} budget */
const isForAllModels = ({ models }) => models.length === 0;

/** @param {Caller} caller @param {Budget[]} budgets */
export const ceilingOf = (caller, budgets) => ceilingsOf(caller, budgets).find(isForAllModels);

/** @param {Budget} budget */
function nameOf(budget) {
    if (isKeyDefault(budget)) {
        return whose({ ...budget, name: '*', key: 0 });
    }
    return { member: 'Personal budget', key: 'Own budget' }[budget.scope ?? ''] ?? whose(budget);
}

/** The state of a key that is neither stopped nor ended. @param {Key} key @param {Budget[]} budgets */
export function workingBadge(key, budgets) {
    const stopping = ceilingsOf(key, budgets).filter(stopsCalls);
    const ofAll = stopping.find(isForAllModels);
    if (ofAll) {
        return [badge(isRefusing(ofAll) ? 'Refused' : 'Budget used up', 'bad'), h('div.note', nameOf(ofAll))];
    }
    const models = new Set(stopping.flatMap((budget) => budget.models));
    return [badge('Active', 'good'), models.size > 0 && h('div.note.warning', `Over budget for ${[...models].join(', ')}`)];
}

/** @param {Budget} budget */
const leftOf = (budget) => [
    h('div.note', nameOf(budget)),
    bar(limitOf(budget) > 0 ? 1 - budget.left_nanos / limitOf(budget) : 1, stateOf(budget).tone),
    h('div.note', money(budget.left_nanos), ` left ${THIS[/** @type {keyof typeof THIS} */ (budget.window)]}`),
];

/** @param {Budget} budget */
export const ceilingName = ({ scope, name }) => ({
    org: 'the organisation’s budget', team: `the budget of the team ${name}`, member: 'the personal budget', key: 'the key’s budget',
})[scope ?? ''] ?? `the budget of the ${scope === 'env' ? 'environment' : scope} ${name}`;

/** A sentence that says what can still be spent, and which budget decides that. @param {Budget} ceiling */
export function ceilingSentence(ceiling) {
    const left = [money(ceiling.left_nanos), ` left ${THIS[/** @type {keyof typeof THIS} */ (ceiling.window)]}`];
    if (stopsCalls(ceiling)) {
        return h('span.caution', `Calls are refused by ${ceilingName(ceiling)}, which has `, left, '.');
    }
    return h('span', `The tightest limit is ${ceilingName(ceiling)}, with `, left, '.');
}

/** The ceiling, and below it the key's own budget if that is another one. @param {Caller} key @param {Budget[]} budgets @param {boolean} hasEnded */
export function ceilingCell(key, budgets, hasEnded) {
    const own = budgetOf(budgets, 'key', key.key);
    const ceiling = !hasEnded && ceilingOf(key, budgets);
    if (!ceiling && !own) {
        const isUnread = (/** @type {Budget} */ budget) => isKeyDefault(budget) && !budget.of_key && (!budget.team || budget.team === key.team);
        return muted(key.key && !hasEnded && budgets.some(isUnread) ? 'Default' : 'None');
    }
    return [ceiling && ceiling !== own && leftOf(ceiling), own && [h('div.note', nameOf(own)), meter(own)]];
}
