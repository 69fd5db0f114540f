// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './place.mjs';

/** The shell lines of a page of the manual, from that heading to the next one. */
export function linesUnder(page, heading) {
    const section = readFileSync(join(root, 'docs', page), 'utf8').split(/^#+ /m).find((text) => text.startsWith(`${heading}\n`));
    assert.ok(section, `${page} has no heading "${heading}"`);
    return [...section.matchAll(/^ *```sh\n([\s\S]*?)^ *```$/gm)].flatMap((match) => match[1].trim().split(/\n */));
}
