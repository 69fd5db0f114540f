// SPDX-License-Identifier: Apache-2.0
// `holdfast-container operator` on a ledger that has come from elsewhere, and so has no courier.
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { program, root } from './lib/place.mjs';
import { Program } from './lib/process.mjs';

test('the first start leaves prices, budgets and credit of a used ledger', async (t) => {
    const cluster = Cluster.make(t, { nodes: 1, edges: 1 });
    await cluster.init();
    await cluster.startNode(1);
    await cluster.leader();
    await cluster.ctl('price', 'set', 'gpt-4o', '--input', '7', '--output', '9');
    await cluster.ctl('org', 'create', '--name', 'main');
    await cluster.ctl('key', 'create', '--org', 'main', '--label', 'prepaid');
    const state = () => Promise.all([['price', 'versions'], ['org', 'list'], ['budget', 'list', '--org', 'main']].map((words) => cluster.ctl(...words)));
    const before = await state();
    for (const org of ['main', 'another']) {
        const operator = new Program(join(root, 'tools/packaging/containers/holdfast-container'), ['operator'], { env: {
            PATH: `${dirname(program('holdfastctl'))}:${process.env.PATH}`, HOLDFAST_CTL_CONF: cluster.dir, HOLDFAST_FIRST_ORG: org, HOLDFAST_FIRST_BUDGET: '5' } });
        t.after(() => operator.end());
        await operator.waitLine(/courier\.token/); // the last step; only a container has that file
        await operator.end();
        assert.deepEqual(await state(), before);
    }
});
