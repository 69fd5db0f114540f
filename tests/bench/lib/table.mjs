// SPDX-License-Identifier: Apache-2.0
// Prints the figures of several runs as tables. The result of a scenario is
//   {name, title, about, columns: [{key, head, digits, single, most, tail}], rows: [{name, runs: [{key: number}]}],
//    notes: [], verdicts: [{goal, measured, met}]}
// Its `profile`, if any, is a second table: {corner, columns, rows}.
// met is null for a target that was not measured, or that stalls did not allow to judge.
// single: the table shows the median without its range. most: it shows only the highest figure.
// tail: the figure is a p99 or the like, so stalled runs are left out. If all were stalled, the figure is marked.

export function summary(values) {
    const sorted = values.filter((value) => Number.isFinite(value)).sort((a, b) => a - b);
    if (sorted.length === 0) {
        return null;
    }
    const middle = sorted.length / 2;
    const median = sorted.length % 2 ? sorted[Math.floor(middle)] : (sorted[middle - 1] + sorted[middle]) / 2;
    return { median, min: sorted[0], max: sorted.at(-1), runs: sorted.length };
}

export const median = (values) => summary(values)?.median ?? NaN;

/** The summary of one column in a row. */
export const of = (row, key) => summary(row.runs.map((run) => run[key]));

export function figure(value, digits = 0) {
    const [whole, part] = value.toFixed(digits).split('.');
    return whole.replace(/\B(?=(\d{3})+$)/g, ',') + (part ? `.${part}` : '');
}

function cell(row, column) {
    const all = of(row, column.key);
    if (!all || !column.tail) {
        return cellOf(all, column);
    }
    const calm = of({ runs: row.runs.filter((run) => !run.stalled) }, column.key);
    return calm ? cellOf(calm, column) : `${cellOf(all, column)}, stalled`;
}

function cellOf(found, { digits = 0, single, most }) {
    if (!found) {
        return '–';
    }
    const middle = figure(most ? found.max : found.median, digits);
    return single || most || found.runs < 2 ? middle : `${middle} (${figure(found.min, digits)}–${figure(found.max, digits)})`;
}

function cells(result) {
    return [[result.corner ?? '', ...result.columns.map((column) => column.head)],
        ...result.rows.map((row) => [row.name, ...result.columns.map((column) => cell(row, column))])];
}

export function verdictLine({ goal, measured, met }) {
    if (met === null) {
        return measured ? `not judged: ${goal}; measured ${measured}` : `not measured: ${goal}`;
    }
    return `${met ? 'met' : 'NOT met'}: ${goal}; measured ${measured}`;
}

function tail(result, mark) {
    const lines = result.notes.map((note) => `${mark}${note[0].toUpperCase()}${note.slice(1)}.`);
    return [...lines, ...result.verdicts.map((verdict) => mark + verdictLine(verdict))];
}

function plainTable(result) {
    const lines = cells(result);
    const widths = lines[0].map((_, column) => Math.max(...lines.map((line) => line[column].length)));
    return lines.map((line) => line.map((value, column) =>
        (column ? value.padStart(widths[column]) : value.padEnd(widths[column]))).join('  '));
}

const tables = (result, print) => [...print(result), ...result.profile ? ['', ...print(result.profile)] : []];

export function plain(result) {
    const text = tables(result, plainTable);
    return [`== ${result.name}: ${result.title}`, ...(result.about ? [result.about] : []), ...text, ...tail(result, '  ')].join('\n');
}

function markdownTable(result) {
    const [head, ...lines] = cells(result).map((line) => `| ${line.join(' | ')} |`);
    return [head.replace('|  |', '| |'), `|${'---|'.repeat(result.columns.length + 1)}`, ...lines];
}

function runsOf({ rows }) {
    const { min, max } = summary(rows.map((row) => row.runs.length));
    if (min < max) {
        return `${min} to ${max} runs`;
    }
    return max > 1 ? `${max} runs` : '1 run';
}

export function markdown(result) {
    const text = [`### ${result.title}`, '', `\`${result.command}\` (${runsOf(result)})`, '', ...(result.about ? [result.about, ''] : []),
        ...tables(result, markdownTable)];
    const more = tail(result, '- ');
    return [...text, ...(more.length ? ['', ...more] : [])].join('\n');
}

/** The machine and the build. */
export function heading({ machine, versions }) {
    return `${machine.cpu}, ${machine.cores} cores, ${machine.memory_gib} GiB, Linux ${machine.kernel}; `
        + `Holdfast ${versions.holdfast}, ${versions.compiler}`;
}
