// SPDX-License-Identifier: Apache-2.0
// usage: node tests/e2e/screenshots.mjs [FOLDER]
// Makes docs/dashboard.png; with a folder also a picture of every page, wide and light, narrow and dark.
// The calls are those of lib/history.mjs.
// Needs a build with tests, and the packages pngquant and fonts-inter.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { DESKTOP, PHONE, launchBrowser, pageTitles, titled, visit } from './lib/dashboard.mjs';
import { startWithHistory } from './lib/history.mjs';
import { join as joinOrg } from './lib/people.mjs';
import { root } from './lib/place.mjs';

const [folder] = process.argv.slice(2);

test('screenshots', async (t) => {
    const { cluster, acme } = await startWithHistory(t);
    await acme.ctl('limit', 'put', '--scope', 'team', '--subject', 'support', '--rpm', '600');
    await acme.ctl('guardrail', 'put', '--name', 'customer-data', '--pii', 'redact', '--secrets', 'block');

    const browser = await launchBrowser();
    t.after(() => browser.close());
    const page = await browser.newPage({ viewport: DESKTOP });
    await page.goto((await acme.ctl('web')).link);
    await titled(page, 'Overview');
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
