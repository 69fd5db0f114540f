// SPDX-License-Identifier: Apache-2.0
// What a node writes to its disk for each call, as ../writes.c counts it.
//
// A run begins after a clean start and ends with a clean stop. So it includes the checkpoint of all its calls, however
// rarely a release takes one. That last checkpoint comes early, which counts against a release that would wait longer.
//
// Each release has a cluster for each rate. The slow clusters run side by side for a whole round, because each of their
// commands is a commit of its own in any case. Meanwhile the fast ones take turns: together they would write larger commits.
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { preloading, temporary } from '../../e2e/lib/place.mjs';
import { HOLDFAST, Ledger, NODES, releases } from '../lib/ledger.mjs';
import { quiet } from '../lib/machine.mjs';
import { judge, noteRuns, soundRatios, spread } from '../lib/pairs.mjs';
import { OLD } from '../lib/peers.mjs';
import { figure, median } from '../lib/table.mjs';

const [SLOW, FAST] = [20, 1000]; // calls a second
const BETWEEN = [200, 400]; // only for sizing: these calls rarely overlap, so they share few commits
const LONGER = 8; // 12 s by default for a fast run, and twice that for a slow one
const COUNTS = ['bytes', 'requests', 'flushes']; // as in struct counts
const SECTOR = 512;

/** The bytes that all processes have written to the disk of the nodes. NaN: their files are on no block device. */
function diskBytes() {
    const { dev } = statSync(tmpdir());
    try {
        const fields = readFileSync(`/sys/dev/block/${(dev >> 8) & 0xfff}:${(dev & 0xff) | ((dev >> 12) & 0xfff00)}/stat`, 'latin1');
        return fields.trim().split(/\s+/)[6] * SECTOR;
    } catch {
        return NaN;
    }
}

async function rowOf(ctx, { id, name, bin }, rate) {
    const file = join(temporary(ctx.t, 'holdfast-bench-'), 'counts');
    writeFileSync(file, Buffer.alloc(8 * COUNTS.length));
    const env = { ...preloading('bench-writes.so'), HOLDFAST_WRITES: file };
    const ledger = await Ledger.start(ctx, { bin, launch: () => ({ env }) });
    const population = await ledger.prepare('many', ctx.quick ? 20 : 1000);
    const counts = () => [...new BigUint64Array(new Uint8Array(readFileSync(file)).buffer)].map(Number);
    const measure = async (seconds) => {
        const before = counts();
        const { per_second, failed, bench } = await ledger.cycles(population, { rate, seconds, warmup: 0 });
        return async () => {
            await ledger.stop();
            const [bytes, requests, flushes] = counts().map((count, i) => (count - before[i]) / NODES.length);
            const kb = bytes / 1000 / bench.counts['settle OK'];
            ctx.say(`${name}, ${figure(rate)}/s: ${figure(kb, 1)} KB a call`);
            return { per_second, failed, bytes, kb, gb_a_day: kb * rate * 86_400 / 1e6, requests: requests / seconds, flushes: flushes / seconds };
        };
    };
    return { id: `${id}, ${rate}`, name: `${name}, ${figure(rate)}/s`, runs: [], ledger, measure };
}

/** Adds a run to each row. Returns how many bytes the disk has got for each byte that was counted. */
async function round(slow, fast, seconds) {
    const rows = [...slow, ...fast];
    await Promise.all(rows.map(({ ledger }) => ledger.cluster.startAll()));
    await quiet();
    const before = diskBytes();
    const inTurn = async () => {
        const ends = [];
        for (const row of fast) {
            ends.push(await row.measure(seconds));
        }
        return ends;
    };
    const ends = (await Promise.all([...slow.map((row) => row.measure(2 * seconds)), inTurn()])).flat();
    const runs = await Promise.all(ends.map((end) => end()));
    rows.forEach((row, i) => row.runs.push(runs[i]));
    return (diskBytes() - before) / runs.reduce((sum, run) => sum + run.bytes * NODES.length, 0);
}

export default {
    name: 'writes',
    title: "Writes to each node's disk",
    async run(ctx) {
        const { result, quick } = ctx;
        const seconds = quick ? ctx.seconds : ctx.seconds * LONGER;
        const [slow, fast] = await Promise.all([SLOW, FAST].map((rate) => Promise.all(releases(ctx).map((one) => rowOf(ctx, one, rate)))));
        fast.unshift(...quick ? [] : await Promise.all(BETWEEN.map((rate) => rowOf(ctx, releases(ctx)[0], rate))));
        const rows = [...slow, ...fast];
        await Promise.all(rows.map(({ ledger }) => ledger.stop()));
        const shares = [];
        for (let i = 0; i < ctx.runs; i++) {
            shares.push(await round(slow, i % 2 ? fast.toReversed() : fast, seconds));
        }
        result.about = '1,000 orgs. Each run ends with a clean stop, so it includes the last checkpoint.';
        result.columns = [
            { key: 'kb', head: 'KB a call', digits: 1 },
            { key: 'gb_a_day', head: 'GB a day', single: true },
            { key: 'requests', head: 'writes/s', single: true },
            { key: 'flushes', head: 'flushes/s', single: true },
        ];
        result.rows = rows.map(({ id, name, runs }) => ({ id, name, runs }));
        if (shares.every(Number.isFinite)) {
            result.settings.disk_share = median(shares);
            result.notes.push(`The disk's own counter shows ${spread(shares)} times these bytes`);
        }
        noteRuns(result);
    },
    judge(result) {
        for (const rate of [SLOW, FAST]) {
            judge(result, `bytes written for each call at ${figure(rate)} a second: at most a third of ${OLD}'s`,
                soundRatios(result, `${HOLDFAST}, ${rate}`, `${OLD}, ${rate}`, 'kb', rate).map((ratio) => ratio || NaN), { most: 1 / 3 });
        }
    },
};
