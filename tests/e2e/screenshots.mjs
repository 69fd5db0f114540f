// SPDX-License-Identifier: Apache-2.0
// usage: node tests/e2e/screenshots.mjs [FOLDER]
// Makes docs/dashboard.png; with a folder also a picture of every page, wide and light, narrow and dark.
// It shows the demo of tools/quickstart.
// Needs a build with tests, and the packages pngquant and fonts-inter.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { DESKTOP, PHONE, launchBrowser, pageTitles, titled, visit } from './lib/dashboard.mjs';
import { startDemo } from './lib/demo.mjs';
import { join as joinOrg } from './lib/people.mjs';
import { root } from './lib/place.mjs';

const MARGIN_PX = 14;
const [folder] = process.argv.slice(2);

test('screenshots', async (t) => {
    const demo = await startDemo(t);
    const browser = await launchBrowser();
    t.after(() => browser.close());
    const page = await browser.newPage({ viewport: DESKTOP });
    await page.goto(demo.link);
    await titled(page, 'Overview');
    const lastCard = await page.locator('section', { hasText: 'Spend by team' }).last().boundingBox();
    await page.setViewportSize({ ...DESKTOP, height: Math.ceil(lastCard.y + lastCard.height) + MARGIN_PX });
    const input = await page.screenshot();
    writeFileSync(join(root, 'docs/dashboard.png'), execFileSync('pngquant', ['--nofs', '128', '-'], { input }));

    const [name, value] = (await joinOrg(demo, 'acme', 'owner@example.com', 'owner')).headers.cookie.split('=');
    await page.context().addCookies([{ name, value, url: demo.made.web }]); // an owner has all pages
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
