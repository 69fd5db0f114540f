// SPDX-License-Identifier: Apache-2.0
// F20: customers choose who receives webhooks, so an answer can be anything. It ends with its attempt, and
// reaches neither a log, nor other receivers, nor the memory of the edge.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import test from 'node:test';
import { gzipSync } from 'node:zlib';
import { Cluster } from './lib/cluster.mjs';
import { addCourier, environment, startReceivers } from './lib/receivers.mjs';
import { Tenant } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const EVIL = 'evil-4711';
const GROWTH_MAX = 64 << 20; // bytes
const ok = (fields = '') => `HTTP/1.1 200 ${EVIL}\r\n${fields}\r\n`;

const bomb = gzipSync(Buffer.alloc(256 << 20));

/** Writes until the other side has had enough. */
function pour(socket, piece) {
    while (socket.writable && socket.write(piece));
    if (socket.writable) {
        socket.once('drain', () => pour(socket, piece));
    }
}

// Path: [how the item ends, what the receiver does with the socket].
const answers = {
    'no-http': ['failed', (socket) => socket.end(`${EVIL}\n`)],
    'no-status': ['failed', (socket) => socket.end(`HTTP/1.1 ${EVIL}\r\n\r\n`)],
    'status-999': ['failed', (socket) => socket.end(`HTTP/1.1 999 ${EVIL}\r\n\r\n`)],
    'switch-protocols': ['failed', (socket) => socket.end(`HTTP/1.1 101 ${EVIL}\r\nUpgrade: ${EVIL}\r\n\r\n${EVIL}`)],
    'zero-byte': ['failed', (socket) => socket.end(ok(`X: ${EVIL}\0\r\n`))],
    'endless-head': ['failed', (socket) => { socket.write(`HTTP/1.1 200 OK\r\n`); pour(socket, `X: ${EVIL.repeat(1000)}\r\n`); }],
    'endless-line': ['failed', (socket) => { socket.write('HTTP/1.1 200 OK\r\nX: '); pour(socket, EVIL.repeat(1000)); }],
    'endless-100': ['failed', (socket) => pour(socket, 'HTTP/1.1 100 Continue\r\n\r\n'.repeat(100))],
    'elsewhere': ['failed', (socket) => socket.end(`HTTP/1.1 307 ${EVIL}\r\nLocation: file:///etc/passwd\r\n\r\n`)],
    'endless-body': ['done', (socket) => { socket.write(ok()); pour(socket, EVIL.repeat(5000)); }],
    'bomb': ['done', (socket) => socket.end(Buffer.concat([Buffer.from(ok('Content-Encoding: gzip\r\n')), bomb]))],
    'cut-body': ['done', (socket) => socket.end(ok('Content-Length: 99999999999\r\n'))],
};

test('F20_whatever_a_receiver_answers_harms_nobody_else', { timeout: 90_000 }, async (t) => {
    const cluster = Cluster.make(t, { nodes: 1, edges: 1, env: environment });
    await cluster.init();
    await cluster.startNode(1);
    await cluster.leader();
    const receivers = await startReceivers(t, cluster);
    addCourier(cluster, 1, receivers, 10_000);
    await cluster.startEdge(1);
    const edge = cluster.edges.get(1);
    const memory = () => 1024 * /^VmRSS:\s+(\d+)/m.exec(readFileSync(`/proc/${edge.pid}/status`, 'utf8'))[1];

    const server = createServer((socket) => {
        socket.on('error', () => {});
        socket.once('data', (head) => answers[/^POST \/(\S+)/.exec(head)[1]][1](socket));
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    t.after(() => server.close());
    const before = memory();
    const org = await Tenant.create(cluster, 'acme', {});
    for (const name of Object.keys(answers)) {
        await org.ctl('channel', 'put', '--kind', 'webhook', '--label', name, '--to', `http://127.0.0.1:${server.address().port}/${name}`);
        await org.ctl('channel', 'test', '--channel', name);
    }
    const other = await Tenant.create(cluster, 'other', {});
    await other.ctl('channel', 'put', '--kind', 'webhook', '--label', 'good', '--to', receivers.web.url('/good'));
    await other.ctl('channel', 'test', '--channel', 'good');
    await receivers.web.wait('/good', 1, { deadlineMs: 5000 });

    const items = await until('an end of each attempt', async () => {
        const { items: left } = await org.ctl('outbox', 'list');
        return left.every(({ state }) => state === 'failed') && left;
    });
    const failing = Object.keys(answers).filter((name) => answers[name][0] === 'failed');
    assert.deepEqual(items.map(({ to }) => to), failing, JSON.stringify(items));
    assert.ok(memory() - before < GROWTH_MAX, `the edge grew by ${(memory() - before) >> 20} MiB`);
    assert.ok(!JSON.stringify([edge.lines, await org.ctl('outbox', 'list')]).includes(EVIL), 'nothing of an answer is written');
});

test('F20_a_relay_without_tls_gets_neither_the_password_nor_the_mail', async (t) => {
    const cluster = Cluster.make(t, { nodes: 1, edges: 1, env: environment });
    await cluster.init();
    await cluster.startNode(1);
    await cluster.leader();
    const heard = [];
    const server = createServer((socket) => { // somebody between the edge and the relay hides STARTTLS
        socket.on('error', () => {});
        socket.on('data', (line) => {
            heard.push(String(line));
            socket.write('250-relay\r\n250 AUTH PLAIN LOGIN\r\n');
        });
        socket.write('220 relay\r\n');
    });
    server.listen(0, '127.0.0.1');
    await once(server, 'listening');
    t.after(() => server.close());
    await startReceivers(t, cluster);
    addCourier(cluster, 1, { relay: { url: `smtp://127.0.0.1:${server.address().port}` } }, 10_000);
    await cluster.startEdge(1);
    const org = await Tenant.create(cluster, 'acme', {});
    await org.ctl('channel', 'put', '--kind', 'email', '--to', 'ops@example.com');
    await cluster.edges.get(1).waitLine(/"alert_not_delivered"/);
    assert.match(String(await cluster.edges.get(1).waitLine(/"cause":"mail server: [^"]*"/)), /offers no STARTTLS.*smtp_plain/);
    assert.ok(heard.length > 0);
    assert.doesNotMatch(heard.join(''), /AUTH|MAIL|DATA|ops@/);
});
