// SPDX-License-Identifier: Apache-2.0
// Who is signed in, and what that person may do. The pages only hide things by it: the ledger decides.

/**
 * @typedef {object} Me the answer of `whoami`
 * @property {string} role
 * @property {string[]} [rights]
 * @property {string} gives the highest role that this person can give
 * @property {string} label of an admin token
 * @property {string | null} org
 * @property {string} org_name
 * @property {string} title
 * @property {string} team_name
 * @property {number} member 0: a token or a link, and no user
 * @property {string} email
 * @property {string} name
 * @property {string} method how the session began
 * @property {string | null} fresh_until null: a session from an admin token
 * @property {boolean} password
 * @property {boolean} sso
 * @property {boolean} sso_only
 */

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
