// SPDX-License-Identifier: Apache-2.0
// Runs the scenarios one after the other, prints their tables and stores their figures as JSON.
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../e2e/lib/place.mjs';
import { chart } from './chart.mjs';
import { machine, versions } from './machine.mjs';
import { options, RUNS } from './options.mjs';
import { heading, markdown, of, plain, verdictTable } from './table.mjs';

const files = readdirSync(new URL('../scenarios', import.meta.url)).filter((file) => file.endsWith('.mjs')).sort();
const scenarios = await Promise.all(files.map(async (file) => (await import(`../scenarios/${file}`)).default));
const withBars = scenarios;
const given = options(scenarios);
const folder = join(root, 'build/bench', given.quick ? 'quick' : ''); // quick figures never replace real ones
const say = (text) => console.error(`[${String(Math.round(performance.now() / 1000)).padStart(4)} s] ${text}`);

if (given.list) {
    scenarios.forEach((one) => console.log(`${one.name.padEnd(10)} ${one.title}`));
    process.exit(0);
}
if (given.keep) {
    process.env.HOLDFAST_KEEP = '1';
}

/** Calls that are made at the end, in their order, even after a failure. */
class Ends {
    #calls = [];

    after = (call) => this.#calls.push(call);

    diagnostic = say;

    async run() {
        for (const call of this.#calls.splice(0)) {
            await call();
        }
    }
}

async function measure(scenario) {
    const ends = new Ends();
    const { seconds, warmup, quick } = given;
    const runs = given.runs ?? scenario.runs ?? RUNS;
    const result = {
        name: scenario.name, title: scenario.title, command: given.commandFor(scenario.name), when: new Date().toISOString(),
        machine: machine(), versions: versions(), settings: { runs, seconds, warmup, quick },
        columns: [], rows: [], notes: [], verdicts: [],
    };
    try {
        await scenario.run({ ...given, runs, t: ends, result, say: (text) => say(`${scenario.name}: ${text}`) });
    } finally {
        await ends.run();
    }
    scenario.judge?.(result);
    for (const row of result.rows) {
        row.summary = Object.fromEntries(result.columns.map(({ key }) => [key, of(row, key)]));
    }
    if (quick) {
        result.notes.push('a quick run: the figures mean nothing');
        result.verdicts = [];
    }
    writeFileSync(join(folder, `${scenario.name}.json`), `${JSON.stringify(result, null, 1)}\n`);
    return result;
}

function stored(name) {
    try {
        return JSON.parse(readFileSync(join(folder, `${name}.json`), 'utf8'));
    } catch {
        say(`${name}: no figures in build/bench`);
        return null;
    }
}

function putInto(file, name, content) {
    const text = readFileSync(file, 'utf8');
    const begin = `<!-- bench ${name} -->`;
    const from = text.indexOf(begin);
    const to = text.indexOf('<!-- end -->', from);
    if (from < 0 || to < 0) {
        say(`${file}: no ${begin} with an <!-- end -->`);
        return;
    }
    writeFileSync(file, `${text.slice(0, from + begin.length)}\n${content}\n${text.slice(to)}`);
}

/** A table names its machine and build only if they are not those of the first. */
function print(result, first) {
    const own = heading(result) === heading(first) ? '' : `\n\n${heading(result)}.`;
    if (result === first) {
        console.log(`${heading(result)}; median (min to max)\n`);
    }
    console.log(`${given.markdown ? markdown(result) : plain(result)}${own}\n`);
    if (given.into) {
        putInto(given.into, result.name, markdown(result) + own);
    }
}

function printSummary(results) {
    const judged = results.filter((result) => result.verdicts.length > 0 && withBars.some(({ name }) => name === result.name));
    if (judged.length > 1) {
        console.log(verdictTable(judged, given.markdown));
    }
    if (!given.into || !withBars.every(({ name }) => given.chosen.includes(name))) {
        return;
    }
    const [{ when, settings }] = results;
    putInto(given.into, 'machine', `${heading(results[0])}; ${settings.tls}; ${when.slice(0, 10)}.`);
    putInto(given.into, 'bars', verdictTable(judged, true));
    const svg = chart(results);
    if (svg) {
        writeFileSync(given.into.replace(/(\.md)?$/, '.svg'), svg);
    }
}

mkdirSync(folder, { recursive: true });
let failed = 0;
const results = [];
for (const scenario of scenarios.filter((one) => given.chosen.includes(one.name))) {
    try {
        const result = given.report ? stored(scenario.name) : await measure(scenario);
        if (result) {
            results.push(result);
            print(result, results[0]);
        }
    } catch (error) {
        failed++;
        say(`${scenario.name} FAILED: ${error.stack}`);
    }
}
if (results.length > 0) {
    printSummary(results);
}
process.exit(failed ? 1 : 0);
