// SPDX-License-Identifier: Apache-2.0
// The first page: the money, the budgets at risk, what happens right now, and the switch that stops all calls.
import { ApiError, get, list } from '../api.js';
import { balanceFigure, creditBanner } from '../credit.js';
import { isAtRisk, onDay } from '../budget-state.js';
import { count, day, minute, money, plural, sum, whose, zone } from '../format.js';
import { periodOf } from '../period.js';
import { MEASURES, gapBanner, nameLink, totalOf, usage, usageChart } from '../report.js';
import { link } from '../route.js';
import { stripeOffer } from '../stripe.js';
import { h } from '../ui/dom.js';
import { askWhy, typeToConfirm } from '../ui/form.js';
import { icon } from '../ui/icons.js';
import { badge, banner, bar, button, card, empty, figure, heading, table } from '../ui/parts.js';
import { sortedPart } from '../ui/sort.js';
import { attentionCard } from './attention.js';
import { topupBanner } from './auto-topup.js';
import { budgetName, countersOf, fullest, limitOf, meter, raiseFor } from './budgets.js';
import { countersTable } from './member-spending.js';
import { firstTryCard, tryLink } from './try.js';
import { welcomeCard } from './welcome.js';

const TOP = 6;
const BUDGETS_SHOWN = 4;
const RISKS_SHOWN = 6;
const COUNTS_ALL = 0.99; // a budget and a report are not read at the same instant

const pause = (org) => askWhy('org/pause', {}, {
    title: 'Pause all calls?',
    about: `Every new call of ${org.title} is refused at once, until somebody resumes. Calls that are running are still charged.`,
    fields: typeToConfirm(org.title),
    submit: 'Pause all calls',
    done: 'All calls are paused.',
});

const resume = () => askWhy('org/resume', {}, {
    title: 'Resume calls?',
    about: 'Applications can spend money again at once.',
    submit: 'Resume calls',
    style: 'primary',
    done: 'Calls are accepted again.',
});

export const pausedBanner = (org, mayChange) =>
    banner('bad', `${org.title} is paused. Every new call is refused.`, mayChange && button('Resume calls', resume));

const firstStep = (org, can) => org.settled === 0 && org.open_holds === 0 && banner('good', ['No calls yet. Put an ', h('a', { href: link(can('keys') && !can('manage') ? 'my-keys' : 'keys') }, 'API key'),
    ' into your application, and its spend appears here.']);

const liveCard = (live) => card(
    { title: 'Live: the last 60 seconds', action: live.drift_nanos === 0 ? badge('The books balance', 'good') : badge('The books do not balance', 'bad') },
    h('dl.signals',
        figure('Started', count(live.opened), 'Holds opened'),
        figure('Charged', count(live.settled), ['Settled for ', money(live.spent_nanos)]),
        figure('Not charged', count(live.released), 'Holds released'),
        figure('Over budget', count(live.refused_402), 'Refused (402)'),
        figure('Too fast', count(live.refused_429), 'Refused (429)'),
        figure('Blocked', count(live.blocked), 'By a guardrail'),
        figure('Out of money', count(live.negative_attempts), 'Overdrafts refused'),
        figure('Unaccounted', money(live.drift_nanos), 'Drift; must be zero')));

/** A batch is the one reason why money stays on hold for hours. */
async function batchesCard() {
    const { batches = [] } = await get('batch/list').catch(asProblem);
    const running = batches.filter((batch) => !batch.ended);
    return running.length > 0 && card(
        { title: 'Running batches', about: 'The most that a batch can cost stays on hold until it ends, which can take a day. Then only what it has used is charged.' },
        table([
            ['Batch', (batch) => String(batch.batch)],
            ['Started', (batch) => minute(Date.parse(batch.created))],
            ['Model', (batch) => batch.model],
            ['Requests', (batch) => count(batch.lines), 'number'],
            ['On hold', (batch) => money(batch.held_nanos), 'number'],
        ], running));
}

function topCard(title, by, rows, href) {
    const all = sum(rows, (row) => row.spent_nanos);
    const top = rows.filter((row) => row.spent_nanos > 0 && row[by]);
    const item = (row) => h('li', h('div.spread', h('span.name', nameLink(row, by)), money(row.spent_nanos)), bar(row.spent_nanos / all));
    return card({ title, action: h('a', { href }, `All ${by}s`) },
        top.length > 0 ? h('ul.list', top.map(item)) : empty(`No ${by}s in this period`));
}

const allBudgets = () => h('a', { href: link('budgets') }, 'All budgets');

/** A counter under a budget for each name is called after its name. */
const budgetItem = (budget) => h('li', h('div.name', budget.selector === '*' ? whose(budget) : budgetName(budget)), meter(budget));

const budgetsCard = (budgets, title) => card({ title, action: allBudgets() },
    budgets.length > 0
        ? h('ul.list', budgets.slice(0, BUDGETS_SHOWN).map(budgetItem))
        : empty('No budgets to show', 'A budget stops calls before they overspend.'));

/** The organisation's own budgets come first; then those that are used up, then the others by their day. */
function riskCard(budgets, risks) {
    const rank = (budget) => (budget.scope === 'org' ? -1 : Date.parse(budget.runs_out) || 0);
    const shown = risks.toSorted((a, b) => rank(a) - rank(b)).slice(0, RISKS_SHOWN);
    if (risks.length === 0) {
        const early = budgets.filter((budget) => budget.outlook === 'too_early').length;
        return budgets.some((budget) => budget.outlook) && card({ // nodes before 0.6.0 tell none
            title: 'No budget is at risk', action: allBudgets(),
            about: early > 0 ? `It is too early for the forecast of ${plural(early, 'budget')}.` : 'None is on pace to run out.',
        });
    }
    return card({ title: 'Budgets at risk', about: risks.length > shown.length && `${shown.length} of ${count(risks.length)}`, action: allBudgets() },
        h('ul.list.at-risk', shown.map(budgetItem)));
}

const refusedCard = (refused, activity, mayChange) => refused.length > 0 && card(
    { title: 'Members who are refused', about: refused.length > RISKS_SHOWN && [`${RISKS_SHOWN} of ${count(refused.length)}. `, sortedPart()], action: allBudgets() },
    countersTable(refused.slice(0, RISKS_SHOWN), activity, mayChange && raiseFor));

/** The lowest monthly budget that counts all calls. One that was made in this month may lack the earlier ones. */
const budgetOfMonth = (budgets, spent) => budgets
    .filter((one) => one.scope === 'org' && one.window === 'monthly' && one.models.length === 0 && one.limit !== null && one.outlook)
    .filter((one) => one.spent_nanos >= COUNTS_ALL * spent)
    .sort((a, b) => limitOf(a) - limitOf(b))[0];

/** month: the answer of `usage` for this month; it has no `usage` if reports do not work. */
function forecastFigure(month, budgets) {
    const [all] = month.usage ?? [];
    const budget = budgetOfMonth(budgets, all?.spent_nanos ?? 0);
    const nanos = (budget ?? all)?.forecast_nanos;
    if (nanos === undefined) {
        return (budget || month.usage) && figure('Forecast', 'Too early',
            budget?.forecast_from ? `It comes ${onDay(budget.forecast_from)}` : 'It needs three days of this month');
    }
    const end = `By ${day(Date.parse(budget?.reset ?? month.period.until) - 1)}`;
    if (!budget) {
        return figure('Forecast', money(nanos), `${end}, at this pace`);
    }
    if (budget.outlook === 'used_up' && budget.mode !== 'alert_only') {
        return figure('Forecast', 'Used up', h('span.warning', 'The budget of ', money(limitOf(budget)), ` starts again ${onDay(budget.reset)}`));
    }
    const over = nanos - limitOf(budget);
    const verdict = [money(Math.abs(over)), over > 0 ? ' over' : ' under', ' the budget of ', money(limitOf(budget))];
    return figure('Forecast', money(nanos), [`${end}: `, h('span', { class: over > 0 ? 'warning' : undefined }, verdict)]);
}

const failedFigure = ({ errors }) => (errors > 0
    ? figure('Failed', h('span.caution', count(errors)), h('a', { href: link('calls', { event: 'failed' }) }, 'See the causes'))
    : figure('Failed', '0', 'Errors at providers'));

const questions = () => card({}, h('ul.questions', [
    ['What changed since last week?', link('usage', { period: '7d', compare: 1 })],
    ['What did each team spend last month?', link('teams', { period: 'last-month' })],
].map(([text, href]) => h('li', h('a', { href }, text)))));

/** The balance and the pause button must work while reports do not. */
function asProblem(error) {
    if (!(error instanceof ApiError) || [0, 401].includes(error.status)) {
        throw error;
    }
    return { problem: banner('warn', `Reports are not available. ${error.message}`) };
}

async function reports(period) {
    const [models, customers, chart, problem] = await Promise.all([
        usage(period, { by: 'model', top: TOP }), usage(period, { by: 'customer', top: TOP }),
        usageChart(period, 'team', MEASURES.spent), gapBanner(period)]);
    return { total: totalOf(models), models, customers, chart, problem };
}

/** What counts the present. A past period has none of it. */
async function outlook(org, mayChange) {
    const [budgets, month] = await Promise.all([list('budget'), get('usage', { month: 'this', partial: true }).catch(asProblem)]);
    const { names, activity, refused, isRefused } = await countersOf(org, budgets);
    const risks = [...fullest(budgets).filter((budget) => isAtRisk(budget) && !isRefused(budget)), ...names];
    const others = fullest(budgets).filter((budget) => !isAtRisk(budget) && !isRefused(budget));
    return {
        forecast: forecastFigure(month, budgets),
        refused: refusedCard(refused, activity, mayChange),
        risks: (risks.length > 0 || refused.length === 0) && riskCard(budgets, risks),
        others: (others.length > 0 || risks.length === 0) && budgetsCard(others, risks.length > 0 ? 'Other budgets' : 'Fullest budgets'),
    };
}

export async function overviewPage(view) {
    const { org, me, can, mayChange } = view;
    const period = periodOf(org);
    const byCard = await stripeOffer().then(Boolean, () => false);
    const [{ total, models, customers, chart, problem }, live, { forecast, refused, risks, others }, billing, batches, attention, tryCard] = await Promise.all([
        reports(period).catch(asProblem), get('live').catch(asProblem), period.isPast ? {} : outlook(org, mayChange), byCard && get('billing/show').catch(asProblem),
        !period.isPast && org.open_holds > 0 && batchesCard(), attentionCard(me), firstTryCard(view)]);
    const aboutMoney = (me.role === 'owner' && welcomeCard(org, byCard)) || creditBanner(org, byCard);
    return [
        heading('Overview', `What ${org.title} spends on AI models.`, period.picker, !tryCard && tryLink(can),
            mayChange && !org.paused && button([icon('pause'), 'Pause all calls'], () => pause(org), 'caution')),
        // The form below keeps its place, and so its focus, while these come and go.
        h('div.stack', problem, billing && topupBanner(billing, can('own') && !org.deleted), aboutMoney),
        tryCard?.(),
        attention,
        !aboutMoney && !problem && firstStep(org, can),
        refused,
        h('dl.figures',
            total && figure('Spent', money(total.spent_nanos), period.isPast ? period.span : period.title),
            forecast,
            !period.isPast && balanceFigure(org),
            total && figure('Calls', count(total.calls),
                total.calls > 0 ? [money(Math.round(total.spent_nanos / total.calls)), ' on average'] : period.title),
            total && figure('Refused', count(total.refused),
                total.refused > 0 ? h('a', { href: link('calls', { event: 'refused' }) }, 'See why') : 'Stopped before any cost'),
            total && failedFigure(total)),
        risks,
        batches,
        org.settled > 0 && questions(),
        chart && card({ title: 'Spend by team', action: h('span.note', `By the ${period.step}, ${zone()}`) }, chart),
        !live.problem && liveCard(live),
        h('div.columns', others, total && [
            topCard('Top customers', 'customer', customers, link('customers')),
            topCard('Top models', 'model', models, link('usage', { by: 'model' })),
        ]),
    ];
}
