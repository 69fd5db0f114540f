// SPDX-License-Identifier: Apache-2.0
// The second half of tests/cases against the shipped programs.
import test from 'node:test';
import { runHalf } from './lib/cases.mjs';

test('the second half of the cases against a cluster', (t) => runHalf(t, 2));
