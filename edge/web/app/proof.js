// SPDX-License-Identifier: Apache-2.0
// Checks the proof of one charge (F59), as docs/guides/proofs.md describes it. It shares no code with
// holdfast-replay, and needs neither a page nor the network. Bytes are arrays of numbers.
import { sha256 } from './sha256.js';

export const PROOF_BYTES_MAX = 2 * 1024 * 1024;
const NUMBER_MAX = 2n ** 63n - 1n;
const TIME_MAX = 253402300799999999n;
const KIND = { settle: 61n, release: 62n, holdEnd: 64n, batchSettle: 135n };
const FLAG = { duplicate: 1n, estimated: 8n };
const SHAPE_SETTLED = 6n;
const NO_CHARGE = 'The proof is not about a charge that this version can read.';

/** @typedef {{org: number[], hold: number[], cost: bigint, fee: bigint, how: string}} Charge */
/** @typedef {{left: boolean, hash: number[]}[]} Path */

/** @param {number[]} bytes */
const hex = (bytes) => bytes.map((byte) => byte.toString(16).padStart(2, '0')).join('');
/** @param {number[]} bytes */
const uuid = (bytes) => hex(bytes).replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
/** @param {string} digits */
const bytesOf = (digits) => (digits.match(/../g) ?? []).map((pair) => parseInt(pair, 16));
/** @type {(n: bigint | number, size?: number) => number[]} */
const bigEndian = (n, size = 8) => bytesOf(n.toString(16).padStart(2 * size, '0'));
/** @type {(path: Path, leaf: number[]) => number[]} */
const follow = (path, leaf) => path.reduce((ours, { left, hash }) => (left ? sha256([1], hash, ours) : sha256([1], ours, hash)), leaf);

/** The lines of a proof, taken one by one. */
class Lines {
    /** @param {string} text */
    constructor(text) {
        this.rest = text.split(/\r\n?|\n/).map((line, i) => ({ number: i + 1, text: line.replace(/^\ufeff?[ \t]*|(?<![ \t])[ \t]+$/g, '') }))
            .filter((line) => line.text).reverse();
    }

    /** @param {string} name */
    isAt(name) {
        return Boolean(this.rest.at(-1)?.text.startsWith(`${name} `));
    }

    /** @type {(name: string, what: string, fits: (value: string) => boolean) => string} */
    take = (name, what, fits) => {
        const value = this.isAt(name) && this.rest.at(-1)?.text.slice(name.length + 1);
        const line = this.rest.pop();
        if (!value || !fits(value)) {
            throw new Error(line ? `Line ${line.number}: expected “${name}” and ${what}.` : `The proof is cut off: the line “${name}” is missing.`);
        }
        return value;
    };

    /** @param {string} name */
    number(name, max = NUMBER_MAX) {
        return BigInt(this.take(name, 'a number', (value) => /^(0|[1-9]\d{0,18})$/.test(value) && BigInt(value) <= max));
    }

    /** @param {string} name @param {number | string} size in bytes, or a range */
    bytes(name, size = 32) {
        return bytesOf(this.take(name, 'its hex digits, in lower case', (value) => new RegExp(`^([0-9a-f]{2}){${size}}$`).test(value)));
    }

    /** Only the last line may be short. @param {string} name */
    longBytes(name) {
        const all = this.bytes(name, '1,32');
        while (all.length % 32 === 0 && this.isAt(name)) {
            all.push(...this.bytes(name, '1,32'));
        }
        return all;
    }

    path() {
        const steps = [];
        while (steps.length < 32 && (this.isAt('left') || this.isAt('right'))) {
            const left = this.isAt('left');
            steps.push({ left, hash: this.bytes(left ? 'left' : 'right') });
        }
        return steps;
    }
}

/**
 * Takes a value of MessagePack from the front. Numbers become bigints; texts and bins become bytes.
 * @param {number[]} bytes
 * @returns {any}
 */
function unpack(bytes) {
    const take = (/** @type {bigint | number} */ n) => {
        if (n > bytes.length) {
            throw new Error(NO_CHARGE);
        }
        return bytes.splice(0, Number(n));
    };
    const number = (/** @type {number} */ size) => BigInt(`0x${hex(take(size))}`);
    const list = (/** @type {bigint | number} */ n) => Array.from({ length: Number(n) }, () => unpack(bytes));
    const [type] = take(1);
    /** @type {[number, number, (nth: number) => unknown][]} */
    const types = [
        [0x00, 0x7f, BigInt], [0x90, 0x9f, list], [0xa0, 0xbf, take], [0xc2, 0xc3, Boolean],
        [0xc4, 0xc6, (nth) => take(number(1 << nth))], [0xcc, 0xcf, (nth) => number(1 << nth)],
        [0xd0, 0xd3, (nth) => BigInt.asIntN(8 << nth, number(1 << nth))], [0xd9, 0xdb, (nth) => take(number(1 << nth))],
        [0xdc, 0xdc, () => list(number(2))], [0xe0, 0xff, (nth) => BigInt(nth - 32)],
    ];
    const [first, , read] = types.find(([from, to]) => type >= from && type <= to) ?? [];
    if (!read) {
        throw new Error(NO_CHARGE);
    }
    return read(type - Number(first));
}

/** @type {(command: number[], result: number[]) => Charge} */
function chargeOf(command, result) {
    const [[kind, , org], [hold]] = unpack([...command]);
    const [code, flags, shape, [cost, fee, , writtenOff]] = unpack([...result]);
    const settled = flags & FLAG.estimated ? 'estimated' : 'settled';
    const how = new Map([[KIND.settle, settled], [KIND.batchSettle, settled], [KIND.release, 'released'], [KIND.holdEnd, 'operator']]).get(kind);
    if (!how || code !== 0n || shape !== SHAPE_SETTLED || flags & FLAG.duplicate || org.length !== 16 || hold.length !== 16
        || cost < writtenOff || fee < 0n) {
        throw new Error(NO_CHARGE);
    }
    return { org, hold, cost: BigInt(cost - writtenOff), fee, how };
}

/** @typedef {{leaf: (index: bigint, time: bigint) => number[], charge: () => Charge}} Subject */

/** @type {(lines: Lines) => Subject} */
function readCommand(lines) {
    const [command, result, path] = [lines.longBytes('command'), lines.longBytes('result'), lines.path()];
    const [before, term, clock] = [lines.bytes('before'), lines.number('term'), lines.number('clock')];
    const root = follow(path, sha256([0], bigEndian(command.length, 4).reverse(), command, result));
    return {
        leaf: (index, time) => sha256([0, 1], bigEndian(time), sha256(before, bigEndian(index), bigEndian(term), bigEndian(clock), root)),
        charge: () => chargeOf(command, result),
    };
}

/** @type {(lines: Lines) => Subject} */
function readEnding(lines) {
    const [org, hold, cost, fee] = [lines.bytes('org', 16), lines.bytes('hold', 16), lines.number('cost'), lines.number('fee')];
    return {
        leaf: (index, time) => sha256([0, 2], bigEndian(time), bigEndian(index), org, hold, bigEndian(cost), bigEndian(fee)),
        charge: () => ({ org, hold, cost, fee, how: 'assumed' }),
    };
}

/** The charge's own head, and the later ones. @param {Lines} lines @param {number[]} ownRoot */
function readHeads(lines, ownRoot) {
    const cluster = lines.bytes('cluster', 16);
    let [hash, number, first] = [lines.bytes('previous'), lines.number('head', 2n ** 31n - 1n), lines.number('first')];
    /** @type {{cluster: string, number: number, first: bigint, last: bigint, time: bigint, hash: string}[]} */
    const heads = [];
    do {
        const root = heads.length > 0 ? lines.bytes('root') : ownRoot;
        const [last, time] = [lines.number('last'), lines.number('made', TIME_MAX)];
        hash = sha256([4], cluster, bigEndian(number, 4), bigEndian(first), bigEndian(last), bigEndian(time), root, hash);
        heads.push({ cluster: uuid(cluster), number: Number(number++), first, last, time, hash: hex(hash) });
        first = last + 1n;
    } while (lines.isAt('root'));
    return heads;
}

/** RFC 3339, with microseconds. @param {bigint} us */
const timeText = (us) => new Date(Number(us / 1000n)).toISOString().replace('Z', `${String(us % 1000n).padStart(3, '0')}Z`);

/**
 * Returns what is proven, or throws an error for people.
 * @param {string} text
 * @param {string} saved the hash of a head that the person trusts
 */
export function checkProof(text, saved) {
    const lines = new Lines(text);
    if (!lines.isAt('holdfast-proof')) {
        throw new Error('This is no proof: its first line is not “holdfast-proof 1”.');
    }
    lines.take('holdfast-proof', 'the format 1', (format) => format === '1');
    const subject = lines.isAt('org') ? readEnding(lines) : readCommand(lines);
    const [index, time] = [lines.number('index'), lines.number('time', TIME_MAX)];
    const heads = readHeads(lines, follow(lines.path(), subject.leaf(index, time)));
    const head = heads[heads.length - 1];
    if (hex(lines.bytes('end')) !== head.hash || lines.rest.length > 0) {
        throw new Error('The proof was changed: its lines do not give the hash in its last line.');
    }
    if (head.hash !== saved.toLowerCase()) {
        throw new Error(`The proof leads to another head. It names head ${head.number} of ${timeText(head.time)}. Give the hash that you saved for that head. `
            + 'If you have only a later one, ask the operator for a proof that ends there.');
    }
    if (index < heads[0].first || index > heads[0].last) {
        throw new Error('The proof’s head does not cover its entry.');
    }
    const { org, hold, cost, fee, how } = subject.charge();
    return { org: uuid(org), hold: uuid(hold), charged: cost + fee, cost, fee, how, index, time: timeText(time),
        head: { number: head.number, time: timeText(head.time), hash: head.hash, cluster: head.cluster } };
}
