// SPDX-License-Identifier: Apache-2.0
// Measures the rows of a table in turn, and judges two rows by the ratios of their runs in the same round.
import { OTHERS_MAX, quiet } from './machine.mjs';
import { OLD, OLD_NAME } from './peers.mjs';
import { figure, summary } from './table.mjs';

/** A run is evidence for an offered rate only if it has reached this part of it. */
export const REACHED = 0.9;

/** The runs of a row that no target judges. */
export const FEW_RUNS = 3;
const ERRORS_MAX = 2; // After so many errors, a row is not run again.

/** An error costs only the figures of this run. */
async function nextRun(ctx, { measure }, earlier) {
    if (earlier.filter((run) => run.error).length >= ERRORS_MAX) {
        return earlier.at(-1);
    }
    await quiet();
    try {
        return await measure(earlier.length);
    } catch (error) {
        return ctx.fail(error);
    }
}

/**
 * Runs all cases once, then all again in the opposite order, and so on. Changes of the machine over time then
 * affect all of them alike. Returns a row for each case.
 * @param {{id?: string, name: string, runs?: number, measure: (round: number) => Promise<object>}[]} cases
 *   runs: the case takes part only in so many rounds
 */
export async function alternating(ctx, cases) {
    const rows = cases.map(({ id, name }) => ({ id, name, runs: [] }));
    const order = [...cases.keys()];
    for (let round = 0; round < ctx.runs; round++, order.reverse()) {
        for (const at of order) {
            if (round < (cases[at].runs ?? ctx.runs)) {
                rows[at].runs.push(await nextRun(ctx, cases[at], rows[at].runs));
            }
        }
    }
    return rows;
}

/** The figures of a row, round by round. Empty if there is no such row. */
export const series = (result, id, key) => result.rows.find((row) => row.id === id)?.runs.map((run) => run[key]) ?? [];

/**
 * The result with only these rows, and only the rounds in which each of them has the figure `key`. The machine's speed
 * drifts, so medians over different rounds cannot be compared. A row that never has the figure is left out.
 */
export function commonRounds(result, ids, key) {
    const has = (run) => Number.isFinite(run?.[key]);
    const rows = result.rows.filter((row) => ids.includes(row.id) && row.runs.some(has));
    const isCommon = (_, round) => rows.every((row) => has(row.runs[round]));
    return { ...result, rows: rows.map((row) => ({ ...row, runs: row.runs.filter(isCommon) })) };
}

export const ratios = (result, id, otherId, key) => series(result, otherId, key).map((other, i) => series(result, id, key)[i] / other);

/** As ratios, for cycles at the ledger. A round has no figure if a command failed, or if the row `id` did not reach its rate. */
export function soundRatios(result, id, otherId, key, rate = 0) {
    const sound = (row, i, least) => series(result, row, 'failed')[i] === 0 && series(result, row, 'per_second')[i] > least;
    return ratios(result, id, otherId, key).map((ratio, i) => (sound(id, i, REACHED * rate) && sound(otherId, i, 0) ? ratio : NaN));
}

/** The median of the values, and their range. */
export function spread(values, unit = '') {
    const found = summary(values);
    if (!found) {
        return 'nothing: calls failed, or missed their rate';
    }
    const { median, min, max, runs } = found;
    const show = (value) => figure(value, Math.abs(median) < 10 ? 2 : 1);
    return `${show(median)}${unit}${runs > 1 ? ` (${show(min)} to ${show(max)})` : ''}`
        + (runs < values.length ? `; ${values.length - runs} of ${values.length} rounds failed` : '');
}

/** Whether the median meets a bar, which is least or most. A round without a figure counts as the worst. */
function meets(values, { least = -Infinity, most = Infinity }) {
    const worst = most < Infinity ? Number.MAX_SAFE_INTEGER : Number.MIN_SAFE_INTEGER;
    const middle = summary(values.map((value) => (Number.isFinite(value) ? value : worst)))?.median;
    return middle >= least && middle <= most;
}

/** Adds a verdict on the median of the values. Without values, such as when that peer was not chosen, `met` is null. */
export function judge(result, goal, values, bar) {
    result.verdicts.push(values.length > 0 ? { goal, measured: spread(values, bar.unit), met: meets(values, bar) } : { goal, met: null });
}

/** As judge, for values that come from the p99 of these rows. Stalled rounds are left out, and half of all must remain. */
export function judgeTail(result, goal, values, { rows, ...bar }) {
    const calm = values.filter((_, round) => !rows.some((id) => series(result, id, 'stalled')[round]));
    const stalled = `${values.length - calm.length} of ${values.length} pairs were stalled`;
    if (values.length === 0) {
        judge(result, goal, [], bar);
    } else if (calm.length < values.length / 2) {
        result.verdicts.push({ goal, measured: `${spread(values)}, but ${stalled}`, met: null });
    } else {
        result.verdicts.push({ goal, measured: `${spread(calm)}; ${stalled}`, met: meets(calm, bar) });
    }
}

/** Judges the work for each CPU second of the row `id` against the same row of the earlier release. */
export function judgeWork(result, what, id, least, oldId = OLD) {
    judge(result, `${what} for each CPU second: at least ${least} times ${OLD_NAME}'s`, ratios(result, id, oldId, 'per_cpu_second'), { least });
}

/** Adds a note that compares the work for each CPU second of the row `id` with that of those other rows that were measured. */
export function noteShares(result, id, otherIds) {
    const shares = result.rows.filter((row) => otherIds.includes(row.id))
        .map((row) => `${spread(ratios(result, id, row.id, 'per_cpu_second'))} beside ${row.name}`);
    if (shares.length > 0) {
        result.notes.push(`${result.rows.find((row) => row.id === id).name}, as a ratio for each CPU second: ${shares.join('; ')}`);
    }
}

/** Adds notes about disturbed and stalled runs, and about failures. */
export function noteRuns(result) {
    const all = result.rows.flatMap((row) => row.runs);
    const disturbed = all.filter((one) => one.others > OTHERS_MAX).length;
    if (disturbed) {
        result.notes.push(`In ${disturbed} of ${all.length} runs, other processes took more than ${OTHERS_MAX} % of the CPU`);
    }
    const timed = all.filter((one) => one.stalls);
    if (timed.length > 0) {
        const longest = Math.max(...timed.map((one) => one.stalls.longest_ms));
        result.notes.push(`${timed.filter((one) => one.stalled).length} of ${timed.length} runs were stalled`
            + (longest > 0 ? `. The machine's longest stall took ${figure(longest)} ms` : ''));
    }
    for (const row of result.rows) {
        const errors = row.runs.filter((one) => one.error).length;
        if (errors) {
            result.notes.push(`${row.name}: ${errors} of ${row.runs.length} runs ended with an error, and have no figures`);
        }
        const total = (key) => row.runs.reduce((sum, one) => sum + (one[key] ?? 0), 0);
        if (total('failed')) {
            const kinds = row.runs.flatMap((one) => one.failures ?? []).map(([kind, n]) => `; ${kind}: ${figure(n)}`);
            result.notes.push(`${row.name}: ${figure(total('failed'))} commands or calls failed, and do not count${kinds.join('')}`);
        }
        if (total('repeated')) {
            result.notes.push(`${row.name}: ${figure(total('repeated'))} commands were sent again, and got their first answer`);
        }
    }
}
