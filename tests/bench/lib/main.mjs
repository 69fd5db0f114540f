// SPDX-License-Identifier: Apache-2.0
// Runs the scenarios one after the other, prints their tables and stores their figures as JSON.
// A scenario is {name, title, run(ctx), judge(result), runs, long, comparesReleases, preparesBeside}.
//
// A scenario that only waits and counts calls ctx.shareMachine(). The one that names it in `preparesBeside` then
// begins, and awaits ctx.alone before it measures.
import { mkdirSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../e2e/lib/place.mjs';
import { machine, versions } from './machine.mjs';
import { options, RUNS } from './options.mjs';
import { writePages, writeScenario } from './pages.mjs';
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

let failed = 0;

/** Reports an error, which makes the exit status 1. Returns a run without figures. */
function fail(what, error) {
    failed++;
    say(`${what} FAILED: ${error.stack}`);
    return { error: error.message };
}
process.on('unhandledRejection', (error) => fail('work in the background', error));

/** Calls that are made at the end, in their order, even after a failure. */
class Ends {
    #calls = [];

    after = (call) => this.#calls.push(call);

    diagnostic = say;

    async run() {
        for (const call of this.#calls.splice(0)) {
            try {
                await call();
            } catch (error) {
                fail('cleaning up', error);
            }
        }
    }
}

async function measure(scenario, { shareMachine = () => {}, alone } = {}) {
    const started = performance.now();
    const ends = new Ends();
    const { seconds, warmup, quick } = given;
    const runs = given.runs ?? scenario.runs ?? RUNS;
    const result = {
        name: scenario.name, title: scenario.title, command: given.commandFor(scenario.name), when: new Date().toISOString(),
        machine: machine(), versions: versions(), settings: { runs, seconds, warmup, quick },
        columns: [], rows: [], notes: [], verdicts: [],
    };
    try {
        await scenario.run({
            ...given, runs, result, shareMachine, alone, t: ends, peers: given.peersFor(scenario),
            say: (text) => say(`${scenario.name}: ${text}`),
            fail: (error) => fail(`a run of ${scenario.name}`, error),
        });
    } finally {
        await ends.run();
    }
    say(`${scenario.name} took ${Math.round((performance.now() - started) / 1000)} s`);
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
const results = [];
const earlier = given.report ? stored() : [];

async function show(scenario, sharing) {
    try {
        const result = given.report ? earlier.findLast(({ name }) => name === scenario.name) : await measure(scenario, sharing);
        if (result) {
            results.push(result);
            print(result, results[0]);
        }
    } catch (error) {
        fail(scenario.name, error);
    }
}

async function showBoth(waiting, preparing) {
    const shared = Promise.withResolvers();
    const alone = show(waiting, { shareMachine: shared.resolve });
    await Promise.race([shared.promise, alone]);
    await Promise.all([show(preparing, { alone }), alone]);
}

const chosen = scenarios.filter((one) => given.chosen.includes(one.name));
for (const scenario of chosen.filter(({ name }) => !chosen.some((one) => one.preparesBeside === name))) {
    const waiting = chosen.find(({ name }) => name === scenario.preparesBeside);
    await (waiting ? showBoth(waiting, scenario) : show(scenario));
}
if (results.filter((result) => result.verdicts.length > 0).length > 1) {
    console.log(['## Targets', '', ...results.flatMap((result) => result.verdicts).map((verdict) => `- ${verdictLine(verdict)}`)].join('\n'));
}
if (given.into && given.only) {
    results.forEach((result) => writeScenario(given.into, result));
    say(`the pages have new figures of: ${results.map(({ name }) => name).join(', ') || 'no scenario'}`);
} else if (given.into) {
    const missing = writePages(given.into, stored(), scenarios.map((one) => one.name));
    say(`the pages are written${missing.length > 0 ? `; no run of the newest programs on this machine for: ${missing.join(', ')}` : ''}`);
}
process.exit(failed ? 1 : 0);
