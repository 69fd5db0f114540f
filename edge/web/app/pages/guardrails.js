// SPDX-License-Identifier: Apache-2.0
// Guardrails, and whose calls they check.
import { get, getAll, list, post } from '../api.js';
import { whose } from '../format.js';
import { h } from '../ui/dom.js';
import { ask, checkField, choiceField, linesField, moreOptions, onlyIf, reasonField, sideBySide, someOfField, textField } from '../ui/form.js';
import { addButton, badge, card, empty, heading, named, rowActions, table } from '../ui/parts.js';
import { subjectFields, subjectOf } from '../ui/subject.js';
import { promptsCard } from './prompts.js';

const ACTIONS = { off: 'Do not check', flag: 'Only count', redact: 'Hide', block: 'Refuse the call' };
const BADGES = { flag: ['counted', ''], redact: ['hidden', 'good'], block: ['refused', 'warn'] };
const CHECKS = [
    { name: 'pii', title: 'Personal data', canHide: true },
    { name: 'secrets', title: 'Secrets and keys', canHide: true },
    { name: 'injection', title: 'Prompt injection' },
    { name: 'moderation', title: 'Unsafe content' },
    { name: 'attachments', title: 'Images, audio and files' },
    { name: 'patterns', title: 'The operator’s patterns', canHide: true },
    { name: 'words', title: 'Listed words', canHide: true },
];
const PII_KINDS = {
    email: 'E-mail addresses', phone: 'Phone numbers', card: 'Card numbers', ssn: 'Social security numbers', iban: 'Bank accounts (IBAN)',
    ip: 'IP addresses', url: 'Web addresses',
};
const PLACES = { user: 'The conversation', tool_result: 'Results of tools', output: 'Answers', system: 'System prompts', tools: 'Descriptions of tools' };
const RESTORE = { all: 'In answers and tool calls', text: 'In answers, but not in tool calls', none: 'Nowhere' };
const NEW = { pii_kinds: ['email', 'phone', 'card', 'ssn', 'iban', 'ip'], where: ['user', 'tool_result', 'output'] };

const fineFields = (guardrail) => moreOptions(
    someOfField('where', 'Where to look', PLACES, guardrail.where),
    onlyIf(({ pii }) => pii !== 'off',
        someOfField('pii_kinds', 'Kinds of personal data', PII_KINDS, guardrail.pii_kinds),
        checkField('bare_phones', 'Also find numbers that only look like phone numbers', guardrail.bare_phones)),
    onlyIf((values) => CHECKS.some(({ name }) => values[name] === 'redact'),
        choiceField('restore', 'Put hidden values back', RESTORE, { value: guardrail.restore })),
    onlyIf(({ moderation }) => moderation !== 'off', textField('moderator', 'Moderator', {
        value: guardrail.moderator, placeholder: 'The first one', hint: 'The operator sets moderators up, and knows their names.',
    })));

const checkChoice = (guardrail, { name, title, canHide }) => choiceField(name, title,
    Object.entries(ACTIONS).filter(([action]) => canHide || action !== 'redact'), { value: guardrail[name] });

const put = (guardrail, takenNames = []) => ask({
    title: guardrail.name ? `Edit “${guardrail.name}”` : 'New guardrail',
    about: 'What is hidden is replaced before the provider sees it.',
    fields: [
        !guardrail.name && textField('name', 'Name', {
            required: true,
            oninput: ({ target }) => target.setCustomValidity(takenNames.includes(target.value.trim()) ? 'This name is taken.' : ''),
        }),
        sideBySide(CHECKS.map((check) => checkChoice(guardrail, check))),
        onlyIf(({ words }) => words !== 'off',
            linesField('word_list', 'Words or phrases', { value: guardrail.word_list, hint: 'One on each line.' })),
        checkField('always', 'Also check teams and keys that have their own guardrail', guardrail.always),
        fineFields(guardrail),
    ],
    submit: 'Save',
    send: (values, changes) => post('guardrail/put', guardrail.name ? { name: guardrail.name, ...changes } : values),
    done: guardrail.bound ? 'Guardrail saved.' : 'Guardrail saved. Apply it to start checking.',
});

const bind = async ({ name }) => ask({
    title: `Apply “${name}”`,
    about: 'It counts at once, and replaces the guardrail that is applied there now.',
    fields: await subjectFields(['org', 'team', 'key']),
    submit: 'Apply',
    send: (values) => post('guardrail/bind', { name, ...values }),
    done: 'Guardrail applied.',
});

const unbind = (binding) => ask({
    title: `Stop checking with “${binding.guardrail}”?`,
    about: whose(binding),
    fields: reasonField(),
    submit: 'Stop checking',
    style: 'danger',
    send: (values) => post('guardrail/unbind', { ...subjectOf(binding), ...values }),
    done: 'Guardrail removed.',
});

const remove = ({ name }) => ask({
    title: `Delete “${name}”?`,
    fields: reasonField(),
    submit: 'Delete guardrail',
    style: 'danger',
    send: (values) => post('guardrail/delete', { name, ...values }),
    done: 'Guardrail deleted.',
});

const checksOf = (guardrail) => h('div.actions', CHECKS.map(({ name, title }) => {
    const [effect, tone] = BADGES[guardrail[name]] ?? [];
    return effect && badge(`${title}: ${effect}`, tone);
}));

export async function guardrailsPage({ mayChange }) {
    const [guardrails, bindings, prompts] =
        await Promise.all([list('guardrail'), getAll('guardrail/bindings'), promptsCard(mayChange)]);
    return [
        heading('Guardrails', 'Checks on what is sent to models, and on what they answer.',
            mayChange && addButton('New guardrail', () => put(NEW, guardrails.map(({ name }) => name)))),
        card({}, table([
            ['Guardrail', (guardrail) => named(guardrail.name, !guardrail.bound && 'Not applied yet')],
            ['Checks', checksOf, 'wide'],
            ['Actions', (guardrail) => mayChange && rowActions(guardrail.name, {
                Apply: () => bind(guardrail),
                Edit: async () => put(await get('guardrail/show', { name: guardrail.name })),
                Delete: !guardrail.bound && (() => remove(guardrail)),
            }), 'buttons'],
        ], guardrails, {
            ifEmpty: empty('No guardrails', 'A guardrail can hide personal data from providers, or refuse calls that contain secrets.'),
        })),
        bindings.length > 0 && card({ title: 'Where they apply' }, table([
            ['Calls of', (binding) => named(whose(binding))],
            ['Checked by', (binding) => binding.guardrail],
            ['Actions', (binding) => mayChange && rowActions(whose(binding), { Remove: () => unbind(binding) }), 'buttons'],
        ], bindings)),
        prompts,
    ];
}
