// SPDX-License-Identifier: Apache-2.0
// F88: what tools/packaging/haproxy/haproxy.cfg does with a request. Scripted servers stand in for the edges, so the test
// sees what arrives. autoscale.test.mjs has the real edges.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, get } from 'node:https';
import { buffer, text } from 'node:stream/consumers';
import test from 'node:test';
import { makeAuthority } from './lib/authority.mjs';
import { Haproxy, skipWithoutHaproxy } from './lib/haproxy.mjs';
import { freePorts } from './lib/place.mjs';
import { post } from './lib/tenant.mjs';
import { until, within } from './lib/wait.mjs';

const ADDRESSES = ['127.0.0.11', '127.0.0.12', '127.0.0.13', '127.0.0.14'];
const CALLS_OF_A_KEY = 32; // More calls of one key leave its edge.
const times = (count, make) => Promise.all(Array.from({ length: count }, (_, i) => make(i)));

test('F88_the_shipped_haproxy_configuration', { skip: skipWithoutHaproxy }, async (t) => {
    const authority = await makeAuthority(t), [port, adminPort] = await freePorts(2);
    const servers = new Map(), unready = new Set();
    let got, answer;
    for (const address of ADDRESSES) {
        const server = createServer({ cert: readFileSync(authority.cert), key: readFileSync(authority.key), maxHeaderSize: 65536 }, async (request, response) => {
            if (request.url === '/readyz') {
                response.writeHead(unready.has(address) ? 503 : 200).end();
                return;
            }
            got.push({ address, headers: request.headers, bytes: (await buffer(request)).length, response });
            answer(response, address);
        });
        await once(server.listen(port, address), 'listening');
        t.after(() => server.close().closeAllConnections());
        servers.set(address, server);
    }
    const adminServers = await Promise.all(ADDRESSES.map(async (address) => {
        const server = createServer({ cert: readFileSync(authority.cert), key: readFileSync(authority.key) },
            (request, response) => response.end(`${address} ${request.headers['x-forwarded-for']}`));
        await once(server.listen(adminPort, address), 'listening');
        t.after(() => server.close().closeAllConnections());
        return server;
    }));
    const haproxy = await Haproxy.start(t, { ca: authority.ca, port, adminPort });
    ADDRESSES.forEach((address) => haproxy.dns.add(address));
    await haproxy.uses(ADDRESSES);
    const call = (key, options, body = '{}') => post(haproxy.url, key, body, { agent: haproxy.agent(), ...options });
    const edgesOf = async (count, make) => new Set((await times(count, make)).map((reply) => String(reply.body)));
    t.beforeEach(() => {
        got = [];
        answer = (response, address) => response.end(address);
    });

    await t.test('the edge gets the address of the client, long headers and a large body', async () => {
        const headers = { 'x-forwarded-for': '192.0.2.1', 'x-forwarded-proto': 'http', 'x-long': 'x'.repeat(31 * 1024) };
        assert.equal((await call('key', { headers, agent: haproxy.agent({ localAddress: '127.0.0.77' }) }, Buffer.alloc(32 << 20))).status, 200);
        const [{ headers: seen, bytes }] = got;
        assert.deepEqual([seen['x-forwarded-for'], seen['x-forwarded-proto'], seen['x-forwarded-host'], bytes],
            ['127.0.0.77', 'https', new URL(haproxy.url).host, 32 << 20]);
    });

    await t.test('a key stays with one edge, wherever the request has it, and is not logged', async () => {
        const places = ['authorization', 'x-api-key', 'api-key', 'x-goog-api-key'].map((name) => (key) => ['', { [name]: key }]);
        for (const place of [...places, (key) => [`?key=${key}`, {}]]) {
            const edgeOf = async (key) => {
                const [query, headers] = place(key);
                const [response] = await once(get(`${haproxy.url}/v1/models${query}`, { headers, agent: haproxy.agent() }), 'response');
                return text(response);
            };
            assert.equal(new Set(await times(8, () => edgeOf('secret'))).size, 1);
            assert.ok(new Set(await times(8, (i) => edgeOf(`secret-${i}`))).size > 1);
        }
        await haproxy.program.waitLine(/GET \/v1\/models/);
        assert.doesNotMatch(haproxy.program.lines.join('\n'), /secret/);
    });

    await t.test('a sign-in goes to an edge with [people], and to any edge while none is known', async () => {
        const edgeOf = async (path) => text((await once(get(haproxy.url + path, { agent: haproxy.agent() }), 'response'))[0]);
        assert.ok(ADDRESSES.includes(await edgeOf('/oauth/token')));
        haproxy.people.add(ADDRESSES[0]);
        await haproxy.program.waitLine(/sign_in\/edge\d.* is UP/);
        for (const path of ['/.well-known/oauth-authorization-server', '/oauth/token', '/holdfast.sh']) {
            assert.deepEqual(new Set(await times(8, () => edgeOf(path))), haproxy.people);
        }
    });

    await t.test('F123 the admin API is balanced over the edges with [web], and survives the loss of one', async () => {
        const ask = async () => (await fetch(`${haproxy.adminUrl}/admin/v1/whoami`, { headers: { 'x-forwarded-for': '192.0.2.1' } })).text();
        const answers = async () => [...new Set(await times(8, ask))].sort().join();
        haproxy.people.add(ADDRESSES[0]).add(ADDRESSES[1]);
        await until('both edges to answer', async () => await answers() === '127.0.0.11 127.0.0.1,127.0.0.12 127.0.0.1');
        adminServers[1].close().closeAllConnections();
        assert.equal(await answers(), '127.0.0.11 127.0.0.1');
    });

    await t.test('a busy key spreads over all edges, and returns', async () => {
        answer = () => {};
        const arrived = (count) => until(`${count} calls`, () => got.length === count);
        const first = edgesOf(CALLS_OF_A_KEY, () => call('busy'));
        await arrived(CALLS_OF_A_KEY);
        const further = edgesOf(CALLS_OF_A_KEY, () => call('busy'));
        await arrived(2 * CALLS_OF_A_KEY);
        got.forEach(({ response, address }) => response.end(address));
        assert.deepEqual([(await first).size, (await further).size], [1, ADDRESSES.length]);
        answer = (response, address) => response.end(address);
        assert.deepEqual(await edgesOf(4, () => call('busy')), await first);
    });

    await t.test('a request that was sent is not repeated', async () => {
        const agent = haproxy.agent({ keepAlive: true });
        t.after(() => agent.destroy());
        for (const fail of [(response) => response.socket.destroy(), (response) => response.writeHead(503).end()]) {
            answer = (response) => response.end();
            await call('key', { agent }); // The next call could reuse this one's connection to the edge.
            [got, answer] = [[], fail];
            const failed = await call('key', { agent }).then((reply) => reply.status >= 500, () => true);
            assert.deepEqual([failed, got.length], [true, 1]);
        }
    });

    await t.test('an event passes at once, and a call ends when its client leaves', async () => {
        for (const streams of [true, false]) {
            const client = new AbortController(), event = Promise.withResolvers();
            [got, answer] = [[], (response) => (streams ? response.write('data: {}\n\n') : event.resolve())];
            const ended = call('key', { signal: client.signal, onData: event.resolve }).catch(() => {});
            await within('the call to arrive', event.promise);
            client.abort();
            await within('the edge to see that', Promise.all([ended, once(got[0].response, 'close')]));
        }
    });

    await t.test('only ready edges get calls, or any while none is ready', async () => {
        ADDRESSES.slice(1).forEach((address) => unready.add(address));
        await haproxy.uses([ADDRESSES[0]]);
        assert.deepEqual(await edgesOf(8, (i) => call(`key-${i}`)), new Set([ADDRESSES[0]]));
        unready.add(ADDRESSES[0]);
        await haproxy.uses([]);
        assert.equal((await call('key')).status, 200);
        unready.clear();
        await haproxy.uses(ADDRESSES);
    });

    await t.test('no call fails at edges that have just died', async () => {
        ADDRESSES.slice(1).forEach((address) => servers.get(address).close().closeAllConnections());
        assert.deepEqual(await edgesOf(16, (i) => call(`key-${i}`)), new Set([ADDRESSES[0]]));
    });
});
