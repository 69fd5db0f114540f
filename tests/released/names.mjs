// SPDX-License-Identifier: Apache-2.0
// Writes names.txt with the programs of the last release. See README.md.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { root, temporary } from '../e2e/lib/place.mjs';
import { lastReleasePrograms } from '../e2e/lib/released.mjs';
import { gather } from './names/gather.mjs';
import { Names } from './names/list.mjs';
import { LAST_RELEASE } from './releases.mjs';

const LIST = join(import.meta.dirname, 'names.txt');

/** Commands without --json, and `plan all`, which the tour leaves out. */
const SILENT = /^(holdfastctl (run|plan all|completion \w+)|holdfast-(hold|run|mock|edge|bench|bench prepare|ledger|ledger (init|rebuild)))$/;

/** Each word in quotes in the files that read configuration. */
function quotedWords(source) {
    const texts = globSync('{edge,ledger,proto,tools}/**/*.c', { cwd: source }).map((path) => readFileSync(join(source, path), 'utf8'));
    return texts.filter((text) => text.includes('base_conf')).flatMap((text) => text.match(/(?<=")[a-z][a-z0-9_]*(?=")/g) ?? []);
}

/**
 * The configuration keys to try in a place. Each try starts a program. So a section that the manual has a
 * heading for gets only the words below that heading, and the keys of the earlier list.
 */
function candidatesOf(source, earlier) {
    const words = quotedWords(source);
    const parts = readFileSync(join(source, 'docs/reference/configuration.md'), 'utf8').split(/^#{2,3} /m);
    return (place) => {
        const [, file, section] = place.replace(/ target$/, ' route').split(' ');
        const text = parts.filter((part) => new RegExp(`^\`\\[${section}[ \\]]`).test(part)).join('');
        return !text || file === 'ctl.conf' ? words
            : [...text.match(/(?<=`)[a-z][a-z0-9_]*(?=`)/g), ...earlier.of(place)];
    };
}

const { commit: release, version } = LAST_RELEASE;

test(`the names of ${release}`, async (t) => {
    const source = temporary(t), earlier = Names.parse(readFileSync(LIST, 'utf8'));
    execFileSync('tar', ['-x', '-C', source], { input: execFileSync('git', ['-C', root, 'archive', release], { maxBuffer: Infinity }) });
    const { names, failures } = await gather(t, { source, bin: lastReleasePrograms(), candidates: candidatesOf(source, earlier) });
    assert.deepEqual(failures, []);
    const commands = names.of('commands').filter((one) => names.places.has(`flags ${one}`) && one !== 'holdfastctl' && !SILENT.test(one));
    const run = (one) => [...names.places.keys()].some((place) => place.split(',')[0] === `json ${one}`);
    assert.deepEqual(commands.filter((one) => !run(one)), [], 'add these commands to names/tour.mjs');
    writeFileSync(LIST, `# The names of the release ${version}. README.md says when a line may change.\n\n${names}`);
});
