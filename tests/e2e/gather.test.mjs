// SPDX-License-Identifier: Apache-2.0
// A busy worker lets the events of fast streams gather. A gauge tells how many do, so nothing here measures a time.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createSecureServer } from 'node:http2';
import { json } from 'node:stream/consumers';
import test from 'node:test';
import { makeAuthority } from './lib/authority.mjs';
import { constant } from './lib/constants.mjs';
import { metricsOf, PRICE, startScripted } from './lib/scripted.mjs';
import { chat, post, Tenant } from './lib/tenant.mjs';
import { startRecordProvider } from './lib/tls-records.mjs';
import { until, within } from './lib/wait.mjs';

const [BUSY, QUIET] = ['BUSY_STREAMS', 'QUIET_STREAMS'].map((name) => Number(constant('edge/exchange/reply/gather.c', name)));
const PAUSE_BYTES = Number(constant('edge/fetch/fetch.h', 'FETCH_IN_HIGH'));
const HEAD_START = 200; // With so many events, a stream stays fast on a slow machine. They are not yet much data.
const USAGE = { prompt_tokens: 3, completion_tokens: 2000 };
const COST = USAGE.prompt_tokens * PRICE.input + USAGE.completion_tokens * PRICE.output;

const event = (value) => `data: ${JSON.stringify(value)}\n\n`;
const END = `${event({ choices: [{ finish_reason: 'stop' }], usage: USAGE })}data: [DONE]\n\n`;

/** The provider's side of a stream, which flows until it is ended. */
class Flow {
    sent = '';

    word = 'b';

    padding;

    constructor(response) {
        this.response = response.writeHead(200, { 'content-type': 'text/event-stream' });
        this.write(event({ choices: [{ delta: { content: 'a' } }] }).repeat(HEAD_START));
        this.timer = setInterval(() => this.write(event({ id: this.sent.length, choices: [{ delta: { content: this.word } }], padding: this.padding })), 20).unref();
        response.on('close', () => this.pause());
    }

    write(text) {
        this.sent += text;
        return new Promise((resolve) => this.response.write(text, resolve));
    }

    /** Ends the flow with events that each have a TLS record of their own. */
    async burst() {
        this.pause();
        for (let i = 0; i < 100; i++) {
            await this.write(event({ choices: [{ delta: { content: this.word } }] }));
        }
        await this.end();
    }

    pause() {
        clearInterval(this.timer);
    }

    async end() {
        this.pause();
        await this.write(END);
        await new Promise((resolve) => this.response.end(resolve));
    }
}

/** Every other stream of open() uses HTTP/2, unless a model is given. The model `records` has a RecordResponse. */
async function start(t) {
    const { ca, cert, key } = await makeAuthority(t);
    const arrivals = [];
    const serve = async (request, response) => arrivals[(await json(request)).messages[0].content](new Flow(response));
    const provider = createSecureServer({ cert: readFileSync(cert), key: readFileSync(key), allowHTTP1: true, noDelay: true }, serve);
    const connections = [];
    provider.on('connection', (socket) => connections.push(socket));
    await once(provider.listen(0, '127.0.0.1'), 'listening');
    t.after(() => provider.close());
    const section = (name, port = provider.address().port) => `[provider ${name}]\nbase_url = https://127.0.0.1:${port}/v1\nca = ${ca}\n`
        + `http2 = ${name === 'h2'}\nkeep_alive_ms = 60000\n[route ${name}]\nprovider = ${name}\nprice_model = big\n`;
    const sections = section('h1') + section('h2') + section('records', await startRecordProvider(t, { cert, key }, serve));
    const cluster = await startScripted(t, () => ({}), ['drain_timeout_ms = 100'], [], '', sections);
    async function open(apiKey, model) {
        const { promise, resolve } = Promise.withResolvers();
        const n = arrivals.push(resolve) - 1;
        const client = new AbortController();
        const answer = post(cluster.edgeUrl(1), apiKey, chat(model ?? `h${1 + n % 2}`, { text: String(n), stream: true, max_tokens: 30_000 }),
            { signal: client.signal }).then(({ body }) => String(body), String);
        return { flow: await promise, answer, client };
    }
    const gathering = (n, why) => until(`${n} streams to gather: ${why}`, async () => {
        assert.equal(Number(/^holdfast_edge_streams_gathering (\d+)$/m.exec(await metricsOf(cluster, 1))[1]), n);
        return true;
    });
    return { cluster, connections, gathering, open: (n, { api_key: apiKey }, model) => Promise.all(Array.from({ length: n }, () => open(apiKey, model))) };
}

async function arrived({ flow, answer }) {
    assert.ok((await within('the end of a stream', answer)).startsWith(flow.sent), 'the client has every event, in order');
}

const finish = (streams) => Promise.all(streams.map(async (stream) => {
    await stream.flow.end();
    await arrived(stream);
}));

test('a_busy_worker_gathers_events_and_loses_neither_text_nor_money', async (t) => {
    const { cluster, connections, gathering, open } = await start(t);
    const tenant = await Tenant.create(cluster, 'acme', { deposit: '100' });
    const [key, revoked] = [await tenant.key('kept'), await tenant.key('revoked')];

    const streams = await open(BUSY, key);
    await gathering(BUSY, 'the worker is busy');
    const [heavy, silent, left] = [streams.splice(0, 2), streams.splice(0, 2), streams.splice(0, 4)];
    for (const { flow } of heavy) {
        flow.padding = 'x'.repeat(1 << 16);
    }
    await gathering(BUSY - 2, 'two have much data');
    silent.forEach(({ flow }) => flow.pause());
    await gathering(BUSY - 4, 'two more are silent');
    await finish([...heavy, ...silent]);
    for (const { flow, client } of left) { // The report is unread when the client leaves.
        await flow.end();
        client.abort();
    }
    await finish(streams.splice(QUIET));
    await gathering(QUIET, 'the worker is still busy');
    await finish(streams.splice(QUIET - 1));
    await gathering(0, 'the worker is quiet');
    await finish(streams);
    assert.equal(100e9 - (await tenant.quiet()).available_nanos, BUSY * COST);

    const [cut, [full, plain, goodbye], stopped] = [await open(2, revoked), await open(3, key), await open(BUSY - 5, key)];
    await gathering(BUSY, 'the worker is busy again');
    assert.ok(connections.length < BUSY + QUIET, 'connections that have gathered are used again');

    // One read takes many records. None may stay behind, whether libcurl would pause or the answer has ended.
    const { socket } = goodbye.flow.response;
    const closed = once(socket, 'close');
    cluster.edges.get(1).signal('SIGSTOP');
    await full.flow.write(event({ choices: [], padding: 'x'.repeat(PAUSE_BYTES - 2000) }));
    await Promise.all([full, plain, goodbye].map(({ flow }) => flow.burst()));
    await new Promise((resolve) => socket.write('HTTP/1.1 408 Request Timeout\r\n\r\n', resolve));
    cluster.edges.get(1).signal('SIGCONT');
    await Promise.all([full, plain, goodbye].map(arrived));
    await within('the edge to close the connection', closed);

    await tenant.ctl('key', 'revoke', '--key', String(revoked.key));
    for (const { flow, answer } of cut) {
        flow.word = '語'.repeat(40); // The hold must grow now, and cannot.
        assert.match((await within('the end of a stream', answer)).slice(-1000), /revoked/);
    }
    await cluster.endEdge(1);
    for (const { answer } of stopped) {
        assert.match((await within('the end of a stream', answer)).slice(-1000), /shutting_down/);
    }
    await tenant.quiet();
});

test('F103_the_edge_survives_torn_TLS_records_and_a_KeyUpdate_from_a_provider', async (t) => {
    const { cluster, gathering, open } = await start(t);
    const tenant = await Tenant.create(cluster, 'acme', { deposit: '100' });
    const key = await tenant.key('any');
    const edge = cluster.edges.get(1);
    const text = event({ choices: [{ delta: { content: 'torn' } }] });

    for (const busy of [false, true]) {
        const before = (await tenant.quiet()).available_nanos;
        const others = await open(busy ? BUSY : 0, key);
        const [updated, left, torn, broken] = await open(4, key, 'records');
        await gathering(busy ? BUSY + 4 : 0, 'only a busy worker reads ahead');

        // The usage report lies behind a KeyUpdate, and one read takes both.
        edge.signal('SIGSTOP');
        for (const { flow } of [updated, left]) {
            await flow.write(text);
            flow.response.updateKeys();
            await flow.end();
        }
        if (busy) { // What has gathered is read once more before the charge.
            left.client.abort();
        }
        edge.signal('SIGCONT');
        await arrived(updated);

        // The record comes in pieces, which end in its header, its text and its tag.
        torn.flow.pause();
        torn.flow.sent += text;
        const record = torn.flow.response.record(text);
        for (const [from, to] of [[0, 3], [3, 30], [30, -1], [-1]]) {
            await torn.flow.response.deliver(record.subarray(from, to));
        }
        await finish([torn]);

        // The connection ends within the record of the usage report.
        broken.flow.pause();
        broken.flow.response.tcp.end(broken.flow.response.record(END).subarray(0, -1));
        await arrived(broken);
        const ending = (await broken.answer).slice(broken.flow.sent.length);
        assert.match(ending, /"error"/);
        assert.doesNotMatch(ending, /"usage"/);

        await finish(others);
        const ofBroken = before - (await tenant.quiet()).available_nanos - (others.length + 3) * COST;
        assert.ok(ofBroken > 0 && ofBroken !== COST, `three calls pay their reports, and the broken one an estimate: ${ofBroken}`);
    }
});
