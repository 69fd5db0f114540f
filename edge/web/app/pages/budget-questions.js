// SPDX-License-Identifier: Apache-2.0
// What the forms of budgets ask before they do something that surprises. Put `field` into the form. It shows
// when the form is first sent, and the form then needs an answer.
import { list } from '../api.js';
import { dollars } from '../format.js';
import { h } from '../ui/dom.js';
import { choiceField, follower } from '../ui/form.js';

/** @import { Row } from '../../answers.ts' */
/**
 * @typedef {Row<'budget/list'>} Budget
 * @typedef {{ scope: string, subject?: string | number, team?: string, window: string, mode?: string, models?: string[] }} Wanted
 */

/** @param {string[]} [models] */
const sorted = (models = []) => models.filter((model) => model !== '*').toSorted().join();

/** @param {Budget} budget @param {Wanted} wanted */
function hasSubject(budget, { subject = '', team }) {
    if (budget.subject === 0) {
        return budget.selector === subject && (team || '#0') === `#${budget.team ?? 0}`;
    }
    return [String(budget.subject), `#${budget.subject}`, budget.email].includes(String(subject).toLowerCase());
}

/** The rule of `budget put --update`. @param {Budget} budget @param {Wanted} wanted */
const isTwin = (budget, wanted) => budget.scope === wanted.scope && hasSubject(budget, wanted) && budget.window === wanted.window
    && sorted(budget.models) === sorted(wanted.models) && (budget.mode === 'alert_only') === (wanted.mode === 'alert_only');

/**
 * Asks before a budget is made beside one for the same calls and window. `submit` is the text of the form's button.
 * @param {(values: object) => Wanted} wantedOf gets the form's values
 */
export function twinQuestion(wantedOf) {
    const field = choiceField(null, 'What should happen', { '': 'Choose…', change: 'Change the existing budget', add: 'Add a second budget' });
    const choice = /** @type {HTMLSelectElement} */ (field.querySelector('select'));
    const group = h('div', { hidden: true }, field);
    const submit = h('span');
    /** @type {Budget | undefined} */
    let asked;
    /** @param {Wanted} wanted */
    function draw(wanted) {
        const applies = asked !== undefined && isTwin(asked, wanted);
        group.toggleAttribute('hidden', !applies);
        submit.textContent = applies && choice.value === 'change' ? 'Change budget' : 'Create budget';
    }
    /** @param {Wanted} wanted @returns {Promise<Budget | undefined>} the budget to change in place of making one */
    async function check(wanted) {
        /** @type {Budget[]} */
        const twins = (await list('budget')).filter((budget) => isTwin(budget, wanted));
        const [twin] = twins.toSorted((a, b) => (a.limit_nanos ?? Infinity) - (b.limit_nanos ?? Infinity));
        if (twin?.budget !== asked?.budget) {
            choice.value = '';
        }
        asked = twin;
        draw(wanted);
        if (twin && choice.value === '') {
            choice.focus();
            const limit = twin.limit_nanos === null ? '' : ` of ${dollars(twin.limit_nanos)}`;
            throw new Error(`These calls already have a budget${limit}. With a second one, the lower limit applies.`);
        }
        return choice.value === 'change' ? twin : undefined;
    }
    return { field: [group, follower((values) => draw(wantedOf(values)))], submit, check };
}
