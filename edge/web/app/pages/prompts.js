// SPDX-License-Identifier: Apache-2.0
// System prompts. They are shown on the page of the guardrails.
import { list, post } from '../api.js';
import { whose } from '../format.js';
import { WITH_GUARDRAILS } from '../scopes.js';
import { h } from '../ui/dom.js';
import { ask, askWhy, linesField, reasonField } from '../ui/form.js';
import { addButton, card, empty, named, rowActions, table } from '../ui/parts.js';
import { subjectFields, subjectOf } from '../ui/subject.js';

const promptFields = (value) => [
    linesField('text', 'Prompt', { value, rows: 8, required: true, hint: 'The model may repeat it, so put no secrets here.' }),
    reasonField(),
];

const add = async () => ask({
    title: 'New system prompt',
    about: 'A call gets the prompts of its organisation, team and key, in this order.',
    fields: [await subjectFields(WITH_GUARDRAILS), promptFields()],
    submit: 'Add prompt',
    async send(values) {
        const taken = (await list('prompt')).find(({ scope, subject }) => scope === values.scope && `#${subject}` === (values.subject ?? '#0'));
        if (taken) {
            throw new Error(`${whose(taken)} has a prompt already. Edit that one.`);
        }
        await post('prompt/put', values);
    },
    done: 'Prompt added.',
});

const edit = (prompt) => ask({
    title: 'Edit system prompt',
    about: whose(prompt),
    fields: promptFields(prompt.text),
    submit: 'Save',
    send: (values, changes) => 'text' in changes && post('prompt/put', { ...subjectOf(prompt), ...values }),
    done: 'Prompt saved.',
});

const remove = (prompt) => askWhy('prompt/delete', subjectOf(prompt), {
    title: 'Delete this system prompt?',
    about: whose(prompt),
    submit: 'Delete prompt',
    done: 'Prompt deleted.',
});

export const promptsCard = async (mayChange) => card({
    title: 'System prompts', about: 'Added to each call, and charged as input.', action: mayChange && addButton('New prompt', add, ''),
}, table([
    ['Applies to', (prompt) => named(whose(prompt))],
    ['Prompt', (prompt) => h('p.prompt', { tabindex: 0 }, prompt.text), 'wide'],
    ['Actions', (prompt) => mayChange && rowActions(`the prompt of ${whose(prompt)}`, {
        Edit: () => edit(prompt), Delete: () => remove(prompt),
    }), 'buttons'],
], await list('prompt'), { ifEmpty: empty('No system prompts', 'A prompt tells the model your rules, such as “Never give legal advice.”') }));
