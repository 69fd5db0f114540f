// SPDX-License-Identifier: Apache-2.0
// usage: node tests/e2e/screenshots.mjs [FOLDER]
// Makes docs/dashboard.png; with a folder also a picture of every page, wide and light, narrow and dark.
// The calls are those of lib/history.mjs, and then those of an agent that runs into its team's budget.
// Needs a build with tests, and the packages pngquant and fonts-inter.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { DESKTOP, PHONE, launchBrowser, pageTitles, titled, visit } from './lib/dashboard.mjs';
import { startWithHistory } from './lib/history.mjs';
import { join as joinOrg } from './lib/people.mjs';
import { root } from './lib/place.mjs';
import { chat, post } from './lib/tenant.mjs';

const MARGIN_PX = 14;
const [folder] = process.argv.slice(2);

/** Makes the team research's budget the only tight one, and a hard one. Its agent then calls until no call fits. */
async function runIntoTheLimit({ cluster, acme, keys }) {
    const { budgets } = await acme.ctl('budget', 'list');
    const soft = (scope) => budgets.find((one) => one.scope === scope && one.mode === 'alert_only');
    await acme.ctl('budget', 'put', '--budget', String(budgets.find((one) => one.scope === 'org').budget), '--limit', '75');
    await acme.ctl('budget', 'delete', '--budget', String(soft('customer').budget));
    await acme.ctl('budget', 'put', '--budget', String(soft('team').budget), '--mode', 'hard_block', '--limit', String(Math.ceil(soft('team').spent)));
    for (const tokens of [4000, 400, 40, 4]) {
        const body = chat('claude-opus-4-5', { max_tokens: tokens, metadata: { mock_tokens: tokens, mock_latency_ms: 0 } });
        let status = 200;
        while (status === 200) {
            ({ status } = await post(cluster.edgeUrl(1), keys['coding-agent'], body));
        }
        assert.equal(status, 402);
    }
    await acme.quiet();
}

test('screenshots', async (t) => {
    const history = await startWithHistory(t), { cluster, acme } = history;
    await runIntoTheLimit(history);
    await acme.ctl('limit', 'put', '--scope', 'team', '--subject', 'support', '--rpm', '600');
    await acme.ctl('guardrail', 'put', '--name', 'customer-data', '--pii', 'redact', '--secrets', 'block');

    const browser = await launchBrowser();
    t.after(() => browser.close());
    const page = await browser.newPage({ viewport: DESKTOP });
    await page.goto((await acme.ctl('web')).link);
    await titled(page, 'Overview');
    const chart = await page.locator('section', { hasText: 'Spend by team' }).last().boundingBox();
    await page.setViewportSize({ ...DESKTOP, height: Math.ceil(chart.y + chart.height) + MARGIN_PX });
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
