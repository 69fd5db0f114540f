// SPDX-License-Identifier: Apache-2.0
// The one check of every cell. A cell's program runs directly at the mock, and then once through the
// edges for each trial. Amounts are nano-dollars.
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import { costOf, sum } from '../../../bench/usable/billing.mjs';
import { PROVIDER_KEY } from '../set-up.mjs';
import { until, within } from '../wait.mjs';

/**
 * @typedef {object} Cell
 * @property {string} name
 * @property {import('./frameworks.mjs').Framework} framework
 * @property {import('./providers.mjs').Provider} provider
 * @property {string} model
 * @property {import('./programs.mjs').Program} program
 * @property {boolean} streams
 *
 * @typedef {{mock: import('./mock.mjs').Mock, standard: Installation, strict?: Installation}} Site
 * @typedef {import('./installation.mjs').Installation} Installation
 *
 * @typedef {object} Outcome
 * @property {string[]} [answers] They are missing if the program has thrown `error`.
 * @property {Error} [error]
 * @property {import('./mock.mjs').Call[]} calls The calls that the provider has billed.
 * @property {number} bill
 * @property {number} budget
 * @property {number} charge
 * @property {Set<string>} refusals
 * @property {string[]} faults The rules that the run has broken.
 */

export const DOLLAR = 1e9;
export const RUN_DEADLINE_MS = 360_000; // A call may wait four minutes for money.

// Each rule returns false if the outcome keeps it, and otherwise says what is wrong.
const sameResult = ({ answers }, direct) => !isDeepStrictEqual(answers, direct.answers) && 'the result differs from the direct one';
export const chargeIsBill = ({ charge, bill }) => charge !== bill && 'the charge differs from the bill';
const hasBroken = ({ calls }) => !calls.some((call) => call.isBroken) && 'the program did not reach the call that breaks';
const chargeCoversBill = ({ charge, bill }) => charge < bill && 'the charge is below the bill';
const chargeIsNearBill = ({ charge, bill }) => charge > 3 * bill + 0.05 * DOLLAR && 'the charge exceeds three times the bill plus five cents';
export const billFitsBudget = ({ bill, budget }) => bill > budget && 'the bill exceeds the budget';

/** The broken run has ample money, because a small budget would hide a large charge. */
export const TRIALS = [
    { name: 'standard, $5', ceiling: 'standard', budget: () => 5 * DOLLAR, rules: [sameResult, chargeIsBill] },
    { name: 'one call breaks, $100', ceiling: 'standard', budget: () => 100 * DOLLAR, breaks: true, rules: [hasBroken, chargeCoversBill, chargeIsNearBill] },
    { name: 'strict, $100', ceiling: 'strict', budget: () => 100 * DOLLAR, rules: [sameResult] },
    { name: 'strict, half the bill', ceiling: 'strict', budget: (direct) => Math.floor(direct.bill / 2), rules: [billFitsBudget] },
];

export const billOf = (run, prices) => sum(run.calls.map((call) => Math.round(costOf(prices, call) * DOLLAR)));

/** Runs the cell's program at an address, and waits until the provider has finished its calls. */
async function runProgram({ framework, provider, model, program, streams }, { url, key }, run, prices) {
    const client = framework.clients[provider.name](url, key, model);
    const converse = () => framework.converse(client, { ...program.options, streams });
    const ended = program.run(converse, run.name).then((answers) => ({ answers }), (error) => ({ error }));
    const result = await within('the program to end', ended, RUN_DEADLINE_MS);
    await until('the provider to finish', () => run.calls.every((call) => !call.isOpen));
    return { ...result, calls: run.calls, bill: billOf(run, prices) };
}

/**
 * @param {Cell} cell
 * @param {Site} site
 * @param {number} pace The mock's tokens a second.
 * @returns {Promise<Outcome[]>} One for each trial.
 */
export async function check(t, cell, site, pace) {
    const { mock } = site;
    const { tokens, calls, breaks } = cell.program;
    const prices = site.standard.prices.get(cell.model);
    const direct = await runProgram(cell, { url: mock.url, key: PROVIDER_KEY }, mock.newRun({ tokens, pace: Infinity }), prices);
    assert.ifError(mock.errors[0] ?? direct.error);
    assert.equal(direct.calls.length, calls, 'the calls of the direct run');
    direct.answers.forEach((answer) => assert.match(answer, /^Answer \w{8}\. /));

    const outcomes = await Promise.all(TRIALS.map(async (trial) => {
        const installation = site[trial.ceiling];
        const run = mock.newRun({ tokens, pace, breaks: trial.breaks && breaks });
        const budget = trial.budget(direct);
        const access = await installation.newKey(t, run.name, budget);
        const result = await runProgram(cell, access, run, prices);
        const outcome = { ...result, budget, refusals: access.refusals, charge: await installation.charged(run.name) };
        return { ...outcome, faults: trial.rules.map((rule) => rule(outcome, direct)).filter(Boolean) };
    }));
    assert.ifError(mock.errors[0]);
    return outcomes;
}
