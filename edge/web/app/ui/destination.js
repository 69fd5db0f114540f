// SPDX-License-Identifier: Apache-2.0
// The page that a person wanted when they asked for a sign-in link. The link opens in another tab,
// so the address waits in localStorage.

const ITEM = 'destination';
const KEPT_MS = 20 * 60e3; // as long as the link works

export function keepDestination() {
    localStorage.setItem(ITEM, JSON.stringify({ hash: location.hash, until: Date.now() + KEPT_MS }));
}

/** Returns the address once, and otherwise that of the first page. @returns {string} */
export function takeDestination() {
    const { hash, until } = JSON.parse(localStorage.getItem(ITEM) ?? '{}');
    localStorage.removeItem(ITEM);
    return Date.now() < until && hash.startsWith('#/') ? hash : '#/';
}
