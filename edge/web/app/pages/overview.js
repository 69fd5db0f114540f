// SPDX-License-Identifier: Apache-2.0
// The first page: the money, what happens right now, and the switch that stops all calls.
import { ApiError, get, list, post } from '../api.js';
import { balanceFigure, creditBanner } from '../credit.js';
import { count, day, money, sum, wholeDollars, zone } from '../format.js';
import { periodOf } from '../period.js';
import { MEASURES, gapBanner, nameLink, totalOf, usage, usageChart } from '../report.js';
import { link } from '../route.js';
import { h } from '../ui/dom.js';
import { ask, reasonField, typeToConfirm } from '../ui/form.js';
import { icon } from '../ui/icons.js';
import { badge, banner, bar, button, card, empty, figure, heading } from '../ui/parts.js';
import { budgetName, fullest, meter } from './budgets.js';
import { welcomeCard } from './welcome.js';

const TOP = 6;
const BUDGETS_SHOWN = 4;

const pause = (org) => ask({
    title: 'Pause all calls?',
    about: `Every new call of ${org.title} is refused at once, until somebody resumes. Calls that are running are still charged.`,
    fields: [typeToConfirm(org.title), reasonField()],
    submit: 'Pause all calls',
    style: 'danger',
    send: (values) => post('org/pause', values),
    done: 'All calls are paused.',
});

const resume = () => ask({
    title: 'Resume calls?',
    about: 'Applications can spend money again at once.',
    fields: reasonField(),
    submit: 'Resume calls',
    send: (values) => post('org/resume', values),
    done: 'Calls are accepted again.',
});

export const pausedBanner = (org, mayChange) =>
    banner('bad', `${org.title} is paused. Every new call is refused.`, mayChange && button('Resume calls', resume));

const firstStep = (org, can) => org.settled === 0 && banner('good', ['No calls yet. Put an ', h('a', { href: link(can('keys') && !can('manage') ? 'my-keys' : 'keys') }, 'API key'),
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

function topCard(title, by, rows, href) {
    const all = sum(rows, (row) => row.spent_nanos);
    const top = rows.filter((row) => row.spent_nanos > 0 && row[by]);
    const item = (row) => h('li', h('div.spread', h('span.name', nameLink(row, by)), money(row.spent_nanos)), bar(row.spent_nanos / all));
    return card({ title, action: h('a', { href }, `All ${by}s`) },
        top.length > 0 ? h('ul.list', top.map(item)) : empty(`No ${by}s in this period`));
}

const budgetsCard = (budgets) => card({ title: 'Fullest budgets', action: h('a', { href: link('budgets') }, 'All budgets') },
    budgets.length > 0
        ? h('ul.list', budgets.slice(0, BUDGETS_SHOWN).map((budget) => h('li', h('div.name', budgetName(budget)), meter(budget))))
        : empty('No budgets to show', 'A budget stops calls before they overspend.'));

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

export async function overviewPage({ org, me, can, mayChange }) {
    const period = periodOf(org);
    const [{ total, models, customers, chart, problem }, live, budgets] =
        await Promise.all([reports(period).catch(asProblem), get('live').catch(asProblem), list('budget')]);
    return [
        heading('Overview', `What ${org.title} spends on AI models.`, period.picker,
            mayChange && !org.paused && button([icon('pause'), 'Pause all calls'], () => pause(org), 'caution')),
        problem,
        (me.role === 'owner' && welcomeCard(org)) || creditBanner(org) || (!problem && firstStep(org, can)),
        h('dl.figures',
            total && figure('Spent', money(total.spent_nanos), period.elapsed && total.spent_nanos > 1e9
                ? `On pace for ${wholeDollars(total.spent_nanos / period.elapsed)} by ${day(period.times.at(-1))}` : period.title),
            balanceFigure(org),
            total && figure('Calls', count(total.calls),
                total.calls > 0 ? [money(Math.round(total.spent_nanos / total.calls)), ' on average'] : period.title),
            total && figure('Refused', count(total.refused), 'Stopped before any cost')),
        chart && card({ title: 'Spend by team', action: h('span.note', `By the ${period.step}, ${zone()}`) }, chart),
        !live.problem && liveCard(live),
        h('div.columns', budgetsCard(fullest(budgets)), total && [
            topCard('Top customers', 'customer', customers, link('customers')),
            topCard('Top models', 'model', models, link('usage', { by: 'model' })),
        ]),
    ];
}
