// SPDX-License-Identifier: Apache-2.0
// One node and one edge on a fast clock, before a provider whose answers the test writes piece by piece.
import { on, once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { Cluster } from './cluster.mjs';
import { FastClock } from './fast-clock.mjs';
import { Tenant, edgesReady, importPrices, post, priced } from './tenant.mjs';
import { until, within } from './wait.mjs';

export const event = (data) => `${data.type ? `event: ${data.type}\n` : ''}data: ${JSON.stringify(data)}\n\n`;
export const chatDelta = (content) => event({ choices: [{ index: 0, delta: { content } }] });
export const chatEnd = (tokens) => `${event({ choices: [], usage: { prompt_tokens: 10, completion_tokens: tokens } })}data: [DONE]\n\n`;

/** The lines of a provider that is known to stop when the edge closes a stream, and of one that goes on. */
export const STOPS = ['bills_all = false'];
export const GOES_ON = ['kind = groq'];

/** A price in dollars for a million tokens. A search costs one cent. */
export const perMillion = (input, output) => priced({
    input_cost_per_token: input / 1e6, output_cost_per_token: output / 1e6, max_input_tokens: 1_000_000, max_output_tokens: 128_000,
    search_context_cost_per_query: { search_context_size_high: 0.01 },
});

export class Paced {
    #arrivals;
    #orgs = 0;

    /**
     * Each model gets a route and a provider of its own name.
     * @param {Record<string, {price: object, lines: string[]}>} models lines: of its [provider]
     * @param {string[]} sections further lines of the edge's configuration
     */
    static async start(t, models, sections = []) {
        const rig = new Paced();
        const provider = createServer({ keepAliveTimeout: 0 });
        await once(provider.listen(0, '127.0.0.1'), 'listening');
        t.after(() => provider.close().closeAllConnections());
        rig.#arrivals = on(provider, 'request');
        const url = `http://127.0.0.1:${provider.address().port}`;
        rig.clock = new FastClock(t);
        const cluster = rig.cluster = Cluster.make(t, { nodes: 1, edges: 1, providerUrl: `${url}/v1`, env: rig.clock.env });
        await cluster.init();
        const routes = Object.entries(models).flatMap(([name, { lines }]) => [
            `[provider ${name}]`, `base_url = ${url}/${name}`, 'count_input = no', ...lines, `[route ${name}]`, `provider = ${name}`]);
        appendFileSync(join(cluster.dir, 'edge-1.conf'), ['', ...routes, ...sections, ''].join('\n'));
        await cluster.startAll();
        await importPrices(cluster, Object.fromEntries(Object.entries(models).map(([name, { price }]) => [name, price])));
        await edgesReady(cluster);
        return rig;
    }

    /** Returns a new org with a budget of so many dollars. Its figures are dollars, too. */
    async org(limit) {
        const tenant = await Tenant.create(this.cluster, `org${++this.#orgs}`, { deposit: '10000' });
        const { api_key: key } = await tenant.key('k');
        await tenant.ctl('budget', 'put', '--scope', 'org', '--limit', limit);
        return {
            tenant,
            key,
            call: (body, options) => post(this.cluster.edgeUrl(1), key, body, { agent: false, ...options })
                .then((answer) => ({ ...answer, text: String(answer.body) }), (error) => ({ text: String(error) })),
            held: async () => (await tenant.show()).held_nanos / 1e9,
            async spent() {
                await until('the holds to end', async () => (await tenant.show()).held_nanos === 0);
                return (await tenant.show()).usage_nanos / 1e9;
            },
        };
    }

    /** Returns the next request that the provider gets. */
    async nextTry() {
        const { value: [request, response] } = await within('a call at the provider', this.#arrivals.next());
        return {
            provider: request.url.split('/')[1],
            body: await json(request),
            response,
            stream: () => response.writeHead(200, { 'content-type': 'text/event-stream' }),
        };
    }
}
