// SPDX-License-Identifier: Apache-2.0
// Signing in by mailed link and by password, and signing up (docs/guides/sign-in.md), with a real SMTP server.
// The test is a trusted proxy, so each browser can have an IP address of its own.
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import test, { after } from 'node:test';
import { Shim } from '../chaos/lib/shim.mjs';
import { join, linkIn, secretOf, signedIn, startWithPeople, stranger } from './lib/people.mjs';
import { freePorts, temporary } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { openFixture } from './lib/released.mjs';
import { reload, replace } from './lib/reload.mjs';
import { Tenant, chat, edgesReady, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const PASSWORD = 'café au lait, no sugar';
const MINUTE = 60_000;

let aheadMs = 0; // the programs' clock
const hooks = [];
after(async () => {
    for (const hook of hooks) {
        await hook();
    }
});
const shim = new Shim(temporary({ after }), 'clock');
const pass = (ms) => shim.clock(aheadMs += ms);
const { cluster, url, relay } = await startWithPeople({ after: (hook) => hooks.push(hook) }, {
    env: shim.env,
    edit: (text) => text.replace('[edge]', '[edge]\ntrusted_proxies = 127.0.0.1\nmetrics = 127.0.0.1:0'),
});
const acme = await Tenant.create(cluster, 'acme', { deposit: '10' });
const edge = () => cluster.edges.get(1);
const file = (name) => `${cluster.dir}/${name}`;
const CONF = readFileSync(file('edge-1.conf'), 'utf8');

let networks = 0;
const from = (ip = `2001:db8:${(networks += 1).toString(16)}::1`) => stranger(url).with({ 'x-forwarded-for': ip });
const tryPassword = (email, password, browser = from()) => browser.send('sign-in/password', { email, password });
const seen = ({ status, text, headers }) => ({ status, text, fields: [...headers.keys()] });
const mailsTo = (email) => relay.mails.filter((mail) => mail.to.includes(email));

async function mailed(path, email) {
    const before = mailsTo(email).length;
    assert.deepEqual(await from().ok(path, { email }), {});
    return until(`a new mail to ${email}`, () => mailsTo(email)[before]);
}

async function withPassword(email) {
    const user = await join(cluster, 'acme', email);
    await user.ok('account/password', { password: PASSWORD });
    return user;
}

async function metric(name) {
    const [, port] = await edge().waitLine(/"event":"metrics_listening".*"port":(\d+)/);
    const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    return Number(text.split('\n').find((line) => line.startsWith(`holdfast_edge_sign_in_${name} `)).split(' ')[1]);
}

/** An edge that ends sends its mails first. So afterwards, a mail that has not come will never come. */
async function restart(conf = CONF) {
    assert.equal((await cluster.endEdge(1)).code, 0);
    writeFileSync(file('edge-1.conf'), conf);
    await cluster.startEdge(1);
}

test('F33_a_mailed_link_works_once_and_tells_nobody_who_has_an_account', async () => {
    const { email } = await join(cluster, 'acme', 'ann@example.com');
    const known = await from().with({ 'x-forwarded-host': 'other.example.com' }).send('sign-in/link', { email: ' Ann@Example.com' });
    assert.deepEqual(seen(await from().send('sign-in/link', { email: 'nobody@example.com' })), seen(known));
    const first = await relay.mailTo(email);
    assert.equal(first.fields.subject, 'Sign in to Holdfast');
    assert.ok(linkIn(first).startsWith(`${url}/#/join/wb-hf-`) && first.html.includes(`href="${linkIn(first)}"`));
    await from().ok('sign-in/link', { email });
    await restart();
    assert.deepEqual(relay.mails.map((mail) => mail.to), [[email]], 'one mail in 5 minutes, and none to a stranger');

    pass(5 * MINUTE);
    const link = linkIn(await mailed('sign-in/link', email));
    assert.equal((await from().start(linkIn(first))).status, 401, 'it was replaced');
    assert.equal((await fetch(link)).status, 200); // as a mail scanner does
    assert.equal((await signedIn(url, await from().start(link)).ok('whoami')).email, email);
    assert.equal((await from().start(link)).status, 401);

    pass(5 * MINUTE);
    relay.refuse = () => {
        relay.refuse = () => {};
        throw Object.assign(new Error(`${email} is greylisted`), { responseCode: 451 });
    };
    const late = linkIn(await mailed('sign-in/link', email));
    await edge().waitLine(/sign_in_mail_delayed.*451: a\*\*\*@example.com is greylisted/);
    pass(20 * MINUTE);
    assert.equal((await from().start(late)).status, 401);
});

test('F33_a_new_password_ends_the_other_sessions_and_matches_on_any_keyboard', async () => {
    const old = await withPassword('bea@example.com');
    const bea = signedIn(url, await tryPassword('BEA@example.com', PASSWORD.normalize('NFD')));
    for (const password of ['x'.repeat(14), 'x'.repeat(1025), 'é'.repeat(513), 17, undefined]) {
        const { status, json } = await bea.send('account/password', { password });
        assert.deepEqual([status, json.error.field], [400, 'password']);
    }
    await old.ok('whoami');
    const longest = `${'x'.repeat(1000)}\0${'y'.repeat(23)}`;
    await bea.ok('account/password', { password: longest });
    assert.equal((await old.send('whoami')).status, 401);
    assert.equal((await tryPassword(old.email, `${longest.slice(0, -1)}z`)).code, 'SIGN_IN_FAILED');
    assert.equal((await tryPassword(old.email, longest)).status, 200);
    assert.equal((await tryPassword(old.email, longest, from().with({ origin: 'https://other.example.com' }))).code, 'cross_site');

    await bea.ok('account/password', { password: '' });
    assert.equal((await tryPassword(old.email, '')).code, 'SIGN_IN_FAILED');
    pass(15 * MINUTE);
    assert.equal((await bea.send('account/password', { password: PASSWORD })).code, 'NOT_FRESH');
});

test('F33_wrong_passwords_block_only_passwords_and_every_address_alike', async () => {
    const { email } = await withPassword('cal@example.com');
    let hosts = 0;
    const office = () => from(`2001:db8:ffff:1::${hosts += 1}`);
    const both = (password, browser) => Promise.all([email, 'unknown@example.com'].map((one) => tryPassword(one, password, browser())));
    assert.equal((await tryPassword(email, PASSWORD, office())).status, 200); // which is no failure
    const began = performance.now();
    for (const [known, unknown] of await Promise.all(Array.from({ length: 5 }, () => both('wrong', office)))) {
        assert.equal(known.code, 'SIGN_IN_FAILED');
        assert.deepEqual(seen(unknown), seen(known));
    }
    const limited = await tryPassword('other@example.com', 'wrong', office());
    assert.ok(limited.code === 'too_many_tries' || performance.now() - began > MINUTE, limited.text);

    const [known, unknown] = await both(PASSWORD, from);
    assert.deepEqual([known.status, known.code], [429, 'SIGN_IN_BLOCKED']);
    assert.deepEqual(seen(unknown), seen(known));
    assert.match(known.headers.get('retry-after'), /^([12]?\d|30)$/);
    assert.equal((await from().start(linkIn(await mailed('sign-in/link', email)))).status, 200);
    pass(30_000);
    assert.deepEqual((await both(PASSWORD, from)).map(({ status }) => status), [200, 401]);

    const asks = await Promise.all(Array.from({ length: 21 }, () => office().send('sign-in/link', { email: 'unknown@example.com' })));
    assert.deepEqual(asks.filter(({ status }) => status !== 200).map(({ code }) => code), ['too_many_tries']);
});

test('F33_a_flood_of_passwords_stops_no_link_no_call_no_reload_and_no_shutdown', async () => {
    await restart(CONF.replace('[edge]', '[edge]\ndrain_timeout_ms = 0'));
    const { email } = await withPassword('dan@example.com');
    await importPrices(cluster, { m: priced({ input_cost_per_token: '0.000001', output_cost_per_token: '0.000001' }) });
    const key = (await acme.key('flood')).api_key;
    const leave = new AbortController();
    let busy = 0;
    const guess = async (n) => {
        const headers = { ...from().headers, 'content-type': 'application/json' };
        const body = JSON.stringify({ email: `guess-${n}@example.com`, password: PASSWORD });
        const answer = await fetch(`${url}/admin/v1/sign-in/password`, { method: 'POST', headers, body, signal: n % 2 ? leave.signal : null });
        busy += answer.status === 503 && answer.headers.has('retry-after');
    };
    const flood = Promise.allSettled(Array.from({ length: 100 }, (_, n) => guess(n)));
    await until('a full queue', () => busy > 0);
    assert.equal((await post(cluster.edgeUrl(1), key, chat('m'))).status, 200);
    assert.equal((await from().start(linkIn(await mailed('sign-in/link', email)))).status, 200);
    assert.ok(await metric('total{event="busy"}') > 0);
    await reload(edge());
    leave.abort();
    await restart();
    await flood;
    assert.equal((await tryPassword(email, PASSWORD)).status, 200);
});

test('F33_sign_up_is_closed_or_for_domains_or_open_and_has_a_daily_limit', async () => {
    if (new Date(Date.now() + aheadMs).getUTCHours() === 23) {
        pass(60 * MINUTE); // no day may end during this test
    }
    const finish = (token, title = 'Eve & Co') => from().send('sign-up/finish', { token, title, name: ' Eve ' });
    const ticket = async (email) => secretOf(linkIn(await mailed('sign-up/ask', email)));
    assert.equal((await from().send('sign-up/ask', { email: 'eve@example.org' })).code, 'sign_up_closed');

    await restart(`${CONF}sign_up = example.net, Example.ORG\n`);
    for (const email of ['eve@example.com', 'eve@sub.example.org']) {
        await from().ok('sign-up/ask', { email });
    }
    await from().ok('sign-in/link', { email: 'eve@example.net' });
    const token = await ticket('eve@example.org');
    assert.deepEqual(await from().ok('sign-up/show', { token }), { email: 'eve@example.org' });
    assert.equal((await finish(token.slice(0, -4))).status, 401);
    assert.equal((await finish(token, ' ')).json.error.field, 'title');
    const { email, name, role, title } = await signedIn(url, await finish(token)).ok('whoami');
    assert.deepEqual({ email, name, role, title }, { email: 'eve@example.org', name: 'Eve', role: 'owner', title: 'Eve & Co' });
    assert.equal((await finish(token)).code, 'ORG_EXISTS');
    assert.match(linkIn(await mailed('sign-up/ask', 'ann@example.com')), /#\/join\//);

    await restart(`${CONF}sign_up = open\nsign_ups_a_day = 2\n`);
    assert.equal(relay.mails.filter(({ to }) => to[0].startsWith('eve@')).length, 1);
    assert.equal((await finish(await ticket('fay@example.com'))).status, 200);
    const third = await ticket(`${'g'.repeat(64)}@${'sub.'.repeat(44)}example.com`);
    assert.equal((await finish(third)).code, 'QUOTA_EXCEEDED');
    pass(20 * MINUTE);
    assert.equal((await from().send('sign-up/show', { token: third })).status, 401);

    const { stdout } = await run('grep', ['-rlaF', '-e', PASSWORD, '-e', token, '-e', 'eve@example.org', '-e', 'ann@example.com',
        '-e', secretOf(linkIn(relay.mails[0])), cluster.dir], { check: false });
    assert.equal(stdout, '', 'no log and no data has an address, a password or a link');
});

test('F33_without_mail_passwords_and_the_operators_link_work', async () => {
    await restart(CONF.replace(/^smtp.*\n/gm, '').replace(/^from .*\n/m, ''));
    assert.deepEqual(await from().ok('sign-in/methods'), { password: true, link: false, sign_up: false, terminal: true, sso: [], mail_links_shown: false });
    assert.equal((await from().send('sign-in/link', { email: 'dan@example.com' })).code, 'mail_off');
    assert.equal((await tryPassword('dan@example.com', PASSWORD)).status, 200);
    const { link } = await acme.ctl('member', 'link', '--member', 'dan@example.com');
    assert.equal((await from().start(link)).status, 200);
});

test('F33_a_wrong_section_and_another_vault_are_named', async () => {
    const wrong = [
        [`${CONF}sign_up = yes\n`, /\[people\] sign_up: expected closed, open, or domains/],
        [`${CONF.replace(/^smtp.*\n/gm, '').replace(/^from .*\n/m, '')}sign_up = open\n`, /needs \[courier\] smtp/],
        [CONF.replace('vault = vault.key\n', ''), /needs a section \[web\] with listen, url and vault/],
        [CONF.replace('people.token', 'lost.token'), /\[people\] token_file: .*lost.token/],
    ];
    for (const [text, message] of wrong) {
        writeFileSync(file('wrong.conf'), text);
        const { stderr } = await run(cluster.program('holdfast-edge'), ['--config', file('wrong.conf'), '--check'], { env: cluster.env, check: false });
        assert.match(stderr, message);
    }
    appendFileSync(file('edge-1.conf'), 'show_links = true\n');
    await reload(edge());
    assert.equal((await from().ok('sign-in/methods')).mail_links_shown, true);

    replace(file('other.key'), 'ab'.repeat(32));
    await restart(CONF.replace('vault = vault.key', 'vault = other.key'));
    await edge().waitLine(/sign_in_unavailable.*another vault.key/);
    const { status, text } = await from().send('sign-in/link', { email: 'dan@example.com' });
    assert.equal(status, 503);
    assert.match(text, /another vault.key/);
    assert.equal(await metric('unavailable'), 1);
});

test('F33_signing_in_begins_without_a_restart_when_the_token_is_right', async (t) => {
    const { cluster: old } = await openFixture(t, 'de8a761');
    const [port] = await freePorts(1);
    const browser = stranger(`http://127.0.0.1:${port}`);
    const conf = `${old.dir}/edge-1.conf`;
    await Promise.all([1, 2, 3].map((n) => old.startNode(n)));
    const service = (rights) => old.ctl('service', 'make', '--name', rights, '--rights', rights, '--out', `${old.dir}/${rights}`);
    const useToken = (name) => renameSync(`${old.dir}/${name}`, `${old.dir}/people.token`);
    await old.leader();
    await service('mail');
    useToken('mail');
    writeFileSync(conf, `${readFileSync(conf, 'utf8').replace(/^\[web\][^[]*/m, '')}
[web]\nlisten = 127.0.0.1:${port}\nurl = ${browser.url}\nvault = vault.key\n[people]\ntoken_file = people.token\n`);
    await old.startEdge(1);
    const says = async (logged, answered = logged) => {
        await old.edges.get(1).waitLine(logged);
        assert.match((await tryPassword('ann@example.com', PASSWORD, browser)).text, answered);
    };
    await says(/lacks the right 'people'/);
    await service('people');
    useToken('people');
    await says(/sign_in_ready/, /SIGN_IN_FAILED/);
});

test('an edge that only signs people in needs no provider', async (t) => {
    const edit = (text) => text.replaceAll(/^\[(provider|route) [^]*?(?=^\[)/gm, '');
    const { cluster, url } = await startWithPeople(t, { mail: false, edit });
    await cluster.ctl('price', 'import', '--built-in');
    await cluster.ctl('org', 'create', '--name', 'acme');
    const { api_key: key } = await (await join(cluster, 'acme', 'ann@example.com')).ok('key/create', {});
    assert.equal((await stranger(url).ok('sign-in/methods')).password, true);
    await edgesReady(cluster);
    assert.equal((await post(cluster.edgeUrl(1), key, chat('gpt-4o'))).status, 404);
});
