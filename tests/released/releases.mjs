// SPDX-License-Identifier: Apache-2.0
// The rows of releases.txt, for the tests and the benchmark.
import { readFileSync } from 'node:fs';

/** @type {{commit: string, version: string, level: number}[]} The oldest release comes first. */
export const RELEASES = readFileSync(new URL('releases.txt', import.meta.url), 'utf8').split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'))
    .map((line) => line.split(/ +/))
    .map(([commit, version, level]) => ({ commit, version, level: Number(level) }));

export const LAST_RELEASE = RELEASES.at(-1);

/** The releases that know this feature level. */
export const releasesWithLevel = (level) => RELEASES.filter((release) => release.level >= level);
