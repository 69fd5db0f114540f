// SPDX-License-Identifier: Apache-2.0
// Each number in docs/reference/limits.md is a link to its constant: [20](../proto/bounds.h "CORE_CHANNELS_MAX").
// After a constant has changed, or for a new row, HOLDFAST_WRITE_DOCS=1 writes the numbers again.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { runInNewContext } from 'node:vm';
import { root } from './lib/place.mjs';

const PAGE = join(root, 'docs/reference/limits.md');
const LINK = /\[[^\]]*\]\(\.\.\/(\S+\.[ch]) "(\w+)(?:, (\w+))?"\)/g;
const code = (file) => readFileSync(join(root, file), 'utf8').replaceAll(/\/\*[\s\S]*?\*\//g, '');

/** The expression that a file, or a header that it includes, gives to a name. */
function definition(file, name, depth = 0) {
    const text = code(file);
    const found = new RegExp(`^#define ${name} +(.+)|(?:\\b${name} =|->${name},)\\s+([^,;}\\n]+)`, 'm').exec(text);
    if (found) {
        return { file, expression: found[1] ?? found[2] };
    }
    const included = depth < 2 ? [...text.matchAll(/^#include "(.+)"/gm)] : [];
    return included.map((match) => definition(match[1], name, depth + 1)).find(Boolean);
}

function constant(from, name) {
    const { file, expression } = definition(from, name) ?? assert.fail(`${from} does not define ${name}`);
    const arithmetic = expression.replaceAll(/\(size_t\)|U?INT64_C/g, '')
        .replaceAll(/\w+/g, (word) => `${/^\d/.test(word) ? word : constant(file, word)}n`);
    assert.match(arithmetic, /^[\dn ()*/+<-]+$/, `${name} is ${expression}`);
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
    nanos: { dollar: 1000000000n },
};

function spoken(value, unit) {
    if (!unit) {
        return value.toLocaleString('en');
    }
    const [name, size] = Object.entries(UNITS[unit]).find(([, one]) => value % one === 0n);
    return `${(value / size).toLocaleString('en')} ${name}${value === size || name.endsWith('B') ? '' : 's'}`;
}

test('F47_the_table_of_limits_has_the_numbers_of_the_code', () => {
    const made = readFileSync(PAGE, 'utf8').replaceAll(LINK,
        (link, file, name, unit) => `[${spoken(constant(file, name), unit)}${link.slice(link.indexOf(']'))}`);
    if (process.env.HOLDFAST_WRITE_DOCS) {
        writeFileSync(PAGE, made);
    }
    assert.deepEqual(readFileSync(PAGE, 'utf8').split('\n'), made.split('\n'));
    const rows = made.split('\n').filter((line) => /^\| /.test(line) && !line.includes('| limit |'));
    assert.deepEqual(rows.filter((row) => !row.split('|')[2].match(LINK)), [], 'each row links to its constant');
});

test('F47_each_limit_of_the_ledger_has_a_row', () => {
    const listed = [...readFileSync(PAGE, 'utf8').matchAll(LINK)].map((match) => match[2]);
    const all = code('proto/bounds.h').match(/\w+(?= =)/g);
    assert.deepEqual(all.filter((name) => !listed.includes(name)), ['CORE_HOLD_RATES']); // others bound it
});
