// SPDX-License-Identifier: Apache-2.0
// holdfast-ledger prepare: an empty directory becomes a new ledger only if all nodes agree, and only
// for a time. The tests are the steps of one cluster's life.
import assert from 'node:assert/strict';
import { existsSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { program, temporary } from './lib/place.mjs';
import { Program } from './lib/process.mjs';

const cluster = Cluster.make({ after }, { nodes: 3, edges: 1 });
await cluster.init();
const ALLOWED = ['--new-until', '2999-01-01'];
const prepare = (n, ...args) => new Program(program('holdfast-ledger'),
    ['prepare', '--config', join(cluster.dir, `node-${n}.conf`), ...args]);
const lose = (n) => rmSync(cluster.dataDir(n), { recursive: true });
const orgs = async () => (await cluster.ctl('org', 'list')).orgs.map((org) => org.name);

async function start(n, ...args) {
    const preparing = prepare(n, ...args);
    assert.equal((await preparing.exited).code, 0, preparing.story());
    assert.ok(existsSync(join(cluster.dataDir(n), 'vote')));
    await cluster.startNode(n);
    return preparing.lines.join('\n');
}

/** All of these nodes wait for that reason, write nothing, and end at SIGTERM. */
async function allWait(nodes, reason, ...args) {
    const waiting = nodes.map((n) => prepare(n, ...args));
    await Promise.all(waiting.map((one) => one.waitLine(reason)));
    for (const [i, one] of waiting.entries()) {
        assert.equal((await one.end()).code, 1);
        assert.ok(!existsSync(cluster.dataDir(nodes[i])));
    }
}

test('a node that does not answer is not taken for empty', () =>
    allWait([1, 2], /has no ledger; waiting for \d+ s: node 3: /, ...ALLOWED));

test('three empty nodes begin no ledger after the time', () =>
    allWait([1, 2, 3], /no node has a ledger, and --new-until does not allow/, '--new-until', '2020-01-01'));

test('three empty nodes begin a ledger before it', async () => {
    await Promise.all([1, 2, 3].map((n) => start(n, ...ALLOWED)));
    await cluster.leader();
    await cluster.ctl('org', 'create', '--name', 'acme');
});

test('a node keeps its directory, and is seeded if it has lost it', async () => {
    await cluster.killNode(2);
    assert.match(await start(2, '--json', ...ALLOWED), /"unchanged"/);
    await cluster.killNode(2);
    lose(2);
    assert.match(await start(2, ...ALLOWED), /verified at entry/);
    await cluster.ctl('status', '--strict', '--wait', '30');
});

test('a service takes a token that was made before the cluster', async (t) => {
    const file = join(temporary(t), 'token');
    const make = (...more) => cluster.tryCtl('service', 'make', '--name', 'courier', '--from', file, ...more);
    writeFileSync(file, 'short\n');
    assert.match((await make()).stderr, /at least 32 characters/);
    writeFileSync(file, `${crypto.randomUUID()}\n`);
    assert.match((await make('--out', `${file}.new`)).stderr, /not both/);
    assert.equal((await make()).status, 0);
    assert.equal((await cluster.ctl('whoami', '--token-file', file)).role, 'service');
});

test('two empty nodes do not outvote the one that has the ledger, and see a directory come back', async () => {
    await cluster.lead(1); // for a moment it still says that it leads
    await Promise.all([2, 3].map((n) => cluster.killNode(n)));
    const kept = `${cluster.dataDir(2)}.kept`;
    renameSync(cluster.dataDir(2), kept);
    lose(3);
    await allWait([2, 3], /node 1 has a ledger, but no node leads/, ...ALLOWED);
    const third = start(3, ...ALLOWED);
    const second = prepare(2, ...ALLOWED);
    await second.waitLine(/waiting/);
    renameSync(kept, cluster.dataDir(2));
    assert.equal((await second.exited).code, 0);
    await cluster.startNode(2);
    assert.match(await third, /verified at entry/);
    assert.deepEqual(await orgs(), ['acme']);
});
