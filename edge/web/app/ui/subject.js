// SPDX-License-Identifier: Apache-2.0
// Whom a budget, limit or guardrail is for: a scope, and a subject within it.
import { getPages, list } from '../api.js';
import { keyName } from '../format.js';
import { SCOPES, WITH_NAMES } from '../scopes.js';
import { choiceField, onlyIf, sideBySide, textField } from './form.js';
import { memberField, nameFields } from './names.js';

const KEYS_OFFERED_MAX = 1000; // With more keys, a person types the key's name.

const hasName = (scope) => WITH_NAMES.includes(scope);

/** The form has two choices for the scope member. */
const scopeChoices = (scope) => (scope === 'member' ? [['members', 'Each member'], [scope, 'One member']] : [[scope, SCOPES[scope]]]);

export const teamChoices = (teams) => teams.map((team) => [`#${team.team}`, team.name]);

/** The fields `scope` and `subject` of a form. */
export async function subjectFields(scopes) {
    const [teams, { rows: keys, next }] = await Promise.all([list('team'), getPages('key/list', {}, ({ length }) => length >= KEYS_OFFERED_MAX)]);
    const choices = {
        team: teamChoices(teams),
        key: keys.filter((key) => !key.revoked).map((key) => [`#${key.key}`, keyName(key) + (key.email ? ` (${key.email})` : '')]),
    };
    const isTyped = (scope) => scope === 'key' && Boolean(next);
    const possible = scopes.filter((scope) => choices[scope]?.length !== 0 || isTyped(scope));
    const subjectField = (kind) => (isTyped(kind)
        ? textField('subject', 'Which key', { required: true, placeholder: 'Its name or #number' })
        : choiceField('subject', `Which ${kind}`, choices[kind]));
    return sideBySide(
        choiceField('scope', 'Applies to', possible.flatMap(scopeChoices)),
        Object.keys(choices).map((kind) => onlyIf(({ scope }) => scope === kind, subjectField(kind))),
        onlyIf(({ scope }) => scope === 'member', memberField('subject', 'Which member')),
        nameFields('subject', 'Which one', possible.filter(hasName),
            { placeholder: '* (each one)', hint: 'A name, or * for each one separately. Case and accents must match.' }));
}

/** The values of such a form. The field of a name is empty at first, because a browser offers only names that contain its text. */
export const withSubject = (values) => ({
    ...values, scope: values.scope === 'members' ? 'member' : values.scope, subject: values.subject ?? (hasName(values.scope) ? '*' : undefined),
});

/** `scope` and `subject` of a row, as commands take them. */
export const subjectOf = ({ scope, subject, name }) => ({ scope, subject: hasName(scope) || (!subject && name === '*') ? name : subject || undefined });
