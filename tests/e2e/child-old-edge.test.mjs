// SPDX-License-Identifier: Apache-2.0
// An edge that knows no child keys serves them within their budgets, because the ledger decides.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { Admin } from './lib/admin.mjs';
import { newChild } from './lib/cast.mjs';
import { Cluster } from './lib/cluster.mjs';
import { program } from './lib/place.mjs';
import { Port, credential } from './lib/port.mjs';
import { oldPrograms } from './lib/released.mjs';
import { Tenant, edgesReady, importPrices, post, priced } from './lib/tenant.mjs';

test('F74_an_old_edge_serves_a_child_within_its_budget_once_the_level_is_raised', async (t) => {
    const cluster = await Cluster.start(t, { nodes: 1, edges: 2, bin: oldPrograms('671ea86'), initArgs: ['--web-port', '0'] });
    await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.6' }) });
    cluster.bin = join(program('holdfastctl'), '..');
    const acme = await Tenant.create(cluster, 'acme', { deposit: '100' });
    const root = (await acme.key('ci')).api_key;
    for (const words of ['child list', 'key set --key ci --children 0', 'budget put --scope provider --subject azure --limit 1']) {
        assert.match((await acme.tryCtl(...words.split(' '))).stderr, /needs? feature level 11/, words);
    }
    await cluster.endEdge(2);
    await cluster.startEdge(2);
    await edgesReady(cluster);
    const early = await post(cluster.edgeUrl(2), root, { budget: '1' }, { path: '/v1/keys' });
    assert.deepEqual([early.status, JSON.parse(early.body).error.code], [409, 'level_too_low']);
    await cluster.endNode(1);
    await cluster.startNode(1);
    await cluster.leader();
    await cluster.ctl('cluster', 'upgrade');
    await edgesReady(cluster);

    const child = credential('sk');
    const port = await Port.open(t, cluster);
    await acme.ctl('key', 'set', '--key', 'ci', '--children', '5');
    await port.all([['child_create', { cred: root }, newChild(child)]]);
    const call = () => cluster.openai(1, child).chat.completions.create({ model: 'flat', messages: [{ role: 'user', content: 'Hi' }] });
    await call();
    await acme.quiet();
    await assert.rejects(call(), { status: 402, code: 'budget_exceeded' });
    assert.equal((await new Admin(cluster.made.web).bearer(child).send('usage')).status, 403);
});
