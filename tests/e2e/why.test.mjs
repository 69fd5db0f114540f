// SPDX-License-Identifier: Apache-2.0
// "Why was this call refused?" and the search by id (F40, F52): by holdfastctl, the admin API and the dashboard.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { Admin } from './lib/admin.mjs';
import { Cluster } from './lib/cluster.mjs';
import { DESKTOP, LOOKS, WITH_DASHBOARD, assertAccessible, launchBrowser, visit } from './lib/dashboard.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { openFixture } from './lib/released.mjs';
import { Tenant, chat, edgesReady, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const DIME = priced({ input_cost_per_token: '0', output_cost_per_token: '0', input_cost_per_request: '0.10' });
const cluster = await Cluster.start({ after }, WITH_DASHBOARD);
await importPrices(cluster, { dime: DIME, other: DIME });
const acme = await Tenant.create(cluster, 'acme', { deposit: '100' });
const poor = await Tenant.create(cluster, 'poor', { deposit: '0.03' });
const { link } = await acme.ctl('web', '--role', 'viewer');
const admin = new Admin(new URL(link).origin);

const call = (key, more) => post(cluster.edgeUrl(1), key.api_key, chat('dime', more));
const search = (id, org = acme) => org.ctl('calls', '--call', id);
/** The only row with this id. An edge tells its own refusals once a second. */
async function rowOf(id, org = acme) {
    const calls = await until(`the call ${id}`, () => search(id, org).then((found) => found.calls.length > 0 && found.calls));
    assert.equal(calls.length, 1);
    return calls[0];
}
const rowOfRefusal = ({ headers }, org) => rowOf(headers['x-request-id'], org);
const has = (row, wanted) => assert.deepEqual(Object.fromEntries(Object.keys(wanted).map((name) => [name, row[name]])), wanted);

await acme.ctl('team', 'create', '--name', 'research');
const capped = await acme.key('notebook', '--team', 'research');
const budget = await acme.budget('team', 'research', '0.25', '--window', 'monthly', '--label', 'Q4 <b>cap');
const served = [await call(capped), await call(capped)];
const refused = await call(capped);

test('F52_a_refusal_keeps_its_budget_and_the_amounts_of_that_moment', async () => {
    const { error } = JSON.parse(refused.body);
    assert.equal(refused.headers['x-holdfast-hold'], undefined);
    await acme.ctl('budget', 'put', '--budget', String(budget), '--limit', '0.26');
    const row = await rowOfRefusal(refused);
    has(row.refusal, { kind: 'budget', budget, label: 'Q4 <b>cap', scope: 'team', name: 'research', window: 'monthly', reset: error.reset_at,
        limit: '0.25', spent: '0.20', held: '0.00', left: '0.05', needed: '0.10' });
    const { stdout } = await run(program('holdfastctl'), ['calls', '--org', 'acme', '--call', row.hold], { env: { HOLDFAST_CTL_CONF: join(cluster.dir, 'ctl.conf') } });
    assert.match(stdout, new RegExp(`^why +The monthly budget 'Q4 <b>cap' \\(number ${budget}\\) of team 'research' refused it\\.\n`
        + ' +Limit \\$0.25, spent \\$0.20, held \\$0.00, left \\$0.05. The call could cost up to \\$0.10.\n'));
});

test('F40_ids_work_as_people_paste_them_and_tell_nothing_of_other_orgs', async () => {
    const { 'x-holdfast-hold': hold, 'x-holdfast-receipt': receipt } = served[1].headers;
    const { id } = await rowOf(hold);
    for (const pasted of [`  “${hold.toUpperCase()}”\r\n`, hold.replaceAll('-', ''), hold.replaceAll('-', '‑'), `${hold.slice(0, 20)}\n  ${hold.slice(20)}`,
        `X-Holdfast-Hold: ${hold}`, receipt, `'${receipt.toUpperCase()}',`, receipt.replace(/:\w+$/, ''), `12:30:01 : holdfast cost=0.10 receipt=${receipt}`, String(id)]) {
        assert.deepEqual((await search(pasted)).calls.map((row) => row.hold), [hold], pasted);
    }
    for (const pasted of [String(refused.body), String(JSON.parse(refused.body).error.ledger_index)]) {
        assert.equal((await rowOf(pasted)).hold, refused.headers['x-request-id']);
    }
    for (const unknown of ['req_8f2a11', 'chatcmpl-123', crypto.randomUUID(), '0', '9'.repeat(30)]) {
        assert.match((await search(unknown)).notice, /has no call with this id.*such as chatcmpl-/s, unknown);
    }
    for (const wrong of ['the call of this morning', ' ']) {
        assert.match((await acme.tryCtl('calls', '--call', wrong)).json.error.message, /--call: expected a call's request ID/, wrong);
    }
    const never = await search((await cluster.ctl('uuid')).uuid, poor);
    assert.match(never.notice, /has no call with this id/);
    for (const foreign of [hold, receipt, String(refused.body), String(id)]) {
        assert.deepEqual(await search(foreign, poor), never);
    }
});

test('F40_each_receipt_of_calls_that_end_together_finds_its_own_call', async () => {
    const key = await acme.key('crowd');
    const answers = await Promise.all(Array.from({ length: 40 }, () => call(key)));
    for (const { headers } of answers) {
        const { calls } = await admin.bearer(key.api_key).ok(`calls?call=${headers['x-holdfast-receipt']}`);
        assert.deepEqual(calls.map((row) => row.hold), [headers['x-holdfast-hold']]);
    }
    assert.deepEqual((await admin.bearer(key.api_key).ok(`calls?call=${refused.headers['x-request-id']}`)).calls, [], 'of another key');
});

test('F52_the_balance_is_told_to_the_org_but_not_to_a_key', async () => {
    const key = await poor.key('k');
    const answer = await call(key);
    has((await rowOfRefusal(answer, poor)).refusal, { kind: 'credit', left: '0.03', held: '0.00', needed: '0.10' });
    const { text, json } = await admin.bearer(key.api_key).send(`calls?call=${answer.headers['x-request-id']}`);
    assert.equal(json.calls[0].why, 'The ledger refused it: the balance does not cover the call. The call could cost up to $0.10.');
    assert.doesNotMatch(text, /\b0\.03|30000000/); // not the seconds of a time
});

test('F52_refusals_that_the_edge_makes_or_repeats_are_found_too', async () => {
    const [fast, guarded] = [await acme.key('fast'), await acme.key('guarded')];
    await acme.ctl('limit', 'put', '--scope', 'key', '--subject', 'fast', '--rpm', '1');
    await acme.ctl('guardrail', 'put', '--name', 'strict', '--pii', 'block');
    await acme.ctl('guardrail', 'bind', '--name', 'strict', '--scope', 'key', '--subject', 'guarded');
    await call(fast);
    const ids = [];
    const indexes = new Set();
    await until('the edge repeats a refusal twice', async () => {
        const { headers, body } = await call(fast);
        indexes.add(JSON.parse(body).error.ledger_index);
        return ids.push(headers['x-request-id']) >= indexes.size + 2;
    });
    assert.equal(new Set(ids).size, ids.length);
    const blocked = await cluster.openai(1, guarded.api_key).chat.completions.create(chat('dime', { text: 'I am ann@example.com' })).catch((error) => error);
    const faulty = await new Anthropic({ baseURL: cluster.edgeUrl(1), apiKey: fast.api_key }).messages.create(chat('dime', { max_tokens: -1 })).catch((error) => error);
    for (const id of ids) {
        const { refusal, why } = await rowOf(id);
        has(refusal, { kind: 'limit', scope: 'key', name: 'fast', rate_limit: 1, rate_left: 0, rate_needed: 1 });
        assert.match(why, /^The rate limit of key 'fast' refused it.\nLimit 1 call a minute, left 0./);
    }
    assert.deepEqual((await rowOf(blocked.requestID)).refusal, { kind: 'guardrail', guardrail: 'strict', detector: 'pii' });
    assert.match((await rowOf(faulty.requestID)).why, /^The edge refused it with status 400.*message; it is not kept/);
});

test('F52_rules_without_figures_are_named', async () => {
    const key = await acme.key('narrow', '--models', 'other');
    assert.equal((await rowOfRefusal(await call(key))).why, "The key 'narrow' was not allowed to use the model 'dime'.");
    await acme.ctl('customer', 'block', '--name', 'globex');
    assert.equal((await rowOfRefusal(await call(capped, { user: 'globex' }))).why, "The customer 'globex' was blocked.");
    await acme.ctl('org', 'pause');
    assert.match((await rowOfRefusal(await call(capped))).why, /^The organisation was paused/);
    await acme.ctl('org', 'resume');
});

test('F52_the_dashboard_says_why_and_finds_a_pasted_error', async (t) => {
    const browser = await launchBrowser();
    t.after(() => browser.close());
    const page = await browser.newPage({ viewport: DESKTOP });
    const errors = [];
    page.on('pageerror', (error) => errors.push(error.stack));
    async function look(name) {
        for (const [colorScheme, size] of LOOKS) {
            await Promise.all([page.emulateMedia({ colorScheme }), page.setViewportSize(size)]);
            await assertAccessible(page);
            if (process.env.HOLDFAST_PICTURES) {
                await page.screenshot({ path: join(process.env.HOLDFAST_PICTURES, `why-${name}-${colorScheme}-${size.width}.png`) });
            }
        }
    }
    const FIGURES = /Budget\s+Q4 <b>cap\s+For\s+Team research\s+Window\s+Monthly, until .*\s+Limit\s+\$0.25\s+Spent\s+\$0.20\s+On hold\s+\$0.00\s+Left\s+\$0.05\s+The call needed\s+up to \$0.10/;
    await page.goto(link);
    await page.locator('nav a').first().waitFor();
    await visit(page, 'Calls');
    await page.getByLabel('Show').selectOption('refused');
    await page.getByText('“strict”, detector pii').waitFor();
    await page.getByText('Key fast, 1 call per minute').first().waitFor();
    await page.locator('#app:not(.loading)').waitFor();
    await look('list');
    await page.getByRole('row', { name: 'Team research, monthly “Q4 <b>cap”' }).getByRole('button').click();
    assert.match(await page.getByRole('dialog').innerText(), FIGURES);
    await page.getByRole('button', { name: 'Done' }).click();

    await page.getByLabel('Find a call').fill(String(refused.body));
    await page.getByRole('heading', { name: 'Refused: Too little budget left' }).waitFor();
    assert.match(await page.locator('.facts').innerText(), FIGURES);
    await look('found');
    await page.getByLabel('Find a call').fill('req_8f2a11');
    await page.getByText('finds no call').waitFor();
    await page.getByLabel('Find a call').fill(served[0].headers['x-holdfast-receipt']);
    await page.getByText(served[0].headers['x-holdfast-hold']).waitFor();
    assert.deepEqual(errors, []);
});

test('F65_the_calls_of_an_earlier_release_are_found', async (t) => {
    const { cluster: old, stored } = await openFixture(t, 'de8a761', { name: 'refusal' });
    const org = new Tenant(old, stored.org);
    await old.startAll();
    await edgesReady(old);
    assert.equal((await rowOf(stored.receipt, org)).hold, stored.hold);
    assert.match((await rowOf(stored.refusal, org)).why, /The figures are not kept/);
    const later = await post(old.edgeUrl(1), stored.key, chat('dime'));
    has((await rowOfRefusal(later, org)).refusal, { left: '0.05', needed: '0.10' });
});
