// SPDX-License-Identifier: Apache-2.0
// The first page: what is left, what fails, who is refused, who spends most, and the switch that stops all calls.
import { ApiError, get, list } from '../api.js';
import { namesAtRisk } from '../budget-state.js';
import { creditBanner } from '../credit.js';
import { count, minute, money, plural } from '../format.js';
import { raisableBy } from '../people.js';
import { periodOf } from '../period.js';
import { link } from '../route.js';
import { bySight, seesAll, withoutRanking } from '../sight.js';
import { stripeOffer } from '../stripe.js';
import { h } from '../ui/dom.js';
import { askWhy, typeToConfirm } from '../ui/form.js';
import { icon } from '../ui/icons.js';
import { badge, banner, button, card, figure, heading, table } from '../ui/parts.js';
import { attentionCard } from './attention.js';
import { topupBanner } from './auto-topup.js';
import { againstLastMonth } from './changes.js';
import { hasManyKeys } from './key-search.js';
import { budgetCards, forecastFigure, leftFigure, ownLeftFigure } from './outlook.js';
import { refusedKeysCard, spendReports } from './spenders.js';
import { firstTryCard, tryLink } from './try.js';
import { neverHadMoney, nextStepsCard } from './welcome.js';

const pause = (org) => askWhy('org/pause', {}, {
    title: 'Pause all calls?',
    about: `Every new call from ${org.title} is refused immediately, until someone resumes calls. Calls that are running are still charged.`,
    fields: typeToConfirm(org.title),
    submit: 'Pause all calls',
    done: 'All calls are paused.',
});

const resume = () => askWhy('org/resume', {}, {
    title: 'Resume calls?',
    about: 'Applications can spend money again immediately.',
    submit: 'Resume calls',
    style: 'primary',
    done: 'Calls are accepted again.',
});

export const pausedBanner = (org, mayChange) =>
    banner('bad', `${org.title} is paused. Every new call is refused.`, mayChange && button('Resume calls', resume));

const firstStep = (org, can) => org.settled === 0 && org.open_holds === 0 && banner('good', ['No calls yet. Put an ', h('a', { href: link(can('keys') && !can('manage') ? 'my-keys' : 'keys') }, 'API key'),
    ' into your application, and its spend appears here.']);

const liveCard = (live) => h('details.card.live',
    h('summary', 'Live: the last 60 seconds', live.drift_nanos === 0 ? badge('All money accounted for', 'good') : badge('Money unaccounted for', 'bad')),
    h('dl.signals',
        figure('Started', count(live.opened), 'Holds opened'),
        figure('Charged', count(live.settled), ['Settled for ', money(live.spent_nanos)]),
        figure('Not charged', count(live.released), 'Holds released'),
        figure('Over budget', count(live.refused_402), 'Refused (402)'),
        figure('Rate limited', count(live.refused_429), 'Refused (429)'),
        figure('Blocked', count(live.blocked), 'By a guardrail'),
        figure('Out of money', count(live.negative_attempts), 'Overdrafts refused'),
        figure('Unaccounted', money(live.drift_nanos), 'Drift; must be zero')));

/** A batch is the one reason why money stays on hold for hours. */
async function batchesCard() {
    const { batches = [] } = await get('batch/list').catch(asProblem);
    const running = batches.filter((batch) => !batch.ended);
    return running.length > 0 && card(
        { title: 'Running batches', about: 'The maximum cost of a batch stays on hold until it finishes, which can take a day. Only its actual usage is then charged.' },
        table([
            ['Batch', (batch) => String(batch.batch)],
            ['Started', (batch) => minute(Date.parse(batch.created))],
            ['Model', (batch) => batch.model],
            ['Requests', (batch) => count(batch.lines), 'number'],
            ['On hold', (batch) => money(batch.held_nanos), 'number'],
        ], running));
}

const failedFigure = ({ errors }) => (errors > 0
    ? figure('Failed', h('span.caution', count(errors)), h('a', { href: link('calls', { event: 'failed' }) }, 'See the causes'))
    : figure('Failed', '0', 'Provider errors'));

const refusedFigure = ({ refused }) => figure('Refused', h('span', { class: refused > 0 && 'caution' }, count(refused)),
    refused > 0 ? h('a', { href: link('calls', { event: 'refused' }) }, 'See why') : 'Stopped before any cost');

const questions = (can) => card({}, h('ul.questions', [
    ['What changed since last week?', link('usage', { period: '7d', compare: 1 })],
    ['What did each team spend last month?', link('teams', { period: 'last-month' })],
    can('books') && ['What is on the statement?', link('statements')],
].filter(Boolean).map(([text, href]) => h('li', h('a', { href }, text)))));

/** The balance and the pause button must work while reports do not. */
function asProblem(error) {
    if (!(error instanceof ApiError) || [0, 401].includes(error.status)) {
        throw error;
    }
    return { problem: banner('warn', `Reports are not available. ${error.message}`) };
}

/** What counts the present. A past period has none of it. */
async function outlook(org, me) {
    const [budgets, month] = await Promise.all([list('budget'), get('usage', { month: 'this', partial: true }).catch(asProblem)]);
    const cards = budgetCards(withoutRanking(me, budgets), await namesAtRisk(budgets), await raisableBy(me));
    if (!seesAll(me)) { // The forecast of the organisation's budget is not this person's.
        return { left: await ownLeftFigure(me), forecast: forecastFigure(month, []), ...cards };
    }
    return { left: leftFigure(org, budgets), forecast: forecastFigure(month, budgets), ...cards };
}

export async function overviewPage(view) {
    const { org, me, can, mayChange } = view;
    const period = periodOf(org);
    const isWhole = seesAll(me); // Otherwise the ledger tells 0 for the organisation's balance and counts.
    const byCard = isWhole && await stripeOffer().then(Boolean, () => false);
    const [{ total, spenders, rankings, chart, problem }, live, { left, forecast, refused, risks, others }, billing, batches, attention, tryCard] = await Promise.all([
        spendReports(period, me).catch(asProblem), get('live').catch(asProblem), period.isPast ? {} : outlook(org, me), byCard && get('billing/show').catch(asProblem),
        !period.isPast && (org.open_holds > 0 || !isWhole) && batchesCard(), attentionCard(me), isWhole && firstTryCard(view)]);
    // The card reads the usage of every key.
    const refusedKeys = !refused && total?.refused > 0 && !hasManyKeys(org)
        && await refusedKeysCard(period).catch((error) => asProblem(error).problem);
    const { comparison } = total && period.name === 'month' ? await againstLastMonth(org).catch(asProblem) : {};
    const steps = !period.isPast && await nextStepsCard(view, byCard);
    const aboutMoney = isWhole && !(steps && neverHadMoney(org)) && creditBanner(org, byCard);
    const whoSpends = bySight(me, { all: `${org.title} spends`, team: 'your team spends', own: 'you spend' });
    const cards = h('div.columns', refused || refusedKeys, risks, spenders);
    return [
        heading('Overview', `What ${whoSpends} on AI models.`, period.picker, !tryCard && tryLink(can),
            mayChange && !org.paused && button([icon('pause'), 'Pause all calls'], () => pause(org), 'caution')),
        // The form below keeps its place, and so its focus, while these come and go.
        h('div.stack', problem, Boolean(live.drift_nanos) && banner('bad', 'The balance differs from the sum of all transactions. The Holdfast operator must audit the ledger.'),
            billing && topupBanner(billing, can('own') && !org.deleted), aboutMoney, tryCard && steps),
        tryCard && tryCard(),
        attention,
        h('div.stack', !tryCard && steps, isWhole && !steps && !aboutMoney && !problem && firstStep(org, can)),
        h('dl.figures',
            left,
            total && figure('Spent', money(total.spent_nanos), [h('div', period.isPast ? period.span : period.title), plural(total.calls, 'call'), comparison]),
            forecast,
            total && [failedFigure(total), refusedFigure(total)]),
        refused || refusedKeys ? [cards, chart] : [chart, cards],
        batches,
        h('div.columns', rankings, others),
        org.settled > 0 && questions(can),
        isWhole && !live.problem && liveCard(live),
    ];
}
