// SPDX-License-Identifier: Apache-2.0
// The keys of an organisation that has too many for a browser: the newest ones, or those that the ledger finds.
import { get, getPages, onStatus } from '../api.js';
import { route } from '../route.js';

/** @import { Org, Row } from '../../answers.ts' */
/**
 * @typedef {Row<'key/list'>} Key
 * @typedef {{ keys: Key[], next: number | null }} Part `next` goes into the address as `after`, for the following part
 */

/** Pages load all keys, or all budgets, only up to this number. */
export const LOADED_MAX = 1000;
export const KEYS_AT_FIRST = 25;
const REQUESTS_MAX = 16; // One request searches about 8,000 keys.

/** Revoked keys count, because lists have them. @param {Org} org */
export const hasManyKeys = (org) => org.last_key > LOADED_MAX;

/** @param {number} last the number of the newest key to read @param {(key: Key) => boolean} isShown @returns {Promise<Part>} */
export async function newestKeys(last, isShown) {
    const PAGE = 256;
    /** @type {Key[]} */
    const keys = [];
    for (let request = 0; request < REQUESTS_MAX && last > 0 && keys.length < KEYS_AT_FIRST; request++) {
        const after = Math.max(last - PAGE, 0);
        const { rows } = await getPages('key/list', { after }, (read) => (read.at(-1)?.key ?? 0) >= last);
        keys.push(...rows.filter((key) => key.key <= last && isShown(key)).reverse());
        last = after;
    }
    return { keys: keys.slice(0, KEYS_AT_FIRST), next: keys[KEYS_AT_FIRST]?.key ?? (last || null) };
}

/** The ledger cannot search in addresses, because they are sealed. @param {string} text @returns {Promise<Key[]>} */
async function exactKeys(text) {
    const none = { keys: [] };
    const [ofLabel, ofMember] = await Promise.all([get('key/list', { label: text }),
        text.includes('@') ? get('key/list', { member: text }).catch(onStatus(404, none)).catch(onStatus(400, none)) : none]);
    return [...ofLabel.keys, ...ofMember.keys];
}

/**
 * Keys with this very label or address come first. The search ends early if there is such a key, or if the
 * person has typed on.
 * @param {string} find @param {number} after @param {(key: Key) => boolean} isShown @returns {Promise<Part>}
 */
export async function foundKeys(find, after, isShown) {
    const search = find.trim().replace(/^sk-hf-([a-z0-9]+).*/, '$1'); // The rest of a key is its secret.
    const exact = after ? [] : (await exactKeys(search)).filter(isShown);
    let requests = 0;
    const isEnough = (/** @type {Key[]} */ rows) =>
        ++requests === REQUESTS_MAX || exact.length > 0 || rows.filter(isShown).length > KEYS_AT_FIRST || route().query.find !== find;
    const { rows, next } = await getPages('key/list', { search, after }, isEnough);
    const found = rows.filter(isShown);
    const all = [...exact.slice(0, KEYS_AT_FIRST), ...found.slice(0, KEYS_AT_FIRST)];
    return {
        keys: [...new Map(all.map((key) => [key.key, key])).values()],
        next: found.length > KEYS_AT_FIRST ? found[KEYS_AT_FIRST - 1].key : next,
    };
}
