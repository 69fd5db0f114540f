// SPDX-License-Identifier: Apache-2.0
// Reads the values of named constants from the C source, for the reference pages.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { root } from './place.mjs';

/** A source file without its comments. */
export const code = (file) => readFileSync(join(root, file), 'utf8').replaceAll(/\/\*[\s\S]*?\*\//g, '');

/** The expression that a file, or a header that it includes, gives to a name. */
function definition(file, name, depth = 0) {
    const text = code(file);
    const found = new RegExp(`^#define ${name} +(.+)|(?:\\b${name} =|->${name},)\\s+([^,;}\\n]+)`, 'm').exec(text);
    if (found) {
        return { file, expression: found[1] ?? found[2] };
    }
    const included = depth < 3 ? [...text.matchAll(/^#include "(.+)"/gm)] : [];
    return included.map((match) => definition(match[1], name, depth + 1)).find(Boolean);
}

export function constant(from, name) {
    const { file, expression } = definition(from, name) ?? assert.fail(`${from} does not define ${name}`);
    return evaluate(file, expression);
}

/** The value of an integer expression of that file, as a BigInt. */
export function evaluate(file, expression) {
    const arithmetic = expression.replaceAll(/\(size_t\)|U?INT64_C/g, '')
        .replaceAll(/\w+/g, (word) => `${/^\d/.test(word) ? word : constant(file, word)}n`);
    assert.match(arithmetic, /^[\dn ()*/+<-]+$/, `${file}: cannot compute ${expression}`);
    return runInNewContext(arithmetic);
}

// Sizes in the unit of the constant, the largest first.
const SECONDS = { day: 86400n, hour: 3600n, minute: 60n, second: 1n };
const inParts = (parts) => Object.fromEntries(Object.entries(SECONDS).map(([name, size]) => [name, size * parts]));
const UNITS = {
    bytes: { GiB: 1n << 30n, MiB: 1n << 20n, KiB: 1n << 10n, byte: 1n },
    s: SECONDS,
    ms: { ...inParts(1000n), millisecond: 1n },
    us: inParts(1000000n),
    nanos: { dollar: 1000000000n, cent: 10000000n },
};

export function spoken(value, unit) {
    if (!unit) {
        return value.toLocaleString('en');
    }
    const [name, size] = Object.entries(UNITS[unit]).find(([, one]) => value % one === 0n);
    return `${(value / size).toLocaleString('en')} ${name}${value === size || name.endsWith('B') ? '' : 's'}`;
}
