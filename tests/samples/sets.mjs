// SPDX-License-Identifier: Apache-2.0
// The two sets of test data: our samples, and the shared data of others, which may be missing. See README.md.
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';

const sharedFolder = join(process.env.HOLDFAST_SHARED ?? resolve(import.meta.dirname, '../../../shared'), 'data');

/** `path` gives the place of a file. `skipWithout` is for a test's `skip` option: false, or why it cannot run. */
export const sample = {
    name: 'sample',
    path: (file) => join(import.meta.dirname, file),
    skipWithout: () => false,
};
export const shared = {
    name: 'shared',
    path: (file) => join(sharedFolder, file),
    skipWithout: (file) => !existsSync(join(sharedFolder, file)) && `shared data ${file} is not here (see HOLDFAST_SHARED)`,
};
