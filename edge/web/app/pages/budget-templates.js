// SPDX-License-Identifier: Apache-2.0
// The templates of `budget put --template`, which fill in the form of a new budget. The edge serves their definitions.
import { remember } from '../activity.js';
import { getFile } from '../api.js';
import { PER, capital, count } from '../format.js';
import { h } from '../ui/dom.js';
import { fillIn } from '../ui/form.js';
import { button, card, muted } from '../ui/parts.js';

/** @typedef {{ name: string, window: keyof typeof PER, limit: number, soft_limit: number, mode: string }} Template Amounts are dollars. */

/** @returns {Promise<Template[]>} */
export const budgetTemplates = () => remember('templates', [], () => getFile('budget-templates.ndjson'));

/** @param {Template} template */
function summary({ limit, window, soft_limit: soft, mode }) {
    const then = mode === 'auto_downgrade' ? `with a cheaper model from $${count(soft)}` : 'then calls are refused';
    return `$${count(limit)} ${PER[window]}, ${then}`;
}

/** No template can know the cheaper model, so the form asks for it next. @param {HTMLFormElement} form @param {Template} template */
export function applyTemplate(form, { limit, window, soft_limit: soft, mode }) {
    fillIn(form, { limit, window, mode, soft_limit: soft || '' });
    if (mode === 'auto_downgrade') {
        form.querySelector('details')?.setAttribute('open', '');
        form.downgrade_to.focus();
    }
}

/** The buttons within the form. @param {Template[]} templates */
export const templatesField = (templates) => h('div.inline', muted('Template'), templates.map((template) => h('button.button', {
    type: 'button',
    title: summary(template),
    onclick: (/** @type {{ target: { form: HTMLFormElement } }} */ { target }) => applyTemplate(target.form, template),
}, capital(template.name))));

/** @param {Template[]} templates @param {(template: Template) => void} open opens the form */
export const templatesCard = (templates, open) => card({ title: 'Start from a template', about: 'You can change every value before you save.' },
    h('ul.list.columns', templates.map((template) => h('li',
        button(capital(template.name), () => open(template)), h('p.note', summary(template))))));
