// SPDX-License-Identifier: Apache-2.0
// The changes of providers, for the page Audit log. They are in the cluster's trail, not in the organisation's.
import { NO_ORG, get, onStatus } from '../api.js';
import { route } from '../route.js';

/** @import { Answer, Row } from '../../answers.ts' */
/** @typedef {Row<'provider/changes'>} Change */

/** A summary begins with the verb of its request. @type {Record<string, string>} */
const TITLES = { add: 'Provider added', set: 'Provider changed', remove: 'Provider removed', route: 'Route changed', rollback: 'Providers restored' };

/** @param {{ action: string }} entry */
export const isOfProviders = ({ action }) => action === 'providers_put';

/** @param {Change} change */
export const changeTitle = ({ reason }) => TITLES[reason.split(' ')[0]] ?? 'Providers changed';

/**
 * The trail only grows, so a refresh needs only its latest page. The older ones are kept while the audit log is open.
 * @type {Map<number, Answer<'provider/changes'>>}
 */
const olderPages = new Map();
addEventListener('hashchange', () => route().page !== 'audit' && olderPages.clear());

/** Reads the changes, the latest first, until one is before this index. @param {number} oldest */
async function changesBackTo(oldest) {
    let page = await get('provider/changes', NO_ORG);
    const changes = [...page.changes];
    while (page.next && !page.changes.some(({ index }) => index < oldest)) {
        const after = page.next;
        page = olderPages.get(after) ?? await get('provider/changes', { ...NO_ORG, after });
        olderPages.set(after, page);
        changes.push(...page.changes);
    }
    return changes;
}

/**
 * The changes that belong on one page of the organisation's trail, by their place in the ledger's log.
 * @param {number | undefined} after the number of the entry that has ended the page before
 * @param {number} oldest the index of this page's last entry, or 0 on the last page
 * @returns {Promise<Change[]>}
 */
export async function providerChanges(after, oldest) {
    const newest = after ? (await get('audit', { latest: 'yes', after: after + 1 })).audit.at(0)?.index ?? 0 : Infinity;
    const changes = await changesBackTo(oldest).catch(onStatus(409, [])); // The list needs an upgraded cluster, and an edge with [people].
    return changes.filter(({ index }) => index >= oldest && index < newest);
}
