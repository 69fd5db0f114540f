// SPDX-License-Identifier: Apache-2.0
// F88: edges come and go behind the real HAProxy, by the commands of docs/operate/autoscale.md, and no call notices.
//
// The provider holds the long calls until the test lets them go. With HOLDFAST_LONG_CALLS=1, each also takes a real minute.
// All machines share one loopback, so each edge listens on its own address there. `holdfastctl run` stands in for systemd.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { get } from 'node:https';
import { connect } from 'node:net';
import { hostname } from 'node:os';
import { json } from 'node:stream/consumers';
import test from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { FastClock, MINUTE_MS } from './lib/fast-clock.mjs';
import { BALANCER, Haproxy, skipWithoutHaproxy } from './lib/haproxy.mjs';
import { linesUnder } from './lib/manual.mjs';
import { type } from './lib/pages.mjs';
import { run } from './lib/process.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY, childrenOf, isAlive } from './lib/set-up.mjs';
import { chat, dollars, post } from './lib/tenant.mjs';
import { until, within } from './lib/wait.mjs';

const PAGE = 'operate/autoscale.md';
const FIRST = '127.0.0.9'; // the page's 10.0.0.1
const LONG_MS = process.env.HOLDFAST_LONG_CALLS ? MINUTE_MS : 0;
const PATIENCE = { deadlineMs: LONG_MS + 2 * MINUTE_MS };
// Each call uses its whole bound, so it costs nearly its hold.
const USAGE = { prompt_tokens: 10, completion_tokens: 1000, total_tokens: 1010 };
const CALL_NANOS = 10 * 2500 + 1000 * 10_000; // at the prices of gpt-4o

const commands = (heading) => linesUnder(PAGE, heading).map((line) => line.replace('10.0.0.1', FIRST).replace('10.0.0.2', BALANCER));

/** Bills each call that arrives, and holds the long ones. A stream sends an event each second. */
class Provider {
    calls = [];
    #gate = Promise.withResolvers();

    static async start(t) {
        const provider = new Provider(), server = createServer((request, response) => provider.#answer(request, response));
        server.keepAliveTimeout = 0;
        await once(server.listen(0, '127.0.0.1'), 'listening');
        t.after(() => server.close().closeAllConnections());
        provider.url = `http://127.0.0.1:${server.address().port}`;
        return provider;
    }

    get billNanos() {
        return this.calls.length * CALL_NANOS;
    }

    letGo() {
        this.#gate.resolve();
        this.#gate = Promise.withResolvers();
    }

    async #answer(request, response) {
        if (request.method === 'GET') {
            response.setHeader('content-type', 'application/json').end('{"data":[{"id":"gpt-4o"}]}');
            return;
        }
        const { stream, messages: [{ content: name }] } = await json(request);
        const answer = (fields) => JSON.stringify({ id: 'chatcmpl-1', model: 'gpt-4o', ...fields });
        const event = (fields) => response.write(`data: ${answer({ object: 'chat.completion.chunk', ...fields })}\n\n`);
        const word = () => event({ choices: [{ index: 0, delta: { content: 'word ' } }] });
        this.calls.push(name);
        response.setHeader('content-type', stream ? 'text/event-stream' : 'application/json');
        if (stream) {
            word();
        }
        if (name.startsWith('long')) {
            const words = stream ? setInterval(word, 1000).unref() : undefined;
            await Promise.all([this.#gate.promise, pause(LONG_MS, null, { ref: false })]);
            clearInterval(words);
        }
        if (stream) {
            event({ choices: [{ index: 0, delta: {}, finish_reason: 'length' }] });
            event({ choices: [], usage: USAGE });
            response.end('data: [DONE]\n\n');
        } else {
            response.end(answer({ object: 'chat.completion', usage: USAGE,
                choices: [{ index: 0, message: { role: 'assistant', content: 'word' }, finish_reason: 'length' }] }));
        }
    }
}

/** Clients of the balancer, which never repeat a call. */
class Clients {
    failures = [];
    #count = 0;

    constructor(haproxy, provider, keys) {
        Object.assign(this, { haproxy, provider, keys, agent: haproxy.agent({ keepAlive: true, timeout: MINUTE_MS }) });
    }

    /** Every second call is a stream. Returns the status, or 0 if the response is incomplete. */
    async call(kind, key) {
        const name = `${kind} ${++this.#count}`, stream = this.#count % 2 === 0;
        const body = chat('gpt-4o', { text: name, stream, max_tokens: USAGE.completion_tokens });
        const reply = await post(this.haproxy.url, key, body, { agent: this.agent }).catch((error) => ({ body: error }));
        if (reply.status === 200 && !reply.broken && String(reply.body).includes('"finish_reason":"length"')) {
            return 200;
        }
        this.failures.push(`${name}: ${reply.status} ${String(reply.body).slice(-300)}`);
        return reply.status > 200 ? reply.status : 0;
    }

    /** Starts long calls until each ready edge has several. One key's calls spread only when there are many. */
    async occupyAll() {
        const calls = [], arrived = () => this.provider.calls.filter((name) => name.startsWith('long')).length;
        const before = arrived();
        do {
            calls.push(...Array.from({ length: 20 }, () => this.call('long', this.keys[0])));
            await until('the long calls to reach the provider', () => assert.deepEqual(this.failures, []) ?? arrived() === before + calls.length, PATIENCE);
        } while ((await this.haproxy.edges()).some((edge) => edge.ready && edge.calls < 3));
        return async () => {
            this.provider.letGo();
            await within('the long calls to end', Promise.all(calls), PATIENCE.deadlineMs);
        };
    }

    /** Makes short calls with all keys in turn, for as long as `work` takes. */
    async during(work) {
        let working = true;
        const calling = (async () => {
            for (let i = 0; working || i < this.keys.length; i++) {
                await Promise.all([this.call('short', this.keys[i % this.keys.length]), pause(50)]);
            }
        })();
        try {
            await work();
        } finally {
            working = false;
            await calling;
        }
    }
}

test('F88_edges_come_and_go_behind_haproxy', { skip: skipWithoutHaproxy }, async (t) => {
    const keepers = []; // They stop together, because each edge takes five seconds for that.
    t.after(() => Promise.all(keepers.map((keeper) => keeper.end(PATIENCE))));
    const provider = await Provider.start(t), clock = new FastClock(t);
    const first = Object.assign(new Machine(t, provider.url, { OPENAI_API_KEY: PROVIDER_KEY, ...clock.env }), { address: FIRST });
    const edges = new Set([first]);
    const addresses = (machines = edges) => [...machines].map((machine) => machine.address);
    const keeperOf = (machine) => machine.started.at(-1);
    const edgeOf = (machine) => childrenOf(keeperOf(machine).pid)['holdfast-edge'];
    function start(machine, args, line) {
        keepers.push(machine.start(...args));
        return keeperOf(machine).waitLine(line, PATIENCE);
    }

    // The first machine's edge gets its settings before its first start, which stands for the page's reload.
    const port = Number(new URL((await first.setup(...FREE_PORTS)).url).port);
    await type([first], `${commands('Create the join directory')[0]} --node-host ${FIRST}`);
    const [expose, ...edits] = commands('Include the edges of setup and grow');
    assert.equal(edits.pop(), 'sudo systemctl reload holdfast-edge.service');
    for (const line of [`${expose} --listen ${FIRST} --dir holdfast`, ...edits]) {
        await type([first], line);
    }
    await start(first, ['run'], /prices_loaded/);
    const haproxy = await Haproxy.start(t, { ca: first.file('certs/web-ca.crt'), port });
    const keys = [first.key];
    while (keys.length < 8) {
        keys.push((await first.ctl('key', 'create', '--label', `key-${keys.length}`)).api_key);
    }
    const clients = new Clients(haproxy, provider, keys);

    /** Starts a machine from the folder, or from a copy of the disk of `image`. */
    let lastHost = 10;
    async function startEdge(image) {
        const machine = Object.assign(new Machine(t, provider.url, clock.env), { address: `127.0.0.${++lastHost}` });
        const copy = (folder) => run('bash', ['-ec', `cp -a ${folder} . && sed -i 's/^listen = .*/listen = ${machine.address}:${port}/' */edge.conf`],
            { cwd: machine.home, ...PATIENCE });
        if (image) {
            await copy(image.dir);
            await start(machine, ['run'], /prices_loaded/);
        } else {
            await copy(`${first.home}/edge-10`);
            await start(machine, [...commands('Start an edge')[0].split(' ').slice(2), '--run'], /runs until/);
        }
        const asClient = { ca: readFileSync(first.file('certs/web-ca.crt')), servername: 'edges.example.com', agent: false };
        await until('the edge to be ready', async () => {
            const [response] = await once(get(`https://${machine.address}:${port}/readyz`, asClient), 'response');
            return response.resume().statusCode === 200;
        }, PATIENCE);
        edges.add(machine);
        haproxy.dns.add(machine.address);
        return machine;
    }

    function forget(machine) {
        edges.delete(machine);
        haproxy.dns.delete(machine.address);
        rmSync(machine.dir, { recursive: true });
    }

    /** Returns when the edge, which was told to stop, no longer listens. Only its running calls keep it alive. */
    const closed = (machine) => until('the edge to close its port', () => {
        const socket = connect(port, machine.address);
        return once(socket, 'connect').then(() => !socket.destroy(), (error) => error.code === 'ECONNREFUSED');
    }, PATIENCE);

    async function assertExact() {
        assert.deepEqual(clients.failures, []);
        assert.equal(new Set(provider.calls).size, provider.calls.length, 'a call was sent twice');
        const org = await until('nothing to be held', async () => {
            const shown = await first.ctl('org', 'show');
            return shown.held_nanos === 0 && shown;
        });
        assert.equal(org.usage_nanos, provider.billNanos);
        t.diagnostic(`${provider.calls.length} calls so far; charged and billed: $${dollars(org.usage_nanos)}`);
    }

    haproxy.dns.add(FIRST);
    const second = await startEdge();
    await haproxy.uses(addresses());

    await t.test('from 2 edges to 12, half of them clones of a busy one', async () => {
        const finish = await clients.occupyAll();
        await clients.during(async () => {
            await Promise.all(Array.from({ length: 10 }, (_, i) => startEdge(i % 2 === 0 ? second : null)));
            await haproxy.uses(addresses());
        });
        const names = (await first.ctl('status')).edges.map((edge) => edge.name);
        assert.deepEqual(names.sort(), [`${hostname()}:${port}`, ...addresses().slice(1).map((address) => `${hostname()}@${address}:${port}`)].sort());
        await finish();
        await assertExact();
    });

    await t.test('and back to 2', async () => {
        const finish = await clients.occupyAll(), leaving = [...edges].slice(2);
        await clients.during(async () => {
            leaving.forEach((machine) => keeperOf(machine).signal('SIGTERM'));
            await haproxy.uses(addresses([first, second]));
            for (const machine of leaving) {
                await closed(machine);
            }
            await finish();
            for (const machine of leaving) {
                assert.equal((await within('the edge to exit', keeperOf(machine).exited)).code, 0);
                forget(machine);
            }
        });
        await assertExact();
        assert.equal((await first.ctl('status')).edges.length, 2);
    });

    await t.test('each edge restarts in turn, as in an upgrade', async () => {
        for (const machine of edges) {
            const finish = await clients.occupyAll(), old = edgeOf(machine);
            await clients.during(async () => {
                keeperOf(machine).signal('SIGUSR1');
                await closed(machine);
                await finish();
                await until('the old process to end', () => !isAlive(old));
                await haproxy.uses(addresses());
            });
        }
        await assertExact();
    });

    await t.test('three edges die with their disks', async () => {
        const dying = await Promise.all([startEdge(), startEdge(), startEdge(second)]);
        await haproxy.uses(addresses());
        const finish = await clients.occupyAll();
        const dead = (await haproxy.edges()).filter((edge) => addresses(dying).includes(edge.address)).reduce((sum, edge) => sum + edge.calls, 0);
        for (const machine of dying) {
            const edge = edgeOf(machine);
            keeperOf(machine).signal('SIGSTOP'); // It would start the edge again, or stop it in order.
            process.kill(edge, 'SIGKILL');
            await keeperOf(machine).kill();
            await until('the edge to be gone', () => !isAlive(edge));
            rmSync(machine.dir, { recursive: true }); // The DNS still names it.
        }
        await clients.during(finish);
        assert.deepEqual(clients.failures.map((failure) => failure.split(' ')[0]), Array(dead).fill('long'), clients.failures.join('\n'));

        await clock.pass(14 * MINUTE_MS);
        const org = await first.ctl('org', 'show');
        assert.deepEqual([org.unconfirmed_nanos, org.usage_nanos], [org.held_nanos, provider.billNanos - dead * CALL_NANOS]);
        const { alerts } = await first.ctl('alert', 'list');
        assert.equal(alerts.length, 1, JSON.stringify(alerts));
        assert.match(JSON.stringify(alerts[0]), new RegExp(`\\$${dollars(org.held_nanos).replace(/0+$/, '')}0* is held in ${dead} unconfirmed holds`));
        assert.deepEqual((await first.ctl('status')).lost_edges.map((edge) => edge.name).sort(), addresses(dying).map((address) => `${hostname()}@${address}:${port}`));

        const limit = provider.billNanos + 5 * CALL_NANOS;
        await first.ctl('budget', 'put', '--budget', 'monthly', '--limit', dollars(limit));
        let served = 0, status;
        while ((status = await clients.call('short', keys[served % keys.length])) === 200) {
            served++;
        }
        assert.deepEqual([status, served > 0, provider.billNanos <= limit], [402, true, true]);
        t.diagnostic(`${dead} calls died; billed $${dollars(provider.billNanos)} under a limit of $${dollars(limit)}`);
    });
});
