// SPDX-License-Identifier: Apache-2.0
// F47: status names a node that is far behind, and one that is being seeded. The load must exceed what a
// narrow line carries, so this file runs alone. health.test.mjs has the other states.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Cluster } from '../e2e/lib/cluster.mjs';
import { program } from '../e2e/lib/place.mjs';
import { Program } from '../e2e/lib/process.mjs';
import { follower, isSaid, isWell } from './lib/health.mjs';
import { Lines } from './lib/lines.mjs';

const cluster = Cluster.make({ after }, { nodes: 3, edges: 0 });
await cluster.init();
const lines = await Lines.between(cluster);
after(() => lines.close());
await cluster.startAll();
await isWell(cluster);

test('F47_status_names_a_node_that_is_behind_and_one_that_is_seeded', async (t) => {
    const n = await follower(cluster);
    await cluster.killNode(n);
    // More is written all the time than the line carries, so the node stays behind.
    const load = new Program(program('holdfast-bench'), ['ledger', '--config', join(cluster.dir, 'ctl.conf'),
        '--clients', '16', '--seconds', '600'], { name: 'load' });
    t.after(() => load.kill());
    await lines.set(lines.to(n), { bytesPerSecond: 200_000 });
    await cluster.startNode(n);
    await isSaid(t, cluster, n, 'behind', /^\d+ entries behind$/);
    await load.kill();
    await cluster.killNode(n);
    rmSync(cluster.dataDir(n), { recursive: true });
    const seeding = new Program(program('holdfast-ledger'), ['seed', '--config', join(cluster.dir, `node-${n}.conf`)],
        { name: 'seed' });
    t.after(() => seeding.kill());
    await isSaid(t, cluster, n, 'seeding', /it is being seeded, by node \d/);
    await lines.heal();
    assert.equal((await seeding.exited).code, 0, seeding.story());
    await cluster.startNode(n);
    await isWell(cluster);
});
