// SPDX-License-Identifier: Apache-2.0
// Why a call failed at a provider, from the fields `status` and `tries` of its row.
import { capital } from './format.js';
import { h } from './ui/dom.js';

/** @import { Row } from '../answers.ts' */

/** @type {Record<string, string>} */
const CAUSES = {
    unreachable: 'Provider not reachable', timeout: 'Provider took too long', key_refused: 'Provider rejected its key',
    no_credit: 'No credit at the provider', rate_limited: 'Provider rate limit', provider_error: 'Provider error',
    not_found: 'Not found at the provider', request_refused: 'Provider refused the request', broken_answer: 'Response interrupted',
    client_left: 'Client disconnected', token_missing: 'No token for the provider',
};

/** @param {Row<'calls'>} call */
export const hasFailed = ({ event, status }) => event !== 'refused' && status >= 400;

/** Old calls were stored without a cause. @param {string | null} cause @param {number} status */
export function causeOf(cause, status) {
    if (!cause) {
        return `Error ${status}`;
    }
    if (cause === 'unreachable' && status === 403) {
        return `Web page, perhaps from a proxy (${status})`;
    }
    return (CAUSES[cause] ?? capital(cause.replaceAll('_', ' '))) + (status >= 400 ? ` (${status})` : '');
}

/** "After azure failed". @param {Row<'calls'>} call */
export const earlierTries = ({ tries = [] }) => tries.length > 1
    && `After ${[...new Set(tries.slice(0, -1).map(({ provider }) => provider))].join(', ')} failed`;

/** @param {Row<'calls'>} call */
export const triesList = ({ tries = [] }) => tries.length > 0 && h('ol.tries', tries.map(({ provider, status, cause }) =>
    h('li', h('span.name', provider), ': ', cause || status >= 400 ? causeOf(cause, status) : 'Answered')));
