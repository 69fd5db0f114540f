// SPDX-License-Identifier: Apache-2.0
// Writes every figure of the manual's two pages, and the chart. A block lies between <!-- bench NAME --> and
// <!-- end -->. writePages writes all blocks, so no figure of an earlier build stays. writeScenario changes only the
// figures of one scenario, and names their machine.
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { chart } from './chart.mjs';
import { buyersFigures } from './figures.mjs';
import { OLD_NAME } from './peers.mjs';
import { heading, markdown } from './table.mjs';

const CHART = "![Work for each second of the gateway's CPU](performance.svg)";

const origin = ({ machine: { cpu, cores, memory_gib, kernel }, versions }) => JSON.stringify([cpu, cores, memory_gib, kernel, versions.programs]);

/** The results that are of the same programs and the same machine as the newest, oldest first. */
function ofOneBuild(results) {
    const sorted = results.toSorted((a, b) => a.when.localeCompare(b.when));
    return sorted.filter((result) => origin(result) === origin(sorted.at(-1)));
}

/**
 * The table of a result, without the verdicts and the last release, which only the terminal shows.
 * @param {{rows: {name: string}[], notes: string[]}} result
 * @returns {string}
 */
function published(result) {
    const isCurrent = (text) => !text.includes(` ${OLD_NAME}`);
    return markdown({ ...result, rows: result.rows.filter(({ name }) => isCurrent(name)), notes: result.notes.filter(isCurrent), verdicts: [] });
}

function fill(file, blocks) {
    const left = new Set(Object.keys(blocks));
    const text = readFileSync(file, 'utf8').replace(/(<!-- bench (\S+) -->\n)[^]*?(<!-- end -->)/g, (_, begin, name, end) => {
        if (!left.delete(name)) {
            throw new Error(`${file}: the block '${name}' is unknown, or is there twice`);
        }
        return `${begin}${blocks[name] ? `\n${blocks[name]}\n\n` : ''}${end}`;
    });
    if (left.size > 0) {
        throw new Error(`${file} lacks the blocks ${[...left].join(', ')}`);
    }
    writeFileSync(file, text);
}

/**
 * Writes the pages below the folder `docs`. runs: all stored results. names: of all scenarios.
 * Returns the names of the scenarios that the pages have no figures of.
 */
export function writePages(docs, runs, names) {
    const all = ofOneBuild(runs);
    const last = names.flatMap((name) => all.findLast((result) => result.name === name) ?? []);
    const missing = names.filter((name) => !last.some((result) => result.name === name));
    const newest = all.at(-1);
    const { costs, ...buyers } = buyersFigures(last);
    const svg = chart(last);
    const tls = last.find((result) => result.settings.tls)?.settings.tls;
    fill(join(docs, 'reference/performance.md'), {
        machine: newest ? `The machine has ${newest.machine.cores} cores (${newest.machine.cpu}) and ${newest.machine.memory_gib} GiB of memory.` : '',
        chart: svg ? CHART : '',
        ...buyers,
    });
    fill(join(docs, 'develop/benchmarks.md'), {
        machine: newest ? `${[heading(newest), tls, newest.when.slice(0, 10)].filter(Boolean).join('; ')}.` : '',
        costs,
        tables: last.map((result) => published(result)).join('\n\n'),
    });
    const file = join(docs, 'reference/performance.svg');
    if (svg) {
        writeFileSync(file, svg);
    } else {
        rmSync(file, { force: true });
    }
    return missing;
}

/** Replaces the text of one block by edit(text). */
function editBlock(file, name, edit) {
    const text = readFileSync(file, 'utf8');
    const block = new RegExp(`(<!-- bench ${name} -->\\n)([^]*?)(<!-- end -->)`);
    if (!block.test(text)) {
        throw new Error(`${file} lacks the block ${name}`);
    }
    writeFileSync(file, text.replace(block, (_, begin, old, end) => `${begin}\n${edit(old.trim())}\n\n${end}`));
}

/** Writes the table of one result, and the block of its name if there is one. All other figures stay. */
export function writeScenario(docs, result) {
    const { name, title, machine, when } = result;
    const table = `${published(result)}\n\nMeasured separately: ${heading(result)}; ${when.slice(0, 10)}.`;
    editBlock(join(docs, 'develop/benchmarks.md'), 'tables', (text) => {
        const tables = text.split(/\n\n(?=### )/).filter(Boolean);
        const at = tables.findIndex((one) => one.startsWith(`### ${title}\n`));
        return (at < 0 ? [...tables, table] : tables.with(at, table)).join('\n\n');
    });
    const block = buyersFigures([result])[name];
    if (block !== undefined) {
        editBlock(join(docs, 'reference/performance.md'), name,
            () => `${block}\n\nThese figures were measured separately, on ${machine.cores} cores (${machine.cpu}).`);
    }
}
