// SPDX-License-Identifier: Apache-2.0
// What members have left of their budgets. Each member's counters take a request, so the table
// begins with those who are refused or have spent most, and reads only the rows that it shows.
import { askEach, lastDay, lastDayText } from '../activity.js';
import { get, getAll } from '../api.js';
import { onDay, stateBadge } from '../budget-state.js';
import { count, money, sum } from '../format.js';
import { addressOf, memberLink } from '../people.js';
import { choose, route } from '../route.js';
import { h } from '../ui/dom.js';
import { button, card, empty, isFound, muted, named, rowActions, searchBox, table } from '../ui/parts.js';
import { sortedPart } from '../ui/sort.js';

/** @import { Activity, Counter } from '../activity.js' */
/** @typedef {false | ((counter: Counter) => void)} Raise */

const MEMBERS_AT_ONCE = 25;

/** @param {Counter} counter */
const budgetText = ({ label, selector, models }) =>
    [label || (selector !== '*' && 'Own budget'), models.length > 0 && `Only ${models.join(', ')}`].filter(Boolean).join(' · ');

/** @param {Counter} counter */
function forecast(counter) {
    const { outlook, forecast_nanos: nanos, runs_out: runsOut } = counter;
    if (outlook === 'used_up') {
        return stateBadge(counter);
    }
    return nanos ? [money(nanos), runsOut && h('div.note.warning', `Runs out ${onDay(runsOut)}`)] : muted(outlook === 'too_early' ? 'Too early' : 'None');
}

/** A row for each member and budget. @param {Counter[]} counters @param {Activity} activity @param {Raise} raise */
export function countersTable(counters, activity, raise) {
    /** @type {import('../ui/sort.js').Column<Counter>[]} */
    const columns = [
        ['Member', (row) => named(memberLink(row), budgetText(row)), 'who', addressOf],
        ['Spent', (row) => money(row.spent_nanos), 'number', (row) => row.spent_nanos],
        ['Left', (row) => (row.limit === null ? muted('No limit') : money(row.left_nanos)), 'number', (row) => (row.limit === null ? Infinity : row.left_nanos)],
        ['Forecast', forecast, 'when', (row) => (row.outlook === 'used_up' ? Infinity : row.forecast_nanos ?? 0)],
        ['Last call', (row) => lastDayText(activity, lastDay(activity, row.member)), 'when', (row) => lastDay(activity, row.member)],
        ['Actions', (row) => raise && rowActions(`for ${addressOf(row)} ${budgetText(row)}`.trim(), { Raise: () => raise(row) }), 'buttons'],
    ];
    return table(columns, counters, { ifEmpty: empty('No member found', 'The search covers addresses and names.') });
}

/** @param {Counter[]} refused @param {Activity} activity @param {Raise} raise */
export async function memberSpendingCard(refused, activity, raise) {
    const shown = Number(route().query.members) || MEMBERS_AT_ONCE;
    const spent = (/** @type {number} */ member) => sum(activity?.get(member) ?? [], (/** @type {{ spent_nanos: number }} */ day) => day.spent_nanos);
    const members = (await getAll('member/list')).filter(({ role, email, name }) => role && isFound(email, name))
        .map(({ member }) => member).sort((a, b) => spent(b) - spent(a));
    const first = refused.filter(({ member }) => members.includes(member));
    const others = (await askEach(members.slice(0, shown), (member) => get('budget/list', { member }))).flatMap(({ budgets }) => budgets)
        .filter((row) => !first.some(({ member, budget }) => member === row.member && budget === row.budget));
    return card({ title: 'Members', about: 'Those who are refused come first, then those who have spent most lately.', action: searchBox('Find a member') },
        countersTable([...first, .../** @type {Counter[]} */ (others)], activity, raise),
        members.length > shown && h('div.card-foot.wraps', muted(`${count(shown)} of ${count(members.length)} members`), sortedPart(),
            button('Show more', () => choose({ members: shown + MEMBERS_AT_ONCE }))));
}
