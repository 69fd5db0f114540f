// SPDX-License-Identifier: Apache-2.0
// The part of a fixture's history that needs feature level 7: people, payments and batches. The release's
// own edge does this work, against the mock and the stand-ins of tests/e2e/lib. `w` is the World of make.mjs.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mock } from 'node:test';
import { Admin } from '../e2e/lib/admin.mjs';
import { startProvider } from '../e2e/lib/oidc.mjs';
import { addBilling } from '../e2e/lib/payments.mjs';
import { join as invited, linkIn, secretOf, signedIn, stranger } from '../e2e/lib/people.mjs';
import { addCourier, startReceivers } from '../e2e/lib/receivers.mjs';
import { CARDS, startStripe } from '../e2e/lib/stripe.mjs';
import { chat } from '../e2e/lib/tenant.mjs';
import { until } from '../e2e/lib/wait.mjs';
import { agentService, nameProvidersKey, outages } from './agents.mjs';
import { budgetService } from './budgets.mjs';
import { ceilingService } from './ceiling.mjs';
import { CENT, HOUR_US, about, hold, release, settle, units } from './holds.mjs';
import { laterService } from './later.mjs';
import { leadService } from './leads.mjs';
import { routingService } from './routing.mjs';
import { tierService } from './tiers.mjs';

const PASSWORD = 'a password for tests only';

/** [org, command] of the answers that fixture.json keeps about this part. */
export const SERVICE_READS = [
    ...['heads', 'price versions'].map((words) => [null, words]),
    ...['member list --all', 'member show --member ann@example.com', 'invite list --all', 'settings show', 'billing show', 'payment list',
        'payment show --payment 1', 'plan list', 'batch list', 'batch show --batch 1', 'usage --since YEAR-03-01 --until YEAR-04-01 --by member',
    ].map((words) => ['hooli', words]),
    ['globex', 'billing show'], ['acme', 'statement --month YEAR-01'], ['acme', 'statement --month YEAR-02'],
    ['globex', 'statement --month YEAR-02 --customer ann --markup 20% --date YEAR-03-20'],
];

/** The ledger has learnt a vault, which is then lost. */
export async function replaceVault(w) {
    await w.ctl('paused', 'member invite --email lost@example.com --mail no');
    writeFileSync(join(w.cluster.dir, 'vault.key'), `${randomBytes(32).toString('hex')}\n`);
    await w.ctl(null, 'vault replace --reason lost --from', join(w.cluster.dir, 'vault.key'));
}

// --- people ---

async function members(w, web) {
    const hooli = (...words) => w.ctl('hooli', ...words);
    const member = (name, role, ...more) => invited(w.cluster, w.orgs.hooli, `${name}@example.com`, role, more);
    await hooli('team create --name lab');
    await hooli('settings set --title Hooli --invite-days 3 --key-days 60');
    const owner = await member('ann', 'owner');
    await owner.ok('account/set', { name: 'Ann Müller' });
    await owner.ok('account/password', { password: PASSWORD });
    assert.equal((await stranger(web).send('sign-in/password', { email: owner.email, password: 'not her password' })).status, 401);
    await stranger(web).ok('sign-in/password', { email: owner.email, password: PASSWORD });
    await owner.ok('account/end', {});

    const bo = await member('bo', 'member', '--team', 'lab');
    const { key, api_key: apiKey } = await bo.ok('key/create', { label: 'laptop' });
    w.keys.personal = { org: w.orgs.hooli, key, api_key: apiKey };
    await hooli('budget put --scope member --subject * --window monthly --limit 20 --label each');
    await hooli('budget put --scope org --window monthly --limit 30 --models large --label large');
    await w.send(settle(await hold(w, null, 'personal', { model: 'large' })));
    await (await member('cy', 'member')).ok('account/leave', { erase: true });
    await member('di', 'admin');
    await hooli('member set --member di@example.com --role viewer');
    await member('ed', 'member');
    await hooli('member remove --member ed@example.com --reason left');
    await new Admin(web).session((await hooli('member link --member bo@example.com')).link);
    await hooli('member invite --email gone@example.com --mail no');
    await hooli('invite revoke --invite gone@example.com');
    const { link } = await hooli('member invite --email pending@example.com --role admin --mail no');
    Object.assign(w.service, { email: owner.email, password: PASSWORD, session: owner.headers, invitation: secretOf(link) });
    return owner;
}

async function signUp(w, web, relay) {
    await stranger(web).ok('sign-up/ask', { email: 'eve@example.org' });
    const token = secretOf(linkIn(await relay.mailTo('eve@example.org')));
    const eve = signedIn(web, await stranger(web).send('sign-up/finish', { token, title: 'Eve & Co', name: 'Eve' }));
    w.orgs['signed up'] = (await eve.ok('whoami')).org;
    await w.org('deleted', '');
    await w.ctl('deleted', 'org delete --confirm deleted');
    delete w.orgs.deleted;
}

/** The provider runs in this process, and must see the cluster's date. */
async function bySso(w, web, provider) {
    provider.accounts.fay = { email: 'fay@example.com', email_verified: true, name: 'Fay', groups: ['staff'] };
    mock.timers.enable({ apis: ['Date'], now: w.clock.now() });
    const started = await stranger(web).send('sso/start', { name: 'corp' });
    const callback = await fetch(await provider.logIn(started.json.url, { account: 'fay' }), { redirect: 'manual' });
    await stranger(web).with({ cookie: started.headers.get('set-cookie').split(';')[0] })
        .ok('sso/finish', Object.fromEntries(new URLSearchParams(callback.headers.get('location').replace('/#/sso/', ''))));
    mock.timers.reset();
}

// --- payments ---

async function payments(w, owner, stripe) {
    const has = (payment, name, value) => until(`payment ${payment} to have the ${name} ${value}`, async () =>
        (await owner.ok(`payment/show?payment=${payment}`))[name] === value, { everyMs: 100 });
    const pay = async (body) => {
        const { payment, url } = await owner.ok('payment/start', body);
        const intent = stripe.pay(url, CARDS.good);
        await has(payment, 'state', 'paid');
        return intent;
    };
    await w.ctl(null, 'plan create --name pro --fee-ppm 20001 --prepayment 40 --days 30 --max-rpm 5000');
    await w.ctl(null, 'plan create --name old --fee-ppm 70001');
    await w.ctl('globex', 'plan assign --name old --days 400');
    await w.ctl(null, 'plan retire --name old');
    await pay({ amount: '40', plan: 'pro' });
    await owner.ok('plan/cancel', {});
    stripe.refund((await pay({ amount: '10.01' })).id, 250);
    await has(2, 'taken_back_nanos', 250 * CENT);
    w.service.intent = (await pay({ amount: '45', plan: 'pro', save_card: true })).id;
    await owner.ok('topup/set', { threshold: '150', amount: '60', cap: '200' });
    await has(4, 'state', 'paid');
    await owner.ok('topup/off', {});
    await owner.ok('topup/set', { threshold: '5', amount: '20', cap: '100' });
    const { payment } = await owner.ok('payment/start', { amount: '7' });
    await until('the end of the try', async () => (await w.cluster.tryCtl(...w.args('hooli', `payment abandon --payment ${payment}`))).status === 0,
        { everyMs: 1000 });
}

// --- batches and notes ---

async function batchOfEdge(w) {
    const openai = w.cluster.openai(1, w.keys.hooli.api_key, { maxRetries: 0 });
    const lines = ['a', 'b'].map((id) => `${JSON.stringify({ custom_id: id, method: 'POST', url: '/v1/chat/completions', body: chat('large') })}\n`);
    const file = await openai.files.create({ file: new File(lines, 'in.jsonl'), purpose: 'batch' });
    await openai.batches.create({ input_file_id: file.id, endpoint: '/v1/chat/completions', completion_window: '24h' });
    await until('the batch to be settled', async () => (await w.ctl('hooli', 'batch show --batch 1')).state === 'settled', { everyMs: 200 });
    const { data, response } = await openai.responses.create({ model: 'small', input: 'hi', max_output_tokens: 16 }).withResponse();
    w.service.response = data.id;
    w.service.proven = { org: w.orgs.hooli, receipt: response.headers.get('x-holdfast-receipt') };
}

/** The other ways in which a batch ends. One still runs, and is not due for four hours. */
async function directBatches(w, cred) {
    const open = async (name) => {
        const made = await hold(w, name, 'hooli', { model: 'large', amount: 40 * CENT + 1, tokens: 0 });
        await w.send(about('batch_open', made, { provider: 'mock', api: 'chat', model: 'large', lines: 7, marks: 5, create_us: HOUR_US }));
        return made;
    };
    const poller = (name, { org, hold: id }, body) => w.send([name, { org, cred }, { hold: id, ...body }]);
    await w.send(release(await open()));
    const guessed = await open();
    await poller('batch_find', guessed, { id: 'batch_guessed', guessed: true });
    const groups = w.direct.encode('batch_group', { input: 3001, units: units({ 0: 9001, 1: 703, 2: 77 }) });
    await poller('batch_settle', guessed, { id: 'batch_guessed', groups, answered: 6, unread: 2, status: 200, provider: 'mock' });
    const running = await open('batch');
    await w.send(about('batch_note', running, { id: 'batch_running' }));
    await poller('batch_take', running, { rest_us: 4 * HOUR_US, keep: true });
}

async function notes(w, web) {
    const { admin_token: token } = await w.ctl('hooli', 'token create --label scripts --expires never');
    const post = async (path, body) => {
        const answer = await fetch(web + path, {
            method: 'POST', headers: { 'authorization': `Bearer ${token}`, 'content-type': 'application/json' }, body: JSON.stringify(body),
        });
        assert.equal(answer.status, 200, await answer.text());
    };
    await post('/team/new', { team_id: 'research', team_alias: 'Research', max_budget: 9, metadata: { floor: 2 } });
    await post('/budget/new', { budget_id: 'small', max_budget: 1.5, budget_duration: '30d' });
    await post('/customer/new', { user_id: 'zoe', alias: 'Zoe', budget_id: 'small' });
    await post('/key/generate', { key_alias: 'noted', team_id: 'research', rpm_limit: 60, metadata: { owner: 'zoe' } });
    await w.ctl('hooli', 'key set --key noted --team lab --blocked yes');
    w.tokens.scripts = token;
}

/** Afterwards the edge's configuration keeps [people], [billing] and [batches]. */
export async function paidService(w) {
    const { cluster } = w, { web } = cluster.made, conf = join(cluster.dir, 'edge-1.conf');
    w.service = {};
    await w.org('hooli', '--fee-ppm 41667 --time-zone Europe/Amsterdam');
    await w.ctl('globex', 'org set --credit-line 25');
    await w.ctl('hooli', 'deposit --amount 10');
    await w.key('hooli', 'hooli');
    for (const name of ['people', 'billing', 'batches']) {
        await w.ctl(null, `service make --name ${name} --rights ${name} --out`, join(cluster.dir, `${name}.token`));
    }
    const stripe = await startStripe(w), provider = await startProvider(w);
    stripe.advance(Math.round((w.clock.now() - Date.now()) / 1000));
    stripe.webhookUrl = `${web}/stripe/webhook`;
    await addBilling(cluster, stripe);
    appendFileSync(conf, '\n[batches]\ntoken_file = batches.token\npoll_ms = 200\n[people]\ntoken_file = people.token\n');
    if (w.level >= 17) {
        appendFileSync(conf, 'terminal_sign_in = true\n');
    }
    if (w.has('child_create')) {
        await w.ctl(null, 'provider init');
        nameProvidersKey(cluster);
    }
    const kept = readFileSync(conf, 'utf8');
    appendFileSync(conf, `sign_up = open\n${provider.section(kept, 'org = hooli\nmember = groups:staff')}`);
    await w.ctl(null, 'service revoke --service courier');
    const receivers = await startReceivers(w, cluster);
    addCourier(cluster, 1, receivers, 10_000);
    if (w.level >= 18) {
        appendFileSync(conf, '[web]\noperator_org = soylent\n');
    }
    await w.startEdge();

    const owner = await members(w, web);
    await bySso(w, web, provider);
    await signUp(w, web, receivers.relay);
    await payments(w, owner, stripe);
    await batchOfEdge(w);
    await notes(w, web);
    if (w.has('scim_put')) {
        await laterService(w);
    }
    if (w.has('child_create')) {
        await agentService(w);
    }
    if (w.level >= 15) {
        await budgetService(w);
    }
    if (w.level >= 17) {
        await leadService(w);
    }
    if (w.level >= 18) {
        await ceilingService(w, receivers.relay);
    }
    if (w.level >= 19) {
        await routingService(w, receivers.relay);
    }
    if (w.level >= 20) {
        await tierService(w);
    }
    await cluster.endEdge(1);
    if (w.has('child_create')) {
        await outages(w);
    }
    writeFileSync(conf, kept.replace(/^api_url = .*\nca = .*$/m, 'api_url = http://127.0.0.1:9'));
    w.service.stripe = [...stripe.objects.values()];

    await directBatches(w, readFileSync(join(cluster.dir, 'batches.token'), 'utf8').trim());
    const day = new Date(w.clock.now() - 2 * 86_400e3).toISOString().slice(0, 10);
    await w.ctl('acme', `rebate --day ${day} --key web --provider mock --model large --cost 0.000012345 --fee 0.000000411`);
    await w.ctl(null, 'heads close');
}
