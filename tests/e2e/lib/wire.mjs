// SPDX-License-Identifier: Apache-2.0
// A node's client port spoken by hand: frames over TLS (proto/net/framing.h), and as much canonical
// MessagePack as they need. For tests that do what no client of ours would.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import * as tls from 'node:tls';
import { root } from './place.mjs';
import { within } from './wait.mjs';

export const REQUEST = { commands: 1, query: 2, status: 3 };
export const STATUS = { done: 0, bad_frame: 4, wrong_cluster: 5 };

// --- MessagePack: numbers, booleans, text, bytes, arrays ---

function head(short, shortMax, base, n) {
    if (n <= shortMax) {
        return Buffer.from([short | n]);
    }
    const wide = n > 0xffff;
    const bytes = Buffer.alloc(wide ? 5 : 3);
    bytes[0] = base + (wide ? 1 : 0);
    wide ? bytes.writeUInt32BE(n, 1) : bytes.writeUInt16BE(n, 1);
    return bytes;
}

function number(n) {
    if (n >= 0 && n < 128) {
        return Buffer.from([n]);
    }
    if (n < 0) {
        const bytes = Buffer.alloc(9, 0xd3);
        bytes.writeBigInt64BE(BigInt(n), 1);
        return n >= -32 ? Buffer.from([n & 0xff]) : bytes;
    }
    const size = n <= 0xff ? 1 : n <= 0xffff ? 2 : n <= 0xffffffff ? 4 : 8;
    const bytes = Buffer.alloc(1 + size, 0xcc + Math.log2(size));
    size === 8 ? bytes.writeBigUInt64BE(BigInt(n), 1) : bytes.writeUIntBE(n, 1, size);
    return bytes;
}

export function encode(value) {
    if (Array.isArray(value)) {
        return Buffer.concat([head(0x90, 15, 0xdc, value.length), ...value.map(encode)]);
    }
    if (Buffer.isBuffer(value)) {
        const n = value.length;
        return Buffer.concat([n <= 0xff ? Buffer.from([0xc4, n]) : head(0, -1, 0xc5, n), value]);
    }
    if (typeof value === 'string') {
        const text = Buffer.from(value);
        const n = text.length;
        const long = n > 31 && n <= 0xff ? Buffer.from([0xd9, n]) : head(0xa0, 31, 0xda, n);
        return Buffer.concat([long, text]);
    }
    return typeof value === 'boolean' ? Buffer.from([value ? 0xc3 : 0xc2]) : number(value);
}

/** [value, bytes used]. Numbers past 2^53 lose their low bits. */
function decodeAt(p, at) {
    const kind = p[at];
    const items = (n, from) => {
        const list = [];
        for (let i = 0; i < n; i++) {
            const [value, next] = decodeAt(p, from);
            list.push(value);
            from = next;
        }
        return [list, from];
    };
    const bytes = (n, from) => [p.subarray(from, from + n), from + n];
    const text = (n, from) => [p.toString('utf8', from, from + n), from + n];
    if (kind < 0x80) return [kind, at + 1];
    if (kind >= 0xe0) return [kind - 256, at + 1];
    if (kind >= 0x90 && kind < 0xa0) return items(kind & 15, at + 1);
    if (kind >= 0xa0 && kind < 0xc0) return text(kind & 31, at + 1);
    switch (kind) {
    case 0xc2: return [false, at + 1];
    case 0xc3: return [true, at + 1];
    case 0xc4: return bytes(p[at + 1], at + 2);
    case 0xc5: return bytes(p.readUInt16BE(at + 1), at + 3);
    case 0xc6: return bytes(p.readUInt32BE(at + 1), at + 5);
    case 0xcc: return [p[at + 1], at + 2];
    case 0xcd: return [p.readUInt16BE(at + 1), at + 3];
    case 0xce: return [p.readUInt32BE(at + 1), at + 5];
    case 0xcf: return [Number(p.readBigUInt64BE(at + 1)), at + 9];
    case 0xd0: return [p.readInt8(at + 1), at + 2];
    case 0xd1: return [p.readInt16BE(at + 1), at + 3];
    case 0xd2: return [p.readInt32BE(at + 1), at + 5];
    case 0xd3: return [Number(p.readBigInt64BE(at + 1)), at + 9];
    case 0xd9: return text(p[at + 1], at + 2);
    case 0xda: return text(p.readUInt16BE(at + 1), at + 3);
    case 0xdc: return items(p.readUInt16BE(at + 1), at + 3);
    case 0xdd: return items(p.readUInt32BE(at + 1), at + 5);
    default: throw new Error(`byte 0x${kind.toString(16)} in an answer`);
    }
}

export const decode = (bytes) => decodeAt(bytes, 0)[0];

// --- frames ---

export const NONE = Buffer.alloc(0);

export function uuid7(ms = Date.now()) {
    const id = randomBytes(16);
    id.writeUIntBE(ms, 0, 6);
    id[6] = 0x70 | (id[6] & 15);
    id[8] = 0x80 | (id[8] & 63);
    return id;
}

export const bytesOf = (uuid) => Buffer.from(uuid.replaceAll('-', ''), 'hex');

/** A wire version that gets every field of a reply. */
const ANY_LEVEL = 0xffff;

/** A request's bytes. items: encoded commands or one query. version: the feature level that the client can read. */
export function request(cluster, kind, items = [], version = ANY_LEVEL) {
    return encode([[version, bytesOf(cluster), 0, kind, false], items]);
}

// --- messages: their fields and kinds stand in the headers of proto/ ---

const headers = ['proto/wire', 'proto/rules', 'proto/message']
    .flatMap((folder) => readdirSync(join(root, folder)).map((name) => join(root, folder, name)))
    .filter((path) => path.endsWith('.h')).map((path) => readFileSync(path, 'utf8')).join('');

const macros = new Map();

/** The lines of the macro `name`: the text in the brackets of each F(...) or X(...). */
function rows(name) {
    if (!macros.has(name)) {
        macros.set(name, readRows(name));
    }
    return macros.get(name);
}

function readRows(name) {
    const list = new RegExp(`^#define ${name}\\([FX]\\)((?:.*\\\\\n)*.*)`, 'm').exec(headers);
    assert.ok(list, `no ${name} in proto/`);
    return [...list[1].matchAll(/\b[FX]\(([^)]*)\)|(PROTO_\w+)\(F\)/g)]
        .flatMap(([, row, macro]) => (macro ? rows(macro) : [row.split(/,\s*/)]));
}

const numbered = (macro) => Object.fromEntries(rows(macro).map(([number, name]) => [name, Number(number)]));
/** The kinds of all commands and of all queries, by name. */
export const COMMANDS = numbered('PROTO_COMMANDS');
export const QUERIES = numbered('PROTO_QUERIES');
/** The names of the result codes, by number. */
export const CODES = rows('PROTO_CODES').map(([, name]) => name);

/** The names of a message's fields, in their order. */
export const fieldsOf = (name) => rows(`PROTO_FIELDS_${name}`).filter(([type]) => type !== 'LEVEL').map(([, field]) => field);
/** The name of the message that a query's rows are. */
export const rowOf = (query) => rows('PROTO_QUERIES').find(([, name]) => name === query)[2];

const empty = (type) => ({ STR: '', LIST: [], BOOL: false, UUID: NONE, HASH: NONE, SECRET: NONE, BIN: NONE })[type] ?? 0;

/** A message's fields in their order, up to the last feature level that `given` uses; those that `given` does not name are 0 or empty. */
function message(name, given) {
    const all = rows(`PROTO_FIELDS_${name}`);
    const used = all.findLastIndex(([type, field]) => type !== 'LEVEL' && field in given);
    const later = all.findIndex(([type], i) => type === 'LEVEL' && i > used);
    const fields = (later < 0 ? all : all.slice(0, later)).filter(([type]) => type !== 'LEVEL');
    const unknown = Object.keys(given).find((key) => !fields.some(([, field]) => field === key));
    assert.equal(unknown, undefined, `${name} has no field ${unknown}`);
    return fields.map(([type, field, bound]) => {
        const value = given[field] ?? empty(type);
        return type === 'LIST' ? value.map((element) => message(bound, element)) : value;
    });
}

/** An encoded command. */
export function command(name, body = {}, head = {}) {
    return encode([message('command_head', { kind: COMMANDS[name], id: uuid7(), ...head }), message(name, body)]);
}

export function query(name, head = {}, body = {}) {
    const aboutUsage = QUERIES[name] >= QUERIES.usage && QUERIES[name] <= QUERIES.provisional;
    return Buffer.concat([encode(message('query_head', { kind: QUERIES[name], ...head })),
        aboutUsage ? encode(message('usage_query', body)) : NONE]);
}

// --- connections ---

/** What a client of NNG's pattern REQ says first; a node says as many bytes. */
const GREETING = Buffer.from([0, 0x53, 0x50, 0, 0, 0x30, 0, 0]);

/** A TLS connection whose handshake both sides have accepted. */
export class Wire {
    constructor(socket) {
        this.socket = socket;
        this.bytes = Buffer.alloc(0);
        this.closed = new Promise((resolve) => socket.once('close', resolve));
        this.waiting = null;
        this.tag = 0x80000000;
        this.greeted = false;
        socket.on('error', () => {});
        socket.setNoDelay(true);
        socket.on('data', (bytes) => {
            this.bytes = Buffer.concat([this.bytes, bytes]);
            this.waiting?.();
        });
        socket.once('close', () => this.waiting?.());
    }

    /** Rejects if the other side will not have this certificate: TLS 1.2 says so before it is open. */
    static async open(port, { ca, cert, key, servername, checkName = true }) {
        const socket = tls.connect({
            host: '127.0.0.1', port, ca, cert, key, servername, maxVersion: 'TLSv1.2',
            ...(checkName ? {} : { checkServerIdentity: () => undefined }),
        });
        const wire = new Wire(socket);
        try {
            await within('a handshake', once(socket, 'secureConnect'), 10_000);
        } catch (error) {
            socket.destroy();
            throw error;
        }
        socket.write(GREETING);
        return wire;
    }

    async #take(n) {
        while (this.bytes.length < n) {
            if (this.socket.destroyed) {
                throw new Error('the connection was closed');
            }
            await within('bytes of the other side', new Promise((resolve) => {
                this.waiting = resolve;
            }), 10_000);
        }
        const taken = this.bytes.subarray(0, n);
        this.bytes = this.bytes.subarray(n);
        return taken;
    }

    /** Sends a frame's head and what is given of its bytes. */
    promise(length, piece = NONE) {
        const bytes = Buffer.alloc(12);
        bytes.writeBigUInt64BE(BigInt(length + 4)); // with the tag
        bytes.writeUInt32BE(++this.tag, 8);
        this.socket.write(Buffer.concat([bytes, piece]));
    }

    /** Sends a request without waiting; ask() waits for the reply: [reply_head, items]. */
    post(bytes) {
        this.promise(bytes.length, bytes);
    }

    async ask(bytes) {
        this.post(bytes);
        if (!this.greeted) {
            await this.#take(GREETING.length);
            this.greeted = true;
        }
        const head = await this.#take(12);
        assert.equal(head.readUInt32BE(8), this.tag);
        return decode(await this.#take(Number(head.readBigUInt64BE()) - 4));
    }

    close() {
        this.socket.destroy();
        return this.closed;
    }
}
