// SPDX-License-Identifier: Apache-2.0
// A node's disk and clock in the test's hands: see ../shim.c.
import { closeSync, openSync, writeFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { preloading } from '../../e2e/lib/place.mjs';

export const ERRNO = { EIO: 5, ENOSPC: 28 };
const FAULT_BYTES = 32;
const BYTES = 80;

export class Shim {
    #slot = 0;

    constructor(folder, name) {
        this.file = join(folder, `${name}.shim`);
        writeFileSync(this.file, Buffer.alloc(BYTES));
        this.env = { ...preloading('holdfast-shim.so'), HOLDFAST_SHIM: this.file };
    }

    #put(bytes, at) {
        const fd = openSync(this.file, 'r+');
        writeSync(fd, bytes, 0, bytes.length, at);
        closeSync(fd);
    }

    clock(offsetMs) {
        const bytes = Buffer.alloc(8);
        bytes.writeBigInt64LE(BigInt(Math.round(offsetMs * 1000)));
        this.#put(bytes, 0);
    }

    /** Sets how far all clocks are ahead, also the monotonic one. Tests use ../../e2e/lib/fast-clock.mjs. */
    passed(ms) {
        const bytes = Buffer.alloc(8);
        bytes.writeBigInt64LE(BigInt(Math.round(ms * 1000)));
        this.#slot = 1 - this.#slot;
        this.#put(bytes, 32 + 8 * this.#slot);
        this.#put(Buffer.of(this.#slot), 48);
    }

    /** While this is on, a loop that waits for a few milliseconds does not sleep. */
    stepping(on) {
        this.#put(Buffer.of(Number(on)), 49);
    }

    #errno(code, at) {
        const bytes = Buffer.alloc(4);
        bytes.writeInt32LE(code);
        this.#put(bytes, at);
    }

    /** Every fsync, fdatasync and msync from now on; 0: they work again. */
    syncFails(code) {
        this.#errno(code, 8);
    }

    writeFails(code) {
        this.#errno(code, 12);
    }

    /**
     * Makes a range of a file unreadable. A file that replaces it is sound, unless it gets the same inode.
     * @param {bigint} inode
     * @param {number} from
     * @param {number} to
     */
    readFails(inode, from, to) {
        this.#put(Buffer.from(BigUint64Array.of(inode, BigInt(from), BigInt(to)).buffer), 56);
    }

    /** What the file system says is free. */
    free(bytes) {
        const value = Buffer.alloc(8);
        value.writeBigInt64LE(BigInt(bytes));
        this.#put(value, 16);
    }

    /** How much longer every flush takes. */
    flushSlower(us) {
        const value = Buffer.alloc(4);
        value.writeUInt32LE(us);
        this.#put(value, 24);
    }

    /** While this is on, no flush ends. */
    hang(on) {
        this.#put(Buffer.of(Number(on)), 28);
    }

    mend() {
        this.#put(Buffer.alloc(FAULT_BYTES), 0);
    }
}
