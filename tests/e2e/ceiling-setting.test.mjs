// SPDX-License-Identifier: Apache-2.0
// F98: who sets an organisation's ceiling, what the strict one excludes, and what needs attention under it.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { Admin } from './lib/admin.mjs';
import { Cluster } from './lib/cluster.mjs';
import { FastClock } from './lib/fast-clock.mjs';
import { reload } from './lib/reload.mjs';
import { Tenant, chat, importPrices, post, priced, readLog } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const NEEDS_ATTENTION = 4; // the exit status of `status --check`
const PRICES = { flat: priced({ input_cost_per_request: '1', input_cost_per_token: '0', output_cost_per_token: '1e-5', max_output_tokens: 100000 }) };
const STRICT = ['org', 'set', '--ceiling', 'strict'];
const STANDARD = ['org', 'set', '--ceiling', 'standard'];

const cleanups = [];
const file = { after: (cleanup) => cleanups.push(cleanup) };
let clock, cluster, acme, key;

const call = (body = chat('flat'), options) => post(cluster.edgeUrl(1), key, body, { agent: false, ...options });

async function refusalOf(tried) {
    const { status, json } = await tried;
    assert.equal(status, 1);
    return json.error.message;
}

/** Lets time pass until `status` has so many lines of this kind, and returns them. */
const linesOf = (kind, count) => until(`${count} lines ${kind}`, async () => {
    await clock.pass(2000);
    const lines = (await cluster.ctl('status')).attention.filter((line) => line.kind === kind);
    return lines.length === count && lines;
});
const check = async () => (await cluster.tryCtl('status', '--check')).status;

before(async () => {
    file.after(() => cluster.stop());
    clock = new FastClock(file);
    cluster = Cluster.make(file, { nodes: 1, edges: 1, initArgs: ['--web-port', '0'], env: clock.env, edgeSettings: 'hold_wait_ms = 0' });
    await cluster.init();
    writeFileSync(join(cluster.dir, 'node-1.conf'), '[limits]\ndisk_free_percent = 0\ndisk_free_mb = 1\n', { flag: 'a' });
    await cluster.startNode(1);
    await cluster.leader();
    await cluster.startEdge(1);
    await importPrices(cluster, PRICES);
    acme = await Tenant.create(cluster, 'acme', { deposit: '100', args: ['--provisional-prices', 'yes', '--allow-provider-cost', 'yes'] });
    key = (await acme.key('app')).api_key;
});

after(async () => {
    for (const cleanup of cleanups) {
        await cleanup();
    }
});

test('org set refuses the strict ceiling beside settings that contradict it, and names all of them', async () => {
    await acme.ctl('org', 'set', '--allow-unpriced', 'yes', '--allow-unbounded', 'yes', '--waive-unconfirmed', 'yes');
    const advice = '--allow-unpriced no --provisional-prices no --allow-unbounded no --waive-unconfirmed no';
    assert.equal(await refusalOf(acme.tryCtl(...STRICT)),
        `the strict ceiling excludes the settings that let a bill exceed a budget: add ${advice} (CEILING_CONFLICT)`);
    assert.match(await refusalOf(acme.tryCtl(...STRICT, '--allow-unpriced', 'yes', '--allow-unbounded', 'no')),
        /: leave out --allow-unpriced yes, and add --provisional-prices no --waive-unconfirmed no \(/);
    assert.equal((await acme.show()).ceiling, 'standard');

    await acme.ctl(...STRICT, ...advice.split(' '));
    const { ceiling, allow_provider_cost: harmless } = await acme.show();
    assert.deepEqual([ceiling, harmless], ['strict', true]);
    assert.match((await acme.ctl('audit', '--latest')).audit[0].after, / ceiling=strict$/);
});

test('org set refuses a contradicting setting of a strict organisation', async () => {
    for (const option of ['--allow-unpriced', '--provisional-prices', '--allow-unbounded', '--waive-unconfirmed']) {
        assert.equal(await refusalOf(acme.tryCtl('org', 'set', option, 'yes')), `the organisation has the strict ceiling, which excludes ${option} yes. `
            + 'To give up that ceiling, add --ceiling standard (CEILING_CONFLICT)');
    }
    await acme.ctl('org', 'set', '--overrun-limit', '0', '--unconfirmed-hours', '1');
    assert.equal((await acme.show()).ceiling, 'strict');
});

test('org create makes a strict organisation, but none with a contradicting setting', async () => {
    const create = ['org', 'create', '--name', 'born', '--ceiling', 'strict'];
    assert.match(await refusalOf(cluster.tryCtl(...create, '--provisional-prices', 'yes')), /: leave out --provisional-prices yes \(/);
    await cluster.ctl(...create);
    const { ceiling, rules_version: version } = await cluster.ctl('org', 'show', '--org', 'born');
    assert.deepEqual([ceiling, version], ['strict', 1]); // An edge takes an organisation of version 0 for a standard one.
    await cluster.ctl('org', 'delete', '--org', 'born', '--confirm', 'born');
});

test('the admin API lets only the operator change the ceiling, and names the fields to add', async () => {
    const web = new Admin(cluster.made.web);
    const operator = await web.session((await cluster.ctl('web')).link);
    const admin = web.bearer((await acme.ctl('token', 'create', '--label', 'ci', '--role', 'admin')).admin_token);
    assert.equal((await admin.send('org/show')).json.ceiling, 'strict');
    assert.equal((await admin.send('org/set', { ceiling: 'standard' })).status, 403);

    const set = (body) => operator.send('org/set?org=acme', body);
    assert.match((await set({ allow_unpriced: true })).json.error.message, /excludes "allow_unpriced": true\. .* add "ceiling": "standard"$/);
    assert.equal((await set({ ceiling: 'standard', allow_unpriced: true, provisional_prices: true })).status, 200);
    const refused = await set({ ceiling: 'strict' });
    assert.deepEqual([refused.status, refused.code], [409, 'CEILING_CONFLICT']);
    assert.match(refused.json.error.message, /: add "allow_unpriced": false, "provisional_prices": false$/);
    assert.equal((await set({ ceiling: 'hard' })).status, 400);
    assert.equal((await set({ allow_unpriced: false, provisional_prices: false })).status, 200);
});

test('the edge holds again under the new rules after a change of the ceiling', async () => {
    assert.equal((await call()).status, 200);
    const { rules_version: before } = await acme.show();
    await acme.ctl(...STRICT);
    await acme.ctl(...STRICT);
    assert.equal((await call()).status, 200);
    const reserves = (await readLog(cluster, 1)).commands.filter(({ command }) => command.command === 'reserve').slice(-2);
    assert.deepEqual(reserves.map(({ command, result }) => [command.body.rules_version, result.code]), [[before, 'STALE_CONFIG'], [before + 1, 'OK']]);
});

test('status lists the settings of providers that contradict the strict ceiling, only while an organisation has it', async () => {
    const path = join(cluster.dir, 'edge-1.conf'), conf = readFileSync(path, 'utf8');
    const [, provider] = /^\[provider (\S+)\]$/m.exec(conf);
    const configure = (keys, routes) => {
        writeFileSync(path, conf.replace(/^\[provider .*\n/m, `$&${keys}`) + routes);
        return reload(cluster.edges.get(1));
    };
    const route = (model, factor) => `[route ${model}]\nprovider = ${provider}\nprice_factor = ${factor}\n`;
    await configure('trust_zeros = true\nprice_factor = 0.85\n', route('flat', '0.5') + route('regional', '1.1'));
    const lines = await linesOf('ceiling_conflict', 3);
    assert.deepEqual(lines.map(({ subject }) => subject), [`price_factor of flat at ${provider}`, `price_factor of ${provider}`, `trust_zeros of ${provider}`]);
    assert.match(lines[2].advice, /^Remove trust_zeros from the configuration file of the edge \S+, and reload it\.$/);
    assert.equal(await check(), NEEDS_ATTENTION);

    await acme.ctl(...STANDARD);
    await linesOf('ceiling_conflict', 0);
    await acme.ctl(...STRICT);
    await linesOf('ceiling_conflict', 3);
    await configure('price_factor = 1\n', '');
    await linesOf('ceiling_conflict', 0);
    assert.equal(await check(), 0);
});

test('a new leader accepts the strict ceiling at once, as a script needs after setup', async () => {
    await acme.ctl(...STANDARD);
    await cluster.endNode(1);
    await cluster.startNode(1);
    await cluster.leader();
    await acme.ctl(...STRICT);
    assert.equal((await acme.ctl('org', 'show')).ceiling, 'strict');
    await acme.ctl(...STANDARD);
});

test('a 402 names the room that is kept for a running stream, and so does the list of calls', async (t) => {
    await acme.budget('key', 'app', '2.4');
    const leave = new AbortController();
    t.after(() => leave.abort());
    const stream = chat('flat', { stream: true, max_tokens: 100000, metadata: { mock_interval_ms: '1000', mock_tokens: '100' } });
    const first = await new Promise((resolve, reject) => {
        call(stream, { signal: leave.signal, onData: resolve }).catch(reject);
    });
    assert.match(String(first), /^data: /);
    const { status, body } = await call();
    const { message, held_nanos: held, left_nanos: left, needed_nanos: needed } = JSON.parse(body).error;
    assert.ok(status === 402 && needed < left, message);
    const [, kept] = /Running calls hold \S+, and another \$(\S+) is kept free for them; try again shortly\.$/.exec(message) ?? [];
    assert.ok(Math.abs(kept * 1e9 - held / 2) <= 1e7, message);
    const refused = await until('the refusal', async () => (await acme.ctl('calls')).calls.find(({ reason }) => reason === 'budget_in_flight'));
    assert.match(refused.why, /Half of what running streams held was also kept free/);
});
