// SPDX-License-Identifier: Apache-2.0
// F123: an admin request with an Idempotency-Key can be repeated at any edge, also after it was cut off.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { resolve } from 'node:path';
import test, { after } from 'node:test';
import { Admin } from './lib/admin.mjs';
import { Cluster } from './lib/cluster.mjs';
import { join } from './lib/people.mjs';
import { freePorts } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { Clock, lastReleasePrograms, valuesOf } from './lib/released.mjs';
import { Tenant, chat, edgesReady, importPrices, post, priced, readLog } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const HOUR_MS = 3_600_000;
const MEMBER_CHANGES = 100; // A member may make this many in an hour.
const CUT_OFF_MS = 3000; // After this time without a step, a repeat takes over.

const cluster = Cluster.make({ after }, { nodes: 1, edges: 2, initArgs: ['--web-port', '0'], edgeSettings: 'litellm_routes = true' });
const clock = new Clock(cluster);
await cluster.init();
const file = (name) => `${cluster.dir}/${name}`;
const edit = (name, from, to) => writeFileSync(file(name), readFileSync(file(name), 'utf8').replace(from, to));

/** Edge 2 reaches the node through this relay. While `cutsIf` is set and holds, the edge gets no reply. */
const relay = { cutsIf: null, onCut: null };
const server = createServer((edge) => {
    const node = connect(Number(cluster.made.ledger[0].split(':')[1]), '127.0.0.1');
    edge.on('error', () => {}).on('close', () => node.destroy()).pipe(node);
    node.on('error', () => {}).on('close', () => edge.destroy());
    node.on('data', async (bytes) => {
        node.pause();
        if (await relay.cutsIf?.()) {
            relay.onCut();
        } else {
            edge.write(bytes);
            node.resume();
        }
    });
});
await once(server.listen(0, '127.0.0.1'), 'listening');
after(() => server.close());
writeFileSync(file('relayed.conf'), readFileSync(file('cluster.conf'), 'utf8').replace(cluster.made.ledger[0], `127.0.0.1:${server.address().port}`));
edit('edge-2.conf', 'cluster = cluster.conf', 'cluster = relayed.conf');
const [stateDir] = valuesOf(file('edge-2.conf'), 'state_dir');
const second = `127.0.0.1:${await freePorts(1)}`;
appendFileSync(file('edge-2.conf'), `\n[web]\nlisten = ${second}\nurl = ${cluster.made.web}\nvault = vault.key\n`);
edit('edge-2.conf', '[edge]\n', '[edge]\ntrusted_proxies = 127.0.0.1\n');

const noon = new Date();
noon.setUTCMonth(noon.getUTCMonth() + 1, 10);
noon.setUTCHours(12, 0);
clock.set(noon.getTime());
await cluster.startNode(1);
await cluster.leader();
await cluster.ctl('service', 'make', '--name', 'people', '--rights', 'people', '--out', file('people.token'));
appendFileSync(file('edge-1.conf'), '\n[people]\ntoken_file = people.token\nshow_links = true\n');
await Promise.all([1, 2].map((edge) => cluster.startEdge(edge)));
await importPrices(cluster, { flat: priced({ input_cost_per_request: '1' }) });
await edgesReady(cluster);

const org = await Tenant.create(cluster, 'shop', { deposit: '1000' });
const newToken = async (label) => (await org.ctl('token', 'create', '--label', label)).admin_token;
const token = await newToken('backend');
const api = new Admin(cluster.made.web).bearer(token);
/** The other edge sees another address, too. */
const other = new Admin(`http://${second}`, { 'x-forwarded-for': '127.0.0.9' }).bearer(token);
const keyed = (client, key) => client.with({ 'idempotency-key': key });

const keysCalled = async (label) => (await api.ok('key/list')).keys.filter((key) => key.label === label);
const budgetCalled = async (label) => (await api.ok('budget/list')).budgets.find((budget) => budget.label === label);
const audited = async () => (await api.ok('audit?latest=yes')).audit[0].number;
const call = async (key) => (await post(cluster.edgeUrl(1), key, chat('flat'))).status;
const kinds = ({ notices = [] }) => notices.map(({ kind }) => kind);
const remote = async ({ env }, url, HOLDFAST_TOKEN, ...args) =>
    (await run(cluster.program('holdfastctl'), [...args, '--url', url, '--json'], { env: { ...env, HOLDFAST_TOKEN } })).json;
const shown = []; // No file of the ledger may have these secrets.

/** Sends the request to both edges, checks that the second gives the first answer, and returns that. */
async function twice(key, path, body, [first, again] = [api, other]) {
    const answer = await keyed(first, key).ok(path, body);
    const entries = await audited();
    const repeat = await keyed(again, key).send(path, Object.fromEntries(Object.entries(body).reverse()));
    assert.deepEqual(repeat.json, { ...answer, duplicate: true });
    assert.equal(repeat.headers.get('idempotent-replayed'), 'true');
    assert.equal(await audited(), entries);
    return answer;
}

/** Kills edge 2 once the ledger has done something of its request, and before the edge learns of that. */
async function cutOff(key, path, body, isDone) {
    const cut = Promise.withResolvers();
    Object.assign(relay, { cutsIf: isDone, onCut: cut.resolve });
    const lost = assert.rejects(keyed(other, key).send(path, body));
    await cut.promise;
    await cluster.killEdge(2);
    relay.cutsIf = null;
    await lost;
    rmSync(resolve(cluster.dir, stateDir, 'roster'), { force: true }); // It has the node's own address, which avoids the relay.
    await cluster.startEdge(2);
    clock.set(clock.now() + CUT_OFF_MS);
}

test('F123 20 parallel sign-ups with one Idempotency-Key make one key at two edges', async () => {
    const before = await audited();
    const body = { label: 'ann', budget: '5', expires: '30d' };
    const answers = await Promise.all(Array.from({ length: 20 }, (_, i) => keyed(i % 2 ? api : other, 'signup-42').ok('key/create', body)));
    const [first, ...more] = answers.filter(({ duplicate }) => !duplicate);
    assert.deepEqual(more, []);
    for (const answer of answers) {
        assert.deepEqual({ ...answer, duplicate: false }, first);
    }
    assert.deepEqual([(await keysCalled('ann')).length, await audited(), await call(first.api_key)], [1, before + 1, 200]);
    shown.push(first.api_key);
});

test('F123 a repeat gets the first answer although its name now means another record', async () => {
    await api.ok('key/create', { label: 'bob' });
    const revoked = await twice('leave-bob', 'key/revoke', { key: 'bob' });
    const { api_key: next } = await api.ok('key/create', { label: 'bob' });
    assert.equal((await keyed(other, 'leave-bob').ok('key/revoke', { key: 'bob' })).key, revoked.key);
    assert.equal(await call(next), 200);
});

test('F123 a late repeat does not undo a later change, even if the first request changed nothing', async () => {
    const body = { label: 'cy', budget: '1', update: true };
    const made = await twice('cy-1', 'key/create', body);
    assert.equal((await twice('cy-2', 'key/create', body)).index, 0);
    await twice('cy-upgrade', 'key/create', { ...body, budget: '50' });
    assert.equal((await keyed(api, 'cy-1').ok('key/create', body)).api_key, made.api_key);
    await keyed(api, 'cy-2').ok('key/create', body);
    assert.equal((await budgetCalled('cy')).limit, '50.00');
});

test('F123 each kind of secret is repeated until it is rotated or revoked', async () => {
    const { link } = await org.ctl('web');
    const session = await new Admin(cluster.made.web).session(link);
    const sameSession = new Admin(other.url, session.headers);
    const cases = [
        ['api_key', 'key/create', { label: 'dee' }, 'key/rotate', { key: 'dee', overlap: '24h' }],
        ['api_key', 'key/rotate', { key: 'dee' }, 'key/revoke', { key: 'dee' }],
        ['admin_token', 'token/create', { label: 'job' }, 'token/revoke', { token: 'job' }],
        ['secret', 'channel/put', { kind: 'webhook', label: 'hook', to: 'https://127.0.0.1:9/' }, 'channel/delete', { channel: 'hook' }],
        ['link', 'member/invite', { email: 'eve@shop.example', mail: false }, 'invite/revoke', { invite: 'eve@shop.example' }],
    ];
    for (const [field, path, body, endPath, endBody] of cases) {
        const first = await twice(path, path, body, [session, sameSession]);
        assert.match(first[field], /[\w+/-]{43}/, path);
        shown.push(first[field]);
        await api.ok(endPath, endBody);
        const late = await keyed(session, path).send(path, body);
        assert.deepEqual([late.status, late.text.includes(first[field]), kinds(late.json).at(-1)], [200, false, 'secret_withheld'], path);
    }
});

test('F123 an Idempotency-Key belongs to one request of one credential', async () => {
    const first = await keyed(api, 'mine').ok('key/create', { label: 'fay' });
    for (const [path, body] of [['key/create', { label: 'gus' }], ['team/create', { name: 'fay' }], ['key/create?org=shop', { label: 'fay' }]]) {
        const { status, code } = await keyed(other, 'mine').send(path, body);
        assert.deepEqual([status, code], [409, 'idempotency_key_reused'], path);
    }
    const colleague = keyed(api.bearer(await newToken('colleague')), 'mine');
    const own = await colleague.ok('key/create', { label: 'fay' });
    assert.deepEqual([own.duplicate, own.api_key === first.api_key], [false, false]);
    await org.ctl('token', 'revoke', '--token', 'colleague');
    assert.equal((await colleague.send('key/create', { label: 'fay' })).status, 401);
});

test('F123 a preview or a refused request leaves its Idempotency-Key free', async () => {
    const client = keyed(api, 'free');
    assert.equal((await client.ok('key/create', { label: 'hal', dry_run: true })).dry_run, true);
    assert.equal((await client.send('key/create', { label: 'hal', budget: 'much' })).status, 400);
    assert.equal((await client.send('key/create', { label: 'hal', team: 99 })).code, 'TEAM_UNKNOWN');
    assert.equal((await client.ok('key/create', { label: 'hal' })).duplicate, false);
});

test('F123 an Idempotency-Key that cannot be honoured is refused', async () => {
    assert.equal((await keyed(api, 'k'.repeat(255)).send('team/create', { name: 'long' })).status, 200);
    const { json } = await keyed(api, 'k'.repeat(256)).send('team/create', { name: 'longer' });
    assert.deepEqual([json.error.code, json.error.field], ['invalid', 'Idempotency-Key']);
    assert.equal((await keyed(api, 'in').start(token)).code, 'idempotency_key_unsupported');
});

test('F123 a repeat of a very long answer says that fields are missing', async () => {
    const body = { name: 'words', words: 'block', word_list: Array.from({ length: 900 }, (_, i) => `word${i}`).join('\n') };
    const first = await keyed(api, 'words').ok('guardrail/put', body);
    const repeat = await keyed(other, 'words').ok('guardrail/put', body);
    assert.deepEqual([repeat.index, repeat.name, kinds(repeat).at(-1)], [first.index, 'words', 'answer_shortened']);
});

test('F123 LiteLLM\'s routes and holdfastctl --url repeat a new key', async () => {
    const generate = async (edge) => {
        const headers = { 'idempotency-key': 'generate' };
        const { body } = await post(cluster.edgeUrl(edge), token, { key_alias: 'ida', max_budget: 2.5, rpm_limit: 9 }, { path: '/key/generate', headers });
        return JSON.parse(body);
    };
    const first = await generate(1);
    assert.deepEqual([await generate(2), await call(first.key)], [first, 200]);

    const { uuid } = await api.ok('uuid');
    const create = (url) => remote(cluster, url, token, 'key', 'create', '--label', 'jo', '--expires', '30d', '--id', uuid);
    const made = await create(api.url);
    assert.deepEqual(await create(other.url), { ...made, duplicate: true });
    shown.push(first.key, made.api_key);
});

test('F123 a sign-up whose edge died is repeated with its secret, and leaves an upgrade alone', async () => {
    const body = { label: 'kim', budget: '1', update: true };
    await cutOff('kim', 'key/create', body, async () => (await keysCalled('kim')).length > 0);
    await api.ok('key/create', { ...body, budget: '50' });
    const answer = await keyed(api, 'kim').ok('key/create', body);
    assert.deepEqual([answer.duplicate, answer.existed, answer.key], [true, false, (await keysCalled('kim'))[0].key]);
    assert.deepEqual([await call(answer.api_key), (await budgetCalled('kim')).limit], [200, '50.00']);
    assert.deepEqual(await keyed(other, 'kim').ok('key/create', body), answer);
});

test('F123 the repeat of a new budget counts the spending that the first attempt did not reach', async () => {
    await org.quiet();
    const body = { scope: 'org', limit: '500', label: 'all' };
    await cutOff('all', 'budget/put', body, () => budgetCalled('all'));
    assert.equal((await budgetCalled('all')).spent, '0.00');
    await api.ok('key/create', { label: 'unrelated', budget: '1' });
    const answer = await keyed(api, 'all').ok('budget/put', body);
    const { budget, spent } = await budgetCalled('all');
    assert.deepEqual([answer.budget, answer.counted, spent], [budget, true, (await org.show()).usage]);
});

test('F123 the repeat of a new budget does not undo a later start from zero', async () => {
    const { api_key: secret, key } = await api.ok('key/create', { label: 'pat' });
    assert.equal(await call(secret), 200);
    await org.quiet();
    const body = { scope: 'key', subject: key, limit: '1', label: 'fresh' };
    await cutOff('fresh', 'budget/put', body, () => budgetCalled('fresh'));
    await api.ok('budget/put', { ...body, from_zero: true });
    const answer = await keyed(api, 'fresh').ok('budget/put', body);
    assert.deepEqual([(await budgetCalled('fresh')).spent, answer.counted, await call(secret)], ['0.00', false, 200]);
    assert.match(answer.notices.find(({ kind }) => kind === 'not_counted').text, /edited after the first request/);
    assert.deepEqual(await keyed(other, 'fresh').ok('budget/put', body), answer);
});

test('F123 an update of a key and its budget that was cut off goes on, and keeps what was changed since', async () => {
    const body = { label: 'lea', budget: '2', env: 'prod', customer: 'lea', children: 5, update: true };
    const state = async () => {
        const [{ env, customer, children }] = await keysCalled('lea');
        return [(await budgetCalled('lea')).limit, env, customer, children];
    };
    const { key } = await api.ok('key/create', { label: 'lea', budget: '1', children: 1 });
    await cutOff('lea', 'key/create', body, async () => (await budgetCalled('lea')).limit === '2.00');
    assert.deepEqual(await state(), ['2.00', '', '', 1]);
    await api.ok('key/create', { label: 'lea', budget: '50', children: 9, update: true });
    const answer = await keyed(api, 'lea').ok('key/create', body);
    assert.deepEqual([answer.key, answer.existed, answer.budget, answer.env, answer.children], [key, true, '2.00', 'prod', 9]);
    assert.deepEqual(await state(), ['50.00', 'prod', 'lea', 9]);
    assert.deepEqual(await keyed(other, 'lea').ok('key/create', body), answer);
});

test('F123 an import that was cut off goes on, unless others have made changes', async () => {
    const invited = async (name) => (await api.ok('invite/list')).invites.filter(({ email }) => email.startsWith(name)).length;
    const people = (name) => ({ csv: `email\n${name}1@shop.example\n${name}2@shop.example\n`, send: true });
    await cutOff('max', 'member/import', people('max'), () => invited('max'));
    await keyed(api, 'max').ok('member/import', people('max'));
    assert.equal(await invited('max'), 2);

    await cutOff('mia', 'member/import', people('mia'), () => invited('mia'));
    await api.ok('invite/revoke', { invite: 'mia1@shop.example' });
    for (const client of [api, other]) {
        assert.equal((await keyed(client, 'mia').send('member/import', people('mia'))).code, 'request_incomplete');
    }
});

test('F123 a retried edit with a command id does not undo a start from zero', async () => {
    assert.equal(await call((await api.ok('key/create', { label: 'early' })).api_key), 200);
    await org.quiet();
    const { budget } = await api.ok('budget/put', { scope: 'org', window: 'weekly', limit: '400', label: 'zero', from_zero: true });
    const sameId = api.with({ 'x-holdfast-command-id': (await api.ok('uuid')).uuid });
    const body = { budget, window: 'weekly', limit: '300' };
    await sameId.ok('budget/put', body);
    assert.equal((await sameId.ok('budget/put', body)).duplicate, true);
    assert.equal((await budgetCalled('zero')).spent, '0.00');
});

test('F123 each stored answer costs a change, also that of a command which the ledger has seen before', async () => {
    const member = await join(cluster, 'shop', 'oz@shop.example');
    const { key } = await member.ok('key/create', { label: 'own' });
    const sameId = member.with({ 'x-holdfast-command-id': (await api.ok('uuid')).uuid });
    const codes = [];
    for (let i = 0; i < MEMBER_CHANGES; i++) {
        codes.push((await keyed(sameId, `again-${i}`).send('key/revoke', { key })).code);
    }
    assert.deepEqual([codes[1], codes.at(-1)], [undefined, 'LIMIT_REQUESTS']);
    assert.equal((await keyed(sameId, 'again-1').ok('key/revoke', { key })).duplicate, true);
});

test('F123 an answer outlives a restart, and after a day its Idempotency-Key makes a new secret', async () => {
    const signUp = () => until('the ledger', async () => (await keyed(api, 'day').send('key/create', { label: 'ned' })).json.api_key);
    const first = await signUp();
    await cluster.killNode(1);
    clock.set(clock.now() + 23 * HOUR_MS);
    await cluster.startNode(1);
    assert.equal(await signUp(), first);
    await api.ok('key/revoke', { key: 'ned' });
    clock.set(clock.now() + 2 * HOUR_MS);
    const next = await signUp();
    assert.deepEqual([await call(first), await call(next)], [401, 200]);
});

test('F123 the log replays, and has no secret of a repeated answer', async () => {
    await cluster.endNode(1);
    const { status, commands } = await readLog(cluster, 1);
    const log = JSON.stringify(commands);
    const secrets = shown.map((secret) => secret.slice(-43));
    assert.deepEqual([status, commands.some(({ command }) => command.command === 'repeat_end'), secrets.length > 0], [0, true, true]);
    assert.deepEqual(secrets.filter((secret) => log.includes(secret) || log.includes(Buffer.from(secret).toString('hex'))), []);
});

test('F123 before the cluster is upgraded, an Idempotency-Key is refused, and holdfastctl --url works', async (t) => {
    const old = await Cluster.start(t, { nodes: 1, edges: 1, initArgs: ['--web-port', '0'], bin: lastReleasePrograms() });
    const tenant = await Tenant.create(old, 'old');
    const { admin_token: oldToken } = await tenant.ctl('token', 'create', '--label', 'backend');
    await old.endEdge(1);
    await old.endNode(1);
    old.bin = undefined;
    await old.startAll();
    const client = keyed(new Admin(old.made.web).bearer(oldToken), 'early');
    assert.equal((await client.send('key/create', { label: 'a' })).code, 'LEVEL_TOO_LOW');
    await remote(old, old.made.web, oldToken, 'team', 'create', '--name', 'b');
    await old.ctl('cluster', 'upgrade');
    assert.deepEqual((await client.ok('key/list')).keys, []);
    assert.equal((await client.ok('key/create', { label: 'a' })).api_key, (await client.ok('key/create', { label: 'a' })).api_key);
});
