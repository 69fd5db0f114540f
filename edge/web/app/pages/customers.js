// SPDX-License-Identifier: Apache-2.0
// The organisation's own customers: what each costs, and who is blocked.
import { get, list } from '../api.js';
import { isRefusing } from '../budget-state.js';
import { periodOf } from '../period.js';
import { COLUMNS, csvButton, gapBanner, nameLink, totalOf, usage } from '../report.js';
import { link } from '../route.js';
import { h } from '../ui/dom.js';
import { askWhy } from '../ui/form.js';
import { datalist, doneWithNotice, filterBanner, isNearMiss, nameWarning } from '../ui/names.js';
import { badge, button, card, empty, heading, isFound, named, rowActions, searchBox, table } from '../ui/parts.js';
import { sortedPart } from '../ui/sort.js';
import { addBudget, budgetOf, editBudget, fullest, meter } from './budgets.js';

const TOP = 200;
const COUNTERS_MAX = 12;
const BUDGETS_MAX = 4;

const block = (name) => askWhy('customer/block', { name }, {
    title: `Block “${name}”?`,
    about: 'Every call for this customer is refused until you unblock them.',
    submit: 'Block customer',
    done: doneWithNotice('Customer blocked.'),
});

const unblock = (name) => askWhy('customer/unblock', { name }, {
    title: `Unblock “${name}”?`,
    submit: 'Unblock customer',
    style: 'primary',
    done: 'Customer unblocked.',
});

const isNamed = (row) => !row.other && row.customer !== '';

/** The counters that bind customers under the budgets for each customer. Each takes a request, so only the first rows get them. */
async function countersOf(budgets, rows) {
    const counters = [];
    for (const { budget } of budgets.slice(0, BUDGETS_MAX)) {
        const counter = async ({ customer: name }) => ({ ...await get('budget/show', { budget: `#${budget}`, name }), name });
        counters.push(...await Promise.all(rows.filter(isNamed).slice(0, COUNTERS_MAX).map(counter)));
    }
    // A team's budget says nothing about a customer that has not called with that team's keys.
    return counters.filter((counter) => !counter.replaced_by && (!counter.team || counter.spent_nanos > 0 || isRefusing(counter)));
}

export async function customersPage({ org, query, can, mayChange }) {
    const period = periodOf(org);
    const [top, found, blocked, budgets, gaps] = await Promise.all([
        usage(period, { by: 'customer', top: TOP }),
        query.find ? get('usage', { ...period.range, by: 'customer', customer: query.find, partial: true }) : { usage: [] },
        list('customer'), list('budget'), gapBanner(period)]);
    const misspelt = budgets.filter((budget) => budget.scope === 'customer' && isNearMiss(budget));
    const all = [...top, ...found.usage, ...[...blocked, ...misspelt].map(({ name }) => ({ ...totalOf([]), customer: name }))];
    const rows = [...Map.groupBy(all, (row) => row.other || row.customer).values()].map(([first]) => first)
        .filter((row) => isFound(row.customer)).sort((a, b) => isNamed(b) - isNamed(a));
    const blockOf = (row) => blocked.find(({ name }) => name === row.customer);
    const isBlocked = (row) => Boolean(blockOf(row));
    const own = (row) => budgetOf(budgets, 'customer', row.customer);
    const ofEach = budgets.filter(({ scope, name }) => scope === 'customer' && name === '*');
    const forEach = ofEach.find(({ team }) => !team);
    const counters = period.isPast ? [] : await countersOf(ofEach, rows);
    const tightest = (row) => fullest([own(row), ...counters.filter(({ name }) => name === row.customer)].filter(Boolean))[0] ?? forEach;
    const search = searchBox('Find a customer');
    search.setAttribute('list', 'customers');
    return [
        heading('Customers', `What it costs to serve each of your customers${period.isPast ? `: ${period.span}` : ''}.`,
            search, datalist('customers', top.filter(isNamed).map((row) => row.customer)), period.picker,
            can('export') && csvButton('usage', period, { by: 'customer' }),
            mayChange && !forEach && button('Cap each customer', () => addBudget({ scope: 'customer', subject: '*', name: '*' }))),
        gaps,
        isNearMiss(found) && filterBanner(found, () => 'find'),
        card({}, table([
            ['Customer', (row) => [named([nameLink(row, 'customer'), ' ', isBlocked(row) && badge('Blocked', 'bad')]), nameWarning(blockOf(row))], '', (row) => row.customer],
            COLUMNS.spent, COLUMNS.calls, COLUMNS.tokens, COLUMNS.refused,
            ...period.isPast ? [] : [['Budget', (row) => isNamed(row) && meter(tightest(row)), 'meter']],
            ['Actions', (row) => mayChange && isNamed(row) && rowActions(row.customer, {
                Invoice: can('books') && (() => location.assign(link('invoice', { customer: row.customer }))),
                'Set budget': () => (own(row) ? editBudget(own(row)) : addBudget({ scope: 'customer', subject: row.customer, name: row.customer })),
                [isBlocked(row) ? 'Unblock' : 'Block']: () => (isBlocked(row) ? unblock : block)(row.customer),
            }), 'buttons'],
        ], rows.some(isNamed) ? (sort) => [...sort(rows.filter(isNamed)), ...rows.filter((row) => !isNamed(row))] : [], {
            ifEmpty: query.find
                ? empty('No customer matches', `To find a customer outside the top ${TOP}, enter the exact name.`)
                : empty('No customers in this period', ['Your application specifies the customer of a call in ', h('code', 'metadata.customer_id'), '.']),
        }), query.sort && rows.some((row) => row.other) && h('div.card-foot', sortedPart())),
    ];
}
