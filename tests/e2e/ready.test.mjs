// SPDX-License-Identifier: Apache-2.0
// /readyz answers for all workers of an edge, whichever of them has the connection.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { Agent, get } from 'node:https';
import { join } from 'node:path';
import test from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { Tenant, chat, post } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

test('once_one_connection_is_told_ready_all_are', async (t) => {
    const cluster = Cluster.make(t, { nodes: 1, edges: 1 });
    await cluster.init();
    const conf = join(cluster.dir, 'edge-1.conf');
    writeFileSync(conf, readFileSync(conf, 'utf8').replace('workers = 1', 'workers = 4'));
    await cluster.startAll();
    const { api_key: key } = await (await Tenant.create(cluster, 'acme', { deposit: '1' })).key('any');
    const agents = Array.from({ length: 16 }, () => new Agent({ keepAlive: true, maxSockets: 1 }));
    t.after(() => agents.forEach((agent) => agent.destroy()));
    const status = (agent) => new Promise((resolve, reject) => {
        get(`${cluster.edgeUrl(1)}/readyz`, { agent }, (response) => response.resume().on('end', () => resolve(response.statusCode))).on('error', reject);
    });
    const statuses = async () => [...new Set(await Promise.all(agents.map(status)))];
    assert.deepEqual(await statuses(), [503]);

    await cluster.ctl('price', 'set', 'm', '--input', '1', '--output', '1');
    await post(cluster.edgeUrl(1), key, chat('m'), { agent: agents[0] }); // its worker loads the prices before the others do
    await until('the edge to be ready', async () => await status(agents[0]) === 200);
    assert.deepEqual(await statuses(), [200]);
});
