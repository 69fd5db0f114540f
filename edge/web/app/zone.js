// SPDX-License-Identifier: Apache-2.0
// The organisation's time zone, by the ledger's own offsets. So days are those of its budgets, whatever
// the browser knows of zones. Times are milliseconds. A local time is what the zone's clocks show, read as UTC.

/** @import { Org } from '../answers.ts' */

const MINUTE_MS = 60e3;

let name = 'UTC';
let offsets = [{ since: -Infinity, ahead: 0 }];

/** @param {Org} org */
export function setZone(org) {
    name = org.time_zone.replace(/([+-])0?(\d+):00$/, '$1$2');
    offsets = org.utc_offsets.map(({ since, minutes }) => ({ since: since ? Date.parse(since) : -Infinity, ahead: minutes * MINUTE_MS }));
}

/** "Europe/Amsterdam", "UTC-7", "UTC+05:30" */
export const zone = () => name;

/** @param {number} time */
export const localOf = (time) => time + (offsets.findLast(({ since }) => since <= time)?.ahead ?? 0);

/**
 * The first time at which the clocks show this, or have jumped over it.
 * @param {number} local
 */
export function instantOf(local) {
    const { since, ahead } = offsets.find((one, i) => local - one.ahead < (offsets[i + 1]?.since ?? Infinity)) ?? offsets[0];
    return Math.max(since, local - ahead);
}
