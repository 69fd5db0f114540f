// SPDX-License-Identifier: Apache-2.0
// F123: one webhook carries many alerts, within its limits, and its retry is the same message.
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { Webhook } from 'standardwebhooks';
import { Admin } from './lib/admin.mjs';
import { Cluster } from './lib/cluster.mjs';
import { resolved } from './lib/described.mjs';
import { addCourier, environment, startReceivers } from './lib/receivers.mjs';
import { Tenant, chat, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const [PARALLEL, ALERTS_MAX, BYTES_MAX] = [20, 100, 64 * 1024];

const cluster = Cluster.make({ after }, { nodes: 1, edges: 1, env: environment, initArgs: ['--web-port', '0'] });
await cluster.init();
await cluster.startNode(1);
await cluster.leader();
const { web, relay } = await startReceivers({ after }, cluster);
addCourier(cluster, 1, { relay }, 60_000);
await cluster.startEdge(1);
await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001' }) });
const description = await new Admin(cluster.made.web).ok('openapi.json');
const message = resolved(description, description.webhooks.alerts.post.requestBody.content['application/json'].schema);
message.properties.alerts.items.oneOf.forEach((/** @type {any} */ kind) => Object.assign(kind, { additionalProperties: false }));
const ajv = new Ajv2020({ strict: false });
const isDescribed = ajv.compile(message);

/**
 * Causes an alert for each customer, while the receiver holds back its answer to the first message. It answers the second
 * with `status`. Returns all messages, once every alert is delivered.
 * @param {string} name of a new organisation
 * @param {string[]} customers
 * @param {number} status
 */
async function deliver(name, customers, status) {
    const org = await Tenant.create(cluster, name, { deposit: '10' });
    const { api_key: key } = await org.key('backend');
    await org.budget('customer', '*', '0.0012', '--alert-at', '80');
    const path = `/${name}`, flooded = Promise.withResolvers();
    const { secret } = await org.ctl('channel', 'put', '--kind', 'webhook', '--to', web.url(path));
    const delivered = new Set();
    web.answers.set(path, async (/** @type {import('node:http').ServerResponse} */ response, /** @type {any} */ got) => {
        const answer = web.at(path).length === 2 ? status : 200;
        await flooded.promise;
        got.json.alerts.filter(() => answer === 200).forEach((/** @type {any} */ alert) => delivered.add(alert.name));
        response.writeHead(answer).end();
    });
    await Promise.all(Array.from({ length: PARALLEL }, async (_, first) => {
        for (let n = first; n < customers.length; n += PARALLEL) {
            assert.equal((await post(cluster.edgeUrl(1), key, chat('flat', { metadata: { customer_id: customers[n] } }))).status, 200);
        }
    }));
    flooded.resolve(undefined);
    await until('all alerts', () => delivered.size === customers.length, { deadlineMs: 60_000 });
    assert.deepEqual(delivered, new Set(customers));
    for (const { body, headers, json, id } of web.at(path)) {
        assert.deepEqual(new Webhook(secret).verify(body, headers), { ...json, id });
        assert.ok(isDescribed(json), ajv.errorsText(isDescribed.errors));
        assert.ok(json.alerts.length <= ALERTS_MAX && Buffer.byteLength(body) <= BYTES_MAX);
    }
    return web.at(path);
}

test('F123 a thousand alerts arrive within a minute, each of them once', { timeout: 120_000 }, async (t) => {
    const got = await deliver('many', Array.from({ length: 1000 }, (_, n) => `customer-${n}`), 200);
    const tookMs = got[got.length - 1].at - got[0].at;
    t.diagnostic(`${got.length} messages in ${Math.round(tookMs)} ms`);
    assert.ok(tookMs < 60_000);
    assert.equal(got.flatMap(({ json }) => json.alerts).length, 1000);
    assert.ok(got.some(({ json }) => json.alerts.length === ALERTS_MAX));
});

test('F123 long names make smaller messages, and a failed one is retried unchanged', { timeout: 120_000 }, async () => {
    const got = await deliver('long', Array.from({ length: 250 }, (_, n) => String(n).padEnd(128, '"')), 503);
    const [, failed, ...later] = got;
    assert.ok(failed.json.alerts.length > 12 && failed.json.alerts.length < ALERTS_MAX);
    assert.deepEqual(later.filter(({ id }) => id === failed.id).map(({ body }) => body), [failed.body]);
    assert.equal(got.flatMap(({ json }) => json.alerts).length, 250 + failed.json.alerts.length);
});
