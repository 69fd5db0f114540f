// SPDX-License-Identifier: Apache-2.0
// Signing in with SSO, against a real OIDC provider over TLS. The tests share one cluster, and each has its own people.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import test, { after } from 'node:test';
import { SECRET, startProvider } from './lib/oidc.mjs';
import { join, secretOf, signedIn, startWithPeople, stranger } from './lib/people.mjs';
import { freePorts, program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { startSocks } from './lib/proxy.mjs';
import { Tenant, importPrices, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const RULES = `org = acme
label = Acme Login
viewer = hd:example.com
member = groups:staff, groups:"CN=Lab, O=Acme", realm_access.roles:dev, https://example.com/roles:urn:dev, "cognito:groups":dev, staff:true
admin = groups:llm-admins, email:Boss@example.com
team.research = groups:ml
team.Data Platform = groups:data, groups:ml
team.gone = groups:gone
team.RESEARCH = groups:loud
team.1 = groups:either
team.name:1 = groups:named
team.#1 = groups:numbered
team.R&D: ML = groups:colon ; a comment
team.name: groups:CN=Old`;

const corp = await startProvider({ after });
const plain = await startProvider({ after }, { method: 'client_secret_post', thin: false });
const proxied = [];
const proxy = `proxy = socks5h://127.0.0.1:${await startSocks({ after }, proxied)}`;
const sections = (conf) => corp.section(conf, RULES) + plain.section(conf, `org = beta\n${proxy}`, 'plain')
    + corp.section(conf, 'org = nobody\ntimeout_ms = 60000', 'spare') + corp.section(conf, 'org = acme\ntimeout_ms = 100', 'hasty')
    + corp.section(conf, 'org = acme', 'unused') + corp.section(conf, 'org = acme', 'slash').replace(corp.issuer, `${corp.issuer}/`)
    + corp.section(conf, 'org = acme', 'untrusted').replace(corp.ca, plain.ca);
const { cluster, url, relay } = await startWithPeople({ after }, { people: 'show_links = true', edges: 2, edit: (conf) => conf + sections(conf) });
await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001' }) });
const acme = await Tenant.create(cluster, 'acme', { deposit: '10' });
const beta = await Tenant.create(cluster, 'beta');
await acme.ctl('team', 'create', '--name', 'research');
await acme.ctl('team', 'create', '--name', 'Data Platform');

/** Goes to the provider and back. Returns the browser, and what the page would post. */
async function visit(account, { name = 'corp', from = stranger(url), form = { account }, ...more } = {}) {
    const started = await from.send('sso/start', { name, ...more });
    assert.equal(started.status, 200, started.text);
    const callback = await (name === 'plain' ? plain : corp).logIn(started.json.url, form);
    return { browser: stranger(url).with({ cookie: started.headers.get('set-cookie').split(';')[0] }), callback, body: await posted(callback) };
}

async function posted(callback) {
    const location = (await fetch(callback, { redirect: 'manual' })).headers.get('location');
    return Object.fromEntries(new URLSearchParams(location.match(/^\/#\/sso\/(.*)/)[1]));
}

/** The answer of sso/finish for somebody who has these claims, and the address ACCOUNT@example.com. */
async function attempt(account, claims, options) {
    corp.accounts[account] = plain.accounts[account] = { email: `${account}@example.com`, email_verified: true, ...claims };
    const { browser, body } = await visit(account, options);
    return browser.send('sso/finish', body);
}

const signIn = async (...args) => signedIn(url, await attempt(...args));
const whoIs = async (...args) => (await signIn(...args)).ok('whoami');
const staff = { groups: ['staff'] };

function refused(answer, code, message) {
    assert.equal(answer.code, code, answer.text);
    assert.match(answer.json.error.message, message);
    assert.deepEqual(answer.headers.getSetCookie(), []);
}

const call = (key) => cluster.openai(1, key, { maxRetries: 0 }).chat.completions
    .create({ model: 'flat', max_tokens: 5, messages: [{ role: 'user', content: 'hi' }] }).then(() => 200, (error) => error.status);

test('a stranger joins by a rule, and discovery is asked once', async () => {
    assert.deepEqual((await stranger(url).ok('sign-in/methods')).sso.slice(0, 2), [{ name: 'corp', label: 'Acme Login' }, { name: 'plain', label: 'plain' }]);
    assert.deepEqual(corp.seen, [], 'an edge starts without its provider');
    const answer = await attempt('ann', { ...staff, email: 'Ann@Example.com', name: 'Änn <b>' });
    assert.match(answer.headers.getSetCookie()[1], /^holdfast-sso=;.*Max-Age=0/);
    const who = await signedIn(url, answer).ok('whoami');
    assert.deepEqual([who.org_name, who.role, who.email, who.name, who.sso], ['acme', 'member', 'ann@example.com', 'Änn <b>', true]);
    const again = await whoIs('ann', { ...staff, email: 'married@example.com', name: `a${'ä'.repeat(100)}` });
    assert.deepEqual([again.member, again.email, again.name], [who.member, 'ann@example.com', `a${'ä'.repeat(63)}`]);
    assert.equal(corp.seen.filter((path) => path.includes('.well-known')).length, 1);
});

test('a user of SSO gets a mail without a link that signs in', async () => {
    const { email } = await whoIs('mailed', staff);
    await stranger(url).ok('sign-in/link', { email });
    const mail = await relay.mailTo(email);
    assert.equal(mail.fields.subject, 'Sign in to Holdfast with SSO');
    assert.ok(mail.text.includes(`${url}/\r\n`) && !`${mail.text}${mail.html}`.includes('wb-hf-'), mail.text);
});

test('another edge finishes, and a code works once', async () => {
    const [port] = await freePorts(1);
    const conf = readFileSync(`${cluster.dir}/edge-1.conf`, 'utf8');
    await cluster.endEdge(2);
    appendFileSync(`${cluster.dir}/edge-2.conf`,
        `\n[web]\nurl = ${url}\nlisten = 127.0.0.1:${port}\nvault = vault.key\n[people]\ntoken_file = people.token\n${sections(conf)}`);
    await cluster.startEdge(2);
    corp.accounts.bob = { email: 'bob@example.com', ...staff };
    const { browser, body } = await visit('bob');
    const finished = await stranger(`http://127.0.0.1:${port}`).with(browser.headers).send('sso/finish', body);
    assert.equal((await signedIn(url, finished).ok('whoami')).email, 'bob@example.com');
    refused(await browser.send('sso/finish', body), 'sso_refused', /invalid_grant/);
});

test('a wrong ID token or UserInfo signs nobody in', async (t) => {
    t.after(() => { corp.after = undefined; });
    const token = (change) => ({ path, body }) => {
        if (path === '/token') {
            const [head, claims, signature] = body.id_token.split('.');
            const changed = JSON.stringify({ ...JSON.parse(Buffer.from(claims, 'base64url')), ...change });
            body.id_token = [head, Buffer.from(changed).toString('base64url'), signature].join('.');
        }
    };
    const at = (path, change) => (context) => context.path === path && change(context);
    for (const [hook, message, code = 'sso_refused'] of [
        [token({ iss: plain.issuer }), /\(iss\)/],
        [token({ aud: 'other' }), /\(aud\)/],
        [token({ aud: ['holdfast', 'other'] }), /\(azp\)/],
        [token({ azp: 'other' }), /\(azp\)/],
        [token({ exp: Math.floor(Date.now() / 1000) - 120 }), /\(exp\)/],
        [token({ exp: undefined }), /\(exp\)/],
        [token({ nonce: 'other' }), /\(nonce\)/],
        [token({ nonce: undefined }), /\(nonce\)/],
        [token({ sub: '' }), /names no person/],
        [at('/token', ({ body }) => { body.id_token = 'a.b'; }), /no ID token/],
        [at('/token', ({ body }) => { body.access_token += '\r\nX: y'; }), /no access token/, 'sso_provider'],
        [at('/me', ({ body }) => { body.sub = 'ann'; }), /UserInfo is of another person/],
        [at('/me', (context) => { context.status = 500; }), /UserInfo endpoint answered 500/, 'sso_provider'],
        [at('/me', (context) => { context.body = '<html>'; }), /without a JSON object/, 'sso_provider'],
        [at('/me', ({ body }) => { body.more = 'x'.repeat(300_000); }), /256 KiB or more/, 'sso_provider'],
    ]) {
        corp.after = hook;
        refused(await attempt('eve', staff), code, message);
    }
    assert.doesNotMatch(JSON.stringify(await acme.ctl('member', 'list')), /eve@/);
    corp.after = token({ aud: ['other', 'holdfast'], azp: 'holdfast' });
    await signIn('eve', staff);
});

test('only the browser that began can finish, and only with the answer of its provider', async () => {
    const [{ browser, body, callback }, other] = [await visit('ann'), await visit('ann')];
    const { cookie } = browser.headers;
    const damaged = browser.with({ cookie: cookie.slice(0, 80) + (cookie[80] === 'A' ? 'B' : 'A') + cookie.slice(81) });
    const asked = corp.seen.length;
    for (const from of [stranger(url), other.browser, damaged]) {
        refused(await from.send('sso/finish', body), 'sso_state', /Sign in again/);
    }
    refused(await browser.send('sso/finish', await posted(callback.replace('/corp?', '/plain?'))), 'sso_state', /Sign in again/);
    refused(await browser.send('sso/finish', { ...body, iss: plain.issuer }), 'sso_refused', /\(iss\)/);
    refused(await browser.send('sso/finish', { state: body.state }), 'invalid', /^code/);
    refused(await browser.with({ origin: 'https://example.com' }).send('sso/finish', body), 'cross_site', /only from/);
    assert.equal(corp.seen.length, asked);
    refused(await other.browser.send('sso/finish', { ...other.body, code: body.code }), 'sso_refused', /invalid_grant/); // PKCE
    refused(await attempt('ann', staff, { form: { cancel: 'yes' } }), 'sso_denied', /access_denied.*has cancelled/);
    refused(await stranger(url).send('sso/start', { name: 'none' }), 'sso_unknown', /no section/);
    const code = `0.A-_/+${'x'.repeat(3000)}`; // as long as those of Entra ID
    assert.equal((await posted(`${url}/sso/callback/corp?${new URLSearchParams({ code, state: body.state })}`)).code, code);
});

test('role and team follow the claims', async () => {
    for (const [claims, role, team = ''] of [
        [{ groups: ['staff', 'llm-admins', 'data', 'ml'], hd: 'example.com' }, 'admin', 'research'],
        [{ groups: ['data', 'CN=Lab, O=Acme'] }, 'member', 'Data Platform'],
        [{ groups: ['Staff', 'llm-admins2', 'llm'], hd: 'example.com', staff: false }, 'viewer'],
        [{ groups: 'llm-admins' }, 'admin'],
        [{ realm_access: { roles: ['dev'] } }, 'member'],
        [{ 'https://example.com/roles': ['urn:dev'] }, 'member'],
        [{ 'cognito:groups': ['dev'] }, 'member'],
        [{ email: 'boss@example.com' }, 'admin'],
        [{ staff: true, email: 'boss@example.com', email_verified: false }, 'member'],
    ]) {
        const who = await whoIs('cat', claims);
        assert.deepEqual([who.role, who.team_name ?? ''], [role, team], JSON.stringify(claims));
    }
    refused(await attempt('cat', { groups: ['staff', 'gone'] }), 'sso_config', /the team 'gone', but none has that name/);
    refused(await attempt('cat', { groups: ['staff', 'loud'] }), 'sso_config', /the team 'RESEARCH', but it is spelled 'research'/);
    refused(await attempt('cat', staff, { name: 'spare' }), 'sso_config', /the organisation 'nobody'/);
});

test('F117 a rule for a team whose name is the number of another team must say which it means', async () => {
    for (const name of ['1', 'R&D: ML', 'name']) {
        await acme.ctl('team', 'create', '--name', name);
    }
    refused(await attempt('cat', { groups: ['staff', 'either'] }), 'sso_config', /give "#1" for the number, or "name:1" for the name/);
    for (const [group, team] of [['numbered', 'research'], ['named', '1'], ['colon', 'R&D: ML'], ['CN=Old', 'name']]) {
        assert.equal((await whoIs('cat', { groups: ['staff', group] })).team_name, team);
    }
});

test('F102 an SSO rule moves a sign-in\'s key with its member', async () => {
    const mover = await signIn('mover', { groups: ['staff', 'ml'] });
    const made = await mover.ok('key/create', {});
    await acme.ctl('key', 'set', '--key', `${made.key}`, '--label', `sign-in-laptop-${made.public.slice(-6)}`);
    await mover.ok('key/create', {});
    await signIn('mover', { groups: ['staff', 'data'] });
    const { keys } = await mover.ok('key/list?member=me');
    assert.deepEqual(keys.map((key) => [key.team_name, key.stopped]), [['Data Platform', null], ['research', 'team']]);
});

test('without a rule the keys stop and the sessions end, until a rule matches again', async () => {
    const dan = await signIn('dan', staff);
    const { api_key: key } = await dan.ok('key/create', { label: 'laptop' });
    assert.equal(await call(key), 200);
    refused(await attempt('dan', { hd: 'example.com', hasgroups: true }), 'sso_groups_omitted', /Entra ID/);
    assert.equal((await dan.ok('whoami')).role, 'member');
    refused(await attempt('dan', { groups: ['gone'] }), 'SSO_NO_RULE', /Ask the provider's administrator/);
    assert.equal(await call(key), 401);
    assert.equal((await dan.send('whoami')).status, 401);
    corp.after = ({ path, body }) => path === '/me' && Object.assign(body, { _claim_names: { groups: 'src1' } });
    refused(await attempt('dan', {}).finally(() => { corp.after = undefined; }), 'sso_groups_omitted', /above 200/);
    await signIn('dan', staff);
    await until('the key to work', async () => await call(key) === 200);
});

test('an address counts only if it is verified and in a domain', async () => {
    refused(await attempt('fay', { ...staff, email_verified: false }), 'NOT_INVITED', /has not verified/);
    refused(await attempt('fay', { ...staff, email_verified: 'false' }), 'NOT_INVITED', /has not verified/);
    refused(await attempt('fay', { ...staff, email: 'fay@notexample.com' }), 'NOT_INVITED', /in no domain/);
    refused(await attempt('fay', { ...staff, email: 'fay@example.org <fay@example.com>' }), 'NOT_INVITED', /no email address/);
    refused(await attempt('fay', { ...staff, email: undefined }), 'NOT_INVITED', /no email address/);
    await signIn('fay', { ...staff, email_verified: undefined });
});

test('an address is no identity: its user attaches one, and an owner stays one', async () => {
    const owner = await join(cluster, 'acme', 'gil@example.com', 'owner');
    const viewer = { hd: 'example.com' };
    refused(await attempt('gil', viewer), 'ALREADY_MEMBER', /Sign in the old way, then connect SSO under Account/);
    refused(await attempt('ann', staff, { from: owner, attach: true }), 'IDENTITY_TAKEN', /another account/);
    refused(await attempt('gil', {}, { name: 'plain', from: owner, attach: true }), 'FORBIDDEN', /another organisation/);
    assert.equal((await stranger(url).send('sso/start', { name: 'corp', attach: true })).status, 401);
    const token = await acme.ctl('token', 'create', '--label', 'script', '--role', 'admin');
    refused(await stranger(url).bearer(JSON.stringify(token).match(/ad-hf-[\w-]{30,}/)[0]).send('sso/start', { name: 'corp', attach: true }), 'NOT_FRESH', /your own sign-in/);
    assert.equal((await whoIs('gil', viewer, { from: owner, attach: true })).member, owner.member);
    refused(await attempt('gil', {}), 'SSO_NO_RULE', /no role/);
    const who = await whoIs('gil', viewer);
    assert.deepEqual([who.member, who.role], [owner.member, 'owner']);

    const leaving = await join(cluster, 'acme', 'hal@example.com');
    corp.accounts.hal = staff;
    const { browser, body } = await visit('hal', { from: leaving, attach: true });
    await leaving.ok('session/end', {});
    refused(await browser.send('sso/finish', body), 'NOT_FRESH', /sign in again/);
});

const invite = (tenant, email, role = 'member') => tenant.ctl('member', 'invite', '--email', email, '--role', role, '--mail', 'no');

test('somebody who was removed needs an invitation', async () => {
    await signIn('ida', staff);
    await acme.ctl('member', 'remove', '--member', 'ida@example.com');
    refused(await attempt('ida', staff), 'NOT_INVITED', /Ask an admin/);
    refused(await attempt('ida', { ...staff, email: 'ida2@example.com' }), 'NOT_INVITED', /Ask an admin/);
    await invite(acme, 'ida@example.com');
    assert.equal((await whoIs('ida', staff)).role, 'member');
});

test('a section without rules admits invited people, with the role of their invitation', async () => {
    const name = 'plain';
    refused(await attempt('jon', {}, { name }), 'NOT_INVITED', /need an invitation/);
    refused(await attempt('ann', {}, { name }), 'HAS_ORG', /leave it/);
    await invite(beta, 'jon@example.com', 'admin');
    assert.equal((await whoIs('jon', {}, { name })).role, 'admin');
    assert.ok(!plain.seen.includes('/me'), 'the ID token had all claims');
    assert.equal(proxied.length, plain.seen.filter((path) => /token|well-known/.test(path)).length, 'the edge has used its proxy');

    const link = secretOf((await invite(beta, 'kim@example.org', 'viewer')).link);
    const who = await whoIs('kim', { email: undefined }, { name, invite: link });
    assert.deepEqual([who.org_name, who.email, who.role, who.sso], ['beta', 'kim@example.org', 'viewer', true]);
    refused(await stranger(url).send('sso/start', { name, invite: link }), 'INVITE_ENDED', /ask for a new one/);
});

test('with sso_only an invitation is accepted by SSO alone', async () => {
    const owner = await join(cluster, 'beta', 'lea@example.com', 'owner');
    assert.equal((await owner.send('settings/set', { sso_only: true })).code, 'SSO_REQUIRED');
    const lea = await signIn('lea', {}, { name: 'plain', from: owner, attach: true });
    await lea.ok('settings/set', { sso_only: true });
    const token = secretOf((await lea.ok('member/invite', { email: 'max@example.com', role: 'member', mail: false })).link);
    assert.equal((await stranger(url).send('invite/accept', { token })).code, 'SSO_REQUIRED');
    assert.equal((await whoIs('max', {}, { name: 'plain', invite: token })).email, 'max@example.com');
});

test('a provider that is wrong, hangs or is down costs only its own sign-ins', async (t) => {
    const start = (name) => stranger(url).send('sso/start', { name });
    refused(await start('slash'), 'sso_provider', new RegExp(`calls itself '${corp.issuer}'`));
    refused(await start('untrusted'), 'sso_provider', /certificate/);
    corp.after = ({ body }) => { body.token_endpoint = body.token_endpoint.replace('https:', 'http:'); };
    refused(await start('unused'), 'sso_provider', /token_endpoint is no https URL/);
    corp.after = undefined;

    const { api_key: key } = await acme.key('shared');
    const { browser, body } = await visit('ann', { name: 'spare' });
    const hanging = Promise.withResolvers();
    const asked = corp.seen.length;
    corp.before = () => hanging.promise;
    t.after(hanging.resolve);
    const waiting = Array.from({ length: 8 }, () => browser.send('sso/finish', body));
    await until('8 requests at the provider', () => corp.seen.length === asked + 8);
    refused(await browser.send('sso/finish', body), 'busy', /too many sign-ins/);
    refused(await start('hasty'), 'sso_provider', /cannot be reached/);
    await signIn('jon', {}, { name: 'plain' });

    const { port } = corp.server.address();
    corp.server.close().closeAllConnections();
    (await Promise.all(waiting)).forEach((answer) => refused(answer, 'sso_provider', /token endpoint cannot be reached/));
    await cluster.endEdge(1);
    await cluster.startEdge(1);
    refused(await start('corp'), 'sso_provider', /discovery document cannot be reached/);
    await until('a call', async () => await call(key) === 200);
    corp.before = undefined;
    await once(corp.server.listen(port, '127.0.0.1'), 'listening');
    await signIn('ann', staff);
});

test('an edge stops while a sign-in waits, and has logged no address and no secret', async (t) => {
    const hanging = Promise.withResolvers();
    const asked = corp.seen.length;
    corp.before = () => hanging.promise;
    t.after(hanging.resolve);
    const leaving = new AbortController();
    const sent = fetch(`${url}/admin/v1/sso/start`,
        { method: 'POST', headers: { origin: url, 'content-type': 'application/json' }, body: '{"name":"spare"}', signal: leaving.signal });
    await until('the request', () => corp.seen.length > asked);
    leaving.abort();
    await assert.rejects(sent);
    const edge = cluster.edges.get(1);
    const ended = cluster.endEdge(1);
    await until('the edge to drain', () => fetch(url).then(() => false, () => true));
    edge.signal('SIGINT'); // a second signal ends the wait
    assert.deepEqual(await ended, { code: 0, signal: null });
    const log = readFileSync(`${cluster.dir}/edge-1.log`, 'utf8');
    assert.match(log, /sso_failed/);
    assert.ok(!log.includes('@example.') && !log.includes(SECRET));
});

test('a wrong section is refused with its cause', async () => {
    const base = readFileSync(`${cluster.dir}/edge-1.conf`, 'utf8').replace(/\[sso [^]*/, '');
    const good = base + corp.section(base, 'org = acme');
    const check = (text) => {
        writeFileSync(`${cluster.dir}/try.conf`, text);
        return run(program('holdfast-edge'), ['--config', `${cluster.dir}/try.conf`, '--check'], { env: { ...cluster.env, SSO_SECRET: SECRET }, check: false });
    };
    const secret = /client_secret_file.*/;
    assert.equal((await check(good.replace(corp.issuer, 'http://127.0.0.1:9').replace(secret, 'client_secret_env = SSO_SECRET'))).status, 0);
    for (const [text, message] of [
        [good.replace(corp.issuer, 'http://login.example.com'), /issuer: .*only on loopback/],
        [good.replace(corp.issuer, 'http://localhost:1@example.com'), /issuer: expected https/],
        [good.replace(corp.issuer, `${corp.issuer}/.well-known/openid-configuration`), /issuer: leave out/],
        [good.replace(secret, ''), /client_secret_file or client_secret_env is missing/],
        [good.replace(secret, `client_secret = ${SECRET}`), /name that in client_secret_file/],
        [good.replace(corp.ca, 'none.crt'), /ca: .*none.crt/],
        [good.replace('domains = ', 'domains = @'), /domains: expected/],
        [good.replace('org = acme', ''), /org/],
        [good.replace('[sso corp]', '[sso]'), /expected \[sso NAME\]/],
        [good.replace(/\[people\]\ntoken_file.*/, ''), /needs the section \[people\]/],
        [`${good}owner = groups:a`, /no rule makes an owner/],
        [`${good}admins = groups:a`, /admins/],
        [`${good}team. = groups:a`, /name of a team/],
        ...['', 'staff', 'groups:', 'groups:a, b', 'groups:"a', 'groups:"a" b'].map((rule) => [`${good}admin = ${rule}`, /admin: expected CLAIM:VALUE/]),
    ]) {
        const { status, stderr } = await check(text);
        assert.notEqual(status, 0, String(message));
        assert.match(stderr, message);
        assert.ok(!stderr.includes(SECRET));
    }
});
