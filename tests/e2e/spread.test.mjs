// SPDX-License-Identifier: Apache-2.0
// Changes of the cluster spread by themselves (F86): moved, added and removed nodes, and revocations.
// No program shares a file with another, and no test copies one.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, cpSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import test from 'node:test';
import { Shim } from '../chaos/lib/shim.mjs';
import { Apart } from './lib/apart.mjs';
import { run } from './lib/process.mjs';
import { Tenant, chat, importPrices, post, priced } from './lib/tenant.mjs';
import { until, within } from './lib/wait.mjs';

/** Returns a key, and a function that gives the status of a call through an edge. */
async function customer(cluster) {
    await importPrices(cluster, { flat: priced({ input_cost_per_request: 0.001 }) });
    const tenant = await Tenant.create(cluster, 'acme', { deposit: '100' });
    const { api_key: key } = await tenant.key('k');
    return { key, call: async (edge) => (await post(cluster.edgeUrl(edge), key, chat('flat'))).status };
}

/** An edge refuses calls until it has loaded the prices. */
const ready = (cluster, n) => cluster.edges.get(n).waitHttp(`${cluster.edgeUrl(n)}/readyz`);
const allWell = (cluster) => cluster.ctl('status', '--strict', '--wait', '20');

function remembers(apart, name, bytes) {
    const file = apart.path(`data/${name}/roster`);
    return until(`${name} to remember`, () => existsSync(file) && readFileSync(file).includes(bytes));
}

/** Accepts connections at an address and never answers, as if its packets were dropped. */
async function swallow(t, address) {
    const [host, port] = address.split(':');
    const server = createServer((socket) => socket.on('error', () => socket.destroy()).resume());
    t.after(() => server.close());
    await once(server.listen(Number(port), host), 'listening');
}

test('F86_all_machines_are_replaced_and_nobody_touches_the_edge', async (t) => {
    const apart = await Apart.make(t, { nodes: 3, edges: 1 });
    const { cluster } = apart;
    const beside = apart.toolsBeside(1);
    await cluster.startAll();
    const { key, call } = await customer(cluster);
    for (const n of [1, 2, 3]) {
        await cluster.killNode(n);
        apart.clone(n, `old-${n}`);
        renameSync(cluster.dataDir(n), apart.path(`old-${n}/data`));
        for (let moved = 1; moved <= n; moved++) {
            apart.point(`node-${n}`, moved, `127.0.0.1${moved}`);
        }
        const seeded = await cluster.ledger('seed', n);
        assert.equal(seeded.status, 0, seeded.stderr);
        await cluster.startNode(n);
        await allWell(cluster);
        await cluster.lead(n);
        assert.equal(await call(1), 200);
        await remembers(apart, 'edge-1', `127.0.0.1${n}:`);
    }

    await t.test('a replaced machine ends, and does not give its node a vote', async () => {
        await Promise.all([1, 2, 3].map((n) => cluster.killNode(n)));
        await cluster.startNode(1); // Its file has the old address of node 3.
        for (const start of ['told by node 1', 'by its own memory']) {
            const old = apart.launch('old-3');
            await within('the old machine to end', old.exited);
            assert.equal(old.exit.code, 3, start);
            assert.match(old.story(), /this machine was replaced.*node 3 is now at 127\.0\.0\.13:.*keep its data/);
            assert.equal(/"ready"/.test(old.story()), start === 'told by node 1');
        }
        assert.doesNotMatch(cluster.nodes.get(1).story(100), /"leader":[1-9]/);
    });

    await t.test('all work after a reboot, although the old addresses hang', async () => {
        await cluster.killEdge(1);
        await Promise.all([1, 2, 3].map((n) => swallow(t, apart.address('edge-1', n, 'client'))));
        await Promise.all([cluster.startNode(2), cluster.startNode(3)]);
        const status = await beside('holdfastctl', ['status', '--strict', '--wait', '20', '--json']);
        assert.equal(status.status, 0, status.stdout);
        assert.deepEqual(status.json.nodes.map((node) => node.address.split(':')[0]), ['127.0.0.11', '127.0.0.12', '127.0.0.13']);
        await cluster.startEdge(1);
        await ready(cluster, 1);
        assert.equal(await call(1), 200);
        const held = await beside('holdfast-hold', ['--max', '1', '--', 'true'], { HOLDFAST_API_KEY: key });
        assert.equal(held.status, 0, held.stderr);
        await cluster.lead(3);
        const backup = await cluster.ledger('backup', 1, '--to', apart.path('backup'));
        assert.equal(backup.status, 0, backup.stderr);
    });

    await t.test('the memory belongs to one cluster', async () => {
        const uuid = /uuid = \S+/;
        const [own] = uuid.exec(apart.read('cluster.conf'));
        apart.edit('edge-1/cluster.conf', uuid, `uuid = ${randomUUID()}`);
        const { json } = await beside('holdfastctl', ['status', '--timeout', '1', '--json']);
        assert.deepEqual(json.nodes.map((node) => node.address.split(':')[0]), Array(3).fill('127.0.0.1'));
        apart.edit('edge-1/cluster.conf', uuid, own);
    });

    await t.test('one edited address is enough after all nodes have moved at once', async () => {
        await cluster.endEdge(1);
        await Promise.all([1, 2, 3].map((n) => cluster.endNode(n)));
        for (const n of [1, 2, 3]) {
            apart.point(`node-${n}`, 1, '127.0.0.21');
            apart.point(`node-${n}`, n, `127.0.0.2${n}`);
        }
        apart.point('edge-1', 1, '127.0.0.21');
        apart.point('.', 1, '127.0.0.21');
        writeFileSync(apart.path('data/node-2/roster'), 'damaged');
        await cluster.startAll();
        await cluster.nodes.get(2).waitLine(/roster_not_read/);
        await allWell(cluster);
        await cluster.lead(2);
        await ready(cluster, 1);
        assert.equal(await call(1), 200);
    });
});

test('F86_a_removed_node_leaves_the_lists_and_may_return_at_another_address', async (t) => {
    const apart = await Apart.make(t, { nodes: 3, edges: 1 });
    const { cluster } = apart;
    const beside = apart.toolsBeside(1);
    const listed = async () => (await beside('holdfastctl', ['status', '--json'])).json;
    await cluster.startAll();
    await cluster.lead(1);
    await cluster.killNode(3);
    await cluster.ctl('cluster', 'remove', '--node', '3');
    assert.deepEqual((await listed()).nodes.map((node) => node.id), [1, 2]);
    await until('no line about node 3', async () => !/Node 3/.test(JSON.stringify(await cluster.ctl('status'))));

    renameSync(cluster.dataDir(3), apart.path('lost'));
    apart.point('node-3', 3, '127.0.0.13');
    apart.point('.', 3, '127.0.0.13');
    assert.equal((await cluster.ledger('init', 3, '--join')).status, 0);
    cluster.started.add(3);
    await cluster.startNode(3);
    await cluster.nodes.get(1).waitLine(/node_moved.*127\.0\.0\.13/);
    await cluster.ctl('cluster', 'add', '--node', '3', '--timeout', '25');
    assert.deepEqual((await listed()).nodes.map((node) => node.reachable), [true, true, true]);
});

test('F86_the_news_of_a_move_does_not_freeze_a_node_with_a_hung_disk', async (t) => {
    const apart = await Apart.make(t, { nodes: 3, edges: 1 });
    const { cluster } = apart;
    const disk = new Shim(cluster.dir, 'node-1');
    cluster.launch = (n) => (n === 1 ? { env: disk.env } : {});
    await cluster.startAll();
    await remembers(apart, 'node-1', apart.address('node-3', 3, 'peer'));
    await Promise.all([cluster.endNode(2), cluster.endNode(3)]);
    // With a hung disk, no majority can commit the move. So node 2 has the address in its file.
    apart.point('node-2', 3, '127.0.0.13');
    apart.point('node-3', 3, '127.0.0.13');
    await cluster.startNode(2);
    await cluster.lead(2);
    disk.hang(true);
    try {
        await cluster.startNode(3);
        await cluster.nodes.get(1).waitLine(/node_moved/);
        assert.equal((await cluster.tryCtl('status')).json.nodes[0].reachable, true);
    } finally {
        disk.mend();
    }
    await remembers(apart, 'node-1', '127.0.0.13:');
});

test('F86_a_signed_revocation_reaches_everybody_and_is_remembered', async (t) => {
    const apart = await Apart.make(t, { nodes: 3, edges: 2 });
    const { cluster } = apart;
    const revoke = (what, folder = 'certs') => cluster.ctl('certs', 'revoke', what, '--out', apart.path(folder));
    apart.edit('edge-2.conf', '[ledger]', '[ledger]\nreserve_timeout_ms = 2000');
    await cluster.startAll();
    const { call } = await customer(cluster);

    // A revocation by another CA stays in the one file where somebody has put it.
    await cluster.ctl('certs', 'init', '--out', apart.path('foreign'));
    const foreign = await revoke(apart.path('certs/edge-1.pem'), 'foreign');
    appendFileSync(apart.path('edge-2/revoked.txt'), apart.read('foreign/revoked.txt'));
    await cluster.endEdge(2);
    await cluster.startEdge(2);
    await ready(cluster, 2);
    assert.equal(await call(2), 200);

    for (let i = 0; i < 17; i++) { // One message holds 16.
        await revoke(randomBytes(32).toString('hex'));
    }
    await cluster.endNode(3);
    await cluster.endEdge(1);
    const revoked = await revoke('edge-2');
    await until('the open connections to end', async () => await call(2) === 503);
    assert.deepEqual([foreign.nodes_told, revoked.nodes_told], [0, 2]);

    await Promise.all([cluster.startNode(3), cluster.startEdge(1)]);
    for (const name of ['node-3', 'edge-1']) {
        await remembers(apart, name, Buffer.from(revoked.revoked_keys[0], 'hex'));
    }
    await ready(cluster, 1);
    assert.equal(await call(1), 200);
    await cluster.endEdge(1);
    await Promise.all([1, 2, 3].map((n) => cluster.killNode(n)));
    await cluster.startNode(3);
    await cluster.nodes.get(3).waitLine(/connection refused.*certificate is revoked/);

    // A restored node knows it from its backup alone.
    await cluster.endNode(3);
    assert.equal((await cluster.ledger('backup', 3, '--to', apart.path('backup'))).status, 0);
    renameSync(cluster.dataDir(3), apart.path('lost'));
    apart.edit('node-3/cluster.conf', cluster.made.cluster, randomUUID());
    assert.equal((await cluster.ledger('restore', 3, '--from', apart.path('backup'))).status, 0);
    await cluster.startNode(3);
    await cluster.nodes.get(3).waitLine(/connection refused.*certificate is revoked/);
    await cluster.killEdge(2);

    renameSync(apart.path('certs/client-ca.key'), apart.path('away.key'));
    assert.match((await revoke('edge-1')).notice, /not signed.*client-ca\.key/);
});

test('F86_two_machines_that_claim_to_be_one_node_are_reported', async (t) => {
    const apart = await Apart.make(t, { nodes: 3, edges: 1 });
    const { cluster } = apart;
    await cluster.startAll();
    await cluster.lead(1);
    await cluster.endNode(3);
    apart.clone(3, 'copy');
    cpSync(cluster.dataDir(3), apart.path('copy/data'), { recursive: true });
    await cluster.startNode(3);
    await allWell(cluster);
    const listen = ['peer', 'client'].map((key) => `${key}_listen = ${apart.address('copy', 3, key).replace('.1:', '.9:')}`);
    apart.edit('copy.conf', '[node]', ['[node]', ...listen].join('\n'));
    const copy = apart.launch('copy');
    await cluster.nodes.get(1).waitLine(/two machines claim to be one node.*"node":3/);
    await until('status to tell', async () => /Node 3 is duplicate: two machines/.test(JSON.stringify(await cluster.ctl('status'))));
    await copy.end();
    await allWell(cluster);

    // Once the node is seeded again, the copy is a replaced machine with the same DNS name.
    await cluster.endNode(3);
    renameSync(cluster.dataDir(3), apart.path('lost'));
    assert.equal((await cluster.ledger('seed', 3)).status, 0);
    await cluster.startNode(3);
    const old = apart.launch('copy');
    await within('the old machine to end', old.exited);
    assert.match(old.story(), /this machine was replaced/);
    assert.equal(cluster.nodes.get(3).exit, null);

    // Nor can the old machine vote while its successor is down.
    await allWell(cluster);
    await cluster.killNode(3);
    apart.edit('copy.conf', listen.join('\n'), '');
    rmSync(apart.path('copy/data'), { recursive: true });
    renameSync(apart.path('lost'), apart.path('copy/data'));
    const alone = apart.launch('copy');
    await within('the old machine to end without a rival', alone.exited);
    assert.match(alone.story(), /this machine was replaced/);
});

test('F93_a_copy_of_the_disks_changes_nothing', async (t) => {
    const apart = await Apart.make(t, { nodes: 3, edges: 1 });
    const { cluster } = apart;
    const all = [1, 2, 3];
    const hostsOf = (rows) => rows.map((row) => row.address.split(':')[0]);
    await cluster.startAll();
    const { call } = await customer(cluster);
    for (const n of all) {
        for (const other of all) {
            await remembers(apart, `node-${n}`, apart.address('node-1', other, 'peer'));
        }
    }
    await Promise.all(all.map((n) => cluster.endNode(n)));
    all.forEach((n) => cpSync(cluster.dataDir(n), apart.path(`disk-${n}`), { recursive: true }));
    await Promise.all(all.map((n) => cluster.startNode(n)));
    await allWell(cluster);

    /** Prepares a machine with the disk of node n. Its cluster.conf has new addresses for `moved`. */
    function copy(kind, n, moved) {
        const name = `${kind}-${n}`;
        apart.clone(n, name);
        cpSync(apart.path(`disk-${n}`), apart.path(`${name}/data`), { recursive: true });
        moved.forEach((other) => apart.point(name, other, `127.0.0.3${other}`));
        return name;
    }

    async function isUnchanged() {
        assert.deepEqual(all.map((n) => cluster.nodes.get(n).exit), [null, null, null]);
        assert.equal(await call(1), 200);
        assert.deepEqual(hostsOf((await cluster.ctl('cluster', 'status')).members), Array(3).fill('127.0.0.1'));
        for (const name of ['node-1', 'node-2', 'node-3', 'edge-1']) {
            const file = apart.path(`data/${name}/roster`);
            assert.ok(!existsSync(file) || !readFileSync(file).includes('127.0.0.3'), name);
        }
    }

    await t.test('a copy at a new address does not start while its original answers', async () => {
        for (const node of all.map((n) => apart.launch(copy('all', n, all)))) {
            await within('the copy to end', node.exited);
            assert.equal(node.exit.code, 3);
            assert.match(node.story(), /this machine is a copy.*still runs at 127\.0\.0\.1:/);
        }
        await isUnchanged();
    });

    // Without its roster, a copy does not look for its original, as if it could not reach that.
    for (const [kind, copied] of [['one', [1]], ['two', [1, 2]]]) {
        await t.test(`copies that run are refused, also while an original is off: ${kind}`, async () => {
            await cluster.lead(3);
            const names = copied.map((n) => copy(kind, n, copied));
            names.forEach((name) => rmSync(apart.path(`${name}/data/roster`)));
            const copies = names.map((name) => apart.launch(name));
            await until('status to tell', async () => /Node 1 is duplicate/.test(JSON.stringify(await cluster.ctl('status'))));
            await cluster.killNode(1);
            const refusals = () => cluster.nodes.get(3).story(1000).match(/claim to an address is refused/g)?.length ?? 0;
            const before = refusals();
            await until('two more refusals', () => refusals() >= before + 2);
            await cluster.startNode(1);
            await cluster.lead(1);
            await isUnchanged();
            await Promise.all(copies.map((node) => node.end()));
        });
    }

    await t.test('a node moves only when a majority commits that', async () => {
        await Promise.all([cluster.endNode(2), cluster.endNode(3)]);
        apart.point('node-3', 3, '127.0.0.13');
        await cluster.startNode(3);
        await cluster.nodes.get(1).waitLine(/no majority has committed it/);
        assert.doesNotMatch(cluster.nodes.get(1).story(1000), /node_moved/);
        await cluster.startNode(2);
        await allWell(cluster);
        assert.equal(hostsOf((await cluster.ctl('cluster', 'status')).members)[2], '127.0.0.13');
        assert.match([1, 2].map((n) => cluster.nodes.get(n).story(1000)).join(), /the members of the cluster change/);
    });
});

test('F93_copies_that_announce_the_same_addresses_are_not_heard', async (t) => {
    const apart = await Apart.make(t, { nodes: 3, edges: 1 });
    const { cluster } = apart;
    const all = [1, 2, 3];
    await cluster.startAll();
    const { call } = await customer(cluster);
    await Promise.all(all.map((n) => cluster.endNode(n)));
    for (const n of all) {
        apart.clone(n, `copy-${n}`);
        cpSync(cluster.dataDir(n), apart.path(`copy-${n}/data`), { recursive: true });
        const listen = ['peer', 'client'].map((key) => `${key}_listen = ${apart.address('node-1', n, key).replace('.1:', '.9:')}`);
        apart.edit(`copy-${n}.conf`, '[node]', ['[node]', ...listen].join('\n'));
        // After this start, the copy's messages are newer than those of its original.
        const first = apart.launch(`copy-${n}`);
        await first.waitLine(/"ready"/);
        await first.end();
    }
    await Promise.all(all.map((n) => cluster.startNode(n)));
    all.forEach((n) => apart.launch(`copy-${n}`));
    for (const n of all) {
        await cluster.nodes.get(n).waitLine(/two machines claim to be one node/);
    }
    for (const n of all) {
        await cluster.lead(n);
        assert.equal(await call(1), 200);
    }
    assert.doesNotMatch(all.map((n) => cluster.nodes.get(n).story(1000)).join(), /gone back/);
});

const OWN_HOSTS = ['unshare', '-rm', 'sh', '-c', 'mount --bind "$0" /etc/hosts && exec "$@"'];
const skip = spawnSync(OWN_HOSTS[0], [...OWN_HOSTS.slice(1), '/etc/hosts', 'true']).status !== 0 && 'no namespaces here';

test('F86_a_node_listens_at_the_new_address_of_its_name', { skip }, async (t) => {
    const apart = await Apart.make(t, { nodes: 1, edges: 1 });
    const { cluster } = apart;
    const hosts = apart.path('hosts');
    const status = () => run(OWN_HOSTS[0], [...OWN_HOSTS.slice(1), hosts, cluster.program('holdfastctl'),
        'status', '--wait', '20', '--config', cluster.dir], { check: false });
    apart.point('node-1', 1, 'one.test');
    apart.point('.', 1, 'one.test');
    cluster.launch = () => ({ before: [...OWN_HOSTS, hosts] });
    writeFileSync(hosts, '127.0.0.11 one.test\n');
    await cluster.startNode(1);
    assert.equal((await status()).status, 0);
    writeFileSync(hosts, '127.0.0.12 one.test\n', { flag: 'r+' });
    assert.equal((await status()).status, 0);
});
