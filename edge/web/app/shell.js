// SPDX-License-Identifier: Apache-2.0
// The frame around every page: the menu, the tabs, who is signed in, and what everybody must know.
import { NO_ORG, post } from './api.js';
import { capital } from './format.js';
import { ACCOUNT, MANUAL, entriesFor, linkTo, mayOpen } from './menu.js';
import { pausedBanner } from './pages/overview.js';
import { dutiesOf } from './people.js';
import { canOf } from './rights.js';
import { seesAll, sightText } from './sight.js';
import { h } from './ui/dom.js';
import { icon } from './ui/icons.js';
import { button } from './ui/parts.js';
import { leave } from './ui/ways.js';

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

function menu(me, org, page) {
    const entries = entriesFor(me, org);
    const folded = entries.filter(({ isFolded }) => isFolded);
    const isOpen = ({ pages }) => pages.includes(page);
    const item = (entry) => h('a', { href: linkTo(me, entry.pages[0]), 'aria-current': isOpen(entry) && 'true' }, icon(entry.icon), entry.title);
    return h('nav.menu', { 'aria-label': 'Menu' },
        entries.filter(({ isFolded }) => !isFolded).map(item),
        folded.length > 0 && h('details', { open: folded.some(isOpen) }, h('summary', seesAll(me) ? 'Whole organisation' : 'More'), folded.map(item)));
}

const pageLink = (me, page, open) => h('a', { href: linkTo(me, page), 'aria-current': page === open && 'page' }, page.title);

const tabBar = (me, tabs, open) => tabs.length > 1 && h('nav.tabs', { 'aria-label': 'Tabs' }, tabs.map((page) => pageLink(me, page, open)));

const person = (me) => h('div',
    Boolean(me.member) && h('p.name', me.name || me.email),
    h('p.note', [capital(me.role), me.label || me.team_name, ...dutiesOf(me)].filter(Boolean).join(' · ')));

export const alone = (content) => h('main.alone', brand(), content);

export const shell = ({ me, org, page, tabs = [], notice, content }, problem) => h('div.shell',
    h('header.side', h('div',
        button('Skip to the page', () => document.querySelector('h1')?.focus(), 'skip'),
        brand(org?.title, h('button.button', { 'aria-expanded': String(menuOpen), onclick: toggleMenu }, icon('menu'), 'Menu')),
        menu(me, org, page),
        h('div.account',
            person(me),
            [ACCOUNT, MANUAL].filter((one) => mayOpen(me, one)).map((one) => pageLink(me, one, page)),
            me.role === 'operator' && h('a', { href: '#/overview' }, 'All organisations'),
            h('button.plain', { onclick: signOut }, 'Sign out')))),
    h('main',
        h('div.notices', problem, notice, org?.paused && pausedBanner(org, canOf(me)('manage'))),
        h('div', tabBar(me, tabs, page), page?.filtered && !seesAll(me) && h('p.note.sight', sightText(me))),
        h('div.page', content)));
