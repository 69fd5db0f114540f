// SPDX-License-Identifier: Apache-2.0
// F33 to F37: what happens when people change their role, leave, return or delete their org.
// Who may do what is in rights.test.mjs. The tests share a cluster, and the last two search its history.
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join as path } from 'node:path';
import test, { after } from 'node:test';
import { Admin } from './lib/admin.mjs';
import { pauseProvider } from './lib/paused.mjs';
import { join, linkIn, secretOf, sessionOf, signedIn, startWithPeople, stranger } from './lib/people.mjs';
import { freePorts, temporary } from './lib/place.mjs';
import { Port, ROLE, credential, named, sha256, word } from './lib/port.mjs';
import { Clock } from './lib/released.mjs';
import { Tenant, chat, edgesReady, importPrices, post, priced, readLog } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const HOUR = 3600e3;
const env = {};
const clock = new Clock({ dir: temporary(), env });
const { cluster, url, relay } = await startWithPeople({ after }, { env, edges: 2, edit: (text) => text.replace('[edge]\n', '[edge]\ndebug_log = true\n') });
await importPrices(cluster, { flat: priced({ input_cost_per_request: '1' }) });
const port = await Port.open({ after }, cluster, clock);

const second = `127.0.0.1:${await freePorts(1)}`;
await cluster.endEdge(2);
appendFileSync(path(cluster.dir, 'edge-2.conf'), `\n[web]\nlisten = ${second}\nurl = ${url}\nvault = vault.key\n`);
await cluster.startEdge(2);
await edgesReady(cluster);

/** Everything personal or secret that the tests have given to the cluster. */
const told = [];
const tell = (text) => told[told.push(text) - 1];
const address = () => tell(`${word()}@example.com`);

async function user(org, role, email = address()) {
    const browser = await join(cluster, org.org, email, role);
    tell(sessionOf(browser));
    return browser;
}

/** A new org with $100, and its owner. */
async function found() {
    const org = await Tenant.create(cluster, word(), { deposit: '100' });
    return { org, owner: await user(org, 'owner') };
}

const signIn = async (org, { member }) => stranger(url).session(tell(secretOf((await org.ctl('member', 'link', '--member', `#${member}`)).link)));
const invite = async (who, email, role = 'member') => {
    await who.ok('member/invite', { email, role });
    return tell(secretOf(linkIn(await relay.mailTo(email))));
};
const outcome = async (answer) => (await answer).code ?? 'OK';
const call = async (key, edge = 1) => (await post(cluster.edgeUrl(edge), key.api_key, chat('flat'))).status;

test('F33_a_demotion_acts_at_once_on_sessions_tokens_and_invitations_at_every_edge', async () => {
    const { org, owner } = await found();
    const admin = await user(org, 'admin');
    const token = tell((await admin.ok('token/create', { label: 'ci' })).admin_token);
    const key = await admin.ok('key/create', { personal: true });
    const link = await invite(admin, address());
    const senders = [admin, new Admin(url).bearer(token), await stranger(url).session(token)];
    const seen = () => Promise.all([url, `http://${second}`].map(async (edge, i) => [
        ...await Promise.all(senders.map(({ headers }) => outcome(new Admin(edge, headers).send('team/create', { name: word() })))),
        (await new Admin(edge, { origin: url }).ok('invite/show', { token: link })).state,
        await call(key, i + 1),
    ]));
    const twice = (row) => [row, row];
    const working = twice(['OK', 'OK', 'OK', 'pending', 200]);
    assert.deepEqual(await seen(), working);
    for (const [role, status] of [['member', 200], ['viewer', 401]]) {
        await owner.ok('member/set', { member: admin.member, role });
        assert.deepEqual(await seen(), twice(['FORBIDDEN', 'UNAUTHENTICATED', 'UNAUTHENTICATED', 'void', status]), role);
        assert.notEqual((await stranger(url).send('invite/accept', { token: link })).status, 200);
    }
    await owner.ok('member/set', { member: admin.member, role: 'admin' });
    assert.deepEqual(await seen(), working);

    // Within one entry: the commands of one credential keep their order.
    const head = { cred: sessionOf(admin) };
    const results = await port.batch([['team_create', head, { name: 'before' }], ['member_set', head, { member: admin.member, role: ROLE.member }],
        ['team_create', head, { name: 'after' }]]);
    assert.deepEqual(results.map(({ code, index }) => [code, index - results[0].index]), [['OK', 0], ['OK', 0], ['FORBIDDEN', 0]]);
    await owner.ok('member/set', { member: admin.member, role: 'admin' });
    signedIn(url, await stranger(url).send('invite/accept', { token: link, name: tell(`Ann ${word()}`) }));
});

test('F35_no_token_or_link_has_the_role_owner', async () => {
    const org = await Tenant.create(cluster, word());
    const head = { cred: cluster.operatorToken(), org: org.org };
    const codesFor = async (role) => (await port.batch([
        ['token_create', head, { ...named(credential('ad')), label: word(), role }],
        ['link_make', head, { secret: sha256(word()), role, ttl_s: 60 }],
    ])).map(({ code }) => code);
    assert.deepEqual(await codesFor(ROLE.owner), ['MALFORMED', 'MALFORMED']);
    assert.deepEqual(await codesFor(ROLE.admin), ['OK', 'OK']);
});

test('F35_the_last_owner_stays', async () => {
    const { org, owner } = await found();
    const { member } = owner;
    for (const [route, body] of [['member/remove', { member }], ['member/set', { member, role: 'admin' }], ['account/leave', {}]]) {
        assert.equal((await owner.send(route, body)).code, 'LAST_OWNER', route);
    }
    assert.equal((await org.tryCtl('member', 'remove', '--member', owner.email)).json.error.code, 'LAST_OWNER');

    const both = [owner, await user(org, 'owner')];
    const left = await port.batch(both.map((one) => ['member_leave', { cred: sessionOf(one) }]));
    assert.deepEqual([left.map(({ code }) => code).sort(), left[0].index], [['LAST_OWNER', 'OK'], left[1].index]);

    const two = [both[left.findIndex(({ code }) => code !== 'OK')], await user(org, 'owner')];
    const demoted = await port.batch(two.map((one, i) => ['member_set', { cred: sessionOf(one) }, { member: two[1 - i].member, role: ROLE.admin }]));
    assert.deepEqual(demoted.map(({ code }) => code).sort(), ['FORBIDDEN', 'OK']);
    assert.equal((await org.ctl('settings', 'show')).owners, 1);
});

test('F33_an_eleventh_session_ends_the_oldest', async () => {
    const { org, owner } = await found();
    const sessions = [sessionOf(owner)];
    const alive = async () => (await port.batch(sessions.map((cred) => ['team_create', { cred }, { name: word() }]))).map(({ code }) => code === 'OK');
    while (sessions.length < 11) {
        assert.ok((await alive()).every(Boolean));
        const link = credential('wb');
        sessions.push(credential('wb'));
        await port.all([['member_link', { cred: cluster.operatorToken(), org: org.org }, { member: owner.member, secret: sha256(link), ttl_s: 60 }]]);
        await port.all([['session_start', { cred: link }, { secret: sha256(sessions.at(-1)) }]]);
    }
    assert.deepEqual(await alive(), [false, ...Array(10).fill(true)]);
});

test('F35_who_is_removed_and_joins_again_has_the_old_counters_and_nothing_else', async () => {
    const { org, owner } = await found();
    await owner.ok('budget/put', { scope: 'member', subject: '*', limit: '3', window: 'absolute' });
    const before = await user(org, 'admin');
    const [shared, personal] = [await before.ok('key/create', {}), await before.ok('key/create', { personal: true })];
    const token = new Admin(url).bearer((await before.ok('token/create', { label: 'ci' })).admin_token);
    const link = await invite(before, address());
    assert.deepEqual([await call(personal), await call(personal)], [200, 200]);
    const seen = async () => [await call(shared), await call(personal), await outcome(before.send('whoami')), await outcome(token.send('whoami')),
        (await stranger(url).send('invite/accept', { token: link })).status === 200];

    await owner.ok('member/remove', { member: before.email });
    assert.deepEqual(await seen(), [200, 401, 'UNAUTHENTICATED', 'UNAUTHENTICATED', false]);
    const again = await user(org, 'admin', before.email);
    assert.equal(again.member, before.member);
    assert.deepEqual(await seen(), [200, 401, 'UNAUTHENTICATED', 'UNAUTHENTICATED', false]);
    const key = await again.ok('key/create', { personal: true });
    assert.deepEqual([await call(key), await call(key)], [200, 402]);
});

test('F37_the_audit_trail_names_the_person_until_erased', async () => {
    const { org, owner } = await found();
    const admin = await user(org, 'admin');
    const member = await user(org, 'member');
    const name = tell(`Bo ${word()}`);
    await member.ok('account/set', { name });
    await admin.ok('member/set', { member: member.email, role: 'viewer', reason: 'audit' });
    await new Admin(url).bearer((await admin.ok('token/create', { label: 'ci' })).admin_token).ok('org/pause', {});
    const [pause, , set] = (await owner.ok('audit?latest=yes')).audit;
    assert.deepEqual([set.action, set.email, set.role, set.ip, set.about, set.reason], ['member_set', admin.email, 'admin', '127.0.0.1', member.email, 'audit']);
    assert.match(`${set.before} | ${set.after}`, /role=member.* \| .*role=viewer/);
    assert.deepEqual([pause.action, pause.who, pause.email], ['org_pause', 'ci', admin.email]);

    const shown = async () => {
        const answers = await Promise.all(['audit', 'member/list?all=yes', 'invite/list?all=yes'].map((route) => owner.ok(route)));
        return answers.map((answer) => [member.email, name].some((text) => JSON.stringify(answer).includes(text)));
    };
    await owner.ok('member/remove', { member: member.member });
    assert.deepEqual(await shown(), [true, true, true]);
    await owner.ok('member/remove', { member: member.member, erase: true });
    assert.deepEqual(await shown(), [false, false, false]);
    assert.notEqual((await user(org, 'member', member.email)).member, member.member);
    assert.equal((await owner.ok('audit')).audit.find(({ number }) => number === set.number).about, null);
});

test('F35_an_org_is_deleted_during_a_stream', async (t) => {
    const [{ org, owner }, other] = [await found(), await found()];
    const key = await owner.ok('key/create', {});
    const token = new Admin(url).bearer((await owner.ok('token/create', { label: 'ci' })).admin_token);
    const link = await invite(owner, address());
    const { name } = await org.show();
    assert.equal((await other.owner.send('member/invite', { email: owner.email })).code, 'HAS_ORG');

    const { promise: begun, resolve: onData } = Promise.withResolvers();
    const stream = post(cluster.edgeUrl(1), key.api_key, chat('flat', { stream: true, metadata: { mock_interval_ms: '150' } }), { onData });
    await begun;
    const provider = pauseProvider(t, cluster);
    const deleted = await owner.ok('org/delete', { confirm: name });
    provider.resume();
    assert.deepEqual([await call(key), await call(key, 2), await outcome(owner.send('whoami')), await outcome(token.send('whoami'))],
        [401, 401, 'UNAUTHENTICATED', 'UNAUTHENTICATED']);
    assert.notEqual((await stranger(url).send('invite/accept', { token: link })).status, 200);
    assert.match((await stream).body.toString(), /data: \[DONE]/);
    assert.equal((await org.quiet()).usage_nanos, 1e9);
    const settle = (await readLog(cluster, 1)).commands.findLast(({ command }) => command.command === 'settle');
    assert.ok(settle.index > deleted.index, 'the stream has ended after the deletion');
    assert.equal((await org.tryCtl('org', 'resume')).json.error.code, 'ORG_DELETED');
    assert.equal((await (await user(other.org, 'member', owner.email)).ok('whoami')).org, other.org.org);
});

test('F33_what_ends_with_the_hour_and_with_the_day', async () => {
    clock.set(Math.ceil(clock.now() / HOUR) * HOUR + 60e3);
    const { org, owner } = await found();
    const [member, other] = [await user(org, 'member'), await user(org, 'member')];
    const key = await member.ok('key/create', {});
    const rotations = await port.batch(Array.from({ length: 100 }, () => ['key_rotate', { cred: sessionOf(member) }, { key: key.key, ...named(credential('sk')) }]));
    assert.deepEqual(rotations.map(({ code }) => code), [...Array(99).fill('OK'), 'LIMIT_REQUESTS']);
    const makeKey = async (who) => (await who.send('key/create', {})).status;
    assert.deepEqual([await makeKey(member), await makeKey(other), await makeKey(owner)], [429, 200, 200]);
    await member.ok('key/revoke', { key: key.key });

    await member.send('audit');
    await member.send('org/pause', {});
    await member.send(`key/list?org=${(await found()).org.org}`);
    await member.send('key/list?org=globex');
    assert.deepEqual(await org.ctl('refusals'), { rights: 2, other_orgs: 2 });

    clock.set(clock.now() + HOUR);
    assert.equal(await makeKey(member), 200);
    const refused = await owner.send('token/create', { label: 'late' });
    assert.deepEqual([refused.status, refused.code], [403, 'NOT_FRESH']);
    await (await signIn(org, owner)).ok('token/create', { label: 'late' });
    await member.send('audit');

    clock.set(clock.now() + 23 * HOUR);
    assert.deepEqual([await outcome(member.send('whoami')), await org.ctl('refusals')], ['UNAUTHENTICATED', { rights: 3, other_orgs: 2 }]);
    clock.set(clock.now() + HOUR);
    assert.deepEqual(await org.ctl('refusals'), { rights: 1, other_orgs: 0 });
});

test('F69_personal_keys_stop_while_their_member_has_not_signed_in_by_sso', async () => {
    const { org, owner } = await found();
    const cred = readFileSync(path(cluster.dir, 'people.token'), 'utf8').trim();
    const person = { ...port.person(address()), identity: sha256(word()), role_rules: true, role: ROLE.member };
    const bySso = () => port.all([['sso_use', { cred, org: org.org }, { ...person, secret: sha256(word()) }]]);
    await bySso();
    assert.equal((await org.ctl('settings', 'show')).key_days, 30);
    await org.ctl('settings', 'set', '--key-days', '1');
    const keys = [await org.ctl('key', 'create', '--member', '2'), await owner.ok('key/create', { personal: true })];
    const calls = () => Promise.all(keys.map(async (key) => (await post(cluster.edgeUrl(1), key.api_key, chat('flat'))).status));
    clock.set(clock.now() + 23 * HOUR);
    assert.deepEqual(await calls(), [200, 200]);
    clock.set(clock.now() + 2 * HOUR);
    assert.deepEqual(await calls(), [401, 200], 'the owner has no SSO identity');
    await bySso();
    assert.deepEqual(await calls(), [200, 200]);
});

test('F44_a_restart_and_the_replay_give_the_same_chain', async () => {
    const { org, owner } = await found();
    const password = tell(`a password ${word()}`);
    await owner.ok('account/password', { password });
    const members = await owner.ok('member/list');
    const { index, chain } = await owner.ok('team/create', { name: 'last' });
    await cluster.killNode(1);
    await cluster.startNode(1);
    await cluster.leader();
    assert.deepEqual(await until('the edge to find the node', async () => (await owner.send('member/list')).json.members), members.members);
    tell(sessionOf(signedIn(url, await stranger(url).send('sign-in/password', { email: owner.email, password }))));
    assert.equal((await stranger(url).send('sign-in/password', { email: address(), password: tell(`a wrong one ${word()}`) })).status, 401);
    const last = await org.ctl('team', 'create', '--name', 'after');
    const { status, stderr, chains } = await readLog(cluster, 1, '--expect-head', `${last.index}:${last.chain}`);
    assert.deepEqual([status, chains.get(index)], [0, chain], stderr);
});

test('F32_no_file_has_an_address_a_name_a_password_or_a_link', async () => {
    await cluster.endNode(1);
    appendFileSync(path(cluster.dir, 'node-1.conf'), '\n[limits]\nsegment_mb = 1\n[log]\narchive = archive\n');
    await cluster.startNode(1);
    await cluster.leader();
    const org = await Tenant.create(cluster, 'in clear');
    const filler = await Port.open({ after }, cluster, clock);
    await until('an archive of the log so far', async () => {
        await filler.all(Array(50).fill(['prompt_put', { cred: cluster.operatorToken(), org: org.org }, { scope: 1, text: Buffer.alloc(4000, 'x') }]));
        return readdirSync(path(cluster.dir, 'archive')).some((name) => name.endsWith('.hflog'));
    }, { everyMs: 300 });
    assert.equal((await cluster.ledger('backup', 1, '--to', path(cluster.dir, 'backup'))).status, 0);
    writeFileSync(path(cluster.dir, 'replay.log'), (await cluster.replay(1, '--log', '--archive', path(cluster.dir, 'archive'))).stdout);
    await cluster.stop();

    const needles = told.flatMap((text) => [text.replace(/@example.com|^wb-hf-/, ''), Buffer.from(text).toString('hex'), sha256(text), sha256(text).toString('hex')]
        .map((form) => [text, form]));
    const files = readdirSync(cluster.dir, { recursive: true }).filter((name) => statSync(path(cluster.dir, name)).isFile());
    const control = new Set();
    for (const name of files) {
        const bytes = readFileSync(path(cluster.dir, name));
        assert.equal(needles.find(([, form]) => bytes.includes(form))?.[0], undefined, name);
        control.add(bytes.includes('in clear') && name.split('/')[0]);
    }
    assert.deepEqual(['data', 'archive', 'backup', 'replay.log'].filter((name) => !control.has(name)), [], 'the search finds an org\'s name');
});
