// SPDX-License-Identifier: Apache-2.0
// SIGHUP and its result, and the certificates that servers show.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { connect } from 'node:tls';

/** Sends SIGHUP, and returns the line of the log that tells the result. `program.lines` begins anew. */
export async function hangUp(program) {
    program.lines.length = 0;
    program.signal('SIGHUP');
    return JSON.parse((await program.waitLine(/.*"event":"reload(ed|_failed)".*/))[0]);
}

export async function reload(program) {
    const { event, cause } = await hangUp(program);
    assert.equal(event, 'reloaded', cause);
}

/** Writes a file so that no reader sees a part of it. */
export function replace(file, text) {
    writeFileSync(`${file}.new`, text, { mode: 0o600 });
    renameSync(`${file}.new`, file);
}

export const certificateIn = (file) => new X509Certificate(readFileSync(file));

/** A new TLS connection to "HOST:PORT" on loopback. Nothing is verified. pem: a file with a client's certificate and key. */
export async function connectTo(address, { pem, session, host = '127.0.0.1' } = {}) {
    const own = pem && readFileSync(pem);
    const socket = connect({ host, port: Number(address.split(':').at(-1)), rejectUnauthorized: false, cert: own, key: own, session });
    await once(socket, 'secureConnect');
    return socket;
}

/** What such a connection sees: {serial, bits} of the server's certificate, and {session, resumed}. */
export async function handshake(address, options) {
    const socket = await connectTo(address, options);
    const first = socket.getPeerCertificate();
    const seen = { serial: first.serialNumber, bits: first.bits, session: socket.getSession(), resumed: socket.isSessionReused() };
    socket.on('error', () => {}).end().resume();
    return seen;
}

/** A PEM text whose first certificate is valid from 1 January of one year to that of another. Its signature is then wrong. */
export function redated(pem, from, until) {
    const time = (year) => `${String(year).slice(2)}0101000000Z`;
    return pem.replace(/(?<=BEGIN CERTIFICATE-----\n)[^-]+/, (body) => {
        const der = Buffer.from(body, 'base64').toString('latin1').replace(/\d{12}Z(..)\d{12}Z/s, (_, head) => time(from) + head + time(until));
        return Buffer.from(der, 'latin1').toString('base64').replace(/.{1,64}/g, '$&\n');
    });
}
