// SPDX-License-Identifier: Apache-2.0
// F87: backups and audits of an installation, through holdfastctl.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { Shim } from '../chaos/lib/shim.mjs';
import { inodeOf, reportOf } from './lib/daily.mjs';
import { temporary } from './lib/place.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY, startMock } from './lib/set-up.mjs';
import { until } from './lib/wait.mjs';

test('F87_backup_and_replay_find_the_installation', async (t) => {
    const m = new Machine(t, await startMock(t));
    await m.setup(...FREE_PORTS);
    const first = await m.ctl('backup');
    assert.equal(dirname(first.directory), m.file('data/backups/node-1'));
    const { digest } = await m.ctl('replay', '--data', first.directory);

    await m.run();
    assert.equal((await m.call()).status, 200);
    const audit = await m.ctl('replay', '--from-backup', first.directory, '--expect-digest', digest);
    assert.deepEqual([audit.result, audit.start.index], ['proven', first.index]);
    const to = join(m.home, 'a new folder/backup');
    assert.ok((await m.ctl('backup', '--to', to)).index > first.index);
    await assert.rejects(m.ctl('backup', '--to', to), /exists: nothing was changed/);
    assert.equal(await m.shell(`holdfastctl replay --dir holdfast --expect-head 1:${'0'.repeat(64)} >&2 || echo $?`), '1\n');
});

test('F87_a_new_installation_runs_the_job_by_itself', async (t) => {
    const shim = new Shim(temporary(t), 'clock');
    const m = new Machine(t, await startMock(t), { OPENAI_API_KEY: PROVIDER_KEY, ...shim.env });
    await m.setup(...FREE_PORTS);
    const keeper = await m.run();
    const { state, due_us: dueUs } = await m.ctl('daily', '--if-due');
    assert.equal(state, 'waiting');
    shim.passed(dueUs / 1000 - Date.now() + 3_601_000);
    keeper.signal('SIGCHLD'); // The keeper's own wait keeps the real time.
    await keeper.waitLine(/^daily backup of node 1: ok$/);

    await until('calls to be served at the new time', async () => (await m.call()).ok);
    let running = true;
    const job = m.ctl('daily').finally(() => { running = false; });
    await Promise.all([job, (async () => {
        while (running) {
            const response = await m.call();
            assert.equal(response.status, 200, await response.text());
        }
    })()]);
});

test('F87_one_command_turns_the_job_on_moves_it_or_turns_it_off', async (t) => {
    const m = new Machine(t, await startMock(t));
    await m.setup(...FREE_PORTS);
    const ofOlderRelease = readFileSync(m.file('node.conf'), 'utf8').replace(/\[backup\][^[]*/, '');
    writeFileSync(m.file('node.conf'), ofOlderRelease);
    assert.equal((await m.ctl('daily')).state, 'off');
    for (const [to, cause] of [['node.conf/x', /Not a directory/], ['data/node/x', /data directory/], ['a ;b', /cannot hold/]]) {
        await assert.rejects(m.ctl('backup', '--daily', 'on', '--to', m.file(to)), cause);
    }
    assert.equal(readFileSync(m.file('node.conf'), 'utf8'), ofOlderRelease);

    assert.equal((await m.ctl('backup', '--daily', 'on')).state, 'waiting');
    const first = await m.ctl('daily');
    assert.equal(dirname(first.backup), m.file('data/backups/node-1'));
    // The sandbox allows all temporary folders, except this one with the installation.
    await m.ctl('backup', '--daily', 'on', '--to', m.file('other disk'));
    const [second, third] = [await m.ctl('daily'), await m.ctl('daily')];
    assert.equal(dirname(third.backup), m.file('other disk/node-1'));
    assert.equal(reportOf(second).start.digest, first.digest);
    assert.equal(inodeOf(third), inodeOf(second));

    await m.ctl('backup', '--daily', 'off');
    assert.equal((await m.ctl('daily')).state, 'off');
    assert.ok([first, second, third].every(({ backup }) => existsSync(backup)));
});

test('F87_root_backs_up_as_the_user_of_the_installation', { skip: process.getuid() !== 0 && 'it needs root' }, async (t) => {
    const m = new Machine(t, await startMock(t));
    await m.setup(...FREE_PORTS);
    await m.shell(`chmod 755 . && mkdir -m 755 bin of-root && ln -s ../of-root holdfast/link && chown -hR 65534 holdfast
        install $(type -p holdfastctl holdfast-ledger holdfast-replay) bin`);
    const ctl = (words) => m.shell(`bin/holdfastctl ${words} --dir holdfast`);
    for (const words of ['backup --to holdfast/link/a/b', 'backup --daily on --to holdfast/link']) {
        await assert.rejects(ctl(words), /Permission denied/);
    }
    assert.equal(await m.shell('ls -A of-root'), '');
    for (const words of ['backup --to of-root/new/one', 'backup --daily on --to of-root', 'daily', 'replay']) {
        await ctl(words);
    }
    assert.equal(await m.shell('find holdfast of-root ! -uid 65534'), 'of-root\n');
});
