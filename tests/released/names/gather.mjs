// SPDX-License-Identifier: Apache-2.0
// Gathers all names of one version of Holdfast.
import { Cluster } from '../../e2e/lib/cluster.mjs';
import { environment } from '../../e2e/lib/receivers.mjs';
import { Commands } from './commands.mjs';
import { gatherConfig } from './config.mjs';
import { gatherDocuments } from './documents.mjs';
import { gatherHelp } from './help.mjs';
import { Names } from './list.mjs';
import { Tour } from './tour.mjs';

/**
 * @param {{after: Function}} t
 * @param {{source: string, bin?: string, candidates: (place: string) => string[]}} version source: its
 *   tree. bin: its programs, if not the build's. candidates: the configuration keys to try.
 * @returns {Promise<{names: Names, failures: string[]}>} failures: steps of the tour that failed
 */
export async function gather(t, { source, bin, candidates }) {
    const names = new Names();
    const cluster = Cluster.make(t, { nodes: 3, edges: 1, bin, env: environment });
    gatherDocuments(names, source);
    await gatherHelp(names, cluster);
    const commands = new Commands(names, cluster);
    const tour = new Tour(t, commands);
    try {
        await tour.start();
        await tour.tenants();
        await tour.tools();
        await gatherConfig(names, cluster, candidates);
        await tour.storage();
    } catch (error) {
        throw new Error([error.message, ...commands.failures].join('\n'), { cause: error });
    }
    return { names, failures: commands.failures };
}
