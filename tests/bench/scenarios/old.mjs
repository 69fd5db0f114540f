// SPDX-License-Identifier: Apache-2.0
// An old ledger beside a new one. The old one's state is three times the memory that a node may use, and its records
// expire as fast as they come. The new one has no limit, and the default cache.
//
// The ledger keeps a closed hold for a week after its deadline. So the old one is filled in slices of one run each, an
// hour apart on its clock. Each measured run then begins when the holds of a slice begin to expire.
// The growth of the state's file shows whether the nodes delete them as fast.
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { Shim } from '../../chaos/lib/shim.mjs';
import { temporary } from '../../e2e/lib/place.mjs';
import { limitMemory } from '../lib/cgroup.mjs';
import { CYCLES, Ledger, NODES } from '../lib/ledger.mjs';
import { quiet } from '../lib/machine.mjs';
import { alternating, noteRuns, series } from '../lib/pairs.mjs';
import { figure, median } from '../lib/table.mjs';

const MIB = 2 ** 20;
const TIMES_MEMORY = 3;
const CACHED_A_MIB = 1000; // cache_records for each MiB of the limit, which makes the cache a quarter of it
const GROWTH_MOST = 0.5; // of the new state's growth. With more, the run has not measured an old ledger
const LONGER = 8; // 12 s by default
const HOUR_MS = 3_600_000;
const KEPT_MS = 120_000 + 7 * 24 * HOUR_MS; // the time to live of the load's holds, and CORE_LATE_WINDOW_US
const QUIET_MOST_MS = 60_000; // after the filling
const CLOCK_CHECK_MS = 1200; // a node that compares clocks during the step takes so long to compare them again

const stateMib = ({ cluster }) => Math.min(...NODES.map((n) => statSync(join(cluster.dataDir(n), 'state/data.mdb')).size)) / MIB;

async function startOld(ctx) {
    const groups = ctx.quick ? [] : NODES.map((n) => limitMemory(`node-${n}`, ctx.memoryMib * MIB));
    const limited = groups.length > 0 && groups.every(Boolean);
    const shim = new Shim(temporary(ctx.t, 'holdfast-bench-'), 'clock');
    const ledger = await Ledger.start(ctx, {
        env: shim.env,
        launch: (n) => (limited ? { before: groups[n - 1].before } : {}),
        configure: (text) => `${text}\n[limits]\ncache_records = ${ctx.memoryMib * CACHED_A_MIB}\n`,
    });
    ctx.t.after(() => groups.forEach((group) => group?.remove()));
    const origin = Date.now();
    /** When it returns, the cluster's clock is so many ms after the origin. */
    const setClock = async (ms) => {
        const wait = ctx.quick ? 0 : CLOCK_CHECK_MS;
        shim.clock(origin + ms - wait - Date.now());
        await pause(wait);
        await ledger.cluster.leader();
    };
    return { ledger, limited, setClock };
}

export default {
    name: 'old',
    title: 'An old ledger beside a new one',
    long: true,
    runs: 2,
    preparesBeside: 'quiet',
    async run(ctx) {
        const { result, quick } = ctx;
        const [{ ledger: old, limited, setClock }, young] = await Promise.all([startOld(ctx), Ledger.start(ctx)]);
        const [many] = await Promise.all([old, young].map((ledger) => ledger.prepare('many', quick ? 20 : 1000)));
        const load = quick ? { clients: 64 } : { clients: 1024, seconds: ctx.seconds * LONGER };
        const measure = async (ledger) => {
            const before = stateMib(ledger);
            return { ...await ledger.cycles(many, { ...load, drain: !quick }), state: before, grown: stateMib(ledger) - before };
        };
        const wanted = limited ? TIMES_MEMORY * ctx.memoryMib : 0;
        for (let slice = 0; slice < ctx.runs || stateMib(old) < wanted; slice++) {
            if (slice + 1 >= KEPT_MS / HOUR_MS) {
                throw new Error(`${slice} runs have not filled the state: give more --seconds, or less --memory`);
            }
            await setClock((slice + 1) * HOUR_MS);
            await old.cycles(many, load);
            ctx.say(`the state has ${figure(stateMib(old))} of ${figure(wanted)} MiB`);
        }
        await ctx.alone;
        await quiet(QUIET_MOST_MS);
        result.rows = await alternating(ctx, [
            { id: 'new', name: 'new', measure: () => measure(young) },
            { id: 'old', name: 'old', measure: (round) => setClock(KEPT_MS + (round + 1) * HOUR_MS).then(() => measure(old)) },
        ]);
        result.settings.limited = limited;
        result.settings.times_memory = TIMES_MEMORY;
        result.about = `1,000 orgs. The old ledger's records expire as fast as new ones are added. ${limited
            ? `Each of its nodes may use ${figure(ctx.memoryMib)} MiB, page cache included.` : 'Its memory has NO limit: no memory cgroup was made.'}`;
        result.columns = [...CYCLES, { key: 'state', head: 'state, MiB', single: true }, { key: 'grown', head: 'growth in a run', single: true }];
        await old.checkSettled();
        await old.stop();
        noteRuns(result);
    },
    judge(result) {
        const grown = (id) => median(series(result, id, 'grown'));
        const steady = grown('old') <= GROWTH_MOST * grown('new');
        if (!steady) {
            result.notes.push('The old state went on growing, so its records were not deleted as fast as they came');
        }
        result.settings.aged = result.settings.limited && steady;
    },
};
