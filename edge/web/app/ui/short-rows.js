// SPDX-License-Identifier: Apache-2.0
// On a phone, a table's row has two lines, and a button opens the rest. The first line has the row's name and one cell.
// The second line has one wide cell or two narrow cells. This file chooses those cells; style.css places them.
import { h } from './dom.js';
import { icon } from './icons.js';

// In each list, the first selector that matches a cell wins.
const BESIDE_NAME = [':has(.badge:not(.good))', '.number:has(data)', ':has(.badge)', '.number', '.when'];
const WHOLE_LINE = ['.meter:has(data)', '.who', '.wide'];

/** The rows that the reader has opened. They stay open when a refresh moves them. @type {Set<string>} */
const opened = new Set();
addEventListener('hashchange', () => opened.clear());

/** @param {HTMLElement[]} cells @param {string[]} selectors */
const bestOf = (cells, selectors) => selectors.flatMap((selector) => cells.filter((cell) => cell.matches(selector))).at(0);

/** Gives the attribute data-place to the cells of the two lines. @param {HTMLElement[]} cells */
function place(cells) {
    const beside = bestOf(cells, BESIDE_NAME);
    beside?.setAttribute('data-place', 'beside');
    const rest = cells.filter((cell) => cell !== beside);
    const whole = bestOf(rest, WHOLE_LINE);
    if (whole || rest.length === 1) {
        (whole ?? rest[0]).setAttribute('data-place', 'below');
    } else {
        rest[0]?.setAttribute('data-place', 'left');
        rest[1]?.setAttribute('data-place', 'right');
    }
}

/** @param {string} id of the row */
function opener(id) {
    /** @param {{ currentTarget: Element }} event */
    function onclick({ currentTarget }) {
        if (!opened.delete(id)) {
            opened.add(id);
        }
        currentTarget.setAttribute('aria-expanded', String(opened.has(id)));
    }
    return h('button.row-opener', { type: 'button', onclick, 'aria-label': 'Whole row', 'aria-expanded': String(opened.has(id)) }, icon('down'));
}

/** Prepares the rows, and returns the table. A row that hides no cell gets no button. @param {HTMLTableElement} table */
export function withShortRows(table) {
    const namesakes = new Map(); // For each name, the number of rows that have had it so far.
    for (const row of table.tBodies[0].rows) {
        const name = row.cells[0].textContent;
        namesakes.set(name, (namesakes.get(name) ?? 0) + 1);
        const cells = [...row.querySelectorAll('td')].filter((cell) => cell.textContent || cell.querySelector('button'));
        place(cells);
        if (cells.some((cell) => !cell.dataset.place)) {
            row.cells[0].append(opener(JSON.stringify([table.tHead?.textContent, name, namesakes.get(name)])));
        }
    }
    return table;
}
