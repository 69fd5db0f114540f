// SPDX-License-Identifier: Apache-2.0
// F99: the list of what needs attention says what one more failure would cost.
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import test from 'node:test';
import { Apart } from './lib/apart.mjs';
import { FastClock } from './lib/fast-clock.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';
import { importPrices, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const NEEDS_ATTENTION = 4; // the exit status of `status --check`
const OTHER_DISK = '/dev/shm';
const NO_PROVIDER = 'http://127.0.0.1:9/v1';

const names = ({ attention }) => attention.map(({ kind, subject }) => `${kind} ${subject}`.trim());
const lineOf = async (owner, kind) => (await owner.ctl('status', '--wait', '20')).attention.find((line) => line.kind === kind);

test('status notes a single machine\'s backups until they are on another file system, or copied', {
    skip: statSync(OTHER_DISK).dev === statSync(tmpdir()).dev && 'it needs a second file system',
}, async (t) => {
    const m = new Machine(t, await startMock(t));
    const otherDisk = mkdtempSync(`${OTHER_DISK}/holdfast-`);
    t.after(() => rmSync(otherDisk, { recursive: true }));
    await m.setup(...FREE_PORTS);
    await m.run();
    const isNoted = async () => await lineOf(m, 'local_backup') !== undefined;
    await m.ctl('daily');
    const status = await m.ctl('status', '--check', '--strict', '--wait', '20');
    assert.deepEqual([names(status), status.attention[0].severity, status.backup], [['local_backup'], 'notice', 'ok']);
    await until('the leader to list it', async () => names(await m.ctl('attention')).includes('local_backup'));

    const settings = readFileSync(m.file('node.conf'), 'utf8');
    await m.ctl('backup', '--copied', 'yes');
    await m.ctl('daily');
    assert.equal(await isNoted(), false);
    await m.ctl('backup', '--copied', 'no');
    assert.equal(await isNoted(), true);
    assert.equal(readFileSync(m.file('node.conf'), 'utf8'), settings);
    await assert.rejects(m.ctl('backup', '--copied', 'yes', '--to', otherDisk), /takes neither --daily nor --to/);

    await m.ctl('backup', '--daily', 'on', '--to', m.file('same disk'));
    assert.equal(await isNoted(), true);
    await m.ctl('backup', '--daily', 'on', '--to', otherDisk);
    assert.equal(await isNoted(), true, 'the new folder is still empty');
    await m.ctl('daily');
    assert.equal(await isNoted(), false);
    await m.ctl('backup', '--daily', 'off');
    assert.equal(await isNoted(), true);
});

test('status --check fails while edges cannot reach a node, also the leader, and while two nodes vote', async (t) => {
    let cluster = null;
    t.after(() => cluster.stop());
    const clock = new FastClock(t);
    const apart = await Apart.make(t, { nodes: 3, edges: 3, providerUrl: NO_PROVIDER, env: clock.env });
    ({ cluster } = apart);
    const pass = (ms) => clock.pass(ms, { stepMs: 500 });
    /** Waits for exactly these lines. */
    const listed = (lines, command = ['status']) => until(`${command} to list [${lines}]`, async () => {
        await pass(2000);
        const { json } = await cluster.tryCtl(...command);
        return json.attention && String(names(json)) === String(lines) && json;
    });
    const ofLeader = ['attention', '--org', 'acme']; // The alerts and the dashboard follow this list.
    const exitOf = async (option) => (await cluster.tryCtl('status', option)).status;
    for (const n of [1, 2, 3]) {
        apart.edit(`node-${n}.conf`, /\[raft]\nelection.*\n|$/, '[raft]\nelection_timeout_ms = 2000\n[limits]\ndisk_free_percent = 0\n');
    }
    // The edge gets a wrong TLS name for the node, so each of its connections there fails.
    for (const [edge, node] of [[2, 3], [3, 2], [3, 3]]) {
        apart.edit(`edge-${edge}/cluster.conf`, `node-${node}.ledger.holdfast`, 'wrong.example');
    }
    await cluster.startAll();
    await cluster.lead(1);
    await cluster.ctl('org', 'create', '--name', 'acme');
    await importPrices(cluster, { flat: priced({ input_cost_per_token: '1e-6', output_cost_per_token: '1e-6' }) });

    await listed(['unreachable_node 2', 'unreachable_node 3']);
    await cluster.endEdge(3);
    const status = await listed(['unreachable_node 3']);
    assert.match(status.attention[0].text, /^The edge \S+ cannot reach node 3: \w/);
    assert.deepEqual([status.all_well, await exitOf('--strict'), await exitOf('--check')], [true, 0, NEEDS_ATTENTION]);
    await listed(['unreachable_node 3'], ofLeader);

    await cluster.lead(3);
    const stranded = await listed(['unreachable_node 3']);
    assert.match(stranded.attention[0].text, /cannot reach node 3, which leads: /);
    assert.deepEqual([stranded.edges.length, await exitOf('--check')], [1, NEEDS_ATTENTION]);
    await listed(['unreachable_node 3'], ofLeader);

    await cluster.lead(1);
    await cluster.killNode(3);
    await pass(20_000);
    await listed(['node 3']);
    await listed(['node 3'], ofLeader);

    await cluster.ctl('cluster', 'remove', '--node', '3');
    await listed(['two_voters']);
    await listed(['two_voters'], ofLeader);
    assert.deepEqual([await exitOf('--strict'), await exitOf('--check')], [0, NEEDS_ATTENTION]);
});
