// SPDX-License-Identifier: Apache-2.0
// What edges and tools do with the features of later levels, before and after the level is raised.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { test } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { run } from './lib/process.mjs';
import { oldPrograms } from './lib/released.mjs';
import { Tenant, chat, edgesReady, importPrices, post, priced } from './lib/tenant.mjs';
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
    // A node of an earlier release could not even decode this command.
    await assert.rejects(cluster.ctl('limit', 'put', '--org', 'acme', '--scope', 'org', '--tpm', '500', '--skip-cache-reads', 'yes'),
        /this needs feature level 8/);
    await assert.rejects(cluster.ctl('token', 'create', '--org', 'acme', '--label', 'idp', '--role', 'scim'), /this needs feature level 8/);

    await cluster.ctl('cluster', 'upgrade');
    assert.equal(await until('the new price', async () => (await cost(narrow, 'small')) === 0.05), true);
    assert.equal(await until('the factor', () => cost(wide, 'abroad')), 0.011);
    await cluster.stop();
    assert.equal((await cluster.replay(1)).status, 0);
});

test('F65_names_that_were_stored_with_blanks_and_old_edges_stay_safe_at_level_3', async (t) => {
    const cluster = await Cluster.start(t, { nodes: 1, edges: 1, bin: oldPrograms('de8a761') });
    await importPrices(cluster, { small: priced({ input_cost_per_token: '0.000001', output_cost_per_token: '0.000001' }) });
    const acme = await Tenant.create(cluster, 'acme', { deposit: '100' });
    const { api_key: key } = await acme.key('app');
    await acme.budget('customer', 'Globex ', '0.000001');
    await acme.budget('customer', 'Initech', '0.000001');
    await acme.ctl('customer', 'block', '--name', 'Hooli ');
    const statuses = (...users) => Promise.all(users.map(async (user) =>
        (await post(cluster.edgeUrl(1), key, chat('small', { user }))).status));

    await cluster.endNode(1);
    cluster.bin = undefined;
    await cluster.startNode(1);
    await cluster.leader();
    assert.deepEqual(await statuses('Globex ', 'Hooli ', 'Initech '), [402, 403, 200]);
    const early = await acme.tryCtl('guardrail', 'put', '--name', 'g', '--moderation', 'redact');
    assert.match(early.stdout + early.stderr, /cluster upgrade/);

    await cluster.ctl('cluster', 'upgrade');
    assert.deepEqual(await statuses('Globex ', 'Hooli ', 'Initech ', '\u00a0Initech'), [402, 403, 402, 402]);
    assert.match((await acme.ctl('budget', 'list')).budgets[0].notice, /'Globex ' .*only to calls with the same blanks/);
    assert.match((await acme.ctl('customer', 'list')).customers[0].notice, /same blanks/);
    await acme.ctl('customer', 'unblock', '--name', 'Hooli ');
    await until('the block has ended', async () => (await statuses('Hooli '))[0] === 200);

    // The old edge cannot redact what a moderator finds.
    const moderator = createServer((request, response) => request.resume().on('end', () =>
        response.setHeader('content-type', 'application/json').end('{"results":[{"flagged":true}]}')));
    await once(moderator.listen(0, '127.0.0.1'), 'listening');
    t.after(() => moderator.close().closeAllConnections());
    await cluster.endEdge(1);
    appendFileSync(join(cluster.dir, 'edge-1.conf'), `\n[moderator m]\nbase_url = http://127.0.0.1:${moderator.address().port}/v1\n`);
    cluster.bin = oldPrograms('de8a761');
    await cluster.startEdge(1);
    cluster.bin = undefined;
    await edgesReady(cluster);
    await acme.ctl('guardrail', 'put', '--name', 'g', '--moderation', 'redact');
    await acme.ctl('guardrail', 'bind', '--name', 'g', '--scope', 'org');
    assert.deepEqual(await statuses('Umbrella'), [400]);
    await cluster.stop();
    assert.equal((await cluster.replay(1)).status, 0);
});

test('F65_an_upgrade_warns_of_lost_alerts_and_an_old_tool_leaves_a_teams_default_alone', async (t) => {
    const bin = oldPrograms('c5cb549');
    const cluster = await Cluster.start(t, { nodes: 1, edges: 0, bin });
    const acme = await Tenant.create(cluster, 'acme');
    await Tenant.create(cluster, 'tenant');
    await cluster.endNode(1);
    cluster.bin = undefined;
    await cluster.startNode(1);
    await cluster.leader();
    assert.match((await cluster.ctl('cluster', 'upgrade')).notice, /nobody gets the alerts.*operator_org = NAME/);

    const oldCtl = (...args) => run(join(bin, 'holdfastctl'), [...args, '--org', 'acme', '--config', cluster.dir], { env: cluster.env, check: false });
    const update = () => oldCtl('budget', 'put', '--scope', 'member', '--subject', '*', '--limit', '60', '--update');
    const limits = async () => (await acme.ctl('budget', 'list')).budgets.map(({ limit }) => limit);
    await acme.ctl('team', 'create', '--name', 'lab');
    await acme.budget('member', '*', '5', '--team', 'lab', '--window', 'monthly');
    for (const { status, stderr } of [await update(), await oldCtl('budget', 'delete', '--budget', '1')]) {
        assert.equal(status, 1);
        assert.match(stderr, /budget 1 is the default for one team's members/);
    }
    assert.deepEqual(await limits(), ['5.00']);

    // A tool that knows teams' defaults sends the same command when a user names the budget.
    await acme.ctl('budget', 'put', '--budget', '1', '--limit', '6');
    assert.deepEqual(await limits(), ['6.00']);
    await acme.ctl('budget', 'delete', '--budget', '1');
    await acme.budget('member', '*', '2', '--window', 'monthly');
    assert.equal((await update()).status, 0);
    assert.equal((await limits()).at(-1), '60.00');
});

test('F115_a_default_for_each_customer_waits_for_the_level_and_an_old_tool_leaves_it_alone', async (t) => {
    const bin = oldPrograms('10d0dfa8');
    const cluster = await Cluster.start(t, { nodes: 1, edges: 0, bin });
    const acme = await Tenant.create(cluster, 'acme');
    await acme.ctl('team', 'create', '--name', 'chat');
    await acme.budget('customer', '*', '1');
    await cluster.endNode(1);
    cluster.bin = undefined;
    await cluster.startNode(1);
    await cluster.leader();
    for (const change of [['--default', 'yes'], ['--team', 'chat']]) {
        await assert.rejects(acme.ctl('budget', 'put', '--budget', '1', ...change), /needs feature level 20/);
    }
    await cluster.ctl('cluster', 'upgrade');
    await acme.ctl('budget', 'put', '--budget', '1', '--default', 'yes');
    const oldCtl = (...args) => run(join(bin, 'holdfastctl'), [...args, '--org', 'acme', '--config', cluster.dir], { env: cluster.env, check: false });
    assert.equal((await oldCtl('budget', 'list')).status, 0);
    assert.match((await oldCtl('budget', 'delete', '--budget', '1')).stderr, /version 0\.24\.0 or later/);
});
