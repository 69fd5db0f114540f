// SPDX-License-Identifier: Apache-2.0
// What the tools show once a hold has freed its optional part. The key speaks at the ledger's port.
// The tests build on each other. tests/unit/test_core_optional.c has the rules.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import test, { after } from 'node:test';
import { DOLLAR } from './lib/cast.mjs';
import { Cluster } from './lib/cluster.mjs';
import { program } from './lib/place.mjs';
import { Port, uuidText } from './lib/port.mjs';
import { run } from './lib/process.mjs';
import { Clock } from './lib/released.mjs';
import { SOURCE, Tenant, importPrices, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const SHARE_OPTIONAL = 1;

const cluster = Cluster.make({ after }, { nodes: 1, edges: 0, providerUrl: 'http://127.0.0.1:9/v1' });
const clock = new Clock(cluster);
clock.set('2031-02-10T12:00Z');
await cluster.init();
await cluster.startAll();
await importPrices(cluster, { small: priced({ input_cost_per_token: '1e-6', output_cost_per_token: '1e-6' }) });
const port = await Port.open({ after }, cluster, clock);
const acme = await Tenant.create(cluster, 'acme', { deposit: '100', args: ['--allow-provider-cost', 'yes', '--fee-ppm', '0', '--overrun-limit', '0'] });
const budget = await acme.budget('org', null, '100');
const { api_key: key } = await acme.key('agent');

/** Needs $1, and wants $8. */
async function hold() {
    const call = { hold: port.newId(), token: randomBytes(32) };
    const candidates = [{ model: 'small', amount: DOLLAR, wanted: 8 * DOLLAR }];
    await port.all([['reserve', { cred: key, id: call.hold }, { token: call.token, ttl_us: 600e6, price_version: 1, candidates, share: SHARE_OPTIONAL }]]);
    return call;
}

const settle = (call, dollars) => port.all([['settle', { org: acme.org }, { ...call, source: SOURCE.provider, cost: dollars * DOLLAR }]]);
const [reported, assumed] = [await hold(), await hold(), await hold()];

test('hold list and hold end --percent leave out the optional part of unconfirmed holds', async () => {
    assert.equal((await acme.show()).held, '24.00');
    clock.set('2031-02-10T13:00Z');
    await until('the holds to be unconfirmed', async () => (await acme.show()).unconfirmed === '3.00');
    assert.equal((await acme.show()).available, '97.00');
    assert.equal((await acme.counter(budget)).left, '97.00');
    assert.deepEqual((await acme.ctl('hold', 'list')).holds.map(({ held }) => held), ['1.00', '1.00', '1.00']);
    const { json: preview } = await cluster.tryCtl('hold', 'end', '--all', '--percent', '50');
    assert.deepEqual([preview.held, preview.charged], ['3.00', '1.50']);
});

test('late reports are charged in full, and the reports and the audit agree', async () => {
    await settle(reported, 5);
    clock.set('2031-02-11T14:00Z');
    await until('the other holds to be assumed', async () => (await acme.show()).usage === '7.00');
    await settle(assumed, 6);
    assert.equal((await acme.show()).available, '88.00');
    assert.equal((await acme.counter(budget)).spent, '12.00');

    const rows = await until('the correction', async () => {
        const { calls } = await acme.ctl('calls', '--call', uuidText(assumed.hold));
        return calls.length === 2 && calls;
    });
    assert.deepEqual(rows.map(({ event, cost }) => [event, cost]), [['assumed', '1.00'], ['corrected', '5.00']]);
    await cluster.endNode(1);
    const audit = await run(program('holdfast-replay'), ['--data', cluster.dataDir(1), '--json']);
    assert.equal(audit.status, 0, audit.stdout);
    assert.equal(audit.json.reports.result, 'equal');
});
