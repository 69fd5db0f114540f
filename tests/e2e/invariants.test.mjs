// SPDX-License-Identifier: Apache-2.0
// The shipped programs check the invariants of the money path only if a test asks for that.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { WITHOUT_INVARIANTS, program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { Tenant, chat, edgesReady, importPrices, post, priced } from './lib/tenant.mjs';

const cluster = await Cluster.start({ after }, { nodes: 1, edges: 1 });
await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001' }) });
const key = await (await Tenant.create(cluster, 'acme', { deposit: '1' })).key('k');

const call = () => post(cluster.edgeUrl(1), key.api_key, chat('flat'));
const startsWithInvariants = (name) => readFileSync(join(cluster.dir, `${name}.log`), 'utf8').match(/"test_invariants_on"/g).length;

test('F124 nodes and edges check invariants in end-to-end tests', async () => {
    assert.equal((await call()).status, 200);
    assert.deepEqual([startsWithInvariants('node-1'), startsWithInvariants('edge-1')], [1, 1]);
});

test('F124 wrong books stop neither a node in production nor a replay', async () => {
    await cluster.endEdge(1);
    await cluster.endNode(1);
    await run(program('spoil-state'), [cluster.dataDir(1)]);
    cluster.launch = () => ({ env: WITHOUT_INVARIANTS });
    await cluster.startNode(1);
    await cluster.startEdge(1, { env: WITHOUT_INVARIANTS });
    await edgesReady(cluster);
    assert.equal((await call()).status, 200);
    assert.deepEqual([startsWithInvariants('node-1'), startsWithInvariants('edge-1')], [1, 1]);
    await cluster.endNode(1);

    const replay = (env) => run(program('holdfast-replay'), ['--data', cluster.dataDir(1), '--json'], { env, check: false });
    for (const { status, json } of [await replay({}), await replay(WITHOUT_INVARIANTS)]) {
        assert.equal(status, 1, json.cause);
    }
});

test('F124 the same books stop a node under test at its next hold', async () => {
    cluster.launch = () => ({});
    await cluster.startNode(1);
    const node = cluster.nodes.get(1);
    cluster.nodes.delete(1); // Otherwise the cluster would report the crash.
    await edgesReady(cluster);
    const unanswered = call().catch(() => {});
    assert.equal((await node.exited).signal, 'SIGABRT');
    assert.match(node.lines.join('\n'), /CHECK failed: sum_of_accounts\(org\) == 0/);
    await cluster.killEdge(1);
    await unanswered;
});
