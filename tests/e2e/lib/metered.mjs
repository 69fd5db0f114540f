// SPDX-License-Identifier: Apache-2.0
// A cluster whose programs serve all metrics that they have, and the way to read them.
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { Cluster } from './cluster.mjs';
import { importPrices, priced } from './tenant.mjs';
import { until } from './wait.mjs';

/** The value of a key in an INI section, put in behind the section's head. */
function configure(file, section, line) {
    writeFileSync(file, readFileSync(file, 'utf8').replace(`[${section}]\n`, `[${section}]\n${line}\n`));
}

/**
 * Three nodes and an edge. The model `flat` works, and the provider of `nobody` does not answer.
 * @param {(cluster: Cluster) => void} [prepare] changes the configuration before the programs start
 */
export async function startMetered(t, prepare) {
    const cluster = Cluster.make(t, { nodes: 3, edges: 1, initArgs: ['--web-port', '0'] });
    await cluster.init();
    for (const n of [1, 2, 3]) {
        configure(join(cluster.dir, `node-${n}.conf`), 'node', 'metrics = 127.0.0.1:0');
    }
    configure(join(cluster.dir, 'edge-1.conf'), 'edge', 'metrics = 127.0.0.1:0');
    appendFileSync(join(cluster.dir, 'edge-1.conf'),
        '\n[provider nobody]\nbase_url = http://127.0.0.1:1/v1\n[route nobody]\nprovider = nobody\nprice_model = flat\n');
    // For the figures of [billing]. The ledger does not know this token, so the edge asks Stripe nothing.
    writeFileSync(join(cluster.dir, 'stripe.key'), 'sk_test_none');
    writeFileSync(join(cluster.dir, 'stripe.whsec'), 'whsec_none');
    appendFileSync(join(cluster.dir, 'edge-1.conf'), '[otel]\nendpoint = http://127.0.0.1:1\n[billing]\ntoken_file = stripe.key\nsecret_key_file = stripe.key\n'
        + 'webhook_secret_file = stripe.whsec\napi_url = http://127.0.0.1:1\n');
    appendFileSync(join(cluster.dir, 'edge-1.conf'), '[batches]\ntoken_file = stripe.key\n');
    prepare?.(cluster);
    await cluster.startAll();
    await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001' }) });
    // A node copies its figures only from time to time, so they can be older than its election.
    await until("the leader's figures", async () => {
        const { text } = await scrape(await portOf(cluster.nodes.get(await cluster.leader())));
        return text.includes('\nholdfast_ledger_peer_lag_entries{');
    });
    return cluster;
}

const listening = /"event":"metrics_listening".*"port":(\d+)/;
export const portOf = async (program) => Number((await program.waitLine(listening))[1]);

export function scrape(port, path = '/metrics') {
    return new Promise((resolve, reject) => {
        get({ host: '127.0.0.1', port, path, agent: false }, (answer) => {
            let text = '';
            answer.setEncoding('utf8').on('data', (piece) => { text += piece; });
            answer.on('end', () => resolve({ status: answer.statusCode, type: answer.headers['content-type'], text }));
        }).on('error', reject);
    });
}
