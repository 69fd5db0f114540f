// SPDX-License-Identifier: Apache-2.0
// Guardrails, and whose calls they check.
import { get, getAll, list } from '../api.js';
import { capital, whose } from '../format.js';
import { WITH_GUARDRAILS } from '../scopes.js';
import { h } from '../ui/dom.js';
import { ask, askWhy, checkField, choiceField, linesField, moreOptions, onlyIf, report, sideBySide, someOfField, textField } from '../ui/form.js';
import { addButton, badge, card, empty, heading, named, rowActions, table } from '../ui/parts.js';
import { subjectFields, subjectOf } from '../ui/subject.js';
import { attentionCard } from './attention.js';
import { promptsCard } from './prompts.js';

const ACTIONS = { inherit: 'Inherit', off: 'Do not check', flag: 'Only count', redact: 'Hide', block: 'Refuse the call' };
/** @type {Record<string, string[]>} */
const BADGES = { flag: ['counted', ''], redact: ['hidden', 'good'], block: ['refused', 'warn'] };
const CHECKS = [
    { name: 'pii', title: 'Personal data', canHide: true },
    { name: 'secrets', title: 'Secrets and keys', canHide: true },
    { name: 'injection', title: 'Prompt injection' },
    { name: 'moderation', title: 'Unsafe content', canHide: true },
    { name: 'attachments', title: 'Images, audio and files' },
    { name: 'patterns', title: 'Operator-defined patterns', canHide: true },
    { name: 'words', title: 'Listed words', canHide: true },
];
const PII_KINDS = {
    email: 'Email addresses', phone: 'Phone numbers', card: 'Card numbers', ssn: 'Social security numbers', iban: 'Bank accounts (IBAN)',
    ip: 'IP addresses', url: 'Web addresses',
};
const PLACES = { user: 'The conversation', tool_result: 'Tool results', output: 'Responses', system: 'System prompts', tools: 'Tool descriptions' };
const WHOLE_REQUEST = { secrets_and_pii: 'Secrets and personal data', secrets: 'Secrets', none: 'Nothing' };
const RESTORE = { all: 'In responses and tool calls', text: 'In responses, but not in tool calls', none: 'Nowhere' };
const NEW = {
    pii_kinds: ['email', 'phone', 'card', 'ssn', 'iban', 'ip'], where: ['user', 'tool_result', 'output'], whole_request: 'secrets_and_pii',
    inherit_words: true,
};
const WORDS_HINT = 'Separate them with commas, semicolons, tabs or line breaks. Quotes and bullets are also accepted.';

/** @param {string} action Whether the guardrail itself checks with this action. */
const isOwn = (action) => action in BADGES;

const fineFields = (guardrail) => moreOptions(
    someOfField('where', 'Where to look', PLACES, guardrail.where),
    guardrail.whole_request && choiceField('whole_request', 'Also search the whole request for', WHOLE_REQUEST, {
        value: guardrail.whole_request, hint: 'This includes system prompts and tool descriptions, whatever is ticked above.',
    }),
    onlyIf(({ pii }) => isOwn(pii),
        someOfField('pii_kinds', 'Kinds of personal data', PII_KINDS, guardrail.pii_kinds),
        checkField('bare_phones', 'Also find numbers that only look like phone numbers', guardrail.bare_phones)),
    onlyIf((values) => CHECKS.some(({ name }) => values[name] === 'redact'),
        choiceField('restore', 'Restore hidden values', RESTORE, { value: guardrail.restore })),
    onlyIf(({ moderation }) => isOwn(moderation), textField('moderator', 'Moderator', {
        value: guardrail.moderator, placeholder: 'The first one',
        hint: 'Moderators and their names are set in edge.conf. Only Presidio can hide; the others refuse instead.',
    })));

/** A guardrail has no `whole_request` while the cluster's feature level has no inheritance either. */
function checkChoice(guardrail, { name, title, canHide }) {
    const isOffered = { redact: canHide, inherit: Boolean(guardrail.whole_request) };
    return choiceField(name, title, Object.entries(ACTIONS).filter(([action]) => !(action in isOffered) || isOffered[action]), { value: guardrail[name] });
}

const wordsOf = ({ word_count: count }) => `${count.toLocaleString('en-US')} ${count === 1 ? 'word or phrase' : 'words or phrases'}`;

/**
 * Returns the fields about places to send. The API takes `where` alone to mean those places and no others.
 * @param {{where?: string[], whole_request?: string}} values @param {typeof values} changes
 */
function placesOf(values, { where, whole_request: changed }) {
    if (!where) {
        return { where, whole_request: changed };
    }
    return { where, whole_request: values.whole_request === 'none' ? undefined : values.whole_request };
}

/** A new guardrail inherits whatever the request omits. @param {Record<string, unknown>} values */
function withoutInherited(values) {
    const inherited = CHECKS.map(({ name }) => name).filter((name) => values[name] === 'inherit');
    if (values.inherit_words) {
        inherited.push('inherit_words');
    }
    return Object.fromEntries(Object.entries(values).filter(([name]) => !inherited.includes(name)));
}

const savedMessage = (guardrail, saved) => [
    'Guardrail saved.',
    saved.word_count > 0 && `It has ${wordsOf(saved)}.`,
    saved.word_note && `${capital(saved.word_note)}.`,
    !guardrail.bound && 'Apply it to start checking.',
].filter(Boolean).join(' ');

const put = (guardrail, takenNames = []) => ask({
    title: guardrail.name ? `Edit “${guardrail.name}”` : 'New guardrail',
    about: 'Hidden values are replaced before the request reaches the provider. “Inherit” leaves a check to the team’s or organisation’s guardrail.',
    fields: [
        !guardrail.name && textField('name', 'Name', {
            required: true,
            oninput: ({ target }) => target.setCustomValidity(takenNames.includes(target.value.trim()) ? 'This name is taken.' : ''),
        }),
        sideBySide(CHECKS.map((check) => checkChoice(guardrail, check))),
        onlyIf(({ pii }) => isOwn(pii),
            checkField('spare_examples', 'Ignore examples and private addresses, such as example.com and 127.0.0.1',
                guardrail.spare_examples || !isOwn(guardrail.pii))),
        onlyIf(({ moderation }) => isOwn(moderation),
            checkField('moderate_answers', 'Let the moderator check responses, too', guardrail.moderate_answers)),
        onlyIf(({ words }) => isOwn(words),
            linesField('word_list', 'Words or phrases', { value: guardrail.word_list, hint: WORDS_HINT, required: true }),
            guardrail.whole_request && checkField('inherit_words', 'Also apply the team’s and organisation’s lists', guardrail.inherit_words)),
        checkField('always', 'Teams and keys cannot override these checks', guardrail.always),
        fineFields(guardrail),
    ],
    submit: 'Save',
    send: (values, changes, save) => (guardrail.name
        ? save('guardrail/put', { name: guardrail.name, ...(changes.pii && { spare_examples: values.spare_examples }), ...changes, ...placesOf(values, changes) })
        : save('guardrail/put', { ...withoutInherited(values), ...placesOf(values, changes) })),
    ifExists: guardrail.name ? undefined : 'A guardrail with this name exists already.',
    done: (saved) => report(savedMessage(guardrail, saved), saved),
});

const bind = async ({ name }) => ask({
    title: `Apply “${name}”`,
    about: 'It takes effect immediately. The checks that it inherits go on.',
    fields: await subjectFields(WITH_GUARDRAILS),
    submit: 'Apply',
    ifExists: 'This replaces the guardrail that is applied there.',
    send: (values, changes, save) => save('guardrail/bind', { name, ...values }),
    done: 'Guardrail applied.',
});

const unbind = (binding) => askWhy('guardrail/unbind', subjectOf(binding), {
    title: `Stop checking with “${binding.guardrail}”?`,
    about: whose(binding),
    submit: 'Stop checking',
    done: 'Guardrail removed.',
});

const remove = ({ name }) => askWhy('guardrail/delete', { name }, {
    title: `Delete “${name}”?`,
    submit: 'Delete guardrail',
    done: 'Guardrail deleted.',
});

const inherits = (guardrail) => CHECKS.some(({ name }) => guardrail[name] === 'inherit');

const badgesOf = (guardrail) => h('div.actions', CHECKS.map(({ name, title }) => {
    if (guardrail[name] === 'off' && inherits(guardrail)) {
        return badge(`${title}: off`);
    }
    const [effect, tone] = BADGES[guardrail[name]] ?? [];
    return effect && badge(`${name === 'words' && guardrail.word_count >= 0 ? wordsOf(guardrail) : title}: ${effect}`, tone);
}));

const checksOf = (guardrail) => [badgesOf(guardrail), !CHECKS.some(({ name }) => isOwn(guardrail[name])) && badge('Nothing is checked')];

/** @param {{hides?: string[]}} binding */
function hiddenNote({ hides = [] }) {
    const titles = CHECKS.filter(({ name }) => hides.includes(name)).map(({ title }) => title);
    return titles.length > 0 && h('div.note.failure', `Turns off checks of a wider guardrail: ${titles.join('; ')}`);
}

export async function guardrailsPage({ me, mayChange }) {
    const [guardrails, bindings, prompts, attention] =
        await Promise.all([list('guardrail'), getAll('guardrail/bindings'), promptsCard(mayChange), attentionCard(me, 'guardrails')]);
    return [
        heading('Guardrails', 'Checks on model requests and responses.',
            mayChange && addButton('New guardrail', () => put(NEW, guardrails.map(({ name }) => name)))),
        attention,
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
            ['Applies to', (binding) => named(whose(binding))],
            ['Checked by', (binding) => [binding.guardrail, hiddenNote(binding)]],
            ['Actions', (binding) => mayChange && rowActions(whose(binding), { Remove: () => unbind(binding) }), 'buttons'],
        ], bindings)),
        prompts,
    ];
}
