// SPDX-License-Identifier: Apache-2.0
// Measures the rows of a table in turn, and judges two rows by the ratios of their runs in the same round.
import { OTHERS_MAX, quiet } from './machine.mjs';
import { figure, median, summary } from './table.mjs';

/** A run is evidence for an offered rate only if it has reached this part of it. */
export const REACHED = 0.9;

/**
 * Runs all cases once, then all again in the opposite order, and so on. Changes of the machine over time then
 * affect all of them alike. Returns a row for each case.
 * @param {{id?: string, name: string, measure: (round: number) => Promise<object>}[]} cases
 */
export async function alternating(ctx, cases) {
    const rows = cases.map(({ id, name }) => ({ id, name, runs: [] }));
    const order = [...cases.keys()];
    for (let round = 0; round < ctx.runs; round++, order.reverse()) {
        for (const at of order) {
            await quiet();
            rows[at].runs.push(await cases[at].measure(round));
        }
    }
    return rows;
}

/** The figures of a row, round by round. Empty if there is no such row. */
export const series = (result, id, key) => result.rows.find((row) => row.id === id)?.runs.map((run) => run[key]) ?? [];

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
export function meets(values, { least = -Infinity, most = Infinity }) {
    const worst = most < Infinity ? Number.MAX_SAFE_INTEGER : Number.MIN_SAFE_INTEGER;
    const middle = summary(values.map((value) => (Number.isFinite(value) ? value : worst)))?.median;
    return middle >= least && middle <= most;
}

/** Adds a verdict on the median of the values. Without values, such as when that peer was not chosen, `met` is null. */
export function judge(result, goal, values, bar) {
    result.verdicts.push(values.length > 0 ? { goal, measured: spread(values, bar.unit), met: meets(values, bar) } : { goal, met: null });
}

/** The median of a row's column, for a verdict. It is NaN unless every run has that figure, and did at least `perSecond`. */
export function measured(row, key, perSecond) {
    const counts = (run) => Number.isFinite(run[key]) && (perSecond === undefined || run.per_second >= perSecond);
    return row.runs.every(counts) ? median(row.runs.map((run) => run[key])) : NaN;
}

/** Adds a verdict on one figure. If it is NaN, the bar is not met. null: this run does not measure it. */
export function judgeFigure(result, goal, value, { unit = '', digits = 0, ...bar }) {
    if (value === null) {
        judge(result, goal, [], bar);
        return;
    }
    const text = Number.isFinite(value) ? figure(value, digits) + unit : 'nothing: a run failed, was too short, or missed its rate';
    result.verdicts.push({ goal, measured: text, met: meets([value], bar) });
}

/** The bar against those of these gateways that were measured. what: the unit that is counted. */
export function judgeGateways(result, id, what, gateways = ['portkey', 'litellm']) {
    for (const { id: peer, name } of result.rows.filter((row) => gateways.includes(row.id))) {
        judge(result, `${what} for each CPU second: at least 10 times those of ${name}`,
            ratios(result, id, peer, 'per_cpu_second'), { least: 10 });
    }
}

/** Adds notes about disturbed runs and about failures. */
export function noteRuns(result) {
    const all = result.rows.flatMap((row) => row.runs);
    const disturbed = all.filter((one) => one.others > OTHERS_MAX).length;
    if (disturbed) {
        result.notes.push(`In ${disturbed} of ${all.length} runs, other processes took more than ${OTHERS_MAX} % of the CPU`);
    }
    for (const row of result.rows) {
        const failed = row.runs.reduce((sum, one) => sum + (one.failed ?? 0), 0);
        if (failed) {
            result.notes.push(`${row.name}: ${figure(failed)} commands or calls failed, and do not count`);
        }
    }
}
