// SPDX-License-Identifier: Apache-2.0
// usage: node tests/e2e/page-times.mjs [CALLS]
// Fills the usage store with so many calls (10 million), and loads each page of the dashboard anew.
// Needs a release build with tests, and a quiet machine.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { DESKTOP, WITH_DASHBOARD, launchBrowser, makeCompany, pageTitles } from './lib/dashboard.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { edgesReady } from './lib/tenant.mjs';

const [calls = '10000000'] = process.argv.slice(2);

test('F46_every_page_is_ready_in_under_a_second', async (t) => {
    const cluster = await Cluster.start(t, WITH_DASHBOARD);
    const acme = await makeCompany(cluster);
    await cluster.endNode(1);
    await run(program('usage-bench'), [join(cluster.dataDir(1), 'usage'), calls, acme.org], { deadlineMs: 1800_000 });
    await cluster.startNode(1);
    await edgesReady(cluster);

    const browser = await launchBrowser();
    t.after(() => browser.close());
    const page = await browser.newPage({ viewport: DESKTOP });
    await page.goto((await acme.ctl('web')).link);
    await pageTitles(page);
    const times = [];
    for (const href of await page.locator('nav a').evaluateAll((links) => links.map((link) => link.href))) {
        await page.goto('about:blank');
        await page.goto(`${href}?period=30d`, { waitUntil: 'commit' });
        times.push(await (await page.waitForFunction(() => document.querySelector('h1') && performance.now())).jsonValue());
        t.diagnostic(`${await page.title()}: ${Math.round(times.at(-1))} ms`);
        assert.deepEqual(await page.locator('.banner.warn').allTextContents(), []);
        if (href.endsWith('overview')) {
            const shown = await page.locator('.figure', { hasText: /^Calls/ }).locator('.value').textContent();
            assert.ok(Number(shown.replaceAll(',', '')) > 0.9 * calls, `only ${shown} calls`);
        }
    }
    assert.ok(Math.max(...times) < 1000);
});
