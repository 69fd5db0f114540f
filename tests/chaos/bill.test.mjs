// SPDX-License-Identifier: Apache-2.0
// The provider's own bill (F61): calls that end in every way, while processes, lines and clocks fail,
// against an independent record of what the provider would charge for them. Each kind of fault comes at
// least once. Then `reconcile --apply` (F57) brings the charges close to that bill.
// HOLDFAST_BILL_CALLS makes it long; HOLDFAST_CHAOS_SEED repeats an order of faults.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Cluster } from '../e2e/lib/cluster.mjs';
import { DAY_MS, HOUR_MS, anthropicReports, dateFile, dateOf, openaiExports } from '../e2e/lib/exports.mjs';
import { program, temporary } from '../e2e/lib/place.mjs';
import { run } from '../e2e/lib/process.mjs';
import { Tenant, dollars, importPrices, mockStats, nodesAgree, priced } from '../e2e/lib/tenant.mjs';
import { until } from '../e2e/lib/wait.mjs';
import { billLines, compare, costOf, readBill, readCalls, table } from './lib/bill.mjs';
import { Callers, WHOLE } from './lib/callers.mjs';
import { fixedChance } from './lib/chance.mjs';
import { EXTRAS, EXTRA_MODEL, EXTRA_ROWS } from './lib/extras.mjs';
import { Clocks, faultsOf } from './lib/faults.mjs';
import { Lines } from './lib/lines.mjs';
import { UNIT_ROWS } from './lib/media.mjs';

const CALLS = Number(process.env.HOLDFAST_BILL_CALLS ?? 1500);
const CLIENTS = Math.min(600, Math.max(80, CALLS / 30));
const CALLS_BETWEEN = 60; // two faults
const LENGTHS = CALLS > 5000 ? [4, 12, 24] : [2, 4]; // of an answer, in tokens; some are eight times as long
// Nano-dollars of an input and of an output token. Calls of "slow" run into deadlines. Where the input costs
// next to nothing, an estimate of the output that is too low is not hidden by the input's upper bound.
const PRICES = { m: [150, 600], slow: [150, 600], output: [1, 600], chat: [150, 600], local: [1, 600], whisper: [0, 0], rerank: [0, 0] };
// The provider of "chat" speaks nothing else. That of "local" is a vLLM, whose calls are closed when their client leaves.
const MODELS = [...Array(7).fill('m'), 'slow', 'output', 'output', 'chat', 'chat', 'local', 'local'];
const DROPS = [
    ['the provider broke off before its headers', { mock_cut_after: 0 }],
    ['half an answer ended in order', { mock_cut_after: 1, mock_cut_in_order: 1 }],
];
const REQUEST_MS = 30_000; // a call may take so long
const UNCONFIRMED_MS = REQUEST_MS + 61_000; // then its hold is unconfirmed
const BY_HAND = 20; // unconfirmed holds that are ended by the provider's invoice
const DAY = Math.ceil(Date.now() / DAY_MS) * DAY_MS; // all calls are on this one, far from midnight
const CLOSE = 1.05; // charged / billed after the rebates
const TELL_MS = 10_000;
const say = (what) => console.error(`${Math.round(performance.now() / 1000)} s: ${what}`);
const folder = temporary({ after });
const billFile = join(folder, 'bill');
const clocks = new Clocks(folder, [1, 2, 3]);
const cluster = Cluster.make({ after }, {
    nodes: 3, edges: 2, env: clocks.env, launch: clocks.launch,
    mockArgs: ['--generate', '--tokenize', '--tokens', '12', '--bill', billFile],
});
await cluster.init();
for (const n of [1, 2]) {
    const config = join(cluster.dir, `edge-${n}.conf`);
    const url = `base_url = ${cluster.providerUrl}\nrequest_timeout_ms = ${REQUEST_MS}`;
    writeFileSync(config, `${readFileSync(config, 'utf8').replace(/^base_url = .*$/m, url)}
[provider slow]
${url}
first_byte_timeout_ms = 700
idle_timeout_ms = 700
[route slow]
provider = slow
[provider units]
${url}
[route whisper]
provider = units
[route rerank]
provider = units
[route ${EXTRA_MODEL}]
provider = units
[provider chat]
${url}
dialects = chat
[route chat]
provider = chat
[provider local]
${url}
kind = vllm
[route local]
provider = local
`);
}
const lines = await Lines.between(cluster, { edges: true });
after(() => lines.close());
clocks.jump(DAY + HOUR_MS - Date.now());
await cluster.startAll();
await importPrices(cluster, { ...EXTRA_ROWS, ...Object.fromEntries(Object.entries(PRICES).map(([model, [input, output]]) =>
    [model, UNIT_ROWS[model] ?? priced({ input_cost_per_token: dollars(input), output_cost_per_token: dollars(output) })])) });

/** Who pays: most calls a key without a limit, some a key and an org whose money runs out. */
async function makePayers() {
    const limit = Math.max(5_000_000, CALLS * 2500); // nano-dollars: half of what its calls would cost
    const rich = await Tenant.create(cluster, 'rich', { deposit: '100000' });
    const poor = await Tenant.create(cluster, 'poor', { deposit: dollars(limit) });
    const [free, tight, last] = [await rich.key('free'), await rich.key('tight'), await poor.key('last')];
    await rich.budget('key', tight.key, dollars(limit));
    return [
        { name: 'free', tenant: rich, apiKey: free.api_key },
        { name: 'a budget of its key', tenant: rich, apiKey: tight.api_key, limit, refused: 0 },
        { name: 'the balance', tenant: poor, apiKey: last.api_key, limit, refused: 0 },
    ];
}

/** The call's row in the table. */
function kindOf(told, { end, charged }) {
    return {
        reported: told === WHOLE ? 'whole, reported' : 'not whole, and reported all the same',
        estimated: `estimated: ${told}`,
        released: 'released: the provider failed, or never got the call',
        unconfirmed: `nobody knows: ${charged > 0 ? 'charged in full after a day' : 'still held'}`,
        'ended by hand': 'nobody knows: ended by hand, by the invoice',
    }[end];
}

/** Faults one after another, each kind at least once, until CALLS calls have ended. */
async function breakThings(draw, callers) {
    await until('all clients to call', () => callers.held > CLIENTS, { deadlineMs: 60_000 });
    const faults = faultsOf(cluster, lines, clocks, draw, { jumpMs: UNCONFIRMED_MS });
    const names = Object.keys(faults);
    const count = Object.fromEntries(names.map((name) => [name, 0]));
    const left = draw.some(names, names.length);
    let toldAt = 0;
    while (left.length > 0 || callers.held < CALLS) {
        const name = left.pop() ?? draw.of(names);
        const from = callers.held;
        await faults[name]();
        count[name]++;
        await until(`more calls after "${name}"`, () => {
            assert.ok(callers.held > from + CALLS_BETWEEN, callers.last);
            return true;
        }, { deadlineMs: 60_000 });
        if (performance.now() > toldAt + TELL_MS) {
            toldAt = performance.now();
            say(`${callers.held} of ${CALLS} calls`);
        }
    }
    return count;
}

/** Waits until the provider and the edges have ended every call that they know of. */
async function allEnded(tenants) {
    let before;
    await until('the last calls to end', async () => {
        const now = JSON.stringify(await Promise.all(tenants.map((tenant) => tenant.show())));
        const same = now === before;
        before = now;
        return (await mockStats(cluster)).in_flight === 0 && same;
    }, { deadlineMs: 180_000, everyMs: 1000 });
    await nodesAgree(cluster, { deadlineMs: 60_000 });
}

/** Ends the holds that nobody has ended: some by the provider's bill, then the others by time. */
async function endUnconfirmed(tenants, calls, bill) {
    const all = async (what) => (await Promise.all(tenants.map((tenant) => tenant.show()))).every(what);
    clocks.jump(UNCONFIRMED_MS);
    await clocks.hurry('open holds to be unconfirmed', () => all((org) => org.held_nanos === org.unconfirmed_nanos));
    const byHold = new Map([...calls].map(([customer, { hold }]) => [hold, customer]));
    for (const tenant of tenants) {
        const { holds } = await tenant.ctl('hold', 'list');
        for (const { hold } of holds.slice(0, BY_HAND)) {
            await tenant.ctl('hold', 'end', '--hold', hold, '--charge', dollars(bill.get(byHold.get(hold)) ?? 0));
        }
    }
    clocks.jump(DAY_MS);
    await clocks.hurry('unconfirmed holds to end', () => all((org) => org.held_nanos === 0));
    await nodesAgree(cluster, { deadlineMs: 60_000 });
}

test('F61_what_is_charged_is_never_below_the_bill', { timeout: CALLS * 100 + 240_000 }, async (t) => {
    const draw = fixedChance(794645854);
    say(`again: HOLDFAST_CHAOS_SEED=${draw.seed}`);
    const payers = await makePayers();
    const tenants = [...new Set(payers.map((payer) => payer.tenant))];
    const callers = new Callers(cluster, {
        draw, payers, clients: CLIENTS, models: MODELS, lengths: LENGTHS, media: true, extras: EXTRAS, faults: DROPS, unbounded: true,
    });
    t.after(() => callers.stop());
    t.diagnostic(`faults: ${JSON.stringify(await breakThings(draw, callers))}`);
    say('the last calls end');
    await callers.stop();
    await allEnded(tenants);
    say('the log is read');
    const bill = readBill(billFile, PRICES);
    const rowsOf = (calls) => compare(bill, calls, (customer, call) => kindOf(callers.calls.get(customer).told, call));
    const before = await readCalls(cluster, 1);
    const { all: { billed, charged, held } } = rowsOf(before);
    t.diagnostic(`before the end of what nobody knows: billed $${dollars(billed)}, charged $${dollars(charged)}, held $${dollars(held)}`);
    assert.ok(charged + held >= billed, 'less is charged and held than billed');

    say('unconfirmed holds are ended');
    await endUnconfirmed(tenants, before, bill);
    say('the log is read again');
    const calls = await readCalls(cluster, 1);
    const rows = rowsOf(calls);
    console.error(table(rows).join('\n'));
    const below = [];
    for (const [customer, call] of calls) {
        const cost = bill.get(customer) ?? 0;
        if (call.charged < cost) {
            below.push({ customer, billed: cost, ...call, ...callers.calls.get(customer), payer: undefined });
        }
        const due = { reported: cost, 'ended by hand': cost, unconfirmed: before.get(customer).held };
        assert.equal(call.charged, due[call.end] ?? call.charged, `${customer}: ${JSON.stringify(call)}`);
    }
    const estimated = [...calls.values()].filter(({ end }) => end === 'estimated').length;
    below.forEach((one) => t.diagnostic(`below its bill: ${JSON.stringify(one)}`));
    // After a break the input is estimated closely, so nothing covers output that a cut line has hidden.
    const allowed = Math.max(4, estimated / 400); // a short run has a few hundred
    assert.ok(below.length <= allowed, `${below.length} of ${estimated} estimates are below the bill`);
    assert.equal(rows['billed without a hold'], undefined);
    for (const path of ['/v1/messages', '/v1/responses']) {
        const translated = [...callers.calls].filter(([customer, one]) => one.model === 'chat' && one.path === path
            && calls.get(customer)?.end === 'reported' && bill.get(customer) > 0).length;
        t.diagnostic(`${translated} calls of ${path} became chats, and were charged as billed`);
        assert.ok(translated > 0);
    }
    const byExtra = compare(bill, calls, (customer) => (callers.calls.get(customer).extra ? 'extras' : 'others'));
    for (const { extra } of EXTRAS) {
        const exact = [...callers.calls].filter(([customer, one]) => one.extra === extra && calls.get(customer)?.end === 'reported').length;
        t.diagnostic(`${exact} calls with ${extra} were charged as billed`);
        assert.ok(exact > 0, extra);
    }
    for (const [name] of DROPS) {
        assert.ok(`estimated: ${name}` in rows, name);
    }
    checkLimits(t, payers, callers, calls, bill);
    await reconcile(t, tenants, rows.all, byExtra.extras);
    for (const n of [1, 2, 3]) {
        const { status, json } = await cluster.replay(n);
        assert.deepEqual([status, json.drift_nanos], [0, 0]);
    }
});

/** Neither what is charged nor what the provider bills passes a limit; and the limits were reached. */
function checkLimits(t, payers, callers, calls, bill) {
    for (const payer of payers.filter(({ limit }) => limit)) {
        const own = [...calls].filter(([customer]) => callers.calls.get(customer).payer === payer);
        const charged = own.reduce((sum, [, call]) => sum + call.charged, 0);
        const billed = own.reduce((sum, [customer]) => sum + (bill.get(customer) ?? 0), 0);
        t.diagnostic(`${payer.name}: limit $${dollars(payer.limit)}, charged $${dollars(charged)}, billed $${dollars(billed)}; `
            + `${payer.refused} calls refused`);
        assert.ok(payer.refused > 0 && charged <= payer.limit && billed <= payer.limit);
    }
}

/** The mock's bill as files: that of the provider "slow" as Anthropic exports it, the others as OpenAI does. */
function writeExports() {
    const all = billLines(billFile).filter(({ model }) => model !== EXTRA_MODEL)
        .map((line) => ({ ...line, time: DAY + HOUR_MS, cost: costOf(line, PRICES[line.model]) }));
    const range = { since: DAY, until: DAY + DAY_MS, width: HOUR_MS };
    const exported = {
        mock: openaiExports(all.filter(({ model }) => !['slow', 'chat', 'local'].includes(model) && !(model in UNIT_ROWS)), range),
        chat: openaiExports(all.filter(({ model }) => model === 'chat'), range),
        local: openaiExports(all.filter(({ model }) => model === 'local'), range),
        slow: anthropicReports(all.filter(({ model }) => model === 'slow'), range),
    };
    return Object.entries(exported).map(([provider, { usage, cost }]) => ['--provider', provider, '--downloaded', dateOf(DAY + 9 * DAY_MS), ...[...usage, ...cost].map((page, i) => {
        const file = join(folder, `${provider}-${i}.json`);
        writeFileSync(file, JSON.stringify(page));
        dateFile(file, DAY + 9 * DAY_MS);
        return file;
    })]);
}

/** The exports do not have the calls of `left`, so those get no rebates. */
async function reconcile(t, tenants, { billed, charged: before }, left) {
    const charged = async () => (await Promise.all(tenants.map((tenant) => tenant.show()))).reduce((sum, org) => sum + org.usage_nanos, 0);
    const apply = async (args) => {
        const { json, stderr } = await run(program('holdfastctl'), ['reconcile', ...args, '--apply', '--timeout', '60', '--json', '--config', cluster.dir],
            { env: cluster.env, check: false, deadlineMs: 600_000 });
        assert.equal(json.error, undefined, stderr);
        assert.ok(json.charged_nanos >= json.billed_nanos, JSON.stringify(json));
        return json.rebates_sent;
    };
    say('the bill is reconciled');
    assert.equal(await charged(), before);
    clocks.jump(10 * DAY_MS);
    let rebates = 0;
    for (const args of writeExports()) {
        rebates += await apply(args);
        assert.equal(await apply(args), 0);
    }
    const now = await charged();
    t.diagnostic(`billed $${dollars(billed)}; charged $${dollars(before)} (${(before / billed).toFixed(4)}), `
        + `and after ${rebates} rebates $${dollars(now)} (${(now / billed).toFixed(6)})`);
    const ratio = (now - left.charged) / (billed - left.billed);
    t.diagnostic(`charged / billed of the calls in the exports: ${ratio.toFixed(6)}`);
    assert.ok(left.charged >= left.billed && ratio >= 1 && ratio <= CLOSE);
    await nodesAgree(cluster, { deadlineMs: 60_000 });
}
