// SPDX-License-Identifier: Apache-2.0
// What an edge has learned about a route's pace and a provider's default tier counts on all its workers,
// and in its later processes.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after, afterEach, beforeEach } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { FastClock, MINUTE_MS } from './lib/fast-clock.mjs';
import { Reload, ended } from './lib/hand-over.mjs';
import { INPUT_TOKENS, PacedProvider } from './lib/paced-provider.mjs';
import { Tenant, dollars, edgesReady, importPrices, nanos, post, priced, readLog } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const [INPUT_NANOS, OUTPUT_NANOS, PRIORITY_TIMES] = [1000, 40_000, 2];
const FAST_PACE = 1000;

const clock = new FastClock({ after });
const provider = await PacedProvider.start({ after }, clock);
const cluster = Cluster.make({ after }, { nodes: 1, edges: 1, providerUrl: `${provider.url}/v1`, env: clock.env });
await cluster.init();
await cluster.startNode(1);
await cluster.leader();
const price = priced({
    input_cost_per_token: dollars(INPUT_NANOS), input_cost_per_token_priority: dollars(PRIORITY_TIMES * INPUT_NANOS),
    output_cost_per_token: dollars(OUTPUT_NANOS), output_cost_per_token_priority: dollars(PRIORITY_TIMES * OUTPUT_NANOS),
});
await importPrices(cluster, { one: price, two: price, elsewhere: price });

const conf = join(cluster.dir, 'edge-1.conf');
const original = readFileSync(conf, 'utf8').replace('workers = 1\n', '');
const file = join(cluster.dir, 'data/edge-1/profiles');

function configure({ workers = 4, path = '/v1', upstream = 'one', edit = (text) => text } = {}) {
    writeFileSync(conf, edit(original.replace('[edge]\n', `[edge]\nworkers = ${workers}\n`)) + ['',
        '[provider p]', `base_url = ${provider.url}${path}`, 'bills_all = false',
        '[provider q]', `base_url = ${provider.url}/q/v1`, 'bills_all = false',
        '[route one]', 'provider = p', `upstream_model = ${upstream}`, 'price_model = one',
        '[route two]', 'provider = p', '[route elsewhere]', 'provider = q', ''].join('\n'));
}

async function start(settings) {
    configure(settings);
    await cluster.startEdge(1);
    await edgesReady(cluster);
}

async function restart(settings) {
    await cluster.endEdge(1);
    await start(settings);
}

const logged = (event) => cluster.edges.get(1).waitLine(new RegExp(`"event":"${event}".*`));

beforeEach(() => start());
afterEach(async () => {
    await cluster.killEdge(1);
    rmSync(file, { force: true });
});

let orgs = 0;

async function orgWith(budget) {
    const account = `org${++orgs}`;
    const tenant = await Tenant.create(cluster, account, { deposit: '100' });
    const { api_key: key } = await tenant.key('k');
    await tenant.budget('org', null, budget);
    const calls = () => provider.calls(account);
    /** Each call has a new connection, so that it can reach any worker. */
    const send = (script, fields = {}) => post(cluster.edgeUrl(1), key,
        { model: 'one', stream: true, messages: [{ role: 'user', content: JSON.stringify({ account, ...script }) }], ...fields }, { agent: false });
    return {
        tenant,
        calls,
        send,
        /** Returns the first hold of a stream, in tokens of output at the standard price. */
        async firstHold(fields) {
            await tenant.quiet();
            const before = calls().length;
            const stream = send({ pace: 1, hidden: 100 }, fields);
            const { response } = await until('the stream at the provider', () => calls()[before]);
            response.destroy();
            await stream;
            const { commands } = await readLog(cluster, 1);
            const { result } = commands.findLast(({ command }) => command.command === 'reserve');
            return Math.round(result.body.amount / OUTPUT_NANOS / 100) * 100;
        },
    };
}

// ---- the pace ----

/** A first hold covers 1,024 tokens, or six seconds at the route's pace. */
const NEW_HOLD = 1000;

async function teachPace(org) {
    const answers = [1, 2].map(() => org.send({ pace: FAST_PACE, hidden: 10 * FAST_PACE }));
    await until('both streams at the provider', () => org.calls().length === 2);
    await provider.runUntil(() => org.calls().every(({ made, wanted }) => made === wanted));
    await Promise.all(answers);
    await org.tenant.quiet();
}

/** A worker learns a key's org from the key's first call. So one call on each of four workers gets the hold for any org. */
async function knowsPace(org) {
    const holds = [];
    while (holds.length < 7) {
        holds.push(await org.firstHold());
    }
    return holds.filter((tokens) => tokens > 4 * FAST_PACE).length >= 3;
}

test('a pace counts on every worker, after a reload and a restart, but not for another org or model', async () => {
    const [taught, other] = [await orgWith('50'), await orgWith('50')];
    await logged('no_profiles_yet');
    assert.equal(await other.firstHold(), NEW_HOLD);
    await teachPace(taught);
    assert.ok(await knowsPace(taught));
    configure({ edit: (text) => `${text}\n[route more]\nprovider = q\n` });
    cluster.edges.get(1).signal('SIGHUP');
    await logged('reloaded');
    assert.ok(await knowsPace(taught));
    await restart({ workers: 1 });
    assert.ok(await knowsPace(taught));
    assert.ok(!await knowsPace(other));
    assert.equal(await taught.firstHold({ model: 'two' }), NEW_HOLD);
});

test('a route with another URL or upstream model is new', async () => {
    const org = await orgWith('50');
    await teachPace(org);
    for (const change of [{ path: '/other/v1' }, { upstream: 'two' }]) {
        await restart({ workers: 1, ...change });
        assert.ok(!await knowsPace(org));
    }
    await restart();
    assert.ok(await knowsPace(org));
});

test('a hand-over passes the pace on', async (t) => {
    const org = await orgWith('50');
    await teachPace(org);
    configure({ workers: 2 });
    const old = cluster.edges.get(1).pid;
    const reload = new Reload({ command: cluster.program('holdfast-edge'), conf, pid: old, env: cluster.env });
    assert.equal(await reload.status, 0, reload.output.story());
    const { pid } = await reload.logged('took_over');
    t.after(() => process.kill(pid, 'SIGKILL') && ended(pid));
    await ended(old);
    assert.ok(await knowsPace(org));
});

test('a damaged file teaches nothing, and is replaced', async () => {
    const org = await orgWith('50');
    await teachPace(org);
    await cluster.endEdge(1);
    writeFileSync(file, readFileSync(file).subarray(0, -1));
    await start();
    assert.match((await logged('profiles_not_read'))[0], /damaged/);
    assert.ok(!await knowsPace(org));
    const next = await orgWith('50');
    await teachPace(next);
    await restart();
    assert.ok(await knowsPace(next));
});

test('an edge without state_dir learns for its own process', async () => {
    const org = await orgWith('50');
    await restart({ edit: (text) => text.replace(/^state_dir.*\n/m, '') });
    await teachPace(org);
    assert.ok(await knowsPace(org));
    await restart();
    assert.ok(!existsSync(file));
});

// ---- the default tier ----

const PRIORITY_HOLD = 2100;

async function answerIn(tier, org, fields) {
    assert.equal((await org.send({ hidden: 10, tier }, fields)).status, 200);
    await org.tenant.quiet();
}

/** Runs 20 calls at once under $1. Each is worth $0.05 at the standard price. */
async function assertBurstFits() {
    const TOKENS = 1200;
    const org = await orgWith('1');
    let open = 20;
    const script = { pace: 100, hidden: TOKENS, tier: 'priority' };
    const answers = Array.from({ length: open }, () => org.send(script, { model: 'two', max_tokens: TOKENS }).finally(() => open--));
    await until('the first call at the provider', () => org.calls().length > 0);
    await provider.runUntil(() => open === 0);
    await Promise.all(answers);
    const billed = org.calls().reduce((sum, { made }) => sum + PRIORITY_TIMES * (INPUT_TOKENS * INPUT_NANOS + made * OUTPUT_NANOS), 0);
    assert.ok(nanos('0.4') < billed && billed <= nanos('1'), `billed $${dollars(billed)}`);
}

test('after one answer in the priority tier, 20 calls of another key stay within $1, also after a kill', async () => {
    const org = await orgWith('50');
    await answerIn('priority', org);
    await assertBurstFits();
    await until('the file to be saved', () => existsSync(file));
    await cluster.killEdge(1);
    await start();
    await assertBurstFits();
});

test('the default tier is held once, and only for calls that leave the tier to that provider', async () => {
    const org = await orgWith('50');
    await answerIn('priority', org, { service_tier: 'auto' });
    assert.equal(await org.firstHold(), PRIORITY_HOLD);
    assert.equal(await org.firstHold({ model: 'two', service_tier: 'auto' }), PRIORITY_HOLD);
    assert.equal(await org.firstHold({ service_tier: 'default' }), NEW_HOLD);
    assert.equal(await org.firstHold({ model: 'elsewhere' }), NEW_HOLD);
});

test('a client cannot make the priority tier the default', async () => {
    const [org, other] = [await orgWith('50'), await orgWith('50')];
    for (const fields of [{ service_tier: 'priority' }, { service_tier: 'default' }, { service_tier: 'gold' }, { routing_tier: 'priority' }]) {
        await answerIn('priority', org, fields);
    }
    assert.equal(await other.firstHold(), NEW_HOLD);
});

test('an hour of standard answers ends the priority default, unless their client has chosen them', async () => {
    const org = await orgWith('50');
    async function answerForAnHour(...requests) {
        const answerAll = () => Promise.all(requests.flatMap((fields) => Array.from({ length: 10 }, () => answerIn('default', org, fields))));
        await answerAll();
        await clock.pass(61 * MINUTE_MS, { stepMs: 61 * MINUTE_MS });
        await edgesReady(cluster);
        await answerAll();
    }
    await answerIn('priority', org);
    await answerForAnHour({ service_tier: 'default' }, { model: 'two' });
    assert.equal(await org.firstHold(), PRIORITY_HOLD);
    await answerForAnHour({});
    assert.equal(await org.firstHold(), NEW_HOLD);
});
