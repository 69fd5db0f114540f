// SPDX-License-Identifier: Apache-2.0
// `holdfast-container operator` on a ledger that has come from elsewhere, and so has no courier. And what only a new cluster gets.
import assert from 'node:assert/strict';
import { readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { program, root, temporary } from './lib/place.mjs';
import { Program, run } from './lib/process.mjs';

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

test('the secrets of a new cluster enable read_client_ids, and no file that an upgrade brings does', async (t) => {
    const containers = join(root, 'tools/packaging/containers');
    const options = { cwd: temporary(t), env: { PATH: `${dirname(program('holdfastctl'))}:${process.env.PATH}` } };
    const secrets = async (...args) => (await run(join(containers, 'holdfast-container'), ['secrets', 'hf', ...args], options)).stdout;
    assert.match((await secrets('--new')).split('---').find((secret) => secret.includes('name: hf-edges')), /read-client-ids/);
    rmSync(join(options.cwd, 'hf/read-client-ids')); // An upgraded cluster lacks this file.
    assert.doesNotMatch(await secrets(), /read-client-ids/);
    assert.doesNotMatch(readFileSync(join(containers, 'compose/conf/edge.conf'), 'utf8'), /^read_client_ids/m);
});
