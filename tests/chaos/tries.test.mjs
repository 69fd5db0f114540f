// SPDX-License-Identifier: Apache-2.0
// The providers' own bills when calls go from target to target (F28, F29, F61). Each try may be refused, fail
// with an error event, be cut at any byte or get no answer, and clients leave. Each target has its own prices,
// and each try is compared with its own line of the bill. HOLDFAST_BILL_CALLS makes it long.
import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Cluster } from '../e2e/lib/cluster.mjs';
import { acts, startFronts } from '../e2e/lib/fronts.mjs';
import { temporary } from '../e2e/lib/place.mjs';
import { Tenant, dollars, importPrices, mockStats, nodesAgree, priced } from '../e2e/lib/tenant.mjs';
import { until } from '../e2e/lib/wait.mjs';
import { compare, readBill, readCalls, table } from './lib/bill.mjs';
import { Callers } from './lib/callers.mjs';
import { fixedChance } from './lib/chance.mjs';

const CALLS = Number(process.env.HOLDFAST_BILL_CALLS ?? 300);
const LENGTHS = CALLS > 5000 ? [4, 12, 24] : [2, 4]; // of an answer, in tokens; some are eight times as long
const CLIENTS = 50; // with more, a busy machine cannot accept the connections to the providers in time
const LATE_MS = 1500;
// Nano-dollars of an input and of an output token. The cheap input of b cannot hide a low estimate of the output.
const PRICES = { a: [150, 600], b: [1, 700], claude: [300, 1500], twice: [50, 400], nobody: [1, 1] };
const KEYS = { claude: 'dialects = messages', twice: 'retry_unknown = true' };
const MODELS = Array.from({ length: 8 }, (_, i) => `m${i}`);

const draw = fixedChance(934902793);
const billFile = join(temporary({ after }), 'bill');
const cluster = Cluster.make({ after }, { nodes: 1, edges: 2, mockArgs: ['--generate', '--tokenize', '--tokens', '4', '--bill', billFile] });
await cluster.init();

const tryOf = (customer, provider) => `${customer} ${provider}`;
const faults = new Map(); // by try
const late = (act) => (call) => setTimeout(() => call.res.destroyed || act(call), LATE_MS + 300);
const FAULTS = [
    ...Array(3).fill(['an error status', () => acts.status(draw.of([400, 401, 404, 408, 429, 500, 503, 529]))]),
    ['an error with status 200', () => acts.error()],
    ['cut at a random byte', (body) => acts.cut(1 + draw.below(body.stream ? 2500 : 400))],
    ['cut before its head', () => acts.cut(0)],
    ['late', () => late(draw.of([acts.answer(), acts.status(500), acts.cut(0)]))],
];
const urlOf = await startFronts({ after }, cluster.providerUrl, (name, body) => {
    const [fault, make] = FAULTS[draw.below(22)] ?? [];
    faults.set(tryOf(body.user ?? body.labels?.customer_id ?? body.metadata.user_id, name), fault);
    return make?.(body);
});
for (const n of [1, 2]) {
    appendFileSync(join(cluster.dir, `edge-${n}.conf`), Object.keys(PRICES).map((name) => `
[provider ${name}]
base_url = ${name === 'nobody' ? 'http://127.0.0.1:1' : urlOf(name)}
first_byte_timeout_ms = ${LATE_MS}
${KEYS[name] ?? ''}
${MODELS.map((model) => `[target ${model} ${name}]\nupstream_model = ${name}\nprice_model = ${name}\n`).join('')}`).join(''));
}
await cluster.startAll();
await importPrices(cluster, Object.fromEntries(Object.entries(PRICES).map(([model, [input, output]]) =>
    [model, priced({ input_cost_per_token: dollars(input), output_cost_per_token: dollars(output) })])));

test('F29_F61_each_try_is_charged_as_its_provider_bills_it', { timeout: CALLS * 100 + 120_000 }, async (t) => {
    t.diagnostic(`again: HOLDFAST_CHAOS_SEED=${draw.seed}`);
    const tenant = await Tenant.create(cluster, 'acme', { deposit: '100000' });
    const payers = Array(3).fill({ apiKey: (await tenant.key('all')).api_key });
    const callers = new Callers(cluster, { draw, payers, clients: CLIENTS, models: MODELS, lengths: LENGTHS });
    t.after(() => callers.stop());
    await until('all calls', () => callers.begun >= CALLS, { deadlineMs: CALLS * 100 + 30_000 });
    await callers.stop();
    await tenant.quiet({ deadlineMs: 90_000, everyMs: 300 });
    await until('the last line of the bill', async () => (await mockStats(cluster)).in_flight === 0);
    await nodesAgree(cluster);

    const bill = readBill(billFile, PRICES, tryOf);
    const tries = await readCalls(cluster, 1, tryOf);
    const rows = compare(bill, tries, (key, { end }) => `${end}: ${faults.has(key) ? faults.get(key) ?? 'passed to the mock' : 'never arrived'}`);
    console.error(table(rows).join('\n'));
    assert.equal(rows['billed without a hold'], undefined);
    const estimates = [];
    for (const [key, one] of tries) {
        one.billed = bill.get(key) ?? 0;
        assert.ok(!one.overrun, key);
        if (one.end === 'estimated') {
            estimates.push({ key, fault: faults.get(key), ...one });
        } else {
            assert.equal(one.charged, one.billed, `${key}, ${faults.get(key)}: ${JSON.stringify(one)}`);
        }
    }
    const below = estimates.filter((one) => one.charged < one.billed);
    assert.ok(below.length <= Math.max(1, estimates.length / 1000), JSON.stringify(below));
    assert.ok(estimates.reduce((sum, one) => sum + one.charged - one.billed, 0) >= 0);

    // Of a call's tries only the last one may be billed, and those of a provider with retry_unknown.
    const calls = [...Map.groupBy(tries.keys(), (key) => key.split(' ')[0]).values()];
    const earlier = calls.flatMap((keys) => keys.slice(0, -1));
    assert.deepEqual(earlier.filter((key) => !key.endsWith(' twice') && (bill.has(key) || tries.get(key).charged > 0)), []);
    // A 429 does not use up one of the three tries.
    assert.equal(Math.max(...new Set(calls.map((keys) => keys.filter((key) => tries.get(key).status !== 429).length))), 3);
    t.diagnostic(`${calls.length} calls, ${earlier.length} failovers, ${estimates.length} estimates, ${below.length} of them below the bill`);
});
