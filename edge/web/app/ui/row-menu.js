// SPDX-License-Identifier: Apache-2.0
// The buttons of a table's row. Those that can stop an application stand apart, in a menu.
// The open menu is a dialog outside the page, so it keeps its record when a refresh moves the rows.
import { h } from './dom.js';
import { icon } from './icons.js';

/** @typedef {[text: string, run: () => unknown]} Action */

const DESTRUCTIVE = ['Delete', 'Revoke', 'Remove'];
const IN_MENU = ['Block key', 'Rotate', ...DESTRUCTIVE];

/** Screen readers also get the row's name. @param {string} name @param {Action} action */
const actionButton = (name, [text, onclick]) =>
    h('button.plain', { type: 'button', onclick, class: DESTRUCTIVE.includes(text) && 'caution', 'aria-label': `${text} ${name}` }, text);

/** Opens the menu below its button, or above it if the window ends there. @param {Element} opener @param {string} name @param {Action[]} actions */
function openMenu(opener, name, actions) {
    // With data-needs, the menu closes like a form when the person loses a right.
    const menu = h('dialog.row-menu', { 'aria-label': `Actions for ${name}`, 'data-needs': '' }, actions.map((action) => actionButton(name, action)));
    menu.addEventListener('click', () => menu.close(), { capture: true });
    menu.addEventListener('close', () => menu.remove());
    document.body.append(menu);
    menu.showModal();
    const { top, bottom, right } = opener.getBoundingClientRect();
    const fitsBelow = bottom + menu.offsetHeight <= innerHeight;
    menu.style.position = 'absolute';
    menu.style.top = `${scrollY + (fitsBelow ? bottom : top - menu.offsetHeight)}px`;
    menu.style.left = `${scrollX + Math.max(0, right - menu.offsetWidth)}px`;
}

/**
 * A row with only one action has no menu.
 * @param {string} name of the row
 * @param {Record<string, unknown>} offered such as { Edit: function, Delete: false }
 */
export function rowActions(name, offered) {
    const actions = /** @type {Action[]} */ (Object.entries(offered).filter(([, run]) => run));
    const folded = actions.filter(([text]) => actions.length > 1 && IN_MENU.includes(text));
    const onclick = (/** @type {{ currentTarget: Element }} */ { currentTarget }) => openMenu(currentTarget, name, folded);
    return h('div.row-actions',
        actions.filter((action) => !folded.includes(action)).map((action) => actionButton(name, action)),
        folded.length > 0 && h('button.plain.more', { type: 'button', onclick, 'aria-haspopup': 'dialog', 'aria-label': `More actions for ${name}` }, icon('more')));
}
