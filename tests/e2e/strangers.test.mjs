// SPDX-License-Identifier: Apache-2.0
// Whoever reaches an edge without a valid key can take neither its memory nor its descriptors from
// those who have one.
import assert from 'node:assert/strict';
import { Agent } from 'node:https';
import { once } from 'node:events';
import { connect } from 'node:net';
import test, { after } from 'node:test';
import * as tls from 'node:tls';
import { Cluster } from './lib/cluster.mjs';
import { Tenant, chat, dollars, edgesReady, importPrices, post, priced } from './lib/tenant.mjs';
import { until, within } from './lib/wait.mjs';

const cluster = await Cluster.start({ after }, { nodes: 1, edges: 1 });
await importPrices(cluster, { flat: priced({ input_cost_per_request: dollars(1000) }) });
const tenant = await Tenant.create(cluster, 'honest', { deposit: '10' });
const secureContext = tls.createSecureContext({ ca: tls.getCACertificates('default') });
const port = () => Number(new URL(cluster.edgeUrl(1)).port);

/** Starts a call, and returns its answer's status although the body never ends. */
async function statusBeforeBody(key) {
    const socket = tls.connect({ port: port(), host: '127.0.0.1', secureContext });
    socket.on('error', () => {});
    socket.write(`POST /v1/chat/completions HTTP/1.1\r\nhost: a\r\nauthorization: Bearer ${key}\r\n`
        + `content-length: 8000000\r\n\r\n${' '.repeat(50_000)}`);
    const [answer] = await within('an answer before the body', once(socket, 'data'));
    socket.destroy();
    return Number(/^HTTP\/1\.1 (\d+)/.exec(answer)[1]);
}

test('F56_the_long_body_of_a_stranger_is_not_read', async () => {
    const { api_key: key } = await tenant.key('revoked');
    const madeUp = key.replace(/.{8}$/, 'AAAAAAAA');
    const answers = await Promise.all(Array.from({ length: 70 }, () => statusBeforeBody(madeUp)));
    assert.deepEqual(new Set(answers), new Set([401]));
    const { key: number, api_key: fresh } = await tenant.key('fresh');
    const long = chat('flat', { text: 'word '.repeat(1_000_000) });
    assert.equal((await post(cluster.edgeUrl(1), fresh, long)).status, 200, 'the first call of a new key');
    await tenant.ctl('key', 'revoke', '--key', String(number));
    await cluster.endEdge(1); // it remembers for some minutes that the ledger knew the key
    await cluster.startEdge(1);
    await edgesReady(cluster);
    assert.equal(await statusBeforeBody(fresh), 401);
});

test('F56_silent_connections_do_not_shut_customers_out', async (t) => {
    await cluster.endEdge(1);
    await cluster.startEdge(1, { before: ['sh', '-c', 'ulimit -n 1024 && exec "$0" "$@"'] });
    await edgesReady(cluster);
    const { api_key: key } = await tenant.key('k');
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    const call = (options) => post(cluster.edgeUrl(1), key, chat('flat'), options);
    assert.equal((await call({ agent })).status, 200);
    const silent = [];
    t.after(() => [agent, ...silent].forEach((one) => one.destroy()));
    for (let i = 0; i < 1100; i++) {
        silent.push(connect({ port: port(), host: '127.0.0.1' }).on('error', () => {}));
    }
    await until('all to be connected', () => silent.every((one) => !one.connecting));
    const answers = await Promise.all([call({ agent }), ...Array.from({ length: 20 }, () => call())]);
    assert.deepEqual(new Set(answers.map((answer) => answer.status)), new Set([200]));
});

test('F56_a_flood_of_made_up_keys_fills_no_log_and_a_new_key_from_the_same_address_is_served', async (t) => {
    const { api_key: key } = await tenant.key('in the flood');
    const agent = new Agent({ keepAlive: true, maxSockets: 20 });
    t.after(() => agent.destroy());
    const call = (apiKey) => post(cluster.edgeUrl(1), apiKey, chat('flat'), { agent });
    let madeUp = 10_000_000;
    const flood = (length) => Promise.all(Array.from({ length }, () => call(key.replace(/.{8}$/, `${madeUp++}`))));
    const index = (answer) => parseInt(answer.headers['x-holdfast-receipt'], 10);
    await flood(1100); // the first ones are logged: ledger/node/crowd.h
    const before = await call((await tenant.key('before')).api_key);
    const [strangers, honest] = await Promise.all([flood(1000), call(key)]);
    assert.deepEqual([new Set(strangers.map((answer) => answer.status)), honest.status], [new Set([401]), 200]);
    assert.ok(index(honest) - index(before) < 30, `${index(before)} to ${index(honest)}`);
});
