// SPDX-License-Identifier: Apache-2.0
// Batches of both official SDKs, while all edges, the leader or both are killed at each step of a batch's life.
// A second organisation sends batches all the time, until its budget is full.
// HOLDFAST_BATCH_RUNS=100 makes it long; HOLDFAST_CHAOS_SEED repeats an order of faults.
import assert from 'node:assert/strict';
import { buffer } from 'node:stream/consumers';
import test from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import Anthropic from '@anthropic-ai/sdk';
import { toFile } from 'openai';
import { Batches, OUTPUT } from './lib/batches.mjs';
import { Tenant, dollars, edgesReady, nodesAgree, readLog } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';
import { fixedChance } from '../chaos/lib/chance.mjs';

const RUNS = Number(process.env.HOLDFAST_BATCH_RUNS ?? 4);
const [LINES, TOKENS] = [3, 500];
const CHAT = '/v1/chat/completions';
const APIS = ['openai', 'anthropic'];
const VICTIMS = ['edges', 'leader', 'both'];

const creates = ({ method, url }) => method === 'POST' && url.endsWith('/batches');
const reads = ({ url }) => /\/(content|results)$/.test(url);
/** The request to the provider in whose midst the kill comes, and how much of it happens before. null: no request. */
const STEPS = {
    'held': [null],
    'before the provider has it': [creates, 'nothing'],
    'created': [creates, 'request'],
    'answered': [creates, 'all'],
    'polled': [({ method, url }) => method === 'GET' && /\/batches\/\w+$/.test(url), 'all'],
    'amid the results': [reads, 'half'],
    'results read': [reads, 'all'],
};

test('F72_each_batch_is_charged_once_as_billed_whoever_is_killed', async (t) => {
    const draw = fixedChance(1);
    t.diagnostic(`HOLDFAST_CHAOS_SEED=${draw.seed}`);
    const rig = await Batches.start(t, { nodes: 3, edges: 2, ledger: 'reserve_timeout_ms = 1000\n', provider: 'request_timeout_ms = 1000\n', patienceMs: 1000 });
    const { cluster } = rig;
    const [rich, poor] = [await Tenant.create(cluster, 'rich', { deposit: '100' }), await Tenant.create(cluster, 'poor', { deposit: '100' })];
    const limit = Math.ceil((RUNS / 4 + 0.5) * LINES * TOKENS * OUTPUT / 2);
    const budget = await poor.budget('org', null, dollars(limit));
    const keys = new Map([[rich, (await rich.key('a')).api_key], [poor, (await poor.key('a')).api_key]]);
    let serial = 0;

    /** Returns the error, if it fails. onOrder: the request that holds the money leaves now. */
    async function create(tenant, api, onOrder = () => {}) {
        const edge = 1 + draw.below(2);
        const ids = Array.from({ length: LINES }, () => `line-${serial++}`);
        const body = { model: 'tiny', max_tokens: TOKENS, messages: [{ role: 'user', content: 'hi' }], metadata: { mock_tokens: String(TOKENS - draw.below(20)) } };
        try {
            if (api === 'anthropic') {
                onOrder();
                await new Anthropic({ baseURL: cluster.edgeUrl(edge), apiKey: keys.get(tenant), maxRetries: 0 })
                    .messages.batches.create({ requests: ids.map((id) => ({ custom_id: id, params: body })) });
                return null;
            }
            const openai = cluster.openai(edge, keys.get(tenant), { maxRetries: 0 });
            const lines = ids.map((id) => JSON.stringify({ custom_id: id, method: 'POST', url: CHAT, body })).join('\n');
            const file = await openai.files.create({ file: await toFile(Buffer.from(lines), 'in.jsonl'), purpose: 'batch' });
            onOrder();
            await openai.batches.create({ input_file_id: file.id, endpoint: CHAT, completion_window: '24h' });
            return null;
        } catch (error) {
            assert.ok(error.status === undefined || error.status === 402 || error.status >= 500, error.message);
            return error;
        }
    }

    async function run([step, api, victim]) {
        const [meets, before] = STEPS[step];
        const leader = await cluster.leader();
        let killed = null;
        /** The ledger's work that follows a step takes a few milliseconds. The kill comes at any of them. */
        const kill = (withinMs = 0) => killed ??= (async () => {
            for (const at = performance.now() + draw.below(withinMs * 10 + 1) / 10; performance.now() < at;) {
                await turn();
            }
            await Promise.all([...victim === 'leader' ? [] : [cluster.killEdge(1), cluster.killEdge(2)], ...victim === 'edges' ? [] : [cluster.killNode(leader)]]);
        })();
        rig.meddle = async (from, response, forward) => {
            if (killed || !meets?.(from) || from.url.includes('/messages/') !== (api === 'anthropic')) {
                return false;
            }
            if (before !== 'nothing') {
                const answer = await forward();
                const bytes = await buffer(answer);
                if (before === 'all') {
                    response.writeHead(answer.statusCode, answer.headers).end(bytes);
                    await kill(4);
                    return true;
                }
                if (before === 'half') {
                    response.writeHead(answer.statusCode, answer.headers).write(bytes.subarray(0, bytes.length / 2));
                }
            }
            await kill();
            response.destroy();
            return true;
        };
        const beside = create(poor, draw.of(APIS));
        await until('a batch to reach its step', async () => {
            const error = await create(rich, api, () => meets || kill(20));
            return killed !== null || !error;
        });
        await until('the kill', () => killed !== null);
        await Promise.all([killed, beside]);
        await Promise.all([...[1, 2].filter((n) => !cluster.edges.has(n)).map((n) => cluster.startEdge(n)), cluster.nodes.has(leader) || cluster.startNode(leader)]);
        await edgesReady(cluster);
    }

    const all = Object.keys(STEPS).flatMap((step) => APIS.flatMap((api) => VICTIMS.map((victim) => [step, api, victim])));
    const order = draw.some(all, all.length);
    for (let i = 0; i < RUNS; i++) {
        await run(order[i % order.length]);
    }
    const slow = { deadlineMs: 120_000 };
    await poor.quiet(slow);
    await until('the budget to refuse', async () => (await create(poor, draw.of(APIS)))?.status === 402);
    const orgs = [await rich.quiet(slow), await poor.quiet(slow)];

    const bill = rig.bill();
    const rows = await Promise.all([rich, poor].map(async (tenant) => (await tenant.ctl('batch', 'list')).batches));
    const charged = rows.flat().filter(({ id }) => id).map(({ id, charged_nanos: nanos }) => [id, nanos]);
    assert.deepEqual(charged.toSorted(), [...bill].toSorted());
    assert.equal((await rig.control()).length, bill.size);
    assert.deepEqual(rows.flat().filter(({ id, charged_nanos: nanos }) => !id && nanos !== 0), []);
    const billed = rows.map((list) => list.reduce((sum, { id }) => sum + (bill.get(id) ?? 0), 0));
    assert.deepEqual(orgs.map((org) => org.usage_nanos), billed);
    assert.equal((await poor.counter(budget)).spent_nanos, billed[1]);
    assert.ok(billed[1] > 0 && billed[1] <= limit, `${billed[1]} of ${limit}`);

    await Promise.all([1, 2].map((n) => cluster.endEdge(n)));
    await nodesAgree(cluster);
    let found = 0;
    for (const n of [1, 2, 3]) {
        const log = await readLog(cluster, n);
        assert.equal(log.status, 0, log.stderr);
        const done = (kind) => log.commands.filter(({ command, result }) => command.command === kind && result.code === 'OK' && result.flags === 0 && command.body.id);
        assert.deepEqual(done('batch_settle').map(({ command, result }) => [command.body.id, result.body.cost]).toSorted(), [...bill].toSorted());
        found = done('batch_find').length;
    }
    t.diagnostic(`${RUNS} kills; ${bill.size} batches billed, ${dollars(billed[0] + billed[1])} dollars; ${found} found in the provider's list; `
        + `${rows.flat().length - bill.size} never created; the budget has ${billed[1]} of ${limit}`);
});
