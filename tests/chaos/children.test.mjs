// SPDX-License-Identifier: Apache-2.0
// A tree of 1,000 child keys spends at once through three edges, while leaders and edges are killed.
// Ten jobs have nine agents each, and each agent has ten subagents. At each level, the children may
// spend more than their parent. Half of the jobs have their money set aside.
// HOLDFAST_CHAOS_SEED gives another order of the calls.
import assert from 'node:assert/strict';
import { Agent } from 'node:https';
import test, { after } from 'node:test';
import { Cluster } from '../e2e/lib/cluster.mjs';
import {
    FLAG, Tenant, chat, dollars, edgesReady, importPrices, mockStats, nanos, nodesAgree, post, priced, readLog,
} from '../e2e/lib/tenant.mjs';
import { until } from '../e2e/lib/wait.mjs';
import { judgeCalls } from './lib/bench.mjs';
import { fixedChance } from './lib/chance.mjs';

const PRICE = 1_000_000;
const REST = PRICE / 2; // No call fits into it, so it stays set aside until its job ends.
const BUDGET = { root: 1400 * PRICE, job: 170 * PRICE + REST, agent: 20 * PRICE, subagent: 2 * PRICE };
const PATIENT = { deadlineMs: 120_000 };

const cluster = await Cluster.start({ after }, { nodes: 3, edges: 3, mockArgs: ['--latency-ms', '20'], edgeSettings: 'hold_wait_ms = 0' });
await importPrices(cluster, { flat: priced({ input_cost_per_request: dollars(PRICE) }) });
const agent = new Agent({ keepAlive: true, maxSockets: 20 });
after(() => agent.destroy());
const draw = fixedChance(1);
const anyEdge = () => cluster.edgeUrl(1 + draw.below(3));

async function killLeader() {
    const leader = await cluster.leader();
    await cluster.killNode(leader);
    await cluster.startNode(leader);
}

async function killEdge() {
    const n = 1 + draw.below(3);
    await cluster.killEdge(n);
    await cluster.startEdge(n);
}

/** Starts `work` for all items at once, and the faults when the first is done. Returns the results. */
async function during(faults, items, work) {
    const results = items.map(work);
    await Promise.race(results);
    await Promise.all([...results, ...faults.map((fault) => fault())]);
    await cluster.leader();
    await edgesReady(cluster);
    return Promise.all(results);
}

/** Like a real client, it repeats the cut with its Idempotency-Key until an edge answers. */
function cut({ parent, budget, setAside }, number) {
    return until('a child key', async () => {
        const answer = await post(anyEdge(), parent.apiKey, { budget: dollars(budget), set_aside: setAside },
            { agent, path: '/v1/keys', headers: { 'idempotency-key': `cut-${number}` } });
        assert.equal(answer.status, 200, String(answer.body));
        const { id, api_key: apiKey } = JSON.parse(answer.body);
        return { id, apiKey, parent, budget, setAside };
    }, PATIENT);
}

function childrenOf(parents, { count, budget, setAside }) {
    return parents.flatMap((parent) => Array.from({ length: count }, (_, i) => ({ parent, budget, setAside: i < setAside })));
}

/** Returns what the client is told, as judgeCalls reads it. */
async function call(key) {
    const answer = await post(anyEdge(), key.apiKey, chat('flat'), { agent }).catch(() => null);
    if (!answer) {
        return { status: 'no answer' };
    }
    const { 'x-holdfast-hold': hold, 'x-holdfast-receipt': receipt, 'x-holdfast-request-cost': cost } = answer.headers;
    return { status: answer.status, hold, receipt, cost: cost && nanos(cost) };
}

/** Adds up the log's holds and charges, and checks all ancestors after each. Returns key -> {now, most}. */
function followLog(log, keys) {
    const byId = new Map(keys.map((key) => [key.id, key]));
    const used = new Map(keys.map((key) => [key, { now: 0, most: 0 }]));
    const holds = new Map();
    function add(caller, amount, index) {
        for (let key = caller; key; key = key.parent) {
            const sum = used.get(key);
            sum.now += amount;
            sum.most = Math.max(sum.most, sum.now);
            assert.ok(sum.now <= key.budget, `entry ${index} passes the budget of key ${key.id}`);
        }
    }
    for (const { index, command, result } of log.commands) {
        if (result.code !== 'OK' || (result.flags & FLAG.duplicate)) {
            continue;
        }
        if (command.command === 'reserve') {
            assert.equal(result.body.amount, PRICE);
            holds.set(command.head.id, byId.get(result.body.child));
            add(holds.get(command.head.id), PRICE, index);
        } else if (['settle', 'release', 'hold_end'].includes(command.command)) {
            add(holds.get(command.body.hold), result.body.cost - PRICE, index);
        }
    }
    return used;
}

test('F74_F76_a_tree_of_keys_spends_while_leaders_and_edges_are_killed', { timeout: 600_000 }, async (t) => {
    t.diagnostic(`again: HOLDFAST_CHAOS_SEED=${draw.seed}`);
    const tenant = await Tenant.create(cluster, 'tree', { deposit: '100' });
    const made = await tenant.key('root');
    const budget = await tenant.budget('key', made.key, dollars(BUDGET.root));
    const root = { id: 0, apiKey: made.api_key, budget: BUDGET.root };

    const jobs = await during([], childrenOf([root], { count: 10, budget: BUDGET.job, setAside: 5 }), cut);
    const agents = await during([], childrenOf(jobs, { count: 9, budget: BUDGET.agent, setAside: 2 }), cut);
    const subagents = await during([killLeader, killEdge], childrenOf(agents, { count: 10, budget: BUDGET.subagent, setAside: 1 }), cut);
    const tree = [...jobs, ...agents, ...subagents];
    const safeJobs = jobs.filter((job) => job.setAside);
    assert.equal((await tenant.show()).set_aside_nanos, safeJobs.length * BUDGET.job);

    const calls = [];
    for (const faults of [[killLeader, killEdge], [killEdge], [killLeader]]) {
        calls.push(...await during(faults, draw.some(tree, tree.length), call));
    }

    // The root takes all that it can get. Then each safe job must still get the rest of its budget.
    const spendAll = (key) => until(`key ${key.id} to be refused`, async () => {
        const answer = await call(key);
        calls.push(answer);
        return answer.status === 402;
    }, { ...PATIENT, everyMs: 0 });
    await spendAll(root);
    for (const key of agents.filter((one) => one.setAside && one.parent.setAside)) {
        await tenant.ctl('child', 'revoke', '--child', String(key.id));
    }
    await Promise.all(safeJobs.map(spendAll));

    // Killed edges leave holds behind, which an operator can release once the key is revoked.
    await tenant.ctl('key', 'revoke', '--key', String(made.key));
    await until('the last holds to end', async () => {
        await tenant.ctl('hold', 'release', '--key', String(made.key));
        return (await tenant.show()).held_nanos === 0;
    });
    assert.equal((await tenant.show()).set_aside_nanos, 0);
    const counter = await tenant.counter(budget);
    assert.equal(counter.set_aside_nanos, 0);

    await nodesAgree(cluster, PATIENT);
    const used = followLog(await readLog(cluster, 1), [root, ...tree]);
    assert.equal(counter.spent_nanos, used.get(root).now);
    for (const job of safeJobs) {
        assert.equal(used.get(job).most, BUDGET.job - REST, `what job ${job.id} could use`);
    }
    const { children } = await tenant.ctl('child', 'list');
    assert.deepEqual(new Map(children.map((row) => [row.child, [row.state, row.spent_nanos, row.held_nanos]])),
        new Map(tree.map((key) => [key.id, ['revoked', used.get(key).now, 0]])));
    assert.ok((await mockStats(cluster)).received * PRICE <= BUDGET.root, 'the provider got more calls than the budget pays');
    for (const n of [1, 2, 3]) {
        const { lost, doubled, differing, drift } = await judgeCalls(cluster, n, calls, { edgesDied: true });
        assert.deepEqual({ lost, doubled, differing, drift }, { lost: 0, doubled: 0, differing: 0, drift: 0 });
    }
    for (const [status, some] of Map.groupBy(calls, (one) => one.status)) {
        t.diagnostic(`${status}: ${some.length} calls`);
        assert.ok([200, 402, 503, 'no answer'].includes(status), `status ${status}`);
    }
});
