// SPDX-License-Identifier: Apache-2.0
// F86: two of three machines are lost, and `setup --survivor` lets the last one serve.
import assert from 'node:assert/strict';
import { appendFileSync, copyFileSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { RESTART, callAt, cutPower, grow, replay, textOf } from './lib/grown.mjs';
import { follow, growWithEdge, type } from './lib/pages.mjs';
import { preloading, trust } from './lib/place.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';
import { until } from './lib/wait.mjs';

const SURVIVE = ['--survivor', '--others-are-off-for-good', '--timeout', '1'];

async function refuses(machine, args, cause, env = {}) {
    const before = textOf(machine, 'cluster.conf'), { status, stderr } = await machine.trySetup(args, env);
    assert.ok(status > 0, stderr);
    assert.match(stderr, cause);
    assert.equal(textOf(machine, 'cluster.conf'), before);
}

/** Kills the command when it first runs `tool`, after the shell has run `script` in its place. */
async function killAt(machine, tool, script) {
    const bin = join(machine.home, `kills-at-${tool}`);
    mkdirSync(bin, { recursive: true });
    writeFileSync(join(bin, tool), `#!/bin/sh\n${script}\nkill -9 $PPID\n`, { mode: 0o755 });
    assert.equal(await machine.shell(`PATH=${bin}:$PATH holdfastctl setup --dir holdfast ${SURVIVE.join(' ')} || echo $?`), '137\n');
}

const charged = (machine, calls) => until(`${calls} charged calls`, async () => (await machine.ctl('usage', '--by', 'key')).usage[0].calls === calls);

test('F86_the_last_of_three_machines_serves_alone_and_grows_again', async (t) => {
    const mock = await startMock(t);
    const machines = [new Machine(t, mock), ...Array.from({ length: 5 }, () => new Machine(t, mock, {}))];
    const [first, survivor, third, added] = machines;
    await first.setup(...FREE_PORTS);
    await refuses(first, SURVIVE, /names no other node/);
    await first.run();
    await growWithEdge(machines);
    trust(first.file('certs/web-ca.crt'));
    const { cluster: oldUuid } = await survivor.ctl('status');

    await t.test('it refuses while another node answers, and without the flag', async () => {
        await cutPower(first);
        await refuses(survivor, SURVIVE, /node 3 still answers at 127.0.0.3/);
        await cutPower(third);
        await refuses(survivor, ['--survivor', '--timeout', '1'], /spent twice.*--others-are-off-for-good/);
        await refuses(survivor, SURVIVE, /first stop 'holdfastctl run'/);
        await refuses(survivor, [...SURVIVE, '--seed'], /excludes/);
        await refuses(added, SURVIVE, /--survivor needs a node/);
    });

    await t.test('the old cluster still works after an attempt that ends early', async () => {
        await cutPower(survivor);
        await refuses(survivor, SURVIVE, /'holdfast-ledger \w+' has failed/, { ...preloading('holdfast-shim.so'), HOLDFAST_SHIM_DIE: 'disk:15' });
        await killAt(survivor, 'mv', '');
        appendFileSync(survivor.file('node.conf'), '[limits]\ncheckpoint_ms = 3600000\n'); // The calls stay in the log alone.
        survivor.start('run');
        third.start('run');
        await until('the added edge to serve', async () => await callAt(first, 4) === 200);
        assert.deepEqual([await callAt(first, 4), await callAt(first, 4)], [200, 200]);
        await charged(survivor, 3);
    });

    await t.test('it keeps every entry, however often it is killed', async () => {
        await cutPower(third);
        const own = (await survivor.shell('holdfastctl status --config holdfast --json --timeout 1 || true').then(JSON.parse)).nodes[1];
        assert.ok(own.checkpoint_index < own.commit_index, 'a plain backup would lack entries');
        await cutPower(survivor);
        await survivor.shell("sed -i '/^checkpoint_ms/d' holdfast/node.conf");
        await killAt(survivor, 'mv', '/bin/mv "$@"');
        await refuses(survivor, [], /'setup --survivor' was interrupted/);
        await killAt(survivor, 'mv', '/bin/mv "$@"');
        await killAt(survivor, 'rm', '');
        const said = await follow('operate/recovery.md', 'Two machines are lost', machines, survivor);
        assert.match(said, /cluster of one, with its log up to 20.*\n.* is lost\. .*\n.*node.before-.*\n.*new UUID/);
        assert.doesNotMatch(said, /two-node cluster/);
        assert.ok((await survivor.setup(...SURVIVE)).survivor.last_index >= own.last_index);
        assert.notEqual((await survivor.ctl('status', '--strict')).cluster, oldUuid);
        assert.deepEqual(readdirSync(survivor.file('data')).filter((name) => name.startsWith('node')), ['node', `node.before-${oldUuid}`]);
        await charged(survivor, 3);
        assert.deepEqual((await survivor.ctl('status')).restores.map(({ kind }) => kind), ['survivor']);
        assert.equal(await callAt(first, 2), 200);
    });

    await t.test('F93_old_machines_that_return_stop_and_the_survivor_says_so', async () => {
        const keepers = [first, third].map((old) => old.start('run'));
        for (const keeper of keepers) {
            await keeper.waitLine(/this node is retired.*node 2 at 127.0.0.2.*data are kept.*delete \S+RETIRED/);
            await keeper.waitLine(/holdfast-ledger ended with status 3, and stays down/);
        }
        const status = JSON.parse(await survivor.shell('holdfastctl status --config holdfast --json || true'));
        assert.deepEqual([status.all_well, status.nodes[0].state], [false, 'old_nodes']);
        assert.match(status.attention.find((line) => line.severity === 'critical' && line.kind === 'node').text, new RegExp(`${oldUuid}.*spent twice`));
        const ofOld = JSON.parse(await first.shell('holdfastctl status --config holdfast --json --timeout 2 || true'));
        assert.deepEqual(ofOld.attention.map((line) => /Do not start or replace.*turn the old machines off/.test(line.advice)), [true, true, true]);
        await Promise.all(keepers.map((keeper) => keeper.end()));

        await survivor.started.at(-1).end();
        await first.start('run').waitLine(/this node is retired/); // It needs no second notice.
        await first.started.at(-1).end();
        for (const old of [first, third]) {
            await old.shell('rm holdfast/data/node/RETIRED');
            old.start('run');
        }
        assert.equal((await third.ctl('status', '--wait', '60')).cluster, oldUuid);
        await Promise.all([first, third].map(cutPower));
        await type(machines, RESTART, survivor);
    });

    await t.test('an added edge needs the new cluster.conf', async () => {
        await assert.rejects(added.ctl('status', '--timeout', '1'));
        copyFileSync(survivor.file('cluster.conf'), added.file('cluster.conf'));
        await type(machines, RESTART, added);
        assert.equal(await callAt(first, 4), 200);
    });

    await t.test('the cluster grows again, and outlives the survivor', async () => {
        await grow(survivor, '--hosts 127.0.0.5,127.0.0.2,127.0.0.6 --share-ca');
        await type(machines, RESTART, survivor);
        for (const [node, n] of [[3, 6], [1, 5]]) {
            await machines[n - 1].start('setup', '--run', '--join', join(survivor.home, `machine-${node}`)).waitLine(/runs until/);
        }
        await survivor.ctl('status', '--strict', '--history', '--wait', '60');
        await cutPower(survivor);
        await until('a new edge to serve', async () => await callAt(first, 5) === 200);
        await charged(machines[5], 6);
        for (const machine of [survivor, machines[4], machines[5]]) {
            await machine.started.at(-1).end();
            assert.equal((await replay(machine)).drift_nanos, 0);
        }
    });
});
