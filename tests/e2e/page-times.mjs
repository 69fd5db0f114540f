// SPDX-License-Identifier: Apache-2.0
// usage: node tests/e2e/page-times.mjs [CALLS [KEYS]]
// Fills the usage store with so many calls (10 million), and loads each page of the dashboard anew.
// The org gets so many keys (9,900), each with five audit records and a budget.
// Needs a release build with tests, and a quiet machine.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { Admin } from './lib/admin.mjs';
import { Cluster } from './lib/cluster.mjs';
import { DESKTOP, WITH_DASHBOARD, launchBrowser, makeCompany, pageTitles, visit } from './lib/dashboard.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { edgesReady } from './lib/tenant.mjs';

const [calls = '10000000', keys = '9900'] = process.argv.slice(2);

async function makeKeys(cluster) {
    const operator = await new Admin(cluster.made.web).session((await cluster.ctl('web')).link);
    let made = 0;
    await Promise.all(Array.from({ length: 16 }, async () => {
        while (made++ < keys) {
            const { key } = await operator.ok('key/create?org=acme', { label: `key-${made}`, budget: '1' });
            for (const env of ['a', 'b', 'c', 'prod']) {
                await operator.ok('key/set?org=acme', { key, env });
            }
        }
    }));
}

test('F46_every_page_is_ready_in_under_a_second', async (t) => {
    const cluster = await Cluster.start(t, WITH_DASHBOARD);
    const acme = await makeCompany(cluster);
    await makeKeys(cluster);
    await cluster.endNode(1);
    await run(program('usage-bench'), [join(cluster.dataDir(1), 'usage'), calls, acme.org], { deadlineMs: 1800_000 });
    await cluster.startNode(1);
    await edgesReady(cluster);

    const browser = await launchBrowser();
    t.after(() => browser.close());
    const page = await browser.newPage({ viewport: DESKTOP });
    await page.goto((await acme.ctl('web')).link);
    const times = [], menu = [];
    for (const title of await pageTitles(page)) {
        await visit(page, title);
        menu.push(`${new URL(page.url()).hash}?`);
    }
    for (const view of [...menu, '#/usage?by=session&', '#/usage?key=%231&']) {
        await page.goto('about:blank');
        await page.goto(`${cluster.made.web}/${view}period=30d`, { waitUntil: 'commit' });
        times.push(await (await page.waitForFunction(() => document.querySelector('h1') && performance.now())).jsonValue());
        t.diagnostic(`${view.slice(2, -1)}: ${Math.round(times.at(-1))} ms`);
        assert.deepEqual(await page.locator('.banner.warn').allTextContents(), []);
        if (view.includes('overview')) {
            const shown = (await page.locator('.figures').innerText()).match(/([\d,]+) calls/)[1];
            assert.ok(Number(shown.replaceAll(',', '')) > 0.9 * calls, `only ${shown} calls`);
        }
    }
    assert.ok(Math.max(...times) < 1000);
});
