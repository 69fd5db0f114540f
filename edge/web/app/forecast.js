// SPDX-License-Identifier: Apache-2.0
// Forecasts in words. The figures come from the ledger; nothing is computed here.
import { get } from './api.js';
import { clock, date, day, minute, money } from './format.js';
import { h } from './ui/dom.js';

/** @import { Row } from '../answers.ts' */
/** @typedef {Row<'budget/list'>} Budget */

/** @param {Budget} budget */
export const isAtRisk = ({ outlook }) => outlook === 'at_risk' || outlook === 'used_up';

/** "on Dec 30", or "today at 17:05". @param {string} time */
export const onDay = (time) => (date(time) === date(Date.now()) ? `today at ${clock(time)}` : `on ${day(time)}`);

/** The line below a budget's bar. @param {Budget} budget */
export function forecastNote({ outlook, forecast_nanos: nanos, runs_out: runsOut, forecast_from: from, window, mode, limit }) {
    if (outlook === 'too_early') {
        return h('div.note', from ? `First forecast: ${minute(from)}` : 'Too early for a forecast');
    }
    if (!nanos || (outlook === 'used_up' && mode !== 'alert_only' && limit !== null)) { // no more is spent
        return null;
    }
    return h('div.note', { class: outlook === 'on_track' ? undefined : 'warning' },
        'On pace for ', money(nanos), window === 'absolute' && ' in 30 days',
        runsOut && `, ${limit === null ? 'slower' : 'runs out'} ${onDay(runsOut)}`);
}

/**
 * The counters that are at risk under budgets for each name. Only the first page of the list has them.
 * @param {Budget[]} budgets all of the organisation
 * @returns {Promise<Budget[]>}
 */
export async function namesAtRisk(budgets) {
    if (!budgets.some(({ selector, window }) => selector === '*' && window !== 'absolute')) {
        return [];
    }
    const page = await get('budget/list', { at_risk: 'yes' });
    return page.budgets.filter(({ selector }) => selector === '*').map((row) => (row.name === '*' ? { ...row, name: row.email ?? '(erased)' } : row));
}
