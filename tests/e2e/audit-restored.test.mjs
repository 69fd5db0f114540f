// SPDX-License-Identifier: Apache-2.0
// F87: audits go on across a restore, which gives the cluster a new UUID and forks its history.
// F94: they name each restore, and so does `status`.
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { openFixture } from './lib/released.mjs';
import { nanos, nodesAgree, Tenant } from './lib/tenant.mjs';

const audit = async (data, ...args) => (await run(program('holdfast-replay'), ['--data', data, '--json', ...args], { check: false })).json;

async function depositAndBackUp(cluster, org, amount) {
    const to = join(cluster.dir, `backup-${amount}`);
    await cluster.ctl('deposit', '--org', org, '--amount', amount, '--reference', amount);
    assert.equal((await cluster.ledger('backup', 1, '--to', to)).status, 0);
    return to;
}

/** Restores the backup on each node of a new cluster. */
async function restoreFrom(t, old, backup, { nodes = 1, args = [] } = {}) {
    const heir = Cluster.make(t, { nodes, edges: 0, providerUrl: old.providerUrl, env: old.env });
    await heir.init();
    copyFileSync(join(old.dir, 'operator.token'), join(heir.dir, 'operator.token'));
    for (let n = 1; n <= nodes; n++) {
        const { status, stderr } = await heir.ledger('restore', n, '--from', backup, ...args);
        assert.equal(status, 0, stderr);
        heir.started.add(n);
    }
    return heir;
}

test('F87_a_restored_cluster_continues_only_the_backups_before_its_restore', async (t) => {
    const old = await Cluster.start(t, { nodes: 1, edges: 1 });
    const { org } = await Tenant.create(old, 'acme', { deposit: '100' });
    const earlier = await depositAndBackUp(old, org, '1');
    const restored = await depositAndBackUp(old, org, '2');
    const lost = await depositAndBackUp(old, org, '4');

    const heir = await restoreFrom(t, old, restored);
    await heir.startNode(1);
    await heir.leader();
    const newest = await depositAndBackUp(heir, org, '8');

    for (const data of [newest, heir.dataDir(1)]) {
        for (const start of [earlier, restored, newest]) {
            const report = await audit(data, '--from-backup', start, '--expect-digest', (await audit(start)).digest);
            assert.equal(report.result, 'proven', report.cause);
            assert.equal(report.orgs[0].balance_nanos, nanos('111'));
            assert.equal(report.restores.length, start === newest ? 0 : 1);
        }
        assert.equal((await audit(data, '--from-backup', lost)).reason, 'bad_start');
    }
});

test('F94_audits_and_status_name_each_restore_with_its_silence', async (t) => {
    const old = await Cluster.start(t, { nodes: 1, edges: 0 });
    const { org } = await Tenant.create(old, 'acme');
    const monday = await depositAndBackUp(old, org, '1');
    const before = await audit(monday);
    assert.deepEqual([before.restores, (await old.ctl('status')).restores], [[], []]);
    const lost = await audit(await depositAndBackUp(old, org, '2'));
    await old.stop();

    const heir = await restoreFrom(t, old, monday, { nodes: 3 });
    const neverRan = join(heir.dir, 'never-ran');
    await heir.ledger('backup', 1, '--to', neverRan);
    await heir.startAll();
    const tuesday = await depositAndBackUp(heir, org, '4');
    assert.equal((await nodesAgree(heir)).chains_agree, true);
    const args = ['--from-backup', monday, '--expect-digest', before.digest];
    const { result, restores: [restore], applied } = await audit(tuesday, ...args);
    assert.equal(result, 'proven');
    assert.deepEqual([restore.kind, restore.index, restore.silent_from], ['restore', before.applied.index + 1, before.applied.time]);
    assert.ok(lost.applied.time < restore.silent_until && restore.silent_until < applied.time, 'the lost deposit falls into the silence');
    const { stdout } = await run(program('holdfast-replay'), ['--data', tuesday, ...args]);
    assert.match(stdout, new RegExp(`^restore +at entry ${restore.index}: .* no entries from ${restore.silent_from} to ${restore.silent_until}$`, 'm'));

    assert.deepEqual((await audit(neverRan)).restores, [{ ...restore, silent_until: null }]);
    assert.deepEqual((await audit(tuesday, '--from-backup', neverRan)).restores, [restore], 'the next audit tells the end of the silence');
    await heir.stop();

    const last = await restoreFrom(t, old, tuesday, { args: ['--survivor'] });
    await last.startAll();
    const { restores } = await audit(await depositAndBackUp(last, org, '8'));
    assert.deepEqual(restores.map(({ kind }) => kind), ['restore', 'survivor']);
    const status = await last.ctl('status', '--strict', '--history');
    assert.deepEqual([status.restores, status.restores_unlisted], [restores, 0]);
    assert.match((await run(program('holdfastctl'), ['status', '--config', last.dir])).stdout, /survivor at entry \d+: the log is silent from 20.* to 20/);
    const daily = await last.ledger('daily', 1, '--to', join(last.dir, 'backups'));
    assert.equal(daily.status, 0, daily.stdout);
    assert.match(daily.stdout, /^ {2}restore +the log is silent from .* to .*\n {2}survivor +the log is silent/m);
});

test('F94_the_restore_of_a_backup_below_level_16_is_named', async (t) => {
    const { cluster: old, stored } = await openFixture(t, '11b6b659');
    const backup = join(old.dir, 'backup');
    const heir = await restoreFrom(t, old, backup, { nodes: 3 });
    await heir.startAll();
    const { restores } = await audit(await depositAndBackUp(heir, stored.orgs.acme, '2'));
    assert.deepEqual(restores.map(({ kind, index }) => [kind, index]), [['restore', stored.head.index + 1]]);
    const status = await nodesAgree(heir);
    assert.deepEqual([status.chains_agree, status.restores, status.restores_unlisted], [true, [], 1]);
});
