// SPDX-License-Identifier: Apache-2.0
// F120: an edge's connections to the ledger, which libnng makes, while nodes and certificates change under load.
// It is brief, because the thread sanitizer runs it too. tests/unit/test_nng_conn.c has single connections.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Apart } from '../e2e/lib/apart.mjs';
import { Reload, ended, install } from '../e2e/lib/hand-over.mjs';
import { Load } from '../e2e/lib/load.mjs';
import { program, root } from '../e2e/lib/place.mjs';
import { run } from '../e2e/lib/process.mjs';
import { connectTo, reload } from '../e2e/lib/reload.mjs';
import { Tenant, chat, edgesReady, importPrices, nanos, post, priced } from '../e2e/lib/tenant.mjs';
import { until, within } from '../e2e/lib/wait.mjs';

const PRICE = '0.01';
const NODES = [1, 2, 3];
const apart = await Apart.make({ after }, { nodes: 3, edges: 1 });
const { cluster } = apart;
const command = apart.path('holdfast-edge');
apart.edit('edge-1.conf', 'workers = 1', 'workers = 2');
apart.edit('edge-1.conf', '[ledger]', '[ledger]\nreserve_timeout_ms = 30000'); // an election on a busy machine
install(program('holdfast-edge'), command);
await Promise.all(NODES.map((n) => cluster.startNode(n)));
await cluster.leader();
await importPrices(cluster, { flat: priced({ input_cost_per_request: PRICE }) });
await cluster.startEdge(1, { instead: command });
await edgesReady(cluster);

const edge = () => cluster.edges.get(1);
const allWell = () => cluster.ctl('status', '--strict', '--wait', '30');
const certs = (...args) => run(program('holdfastctl'), ['certs', ...args, '--out', apart.path('certs')]);

/** Runs `work` beside 20 clients. No call may fail, and each is charged once. */
async function underLoad(name, work) {
    const tenant = await Tenant.create(cluster, name, { deposit: '100000' });
    const load = new Load(cluster, [{ apiKey: (await tenant.key('k')).api_key, clients: 20, restMs: 50 }]);
    try {
        await load.servedMore(20);
        await work(load);
        await load.servedMore(20);
    } finally {
        await load.stop();
    }
    assert.deepEqual(load.records.filter((record) => record.status !== 200 || record.broken), []);
    assert.equal((await tenant.quiet({ deadlineMs: 60_000 })).usage_nanos, load.served.length * nanos(PRICE));
}

test('F120 no call fails when the leader is killed', () => underLoad('killed', async (load) => {
    const leader = await cluster.leader();
    await cluster.killNode(leader);
    await load.servedMore(20);
    await cluster.startNode(leader);
    await allWell();
}));

test('F120 no call fails when the leader freezes', () => underLoad('frozen', async (load) => {
    const leader = cluster.nodes.get(await cluster.leader());
    leader.signal('SIGSTOP');
    await load.servedMore(20).finally(() => leader.signal('SIGCONT'));
    await allWell();
}));

test('F120 the edge follows a node to another address', () => underLoad('moved', async () => {
    await cluster.lead(1);
    await cluster.endNode(3);
    apart.point('node-3', 3, '127.0.0.13');
    await cluster.startNode(3);
    await allWell();
    await cluster.lead(3);
}));

test('F120 the edge connects with its renewed certificate when the old one is revoked', () => underLoad('renewed', async () => {
    copyFileSync(apart.path('certs/edge-1.pem'), apart.path('old.pem'));
    await certs('issue', '--kind', 'edge', '--name', 'edge-1', '--force');
    await reload(edge());
    // The leader ends this connection together with those that the edge has made with the same certificate.
    const leader = apart.address('node-3', await cluster.leader(), 'client');
    const old = await connectTo(leader, { pem: apart.path('old.pem'), host: leader.split(':')[0] });
    const { promise: closed, resolve } = Promise.withResolvers();
    old.on('error', resolve).on('close', resolve).resume();
    await cluster.ctl('certs', 'revoke', apart.path('old.pem'), '--out', apart.path('certs'));
    await within('the connections with the old certificate to end', closed, 20_000);
}));

test('F120 no call fails in a hand-over, and the new process has its own connections', async (t) => {
    let successor;
    t.after(async () => {
        process.kill(successor, 'SIGTERM');
        await ended(successor);
        await cluster.endEdge(1);
        await cluster.startEdge(1);
        await edgesReady(cluster);
    });
    await underLoad('handed-over', async () => {
        install(program('holdfast-edge'), command);
        const next = new Reload({ command, conf: apart.path('edge-1.conf'), pid: edge().pid, env: cluster.env });
        assert.equal(await next.status, 0, next.output.story());
        successor = (await next.logged('took_over')).pid;
        await edge().exited;
    });
});

test('F120 the edge leaves revoked nodes, and names the cause', async () => {
    const { api_key: key } = await (await Tenant.create(cluster, 'revoked', { deposit: '100' })).key('k');
    const call = async () => (await post(cluster.edgeUrl(1), key, chat('flat'))).status;
    apart.edit('edge-1.conf', 'reserve_timeout_ms = 30000', 'reserve_timeout_ms = 1000');
    await cluster.endEdge(1);
    await cluster.startEdge(1);
    await until('a call to be served', async () => await call() === 200);
    for (const n of NODES) {
        await certs('revoke', apart.path(`certs/node-${n}-client.pem`));
    }
    copyFileSync(apart.path('certs/revoked.txt'), apart.path('edge-1/revoked.txt'));
    await until('the cause in the log', async () => await call() === 503
        && edge().lines.some((line) => /no ledger node can be reached: node 1, 2, 3: .*certificate is revoked/.test(line)));
});

const skip = spawnSync('unshare', ['-rn', 'true']).status !== 0 && 'no network namespaces here';
for (const [family, address] of [['IPv4', '192.0.2.1'], ['IPv6', '2001:db8::1']]) {
    test(`F120 a machine with only ${family} reaches nodes at its address and at both loopback addresses`, { skip }, async () => {
        await run('unshare', ['-rn', 'sh', '-ec', `ip link set lo up; ip address add ${address} dev lo; exec "$@"`, 'sh',
            process.execPath, join(root, 'tests/chaos/lib/one-call.mjs'), `127.0.0.1,::1,${address}`], { deadlineMs: 120_000 });
    });
}
