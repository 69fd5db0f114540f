// SPDX-License-Identifier: Apache-2.0
// Under a limit on parallel calls, a live call always counts, and a dead one for 100 seconds.
import assert from 'node:assert/strict';
import { on, once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { FastClock, MINUTE_MS } from './lib/fast-clock.mjs';
import { Tenant, chat, edgesReady, importPrices, post, priced } from './lib/tenant.mjs';
import { until, within } from './lib/wait.mjs';

const PARALLEL = 8;
const usage = { prompt_tokens: 3, completion_tokens: 5 };
const event = (data) => `data: ${JSON.stringify(data)}\n\n`;
const WORD = event({ choices: [{ index: 0, delta: { role: 'assistant', content: 'a' }, finish_reason: null }] });
const END = `${event({ choices: [{ index: 0, delta: {}, finish_reason: 'stop' }] })}${event({ choices: [], usage })}data: [DONE]\n\n`;

const provider = createServer({ keepAliveTimeout: 0 });
await once(provider.listen(0, '127.0.0.1'), 'listening');
after(() => provider.close().closeAllConnections());
const arrivals = on(provider, 'request');

const clock = new FastClock({ after });
const providerUrl = `http://127.0.0.1:${provider.address().port}/v1`;
const cluster = await Cluster.start({ after }, { nodes: 1, edges: 2, providerUrl, env: clock.env });
await importPrices(cluster, { plain: priced({ input_cost_per_token: '0.000001', output_cost_per_token: '0.000004' }) });
await edgesReady(cluster);

async function limitedOrg(name) {
    const tenant = await Tenant.create(cluster, name, { deposit: '100' });
    const { api_key: apiKey } = await tenant.key('k');
    await tenant.ctl('limit', 'put', '--scope', 'org', '--parallel', String(PARALLEL));
    const send = (edge, stream = false) => post(cluster.edgeUrl(edge), apiKey, chat('plain', { stream, max_tokens: 200 }), { agent: false });
    return { tenant, send, running: async () => (await tenant.ctl('limit', 'list')).limits[0].running };
}

/** Starts a call, and waits until the provider has it. */
async function start({ send }, edge, stream = false) {
    const answer = send(edge, stream).catch((error) => ({ error }));
    const { value: [request, response] } = await within('a call at the provider', arrivals.next());
    await json(request);
    if (stream) {
        response.writeHead(200, { 'content-type': 'text/event-stream' }).write(WORD);
    }
    return {
        flow: () => stream && response.write(WORD),
        async finish() {
            if (!stream) {
                response.writeHead(200, { 'content-type': 'application/json' });
            }
            response.end(stream ? END : JSON.stringify({ choices: [{ message: { content: 'a' } }], usage }));
            assert.equal((await within('the end of the call', answer)).status, 200);
        },
    };
}

/** Fills the limit through this edge. Half of the calls are streams. */
async function fill(org, edge) {
    const calls = [];
    for (let i = 0; i < PARALLEL; i++) {
        calls.push(await start(org, edge, i % 2 === 1));
    }
    return calls;
}

/** Expects a refusal for the limit, and returns its Retry-After. */
async function refusedFor({ send }) {
    const answer = await within('a refusal', send(1));
    assert.equal(JSON.parse(answer.body).error.type, 'parallel');
    return Number(answer.headers['retry-after']);
}

test('F88_live_calls_count_for_minutes_and_after_an_outage_of_the_ledger', async () => {
    const org = await limitedOrg('alive');
    const calls = await fill(org, 2);
    const each = () => calls.forEach((call) => call.flow());
    await clock.pass(2.5 * MINUTE_MS, { each });
    assert.equal(await refusedFor(org), 1);

    await cluster.killNode(1);
    await clock.pass(2 * MINUTE_MS, { each, stepMs: 10_000 });
    await cluster.startNode(1);
    await until('the edge to reach the ledger', async () => (await org.send(1)).status === 429);
    await clock.pass(2 * MINUTE_MS, { each });
    assert.equal(await refusedFor(org), 1);
    for (const call of calls) {
        await call.finish();
    }
    await until('the calls to be settled', async () => await org.running() === 0);
});

test('F88_the_calls_of_a_killed_edge_free_their_places_and_keep_their_money', async () => {
    const org = await limitedOrg('dead');
    await fill(org, 2);
    const { held } = await org.tenant.show();
    await cluster.killEdge(2);
    await clock.pass(70_000);
    const waitS = await refusedFor(org);
    assert.ok(waitS > 1 && waitS <= 35, `Retry-After is ${waitS}`);
    await clock.pass(waitS * 1000);
    await (await start(org, 1)).finish();

    await clock.pass(10_000);
    assert.equal(await org.running(), 0);
    const later = await org.tenant.show();
    assert.deepEqual([later.held, later.open_holds], [held, PARALLEL]);
    for (const call of await fill(org, 1)) {
        await call.finish();
    }
});
