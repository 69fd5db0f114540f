// SPDX-License-Identifier: Apache-2.0
// F118: a cluster mixes only this release and the one before it, whose feature level is the floor.
import assert from 'node:assert/strict';
import { createHash, randomBytes } from 'node:crypto';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { LAST_RELEASE, RELEASES } from '../released/releases.mjs';
import { Cluster } from './lib/cluster.mjs';
import { Load } from './lib/load.mjs';
import { lastReleasePrograms, openFixture } from './lib/released.mjs';
import { Tenant, dollars, edgesReady, importPrices, nodesAgree, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';
import { CODES, REQUEST, STATUS, Wire, bytesOf, command, decode, query, request, uuid7 } from './lib/wire.mjs';

const FLOOR = LAST_RELEASE.level;
const BELOW = RELEASES.findLast(({ level }) => level < FLOOR);
const DIRECT = 1; // the wire version of direct clients
const PRICE = 1_000_003;
const MINUTE_US = 60e6;
const TOO_OLD = new RegExp(`older than ${LAST_RELEASE.version}.*upgrade it`);

const levelOf = async (cluster) => (await cluster.ctl('cluster', 'status')).level;

/** A connection with an edge's certificate, which spends a tenant's money. */
async function spender(t, cluster, tenant) {
    const pem = (name) => readFileSync(join(cluster.dir, 'certs', name));
    const port = Number(cluster.made.ledger[0].split(':')[1]);
    const wire = await Wire.open(port, { ca: pem('client-ca.crt'), cert: pem('edge-1.pem'), key: pem('edge-1.pem'), checkName: false });
    t.after(() => wire.close());
    const cred = createHash('sha256').update((await tenant.key('k')).api_key).digest();
    const org = bytesOf(tenant.org);
    const ask = async (version, kind, items) => {
        const [[answered, status, , , , , , detail], answers] = await wire.ask(request(cluster.made.cluster, kind, items, version));
        return { answered, status, detail, answers };
    };
    return {
        ask,
        async send(version, ...commands) {
            const reply = await ask(version, REQUEST.commands, commands);
            return { ...reply, codes: reply.answers.map((item) => CODES[decode(item[3])[0]]) };
        },
        hold(fields = {}) {
            const [hold, token] = [uuid7(), randomBytes(32)];
            return {
                reserve: command('reserve', { token, ttl_us: MINUTE_US, candidates: [{ amount: 5 * PRICE }], ...fields }, { id: hold, cred }),
                extend: command('extend', { hold, token, amount: PRICE, ttl_us: MINUTE_US }, { org, cred }),
                settle: command('settle', { hold, token, source: 1, cost: PRICE }, { org }),
                release: command('release', { hold, token }, { org }),
            };
        },
    };
}

test('F118 a client from before the floor', async (t) => {
    const cluster = Cluster.make(t, { nodes: 1, edges: 1 });
    await cluster.init();
    await cluster.startNode(1);
    const acme = await Tenant.create(cluster, 'acme', { deposit: '10' });
    const client = await spender(t, cluster, acme);

    await t.test('ends and extends its holds, also in a request with a reserve', async () => {
        const [settled, released, refused] = [client.hold(), client.hold(), client.hold()];
        assert.deepEqual((await client.send(FLOOR, settled.reserve, released.reserve)).codes, ['OK', 'OK']);
        assert.deepEqual((await client.send(BELOW.level, settled.extend)).codes, ['OK']);
        const mixed = await client.send(BELOW.level, settled.settle, refused.reserve, released.release);
        assert.deepEqual([mixed.answered, mixed.codes], [DIRECT, ['OK', 'MALFORMED', 'OK']]);
        assert.deepEqual((await client.send(BELOW.level, settled.settle)).codes, ['OK']);
        assert.equal((await acme.quiet()).usage_nanos, PRICE);
    });

    await t.test('cannot reserve or read, and both it and status say why', async () => {
        for (const version of [2, BELOW.level]) {
            const reserve = await client.send(version, client.hold().reserve);
            const read = await client.ask(version, REQUEST.query, [query('totals')]);
            for (const { status, detail } of [reserve, read]) {
                assert.equal(status, STATUS.bad_frame);
                assert.match(detail, TOO_OLD);
            }
        }
        assert.equal((await client.ask(BELOW.level, REQUEST.status, [])).status, STATUS.done);
        const { attention } = await cluster.ctl('status');
        assert.match(attention.find(({ kind }) => kind === 'old_edge').text, /refuses the edge edge-1 .*older than version/);
        assert.equal((await acme.quiet()).usage_nanos, PRICE);
    });

    await t.test('is told apart from a direct client, which still spends', async () => {
        const direct = client.hold();
        assert.deepEqual((await client.send(DIRECT, direct.reserve)).codes, ['OK']);
        assert.deepEqual((await client.send(DIRECT, direct.settle)).codes, ['OK']);
        assert.match((await client.send(DIRECT, client.hold({ price_version: 1 }).reserve)).detail, TOO_OLD);
        assert.match((await client.ask(DIRECT, REQUEST.query, [query('totals')])).detail, TOO_OLD);
        assert.equal((await acme.quiet()).usage_nanos, 2 * PRICE);
    });
});

test('F118 a command that makes a secret leaves no file while the ledger does not serve', async (t) => {
    const cluster = Cluster.make(t, { nodes: 1, edges: 0 });
    await cluster.init();
    const before = readdirSync(cluster.dir), out = ['--out', join(cluster.dir, 'secret')];
    for (const words of [['token', 'reset'], ['service', 'make', '--name', 'mail', ...out], ['vault', 'replace', '--reason', 'lost', ...out]]) {
        assert.equal((await cluster.tryCtl(...words, '--timeout', '1')).json.error.code, 'unavailable');
        assert.deepEqual(readdirSync(cluster.dir), before);
    }
});

test('F118 the level rises to the floor while a node is down, and that node catches up', async (t) => {
    const { cluster, stored } = await openFixture(t, BELOW.commit);
    await Promise.all([1, 2].map((n) => cluster.startNode(n)));
    assert.equal((await cluster.ctl('org', 'show', '--org', stored.orgs.acme)).name, 'acme');
    await cluster.startNode(3);
    await nodesAgree(cluster);
    assert.equal(await levelOf(cluster), FLOOR);
    const { audit } = await cluster.ctl('audit', '--group');
    assert.equal(audit.filter((row) => row.after === `level ${FLOOR}`).length, 1);
});

test('F118 the last release upgrades and rolls back under load, although its level was never raised', async (t) => {
    const old = lastReleasePrograms();
    const { cluster } = await openFixture(t, BELOW.commit, { bin: old });
    await Promise.all([1, 2, 3].map((n) => cluster.startNode(n)));
    await importPrices(cluster, { flat: priced({ input_cost_per_request: dollars(PRICE) }) });
    const tenant = await Tenant.create(cluster, 'busy', { deposit: '1000' });
    const { api_key: apiKey } = await tenant.key('k');
    await cluster.startEdge(1);
    await edgesReady(cluster);
    await cluster.lead(3);
    assert.equal(await levelOf(cluster), BELOW.level);

    const load = new Load(cluster, [{ apiKey, clients: 20, restMs: 200 }]);
    const replace = async (n, bin) => {
        cluster.bin = bin;
        await cluster.endNode(n);
        await cluster.startNode(n);
        await load.servedMore(40);
    };
    try {
        await load.servedMore(40);
        await replace(1, undefined);
        await until('the first upgraded node to raise the level', async () => await levelOf(cluster) === FLOOR);
        for (const [n, bin] of [[2, undefined], [3, undefined], [1, old], [2, old], [3, old]]) {
            await until('all nodes to answer', async () => (await cluster.ctl('status')).nodes.every(({ reachable }) => reachable));
            await replace(n, bin);
        }
    } finally {
        await load.stop();
    }
    assert.deepEqual(load.answers(), { 200: load.records.length });
    assert.equal((await tenant.quiet()).usage_nanos, load.records.length * PRICE);
    await nodesAgree(cluster);
    assert.equal((await cluster.replay(1)).json.drift_nanos, 0);
});
