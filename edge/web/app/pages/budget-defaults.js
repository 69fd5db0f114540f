// SPDX-License-Identifier: Apache-2.0
// Budgets for each key, member or name: the form's fields for the team and for a default.
import { list } from '../api.js';
import { NAMED, SCOPES, WITH_RECORD_DEFAULTS } from '../scopes.js';
import { h } from '../ui/dom.js';
import { checkField, choiceField, onlyIf } from '../ui/form.js';
import { teamChoices } from '../ui/subject.js';

/** @import { Row } from '../../answers.ts' */
/**
 * @typedef {Row<'budget/list'>} Budget
 * @typedef {(values: object) => { scope: string, subject?: string }} SubjectOf whom the form's values name
 */

/** @param {string | null} scope */
const noun = (scope) => SCOPES[scope ?? ''].toLowerCase();

/** @param {SubjectOf} subjectOf @param {string[]} scopes @param {Element} field */
const forEachOf = (subjectOf, scopes, field) => onlyIf((/** @type {object} */ values) => {
    const { scope, subject } = subjectOf(values);
    return subject === '*' && scopes.includes(scope);
}, field);

/** @param {SubjectOf} subjectOf */
export async function teamFields(subjectOf) {
    const teams = teamChoices(await list('team'));
    const field = (/** @type {string} */ label) => choiceField('team', label, [['', 'The whole organisation'], ...teams]);
    return teams.length > 0 && [forEachOf(subjectOf, ['member'], field('Members of')), forEachOf(subjectOf, ['key', ...NAMED], field('For the keys of'))];
}

/** @param {SubjectOf} subjectOf @param {boolean} [isDefault] */
export const defaultFields = (subjectOf, isDefault) => NAMED.map((scope) =>
    forEachOf(subjectOf, [scope], checkField('default', `Default: the ${noun(scope)}’s own budget replaces this one`, isDefault)));

/** The note in the list of budgets. A budget for each key or member is always a default. @param {Budget} budget */
export function defaultNote({ scope, selector, team, default: isDefault }) {
    if (selector !== '*' || !(isDefault || WITH_RECORD_DEFAULTS.includes(scope ?? ''))) {
        return null;
    }
    return h('div', team ? 'Team’s default' : 'Default');
}
