// SPDX-License-Identifier: Apache-2.0
// Changes the records in a node's state/data.mdb in place, as a bad disk does.
import { closeSync, openSync, readFileSync, readdirSync, writeSync } from 'node:fs';
import { join } from 'node:path';

const PAGE_HEAD = 16, NODE_HEAD = 8, SUM_BYTES = 4;
const BRANCH_PAGE = 1, BIG_VALUE = 1, NO_PAGE = 2n ** 64n - 1n;
/** Offsets in LMDB's two first pages, and in its description of a table. */
const PAGE_SIZE_AT = 40, MAIN_TABLE_AT = 88, TRANSACTION_AT = 144, ROOT_AT = 40;
const GENERATION_AT = 4; // in the record "ahead" of a segment

/** Yields { key, value } for each record of a table. Both are views of `file`. */
function* recordsOf(file, table) {
    const size = file.readUInt32LE(PAGE_SIZE_AT);
    function* below(number) {
        const page = file.subarray(number * size, (number + 1) * size);
        for (let slot = PAGE_HEAD; slot < page.readUInt16LE(12); slot += 2) {
            const node = page.subarray(page.readUInt16LE(slot));
            if (page.readUInt16LE(10) & BRANCH_PAGE) {
                yield* below(node.readUIntLE(0, 6));
                continue;
            }
            const keyEnd = NODE_HEAD + node.readUInt16LE(6);
            let value = node.subarray(keyEnd);
            if (node.readUInt16LE(4) & BIG_VALUE) {
                value = file.subarray(Number(value.readBigUInt64LE()) * size + PAGE_HEAD);
            }
            yield { key: node.subarray(NODE_HEAD, keyEnd), value: value.subarray(0, node.readUInt32LE(0)) };
        }
    }
    const root = table.readBigUInt64LE(ROOT_AT);
    if (root !== NO_PAGE) {
        yield* below(Number(root));
    }
}

function newestMeta(file) {
    const [first, second] = [file, file.subarray(file.readUInt32LE(PAGE_SIZE_AT))];
    return first.readBigUInt64LE(TRANSACTION_AT) > second.readBigUInt64LE(TRANSACTION_AT) ? first : second;
}

function summedRecords(file) {
    const newest = newestMeta(file);
    const tables = [...recordsOf(file, newest.subarray(MAIN_TABLE_AT))].filter(({ key }) => key.toString().startsWith('summed'));
    return tables.flatMap(({ value }) => [...recordsOf(file, value)]);
}

function crc32c(bytes) {
    let crc = ~0;
    for (const byte of bytes) {
        crc ^= byte;
        for (let bit = 0; bit < 8; bit++) {
            crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
        }
    }
    return ~crc >>> 0;
}

/** Calls edit with the bytes of a file, writes only the changed ones back, and returns edit's result. */
export function editStoreFile(path, edit) {
    const file = readFileSync(path);
    const before = Buffer.from(file);
    const result = edit(file);
    const fd = openSync(path, 'r+');
    for (let at = 0; at < file.length; at++) {
        if (file[at] !== before[at]) {
            writeSync(fd, file, at, 1, at);
        }
    }
    closeSync(fd);
    return result;
}

/** Does the same with all records of the state that have a checksum. */
export const editRecords = (dataDir, edit) => editStoreFile(join(dataDir, 'state/data.mdb'), (file) => edit(summedRecords(file)));

/** Sets a high bit in the transaction number of the older meta page, so that LMDB would open that one. */
export function flipOlderTransaction(path) {
    editStoreFile(path, (file) => {
        const older = newestMeta(file) === file ? file.readUInt32LE(PAGE_SIZE_AT) : 0;
        file[older + TRANSACTION_AT + 5] ^= 1;
    });
}

/** Zeroes each page of an LMDB file that has this text. */
export function zeroPagesWith(path, text) {
    editStoreFile(path, (file) => {
        const size = file.readUInt32LE(PAGE_SIZE_AT);
        for (let at = file.indexOf(text); at >= 0; at = file.indexOf(text, at)) {
            file.fill(0, at - at % size, at - at % size + size);
        }
    });
}

/**
 * Flips one bit of the key, the value or the checksum of one record. random() returns a number from 0 to below 1.
 * Returns what it has flipped, as text, or null if no record has a checksum, as below level 18.
 */
export function flipStateBit(dataDir, random = Math.random) {
    const below = (n) => Math.floor(random() * n);
    return editRecords(dataDir, (records) => {
        if (records.length === 0) {
            return null;
        }
        const record = records[below(records.length)];
        const table = record.key[0];
        const part = ['key', 'value'][below(2)];
        const bit = below(8 * record[part].length);
        record[part][bit >> 3] ^= 1 << (bit & 7);
        return `bit ${bit} of a ${part} in table ${table}`;
    });
}

/** Replaces these bytes in each value that has them. With `forge`, the checksums fit, so only an audit can tell. */
export function replaceInState(dataDir, from, to, { forge = false } = {}) {
    editRecords(dataDir, (records) => {
        const found = records.filter(({ value }) => value.includes(from));
        if (found.length === 0) {
            throw new Error('no record has these bytes');
        }
        for (const { key, value } of found) {
            Buffer.from(to).copy(value, value.indexOf(from));
            if (forge) {
                value.writeUInt32LE(crc32c(Buffer.concat([key, value.subarray(0, -SUM_BYTES)])), value.length - SUM_BYTES);
            }
        }
    });
}

/** Returns the format of the write-ahead file, as the newest segment of this log states it. 0: the file has no current frames. */
export function aheadFormat(log) {
    const file = readFileSync(join(log, readdirSync(log).filter((name) => /^\d+$/.test(name)).sort().at(-1), 'data.mdb'));
    const mark = [...recordsOf(file, newestMeta(file).subarray(MAIN_TABLE_AT))].find(({ key }) => key.toString() === 'ahead');
    if (!mark || mark.value.readBigUInt64LE(GENERATION_AT) === 0n) {
        return 0;
    }
    return mark.value.readUInt32LE(0);
}
