// SPDX-License-Identifier: Apache-2.0
// F113: a reload replaces the edge's process, and no call notices. The test takes the part of systemd.
// Every call costs one cent, so even the charge of a killed stream must equal its bill.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { join } from 'node:path';
import test, { after, afterEach, beforeEach } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { FastClock, MINUTE_MS } from './lib/fast-clock.mjs';
import { GatedProvider, Reload, ended, install } from './lib/hand-over.mjs';
import { freePorts, program } from './lib/place.mjs';
import { Program, run } from './lib/process.mjs';
import { hangUp, replace } from './lib/reload.mjs';
import { childrenOf, isAlive } from './lib/set-up.mjs';
import { Tenant, chat, edgesReady, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const CENT = 10_000_000;
const provider = new GatedProvider();
const clock = new FastClock({ after });
const cluster = Cluster.make({ after }, { nodes: 1, edges: 1, env: clock.env, providerUrl: await provider.listen({ after }), initArgs: ['--web-port', '0'] });
await cluster.init();
await cluster.startNode(1);
await cluster.leader();
await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.01', max_input_tokens: 1000 }) });

const [metricsPort, otherPort] = await freePorts(2);
const url = cluster.edgeUrl(1);
const command = join(cluster.dir, 'holdfast-edge');
const conf = join(cluster.dir, 'edge-1.conf');
const original = readFileSync(conf, 'utf8').replace('workers = 1\n', '');
const configure = (keys, text = original) => replace(conf, text.replace('[edge]\n', `[edge]\nmetrics = 127.0.0.1:${metricsPort}\n${keys}\n`));
const upgrade = () => install(program('holdfast-edge'), command);
const signalNode = (name) => cluster.nodes.get(1).signal(name);
let tenant, key, first, serving, reloads;

async function startEdge() {
    await cluster.startEdge(1, { instead: command });
    await edgesReady(cluster);
    first = cluster.edges.get(1);
    serving = first.pid;
}

beforeEach(async (t) => {
    upgrade();
    configure('workers = 2');
    await startEdge();
    tenant = await Tenant.create(cluster, t.name.slice(0, 60).replaceAll(/\W/g, '-'), { deposit: '1000' });
    key = await tenant.key('k');
    provider.billed = 0;
    reloads = [];
});

afterEach(async () => {
    signalNode('SIGCONT');
    provider.finish();
    for (const pid of reloads.map((one) => one.find('taking_over')?.pid).filter(isAlive)) {
        process.kill(pid, 'SIGKILL');
        await ended(pid);
    }
    await cluster.killEdge(1);
});

function beginReload(env = {}) {
    reloads.push(new Reload({ command, conf, pid: serving, env: { ...cluster.env, ...env } }));
    return reloads.at(-1);
}

/** Returns the ID of the old process. */
async function handOver(env) {
    const [old, reload] = [serving, beginReload(env)];
    assert.equal(await reload.status, 0, reload.output.story());
    serving = (await reload.logged('took_over')).pid;
    assert.deepEqual(reload.output.lines.filter((line) => /"pid":.*"pid":/.test(line)), []);
    return old;
}

async function assertReloadFails(status, cause) {
    const reload = beginReload();
    assert.equal(await reload.status, status);
    await reload.says(cause);
}

const call = (agent = false, apiKey = key.api_key) => post(url, apiKey, chat('flat'), { agent });
const isWhole = ({ body }) => body.includes('data: [DONE]') && !body.includes('holdfast ended');
const scrape = async () => (await fetch(`http://127.0.0.1:${metricsPort}/metrics`, { headers: { connection: 'close' } })).text();

/** Starts a stream, and returns {answer} when it has shown text. */
async function stream() {
    const { promise: begun, resolve } = Promise.withResolvers();
    const answer = post(url, key.api_key, chat('flat', { stream: true }), { agent: false, onData: resolve });
    await Promise.race([begun, answer]);
    return { answer };
}

async function assertStreamsEndWhole(streams) {
    provider.finish();
    for (const { answer } of streams) {
        assert.ok(isWhole(await answer), (await answer).body.toString());
    }
}

/** Runs `work` beside clients that never retry, on new and on kept connections. */
async function underLoad(work) {
    const kept = new Agent({ keepAlive: true });
    let done = false;
    const failures = [];
    const clients = [false, false, kept, kept].map(async (agent) => {
        while (!done) {
            const { status, message, body } = await call(agent).catch((error) => error);
            if (status !== 200) {
                failures.push(message ?? body.toString());
            }
        }
    });
    try {
        await work();
    } finally {
        done = true;
        await Promise.all(clients);
        kept.destroy();
    }
    assert.deepEqual(failures, []);
}

async function assertChargesEqualBill() {
    assert.ok(provider.billed > 0);
    assert.equal((await tenant.quiet()).usage_nanos, provider.billed * CENT);
}

test('F113 any change is applied under load, until four old processes run', async (t) => {
    const streams = [], old = [];
    const changes = [
        () => upgrade(),
        () => configure('workers = 3'),
        () => configure('workers = 1\nheader_prefix = x-changed'),
        () => ({ A_NEW_VARIABLE: '1' }),
    ];
    await underLoad(async () => {
        for (const change of changes) {
            streams.push(await stream());
            old.push(await handOver(change()));
        }
        assert.equal((await call()).headers['x-changed-request-cost'], '0.01');
        assert.match(await scrape(), /^holdfast_edge_draining 0$/m);
        assert.equal((await fetch(`${cluster.made.web}/`)).status, 200);
        await assertReloadFails(1, /4 old processes are still finishing their calls/);
    });
    const { edges, attention } = await cluster.ctl('status');
    assert.deepEqual(edges.filter((edge) => edge.old_process).map((edge) => edge.state), Array(4).fill('draining'));
    assert.deepEqual(attention.filter((line) => /edge/.test(line.kind)), []);

    await assertStreamsEndWhole(streams);
    await Promise.all(old.map(ended));
    assert.deepEqual((await cluster.ctl('status')).edges.map((edge) => edge.state), ['serving']);
    await handOver();
    await assertChargesEqualBill();
    t.diagnostic(`${provider.billed} calls`);
});

test('F113 the address widens and narrows on the same port under load', async () => {
    await underLoad(async () => {
        for (const host of ['127.0.0.1', '0.0.0.0', '127.0.0.1']) {
            upgrade();
            configure('workers = 2', original.replace('listen = 127.0.0.1', `listen = ${host}`));
            await handOver();
        }
    });
    await assertChargesEqualBill();
});

test('F113 a reload keeps the process if SIGHUP is enough, and SIGHUP never replaces it', async () => {
    configure('workers = 2', `${original}\n[alias other]\nmodels = flat\n`);
    const reload = beginReload({ JOURNAL_STREAM: '8:1', MAINPID: String(serving) });
    assert.equal(await reload.status, 0);
    assert.equal((await hangUp(first)).aliases, 1);
    configure('workers = 1');
    await hangUp(first);
    await first.waitLine(/restart_needed.*workers/);
    assert.equal(reload.find('taking_over'), undefined);
    assert.equal((await call()).status, 200);
});

test('F113 a reload applies a replaced secret of [otel]', async () => {
    const credential = join(cluster.dir, 'otel.header'), password = join(cluster.dir, 'otel.password');
    replace(credential, 'Authorization: Bearer first');
    replace(password, 'first');
    configure('workers = 2', `${original}\n[otel]\nendpoint = https://127.0.0.1:${otherPort}\ncredential_file = ${credential}
proxy = http://edge@127.0.0.1:${otherPort}\nproxy_password_file = ${password}\n`);
    await handOver();
    const unchanged = beginReload();
    assert.equal(await unchanged.status, 0);
    for (const [file, text] of [[credential, 'Authorization: Bearer second'], [password, 'second']]) {
        replace(file, text);
        await handOver();
    }
    assert.equal(unchanged.find('taking_over'), undefined);
});

test('F124 a reload hands over if a library was replaced that the edge has loaded after its start', async () => {
    const [, modules] = /"(.*)"/.exec((await run('openssl', ['version', '-m'])).stdout);
    const installModule = () => install(join(modules, 'legacy.so'), join(cluster.dir, 'legacy.so'));
    const env = { OPENSSL_CONF: join(cluster.dir, 'openssl.cnf'), OPENSSL_MODULES: cluster.dir };
    replace(env.OPENSSL_CONF, 'openssl_conf = init\n[init]\nproviders = all\n[all]\ndefault = on\nlegacy = on\n[on]\nactivate = 1\n');
    installModule();
    await handOver(env);
    const unchanged = beginReload(env);
    assert.equal(await unchanged.status, 0);
    installModule();
    await handOver(env);
    assert.equal(unchanged.find('taking_over'), undefined);
});

test('F124 an old process sends no new call to a provider that the same reload has replaced', async (t) => {
    const next = new GatedProvider(), agent = new Agent({ keepAlive: true });
    t.after(() => agent.destroy());
    configure('workers = 3', original.replace(cluster.providerUrl, await next.listen(t)));
    await call(agent);
    await handOver();
    assert.deepEqual([(await call(agent)).headers.connection, provider.billed, next.billed], ['close', 1, 1]);
});

test('F124 an old process ignores a reload that the serving one has rejected', async (t) => {
    const next = new GatedProvider(), agent = new Agent({ keepAlive: true });
    t.after(() => agent.destroy());
    const begun = Promise.withResolvers(), running = post(url, key.api_key, chat('flat', { stream: true }), { agent, onData: begun.resolve });
    await begun.promise;
    upgrade();
    const old = await handOver();
    await first.waitLine(/"caught_up"/);
    const certificate = /^cert = (.*)$/m.exec(original)[1];
    configure('workers = 2', original.replace(cluster.providerUrl, await next.listen(t)).replace(certificate, conf));
    process.kill(serving, 'SIGHUP');
    await reloads.at(-1).logged('reload_failed');
    provider.finish();
    await running;
    assert.deepEqual([(await call(agent)).headers.connection, next.billed], ['close', 0]);
    await ended(old);
    assert.equal(first.lines.filter((line) => line.includes('"caught_up"')).length, 1);
});

test('F124 a SIGHUP to a new process that is still starting does not keep the old one serving', async () => {
    upgrade();
    const old = serving, reload = beginReload();
    const { pid } = await reload.logged('taking_over');
    process.kill(pid, 'SIGHUP');
    assert.equal(await reload.status, 0);
    await reload.logged('reloaded');
    await ended(old);
    assert.equal((await call()).status, 200);
});

/** Asks for a hand-over as another process of the edge's user. Returns how many signers come, and those that `secret` opens. */
async function askForSigners(secret) {
    const [, name] = new RegExp(`@(holdfast-edge/\\d+/${serving})$`, 'm').exec(readFileSync('/proc/net/unix', 'utf8'));
    const { json } = await run('python3', ['-c', `import ctypes, ctypes.util, hmac, json, os, socket, sys
s = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
s.connect('\\0${name}')
s.send(b'a' + b'0' * 64 + sys.argv[1].encode())
kind = None
while kind != b's':
    kind, fds, *_ = socket.recv_fds(s, 9999, 1)
boxes = [bytes.fromhex(line.split()[-1]) for line in os.fdopen(fds[0])]
key = hmac.digest(sys.argv[2].encode(), b'holdfast hand-over of signers\\0', 'sha256')
unseal = ctypes.CDLL(ctypes.util.find_library('sodium')).crypto_secretbox_open_easy
text = ctypes.create_string_buffer(9999)
opened = [text[:len(box) - 40].decode() for box in boxes if unseal(text, box[24:], ctypes.c_ulonglong(len(box) - 24), box, key) == 0]
print(json.dumps({'sent': len(boxes), 'opened': opened}))`, conf, secret]);
    return json;
}

test("F124 a hand-over passes a provider's secrets only to a process that has its key", async () => {
    const [keyFile, idFile] = ['hosted.key', 'hosted.id'].map((name) => join(cluster.dir, name));
    const [apiKey, idSecret] = ['sk-hosted-0123456789', 'an-id-secret-0123456789'];
    const withProvider = (keys) => configure('workers = 1', `${original}\n[provider hosted]\nbase_url = ${cluster.providerUrl}\n${keys}\n`);
    replace(keyFile, apiKey);
    replace(idFile, idSecret);
    withProvider(`api_key_file = ${keyFile}\nid_secret_file = ${idFile}`);
    await handOver();
    const { sent, opened } = await askForSigners(idSecret);
    assert.deepEqual(opened, []);
    const header = `Authorization: Bearer ${apiKey}`;
    assert.deepEqual((await askForSigners(header)).opened, [idSecret, header]);
    withProvider('');
    assert.deepEqual(await askForSigners('hosted'), { sent: sent - 2, opened: [] });
    assert.equal((await call()).status, 200);
});

test('F113 a process that cannot hand over is left to SIGHUP', async () => {
    upgrade();
    const copy = join(cluster.dir, 'copy.conf');
    replace(copy, readFileSync(conf));
    for (const other of [{ pid: cluster.nodes.get(1).pid }, { conf: copy }]) {
        reloads.push(new Reload({ command, conf, pid: serving, env: cluster.env, ...other }));
        assert.equal(await reloads.at(-1).status, 0);
        await reloads.at(-1).logged('no_hand_over');
    }
    assert.equal((await call()).status, 200);
});

test('F113 a failed hand-over changes nothing, and names its cause', async () => {
    const running = await stream();
    await underLoad(async () => {
        configure('wokers = 2');
        await assertReloadFails(2, /wokers/);
        await first.waitLine(/reload_failed.*wokers/);

        const taken = new URL(cluster.providerUrl).port;
        configure('workers = 3\nheader_prefix = x-changed', original.replace(/(\[web\][^[]*?listen = \S+:)\d+/, `$1${taken}`));
        await assertReloadFails(1, /cannot listen.*in use/);
        await first.waitLine(/reload_failed.*in use/);
    });

    const nodes = readFileSync(join(cluster.dir, 'cluster.conf'), 'utf8');
    replace(join(cluster.dir, 'other.conf'), nodes.replace(/(client = \S+:)\d+/, `$1${otherPort}`));
    configure('workers = 3', original.replace('cluster.conf', 'other.conf').replace(/^state_dir = .*/m, 'state_dir = other-state'));
    const lost = beginReload();
    await lost.logged('taking_over');
    assert.equal((await call()).status, 200);
    await until('the new process to give up', async () => {
        await clock.pass(5000, { each: () => provider.speak() });
        return lost.find('cannot_start');
    });
    assert.equal(await lost.status, 1);
    assert.match(lost.find('cannot_start').cause, /The ledger does not answer/);

    assert.equal((await call()).headers['x-holdfast-request-cost'], '0.01');
    assert.match(await scrape(), /^holdfast_edge_reload_failed 1$/m);
    await assertStreamsEndWhole([running]);
    await assertChargesEqualBill();
});

test('F113 a hand-over fails if two listeners have the same port, as a start does', async () => {
    const withPort = (section, port, text) => text.replace(new RegExp(`(\\[${section}\\][^[]*?listen = \\S+:)\\d+`), `$1${port}`);
    const moved = withPort('edge', otherPort, original);
    await underLoad(async () => {
        configure('workers = 1', withPort('web', new URL(url).port, original));
        await assertReloadFails(1, /cannot listen.*in use/);
        configure('workers = 2', withPort('web', otherPort, moved));
        await assertReloadFails(1, /cannot listen.*in use/);
        replace(conf, moved.replace('[edge]\n', `[edge]\nmetrics = 127.0.0.1:${otherPort}\n`));
        await assertReloadFails(1, /cannot listen.*in use/);
    });
    configure('workers = 2', moved);
    await handOver();
    assert.equal((await post(url.replace(/\d+$/, otherPort), key.api_key, chat('flat'), { agent: false })).status, 200);
});

test('F113 the new process answers no scrape before it serves', async () => {
    const limitOf = (text) => /^holdfast_edge_memory_limit_bytes.*$/m.exec(text)[0];
    const before = limitOf(await scrape());
    configure('workers = 3');
    signalNode('SIGSTOP');
    const reload = beginReload();
    await reload.logged('metrics_listening');
    for (let i = 0; i < 30; i++) {
        assert.equal(limitOf(await scrape()), before);
    }
    signalNode('SIGCONT');
    assert.equal(await reload.status, 0);
    assert.notEqual(limitOf(await scrape()), before);
});

test('F113 an edge that shares the port and state_dir is not replaced', async (t) => {
    configure('workers = 1\nshare_port = true');
    const neighbour = new Program(command, ['--config', conf], { env: cluster.env });
    t.after(() => neighbour.kill());
    await neighbour.waitLine(/^ready/);
    await underLoad(async () => ended(await handOver()));
    assert.ok(!neighbour.lines.some((line) => line.includes('retiring')));
    await assertChargesEqualBill();
    assert.deepEqual(await neighbour.end(), { code: 0, signal: null });
});

test('F113 the new process names itself to systemd, and is not a child of the command', async (t) => {
    const name = `holdfast-test-${process.pid}`;
    const systemd = new Program('python3', ['-uc', `import socket
s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
s.bind('\\0${name}')
print('listening')
message = s.recv(99).decode()
parent = open('/proc/%s/stat' % message.split('=')[1]).read().split()[3]
print(message, parent)
s.recv(99)`]);
    t.after(() => systemd.kill());
    await systemd.waitLine(/listening/);
    upgrade();
    await handOver({ NOTIFY_SOCKET: `@${name}` });
    const [, main, parent] = await systemd.waitLine(/^MAINPID=(\d+) (\d+)$/);
    assert.equal(Number(main), serving);
    assert.notEqual(Number(parent), reloads[0].output.pid);
});

test('F113 another user cannot ask for a hand-over', async (t) => {
    const nobody = ['--reuid=65534', '--regid=65534', '--clear-groups'];
    if ((await run('setpriv', [...nobody, 'true'], { check: false })).status !== 0) {
        t.skip('this needs a second user');
        return;
    }
    const [, name] = new RegExp(`@(holdfast-edge/\\d+/${serving})$`, 'm').exec(readFileSync('/proc/net/unix', 'utf8'));
    const { stdout } = await run('setpriv', [...nobody, '/usr/bin/python3', '-c', `import socket
s = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
s.connect('\\0${name}')
print(s.recv(99))`], { env: { LD_PRELOAD: '' } });
    assert.equal(stdout, "b''\n");
    upgrade();
    await handOver();
});

test('F113 a process outside the container of an edge cannot ask for a hand-over', async (t) => {
    const container = ['--pid', '--fork', '--kill-child'];
    if ((await run('unshare', [...container, 'true'], { check: false })).status !== 0) {
        t.skip('this needs a PID namespace');
        return;
    }
    configure('workers = 1\nshare_port = true');
    const edge = new Program('unshare', [...container, command, '--config', conf], { env: cluster.env });
    t.after(() => edge.kill());
    await edge.waitLine(/^ready/);
    const [, name] = /@(holdfast-edge\/\d+\/1)$/m.exec(readFileSync('/proc/net/unix', 'utf8'));
    const { stdout } = await run('python3', ['-c', `import socket
s = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
s.settimeout(10)
s.connect('\\0${name}')
print(s.recv(99))`]);
    assert.equal(stdout, "b''\n");
    const pid = childrenOf(edge.pid)['holdfast-edge'];
    process.kill(pid, 'SIGKILL');
    await ended(pid);
});

test('F113 a reload says so if another program has the name of the socket', async (t) => {
    const { pid } = cluster.nodes.get(1);
    const other = new Program('python3', ['-uc', `import os, signal, socket
s = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
s.bind('\\0holdfast-edge/%d/${pid}' % os.stat('/proc/self/ns/pid').st_ino)
s.listen()
print('listening')
signal.pause()`]);
    t.after(() => other.kill());
    await other.waitLine(/listening/);
    reloads.push(new Reload({ command, conf, pid, env: cluster.env }));
    assert.equal(await reloads[0].status, 0);
    assert.match((await reloads[0].logged('no_hand_over')).cause, /another program has taken/);
});

test('F113 an old process obeys revocations and pauses, and closes its connections', async (t) => {
    const agents = [1, 2, 3].map(() => new Agent({ keepAlive: true }));
    t.after(() => agents.forEach((agent) => agent.destroy()));
    const revoked = await tenant.key('revoked');
    upgrade();
    await Promise.all(agents.map((agent) => call(agent, revoked.api_key)));
    const old = await handOver();
    const served = await call(agents[0]);
    await tenant.ctl('key', 'revoke', '--key', String(revoked.key));
    const refused = await call(agents[1], revoked.api_key);
    await tenant.ctl('org', 'pause');
    const paused = await call(agents[2]);
    assert.deepEqual([served, refused, paused].map(({ status, headers }) => [status, headers.connection]), [[200, 'close'], [401, 'close'], [429, 'close']]);
    await ended(old);
    await assertChargesEqualBill();
});

test('F113 an old process gives its calls 15 minutes, or a longer drain_timeout_ms', async () => {
    const pass = (minutes) => clock.pass(minutes * MINUTE_MS, { stepMs: 10_000, each: () => provider.speak() });
    const usual = await stream();
    configure('workers = 1\ndrain_timeout_ms = 1200000');
    const hasty = await handOver();
    const long = await stream();
    upgrade();
    await handOver();
    await pass(14);
    assert.equal((await tenant.show()).open_holds, 2);
    await pass(2);
    await ended(hasty);
    assert.ok(!isWhole(await usual.answer));
    await assertStreamsEndWhole([long]);
    await assertChargesEqualBill();
});

test('F113 SIGTERM leaves an old process drain_timeout_ms, however often it comes', async () => {
    const running = await stream();
    upgrade();
    const old = await handOver();
    for (const count of [1, 2]) {
        first.signal('SIGTERM');
        await until('the signal', () => first.lines.filter((line) => line.includes('"draining"')).length === count);
    }
    await clock.pass(10_000, { each: () => provider.speak() });
    assert.equal((await tenant.show()).open_holds, 1);
    await clock.pass(30_000, { each: () => provider.speak() });
    await ended(old);
    assert.ok(!isWhole(await running.answer));
    await assertChargesEqualBill();
});

/** Each function takes a hand-over to one point, and returns the new process. A stopped node or edge holds it there. */
const POINTS = {
    async 'after the sockets have passed'() {
        signalNode('SIGSTOP');
        return (await beginReload().logged('taking_over')).pid;
    },
    async 'while both accept calls'() {
        const pid = await this['after the sockets have passed']();
        first.signal('SIGSTOP');
        signalNode('SIGCONT');
        await reloads[0].logged('took_over');
        return pid;
    },
    async 'after the retirement'() {
        await handOver();
        return serving;
    },
};

for (const point of Object.keys(POINTS)) {
    test(`F113 the old process is killed ${point}`, async () => {
        const running = await stream();
        upgrade();
        await POINTS[point]();
        await first.kill();
        signalNode('SIGCONT');
        assert.equal(await reloads[0].status, 0);
        assert.ok((await running.answer).broken);
        assert.equal((await call()).status, 200);
        await assertChargesEqualBill();
    });

    test(`F113 the new process is killed ${point}`, async () => {
        const running = await stream();
        upgrade();
        const pid = await POINTS[point]();
        const hasServed = reloads[0].find('took_over') !== undefined;
        if (hasServed) {
            await stream();
        }
        process.kill(pid, 'SIGKILL');
        await ended(pid);
        first.signal('SIGCONT');
        signalNode('SIGCONT');
        assert.equal(await reloads[0].status, point === 'after the retirement' ? 0 : 1);
        await assertStreamsEndWhole([running]);
        if (hasServed) {
            assert.deepEqual(await first.exited, { code: 0, signal: null });
            await startEdge();
        }
        assert.equal((await call()).status, 200);
        await assertChargesEqualBill();
    });
}
