// SPDX-License-Identifier: Apache-2.0
// A program that was written against a release keeps working: each name in tests/released/*/names.txt
// still exists, with the same type.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { gather } from '../released/names/gather.mjs';
import { lost } from '../released/names/list.mjs';
import { readNames } from '../released/names/stored.mjs';
import { RELEASES } from '../released/releases.mjs';
import { root } from './lib/place.mjs';

/** Lines of "RELEASE [PLACE] NAME", in which * is any text. A comment above them gives the reason. */
function readExceptions() {
    const blocks = readFileSync(join(root, 'tests/released/names/exceptions.txt'), 'utf8').trim().split('\n\n');
    return blocks.flatMap((block) => {
        assert.ok(block.startsWith('#'), `this exception needs a reason: ${block}`);
        return block.split('\n').filter((line) => !line.startsWith('#'));
    }).map((line) => ({ line, pattern: new RegExp(`^${line.replace(/[^\w *]/g, '\\$&').replaceAll('*', '.*')}$`) }));
}

test('no_name_of_a_release_is_gone_or_has_another_type', async (t) => {
    const releases = readNames(RELEASES);
    const today = await gather(t, { source: root, candidates: (place) => releases.flatMap(({ names }) => names.of(place)) });
    const losses = releases.flatMap(({ release, names }) => lost(names, today.names)
        .map(({ name, what }) => ({ name: `${release} ${name}`, what })));
    const exceptions = readExceptions();
    const problems = [
        ...today.failures,
        ...losses.filter(({ name }) => !exceptions.some(({ pattern }) => pattern.test(name))).map(({ name, what }) => `${name} ${what}`),
        ...exceptions.filter(({ pattern }) => !losses.some(({ name }) => pattern.test(name))).map(({ line }) => `needless exception: ${line}`),
    ];
    assert.ok(problems.length === 0, `see tests/released/README.md:\n${problems.join('\n')}`);
});
