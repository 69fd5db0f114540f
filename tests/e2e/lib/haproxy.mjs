// SPDX-License-Identifier: Apache-2.0
// Debian's HAProxy with the shipped configuration, installed by the commands of docs/operate/autoscale.md.
// The test changes only what belongs to a machine: paths, users, addresses, ports and the DNS server.
import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { Agent } from 'node:https';
import { connect } from 'node:net';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { createSecureContext } from 'node:tls';
import { makeAuthority } from './authority.mjs';
import { linesUnder } from './manual.mjs';
import { freePorts, root, temporary } from './place.mjs';
import { Program, run } from './process.mjs';
import { until } from './wait.mjs';

/** The address from which the balancer calls the edges. */
export const BALANCER = '127.0.0.2';

const CLOSED_PORT = 9; // for tests whose edges have no admin API

/** HOLDFAST_HAPROXY names another one than the installed one. */
const command = process.env.HOLDFAST_HAPROXY ?? [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin']
    .map((folder) => join(folder, 'haproxy')).find((path) => existsSync(path));

/** For a test's `skip` option: false, or why it cannot run. */
export const skipWithoutHaproxy = command ? false : 'HAProxy is not installed (see tools/setup)';

/** Answers a query with these IPv4 addresses, whatever its name (RFC 1035, section 4.1). */
function answerTo(query, addresses) {
    const [HEAD_BYTES, TYPE_A] = [12, 1];
    const nameEnd = query.indexOf(0, HEAD_BYTES) + 1;
    const records = query.readUInt16BE(nameEnd) === TYPE_A ? addresses : [];
    return Buffer.concat([
        query.subarray(0, 2), Buffer.of(0x81, 0x80, 0, 1, 0, records.length, 0, 0, 0, 0), query.subarray(HEAD_BYTES, nameEnd + 4),
        ...records.map((address) => Buffer.of(0xc0, HEAD_BYTES, 0, TYPE_A, 0, 1, 0, 0, 0, 1, 0, 4, ...address.split('.').map(Number))),
    ]);
}

export class Haproxy {
    /** The addresses of edges.example.com. */
    dns = new Set();
    /** The addresses of people.example.com. */
    people = new Set();

    /** @param {{ca: string, port: number, adminPort?: number}} edges the CA of their certificates, and their ports */
    static async start(t, edges) {
        const haproxy = new Haproxy(), names = createSocket('udp4');
        t.after(() => haproxy.program?.kill());
        names.on('message', (query, from) => {
            const addresses = query.includes('people') ? haproxy.people : haproxy.dns;
            names.send(answerTo(query, [...addresses]), from.port, from.address);
        });
        await once(names.bind(0, '127.0.0.1'), 'listening');
        t.after(() => names.close());

        const dir = temporary(t, 'holdfast-haproxy-'), authority = await makeAuthority(t), [port, adminPort] = await freePorts(2);
        let configuration = readFileSync(join(root, 'tools/packaging/haproxy/haproxy.cfg'), 'utf8');
        for (const [shipped, here] of [
            [/^ +(chroot|user|group) .*\n/gm, ''],
            ['/dev/log', 'stdout format raw'],
            ['/run/haproxy', dir],
            ['/etc/haproxy', `${dir}/etc`],
            ['parse-resolv-conf', `nameserver test 127.0.0.1:${names.address().port}`],
            ['\ndefaults\n', `\ndefaults\n    source ${BALANCER}\n`],
            [':::443 v4v6', `127.0.0.1:${port}`],
            [':7406', `:${edges.port}`],
            [/:7480\b/g, `:${edges.adminPort ?? CLOSED_PORT}`],
            [/bind 127.0.0.1:7481\b/g, `bind 127.0.0.1:${adminPort}`],
        ]) {
            const before = configuration;
            configuration = configuration.replaceAll(shipped, here);
            assert.notEqual(configuration, before, `haproxy.cfg lacks ${shipped}`);
        }
        writeFileSync(join(dir, 'haproxy.cfg'), configuration);
        for (const [name, from] of Object.entries({ 'web-ca.crt': edges.ca, 'fullchain.pem': authority.cert, 'privkey.pem': authority.key })) {
            copyFileSync(from, join(dir, name));
        }
        mkdirSync(join(dir, 'etc'));
        const lines = linesUnder('operate/autoscale.md', 'Put HAProxy in front');
        assert.equal(lines.pop(), 'sudo systemctl reload haproxy');
        await run('bash', ['-ec', lines.join('\n').replaceAll('sudo ', '').replaceAll('/etc/haproxy', 'etc')], { cwd: dir });

        haproxy.trust = createSecureContext({ ca: readFileSync(authority.ca) });
        haproxy.url = `https://127.0.0.1:${port}`;
        haproxy.adminUrl = `http://127.0.0.1:${adminPort}`;
        haproxy.socket = join(dir, 'admin.sock');
        haproxy.program = new Program(command, ['-dW', '-db', '-f', join(dir, 'etc/haproxy.cfg')]); // With -dW, a warning is an error.
        await until('HAProxy to start', () => haproxy.edges().catch(() => Promise.reject(new Error(haproxy.program.story()))));
        return haproxy;
    }

    /** A client that trusts the balancer's certificate. */
    agent(options = {}) {
        return new Agent({ secureContext: this.trust, ...options });
    }

    /** Returns {address, ready, calls} for each edge that it knows. A `ready` one has answered a check, and gets calls. */
    async edges() {
        const socket = connect(this.socket);
        socket.write('show stat edges 4 -1\n');
        const [head, ...rows] = (await text(socket)).replace('# ', '').trim().split('\n').map((line) => line.split(','));
        return rows.map((row) => Object.fromEntries(head.map((name, i) => [name, row[i]]))).filter((row) => row.addr?.includes('.'))
            .map((row) => ({ address: row.addr.split(':')[0], ready: row.status.startsWith('UP') && row.check_status.includes('L7'), calls: Number(row.scur) }));
    }

    /** Waits until exactly these edges get calls. */
    uses(addresses) {
        return until(`HAProxy to use ${addresses}`, async () => {
            assert.deepEqual((await this.edges()).filter((edge) => edge.ready).map((edge) => edge.address).sort(), [...addresses].sort());
            return true;
        });
    }
}

/**
 * Starts an HAProxy that sends each request to the next ready edge, as a cloud's load balancer does.
 * @param {import('node:test').TestContext} t
 * @param {string[]} edges HOST:PORT of edges that serve plain HTTP
 * @returns {Promise<{url: string, statusesOfPosts: () => number[]}>}
 */
export async function startRoundRobin(t, edges) {
    const file = join(temporary(t, 'holdfast-haproxy-'), 'haproxy.cfg'), [port] = await freePorts(1);
    writeFileSync(file, `listen edges
    bind 127.0.0.1:${port}
    mode http
    log stdout format raw local0
    log-format "%HM %ST"
    balance roundrobin
    option redispatch 1
    option http-server-close
    option abortonclose
    option httpchk GET /readyz
    timeout connect 3s
    timeout check 3s
    timeout client 10m
    timeout server 10m
    default-server check inter 250ms fall 2 rise 1
    ${edges.map((address, i) => `server edge-${i + 1} ${address}`).join('\n    ')}
`);
    const program = new Program(command, ['-db', '-f', file]), url = `http://127.0.0.1:${port}`;
    t.after(() => program.kill());
    await program.waitHttp(`${url}/readyz`);
    return { url, statusesOfPosts: () => program.lines.filter((line) => line.startsWith('POST ')).map((line) => Number(line.split(' ')[1])) };
}
