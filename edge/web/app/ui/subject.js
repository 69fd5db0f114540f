// SPDX-License-Identifier: Apache-2.0
// Whom a budget, limit or guardrail is for: a scope, and a subject within it.
import { getPages, list } from '../api.js';
import { keyName } from '../format.js';
import { SCOPES, WITH_NAMES } from '../scopes.js';
import { choiceField, onlyIf, sideBySide, textField } from './form.js';
import { memberField, nameFields } from './names.js';

const KEYS_OFFERED_MAX = 1000; // With more keys, a person types the key's name.

const hasName = (scope) => WITH_NAMES.includes(scope);

const EACH = 'each ';

/** A scope in `withEach` has a second choice, which stands for the subject *. @param {string} scope @param {string[]} withEach */
function scopeChoices(scope, withEach) {
    const one = [scope, scope === 'member' ? 'One member' : SCOPES[scope]];
    return withEach.includes(scope) ? [[EACH + scope, `Each ${scope}`], one] : [one];
}

export const teamChoices = (teams) => teams.map((team) => [`#${team.team}`, team.name]);

/** The fields `scope` and `subject` of a form. @param {string[]} scopes @param {string[]} [withEach] scopes of records that take * */
export async function subjectFields(scopes, withEach = ['member']) {
    const [teams, { rows: keys, next }] = await Promise.all([list('team'), getPages('key/list', {}, ({ length }) => length >= KEYS_OFFERED_MAX)]);
    const choices = {
        team: teamChoices(teams),
        key: keys.filter((key) => !key.revoked).map((key) => [`#${key.key}`, keyName(key) + (key.email ? ` (${key.email})` : '')]),
    };
    const isTyped = (scope) => scope === 'key' && Boolean(next);
    const possible = scopes.flatMap((scope) => scopeChoices(scope, withEach)).filter(([scope]) => choices[scope]?.length !== 0 || isTyped(scope));
    const subjectField = (kind) => (isTyped(kind)
        ? textField('subject', 'Which key', { required: true, placeholder: 'Its name or #number' })
        : choiceField('subject', `Which ${kind}`, choices[kind]));
    return sideBySide(
        choiceField('scope', 'Applies to', possible),
        Object.keys(choices).map((kind) => onlyIf(({ scope }) => scope === kind, subjectField(kind))),
        onlyIf(({ scope }) => scope === 'member', memberField('subject', 'Which member')),
        nameFields('subject', 'Which one', scopes.filter(hasName),
            { placeholder: '* (each one)', hint: 'A name, or * for each one separately. Case and accents must match.' }));
}

/** The values of such a form. The field of a name is empty at first, because a browser offers only names that contain its text. */
export function withSubject(values) {
    const scope = values.scope?.replace(EACH, '');
    return { ...values, scope, subject: values.subject ?? (scope !== values.scope || hasName(scope) ? '*' : undefined) };
}

/** `scope` and `subject` of a row, as commands take them. */
export const subjectOf = ({ scope, subject, name }) => ({ scope, subject: hasName(scope) || (!subject && name === '*') ? name : subject || undefined });
