// SPDX-License-Identifier: Apache-2.0
// Who is signed in, and what that person may do. The pages only hide things by it: the ledger decides.

/** @import { Me } from '../answers.ts' */

/** @type {Record<string, string>} */
export const ROLE_MAY = {
    viewer: 'Sees spend, budgets and keys, and changes nothing.',
    member: 'Sees spend and budgets, and makes personal keys.',
    admin: 'Manages keys, budgets, rules and people.',
    owner: 'Manages everything, and can delete the organisation.',
};

// A ledger node that is not upgraded yet tells only the role.
const OF_VIEWER = ['read', 'audit', 'export'];
const OF_ADMIN = [...OF_VIEWER, 'keys', 'manage', 'access'];

/** @param {Me} me */
export function rightsOf(me) {
    if (me.rights?.length) {
        return me.rights;
    }
    return me.role === 'viewer' ? OF_VIEWER : OF_ADMIN;
}

/**
 * canOf(me)('keys', 'account'): whether the person has all these rights.
 * @param {Me} me
 * @returns {(...rights: string[]) => boolean}
 */
export const canOf = (me) => (...rights) => rights.every((right) => rightsOf(me).includes(right));

/** @param {string} role */
export const aRole = (role) => `${/^[aeiou]/.test(role) ? 'an' : 'a'} ${role}`;
