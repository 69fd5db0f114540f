// SPDX-License-Identifier: Apache-2.0
// Describes the outcomes of check.mjs, for a failed test and for the table of results.
import { TRIALS } from './check.mjs';

const dollars = (nanos) => `$${(nanos / 1e9).toFixed(4)}`;

/** @param {import('./check.mjs').Outcome} outcome */
function figuresOf({ calls, charge, bill, refusals }) {
    return [`${calls.length} calls`, `${dollars(charge)} for ${dollars(bill)}`, ...refusals].join(', ');
}

/** Returns a line for each trial of a cell that has broken a rule. */
export function failuresOf(outcomes) {
    return outcomes.flatMap((outcome, i) => {
        if (outcome.faults.length === 0) {
            return [];
        }
        const thrown = outcome.error?.message ?? 'nothing';
        return [`${TRIALS[i].name}: ${outcome.faults.join(', and ')} (${figuresOf(outcome)}). The program threw: ${thrown}`];
    });
}

function verdictOf(outcome) {
    if (!outcome) {
        return 'FAIL did not run';
    }
    return `${outcome.faults.length > 0 ? 'FAIL' : 'ok  '} ${figuresOf(outcome)}`;
}

/**
 * Returns a Markdown table. Each trial shows the calls that the provider billed, the charge for their bill, and any refusals.
 * @param {Map<string, import('./check.mjs').Outcome[]>} results By the name of the cell.
 */
export function tableOf(results) {
    const head = ['cell', ...TRIALS.map((trial) => trial.name)];
    const rows = [...results].map(([name, outcomes]) => [name, ...TRIALS.map((_, i) => verdictOf(outcomes[i]))]);
    const widths = head.map((_, i) => Math.max(...[head, ...rows].map((row) => row[i].length)));
    const lineOf = (row) => `| ${row.map((text, i) => text.padEnd(widths[i])).join(' | ')} |`;
    const passed = rows.filter((row) => !row.some((text) => text.startsWith('FAIL'))).length;
    return [...[head, widths.map((width) => '-'.repeat(width)), ...rows].map(lineOf), '', `${passed} of ${rows.length} cells pass.`].join('\n');
}
