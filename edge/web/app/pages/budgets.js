// SPDX-License-Identifier: Apache-2.0
// Budgets, and the meter that other pages show of them.
import { get, list } from '../api.js';
import { bindingNote, forecastNote, hasStopped, isAtRisk, isRefusing, namesAtRisk, onDay, stateBadge, stateOf, subjectsNote } from '../budget-state.js';
import { PER, THIS, dollars, minute, money, percent, plural, whose, zone } from '../format.js';
import { addressOf } from '../people.js';
import { raiseAmount } from '../raise-amount.js';
import { SCOPES, WITH_RECORD_DEFAULTS } from '../scopes.js';
import { seesAll, withoutRanking } from '../sight.js';
import { h } from '../ui/dom.js';
import { ask, askWhy, checkField, choiceField, moneyField, moreOptions, numberField, onlyIf, reasonField, report, sideBySide, textField } from '../ui/form.js';
import { countedModelsField, withModels } from '../ui/model-list.js';
import { isNearMiss, memberField, nameField, nameWarning, pricedModelField, secondName } from '../ui/names.js';
import { addButton, badge, bar, card, empty, heading, muted, named, rowActions, table } from '../ui/parts.js';
import { Unconfirmed, dryRun } from '../ui/preview.js';
import { subjectFields, withSubject } from '../ui/subject.js';
import { defaultFields, defaultNote, teamFields } from './budget-defaults.js';
import { spentSoFar, spentUnder } from './budget-spent.js';
import { applyTemplate, budgetTemplates, templatesCard, templatesField } from './budget-templates.js';
import { memberSpendingCard } from './member-spending.js';

export const WINDOWS = { monthly: 'Every month', weekly: 'Every week', daily: 'Every day', hourly: 'Every hour', absolute: 'Never' };
export const MODES = {
    hard_block: 'Refuse calls', auto_downgrade: 'Use a cheaper model', throttle: 'Slow calls down', alert_only: 'Only send an alert',
};
const NAMES_SHOWN = 5;

const isForEach = (budget) => budget.name === '*' && !budget.key;
export const limitOf = (budget) => (budget.limit === null ? Infinity : budget.limit_nanos + budget.raised_nanos);
const takenOf = (budget) => budget.spent_nanos + budget.held_nanos + (budget.set_aside_nanos ?? 0) + (budget.written_off_nanos ?? 0);
const shareOf = (budget) => (limitOf(budget) === 0 ? 1 : takenOf(budget) / limitOf(budget));
const modelsText = (budget) => (budget.models?.length > 0 ? budget.models.join(', ') : '');
export const modelsNote = (budget) => Boolean(modelsText(budget)) && h('div', `Only ${modelsText(budget)}`);
export const budgetName = (budget) => budget.label || [whose(budget), modelsText(budget)].filter(Boolean).join(': ');

/** The budgets that have one counter, first those that refuse, and then the fullest. */
export const fullest = (budgets) => budgets.filter((budget) => !isForEach(budget))
    .sort((a, b) => isRefusing(b) - isRefusing(a) || shareOf(b) - shareOf(a));

/** The fullest budget of the organisation (no subject), of a team or key (its number), or of a name. */
export const budgetOf = (budgets, scope, subject = 0) =>
    fullest(budgets.filter((budget) => (budget.subject === subject || budget.name === subject) && budget.scope === scope))[0];

/** Why the budget has counted nothing. */
function idleText(budget) {
    if (budget.key_revoked) {
        return 'Key revoked';
    }
    return isForEach(budget) || budget.names?.[0].used === false ? 'No call has matched' : 'No call counted yet';
}

function isIdle(budget) {
    if (isRefusing(budget)) {
        return false;
    }
    return isForEach(budget) ? budget.matched === false : takenOf(budget) === 0;
}

export function amounts(budget, forecast = forecastNote(budget)) {
    if (budget.limit === null) {
        return [muted(['Slower from ', money(budget.soft_limit_nanos), ` ${PER[budget.window]}`]), forecast, subjectsNote(budget)];
    }
    if (isForEach(budget)) {
        return [muted([money(budget.limit_nanos), ` ${PER[budget.window]} each`]), subjectsNote(budget)];
    }
    return h('div', bar(shareOf(budget), stateOf(budget).tone, budget.forecast_nanos / limitOf(budget)), h('div.spread.note',
        h('span', money(budget.spent_nanos), ' of ', money(limitOf(budget)), ` ${THIS[budget.window]}`,
            budget.held_nanos > 0 && [', ', money(budget.held_nanos), ' on hold'],
            budget.set_aside_nanos > 0 && h('div', money(budget.set_aside_nanos), ' set aside'),
            budget.written_off_nanos > 0 && h('div', money(budget.written_off_nanos), ' written off')),
        h('span', percent(shareOf(budget)))), forecast);
}

const warning = (budget) => (isNearMiss(budget) || budget.selector.includes('*')) && nameWarning(budget);

export function meter(budget) {
    if (!budget) {
        return muted('None');
    }
    return [amounts(budget), modelsNote(budget) && h('div.note', modelsNote(budget)), warning(budget) || (isIdle(budget) && h('div.note', idleText(budget)))];
}

const rareFields = (budget) => [
    countedModelsField(budget.models),
    choiceField('mode', 'At the limit', MODES, { value: budget.mode }),
    onlyIf(({ scope = budget.scope }) => scope === 'provider', h('p.muted', 'A call that this budget refuses goes to the model’s next provider, if it has one.')),
    onlyIf(({ mode }) => mode === 'auto_downgrade' || mode === 'throttle', sideBySide(
        moneyField('soft_limit', 'Start at', {
            required: budget.mode !== 'auto_downgrade' || budget.soft_limit_nanos > 0, // such a budget may have none
            value: budget.soft_limit_nanos > 0 && budget.soft_limit, 
            hint: `This is below the limit, which still applies.${budget.budget ? ' Unless you change it, it keeps its share of a new limit.' : ''}`,
        }),
        onlyIf(({ mode }) => mode === 'auto_downgrade',
            pricedModelField('downgrade_to', 'Cheaper model', { required: true, value: budget.downgrade_to, hint: 'It answers in place of the requested model.' })),
        onlyIf(({ mode }) => mode === 'throttle',
            numberField('rpm', 'Calls per minute', { required: true, value: budget.rpm || null })))),
    textField('alert_at', 'Alert at (% of the limit)', {
        value: budget.alert_at && (budget.alert_at.join(', ') || 'none'), required: Boolean(budget.alert_at),
        pattern: '\\s*([Nn]one|NONE|\\d+\\s*%?([\\s,;]+\\d+\\s*%?)*,?)\\s*', title: 'Such as 50, 80, 100, or none',
        hint: `Comma-separated numbers, or “none”.${budget.alert_at ? '' : ' Default: 50, 80, 100, or only 100 for a budget for each key, member or name.'}`,
    }),
    checkField('forecast_alert', 'Also alert when the forecast exceeds the limit', budget.forecast_alert),
    textField('label', 'Name', { value: budget.label, hint: 'Optional. Shown in alerts and refusals.' }),
    Boolean(budget.budget) && checkField('count_spent', 'Count what was already spent in this window'),
    checkField('override', OVERRIDE),
];

/** They are open at first if the budget does not simply refuse all calls at its limit. */
function foldedFields(budget) {
    const details = moreOptions(rareFields(budget));
    details.open = Boolean(modelsText(budget)) || (budget.mode ?? 'hard_block') !== 'hard_block';
    return details;
}

const OVERRIDE = 'Allow a higher limit than the team or organisation has';

/** The ledger's reason can name a field that is folded away. Its text about a wider budget is for a command line. */
function unfoldIfRefused(error) {
    if (!(error instanceof Unconfirmed)) {
        document.querySelector('dialog[open] details')?.setAttribute('open', '');
    }
    if (error.code === 'LIMIT_EXCEEDS_PARENT') {
        throw new Error(`A budget cannot allow more than that of its team or organisation. Change the other budget first, or check “${OVERRIDE}”. The lower limit then still applies.`);
    }
    throw error;
}

const budgetFields = (budget, second, spent) => [
    sideBySide(
        moneyField('limit', 'Limit', { value: budget.limit, required: budget.limit !== null }),
        choiceField('window', 'Resets', WINDOWS, { value: budget.window })),
    spent.meter,
    !budget.budget && spent.box,
    foldedFields(budget),
    second.field,
];

const percentages = (text) => (text.match(/\d+/g) ?? []).map(Number).sort((a, b) => a - b);

/** Returns the form's values as `budget/put` takes them. */
const requestOf = ({ alert_at, ...rest }) => ({ ...withModels(rest), alert_at: alert_at && percentages(alert_at) });

/** Returns the fields that decide what a budget counts. The others may still be incomplete, and would fail a dry run. */
function callsOf({ scope, subject, team, window, models, default: isDefault, mode, label, limit }) {
    const amount = /^\d+(\.\d{1,9})?$/.test(limit) ? limit : '0';
    return {
        scope, subject, team, window, models, label, default: isDefault,
        mode: mode === 'alert_only' ? mode : 'hard_block', limit: amount, soft_limit: '0', override: true, update: true,
    };
}

/** A budget that exists for these calls gets all values of the form, also the empty ones. onExisting gets that budget. */
async function putNew(wanted, { second, spent, onExisting }, save) {
    const { existed, budget } = await dryRun('budget/put', callsOf(wanted)).catch(() => ({}));
    if (existed) {
        await get('budget/show', { budget: `#${budget}` }).then(onExisting, () => onExisting(null));
        return save('budget/put', { soft_limit: '0', models: [], ...withoutEmpty(wanted), update: true, count_spent: spent.choice() ?? true });
    }
    await second.check(wanted.label);
    return save('budget/put', { ...wanted, count_spent: spent.choice() });
}

const withoutEmpty = (values) => Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined));

/** whom: { scope, subject, name }. Without it the form asks for them, and offers the templates. like: a budget whose values the form begins with. */
export async function addBudget(whom, like = {}) {
    const wantedOf = (values) => (whom ? { scope: whom.scope, subject: whom.subject, ...values } : withSubject(values));
    const [subject, team, templates] = await Promise.all([
        !whom && subjectFields(Object.keys(SCOPES), WITH_RECORD_DEFAULTS), teamFields(wantedOf), !whom && budgetTemplates().then(templatesField)]);
    const second = secondName('budget');
    const spent = spentSoFar((values) => {
        const wanted = requestOf(wantedOf(values));
        return wanted.scope === 'org' || wanted.subject ? callsOf(wanted) : null;
    });
    let existingName = '';
    const onExisting = (budget) => { existingName = budget ? `, “${budgetName(budget)}”` : ''; };
    return ask({
        title: 'New budget',
        about: whom ? whose(whom) : 'A call must fit every budget that applies to it.',
        fields: [subject, team, defaultFields(wantedOf), templates, budgetFields({ ...like, scope: whom?.scope, selector: whom?.subject }, second, spent)],
        submit: 'Create budget',
        ifExists: () => `These calls already have a budget${existingName}. This changes it.`,
        send: (values, _, save) => putNew(requestOf(wantedOf(values)), { second, spent, onExisting }, save).catch(unfoldIfRefused),
        done: (answer) => report(answer.existed ? 'Budget saved.' : 'Budget created.', answer),
    });
}

/** The budget's own count holds until the form names another window or other models. */
function editedBudgetSpent(budget) {
    const name = budget.fullest_name ?? budget.fullest_email;
    const spender = isForEach(budget) ? { name, nanos: budget.fullest_spent_nanos ?? 0 } : { nanos: budget.spent_nanos };
    const callsOfForm = (values) => ({ budget: budget.budget, window: values.window, models: withModels(values).models ?? [], override: true });
    const isUnchanged = ({ window, models }) => window === budget.window && models.join(', ') === modelsText(budget);
    return spentSoFar(callsOfForm, (request) => (isUnchanged(request) ? Promise.resolve({ spender, counts: true }) : spentUnder(request)));
}

function editAbout(budget) {
    const raise = budget.raised_nanos > 0 && !isForEach(budget) ? ` It is raised to ${dollars(usualLimit(budget) + budget.raised_nanos)} ${THIS[budget.window]}.` : '';
    return `${whose(budget)}.${raise}`;
}

export function editBudget(budget) {
    const second = secondName('budget');
    ask({
        title: 'Edit budget',
        about: editAbout(budget),
        fields: [defaultFields(() => ({ scope: budget.scope, subject: budget.selector }), budget.default), budgetFields(budget, second, editedBudgetSpent(budget))],
        submit: 'Save',
        async send(_, changes, save) {
            await second.check(changes.label);
            return save('budget/put', { ...requestOf(changes), budget: budget.budget }).catch(unfoldIfRefused);
        },
        done: 'Budget saved.',
    });
}

const respell = (budget, name) => ask({
    title: `Change the name to “${name}”?`,
    about: `The budget will count calls from “${name}” instead of “${budget.name}”, including what they have spent in this window.`,
    submit: 'Change name',
    send: (_values, _changes, save) => save('budget/put', { budget: budget.budget, subject: name, count_spent: true }),
    done: 'Budget saved.',
});

const isForMembers = (budget) => budget.scope === 'member' && budget.selector === '*';

/** The field that asks whose counter is raised. */
function whoseField({ scope }) {
    if (scope === 'member') {
        return memberField('email', 'Member');
    }
    if (scope === 'key') {
        return textField('name', 'Key', { required: true, hint: 'Its name, or its visible part.' });
    }
    return nameField('name', SCOPES[scope], scope, { required: true });
}

/** The counter of a member or key has its number as the name. */
async function sendRaise(budget, { email, limit, ...values }, save) {
    const member = isForMembers(budget) && (budget.member || (await get('member/show', { member: email })).member);
    const counter = budget.key ? `#${budget.key}` : budget.name;
    const name = budget.selector === '*' && !isForEach(budget) ? counter : undefined;
    const raise = { name, ...values, budget: budget.budget, ...(member && { name: String(member) }) };
    // The usual limit may have changed since the form opened.
    const current = await get('budget/show', { budget: `#${raise.budget}`, name: raise.name });
    return save('budget/raise', { ...raise, by: raiseAmount(current.limit ?? current.soft_limit, limit) });
}

/** A budget that only slows calls has no hard limit, so a raise moves its soft limit. */
const usualLimit = (budget) => (budget.limit === null ? budget.soft_limit_nanos : budget.limit_nanos);

function raiseHint(budget) {
    const usual = usualLimit(budget);
    if (budget.raised_nanos > 0 && !isForEach(budget)) {
        return `The limit is already raised to ${dollars(usual + budget.raised_nanos)}. To undo that, enter the usual limit of ${dollars(usual)}.`;
    }
    return `The usual limit is ${dollars(usual)}.`;
}

/** note: a line to show below the amounts. */
export function raiseBudget(budget, note) {
    ask({
        title: `Raise “${budgetName(budget)}”${budget.reset ? ' once' : ''}`,
        about: budget.reset
            ? `On ${minute(budget.reset)} ${zone()} the limit goes back to ${dollars(usualLimit(budget))}.`
            : 'This budget never resets, so the raise stays until you undo it.',
        fields: [
            !isForEach(budget) && h('div', amounts(budget), bindingNote(budget), note),
            isForEach(budget) && whoseField(budget),
            moneyField('limit', `New limit ${THIS[budget.window]}`, { required: true, hint: raiseHint(budget) }),
            reasonField(),
        ],
        submit: 'Raise',
        send: (values, _, save) => sendRaise(budget, values, save),
        done: 'New limit saved.',
    });
}

/** counter: a member's. The title names the member, also if the budget has a name. */
export const raiseFor = (counter, note) =>
    raiseBudget({ ...counter, name: addressOf(counter), label: counter.label && `${counter.label}: ${addressOf(counter)}` }, note);

export const removeBudget = (budget) => askWhy('budget/delete', { budget: budget.budget }, {
    title: `Delete “${budgetName(budget)}”?`,
    about: 'It will no longer limit these calls. Other budgets still apply.',
    submit: 'Delete budget',
    done: 'Budget deleted.',
});

/** Most budgets simply refuse calls at their limit, and have no note. */
const modeNote = (budget) => ({
    auto_downgrade: `Uses ${budget.downgrade_to} from ${dollars(budget.soft_limit_nanos || budget.limit_nanos)}`,
    throttle: `Allows ${plural(budget.rpm, 'call')} per minute from ${dollars(budget.soft_limit_nanos)}`,
    alert_only: 'Only sends an alert',
})[budget.mode];

/** The state, unless the budget's name or key explains better why it counts nothing. */
function status(budget) {
    if (isRefusing(budget) || (budget.state === 'used_up' && !(isIdle(budget) && budget.names))) {
        return stateBadge(budget);
    }
    if (isNearMiss(budget)) {
        return badge('Check the name', 'warn');
    }
    return isIdle(budget) ? badge(idleText(budget)) : stateBadge(budget);
}

/** Under a budget for each name. */
const nameAtRisk = (counter) => h('div.note.warning', `${counter.name || `#${counter.key}`}: `,
    counter.runs_out ? ['on pace for ', money(counter.forecast_nanos), `, runs out ${onDay(counter.runs_out)}`] : stateOf(counter).text);

export async function budgetsPage({ org, me, mayChange }) {
    const budgets = withoutRanking(me, await list('budget'));
    const names = await namesAtRisk(budgets.filter((budget) => !isForMembers(budget)));
    const namesOf = ({ budget }) => names.filter((counter) => counter.budget === budget);
    const addFrom = async (template) => applyTemplate((await addBudget()).querySelector('form'), template);
    return [
        heading('Budgets', 'A call that would exceed a budget is refused, unless the budget’s row says otherwise.', mayChange && addButton('New budget', () => addBudget())),
        card({}, table([
            ['Budget', (budget) => named(budget.label || whose(budget), [budget.label && whose(budget), defaultNote(budget), modelsNote(budget), h('div', modeNote(budget))]), '', budgetName],
            ['Spent and forecast', (budget) => [amounts(budget, !hasStopped(budget) && forecastNote(budget)), warning(budget),
                !isForMembers(budget) && namesOf(budget).slice(0, NAMES_SHOWN).map(nameAtRisk)], 'meter', (budget) => budget.spent_nanos],
            ['Status', status],
            [`Resets (${zone()})`, (budget) => (budget.reset ? minute(budget.reset) : WINDOWS[budget.window]), 'when', (budget) => Date.parse(budget.reset) || Infinity],
            ['Actions', (budget) => mayChange && rowActions(budgetName(budget), {
                'Fix name': isNearMiss(budget) && isIdle(budget) && (() => respell(budget, budget.names[0].similar[0])),
                Raise: () => raiseBudget(budget), Edit: () => editBudget(budget), Delete: () => removeBudget(budget),
            }), 'buttons'],
        ], budgets.toSorted((a, b) => isRefusing(b) - isRefusing(a) || isAtRisk(b) - isAtRisk(a) || a.key_revoked - b.key_revoked), {
            ifEmpty: seesAll(me) ? empty('No budgets yet', 'Start with a monthly budget for the whole organisation.') : empty('No budget applies to you'),
        })),
        mayChange && templatesCard(await budgetTemplates(), addFrom),
        budgets.some(isForMembers) && await memberSpendingCard(org, me, raiseFor),
    ];
}
