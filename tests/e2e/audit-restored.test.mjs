// SPDX-License-Identifier: Apache-2.0
// F87: audits go on across a restore, which gives the cluster a new UUID and forks its history.
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { nanos, Tenant } from './lib/tenant.mjs';

const audit = async (data, ...args) => (await run(program('holdfast-replay'), ['--data', data, '--json', ...args], { check: false })).json;

async function depositAndBackUp(cluster, org, amount) {
    const to = join(cluster.dir, `backup-${amount}`);
    await cluster.ctl('deposit', '--org', org, '--amount', amount, '--reference', amount);
    assert.equal((await cluster.ledger('backup', 1, '--to', to)).status, 0);
    return to;
}

test('F87_a_restored_cluster_continues_only_the_backups_before_its_restore', async (t) => {
    const old = await Cluster.start(t, { nodes: 1, edges: 1 });
    const { org } = await Tenant.create(old, 'acme', { deposit: '100' });
    const earlier = await depositAndBackUp(old, org, '1');
    const restored = await depositAndBackUp(old, org, '2');
    const lost = await depositAndBackUp(old, org, '4');

    const heir = Cluster.make(t, { nodes: 1, edges: 1, providerUrl: old.providerUrl });
    await heir.init();
    copyFileSync(join(old.dir, 'operator.token'), join(heir.dir, 'operator.token'));
    assert.equal((await heir.ledger('restore', 1, '--from', restored)).status, 0);
    heir.started.add(1);
    await heir.startNode(1);
    await heir.leader();
    const newest = await depositAndBackUp(heir, org, '8');

    for (const data of [newest, heir.dataDir(1)]) {
        for (const start of [earlier, restored, newest]) {
            const report = await audit(data, '--from-backup', start, '--expect-digest', (await audit(start)).digest);
            assert.equal(report.result, 'proven', report.cause);
            assert.equal(report.orgs[0].balance_nanos, nanos('111'));
        }
        assert.equal((await audit(data, '--from-backup', lost)).reason, 'bad_start');
    }
});
