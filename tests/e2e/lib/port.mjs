// SPDX-License-Identifier: Apache-2.0
// Commands and queries at the ledger's own port, by name, with credentials as text. No edge and no
// holdfastctl checks anything first.
import assert from 'node:assert/strict';
import { createCipheriv, createHash, createHmac, randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CODES, NONE, REQUEST, Wire, bytesOf, command, decode, fieldsOf, query, request, rowOf, uuid7 } from './wire.mjs';

export const ROLE = { operator: 1, admin: 4, viewer: 5, owner: 6, member: 7, scim: 8 };

export const sha256 = (text) => createHash('sha256').update(text).digest();
export const word = () => randomBytes(6).toString('hex');

// Public parts are counted: among thousands of random ones, two would sometimes be equal.
let publicParts = 0;
const publicPart = () => String(++publicParts).padStart(12, '0');
/** The text of a new credential. kind: sk, ad, wb, sv or op (proto/secret/key.h). */
export const credential = (kind) => `${kind}-hf-${['sk', 'ad', 'sc'].includes(kind) ? `${publicPart()}-` : ''}${randomBytes(32).toString('base64url')}`;
/** The fields of key_create and token_create for this text. */
export const named = (text) => ({ public: text.split('-')[2], secret: sha256(text) });
export const uuidText = (bytes) => bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');

/** XChaCha20-Poly1305, as in proto/secret/vault.h. Node lacks HChaCha20: that is a block of ChaCha20 less its input. */
function seal(key, text) {
    const nonce = randomBytes(24);
    const block = createCipheriv('chacha20', key, nonce.subarray(0, 16)).update(Buffer.alloc(64));
    const input = Buffer.concat([Buffer.from('expand 32-byte k'), key, nonce]);
    const subkey = Buffer.alloc(32);
    [0, 4, 8, 12, 48, 52, 56, 60].forEach((at, i) => subkey.writeUInt32LE((block.readUInt32LE(at) - input.readUInt32LE(at)) >>> 0, 4 * i));
    const cipher = createCipheriv('chacha20-poly1305', subkey, Buffer.concat([Buffer.alloc(4), nonce.subarray(16)]), { authTagLength: 16 });
    return Buffer.concat([nonce, cipher.update(text), cipher.final(), cipher.getAuthTag()]);
}

/** @typedef {{cred?: string, org?: string, id?: Buffer}} Head */

export class Port {
    #wire;
    #vault;

    /** clock: as in released.mjs, if the cluster's is not the machine's. */
    static async open(t, cluster, clock = Date) {
        const port = Object.assign(new Port(), { cluster, clock });
        const pem = (name) => readFileSync(join(cluster.dir, 'certs', name));
        const number = Number(cluster.made.ledger[await cluster.leader() - 1].split(':')[1]);
        port.#wire = await Wire.open(number, { ca: pem('client-ca.crt'), cert: pem('ctl.pem'), key: pem('ctl.pem'), checkName: false });
        port.#vault = Buffer.from(readFileSync(join(cluster.dir, 'vault.key'), 'utf8').trim(), 'hex');
        t.after(() => port.#wire.close());
        return port;
    }

    newId() {
        return uuid7(this.clock.now());
    }

    #head({ cred, org, ...rest }) {
        return { cred: cred ? sha256(cred) : NONE, org: org ? bytesOf(org) : NONE, ...rest };
    }

    async #ask(kind, items) {
        const [head, answers] = await this.#wire.ask(request(this.cluster.made.cluster, kind, items));
        assert.equal(answers.length, items.length, `the node answered ${head}`);
        return answers;
    }

    /**
     * Sends commands in one request. Only those of one credential keep their order.
     * A body with `given` changes only the fields that it has.
     * @param {[string, Head, object?][]} commands
     * @returns {Promise<{code: string, number: number, index: number}[]>} number: of what was made
     */
    async batch(commands) {
        const encoded = commands.map(([name, head, body = {}]) => {
            const fields = fieldsOf(name);
            const given = fields.includes('given') ? { given: Object.keys(body).reduce((bits, one) => bits | 1 << fields.indexOf(one), 0) } : {};
            return command(name, { ...body, ...given }, { id: this.newId(), ...this.#head(head) });
        });
        return (await this.#ask(REQUEST.commands, encoded)).map(([index, , , result]) => {
            const [code, , , body] = decode(result);
            return { code: CODES[code], number: body[0], index };
        });
    }

    /** The same, but all must succeed. Returns the numbers of what they have made. */
    async all(commands) {
        const results = await this.batch(commands);
        results.forEach(({ code }, i) => assert.equal(code, 'OK', commands[i][0]));
        return results.map(({ number }) => number);
    }

    /** @returns {Promise<{code: string, next: number, rows: object[]}>} head may have `after`, `of` and `name`, too. */
    async query(name, head, body) {
        const [answer] = await this.#ask(REQUEST.query, [query(name, this.#head(head), body)]);
        const [code, next, rows] = decode(answer);
        const fields = rows.length > 0 && name !== 'prices' ? fieldsOf(rowOf(name)) : [];
        return { code: CODES[code], next, rows: rows.map((row) => Object.fromEntries(decode(row).map((value, i) => [fields[i], value]))) };
    }

    /** As derive() of proto/secret/vault.c. */
    #derive(use, text = '') {
        return createHmac('sha256', this.#vault).update(`${use}\0${text}`).digest();
    }

    get vault() {
        return this.#derive('proof');
    }

    /** PROTO_PERSON of an address. */
    person(email = `${word()}@example.com`) {
        return { vault: this.vault, person: this.#derive('address', email), address: seal(this.#vault, email) };
    }

    /** The body of invite_make. */
    invitation(role, link = credential('wb'), email = undefined) {
        return { ...this.person(email), role: ROLE[role], seed: randomBytes(32), secret: sha256(link), shown: true };
    }

    /**
     * Makes users, and returns their numbers.
     * @param {{role: string, session?: string, email?: string}[]} people
     */
    async join(head, people) {
        const links = people.map(() => credential('wb'));
        await this.all(people.map(({ role, email }, i) => ['invite_make', head, this.invitation(role, links[i], email)]));
        return this.all(people.map(({ session = credential('wb') }, i) => ['invite_accept', { cred: links[i] }, { secret: sha256(session) }]));
    }
}
