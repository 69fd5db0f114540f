// SPDX-License-Identifier: Apache-2.0
// usage: node one-call.mjs HOST,HOST,HOST
// Starts nodes at these addresses, and fails unless an edge serves a call with each of them as the leader.
// It is a program, so that a test can run it in another network namespace.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Cluster } from '../../e2e/lib/cluster.mjs';
import { Tenant, chat, edgesReady, importPrices, post, priced } from '../../e2e/lib/tenant.mjs';

test('an edge reaches each node', async (t) => {
    const cluster = await Cluster.start(t, { nodes: 3, edges: 1, initArgs: ['--node-hosts', process.argv[2]] });
    await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.01' }) });
    await edgesReady(cluster);
    const { api_key: key } = await (await Tenant.create(cluster, 'acme', { deposit: '1' })).key('k');
    for (const n of [1, 2, 3]) {
        await cluster.lead(n);
        assert.equal((await post(cluster.edgeUrl(1), key, chat('flat'))).status, 200);
    }
});
