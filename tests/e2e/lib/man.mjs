// SPDX-License-Identifier: Apache-2.0
// Reads a program's commands from the man page that proto/args writes, for the reference pages.
import { program } from './place.mjs';
import { run } from './process.mjs';

const GLYPHS = { '(aq': "'", '(dq': '"', '(ga': '`', '(ti': '~', '(ha': '^', e: '\\', '-': '-', ' ': ' ' };

/** Replaces roff's escapes by their characters, and drops its fonts and line breaks. */
const plain = (roff) => roff.replaceAll(/^\.br\n/gm, '').replaceAll(/\\(f[BIR]|\(..|.)/g, (_, name) => GLYPHS[name] ?? '');

const pairs = (text, pattern) => [...text.matchAll(pattern)].map((match) => match.slice(1));

function details(text) {
    return {
        options: pairs(text, /^\.TP\n(--(?!version\n).*)\n(.*)/gm),
        notes: /^\.PP\n(?!Exit status:|Example:)([^]*?)\n(?=\.PP|\.SH|(?![^]))/m.exec(text)?.[1].split('\n') ?? [],
        exits: pairs(text, /^\.B (\d+)\n(.*)/gm),
        example: /^\.RS 4\n([^]*?)\n\.RE/m.exec(text)?.[1],
    };
}

function commandOf(section) {
    const [head, name, usage, summary] = /^(.*)\n(?:(.*) \[options\]\n\.PP\n)?(.*)\n/.exec(section);
    return { name, usage, summary, ...details(section.slice(head.length)) };
}

/**
 * Returns the program and then each of its commands, as { name, usage, summary, options, notes, exits, example }.
 * A group of commands, such as `holdfastctl budget`, has no usage.
 */
export async function manOf(name) {
    const man = plain((await run(program(name), ['--help=man'])).stdout);
    const below = /^\.SH COMMANDS\n([^]*?)(?=^\.SH )/m.exec(man)?.[1] ?? '';
    const itself = {
        name,
        usage: /^\.SH SYNOPSIS\n(.*) \[options\]/m.exec(man)[1],
        summary: /^\.SH NAME\n\S+ - (.*)/m.exec(man)[1],
        ...details(man.replace(below, '')),
    };
    return [itself, ...below.split(/^\.SS /m).slice(1).map(commandOf)];
}
