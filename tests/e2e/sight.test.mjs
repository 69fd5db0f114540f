// SPDX-License-Identifier: Apache-2.0
// F96: what members, leads and the finance person read. All that belongs to a person has a mark in its
// name or amount. The sweep tries every query and route, and collects the marks that come back.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Admin } from './lib/admin.mjs';
import { ABSOLUTE, DOLLAR, newChild } from './lib/cast.mjs';
import { Cluster } from './lib/cluster.mjs';
import { root } from './lib/place.mjs';
import { Port, ROLE, credential, named, sha256, uuidText } from './lib/port.mjs';
import { REQUESTS } from './lib/requests.mjs';
import { sendRoute } from './lib/routes.mjs';
import { chat, importPrices, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';
import { QUERIES } from './lib/wire.mjs';

const SCOPE = { org: 1, team: 2, env: 3, agent: 5, customer: 6, user: 7, key: 8, session: 9, member: 10 };
const NOTE = { key: 1, team: 2, customer: 3 };
const DEPOSIT = 987654321000;

const cluster = Cluster.make({ after }, { nodes: 1, edges: 1, initArgs: ['--web-port', '0'] });
await cluster.init();
await cluster.startNode(1);
const conf = join(cluster.dir, 'edge-1.conf');
writeFileSync(conf, readFileSync(conf, 'utf8').replace('[edge]\n', '[edge]\nlitellm_routes = true\n'));
await importPrices(cluster, { long: priced({ input_cost_per_token: '1e-9', output_cost_per_token: '0.001' }) });
await cluster.startEdge(1);
const port = await Port.open({ after }, cluster);
const org = uuidText(port.newId());
const head = { cred: cluster.operatorToken(), org };
const make = async (kind, body, by = head) => (await port.all([[kind, by, body]]))[0];
const budget = (scope, more) => make('budget_put', { scope: SCOPE[scope], window: ABSOLUTE, limit: 9 * DOLLAR, mode: 1, status: 402, alerts: Buffer.from([1]), ...more });

function client(cred) {
    const anybody = new Admin(cluster.made.web, { 'sec-fetch-site': 'same-origin' });
    return cred.startsWith('wb-') ? anybody.with({ cookie: `holdfast=${cred}` }) : anybody.bearer(cred);
}

// --- the company ---

async function user(name, role, flags) {
    const person = { name, email: `${name}@example.com`, session: credential('wb'), role };
    [person.member] = await port.join(head, [person]);
    await make('member_set', { member: person.member, ...flags });
    return { ...person, ...flags, web: client(person.session) };
}

async function hold(cred, amount, names) {
    const it = { hold: port.newId(), token: randomBytes(32) };
    await make('reserve', { token: it.token, ttl_us: 600e6, candidates: [{ amount }], ...names }, { cred, id: it.hold });
    return it;
}

async function spend(cred, cost, names) {
    const it = await hold(cred, cost, names);
    await make('settle', { ...it, source: 1, cost });
    return uuidText(it.hold);
}

async function addRules(scope, subject, name) {
    const of = { scope: SCOPE[scope], subject };
    await make('limit_put', { ...of, rpm: 9000 });
    await make('prompt_put', { ...of, text: Buffer.from(name) });
    await make('guardrail_bind', { ...of, name: 'rules' });
    await make('note_put', { kind: NOTE[scope], subject, id: name, text: Buffer.from(`{"user_id":"${name}"}`) });
}

async function addTeam(name) {
    const team = await make('team_create', { name });
    await budget('team', { subject: team, limit: 90 * DOLLAR });
    await addRules('team', team, name);
    return team;
}

/** Gives a person, or a team's shared key, one of everything. */
async function furnish(owner, cost) {
    const { name, member, team } = owner;
    const holder = member ? { member } : { team };
    const [secret, child, revoked] = [credential('sk'), credential('sk'), credential('sk')];
    const key = await make('key_create', { ...named(secret), label: name, ...holder, expires_us: (Date.now() + 2 * 86400e3) * 1000 });
    await budget('key', { subject: key, label: name });
    await budget('user', { selector: name });
    await addRules('key', key, name);
    const names = { customer: name, user: name, agent: name, session: name, env: name };
    const call = await spend(secret, cost, names);
    await port.batch([['reserve', { cred: secret }, { token: randomBytes(32), ttl_us: 600e6, candidates: [{ amount: 8 * DOLLAR }], ...names }]]);
    await make('child_create', { ...newChild(child), label: name }, { cred: secret });
    await make('batch_open', { ...await hold(secret, 1000), provider: name, api: 'chat', lines: 1, create_us: 600e6 });
    const old = await make('key_create', { ...named(revoked), label: `${name} old`, ...holder });
    await hold(revoked, 1000);
    await make('key_revoke', { key: old });
    await make('limit_put', { scope: SCOPE.customer, selector: name, rpm: 9 });
    await make('note_put', { kind: NOTE.customer, id: name, text: Buffer.from('{}') });
    await make('customer_block', { name });
    await make('channel_put', { kind: 4, label: name, hint: name, sealed: randomBytes(60) });
    const marks = [name, String(cost).slice(1), call, named(secret).public];
    if (member) {
        await make('limit_put', { scope: SCOPE.member, subject: member, rpm: 9000 });
        marks.push((await port.query('members', { ...head, of: member })).rows[0].address.toString('latin1'));
    }
    return { ...owner, secret, child, key, cost, call, marks };
}

await make('org_create', { name: 'acme' });
await make('deposit', { amount: DEPOSIT });
await make('guardrail_put', { name: 'rules' });
await budget('org', { limit: 900 * DOLLAR });
const forEach = await budget('member', { selector: '*', limit: 8 * DOLLAR });
await budget('session', { selector: '*', limit: 8 * DOLLAR });
const payments = await addTeam('payments');
const research = await addTeam('qeve team');
await budget('member', { selector: '*', team: research });
const admin = (await user('qadmin', 'admin', { team: 0 })).web;
const fay = await user('qfay', 'viewer', { finance: true });
const lea = await user('qlea', 'member', { team: payments, lead: true });
const ann = await furnish(await user('qann', 'member', { team: payments }), 1135792468);
const bob = await furnish(await user('qbob', 'member', { team: payments }), 2246813579);
const eve = await furnish(await user('qeve', 'member', { team: research }), 3975318642);
const shared = await furnish({ name: 'qshared', team: payments }, 1864297531);
const OWNERS = [ann, bob, eve, shared];
const sum = (owners) => owners.reduce((total, { cost }) => total + cost, 0);
const spent = async (web, query = '') => (await web.ok(`usage?${query}`)).usage.reduce((total, row) => total + row.spent_nanos, 0);
await until('the usage store', async () => await spent(admin) === sum(OWNERS));

// --- the sweep ---

const { paths } = await admin.ok('operations');
const { rows: budgets } = await port.query('budgets', head);
const NUMBERS = [0, ...budgets.map((row) => row.budget)]; // No other kind of record has more.
const ENDS_THE_SESSION = ['account/leave', 'session/end'];
const LITELLM = globSync(join(root, 'edge/litellm/*.c')).flatMap((file) => [...readFileSync(file, 'utf8').matchAll(/\{"(\/[\w/]+)", "([A-Z]+)"/g)]);
const flat = (value) => (Buffer.isBuffer(value) ? value.toString('latin1') : String(value));

async function* askLedger(cred) {
    for (const kind of Object.keys(QUERIES)) {
        const heads = NUMBERS.map((number) => (['child', 'holds'].includes(kind) ? { after: number } : { of: number }));
        if (kind === 'budget') {
            heads.push(...NUMBERS.flatMap((of) => [String(bob.member), String(eve.member), eve.name].map((name) => ({ of, name }))));
        }
        for (const more of heads) {
            const { code, rows } = await port.query(kind, { cred, org, ...more }, { by: 2 });
            if (code === 'FORBIDDEN' && more.of === 0) {
                break;
            }
            yield [`query ${kind}`, more, rows.flatMap(Object.values).map(flat).join(' ')];
        }
    }
}

/** The values that are tried for each field of this name. */
const VALUES = {
    member: [bob, eve].flatMap(({ member, email }) => [`#${member}`, email]),
    key: [bob, eve, shared].flatMap(({ key, name }) => [`#${key}`, name]),
    team: [`#${payments}`, `#${research}`],
    budget: NUMBERS.slice(1).map((number) => `#${number}`),
    batch: [2, 3, 4],
    child: [2, 3, 4],
    id: [bob.call, eve.call],
    by: ['member', 'key', 'team', 'customer', 'user', 'agent', 'session', 'env', 'model'],
    user: ['QBOB', 'QEVE', bob.name, eve.name],
    search: ['q', eve.email],
    format: ['csv'],
    all: [true],
    at_risk: [true],
};

async function* askAdminApi(cred) {
    const usual = new Map(Object.values(REQUESTS).filter(({ http }) => !http?.format).reverse().map(({ route, http }) => [route, { ...http }]));
    const routes = new Set([...Object.keys(paths).map((path) => path.slice('/admin/v1/'.length)), ...usual.keys()]);
    for (const route of [...routes].filter((one) => one && !ENDS_THE_SESSION.includes(one))) {
        const { get, post } = paths[`/admin/v1/${route}`] ?? {};
        const fields = post ? Object.keys(post.requestBody?.content['application/json'].schema.properties ?? {}) : (get?.parameters ?? []).map(({ name }) => name);
        const variants = fields.flatMap((field) => (VALUES[field] ?? []).map((value) => ({ [field]: value })));
        for (const variant of [{}, ...variants]) {
            const asked = { ...usual.get(route), ...variant };
            const { status, text } = await (post ? client(cred).send(route, asked) : client(cred).send(`${route}?${new URLSearchParams(asked)}`));
            assert.notEqual(status, 429, `${route}: ${text}`);
            yield [route, asked, text];
        }
    }
}

async function* askLitellm(cred) {
    for (const [, path, method] of LITELLM) {
        for (const asked of [{}, { key: eve.secret }, ...['user_id', 'team_id', 'end_user_id'].map((field) => ({ [field]: eve.name }))]) {
            const request = method === 'GET' ? { method, path: `${path}?${new URLSearchParams(asked)}` } : { method, path, body: asked };
            yield [path, asked, (await sendRoute(cluster.made.web, cred, request, { cookie: `holdfast=${cred}` })).text];
        }
    }
}

async function* askGateway(cred) {
    const table = readFileSync(join(root, 'edge/serve/paths.c'), 'utf8');
    const reads = [...table.matchAll(/\{"(\/[^"]+)", (?:READ|"GET)/g)].map(([, path]) => path);
    const headers = { authorization: `Bearer ${cred}` };
    for (const path of reads.flatMap((one) => (one.endsWith('/') ? NUMBERS.map((number) => one + number) : one))) {
        yield [path, {}, await (await fetch(cluster.edgeUrl(1) + path, { headers })).text()];
    }
}

/** Returns, for each owner's name, where its marks have appeared. An answer may repeat what was asked. */
async function sweep(cred, ways = [askLedger, askAdminApi, askLitellm, askGateway]) {
    const owners = [...OWNERS, { name: 'org', marks: [String(DEPOSIT), 'qadmin', 'qfay'] }];
    const found = {};
    for (const way of ways) {
        for await (const [place, asked, text] of way(cred)) {
            const question = JSON.stringify(asked);
            for (const { name, marks } of owners) {
                if (marks.some((mark) => text.includes(mark) && !question.includes(mark))) {
                    (found[name] ??= new Set()).add(place);
                }
            }
        }
    }
    return found;
}

function assertOnly(found, owners) {
    const names = owners.map(({ name }) => name);
    assert.deepEqual(Object.entries(found).filter(([name]) => !names.includes(name)), []);
    assert.deepEqual(Object.keys(found).sort(), names.sort());
}

const see = (members_see) => admin.ok('settings/set', { members_see });
const set = ({ member }, fields) => admin.ok('member/set', { member, ...fields });
const OWN_PLACES = ['key/list', 'child/list', 'hold/list', 'batch/list', 'budget/list', 'budget/show', 'limit/list', 'alert/list',
    'prompt/list', 'guardrail/bindings', 'usage', 'usage/compare', 'calls', 'facts', 'query notes', 'query child'];
const assertIn = (found, places) => assert.deepEqual(places.filter((place) => !found.has(place)), []);

test('by default, the sweep finds every colleague', async () => {
    assert.equal((await admin.ok('settings/show')).members_see, 'all');
    const found = await sweep(ann.session);
    assertIn(found.qeve, [...OWN_PLACES, 'member/list', 'member/show', 'budget/members', 'team/list', 'customer/list', 'channel/list', 'outbox/list']);
    assertIn(found.org, ['org/show']);
    const token = credential('ad');
    await make('token_create', { ...named(token), label: 'auditor', role: ROLE.viewer });
    assertIn((await sweep(token, [askLitellm])).qeve, ['/key/info', '/user/info', '/team/list', '/customer/list']);
});

test('under own, a member finds all of their own, and nothing of a colleague', async () => {
    await see('own');
    const found = await sweep(ann.session);
    assertOnly(found, [ann]);
    assertIn(found.qann, [...OWN_PLACES, 'member/list', 'budget/members', 'attention']);
    const byKey = await sweep(ann.secret);
    assertOnly(byKey, [ann]);
    assertIn(byKey.qann, ['/v1/key', '/v1/keys/1']);
    assertOnly(await sweep(ann.child), [ann]);
    for (const query of ['', 'by=team', 'by=model', 'by=session&top=1', `team=${payments}`]) {
        assert.equal(await spent(ann.web, query), ann.cost, query);
    }
    const totals = (await ann.web.ok('budget/list')).budgets.filter(({ scope }) => ['org', 'team'].includes(scope));
    assert.deepEqual(totals.map((row) => row.spent_nanos), [sum(OWNERS), sum([ann, bob, shared])]);
    assert.match((await ann.web.ok('org/show')).notice, /only their own figures/);
    await spend(bob.secret, 0);
    assert.equal((await ann.web.ok('live')).settled, 0);
    const { key } = await ann.web.ok('key/create', { label: 'laptop' });
    await ann.web.ok('key/rotate', { key: 'laptop' });
    await ann.web.ok('key/revoke', { key });
});

test('a colleague is answered like an unknown person', async () => {
    await see('own');
    for (const query of ['member/show?member', 'member/list?search', 'key/list?member', 'budget/list?member', 'usage?member', 'calls?member', `budget/show?budget=${forEach}&member`]) {
        const answer = async (email) => (await ann.web.send(`${query}=${email}`)).text.replaceAll(email, '');
        assert.equal(await answer(bob.email), await answer('nobody@example.com'));
        await ann.web.ok(`${query}=${ann.email}`);
    }
});

test('a lead finds the team with its shared keys, and nothing of another team', async () => {
    await see('own');
    const found = await sweep(lea.session);
    assertOnly(found, [ann, bob, shared]);
    assertIn(found.qbob, OWN_PLACES);
    assertIn(found.qshared, OWN_PLACES);
    assert.equal(await spent(lea.web), sum([ann, bob, shared]));
    assert.match((await lea.web.send('usage?by=member&format=csv')).text, /qbob@/);
    assert.equal((await lea.web.send('statement')).code, 'FORBIDDEN');
});

test('finance reads statements and CSV, and changes nothing', async () => {
    await see('own');
    assert.equal((await fay.web.ok('statement')).spend_nanos, sum(OWNERS));
    assert.match((await fay.web.send('statement?format=csv')).text, /987\.654321/);
    assert.match((await fay.web.send('usage?by=member&format=csv')).text, /qeve@/);
    assert.equal((await port.query('audit', { cred: fay.session, org })).rows.length, 1, 'only the deposit');
    assert.deepEqual((await fay.web.ok('whoami')).rights, ['identify', 'session', 'read', 'account', 'export', 'books']);
    assert.equal((await fay.web.send('budget/delete', { budget: forEach })).code, 'FORBIDDEN');
    assert.equal((await lea.web.send('member/set', { member: lea.member, finance: true })).code, 'FORBIDDEN');
});

test('a block suspends the flags, and widens nothing', async () => {
    await see('own');
    await set(ann, { finance: true, lead: true });
    assert.equal(await spent(ann.web), sum(OWNERS));
    await set(ann, { blocked: true });
    assertOnly(await sweep(ann.session, [askLedger]), [ann]);
    await set(ann, { blocked: false, finance: false });
    assert.equal((await ann.web.ok('whoami')).sees, 'team');
    await set(ann, { lead: false });
});

test('neither a cursor nor a spelling hint shows what an admin has read', async () => {
    await see('own');
    await port.all(Array.from({ length: 130 }, (_, i) => ['tally', { cred: eve.secret }, { calls: 1, status: 400, agent: `first ${i}` }]));
    await port.all(Array.from({ length: 130 }, (_, i) => ['tally', { cred: eve.secret }, { calls: 1, status: 400, agent: `second ${i}` }]));
    const next = await until('the usage store', async () => (await admin.ok('usage?by=agent')).next);
    for (const cred of [ann.session, lea.session, ann.secret]) {
        assert.equal((await client(cred).send(`usage?by=agent&after=${next}`)).code, 'NOT_FOUND');
    }
    await admin.ok(`usage?by=agent&after=${next}`);
    assert.match((await admin.ok('usage?agent=QEVE')).notice, /qeve/);
    assert.doesNotMatch((await ann.web.send('usage?agent=QEVE')).text, /qeve/);
});

test('a notice does not deny the calls that the reader cannot see', async () => {
    await see('own');
    const { web } = await user('newcomer', 'member', { team: 0 });
    const matched = async (reader) => (await reader.ok('budget/list')).budgets.find(({ scope }) => scope === 'session').matched;
    assert.deepEqual([await matched(ann.web), await matched(web)], [true, null]);
    for (const agent of [eve.name, 'nobody']) {
        assert.match((await web.ok(`usage?agent=${agent}`)).notice, /not found in the calls that you may see/);
    }
});

test('the holds of colleagues do not push a member\'s own out of the list', async () => {
    await see('own');
    const cred = credential('sk');
    const key = await make('key_create', { ...named(cred), member: eve.member });
    await port.all(Array.from({ length: 256 }, () => ['reserve', { cred }, { token: randomBytes(32), ttl_us: 120e6, candidates: [{ amount: 1 }] }]));
    await make('key_revoke', { key });
    const labels = async (web) => (await web.ok('hold/list')).holds.map(({ label }) => label);
    assert.equal((await labels(admin)).includes('qann old'), false);
    assert.deepEqual(await labels(ann.web), ['qann old']);
});

test('after a move, each lead sees the calls that were made in their team', async () => {
    await see('own');
    await set(eve, { lead: true });
    await set(bob, { team: research, move_keys: true });
    await spend(bob.secret, 500);
    await until('the usage store', async () => await spent(bob.web) === bob.cost + 500);
    assert.equal(await spent(lea.web), sum([ann, bob, shared]));
    assert.equal(await spent(eve.web), eve.cost + 500);
    const totals = async (web) => [
        (await web.ok(`member/show?member=${bob.member}`)).spent,
        (await web.ok('key/list')).keys.find(({ key }) => key === bob.key).spent,
    ];
    assert.deepEqual(await totals(eve.web), [null, null]);
    assert.deepEqual(await totals(bob.web), ['2.246814079', '2.246814079']);
});

test('a refusal names the budget of a name, and tells a member none of its amounts', async () => {
    const AMOUNTS = /(\$0\.|nanos":)(7654|4321|3333)|max_tokens of \d/; // the limit, what is spent, what is left, and what that buys
    const refusal = async (cred, path, body, headers) => {
        const answer = await sendRoute(cluster.edgeUrl(1), cred, { method: 'POST', path, body }, headers);
        assert.equal(answer.status, 402, answer.text);
        return JSON.parse(answer.text).error;
    };
    const ask = (cred, max_tokens, scope) => {
        const body = chat('long', { max_tokens, user: scope === 'customer' ? 'hers' : undefined });
        return refusal(cred, '/v1/chat/completions', body, scope && { [`x-holdfast-${scope}`]: 'hers' });
    };
    const child = credential('sk');
    await make('child_create', newChild(child), { cred: ann.secret });
    await see('own');
    for (const scope of ['env', 'agent', 'customer', 'user', 'session']) {
        const number = await budget(scope, { selector: 'hers', limit: 765_400_000 });
        await spend(eve.secret, 432_100_000, { [scope]: 'hers' });
        for (const error of [await ask(ann.secret, 500, scope), await ask(child, 900, scope)]) {
            assert.doesNotMatch(JSON.stringify(error), AMOUNTS);
            assert.match(error.message, /^\w+ 'hers' budget does not cover this call/);
            assert.deepEqual([error.scope, error.budget], [scope, number]);
        }
        assert.equal((await ask(shared.secret, 500, scope)).left, '0.3333');
    }
    const tool = await refusal(ann.secret, '/v1/holds', { tool: 'search', amount: '0.5' }, { 'x-holdfast-session': 'hers' });
    assert.equal(tool.message, "Session 'hers' budget does not cover a hold of $0.50. An administrator can raise it.");
    assert.equal((await ask(child, 1500)).limit_nanos, DOLLAR);
    assert.equal((await refusal(ann.secret, '/v1/holds', { tool: 'search', amount: '7' })).spent_nanos, ann.cost);

    const causes = async (web) => JSON.stringify((await web.ok(`calls?user=hers&key=${ann.key}`)).calls.map((row) => [row.why, row.refusal]));
    await until('the usage store', async () => AMOUNTS.test(await causes(admin)));
    for (const web of [ann.web, lea.web, client(ann.secret)]) {
        assert.doesNotMatch(await causes(web), AMOUNTS);
    }
    await ann.web.ok('key/create', { label: 'any environment', env: 'hers' });
    assert.doesNotMatch((await ann.web.send('budget/list')).text, /hers/);

    await see('all');
    assert.equal((await ask(ann.secret, 500, 'user')).left, '0.3333');
});

test('a lead needs a team, and the flags end with it or with the membership', async () => {
    const flags = async ({ member }) => {
        const { lead, finance } = await admin.ok(`member/show?member=${member}`);
        return { lead, finance };
    };
    assert.match((await admin.send('member/set', { member: fay.member, lead: true })).text, /a lead needs a team/);
    assert.match((await set(fay, { team: payments, lead: true })).notice, /does not act as a lead/);
    assert.match((await port.query('audit', { ...head, of: 1 })).rows[0].after, / lead finance$/);
    await set(fay, { team: payments });
    assert.deepEqual(await flags(fay), { lead: true, finance: true });
    await set(fay, { team: research });
    assert.deepEqual(await flags(fay), { lead: false, finance: true });
    await set(fay, { lead: true });
    await fay.web.ok('account/leave', {});
    await port.join(head, [{ role: 'member', email: fay.email }]);
    assert.deepEqual(await flags(fay), { lead: false, finance: false });

    const service = credential('sv');
    await make('service_make', { name: 'people', rights: 2, secret: sha256(service) }, { cred: head.cred });
    const identity = { ...port.person(), identity: randomBytes(32), role_rules: true, role: ROLE.member, team_rules: true };
    const signIn = (team) => make('sso_use', { ...identity, team, secret: randomBytes(32) }, { cred: service, org });
    const sam = { member: await signIn(payments) };
    await set(sam, { lead: true });
    await signIn(payments);
    assert.equal((await flags(sam)).lead, true);
    await signIn(research);
    assert.equal((await flags(sam)).lead, false);
});
