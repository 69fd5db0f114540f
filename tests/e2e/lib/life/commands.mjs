// SPDX-License-Identifier: Apache-2.0
// Takes the operator's commands from the manual. So a life fails if a page advises one that does not work.
import assert from 'node:assert/strict';
import { linesUnder } from '../manual.mjs';

/**
 * Returns a function that gives the words of the first holdfastctl command in that section which begins with `verb`.
 * `values` replaces the page's example values, by the name of their option.
 */
export const section = (page, heading) => (verb, values = {}) => {
    const found = new RegExp(`holdfastctl (${verb}\\b[^&|>#'\\n]*)`).exec(linesUnder(page, heading).join('\n'));
    assert.ok(found, `${page} has no "holdfastctl ${verb}" under "${heading}"`);
    const words = found[1].trim().split(/ +/);
    for (const [option, value] of Object.entries(values)) {
        assert.ok(words.includes(`--${option}`), `"${found[0]}" in ${page} has no --${option}`);
        words[words.indexOf(`--${option}`) + 1] = String(value);
    }
    return words;
};
