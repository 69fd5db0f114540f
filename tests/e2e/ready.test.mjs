// SPDX-License-Identifier: Apache-2.0
// /readyz answers for all workers of an edge, whichever of them has the connection. It names the
// cause when the edge would refuse every call.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { Agent, get } from 'node:https';
import { join } from 'node:path';
import test from 'node:test';
import { Shim } from '../chaos/lib/shim.mjs';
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

test('F88 an edge whose clock or certificate the ledger refuses is not ready, and says why', async (t) => {
    const cluster = Cluster.make(t, { nodes: 1, edges: 1 });
    await cluster.init();
    const conf = join(cluster.dir, 'edge-1.conf');
    writeFileSync(conf, readFileSync(conf, 'utf8').replace('workers = 1', 'workers = 2'));
    await cluster.startNode(1);
    await cluster.leader();
    await cluster.ctl('price', 'set', 'm', '--input', '1', '--output', '1');
    const { api_key: key } = await (await Tenant.create(cluster, 'acme', { deposit: '1' })).key('any');
    const shim = new Shim(cluster.dir, 'edge');
    await cluster.startEdge(1, { env: shim.env });
    const readiness = async () => (await fetch(`${cluster.edgeUrl(1)}/readyz`)).json();
    const clockLine = async () => (await cluster.ctl('status')).attention.find((line) => line.kind === 'clock')?.text;
    await until('the edge to be ready', async () => (await readiness()).status === 'ready');

    // These are just outside the ledger's limits, and then just inside.
    for (const [refusedS, words, acceptedS] of [[-620, /10 minutes behind/, -580], [320, /5 minutes ahead/, 280]]) {
        shim.clock(refusedS * 1000);
        await until('the cause', async () => (await readiness()).cause === 'clock');
        assert.equal((await post(cluster.edgeUrl(1), key, chat('m'))).status, 503);
        assert.match(await until('the line', clockLine), words);
        shim.clock(acceptedS * 1000);
        await until('the edge to be ready', async () => (await readiness()).status === 'ready');
        assert.equal((await post(cluster.edgeUrl(1), key, chat('m'))).status, 200);
        await until('the line to end', async () => await clockLine() === undefined);
    }

    await cluster.ctl('certs', 'revoke', 'edge-1', '--out', join(cluster.dir, 'certs'));
    await until('the cause', async () => (await readiness()).cause === 'no_ledger');
});
