// SPDX-License-Identifier: Apache-2.0
// Waits for what `status` says about the nodes of a cluster of three.
import assert from 'node:assert/strict';
import { nodesAgree } from '../../e2e/lib/tenant.mjs';
import { until } from '../../e2e/lib/wait.mjs';

/** Until status says this of node n; the majority serves meanwhile, and only --strict minds. */
export async function isSaid(t, cluster, n, word, why) {
    let last;
    const said = await until(`node ${n} to be ${word}`, async () => {
        const { status, json } = await cluster.tryCtl('status', '--strict', '--timeout', '2');
        const node = json.nodes.find((one) => one.id === n);
        last = `${node.state}: ${node.why}`;
        return node.state === word && why.test(node.why) ? { status, json, node } : null;
    }).catch((error) => { throw new Error(`${error.message}: ${last}`); });
    t.diagnostic(said.json.unwell);
    assert.equal(said.status, 4);
    assert.deepEqual([said.json.quorum, said.json.all_well], [true, false]);
    assert.match(said.json.unwell, new RegExp(`^node ${n} is ${word}: `));
    assert.equal((await cluster.tryCtl('status')).status, 0);
}

export async function isWell(cluster) {
    await nodesAgree(cluster, { deadlineMs: 60_000 });
    await until('all nodes to be well', async () => {
        const { status, json } = await cluster.tryCtl('status', '--strict');
        return status === 0 && json.all_well && json.unwell === undefined && json.nodes.every((node) => node.state === 'ok');
    });
}

export const follower = async (cluster) => 1 + (await cluster.leader()) % 3;
