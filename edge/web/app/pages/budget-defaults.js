// SPDX-License-Identifier: Apache-2.0
// Budgets for each member or name: the form's fields for the team and for a default, and the remedy if such a
// budget keeps a narrower one from reaching its limit.
import { list, post } from '../api.js';
import { SCOPES } from '../format.js';
import { h } from '../ui/dom.js';
import { ask, checkField, choiceField, onlyIf, tell, toast } from '../ui/form.js';
import { sentences } from '../ui/names.js';
import { teamChoices } from '../ui/subject.js';

/** @import { Row } from '../../answers.ts' */
/**
 * @typedef {Row<'budget/list'>} Budget
 * @typedef {(values: object) => { scope: string, subject?: string }} SubjectOf whom the form's values name
 */

/** The scopes whose names the caller sends. */
const NAMED = ['customer', 'user', 'agent', 'env', 'session'];
/** The admin API's advice, which has the number of the budget to mark. */
const MAKE_DEFAULT = /'budget put --budget "?#?(\d+)"? --default yes'/g;
/** Its sentences about a budget that binds beside a narrower one. */
const LOWER_LIMIT = / still limits each | also binds where /;

/** @param {string | null} scope */
const noun = (scope) => SCOPES[/** @type {keyof typeof SCOPES} */ (scope)].toLowerCase();

/** @param {SubjectOf} subjectOf @param {string[]} scopes @param {Element} field */
const forEachOf = (subjectOf, scopes, field) => onlyIf((/** @type {object} */ values) => {
    const { scope, subject } = subjectOf(values);
    return subject === '*' && scopes.includes(scope);
}, field);

/** @param {SubjectOf} subjectOf */
export async function teamFields(subjectOf) {
    const teams = teamChoices(await list('team'));
    const field = (/** @type {string} */ label) => choiceField('team', label, [['', 'The whole organisation'], ...teams]);
    return teams.length > 0 && [forEachOf(subjectOf, ['member'], field('Members of')), forEachOf(subjectOf, NAMED, field('For the keys of'))];
}

/** @param {SubjectOf} subjectOf @param {boolean} [isDefault] */
export const defaultFields = (subjectOf, isDefault) => NAMED.map((scope) =>
    forEachOf(subjectOf, [scope], checkField('default', `Default: the ${noun(scope)}’s own budget replaces this one`, isDefault)));

/** The note in the list of budgets. A budget for each member is always a default. @param {Budget} budget */
export function defaultNote({ scope, selector, team, default: isDefault }) {
    if (selector !== '*' || !(isDefault || scope === 'member')) {
        return null;
    }
    return h('div', team ? 'Team’s default' : 'Default');
}

/**
 * Says that a budget was saved. If it cannot reach its limit, a dialog says so and offers the remedy.
 * @param {string} message @param {{ notice?: string }} answer @param {(budget: Budget) => string} nameOf
 */
export async function tellSaved(message, answer, nameOf) {
    const { notice = '' } = answer;
    const budgets = /budget \d/.test(notice) ? await list('budget').catch(() => []) : [];
    const withName = (/** @type {string} */ text, /** @type {string} */ number) => {
        const budget = budgets.find((one) => one.budget === Number(number));
        return budget ? `“${nameOf(budget)}”` : text;
    };
    const all = sentences(answer).map((text) => text.replace(/\bbudget (\d+)\b/gi, withName));
    const about = all.filter((text) => LOWER_LIMIT.test(text)).join(' ');
    toast([message, ...all.filter((text) => !LOWER_LIMIT.test(text))].join(' '));
    const numbers = [...notice.matchAll(MAKE_DEFAULT)].map(([, number]) => number);
    if (numbers.length > 0) {
        ask({
            title: 'Saved, but a lower limit applies',
            about,
            fields: h('p', `If ${numbers.map((number) => withName(`budget ${number}`, number)).join(' and ')} becomes a default, narrower budgets replace it.`),
            submit: 'Make it a default',
            send: () => Promise.all(numbers.map((number) => post('budget/put', { budget: Number(number), default: true }))),
            done: 'Budget saved. It is now a default.',
        });
    } else if (about) {
        tell('Saved, but a lower limit applies', about);
    }
}
