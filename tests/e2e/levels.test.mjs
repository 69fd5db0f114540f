// SPDX-License-Identifier: Apache-2.0
// What an edge does with the features of level 2, before and after the level is raised.
import assert from 'node:assert/strict';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { oldPrograms } from './lib/released.mjs';
import { until } from './lib/wait.mjs';

test('F65_new_prices_wait_for_the_level_and_keys_keep_working', async (t) => {
    const cluster = Cluster.make(t, { nodes: 1, edges: 1, bin: oldPrograms('de8a761') });
    await cluster.init();
    await cluster.startNode(1);
    await cluster.leader();
    const prices = join(cluster.dir, 'prices.json');
    const each = (dollars) => ({
        litellm_provider: 'local', mode: 'chat', input_cost_per_token: 0, output_cost_per_token: 0, input_cost_per_request: dollars,
    });
    writeFileSync(prices, JSON.stringify({ small: each(0.01), large: each(0.05) }));
    await cluster.ctl('price', 'import', prices);
    await cluster.ctl('org', 'create', '--name', 'acme');
    await cluster.ctl('deposit', '--org', 'acme', '--amount', '100');
    const { api_key: narrow } = await cluster.ctl('key', 'create', '--org', 'acme', '--label', 'narrow', '--models', 'small');
    const { api_key: wide } = await cluster.ctl('key', 'create', '--org', 'acme', '--label', 'wide');
    await cluster.endNode(1);

    cluster.bin = undefined;
    appendFileSync(join(cluster.dir, 'edge-1.conf'), `
[provider second]
base_url = ${cluster.providerUrl}
[route small]
provider = second
upstream_model = large
[route abroad]
provider = second
price_model = small
price_factor = 1.1
`);
    await cluster.startNode(1);
    await cluster.leader();
    await cluster.startEdge(1);
    const cost = async (key, model) => {
        const { response } = await cluster.openai(1, key, { maxRetries: 0 }).chat.completions
            .create({ model, messages: [{ role: 'user', content: 'hi' }], max_tokens: 5 }).withResponse();
        return Number(response.headers.get('x-holdfast-request-cost'));
    };
    assert.equal(await until('prices at the edge', () => cost(narrow, 'small')), 0.01);
    await assert.rejects(cost(wide, 'abroad'), { status: 503, message: /price_factor.*cluster upgrade/ });

    await cluster.ctl('cluster', 'upgrade');
    assert.equal(await until('the new price', async () => (await cost(narrow, 'small')) === 0.05), true);
    assert.equal(await until('the factor', () => cost(wide, 'abroad')), 0.011);
    await cluster.stop();
    assert.equal((await cluster.replay(1)).status, 0);
});
