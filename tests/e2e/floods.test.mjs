// SPDX-License-Identifier: Apache-2.0
// Floods of calls that lack money take neither an edge's connections, nor a rate limit, nor a provider's counter from others.
import assert from 'node:assert/strict';
import { Agent } from 'node:http';
import test, { after } from 'node:test';
import { metricsOf, startScripted } from './lib/scripted.mjs';
import { Tenant, edgesReady, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const OPEN_FILES = 372; // An edge with one worker then has this many connections:
const CONNECTIONS = 104;
const KEY_SEATS = 73;
const ORG_SEATS = 81; // With one running call and a bystander's 20, these must not yet fill an edge.
const FUTILE = { periodMs: 10_000, ofSender: 10, ofKey: 100, ofOrg: 200, hopefulTimes: 3 };
const EDGES = [1, 2];
const USAGE = { input_tokens: 5, output_tokens: 5 };

/** The provider counts four bytes as a token. It answers a call that says "stay" when `gate` resolves. */
const provider = { counts: 0, staying: 0, gate: Promise.withResolvers(), tokensOf: (body) => Math.ceil(JSON.stringify(body.input).length / 4) };
const WAITS = 'hold_wait_ms = 600000';
const cluster = await startScripted({ after }, async (body, response) => {
    if (response.req.url.endsWith('_tokens')) {
        provider.counts++;
        return { input_tokens: await provider.tokensOf(body) };
    }
    if (body.input === 'stay') {
        provider.staying++;
        await provider.gate.promise;
        provider.staying--;
    }
    return { status: 'completed', output: [], usage: USAGE };
}, [WAITS, WAITS], ['--plain-http'], 'count_input = all');
await importPrices(cluster, {
    big: priced({ input_cost_per_token: '5e-6', output_cost_per_token: '2e-5', max_input_tokens: 200_000 }),
    small: priced({ input_cost_per_token: '5e-7', output_cost_per_token: '2e-6', max_input_tokens: 200_000 }),
});
for (const edge of EDGES) {
    await cluster.endEdge(edge);
    await cluster.startEdge(edge, { before: ['sh', '-c', `ulimit -n ${OPEN_FILES} && exec "$0" "$@"`] });
}
await edgesReady(cluster);

const agent = new Agent({ keepAlive: false });
const times = (length, make) => Array.from({ length }, (_, n) => make(n));
const metric = async (edge, name) => Number(new RegExp(`^holdfast_edge_${name} (\\d+)`, 'm').exec(await metricsOf(cluster, edge))[1]);
const send = (edge, key, body, signal) => post(cluster.edgeUrl(edge), key, { model: 'big', input: 'hi', max_output_tokens: 16, ...body }, { path: '/v1/responses', agent, signal });
const errorOf = (answer) => JSON.parse(answer.body).error;
const statuses = async (answers) => (await Promise.all(answers)).map(({ status }) => status);

function letCallsEnd() {
    provider.gate.resolve();
    provider.gate = Promise.withResolvers();
}

/** Sends calls, 20 at a time, until each of them waits or has its answer. Returns the refusals, and the promises of all answers. */
async function flood(edge, n, call, before = 0) {
    const waiting = () => metric(edge, 'calls_waiting_for_holds');
    await until('the earlier calls', async () => await waiting() === before);
    const [answers, refusals] = [[], []];
    while (answers.length < n) {
        for (let i = 0; i < 20 && answers.length < n; i++) {
            answers.push(call(answers.length).then((answer) => (answer.status === 200 || refusals.push(answer), answer)));
        }
        await until('the calls to wait', async () => await waiting() - before + refusals.length === answers.length);
    }
    return { answers, refusals };
}

const LARGE = { max_output_tokens: 4000 }; // It holds $0.08.
const bystander = (await (await Tenant.create(cluster, 'bystander', { deposit: '100' })).key('agent')).api_key;

for (const [ceiling, code] of [['budget', 'budget_in_flight'], ['credit', 'credit_in_flight']]) {
    test(`F117 calls that wait for a ${ceiling} get a share of each edge's connections, and are then served`, async (t) => {
        t.after(letCallsEnd);
        const org = await Tenant.create(cluster, ceiling, { deposit: ceiling === 'credit' ? '0.15' : '100' });
        if (ceiling === 'budget') {
            await org.budget('org', null, '0.15');
        }
        const [first, second] = [(await org.key('first')).api_key, (await org.key('second')).api_key];
        const running = send(2, first, { ...LARGE, input: 'stay' });
        await until('a call at the provider', () => provider.staying === 1);

        const floods = [];
        for (const edge of EDGES) {
            const ofKey = await flood(edge, 120, () => send(edge, first, LARGE));
            const ofOrg = await flood(edge, 20, () => send(edge, second, LARGE), 120 - ofKey.refusals.length);
            const seats = 140 - ofKey.refusals.length - ofOrg.refusals.length;
            assert.ok(120 - ofKey.refusals.length > CONNECTIONS / 2 && 120 - ofKey.refusals.length <= KEY_SEATS, `${ofKey.refusals.length} refusals`);
            assert.ok(ofOrg.refusals.length < 20 && seats <= ORG_SEATS, `${seats} seats`);
            for (const refusal of [...ofKey.refusals, ...ofOrg.refusals]) {
                assert.deepEqual([refusal.status, errorOf(refusal).code], [402, code]);
                assert.match(errorOf(refusal).message, /Too many calls are waiting/);
            }
            assert.deepEqual(await statuses(times(20, () => send(edge, bystander, {}))), times(20, () => 200));
            floods.push({ answers: [...ofKey.answers, ...ofOrg.answers], seats });
        }

        letCallsEnd();
        assert.equal((await running).status, 200);
        for (const { answers, seats } of floods) {
            assert.equal((await statuses(answers)).filter((status) => status === 200).length, seats);
        }
    });
}

test('F117 child keys and customers wait within the share of their key', async (t) => {
    t.after(letCallsEnd);
    const org = await Tenant.create(cluster, 'family', { deposit: '100' });
    await org.budget('customer', '*', '0.15');
    const { api_key: root } = await org.key('root');
    const children = [];
    for (let n = 0; n < 4; n++) {
        children.push(JSON.parse((await post(cluster.edgeUrl(1), root, { budget: '10' }, { path: '/v1/keys', agent })).body).api_key);
    }
    const call = (edge, n, input) => send(edge, children[n % 4], { ...LARGE, input, user: `customer ${n % 20}` });
    const running = times(20, (n) => call(2, n, 'stay'));
    await until('the calls at the provider', () => provider.staying === 20);
    const { answers, refusals } = await flood(1, 120, (n) => call(1, n, 'hi'));
    assert.ok(refusals.length >= 120 - KEY_SEATS && refusals.length < 120 - CONNECTIONS / 2, `${refusals.length} refusals`);
    assert.deepEqual(new Set(refusals.map((refusal) => errorOf(refusal).code)), new Set(['budget_in_flight']));
    letCallsEnd();
    await Promise.all([...running, ...answers]);
});

test('F117 the idle connections of a flood make room for another organisation', async (t) => {
    t.after(letCallsEnd);
    const org = await Tenant.create(cluster, 'pooling', { deposit: '0.15' });
    const { api_key: key } = await org.key('app');
    const running = send(2, key, { ...LARGE, input: 'stay' });
    await until('a call at the provider', () => provider.staying === 1);
    const clients = times(CONNECTIONS, () => new Agent({ keepAlive: true }));
    t.after(() => clients.forEach((client) => client.destroy()));
    const call = (n) => post(cluster.edgeUrl(1), key, { model: 'big', input: 'hi', ...LARGE }, { path: '/v1/responses', agent: clients[n] });
    const { answers } = await flood(1, clients.length, call);
    await until('all connections to be open', async () => await metric(1, 'connections') === CONNECTIONS);
    assert.deepEqual(await statuses(times(20, () => send(1, bystander, {}))), times(20, () => 200));
    letCallsEnd();
    await Promise.all([running, ...answers]);
});

test('F117 waiting calls whose clients leave give back their share', async (t) => {
    t.after(letCallsEnd);
    const org = await Tenant.create(cluster, 'leaving', { deposit: '0.15' });
    const { api_key: key } = await org.key('app');
    const running = send(1, key, { ...LARGE, input: 'stay' });
    await until('a call at the provider', () => provider.staying === 1);
    for (let round = 0; round < 3; round++) {
        const clients = times(40, () => new AbortController());
        const { refusals } = await flood(1, clients.length, (n) => send(1, key, LARGE, clients[n].signal).catch(() => ({ status: 200 })));
        assert.deepEqual(refusals, []);
        clients.forEach((client) => client.abort());
    }
    letCallsEnd();
    await running;
});

const fullEdges = async () => (await cluster.ctl('status')).attention.filter(({ kind }) => kind === 'full_edge');

test('F117 status reports an edge at its connection limit', async (t) => {
    t.after(letCallsEnd);
    assert.deepEqual(await fullEdges(), [], 'waiting calls have not filled an edge');
    const running = times(CONNECTIONS, () => send(2, bystander, { input: 'stay' }));
    await until('the calls at the provider', () => provider.staying === CONNECTIONS);
    assert.equal((await send(2, bystander, {})).status, 503);
    const [line, ...others] = await until('the warning', async () => (await fullEdges()).length > 0 && fullEdges());
    assert.deepEqual([line.subject.split(':').at(-1), others], [new URL(cluster.edgeUrl(2)).port, []]);
    assert.match(line.text, new RegExp(`connection limit of ${CONNECTIONS} `));
    assert.equal((await cluster.tryCtl('status', '--check')).status, 4);
    letCallsEnd();
    await Promise.all(running);
});

/** An org in which each customer has $0.02. That covers 4,000 tokens of input. */
async function freeTier(name) {
    const org = await Tenant.create(cluster, name, { deposit: '100' });
    const budget = await org.budget('customer', '*', '0.02');
    return { org, budget, key: (await org.key('app')).api_key };
}
const text = (n, bytes) => `${n} `.padEnd(bytes, 'word ');
const file = (n, bytes) => [{ role: 'user', content: [{ type: 'input_file', file_data: `data:application/pdf;base64,${btoa(text(n, bytes * 3 / 4))}` }] }];
const [TOO_LONG, FITS_ONCE_COUNTED] = [20_000, 12_000];

test('F117 a call that is refused for money takes no place in a rate limit, and a served one takes one', async () => {
    const { org, key } = await freeTier('limited');
    await org.ctl('limit', 'put', '--scope', 'org', '--rpm', '20');
    await org.ctl('limit', 'put', '--scope', 'model', '--subject', 'big', '--rpm', '20');
    const call = (n, user, bytes) => send(1 + n % 2, key, { user, input: text(n, bytes) });
    const before = provider.counts;
    assert.deepEqual(await statuses(times(20, (n) => call(n, 'poor', TOO_LONG))), times(20, () => 402));
    assert.equal(provider.counts - before, 20);
    assert.deepEqual(await statuses(times(20, (n) => call(n, `customer ${n}`, FITS_ONCE_COUNTED))), times(20, () => 200));
    assert.equal(provider.counts - before, 40);
    assert.equal((await call(0, 'late', 10)).status, 429);
    const { status, json, stderr } = await cluster.replay(1, '--rates');
    assert.equal(status, 0, stderr);
    assert.deepEqual(json.rates, { calls: 20, fullest_minute: 20, its_limit: 20 });
});

/** Replaces the provider's counter until the test ends. */
function countWith(t, tokensOf) {
    const usual = provider.tokensOf;
    t.after(() => Object.assign(provider, { tokensOf: usual }));
    provider.tokensOf = tokensOf;
}

test('F117 a call that is cancelled during its count keeps its place in a rate limit', async (t) => {
    const { org, key } = await freeTier('cancelling');
    await org.ctl('limit', 'put', '--scope', 'org', '--rpm', '3');
    let client;
    countWith(t, () => (client.abort(), new Promise(() => {})));
    for (let n = 0; n < 3; n++) {
        client = new AbortController();
        await assert.rejects(send(1, key, { input: file(n, 1000) }, client.signal));
        await until('the end of the call', async () => await metric(1, 'calls_in_flight') === 0);
    }
    assert.equal((await send(1, key, {})).status, 429);
});

/** Sends refused calls, 20 at a time, and checks that each edge counts at most `most` in a period. */
async function floodCounter(n, most, call, edges = EDGES) {
    const [before, since] = [provider.counts, performance.now()];
    for (let sent = 0; sent < n; sent += 20) {
        assert.deepEqual(await statuses(times(20, (i) => call(edges[i % edges.length], sent + i))), times(20, () => 402));
    }
    const periods = Math.ceil((performance.now() - since) / FUTILE.periodMs);
    const underWay = 20 / edges.length;
    assert.ok(provider.counts - before <= edges.length * periods * (most + underWay), `${provider.counts - before} counts in ${periods} periods`);
}

for (const [kind, inputOf] of Object.entries({ texts: text, files: file })) {
    test(`F117 a flood of refused ${kind} reaches the counter only within a bound, and calls that fit are served`, async () => {
        const { org, budget, key } = await freeTier(kind);
        const call = (edge, user, n, bytes) => send(edge, key, { user, input: inputOf(n, bytes) });
        await floodCounter(200, FUTILE.ofSender, (edge, n) => call(edge, 'poor', n, TOO_LONG + 4 * n));
        for (const edge of EDGES) {
            assert.equal((await call(edge, 'poor', 0, FITS_ONCE_COUNTED)).status, 200);
            assert.equal((await call(edge, 'other', 0, FITS_ONCE_COUNTED)).status, 200);
        }
        await org.ctl('budget', 'put', '--budget', String(budget), '--limit', '0.03');
        assert.equal((await call(1, 'poor', 0, TOO_LONG)).status, 200, 'the money now covers such a call');
    });
}

test('F117 neither new names nor calls that seem to fit get a flood past the bound on counts', async (t) => {
    const { key } = await freeTier('names');
    await floodCounter(400, FUTILE.ofKey, (edge, n) => send(edge, key, { user: `name ${n}`, input: text(n, TOO_LONG) }));
    assert.equal((await send(1, key, { user: 'other', input: text(0, FITS_ONCE_COUNTED) })).status, 200);

    countWith(t, () => 0); // A count that fails tells nothing about the next call.
    const { key: hopeful } = await freeTier('hopeful');
    await floodCounter(200, FUTILE.ofSender * (1 + FUTILE.hopefulTimes), (edge, n) => send(edge, hopeful, { user: 'poor', input: file(n, TOO_LONG) }));
});

test('F117 many keys do not get a flood past the bound on counts', async () => {
    const { org } = await freeTier('keys');
    const keys = (await Promise.all(times(5, (n) => org.key(`key ${n}`)))).map((key) => key.api_key);
    await floodCounter(500, FUTILE.ofOrg, (edge, n) => send(edge, keys[n % 5], { user: `name ${n}`, input: text(n, TOO_LONG) }), [1]);
    assert.equal((await send(1, keys[0], { user: 'other', input: text(0, FITS_ONCE_COUNTED) })).status, 200);
});

/** Sends refused texts to edge 1 until their sender is at the bound on counts. */
async function reachBound(key, user) {
    assert.deepEqual(await statuses(times(FUTILE.ofSender, (n) => send(1, key, { user, input: text(n, TOO_LONG) }))), times(FUTILE.ofSender, () => 402));
}

test('F117 refused texts do not keep a long file with few tokens from its count', async (t) => {
    const { key } = await freeTier('scans');
    await reachBound(key, 'poor');
    countWith(t, () => 1000);
    assert.equal((await send(1, key, { user: 'poor', input: file(0, TOO_LONG) })).status, 200);
});

test('F117 at the bound on counts, a file is counted before a budget downgrades its call', async (t) => {
    const org = await Tenant.create(cluster, 'downgrading', { deposit: '100' });
    await org.budget('org', null, '0.9', '--mode', 'auto_downgrade', '--soft-limit', '80%', '--downgrade-to', 'small');
    const { api_key: key } = await org.key('app');
    countWith(t, () => 100_000);
    await org.ctl('limit', 'put', '--scope', 'org', '--tpm', '50000', '--strict', 'yes');
    assert.deepEqual(await statuses(times(FUTILE.ofSender, (n) => send(1, key, { model: 'small', input: file(n, 1000) }))), times(FUTILE.ofSender, () => 429));
    await org.ctl('limit', 'put', '--scope', 'org', '--tpm', '5000000');
    provider.tokensOf = () => 1000;
    const answer = await send(1, key, { input: file(0, 2000) });
    assert.deepEqual([answer.status, answer.headers['x-holdfast-downgraded-from']], [200, undefined]);
});

test('F117 at the bound on counts, a file that fits a strict limit is served, or told to retry', async (t) => {
    const org = await Tenant.create(cluster, 'strict', { deposit: '100' });
    await org.ctl('limit', 'put', '--scope', 'org', '--tpm', '50000', '--strict', 'yes');
    const { api_key: key } = await org.key('app');
    const call = (n) => send(1, key, { input: file(n, 1000) });
    countWith(t, () => 100_000);
    assert.deepEqual(await statuses(times(FUTILE.ofSender, call)), times(FUTILE.ofSender, () => 429));
    provider.tokensOf = () => 1000;
    assert.equal((await call(0)).status, 200);

    provider.tokensOf = () => 100_000;
    const refusal = await until('a call that is not counted', async () => {
        const answers = await Promise.all(times(20, (n) => call(n + 1)));
        return answers.find((answer) => /was not counted/.test(errorOf(answer).message));
    });
    assert.deepEqual([refusal.status, refusal.headers['retry-after'], refusal.headers['x-should-retry']], [429, '10', 'true']);
});

test('F117 status no longer reports an edge that has room again', async () => {
    await until('the warning to clear', async () => (await fullEdges()).length === 0);
});
