// SPDX-License-Identifier: Apache-2.0
// F19: each threshold that spending reaches is told once, by a signed webhook, whatever happens to the
// ledger meanwhile.
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { Webhook } from 'standardwebhooks';
import { Cluster } from './lib/cluster.mjs';
import { addCourier, environment, setThresholds, startReceivers, type } from './lib/receivers.mjs';
import { Tenant, chat, dollars, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const PRICE = 1_000_000; // nano-dollars a request
const CALLS = 10; // that a budget pays for
const KEYS = 9;
const KILLS = 4;
const THRESHOLDS = [50, 80, 100];

const cluster = Cluster.make({ after }, { nodes: 3, edges: 2, env: environment });
await cluster.init();
await Promise.all([1, 2, 3].map((n) => cluster.startNode(n)));
await cluster.leader();
const receivers = await startReceivers({ after }, cluster);
for (const n of [1, 2]) {
    addCourier(cluster, n, receivers, 10_000);
    await cluster.startEdge(n);
}
await importPrices(cluster, { flat: priced({ input_cost_per_request: dollars(PRICE) }) });

/** An org with a webhook: {org, secret, alerts()}. alerts: each once, by its id. */
async function listen(name) {
    const org = await Tenant.create(cluster, name, { deposit: '10' });
    const { secret } = await org.ctl('channel', 'put', '--kind', 'webhook', '--to', receivers.web.url(`/${name}`));
    const alerts = () => [...new Map(receivers.web.at(`/${name}`)
        .flatMap(({ json }) => json.alerts).map((alert) => [alert.id, alert])).values()];
    return { org, secret, alerts };
}

test('F19_a_budget_tells_when_50_80_and_100_percent_are_spent', async () => {
    const { org, secret, alerts } = await listen('acme');
    const { api_key: key } = await org.key('nightly');
    const budget = await org.budget('customer', 'globex', dollars(CALLS * PRICE), '--label', 'trial');
    for (let call = 1; call <= CALLS; call++) {
        const answer = await post(cluster.edgeUrl(1), key, chat('flat', { metadata: { customer_id: 'globex' } }));
        assert.equal(answer.status, 200);
        await org.quiet();
    }
    const [{ headers, body }] = await receivers.web.wait('/acme');
    const [first] = alerts();
    new Webhook(secret).verify(body, headers);
    assert.deepEqual([first.kind, first.budget, first.label, first.name, first.percent, first.spent, first.refused],
        ['budget', budget, 'trial', 'globex', 50, '0.005', false]);
    const { alerts: listed } = await org.ctl('alert', 'list');
    assert.deepEqual(listed.map(({ percent, name, label }) => [percent, name, label]),
        THRESHOLDS.toReversed().map((percent) => [percent, 'globex', 'trial']));
    await until('an alert at 100 %, at once', () => alerts().some(({ percent }) => percent === 100));
    await org.ctl('budget', 'put', '--scope', 'org', '--limit', '100', '--label', 'monthly'); // as setup makes it
    assert.match((await type(cluster, setThresholds)).stdout, /^.* budget .* globex +100 /m); // as documented
});

test('F19_a_low_balance_is_told_by_webhook', async () => {
    const { org, alerts } = await listen('poor');
    const { api_key: key } = await org.key('any');
    await org.ctl('org', 'set', '--low-balance', '10');
    assert.equal((await post(cluster.edgeUrl(2), key, chat('flat'))).status, 200);
    await receivers.web.wait('/poor');
    const [{ kind, balance, below }] = alerts();
    assert.deepEqual([kind, balance, below], ['low_balance', '9.999', '10.00']);
});

test('F19_alert_at_says_which_thresholds_and_stays_when_other_values_change', async () => {
    const org = await Tenant.create(cluster, 'chosen', {});
    const alertAt = async (budget) => (await org.counter(budget)).alert_at;
    const budget = await org.budget('org', null, '5', '--alert-at', '25,90%');
    await org.ctl('budget', 'put', '--budget', String(budget), '--limit', '6');
    assert.deepEqual(await alertAt(budget), [25, 90]);
    await org.ctl('budget', 'put', '--budget', String(budget), '--alert-at', 'none');
    assert.deepEqual(await alertAt(budget), []);
    assert.deepEqual(await alertAt(await org.budget('session', '*', '5')), [100]);
    const wrong = await org.tryCtl('budget', 'put', '--scope', 'org', '--limit', '1', '--alert-at', '80,50');
    assert.equal(wrong.status, 2);
    assert.match(wrong.stderr, /rising numbers from 1 to 100/);
});

test('F19_each_threshold_is_told_once_while_leaders_are_killed', { timeout: 120_000 }, async () => {
    const { org, alerts } = await listen('killed');
    let spending = KEYS;
    const percents = Array.from({ length: KEYS }, (_, n) => THRESHOLDS[n % THRESHOLDS.length]);
    const spend = async (percent, n) => {
        const { api_key: apiKey, key } = await org.key(`key ${n}`);
        const budget = await org.budget('key', key, dollars(CALLS * PRICE), '--alert-at', String(percent));
        for (let turn = n; (await org.counter(budget)).spent_nanos < CALLS * PRICE; turn++) {
            await post(cluster.edgeUrl(1 + (turn % 2)), apiKey, chat('flat')).catch(() => {}); // a leader is missing
        }
        spending--;
    };
    const spent = Promise.all(percents.map(spend));
    for (let kill = 0; kill < KILLS; kill++) {
        const { length } = alerts();
        await until('another alert', () => alerts().length > length || spending === 0);
        const leader = await cluster.leader();
        await cluster.killNode(leader);
        await cluster.startNode(leader);
    }
    await spent;
    await until('all alerts', () => alerts().length >= KEYS);
    const { alerts: listed } = await org.ctl('alert', 'list');
    for (const told of [alerts(), listed]) {
        assert.deepEqual(told.map(({ name, percent }) => `${name}: ${percent}`).sort(),
            percents.map((percent, n) => `key ${n}: ${percent}`));
    }
});
