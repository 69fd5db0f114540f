// SPDX-License-Identifier: Apache-2.0
// SHA-256 (FIPS 180-4). Browsers offer their own only to pages that came by HTTPS or from localhost.

/** @type {bigint[]} */
const PRIMES = [];
for (let n = 2n; PRIMES.length < 64; n++) {
    if (PRIMES.every((prime) => n % prime !== 0n)) {
        PRIMES.push(n);
    }
}

/**
 * The first 32 bits of the fraction of a root. Math.cbrt may round in another way in each browser.
 * @param {bigint} n
 * @param {bigint} degree
 */
function fractionOfRoot(n, degree) {
    let root = 0n;
    for (let bit = 1n << 40n; bit > 0n; bit >>= 1n) {
        root += (root + bit) ** degree <= n << (32n * degree) ? bit : 0n;
    }
    return Number(BigInt.asUintN(32, root));
}

const START = PRIMES.slice(0, 8).map((prime) => fractionOfRoot(prime, 2n));
const K = PRIMES.map((prime) => fractionOfRoot(prime, 3n));

/** @type {(x: number, by: number) => number} */
const rotate = (x, by) => x >>> by | x << 32 - by;

/**
 * @param {number[]} state
 * @param {DataView} block
 */
function compress(state, block) {
    const w = new Int32Array(64);
    let [a, b, c, d, e, f, g, h] = state;
    for (let i = 0; i < 64; i++) {
        const [x, y] = [w[i - 15], w[i - 2]];
        w[i] = i < 16 ? block.getInt32(4 * i)
            : w[i - 16] + (rotate(x, 7) ^ rotate(x, 18) ^ x >>> 3) + w[i - 7] + (rotate(y, 17) ^ rotate(y, 19) ^ y >>> 10);
        const t1 = h + (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) + (e & f ^ ~e & g) + K[i] + w[i];
        const t2 = (rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) + (a & b ^ a & c ^ b & c);
        [a, b, c, d, e, f, g, h] = [t1 + t2 | 0, a, b, c, d + t1 | 0, e, f, g];
    }
    return [a, b, c, d, e, f, g, h].map((word, i) => word + state[i] | 0);
}

/**
 * Of all parts, one after the other.
 * @param {number[][]} parts
 * @returns {number[]}
 */
export function sha256(...parts) {
    const bytes = parts.flat();
    const padded = new Uint8Array(Math.ceil((bytes.length + 9) / 64) * 64);
    padded.set([...bytes, 0x80]);
    new DataView(padded.buffer).setBigUint64(padded.length - 8, BigInt(bytes.length * 8));
    let state = START;
    for (let at = 0; at < padded.length; at += 64) {
        state = compress(state, new DataView(padded.buffer, at, 64));
    }
    return state.flatMap((word) => [24, 16, 8, 0].map((by) => word >>> by & 0xff));
}
