// SPDX-License-Identifier: Apache-2.0
// Provisional prices (F79): who is told, and how the surplus comes back. tests/cases/provisional.case has what
// a call is charged.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { DAY_MS, HOUR_MS, dateOf, openaiExports } from './lib/exports.mjs';
import { Port } from './lib/port.mjs';
import { Clock } from './lib/released.mjs';
import { SOURCE, Tenant, UNIT, chat, dollars, importPrices, nanos, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const OLD = priced({ input_cost_per_token: dollars(1000), cache_read_input_token_cost: dollars(100), output_cost_per_token: dollars(4000) });
const pick = (row, ...names) => names.map((name) => row[name]);

test('F79_the_operator_learns_of_a_new_model_and_gives_its_surplus_back', async (t) => {
    const cluster = Cluster.make(t, { nodes: 1, edges: 1 });
    await cluster.startMock();
    await cluster.init();
    const conf = join(cluster.dir, 'edge-1.conf');
    writeFileSync(conf, readFileSync(conf, 'utf8').replace('[edge]\n', '[edge]\nmetrics = 127.0.0.1:0\n')
        + '\n[route resold]\nprovider = mock\nprice_model = gpt-6\nprice_factor = 3\n');
    await cluster.startAll();
    await importPrices(cluster, { 'gpt-6': OLD });
    const acme = await Tenant.create(cluster, 'acme', { deposit: '10', args: ['--provisional-prices', 'yes'] });
    const other = await Tenant.create(cluster, 'other', { deposit: '10' });
    const [key, otherKey] = [(await acme.key('app')).api_key, (await other.key('app')).api_key];
    const call = (model, metadata, apiKey = key) => post(cluster.edgeUrl(1), apiKey, chat(model, { metadata }));

    const first = await call('gpt-7');
    const charged = nanos(first.headers['x-holdfast-request-cost']);
    assert.equal(first.headers['x-holdfast-price'], 'provisional');
    assert.equal(charged, 2 * nanos((await call('gpt-6')).headers['x-holdfast-request-cost']));
    assert.equal((await call('gpt-8', { mock_status: '404' })).status, 404);
    assert.equal((await call('gpt-7', undefined, otherKey)).status, 400);
    assert.equal((await acme.ctl('usage', '--by', 'model')).usage.find(({ model }) => model === 'gpt-7').spent_nanos, charged);

    // Only the name that the provider has served is listed.
    const edge = cluster.edges.get(1);
    await edge.waitLine(/"provisional_price".*"gpt-7".*holdfastctl price set gpt-7 --like gpt-6/);
    const [, port] = await edge.waitLine(/"event":"metrics_listening".*"port":(\d+)/);
    const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    assert.deepEqual(metrics.match(/^holdfast_edge_provisional_calls_total\{model="gpt.*/gm),
        ['holdfast_edge_provisional_calls_total{model="gpt-7",like="gpt-6"} 1']);
    const listed = await cluster.ctl('price', 'list');
    assert.deepEqual(listed.provisional.map((row) => pick(row, 'model', 'calls', 'charged_nanos', 'command')),
        [['gpt-7', 1, charged, 'holdfastctl price set gpt-7 --like gpt-6']]);
    assert.equal((await cluster.ctl('price', 'rebate')).given_back_nanos, 0);

    // The true price counts for the very next call.
    const set = await cluster.ctl('price', 'set', 'gpt-7', '--like', 'gpt-6');
    assert.ok(set.notices.some((text) => text.includes("'holdfastctl price rebate' gives")), set.notices);
    assert.equal(set.provisional[0].surplus_nanos, charged / 2);
    const next = await call('gpt-7');
    assert.deepEqual(pick(next.headers, 'x-holdfast-price', 'x-holdfast-request-cost'), [undefined, dollars(charged / 2).replace(/0+$/, '')]);

    assert.deepEqual(pick(await cluster.ctl('price', 'rebate', '--dry-run'), 'given_back_nanos', 'dry_run'), [0, true]);
    assert.equal((await cluster.ctl('price', 'rebate')).given_back_nanos, charged / 2);
    assert.deepEqual(pick(await cluster.ctl('price', 'rebate'), 'given_back_nanos', 'models'), [0, []]);
    assert.equal((await cluster.ctl('price', 'list')).provisional, undefined);
    assert.equal((await acme.show()).usage_nanos, 3 * charged / 2);

    // A priced model with a new fallback has no surplus of its own.
    const fallbacks = [{ model: 'gpt-8' }];
    const body = { model: 'resold', max_tokens: 9, messages: [{ role: 'user', content: 'hi' }], fallbacks };
    assert.equal((await post(cluster.edgeUrl(1), key, JSON.stringify(body), { path: '/v1/messages' })).status, 200);
    assert.equal((await cluster.ctl('price', 'list')).provisional, undefined);
    const { status: audited, json: { reports } } = await cluster.replay(1);
    assert.deepEqual([audited, reports.result, reports.not_checked], [0, 'equal', {}]);
});

test('F79_with_adjust_and_reconcile_the_charges_end_at_the_true_cost', async (t) => {
    const START = Math.ceil(Date.now() / DAY_MS) * DAY_MS;
    const cluster = Cluster.make(t, { nodes: 1, edges: 1 });
    await cluster.init();
    const clock = new Clock(cluster);
    await cluster.startNode(1);
    const port = await Port.open(t, cluster, clock);
    await importPrices(cluster, { 'gpt-6': OLD });
    const tenant = async (name, ...args) => {
        const made = await Tenant.create(cluster, name, { deposit: '100', args: ['--provisional-prices', 'yes', ...args] });
        return Object.assign(made, { apiKey: (await made.key('app')).api_key });
    };
    const [acme, beta] = [await tenant('acme', '--fee-ppm', '100000'), await tenant('beta')];

    // The true prices are $0.50 for input, $0.05 for the cache and $10 for output, which is above the provisional $8.
    const trueCost = ({ input, cached = 0, output }) => (input - cached) * 500 + cached * 50 + output * 10_000;
    const bill = [];
    async function open(by, tokens, { customer = '', times = 1 } = {}) {
        const hold = { hold: port.newId(), token: randomBytes(32) };
        const { input, cached = 0, output } = tokens;
        bill.push({ time: clock.now(), model: 'gpt-7', ...tokens, cost: trueCost(tokens), by });
        await port.all([['reserve', { cred: by.apiKey, id: hold.hold },
            { token: hold.token, price_version: 1, ttl_us: 600e6, customer, like: 'gpt-6', candidates: [{ model: 'gpt-7', amount: 90_000_000 }] }]]);
        return async () => {
            await port.all([['settle', { org: by.org }, {
                ...hold, source: times > 1 ? SOURCE.estimate : SOURCE.usage, status: 200, took_ms: 5, provider: 'openai', factor_ppm: 2_000_000,
                units: [[UNIT.input, input - cached], [UNIT.output, output], [UNIT.cacheRead, cached]].map(([unit, n]) => ({ unit, n: n * times })),
            }]]);
            return hold.hold.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
        };
    }
    const made = async (...args) => (await open(...args))();
    const LONG = { input: 10_000, cached: 8000, output: 100 }; // is charged 6,400,000, and costs 2,400,000
    const WORDY = { input: 100, output: 1000 }; // is charged 8,200,000, and costs 10,050,000

    clock.set(START + 10 * HOUR_MS);
    for (let i = 0; i < 270; i++) { // more than one page and one rebate take
        await made(acme, LONG);
    }
    const [adjusted, untouched] = [await made(acme, LONG), await made(acme, LONG)];
    await made(acme, WORDY, { customer: 'ann' });
    await made(acme, LONG, { times: 4 });
    await made(beta, WORDY);
    const endLate = await open(acme, LONG);
    await acme.ctl('adjust', '--hold', adjusted, '--amount', dollars(1_000_000));

    const set = await cluster.ctl('price', 'set', 'gpt-7', '--input', '0.5', '--cache-read', '0.05', '--output', '10');
    const surplus = 276 * 4_000_000 - 1_000_000 - 1_850_000;
    assert.deepEqual(pick(set.provisional[0], 'surplus_nanos', 'shortfall_nanos'), [surplus, 1_850_000]);
    assert.match(set.warnings.join(), /shortfall of \$0\.00185 is not charged/);

    // Commands that run at once give each call's surplus back once.
    await Promise.all([1, 2, 3].map(() => cluster.tryCtl('price', 'rebate')));
    await cluster.ctl('price', 'rebate');
    assert.equal((await acme.show()).promo_nanos > surplus, true);
    const paid = async (by) => (await by.show()).usage_nanos;
    const cost = (by) => bill.filter((line) => line.by === by).reduce((sum, line) => sum + line.cost, 0);
    assert.equal(await paid(acme), cost(acme) - 2_400_000 + 3 * 2_400_000, 'one call still runs, and one is an estimate');
    assert.equal(await paid(beta), 8_200_000);
    const again = await acme.tryCtl('adjust', '--hold', untouched, '--amount', dollars(6_400_000));
    assert.equal(again.json.error.code, 'ADJUST_EXCEEDS_CHARGE');

    // A call that ends after the rebate keeps its day from being reconciled, until its own surplus is back.
    await endLate();
    clock.set(START + 12 * DAY_MS);
    const { usage, cost: costs } = openaiExports(bill, { since: START, until: START + DAY_MS });
    const file = join(cluster.dir, 'export.json');
    writeFileSync(file, JSON.stringify([...usage, ...costs]));
    const reconcile = () => cluster.tryCtl('reconcile', '--provider', 'openai', file, '--downloaded', dateOf(START + 11 * DAY_MS), '--apply');
    const early = await reconcile();
    assert.deepEqual([early.json.rebates_sent, early.json.days[0].causes], [0, ['estimates', 'written off or adjusted', 'provisional prices']]);
    assert.ok(early.stderr.includes(`${dateOf(START)} gets no rebate yet`), early.stderr);
    assert.equal((await cluster.ctl('price', 'rebate')).given_back_nanos, 4_000_000);

    // The operator has borne the shortfall of beta, so the estimate's rebate stops at the bill.
    assert.equal((await reconcile()).json.given_back_nanos, 3 * 2_400_000 - 1_850_000);
    assert.equal(await paid(acme) + await paid(beta), cost(acme) + cost(beta));

    // A later cut of the price gives nothing more back.
    await cluster.ctl('price', 'set', 'gpt-7', '--input', '0.1', '--output', '1');
    assert.equal((await cluster.ctl('price', 'rebate')).given_back_nanos, 0);
    await until('the replay to agree', async () => (await cluster.replay(1)).status === 0);
});
