// SPDX-License-Identifier: Apache-2.0
// F117: a flood of alerts about customers neither silences nor delays other alerts. The receivers hold the flood's
// messages back where the order of events is the proof.
import assert from 'node:assert/strict';
import { Cluster } from './lib/cluster.mjs';
import { addCourier, environment, startReceivers } from './lib/receivers.mjs';
import { Tenant, chat, importPrices, post, priced } from './lib/tenant.mjs';
import { together } from './lib/together.mjs';
import { until } from './lib/wait.mjs';

const { test, run: runTests } = together('a flood of alerts', 3);
const PARALLEL = 20;

async function start(t) {
    const cluster = Cluster.make(t, { nodes: 1, edges: 2, env: environment });
    await cluster.init();
    await cluster.startNode(1);
    await cluster.leader();
    const receivers = await startReceivers(t, cluster);
    for (const n of [1, 2]) {
        addCourier(cluster, n, receivers, 60_000);
        await cluster.startEdge(n);
    }
    await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001' }) });
    return { cluster, ...receivers };
}

/** An org in which each customer's first call crosses 80% of its budget. */
async function found(cluster, name) {
    const org = await Tenant.create(cluster, name, { deposit: '10' });
    const { api_key: key } = await org.key('backend');
    await org.budget('customer', '*', '0.0012', '--alert-at', '80');
    const call = async (n, customer) => {
        const { status } = await post(cluster.edgeUrl(1 + n % 2), key, chat('flat', { metadata: { customer_id: customer } }));
        assert.equal(status, 200);
    };
    org.flood = (customers) => Promise.all(Array.from({ length: PARALLEL }, async (_, first) => {
        for (let n = first; n < customers; n += PARALLEL) {
            await call(n, `customer-${n}`);
        }
    }));
    /** Crosses 80% of a new budget of the whole org. Returns the time at which that call began. */
    org.spendOwnBudget = async () => {
        await org.budget('org', null, '0.0012', '--alert-at', '80');
        const began = performance.now();
        await call(0, 'last');
        return began;
    };
    return org;
}

const isOfOrg = ({ json }) => json.alerts.some(({ scope }) => scope === 'org');
const dropped = ({ attention }) => attention.filter(({ kind }) => kind === 'dropped_alerts');

test('F117_the_organisation_is_alerted_after_1050_customers_and_the_drops_are_a_warning', { timeout: 180_000 }, async (t) => {
    const { cluster, web } = await start(t);
    const org = await found(cluster, 'acme');
    await org.ctl('channel', 'put', '--kind', 'webhook', '--to', web.url('/hook'));
    await org.flood(1050);
    await org.quiet();
    const began = await org.spendOwnBudget();
    const alert = await until("the organisation's alert", () => web.at('/hook').find(isOfOrg));
    t.diagnostic(`the organisation's alert took ${Math.round(alert.at - began)} ms`);

    const [ofOrg] = dropped(await org.ctl('attention'));
    assert.equal(ofOrg.text, 'Alerts were dropped because the daily limit was reached: 51 about customer budgets.');
    assert.equal(ofOrg.severity, 'warning');
    assert.deepEqual(dropped(await cluster.ctl('status')).map(({ org: name, text }) => [name, text]), [['acme', ofOrg.text]]);
});

test("F117_the_organisation's_alert_does_not_wait_for_a_message_about_customers", async (t) => {
    const { cluster, web } = await start(t);
    const org = await found(cluster, 'acme');
    const held = [];
    web.answers.set('/hook', (response, got) => (isOfOrg(got) ? response.end() : held.push(response)));
    await org.ctl('channel', 'put', '--kind', 'webhook', '--to', web.url('/hook'));
    try {
        await org.flood(40);
        await web.wait('/hook');
        await org.spendOwnBudget();
        await until("the organisation's alert", () => web.at('/hook').find(isOfOrg));
        assert.equal(held.length, 1, 'customers get one message at a time');
        assert.deepEqual(dropped(await org.ctl('attention')), []);
    } finally {
        web.answers.clear();
        held.forEach((response) => response.end());
    }
});

test("F117_another_organisation's_mail_does_not_wait_behind_a_flood", async (t) => {
    const { cluster, relay, web } = await start(t);
    const [busy, other] = await Promise.all(['busy', 'other'].map((name) => Tenant.create(cluster, name)));
    const { onData } = relay.server;
    const held = [];
    relay.server.onData = (stream, session, done) => onData(stream, session, () => held.push(done));
    /** Webhooks have their own lane, so one that arrives shows that the courier has read all earlier mails. */
    const awaitRead = async (path) => {
        const { channel } = await other.ctl('channel', 'put', '--kind', 'webhook', '--to', web.url(path));
        await other.ctl('channel', 'test', '--channel', String(channel));
        await web.wait(path);
    };
    try {
        await Promise.all(Array.from({ length: 10 }, (_, n) => busy.ctl('channel', 'put', '--kind', 'email', '--to', `busy${n}@example.com`)));
        await until('all three connections to be in use', () => held.length === 3);
        await awaitRead('/first');
        await other.ctl('channel', 'put', '--kind', 'email', '--to', 'other@example.com');
        await awaitRead('/second');
        held.shift()();
        await until('the next mail', () => relay.mails[3]);
        assert.deepEqual(relay.mails[3].to, ['other@example.com']);
    } finally {
        relay.server.onData = onData;
        held.forEach((done) => done());
    }
});

runTests();
