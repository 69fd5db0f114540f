// SPDX-License-Identifier: Apache-2.0
// A node never decides with a damaged record, and the manual's repair of drift says what it drops.
import assert from 'node:assert/strict';
import {
    appendFileSync, existsSync, lstatSync, mkdirSync, readFileSync, readdirSync, renameSync, rmSync, symlinkSync, writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { editRecords, flipStateBit, replaceInState, zeroPagesWith } from './lib/state-file.mjs';
import { Tenant, chat, edgesReady, importPrices, mockStats, nodesAgree, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const LIMIT_NANOS = 3_500_000n; // for three calls
const AUDIT_TABLE = 17, BUDGET_TABLE = 8;

function int64(number) {
    const bytes = Buffer.alloc(8);
    bytes.writeBigInt64LE(number);
    return bytes;
}
const raiseLimit = (dataDir, options) => replaceInState(dataDir, int64(LIMIT_NANOS), int64(LIMIT_NANOS ^ (1n << 36n)), options);

/** A cluster whose organisation has spent two of its three calls. */
async function start(t, nodes) {
    const cluster = Cluster.make(t, { nodes, edges: 1 });
    await cluster.init();
    for (let n = 1; n <= nodes; n++) {
        appendFileSync(join(cluster.dir, `node-${n}.conf`), '\n[backup]\ndaily = true\nfolder = backups\n'
            + '[limits]\ncheckpoint_ms = 50\ndisk_free_mb = 8\ndisk_free_percent = 0\n');
    }
    await cluster.startAll();
    await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001' }) });
    const tenant = await Tenant.create(cluster, 'acme', { deposit: '100' });
    const budget = await tenant.budget('org', null, '0.0035');
    const { api_key: apiKey } = await tenant.key('k');
    const call = async (metadata) => (await post(cluster.edgeUrl(1), apiKey, chat('flat', { metadata }))).status;
    await edgesReady(cluster);
    assert.deepEqual([await call(), await call()], [200, 200]);
    await tenant.quiet();
    const scene = {
        cluster, tenant, call, data: cluster.dataDir(1),
        logged: () => readFileSync(join(cluster.dir, 'node-1.log'), 'utf8'),
        /** What the node has made its state from, each time. */
        sources: () => [...scene.logged().matchAll(/made again: check this disk","from":"([^"]*)"/g)].map(([, from]) => from),
        async books() {
            const { limit_nanos: limit, spent_nanos: spent } = await tenant.counter(budget);
            return { limit, spent };
        },
        async restart(meanwhile) {
            await cluster.endNode(1);
            await meanwhile();
            await cluster.startNode(1);
            await cluster.leader();
            await edgesReady(cluster);
        },
    };
    return scene;
}

/** Makes the log's first entries unreadable, and leaves its end alone. */
function damageLog(dataDir) {
    const path = join(dataDir, 'log', readdirSync(join(dataDir, 'log')).find((name) => /^\d+$/.test(name)), 'data.mdb');
    writeFileSync(path, readFileSync(path, 'latin1').replaceAll('acme', 'acne'), 'latin1');
}

const SOUND = { limit: Number(LIMIT_NANOS), spent: 2_000_000 };

test('a single node makes a damaged state again, and keeps every charge', async (t) => {
    const { cluster, tenant, call, data, books, restart, sources, logged } = await start(t, 1);

    await t.test('a flipped limit is made again from the log', async () => {
        await restart(() => raiseLimit(data));
        assert.deepEqual(await books(), SOUND);
        assert.deepEqual(sources(), ['the log']);
    });
    await t.test('a budget with a flipped key does not vanish', async () => {
        await restart(() => editRecords(data, (records) => {
            records.find(({ key }) => key[0] === BUDGET_TABLE).key[5] ^= 1;
        }));
        assert.deepEqual(await books(), SOUND);
        assert.equal(sources().length, 2);
    });
    await t.test('a running node ends when it meets a damaged record', async () => {
        await restart(() => {});
        await until('a checkpoint', async () => (await cluster.ctl('status')).nodes.every((node) => node.checkpoint_index === node.last_index));
        editRecords(data, (records) => {
            records.find(({ key }) => key[0] === AUDIT_TABLE).value[0] ^= 1;
        });
        assert.notEqual((await cluster.tryCtl('audit', '--group', '--timeout', '1')).status, 0);
        assert.match(logged(), /"the node ends".*a record is damaged/);
        await restart(() => {});
        assert.equal(sources().length, 3);
    });
    await t.test('a backup refuses a damaged record', async () => {
        await restart(async () => {
            raiseLimit(data);
            const refused = await cluster.ledger('backup', 1, '--to', join(cluster.dir, 'copy'));
            assert.equal(refused.status, 3);
            assert.match(refused.stderr, /has a damaged record: restart the node/);
            assert.ok(!existsSync(join(cluster.dir, 'copy')));
        });
    });
    await t.test('a zeroed page fails the daily job, which marks the state for the next start', async () => {
        await restart(async () => {
            zeroPagesWith(join(data, 'state/data.mdb'), int64(LIMIT_NANOS));
            const { json } = await cluster.ledger('daily', 1, '--json');
            assert.match(json.problem, /has a damaged record: restart the node/);
            assert.ok(existsSync(join(data, 'state/DAMAGED')));
        });
        assert.deepEqual(await books(), SOUND);
    });
    await t.test('a missing state file is made again', async () => {
        await restart(() => rmSync(join(data, 'state/data.mdb')));
        assert.deepEqual(await books(), SOUND);
    });
    await t.test('without its state directory, the node names rebuild, which loses nothing', async () => {
        await restart(async () => {
            renameSync(join(data, 'state'), join(data, 'state.damaged'));
            const advice = /state is missing.*without losing a charge, run 'holdfast-ledger rebuild/;
            await assert.rejects(cluster.startNode(1), advice);
            assert.match((await cluster.ledger('backup', 1, '--to', join(cluster.dir, 'copy'))).stderr, advice);
            const { status, json } = await cluster.replay(1);
            assert.equal(status, 2);
            assert.match(JSON.stringify(json), advice);
            assert.equal((await cluster.ledger('rebuild', 1)).status, 0);
        });
        assert.deepEqual(await books(), SOUND);
    });
    await t.test('without the first entries, the audited backup and the later log give the state', async () => {
        const { json: { backup } } = await cluster.ledger('daily', 1, '--json');
        assert.equal(await call(), 200);
        await tenant.quiet();
        await restart(() => {
            damageLog(data);
            t.diagnostic(flipStateBit(data));
        });
        assert.equal(sources().at(-1), backup);
        assert.deepEqual(await books(), { ...SOUND, spent: 3_000_000 });
        assert.equal(await call(), 402);
    });
    await t.test('without any source, the node stops, and its first advice loses nothing', async () => {
        const backup = sources().at(-1), away = join(cluster.dir, 'away');
        const advice = new RegExp(`${backup} is missing.*To lose nothing, put a sound copy of the last backup at ${backup}, .*`
            + 'setup --restore.*drops all charges after that backup');
        await restart(async () => {
            renameSync(backup, away);
            raiseLimit(data);
            await assert.rejects(cluster.startNode(1), advice);
            assert.match(logged(), /could not be made again.*"exit":3/);
            const refused = await cluster.ledger('rebuild', 1);
            assert.equal(refused.status, 3);
            assert.match(refused.stderr, advice);
            renameSync(away, backup);
        });
        assert.deepEqual(await books(), { ...SOUND, spent: 3_000_000 });
    });
});

test('a node whose log cannot give its state takes it from the other nodes', async (t) => {
    const { cluster, call, data, books, restart, sources, logged } = await start(t, 3);
    const elsewhere = (part) => join(cluster.dir, `elsewhere-${part}`);
    await nodesAgree(cluster);
    await restart(async () => {
        damageLog(data);
        raiseLimit(data);
        mkdirSync(join(data, 'log.before-seed/earlier'), { recursive: true });
        for (const part of ['log', 'state', 'vote']) {
            renameSync(join(data, part), elsewhere(part));
            symlinkSync(elsewhere(part), join(data, part));
        }
        await assert.rejects(cluster.startNode(1), /holdfast-ledger seed/);
        assert.match(logged(), /log is a link or a mount point/);
        rmSync(join(data, 'log'));
        renameSync(elsewhere('log'), join(data, 'log'));
    });
    assert.deepEqual(sources(), ['the other nodes']);
    assert.ok(existsSync(join(data, 'log.before-seed.1/earlier')), 'the log of an earlier repair stays');
    for (const part of ['state', 'vote']) {
        assert.ok(lstatSync(join(data, part)).isSymbolicLink(), `the folder ${part} stays in its place`);
    }
    await cluster.lead(1);
    assert.deepEqual(await books(), SOUND);
    assert.deepEqual([await call(), await call()], [200, 402]);
    assert.equal((await nodesAgree(cluster)).chains_agree, true);
});

test('rebuild lists the charges that it would drop, and needs consent', async (t) => {
    const { cluster, tenant, call, data, books, restart } = await start(t, 1);
    const daily = (...args) => cluster.ledger('daily', 1, ...args);
    assert.equal((await daily()).status, 0);
    const dropped = /lacks these charges:\n( {2}entry \d+ .* hold \S+ {2}\$0\.001\n){2} {2}2 in all, \$0\.002\n/;
    async function exceedBudget(calls) {
        await restart(() => raiseLimit(data, { forge: true }));
        for (let i = 0; i < calls; i++) {
            assert.equal(await call(), 200);
        }
        await tenant.quiet();
        assert.equal((await daily()).status, 4);
    }
    async function repair() {
        await restart(async () => {
            const refused = await cluster.ledger('rebuild', 1);
            assert.equal(refused.status, 3);
            assert.match(refused.stderr, dropped);
            assert.match(refused.stderr, /add --accept-log; nothing was changed/);
            const done = await cluster.ledger('rebuild', 1, '--accept-log');
            assert.equal(done.status, 0, done.stderr);
            assert.match(done.stderr, dropped);
            rmSync(join(data, 'usage'), { recursive: true });
            assert.equal((await cluster.replay(1, '--usage', join(data, 'usage'))).status, 0);
        });
        assert.deepEqual(await books(), { ...SOUND, spent: 3_000_000 });
        assert.equal(await call(), 402);
    }
    async function clear() {
        const { status, stderr, json } = await daily('--clear-drift', '--json');
        assert.deepEqual([status, json.assumed, json.drift], [0, 0, ''], stderr);
        assert.doesNotMatch(stderr, /warning/);
    }

    await t.test('the steps of the manual end the drift', async () => {
        await exceedBudget(3);
        await repair();
        await clear();
    });
    await t.test('--clear-drift warns of wrong books, which can still be corrected', async () => {
        await exceedBudget(2);
        const accepted = await daily('--clear-drift');
        assert.equal(accepted.status, 0);
        assert.match(accepted.stderr, /warning: the drift is still there.*holdfast-ledger rebuild/);
        await repair();
        assert.equal((await daily()).status, 4);
        await clear();
    });
    await t.test('the list has a call that has not ended yet', async () => {
        await restart(() => raiseLimit(data, { forge: true }));
        const { received } = await mockStats(cluster);
        const hanging = assert.rejects(call({ mock_hang: '1' }));
        await until('the call', async () => (await mockStats(cluster)).received > received);
        await cluster.killEdge(1);
        await hanging;
        await cluster.endNode(1);
        const refused = await cluster.ledger('rebuild', 1);
        assert.equal(refused.status, 3);
        assert.match(refused.stderr, new RegExp(`org ${tenant.org} .* amount not known\\n {2}1 in all`));
    });
});
