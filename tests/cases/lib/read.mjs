// SPDX-License-Identifier: Apache-2.0
// Reads a case file (see README.md). A step is {kind, rest, lines, where}: its first words, the rest
// of that line, the indented lines below it, and "file:line".
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';

const STEP = /^(case|let|for|config|prices|file|ctl|(?:client|provider) (?:sends|gets)|ledger gets)(?: +(.*))?$/;

function stepsOf(text, name) {
    const steps = [];
    text.split('\n').forEach((line, i) => {
        const where = `${name}:${i + 1}`;
        const lines = steps.at(-1)?.lines;
        const head = STEP.exec(line);
        if (head) {
            steps.push({ kind: head[1], rest: head[2] ?? '', lines: [], where });
        } else if (/^ {4}[^ #]/.test(line) && lines) {
            lines.push(line.slice(4));
        } else if (/^ {5,}\S/.test(line) && lines?.length) {
            lines.push(lines.pop() + line.trimStart());
        } else if (!/^ *(#|$)/.test(line)) {
            throw new Error(`${where}: expected a step, or a line that is indented by four blanks`);
        }
    });
    return steps;
}

/** One case for each row of its table. */
function rowsOf(name, all, rows) {
    const table = all.find((step) => step.kind === 'for');
    const steps = all.filter((step) => step !== table);
    const cells = (line) => line.split('|').map((cell) => cell.trim());
    if (!table) {
        return [{ name, steps, row: {} }];
    }
    const names = cells(table.rest);
    return table.lines.slice(0, rows).map(cells).map((values, i) => {
        if (values.length !== names.length) {
            throw new Error(`${table.where}: row ${i + 1} must have ${names.length} cells`);
        }
        return { name: `${name} (row ${i + 1})`, steps, row: Object.fromEntries(names.map((n, j) => [n, values[j]])) };
    });
}

/** {head: the steps before the first case, cases: [{name, steps, row}]}. rows: the most of each table. */
export function parse(text, name, rows = Infinity) {
    const parts = [{ steps: [] }];
    for (const step of stepsOf(text, name)) {
        if (step.kind === 'case') {
            parts.push({ name: step.rest, steps: [] });
        } else {
            parts.at(-1).steps.push(step);
        }
    }
    return { head: parts[0].steps, cases: parts.slice(1).flatMap((part) => rowsOf(part.name, part.steps, rows)) };
}

export const read = (path, rows) => parse(readFileSync(path, 'utf8'), basename(path), rows);

function fill(text, names, where) {
    return text.replace(/\$([A-Z][A-Z0-9_]*)/g, (_, name) => {
        if (!(name in names)) {
            throw new Error(`${where}: $${name} is not defined`);
        }
        return fill(String(names[name]), names, where);
    });
}

/** The step with the values of its names. */
export function filled(step, names) {
    const expand = (text) => text
        .replace(/\$\(0x([0-9a-f]+)\)/g, (_, code) => String.fromCodePoint(parseInt(code, 16)))
        .replace(/\$\((\d+) x ([^)]*)\)/g, (_, times, part) => part.repeat(times));
    const lines = step.lines.flatMap((line) => fill(line, names, step.where).split('\n')).filter(Boolean);
    return { ...step, rest: expand(fill(step.rest, names, step.where)), lines: lines.map(expand) };
}

/** The lines of a request or an answer, by their kinds. `parts` has the body's texts and the @marks. */
export function messageOf({ lines }) {
    const message = { headers: [], absent: [], parts: [], stream: false };
    for (const line of lines) {
        const header = /^([a-z][a-z0-9-]*): ?(.*)$/i.exec(line);
        if (line.startsWith('! ')) {
            message.absent.push(line.slice(2));
        } else if (/^(data|event|): /.test(line)) {
            message.stream = true;
            message.parts.push(line + (line.startsWith('event') ? '\n' : '\n\n'));
        } else if (header && message.parts.length === 0) {
            message.headers.push([header[1].toLowerCase(), header[2]]);
        } else {
            message.parts.push(line);
        }
    }
    return { ...message, body: message.parts.filter((part) => !part.startsWith('@')).join('') };
}
