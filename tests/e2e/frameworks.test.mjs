// SPDX-License-Identifier: Apache-2.0
// An ordinary program is served while it has money, and pays about its bill. Real frameworks run
// with their default settings through two edges. A cell is one framework, model and program, streamed or
// not, and lib/frameworks/check.mjs judges them all. HOLDFAST_FRAMEWORKS=all runs every cell.
// Beside them run the loads of lib/frameworks/loads.mjs, which press on a small budget (F119).
// After them, two chat clients run a tool loop at every preset (F114), which lib/frameworks/presets.mjs judges.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { CHAT_CLIENTS } from './lib/frameworks/chat-clients.mjs';
import { check } from './lib/frameworks/check.mjs';
import { FRAMEWORKS } from './lib/frameworks/frameworks.mjs';
import { Installation } from './lib/frameworks/installation.mjs';
import { LOADS, checkLoad } from './lib/frameworks/loads.mjs';
import { Mock } from './lib/frameworks/mock.mjs';
import { Presets } from './lib/frameworks/presets.mjs';
import { PROGRAMS } from './lib/frameworks/programs.mjs';
import { PROVIDERS } from './lib/frameworks/providers.mjs';
import { failureOfLoad, failuresOf, tableOf, tableOfLoads } from './lib/frameworks/table.mjs';
import { together } from './lib/together.mjs';

const CELLS_AT_ONCE = 24;
const LOADS_AT_ONCE = 6;
const PRESET_CELLS_AT_ONCE = 8;

/** The cells of the usual run, and what each of them guards. */
const USUAL_CELLS = [
    'vercel gpt-6.3-astra tool-loop streamed', // References to stored items do not multiply the hold.
    'agents gpt-6.3-astra chained-chat streamed', // A stored stream counts its usage, and not its output limit.
    'agents gpt-6.3-astra search-chat streamed', // A hosted tool that did not run adds no size.
    'vercel gpt-6.3-astra pdf-chat plain', // A PDF is counted although the request has references.
    'vercel claude-fable-5-2 pdf-chat plain', // A default limit that exceeds the budget is lowered.
    'vercel claude-opus-5-6 parallel plain', // Calls wait for each other for more than 30 seconds.
    'langchain gpt-6.3-astra pdf-chat streamed', // Chat Completions.
    'langchain gemini-3.1-pro-preview tool-loop plain', // The Gemini API.
    'langchain gemini-3.1-pro-preview pdf-chat streamed', // A stream that ends early does not end the user's process.
];

/** The loads of the usual run. They end before its longest cell does. */
const USUAL_LOADS = [
    'vercel claude-opus-5-6 huge-limits fast',
    'langchain gemini-3.1-pro-preview long-answer plain',
    'langchain gemini-3.1-pro-preview long-answer streamed',
    'vercel-compatible bedrock stop',
    'langchain-chat bedrock use-up',
];

const flag = process.env.HOLDFAST_FRAMEWORKS ?? '';
assert.ok(['', 'all'].includes(flag), `HOLDFAST_FRAMEWORKS must be "all" or empty, but is "${flag}"`);

/** Tokens a second. The usual run is quicker, but stays below the 150 that a new edge assumes in its estimates. */
const pace = flag === 'all' ? 60 : 140;

function* allCells() {
    for (const program of PROGRAMS) {
        for (const framework of FRAMEWORKS) {
            for (const provider of PROVIDERS.filter(({ name }) => name in framework.clients)) {
                for (const model of provider.models) {
                    const name = `${framework.name} ${model} ${program.name}`;
                    yield { name: `${name} streamed`, framework, provider, model, program, streams: true };
                    yield { name: `${name} plain`, framework, provider, model, program, streams: false };
                }
            }
        }
    }
}

function chosen(rows, usualNames) {
    if (flag === 'all') {
        return rows;
    }
    return usualNames.map((name) => rows.find((row) => row.name === name) ?? assert.fail(`there is no cell or load "${name}"`));
}

// The cells of a provider share its mock and installations, which start with the first of those cells.
const sites = new Map();
const endings = [];
const results = new Map();
const loadResults = new Map();
const file = { after: (end) => endings.push(end) };

async function startSite(provider, ceilings) {
    const mock = await Mock.start(file, provider);
    const [standard, strict] = await Promise.all(ceilings.map(async (ceiling) => {
        const installation = await Installation.start(file, mock.url, ceiling);
        await installation.add([{ provider, mockUrl: mock.url }]);
        return installation;
    }));
    return { mock, standard, strict };
}

function siteOf(provider, ceilings) {
    return sites.getOrInsertComputed(provider, () => startSite(provider, ceilings));
}

after(async () => {
    console.log(`${tableOf(results)}\n\n${tableOfLoads(loadResults)}`);
    for (const end of endings) {
        await end();
    }
});

const { test, run } = together('frameworks', CELLS_AT_ONCE);
const cells = [...allCells()].filter((cell) => !cell.program.fits || cell.program.fits(cell));
for (const cell of chosen(cells, USUAL_CELLS)) {
    test(cell.name, async (t) => {
        results.set(cell.name, []);
        const outcomes = await check(t, cell, await siteOf(cell.provider, ['standard', 'strict']), pace);
        results.set(cell.name, outcomes);
        const failures = failuresOf(outcomes);
        assert.ok(failures.length === 0, failures.join('\n'));
    });
}

// All loads together need so much CPU time that they would disturb the pace of the cells.
const ofLoads = together('loads', LOADS_AT_ONCE);
const testLoad = flag === 'all' ? ofLoads.test : test;
for (const load of chosen(LOADS, USUAL_LOADS)) {
    testLoad(`load ${load.name}`, async (t) => {
        loadResults.set(load.name, undefined);
        await Promise.allSettled(sites.values()); // The longest cell does not wait for this installation.
        const outcome = await checkLoad(t, load, await siteOf(load.provider, ['standard']));
        loadResults.set(load.name, outcome);
        assert.ok(outcome.faults.length === 0, failureOfLoad(outcome));
    });
}
run();
ofLoads.run();

// These cells have no pace, so they run after the others, whose timing they would disturb.
const ofPresets = together('presets', PRESET_CELLS_AT_ONCE);
let presets;
function startPresets() {
    presets ??= Presets.start(file, PROVIDERS);
    return presets;
}

ofPresets.test('every preset has a row in providers.mjs, and every quirk a source', async () => {
    const { installation } = await startPresets();
    assert.deepEqual(PROVIDERS.map(({ name }) => name).sort(), (await installation.presetNames()).sort());
    assert.deepEqual(PROVIDERS.filter(({ quirks }) => quirks.some(({ source }) => !source)), []);
});
for (const provider of PROVIDERS) {
    for (const client of CHAT_CLIENTS) {
        for (const [form, streams] of [['streamed', true], ['plain', false]]) {
            ofPresets.test(`${client.name} at preset ${provider.name} ${form}`, async (t) => (await startPresets()).checkToolLoop(t, provider, client, streams));
        }
    }
}
ofPresets.run();
