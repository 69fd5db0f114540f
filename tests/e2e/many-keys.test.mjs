// SPDX-License-Identifier: Apache-2.0
// F123: an organisation with many customers. The ledger's metric of rows shows what each request reads.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { foundReseller, inParallel, labelOf, signUp } from './lib/customers.mjs';
import { DESKTOP, WITH_DASHBOARD, launchBrowser, pressButton, titled, upToDate, visit } from './lib/dashboard.mjs';
import { portOf, scrape } from './lib/metered.mjs';
import { chat, importPrices, post, priced } from './lib/tenant.mjs';
import { screenOf } from './lib/terminal.mjs';
import { until } from './lib/wait.mjs';

const CUSTOMERS = 1030; // more than the dashboard loads
const WITH_RULES = 300; // more than a page of the ledger

const cluster = Cluster.make({ after }, WITH_DASHBOARD);
await cluster.init();
const conf = join(cluster.dir, 'node-1.conf');
writeFileSync(conf, readFileSync(conf, 'utf8').replace('[node]\n', '[node]\nmetrics = 127.0.0.1:0\n'));
await cluster.startAll();
await importPrices(cluster, { flat: priced({ input_cost_per_request: '1' }) });
const { org, admin } = await foundReseller(cluster, 'shop');
const keys = await inParallel(CUSTOMERS, async (n) => {
    const hasRules = n > CUSTOMERS - WITH_RULES;
    const key = await signUp(admin, labelOf(n), hasRules ? { budget: '2' } : {});
    if (hasRules) {
        await admin.ok('limit/put', { scope: 'key', subject: key.key, rpm: 10 });
        await admin.ok('prompt/put', { scope: 'key', subject: key.key, text: 'Be brief.' });
    }
    return key;
});

const labelsOf = async (query) => (await admin.ok(`key/list?${query}`)).keys.map(({ label }) => label);
const call = async (key) => (await post(cluster.edgeUrl(1), key.api_key, chat('flat', { metadata: { mock_latency_ms: 0 } }))).status;

/** A node copies its figures only from time to time, so this waits for figures that have a later command. */
async function rowsSoFar() {
    const { index } = await admin.ok('org/set', { low_balance: '0' });
    const port = await portOf(cluster.nodes.get(1));
    return until('new figures', async () => {
        const { text } = await scrape(port);
        const figure = (name) => Number(text.match(new RegExp(`^holdfast_ledger_${name} (\\d+)`, 'm'))[1]);
        return figure('applied_index') >= index && figure('query_rows_total');
    });
}

async function rowsOf(work) {
    const before = await rowsSoFar();
    await work();
    return await rowsSoFar() - before;
}

test('F123: requests about one key read fewer rows in all than one page of a list has', async () => {
    const key = 'ann';
    const ofKey = { scope: 'key', subject: key };
    const requests = [
        ['key/create', { label: key, team: 'free', budget: '3', env: 'prod' }],
        ['key/create', { label: key, budget: '4', update: true }],
        ['key/set', { key, team: 'pro', env: 'test', models: ['*a*'] }],
        ['key/set', { key: labelOf(1), label: 'first', blocked: true }],
        ['key/set', { key: keys[0].public, label: labelOf(1), blocked: false }],
        ['key/rotate', { key }],
        [`key/show?key=${key}`],
        [`key/list?label=${key}`],
        ['budget/put', { ...ofKey, label: 'daily', window: 'daily', limit: '1' }],
        ['budget/put', { ...ofKey, label: 'daily', window: 'daily', limit: '2', update: true }],
        ['budget/show?budget=daily'],
        ['budget/raise', { budget: 'daily', by: '1' }],
        ['budget/delete', { budget: 'daily' }],
        ['budget/put', { scope: 'customer', subject: key, limit: '1' }],
        ['limit/put', { ...ofKey, rpm: 5 }],
        ['limit/delete', ofKey],
        ['prompt/put', { ...ofKey, text: 'Be kind.' }],
        [`usage?key=${key}&format=csv`],
        [`statement?key=${key}`],
        ['attention'],
        ['key/revoke', { key }],
    ];
    const read = await rowsOf(async () => {
        for (const [path, body] of requests) {
            await admin.ok(path, body);
        }
    });
    assert.ok(read < 256, `${read} rows`);
    assert.ok(await rowsOf(() => admin.ok('key/list')) >= 256, 'The metric must count the rows of a list.');
});

test('F123: a change on a terminal reads only its key', async () => {
    const screen = (command) => screenOf({ cluster, org }, command);
    const read = await rowsOf(async () => {
        assert.match(await screen('key create --label bo --team free'), /Created key bo \(#\d+\): team free/);
        assert.match(await screen('key create --label bo --env test --update'), /key bo: .* → test/);
        assert.match(await screen('key set --key bo --label cy'), /key bo: label bo → cy/);
        assert.match(await screen('key revoke --key cy --yes'), /Revoked key cy/);
    });
    // A new process does not know the cluster's level yet, so its first query has no hints.
    assert.ok(read < 2 * CUSTOMERS, `${read} rows`);
});

test('F123: the index finds a key by each of its names, and refuses an ambiguous one', async () => {
    const numberOf = async (text) => {
        const { json, code } = await admin.send(`key/show?key=${encodeURIComponent(text)}`);
        return code ?? json.key;
    };
    const { key, public: part } = keys[6];
    for (const text of [labelOf(7), ` ${labelOf(7)} `, `name:${labelOf(7)}`, part, keys[6].api_key, `${key}`, `#00${key}`]) {
        assert.equal(await numberOf(text), key, text);
    }
    assert.match((await admin.send('key/show?key=CUSTOMER-7')).json.error.message, /did you mean 'customer-7'/);

    await admin.ok('key/set', { key, label: 'renamed' });
    assert.deepEqual([await numberOf('renamed'), await numberOf(labelOf(7))], [key, 'KEY_UNKNOWN']);
    await admin.ok('key/set', { key, label: `#0${keys[7].key}` });
    assert.deepEqual([await numberOf(`#0${keys[7].key}`), await numberOf(`name:#0${keys[7].key}`)], ['ambiguous', key]);
    await admin.ok('key/set', { key, label: labelOf(7) });
});

test('F123: key create tells of a duplicate label, also if more keys have it than the index holds', async () => {
    assert.match((await signUp(admin, labelOf(2))).notice, /2 keys have this name now/);
    await inParallel(40, () => admin.ok('key/create', { label: 'twin' }));
    assert.match((await admin.ok('key/create', { label: 'twin' })).notice, /at least 32 keys have this name/);
    assert.equal((await labelsOf('label=TWIN')).length, 41);
    assert.match((await admin.send('key/rotate', { key: 'twin' })).json.error.message, /^41 keys are called 'twin'/);
});

test('F123: key list searches labels, public parts and teams', async () => {
    assert.deepEqual((await labelsOf('search=MER-102')).sort(), [102, ...Array.from({ length: 10 }, (_, i) => 1020 + i)].map(labelOf));
    assert.deepEqual(await labelsOf(`search=${keys[8].public}`), [labelOf(9)]);
    assert.deepEqual(await labelsOf('search=pro'), ['ann']);
    assert.deepEqual(await labelsOf('search=nobody'), []);
});

test('F123: a move between tiers outdates the rules of other keys only if a tier has rules', async () => {
    const version = async () => (await admin.ok('org/show')).rules_version;
    const before = await version();
    await admin.ok('key/set', { key: labelOf(3), team: 'pro' });
    assert.equal(await version(), before);
    await admin.ok('prompt/put', { scope: 'team', subject: 'pro', text: 'Be thorough.' });
    await admin.ok('key/set', { key: labelOf(3), team: 'free' });
    assert.equal(await version(), before + 2);
});

test('F123: attention warns the organisation at 80 % of a quota, and the status check still passes', async () => {
    const warnings = async () => (await admin.ok('attention')).attention.filter(({ kind }) => kind === 'quota').map(({ text }) => text);
    await inParallel(51, (n) => admin.ok('guardrail/put', { name: `g${n}`, secrets: 'flag' }));
    assert.deepEqual(await warnings(), []);
    await admin.ok('guardrail/put', { name: 'g52', secrets: 'flag' });
    assert.deepEqual(await warnings(), ['The quota of guardrails is nearly used up: 52 of 64.']);
    const severityIn = ({ attention }) => attention.find(({ kind }) => kind === 'quota')?.severity;
    assert.equal(severityIn(await admin.ok('attention')), 'warning');
    assert.equal(await until('the line in status', async () => severityIn(await cluster.ctl('status'))), 'notice');
    assert.equal((await cluster.tryCtl('status', '--check')).status, 0);
    await admin.ok('guardrail/delete', { name: 'g52' });
    assert.deepEqual(await warnings(), []);
});

test('F123: the Keys page loads only a part of the keys, finds any key, and moves it to another tier', async (t) => {
    assert.equal(await call(keys[499]), 200);
    await until('the charge', async () => (await admin.ok(`key/show?key=${labelOf(500)}`)).left === '4.00');
    const browser = await launchBrowser();
    t.after(() => browser.close());
    const page = await browser.newPage({ viewport: DESKTOP });
    const complaints = [];
    page.on('pageerror', (error) => complaints.push(error.stack));
    await page.goto((await cluster.ctl('web', '--org', org)).link);
    await titled(page, 'Overview');
    await upToDate(page);
    const rows = page.locator('.card > table tbody tr');
    const dialog = page.locator('dialog[open]');
    const numbers = async () => (await rows.locator('.name a').evaluateAll((links) => links.map(({ hash }) => hash))).map((hash) => Number(hash.match(/\d+$/)[0].slice(2)));

    const read = await rowsOf(() => visit(page, 'API keys'));
    assert.ok(read < CUSTOMERS, `${read} rows`);
    const { last_key: last } = await admin.ok('org/show');
    assert.deepEqual(await numbers(), Array.from({ length: 25 }, (_, i) => last - i));
    await page.getByRole('link', { name: 'Older' }).click();
    await page.getByRole('link', { name: 'Back to the newest' }).waitFor();
    assert.equal((await numbers())[0], last - 25);

    await page.getByLabel('Find a key').fill('customer-5');
    await page.getByRole('link', { name: 'Search further' }).waitFor();
    assert.match(await rows.first().innerText(), /^customer-5\n/);
    await page.getByLabel('Find a key').fill(labelOf(500));
    await rows.nth(1).waitFor({ state: 'detached' });
    assert.match(await rows.innerText(), /Each key of free\s+\$4\.00 left/);

    await pressButton(page, `Edit ${labelOf(500)}`);
    await dialog.getByLabel('Team').selectOption({ label: 'pro' });
    await pressButton(dialog, 'Save');
    await pressButton(dialog, 'Confirm');
    await rows.getByText('Each key of pro').waitFor();

    await visit(page, 'Teams');
    await rows.filter({ hasText: 'Shared keys' }).getByText('$1.00').waitFor();
    await visit(page, 'Rate limits');
    await pressButton(page, 'New limit');
    await dialog.getByLabel('Applies to').selectOption({ label: 'Key' });
    await dialog.getByLabel('Which key').fill(labelOf(500));
    await dialog.getByLabel('Calls per minute').fill('7');
    await dialog.locator('button.primary').click();
    await dialog.waitFor({ state: 'detached' });
    const { existed } = await admin.ok('limit/put', { scope: 'key', subject: labelOf(500), rpm: 7, dry_run: true });
    assert.deepEqual([existed, complaints], [true, []]);
});
