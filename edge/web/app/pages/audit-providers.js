// SPDX-License-Identifier: Apache-2.0
// The changes of providers, for the page Audit log. They are in the cluster's trail, not in the organisation's.
import { NO_ORG, get, getPages, onStatus } from '../api.js';

/** @import { Row } from '../../answers.ts' */
/** @typedef {Row<'provider/changes'>} Change */

/** A summary begins with the verb of its request. @type {Record<string, string>} */
const TITLES = { add: 'Provider added', set: 'Provider changed', remove: 'Provider removed', route: 'Route changed', rollback: 'Providers restored' };

/** @param {{ action: string }} entry */
export const isOfProviders = ({ action }) => action === 'providers_put';

/** @param {Change} change */
export const changeTitle = ({ reason }) => TITLES[reason.split(' ')[0]] ?? 'Providers changed';

/**
 * The changes that belong on one page of the organisation's trail, by their place in the ledger's log.
 * @param {number | undefined} after the number of the entry that has ended the page before
 * @param {number} oldest the index of this page's last entry, or 0 on the last page
 * @returns {Promise<Change[]>}
 */
export async function providerChanges(after, oldest) {
    const newest = after ? (await get('audit', { latest: 'yes', after: after + 1 })).audit.at(0)?.index ?? 0 : Infinity;
    const { rows } = await getPages('provider/changes', NO_ORG, (read) => read.some(({ index }) => index < oldest))
        .catch(onStatus(409, { rows: [] })); // The list needs an upgraded cluster, and an edge with [people].
    return rows.filter(({ index }) => index >= oldest && index < newest);
}
