// SPDX-License-Identifier: Apache-2.0
// F36 to F39, F47: /admin/v1, admin tokens, links and sessions.
// After a change of the table in proto/admin, HOLDFAST_WRITE_DOCS=1 writes docs/admin-openapi.json again.
import assert from 'node:assert/strict';
import { closeSync, globSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { dirname, join } from 'node:path';
import test, { after } from 'node:test';
import * as tls from 'node:tls';
import { Validator } from '@seriousme/openapi-schema-validator';
import { Admin } from './lib/admin.mjs';
import { Cluster } from './lib/cluster.mjs';
import { program, root } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { Tenant, chat, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const cluster = await Cluster.start({ after }, { nodes: 1, edges: 1, initArgs: ['--web-port', '0'] });
await importPrices(cluster, { flat: priced({ input_cost_per_request: '1' }) });
const nobody = new Admin(cluster.made.web);
const operator = await nobody.session((await cluster.ctl('web')).link);
const document = await nobody.ok('openapi.json');

/** A new org with $100, and its admin. */
async function found(name) {
    const { org } = await operator.ok('org/create', { name });
    await operator.ok(`deposit?org=${name}`, { amount: '100' });
    const token = (await operator.ok(`token/create?org=${org}`, { label: 'boss' })).admin_token;
    return { org, token, admin: nobody.bearer(token), tenant: new Tenant(cluster, org) };
}
const call = async (key, user) => (await post(cluster.edgeUrl(1), key.api_key, chat('flat', { user }))).status;

// The fields that each change needs. Who may send it is in rights.test.mjs.
const hold = '01943f2e-8c1a-7b3d-9f00-4d2a6c81e5b7';
const NEEDED = {
    'org/create': { name: 'new' },
    'org/set': { fee_ppm: 0 },
    'org/delete': { confirm: 'not its name' },
    'settings/set': { invite_days: 3 },
    'member/invite': { email: 'ann@example.com' },
    'member/set': { member: 9, role: 'viewer' },
    'member/remove': { member: 9 },
    'member/link': { member: 9 },
    'invite/revoke': { invite: 9 },
    'account/set': { name: 'Ann' },
    'team/create': { name: 't' },
    'team/set': { team: 1, models: ['flat'] },
    'team/delete': { team: 1 },
    'key/set': { key: 1, env: 'dev' },
    'key/rotate': { key: 2, overlap: '1h' },
    'key/revoke': { key: 2 },
    'child/revoke': { child: 1 },
    'customer/block': { name: 'ann' },
    'customer/unblock': { name: 'ann' },
    'deposit': { amount: '1' },
    'grant': { amount: '1' },
    'refund': { amount: '1' },
    'chargeback': { amount: '1' },
    'adjust': { hold, amount: '1' },
    'rebate': { day: '2026-01-01', key: 1, cost: '1' },
    'payment/abandon': { payment: 1 },
    'topup/set': { threshold: '1', amount: '5', cap: '5' },
    'plan/create': { name: 'p', fee_ppm: 0 },
    'plan/retire': { name: 'p' },
    'plan/assign': { name: 'p' },
    'budget/put': { scope: 'org', limit: '50', alert_at: [50] },
    'budget/raise': { budget: 1, by: '1' },
    'budget/delete': { budget: 2 },
    'limit/put': { scope: 'org', rpm: 5 },
    'limit/delete': { scope: 'org' },
    'guardrail/put': { name: 'g', pii: 'flag' },
    'guardrail/bind': { name: 'g', scope: 'org' },
    'guardrail/unbind': { scope: 'org' },
    'guardrail/delete': { name: 'g' },
    'prompt/put': { scope: 'org', text: 'Be brief.' },
    'prompt/delete': { scope: 'org' },
    'hold/end': { hold, charge: '0' },
    'channel/put': { kind: 'webhook', to: 'https://example.com/x' },
    'channel/test': { channel: 1 },
    'channel/confirm': { channel: 99, code: 'x' },
    'channel/delete': { channel: 1 },
    'token/create': { label: 'more' },
    'token/revoke': { token: 3 },
    'service/revoke': { service: 1 },
};
const operations = Object.fromEntries(Object.entries(document.paths)
    .map(([path, { get, post: change }]) => [path.slice('/admin/v1/'.length), get ?? change])
    .filter(([, operation]) => operation['x-roles']));

test('F36_another_org_answers_like_one_that_never_was', async () => {
    const [own, other] = [await found('own'), await found('other')];
    const answers = await Promise.all([other.org, hold, 'other', 'never'].map((org) => own.admin.send(`key/list?org=${org}`)));
    assert.deepEqual([answers[0].code, new Set(answers.map((one) => one.text)).size], ['FORBIDDEN', 1]);
});

test('F36_an_admin_changes_none_of_the_operators_terms', async () => {
    const { admin, token, tenant } = await found('terms');
    const { properties } = operations['org/set'].requestBody.content['application/json'].schema;
    for (const [name, { type }] of Object.entries(properties)) {
        const value = name === 'ceiling' ? 'standard' : { integer: 1, boolean: true, string: '1', array: ['a'] }[type];
        const { status } = await admin.send('org/set', { low_balance: '5', [name]: value });
        assert.equal(status, ['low_balance', 'refusal_mail'].includes(name) ? 200 : 403, name);
    }
    // At the ledger's own port, too; and a captured session of the operator cannot make itself last.
    const file = join(cluster.dir, 'stolen');
    writeFileSync(file, token);
    assert.equal((await tenant.tryCtl('grant', '--amount', '1', '--token-file', file)).json.error.code, 'FORBIDDEN');
    writeFileSync(file, /wb-hf-[^;]+/.exec(operator.headers.cookie)[0]);
    for (const args of [['web'], ['token', 'rotate', '--out', `${file}1`], ['service', 'make', '--name', 'x', '--out', `${file}2`],
        ['outbox', 'resume'], ['price', 'import', join(cluster.dir, 'prices.json')]]) {
        assert.equal((await cluster.tryCtl(...args, '--token-file', file)).json.error?.code, 'FORBIDDEN', args.join(' '));
    }
});

test('F47_links_and_sessions', async () => {
    const { admin, token, tenant } = await found('sessions');
    const { link } = await tenant.ctl('web');
    const asCookie = nobody.with({ cookie: `holdfast=${link.split('/').at(-1)}`, origin: nobody.url });
    assert.equal((await asCookie.send('whoami')).status, 403, 'a link is no session');
    const tries = await Promise.all([1, 2, 3].map(() => nobody.start(link)));
    assert.deepEqual(tries.map((one) => one.status).sort(), [200, 401, 401]);
    assert.match(tries.map((one) => one.headers.get('set-cookie')).join(''), /^holdfast=wb-hf-\S{43}; Path=\/; HttpOnly; SameSite=Strict$/);

    const [first, second] = [await nobody.session(token), await nobody.session(token)];
    const { cookie } = first.headers;
    for (const headers of [{}, { origin: 'https://evil.example' }, { origin: nobody.url, 'sec-fetch-site': 'same-site' }]) {
        assert.equal((await nobody.with({ cookie, ...headers }).send('org/pause', {})).code, 'cross_site');
        assert.equal((await nobody.with(headers).send('session/start', { token })).code, 'cross_site');
    }
    assert.equal((await first.with({ 'content-type': 'text/plain' }).send('org/pause', {})).status, 415);
    assert.equal((await first.send('org/pause')).status, 405);
    assert.equal((await nobody.start(/wb-hf-[^;]+/.exec(cookie)[0])).status, 403, 'a session starts no other');
    assert.equal(await call({ api_key: token }), 401);

    const id = { 'x-holdfast-command-id': (await nobody.ok('uuid')).uuid };
    const make = (who) => who.with(id).send('team/create', { name: 'once' });
    assert.deepEqual([(await make(first)).json.duplicate, (await make(first)).json.duplicate, (await make(second)).code],
        [false, true, 'COMMAND_ID_REUSED']);

    await Promise.all(['key/list', 'team/list'].map((path) => operator.ok(`${path}?org=sessions`)));
    const { audit } = await admin.ok('audit?latest=yes');
    assert.deepEqual(audit.slice(0, 2).map((line) => [line.action, line.role, line.who]),
        [['org_open', 'operator', ''], ['team_create', 'admin', 'boss']]);

    const alive = () => Promise.all([first, second, admin].map(async (who) => (await who.send('whoami')).status));
    await first.ok('session/end', {});
    assert.deepEqual(await alive(), [401, 200, 200]);
    await tenant.ctl('token', 'revoke', '--token', 'boss');
    assert.deepEqual(await alive(), [401, 401, 401]);
});

test('F38_F39_a_key_with_its_budget_rotation_and_blocked_customers', async () => {
    const { admin } = await found('keys');
    await admin.ok('budget/put', { scope: 'org', limit: '50' });
    assert.equal((await admin.send('key/create', { budget: '51' })).code, 'LIMIT_EXCEEDS_PARENT');
    assert.deepEqual((await admin.ok('key/list')).keys, []);
    assert.equal(await call(await admin.ok('key/create', { budget: '0' })), 402);
    const first = await admin.ok('key/create', { label: 'app', budget: '2' });
    const second = await admin.ok('key/rotate', { key: 'app', overlap: '1h' });
    assert.deepEqual([await call(first), await call(second), await call(first)], [200, 200, 402]);

    const itself = nobody.bearer(second.api_key);
    assert.deepEqual((await itself.ok('key/list')).keys.map((key) => [key.label, key.overlap_ends !== null]), [['app', true]]);
    assert.deepEqual((await itself.ok('budget/list')).budgets.map((budget) => budget.limit), ['2.00']);
    assert.equal((await itself.send('budget/show?budget=%231')).status, 404);

    await admin.ok('budget/put', { budget: 'app', limit: '40' });
    await admin.ok('budget/put', { budget: 'app', soft_limit: '50%', subject: 'app' });
    assert.equal((await admin.ok('budget/show?budget=app')).soft_limit, '20.00');
    const third = await admin.ok('key/rotate', { key: 'app' });
    assert.deepEqual([await call(first), await call(second)], [401, 401]);
    const fourth = await admin.ok('key/rotate', { key: 'app', overlap: '1s' });
    await until('the overlap ends', async () => (await nobody.bearer(third.api_key).send('whoami')).status === 401);
    assert.deepEqual([await call(third), await call(fourth)], [401, 200]);

    const key = await admin.ok('key/create', {});
    for (const name of ['ann', 'bob', 'cy']) {
        await admin.ok('customer/block', { name });
    }
    await admin.ok('customer/unblock', { name: 'ann' });
    assert.deepEqual([await call(key, 'ann'), await call(key, 'cy'), await call(key)], [200, 403, 200]);
    assert.deepEqual((await admin.ok('customer/list')).customers.map((one) => one.name), ['cy', 'bob']);
});

test('F47_pages_and_names', async () => {
    const { admin, tenant, token } = await found('pages');
    for (let n = 0; n < 260; n += 20) {
        await Promise.all(Array.from({ length: 20 }, (_, i) => admin.ok('team/create', { name: `é ${(n + i) % 259}` })));
    }
    const page = await admin.ok('team/list');
    const rest = await admin.ok(`team/list?after=${page.next}`);
    assert.deepEqual([page.teams.length, rest.teams.length, rest.next], [256, 4, null]);
    assert.equal((await admin.send('team/list?format=csv')).text.match(/^(team,name|\d+,é \d+),/gm).length, 261);
    const { team, name } = rest.teams.find((one) => one.name !== 'é 0');
    assert.equal((await admin.ok('key/create', { team: name })).team, team);
    assert.equal((await admin.send('key/create', { team: 'é 0' })).code, 'ambiguous');
    assert.equal((await admin.send('key/create', { team: 'nobody' })).code, 'TEAM_UNKNOWN');
    assert.deepEqual((await tenant.ctl('audit', '--latest')).audit.reverse(), (await tenant.ctl('audit')).audit);

    const ctl = (...args) => run(program('holdfastctl'), [...args, '--org', 'pages'], { env: { HOLDFAST_TOKEN: token }, check: false });
    for (const args of [['team', 'list'], ['audit', '--latest', '--csv'], ['org', 'show', '--json']]) {
        const [byEdge, byLedger] = [await ctl(...args, '--url', nobody.url), await ctl(...args, '--config', cluster.dir)];
        assert.deepEqual([byEdge.status, byEdge.stdout], [0, byLedger.stdout]);
    }
    assert.equal((await ctl('grant', '--amount', '1', '--url', nobody.url)).status, 1);
    assert.match((await ctl('audit', '--url', nobody.url, '--token-file', join(cluster.dir, 'operator.token'))).stderr, /needs an admin token/);
});

test('F47_wrong_requests_are_refused_with_a_reason', async () => {
    const { admin } = await found('wrong');
    for (const [path, body, why] of [
        ['key/create', { lable: 'x' }, /^lable: no such field/],
        ['key/create', '{"budget":"1","budget":"9"}', /twice/],
        ['key/create', { budget: 5 }, /^budget: expected dollars/],
        ['key/create?budget=1', {}, /no such parameter/],
        ['key/create', `{"label":${'['.repeat(60_000)}${']'.repeat(60_000)}}`, /JSON object/],
        ['key/list?%ff=1', undefined, /cannot be read/],
        ['key/list?after=-1', undefined, /^after/],
    ]) {
        const { status, json } = await admin.send(path, body);
        assert.equal(status, 400, path);
        assert.match(json.error.message, why);
    }
    for (const [path, { requestBody }] of Object.entries(operations)) {
        for (const name of Object.keys(requestBody?.content['application/json'].schema.properties ?? {})) {
            await Promise.all([null, [0, 'x'], -1.5].map(async (value) => {
                const { json } = await admin.send(path, { ...NEEDED[path], [name]: value });
                assert.equal(json.error?.field, name, `${path} ${name}: ${value}`);
            }));
        }
    }
});

test('F21_F40_the_kill_switch_does_not_wait_for_reports_and_their_number_is_bounded', async (t) => {
    const pipe = join(cluster.dataDir(1), 'usage', '0000000000000000-0000000000000001.facts');
    await run('mkfifo', [pipe]); // the store hangs when it opens this
    const { admin } = await found('hurried');
    const statuses = [];
    const reports = [];
    t.after(() => {
        const end = openSync(pipe, 'r+');
        rmSync(pipe, { force: true });
        closeSync(end);
        return Promise.all(reports);
    });
    for (const [verb, refused] of [['pause', 0], ['resume', 8]]) {
        reports.push(...Array.from({ length: 20 }, () => admin.send('usage').then(({ status }) => statuses.push(status))));
        await until('the refusals', () => statuses.length >= refused);
        await admin.ok(`org/${verb}`, {});
    }
    assert.deepEqual(statuses, Array(8).fill(429)); // one is at the store, and 31 wait at the edge
});

test('F36_one_token_cannot_keep_all_connections', async (t) => {
    const [{ token }, { admin }] = [await found('greedy'), await found('modest')];
    const sockets = [];
    t.after(() => sockets.forEach((socket) => socket.destroy()));
    const ask = (bearer, localAddress) => new Promise((resolve) => {
        const socket = connect({ port: new URL(nobody.url).port, host: '127.0.0.1', localAddress }).on('error', resolve).on('close', resolve);
        socket.on('data', (bytes) => resolve(String(bytes))).write(`GET /admin/v1/whoami HTTP/1.1\r\nhost: a\r\nauthorization: ${bearer}\r\n\r\n`);
        sockets.push(socket);
    });
    while (sockets.length < 260) {
        await Promise.all(Array.from({ length: 20 }, () => ask(`Bearer ${token}`, '127.0.0.2')));
    }
    assert.match(await ask(admin.headers.authorization), /^HTTP\/1.1 200/);

    cluster.nodes.get(1).signal('SIGSTOP'); // made-up tokens wait for the ledger
    const first = await Promise.race(Array.from({ length: 33 }, () => ask('Bearer ad-hf-made-up', '127.0.0.3')));
    cluster.nodes.get(1).signal('SIGCONT');
    assert.match(first, /^HTTP\/1.1 429/);
});

test('F27_both_ports_of_an_edge_answer_few_pipelined_requests', async () => {
    for (const [open, url] of [[connect, nobody.url], [tls.connect, cluster.edgeUrl(1)]]) {
        const socket = open(Number(new URL(url).port), '127.0.0.1');
        const head = 'GET /healthz HTTP/1.1\r\nhost: a\r\n';
        socket.write(`${`${head}\r\n`.repeat(50)}${head}connection: close\r\n\r\n`);
        assert.equal((await socket.toArray()).join('').match(/HTTP\/1.1 /g).length, 9);
    }
});

test('F47_the_docs_are_true', async () => {
    const file = join(root, 'docs/admin-openapi.json');
    if (process.env.HOLDFAST_WRITE_DOCS) { // a line for each path
        writeFileSync(file, `${JSON.stringify(document).replaceAll('"/admin/', '\n"/admin/')}\n`);
    }
    assert.deepEqual(JSON.parse(readFileSync(file, 'utf8')), document);
    assert.deepEqual(await new Validator().validate(structuredClone(document)), { valid: true });

    const { admin } = await found('acme');
    const blocks = [...readFileSync(join(root, 'docs/reference/admin-api.md'), 'utf8').matchAll(/^```sh\n(.*?)^```$/gms)];
    await run('bash', ['-ec', blocks.map((block) => block[1]).join('').replaceAll('http://127.0.0.1:7480', nobody.url)], {
        cwd: cluster.dir,
        env: { PATH: `${dirname(program('holdfastctl'))}:${process.env.PATH}`, HOLDFAST_ORG: '', HOLDFAST_CTL_CONF: '' },
    });
    assert.deepEqual((await admin.ok('key/list')).keys.map((key) => [key.label, key.overlap_ends !== null]), [['reports', true]]);
});

test('F123 the description has unique operation IDs, each error code of the edge, and nothing beside a reference', () => {
    const ids = Object.values(document.paths).map(({ get, post }) => (get ?? post).operationId);
    assert.equal(new Set(ids.filter(Boolean)).size, ids.length);
    JSON.stringify(document, (key, value) => {
        assert.ok(!value?.$ref || Object.keys(value).length === 1, `generators drop the fields of ${key}`);
        return value;
    });
    const sources = globSync(['edge/{admin,billing,people,providers}/**/*.c', 'proto/admin/**/*.c'], { cwd: root });
    const sent = sources.flatMap((file) => [...readFileSync(join(root, file), 'utf8').matchAll(/_fail(?:_as)?\([^,]+,\s+\d{3},\s+"(\w+)"/g)]).map(([, code]) => code);
    assert.ok(sent.includes('outcome_unknown'));
    assert.deepEqual([...new Set(sent).difference(new Set(document.components.schemas.ErrorCode.enum))], [], 'add these to proto/admin/openapi_errors.c');
});

test('F37_F47_tls_and_trusted_proxies', async () => {
    const { admin, token } = await found('proxied');
    const seen = async (who, hops) => {
        await who.with({ 'x-forwarded-for': hops }).ok('org/resume', {});
        return (await who.ok('audit?latest=yes')).audit[0].ip;
    };
    assert.equal(await seen(admin, '192.0.2.1'), '127.0.0.1');

    const file = join(cluster.dir, 'edge-1.conf');
    const plain = readFileSync(file, 'utf8');
    assert.equal((await cluster.endEdge(1)).code, 0);
    writeFileSync(file, plain.replaceAll('listen = 127.0.0.1', 'listen = 0.0.0.0'));
    const check = await run(program('holdfast-edge'), ['--config', file, '--check'], { env: cluster.env, check: false });
    assert.match(check.stderr, /plain HTTP is for loopback only/);
    writeFileSync(file, plain.replace('[web]\nurl = http://127.0.0.1', '[web]\nforwarded = true\nurl = http://llm.example.com'));
    const remote = await run(program('holdfast-edge'), ['--config', file, '--check'], { env: cluster.env, check: false });
    assert.match(remote.stderr, /forwarded.*needs a url on loopback/);
    writeFileSync(file, plain.replace('[edge]', '[edge]\ntrusted_proxies = 127.0.0.1, 10.0.0.0/8')
        .replace('[web]\nurl = http:', '[web]\ncert = certs/edge-1-web.crt\nkey = certs/edge-1-web.key\nurl = https:'));
    await cluster.startEdge(1);
    const secure = new Admin(nobody.url.replace('http:', 'https:'));
    assert.match((await secure.start(token)).headers.get('set-cookie'), /^__Host-holdfast=.*; Secure$/);
    const session = await secure.session(token);
    assert.equal(await seen(session, '6.6.6.6, 192.0.2.1:5000,10.1.1.1'), '192.0.2.1');
    assert.equal(await seen(session, '6.6.6.6, unknown, 10.1.1.1'), '10.1.1.1');
});
