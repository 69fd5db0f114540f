// SPDX-License-Identifier: Apache-2.0
// OpenAI's Python SDK against an edge. The stage extra installs it, and names its Python in HOLDFAST_PYTHON_SDK.
import assert from 'node:assert/strict';
import { on, once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import test from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { FastClock } from './lib/fast-clock.mjs';
import { run } from './lib/process.mjs';
import { Tenant, edgesReady, importPrices, priced } from './lib/tenant.mjs';
import { within } from './lib/wait.mjs';

const PYTHON = process.env.HOLDFAST_PYTHON_SDK;
const chunk = (content, reason) => ({ choices: [{ index: 0, delta: { content }, finish_reason: reason }] });
/** For each API, the events before and after a silence. */
const EVENTS = {
    chat: [chunk('At ', null), chunk('six.', 'stop'), { choices: [], usage: { prompt_tokens: 3, completion_tokens: 5 } }],
    responses: [{ type: 'response.output_text.delta', delta: 'At ' }, { type: 'response.output_text.delta', delta: 'six.' },
        { type: 'response.completed', response: { usage: { input_tokens: 3, output_tokens: 5 } } }],
};

test('F28_the_Python_SDK_of_OpenAI_calls_an_edge', { skip: !PYTHON && 'the stage extra installs it' }, async (t) => {
    const provider = createServer({ keepAliveTimeout: 0 });
    await once(provider.listen(0, '127.0.0.1'), 'listening');
    t.after(() => provider.close().closeAllConnections());
    const arrivals = on(provider, 'request');
    const nextResponse = async (type) => {
        const [request, response] = (await arrivals.next()).value;
        await once(request.resume(), 'end');
        return response.writeHead(200, { 'content-type': type });
    };

    const clock = new FastClock(t);
    const cluster = Cluster.make(t, { nodes: 1, edges: 1, env: clock.env });
    await cluster.init();
    const own = `http://127.0.0.1:${provider.address().port}`;
    const route = (name, url, setting) => `[provider ${name}]\nbase_url = ${url}\n${setting}\n[route ${name}]\nprovider = ${name}\n`;
    appendFileSync(join(cluster.dir, 'edge-1.conf'), ['', route('own', own, ''), route('own-gemini', `${own}/v1beta/openai`, 'kind = gemini'),
        route('claude', cluster.providerUrl, 'dialects = messages')].join('\n'));
    await cluster.startAll();
    const perToken = (dollars) => priced({ input_cost_per_token: dollars, output_cost_per_token: dollars });
    await importPrices(cluster, { ...Object.fromEntries(['usual', 'own', 'own-gemini', 'claude'].map((model) => [model, perToken('1e-6')])), dear: perToken('5e-4') });
    const tenant = await Tenant.create(cluster, 'acme', { deposit: '0.01' });
    const env = {
        OPENAI_BASE_URL: `${cluster.edgeUrl(1)}/v1`, OPENAI_API_KEY: (await tenant.key('k')).api_key,
        SSL_CERT_FILE: join(cluster.dir, 'certs/web-ca.crt'), no_proxy: '*',
    };
    await edgesReady(cluster);
    /** Returns the result of the calls with this name. Meanwhile, `provide` plays the provider. */
    const python = async (name, provide = async () => {}) => {
        const [{ json }] = await Promise.all([run(PYTHON, [join(import.meta.dirname, 'lib/openai_calls.py'), name], { env }), within('the provider', provide())]);
        return json.result;
    };
    const answering = (type, body) => async () => (await nextResponse(type)).end(body);

    await t.test('the usual calls', async () => {
        const { cost, texts, vector, models, refusal } = await python('usual');
        assert.ok(Number(cost) > 0 && vector.length > 0 && models.includes('claude'));
        assert.deepEqual(texts.map((text) => text.length > 0), Array(5).fill(true));
        assert.deepEqual([refusal.class, refusal.message.slice(0, 15)], ['APIStatusError', 'Error code: 402']);
    });

    await t.test('an embedding with a task', async () => {
        const values = Array.from({ length: 100 }, (_, i) => i / 8);
        const embed = answering('application/json', JSON.stringify({ embeddings: [{ values }] }));
        const count = answering('application/json', JSON.stringify({ totalTokens: 2 }));
        // The response reports no usage, so the edge then asks the provider to count the text.
        assert.deepEqual(await python('task', () => embed().then(count)), values);
    });

    await t.test('an error of another shape', async () => {
        const event = 'data: {"error_type":"validation_error","error_message":"Too long."}\n\n';
        assert.deepEqual(await python('error', answering('text/event-stream', event)), { class: 'APIError', code: 'validation_error', message: 'Too long.' });
    });

    for (const [api, events] of Object.entries(EVENTS)) {
        await t.test(`${api}: a stream with ids that is silent until a keep-alive comes`, async () => {
            const [first, ...rest] = events.map((data, id) => `id: ${id}\ndata: ${JSON.stringify(data)}\n\n`);
            const provide = async () => {
                const response = await nextResponse('text/event-stream');
                await new Promise((resolve) => response.write(first, resolve));
                await clock.pass(35_000);
                response.end(rest.join(''));
            };
            assert.equal(await python(api, provide), 'At six.');
        });
    }
});
