// SPDX-License-Identifier: Apache-2.0
// F98: under the strict ceiling, streams without an output limit hold more for long answers, but leave room for other calls.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { Tenant, chat, importPrices, nanos, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const DEFAULT_OUTPUT = 16_384, MODEL_OUTPUT = 128_000;
const PRICES = { wordy: priced({ input_cost_per_token: '5e-6', output_cost_per_token: '25e-6', max_output_tokens: MODEL_OUTPUT }) };

/** The streams that the provider has begun. Each stays open until the test ends it. */
const running = [];
const event = (fields) => `data: ${JSON.stringify({ id: 'c', object: 'chat.completion.chunk', model: 'wordy', ...fields })}\n\n`;
const provider = createServer(async (request, response) => {
    const body = await json(request);
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    response.write(event({ choices: [{ index: 0, delta: { content: 'Two words' } }] }));
    running.push({ response, limit: body.max_tokens ?? body.max_completion_tokens });
});
await once(provider.listen(0, '127.0.0.1'), 'listening');
after(() => provider.close().closeAllConnections());

const cluster = await Cluster.start({ after }, { nodes: 1, edges: 2, providerUrl: `http://127.0.0.1:${provider.address().port}/v1` });
await importPrices(cluster, PRICES);

/** Makes a strict organisation with a budget of $100. `stream(n)` sends a call through one of the two edges. */
async function strictOrg(name) {
    const org = await Tenant.create(cluster, name, { deposit: '10000', args: ['--fee-ppm', '0', '--ceiling', 'strict'] });
    await org.budget('org', null, '100');
    const { api_key: key } = await org.key('agent');
    const stream = (n) => post(cluster.edgeUrl(1 + n % 2), key, chat('wordy', { stream: true, max_tokens: undefined }));
    return { org, stream };
}

function finish({ response }) {
    response.write(event({ choices: [{ index: 0, delta: {}, finish_reason: 'stop' }] }));
    response.write(event({ choices: [], usage: { prompt_tokens: 10, completion_tokens: 2, total_tokens: 12 } }));
    response.end('data: [DONE]\n\n');
}

test('edges serve 100 parallel strict streams under $100, and their larger holds take at most $5', async () => {
    const { org, stream } = await strictOrg('crowd');
    let ended = 0;
    const answers = Array.from({ length: 100 }, (_, n) => stream(n).finally(() => ended++));
    await until('each stream to begin or be refused', () => running.length + ended === 100);
    const { held_nanos: held } = await org.show();
    const streams = running.splice(0);
    streams.forEach(finish);
    const served = (await Promise.all(answers)).filter(({ status }) => status === 200);

    assert.equal(served.length, 100);
    assert.ok(held < nanos('41.1') + nanos('5'), `${held} nanos were held`); // A default limit holds $0.41.
    const limits = streams.map(({ limit }) => limit).sort((a, b) => b - a);
    assert.equal(limits[0], MODEL_OUTPUT);
    assert.deepEqual(new Set(limits.slice(2)), new Set([DEFAULT_OUTPUT]));
    assert.equal((await org.quiet()).usage_nanos, 100 * nanos('0.0001'));
});

test("edges give a lone strict agent the model's output limit in each of 30 turns", async () => {
    const { stream } = await strictOrg('lone');
    for (let turn = 0; turn < 30; turn++) {
        const answer = stream(turn);
        const begun = await until('the stream to begin', () => running.pop(), { everyMs: 1 });
        finish(begun);
        assert.deepEqual([(await answer).status, begun.limit], [200, MODEL_OUTPUT], `turn ${turn}`);
    }
});
