// SPDX-License-Identifier: Apache-2.0
// Most organisations are one company that pays its providers itself. What only the sale of access needs
// is shown once it is used: once its page has something to show.
import { asUnknown, remember } from './activity.js';
import { get } from './api.js';
import { hasBalance } from './credit.js';
import { stripeOffer } from './stripe.js';

/** @import { Org } from '../answers.ts' */

const ASK_AGAIN_MS = 10_000;
const HOUR_MS = 3600e3;

/**
 * Pages reload every few seconds, so the answer is kept for a while. If there is none, nothing is hidden.
 * @param {string} name
 * @param {Org} org
 * @param {() => Promise<boolean>} ask
 */
async function isUsed(name, org, ask) {
    return await remember(name, [org.org, Math.floor(Date.now() / ASK_AGAIN_MS)], ask).catch(asUnknown) ?? true;
}

/** @param {string | null} since */
async function hasNamedCustomer(since) {
    const { usage } = await get('usage', { by: 'customer', top: 1, since, partial: true });
    return usage.some((row) => row.customer || row.other);
}

/** Whether a call has ever named a customer, or a customer is blocked. All time is read only once an hour. @param {Org} org */
export const hasCustomers = (org) => isUsed('customers', org, async () => {
    const lastHour = new Date((Math.floor(Date.now() / HOUR_MS) - 1) * HOUR_MS).toISOString();
    return await remember('customers of all time', [org.org, lastHour], () => hasNamedCustomer(org.created))
        || await hasNamedCustomer(lastHour) || (await get('customer/list')).customers.length > 0;
});

/**
 * The scopes that a form offers. "customer" is left out until it is used.
 * @param {Org} org
 * @param {string[]} scopes
 * @param {{ scope: string | null }[]} rows the budgets or limits that exist
 */
export async function scopesInUse(org, scopes, rows) {
    const withCustomer = rows.some(({ scope }) => scope === 'customer') || await hasCustomers(org);
    return scopes.filter((scope) => scope !== 'customer' || withCustomer);
}

/**
 * The choices of a picker, as pairs. "customer" is left out if there are none, unless it is chosen.
 * @param {Org} org
 * @param {Record<string, string>} choices
 * @param {string} [chosen]
 */
export async function withoutUnused(org, choices, chosen) {
    const withCustomer = chosen === 'customer' || await hasCustomers(org);
    return Object.entries(choices).filter(([name]) => name !== 'customer' || withCustomer);
}

/** Whether the organisation has a balance, a fee or a plan, or can pay by card. @param {Org} org */
export const isBilled = async (org) => hasBalance(org) || org.fee_ppm > 0
    || isUsed('billing', org, async () => Boolean(await stripeOffer() || (await get('billing/show')).plan));
