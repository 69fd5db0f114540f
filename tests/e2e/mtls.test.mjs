// SPDX-License-Identifier: Apache-2.0
// Who may speak to a ledger node, and what a hostile edge can do: it has a valid certificate, it
// knows the protocol, and it has no credential.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { once } from 'node:events';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { fixedChance } from '../chaos/lib/chance.mjs';
import { Cluster } from './lib/cluster.mjs';
import { pauseProvider } from './lib/paused.mjs';
import { preloading, program } from './lib/place.mjs';
import { Tenant, chat, importPrices, nodesAgree, post, priced } from './lib/tenant.mjs';
import { until, within } from './lib/wait.mjs';
import { COMMANDS, NONE, QUERIES, REQUEST, STATUS, Wire, bytesOf, command, decode, query, request, uuid7 } from './lib/wire.mjs';

const cluster = await Cluster.start({ after }, { nodes: 3, edges: 2 });
await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001' }) });
const tenant = await Tenant.create(cluster, 'victim', { deposit: '10' });
const key = await tenant.key('k');
const certs = (name) => join(cluster.dir, 'certs', name);
const pem = (name) => readFileSync(certs(name));

/** Ports of node 1 by the lines of cluster.conf. */
function port(kind, n = 1) {
    const text = readFileSync(join(cluster.dir, 'cluster.conf'), 'utf8');
    const section = text.split(/^\[/m).find((part) => part.startsWith(`node ${n}]`));
    return Number(new RegExp(`^${kind} = .*:(\\d+)`, 'm').exec(section)[1]);
}
const openssl = spawnSync('openssl', ['version']).status === 0;
const monthAgo = {
    ...('HOLDFAST_CALENDAR_S' in process.env ? {} : preloading('holdfast-calendar.so')), // tests/at-noon preloads it too
    HOLDFAST_CALENDAR_S: String(Number(process.env.HOLDFAST_CALENDAR_S ?? 0) - 30 * 86_400),
};

/** A certificate for a client, by one of the cluster's authorities or one of its own. */
function forged(name, { ca, expired }) {
    const file = (end) => certs(`${name}.${end}`);
    const call = (...args) => {
        const { status, stderr } = spawnSync('openssl', args, { encoding: 'utf8', env: { ...process.env, ...(expired && monthAgo) } });
        assert.equal(status, 0, stderr);
    };
    call('ecparam', '-name', 'prime256v1', '-genkey', '-noout', '-out', file('key'));
    call('req', '-new', '-key', file('key'), '-subj', `/CN=${name}`, '-out', file('csr'));
    writeFileSync(file('ext'), `extendedKeyUsage=clientAuth,serverAuth${ca ? '' : '\nbasicConstraints=CA:TRUE'}\n`);
    call('x509', '-req', '-in', file('csr'), '-out', file('crt'), '-extfile', file('ext'), '-days', '10',
        ...(ca ? ['-CA', certs(`${ca}.crt`), '-CAkey', certs(`${ca}.key`), '-set_serial', String(Date.now())]
            : ['-signkey', file('key')]));
    return { cert: readFileSync(file('crt')), key: readFileSync(file('key')) };
}

const own = (name) => ({ cert: pem(name), key: pem(name) });
const client = { port: port('client'), ca: pem('client-ca.crt'), checkName: false };
const peer = { port: port('peer'), ca: pem('peer-ca.crt'), checkName: false };
const dial = ({ port: to, ...rest }, identity, more) => Wire.open(to, { ...rest, ...identity, ...more });

async function refused(target, identity, more) {
    await assert.rejects(dial(target, identity, more).then((wire) => wire.close()));
}

test('F51_the_client_port_takes_only_its_own_authoritys_certificates', { skip: !openssl && 'no openssl' }, async () => {
    const edge = await dial(client, own('edge-1.pem')); // so that a refusal below means the identity
    await edge.close();
    await refused(client, {});
    await refused(client, own('node-1.pem')); // a peer's
    await refused(client, forged('stranger', {}));
    await refused(client, forged('web', { ca: 'web-ca' }));
    await refused(client, forged('late', { ca: 'client-ca', expired: true }));
    const timely = await dial(client, forged('timely', { ca: 'client-ca' })); // the forger's own check
    await timely.close();
});

test('F51_the_peer_port_takes_only_its_own_authoritys_certificates', { skip: !openssl && 'no openssl' }, async () => {
    const node = await dial(peer, own('node-2.pem'));
    await node.close();
    await refused(peer, {});
    await refused(peer, own('edge-1.pem')); // an edge cannot speak as a peer
    await refused(peer, own('ctl.pem'));
    await refused(peer, forged('impostor', {}));
    await refused(peer, forged('past', { ca: 'peer-ca', expired: true }));
});

/** Each certificate of a chain costs a signature: a long one kept a node busy for seconds. */
test('F51_a_long_chain_of_certificates_is_not_checked', { skip: !openssl && 'no openssl' }, async () => {
    const { cert, key: own } = forged('chain', {});
    await refused(client, { cert: Buffer.concat(Array(100).fill(cert)), key: own });
    await cluster.nodes.get(1).waitLine(/certificates are too many/);
});

test('F51_a_dialer_refuses_a_node_of_another_name', async (t) => {
    const conf = join(cluster.dir, 'cluster.conf');
    const text = readFileSync(conf, 'utf8');
    const misnamed = text.replace(/^client_name = .*$/gm, 'client_name = somebody.else');
    const names = /^client_name = (\S+)$/m.exec(text);
    const other = names ? misnamed : text.replace(/^client = (.*)$/gm, 'client = $1\nclient_name = somebody.else');
    t.after(() => writeFileSync(conf, text));
    writeFileSync(conf, other);
    const { status, stdout, stderr } = await cluster.tryCtl('status');
    assert.notEqual(status, 0);
    const nodes = stdout ? JSON.parse(stdout).nodes : [];
    assert.ok(nodes.every((node) => !node.reachable), stderr);
});

// --- revoked certificates ---

const call = (edge) => post(cluster.edgeUrl(edge), key.api_key, chat('flat'));
const revokedList = certs('revoked.txt');

const refusedEdges = async () => (await cluster.ctl('status')).refused_edges.map(({ name, cause }) => `${name} ${cause}`);

/** Opens a relay to the port that spoils the client's proof of its key, which is the message CertificateVerify. */
async function withoutProof(t, target) {
    const HANDSHAKE = 22, CERTIFICATE_VERIFY = 15, HEAD = 5;
    const relay = createServer((from) => {
        const to = connect(target.port, '127.0.0.1');
        let bytes = NONE;
        to.on('error', () => from.destroy()).pipe(from);
        from.on('error', () => to.destroy()).on('data', (more) => {
            bytes = Buffer.concat([bytes, more]);
            while (bytes.length >= HEAD && bytes.length >= HEAD + bytes.readUInt16BE(3)) {
                const record = bytes.subarray(0, HEAD + bytes.readUInt16BE(3));
                if (record[0] === HANDSHAKE && record[HEAD] === CERTIFICATE_VERIFY) {
                    record[record.length - 1] ^= 1;
                }
                to.write(record);
                bytes = bytes.subarray(record.length);
            }
        });
    });
    await once(relay.listen(0, '127.0.0.1'), 'listening');
    t.after(() => relay.close());
    return { ...target, port: relay.address().port };
}

test('F93_only_an_edge_with_proof_of_its_key_is_listed_as_refused_and_the_list_is_bounded', { skip: !openssl && 'no openssl' }, async (t) => {
    const leader = await cluster.leader();
    const follower = { ...client, port: port('client', leader === 1 ? 2 : 1) };
    const expired = (name, ca = 'client-ca') => forged(`${name}.holdfast`, { ca, expired: true });
    await cluster.ctl('certs', 'init', '--out', join(cluster.dir, 'strange')); // Its CAs have the same names.
    await refused(follower, expired('edge-20.edge', '../strange/client-ca'));
    await refused(follower, expired('edge-21.edge', null));
    await refused(follower, expired('edge-22.edge', 'peer-ca'));
    await refused(await withoutProof(t, follower), expired('edge-23.edge'));
    await refused(follower, expired('alice.ctl'));
    await refused(follower, expired('edge-24;x.edge'));
    assert.deepEqual(await refusedEdges(), []);

    const edges = Array.from({ length: 13 }, (_, i) => `edge-${30 + i}`);
    const identities = edges.map((name) => expired(`${name}.edge`));
    for (const identity of [identities[0], ...identities]) {
        await refused(follower, identity);
    }
    assert.deepEqual(await refusedEdges(), edges.slice(0, 12).map((name) => `${name} expired`));
});

test('F51_a_revoked_edge_is_cut_off_and_the_others_go_on', async (t) => {
    const first = readFileSync(revokedList, 'utf8');
    t.after(() => writeFileSync(revokedList, first));
    const captured = await dial(client, own('edge-2.pem'));
    assert.equal((await call(2)).status, 200);
    await cluster.ctl('certs', 'revoke', 'edge-2', '--out', join(cluster.dir, 'certs'));
    await within('the open connection to end', captured.closed, 5_000);
    await until('calls through the revoked edge to end', async () => (await call(2)).status === 503,
        { deadlineMs: 10_000 });
    await refused(client, own('edge-2.pem'));
    assert.equal((await call(1)).status, 200);

    // A list that cannot be read: the nodes keep the one they have, and do not start with it.
    writeFileSync(revokedList, 'nonsense\n');
    const node = cluster.nodes.get(1);
    node.child.kill('SIGHUP');
    await node.waitLine(/revoked keys not read.*revoked.txt:1: expected 64 hex digits/);
    await refused(client, own('edge-2.pem'));
    const checked = spawnSync(program('holdfast-ledger'), ['--check', '--config', join(cluster.dir, 'node-1.conf')],
        { encoding: 'utf8' });
    assert.equal(checked.status, 2);
    assert.match(checked.stderr, /revoked.txt:1: expected 64 hex digits/);

    writeFileSync(revokedList, first);
    await until('the edge to be served again', async () => (await call(2)).status === 200);
});

// --- a hostile edge ---

const victim = bytesOf(tenant.org);
const wrong = randomBytes(32);

/** Every node's applied index goes on, the leader is the same, nobody restarted, money is served. */
async function unharmed(leader) {
    const answer = await within('a call', post(cluster.edgeUrl(1), key.api_key, chat('flat')), 10_000);
    assert.equal(answer.status, 200, answer.body.toString());
    for (const [n, node] of cluster.nodes) {
        assert.equal(node.exit, null, `node ${n}\n${node.story()}`);
    }
    if (leader) {
        assert.equal((await cluster.ctl('status')).leader, leader);
    }
}

const toNode = (n) => dial({ ...client, port: port('client', n) }, own('edge-1.pem'));
/** The leader's port: the commands of a hostile edge are to reach the machine. */
const toLeader = async () => toNode(await cluster.leader());

test('F51_without_a_credential_nothing_is_read', async () => {
    const wire = await toLeader();
    const OPEN = new Set(['prices', 'totals', 'courier', 'heads', 'providers', 'edges']); // without any org's figures
    for (const cred of [NONE, wrong]) {
        for (const org of [NONE, victim]) {
            for (const kind of Object.keys(QUERIES)) {
                const [[, status], [bytes]] = await wire.ask(
                    request(cluster.made.cluster, REQUEST.query, [query(kind, { org, cred })]));
                assert.equal(status, STATUS.done);
                const [code, , rows] = decode(bytes);
                const namesNoOrg = kind === 'attention' && cred === NONE && org === NONE; // attention.test.mjs checks its rows
                assert.ok(OPEN.has(kind) || namesNoOrg || (code !== 0 && rows.length === 0), `query ${kind}: code ${code}`);
            }
        }
    }
    await wire.close();
});

test('F51_without_a_credential_nothing_is_done', async () => {
    const before = await tenant.show();
    const wire = await toLeader();
    const hold = uuid7();
    const bodies = { // the other commands are sent with empty fields
        genesis: { cluster: bytesOf(cluster.made.cluster), machine: 1, seed: wrong, operator_hash: wrong },
        org_create: { name: 'mine', billing_day: 1, allow_unpriced: true },
        org_pause: { reason: 'because' },
        team_create: { name: 'mine' },
        key_create: { public: 'abcdefgh', secret: wrong, label: 'mine' },
        deposit: { amount: 1_000_000_000, reason: 'mine' },
        budget_put: { limit: 1, status: 402 },
        price_import: { version: 2, source: 'mine', last: true },
        reserve: { token: wrong, price_version: 1, ttl_us: 60_000_000, candidates: [{ model: 'flat', amount: 1 }] },
        settle: { hold, token: wrong, source: 1, cost: 1 },
        release: { hold, token: wrong },
        extend: { hold, token: wrong, ttl_us: 60_000_000 },
    };
    for (const name of Object.keys(COMMANDS)) {
        for (const cred of [NONE, wrong]) {
            for (const org of [NONE, victim]) {
                const [[, status], items] = await wire.ask(request(cluster.made.cluster, REQUEST.commands,
                    [command(name, bodies[name], { org, cred })]));
                assert.equal(status, STATUS.done, `${name} did not reach the machine`);
                assert.notEqual(decode(items[0][3])[0], 0, `${name} was done`);
            }
        }
    }
    await wire.close();
    assert.deepEqual(await tenant.show(), before);
});

test('F51_a_hold_is_closed_only_by_who_has_its_token', async (t) => {
    const provider = pauseProvider(t, cluster);
    const slow = post(cluster.edgeUrl(1), key.api_key, chat('flat'));
    const open = await until('an open hold', async () => (await tenant.show()).open_holds > 0);
    assert.ok(open);
    const log = await cluster.replay(await cluster.leader(), '--log');
    const lines = log.stdout.trim().split('\n').map((line) => JSON.parse(line));
    const reserve = lines.findLast((line) => line.command?.command === 'reserve' && line.result.code === 'OK');
    const hold = bytesOf(reserve.command.head.id);
    const wire = await toLeader();
    for (const [kind, body] of [['settle', { hold, token: wrong, source: 1, cost: 9 }], ['release', { hold, token: wrong }]]) {
        const [[, status], items] = await wire.ask(
            request(cluster.made.cluster, REQUEST.commands, [command(kind, body, { org: victim })]));
        assert.equal(status, STATUS.done);
        assert.equal(decode(items[0][3])[0], 36); // UNAUTHORISED_HOLD
    }
    await wire.close();
    provider.resume();
    assert.equal((await slow).status, 200);
});

test('F51_malformed_frames_are_answered_and_stop_nobody', async () => {
    const leader = await cluster.leader();
    const wire = await toLeader();
    const good = request(cluster.made.cluster, REQUEST.commands, [command('deposit', { amount: 1 })]);
    const [[, foreign]] = await wire.ask(request('018f3c2e-7a10-7cc2-9a51-0a1b2c3d4e5f', REQUEST.status));
    assert.equal(foreign, STATUS.wrong_cluster);
    const draw = fixedChance(1);
    let bad = 0;
    for (let i = 0; i < 2000; i++) {
        const bytes = Buffer.from(i % 4 === 0 ? Array.from({ length: 1 + (i % 300) }, () => draw.below(256)) : good);
        for (let edits = 1 + (i % 5); i % 4 !== 0 && edits > 0; edits--) {
            bytes[draw.below(bytes.length)] = draw.below(256);
        }
        const [[, status]] = await wire.ask(i % 7 === 0 ? bytes.subarray(0, bytes.length / 2) : bytes);
        bad += status === STATUS.bad_frame ? 1 : 0;
    }
    assert.ok(bad > 500, `${bad} frames were called bad`);
    await wire.close();
    await unharmed(leader);
});

test('F51_huge_frames_end_their_connection_only', async () => {
    const leader = await cluster.leader();
    for (const length of [2 ** 20 + 1, 2 ** 31, 2 ** 32 - 1]) {
        const wire = await toLeader();
        wire.promise(length);
        await within(`a frame of ${length} bytes to be cut off`, wire.closed, 10_000);
    }
    await unharmed(leader);
});

function residentMiB(pid) {
    return Number(/VmRSS:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1]) / 1024;
}

test('F51_slow_frames_and_idle_connections_keep_nobody_waiting', { timeout: 120_000 }, async (t) => {
    const leader = await cluster.leader();
    const { pid } = cluster.nodes.get(leader);
    const before = residentMiB(pid);
    const slow = [];
    for (let i = 0; i < 200; i++) { // each has begun a frame of a MiB
        const wire = await toNode(leader);
        wire.promise(2 ** 20, Buffer.alloc(16));
        slow.push(wire);
    }
    const idle = await Promise.all(Array.from({ length: 300 }, async () => { // not even TLS
        const socket = connect(port('client', leader), '127.0.0.1').on('error', () => {});
        await once(socket, 'connect');
        return socket;
    }));
    await unharmed(leader);
    t.diagnostic(`200 slow frames, 300 idle connections: ${Math.round(before)} -> ${Math.round(residentMiB(pid))} MiB`);
    await Promise.all(slow.map((wire) => wire.close()));
    idle.forEach((socket) => socket.destroy());
    await unharmed(leader);
});

test('F51_a_node_without_a_free_descriptor_takes_up_again', { timeout: 120_000 }, async (t) => {
    const leader = await cluster.leader();
    const { pid } = cluster.nodes.get(leader);
    const limit = 200;
    const set = (n) => spawnSync('prlimit', ['--pid', String(pid), `--nofile=${n}:`]);
    if (set(limit).status !== 0) {
        t.skip('no prlimit');
        return;
    }
    const idle = [];
    for (let i = 0; i < limit + 50; i++) {
        const socket = connect(port('client', leader), '127.0.0.1').on('error', () => {});
        await Promise.race([once(socket, 'connect'), once(socket, 'close')]);
        idle.push(socket);
    }
    idle.forEach((socket) => socket.destroy());
    await until('a call to be served again', async () =>
        (await post(cluster.edgeUrl(1), key.api_key, chat('flat'))).status === 200);
    for (const [n, node] of cluster.nodes) {
        assert.equal(node.exit, null, `node ${n}\n${node.story()}`);
    }
});

test('F51_who_never_reads_its_answers_keeps_nobody_waiting', { timeout: 120_000 }, async (t) => {
    const leader = await cluster.leader();
    const deaf = [];
    for (let i = 0; i < 40; i++) {
        const wire = await toNode(leader);
        wire.socket.pause();
        for (let k = 0; k < 200; k++) {
            wire.post(request(cluster.made.cluster, REQUEST.status));
        }
        deaf.push(wire);
    }
    const started = performance.now();
    await unharmed(leader);
    t.diagnostic(`a call beside 40 connections that do not read: ${Math.round(performance.now() - started)} ms`);
    await Promise.all(deaf.map((wire) => wire.close()));
    await unharmed(leader);
});

test('F51_F4_after_all_that_the_books_are_right', async () => {
    const org = await tenant.quiet({ deadlineMs: 60_000 });
    assert.equal(org.held_nanos, 0);
    await nodesAgree(cluster);
    for (const n of [1, 2, 3]) {
        const { status, stderr } = await cluster.replay(n);
        assert.equal(status, 0, stderr);
    }
});
