// SPDX-License-Identifier: Apache-2.0
// F87: backups and audits of an installation, through holdfastctl.
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';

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
