// SPDX-License-Identifier: Apache-2.0
// The dashboard's pages: the menu entry under which each is a tab, and who sees it.
// Rights alone decide who can open a page. The other rules here only keep the menu short.
import { accessPage } from './pages/access.js';
import { accountPage } from './pages/account.js';
import { alertsPage } from './pages/alerts.js';
import { auditPage } from './pages/audit.js';
import { billingPage, statementsPage } from './pages/billing.js';
import { budgetsPage } from './pages/budgets.js';
import { callsPage } from './pages/calls.js';
import { clusterPage } from './pages/cluster.js';
import { customersPage } from './pages/customers.js';
import { guardrailsPage } from './pages/guardrails.js';
import { keysPage } from './pages/keys.js';
import { limitsPage } from './pages/limits.js';
import { manualPage } from './pages/manual.js';
import { membersPage } from './pages/members.js';
import { modelsPage } from './pages/models.js';
import { myKeysPage } from './pages/my-keys.js';
import { overviewPage } from './pages/overview.js';
import { providersPage } from './pages/providers.js';
import { settingsPage } from './pages/settings.js';
import { invoicePage } from './pages/statements.js';
import { teamsPage } from './pages/teams.js';
import { tryPage } from './pages/try.js';
import { usagePage } from './pages/usage.js';
import { canOf } from './rights.js';
import { link } from './route.js';
import { hasCustomers, isBilled } from './selling.js';
import { seesAll } from './sight.js';
import { withNameFilters } from './ui/names.js';

/** @import { Me, Org } from '../answers.ts' */
/**
 * @typedef {object} Page
 * @property {string} name its address after "#/"
 * @property {string} title
 * @property {Function} render
 * @property {string[]} [needs] the rights without which it does not open
 * @property {(org: Org, me: Me) => boolean | Promise<boolean>} [when] If this is false, the page has a tab only while it is open.
 * @property {number} [developer] its place among the pages that a developer sees first
 * @property {number} [lead] the same, if the developer is a lead
 * @property {boolean} [byMember] Its tab shows a developer's own calls.
 * @property {boolean} [byTeam] Its tab shows a lead's own team.
 * @property {boolean} [filtered] Its figures depend on what the person may see (sight.js).
 * @property {boolean} [installation] It is about the whole installation, and is for those who see the providers.
 * @property {boolean} [anywhere] It needs no organisation.
 */
/** @typedef {{ title: string, icon: string, pages: Page[] }} Entry */

const never = () => false;

/** An entry opens its first page. @type {Entry[]} */
const MENU = [
    { title: 'Overview', icon: 'overview', pages: [
        { name: 'overview', title: 'Overview', render: overviewPage, lead: 1, filtered: true },
        { name: 'try', title: 'Try a call', render: tryPage, needs: ['keys'], when: never },
    ] },
    { title: 'Usage', icon: 'usage', pages: [
        { name: 'usage', title: 'Usage', render: withNameFilters(usagePage), developer: 3, byMember: true, byTeam: true, filtered: true },
        { name: 'calls', title: 'Calls', render: withNameFilters(callsPage), byMember: true, byTeam: true, filtered: true },
        { name: 'customers', title: 'Customers', render: customersPage, when: hasCustomers, filtered: true },
        { name: 'billing', title: 'Billing', render: billingPage, when: (org, me) => seesAll(me) && isBilled(org) },
        { name: 'statements', title: 'Statements', render: statementsPage, needs: ['books'], when: async (org) => !await isBilled(org) },
        { name: 'invoice', title: 'Invoice', render: invoicePage, needs: ['books'], when: never },
    ] },
    { title: 'Budgets', icon: 'budgets', pages: [
        { name: 'budgets', title: 'Budgets', render: budgetsPage, filtered: true },
        { name: 'limits', title: 'Rate limits', render: limitsPage },
        { name: 'alerts', title: 'Alerts', render: alertsPage, filtered: true },
    ] },
    { title: 'Keys', icon: 'keys', pages: [
        { name: 'keys', title: 'API keys', render: keysPage, filtered: true },
        { name: 'my-keys', title: 'My keys', render: myKeysPage, needs: ['account'], developer: 2 },
        { name: 'access', title: 'Admin tokens', render: accessPage, needs: ['access'] },
    ] },
    { title: 'People', icon: 'members', pages: [
        { name: 'members', title: 'Members', render: membersPage, lead: 4, byTeam: true, filtered: true },
        { name: 'teams', title: 'Teams', render: teamsPage, filtered: true },
    ] },
    { title: 'Models', icon: 'models', pages: [
        { name: 'models', title: 'Models and prices', render: modelsPage, developer: 5 },
        { name: 'providers', title: 'Providers', render: providersPage, installation: true },
        { name: 'guardrails', title: 'Guardrails', render: guardrailsPage },
    ] },
    { title: 'Settings', icon: 'settings', pages: [
        { name: 'settings', title: 'Settings', render: settingsPage, needs: ['access'] },
        { name: 'audit', title: 'Audit log', render: auditPage, needs: ['audit'] },
        { name: 'cluster', title: 'Cluster', render: clusterPage, installation: true },
    ] },
];

// The links to these two pages stand below the menu.
/** @type {Page} */
export const ACCOUNT = { name: 'account', title: 'Account', render: accountPage, needs: ['account'] };
/** @type {Page} */
export const MANUAL = { name: 'manual', title: 'Manual', render: manualPage, needs: ['manage'], anywhere: true };

/** @param {string} name */
export const pageNamed = (name) => [...MENU.flatMap(({ pages }) => pages), ACCOUNT, MANUAL].find((page) => page.name === name);

/** @param {Page} page */
export const needsOrg = (page) => !page.installation && !page.anywhere;

/** @param {Me} me @param {Page} page */
export const mayOpen = (me, page) => (page.installation ? Boolean(me.sees_providers) : canOf(me)(...page.needs ?? []));

/** @param {Me} me */
const isDeveloper = (me) => me.role === 'member';

/** @param {Me} me @param {Page} page */
export function linkTo(me, page) {
    const narrows = isDeveloper(me) && seesAll(me) && !me.finance;
    if (narrows && page.byTeam && me.lead) {
        return link(page.name, { team: `#${me.team}` });
    }
    if (narrows && page.byMember) {
        return link(page.name, { member: `#${me.member}` });
    }
    return link(page.name);
}

const LAST = Number.MAX_SAFE_INTEGER;

/**
 * The entries with the pages that this person can open. An entry with one page is called after that page.
 * A developer's pages come first, and the entries without one are folded away.
 * @param {Me} me
 * @param {Org | null} [org] absent while the operator has chosen none
 */
export function entriesFor(me, org) {
    const place = (/** @type {Page} */ page) => (isDeveloper(me) && (page.developer || (me.lead && page.lead))) || LAST;
    return MENU.flatMap((entry) => {
        const pages = entry.pages.filter((page) => mayOpen(me, page) && (org || !needsOrg(page))).sort((a, b) => place(a) - place(b));
        if (pages.length === 0) {
            return [];
        }
        const { title } = pages.length === 1 ? pages[0] : entry;
        return [{ ...entry, title, pages, isFolded: isDeveloper(me) && place(pages[0]) === LAST }];
    }).sort((a, b) => place(a.pages[0]) - place(b.pages[0]));
}

/**
 * The tabs of the entry to which the open page belongs.
 * @param {{ me: Me, org: Org, page: Page }} view
 */
export async function tabsFor({ me, org, page: open }) {
    const pages = entriesFor(me, org).find((entry) => entry.pages.includes(open))?.pages ?? [];
    const hasTab = await Promise.all(pages.map((page) => page === open || !page.when || page.when(org, me)));
    return pages.filter((_, i) => hasTab[i]);
}
