// SPDX-License-Identifier: Apache-2.0
// Runs the scenarios one after the other, prints their tables and stores their figures as JSON.
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../e2e/lib/place.mjs';
import { machine, versions } from './machine.mjs';
import { options, RUNS } from './options.mjs';
import { writePages } from './pages.mjs';
import { heading, markdown, of, plain, verdictLine } from './table.mjs';

const files = readdirSync(new URL('../scenarios', import.meta.url)).filter((file) => file.endsWith('.mjs')).sort();
const scenarios = await Promise.all(files.map(async (file) => (await import(`../scenarios/${file}`)).default));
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
    const stamp = quick ? 0 : result.when.replace(/\D/g, ''); // every real run is kept
    writeFileSync(join(folder, `${scenario.name}-${stamp}.json`), `${JSON.stringify(result, null, 1)}\n`);
    return result;
}

/** Every stored run, oldest first. */
function stored() {
    const files = readdirSync(folder).filter((file) => /-\d+\.json$/.test(file));
    return files.map((file) => JSON.parse(readFileSync(join(folder, file), 'utf8'))).sort((a, b) => a.when.localeCompare(b.when));
}

/** A table names its machine and build only if they are not those of the first. */
function print(result, first) {
    const own = heading(result) === heading(first) ? '' : `\n\n${heading(result)}.`;
    if (result === first) {
        console.log(`${heading(result)}; median (min–max)\n`);
    }
    console.log(`${given.markdown ? markdown(result) : plain(result)}${own}\n`);
}

mkdirSync(folder, { recursive: true });
let failed = 0;
const results = [];
const earlier = given.report ? stored() : [];
for (const scenario of scenarios.filter((one) => given.chosen.includes(one.name))) {
    try {
        const result = given.report ? earlier.findLast(({ name }) => name === scenario.name) : await measure(scenario);
        if (result) {
            results.push(result);
            print(result, results[0]);
        }
    } catch (error) {
        failed++;
        say(`${scenario.name} FAILED: ${error.stack}`);
    }
}
if (results.filter((result) => result.verdicts.length > 0).length > 1) {
    console.log(['## Targets', '', ...results.flatMap((result) => result.verdicts).map((verdict) => `- ${verdictLine(verdict)}`)].join('\n'));
}
if (given.into) {
    const missing = writePages(given.into, stored(), scenarios.map((one) => one.name));
    say(`the pages are written${missing.length > 0 ? `; no run of the newest programs on this machine for: ${missing.join(', ')}` : ''}`);
}
process.exit(failed ? 1 : 0);
