// SPDX-License-Identifier: Apache-2.0
// F93: after a machine was replaced, the manual's restore makes one machine at any address, and `grow` follows.
// Old machines that return are retired, but a rehearsal retires nobody.
import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { GUIDE, RESTART, callAt, cutPower, grow, textOf } from './lib/grown.mjs';
import { linesUnder } from './lib/manual.mjs';
import { follow, type } from './lib/pages.mjs';
import { trust } from './lib/place.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';
import { until } from './lib/wait.mjs';

const BACKUP = 'operate/backup.md';
const [UNPACK, ...RESTORE] = linesUnder(BACKUP, 'Restore');

const charged = (machine, calls) => until(`${calls} charged calls`, async () => (await machine.ctl('usage', '--by', 'key')).usage[0]?.calls === calls);
const joins = (machine, from, node, ...flags) => machine.start('setup', '--run', '--join', join(from.home, `machine-${node}`), ...flags).waitLine(/runs until/);

test('F93_a_restore_is_one_machine_and_then_grow', async (t) => {
    const mock = await startMock(t);
    const machines = [new Machine(t, mock), ...Array.from({ length: 7 }, () => new Machine(t, mock, {}))];
    const [first, second, replaced, replacement, restored, newFirst, newThird] = machines;
    const backup = join(second.home, 'backup/2026-11-22');
    await first.setup(...FREE_PORTS);
    await first.run();
    await follow(GUIDE, 'Grow manually', machines);
    trust(first.file('certs/web-ca.crt'));
    await cutPower(replaced);
    await grow(first, '--hosts 127.0.0.1,127.0.0.2,127.0.0.4 --share-ca --force');
    await joins(replacement, first, 3, '--seed');
    const { cluster: oldUuid } = await second.ctl('status', '--strict', '--wait', '60');
    assert.equal(await callAt(first, 2), 200);
    await charged(second, 1);
    await until('machine 2 to store the new address', () => textOf(second, 'data/node/roster').includes('127.0.0.4'));
    await follow(BACKUP, 'Back up', machines, second);
    await restored.shell(`cp -r ${second.home}/backup ${second.home}/holdfast-config.tar.gz .`);
    await type(machines, UNPACK, restored);
    restored.stands = first.stands;

    async function refuses(machine, flags, cause) {
        const before = textOf(machine, 'cluster.conf'), { status, stderr } = await machine.trySetup(['--restore', backup, ...flags]);
        assert.equal(status, 2, stderr);
        assert.match(stderr, cause);
        assert.equal(textOf(machine, 'cluster.conf'), before);
        assert.ok(!existsSync(machine.file('data/node')));
    }

    await t.test('it refuses while an old node answers, also at an address that only the backup knows', async () => {
        await refuses(restored, [], /use --seed. Node 1 still answers/);
        await Promise.all([first, second].map(cutPower));
        await refuses(restored, [], /Node 3 still answers at 127.0.0.4.*--survivor/);
        await cutPower(replacement);
    });

    await t.test('--uuid refuses an outdated cluster.conf, but only warns of one that was edited since', async () => {
        const flags = ['--uuid', (await restored.ctl('uuid')).uuid], edited = machines[7];
        await refuses(restored, flags, /outdated: it has node 3 at 127.0.0.3:\d+, not at 127.0.0.4.*without --uuid.*grow/);
        await edited.shell(`cp -a ${restored.dir} . && sed -i s/127.0.0.3/127.0.0.9/ holdfast/cluster.conf`);
        assert.match((await edited.trySetup(['--restore', backup, '--timeout', '1', ...flags], {}, true)).stderr, /warning: cluster.conf differs/);
    });

    await t.test('a rehearsal on the replaced machine does not retire the nodes that still dial it', async () => {
        await replaced.shell('mv holdfast/data/node old');
        await replaced.start('setup', '--run', '--restore', backup).waitLine(/runs until/);
        await second.start('run').waitLine(/retirement_ignored.*127.0.0.3/);
        first.start('run');
        replacement.start('run');
        assert.equal((await first.ctl('status', '--strict', '--wait', '60')).cluster, oldUuid);
        await first.ctl('cluster', 'transfer', '--to', '3'); // Node 2 must leave the rehearsal to hear its leader.
        for (const machine of [first, second]) {
            await machine.started.at(-1).waitLine(/"event":"role".*"leader":3/);
        }
    });

    await t.test('nor when it takes the address of a member that has run since', async () => {
        await Promise.all([replaced, replacement].map(cutPower));
        await replaced.shell('sed -i s/127.0.0.3/127.0.0.4/ holdfast/*.conf');
        replaced.start('run');
        for (const machine of [first, second]) {
            assert.match((await machine.started.at(-1).waitLine(/retirement_ignored.*127.0.0.4|this node is retired/))[0], /ignored/);
        }
        assert.equal((await first.ctl('status', '--wait', '60')).cluster, oldUuid); // The two elect a leader.
        await Promise.all([replaced, first, second].map(cutPower));
    });

    await t.test('a machine without the old address serves on loopback, and grows', async () => {
        await restored.shell('sed -i s/127.0.0.2/192.0.2.2/ holdfast/*.conf'); // Every 127.0.0.N is an address of this machine.
        let said = '';
        for (const line of RESTORE) {
            said += await type(machines, line, restored);
        }
        assert.match(said, /cluster of one.*holdfastctl grow.*\n.*listens on 127.0.0.1/);
        assert.deepEqual((await restored.ctl('status', '--strict')).nodes.map((node) => node.id), [2]);
        await charged(restored, 1);
        await grow(restored, '--hosts 127.0.0.6,127.0.0.5,127.0.0.4 --share-ca --open-edge');
        await type(machines, RESTART, restored);
        await joins(newFirst, restored, 1);
        await joins(newThird, restored, 3);
        await restored.ctl('status', '--strict', '--wait', '60');
        assert.deepEqual([await callAt(first, 5), await callAt(first, 4)], [200, 200]);
        await charged(newFirst, 3);
    });

    await t.test('a machine that has joined since retires the old nodes, too', async () => {
        await Promise.all([first, second].map((old) => old.start('run').waitLine(/this node is retired.*node 3 at 127.0.0.4/)));
        const status = JSON.parse(await restored.shell('holdfastctl status --config holdfast --json || true'));
        assert.deepEqual(status.nodes.map((node) => node.state), ['ok', 'ok', 'old_nodes']);
        assert.equal(await callAt(first, 4), 200);
    });
});
