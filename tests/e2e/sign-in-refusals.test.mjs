// SPDX-License-Identifier: Apache-2.0
// The line that each refused sign-in leaves in the edge's log (docs/guides/sign-in.md).
// The test is a trusted proxy, so each browser has an IP address of its own.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import test, { after } from 'node:test';
import { join, secretOf, startWithPeople, stranger } from './lib/people.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { Tenant } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const PASSWORD = 'correct horse battery';
const { cluster, url } = await startWithPeople({ after }, {
    people: 'sign_up = example.com\n[sso down]\nissuer = http://127.0.0.1:9\nclient_id = x\nclient_secret_file = people.token\norg = acme\ndomains = example.com',
    edit: (text) => text.replace('[edge]', '[edge]\ntrusted_proxies = 127.0.0.1\nmetrics = 127.0.0.1:0'),
});
const acme = await Tenant.create(cluster, 'acme');
const from = (ip) => stranger(url).with({ 'x-forwarded-for': ip });
const log = () => readFileSync(`${cluster.dir}/edge-1.log`, 'utf8');
const events = (name) => log().split('\n').slice(0, -1).filter((line) => line.includes(`"event":"${name}"`)).map((line) => JSON.parse(line));
const linesOf = (ip, count = 1) => until(`${count} lines of ${ip}`, () => {
    const lines = events('sign_in_refused').filter((line) => line.ip === ip);
    return lines.length >= count && lines;
});
const idOf = async (email) => (await acme.ctl('member', 'list')).members.find((member) => member.email === email).log_id;

async function counted(way, cause) {
    const [, port] = await cluster.edges.get(1).waitLine(/"event":"metrics_listening".*"port":(\d+)/);
    const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    return Number(text.match(new RegExp(`^holdfast_edge_sign_in_refused_total\\{way="${way}",cause="${cause}"\\} (\\d+)`, 'm'))[1]);
}

test('wrong passwords, the block and the throttle name the account and the IP address', async () => {
    await (await join(cluster, 'acme', 'ann@example.com')).ok('account/password', { password: PASSWORD });
    const send = (ip, email) => from(ip).send('sign-in/password', { email, password: 'wrong, and a secret' });
    const [known, unknown] = [await send('192.0.2.1', 'Ann@example.com'), await send('192.0.2.2', 'P@ssw0rd-in-the-wrong-field')];
    assert.deepEqual([known.status, known.text], [unknown.status, unknown.text]);
    await Promise.all(Array.from({ length: 10 }, () => send('192.0.2.1', 'ann@example.com')));
    const lines = await linesOf('192.0.2.1', 11);
    const account = await idOf('ann@example.com');
    assert.match(account, /^[0-9a-f]{16}$/);
    assert.ok(lines.every((line) => line.way === 'password' && line.account === account));
    assert.deepEqual([...new Set(lines.map((line) => line.cause))].sort(), ['SIGN_IN_BLOCKED', 'SIGN_IN_FAILED', 'too_many_tries']);
    assert.equal(await counted('password', 'too_many_tries'), 1);

    writeFileSync(`${cluster.dir}/password`, 'wrong, and a secret');
    await run(program('holdfastctl'), ['login', '--url', url, '--email', 'ann@example.com', '--password-file', `${cluster.dir}/password`],
        { env: { ...cluster.env, HOLDFAST_SESSION_FILE: `${cluster.dir}/session` }, check: false });
    assert.equal((await linesOf('127.0.0.1'))[0].account, account);
    assert.doesNotMatch(log(), /ssw0rd|a secret|@example/i);
});

test('every other way to be refused leaves its cause', async () => {
    const made = (prefix) => `${prefix}-hf-${'S3cret'.repeat(7)}x`;
    const invitation = secretOf((await acme.ctl('member', 'invite', '--email', 'bob@example.com', '--role', 'member', '--mail', 'no')).link);
    const [{ log_id: bob }] = (await acme.ctl('invite', 'list')).invites;
    const { admin_token: revoked, token } = await acme.ctl('token', 'create', '--label', 'old');
    const gone = await join(cluster, 'acme', 'gone@example.com', 'admin');
    await gone.ok('team/create', { name: 'research' });
    const { actor } = (await acme.ctl('audit')).audit.find((entry) => entry.after.includes('research'));
    await gone.ok('session/end', {});
    await acme.ctl('token', 'revoke', '--token', String(token));
    await acme.ctl('invite', 'revoke', '--invite', 'bob@example.com');
    await join(cluster, 'acme', 'cat@example.com');
    await from('192.0.2.3').ok('sign-in/link', { email: 'cat@example.com' });
    assert.equal((await from('192.0.2.3').send('whoami')).status, 401);
    const cases = [
        ['password', 'invalid', 'sign-in/password', { email: 'S3cret without an at sign', password: 'x' }],
        ['password', 'cross_site', 'sign-in/password', {}, { origin: 'https://example.com' }],
        ['link', 'NOT_FOUND', 'sign-in/link', { email: 'bob@example.com' }, {}, bob],
        ['link', 'LIMIT_REQUESTS', 'sign-in/link', { email: 'cat@example.com' }, {}, await idOf('cat@example.com')],
        ['link', 'UNAUTHENTICATED', 'session/start', { token: made('wb') }],
        ['token', 'UNAUTHENTICATED', 'session/start', { token: made('ad') }],
        ['token', 'UNAUTHENTICATED', 'whoami', undefined, { authorization: `Bearer ${revoked}` }],
        ['token', 'UNAUTHENTICATED', 'key/create', {}, { authorization: `Bearer ${made('op')}` }],
        ['session', 'UNAUTHENTICATED', 'whoami', undefined, gone.headers],
        ['invitation', 'UNAUTHENTICATED', 'invite/show', { token: made('wb') }],
        ['invitation', 'INVITE_ENDED', 'invite/show', { token: invitation }],
        ['invitation', 'INVITE_ENDED', 'invite/accept', { token: invitation }],
        ['sign_up', 'sign_up_closed', 'sign-up/ask', { email: 'eve@example.org' }],
        ['sign_up', 'UNAUTHENTICATED', 'sign-up/finish', { token: 'S3cret', title: 'x' }],
        ['sso', 'sso_unknown', 'sso/start', { name: 'S3cret' }],
        ['sso', 'sso_provider', 'sso/start', { name: 'down' }],
        ['sso', 'sso_state', 'sso/finish', { state: 'S3cret', code: 'S3cret' }],
    ];
    for (const [i, [way, cause, path, body, headers = {}, account]] of cases.entries()) {
        await from(`198.51.100.${i}`).with(headers).send(path, body);
        const lines = await linesOf(`198.51.100.${i}`);
        assert.deepEqual(lines.map((line) => [line.way, line.cause]), [[way, cause]], path);
        assert.equal(lines[0].account, account ?? lines[0].account);
    }
    const credentials = events('sign_in_refused').map((line) => line.credential);
    assert.ok(credentials.includes(actor), 'the audit trail names the same session');
    assert.ok(credentials.includes((await acme.ctl('token', 'list')).tokens[0].public));
    assert.ok(!log().includes('"192.0.2.3"'), 'a mailed link and a request without a credential are no refused sign-ins');
    assert.ok(!/s3cret|@example/i.test(log()) && !log().includes(invitation) && !log().includes(revoked));
});

test('a flood is bounded and counted, and hides neither other senders nor other causes', async () => {
    const wrong = (ip, n) => from(ip).bearer(`ad-hf-${n}`).send('whoami');
    const written = () => events('sign_in_refused').filter((line) => line.way === 'token').length;
    for (let i = 0; i < 100; i++) {
        await wrong('203.0.113.1', 0);
    }
    await wrong('203.0.113.1', 1);
    await until('the line of another credential', async () => new Set((await linesOf('203.0.113.1')).map((line) => line.credential)).size === 2);
    for (let i = 0; i < 100; i++) {
        await wrong('203.0.113.1', i);
    }
    await wrong('203.0.113.2', 0);
    await linesOf('203.0.113.2');
    assert.ok((await linesOf('203.0.113.1')).length <= 2 * 30, 'a new minute may have begun');
    for (let i = 0; i < 500; i++) {
        await wrong(`2001:db8:${i}::1`, i);
    }
    await from('203.0.113.3').send('sign-in/password', { email: 'dan@example.com', password: 'wrong' });
    await linesOf('203.0.113.3');
    assert.ok(written() <= 2 * 200);
    const all = await counted('token', 'UNAUTHENTICATED');
    await until('each refusal to be written or counted', () => written() + events('sign_in_refusals_left_out').reduce((sum, line) => sum + line.count, 0) === all);
});
