// SPDX-License-Identifier: Apache-2.0
// An edge that dies remembers (F62): edges are killed while their calls are at the provider. The next
// start ends each hold by what its predecessor had noted. The provider's bill says whether that was
// right. HOLDFAST_CHAOS_SEED repeats the order of events.
import assert from 'node:assert/strict';
import { Agent } from 'node:https';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { Cluster } from '../e2e/lib/cluster.mjs';
import { program, temporary } from '../e2e/lib/place.mjs';
import { run } from '../e2e/lib/process.mjs';
import { Tenant, chat, dollars, edgesReady, importPrices, post, priced } from '../e2e/lib/tenant.mjs';
import { until } from '../e2e/lib/wait.mjs';
import { compare, readBill, readCalls, table } from './lib/bill.mjs';
import { fixedChance } from './lib/chance.mjs';

const ROUNDS = 6;
const CALLS = 40; // in each round
const [INPUT, OUTPUT] = [150, 600]; // nano-dollars a token: the mock's own
const bill = join(temporary({ after }), 'bill');
const cluster = await Cluster.start({ after }, {
    nodes: 1, edges: 1, mockArgs: ['--generate', '--tokens', '120', '--bill', bill],
});
await importPrices(cluster, { m: priced({ input_cost_per_token: dollars(INPUT), output_cost_per_token: dollars(OUTPUT) }) });

const journalsIn = (dir) => readdirSync(dir).filter((name) => name.endsWith('.journal'));

test('F62_a_killed_edge_ends_its_holds_at_the_next_start', { timeout: 240_000 }, async (t) => {
    const draw = fixedChance(1);
    t.diagnostic(`again: HOLDFAST_CHAOS_SEED=${draw.seed}`);
    const tenant = await Tenant.create(cluster, 'journal', { deposit: '100000' });
    const key = await tenant.key('k');
    const agent = new Agent({ keepAlive: true });
    const stateDir = join(cluster.dir, 'data', 'edge-1');
    const whole = new Set();
    const recover = (name) => run(program('holdfast-edge'),
        ['--config', join(cluster.dir, 'edge-1.conf'), '--recover', join(stateDir, name)],
        { env: cluster.env, check: false });

    async function call(customer) {
        await pause(draw.below(1500));
        const stream = draw.below(5) > 0;
        const body = chat('m', { text: 'x'.repeat(1 + draw.below(4000)), max_tokens: 2000, stream, user: customer });
        try {
            const answer = await post(cluster.edgeUrl(1), key.api_key, body, { agent });
            if (answer.status === 200 && !answer.broken && !answer.body.includes(': holdfast ended=provider_')) {
                whole.add(customer);
            }
        } catch {
            // its edge was killed, or is not there
        }
    }
    for (let round = 0; round < ROUNDS; round++) {
        const calls = Array.from({ length: CALLS }, (_, i) => call(`r${round}-${i}`));
        await pause(300 + draw.below(2500));
        assert.deepEqual(await cluster.killEdge(1), { code: null, signal: 'SIGKILL' });
        await Promise.all(calls);
        if (round % 2 === 1) { // by hand
            const [left] = journalsIn(stateDir);
            assert.equal((await recover(left)).status, 0);
            assert.deepEqual(journalsIn(stateDir), []);
        }
        await cluster.startEdge(1);
        await edgesReady(cluster);
        await until('the journal to be worked off', () => journalsIn(stateDir).length === 1);
    }
    const refused = await recover(journalsIn(stateDir)[0]);
    assert.equal(refused.status, 1);
    assert.match(refused.stderr, /a running process uses this file/);
    agent.destroy();
    await pause(2500); // the provider notices at last that nobody reads
    const rows = compare(readBill(bill), await readCalls(cluster, 1), (customer, { end }) => whole.has(customer) ? 'whole' : end);
    table(rows).forEach((line) => t.diagnostic(line));
    assert.ok(rows.estimated.calls > 0 && rows.unconfirmed.calls > 0, 'the edge was not killed during calls');
    assert.equal(rows.whole.charged, rows.whole.billed);
    assert.equal(rows.released?.billed ?? 0, 0, 'a call that the provider bills was released');
    assert.equal(rows.unconfirmed.below, 0, 'less is held than billed');
    assert.equal(rows.unconfirmed.charged, 0);
    assert.equal(rows.reported?.below ?? 0, 0);
});

test('F62_what_an_edge_could_not_settle_is_settled_at_its_next_start', { timeout: 120_000 }, async () => {
    const tenant = await Tenant.create(cluster, 'away', { deposit: '100' });
    const key = await tenant.key('k');
    const agent = new Agent({ keepAlive: true });
    const names = Array.from({ length: 10 }, (_, i) => `away-${i}`);
    const answers = names.map((user, i) => post(cluster.edgeUrl(1), key.api_key,
        chat('m', { max_tokens: 30, stream: i % 2 === 0, user }), { agent }));
    await until('all holds', async () => {
        const org = await tenant.show();
        return org.open_holds > 0 && org.open_holds + org.settled === names.length;
    });
    await cluster.killNode(1);
    for (const answer of await Promise.all(answers)) {
        assert.equal(answer.status, 200);
    }
    agent.destroy();
    assert.deepEqual(await cluster.endEdge(1), { code: 3, signal: null });
    await cluster.startNode(1);
    await cluster.startEdge(1);
    await tenant.quiet({ deadlineMs: 30_000 });
    assert.deepEqual(await cluster.endEdge(1), { code: 0, signal: null });
    assert.deepEqual(journalsIn(join(cluster.dir, 'data', 'edge-1')), []);
    const billed = readBill(bill);
    const calls = await readCalls(cluster, 1);
    for (const name of names) {
        const { charged, end } = calls.get(name);
        assert.deepEqual([charged, end], [billed.get(name), 'reported'], name);
    }
});
