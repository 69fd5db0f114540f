// SPDX-License-Identifier: Apache-2.0
// The frame around every page: the menu, who is signed in, and what everybody must know.
import { NO_ORG, post } from './api.js';
import { capital } from './format.js';
import { accessPage } from './pages/access.js';
import { accountPage } from './pages/account.js';
import { alertsPage } from './pages/alerts.js';
import { auditPage } from './pages/audit.js';
import { billingPage } from './pages/billing.js';
import { budgetsPage } from './pages/budgets.js';
import { callsPage } from './pages/calls.js';
import { clusterPage } from './pages/cluster.js';
import { customersPage } from './pages/customers.js';
import { guardrailsPage } from './pages/guardrails.js';
import { keysPage } from './pages/keys.js';
import { limitsPage } from './pages/limits.js';
import { membersPage } from './pages/members.js';
import { modelsPage } from './pages/models.js';
import { myKeysPage } from './pages/my-keys.js';
import { overviewPage, pausedBanner } from './pages/overview.js';
import { providersPage } from './pages/providers.js';
import { settingsPage } from './pages/settings.js';
import { invoicePage } from './pages/statements.js';
import { teamsPage } from './pages/teams.js';
import { tryPage } from './pages/try.js';
import { usagePage } from './pages/usage.js';
import { canOf } from './rights.js';
import { link } from './route.js';
import { h } from './ui/dom.js';
import { icon } from './ui/icons.js';
import { withNameFilters } from './ui/names.js';
import { button } from './ui/parts.js';
import { leave } from './ui/ways.js';

/** These pages are about the whole installation, so they need no organisation. */
export const INSTALLATION = [
    { name: 'providers', title: 'Providers', render: providersPage },
    { name: 'cluster', title: 'Cluster', render: clusterPage },
];

/** In the order of the menu. A page with a `group` begins one. needs: the rights without which it is absent. */
export const PAGES = [
    { name: 'my-keys', title: 'My keys', render: myKeysPage, group: 'Mine', needs: ['account'] },
    { name: 'overview', title: 'Overview', render: overviewPage, group: 'Spend' },
    { name: 'teams', title: 'Teams', render: teamsPage },
    { name: 'customers', title: 'Customers', render: customersPage },
    { name: 'usage', title: 'Usage', render: withNameFilters(usagePage) },
    { name: 'calls', title: 'Calls', render: withNameFilters(callsPage) },
    { name: 'models', title: 'Models and prices', render: modelsPage },
    { name: 'billing', title: 'Billing', render: billingPage },
    { name: 'budgets', title: 'Budgets', render: budgetsPage, group: 'Control' },
    { name: 'keys', title: 'API keys', render: keysPage },
    { name: 'limits', title: 'Rate limits', render: limitsPage },
    { name: 'guardrails', title: 'Guardrails', render: guardrailsPage },
    ...INSTALLATION,
    { name: 'members', title: 'Members', render: membersPage },
    { name: 'access', title: 'Admin tokens', render: accessPage, needs: ['access'] },
    { name: 'settings', title: 'Settings', render: settingsPage, needs: ['access'] },
    { name: 'alerts', title: 'Alerts', render: alertsPage, group: 'History' },
    { name: 'audit', title: 'Audit log', render: auditPage, needs: ['audit'] },
];

export const ACCOUNT = { name: 'account', title: 'Account', render: accountPage, needs: ['account'] };
export const INVOICE = { name: 'invoice', title: 'Invoice', render: invoicePage, needs: ['access'] };
export const TRY = { name: 'try', title: 'Try a call', render: tryPage, needs: ['keys'] };

export const mayOpen = (me, page) => (INSTALLATION.includes(page) ? Boolean(me.sees_providers) : canOf(me)(...page.needs ?? []));

let menuOpen = false; // on narrow screens

export function closeMenu() {
    menuOpen = false;
}

function toggleMenu({ currentTarget }) {
    menuOpen = !menuOpen;
    currentTarget.setAttribute('aria-expanded', menuOpen);
}

const signOut = () => post('session/end', {}, NO_ORG).then(() => leave());

const brand = (note, ...more) => h('div.brand',
    h('img', { src: 'web/logo.svg', alt: '', width: 32, height: 32 }),
    h('div', h('strong', 'Holdfast'), h('div.note', note)), more);

const groupOf = (page) => PAGES.slice(0, PAGES.indexOf(page) + 1).findLast(({ group }) => group).group;

const menu = (pages, current) => pages.map((page, i) => [
    (i === 0 || groupOf(page) !== groupOf(pages[i - 1])) && h('p', groupOf(page)),
    h('a', { href: link(page.name), 'aria-current': page === current && 'page' }, icon(page.name), page.title),
]);

const person = (me) => h('div',
    Boolean(me.member) && h('p.name', me.name || me.email),
    h('p.note', [capital(me.role), me.label || me.team_name].filter(Boolean).join(' · ')));

export const alone = (content) => h('main.alone', brand(), content);

export const shell = ({ me, org, page, notice, content }, problem) => h('div.shell',
    h('header.side', h('div',
        button('Skip to the page', () => document.querySelector('h1')?.focus(), 'skip'),
        brand(org?.title, h('button.button', { 'aria-expanded': String(menuOpen), onclick: toggleMenu }, icon('menu'), 'Menu')),
        h('nav', menu(PAGES.filter((one) => (org || INSTALLATION.includes(one)) && mayOpen(me, one)), page)),
        h('div.account',
            person(me),
            mayOpen(me, ACCOUNT) && h('a', { href: link('account'), 'aria-current': page === ACCOUNT && 'page' }, 'Account'),
            me.role === 'operator' && h('a', { href: '#/overview' }, 'All organisations'),
            h('button.plain', { onclick: signOut }, 'Sign out')))),
    h('main',
        h('div.notices', problem, notice, org?.paused && pausedBanner(org, canOf(me)('manage'))),
        h('div.page', content)));
