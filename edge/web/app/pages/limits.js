// SPDX-License-Identifier: Apache-2.0
// Limits on calls and tokens a minute, and on calls at once.
import { list, post } from '../api.js';
import { count, whose } from '../format.js';
import { scopesInUse } from '../selling.js';
import { h } from '../ui/dom.js';
import { ask, askWhy, checkField, numberField, onlyIf, sideBySide } from '../ui/form.js';
import { countedModelsField, onlyText, withModels } from '../ui/model-list.js';
import { doneWithNotice, nameWarning } from '../ui/names.js';
import { addButton, banner, bar, card, empty, heading, muted, named, rowActions, table } from '../ui/parts.js';
import { subjectFields, subjectOf, withSubject } from '../ui/subject.js';

const KINDS = [
    { name: 'rpm', counter: 'calls', title: 'Calls per minute' },
    { name: 'tpm', counter: 'tokens', title: 'Tokens per minute' },
    { name: 'parallel', counter: 'running', title: 'Concurrent calls' },
];

const emptyAsZero = (changes) => Object.fromEntries(Object.entries(changes).map(([name, value]) => [name, value === '' ? 0 : value]));

const create = ({ skip_cache_reads: skips, ...values }) =>
    post('limit/put', { ...withModels(withSubject(values)), skip_cache_reads: skips && values.tpm > 0 });

/** A subject has one limit for each list of models. */
const idOf = (limit) => ({ ...subjectOf(limit), models: limit.models?.length > 0 ? limit.models : undefined });
const nameOf = (limit) => [whose(limit), limit.models?.join(', ')].filter(Boolean).join(': ');

const put = async (limit, scopes) => ask({
    title: limit ? 'Edit rate limit' : 'New rate limit',
    about: limit && nameOf(limit),
    fields: [
        !limit && await subjectFields(scopes),
        !limit && onlyIf(({ scope }) => scope !== 'model', countedModelsField()),
        onlyIf(({ scope = limit?.scope }) => scope === 'provider', h('p.muted', 'A call that this limit refuses goes to the model’s next provider, if it has one.')),
        sideBySide(KINDS.map(({ name, title }) => numberField(name, title, { value: limit?.[name] || null, placeholder: 'No limit' }))),
        checkField('skip_cache_reads', 'Do not count tokens that are read from the provider’s cache', limit ? limit.skip_cache_reads : true),
        checkField('strict', 'Strict: count each call with the most tokens that it can use', limit?.strict),
    ],
    submit: 'Save',
    send: (values, changes) => limit ? post('limit/put', { ...idOf(limit), ...emptyAsZero(changes) }) : create(values),
    done: doneWithNotice('Rate limit saved.'),
});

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
    return [bar(used / most, used >= most ? 'bad' : ''), h('div.note', `${count(used)} of ${count(most)}`)];
}

export async function limitsPage({ org, mayChange }) {
    const ceilings = KINDS.filter(({ name }) => org[`max_${name}`])
        .map(({ name, title }) => `${count(org[`max_${name}`])} ${title.toLowerCase()}`);
    const limits = await list('limit');
    const add = async () => put(null, await scopesInUse(org, ['org', 'team', 'member', 'key', 'model', 'provider', 'customer'], limits));
    return [
        heading('Rate limits', 'Limit how fast calls can be made. A call over a limit costs nothing, and the response says when to retry.',
            mayChange && addButton('New limit', add)),
        ceilings.length > 0 && banner('', `The operator allows this organisation at most ${ceilings.join(', ')}.`),
        card({}, table([
            ['Applies to', (limit) => [named(whose(limit), kindOf(limit)), nameWarning(limit)]],
            ...KINDS.map((kind) => [kind.title, (limit) => gauge(limit, kind)]),
            ['Actions', (limit) => mayChange && rowActions(nameOf(limit), { Edit: () => put(limit), Delete: () => remove(limit) }), 'buttons'],
        ], limits, {
            ifEmpty: empty('No rate limits', 'A limit keeps a runaway script from using up a month’s budget in minutes.'),
        })),
    ];
}
