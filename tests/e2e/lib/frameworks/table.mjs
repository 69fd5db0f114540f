// SPDX-License-Identifier: Apache-2.0
// Describes the outcomes of check.mjs and loads.mjs, for a failed test and for the table of results.
import { TRIALS } from './check.mjs';

const dollars = (nanos) => `$${(nanos / 1e9).toFixed(4)}`;

/** @param {import('./check.mjs').Outcome} outcome */
function figuresOf({ calls, charge, bill, refusals }) {
    return [`${calls.length} calls`, `${dollars(charge)} for ${dollars(bill)}`, ...refusals].join(', ');
}

/** @param {import('./loads.mjs').Outcome} outcome */
function answersOf({ users, whole, fragments, rounds }) {
    return `${whole} of ${users} whole, ${fragments} shortened in silence, ${rounds} rounds`;
}

function failureOf(outcome, figures) {
    return `${outcome.faults.join(', and ')} (${figures}). The program threw: ${outcome.error?.message ?? 'nothing'}`;
}

/** Returns a line for each trial of a cell that has broken a rule. */
export function failuresOf(outcomes) {
    return outcomes.flatMap((outcome, i) => {
        if (outcome.faults.length === 0) {
            return [];
        }
        return [`${TRIALS[i].name}: ${failureOf(outcome, figuresOf(outcome))}`];
    });
}

/** @param {import('./loads.mjs').Outcome} outcome */
export const failureOfLoad = (outcome) => failureOf(outcome, `${figuresOf(outcome)}, ${answersOf(outcome)}`);

function verdictOf(outcome) {
    if (!outcome) {
        return 'FAIL did not run';
    }
    return `${outcome.faults.length > 0 ? 'FAIL' : 'ok  '} ${figuresOf(outcome)}`;
}

function markdownOf(head, rows) {
    const widths = head.map((_, i) => Math.max(...[head, ...rows].map((row) => row[i].length)));
    const lineOf = (row) => `| ${row.map((text, i) => text.padEnd(widths[i])).join(' | ')} |`;
    const passed = rows.filter((row) => !row.some((text) => text.startsWith('FAIL'))).length;
    return [...[head, widths.map((width) => '-'.repeat(width)), ...rows].map(lineOf), '', `${passed} of ${rows.length} ${head[0]}s pass.`].join('\n');
}

/**
 * Returns a Markdown table. Each trial shows the calls that the provider billed, the charge for their bill, and any refusals.
 * @param {Map<string, import('./check.mjs').Outcome[]>} results By the name of the cell.
 */
export function tableOf(results) {
    const rows = [...results].map(([name, outcomes]) => [name, ...TRIALS.map((_, i) => verdictOf(outcomes[i]))]);
    return markdownOf(['cell', ...TRIALS.map((trial) => trial.name)], rows);
}

/** @param {Map<string, import('./loads.mjs').Outcome | undefined>} results By the name of the load. */
export function tableOfLoads(results) {
    const rows = [...results].map(([name, outcome]) => [name, verdictOf(outcome), outcome ? answersOf(outcome) : '']);
    return markdownOf(['load', 'money', 'answers'], rows);
}
