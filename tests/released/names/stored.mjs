// SPDX-License-Identifier: Apache-2.0
// Reads and writes the files RELEASE/names.txt. Each file has only the changes since the release before it.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Names } from './list.mjs';

const pathOf = (release) => join(import.meta.dirname, '..', release, 'names.txt');

/**
 * Returns all names of each release.
 * @param {{commit: string}[]} releases the first rows of releases.txt, without a gap
 * @returns {{release: string, names: Names}[]}
 */
export function readNames(releases) {
    let names = new Names();
    return releases.map(({ commit }) => {
        names = names.withChanges(Names.parse(readFileSync(pathOf(commit), 'utf8')));
        return { release: commit, names };
    });
}

/**
 * @param {string} release
 * @param {Names} names all names of the release
 * @param {Names} earlier all names of the release before it
 */
export function writeNames(release, names, earlier) {
    const heading = `# The names that the release ${release} adds, changes or lacks. Never change this file: see ../README.md.`;
    mkdirSync(dirname(pathOf(release)), { recursive: true });
    writeFileSync(pathOf(release), `${heading}\n\n${names.changesSince(earlier)}`);
}
