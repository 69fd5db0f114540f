// SPDX-License-Identifier: Apache-2.0
// An organisation that resells access: each customer is a key in a tier, and all changes go through the admin API.
import { Admin } from './admin.mjs';

const PARALLEL = 32;

export const labelOf = (n) => `customer-${n}`;

/** Calls work(n) for n from 1 to count, several at once. Returns the results in that order. */
export async function inParallel(count, work) {
    const results = [];
    let next = 1;
    await Promise.all(Array.from({ length: PARALLEL }, async () => {
        for (let n; (n = next++) <= count;) {
            results[n - 1] = await work(n);
        }
    }));
    return results;
}

/** Creates an org with the tiers `free` and `pro`. Returns its UUID, an admin token, and a client with that token. */
export async function foundReseller(cluster, name) {
    const { org } = await cluster.ctl('org', 'create', '--name', name, '--credit-line', 'unlimited');
    const { admin_token: token } = await cluster.ctl('token', 'create', '--org', org, '--label', 'backend');
    const admin = new Admin(cluster.made.web).bearer(token);
    await admin.ok('budget/put', { scope: 'org', limit: '1000000' });
    for (const [team, limit] of [['free', '5'], ['pro', '50']]) {
        await admin.ok('team/create', { name: team });
        await admin.ok('budget/put', { scope: 'key', subject: '*', team, limit });
    }
    return { org, token, admin };
}

/** @param {Admin} admin @param {string} label @param {object} [more] further fields of the request */
export const signUp = (admin, label, more) => admin.ok('key/create', { label, customer: label, team: 'free', ...more });
