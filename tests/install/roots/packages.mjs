// SPDX-License-Identifier: Apache-2.0
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../e2e/lib/place.mjs';

/** The path of the .deb for Debian '12' or '13', or of the 'tar' file. */
export function packageOf(kind) {
    const dir = join(root, 'build/packages');
    const name = existsSync(dir) && readdirSync(dir).find((one) => one.includes(kind === 'tar' ? '.tar.gz' : `+deb${kind}_`));
    if (!name) {
        throw new Error(`no such package in ${dir}: run tools/package --debian 12 --debian 13`);
    }
    return join(dir, name);
}
