// SPDX-License-Identifier: Apache-2.0
// F87: the dashboard and `status` show the nodes, the edges, the history, the last backup and the audit.
// The tests build on each other. HOLDFAST_PICTURES=DIR saves a picture of each page that is checked.
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join as path } from 'node:path';
import test, { after } from 'node:test';
import Ajv2020 from 'ajv/dist/2020.js';
import { Cluster } from './lib/cluster.mjs';
import { answerSchema } from './lib/described.mjs';
import { DESKTOP, LOOKS, WITH_DASHBOARD, assertAccessible, launchBrowser, pageTitles, titled, visit } from './lib/dashboard.mjs';
import { join } from './lib/people.mjs';
import { program, root } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { Tenant, importPrices, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const edit = (file, change) => writeFileSync(file, change(readFileSync(file, 'utf8')));
const cluster = Cluster.make({ after }, { ...WITH_DASHBOARD, nodes: 3, edges: 2 });
await cluster.init();
edit(path(cluster.dir, 'edge-1.conf'), (text) => text.replace('[web]\n', '$&operator_org = acme\n'));
await cluster.startAll();
await importPrices(cluster, { flat: priced({ input_cost_per_token: '1e-6', output_cost_per_token: '1e-6' }) });
await Tenant.create(cluster, 'tenant');
await Tenant.create(cluster, 'acme');
const owner = await join(cluster, 'acme', 'owner@acme.example', 'owner');
const browser = await launchBrowser();
after(() => browser.close());
const page = await browser.newPage({ viewport: DESKTOP });
const shows = (text) => page.locator('main').getByText(text).first().waitFor();

async function look(name) {
    for (const [colorScheme, viewport] of LOOKS) {
        await page.emulateMedia({ colorScheme });
        await page.setViewportSize(viewport);
        if (process.env.HOLDFAST_PICTURES) {
            await page.screenshot({ path: path(process.env.HOLDFAST_PICTURES, `${name}-${viewport.width}-${colorScheme}.png`), fullPage: true });
        }
        await assertAccessible(page);
    }
}

test('F87 exactly those who see the providers see the cluster', async () => {
    const others = [await join(cluster, 'acme', 'admin@acme.example', 'admin'), await join(cluster, 'tenant', 'owner@tenant.example', 'owner')];
    for (const route of ['cluster', 'provider/list']) {
        const answers = await Promise.all([owner, ...others].map((one) => one.send(route)));
        assert.deepEqual(answers.map(({ status }) => status), [200, 403, 403]);
    }
    const tenant = await browser.newPage({ viewport: DESKTOP });
    await tenant.goto((await cluster.ctl('web', '--org', 'tenant', '--role', 'admin')).link);
    await titled(tenant, 'Overview');
    assert.ok(!(await pageTitles(tenant)).includes('Cluster'));
    await tenant.close();
});

test('F87 the page, the route and status agree on a backup and its audit', async () => {
    await page.goto((await cluster.ctl('web')).link);
    assert.deepEqual(await pageTitles(page), ['Providers', 'Cluster']);
    await visit(page, 'Cluster');
    await shows('Daily backups are off');
    await shows('Not audited yet');
    await shows('Not compared');
    const nowS = Math.floor(Date.now() / 1000);
    writeFileSync(path(cluster.dataDir(2), 'BILL.openai'), `agrees 0 20819 20820 ${nowS} ${nowS}`);
    await shows('Matches the ledger up to 2027-01-02');
    await cluster.ledger('daily', 1, '--to', path(cluster.dir, 'backups'));
    await shows(/^Audited up to .*, drift 0$/);
    await shows('The log goes back to the first entry on 3 nodes.');
    await shows(/^Node \d is the leader/);
    await page.getByText('Serving').nth(1).waitFor();
    await look('cluster');

    const [answer, status] = [await owner.ok('cluster'), await cluster.ctl('status')];
    for (const field of ['history_first', 'history_since', 'history_copies', 'restores', 'restores_unlisted', 'backup', 'last_backup', 'audit', 'audited_until', 'bill', 'bill_agrees_through']) {
        assert.deepEqual(answer[field], status[field], field);
    }
    assert.deepEqual(status.nodes.map(({ backup, audit }) => `${backup} ${audit}`), ['ok clean', 'off none', 'off none']);
    const schema = answerSchema(await owner.ok('openapi.json'), 'cluster');
    const ajv = new Ajv2020({ strict: false });
    assert.ok(ajv.validate({ ...schema, additionalProperties: false }, answer), ajv.errorsText());

    const args = ['status', '--config', cluster.dir];
    const { stdout } = await run(program('holdfastctl'), args);
    assert.match(stdout, /^audit +clean\naudited.until +20/m);
    assert.equal(stdout.match(/drift/g).length, 1, 'a script that searches for the drift still finds one line');
    const { shown } = (await run('python3', [path(root, 'tests/e2e/lib/terminal.py'), '[]', program('holdfastctl'), ...args])).json;
    assert.match(shown, /audited +up to .* \d\d:\d\d.*, drift 0/);
});

test('F87 the page shows a dead node, a failed backup and drift', async () => {
    const finding = { state: 'failed', problem: 'cannot write <b>backups</b>', drift: 'a balance differs' };
    edit(path(cluster.dataDir(1), 'DAILY'), (text) => JSON.stringify({ ...JSON.parse(text), ...finding }));
    await cluster.killNode(3);
    await until('status to show the drift', async () => (await cluster.ctl('status')).audit === 'differs');
    for (const text of ['Drift was found', /^Unreachable$/, 'Latest run failed', 'Node 3 is unreachable', finding.problem]) {
        await shows(text);
    }
    assert.doesNotMatch(await page.locator('main').innerText(), /drift 0/);
    await look('cluster-troubled');
});

test('F93 the page names an edge that the ledger refuses', async () => {
    await cluster.ctl('certs', 'revoke', 'edge-2', '--out', path(cluster.dir, 'certs'));
    for (const text of [/^Refused$/, /^Its certificate is revoked/, 'The ledger refuses the edge edge-2 at 127.0.0.1', '--name edge-2 --force']) {
        await shows(text);
    }
});

test('F94 the page names a restore, and a backup that the log does not continue', async (t) => {
    const backup = path(cluster.dir, 'monday');
    await cluster.ledger('backup', 1, '--to', backup);
    const heir = Cluster.make(t, { ...WITH_DASHBOARD, nodes: 1, edges: 1 });
    await heir.init();
    copyFileSync(path(cluster.dir, 'operator.token'), path(heir.dir, 'operator.token'));
    assert.equal((await heir.ledger('restore', 1, '--from', backup)).status, 0);
    heir.started.add(1);
    await heir.startAll();
    await heir.ledger('daily', 1, '--to', path(heir.dir, 'backups'));
    edit(path(heir.dataDir(1), 'DAILY'), (text) => JSON.stringify({ ...JSON.parse(text), fork: backup }));
    await page.setViewportSize(DESKTOP);
    await page.goto((await heir.ctl('web')).link);
    await visit(page, 'Cluster');
    await shows(/^The log has no entries from .* to /);
    await shows(`A backup was restored at entry ${(await heir.ctl('status')).restores[0].index}.`);
    await shows('Entries are lost');
    await look('cluster-restored');
});
