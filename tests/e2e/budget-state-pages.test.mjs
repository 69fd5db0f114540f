// SPDX-License-Identifier: Apache-2.0
// F70: commands, the admin API and the pages agree on a budget's state.
import assert from 'node:assert/strict';
import test from 'node:test';
import { DESKTOP, launchBrowser, titled, upToDate, visit } from './lib/dashboard.mjs';
import { join, startWithPeople } from './lib/people.mjs';
import { type } from './lib/receivers.mjs';
import { Tenant, chat, importPrices, post, priced } from './lib/tenant.mjs';

const states = (rows) => rows.map((row) => [row.budget, row.state, row.refusing_since]);

test('F70_every_command_and_page_says_refusing_since_the_same_time_until_a_raise', async (t) => {
    const browser = await launchBrowser();
    t.after(() => browser.close());
    const { cluster, url } = await startWithPeople(t, { mail: false });
    await importPrices(cluster, { flat: priced({ input_cost_per_request: '3' }) });
    const acme = await Tenant.create(cluster, 'acme', { deposit: '100' });
    await acme.ctl('team', 'create', '--name', 'research');
    const mia = await join(cluster, 'acme', 'mia@example.com', 'admin', ['--team', 'research']);
    const { api_key: key } = await mia.ok('key/create', { label: 'laptop', personal: true });
    const budgets = [];
    for (const [scope, subject] of [['org', null], ['team', 'research'], ['key', 'laptop'], ['member', '*']]) {
        budgets.push(await acme.budget(scope, subject, '5'));
    }
    for (const status of [200, 402, 402]) {
        assert.equal((await post(cluster.edgeUrl(1), key, chat('flat'))).status, status);
        await acme.quiet();
    }

    const { budgets: listed } = await acme.ctl('budget', 'list');
    const since = listed[0].refusing_since;
    const expected = budgets.map((budget) => [budget, 'refusing', since]);
    const inStatus = async () => JSON.parse((await type(cluster, 'holdfastctl status --json')).stdout).refusing_budgets;
    const shown = await Promise.all(budgets.map((budget) => acme.ctl('budget', 'show', '--budget', String(budget))));
    for (const rows of [listed, shown, await inStatus(), (await mia.ok('budget/list')).budgets, (await mia.ok('budget/list?at_risk=yes')).budgets]) {
        assert.deepEqual(states(rows), expected);
    }
    assert.deepEqual(states((await mia.ok('budget/members')).budgets), expected.slice(3));
    assert.deepEqual([listed[3].fullest_email, listed[3].fullest_left, listed[3].refusing_count], [mia.email, '2.00', 1]);

    const page = await browser.newPage({ viewport: DESKTOP });
    const [name, value] = mia.headers.cookie.split('=');
    await page.context().addCookies([{ name, value, url }]);
    await page.goto(`${url}/#/my-keys`);
    await titled(page, 'My keys');
    const titles = ['Overview', 'Budgets', 'Teams', 'API keys', 'Members', 'My keys'];
    async function textOf(title) {
        await visit(page, title);
        await upToDate(page);
        return page.locator('main').innerText();
    }
    for (const title of titles) {
        const text = await textOf(title);
        assert.match(text, new RegExp(`Refusing since .*${since.slice(11, 16)}`), title);
        assert.doesNotMatch(text, /On pace|runs out (today|on)|No budget is at risk/, title);
    }
    assert.doesNotMatch(await textOf('Budgets'), /Refuse calls/);
    assert.deepEqual(await page.locator('tr', { hasText: /Refusing.*Refusing/ }).allTextContents(), []);

    for (const budget of budgets) {
        await acme.ctl('budget', 'put', '--budget', String(budget), '--limit', '50');
    }
    assert.deepEqual(states((await acme.ctl('budget', 'list')).budgets), budgets.map((budget) => [budget, 'unknown', undefined]));
    assert.deepEqual(await inStatus(), []);
    for (const title of titles) {
        assert.doesNotMatch(await textOf(title), /Refusing|On track|No budget is at risk/, title);
    }
});
