// SPDX-License-Identifier: Apache-2.0
// What a budget's form shows below the limit: the spending so far in the window, and a warning if the limit is lower.
import { get, getAll } from '../api.js';
import { THIS, money, percent, plural, sum } from '../format.js';
import { addressOf } from '../people.js';
import { nanosOf } from '../raise-amount.js';
import { h } from '../ui/dom.js';
import { follower } from '../ui/form.js';
import { allows } from '../ui/model-list.js';
import { bar } from '../ui/parts.js';
import { instantOf, localOf } from '../zone.js';

/** @import { Row } from '../../answers.ts' */
/**
 * @typedef {Row<'budget/list'>} Budget
 * @typedef {Exclude<keyof Row<'usage'>, `${string}_${string}`>} Dimension
 * @typedef {{ scope: string, subject?: string | number, team?: string, window: keyof typeof THIS, models?: string[], default?: boolean }} Calls
 *     which calls a budget counts, as `budget/put` takes it
 * @typedef {Calls & { limit?: string, mode?: string, counts?: boolean }} Wanted
 *     `counts` tells whether the budget counts the spending so far. It is undefined if that depends on other budgets.
 * @typedef {{ name?: string, nanos: number }} Spender only those under a budget for each member or name have a name
 */

const TOP = 500; // rows of usage, those that spent most
const TYPING_MS = 250; // A name is looked up once the person stops typing.
const HOUR_MS = 3600e3;
const DAY_MS = 24 * HOUR_MS;

/** The current window, as `usage` takes it. Hours are those of UTC, and weeks begin on Monday. @param {keyof typeof THIS} window */
async function rangeOf(window) {
    if (window === 'monthly') {
        return { month: 'this' };
    }
    if (window === 'absolute') {
        return { since: (await get('org/show')).created };
    }
    const now = Date.now();
    const today = localOf(now) - localOf(now) % DAY_MS;
    const monday = today - (new Date(today).getUTCDay() + 6) % 7 * DAY_MS;
    const since = { hourly: now - now % HOUR_MS, daily: instantOf(today), weekly: instantOf(monday) }[window];
    return { since: new Date(since).toISOString() };
}

/** A budget also counts a model with a date or a routing suffix. @param {string[]} patterns @param {string | null} model */
function isAmong(patterns, model) {
    const plain = (model ?? '').replace(/(?<=.)@[^@]*$/, '');
    return [model ?? '', plain, plain.replace(/-(\d{8}|\d{4}-\d\d-\d\d)$/, '')].some((name) => allows(patterns, name));
}

/** Whether the row's member or name has a budget that would replace the new default. @param {Row<'usage'>} row @param {Calls} calls @param {Budget[]} budgets */
function hasOwnBudget(row, { scope, models = [], default: isDefault }, budgets) {
    const isOwn = (/** @type {Budget} */ budget) => (scope === 'member' ? budget.subject === row.member : budget.name === row[/** @type {Dimension} */ (scope)]);
    return (isDefault || scope === 'member') && budgets.some((budget) =>
        budget.scope === scope && isOwn(budget) && budget.mode !== 'alert_only' && String(budget.models) === String(models));
}

/** Reads the usage store. The highest spender comes first. @param {Calls} calls @param {Budget[]} budgets all @returns {Promise<Spender[]>} */
export async function spendersOf(calls, budgets) {
    const { scope, subject, team, window, models = [] } = calls;
    const isForEach = subject === '*';
    const ofScope = scope === 'model' && !isForEach ? [String(subject)] : [];
    const by = new Set([isForEach && scope, models.length + ofScope.length > 0 && 'model'].filter(Boolean));
    const filter = isForEach || scope === 'org' || scope === 'model' ? { team } : { [scope]: subject };
    const all = await getAll('usage', { ...await rangeOf(window), ...filter, ...(by.size > 0 && { by: [...by].join(), top: TOP }), partial: true });
    const rows = all.filter((row) => !row.other && isAmong(models, row.model) && isAmong(ofScope, row.model));
    if (!isForEach) {
        return [{ nanos: sum(rows, (/** @type {Row<'usage'>} */ row) => row.spent_nanos) }];
    }
    /** @type {Map<string, number>} */
    const sums = new Map();
    for (const row of rows.filter((one) => one[/** @type {Dimension} */ (scope)] && !hasOwnBudget(one, calls, budgets))) {
        const name = scope === 'member' ? addressOf(row) : String(row[/** @type {Dimension} */ (scope)]);
        sums.set(name, (sums.get(name) ?? 0) + row.spent_nanos);
    }
    return [...sums].map(([name, nanos]) => ({ name, nanos })).sort((a, b) => b.nanos - a.nanos);
}

/** NaN if no amount is typed yet. @param {string} [text] */
function typedNanos(text = '') {
    try {
        return Number(nanosOf(text));
    } catch {
        return NaN;
    }
}

/** @param {Wanted} wanted @param {Spender[]} over */
function warningText({ scope, mode, counts }, over) {
    const fact = over.length > 1 ? `${plural(over.length, scope === 'env' ? 'environment' : scope)} have already spent this limit.` : 'This limit is already spent.';
    if (counts === false) {
        return `${fact} The budget starts from zero, and counts only new calls.`;
    }
    const effect = mode === 'alert_only' ? 'the budget is used up' : `${over[0].name ? 'their ' : ''}calls are refused`;
    return `${fact} ${counts ? 'If you save it' : 'If the spending carries over'}, ${effect} at once.`;
}

/** @param {Wanted} wanted @param {Spender[]} [spenders] undefined while they are looked up */
function spentMeter(wanted, spenders) {
    const { name, nanos } = spenders?.[0] ?? { nanos: 0 };
    const limit = typedNanos(wanted.limit);
    const over = (spenders ?? []).filter((spender) => spender.nanos > 0 && spender.nanos >= limit);
    const hasShare = limit > 0 && nanos > 0;
    return [
        h('div', bar(hasShare ? nanos / limit : 0, over.length > 0 ? 'bad' : 'good'), h('div.spread.note',
            h('span', 'Already spent ', THIS[wanted.window], ': ', spenders ? h('strong', money(nanos)) : '…', name && ` by ${name}, who spent most`),
            h('span', hasShare && percent(nanos / limit)))),
        over.length > 0 && h('p.consequence.warn', { role: 'alert' }, warningText(wanted, over)),
    ];
}

/**
 * Put `field` into the form, and call `check` before it is sent. The form works even if the usage store does not answer.
 * @param {(values: any) => Wanted} wantedOf gets the form's values
 * @param {(calls: Calls) => Promise<Spender[]> | null} lookUp null: the form does not say yet which calls it means
 */
export function spentSoFar(wantedOf, lookUp) {
    const field = follower(onValues);
    let asked = '';
    let timer = 0;
    /** @type {Wanted} */
    let wanted;
    /** @type {Promise<void> | undefined} */
    let loading;
    /** @type {Spender[] | null | undefined} null: not known; undefined: not known yet */
    let spenders;

    const draw = () => field.replaceChildren(...h('div', spenders !== null && spentMeter(wanted, spenders)).childNodes);
    const warning = () => field.querySelector('.warn')?.textContent;

    async function load() {
        const mine = asked;
        const answer = await lookUp(wanted)?.catch(() => null);
        if (mine === asked) {
            spenders = answer ?? null;
            draw();
        }
    }

    /** @param {object} values */
    function onValues(values) {
        wanted = wantedOf(values);
        const question = JSON.stringify([wanted.scope, wanted.subject, wanted.team, wanted.window, wanted.models, wanted.default]);
        if (question !== asked) {
            clearTimeout(timer);
            timer = window.setTimeout(() => { loading ??= load(); }, asked ? TYPING_MS : 0);
            asked = question;
            loading = spenders = undefined;
        }
        draw();
    }

    /** Stops the form once if it was sent before the warning could show. */
    async function check() {
        const seen = warning();
        await (loading ??= load());
        if (wanted.counts && warning() && !seen) {
            throw new Error('Nothing is saved yet. Read the warning below the limit, and save again if you want that limit.');
        }
    }
    return { field, check };
}
