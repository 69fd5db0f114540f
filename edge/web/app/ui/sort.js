// SPDX-License-Identifier: Apache-2.0
// Sorts the rows of a table. The address names the column: sort=Spent, or sort=-Spent for descending order.
import { linkHere, route } from '../route.js';
import { h } from './dom.js';

/**
 * A column is its title, its cell, its style, and the value by which it sorts, if it does.
 * @template Row
 * @typedef {[string, (row: Row) => unknown, string?, ((row: Row) => string | number)?]} Column
 */

const { compare } = new Intl.Collator('en-US', { numeric: true });

/** 1 if the rows ascend by this column, -1 if they descend, and otherwise 0. @param {string} title */
const directionOf = (title) => ({ [title]: 1, [`-${title}`]: -1 })[route().query.sort] ?? 0;

/** Returns a function that sorts as the address says. Equal rows keep their order. @type {<Row>(columns: Column<Row>[]) => (rows: Row[]) => Row[]} */
export function sorter(columns) {
    const [title, , , valueOf] = columns.find((column) => column[3] && directionOf(column[0])) ?? [];
    const direction = directionOf(title ?? '');
    return (rows) => (valueOf ? rows.map((row) => ({ row, value: valueOf(row) }))
        .sort(({ value: a }, { value: b }) => direction * (typeof a === 'number' ? a - Number(b) : compare(a, String(b)))).map(({ row }) => row) : rows);
}

/**
 * A column's header. Its button sorts, then reverses the order, then restores the first one. Figures and times begin with the highest.
 * @type {<Row>(column: Column<Row>) => Element}
 */
export function header([title, , style, valueOf]) {
    const direction = valueOf ? directionOf(title) : 0;
    const orders = /number|when|meter/.test(style ?? '') ? [`-${title}`, title] : [title, `-${title}`];
    const onclick = () => location.replace(linkHere({ sort: orders[orders.indexOf(route().query.sort) + 1] }));
    return h('th', { scope: 'col', class: style, 'aria-sort': direction !== 0 && (direction > 0 ? 'ascending' : 'descending') },
        valueOf ? h('button.sort', { type: 'button', onclick }, title) : h('span', title));
}

/** Stands under a table that has only a part of a longer list. */
export const sortedPart = () => Boolean(route().query.sort) && h('span.muted', 'Only the rows on this page are sorted.');
