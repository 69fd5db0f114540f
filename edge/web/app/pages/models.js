// SPDX-License-Identifier: Apache-2.0
// The price catalogue. Whoever runs the installation can change it here, and others see the command.
import { NO_ORG, get, getAll } from '../api.js';
import { PIECES, UNITS, catalogue, dollarsOf, isUsual, usual } from '../catalogue.js';
import { count, isTool, money } from '../format.js';
import { link, linkHere } from '../route.js';
import { h } from '../ui/dom.js';
import { allows } from '../ui/model-list.js';
import { badge, button, card, empty, heading, isFound, muted, named, rowActions, searchBox, table } from '../ui/parts.js';
import { setPrice, undoPrices } from './price-dialogs.js';

/** @import { Me, Row, View } from '../../answers.ts' */
/** @import { Point, Price } from '../catalogue.js' */
/**
 * @typedef {Price & {use?: Row<'usage'>, barred?: string, served?: Row<'provider/models'>[]}} Model
 *     Without points, the catalogue lacks the model. `barred` says whose list does. `served` has the names that clients can call at this price.
 */

const USE_DAYS = 30;

/** @param {string} unit */
const priceColumn = (unit) => [UNITS[unit], (/** @type {Model} */ row) => {
    const point = usual(row, unit);
    return point ? dollarsOf(point) : muted('–');
}, 'number'];

/** A row such as MODEL@fast prices an option of a request, and is no model. */
const OPTION = /@(?!default$|latest$)[a-z+]+$/;

/** @param {Model} row */
const whereServed = (row) => (row.served ?? [])
    .map(({ model, providers }) => `${model === row.model ? 'At' : `As ${model} at`} ${providers.join(', ')}`);

/** @param {Model} row */
function nameCell(row) {
    const pieces = row.points.filter((point) => isUsual(point) && PIECES.includes(point.unit) && point.unit !== 'web_search');
    const name = h('a', { href: linkHere({ model: row.model }), onclick: () => scrollTo(0, 0) }, row.model);
    return named([name, ' ', row.points.length === 0 ? badge('Not in the catalogue', 'warn') : row.use && badge('In use', 'good'),
        row.barred && [' ', badge(row.barred)]],
        [...whereServed(row), pieces.map((point) => `${UNITS[point.unit]}: ${dollarsOf(point)}`).join(', ')].filter(Boolean).join(' · '));
}

/**
 * Callers choose the names of models, so a name must be safe to paste into a shell.
 * @param {Model} row
 */
function commandFor(row) {
    const name = /^\w[\w./:@+-]*$/.test(row.model) ? row.model : `'${row.model.replaceAll("'", "'\\''")}'`;
    const prices = ['input', 'output'].map((unit) => `--${unit} ${usual(row, unit)?.dollars_per_million ?? 'DOLLARS'}`).join(' ');
    return row.model.startsWith('-') ? `holdfastctl price set ${prices} -- ${name}` : `holdfastctl price set ${name} ${prices}`;
}

/** @param {Model} row @param {boolean} mayEdit */
function details(row, mayEdit) {
    const limits = [row.max_input && `${count(row.max_input)} tokens of input`, row.max_output && `${count(row.max_output)} tokens of output`];
    const about = row.points.length === 0
        ? 'Its calls are refused, unless a route gives it the price of another model, or the organisation allows unpriced models.'
        : limits.some(Boolean) && `At most ${limits.filter(Boolean).join(' and ')}.`;
    return card({ title: row.model, about, action: h('a', { href: linkHere({ model: undefined }) }, 'Close') },
        table([
            ['Unit', (/** @type {Point} */ point) => UNITS[point.unit] ?? point.unit],
            ['Service tier', (/** @type {Point} */ point) => point.class],
            ['Size of the input', (/** @type {Point} */ point) => (point.above ? `above ${count(point.above)} tokens` : 'any')],
            ['Price', dollarsOf, 'number'],
        ], row.points),
        h('div.card-foot', h('p', muted('The operator sets its price with '), h('code', commandFor(row))), mayEdit && button('Change its price', () => setPrice(row.model))));
}

/** The lists that bind the viewer's keys, each with the words for a model that it lacks. @param {Me} me */
async function listsOf({ model_lists: own }) {
    const settings = await get('settings/show').catch(() => null); // a cluster below feature level 5 has none
    return Object.entries({
        'Not allowed by the operator': settings?.operator_models ?? [],
        'Not allowed in the organisation': settings?.models ?? [],
        'Not allowed in your team': own.team ?? [],
        'Not allowed for you': own.member ?? [],
    });
}

/** @param {Me} me */
const takesEdits = (me) => me.sees_providers && get('provider/list', NO_ORG).then(({ editable }) => editable, () => false);

/** @param {View} view */
export async function modelsPage({ query, me }) {
    const [{ version, prices }, uses, lists, mayEdit, callable] = await Promise.all([
        catalogue(), getAll('usage', { by: 'model', since: `${USE_DAYS}d`, partial: true }), listsOf(me), takesEdits(me), get('provider/models', NO_ORG)]);
    /** @type {Map<string, Row<'provider/models'>[]>} */
    const served = new Map();
    for (const one of callable.models) {
        served.set(one.price_row, [...served.get(one.price_row) ?? [], one]);
    }
    const byName = new Map(prices.map((price) => [price.model, price]));
    const used = uses.filter((use) => use.model && !isTool(use.model)).sort((a, b) => b.spent_nanos - a.spent_nanos)
        .map((use) => ({ model: use.model, points: [], ...byName.get(use.model), use }));
    const usedNames = new Set(used.map((row) => row.model));
    /** @type {Model[]} */
    const rows = [...used, ...prices.filter((price) => !usedNames.has(price.model))]
        .map((row) => ({ ...row, served: served.get(row.model) }))
        .sort((a, b) => Number(usedNames.has(b.model) || Boolean(b.served)) - Number(usedNames.has(a.model) || Boolean(a.served)))
        .map((row) => ({ ...row, barred: lists.find(([, models]) => !allows(models, row.model.replace(/@[a-z+]+$/, '')) && !allows(models, row.model))?.[0] }))
        .sort((a, b) => Number(Boolean(a.barred)) - Number(Boolean(b.barred)));
    const chosen = rows.find((row) => row.model === query.model);
    return [
        heading('Models and prices', `Dollars per million tokens. The models that you have called in the last ${USE_DAYS} days come first, then those that have a provider.`,
            searchBox('Find a model'), mayEdit && button('Set price', () => setPrice(), 'primary')),
        chosen && details(chosen, mayEdit),
        card({
            title: version ? `Version ${version}` : 'No prices yet',
            about: version > 0 && `Models with a price: ${count(prices.length)}`,
            action: mayEdit && version > 1 && button('Undo', undoPrices),
        }, table([
            ['Model', nameCell, '', (/** @type {Model} */ row) => row.model],
            priceColumn('input'), priceColumn('cache_read'), priceColumn('output'),
            [`Spent in ${USE_DAYS} days`, (/** @type {Model} */ { model, use }) =>
                (use ? h('a', { href: link('usage', { model, period: `${USE_DAYS}d` }) }, money(use.spent_nanos)) : muted('–')), 'number',
            (/** @type {Model} */ { use }) => use?.spent_nanos ?? 0],
            ...mayEdit ? [['Actions', (/** @type {Model} */ { model }) => rowActions(model, { 'Set price': () => setPrice(model) }), 'buttons']] : [],
        ], rows.filter((row) => isFound(row.model) && (query.find || row.use || !OPTION.test(row.model))), {
            ifEmpty: empty('No model found', mayEdit ? '“Set price” adds one.'
                : ['The operator adds one with ', h('code', 'holdfastctl price set MODEL --input 0.15 --output 0.60'), '.']),
        })),
    ];
}
