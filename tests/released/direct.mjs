// SPDX-License-Identifier: Apache-2.0
// Sends single commands to a release's ledger, for what its holdfastctl and its edge cannot be made to
// send. Fields, numbers and framing come from that release's own source.
// Requests have the wire version of the last release, because a node refuses older clients.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root, temporary } from '../e2e/lib/place.mjs';
import { LAST_RELEASE } from './releases.mjs';

export const sha256 = (text) => createHash('sha256').update(text).digest();

export class Direct {
    #wire = null;
    #ids = 0;

    static async make(release, cluster, clock) {
        const source = temporary();
        execFileSync('tar', ['-x', '-C', source],
            { input: execFileSync('git', ['-C', root, 'archive', release, 'proto', 'tests/e2e/lib'], { maxBuffer: 1 << 26 }) });
        const direct = Object.assign(new Direct(), { cluster, clock });
        direct.lib = await import(join(source, 'tests/e2e/lib/wire.mjs'));
        direct.headers = globSync(join(source, 'proto/{,wire/,rules/,message/}*.h')).map((path) => readFileSync(path, 'utf8')).join('');
        direct.kinds = direct.numbers('PROTO_COMMANDS');
        direct.codes = direct.numbers('PROTO_CODES');
        return direct;
    }

    /** The arguments of each F(...) or X(...) of a macro. */
    #rows(macro) {
        const [, list] = new RegExp(`^#define ${macro}\\([FX]\\)((?:.*\\\\\n)*.*)`, 'm').exec(this.headers);
        return [...list.matchAll(/\b[FX]\(([^)]*)\)|(PROTO_\w+)\(F\)/g)]
            .flatMap(([, row, inner]) => (inner ? this.#rows(inner) : [row.split(/,\s*/)]));
    }

    /** A list of the release, such as PROTO_SCOPES: name -> number. */
    numbers(macro) {
        return Object.fromEntries(this.#rows(macro).map(([number, name]) => [name, Number(number)]));
    }

    /** Fields that the release lacks are left out. Those that are not given are 0 or empty. */
    #message(name, given) {
        const rows = this.#rows(`PROTO_FIELDS_${name}`);
        // A message ends with the last level of which it has a field (proto/wire/fields.h).
        const end = rows.findIndex(([type], i) => type === 'LEVEL' && !rows.slice(i).some(([, field]) => given[field]));
        return rows.slice(0, end < 0 ? rows.length : end).filter(([type]) => type !== 'LEVEL').map(([type, field, element]) => {
            const value = given[field];
            switch (type) {
            case 'LIST': return (value ?? []).map((one) => this.#message(element, one));
            case 'UUID': return value ? this.lib.bytesOf(value) : this.lib.NONE;
            case 'SECRET': case 'HASH': return value ? sha256(value) : this.lib.NONE;
            case 'BIN': return value ?? this.lib.NONE;
            case 'STR': return value ?? '';
            case 'BOOL': return value ?? false;
            default: return value ?? 0;
            }
        });
    }

    /** The bytes of one message, for a field that holds encoded ones. */
    encode(name, given) {
        return this.lib.encode(this.#message(name, given));
    }

    /** A UUIDv7 with a counter in the place of its random bits, which would not compress. */
    newId() {
        const hex = (number) => number.toString(16).padStart(12, '0');
        const time = hex(this.clock.now());
        return `${time.slice(0, 8)}-${time.slice(8)}-7000-8000-${hex(++this.#ids)}`;
    }

    /** Call it again whenever another node leads. */
    async connect() {
        await this.close();
        const pem = (name) => readFileSync(join(this.cluster.dir, 'certs', name));
        const port = Number(this.cluster.made.ledger[await this.cluster.leader() - 1].split(':')[1]);
        this.#wire = await this.lib.Wire.open(port, { ca: pem('client-ca.crt'), cert: pem('ctl.pem'), key: pem('ctl.pem'), checkName: false });
    }

    async close() {
        await this.#wire?.close();
        this.#wire = null;
    }

    /**
     * Sends commands in one request. Each is [name, head, body], with secrets as text.
     * @returns {Promise<{id: string, code: string, body: any[], index: number, ordinal: number, chain: string}[]>}
     */
    async send(commands) {
        const { bytesOf, encode, decode, REQUEST } = this.lib;
        const heads = commands.map(([name, head]) => ({ kind: this.kinds[name], id: this.newId(), ...head }));
        const envelope = [LAST_RELEASE.level, bytesOf(this.cluster.made.cluster), 0, REQUEST.commands, false];
        const encoded = commands.map(([name, , body], i) => encode([this.#message('command_head', heads[i]), this.#message(name, body)]));
        const [reply, items] = await this.#wire.ask(encode([envelope, encoded]));
        assert.equal(items.length, commands.length, `${commands[0][0]}: the node answered ${reply}`);
        return items.map(([index, ordinal, chain, result], i) => ({
            id: heads[i].id,
            code: Object.keys(this.codes).find((name) => this.codes[name] === decode(result)[0]),
            body: decode(result).at(-1),
            index,
            ordinal,
            chain: chain.toString('hex'),
        }));
    }
}
