// SPDX-License-Identifier: Apache-2.0
// A planned stop of an edge: /readyz fails first, calls end by themselves, and a call that must be cut
// gets an ending that its client retries. All programs share a fast clock, so minutes pass in a moment.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { Agent, get } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { GoogleGenAI } from '@google/genai';
import { Cluster } from './lib/cluster.mjs';
import { FastClock, MINUTE_MS } from './lib/fast-clock.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY } from './lib/set-up.mjs';
import { Tenant, chat, closingComment, edgesReady, importPrices, mockStats, nanos, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const [INPUT_NANOS, OUTPUT_NANOS] = [2500, 10_000];
const clock = new FastClock({ after });
const cluster = Cluster.make({ after }, { nodes: 1, edges: 2, env: clock.env });
await cluster.init();
await cluster.startAll();
const TEXT = priced({ input_cost_per_token: '2.5e-6', output_cost_per_token: '1e-5', max_input_tokens: 128000, max_output_tokens: 16000 });
await importPrices(cluster, { m: TEXT });
const url = cluster.edgeUrl(1);
const confFile = join(cluster.dir, 'edge-1.conf');
const conf = readFileSync(confFile, 'utf8').replace('workers = 1', 'workers = 2');

/** Starts edge 1 anew with these keys of [edge], and makes an organisation for one test. */
async function begin(name, keys) {
    if (cluster.edges.has(1)) {
        await cluster.killEdge(1);
    }
    writeFileSync(confFile, conf.replace('[edge]\n', `[edge]\n${keys}\n`));
    await cluster.startEdge(1);
    await edgesReady(cluster);
    const tenant = await Tenant.create(cluster, name, { deposit: '100' });
    return { tenant, key: (await tenant.key('k')).api_key, edge: cluster.edges.get(1) };
}

/** Without an agent, it asks on a new connection. */
const readiness = (agent = false) => new Promise((resolve, reject) => {
    get(`${url}/readyz`, { agent }, async (response) => resolve({ code: response.statusCode, ...await json(response) })).on('error', reject);
});
const refusesConnections = () => readiness().then(() => false, (error) => error.code === 'ECONNREFUSED');
const atProvider = (n) => until(`${n} calls at the provider`, async () => (await mockStats(cluster)).in_flight === n);
const stateIn = (status) => status.edges.find((edge) => edge.name.endsWith(`:${new URL(url).port}`))?.state;

function keptAlive(t) {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    t.after(() => agent.destroy());
    return agent;
}

/** Starts a stream, and returns {ended} when it has shown text. */
async function stream(key, body, options) {
    const { promise: begun, resolve } = Promise.withResolvers();
    const ended = post(url, key, { ...body, stream: true }, { ...options, onData: (piece) => /"(content|text|delta)":"[^"]/.test(piece) && resolve() });
    await Promise.race([begun, ended]);
    return { ended };
}

test('F88 behind a balancer, a stopping edge loses no call, and reports until it exits', async (t) => {
    const { tenant, key, edge } = await begin('patient', 'drain_delay_ms = 60000\ndrain_timeout_ms = 900000');
    const lasting = (minutes) => chat('m', { max_tokens: 200, metadata: { mock_tokens: String(minutes * 12), mock_interval_ms: '5000' } });
    const [idle, reused] = [keptAlive(t), keptAlive(t)];
    assert.equal((await readiness(idle)).code, 200);
    const short = await stream(key, lasting(2), { agent: reused });
    const next = post(url, key, chat('m'), { agent: reused }); // It takes the connection as soon as that is free.
    const long = await stream(key, lasting(13)); // longer than its hold's first deadline
    edge.signal('SIGTERM');

    await until('/readyz to fail', async () => (await readiness()).cause === 'draining');
    const late = await Promise.all([idle, false].map((agent) => post(url, key, chat('m'), { agent })));
    assert.deepEqual(late.map((answer) => [answer.status, answer.headers.connection]), [[200, 'close'], [200, 'close']]);

    await clock.pass(1.5 * MINUTE_MS);
    await until('the edge to stop listening', refusesConnections);
    const status = await until('a report', async () => [await cluster.ctl('status')].find((one) => stateIn(one) === 'draining'));
    assert.deepEqual(status.attention.filter((line) => /edge/.test(line.kind)), []);

    let served = false;
    next.finally(() => { served = true; }).catch(() => {});
    while (!served) {
        await clock.pass(1000);
    }
    assert.deepEqual([(await next).status, (await next).headers.connection], [200, 'close']);
    await clock.pass(9 * MINUTE_MS);
    assert.equal((await tenant.show()).open_holds, 1);
    await until('a recent report', async () => stateIn(await cluster.ctl('status')) === 'draining');

    await clock.pass(2.5 * MINUTE_MS);
    const streams = (await Promise.all([short.ended, long.ended])).map((answer) => answer.body.toString());
    assert.ok(streams.every((text) => text.includes('data: [DONE]') && !text.includes('holdfast ended')));
    assert.deepEqual(await edge.exited, { code: 0, signal: null });
    assert.equal(stateIn(await cluster.ctl('status')), undefined);
    const costs = [...streams.map((text) => closingComment(text).cost), ...[...late, await next].map((answer) => answer.headers['x-holdfast-request-cost'])];
    assert.equal((await tenant.quiet()).usage_nanos, costs.reduce((sum, cost) => sum + nanos(cost), 0));
});

test('F88 a stream that must be cut ends with the error of its API, and is charged about what it used', async () => {
    const { tenant, key, edge } = await begin('streams', 'drain_timeout_ms = 0');
    const text = 'The committee will meet again next week to discuss the report. '.repeat(1650);
    const promptTokens = 12 * 1650;
    const metadata = { mock_hang_after: '3', mock_tokens: '8000' };
    const asChat = chat('m', { text, max_tokens: 8000, metadata });
    const from = (agent) => ({ headers: { 'user-agent': agent } });
    const calls = await Promise.all([
        stream(key, asChat),
        stream(key, asChat, from('ai-sdk-openai-compatible/1')),
        stream(key, asChat, from('opencode/1')),
        stream(key, asChat, { path: '/v1/messages', headers: { 'anthropic-version': '2023-06-01' } }),
        stream(key, { model: 'm', input: text, max_output_tokens: 8000, metadata }, { path: '/v1/responses' }),
    ]);
    await atProvider(calls.length);
    edge.signal('SIGTERM');
    const [plain, cline, opencode, messages, responses] = await Promise.all(calls.map((call) => call.ended));
    assert.deepEqual([plain, cline, opencode, messages, responses].map((answer) => answer.broken), [false, false, true, false, false]);
    assert.match(plain.body.toString(), /^data: \{"error":\{.*"type":"server_error".*"code":"shutting_down"/m);
    assert.match(cline.body.toString(), /^data: \{"error":/m);
    assert.match(messages.body.toString(), /^event: error\ndata: \{"type":"error","error":\{"type":"overloaded_error"/m);
    assert.match(responses.body.toString(), /^event: response.failed\ndata: .*"code":"server_error"/m);

    const cost = nanos(closingComment(plain.body.toString()).cost);
    const input = promptTokens * INPUT_NANOS;
    assert.ok(cost > input && cost < 1.5 * input + 2000 * OUTPUT_NANOS, `${cost} nano-dollars for an input of ${input}`);
    assert.deepEqual(await edge.exited, { code: 0, signal: null });
    await tenant.quiet();
});

test('F88 each official SDK repeats a call that was cut before its answer, at another edge', async (t) => {
    const { tenant, key, edge } = await begin('sdks', 'drain_timeout_ms = 0');
    const realFetch = globalThis.fetch;
    const cuts = [];
    let stopped = false;
    t.mock.method(globalThis, 'fetch', async (to, options) => { // a balancer
        if (!String(to).startsWith(url)) {
            return realFetch(to, options);
        }
        if (stopped) {
            return realFetch(String(to).replace(url, cluster.edgeUrl(2)), options);
        }
        const answer = await realFetch(to, options);
        cuts.push([answer.status, (await answer.clone().text()).includes('shutting_down')]);
        return answer;
    });
    const provider = cluster.mock;
    provider.signal('SIGSTOP');
    t.after(() => provider.signal('SIGCONT'));
    const openai = cluster.openai(1, key);
    const google = new GoogleGenAI({ vertexai: false, apiKey: key, httpOptions: { baseUrl: url, retryOptions: { attempts: 2 } } });
    const calls = [
        openai.chat.completions.create(chat('m')).then((answer) => answer.choices[0].message.content),
        openai.chat.completions.stream(chat('m')).finalContent(),
        openai.responses.create({ model: 'm', input: 'hi', max_output_tokens: 16 }).then((answer) => answer.output_text),
        new Anthropic({ baseURL: url, apiKey: key }).messages.create(chat('m')).then((answer) => answer.content[0].text),
        google.models.generateContent({ model: 'm', contents: 'hi', config: { maxOutputTokens: 16 } }).then((answer) => answer.text),
    ];
    await until('all holds', async () => (await tenant.show()).open_holds === calls.length);
    stopped = true;
    edge.signal('SIGTERM');
    assert.deepEqual(await edge.exited, { code: 0, signal: null });
    provider.signal('SIGCONT');
    assert.ok((await Promise.all(calls)).every((text) => text.length > 0));
    assert.deepEqual(cuts, calls.map(() => [503, true]));
    await tenant.quiet();
});

test('F88 a call that is cut gets its error even if the ledger is away', async (t) => {
    const { key, edge } = await begin('alone', 'drain_timeout_ms = 0');
    const { ended } = await stream(key, chat('m', { metadata: { mock_hang_after: '3' } }));
    const node = cluster.nodes.get(1);
    node.signal('SIGSTOP');
    t.after(() => node.signal('SIGCONT'));
    edge.signal('SIGTERM');
    const answer = await ended;
    assert.equal(answer.broken, false);
    assert.match(answer.body.toString(), /"code":"shutting_down"[^]*settlement=pending/);
    node.signal('SIGCONT');
    assert.deepEqual(await edge.exited, { code: 0, signal: null });
});

test('F88 holdfastctl run waits for as long as its edge may drain', async (t) => {
    const machine = new Machine(t, new URL(cluster.providerUrl).origin, { OPENAI_API_KEY: PROVIDER_KEY, ...clock.env });
    await machine.setup(...FREE_PORTS);
    await machine.shell("sed -i 's/^.edge.$/&\\ndrain_timeout_ms = 900000/' holdfast/edge.conf");
    const keeper = await machine.run();
    const answer = await machine.call(undefined, { stream: true, metadata: { mock_tokens: '16', mock_interval_ms: '8000' } });
    keeper.signal('SIGTERM');
    await keeper.waitLine(/"draining"/);
    await clock.pass(1.5 * MINUTE_MS);
    // The keeper looks at the time once a second. It has done so when it has slept twice.
    const sleeps = () => Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(readFileSync(`/proc/${keeper.pid}/status`, 'utf8'))[1]);
    const before = sleeps();
    await until('the keeper to look at the time', () => sleeps() >= before + 2);
    await clock.pass(MINUTE_MS);
    assert.match(await answer.text(), /data: \[DONE\]/);
    assert.deepEqual(await keeper.exited, { code: 0, signal: null });
});
