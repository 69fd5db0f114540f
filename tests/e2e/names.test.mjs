// SPDX-License-Identifier: Apache-2.0
// A program that was written against the last release keeps working: each name in tests/released/names.txt
// still exists, with the same type.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { gather } from '../released/names/gather.mjs';
import { Names, problemsOf } from '../released/names/list.mjs';
import { root } from './lib/place.mjs';

test('the check of names accepts a break only with a reason, and no reason without a break', () => {
    const released = Names.parse(`[json key list]
.kept: string
.gone: string
.retyped: number
.dropped: string # It showed a secret.
.widened: number # An unknown limit is null.
.needless: string # It showed a secret.`);
    const today = Names.parse(`[json key list]
.kept: string
.retyped: string
.widened: null|number
.needless: string
.added: string`);
    assert.deepEqual(problemsOf(released, today), [
        '[json key list] .gone is gone',
        '[json key list] .retyped was number, is string',
        '[json key list] .needless has a reason for a break, but is unchanged',
    ]);
});

test('no_name_of_the_last_release_is_gone_or_has_another_type', async (t) => {
    const released = Names.parse(readFileSync(join(root, 'tests/released/names.txt'), 'utf8'));
    const today = await gather(t, { source: root, candidates: (place) => released.of(place) });
    const problems = [...today.failures, ...problemsOf(released, today.names)];
    assert.ok(problems.length === 0, `see tests/released/README.md:\n${problems.join('\n')}`);
});
