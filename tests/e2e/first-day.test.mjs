// SPDX-License-Identifier: Apache-2.0
// What people do in their first day with one machine, and what they are told when it is wrong.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { appendFileSync, chmodSync, chownSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { makeAuthority } from './lib/authority.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';

const attempt = (m, name, ...args) => run(program(name), args, { cwd: m.home, env: m.env, check: false });
const notRoot = (process.getuid() !== 0 || spawnSync('unshare', ['--user', 'true']).status !== 0) && 'it needs root and namespaces';

test('F67_a_local_server_with_a_private_authority_is_listed_and_called', async (t) => {
    const authority = await makeAuthority(t), other = await makeAuthority(t);
    const mock = await startMock(t, '--tls-cert', authority.cert, '--tls-key', authority.key);
    const m = new Machine(t, mock, { SSL_CERT_FILE: authority.ca }), args = [...FREE_PORTS, '--local-url', `${mock}/v1`];
    const refusals = await Promise.all(['', other.ca].map((file) => m.trySetup(args, { SSL_CERT_FILE: file })));
    assert.equal((await m.setup(...args)).model, 'mock-small');
    for (const { stderr } of refusals) {
        assert.match(stderr, /certificate is not trusted.*\$SSL_CERT_FILE/);
    }
    rmSync(authority.ca);
    await m.run();
    assert.equal((await m.call()).status, 200);
});

test('F67_common_mistakes_are_told_the_next_step', async (t) => {
    const m = new Machine(t, await startMock(t));
    await m.setup(...FREE_PORTS);
    const ctl = (...args) => attempt(m, 'holdfastctl', ...args).then(({ stdout, stderr }) => stdout + stderr);
    for (const [words, advice] of [['reload', /systemctl reload holdfast-edge/], ['restore', /holdfastctl setup --restore DIR/],
        ['provider add', /NAME is missing/], ['status --dir x', /--config/], ['spend', /'usage' adds up/],
        ['invite bob@example.com', /member invite ADDRESS/], ['invite lst', /holdfastctl invite list/],
        ['budgets', /holdfastctl budget list\n/], ['keys --all', /holdfastctl key list --all\n/], ['reconcile', /--connect openai[^]*--fetch/]]) {
        assert.match(await ctl(...words.split(' ')), advice);
    }
    for (const said of await Promise.all([['status'], ['key', 'list']].map((words) => ctl(...words, '--config', m.dir, '--timeout', '1')))) {
        assert.match(said, /connection refused.*holdfastctl run/);
    }
    assert.match((await attempt(m, 'holdfast-ledger', 'backup', '--config', m.file('node.conf'), '--to', 'no/such')).stderr,
        /parent directory must exist/);

    await m.run();
    assert.match(await (await m.call('openai/gpt-4o')).text(), /knows it as 'gpt-4o'/);
    assert.match(await (await fetch(`${m.stands.url}/ui`)).text(), /readyz.*holdfastctl web/);
    const again = await m.setup('--openai-url', 'http://127.0.0.1:9/v1', '--port', '1');
    assert.deepEqual(again.not_applied.map((row) => row.how.match(/Then (\w+)/)[1]), ['reload', 'reload']);

    appendFileSync(m.file('edge.conf'), '[provider second]\nbase_url = http://127.0.0.1:9/v1\napi_key = sk-pasted\n');
    const { stderr } = await attempt(m, 'holdfast-edge', '--config', m.file('edge.conf'), '--check');
    assert.match(stderr, /\[provider second\] api_key: .*api_key_file/);
    assert.doesNotMatch(stderr, /sk-pasted/);
});

test('F67_data_that_the_node_may_not_read_are_not_called_diverged', { skip: notRoot }, async (t) => {
    const m = new Machine(t, await startMock(t));
    await m.setup(...FREE_PORTS);
    const conf = ['--config', m.file('node.conf')], backup = join(m.home, 'backup');
    const restore = ['restore', ...conf, '--from', backup];
    // In a user namespace root has no more rights than a file's owner.
    const limited = (...args) => run('unshare', ['--user', program('holdfast-ledger'), ...args], { check: false });
    assert.equal((await attempt(m, 'holdfast-ledger', 'backup', ...conf, '--to', backup)).stderr, '');

    chmodSync(m.file('data/node'), 0);
    const start = await limited(...conf);
    assert.equal(start.status, 3, start.stderr);
    assert.match(start.stderr, /Permission denied.*chown -R/);

    renameSync(m.file('data/node'), join(m.home, 'old'));
    const uuid = (await attempt(m, 'holdfastctl', 'uuid')).stdout.trim();
    writeFileSync(m.file('cluster.conf'), readFileSync(m.file('cluster.conf'), 'utf8').replace(/^uuid = .*/m, `uuid = ${uuid}`));
    chmodSync(backup, 0);
    assert.match((await limited(...restore)).stderr, /Permission denied: this user may not read the backup/);
    chownSync(m.file('data'), 4001, 4001);
    const restored = await attempt(m, 'holdfast-ledger', ...restore);
    assert.equal(restored.status, 0, restored.stderr);
    assert.ok(restored.stderr.includes(`chown -R 4001:4001 ${m.file('data/node')}`), restored.stderr);
});
