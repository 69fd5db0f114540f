// SPDX-License-Identifier: Apache-2.0
// F123: the commands and the program of docs/guides/your-product.md, as written. The program's types are generated from
// what a real edge serves.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Admin } from './lib/admin.mjs';
import { Cluster } from './lib/cluster.mjs';
import { linesUnder } from './lib/manual.mjs';
import { freePorts, root } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { addCourier, environment, startReceivers, type } from './lib/receivers.mjs';
import { Tenant, chat, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const GUIDE = 'guides/your-product.md';
const PARALLEL = 20;

const cluster = Cluster.make({ after }, { nodes: 1, edges: 1, env: environment, initArgs: ['--web-port', '0'] });
await cluster.init();
await cluster.startNode(1);
await cluster.leader();
addCourier(cluster, 1, await startReceivers({ after }, cluster), 10_000);
await cluster.startEdge(1);
await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.50' }), dear: priced({ input_cost_per_request: '2' }) });
await Tenant.create(cluster, 'acme', { deposit: '100' });
const [hookPort] = await freePorts(1);
const hookUrl = `http://127.0.0.1:${hookPort}/holdfast`;

const [install, generate] = linesUnder(GUIDE, 'Generate a client');
assert.equal(install, 'npm install openapi-fetch standardwebhooks');
symlinkSync(join(root, 'tests/e2e/node_modules'), join(cluster.dir, 'node_modules'));
const { stdout } = await type(cluster, [
    ...linesUnder(GUIDE, 'Set up tiers').map((line) => line.replace('http://127.0.0.1:7480', cluster.made.web).replace('https://app.example.com/holdfast', hookUrl)),
    'echo "$ADMIN_TOKEN $ADMIN_URL $WEBHOOK_SECRET"',
].join('\n'));
const [token, url, secret] = stdout.trim().split('\n').at(-1).split(' ');
Object.assign(process.env, { ADMIN_TOKEN: token, ADMIN_URL: url, WEBHOOK_SECRET: secret });
await run('bash', ['-ec', generate.replace('npx ', `${join(root, 'tests/lint/node_modules/.bin')}/`)], { cwd: cluster.dir, env: { ADMIN_URL: url } });
const [, source] = /^```ts\n(.*?)^```$/ms.exec(readFileSync(join(root, 'docs', GUIDE), 'utf8')) ?? assert.fail('the guide has no program');
writeFileSync(join(cluster.dir, 'customers.mts'), source);
const backend = await import(join(cluster.dir, 'customers.mts'));
const admin = new Admin(url).bearer(token);
const call = async (/** @type {string} */ key) => (await post(cluster.edgeUrl(1), key, chat('flat'))).status;

/** Runs the guide's receiver until the test ends. @param {import('node:test').TestContext} t */
async function receive(t) {
    /** @type {{alerts: any[], forStaff: any[]}} */
    const { alerts, forStaff } = { alerts: [], forStaff: [] };
    const server = backend.receiveAlerts(async (/** @type {any} */ alert) => alerts.push(alert), async (/** @type {any} */ alert) => forStaff.push(alert));
    await once(server.listen(hookPort, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    return { alerts, forStaff };
}

test('F123 the program compiles strictly, and no response has lost its own fields', async () => {
    writeFileSync(join(cluster.dir, 'fields.mts'), `import type { components } from './holdfast.js';
        type Schemas = components['schemas'];
        export const fields: [string?, number?, string?, number?] = [
            ({} as Schemas['KeyRotateResponse']).api_key, ({} as Schemas['BudgetPutResponse']).budget,
            ({} as Schemas['ChannelPutResponse']).secret, ({} as Schemas['HoldEndResponse']).index];
        export const label: string = ({} as Schemas['KeyListRow']).label;
        // @ts-expect-error
        export const code: Schemas['ErrorCode'] = 'no_such_code';`);
    await run(join(root, 'tests/e2e/node_modules/.bin/tsc'),
        ['--strict', '--noEmit', '--module', 'nodenext', '--target', 'es2024', '--types', 'node', 'customers.mts', 'fields.mts'], { cwd: cluster.dir });
    assert.doesNotMatch(readFileSync(join(cluster.dir, 'holdfast.d.ts'), 'utf8'), /[:|&] Record<string, never>(?<!\$defs: Record<string, never>)/);
});

test('F123 parallel and repeated sign-ups give each customer one key', async () => {
    const customers = Array.from({ length: PARALLEL }, (_, n) => String(PARALLEL - n));
    const keys = await Promise.all(customers.map(backend.signUp));
    assert.equal(new Set(keys).size, PARALLEL);
    assert.deepEqual(await Promise.all(customers.map(backend.signUp)), keys);
    assert.equal((await admin.ok('key/list')).keys.length, PARALLEL);
});

test('F123 a customer whose ID is the number of another key runs out, upgrades and is billed', async (t) => {
    const { alerts } = await receive(t);
    const { keys } = await admin.ok('key/list');
    const { label: customer, key: number } = keys.find((/** @type {any} */ one) => one.label !== String(one.key));
    const other = String(number);
    const key = await backend.signUp(customer);
    assert.equal((await backend.balance(customer)).left, '1.00');

    assert.deepEqual([await call(key), await call(key), await call(key)], [200, 200, 402]);
    await until('the alert', () => alerts.length > 0);
    assert.deepEqual(alerts.map(({ name, percent }) => [name, percent]), [[customer, 100]]);
    assert.equal((await fetch(hookUrl, { method: 'POST', body: JSON.stringify({ alerts }) })).status, 400);
    assert.equal(alerts.length, 1);
    assert.deepEqual([(await backend.balance(customer)).left, (await backend.balance(other)).left], ['0.00', '1.00']);

    await backend.upgrade(customer, 'pro', 'A-1');
    assert.equal(await call(key), 200);
    const { left, reset } = await backend.balance(customer);
    assert.deepEqual([left, (await admin.ok(`customer/show?name=${customer}`)).left], ['48.50', '48.50']);
    assert.match(reset, /-01T00:00:00/);
    await backend.upgrade(customer, 'free', 'A-2');
    await backend.upgrade(customer, 'pro', 'A-1');
    assert.equal(await call(key), 402, 'a late retry has undone the downgrade');

    const bill = await until('the invoice to have all calls', async () => {
        const made = await backend.invoice(customer, 'this');
        assert.deepEqual(made.lines.map((/** @type {any} */ line) => line.amount).sort(), ['0.60', '1.20']);
        return made;
    });
    assert.deepEqual([bill.total, bill.final], ['1.80', false]);
    assert.equal((await backend.invoice(other, 'this')).total, '0.00');
    await assert.rejects(backend.balance('999'), (/** @type {any} */ error) => error.cause.error.code === 'KEY_UNKNOWN');
});

test('F123 the receiver gets a refusal and the organisation’s own alert', async (t) => {
    const { alerts, forStaff } = await receive(t);
    const key = await backend.signUp('early');
    assert.equal((await post(cluster.edgeUrl(1), key, chat('dear'))).status, 402);
    await admin.ok('budget/put', { scope: 'org', limit: '0.50', mode: 'alert_only', from_zero: true, override: true });
    assert.equal(await call(key), 200);
    await until('the refusal', () => alerts.some(({ kind, name }) => kind === 'refusal' && name === 'early'));
    await until('the alert for the staff', () => forStaff.some(({ scope }) => scope === 'org'));
    assert.deepEqual(alerts.filter(({ scope }) => scope !== 'key'), []);
});

test('F123 a repeated sign-up throws once the key was rotated', async () => {
    await backend.signUp('rotated');
    await admin.ok('key/rotate', { key: 'name:rotated' });
    await assert.rejects(backend.signUp('rotated'), /rotated or revoked/);
});
