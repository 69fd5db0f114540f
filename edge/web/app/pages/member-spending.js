// SPDX-License-Identifier: Apache-2.0
// What each member has left of each budget, for the page Budgets.
import { activityOf, asUnknown, lastDay, lastDayText } from '../activity.js';
import { getAll } from '../api.js';
import { bindingNote, isAtRisk, isRefusing, stateBadge } from '../budget-state.js';
import { money } from '../format.js';
import { addressOf, memberLink, raisableBy } from '../people.js';
import { route } from '../route.js';
import { badge, card, empty, muted, named, rowActions, searchBox, table } from '../ui/parts.js';

/** @import { Me, Org, Row } from '../../answers.ts' */
/** @typedef {Row<'budget/list'> & { member: number, email: string }} Counter */

const ROWS_AT_FIRST = 15;

/** @param {Counter} counter */
const budgetText = ({ label, selector, models }) =>
    [label || (selector !== '*' && 'Own budget'), models.length > 0 && `Only ${models.join(', ')}`].filter(Boolean).join(' · ');

/** @param {Counter} counter */
const urgency = (counter) => Number(isRefusing(counter)) + Number(isAtRisk(counter));

/** The counters of the members that the search box finds. */
async function foundCounters() {
    const search = route().query.find?.trim();
    const [counters, members] = await Promise.all([getAll('budget/members'), search ? getAll('member/list', { search }) : []]);
    const found = new Set(members.map(({ member }) => member));
    return /** @type {Counter[]} */ (counters).filter(({ member }) => !search || found.has(member));
}

/** @param {Org} org @param {Me} me @param {(counter: Counter) => void} raise */
export async function memberSpendingCard(org, me, raise) {
    const [counters, activity, isRaisable] = await Promise.all([foundCounters().catch(asUnknown), activityOf(org, 'member'), raisableBy(me)]);
    if (!counters) { // A cluster that is not upgraded does not have the list.
        return card({ title: 'Members' }, empty('This list is not available', 'Each member’s own page shows what is left.'));
    }
    /** @type {import('../ui/sort.js').Column<Counter>[]} */
    const columns = [
        ['Member', (row) => named(memberLink(row), budgetText(row)), 'who', addressOf],
        ['Spent', (row) => money(row.spent_nanos), 'number', (row) => row.spent_nanos],
        ['Left', (row) => [row.limit === null ? muted('No limit') : money(row.left_nanos), bindingNote(row)], 'number',
            (row) => (row.limit === null ? Infinity : row.left_nanos)],
        ['Forecast', (row) => (row.forecast_nanos ? money(row.forecast_nanos) : null), 'number', (row) => row.forecast_nanos ?? 0],
        ['Status', (row) => (row.binding_refuses && !isRefusing(row) ? badge('Refused', 'bad') : stateBadge(row)), 'wide'],
        ['Last call', (row) => lastDayText(activity, lastDay(activity, row.member)), 'when', (row) => lastDay(activity, row.member)],
        ['Actions', (row) => isRaisable(row) && rowActions(`for ${addressOf(row)} ${budgetText(row)}`.trim(), { Raise: () => raise(row) }), 'buttons'],
    ];
    const head = { title: 'Members', about: 'Those who are refused or at risk come first, then those who have spent most.', action: searchBox('Find a member') };
    return card(me.sees === 'own' ? { title: 'Your personal budgets' } : head,
        table(columns, counters.sort((a, b) => urgency(b) - urgency(a) || b.spent_nanos - a.spent_nanos),
            { atFirst: ROWS_AT_FIRST, ifEmpty: empty('No member found', 'The search covers addresses and names.') }));
}
