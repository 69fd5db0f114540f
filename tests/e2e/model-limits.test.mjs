// SPDX-License-Identifier: Apache-2.0
// Rate limits for models and providers in a cluster, and in the organisation's file.
// tests/cases/model-limits.case has the single calls.
import assert from 'node:assert/strict';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { Tenant, chat, edgesReady, importPrices, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const [PLAIN_EDGE, EDGE_WITH_SPARE] = [1, 2];
const cluster = await Cluster.start({ after }, { nodes: 1, edges: 2 });
await importPrices(cluster, { big: priced({ input_cost_per_request: '0.01' }) });
const acme = await Tenant.create(cluster, 'acme', { deposit: '10' });
const key = (await acme.key('ci')).api_key;
const ctl = (/** @type {string} */ line) => acme.ctl(...line.split(' '));
const call = (/** @type {number} */ edge) => post(cluster.edgeUrl(edge), key, chat('big'));

/** @param {object[]} limits */
function fileWith(limits) {
    const path = join(cluster.dir, 'org.yaml');
    writeFileSync(path, JSON.stringify({ version: 2, rate_limits: limits }));
    return path;
}

test('F23_all_edges_share_a_providers_limit_and_fail_over_if_they_can', async () => {
    await cluster.endEdge(EDGE_WITH_SPARE);
    appendFileSync(join(cluster.dir, `edge-${EDGE_WITH_SPARE}.conf`), `[provider spare]\nbase_url = ${cluster.providerUrl}\n[target * spare]\npriority = 2\n`);
    await cluster.startEdge(EDGE_WITH_SPARE);
    await edgesReady(cluster);
    await ctl('limit put --scope provider --subject * --rpm 1');
    await ctl('limit put --scope org --models big --rpm 9');

    assert.equal((await call(PLAIN_EDGE)).status, 200);
    assert.match((await call(PLAIN_EDGE)).body.toString(), /Provider 'mock' is limited to 1 call/);
    assert.equal((await call(EDGE_WITH_SPARE)).status, 200);
    assert.match((await call(EDGE_WITH_SPARE)).body.toString(), /Provider '(mock|spare)' is limited to 1 call/);
    await until('reports to count each refused call once', async () => (await ctl('usage --by model')).usage[0]?.refused === 2);
    assert.equal((await ctl('limit list')).limits.at(-1).calls, 2);
});

test('F23_limit_put_warns_only_of_a_model_that_the_limit_cannot_count', async () => {
    await importPrices(cluster, { 'dated-2026-01-01': priced({ input_cost_per_request: '0.01' }) });
    const mistyped = await ctl('limit put --scope org --models dated,dtaed* --rpm 1');
    const undated = await ctl('limit put --scope model --subject dated --rpm 1');
    assert.equal(undated.notice, undefined);
    assert.match(mistyped.notice, /^no model of the price catalogue matches 'dtaed\*'/);
});

test('F23_apply_identifies_a_rate_limit_by_its_subject_and_models', async () => {
    const wanted = [
        { scope: 'org', rpm: 60 }, { scope: 'org', models: ['a*', 'big'], rpm: 5 }, { scope: 'key', subject: 'ci', models: ['big'], tpm: 900 },
        { scope: 'model', subject: 'big', parallel: 2 }, { scope: 'provider', subject: 'mock', models: ['big'], rpm: 7 },
    ];
    await ctl(`apply ${fileWith(wanted)} --prune`);
    assert.deepEqual(new Set((await ctl('export')).rate_limits), new Set(wanted));
    wanted[1].models?.reverse();
    assert.deepEqual((await ctl(`apply ${fileWith(wanted)} --prune --dry-run`)).changes, []);

    const many = Array.from({ length: 32 }, (_, i) => ({ scope: 'org', models: [`m${i}`], rpm: 1 }));
    assert.match((await acme.tryCtl('apply', fileWith(many))).stderr, /at most 32 rate limits for models/);
    assert.equal((await ctl('limit list')).limits.length, wanted.length);
});
