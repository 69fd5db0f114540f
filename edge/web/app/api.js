// SPDX-License-Identifier: Apache-2.0
// The admin API. The session is a cookie that no script can read.
import { capital } from './format.js';
import { queryString, route } from './route.js';

const TIMEOUT_MS = 15_000;

export class ApiError extends Error {
    /** status 0: no answer came. */
    constructor(status, message) {
        super(capital(message).replace(/\.?$/, '.'));
        this.status = status;
    }
}

/** Only an operator's address names an organisation. For all others the session does. */
export const url = (path, query) => `/admin/v1/${path}${queryString({ org: route().query.org, ...query })}`;

async function request(address, options, ifSilent) {
    let response, answer;
    try {
        response = await fetch(address, { ...options, signal: AbortSignal.timeout(TIMEOUT_MS) });
        answer = await response.json();
    } catch {
        throw new ApiError(0, ifSilent);
    }
    if (!response.ok) {
        throw new ApiError(response.status, answer.error?.message ?? `error ${response.status}`);
    }
    return answer;
}

export const get = (path, query) => request(url(path, query), {}, 'Holdfast does not answer.');

export const post = (path, body = {}, query = {}) => request(url(path, query),
    { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) },
    'Holdfast did not answer. Check whether the change was made before you try again.');

/** The rows `name` of all pages of an answer. */
export async function getAll(path, name, query) {
    const rows = [];
    let after;
    do {
        const page = await get(path, { ...query, after });
        rows.push(...page[name]);
        after = page.next;
    } while (after);
    return rows;
}

/** list('team'): all teams but the deleted ones. */
export const list = async (noun) => (await getAll(`${noun}/list`, `${noun}s`)).filter((row) => !row.deleted);

/** The query of operations that belong to no organisation. */
export const NO_ORG = { org: undefined };
