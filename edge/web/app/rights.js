// SPDX-License-Identifier: Apache-2.0
// Who is signed in, and what that person may do. The pages only hide things by it: the ledger decides.

/** @import { Me, Row } from '../answers.ts' */

/** @type {Record<string, string>} */
export const ROLE_MAY = {
    viewer: 'Has read-only access to spend, budgets and keys.',
    member: 'Sees spend and budgets, and creates personal keys.',
    admin: 'Manages keys, budgets, rules and people.',
    owner: 'Manages everything, and can delete the organisation.',
};

// A ledger node that is not upgraded yet tells only the role.
const OF_VIEWER = ['read', 'audit', 'export'];
const OF_ADMIN = [...OF_VIEWER, 'keys', 'manage', 'access'];

/** @param {Me} me */
export function rightsOf(me) {
    const ofRole = me.role === 'viewer' ? OF_VIEWER : OF_ADMIN;
    const rights = me.rights?.length ? me.rights : ofRole;
    return rights.includes('access') ? [...rights, 'books'] : rights; // Either right opens statements.
}

/**
 * canOf(me)('keys', 'account'): whether the person has all these rights.
 * @param {Me} me
 * @returns {(...rights: string[]) => boolean}
 */
export const canOf = (me) => (...rights) => rights.every((right) => rightsOf(me).includes(right));

const SHORTEST_FIRST = ['hourly', 'daily', 'weekly', 'monthly', 'absolute'];

/**
 * The rule of ledger/core/budget/lead_raise.c: a budget of the team must cap the total, for at least as long a window.
 * @param {Row<'budget/members'>} counter @param {Me['team']} team its member's @param {Row<'budget/list'>[]} budgets
 */
export function leadMayRaise({ scope, window, models }, team, budgets) {
    const covers = (/** @type {Row<'budget/list'>} */ budget) => budget.scope === 'team' && budget.subject === team && !budget.deleted
        && budget.mode !== 'alert_only' && budget.limit !== null && budget.models.length === 0
        && SHORTEST_FIRST.indexOf(budget.window ?? '') >= SHORTEST_FIRST.indexOf(window ?? '');
    return scope === 'member' && window !== 'absolute' && models.length === 0 && budgets.some(covers);
}

/**
 * Whether Raise is offered for a counter.
 * @param {Me} me @param {Row<'budget/members'>} counter @param {boolean} isTeammate whether its member is in my team
 * @param {Row<'budget/list'>[]} budgets at least those of my team
 */
export function mayRaise(me, counter, isTeammate, budgets) {
    const can = canOf(me);
    return can('manage') || (can('lead') && isTeammate && leadMayRaise(counter, me.team, budgets));
}

/** @param {string} role */
export const aRole = (role) => `${/^[aeiou]/.test(role) ? 'an' : 'a'} ${role}`;
