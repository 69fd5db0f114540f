// SPDX-License-Identifier: Apache-2.0
// What a node writes to its disk for each call under load. The clusters take turns: together they would write larger commits.
import { readFileSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { HOLDFAST, NODES, releases } from '../lib/ledger.mjs';
import { quiet } from '../lib/machine.mjs';
import { alternating, judge, noteRuns, REACHED, series, soundRatios, spread } from '../lib/pairs.mjs';
import { OLD, OLD_NAME } from '../lib/peers.mjs';
import { figure, median } from '../lib/table.mjs';
import { countedLedger } from '../lib/writes.mjs';

const RATE = 1000; // calls a second
const LOWER_RATES = [200, 400]; // only for sizing: these calls rarely overlap, so they share few commits
const KB_MOST = 8;
const LONGER = 8; // 12 s by default. In a shorter run, the last checkpoint would weigh too much
const OLD_CALLS = 500_000; // A commit writes a page for each level of the log's tree, and an old log has more levels.
const CALLS_LEAST = 2400; // in a run, so that the last checkpoint weighs no more at a low rate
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

function caseOf(ctx, { id, name, ledger }, rate) {
    const seconds = ctx.quick ? ctx.seconds : Math.max(ctx.seconds * LONGER, CALLS_LEAST / rate);
    const measure = async () => {
        await ledger.start();
        await quiet();
        const before = diskBytes();
        const run = await ledger.measure({ rate, seconds });
        ctx.say(`${name}, ${figure(rate)}/s: ${figure(run.kb, 1)} KB a call`);
        return { ...run, disk_share: (diskBytes() - before) / (run.bytes * NODES.length) };
    };
    return { id: `${id}, ${rate}`, name: `${name}, ${figure(rate)}/s`, measure };
}

/** Makes the log old, and measures it with the default settings and then with `gather_ms = 10`. */
async function oldLogRows(ctx, ledger) {
    const rows = (id, name, rates) => alternating({ ...ctx, runs: 1 }, rates.map((rate) => caseOf(ctx, { id, name, ledger }, rate)));
    if (ctx.quick) {
        await ledger.fill(1, { rate: 200 });
    } else {
        await ledger.fill(OLD_CALLS, { clients: 1024, seconds: ctx.seconds * LONGER, drain: true });
    }
    const usual = await rows('old log', 'old log', ctx.quick ? [] : [200, RATE]);
    ledger.configure('\n[raft]\ngather_ms = 10\n');
    return [...usual, ...await rows('gathered', 'old log, `gather_ms = 10`', ctx.quick ? [200] : [200, RATE])];
}

export default {
    name: 'writes',
    title: "Writes to each node's disk",
    comparesReleases: true,
    async run(ctx) {
        const { result, quick } = ctx;
        const all = await Promise.all(releases(ctx).map(async (release) =>
            ({ ...release, ledger: await countedLedger(ctx, { bin: release.bin, nodes: NODES.length, orgs: quick ? 20 : 1000 }) })));
        const pairs = await alternating(ctx, all.map((release) => caseOf(ctx, release, RATE)));
        const lower = quick ? [] : LOWER_RATES.flatMap((rate) => all.map((release) => ({ ...caseOf(ctx, release, rate), runs: 1 })));
        result.rows = [...await alternating(ctx, lower), ...pairs, ...await oldLogRows(ctx, all[0].ledger)];
        result.about = '1,000 orgs. Each run ends with a clean stop, so it includes the last checkpoint. '
            + `An old log has at least ${figure(OLD_CALLS)} calls.`;
        result.columns = [
            { key: 'kb', head: 'KB a call', digits: 1 },
            { key: 'call_flushes', head: 'flushes a call', digits: 2, single: true },
            { key: 'gb_a_day', head: 'GB a day', single: true },
            { key: 'requests', head: 'writes/s', single: true },
            { key: 'flushes', head: 'flushes/s', single: true },
        ];
        const shares = series(result, `${HOLDFAST}, ${RATE}`, 'disk_share');
        if (shares.every(Number.isFinite)) {
            result.settings.disk_share = median(shares);
            result.notes.push(`The disk's own counter shows ${spread(shares)} times these bytes`);
        }
        noteRuns(result);
    },
    judge(result) {
        const { id, runs } = result.rows.find((row) => row.id === `${HOLDFAST}, ${RATE}`);
        const isSound = (run) => run.failed === 0 && run.per_second >= REACHED * RATE && run.kb > 0;
        judge(result, `written for each call at ${figure(RATE)} a second: at most ${KB_MOST} KB`,
            runs.map((run) => (isSound(run) ? run.kb : NaN)), { most: KB_MOST, unit: ' KB' });
        const times = soundRatios(result, id, `${OLD}, ${RATE}`, 'kb', RATE);
        if (times.length > 0) {
            result.verdicts.at(-1).measured += `, which is ${spread(times)} times ${OLD_NAME}'s`;
        }
    },
};
