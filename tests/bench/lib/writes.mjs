// SPDX-License-Identifier: Apache-2.0
// Counts what programs write to their disk, with ../writes.c.
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { preloading, temporary } from '../../e2e/lib/place.mjs';
import { Ledger, NODES } from './ledger.mjs';

const COUNTS = 3; // in struct counts
const DAY_SECONDS = 86_400;

/** written: the figures of a WriteCounter. */
export const perCall = ({ bytes, flushes, seconds }, calls) => ({ kb: bytes / 1000 / calls, call_flushes: flushes * seconds / calls });

export class WriteCounter {
    /** The programs that get `env` are counted together. */
    constructor(ctx) {
        this.file = join(temporary(ctx.t, 'holdfast-bench-'), 'counts');
        writeFileSync(this.file, Buffer.alloc(8 * COUNTS));
        this.env = { ...preloading('bench-writes.so'), HOLDFAST_WRITES: this.file };
    }

    #read() {
        return [...new BigUint64Array(new Uint8Array(readFileSync(this.file)).buffer)].map(Number);
    }

    /** @returns {number} all bytes so far */
    bytes() {
        return this.#read()[0];
    }

    /** Counts from now on. The returned function takes the seconds that have passed, and gives the figures of one node. */
    start(nodes = 1) {
        const before = this.#read();
        if (before[0] === 0) {
            throw new Error('no write was counted while the programs started, so bench-writes.so does not work in them');
        }
        return (seconds) => {
            const [bytes, requests, flushes] = this.#read().map((count, i) => (count - before[i]) / nodes);
            return { seconds, bytes, gb_a_day: bytes / seconds * DAY_SECONDS / 1e9, requests: requests / seconds, flushes: flushes / seconds };
        };
    }
}

/**
 * Makes a ledger whose writes are counted, and leaves it stopped. Returns {start, measure, fill, configure}.
 *
 * A run begins after a clean start and ends with a clean stop. So it includes the checkpoint of all its calls, however
 * rarely a release takes one. That last checkpoint comes early, which counts against a release that would wait longer.
 */
export async function countedLedger(ctx, { bin, nodes, orgs }) {
    const counter = new WriteCounter(ctx);
    const ledger = await Ledger.start(ctx, { bin, nodes, launch: () => ({ env: counter.env }) });
    const population = await ledger.prepare('many', orgs);
    await ledger.stop();
    return {
        start: () => ledger.cluster.startAll(),
        /** Starts the ledger, adds at least so many calls to its log, and stops it. */
        async fill(calls, load) {
            await ledger.cluster.startAll();
            for (let made = 0; made < calls;) {
                const { bench } = await ledger.cycles(population, { ...load, warmup: 0, timer: false });
                made += bench.counts['settle OK'];
            }
            await ledger.stop();
        },
        /** Adds settings for the next start. */
        configure: (text) => NODES.slice(0, nodes).forEach((n) => appendFileSync(join(ledger.cluster.dir, `node-${n}.conf`), text)),
        async measure(load) {
            const end = counter.start(nodes);
            const { per_second, failed, stalls, stalled, bench } = await ledger.cycles(population, { ...load, warmup: 0 }).finally(() => ledger.stop());
            const written = end(load.seconds);
            return { ...written, per_second, failed, stalls, stalled, ...perCall(written, bench.counts['settle OK']) };
        },
    };
}
