// SPDX-License-Identifier: Apache-2.0
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './place.mjs';

/** The lines in the code blocks of a page of the manual, from that heading to the next one. */
export function linesUnder(page, heading, language = 'sh') {
    const section = readFileSync(join(root, 'docs', page), 'utf8').split(/^#+ /m).find((text) => text.startsWith(`${heading}\n`));
    assert.ok(section, `${page} has no heading "${heading}"`);
    const blocks = [...section.matchAll(/^ *```(\w*)\n([\s\S]*?)^ *```$/gm)].filter((match) => match[1] === language);
    return blocks.flatMap((match) => match[2].trim().split(/\n */));
}
