// SPDX-License-Identifier: Apache-2.0
// One node, and edges with one worker each, before a provider whose answers the test writes.
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { Cluster } from './cluster.mjs';
import { portOf, scrape } from './metered.mjs';
import { importPrices, priced } from './tenant.mjs';

/** The nano-dollars of a token of the model `big`. */
export const PRICE = { input: 5000, output: 20_000 };

/**
 * @param {{after: (end: () => unknown) => void}} t
 * @param {(body: any, response: import('node:http').ServerResponse) => unknown} answer returns the provider's answer to a request, or writes it
 * @param {string[]} settings for each edge, more lines of [edge]
 * @param {string[]} initArgs
 * @param {string} providerLines more lines of [provider]
 * @param {string} sections more sections for each edge, in which $URL stands for the provider
 * @param {Record<string, string>} env more variables for all programs
 */
export async function startScripted(t, answer, settings = [''], initArgs = [], providerLines = '', sections = '', env = {}) {
    const provider = createServer(async (request, response) => {
        const text = JSON.stringify(await answer(await json(request), response));
        if (!response.headersSent) {
            response.setHeader('content-type', 'application/json').end(text);
        }
    });
    provider.keepAliveTimeout = 0;
    await once(provider.listen(0, '127.0.0.1'), 'listening');
    t.after(() => provider.close().closeAllConnections());
    const providerUrl = `http://127.0.0.1:${provider.address().port}/v1`;
    const cluster = Cluster.make(t, { nodes: 1, edges: settings.length, initArgs, providerUrl, env });
    await cluster.init();
    for (const [i, lines] of settings.entries()) {
        const conf = join(cluster.dir, `edge-${i + 1}.conf`);
        writeFileSync(conf, readFileSync(conf, 'utf8').replace('[edge]\n', `[edge]\nmetrics = 127.0.0.1:0\n${lines}\n`)
            .replace(/^\[provider .*\n/m, `$&${providerLines}\n`) + `${sections.replaceAll('$URL', providerUrl)}\n`);
    }
    await cluster.startAll();
    await importPrices(cluster, { big: priced({ input_cost_per_token: '5e-6', output_cost_per_token: '2e-5' }) });
    return cluster;
}

/** The metrics page of edge n. @param {Cluster} cluster @param {number} n */
export async function metricsOf(cluster, n) {
    return (await scrape(await portOf(cluster.edges.get(n)))).text;
}
