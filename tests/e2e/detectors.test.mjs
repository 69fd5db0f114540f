// SPDX-License-Identifier: Apache-2.0
// holdfast-edge scan: the examples of docs/guides/detectors.md, and its errors.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { program, root } from './lib/place.mjs';
import { run } from './lib/process.mjs';

async function shell(line) {
    const env = { PATH: `${dirname(program('holdfast-edge'))}:${process.env.PATH}` };
    const { status, stdout, stderr } = await run('bash', ['-c', line], { check: false, env });
    return [status, stdout + stderr];
}

test('F25_the_examples_of_scan_print_what_the_page_says', async () => {
    const page = readFileSync(join(root, 'docs/guides/detectors.md'), 'utf8');
    const examples = [...page.matchAll(/```sh\n([^`]*)```\n```text\n([^`]*)```/g)];
    assert.equal(examples.length, 2);
    for (const [, line, output] of examples) {
        assert.deepEqual(await shell(line), [1, output]);
    }
});

test('F25_scan_hides_secrets_and_says_what_is_wrong', async () => {
    for (const [line, status, output] of [
        ['holdfast-edge scan /dev/null', 0, /^nothing found\n$/],
        [`printf '\\nghp_${randomBytes(18).toString('hex')}' | holdfast-edge scan -`, 1, /^stdin:2: secret \(github\): ghp_\w{4}\.{3}\n$/],
        ["echo 'a@example.com 10.0.0.1' | holdfast-edge scan --spare-examples", 0, /^nothing found\n$/],
        ["echo 'Hello\u{e0068}\u{e0069}' | holdfast-edge scan", 1, /^stdin:1: injection \(hidden-text\): hi\n$/],
        ['holdfast-edge scan --detect mail /dev/null', 2, /secret,email/],
        ['holdfast-edge scan --pattern "(" /dev/null', 2, /pattern 1: /],
        ['holdfast-edge scan /', 3, /Is a directory/],
        ['echo {} | holdfast-edge scan --jsonl', 3, /stdin:1: expected a JSON string/],
    ]) {
        const got = await shell(line);
        assert.equal(got[0], status, `${line}: ${got[1]}`);
        assert.match(got[1], output);
    }
});
