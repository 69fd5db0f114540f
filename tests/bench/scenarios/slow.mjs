// SPDX-License-Identifier: Apache-2.0
// Slower disks: every flush takes a millisecond longer, as on common ones. A library that is preloaded into
// the nodes delays fsync, fdatasync and writes to files opened with O_DSYNC. An LMDB commit flushes twice.
import { Shim } from '../../chaos/lib/shim.mjs';
import { temporary } from '../../e2e/lib/place.mjs';
import { CYCLES, Ledger } from '../lib/ledger.mjs';
import { alternating, noteRuns } from '../lib/pairs.mjs';
import { figure } from '../lib/table.mjs';

const SLOWER_US = 1000;
const RATE = 10_000;

export default {
    name: 'slow',
    title: 'Every flush 1 ms slower',
    runs: 3,
    async run(ctx) {
        const { result, quick, t } = ctx;
        const shims = [];
        const folder = temporary(t, 'holdfast-bench-');
        const ledger = await Ledger.start(ctx, {
            launch: (n) => {
                shims[n] ??= new Shim(folder, `node-${n}`);
                return { env: shims[n].env };
            },
        });
        const orgs = quick ? 20 : 1000;
        const many = await ledger.prepare('many', orgs);
        const hot = await ledger.prepare('hot', 1);
        shims.forEach((shim) => shim.flushSlower(SLOWER_US)); // the set-up had the disk as it is
        const cases = [];
        for (const clients of quick ? [64] : [1, 4096]) {
            for (const [name, population] of [[`${figure(orgs)} orgs`, many], ['one org', hot]]) {
                cases.push({ name: `${name}, ${figure(clients)} client${clients > 1 ? 's' : ''}`,
                    measure: () => ledger.cycles(population, { clients }) });
            }
        }
        for (const rate of quick ? [300] : [RATE]) {
            cases.push({ name: `${figure(rate)} cycles/s offered`, measure: () => ledger.cycles(many, { rate }) });
        }
        result.columns = CYCLES;
        result.rows = await alternating(ctx, cases);
        await ledger.checkSettled();
        noteRuns(result);
    },
};
