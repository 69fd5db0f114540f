// SPDX-License-Identifier: Apache-2.0
// A cluster whose edges settle batches. A relay stands before the mock, so a test can act in the midst of a request.
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, request } from 'node:http';
import { join } from 'node:path';
import { Cluster } from './cluster.mjs';
import { dollars, importPrices, priced } from './tenant.mjs';

/** Nano-dollars a token, as the mock bills calls. Batches cost half. */
export const [INPUT, OUTPUT] = [2000, 20_000];
/** The price map's entry for these prices. */
export const AS_BILLED = priced({
    input_cost_per_token: dollars(INPUT), input_cost_per_token_batches: dollars(INPUT / 2),
    output_cost_per_token: dollars(OUTPUT), output_cost_per_token_batches: dollars(OUTPUT / 2),
    cache_read_input_token_cost: dollars(INPUT / 10), cache_read_input_token_cost_batches: dollars(INPUT / 20),
});

/**
 * @typedef {import('node:http').IncomingMessage} Message
 * @typedef {(from: Message, response: import('node:http').ServerResponse, forward: () => Promise<Message>) => Promise<boolean>} Meddler
 *   True: it has dealt with the request. forward: sends it to the mock, and gives the answer
 */

export class Batches {
    /** @type {Meddler} */
    meddle = async () => false;

    /** ledger, provider: more keys of the edges' [ledger] and [provider mock]. prepare: gets the cluster before it starts. */
    static async start(t, { nodes, edges, ledger = '', provider = '', patienceMs = 0, models = {}, prepare = () => {}, ...options }) {
        const rig = new Batches();
        const cluster = rig.cluster = Cluster.make(t, { nodes, edges, ...options });
        cluster.mockArgs = ['--bill', join(cluster.dir, 'bill.jsonl'), '--price-in-nanos', String(INPUT), '--price-out-nanos', String(OUTPUT)];
        await cluster.startMock();
        rig.mock = new URL(cluster.providerUrl);
        // The relay keeps idle connections. To close one just as the edge uses it again would fail that call.
        const relay = createServer({ keepAliveTimeout: 0 }, (from, response) => rig.#relay(from, response).catch(() => response.destroy()))
            .listen(0, '127.0.0.1');
        await once(relay, 'listening');
        t.after(() => relay.close().closeAllConnections());
        cluster.providerUrl = `http://127.0.0.1:${relay.address().port}/v1`;
        await cluster.init();
        prepare(cluster);
        await Promise.all(Array.from({ length: nodes }, (_, i) => cluster.startNode(i + 1)));
        await cluster.leader();
        await cluster.ctl('service', 'make', '--name', 'batches', '--rights', 'batches', '--out', join(cluster.dir, 'batches.token'));
        for (let n = 1; n <= edges; n++) {
            const conf = join(cluster.dir, `edge-${n}.conf`);
            const text = readFileSync(conf, 'utf8').replace('[provider mock]\n', `[provider mock]\n${provider}`)
                .replace('[edge]\n', '[edge]\nmetrics = 127.0.0.1:0\n').replace('[ledger]\n', `[ledger]\n${ledger}`);
            writeFileSync(conf, `${text}\n[batches]\ntoken_file = batches.token\npoll_ms = 100\npatience_ms = ${patienceMs}\n`);
            await cluster.startEdge(n);
        }
        await importPrices(cluster, { tiny: AS_BILLED, ...models });
        return rig;
    }

    async #relay(from, response) {
        const forward = () => new Promise((resolve, reject) => {
            const onward = request(new URL(from.url, this.mock), { method: from.method, headers: from.headers }, resolve).on('error', reject);
            from.on('close', () => from.complete || onward.destroy()).pipe(onward);
        });
        if (!await this.meddle(from, response, forward)) {
            const answer = await forward();
            response.on('close', () => answer.destroy());
            answer.pipe(response.writeHead(answer.statusCode, answer.headers));
        }
    }

    /** what: as in tools/mock/batch.h. Returns all batches of the mock. */
    async control(what = '') {
        return (await fetch(new URL(`/mock/batches${what && '/'}${what}`, this.mock), { method: 'POST' })).json();
    }

    /** @returns {Map<string, number>} the nano-dollars that the mock bills, by the id of the batch */
    bill() {
        const sums = new Map();
        for (const line of readFileSync(join(this.cluster.dir, 'bill.jsonl'), 'utf8').split('\n').filter(Boolean)) {
            const { batch, cost_nanos: cost } = JSON.parse(line);
            sums.set(batch, (sums.get(batch) ?? 0) + cost);
        }
        return sums;
    }
}
