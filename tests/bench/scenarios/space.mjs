// SPDX-License-Identifier: Apache-2.0
// The disk space that a call through an edge occupies on a node, in the log, the state and the usage store.
// A first run creates the files of fixed size, so that the second run measures only their growth.
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { calls, WHOLE } from '../lib/calls.mjs';
import { Ledger, NODES } from '../lib/ledger.mjs';
import { alternating, noteRuns } from '../lib/pairs.mjs';
import { HOLDFAST, setStage } from '../lib/stage.mjs';

const PARTS = { log: 'log', state: 'state', usage: 'usage store' };
const LONGER = 30; // 45 s by default, because files grow in steps
const BLOCK = 512;

/**
 * @param {string} directory
 * @returns {number} the bytes that are allocated to its files
 */
function allocated(directory) {
    const files = readdirSync(directory, { recursive: true });
    return files.reduce((sum, file) => sum + statSync(join(directory, file)).blocks * BLOCK, 0);
}

/**
 * Restarts the nodes, and measures one of them while its files are complete.
 * @param {Ledger} ledger
 * @returns {Promise<Record<string, number>>} the bytes of each of PARTS
 */
async function sizesOf(ledger) {
    const { cluster } = ledger;
    await ledger.stop(); // A node drains its spool as it stops.
    const sizes = Object.keys(PARTS).map((part) => [part, allocated(join(cluster.dataDir(1), part))]);
    await Promise.all(NODES.map((n) => cluster.startNode(n)));
    await cluster.leader();
    return Object.fromEntries(sizes);
}

export default {
    name: 'space',
    title: 'Disk space per call',
    runs: 1,
    async run(ctx) {
        const { result, quick } = ctx;
        const { targets } = await setStage(ctx, { peers: [] });
        const edge = targets.find(({ id }) => id === HOLDFAST);
        const ledger = new Ledger(ctx, edge.web.cluster);
        const send = (seconds) => calls(ctx, edge, ['--clients', quick ? 8 : 64, ...WHOLE], { seconds, warmup: 0 });
        const measure = async () => {
            await send(ctx.seconds);
            const before = await sizesOf(ledger);
            await edge.web.freshEdge();
            const { failed, failures, bench } = await send(quick ? ctx.seconds : ctx.seconds * LONGER);
            const after = await sizesOf(ledger);
            const perCall = Object.keys(PARTS).map((part) => [part, (after[part] - before[part]) / bench.calls]);
            return { failed, failures, calls: bench.calls, ...Object.fromEntries(perCall) };
        };
        result.rows = await alternating(ctx, [{ id: HOLDFAST, name: 'Holdfast', measure }]);
        result.about = 'The growth of the files of one node, in bytes per call. All calls are small, and use the same key and model.';
        result.columns = [{ key: 'calls', head: 'calls' }, ...Object.entries(PARTS).map(([key, head]) => ({ key, head }))];
        noteRuns(result);
    },
};
