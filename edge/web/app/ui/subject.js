// SPDX-License-Identifier: Apache-2.0
// Whom a budget, limit or guardrail is for: a scope, and a subject within it.
import { list } from '../api.js';
import { keyName } from '../format.js';
import { SCOPES, WITH_NAMES } from '../scopes.js';
import { choiceField, onlyIf, sideBySide } from './form.js';
import { memberField, nameFields } from './names.js';

const hasName = (scope) => WITH_NAMES.includes(scope);

/** The form has two choices for the scope member. */
const scopeChoices = (scope) => (scope === 'member' ? [['members', 'Each member'], [scope, 'One member']] : [[scope, SCOPES[scope]]]);

export const teamChoices = (teams) => teams.map((team) => [`#${team.team}`, team.name]);

/** The fields `scope` and `subject` of a form. */
export async function subjectFields(scopes) {
    const [teams, keys] = await Promise.all([list('team'), list('key')]);
    const choices = {
        team: teamChoices(teams),
        key: keys.filter((key) => !key.revoked).map((key) => [`#${key.key}`, keyName(key) + (key.email ? ` (${key.email})` : '')]),
    };
    const possible = scopes.filter((scope) => choices[scope]?.length !== 0);
    return sideBySide(
        choiceField('scope', 'Applies to', possible.flatMap(scopeChoices)),
        Object.keys(choices).map((kind) =>
            onlyIf(({ scope }) => scope === kind, choiceField('subject', `Which ${kind}`, choices[kind]))),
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
