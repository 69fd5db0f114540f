// SPDX-License-Identifier: Apache-2.0
// Gathers all names of one version of Holdfast.
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from '../../e2e/lib/cluster.mjs';
import { environment } from '../../e2e/lib/receivers.mjs';
import { firstReleaseMachine, openFixture } from '../../e2e/lib/released.mjs';
import { Commands } from './commands.mjs';
import { firstSections, gatherConfig, outboundSection, serviceSections } from './config.mjs';
import { gatherDocuments } from './documents.mjs';
import { gatherHelp } from './help.mjs';
import { Names } from './list.mjs';
import { ServiceTour } from './service.mjs';
import { Tour } from './tour.mjs';

async function firstPart(t, commands, candidates) {
    const { names, cluster } = commands, tour = new Tour(t, commands);
    await tour.start();
    await tour.tenants();
    await tour.tools();
    await gatherConfig(names, cluster, firstSections(cluster), candidates);
    await tour.storage();
}

async function secondPart(t, commands, candidates) {
    const { names, cluster } = commands, tour = new ServiceTour(t, commands);
    await tour.start();
    await tour.tenants();
    await gatherConfig(names, cluster, serviceSections(cluster), candidates);
    await gatherConfig(names, cluster, outboundSection(cluster), candidates);
    await tour.operator();
    await tour.setUp();
    const first = (await openFixture(t, 'b675346', { bin: cluster.bin })).cluster;
    symlinkSync(firstReleaseMachine(), join(first.dir, 'old'));
    await new Commands(names, first, commands.failures).program('holdfast-ledger migrate --config node-1.conf --old-programs old');
}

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
    try {
        await firstPart(t, commands, candidates);
        const second = Cluster.make(t, { nodes: 1, edges: 1, bin, env: environment, initArgs: ['--web-port', '0'] });
        await secondPart(t, new Commands(names, second, commands.failures), candidates);
    } catch (error) {
        throw new Error([error.message, ...commands.failures].join('\n'), { cause: error });
    }
    return { names, failures: commands.failures };
}
