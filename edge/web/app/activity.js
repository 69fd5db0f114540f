// SPDX-License-Identifier: Apache-2.0
// On which days members and keys have called. That comes from the usage store. If it does not answer, the days are unknown.
import { ApiError, getAll } from './api.js';
import { date, day } from './format.js';
import { muted } from './ui/parts.js';
import { instantOf, localOf } from './zone.js';

/** @import { Org, Row } from '../answers.ts' */
/**
 * @typedef {Row<'usage'> & { time: string }} Day
 * @typedef {Map<number, Day[]> | null} Activity the days with calls, the latest first, by the number of the member or key
 */

const ACTIVITY_DAYS = 31;
const DAY_MS = 86400e3;

/** @type {Map<string, { version: string, answer: Promise<unknown> }>} */
const remembered = new Map();

/**
 * Pages reload every few seconds. This asks again only if `version` has changed, or the question has failed.
 * @type {<T>(name: string, version: unknown[], ask: () => Promise<T>) => Promise<T>}
 */
export function remember(name, version, ask) {
    if (remembered.get(name)?.version !== String(version)) {
        const answer = ask();
        answer.catch(() => remembered.delete(name));
        remembered.set(name, { version: String(version), answer });
    }
    return /** @type {ReturnType<typeof ask>} */ (remembered.get(name)?.answer);
}

/** @param {unknown} error */
export const asUnknown = (error) => (error instanceof ApiError && ![0, 401].includes(error.status) ? null : Promise.reject(error));

/** @param {Org} org @param {'member' | 'key'} by @returns {Promise<Activity>} */
export async function activityOf(org, by) {
    const today = Math.floor(localOf(Date.now()) / DAY_MS);
    const [first, yesterday] = [ACTIVITY_DAYS, 1].map((ago) => new Date(instantOf((today - ago) * DAY_MS)).toISOString());
    const days = (/** @type {object} */ range) => getAll('usage', { ...range, by, step: 'day', partial: true });
    const parts = await Promise.all([remember(by, [org.org, yesterday], () => days({ since: first, until: yesterday })),
        days({ since: yesterday })]).catch(asUnknown);
    /** @type {Map<number, Day[]>} */
    const activity = new Map();
    for (const row of /** @type {Day[]} */ (parts?.flat() ?? []).sort((a, b) => Date.parse(b.time) - Date.parse(a.time))) {
        const number = by === 'key' ? row.key_number : row.member;
        if (number && (row.calls > 0 || row.errors > 0 || row.refused > 0)) {
            activity.set(number, [...activity.get(number) ?? [], row]);
        }
    }
    return parts && activity;
}

/** The start of the last day with a call, also a refused one; 0 if there is none. @param {Activity} activity @param {number} number */
export const lastDay = (activity, number) => Date.parse(activity?.get(number)?.[0].time ?? '') || 0;

/** @param {number} time */
const isToday = (time) => date(time) === date(Date.now());

/** @param {Activity} activity @param {number} time from lastDay */
export function lastDayText(activity, time) {
    if (time === 0) {
        return muted(activity ? `None in ${ACTIVITY_DAYS} days` : 'Unknown');
    }
    return isToday(time) ? 'Today' : day(time);
}
