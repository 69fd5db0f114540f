// SPDX-License-Identifier: Apache-2.0
// A budget's state and forecast in words. The ledger decides both; nothing is computed here.
import { get } from './api.js';
import { clock, count, date, day, minute, money } from './format.js';
import { h } from './ui/dom.js';
import { badge } from './ui/parts.js';

/** @import { Row } from '../answers.ts' */
/** @typedef {Row<'budget/list'>} Budget */

/** The worst state comes first. @type {Record<string, { text: string, tone: string }>} */
const STATES = {
    refusing: { text: 'Refusing', tone: 'bad' },
    used_up: { text: 'Used up', tone: 'bad' },
    at_risk: { text: 'At risk', tone: 'warn' },
    low: { text: 'Running low', tone: 'warn' },
    unknown: { text: 'Not known yet', tone: '' },
    on_track: { text: 'On track', tone: 'good' },
    unused: { text: 'No call counted yet', tone: '' },
};

/** @param {Budget} budget */
const nameOf = ({ state, outlook }) => [state, outlook].find((name) => name && name in STATES) ?? 'unknown';

/** @param {Pick<Budget, 'state'>} budget */
export const isRefusing = ({ state }) => state === 'refusing';

/** @param {Budget} budget */
export const isAtRisk = (budget) => ['refusing', 'used_up', 'at_risk'].includes(nameOf(budget));

/** Sorts the worst state first, and then the earliest refusal or end. @param {Budget} a @param {Budget} b */
export function byUrgency(a, b) {
    const rank = (/** @type {Budget} */ budget) => Object.keys(STATES).indexOf(nameOf(budget));
    const time = (/** @type {Budget} */ budget) => Date.parse(budget.refusing_since ?? budget.runs_out ?? '') || 0;
    return rank(a) - rank(b) || time(a) - time(b);
}

/** @param {string} time */
const isToday = (time) => date(time) === date(Date.now());

/** "on Dec 30", or "today at 17:05". @param {string} time */
export const onDay = (time) => (isToday(time) ? `today at ${clock(time)}` : `on ${day(time)}`);

/** @param {Budget} budget */
export function stateOf(budget) {
    const since = budget.refusing_since;
    if (since) {
        return { ...STATES.refusing, text: `Refusing since ${isToday(since) ? clock(since) : minute(since)}` };
    }
    if (budget.key_revoked) {
        return { text: 'Key revoked', tone: '' };
    }
    return STATES[nameOf(budget)];
}

/** @param {Budget} budget */
export function stateBadge(budget) {
    const { text, tone } = stateOf(budget);
    return badge(text, tone);
}

/** Whether the budget lets no more be spent. @param {Budget} budget */
export const hasStopped = ({ outlook, mode, limit }) => outlook === 'used_up' && mode !== 'alert_only' && limit !== null;

/** The line below a budget's bar. @param {Budget} budget */
export function forecastNote(budget) {
    const { outlook, forecast_nanos: nanos, runs_out: runsOut, forecast_from: from, window, limit } = budget;
    if (hasStopped(budget)) {
        return h('div.note.caution', stateOf(budget).text);
    }
    if (outlook === 'too_early' && budget.state !== 'unused') {
        return h('div.note', from ? `First forecast: ${minute(from)}` : 'Too early for a forecast');
    }
    if (!nanos) {
        return null;
    }
    return h('div.note', { class: outlook === 'on_track' ? undefined : 'warning' },
        'On pace for ', money(nanos), window === 'absolute' && ' in 30 days',
        runsOut && `, ${limit === null ? 'slower' : 'runs out'} ${onDay(runsOut)}`);
}

/** The lines below a budget for each key, member or name. @param {Budget} budget */
export function subjectsNote(budget) {
    const { fullest_name: name, fullest_email: email, fullest_member: member, fullest_key: key, refusing_count: refused } = budget;
    const whom = name ?? email ?? (member || key ? `${budget.scope} ${member ?? key}` : 'new names');
    return [
        budget.fullest_limit && h('div.note', `Closest to the limit: ${whom}, `, money(budget.fullest_spent_nanos), ' of ', money(budget.fullest_limit_nanos)),
        refused && h('div.note.caution', `${budget.refusing_more ? 'At least ' : ''}${count(refused)} refused`),
    ];
}

/** The other budget that leaves a member less. @param {Pick<Budget, 'binding_scope'>} counter */
export const bindingName = ({ binding_scope: scope }) =>
    ({ team: 'The team’s budget', org: 'The organisation’s budget', key: 'Another budget of the key' })[scope ?? ''] ?? 'Another personal budget';

/** The line below a member's counter if another budget leaves less. @param {Row<'budget/members'>} counter */
export function bindingNote(counter) {
    if (!counter.binding) {
        return null;
    }
    const name = bindingName(counter);
    if (counter.binding_refuses) {
        return h('div.note.binding.caution', `${name} refuses calls`);
    }
    return h('div.note.binding', `${name} has only `, money(counter.binding_left_nanos), ' left');
}

/** What can be said if no budget is at risk. @param {Budget[]} budgets */
export function noRiskText(budgets) {
    if (budgets.some(({ state, outlook }) => state === 'unknown' || (state === 'low' && outlook !== 'on_track'))) {
        return { title: 'Budgets' }; // It is too early for a forecast.
    }
    return { title: 'No budget is at risk', about: 'None is on pace to run out.' };
}

/**
 * The counters that refuse or are at risk under budgets for each name. Only the first page of the list has them.
 * @param {Budget[]} budgets all of the organisation
 * @returns {Promise<Budget[]>}
 */
export async function namesAtRisk(budgets) {
    if (!budgets.some(({ selector }) => selector === '*')) {
        return [];
    }
    const page = await get('budget/list', { at_risk: 'yes' });
    return page.budgets.filter(({ selector }) => selector === '*').map((row) => {
        const name = row.shared ? '(new names)' : row.email ?? '(erased)';
        return row.name === '*' && !row.key ? { ...row, name } : row;
    });
}
