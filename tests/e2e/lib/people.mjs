// SPDX-License-Identifier: Apache-2.0
// Users for tests: invited by the operator, and signed in by their links. The cluster needs a dashboard.
import assert from 'node:assert/strict';
import { Admin } from './admin.mjs';

/** The secret at the end of a link. */
export const secretOf = (link) => link.split('/').at(-1);

/** A browser that has no cookie yet. */
export const stranger = (url) => new Admin(url).with({ origin: url });

/** The browser that has got this answer's cookie. */
export function signedIn(url, { status, headers, text }) {
    assert.equal(status, 200, text);
    const cookie = headers.getSetCookie().find((line) => /^(__Host-)?holdfast=/.test(line)).split(';')[0];
    return new Admin(url).with({ cookie, 'sec-fetch-site': 'same-origin' });
}

/** The secret of a browser's session, as the ledger's port takes it. */
export const sessionOf = (browser) => browser.headers.cookie.match(/wb-hf-[\w-]+/)[0];

/** Makes a user. Returns the browser, with `member` (the number) and `email`. more: options of `member invite`. */
export async function join(cluster, org, email, role = 'member', more = []) {
    const url = cluster.made.web;
    const { link } = await cluster.ctl('member', 'invite', '--org', org, '--email', email, '--role', role, '--mail', 'no', ...more);
    const browser = signedIn(url, await stranger(url).send('invite/accept', { token: secretOf(link) }));
    return Object.assign(browser, { email, member: (await browser.ok('whoami')).member });
}
