// SPDX-License-Identifier: Apache-2.0
// A node that is put back to an old copy of its own data (F43, F51). It does not vote until it has
// caught up, so an acknowledged charge stays. The simulator tries many more orders of events.
import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { firing, serveMetrics } from './lib/rules.mjs';
import { Tenant, chat, dollars, edgesReady, importPrices, nodesAgree, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const PRICE = 1_000_000;
const cluster = Cluster.make({ after }, { nodes: 3, edges: 1 });
await cluster.init();
serveMetrics(cluster, 2);
// Node 1 goes on leading while it is alone. An older version then never gives node 2 its log again.
const conf = join(cluster.dir, 'node-1.conf');
const usual = readFileSync(conf, 'utf8');
writeFileSync(conf, `${usual.replace(/^election_timeout_ms.*/m, '')}\n[raft]\nelection_timeout_ms = 60000\n`);
await cluster.startAll();
writeFileSync(conf, usual);
await importPrices(cluster, { flat: priced({ input_cost_per_request: dollars(PRICE) }) });
const acme = await Tenant.create(cluster, 'acme', { deposit: '10' });
const key = await acme.key('k');
const copy = join(cluster.dir, 'copy');
const nodes = async () => (await cluster.tryCtl('status')).json.nodes;
const well = () => cluster.ctl('status', '--strict', '--wait', '25');
const marked = (n) => existsSync(join(cluster.dataDir(n), 'GONE_BACK'));

/** Returns all that the org was charged, once the ledger has acknowledged it. */
async function charge() {
    await edgesReady(cluster);
    await until('a served call', async () => (await post(cluster.edgeUrl(1), key.api_key, chat('flat'))).status === 200);
    return (await acme.quiet()).usage_nanos;
}

async function takeCopy(n) {
    await nodesAgree(cluster);
    await cluster.endNode(n);
    cpSync(cluster.dataDir(n), copy, { recursive: true });
    await cluster.startNode(n);
    await well();
}

function putBack(n) {
    rmSync(cluster.dataDir(n), { recursive: true });
    renameSync(copy, cluster.dataDir(n));
}

test('F43_F51_a_node_that_has_gone_back_elects_no_leader_that_lacks_a_charge', async () => {
    await takeCopy(2);
    await cluster.lead(1);
    await cluster.killNode(3);
    const charged = await charge(); // nodes 1 and 2 have it
    await cluster.killNode(2);
    putBack(2);
    await cluster.startNode(2);
    await until('node 2 to have heard node 1', async () => {
        const [first, second] = await nodes();
        return second.state === 'gone_back' || second.leader === first.id;
    });
    await cluster.killNode(1); // the only copy of the charge is away
    await cluster.killNode(2);
    await Promise.all([2, 3].map((n) => cluster.startNode(n)));

    // Longer than a node waits for a witness after its start, and than an election takes.
    const { status, json } = await cluster.tryCtl('status', '--wait', '4');
    assert.equal(status, 3, status === 0 && `elected; charged ${(await acme.show()).usage_nanos} of ${charged}`);
    assert.match(json.nodes[1].why, /old copy of its data, and does not vote.*start all of them/);
    await firing(cluster.nodes.get(2), { HoldfastGoneBack: true });

    await cluster.startNode(1);
    await cluster.nodes.get(2).waitLine(/has caught up, and votes again/);
    await well();
    assert.equal(marked(2), false);
    await cluster.killNode(1); // now its vote is needed
    await cluster.leader();
    assert.equal((await acme.show()).usage_nanos, charged);
    await cluster.startNode(1);
});

test('F43_F51_followers_remember_it_across_their_restart_and_a_change_of_leader', async () => {
    await takeCopy(2);
    await cluster.lead(1);
    const charged = await charge();
    await nodesAgree(cluster);
    await until('a round of heartbeats', () => acme.show()); // it tells node 3 what node 2 has
    for (const n of [2, 1, 3]) {
        await cluster.endNode(n);
    }
    putBack(2);
    await Promise.all([2, 3].map((n) => cluster.startNode(n)));
    await cluster.nodes.get(2).waitLine(/gone back to an old copy.*"witness":3/);
    await until('the mark', () => marked(2));
    await cluster.startNode(1);
    await well();
    assert.equal((await acme.show()).usage_nanos, charged);
});

test('F43_F51_if_most_nodes_have_gone_back_the_newest_log_leads', async () => {
    await nodesAgree(cluster);
    await Promise.all([1, 2, 3].map((n) => cluster.endNode(n)));
    [2, 3].forEach((n) => cpSync(cluster.dataDir(n), `${copy}-${n}`, { recursive: true }));
    await Promise.all([1, 2, 3].map((n) => cluster.startNode(n)));
    await cluster.lead(1);
    const charged = await charge();
    await nodesAgree(cluster);
    for (const n of [2, 3]) {
        await cluster.killNode(n);
        renameSync(`${copy}-${n}`, copy);
        putBack(n);
    }
    for (const n of [2, 3]) {
        await cluster.startNode(n);
        await cluster.nodes.get(n).waitLine(/gone back to an old copy/);
    }
    await well();
    assert.equal((await acme.show()).usage_nanos, charged);
});
