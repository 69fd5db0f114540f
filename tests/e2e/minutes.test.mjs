// SPDX-License-Identifier: Apache-2.0
// One key with 60 calls a minute, used through ten edges at once by clients that never wait long: no 60 seconds
// see more calls than that, and nearly all of them are served. With HOLDFAST_RATE_MINUTES=10 for so long; else
// for some seconds, which is no more than the first burst.
import assert from 'node:assert/strict';
import { Agent } from 'node:https';
import test, { after } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { Cluster } from './lib/cluster.mjs';
import { Tenant, chat, importPrices, nodesAgree, post, priced } from './lib/tenant.mjs';

const MINUTES = Number(process.env.HOLDFAST_RATE_MINUTES ?? 0);
const MS = MINUTES * 60_000 || 3000;
const EDGES = 10;
const RPM = 60;
const AFTER_REFUSAL_MS = 50;

const cluster = await Cluster.start({ after }, { nodes: 3, edges: EDGES });
await importPrices(cluster, { m: priced({ input_cost_per_token: '0.000001', output_cost_per_token: '0.000002' }) });

/** Whether the clients know of more than RPM calls that began and ended within some 60 seconds. */
function passed(served) {
    return served.some(({ began }) =>
        served.filter((one) => one.began >= began && one.ended < began + 60_000).length > RPM);
}

test('F24_ten_edges_serve_one_key_as_often_as_it_may_call', { timeout: MS + 120_000 }, async (t) => {
    const tenant = await Tenant.create(cluster, 'minutes', { deposit: '10' });
    const key = await tenant.key('k');
    await tenant.ctl('limit', 'put', '--scope', 'key', '--subject', String(key.key), '--rpm', String(RPM));
    const agent = new Agent({ keepAlive: true });
    const served = [];
    let refused = 0;
    const end = performance.now() + MS;

    async function client(edge) {
        while (performance.now() < end || refused === 0 && served.length <= RPM) { // a busy machine needs longer for the first burst
            const began = performance.now();
            const { status } = await post(cluster.edgeUrl(edge), key.api_key, chat('m'), { agent });
            if (status === 200) {
                served.push({ began, ended: performance.now() });
                continue;
            }
            assert.equal(status, 429);
            refused++;
            await pause(AFTER_REFUSAL_MS);
        }
    }
    await Promise.all(Array.from({ length: 2 * EDGES }, (_, i) => client(1 + (i % EDGES))));
    agent.destroy();
    await tenant.quiet();
    await nodesAgree(cluster);

    const permitted = RPM * Math.ceil(MS / 60_000);
    const logged = (await tenant.show()).refused;
    t.diagnostic(`${served.length} of ${permitted} calls served; ${refused} refused, ${logged} of them in the ledger's log`);
    assert.ok(!passed(served));
    assert.ok(served.length >= 0.95 * permitted && served.length <= permitted, `${served.length} of ${permitted}`);
    const { status, json, stderr } = await cluster.replay(1, '--rates');
    assert.equal(status, 0, stderr);
    assert.deepEqual(json.rates, { calls: served.length, fullest_minute: RPM, its_limit: RPM });
});
