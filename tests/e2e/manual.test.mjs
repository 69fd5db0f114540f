// SPDX-License-Identifier: Apache-2.0
// The manual stays short, and makes a site whose search works without a server or another host.
import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { pathToFileURL } from 'node:url';
import { BROWSER, launchBrowser } from './lib/dashboard.mjs';
import { root, temporary } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { noMkdocs } from './lib/site.mjs';

const CONFIG = 'docs/site/mkdocs.yml';

const pages = globSync('docs/**/*.md', { cwd: root }).sort();
const text = (name) => readFileSync(join(root, name), 'utf8');

test('F49_only_pages_on_upgrades_and_for_developers_name_commits', async () => {
    const commits = new Set((await run('git', ['-C', root, 'rev-list', 'HEAD'])).stdout.match(/^\w{7}/gm));
    const named = ['README.md', ...pages].filter((name) => !/^docs\/(develop\/|operate\/(upgrade|migrate))/.test(name))
        .flatMap((name) => (text(name).match(/\b(?=\d*[a-f])[0-9a-f]{7,40}\b/g) ?? [])
            .filter((word) => commits.has(word.slice(0, 7))).map((word) => `${name}: ${word}`));
    assert.deepEqual(named, []);
});

// The image's tag has today's version. The generated references describe the commands that show and raise the level.
test('F49_only_pages_on_upgrades_and_for_developers_name_levels_and_old_versions', () => {
    const today = /project\(holdfast\s+VERSION (\S+)/i.exec(text('CMakeLists.txt'))[1];
    const numbered = /\blevels? \d+|(?<![\d.])0\.\d{1,2}\.\d(?!\.?\d)/i;
    const offends = (name, line) => numbered.test(line.replaceAll(`holdfast:${today}`, ''))
        || (/feature level/i.test(line) && !/reference\/(commands|options|metrics)|glossary/.test(name));
    const found = ['README.md', ...pages].filter((name) => !/^docs\/(develop\/|operate\/(upgrade|migrate)|reference\/changelog)/.test(name))
        .flatMap((name) => text(name).split('\n').flatMap((line, at) => (offends(name, line) ? [`${name}:${at + 1}`] : [])));
    assert.deepEqual(found, [], 'describe levels in proto/wire/level.h, and required actions in docs/operate/upgrade-notes.md');
});

test('F49_the_navigation_has_every_page', () => {
    const listed = text(CONFIG).split('\nnav:')[1].match(/\S+\.md$/gm).map((name) => `docs/${name}`);
    assert.deepEqual(pages.filter((name) => !listed.includes(name)), [], `add these to ${CONFIG}`);
    assert.deepEqual(listed.filter((name) => !pages.includes(name)), [], `remove these from ${CONFIG}`);
});

test('F49_the_site_builds_strictly', { skip: noMkdocs }, async (t) => {
    const site = join(temporary(t), 'site');
    await run('/usr/bin/mkdocs', ['build', '--strict', '-f', join(root, CONFIG), '-d', site],
        { env: { PYTHONDONTWRITEBYTECODE: '1' }, deadlineMs: 120e3 });

    // GitHub reads a table or list that follows a paragraph without an empty line. mkdocs shows it as text.
    const unread = globSync('**/*.html', { cwd: site }).filter((name) => /<p>(?:(?!<\/p>)[^])*\n(\|---|- |1\. )/
        .test(readFileSync(join(site, name), 'utf8').replaceAll(/<pre>[^]*?<\/pre>/g, '')));
    assert.deepEqual(unread, [], 'a table or list needs an empty line before it');

    await t.test('its search works from file://', { skip: !existsSync(BROWSER) && 'no Chromium' }, async (t) => {
        const browser = await launchBrowser();
        t.after(() => browser.close());
        const page = await browser.newPage({ viewport: { width: 1280, height: 800 } }), foreign = [];
        page.on('request', (request) => /^(file|blob|data):/.test(request.url()) || foreign.push(request.url()));
        await page.goto(pathToFileURL(join(site, 'start/install.html')).href);
        const box = page.getByRole('textbox', { name: 'Search' });
        await box.click();
        await page.getByText('Type to start searching').waitFor({ state: 'attached' });
        await box.pressSequentially('glossary');
        await page.locator('.md-search-result a[href*="start/glossary.html"]').first().click();
        await page.getByRole('cell', { name: 'courier', exact: true }).waitFor();
        assert.deepEqual(foreign, []);
    });
});
