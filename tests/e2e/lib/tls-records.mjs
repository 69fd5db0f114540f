// SPDX-License-Identifier: Apache-2.0
// A provider whose TLS 1.3 records the test writes itself, because Node.js can neither tear a record
// nor send a KeyUpdate. Node.js makes the handshake, and logs the secret. See RFC 8446, 5.2 and 7.
import { createCipheriv, createHmac } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer as createHttpsServer } from 'node:https';
import { createServer } from 'node:net';
import { Duplex } from 'node:stream';
import { until } from './wait.mjs';

const [HANDSHAKE, APPLICATION_DATA] = [22, 23];
const KEY_UPDATE = 24;
const TAG_BYTES = 16;
const TICKETS = 2; // OpenSSL has sent these records after a full handshake.

function expand(secret, label, length) {
    const name = `tls13 ${label}`;
    const info = Buffer.from([0, length, name.length, ...Buffer.from(name), 0, 1]);
    return createHmac('sha256', secret).update(info).digest().subarray(0, length);
}

/** Has the few methods of a Node.js response that a stream needs. Each write is one record. */
class RecordResponse {
    sequence = TICKETS;

    constructor(tcp, secret) {
        this.tcp = tcp;
        this.secret = secret;
    }

    seal(type, content) {
        const plain = Buffer.concat([Buffer.from(content), Buffer.from([type])]);
        const header = Buffer.from([APPLICATION_DATA, 3, 3, 0, 0]);
        header.writeUInt16BE(plain.length + TAG_BYTES, 3);
        const nonce = expand(this.secret, 'iv', 12);
        nonce.writeInt32BE(nonce.readInt32BE(8) ^ this.sequence++, 8);
        const cipher = createCipheriv('aes-128-gcm', expand(this.secret, 'key', 16), nonce).setAAD(header);
        return Buffer.concat([header, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
    }

    /** The next record, with a chunk of the body. */
    record(text) {
        return this.seal(APPLICATION_DATA, `${Buffer.byteLength(text).toString(16)}\r\n${text}\r\n`);
    }

    /** Changes our keys, and asks the edge to change its own. */
    updateKeys() {
        this.tcp.write(this.seal(HANDSHAKE, [KEY_UPDATE, 0, 0, 1, 1]));
        this.secret = expand(this.secret, 'traffic upd', 32);
        this.sequence = 0;
    }

    /** Sends bytes, and waits until the edge has taken them from its socket. */
    async deliver(bytes) {
        await new Promise((resolve) => this.tcp.write(bytes, resolve));
        const [edge, ours] = [this.tcp.remotePort, this.tcp.localPort].map((port) => port.toString(16).padStart(4, '0'));
        const unread = new RegExp(`:${edge} \\w+:${ours} 01 \\w+:(?!0{8})`, 'i');
        await until('the edge to read', () => !unread.test(readFileSync('/proc/net/tcp', 'utf8')));
    }

    writeHead(status, headers) {
        const lines = Object.entries({ ...headers, 'transfer-encoding': 'chunked', connection: 'close' }).map((pair) => pair.join(': '));
        this.tcp.write(this.seal(APPLICATION_DATA, `HTTP/1.1 ${status} OK\r\n${lines.join('\r\n')}\r\n\r\n`));
        return this;
    }

    write(text, done) {
        this.tcp.write(this.record(text), done);
    }

    end(done) {
        this.write('', done);
    }

    on(name, listener) {
        this.tcp.on(name, listener);
    }
}

/** Calls `serve` with each request and its RecordResponse. Returns the port. */
export async function startRecordProvider(t, { cert, key }, serve) {
    const options = { cert: readFileSync(cert), key: readFileSync(key), minVersion: 'TLSv1.3', ciphers: 'TLS_AES_128_GCM_SHA256' };
    const listener = createServer({ noDelay: true }, (tcp) => {
        let secret;
        const server = createHttpsServer(options, (request) => serve(request, new RecordResponse(tcp, secret))); // A new server resumes no session.
        server.on('keylog', (line) => {
            const [label, , hex] = String(line).trim().split(' ');
            if (label === 'SERVER_TRAFFIC_SECRET_0') {
                secret = Buffer.from(hex, 'hex');
            }
        });
        const wire = new Duplex({ read() {}, write: (bytes, _, done) => tcp.write(bytes, () => done()) });
        tcp.on('data', (bytes) => wire.push(bytes)).on('error', () => {});
        server.emit('connection', wire);
    });
    await once(listener.listen(0, '127.0.0.1'), 'listening');
    t.after(() => listener.close());
    return listener.address().port;
}
