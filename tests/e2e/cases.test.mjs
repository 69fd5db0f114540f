// SPDX-License-Identifier: Apache-2.0
// Files of tests/cases against the shipped programs. cases.solo runs all files, so each API and the hardest rules of
// money are enough here. The stage extra names all files in HOLDFAST_CASES.
import test from 'node:test';
import { runOnClusters } from './lib/cases.mjs';

const files = process.env.HOLDFAST_CASES?.split(',') ?? ['chat', 'messages', 'responses', 'gemini', 'broken', 'last-money'];

test('the cases pass against a cluster', (t) => runOnClusters(t, files));
