// SPDX-License-Identifier: Apache-2.0
// Names that people type: the ones that calls have had, what the admin API says of a name, and
// names that are taken.
import { get, getAll, list } from '../api.js';
import { catalogue, usual } from '../catalogue.js';
import { sentence } from '../format.js';
import { choose } from '../route.js';
import { SCOPES, WITH_NAMES } from '../scopes.js';
import { withoutUnused } from '../selling.js';
import { h } from './dom.js';
import { ask, noticesOf, onlyIf, report, textField } from './form.js';
import { banner, button, options } from './parts.js';

/** @import { Answer, View } from '../../answers.ts' */
/**
 * @typedef {Answer<'usage'>['names'][number]} Name
 * @typedef {keyof typeof FILTERS} Scope
 * @typedef {import('./form.js').Noticed & { notice?: string, names?: Name[] }} Advised an answer, or a row of a list
 */

const OFFERED_MAX = 500; // those that spent most
const OFFERED_SINCE = '60d';
const FILTERS = Object.fromEntries(WITH_NAMES.map((scope) => [scope, SCOPES[scope]]));
let lastId = 0;

// ---- names that calls have had ----

/** @param {string} id @param {string[]} names */
export const datalist = (id, names) => h('datalist', { id }, names.map((value) => h('option', { value })));

/**
 * A text field that offers the names of a scope. The form does not wait for them, and works without.
 * @param {string} name @param {string} label @param {Scope} scope @param {object} [more] as for textField
 * @returns {{ field: Element, load: () => void }} load asks for the names, once
 */
function offering(name, label, scope, more) {
    const offers = datalist(`names-${++lastId}`, []);
    const field = textField(name, label, { ...more, list: offers.id });
    let asked = false;
    const load = async () => {
        if (!asked) {
            asked = true;
            const rows = await getAll('usage', { by: scope, top: OFFERED_MAX, since: OFFERED_SINCE, partial: true }).catch(() => []);
            offers.append(...rows.map((row) => row[/** @type {'customer'} */ (scope)]).filter((value) => value && value !== '(too many names)')
                .map((value) => h('option', { value })));
        }
    };
    field.append(offers);
    return { field, load };
}

/** @param {string} name @param {string} label @param {Scope} scope @param {object} [more] */
export function nameField(name, label, scope, more) {
    const { field, load } = offering(name, label, scope, more);
    load();
    return field;
}

/**
 * One field for each of these scopes. The form's field `scope` chooses which one is shown.
 * @param {string} name @param {string} label @param {Scope[]} scopes @param {object} [more]
 */
export const nameFields = (name, label, scopes, more) => scopes.map((scope) => {
    const { field, load } = offering(name, label, scope, more);
    return onlyIf((/** @type {{ scope: string }} */ values) => {
        if (values.scope === scope) {
            load();
        }
        return values.scope === scope;
    }, field);
});

/** A field for a model that may not have been called yet. It offers the priced ones. @param {string} name @param {string} label @param {object} [more] */
export function pricedModelField(name, label, more) {
    const offers = datalist(`names-${++lastId}`, []);
    const field = textField(name, label, { ...more, list: offers.id });
    field.append(offers);
    field.addEventListener('focusin', async () => {
        const { prices } = await catalogue().catch(() => ({ prices: [] }));
        offers.append(...prices.filter((row) => usual(row, 'output')).map(({ model }) => h('option', { value: model })));
    }, { once: true });
    return field;
}

/** A field for a member's address. It offers those that contain what is typed. @param {string} name @param {string} label */
export function memberField(name, label) {
    const offers = datalist(`names-${++lastId}`, []);
    const oninput = async (/** @type {{ target: HTMLInputElement }} */ { target }) => {
        const search = target.value;
        const { members } = await get('member/list', { search: search.trim() }).catch(() => ({ members: [] }));
        if (search === target.value) {
            offers.replaceChildren(...members.filter(({ role }) => role !== 'none').map(({ email }) => h('option', { value: email })));
        }
    };
    const field = textField(name, label, { required: true, placeholder: 'Email address', list: offers.id, oninput });
    field.append(offers);
    return field;
}

// ---- notices ----

/** @param {Advised} [of] */
export const sentences = (of) => noticesOf(of).map(({ text }) => sentence(text));

/** Whether a name differs from a used one only in case or accents. @param {Advised} [of] */
export const isNearMiss = (of) => Boolean(of?.names?.some(({ similar }) => similar.length > 0));

/** For a row of a list: what is wrong with its name. @param {Advised} [row] */
export const nameWarning = (row) => Boolean(row?.names) && h('div.note.warning', sentences(row).join(' '));

/** Shows a message, and the notice of the answer. @param {string} message */
export const doneWithNotice = (message) => (/** @type {Advised} */ answer) => report(message, answer);

// ---- filters ----

/** @param {{ target: HTMLSelectElement }} event */
function addFilter({ target }) {
    const scope = /** @type {Scope} */ (target.value);
    target.value = '';
    ask({
        title: `Only calls of one ${FILTERS[scope].toLowerCase()}`,
        about: 'Case and accents must match.',
        fields: nameField('name', FILTERS[scope], scope, { required: true }),
        submit: 'Filter',
        send: (/** @type {{ name: string }} */ { name }) => name,
        done: (/** @type {string} */ name) => choose({ [scope]: name }),
    });
}

/** Offers the spelling that is in use. @param {Advised} answer @param {(name: Name) => string} parameter of the address */
export const filterBanner = (answer, parameter) => Boolean(answer.notice) && banner(isNearMiss(answer) ? 'warn' : '',
    sentences(answer).join(' '),
    answer.names?.flatMap((name) => name.similar.map((other) => button(`Show “${other}”`, () => choose({ [parameter(name)]: other })))));

/**
 * Adds to a page of reports a choice of filters, and notices about the filters in force.
 * @param {(view: View) => Promise<any[]>} page its first element is its heading
 */
export const withNameFilters = (page) => async (/** @type {View} */ view) => {
    const filters = Object.entries(view.query).filter(([scope]) => Object.hasOwn(FILTERS, scope));
    const [[heading, ...rest], answer] = await Promise.all([page(view),
        filters.length > 0 ? get('usage', { ...Object.fromEntries(filters), since: OFFERED_SINCE, partial: true }).catch(() => ({})) : {}]);
    heading.querySelector('.actions').prepend(h('div.picker',
        h('select', { 'aria-label': 'Filter', onchange: addFilter }, options([['', 'Filter by…'], ...await withoutUnused(view.org, FILTERS)], ''))));
    return [heading, filterBanner(answer, ({ scope }) => scope), ...rest];
};

// ---- names that are taken ----

/** The records that may have this name. @param {'budget' | 'channel' | 'key' | 'team' | 'token'} noun @param {string} name */
async function withName(noun, name) {
    if (noun !== 'key' && noun !== 'budget') {
        return list(noun);
    }
    return (await getAll(`${noun}/list`, { label: name })).filter((row) => !('deleted' in row && row.deleted));
}

/**
 * Asks before a second team, key ... gets a name. Put `field` into the form, and call `check` before it is sent.
 * @param {'budget' | 'channel' | 'key' | 'team' | 'token'} noun as in the admin API @param {string} [what] as people call it
 */
export function secondName(noun, what = noun) {
    const box = /** @type {HTMLInputElement} */ (h('input', { type: 'checkbox' }));
    const field = h('div', { hidden: true }, h('label.check', box, 'Allow a duplicate name'));
    /** @param {string} [name] none: it is not changed */
    async function check(name) {
        /** @type {{ label?: string, name?: string, revoked?: boolean }[]} */
        const rows = name && !box.checked ? await withName(noun, name) : [];
        const taken = rows.filter((row) => !row.revoked).map((row) => (row.label ?? row.name)?.trim()).find((other) => other?.toLowerCase() === name?.toLowerCase());
        if (taken) {
            field.removeAttribute('hidden');
            throw new Error(`Another ${what} is called “${taken}”. Choose another name, or confirm that you want a duplicate.`);
        }
    }
    return { field, check };
}
