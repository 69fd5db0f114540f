// SPDX-License-Identifier: Apache-2.0
// Limits on calls and tokens a minute, and on calls at once.
import { list } from '../api.js';
import { count, whose } from '../format.js';
import { WITH_LIMITS } from '../scopes.js';
import { scopesInUse } from '../selling.js';
import { h } from '../ui/dom.js';
import { ask, askWhy, checkField, follower, onlyIf, sideBySide, textField } from '../ui/form.js';
import { countedModelsField, onlyText, withModels } from '../ui/model-list.js';
import { doneWithNotice, nameWarning } from '../ui/names.js';
import { addButton, banner, bar, card, empty, heading, muted, named, rowActions, table } from '../ui/parts.js';
import { subjectFields, subjectOf, withSubject } from '../ui/subject.js';

const KINDS = [
    { name: 'rpm', counter: 'calls', title: 'Calls per minute' },
    { name: 'tpm', counter: 'tokens', title: 'Tokens per minute' },
    { name: 'parallel', counter: 'running', title: 'Concurrent calls' },
];

/** @import { Save } from '../ui/preview.js' */
/** @typedef {Record<string, any>} Values */

/** A subject has one limit for each list of models. */
const idOf = (limit) => ({ ...subjectOf(limit), models: limit.models?.length > 0 ? limit.models : undefined });
const nameOf = (limit) => [whose(limit), limit.models?.join(', ')].filter(Boolean).join(': ');

/** @param {Values} limit @param {string} name */
const inherits = (limit, name) => limit.inherit?.includes(name) ?? false;

/** Whether this limit, or the form's, has a default beside it. @param {Values} limit @param {Values[]} limits */
const hasDefault = ({ scope, name, subject }, limits) =>
    (name ?? subject ?? '*') !== '*' && limits.some((other) => other.scope === scope && other.name === '*');

/** Returns the rates among the form's values as numbers. @param {Values} values @returns {Values} */
const ratesOf = (values) => Object.fromEntries(KINDS.filter(({ name }) => values[name]).map(({ name }) => [name, Number(values[name])]));

/** A new limit inherits whatever the request omits. @param {Save} save @param {Values} values */
function create(save, { skip_cache_reads: skips, strict, ...values }) {
    const rates = ratesOf(values);
    return save('limit/put', { ...withModels(withSubject(values)), ...rates, strict: strict || undefined, ...(rates.tpm > 0 && { skip_cache_reads: skips }) });
}

/** @param {Save} save @param {Values} limit @param {Values} changes @param {boolean} mayInherit */
function change(save, limit, changes, mayInherit) {
    const emptied = KINDS.map(({ name }) => name).filter((name) => changes[name] === '');
    const cleared = Object.fromEntries(emptied.map((name) => [name, mayInherit ? undefined : 0]));
    return save('limit/put', { ...idOf(limit), ...changes, ...ratesOf(changes), ...cleared, ...(mayInherit && emptied.length > 0 && { inherit: emptied }) });
}

/** The placeholders say what an empty field means, which depends on the subject.
 * @param {HTMLElement} fields @param {(values: Values) => boolean} followsDefault */
function withPlaceholders(fields, followsDefault) {
    const element = follower((values) => {
        for (const input of fields.querySelectorAll('input')) {
            input.placeholder = followsDefault(values) ? 'The default' : 'No limit';
        }
    });
    element.append(fields);
    return element;
}

/** @param {{name: string, title: string}} kind @param {Values | null} limit @param {boolean} mayInherit */
function rateField({ name, title }, limit, mayInherit) {
    const attributes = { inputmode: 'numeric', pattern: '\\s*\\d+\\s*', title: 'A whole number.' };
    const isShown = limit && !inherits(limit, name) && (limit[name] > 0 || mayInherit);
    return textField(name, title, { ...attributes, value: isShown ? String(limit[name]) : null });
}

async function put(limit, limits, scopes) {
    const mayInherit = Boolean(limit) && (limit.inherit?.length > 0 || hasDefault(limit, limits));
    const followsDefault = (/** @type {Values} */ values) => (limit ? mayInherit : hasDefault(values, limits));
    ask({
        title: limit ? 'Edit rate limit' : 'New rate limit',
        about: limit && nameOf(limit),
        fields: [
            !limit && await subjectFields(scopes),
            !limit && onlyIf(({ scope }) => scope !== 'model', countedModelsField()),
            onlyIf(({ scope = limit?.scope }) => scope === 'provider', h('p.muted', 'A call that this limit refuses goes to the model’s next provider, if it has one.')),
            withPlaceholders(sideBySide(KINDS.map((kind) => rateField(kind, limit, mayInherit))), followsDefault),
            onlyIf(followsDefault, h('p.note', 'An empty field follows the default for the same models. Enter 0 for no limit.')),
            checkField('skip_cache_reads', 'Do not count tokens that are read from the provider’s cache', limit ? limit.skip_cache_reads : true),
            checkField('strict', 'Strict: count each call with the most tokens that it can use', limit?.strict),
        ],
        submit: 'Save',
        ifExists: limit ? undefined : 'This rate limit exists already.',
        send(values, changes, save) {
            if (!Object.values(ratesOf(values)).some((rate) => rate > 0 || followsDefault(values))) {
                throw new Error(limit ? 'Enter at least one limit, or delete this rate limit.' : 'Enter at least one limit.');
            }
            return limit ? change(save, limit, changes, mayInherit) : create(save, values);
        },
        done: doneWithNotice('Rate limit saved.'),
    });
}

const remove = (limit) => askWhy('limit/delete', idOf(limit), {
    title: 'Delete this rate limit?',
    about: nameOf(limit),
    submit: 'Delete limit',
    done: 'Rate limit deleted.',
});

const kindOf = (limit) => [onlyText(limit.models), limit.strict && 'Strict', limit.skip_cache_reads && 'Without cache reads'].filter(Boolean).join(' · ');

function gauge(limit, { name, counter }) {
    const [used, most] = [limit[counter], limit[name]];
    if (!most || limit.name === '*') {
        return muted(most ? `${count(most)} each` : 'No limit');
    }
    return [bar(used / most, used >= most ? 'bad' : ''), h('div.note', `${count(used)} of ${count(most)}${inherits(limit, name) ? ' (default)' : ''}`)];
}

export async function limitsPage({ org, mayChange }) {
    const ceilings = KINDS.filter(({ name }) => org[`max_${name}`])
        .map(({ name, title }) => `${count(org[`max_${name}`])} ${title.toLowerCase()}`);
    const limits = await list('limit');
    const add = async () => put(null, limits, await scopesInUse(org, WITH_LIMITS, limits));
    return [
        heading('Rate limits', 'Limit how fast calls can be made. A call over a limit costs nothing, and the response says when to retry.',
            mayChange && addButton('New limit', add)),
        ceilings.length > 0 && banner('', `The operator allows this organisation at most ${ceilings.join(', ')}.`),
        card({}, table([
            ['Applies to', (limit) => [named(whose(limit), kindOf(limit)), nameWarning(limit)]],
            ...KINDS.map((kind) => [kind.title, (limit) => gauge(limit, kind)]),
            ['Actions', (limit) => mayChange && rowActions(nameOf(limit), { Edit: () => put(limit, limits), Delete: () => remove(limit) }), 'buttons'],
        ], limits, {
            ifEmpty: empty('No rate limits', 'A limit keeps a runaway script from using up a month’s budget in minutes.'),
        })),
    ];
}
