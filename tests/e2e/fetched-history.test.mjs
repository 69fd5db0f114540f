// SPDX-License-Identifier: Apache-2.0
// A seeded node fetches the older log from the other nodes, so the history outlives its machines (F87).
// tests/unit/test_history.c has the kills at each step, and the sources that trim or are damaged.
import assert from 'node:assert/strict';
import { appendFileSync, copyFileSync, cpSync, existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { fixedChance } from '../chaos/lib/chance.mjs';
import { Power } from '../chaos/lib/power.mjs';
import { Shim } from '../chaos/lib/shim.mjs';
import { Cluster } from './lib/cluster.mjs';
import { Load } from './lib/load.mjs';
import { temporary } from './lib/place.mjs';
import { openFixture } from './lib/released.mjs';
import { Tenant, dollars, importPrices, nodesAgree, priced } from './lib/tenant.mjs';
import { until, within } from './lib/wait.mjs';

const PRICE = 1_500_000;
const NODES = [1, 2, 3];

async function succeeds(command) {
    const answer = await command;
    assert.equal(answer.status, 0, answer.stdout + answer.stderr);
    return answer;
}

const configure = (cluster, n, text) => appendFileSync(join(cluster.dir, `node-${n}.conf`), `\n${text}\n`);
const fetched = (cluster) => cluster.ctl('status', '--wait', '25', '--history');
const firsts = (status) => status.nodes.map((node) => node.first_index);
const warnings = (status) => status.attention.filter((line) => line.kind === 'history').map((line) => line.text);

async function replace(cluster, n) {
    await cluster.endNode(n);
    rmSync(cluster.dataDir(n), { recursive: true });
    await succeeds(cluster.ledger('seed', n));
    await cluster.startNode(n);
}

async function restart(cluster, n) {
    await cluster.endNode(n);
    await cluster.startNode(n);
}

/** A stopped cluster of 0.12.0, whose seeded nodes lack the history. */
const seededByOld = async (t, name) => (await openFixture(t, '671ea86', { name })).cluster;

async function startNodes(cluster) {
    await Promise.all(NODES.map((n) => cluster.startNode(n)));
    await cluster.leader();
}

test('F87_the_history_outlives_three_replacements_under_calls_and_a_restore', async (t) => {
    const cluster = await Cluster.start(t, { edges: 1 });
    await importPrices(cluster, { flat: priced({ input_cost_per_request: dollars(PRICE) }) });
    const acme = await Tenant.create(cluster, 'acme', { deposit: '500' });
    const load = new Load(cluster, [{ apiKey: (await acme.key('k')).api_key, clients: 2, restMs: 25 }]);
    t.after(() => load.stop());
    const { history_since: since } = await fetched(cluster);
    assert.ok(Date.parse(since) <= Date.now());
    for (const n of NODES) {
        await load.servedMore(20);
        await replace(cluster, n);
        const status = await fetched(cluster);
        assert.deepEqual([status.history_first, status.history_since, status.history_copies], [1, since, 3]);
    }
    await load.stop();
    assert.deepEqual(Object.keys(load.answers()), ['200']);
    await acme.quiet();
    await nodesAgree(cluster);
    const provesEveryCall = async (of, n) => {
        const { json: { orgs } } = await succeeds(of.replay(n));
        assert.equal(orgs[0].accounts_with_tail_nanos.usage, load.served.length * PRICE);
    };
    for (const n of NODES) {
        await provesEveryCall(cluster, n);
    }

    const backup = join(temporary(t), 'backup');
    await succeeds(cluster.ledger('backup', 3, '--to', backup));
    await cluster.stop();
    const restored = Cluster.make(t, { edges: 0 });
    await restored.init();
    copyFileSync(join(cluster.dir, 'operator.token'), join(restored.dir, 'operator.token'));
    for (const n of NODES) {
        await succeeds(restored.ledger('restore', n, '--from', backup));
        restored.started.add(n);
    }
    await restored.startAll();
    await replace(restored, 2);
    await fetched(restored);
    await provesEveryCall(restored, 2);
});

test('F87_nodes_without_room_for_the_history_vote_and_status_names_the_only_copy', async (t) => {
    const shim = new Shim(temporary(t), 'disk');
    const cluster = Cluster.make(t, { edges: 0, launch: (n) => (n === 1 ? {} : { env: shim.env }) });
    await cluster.init();
    NODES.forEach((n) => configure(cluster, n, '[limits]\ndisk_free_mb = 200\ndisk_free_percent = 0'));
    await cluster.startAll();
    await cluster.ctl('org', 'create', '--name', 'acme');
    shim.free(500 << 20);
    for (const n of [2, 3]) {
        await replace(cluster, n);
        await cluster.ctl('status', '--wait', '25', '--strict');
    }
    await until('three warnings', async () => warnings(await cluster.ctl('status')).length === 3);
    const { status, json } = await cluster.tryCtl('status', '--history');
    assert.equal(status, 4);
    assert.deepEqual(warnings(json), [
        `Only node 1 has the log entries 1 to ${Math.min(...firsts(json).slice(1)) - 1}.`,
        ...[2, 3].map((n) => `Node ${n} cannot fetch the history: its disk has 500 MB free, and 528 MB must stay free.`)]);

    await cluster.endNode(1);
    await cluster.ctl('org', 'create', '--name', 'decided-by-the-seeded-nodes');
    assert.equal((await cluster.tryCtl('status', '--history')).status, 4);
    await cluster.startNode(1);
    shim.mend();
    const after = await until('the history', async () => {
        const now = await cluster.ctl('status');
        return now.history_complete && now;
    }, { deadlineMs: 90_000 });
    assert.deepEqual([firsts(after), warnings(after)], [[1, 1, 1], []]);
});

test('F94_under_a_retention_status_says_how_to_copy_the_only_log', async (t) => {
    const cluster = await seededByOld(t, 'two-seeded');
    configure(cluster, 1, '[log]\narchive = archive-1');
    for (const n of NODES) {
        configure(cluster, n, '[log]\nkeep_hours = 72\ntrim_unarchived = true');
    }
    await startNodes(cluster);
    const chosen = await cluster.ctl('status', '--strict', '--wait', '25');
    const line = `Only node 1 has the log entries 1 to ${chosen.nodes[1].first_index - 1}.`;
    assert.deepEqual(warnings(chosen), [], 'the others are set to keep no copy');
    const { status, json } = await cluster.tryCtl('status', '--history');
    assert.deepEqual([status, warnings(json)], [4, [line]]);

    configure(cluster, 2, '[log]\narchive = archive-2');
    await restart(cluster, 2);
    const wanted = await until('a warning', async () => (await cluster.ctl('status', '--wait', '25')).attention.find(({ kind }) => kind === 'history'));
    assert.equal(wanted.text, line);
    assert.match(wanted.advice, /^Back up node 1, and copy the backup's 'log' directory to the machine of node 2\./);
    const backup = join(temporary(t), 'backup');
    await succeeds(cluster.ledger('backup', 1, '--to', backup));
    await cluster.endNode(2);
    rmSync(join(cluster.dir, 'archive-2'), { recursive: true, force: true });
    cpSync(join(backup, 'log'), join(cluster.dir, 'archive-2'), { recursive: true });
    await cluster.startNode(2);
    await succeeds(cluster.replay(2, '--archive', join(cluster.dir, 'archive-2')));

    for (const one of [cluster, await Cluster.start(t, { nodes: 1, edges: 0 })]) {
        const after = await fetched(one);
        assert.deepEqual([after.history_first, after.history_copies, warnings(after)], [1, 1, []]);
    }
    await replace(cluster, 3);
    assert.equal((await fetched(cluster)).history_copies, 2);
});

test('F87_nodes_that_an_earlier_release_seeded_fetch_the_history', async (t) => {
    const cluster = await seededByOld(t, 'two-seeded');
    assert.equal((await cluster.replay(3)).status, 2);
    await startNodes(cluster);
    const status = await fetched(cluster);
    assert.deepEqual([firsts(status), warnings(status)], [[1, 1, 1], []]);
    await succeeds(cluster.replay(3));
});

test('F87_history_that_was_lost_before_the_upgrade_needs_no_attention', async (t) => {
    const cluster = await seededByOld(t, 'all-seeded');
    await startNodes(cluster);
    const status = await fetched(cluster);
    assert.ok(status.history_first > 1);
    assert.deepEqual([status.history_copies, warnings(status)], [3, []]);
    assert.ok(NODES.every((n) => !existsSync(join(cluster.dataDir(n), 'history'))));
});

test('F87_a_power_cut_in_each_step_of_the_fetching_loses_nothing', async (t) => {
    const random = fixedChance(87);
    const cluster = Cluster.make(t, { edges: 0 });
    const power = new Power(cluster);
    await cluster.init();
    await cluster.startAll();
    await cluster.ctl('org', 'create', '--name', 'acme');
    await power.cut();
    await Promise.all([1, 2].map((n) => cluster.startNode(n)));
    rmSync(cluster.dataDir(3), { recursive: true });
    await succeeds(cluster.ledger('seed', 3));
    for (const flush of ['sync */log/history-*[0-9]/data.mdb', 'write */log/history-*[0-9]/data.mdb', 'sync */history/work/state/data.mdb',
        'write */history/work/state/data.mdb', 'sync */log']) {
        power.failIn(flush);
        await cluster.startNode(3);
        assert.equal((await within(flush, cluster.nodes.get(3).exited, 60_000)).signal, 'SIGKILL');
        await power.cut(random);
        await Promise.all([1, 2].map((n) => cluster.startNode(n)));
    }
    await cluster.startNode(3);
    assert.deepEqual(firsts(await fetched(cluster)), [1, 1, 1]);
    await succeeds(cluster.replay(3));
});
