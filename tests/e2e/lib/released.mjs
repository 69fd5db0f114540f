// SPDX-License-Identifier: Apache-2.0
// Earlier releases: their programs, built from the project's git history.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { root } from './place.mjs';

/** The folder with the programs of a release. The first call in a clone builds them. */
export function oldPrograms(release) {
    const built = spawnSync(join(root, 'tools/old-programs'), [release], { encoding: 'utf8' });
    if (built.status !== 0) {
        throw new Error(`this test needs the programs of the release ${release}:\n${built.error?.message ?? built.stderr}`);
    }
    return join(root, 'build/old', release, 'bin');
}
