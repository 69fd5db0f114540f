// SPDX-License-Identifier: Apache-2.0
// F41: what callers and owners are told about auto-topup: the 402, and the alerts in each format. The test plays
// the billing edge at the ledger's port.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join as joinPath } from 'node:path';
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import Ajv2020 from 'ajv/dist/2020.js';
import { DESKTOP, LOOKS, assertAccessible, launchBrowser, visit } from './lib/dashboard.mjs';
import { join, startWithPeople } from './lib/people.mjs';
import { root } from './lib/place.mjs';
import { Port, credential, sha256, word } from './lib/port.mjs';
import { WebReceiver } from './lib/receivers.mjs';
import { Clock } from './lib/released.mjs';
import { Tenant, chat, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';
import { bytesOf } from './lib/wire.mjs';

const DOLLAR = 1e9, WAITING = 2, PAID = 3, DECLINED = 4, REJECTED = 5;
let clock;
const { cluster, url, relay } = await startWithPeople({ after }, { edgeSettings: 'hold_wait_ms = 0', prepare: (made) => { clock = new Clock(made); } });
const web = await WebReceiver.start({ after }, cluster);
await importPrices(cluster, {
    dear: priced({ input_cost_per_token: '0', output_cost_per_token: '0', input_cost_per_request: '7' }),
    wordy: priced({ input_cost_per_token: '0.000001', output_cost_per_token: '0.0005' }),
});
const port = await Port.open({ after }, cluster, clock);
const operator = cluster.operatorToken(), service = credential('sv'), here = bytesOf(cluster.made.cluster);
await port.all([['service_make', { cred: operator }, { name: 'billing', rights: 6, secret: sha256(service) }]]);
const BILLING = `${url}/#/billing`;
const ajv = new Ajv2020({ strict: false, validateFormats: false }).addSchema(JSON.parse(readFileSync(joinPath(root, 'docs/openapi.json'), 'utf8')), 'api');

/** An org with $5, a saved card and an owner. */
async function found(name) {
    const org = await Tenant.create(cluster, name);
    const { api_key: key } = await org.key('k');
    const head = { cred: service, org: org.org };
    const paid = (intent) => ({ found: PAID, intent, amount: 5 * DOLLAR, currency: 'usd', customer: 'cus_1', card_saved: true });
    const [first] = await port.all([['payment_start', { cred: operator, org: org.org }, { cluster: here, amount: 5 * DOLLAR, save_card: true }]]);
    await port.all([['payment_report', head, { payment: first, turn: 1, ...paid(`pi_${name}`) }]]);
    return Object.assign(org, {
        apiKey: key, paid, owner: await join(cluster, org.org, `owner@${name}.example.com`, 'owner'),
        switchOn: () => port.all([['topup_set', { cred: operator, org: org.org }, { threshold: 10 * DOLLAR, amount: 5 * DOLLAR, cap: 5 * DOLLAR }]]),
        async report(payment, body) {
            const [turn] = await port.all([['payment_try', head, { cluster: here, payment }]]);
            await port.all([['payment_report', head, { payment, turn, ...body }]]);
        },
        /** An edge keeps what it has heard for a second. */
        refusal: (state) => until(`a 402 that says ${state}`, async () => {
            const { headers, body } = await post(cluster.edgeUrl(1), key, chat('dear'));
            assert.ok(ajv.validate('api#/components/schemas/CreditRefusal', JSON.parse(body)), ajv.errorsText());
            const { error } = JSON.parse(body);
            return error.topup?.state === state && { headers, ...error };
        }),
    });
}

const acme = await found('acme');
for (const kind of ['slack', 'teams', 'webhook']) {
    await acme.ctl('channel', 'put', '--label', kind, '--kind', kind, '--to', web.url(`/${kind}`));
}
const mailAbout = (org, words) => relay.mailTo(org.owner.email, ({ text }) => text.includes(words));
const hookAbout = (kind) => until(`a webhook about ${kind}`, () => web.at('/webhook').flatMap(({ json }) => json.alerts).find((alert) => alert.kind === kind));

test('F41_without_auto_topup_the_402_says_nothing_of_it', async () => {
    const { headers, ...error } = await acme.refusal(undefined);
    assert.equal(error.message, "The organisation's balance does not cover this call. Ask an administrator to top up.");
    assert.deepEqual(Object.keys(error), ['message', 'type', 'param', 'code', 'needed', 'needed_nanos', 'ledger_index']);
    assert.deepEqual([headers['x-should-retry'], headers['retry-after']], ['false', undefined]);
});

test('F41_the_SDK_waits_for_a_pending_payment_and_then_the_cap_is_told', async () => {
    await acme.switchOn();
    const { message, topup } = await acme.refusal('pending');
    assert.match(message, /cover this call. An automatic top-up is under way. Try again in 5 s.$/);
    assert.equal(topup.url, BILLING);
    const unbounded = await post(cluster.edgeUrl(1), acme.apiKey, chat('wordy', { max_tokens: undefined }));
    assert.equal(JSON.parse(unbounded.body).error?.topup?.state, 'pending', `the payment comes before a lower bound: ${unbounded.body}`);
    const statuses = [];
    const sdk = cluster.openai(1, acme.apiKey, { maxRetries: 1, async fetch(...request) {
        const answer = await fetch(...request);
        if (statuses.push(answer.status) === 1) {
            await acme.report(2, acme.paid(`pi_${word()}`));
        }
        return answer;
    } });
    await sdk.chat.completions.create(chat('dear'));
    assert.deepEqual(statuses, [402, 200]);

    const capped = await acme.refusal('capped');
    assert.match(capped.message, /Auto-topup has reached its monthly cap, and goes on at \S+-01 00:00 UTC. Ask an owner to raise the cap or to top up: http/);
    assert.deepEqual([capped.headers['x-should-retry'], capped.headers['retry-after']], ['false', undefined]);
    const alert = await hookAbout('topup_capped');
    assert.deepEqual([alert.topped_up, alert.cap, alert.resets], ['5.00', '5.00', capped.topup.retry_at]);
    assert.ok((await mailAbout(acme, 'acme: auto-topup has reached its monthly cap of $5.00')).text.includes(BILLING));
});

test('F41_money_that_is_taken_back_is_told_in_every_format_but_not_to_callers', async () => {
    await port.all([['payment_wake', { cred: service }, { id: 'pi_acme' }]]);
    await acme.report(1, { ...acme.paid('pi_acme'), taken_back: 2 * DOLLAR });
    const { message, topup } = await acme.refusal('failed');
    assert.ok(message.endsWith(`cover this call. Auto-topup has stopped. Ask an owner to top up: ${BILLING}`), message);
    assert.equal(topup.retry_at, null);
    const title = 'acme: $2.00 of a payment was taken back';
    const alert = await hookAbout('taken_back');
    assert.deepEqual([alert.title, alert.payment, alert.taken_back, alert.amount], [title, 1, '2.00', '5.00']);
    assert.match((await mailAbout(acme, title)).html, /Reversed.*\$2.00 of \$5.00[^]*because you are an owner/);
    const [slack, teams] = await Promise.all(['/slack', '/teams'].map((path) => until(path, () => web.at(path).find(({ body }) => body.includes(title))?.json)));
    assert.deepEqual(slack.blocks.at(-2).text, { type: 'mrkdwn', text: `<${BILLING}|Open Billing>` });
    assert.deepEqual(teams.attachments[0].content.actions, [{ type: 'Action.OpenUrl', title: 'Open Billing', url: BILLING }]);
});

test('F41_a_call_that_fits_after_the_debt_is_told_to_try_again_first', async () => {
    const org = await found('owing');
    await org.ctl('deposit', '--amount', '10');
    await org.switchOn();
    await port.all([['reserve', { cred: org.apiKey, id: port.newId() },
        { token: randomBytes(32), ttl_us: 600e6, price_version: 1, candidates: [{ model: 'dear', amount: 14 * DOLLAR }] }]]);
    await port.all([['payment_wake', { cred: service }, { id: 'pi_owing' }]]);
    await org.report(1, { ...org.paid('pi_owing'), taken_back: 5 * DOLLAR });
    const { message, headers } = await org.refusal('failed');
    assert.ok(message.endsWith(`try again shortly. Auto-topup has stopped. If the call is refused again, ask an owner to top up: ${BILLING}`), message);
    assert.equal(headers['x-should-retry'], 'true');
    // The hold of $14 now owes $8, so the call of $7 can no longer fit.
    await org.ctl('chargeback', '--amount', '4');
    assert.match((await org.refusal('failed')).message, /cover this call\. Auto-topup has stopped\. Ask an owner/);
});

test('F41_a_decline_reaches_each_owner_and_no_caller_hears_of_the_card', async (t) => {
    const org = await found('globex');
    const [second, admin] = [await join(cluster, org.org, 'second@example.com', 'owner'), await join(cluster, org.org, 'admin@example.com', 'admin')];
    relay.refuse = ({ to }) => assert.notEqual(to[0], second.email);
    await org.switchOn();
    await org.report(2, { found: DECLINED, intent: 'pi_2', charge: 'ch_1', note: 'Your <b>card has insufficient funds.' });
    const { topup } = await org.refusal('failed');
    const error = await new Anthropic({ baseURL: cluster.edgeUrl(1), apiKey: org.apiKey }).messages.create(chat('dear')).catch((thrown) => thrown);
    assert.deepEqual(error.error.error.topup, topup);
    assert.ok(Math.abs(Date.parse(topup.retry_at) - Date.now() - 3600e3) < 120e3);
    assert.match(error.message, /The automatic top-up has failed, and is tried again at .* Ask an owner to top up/);
    assert.doesNotMatch(error.message, /card|\b5\.00/); // not the seconds of a time

    const mail = await mailAbout(org, 'globex: a top-up of $5.00 was declined');
    assert.match(mail.text, /Reason: Your <b>card has insufficient funds.\r\nNext attempt: /);
    assert.ok(mail.html.includes('Your &lt;b&gt;card'));
    const item = await until('the other mail has failed', async () => (await org.ctl('outbox', 'list')).items.find((one) => one.attempts > 0));
    assert.deepEqual([item.alert, item.to, item.owner], ['payment_failed', 'an owner', second.member]);
    relay.refuse = () => {};
    await org.ctl('outbox', 'retry', '--item', String(item.item));
    await relay.mailTo(second.email);

    await port.all([['payment_wake', { cred: service }, { id: 'pi_2' }]]);
    await org.report(2, { found: REJECTED, intent: 'pi_2', charge: 'ch_2', note: 'The bank asks for authentication.' });
    assert.match((await mailAbout(org, 'has failed')).text, /not be retried/);
    assert.ok(!relay.mails.some(({ to }) => to.includes(admin.email)));

    const browser = await launchBrowser();
    t.after(() => browser.close());
    const page = await browser.newPage({ viewport: DESKTOP });
    const picture = (name) => process.env.HOLDFAST_PICTURES && page.screenshot({ path: joinPath(process.env.HOLDFAST_PICTURES, `${name}.png`) });
    await page.setContent(mail.html);
    await picture('payment-mail');
    for (const [one, rows] of [[org, /Payment #2\s+Failed\s+The bank[^]*Declined\s+Your <b>card.*Next attempt/], [acme, /\$2.00 of \$5.00 reversed[^]*Cap reached/]]) {
        await page.goto((await one.ctl('web', '--role', 'viewer')).link);
        await page.getByRole('button', { name: 'Open the dashboard' }).click();
        await page.locator('nav a').first().waitFor();
        await visit(page, 'Alerts');
        assert.match(await page.locator('.card').last().innerText(), rows);
        for (const [colorScheme, size] of one === org ? LOOKS : []) {
            await Promise.all([page.emulateMedia({ colorScheme }), page.setViewportSize(size)]);
            await assertAccessible(page);
            await picture(`payment-alerts-${colorScheme}-${size.width}`);
        }
        await page.context().clearCookies();
        await page.goto('about:blank');
    }
});

test('F41_a_stuck_topup_is_told_in_every_format', async () => {
    const org = await found('initech');
    for (const kind of ['slack', 'teams', 'webhook']) {
        await org.ctl('channel', 'put', '--label', kind, '--kind', kind, '--to', web.url(`/${kind}`));
    }
    await org.switchOn();
    clock.set(clock.now() + 11 * 60e3);
    await org.report(2, { found: WAITING });
    const title = 'initech: a top-up of $5.00 is stuck';
    const alert = await hookAbout('topup_stuck');
    assert.deepEqual([alert.title, alert.payment, alert.amount], [title, 2, '5.00']);
    assert.match((await mailAbout(org, title)).text, /for 10 minutes[^]*contact the\s+operator[^]*#\/billing/);
    await Promise.all(['/slack', '/teams'].map((path) => until(path, () => web.at(path).some(({ body }) => body.includes(title)))));
    assert.match((await org.refusal('stuck')).message, /The automatic top-up is stuck, and is tried again at .* UTC. Tell the operator, or ask an owner to top up: http/);
});
