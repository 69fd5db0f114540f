// SPDX-License-Identifier: Apache-2.0
// F20: when alerts do not arrive, people are told why, and one receiver's trouble is no other's. The mail server is
// smtp-server, and postal-mime reads the mails. No attempt runs out of time here, so the order of events is the proof.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { after } from 'node:test';
import PostalMime from 'postal-mime';
import { SMTPServer } from 'smtp-server';
import { Admin } from './lib/admin.mjs';
import { Cluster } from './lib/cluster.mjs';
import { DESKTOP, WITH_DASHBOARD, launchBrowser, titled, visit } from './lib/dashboard.mjs';
import { WebReceiver } from './lib/receivers.mjs';
import { firing, serveMetrics } from './lib/rules.mjs';
import { Tenant } from './lib/tenant.mjs';
import { together } from './lib/together.mjs';
import { until } from './lib/wait.mjs';

const { test, run: runTests } = together('delivery', 3);
const browser = await launchBrowser();
after(() => browser.close());

const refusal = (responseCode, message) => Object.assign(new Error(), { responseCode, message });

/** A mail server. hooks.connect(), .from(), .to(address) and .data(mail) may return an error; the last also a promise. */
async function startRelay(t, cluster) {
    const relay = { password: 'secret', hooks: {}, mails: [], closed: new Set() };
    relay.server = new SMTPServer({
        cert: readFileSync(join(cluster.dir, 'certs/edge-1-web.crt')),
        key: readFileSync(join(cluster.dir, 'certs/edge-1-web.key')),
        disableReverseLookup: true,
        closeTimeout: 1,
        onConnect: (session, done) => done(relay.hooks.connect?.()),
        onAuth: ({ password }, session, done) => done(password === relay.password ? null : refusal(535, 'wrong password'), { user: 'u' }),
        onMailFrom: (from, session, done) => done(relay.hooks.from?.()),
        onRcptTo: ({ address }, session, done) => done(relay.hooks.to?.(address)),
        onData: async (stream, session, done) => {
            const raw = (await buffer(stream)).toString();
            const mail = { ...await PostalMime.parse(raw), raw, session: session.id, address: session.envelope.rcptTo[0].address };
            const error = await relay.hooks.data?.(mail);
            relay.mails.push(...error ? [] : [mail]);
            done(error);
        },
        onClose: ({ id }) => relay.closed.add(id),
    }).on('error', () => {}); // clients that hang up
    await once(relay.server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => new Promise((resolve) => relay.server.close(resolve)));
    relay.mailTo = (address, n = 0) => until(`a mail to ${address}`, () => relay.mails.filter((mail) => mail.address === address)[n]);
    relay.settings = `smtp = smtp://127.0.0.1:${relay.server.server.address().port}\nfrom = alerts@example.com\n`
        + 'smtp_user = holdfast\nsmtp_password_file = smtp.password\n';
    writeFileSync(join(cluster.dir, 'smtp.password'), 'secret\n');
    return relay;
}

const makeToken = (cluster, name) => cluster.ctl('service', 'make', '--name', name, '--out', join(cluster.dir, `${name}.token`));
const addCourier = (cluster, n, settings) => appendFileSync(join(cluster.dir, `edge-${n}.conf`),
    `\n[courier]\ntoken_file = courier.token\nvault = vault.key\nallowed = 127.0.0.1\nca = certs/web-ca.crt\n${settings}`);

/** One edge that delivers, and its receivers. */
async function start(t) {
    const cluster = Cluster.make(t, WITH_DASHBOARD);
    await cluster.init();
    await cluster.startNode(1);
    await cluster.leader();
    const [relay, web] = [await startRelay(t, cluster), await WebReceiver.start(t, cluster)];
    await makeToken(cluster, 'courier');
    addCourier(cluster, 1, `timeout_ms = 60000\n${relay.settings}`);
    await cluster.startEdge(1);
    return { cluster, relay, web };
}

/** An org, with `api` for its admin. */
async function found(cluster, name) {
    const org = await Tenant.create(cluster, name, {});
    const api = new Admin(cluster.made.web).bearer((await org.ctl('token', 'create', '--label', 'boss')).admin_token);
    return Object.assign(org, {
        api,
        add: async (kind, to, label) => (await api.ok('channel/put', { kind, to, label })).channel,
        test: (channel) => api.ok('channel/test', { channel }),
        states: async () => (await api.ok('channel/list')).channels.map(({ state }) => state).join(),
    });
}

async function alertsPage(t, org) {
    const page = await browser.newPage({ viewport: DESKTOP });
    t.after(() => page.close());
    await page.goto((await org.ctl('web', '--role', 'admin')).link);
    await titled(page, 'Overview');
    await visit(page, 'Alerts');
    return page;
}

test('F20_everybody_is_told_when_nothing_delivers', async (t) => {
    const cluster = Cluster.make(t, { ...WITH_DASHBOARD, edges: 2 });
    await cluster.init();
    serveMetrics(cluster, 1);
    await cluster.startNode(1);
    await cluster.leader();
    await cluster.startEdge(1);
    const web = await WebReceiver.start(t, cluster);
    const org = await found(cluster, 'acme');
    const strict = () => cluster.tryCtl('status', '--strict');
    const courierIs = (state) => until(`the courier to be ${state}`, async () => (await cluster.ctl('status')).courier === state);
    const assertTold = async (toOperator, toUser) => {
        const { status, json } = await strict();
        assert.equal(status, 4);
        assert.match(json.unwell, toOperator);
        assert.match((await org.ctl('channel', 'list')).notice, toOperator);
        assert.match((await org.api.ok('channel/list')).notice, new RegExp(`${toUser}; ask the operator`));
    };
    assert.equal((await strict()).status, 0, 'without channels no courier is needed');

    const put = await org.ctl('channel', 'put', '--kind', 'webhook', '--label', 'hook', '--to', web.url('/hook'));
    assert.match(put.notice ?? '', /^nothing delivers alerts.*\[courier\]/);
    assert.match((await org.test('hook')).notice, /^nothing delivers alerts.*ask the operator/);
    assert.match((await org.ctl('outbox', 'list')).notice, /^nothing delivers alerts/);
    await assertTold(/\[courier\] section.*service make/, 'no courier is set up');
    await firing(cluster.nodes.get(1), { HoldfastNoCourier: true });
    const page = await alertsPage(t, org);
    assert.match(await page.getByRole('alert').innerText(), /^Nothing delivers alerts.*ask the operator/);
    await page.getByRole('row', { name: /hook.*Not delivered/ }).waitFor();
    await page.getByRole('button', { name: 'Test hook' }).click();
    await page.locator('#toast').getByText(/queued\. Nothing delivers/).waitFor();
    await page.close();

    // Another edge is the courier than the one that is asked.
    await makeToken(cluster, 'courier');
    addCourier(cluster, 2, 'timeout_ms = 1000\n');
    await cluster.startEdge(2);
    await web.wait('/hook');
    await courierIs('no_mail');
    assert.equal((await strict()).status, 0, 'without addresses no mail server is needed');
    assert.equal((await org.test('hook')).notice, undefined);
    await firing(cluster.nodes.get(1), { HoldfastNoCourier: false });
    await org.add('email', 'ann@example.com', 'ann');
    await assertTold(/email cannot be sent.*set smtp/, 'no mail server is set up');
    assert.match((await org.ctl('member', 'invite', '--email', 'bo@example.com')).notice, /^Email is not configured.*holdfastctl mail/);
    assert.match(await org.states(), /^(?!unserved)\w+,unserved$/);
    await org.api.ok('channel/delete', { channel: 'ann' });
    assert.equal((await strict()).status, 0);

    await makeToken(cluster, 'next');
    await cluster.ctl('service', 'revoke', '--service', 'courier');
    await assertTold(/revoked.*token_file/, 'token is revoked');
    renameSync(join(cluster.dir, 'next.token'), join(cluster.dir, 'courier.token'));
    await courierIs('no_mail'); // without a restart or a signal

    await cluster.killEdge(2);
    await courierIs('gone');
    await assertTold(/start an edge with a \[courier\]/, 'the courier does not run');
    await cluster.startEdge(2);
    await courierIs('no_mail');
    assert.equal((await strict()).status, 0);
});

test('F20_receivers_that_hang_delay_no_other', async (t) => {
    const { cluster, relay, web } = await start(t);
    const orgs = await Promise.all(['a', 'b', 'c', 'd'].map((name) => found(cluster, name)));
    const [first, , , last] = orgs;
    const verdict = Promise.withResolvers();
    const hanging = [];
    let held;
    try {
        relay.hooks.data = (mail) => (mail.address === 'slow@example.com' ? (held = mail) && verdict.promise : null);
        await first.add('email', 'slow@example.com');
        await until('a mail that waits for its verdict', () => held);
        await last.test(await last.add('webhook', web.url('/behind-mail')));
        await web.wait('/behind-mail');

        // More than a page of the ledger's outbox waits for 27 receivers.
        web.answers.set('/hang', (response) => hanging.push(response));
        await Promise.all(orgs.slice(0, 3).flatMap((org) => ['webhook', 'slack', 'teams'].flatMap((kind) => [1, 2, 3].map(async () => {
            const channel = await org.add(kind, web.url('/hang'));
            for (let n = 0; n < 13; n++) {
                await org.test(channel);
            }
        }))));
        await web.wait('/hang', 27);
        for (const [n, org] of [first, last].entries()) {
            await org.test(await org.add('webhook', web.url(`/good/${n}`)));
            await org.add('email', `good${n}@example.com`);
            await Promise.all([web.wait(`/good/${n}`), relay.mailTo(`good${n}@example.com`)]);
        }
        assert.ok(!relay.closed.has(held.session) && hanging.every((response) => !response.destroyed), 'the others still hang');
        assert.equal(hanging.length, 27, 'a channel gets one message at a time');
    } finally {
        web.answers.clear();
        hanging.forEach((response) => response.end());
        verdict.resolve();
    }
    await until('the slow mail to count', async () => (await first.ctl('outbox', 'list')).items.every(({ kind }) => kind !== 'email'));
    assert.equal(relay.mails.filter(({ address }) => address === 'slow@example.com').length, 1);
});

test('F20_mail', async (t) => {
    const { cluster, relay } = await start(t);
    const org = await found(cluster, 'acme');
    const failed = (label) => until(`a failure of ${label}`,
        async () => (await org.ctl('outbox', 'list')).items.find(({ to, attempts }) => to === label && attempts > 0));

    await t.test('a subject is plain where it can be, and is read as it was written', async () => {
        const names = [['plain', true], [`a ${'long '.repeat(20)}name`, true], ['Müller', false], ['=?utf-8?Q?x=0ABcc:_y?=', false]];
        await Promise.all(names.map(async ([name, isPlain], n) => {
            const named = await found(cluster, name);
            const channel = await named.add('email', `subject${n}@example.com`);
            const [, code] = /^Code: (\S+)/m.exec((await relay.mailTo(`subject${n}@example.com`)).text);
            await named.api.ok('channel/confirm', { channel, code });
            await named.test(channel);
            const { subject, raw } = await relay.mailTo(`subject${n}@example.com`, 1);
            const [field] = /^Subject:.*(\r\n .*)*/m.exec(raw);
            assert.equal(subject, `Test: alerts of ${name} arrive here`);
            assert.equal(field.replaceAll('\r\n', '') === `Subject: ${subject}`, isPlain, field);
            assert.ok(field.split('\r\n').every((line) => line.length <= 78), field);
        }));
    });

    await t.test('a refusal of the mail is final, and its words are shown', async () => {
        relay.hooks = {
            to: (address) => ({
                'nobody@example.com': refusal(550, '5.1.1 <Nobody@example.com>: <b>no</b> such user'),
                'later@example.com': refusal(450, 'greylisted'),
            })[address],
            data: ({ address }) => address === 'spam@example.com' && refusal(554, ['5.7.1 looks like', '5.7.1 junk']),
        };
        await Promise.all(['nobody', 'later', 'spam', 'good'].map((name) => org.add('email', `${name}@example.com`, name)));
        await relay.mailTo('good@example.com');
        const words = 'the mail server answered 550: 5.1.1 <N***@example.com>: <b>no</b> such user';
        assert.deepEqual((await Promise.all(['nobody', 'later', 'spam'].map(failed))).map(({ state, why }) => [state, why]), [
            ['dead', words],
            ['failed', 'the mail server answered 450: greylisted'],
            ['dead', 'the mail server answered 554: 5.7.1 looks like junk'],
        ]);
        const shown = async (name) => (await org.ctl('channel', 'list')).channels.find(({ label }) => label === name);
        assert.partialDeepStrictEqual(await shown('nobody'), { state: 'given_up', failure: words });
        assert.equal((await shown('later')).state, 'failing');
        const page = await alertsPage(t, org);
        await page.getByText(words, { exact: true }).waitFor();
        await page.close();
        relay.hooks = {};
        await org.test('nobody');
        await until('the failure to be forgotten', async () => (await shown('nobody')).failure === '');
        await org.api.ok('channel/delete', { channel: 'later' });
    });

    await t.test('what the operator can mend is tried again', async () => {
        for (const [label, hooks, password, state, why] of [
            ['greeting', { connect: () => refusal(554, 'not from you') }, 'secret', 'failed', /554: .*not from you/],
            ['login', {}, 'another', 'failed', /535 to the login: wrong password/],
            ['needs-login', { from: () => refusal(530, 'log in first') }, 'secret', 'failed', /530: log in first/],
            ['sender', { from: () => refusal(553, 'not your address') }, 'secret', 'dead', /553: not your address/],
        ]) {
            Object.assign(relay, { hooks, password });
            await org.add('email', `${label}@example.com`, label);
            const item = await failed(label);
            assert.equal(item.state, state, label);
            assert.match(item.why, why);
            await org.api.ok('channel/delete', { channel: label });
        }
    });

    await t.test('the password is whole, and follows its file', async () => {
        const file = join(cluster.dir, 'smtp.password');
        relay.hooks = {};
        for (const [n, [password, content]] of [
            ['"two words" # ä\'€', '\uFEFF"two words" # ä\'€\r\n'],
            [' blanks at the ends ', ' blanks at the ends \n'],
            ['slip', '\nslip \n\n'],
            ['slip', null], // a file that is gone changes nothing
        ].entries()) {
            relay.password = password;
            content === null ? rmSync(file) : writeFileSync(file, content);
            await org.add('email', `password${n}@example.com`);
            await relay.mailTo(`password${n}@example.com`);
        }
    });
});

runTests();
