// SPDX-License-Identifier: Apache-2.0
// usage: node tests/e2e/screenshots.mjs [FOLDER]
// Makes docs/dashboard.png; with a folder also a picture of every page, wide and light, narrow and dark.
// The calls are real ones to the mock provider. The cluster's clock walks through 30 days meanwhile.
// Needs a build with tests, and the packages pngquant and fonts-inter.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Shim } from '../chaos/lib/shim.mjs';
import { Cluster } from './lib/cluster.mjs';
import { DESKTOP, PHONE, WITH_DASHBOARD, companyCalls, launchBrowser, makeCompany, pageTitles, titled, visit } from './lib/dashboard.mjs';
import { join as joinOrg } from './lib/people.mjs';
import { root, temporary } from './lib/place.mjs';

const DAY_MS = 86400e3;
const DAYS = 30;
const [folder] = process.argv.slice(2);

test('screenshots', async (t) => {
    const shim = new Shim(temporary(t), 'clock');
    shim.clock(-DAYS * DAY_MS);
    const cluster = await Cluster.start(t, { ...WITH_DASHBOARD, env: shim.env });
    const acme = await makeCompany(cluster);
    for (let ago = DAYS - 1; ago >= 0; ago--) {
        shim.clock(-ago * DAY_MS);
        const isWeekend = new Date(Date.now() - ago * DAY_MS).getUTCDay() % 6 === 0;
        await companyCalls(cluster, Math.round((isWeekend ? 0.35 : 1) * (300 - 5 * ago + 50 * Math.random())));
        await acme.quiet();
    }

    const browser = await launchBrowser();
    t.after(() => browser.close());
    const page = await browser.newPage({ viewport: DESKTOP });
    await page.goto((await acme.ctl('web')).link);
    await titled(page, 'Overview');
    if (new Date().getUTCDate() < 20) { // too little of this month to look at
        await page.getByLabel('Period').selectOption('30d');
        await page.locator('.figures').getByText('Last 30 days').waitFor();
    }
    await page.setViewportSize({ ...DESKTOP, height: await page.evaluate('document.body.scrollHeight') });
    const input = await page.screenshot();
    writeFileSync(join(root, 'docs/dashboard.png'), execFileSync('pngquant', ['--nofs', '128', '-'], { input }));

    const [name, value] = (await joinOrg(cluster, 'acme', 'ann@example.com', 'owner')).headers.cookie.split('=');
    await page.context().addCookies([{ name, value, url: cluster.made.web }]); // an owner has all pages
    await page.reload();
    for (const [colorScheme, viewport] of folder ? [['light', DESKTOP], ['dark', PHONE]] : []) {
        await page.emulateMedia({ colorScheme });
        await page.setViewportSize(viewport);
        for (const title of await pageTitles(page)) {
            await visit(page, title);
            await page.screenshot({ path: join(folder, `${title}-${colorScheme}.png`) });
        }
    }
});
