// SPDX-License-Identifier: Apache-2.0
// Measures how much of a budget coding agents use before their first refusal.
import { parseArgs } from 'node:util';
import { shapes } from './conversations.mjs';
import { Installation } from './installation.mjs';
import { realAgent } from './real.mjs';
import { ENDLESS_TARGETS, FILE_TURNS, MANY_EDGES, SCALED, SCALED_POINTS, TARGETS, alone, subagents, withFiles } from './runs.mjs';

const USAGE = `usage: tests/isolate node tests/bench/usable/main.mjs [--real] [--answer-ms N] [--only PATTERN]

Prints the share of a budget that each run uses, as a Markdown table. The exit status is 1 if a
run misses its target. HOLDFAST_BIN names the programs. See docs/develop/benchmarks.md.

  --real          the real agents, in place of single conversations of their shapes;
                  an endless task is measured with both
  --answer-ms N   the time that each answer takes; default: 50 for subagents, else 0
  --only PATTERN  only the runs whose names match this regular expression`;

const { values: flags } = parseArgs({ options: {
    real: { type: 'boolean' }, 'answer-ms': { type: 'string' }, only: { type: 'string', default: '' }, help: { type: 'boolean' } } });

/** Prints one run, and returns its share. target(result) gives the least percent, or whether the run has passed. */
async function measure(title, budget, start, target) {
    const name = `${title}, $${budget}`;
    if (!new RegExp(flags.only).test(name)) {
        return undefined;
    }
    const percent = (dollars) => 100 * dollars / budget;
    const result = await start({ budget, ...flags['answer-ms'] && { answerMs: Number(flags['answer-ms']) } });
    const least = target(result);
    const missed = least === false || percent(result.used) < least || result.bill > budget;
    const cell = (share) => (Number.isFinite(share) ? `${share.toFixed(1)} %` : '');
    const cells = [name, result.calls, cell(percent(result.used)), cell(percent(result.needed + result.piece)), cell(least) + (missed ? ' missed' : '')];
    console.log(`| ${cells.join(' | ')} |`);
    result.warnings.forEach((line) => console.error(line));
    if (missed) {
        process.exitCode = 1;
    }
    return percent(result.used);
}

async function measureEndless(site, agent) {
    const endless = (run, edges) => (options) => run(site, agent, { ...options, taskTokens: Infinity, edges });
    const target = () => ENDLESS_TARGETS[agent];
    if (flags.real) {
        await measure(`${agent} in one endless task`, 5, endless(realAgent, 1), target);
    }
    const title = `the shape of ${agent} in one endless task`;
    const share = await measure(title, 5, endless(alone, 1), target);
    await measure(`${title} through ${MANY_EDGES} edges`, 5, endless(alone, MANY_EDGES), () => share - SCALED_POINTS);
}

async function measureAll(site) {
    const single = flags.real ? realAgent : alone;
    console.log('| run | calls | used | worst case of the refused call | target |\n|---|---|---|---|---|');
    for (const agent of Object.keys(shapes)) {
        const withSettings = (settings) => (options) => single(site, agent, { ...options, ...settings });
        const shares = {};
        for (const budget of [1, 5, 20]) {
            shares[budget] = await measure(agent, budget, withSettings({}), () => TARGETS[agent][budget]);
        }
        await measure(`${agent} through three edges`, 5, withSettings(SCALED), () => shares[5] - SCALED_POINTS);
        await measure(`${agent} counting only files`, 5, withSettings({ countInput: 'files' }), () => undefined);
        await measureEndless(site, agent);
    }
    const share = await measure('five subagents', 5, (options) => subagents(site, options), () => TARGETS.subagents[5]);
    await measure('five subagents through three edges', 5, (options) => subagents(site, { ...options, ...SCALED }), () => share - SCALED_POINTS);
    await measure('a PDF and a screenshot', 5, (options) => withFiles(site, options), ({ calls }) => calls === FILE_TURNS);
}

if (flags.help) {
    console.log(USAGE);
} else {
    const endings = [];
    try {
        await measureAll(await Installation.start({ after: (end) => endings.push(end) }));
    } finally {
        for (const end of endings) {
            await end();
        }
    }
}
