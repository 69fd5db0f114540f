// SPDX-License-Identifier: Apache-2.0
// The quickstart's made-up company on a cluster, and its dashboard in Debian's Chromium.
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import axe from 'axe-core';
import { program, root } from './place.mjs';
import { run } from './process.mjs';
import { files } from './programs.mjs';
import { Tenant, edgesReady } from './tenant.mjs';

export const WITH_DASHBOARD = { nodes: 1, edges: 1, initArgs: ['--web-port', '0'] };
export const DESKTOP = { width: 1360, height: 900 };
export const PHONE = { width: 360, height: 740 };

export async function makeCompany(cluster) {
    const PATH = `${dirname(program('holdfastctl'))}:${process.env.PATH}`;
    await run(join(root, 'tools/demo/company'), [join(cluster.dir, 'keys')],
        { env: { ...cluster.env, PATH, HOLDFAST_CTL_CONF: join(cluster.dir, 'ctl.conf') } });
    await edgesReady(cluster);
    return new Tenant(cluster, (await cluster.ctl('org', 'show', '--org', 'acme')).org);
}

/** Returns the status of each call. */
export async function companyCalls(cluster, count) {
    const { stdout } = await run(join(root, 'tools/demo/calls'),
        [join(cluster.dir, 'keys'), cluster.edgeUrl(1), join(cluster.dir, files.webCa), String(count)], { deadlineMs: 120_000 });
    return stdout.trim().split('\n').map(Number);
}

/** Chromium without its windows and services, which takes half the CPU. */
export const BROWSER = '/usr/bin/chromium-headless-shell';

export const launchBrowser = async (...args) => (await import('playwright-core')).chromium.launch({
    executablePath: BROWSER, args: ['--disable-gpu', '--disable-lcd-text', '--font-render-hinting=none', ...args],
});

export const titled = (page, name) => page.getByRole('heading', { level: 1, name, exact: true }).waitFor();

/** Waits until the page shows its address and the last change. Before that it is dimmed, and its rows may move. */
export const upToDate = (page) => page.locator('#app.loading').waitFor({ state: 'detached' });

/** Presses a button. One such as "Delete NAME" can be in its row's menu, which is then opened first. */
export async function pressButton(place, name) {
    const named = (text) => place.getByRole('button', { name: text, exact: true });
    const [, row] = /^(?:Block key|Rotate|Delete|Revoke|Remove) (.*)/.exec(name) ?? [];
    if (row === undefined) {
        await named(name).click();
        return;
    }
    await named(name).or(named(`More actions for ${row}`)).click();
    const menu = named(name).page().locator('.row-menu');
    if (await menu.isVisible()) {
        await menu.getByRole('button', { name, exact: true }).click();
    }
}

/** Opens "More options" if the dialog's field of this label is folded away there. */
export async function unfold(dialog, label) {
    await dialog.waitFor();
    const fields = dialog.getByLabel(label);
    if (await fields.filter({ visible: true }).count() === 0) {
        await dialog.getByText('More options').click();
    }
}

/** Signing out loads the dashboard anew. */
export const signOut = (page) => Promise.all([page.waitForEvent('load'), page.getByRole('button', { name: 'Sign out', exact: true }).click()]);

/** The entries of the menu, each with its tabs. */
const MENU = {
    Overview: ['Overview'],
    Usage: ['Usage', 'Calls', 'Customers', 'Billing', 'Statements'],
    Budgets: ['Budgets', 'Rate limits', 'Alerts'],
    Keys: ['API keys', 'My keys', 'Admin tokens'],
    People: ['Members', 'Teams'],
    Models: ['Models and prices', 'Providers', 'Guardrails'],
    Settings: ['Settings', 'Audit log', 'Cluster'],
};

const entries = (page) => page.locator('.menu a');
const tabs = (page) => page.locator('.tabs a');

/** Clicks on an entry of the menu. On a phone the menu is closed, and a developer's has a fold. */
async function openEntry(page, entry) {
    if (!await page.locator('.menu').isVisible()) {
        await page.getByRole('button', { name: 'Menu' }).click();
    }
    if (!await entry.isVisible()) {
        await page.locator('.menu summary').click();
    }
    await entry.click();
    await entry.and(page.locator('[aria-current]')).waitFor({ state: 'attached' });
    await upToDate(page);
}

/** The titles of all pages that the menu and its tabs offer. It opens each entry, and then returns to the present page. */
export async function pageTitles(page) {
    await entries(page).first().waitFor({ state: 'attached' });
    const [address, heading] = [page.url(), await page.locator('h1').textContent()];
    const titles = [];
    for (const entry of await entries(page).all()) {
        await openEntry(page, entry);
        titles.push(...await tabs(page).count() > 0 ? await tabs(page).allTextContents() : [await page.locator('h1').textContent()]);
    }
    await page.evaluate((to) => location.assign(to), address.includes('#') ? address : `${address}#/`);
    await titled(page, heading);
    await upToDate(page);
    return titles;
}

/** Opens a page by the menu and its tab. An entry with only one page has that page's title. */
export async function visit(page, title) {
    const [name] = Object.entries(MENU).find(([, titles]) => titles.includes(title));
    const entry = entries(page).filter({ hasText: new RegExp(`^(${name}|${title})$`) });
    await upToDate(page);
    const isOpen = await entry.getAttribute('aria-current') && await tabs(page).count() > 0;
    if (!isOpen) {
        await openEntry(page, entry);
    }
    if (isOpen || await tabs(page).count() > 0 && await page.locator('.tabs [aria-current]').textContent() !== title) {
        await tabs(page).getByText(title, { exact: true }).click();
    }
    await titled(page, title);
    await upToDate(page);
}

/** How a page is looked at: narrow and dark, at last wide and light. With HOLDFAST_PICTURES in all four ways. */
export const LOOKS = [...process.env.HOLDFAST_PICTURES ? [['light', PHONE], ['dark', DESKTOP]] : [], ['dark', PHONE], ['light', DESKTOP]];

/** No finding of axe-core, and nothing wider than the window. */
export async function assertAccessible(page) {
    await upToDate(page);
    if (!await page.evaluate('Boolean(window.axe)')) {
        await page.evaluate(axe.source);
    }
    const findings = await page.evaluate(async () => {
        const { violations } = await window.axe.run({ preload: false, resultTypes: ['violations'] });
        const { scrollWidth, clientWidth } = document.documentElement;
        return violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`).concat(scrollWidth > clientWidth ? 'too wide' : []);
    });
    assert.deepEqual(findings, [], `${await page.title()}: ${findings}`);
}
