// SPDX-License-Identifier: Apache-2.0
// A gap in the log of a single machine does not stop its daily backups.
import assert from 'node:assert/strict';
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { FIRST_FILE, reportOf } from './lib/daily.mjs';
import { run } from './lib/process.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';
import { editStoreFile, replaceInState } from './lib/state-file.mjs';
import { until } from './lib/wait.mjs';

test('F124 daily backups go on while the log has a gap', async (t) => {
    const machine = new Machine(t, await startMock(t));
    await machine.setup(...FREE_PORTS);
    await machine.run();
    const data = machine.file('data/node'), log = join(data, 'log');

    async function daily() {
        const { status, json } = await run(machine.holdfastctl, ['daily', '--config', machine.dir, '--json'],
            { env: machine.env, check: false, deadlineMs: 90_000 });
        return { status, ...json };
    }
    async function restart(meanwhile = () => {}) {
        await machine.started.at(-1).end();
        await meanwhile();
        await machine.run();
    }
    /** Makes a call, and returns all that the organisation has been charged. */
    async function spend() {
        assert.equal((await machine.call()).status, 200);
        return charged();
    }
    const charged = () => until('the charge', async () => {
        const { held, usage } = await machine.ctl('org', 'show');
        return Number(held) === 0 && usage;
    });
    /** Damages an entry that no backup has. */
    async function damageNewEntry(name) {
        await machine.ctl('team', 'create', '--name', name);
        await spend();
        await restart(() => {
            const segment = readdirSync(log).filter((each) => /^\d+$/.test(each)).sort().at(-1);
            editStoreFile(join(log, segment, 'data.mdb'), (file) => {
                for (let at = file.indexOf(name); at >= 0; at = file.indexOf(name, at)) {
                    file[at] ^= 1;
                }
            });
        });
    }

    await spend();
    const whole = await daily(), folder = dirname(whole.backup);
    await damageNewEntry('first-damage');
    assert.match((await daily()).problem, /^the log is damaged/);
    await restart();
    let first, last, total;

    await t.test('each backup is audited from the state after the gap, and the job names the gap', async () => {
        first = await daily();
        assert.deepEqual([first.status, first.state, first.assumed], [1, 'flawed', first.index], first.problem);
        await daily();
        total = await spend();
        last = await daily();
        assert.deepEqual([last.status, last.state, last.assumed], [1, 'flawed', first.index]);
        assert.match(last.problem, /^the log has a gap/);
        assert.doesNotMatch(last.backup, /\.unaudited$/);
        assert.notEqual(reportOf(last).start.basis, 'genesis');
        const { attention } = await machine.ctl('status');
        assert.match(attention.find(({ kind }) => kind === 'damage').text, /has a gap/);
    });
    await t.test('the backup with the entries before the gap stays, and needless ones go', () => {
        assert.deepEqual([existsSync(join(whole.backup, FIRST_FILE)), existsSync(first.backup)], [true, false]);
    });
    await t.test('the audit still finds wrong books', async () => {
        await machine.ctl('team', 'create', '--name', 'the-true-name');
        await restart(() => replaceInState(data, Buffer.from('the-true-name'), Buffer.from('the-fake-name'), { forge: true }));
        const drifted = await daily();
        assert.deepEqual([drifted.status, drifted.backup], [4, last.backup]);
    });
    await t.test('further damage still fails the job', async () => {
        await damageNewEntry('second-damage');
        const failed = await daily();
        assert.deepEqual([failed.state, failed.backup], ['failed', last.backup]);
        assert.match(failed.problem, /^the log is damaged/);
    });
    await t.test('a restore chooses the last good backup, which has the charges after the damage', async () => {
        await restart(async () => {
            await machine.shell('mv holdfast/data/node lost');
            const { stderr } = await machine.trySetup(['--restore', folder], {}, true);
            assert.equal(/newest audited backup:\s+(\S+)/.exec(stderr)[1], last.backup);
        });
        assert.equal(await charged(), total);
    });
});
