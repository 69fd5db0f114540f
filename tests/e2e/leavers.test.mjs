// SPDX-License-Identifier: Apache-2.0
// People who do not sign in lose their keys and tokens, after a notice. The tests share a cluster whose
// clock only moves forward, and each has its own org. A sign-in by SSO is the ledger's command sso_use.
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Admin } from './lib/admin.mjs';
import { Cluster } from './lib/cluster.mjs';
import { DESKTOP, launchBrowser } from './lib/dashboard.mjs';
import { join as joinByLink, linkIn, secretOf, stranger } from './lib/people.mjs';
import { Port, ROLE, credential, sha256 } from './lib/port.mjs';
import { addCourier, environment, startReceivers, type } from './lib/receivers.mjs';
import { Clock, openFixture } from './lib/released.mjs';
import { PRICES, routesFor, sendRoute } from './lib/routes.mjs';
import { Scim } from './lib/scim.mjs';
import { Tenant, chat, edgesReady, importPrices, post } from './lib/tenant.mjs';

const DAY = 86_400e3;
const HEADER = 'x-holdfast-key-stops';

/** A cluster with a dashboard, a mail server and a clock. */
async function start(t) {
    const cluster = Cluster.make(t, { nodes: 1, edges: 1, initArgs: ['--web-port', '0'], env: { ...environment } });
    await cluster.init();
    const clock = new Clock(cluster);
    await cluster.startNode(1);
    await cluster.leader();
    await type(cluster, 'holdfastctl service make --name people --rights people --out people.token');
    await type(cluster, 'holdfastctl service make --name batches --rights batches --out batches.token');
    const { relay } = await startReceivers(t, cluster);
    const conf = join(cluster.dir, 'edge-1.conf');
    writeFileSync(conf, readFileSync(conf, 'utf8').replace('[edge]\n', '[edge]\ncors_origins = *\n'));
    appendFileSync(conf, '\n[people]\ntoken_file = people.token\n[batches]\ntoken_file = batches.token\n');
    addCourier(cluster, 1, { relay }, 2000);
    await cluster.startEdge(1);
    await importPrices(cluster, PRICES);
    return siteOf(t, cluster, relay, clock);
}

async function siteOf(t, cluster, relay, clock) {
    const url = cluster.made.web;
    const people = readFileSync(join(cluster.dir, 'people.token'), 'utf8').trim();
    const site = {
        cluster, relay, url, clock,
        port: await Port.open(t, cluster, clock),
        pass: (days) => clock.set(clock.now() + days * DAY),
        org: (name) => Tenant.create(cluster, name, { deposit: '100' }),
        call: (key) => post(cluster.edgeUrl(1), key, chat('flat')),
        bearer: (token) => new Admin(url).bearer(token),

        /** The command of a sign-in by SSO. role: what the rules give; null: no rule matches. */
        ssoUse: ({ org }, email, role, session = credential('wb')) => ['sso_use', { cred: people, org },
            { ...site.port.person(email), identity: sha256(email), role_rules: true, role: ROLE[role], secret: sha256(session) }],

        /** Returns the browser. */
        async bySso(org, email, role = 'admin') {
            const session = credential('wb');
            const [{ code }] = await site.port.batch([site.ssoUse(org, email, role, session)]);
            assert.equal(code, role ? 'OK' : 'SSO_NO_RULE');
            return new Admin(url, { cookie: `holdfast=${session}`, 'sec-fetch-site': 'same-origin' });
        },

        async byOperator(org, email) {
            return new Admin(url).session((await org.ctl('member', 'link', '--member', email)).link);
        },

        /** How the key and the token fare: 'works', or the message of the 401. */
        async fate({ key, token }) {
            const called = await site.call(key);
            const asked = await site.bearer(token).send('key/list');
            assert.deepEqual([called.status, asked.status].filter((status) => status !== 200 && status !== 401), []);
            return [called.status === 200 ? 'works' : JSON.parse(called.body).error.message, asked.status === 200 ? 'works' : asked.json.error.message];
        },
    };
    return site;
}

const site = await start({ after });
const { cluster, relay, url, clock, pass, call, bySso, byOperator, fate } = site;
const WORKS = ['works', 'works'];

const newKey = async (browser) => (await browser.ok('key/create', { label: 'laptop', personal: true })).api_key;
const newToken = async (browser) => (await browser.ok('token/create', { label: 'script', role: 'admin', expires: '365d' })).admin_token;
const belongings = async (browser) => ({ key: await newKey(browser), token: await newToken(browser) });
const assertStopped = (fates, cause) => fates.forEach((message) => assert.match(message, cause));
const daysUntil = (time, from = clock) => Math.round((Date.parse(time) - from.now()) / DAY * 10) / 10;
const noticesTo = (email) => relay.mails.filter((mail) => mail.to.includes(email) && / will stop working on /.test(mail.text));
const IDLE = /is stopped: its member has not signed in for too long\W+it works again when the member signs in at http/i;

test('all that an idle admin has left behind stops with the keys, until the next sign-in', async () => {
    const org = await site.org('idle');
    const ann = await bySso(org, 'ann@idle.example');
    const left = await belongings(ann);
    const { api_key: shared } = await ann.ok('key/create', { label: 'service' });
    pass(29.9);
    const token = site.bearer(left.token);
    const session = await new Admin(url).session(left.token);
    await token.ok('member/invite', { email: 'friend@idle.example', role: 'member' });
    const invitation = secretOf(linkIn(await relay.mailTo('friend@idle.example')));
    assert.deepEqual(await fate(left), WORKS);

    pass(0.2);
    assertStopped(await fate(left), IDLE);
    assert.doesNotMatch((await fate(left))[0], /viewer|team/);
    assert.equal(JSON.parse((await call(left.key)).body).error.code, 'key_stopped');
    for (const answer of [await token.send('key/create', { label: 'late' }), await token.send('settings/set', { key_days: 3650 }),
        await token.start(left.token), await session.send('whoami'), await token.send('member/list?format=csv')]) {
        assert.equal(answer.code, 'UNAUTHENTICATED');
        assert.match(answer.json.error.message, IDLE);
    }
    assert.equal((await stranger(url).send('invite/accept', { token: invitation })).code, 'INVITE_ENDED');
    writeFileSync(join(cluster.dir, 'left.token'), left.token, { mode: 0o600 });
    assert.match((await org.tryCtl('key', 'list', '--token-file', join(cluster.dir, 'left.token'))).stderr, /admin token is stopped: its member has not signed in/);
    assert.deepEqual((await org.ctl('token', 'list')).tokens.map(({ stopped, cause }) => [stopped, cause]), [[true, 'idle']]);
    assert.equal((await call(shared)).status, 200);

    await bySso(org, 'ann@idle.example');
    assert.deepEqual(await fate(left), WORKS);
});

test('raising key_days wakes nobody, and gives the others more time', async () => {
    const org = await site.org('raised');
    const bob = await belongings(await joinByLink(cluster, org.org, 'bob@raised.example', 'owner'));
    const browser = await bySso(org, 'ann@raised.example');
    const ann = await belongings(browser);
    await browser.ok('settings/set', { sso_only: true });
    pass(20);
    const cy = await belongings(await bySso(org, 'cy@raised.example'));
    pass(20);
    await org.ctl('settings', 'set', '--key-days', '90');
    pass(20);
    assertStopped([...await fate(ann), ...await fate(bob)], /is stopped/);
    assert.deepEqual(await fate(cy), WORKS);
    await bySso(org, 'ann@raised.example');
    await byOperator(org, 'bob@raised.example');
    assert.deepEqual([await fate(ann), await fate(bob)], [WORKS, WORKS]);
});

test('the admins are told which shared keys a leaver has made', async () => {
    const org = await site.org('made');
    const [ann, bob] = [await bySso(org, 'ann@made.example'), await bySso(org, 'bob@made.example')];
    for (const label of ['deploy', 'revoked', 'renewed']) {
        await ann.ok('key/create', { label });
    }
    await site.bearer(await newToken(ann)).ok('key/create', { label: 'scripted' });
    await bob.ok('key/create', { label: 'seen' });
    await ann.ok('key/rotate', { key: 'seen' });
    await bob.ok('key/rotate', { key: 'renewed' });
    await bob.ok('key/revoke', { key: 'revoked' });
    const { notice = '' } = await org.ctl('member', 'remove', '--member', 'ann@made.example');
    const known = ['deploy', 'scripted', 'seen'];
    assert.deepEqual([...notice.matchAll(/shared key \d '(\w+)'/g)].map(([, label]) => label), known);
    assert.deepEqual((await bob.ok('key/list')).keys.filter((key) => key.maker_left).map((key) => key.label), known);
    const mail = await relay.mailTo('bob@made.example');
    assert.match(mail.fields.subject, /ann@made.example has left/);
    assert.match(mail.text, /#1 deploy, #4 scripted, #5 seen/);
});

test('an idle owner cannot put the stop off or end it with a token', async () => {
    const org = await site.org('prolong');
    await bySso(org, 'ann@prolong.example');
    await org.ctl('member', 'set', '--member', 'ann@prolong.example', '--role', 'owner');
    const ann = await bySso(org, 'ann@prolong.example');
    const left = await belongings(ann);
    const scim = new Scim(await ann.ok('token/create', { label: 'idp', role: 'scim' }));
    const ofOperator = site.bearer((await org.ctl('token', 'create', '--label', 'terraform')).admin_token);
    await ann.ok('settings/set', { key_days: 31 });
    await ofOperator.ok('settings/set', { key_days: 32 });
    pass(29);
    for (const sender of [site.bearer(left.token), await new Admin(url).session(left.token)]) {
        assert.match((await sender.send('settings/set', { key_days: 33 })).json.error?.message, /cannot .* raise key_days/);
        await sender.ok('settings/set', { key_days: 32, title: 'Prolong' });
    }
    await scim.gets(200, 'GET', '/Users');

    pass(3.1);
    await scim.turn(1, true, 401);
    assertStopped(await fate(left), IDLE);
    await bySso(org, 'bob@prolong.example');
    assert.equal((await org.ctl('token', 'list')).tokens.find(({ label }) => label === 'idp').revoked, true);
});

test('no change of the record wakes stopped keys, but the next sign-in does', async () => {
    const org = await site.org('detach');
    const [idle, refused, early] = ['idle', 'refused', 'early'].map((name) => `${name}@detach.example`);
    const left = {};
    for (const email of [idle, refused, early]) {
        left[email] = await belongings(await bySso(org, email));
    }
    const set = (email, ...more) => org.ctl('member', 'set', '--member', email, ...more);
    await bySso(org, refused, null);
    await set(refused, '--detach-sso');
    assertStopped(await fate(left[refused]), /no SSO rule gave its member a role/);
    pass(29);
    await set(early, '--detach-sso');
    assert.deepEqual(await fate(left[early]), WORKS);
    pass(2);
    assertStopped(await fate(left[early]), IDLE);
    for (const change of [['--detach-sso'], ['--detach-sso'], ['--role', 'owner'], ['--sign-out']]) {
        await set(idle, ...change);
        assertStopped(await fate(left[idle]), IDLE);
    }
    for (const email of [idle, refused]) {
        await byOperator(org, email);
    }
    pass(40);
    assert.deepEqual([await fate(left[idle]), await fate(left[refused])], [WORKS, WORKS]);
});

test('under sso_only, people without SSO stop after a notice, and its end wakes nobody', async () => {
    const org = await site.org('only');
    const bob = await belongings(await joinByLink(cluster, org.org, 'bob@only.example', 'owner'));
    pass(50);
    await (await bySso(org, 'ann@only.example')).ok('settings/set', { sso_only: true });
    pass(10);
    const late = await belongings(await joinByLink(cluster, org.org, 'late@only.example', 'admin'));
    pass(14);
    assert.equal(daysUntil((await call(bob.key)).headers[HEADER]), 6);
    assert.match((await relay.mailTo('bob@only.example')).text, /API keys and admin tokens at only will stop working on [^]*Connect SSO/);
    pass(7);
    assertStopped(await fate(bob), /has not connected it\W+ask the operator for a sign-in link/i);
    assert.deepEqual(await fate(late), WORKS);

    const switchTo = async (on) => (await bySso(org, 'ann@only.example')).ok('settings/set', { sso_only: on });
    for (const on of [false, true, false]) {
        await switchTo(on);
        assertStopped(await fate(bob), on ? /has not connected it/ : IDLE);
    }
    pass(20);
    assert.deepEqual(await fate(late), WORKS);
    await switchTo(true);
    await byOperator(org, 'bob@only.example');
    assert.deepEqual(await fate(bob), WORKS);
});

test('the date is told a week before, by one mail, on every route, and in the lists', async (t) => {
    const org = await site.org('told');
    const key = await newKey(await bySso(org, 'dev@told.example', 'member'));
    await bySso(org, 'keyless@told.example');
    const { api_key: shared } = await org.key('shared');
    const edge = cluster.edgeUrl(1);
    const info = async (text) => JSON.parse((await sendRoute(edge, text, { path: '/v1/key' })).text);
    const { stops } = await info(key);
    assert.equal(daysUntil(stops), 30);
    assert.equal((await info(shared)).stops, null);
    pass(1);
    await newToken(await bySso(org, 'later@told.example'));
    pass(21.9);
    assert.equal((await call(key)).headers[HEADER], undefined);

    pass(0.2);
    const routes = (await routesFor(edge, key)).filter(({ path }) => !path.startsWith('/v1/keys')); // the children's calls tell it
    const streamed = routes.filter(({ name }) => /\/(completions|messages|responses)$/.test(name)).map((route) => ({ ...route, body: { ...route.body, stream: true } }));
    for (const route of [...routes, ...streamed]) {
        const { headers, text } = await sendRoute(edge, key, route, { origin: 'https://app.example' });
        assert.equal(headers.get(HEADER), stops, `${route.name}: ${text}`);
        assert.ok(headers.get('access-control-expose-headers').includes(HEADER));
    }
    assert.equal((await call(shared)).headers[HEADER], undefined);
    assert.deepEqual((await org.ctl('key', 'list')).keys.map((one) => one.stops), [stops, null]);
    const mail = await relay.mailTo('dev@told.example');
    assert.match(mail.fields.subject, new RegExp(`^Your API keys at told will stop working on ${new Date(stops).getUTCDate()} `));
    assert.ok(mail.text.includes(`Sign in:\r\n${url}/`), mail.text);

    const browser = await launchBrowser();
    t.after(() => browser.close());
    const page = await browser.newPage({ viewport: DESKTOP });
    const [, name, value] = (await byOperator(org, 'dev@told.example')).headers.cookie.match(/(\S+)=(wb-hf-[\w-]+)/);
    await page.context().addCookies([{ name, value, url }]);
    await page.goto(`${url}/#/my-keys`);
    await page.getByText(/^Your keys stop on .*Sign in again/).waitFor();
    if (process.env.HOLDFAST_PICTURES) {
        await page.screenshot({ path: join(process.env.HOLDFAST_PICTURES, 'keys-stop-soon.png') });
    }

    // The next person's mail shows that the ledger has looked at everybody again.
    await cluster.endNode(1);
    await cluster.startNode(1);
    site.port = await Port.open(t, cluster, clock);
    pass(1);
    assert.match((await relay.mailTo('later@told.example')).fields.subject, /^Your admin tokens at told will stop working on /);
    assert.deepEqual([noticesTo('dev@told.example').length, noticesTo('keyless@told.example').length], [1, 0]);

    await bySso(org, 'dev@told.example', 'member');
    assert.equal((await call(key)).headers[HEADER], undefined);
    await org.ctl('settings', 'set', '--key-days', '2');
    assert.equal((await call(key)).headers[HEADER], undefined);
    pass(1.1);
    assert.equal(daysUntil((await call(key)).headers[HEADER]), 0.9);
    await relay.mailTo('dev@told.example', (one) => one !== mail);
});

test('the search for notices goes on where a lease has left off', async (t) => {
    site.port = await Port.open(t, cluster, clock);
    const org = await site.org('large');
    for (let joined = 0; joined < 1100; joined += 100) { // more than CORE_NOTICE_STEPS
        await site.port.all(Array.from({ length: 100 }, (_, i) => site.ssoUse(org, `${joined + i}@large.example`, 'member')));
    }
    await newKey(await bySso(org, 'last@large.example', 'member'));
    const next = await site.org('next');
    await newKey(await bySso(next, 'first@next.example', 'member'));
    pass(24);
    await relay.mailTo('last@large.example');
    await relay.mailTo('first@next.example');
});

test('what worked under dafd1f6 gets a week of notice after the upgrade', async (t) => {
    const opened = await openFixture(t, 'dafd1f6', { name: 'members', env: { ...environment } });
    const { ann, bob } = opened.stored, org = new Tenant(opened.cluster, opened.stored.org);
    opened.clock.set(opened.clock.now() + 40 * DAY);
    await opened.cluster.startNode(1);
    await opened.cluster.leader();
    const receivers = await startReceivers(t, opened.cluster);
    addCourier(opened.cluster, 1, receivers, 2000);
    await opened.cluster.startEdge(1);
    await edgesReady(opened.cluster);
    const old = await siteOf(t, opened.cluster, receivers.relay, opened.clock);
    const fates = async () => [...await old.fate(ann), ...await old.fate(bob)].map((one) => one === 'works');

    assert.deepEqual(await fates(), [false, true, true, true]);
    assert.equal(daysUntil((await old.call(bob.key)).headers[HEADER], old.clock), 7);
    assert.match((await old.relay.mailTo('ann@old.example')).fields.subject, /^Your admin tokens at old will stop working on /);
    await old.relay.mailTo('bob@old.example');
    old.pass(6.9);
    assert.deepEqual(await fates(), [false, true, true, true]);
    old.pass(0.2);
    assert.deepEqual(await fates(), [false, false, false, false]);
    assert.equal((await old.bearer(ann.token).start(ann.token)).code, 'UNAUTHENTICATED');
    assert.match((await org.ctl('member', 'remove', '--member', 'ann@old.example')).notice, /shared key 3 'older'/);
});
