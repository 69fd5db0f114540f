// SPDX-License-Identifier: Apache-2.0
// SCIM in the dashboard, in a real browser. With HOLDFAST_PICTURES=FOLDER, each view is saved there as a picture.
import assert from 'node:assert/strict';
import test from 'node:test';
import { DESKTOP, assertAccessible, launchBrowser, titled } from './lib/dashboard.mjs';
import { join, sessionOf, startWithPeople } from './lib/people.mjs';
import { Scim } from './lib/scim.mjs';
import { Tenant } from './lib/tenant.mjs';

test('an owner makes and revokes a SCIM token, and sees whom it manages', async (t) => {
    const browser = await launchBrowser();
    t.after(() => browser.close());
    const { cluster, url } = await startWithPeople(t, { mail: false });
    await Tenant.create(cluster, 'acme');
    const owner = await join(cluster, 'acme', 'olga@example.com', 'owner');
    const [mia, leo] = [await join(cluster, 'acme', 'mia@example.com'), await join(cluster, 'acme', 'leo@example.com')];
    const page = await browser.newPage({ viewport: DESKTOP });
    const errors = [];
    page.on('pageerror', (error) => errors.push(error.stack));
    await page.context().addCookies([{ name: 'holdfast', value: sessionOf(owner), url }]);
    const dialog = page.locator('dialog[open]');
    const row = (text) => page.locator('tbody tr', { hasText: text });
    const press = (name, place = page) => place.getByRole('button', { name }).click();
    const open = (path, title) => page.goto(`${url}/#/${path}`).then(() => titled(page, title));
    const look = async (name) => {
        await assertAccessible(page);
        if (process.env.HOLDFAST_PICTURES) {
            await page.screenshot({ path: `${process.env.HOLDFAST_PICTURES}/scim-${name}.png` });
        }
    };

    await open('access', 'Admin tokens');
    await press('New SCIM token');
    await dialog.getByLabel('Identity provider').fill('Okta');
    await press('Create token', dialog);
    await dialog.getByText('sc-hf-').waitFor();
    await look('token');
    const [scim_url, admin_token] = await dialog.locator('.secret code').allTextContents();
    await press('Done', dialog);
    const scim = new Scim({ scim_url, admin_token });
    await scim.create(mia.email);
    await scim.turn(leo.member, false);
    const { id } = await scim.create('nina@example.com', { displayName: 'Nina New' });

    await open('members', 'Members');
    for (const [who, says] of [['mia@', /Member\s*Managed by SCIM/], ['leo@', /Deactivated/], ['nina@', /Provisioned/]]) {
        assert.match(await row(who).innerText(), says);
    }
    assert.doesNotMatch(await row('olga@').innerText(), /SCIM/);
    await look('members');
    await open(`members?member=${id}`, 'Nina New');
    await look('member');
    await open('audit', 'Audit log');
    assert.match(await row('leo@').first().innerText(), /Changed by SCIM.*deactivated.*Okta/s);
    await look('audit');

    await open('access', 'Admin tokens');
    assert.match(await row('Okta').innerText(), /SCIM.*Active.*Never/s);
    await press('Revoke', row('Okta'));
    await press('Revoke token', dialog);
    await page.getByText('Token revoked.').waitFor();
    await scim.gets(401, 'GET', '/Users');
    assert.deepEqual(errors, []);
});
