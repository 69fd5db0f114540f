// SPDX-License-Identifier: Apache-2.0
// The tests' providers stop when their connection closes, but an edge cannot know that of a loopback address.
import { readFileSync, writeFileSync } from 'node:fs';

const PROVIDER_SECTION = /^\[provider +(\S+?) *\].*\n((?:(?!\[).*\n?)*)/gm;

/**
 * Adds `bills_all = false` to each provider without a kind in an edge's configuration. A section keeps
 * the edge's own default with `bills_all = auto`.
 * @param {string} path
 */
export function sayThatMocksStop(path) {
    const text = readFileSync(path, 'utf8');
    const keysOf = new Map(); // A provider's section may be continued further down.
    for (const [, name, keys] of text.matchAll(PROVIDER_SECTION)) {
        keysOf.set(name, (keysOf.get(name) ?? '') + keys);
    }
    const edited = text.replace(PROVIDER_SECTION, (section, name) => {
        const keys = keysOf.get(name);
        keysOf.delete(name);
        if (!keys || /^bills_all\b/m.test(keys) || (/^kind *= *(\S+)/m.exec(keys)?.[1] ?? 'other') !== 'other') {
            return section;
        }
        return section.replace('\n', '\nbills_all = false\n');
    });
    if (edited !== text) {
        writeFileSync(path, edited);
    }
}
