// SPDX-License-Identifier: Apache-2.0
// SCIM: the sequences that the docs of Entra ID and Okta describe, and what a SCIM token must not do.
// The tests share one cluster, and each has its own people. The last two move the clock.
import assert from 'node:assert/strict';
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import test, { after } from 'node:test';
import { Admin } from './lib/admin.mjs';
import { startProvider } from './lib/oidc.mjs';
import { join, linkIn, secretOf, signedIn, startWithPeople, stranger } from './lib/people.mjs';
import { Port } from './lib/port.mjs';
import { Clock } from './lib/released.mjs';
import { CORE, ENTERPRISE, Scim } from './lib/scim.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';
import { Tenant, edgesReady, importPrices, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const HOUR = 3600e3;
const DAY = 24 * HOUR;
const PASSWORD = 'a long pass phrase of mine';

const corp = await startProvider({ after });
const clocked = { dir: mkdtempSync(`${tmpdir()}/scim-clock-`), env: {} };
const clock = new Clock(clocked);
clock.set(Date.now());
const sections = (conf) => corp.section(conf, 'org = acme') + corp.section(conf, 'org = acme\nadmin = groups:admins', 'ruled')
    + corp.section(conf, 'org = idle\nmember = sub:*', 'idle');
const { cluster, url, relay } = await startWithPeople({ after }, { people: 'show_links = true', env: clocked.env, edit: (conf) => conf + sections(conf) });
after(() => rmSync(clocked.dir, { recursive: true }));
await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001' }) });

async function newOrg(name) {
    const org = await Tenant.create(cluster, name, { deposit: '10' });
    const owner = await join(cluster, name, `owner@${name}.example`, 'owner');
    const made = await owner.ok('token/create', { label: 'idp', role: 'scim' });
    return { org, owner, made, scim: new Scim(made) };
}
const { org: acme, owner, made, scim } = await newOrg('acme');
const beta = await newOrg('beta');

/** The answer of sso/finish for somebody with the address ACCOUNT@example.com. */
async function bySso(account, { name = 'corp', ...claims } = {}) {
    corp.accounts[account] = { email: `${account}@example.com`, email_verified: true, ...claims };
    const started = await stranger(url).send('sso/start', { name });
    const callback = await fetch(await corp.logIn(started.json.url, { account }), { redirect: 'manual' });
    const body = Object.fromEntries(new URLSearchParams(callback.headers.get('location').match(/^\/#\/sso\/(.*)/)[1]));
    return stranger(url).with({ cookie: started.headers.get('set-cookie').split(';')[0] }).send('sso/finish', body);
}
const signIn = async (...args) => signedIn(url, await bySso(...args));
const call = (key) => cluster.openai(1, key, { maxRetries: 0 }).chat.completions
    .create({ model: 'flat', max_tokens: 5, messages: [{ role: 'user', content: 'hi' }] }).then(() => 200, (error) => error.status);
let keys = 0;
const keyOf = async (browser) => (await browser.ok('key/create', { label: `k${++keys}`, personal: true })).api_key;
const shown = (id, org = acme) => org.ctl('member', 'show', '--member', `#${id}`);
const work = (value) => ({ emails: [{ primary: true, type: 'work', value }] });
const invite = (email, org = 'acme') => cluster.ctl('member', 'invite', '--org', org, '--email', email, '--mail', 'no');

test('an owner or the operator makes the token, and it does not expire', async () => {
    assert.deepEqual([made.scim_url, made.expires, made.admin_token.slice(0, 6)], [`${url}/scim/v2`, null, 'sc-hf-']);
    const admin = await join(cluster, 'acme', 'no-owner@example.com', 'admin');
    assert.match((await admin.send('token/create', { label: 'mine', role: 'scim' })).json.error.message, /only an owner/);
    const more = [];
    for (const label of ['a', 'b', 'c']) {
        more.push(await acme.ctl('token', 'create', '--label', label, '--role', 'scim', '--expires', '1d'));
    }
    assert.match((await owner.send('token/create', { label: 'd', role: 'scim' })).json.error.message, /At most 4 SCIM tokens/);
    for (const one of more) {
        await new Scim(one).gets(200, 'GET', '/Users?count=0');
        await acme.ctl('token', 'revoke', '--token', one.label);
        await new Scim(one).gets(401, 'GET', '/Users');
    }
    assert.deepEqual((await acme.ctl('token', 'list')).tokens.filter((one) => !one.revoked).map((one) => one.role), ['scim']);
});

test('the token works only for SCIM, and SCIM takes only that token', async () => {
    assert.equal((await new Admin(url).bearer(scim.token).send('member/list')).status, 401);
    assert.equal((await new Admin(url).start(scim.token)).status, 401);
    assert.equal(await call(scim.token), 401);
    const others = [(await owner.ok('token/create', { label: 'script' })).admin_token, await keyOf(owner), '', `${scim.token}x`];
    for (const admin_token of others) {
        await new Scim({ ...made, admin_token }).gets(401, 'GET', '/Users');
    }
});

test('Entra ID: from the connection test to the hard delete', async () => {
    assert.deepEqual(await scim.find('userName eq "0f6b1a0e-5c1d-4f0a-9d55-2b7c3a1e9f10"'), []);
    assert.equal((await scim.gets(200, 'GET', '/Groups?aadOptscim062020&excludedAttributes=members&filter=displayName+eq+%22x%22')).totalResults, 0);
    await scim.gets(404, 'GET', '/Users/5171a35d82074e068ce2');
    const sent = {
        externalId: 'eKlein', userName: 'E.Klein_4711', active: true, ...work('Eva.Klein@example.com'),
        name: { formatted: 'Eva Klein', familyName: 'Klein', givenName: 'Eva' },
    };
    const post = { schemas: [CORE, ENTERPRISE], ...sent, meta: { resourceType: 'User' }, roles: [{ value: 'owner' }], [ENTERPRISE]: { department: 'Lab' } };
    const created = await scim.send('POST', '/Users', post);
    const { id, meta, schemas, ...kept } = created.json;
    assert.deepEqual([created.status, created.headers.get('location'), meta.location, schemas, kept],
        [201, `${scim.url}/Users/${id}`, `${scim.url}/Users/${id}`, [CORE], sent]);
    assert.equal((await scim.gets(409, 'POST', '/Users', post)).scimType, 'uniqueness', 'the repeat after a timeout');
    for (const filter of ['userName eq "e.klein_4711"', 'externalId eq eKlein', 'emails[type eq "work"].value eq "EVA.klein@example.com"',
        `id eq "${id}"`, `active eq true AND ${CORE}:USERNAME Eq "E.Klein_4711"`, 'emails[type eq "work" and value eq "eva.klein@example.com"]']) {
        assert.deepEqual(await scim.find(filter), [id], filter);
    }
    for (const filter of ['externalId eq "eklein"', `id eq "${id}" and manager eq "7"`, 'userName eq "eva.klein@example.com"', 'userName eq "a\\"b"']) {
        assert.deepEqual(await scim.find(filter), [], filter);
    }
    const changed = await scim.patch(id, [
        { op: 'Replace', path: 'name.familyName', value: 'Groß' }, { op: 'Add', path: 'nickName', value: 'Evi' },
        { op: 'Add', path: `${ENTERPRISE}:manager`, value: '7' }, { op: 'Remove', path: 'name.formatted' },
        { op: 'Add', path: 'emails[type eq "other"].value', value: 'private@example.net' },
        { op: 'replace', value: { displayName: 'Eva Groß', 'name.givenName': 'Eva-Maria', [`${ENTERPRISE}:employeeNumber`]: '12' } },
    ]);
    assert.deepEqual([changed.name, changed.emails], [{ givenName: 'Eva-Maria', familyName: 'Groß' }, sent.emails]);
    const before = await shown(id);
    assert.deepEqual([before.email, before.name, before.scim, before.removed], ['eva.klein@example.com', 'Eva Groß', 'provisioned', false]);

    const eva = await signIn('eva.klein');
    const key = await keyOf(eva);
    assert.deepEqual([(await shown(id)).role, (await shown(id)).scim, await call(key)], ['member', 'managed', 200]);
    const renamed = `${'5d48a0a8'.repeat(4)}E.Klein_4711`;
    const off = await scim.patch(id, [{ op: 'Replace', path: 'userName', value: renamed }, { op: 'Replace', path: 'active', value: 'False' }]);
    assert.deepEqual([off.active, off.userName, await call(key), (await eva.send('whoami')).status], [false, renamed, 401, 401]);
    assert.deepEqual([await scim.find(`userName eq "${renamed}"`), await scim.find('userName eq "E.Klein_4711"')], [[id], []]);
    assert.equal((await scim.patch(id, [{ op: 'Replace', path: 'active', value: 'True' }])).active, true);
    const next = await keyOf(await signIn('eva.klein'));

    await scim.gets(204, 'DELETE', `/Users/${id}`);
    await scim.gets(404, 'DELETE', `/Users/${id}`);
    await scim.gets(404, 'GET', `/Users/${id}`);
    await scim.turn(id, true, 404);
    assert.deepEqual([await call(next), (await bySso('eva.klein')).code, await scim.find('externalId eq "eKlein"')], [401, 'NOT_INVITED', []]);
    const trail = (await acme.ctl('audit')).audit.filter((line) => line.role === 'scim' && line.about === 'eva.klein@example.com');
    assert.deepEqual(trail.map((line) => line.after.replace(/^member=.* /, '')),
        ['provisioned', 'updated', 'deactivated keys_revoked=1', 'reactivated', 'removed keys_revoked=1']);
});

test('Okta: create, PUT, and both ways to deactivate; the password is kept nowhere', async () => {
    const page = await scim.gets(200, 'GET', '/Users?startIndex=1&count=2');
    assert.deepEqual([page.startIndex, page.itemsPerPage, page.Resources.length, page.totalResults >= 2], [1, 2, 2, true]);
    assert.deepEqual((await scim.gets(200, 'GET', '/Groups?count=100&startIndex=1')).Resources, []);
    assert.match((await scim.gets(501, 'POST', '/Groups', { displayName: 'Staff' })).detail, /users only/);
    const password = 'placeholder-Xq81zzTop';
    const user = await scim.create('olaf@example.com', {
        name: { givenName: 'Olaf', familyName: 'Quistgaard' }, ...work('olaf@example.com'), locale: 'en-US', externalId: '00uQuistgaard', groups: [], password, active: true,
    });
    assert.equal(user.password, undefined);
    assert.equal((await stranger(url).send('sign-in/password', { email: 'olaf@example.com', password })).code, 'SIGN_IN_FAILED');
    assert.equal((await (await signIn('olaf', { name: 'ruled', groups: ['admins'] })).ok('whoami')).role, 'admin');
    const put = (more) => scim.gets(200, 'PUT', `/Users/${user.id}`, { ...user, ...more });
    const updated = await put({ name: { givenName: 'Ole', middleName: 'X' }, externalId: undefined, password });
    assert.deepEqual([updated.name, updated.externalId, updated.meta.created], [{ givenName: 'Ole' }, undefined, user.meta.created]);
    await scim.patch(user.id, [{ op: 'replace', value: { password } }]);
    for (const off of [() => put({ active: false }), () => scim.turn(user.id, false)]) {
        const key = await keyOf(await signIn('olaf'));
        assert.deepEqual([(await off()).active, (await off()).active, await call(key)], [false, false, 401]);
        assert.equal((await put({ active: undefined })).active, false, 'a change of attributes activates nobody');
        assert.deepEqual(await scim.find('userName eq "OLAF@example.com"'), [user.id]);
        await scim.turn(user.id, true);
        assert.equal((await shown(user.id)).role, 'admin');
    }
    const files = globSync(`${cluster.dir}/**/*.mdb`);
    assert.ok(files.length >= 2, 'the log and the state are found');
    assert.deepEqual(files.filter((file) => /Quistgaard|Xq81zzTop/.test(readFileSync(file, 'latin1'))), []);
    assert.doesNotMatch(cluster.edges.get(1).lines.join(), /Xq81zzTop/);
});

test('a member is matched by address; deactivating ends all, and reactivating restores no credential', async () => {
    await acme.ctl('team', 'create', '--name', 'lab');
    const ann = await join(cluster, 'acme', 'ann@example.com', 'admin', ['--team', 'lab']);
    await acme.ctl('budget', 'put', '--scope', 'member', '--subject', ann.email, '--limit', '5');
    await ann.ok('account/password', { password: PASSWORD });
    const key = await keyOf(ann);
    const shared = (await ann.ok('key/create', { label: 'shared by ann' })).api_key;
    const token = new Admin(url).bearer((await ann.ok('token/create', { label: 'of ann' })).admin_token);
    const { link: invitation } = await ann.ok('member/invite', { email: 'friend@example.net' });
    const { link } = await acme.ctl('member', 'link', '--member', ann.email);
    await stranger(url).ok('sign-in/link', { email: ann.email });
    const mailed = linkIn(await relay.mailTo(ann.email));
    assert.deepEqual([await scim.find('userName eq "Ann@example.com"'), (await shown(ann.member)).scim], [[String(ann.member)], null]);
    const { id } = await scim.create('a.k', work('ANN@example.com'));
    assert.deepEqual([Number(id), (await shown(id)).scim, await call(key)], [ann.member, 'managed', 200]);

    const ended = async () => assert.deepEqual([
        await call(key), (await ann.send('whoami')).status, (await token.send('whoami')).status, (await stranger(url).start(link)).status,
        (await stranger(url).start(mailed)).status, (await stranger(url).send('invite/accept', { token: secretOf(invitation) })).code,
        (await stranger(url).send('sign-in/password', { email: ann.email, password: PASSWORD })).status, await call(shared),
    ], [401, 401, 401, 401, 401, 'INVITE_ENDED', 401, 200]);
    await scim.turn(id, false);
    await ended();
    assert.equal((await bySso('ann', { name: 'ruled', groups: ['admins'] })).code, 'DEACTIVATED');
    assert.match((await owner.send('member/invite', { email: ann.email })).json.error.message, /has deactivated/);
    await assert.rejects(acme.ctl('member', 'link', '--member', ann.email));
    assert.equal((await acme.ctl('member', 'list')).members.find((one) => one.member === ann.member).scim, 'deactivated');
    await scim.turn(id, true);
    await ended();
    const back = await shown(id);
    assert.deepEqual([back.role, back.team_name, back.keys, back.scim], ['admin', 'lab', 0, 'managed']);
    assert.equal((await acme.ctl('budget', 'list', '--member', ann.email)).budgets.filter((one) => one.scope === 'member').length, 1);
});

test('an old invitation and a new address bring no deactivated person back', async () => {
    const { link } = await invite('late@example.com');
    await scim.create('late@example.com', { active: false });
    assert.equal((await stranger(url).send('invite/accept', { token: secretOf(link) })).code, 'INVITE_ENDED');
    const { id } = await scim.create('moved@example.com');
    await signIn('moved');
    await scim.turn(id, false);
    await invite('elsewhere@example.com');
    assert.equal((await bySso('moved', { email: 'elsewhere@example.com' })).code, 'DEACTIVATED');
});

test('a deactivation happens whatever else the request has', async () => {
    await scim.create('taken@example.com');
    const bad = [{ op: 'replace', path: 'userName', value: 'TAKEN@example.com' }, { op: 'replace', path: 'userName', value: 'x'.repeat(300) },
        { op: 'remove', path: 'userName' }, { op: 'move' }];
    for (const [i, operation] of bad.entries()) {
        const { id } = await scim.create(`bad${i}@example.com`);
        await scim.patch(id, [operation], i === 0 ? 409 : 400);
        const off = await scim.patch(id, [operation, { op: 'replace', path: 'active', value: false }]);
        assert.deepEqual([off.active, off.userName], [false, `bad${i}@example.com`]);
    }
});

test("no user gets another one's address, and no deactivation hides a member who keeps access", async () => {
    const dan = await join(cluster, 'acme', 'dan@example.com');
    const key = await keyOf(dan);
    const { id } = await scim.create('d123@example.com', { active: true });
    const own = await keyOf(await signIn('d123'));
    await scim.create('away', { ...work('away@example.com'), active: false });
    for (const value of ['DAN@example.com', 'away@example.com']) {
        assert.equal((await scim.patch(id, [{ op: 'Add', path: 'emails[type eq "work"].value', value }], 409)).scimType, 'uniqueness');
        await scim.patch(id, [{ op: 'Replace', path: 'userName', value }], 409);
        await scim.gets(409, 'PUT', `/Users/${id}`, { userName: 'd123@example.com', ...work(value) });
    }
    await join(cluster, 'acme', 'dan2@example.com');
    await scim.gets(409, 'POST', '/Users', { userName: dan.email, ...work('dan2@example.com') });
    assert.equal(await call(own), 200);
    for (const more of [work(dan.email), { userName: dan.email }, { ...work(dan.email), displayName: 7 }]) {
        await scim.turn(id, true);
        assert.match((await scim.patch(id, [{ op: 'replace', value: { ...more, active: 'False' } }], 409)).detail, /is deactivated, but/);
        const user = await scim.gets(200, 'GET', `/Users/${id}`);
        assert.deepEqual([user.active, user.userName, user.emails, await call(own), await call(key)], [false, 'd123@example.com', undefined, 401, 200]);
    }

    const early = await scim.create('e123@example.com');
    const earlyKey = await keyOf(await signIn('e123'));
    await scim.patch(early.id, [{ op: 'add', value: work('eli@example.com') }]);
    const eli = await join(cluster, 'acme', 'eli@example.com');
    await scim.patch(early.id, [{ op: 'add', value: { displayName: 'Eli' } }]);
    await scim.gets(409, 'DELETE', `/Users/${early.id}`);
    assert.deepEqual([await call(earlyKey), (await shown(early.id)).scim], [401, 'deactivated']);
    await scim.turn(early.id, false, 409);
    await acme.ctl('member', 'remove', '--member', eli.email);
    await scim.turn(early.id, false);
    await scim.gets(204, 'DELETE', `/Users/${early.id}`);
});

const tombstone = (id, userName) => scim.patch(id, [{ op: 'Replace', value: { userName: `${'0a1b'.repeat(8)}${userName}`, active: 'False' } }]);
const accept = async ({ link }) => (await stranger(url).send('invite/accept', { token: secretOf(link) })).code;

test('a leaver who was invited under the userName loses keys and invitation', async () => {
    const ends = {
        deleted: (id) => scim.gets(204, 'DELETE', `/Users/${id}`),
        deactivated: (id) => scim.turn(id, false),
        tombstone,
        async renamed(id, userName) {
            await scim.patch(id, [{ op: 'Replace', path: 'userName', value: `new.${userName}` }]);
            await scim.gets(204, 'DELETE', `/Users/${id}`);
        },
    };
    for (const [way, end] of Object.entries(ends)) {
        const joined = await scim.create(`${way}1@corp.example`, work(`${way}1@example.com`));
        const invited = await scim.create(`${way}2@corp.example`, work(`${way}2@example.com`));
        const key = await keyOf(await join(cluster, 'acme', joined.userName));
        const invitation = await invite(invited.userName);
        await end(joined.id, joined.userName);
        await end(invited.id, invited.userName);
        assert.deepEqual([await call(key), await accept(invitation)], [401, 'INVITE_ENDED'], way);
    }
});

test('a freed address gets a new user, who inherits nothing', async () => {
    for (const [name, end] of [['kim', tombstone], ['lee', (id) => scim.gets(204, 'DELETE', `/Users/${id}`)]]) {
        const email = `${name}@example.com`;
        const first = await join(cluster, 'acme', email, 'admin');
        const old = await scim.create(email, work(email));
        assert.equal(await call(await keyOf(first)), 200);
        await acme.ctl('member', 'set', '--member', email, '--blocked', 'yes');
        await end(old.id, email);
        const { id } = await scim.create(email, work(email));
        assert.notEqual(id, old.id);
        const invitation = await invite(email);
        await scim.send('PATCH', `/Users/${old.id}`, { Operations: [{ op: 'Replace', path: 'active', value: true }] });
        assert.deepEqual([(await shown(old.id)).email, (await shown(old.id)).role === 'admin'], [email, false]);
        await scim.send('DELETE', `/Users/${old.id}`);
        await stranger(url).ok('invite/accept', { token: secretOf(invitation.link) });
        const next = await acme.ctl('member', 'show', '--member', email);
        assert.deepEqual([next.member, next.role, next.spent_nanos, next.blocked, next.scim], [Number(id), 'member', 0, false, 'managed']);
    }
});

test('a renaming frees the address, unless a member signs in with it', async () => {
    await join(cluster, 'acme', 'pat@example.com');
    for (const email of ['pat@example.com', 'sam@example.com']) {
        const { id } = await scim.create(email, work(email));
        await scim.patch(id, [{ op: 'replace', value: { userName: `new.${email}`, ...work(`new.${email}`) } }]);
    }
    const { id } = await scim.create('sam@example.com');
    const members = [await (await signIn('new.sam')).ok('whoami'), await (await signIn('sam')).ok('whoami')];
    assert.deepEqual(members.map(({ member }) => member), [id - 1, Number(id)]);
    assert.match((await scim.gets(409, 'POST', '/Users', { userName: 'pat@example.com' })).detail, /member remove --member ADDRESS --erase/);
});

test('the token takes over no account', async () => {
    const bob = await join(cluster, 'acme', 'bob@example.com', 'admin');
    await scim.patch(bob.member, [{ op: 'replace', value: { userName: 'thief@example.com', ...work('thief@example.com') } }]);
    assert.deepEqual([(await shown(bob.member)).email, (await bySso('thief')).code], ['bob@example.com', 'NOT_INVITED']);
    await scim.turn(bob.member, false);
    await scim.turn(bob.member, true);
    assert.deepEqual([(await bySso('thief')).code, (await bySso('bob')).code], ['NOT_INVITED', 'ALREADY_MEMBER']);
    await scim.gets(204, 'DELETE', `/Users/${bob.member}`);
    await scim.create('bob@example.com');
    assert.equal((await (await signIn('bob')).ok('whoami')).role, 'member', 'a new person with this address inherits nothing');
});

test('the token learns nothing about another org, and reserves no address', async () => {
    const carl = await join(cluster, 'beta', 'carl@example.com');
    const [taken, free] = [await scim.create('carl@example.com'), await scim.create('dora@example.com')];
    assert.deepEqual([Object.keys(taken), taken.active, Number(free.id) - Number(taken.id)], [Object.keys(free), true, 1]);
    await scim.turn(taken.id, false);
    assert.equal((await carl.ok('whoami')).org_name, 'beta');
    await join(cluster, 'beta', 'dora@example.com');
    assert.deepEqual(await beta.scim.find('userName eq "olaf@example.com"'), []);
    await beta.scim.gets(404, 'GET', `/Users/${free.id}`);

    const gone = await join(cluster, 'acme', 'gone@example.com');
    await scim.turn(gone.member, false);
    const there = await join(cluster, 'beta', 'gone@example.com');
    assert.equal((await scim.turn(gone.member, true)).active, true);
    assert.deepEqual([(await there.ok('whoami')).org_name, (await shown(gone.member)).scim], ['beta', 'provisioned']);

    const { id } = await scim.create('first', work('victim@example.net'));
    await scim.patch(id, [{ op: 'replace', path: 'emails[type eq "work"].value', value: 'second@example.com' }]);
    const who = await (await signIn('second')).ok('whoami');
    assert.deepEqual([who.member, who.email], [Number(id), 'second@example.com']);
    await join(cluster, 'beta', 'victim@example.net');
});

test('the last owner stays, and no owner is made', async () => {
    const its = await newOrg('owners');
    assert.match((await its.scim.turn(its.owner.member, false, 400)).detail, /last owner/);
    await its.scim.gets(400, 'DELETE', `/Users/${its.owner.member}`);
    await its.owner.ok('whoami');
    assert.match((await its.org.ctl('audit')).audit.at(-1).after, /not deactivated: the last owner/);
    const second = await join(cluster, 'owners', 'second@owners.example', 'owner');
    await its.scim.turn(second.member, false);
    await its.scim.turn(second.member, true);
    const { role, scim: state } = await shown(second.member, its.org);
    assert.deepEqual([role, state], ['admin', 'managed']);
});

test('a token ends with the access of its maker, and then spares nobody', async () => {
    const { org } = await newOrg('makers');
    await org.ctl('token', 'revoke', '--token', 'idp');
    const set = (...change) => (id) => org.ctl('member', 'set', '--member', `#${id}`, ...change);
    const ends = {
        blocked: set('--blocked', 'yes'),
        demoted: set('--role', 'member'),
        removed: (id) => org.ctl('member', 'remove', '--member', `#${id}`),
        deactivated: (id, its) => its.turn(id, false, 204),
    };
    for (const [label, end] of Object.entries(ends)) {
        const maker = await join(cluster, 'makers', `${label}@makers.example`, 'owner');
        const its = new Scim(await maker.ok('token/create', { label, role: 'scim' }));
        await its.turn(1, true);
        await set('--role', 'admin')(maker.member);
        assert.equal((await shown(1, org)).scim, 'managed', label);
        await end(maker.member, its);
        assert.match((await its.gets(401, 'GET', '/Users')).detail, /maker/);
        assert.match((await org.ctl('audit')).audit.at(-1).after, /scim_token_revoked=\d/);
        assert.equal((await shown(1, org)).scim, null, label);
    }
});

test('a blocked owner does not stand in for the last one', async () => {
    const its = await newOrg('blocks');
    const other = await join(cluster, 'blocks', 'o2@blocks.example', 'owner');
    await its.org.ctl('member', 'set', '--member', other.email, '--blocked', 'yes');
    assert.match((await its.scim.turn(its.owner.member, false, 400)).detail, /last owner/);
    await its.scim.gets(400, 'DELETE', `/Users/${its.owner.member}`);
    assert.equal((await its.owner.send('account/leave', {})).code, 'LAST_OWNER');
    await assert.rejects(its.org.ctl('member', 'remove', '--member', its.owner.email), /last owner/);
    await assert.rejects(its.org.ctl('member', 'set', '--member', its.owner.email, '--role', 'admin'), /last owner/);
    await its.scim.turn((await join(cluster, 'blocks', 'o3@blocks.example', 'owner')).member, false);
    await its.scim.turn(other.member, false);
});

test('a removal in Holdfast stands, and erasing drops the copies', async () => {
    const { id } = await scim.create('fired@example.com', { externalId: 'f1' });
    await signIn('fired');
    await acme.ctl('member', 'remove', '--member', 'fired@example.com');
    await scim.patch(id, [{ op: 'replace', value: { active: true, displayName: 'Fred' } }]);
    assert.equal((await bySso('fired')).code, 'NOT_INVITED');
    await scim.turn(id, false);
    await acme.ctl('member', 'remove', '--member', 'fired@example.com');
    await invite('fired@example.com');
    await acme.ctl('member', 'remove', '--member', 'fired@example.com', '--erase');
    await scim.gets(404, 'GET', `/Users/${id}`);
    assert.deepEqual([await scim.find('externalId eq "f1"'), await scim.find('userName eq "fired@example.com"')], [[], []]);
});

test('pages have each user once, also beyond one query of the ledger', async () => {
    const its = await newOrg('many');
    for (let i = 0; i < 1120; i += 16) {
        await Promise.all(Array.from({ length: 16 }, (_, k) => its.scim.create(`u${i + k}@many.example`)));
    }
    await its.scim.gets(204, 'DELETE', '/Users/7');
    const ids = [];
    for (let start = 1; start <= 1200; start += 100) {
        const page = await its.scim.gets(200, 'GET', `/Users?startIndex=${start}&count=500&attributes=userName`);
        assert.deepEqual([page.totalResults, page.startIndex, Object.keys(page.Resources[0])], [1120, start, ['schemas', 'id', 'userName', 'meta']]);
        ids.push(...page.Resources.map((user) => Number(user.id)));
    }
    assert.deepEqual(ids, Array.from({ length: 1121 }, (_, i) => i + 1).filter((id) => id !== 7));
    const none = await its.scim.gets(200, 'GET', '/Users?startIndex=-5&count=-1');
    assert.deepEqual([none.totalResults, none.startIndex, none.Resources], [1120, 1, []]);
});

test('discovery, and errors that name their cause', async () => {
    const config = await scim.gets(200, 'GET', '/ServiceProviderConfig');
    assert.deepEqual([config.patch.supported, config.bulk.supported, config.filter.maxResults], [true, false, 100]);
    assert.deepEqual((await scim.gets(200, 'GET', '/ResourceTypes')).Resources, [await scim.gets(200, 'GET', '/ResourceTypes/User')]);
    assert.deepEqual((await scim.gets(200, 'GET', '//schemas')).Resources, [await scim.gets(200, 'GET', `/Schemas/${encodeURIComponent(CORE)}`)]);
    const long = Object.fromEntries(['givenName', 'familyName', 'formatted'].map((name) => [name, 'ä'.repeat(128)]));
    for (const [status, type, detail, ...request] of [
        [400, 'invalidSyntax', /JSON object/, 'POST', '/Users', '{"userName":'],
        [400, 'invalidValue', /userName is required/, 'POST', '/Users', work('x@example.com')],
        [400, 'invalidValue', /needs an email address/, 'POST', '/Users', { userName: 'nobody' }],
        [400, 'invalidValue', /displayName .* control/, 'POST', '/Users', { userName: 'x@example.com', displayName: 'a\nb' }],
        [400, 'invalidValue', /true or false/, 'POST', '/Users', { userName: 'x@example.com', active: 'maybe' }],
        [400, 'invalidValue', /977 bytes in all/, 'POST', '/Users', { userName: 'x@example.com', name: long, displayName: long.formatted }],
        [400, 'invalidSyntax', /Operations/, 'PATCH', '/Users/1', {}],
        [400, 'noTarget', /needs a path/, 'PATCH', '/Users/1', { Operations: [{ op: 'remove' }] }],
        [400, 'invalidValue', /whole numbers/, 'GET', '/Users?count=many'],
        ...['userName co "a"', 'title eq "a"', 'userName eq "a" or id eq "1"', 'userName eq "a', 'emails[', '', 'userName eq ', 'id eq 1 and ']
            .map((filter) => [400, 'invalidFilter', /with eq/, 'GET', `/Users?filter=${encodeURIComponent(filter)}`]),
        [405, undefined, /GET and POST/, 'DELETE', '/Users'],
        [404, undefined, /no such path/, 'GET', '/Devices'],
        [501, undefined, /not supported/, 'POST', '/Bulk', {}],
        [413, undefined, /131072/, 'POST', '/Users', { userName: 'x'.repeat(140_000) }],
    ]) {
        const error = await scim.gets(status, ...request);
        assert.deepEqual([error.scimType, detail.test(error.detail)], [type, true], JSON.stringify(error));
    }
    const { id } = await scim.create('long@example.com', { displayName: `a${'ä'.repeat(127)}` });
    assert.equal((await shown(id)).name, `a${'ä'.repeat(63)}`);
});

test('it works after setup', async (t) => {
    const machine = new Machine(t, await startMock(t));
    await machine.setup(...FREE_PORTS);
    await machine.run();
    const its = new Scim(await machine.ctl('token', 'create', '--label', 'idp', '--role', 'scim'));
    // Without an owner, the ledger learns the vault when the edge has started.
    await until('the first user', async () => (await its.send('POST', '/Users', { userName: 'ann@example.com' })).status === 201);
    assert.deepEqual((await machine.ctl('member', 'list')).members.map((one) => [one.email, one.scim]), [['ann@example.com', 'provisioned']]);
});

test('key_days spare only managed users, and for a week after the last token', async () => {
    const its = await newOrg('idle');
    const { id } = await its.scim.create('spared@example.com');
    const [spared, other] = [await keyOf(await signIn('spared', { name: 'idle' })), await keyOf(await signIn('other', { name: 'idle' }))];
    const at = async (days) => {
        clock.set(Date.now() + days * DAY);
        await cluster.killEdge(1);
        await cluster.startEdge(1);
        await edgesReady(cluster);
        return [await call(spared), await call(other)];
    };
    assert.deepEqual(await at(40), [200, 401]);
    await its.org.ctl('token', 'revoke', '--token', 'idp');
    assert.equal((await shown(id, its.org)).scim, null);
    assert.deepEqual(await at(46), [200, 401]);
    assert.deepEqual(await at(48), [401, 401]);
    const next = new Scim(await its.org.ctl('token', 'create', '--label', 'next', '--role', 'scim'));
    assert.equal(await call(spared), 401, 'a new token alone wakes no key');
    await next.turn(id, true);
    assert.equal(await call(spared), 200);
});

test('after 10,000 changes in an hour, only members can be deactivated', async (t) => {
    clock.set((Math.floor(clock.now() / HOUR) + 1) * HOUR);
    const its = await newOrg('busy');
    const { member } = await join(cluster, 'busy', 'leaver@busy.example');
    const port = await Port.open(t, cluster, clock);
    const update = ['scim_put', { cred: its.scim.token }, { vault: port.vault, member }];
    for (let i = 0; i < 100; i++) {
        await port.all(Array(100).fill(update));
    }
    const refused = await its.scim.send('POST', '/Users', { userName: 'late@busy.example' });
    assert.deepEqual([refused.status, refused.headers.get('retry-after')], [429, '600']);
    assert.equal((await its.scim.turn(member, false)).active, false);
    await its.scim.turn(member, true, 429);
});
