// SPDX-License-Identifier: Apache-2.0
// A node that was removed joins again with its id and an empty log (F43). It has not gone back,
// although another removed node still runs and remembers what it once had.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { nodesAgree } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

test('F43_a_node_that_joins_again_is_not_accused_by_one_that_was_removed', async (t) => {
    const cluster = await Cluster.start(t, { nodes: 3, edges: 0 });
    await until('a log that takes several messages', async () => {
        await run(program('holdfast-bench'),
            ['ledger', '--config', join(cluster.dir, 'ctl.conf'), '--clients', '4', '--seconds', '1', '--warmup', '0']);
        return (await cluster.ctl('status')).nodes.some((node) => node.applied_index > 600);
    }, { deadlineMs: 60_000 });
    const { leader } = await nodesAgree(cluster);
    const [again, removed] = [1, 2, 3].filter((n) => n !== leader);
    const change = (what, n, seconds) => cluster.tryCtl('cluster', what, '--node', String(n), '--timeout', String(seconds));
    const remove = (n) => until(`node ${n} to be removed`, async () => (await change('remove', n, 60)).status === 0);

    await cluster.endNode(removed); // so it never hears of its removal
    await remove(removed);
    await cluster.startNode(removed);
    await remove(again);
    await cluster.endNode(again);
    rmSync(cluster.dataDir(again), { recursive: true });
    await until('the change to be accepted', async () => (await change('add', again, 1)).json.error.code === 'not_yet');
    assert.equal((await cluster.ledger('init', again, '--join')).status, 0);
    await cluster.startNode(again);
    await until(`node ${again} to get its vote`, async () => {
        const { members } = await cluster.ctl('cluster', 'status');
        return members.some(({ id, role }) => id === again && role !== 'joining');
    });
    assert.doesNotMatch(cluster.nodes.get(again).lines.join('\n'), /gone back/);
});
