// SPDX-License-Identifier: Apache-2.0
// Writes RELEASE/names.txt with that release's programs. See README.md.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { root, temporary } from '../e2e/lib/place.mjs';
import { oldPrograms } from '../e2e/lib/released.mjs';
import { gather } from './names/gather.mjs';
import { readNames, writeNames } from './names/stored.mjs';
import { RELEASES } from './releases.mjs';

/** Commands without --json, and `plan all`, which aborts in dafd1f6. */
const SILENT = /^(holdfastctl (run|plan all|completion \w+)|holdfast-(hold|run|mock|edge|bench|bench prepare|ledger|ledger (init|rebuild)))$/;

/** Each word in quotes in the files that read configuration. */
function quotedWords(source) {
    const texts = globSync('{edge,ledger,proto,tools}/**/*.c', { cwd: source }).map((path) => readFileSync(join(source, path), 'utf8'));
    return texts.filter((text) => text.includes('base_conf')).flatMap((text) => text.match(/(?<=")[a-z][a-z0-9_]*(?=")/g) ?? []);
}

/**
 * The configuration keys to try in a place. Each try starts a program. So a section that the manual has a
 * heading for gets only the words below that heading, and the keys of the earlier releases.
 */
function candidatesOf(source, earlier) {
    const words = quotedWords(source);
    const parts = globSync(join(source, 'docs/{,reference/}configuration.md')).flatMap((path) => readFileSync(path, 'utf8').split(/^#{2,3} /m));
    return (place) => {
        const [, file, section] = place.replace(/ target$/, ' route').split(' ');
        const text = parts.filter((part) => new RegExp(`^\`\\[${section}[ \\]]`).test(part)).join('');
        return !text || file === 'ctl.conf' ? words
            : [...text.match(/(?<=`)[a-z][a-z0-9_]*(?=`)/g), ...earlier.flatMap(({ names }) => names.of(place))];
    };
}

const [release] = process.argv.slice(2);
const row = RELEASES.findIndex(({ commit }) => commit === release);
if (row < 1) {
    console.error('usage: node tests/released/names.mjs RELEASE\n\nRELEASE is a commit in tests/released/releases.txt, but not the first.');
    process.exit(2);
}

test(`the names of ${release}`, async (t) => {
    const source = temporary(t), earlier = readNames(RELEASES.slice(0, row));
    execFileSync('tar', ['-x', '-C', source], { input: execFileSync('git', ['-C', root, 'archive', release], { maxBuffer: Infinity }) });
    const { names, failures } = await gather(t, { source, bin: oldPrograms(release), candidates: candidatesOf(source, earlier) });
    assert.deepEqual(failures, []);
    const commands = names.of('commands').filter((one) => names.places.has(`flags ${one}`) && one !== 'holdfastctl' && !SILENT.test(one));
    const run = (one) => [...names.places.keys()].some((place) => place.split(',')[0] === `json ${one}`);
    assert.deepEqual(commands.filter((one) => !run(one)), [], 'add these commands to names/tour.mjs');
    writeNames(release, names, earlier.at(-1).names);
});
