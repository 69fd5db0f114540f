// SPDX-License-Identifier: Apache-2.0
// A single node whose log has many segments, and whose state is small.
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Daily } from './daily.mjs';
import { Port } from './port.mjs';
import { editStoreFile } from './state-file.mjs';
import { until } from './wait.mjs';

/** The size of a segment in the settings of daily.mjs. */
export const SEGMENT_BYTES = 2 ** 20;
const VICTIM = 'in-a-late-segment';

/** @param {string} data @param {RegExp} pattern */
export const namesInLog = (data, pattern) => readdirSync(join(data, 'log')).filter((name) => pattern.test(name)).sort();
/** @param {string} data */
export const segmentsOf = (data) => namesInLog(data, /^\d+$/).map((name) => join(data, 'log', name, 'data.mdb'));

/**
 * Fills the log, takes the daily backup, and stops the node. The last segment but one then gets a
 * flipped bit, which the daily job has reported.
 * @param {import('node:test').TestContext} t
 * @param {number} segments
 * @param {object} [options] as for Daily.start
 */
export async function damageLateSegment(t, segments, options) {
    const daily = await Daily.start(t, options), { cluster } = daily, data = cluster.dataDir(1);
    const port = await Port.open(t, cluster);
    const cred = readFileSync(join(cluster.dir, 'operator.token'), 'utf8').trim();
    const fillTo = async (count) => { // A refused command is logged, and changes no record.
        while (segmentsOf(data).length < count) {
            await port.batch([['price_import', { cred }, { version: 99, source: 'filler', first: 1, count: 1, rows: Buffer.alloc(48_000, 1) }]]);
        }
    };
    await fillTo(segments - 1);
    await cluster.ctl('org', 'create', '--name', VICTIM);
    await fillTo(segments);
    const { backup } = await daily.day();
    await daily.checkpointed();
    editStoreFile(segmentsOf(data).at(-2), (file) => {
        for (let at = file.indexOf(VICTIM); at >= 0; at = file.indexOf(VICTIM, at)) {
            file[at] ^= 1;
        }
    });
    await daily.attempt();
    await cluster.endNode(1);
    return { daily, cluster, data, backup };
}

/** @param {import('./cluster.mjs').Cluster} cluster @param {string} kind */
export const linesOf = async (cluster, kind) => (await cluster.ctl('status')).attention.filter((line) => line.kind === kind);

/** @param {import('./cluster.mjs').Cluster} cluster */
export const repaired = (cluster) => until('the repair', async () => (await linesOf(cluster, 'repaired')).length === 1
    && (await linesOf(cluster, 'damage')).length === 0);
