// SPDX-License-Identifier: Apache-2.0
// F117: a guardrail that 0.24.0 made with the default places gains system prompts and tools for secrets. For personal data,
// `attention` asks for a choice.
import assert from 'node:assert/strict';
import test from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { Guarded } from './lib/guarded.mjs';
import { lastReleasePrograms } from './lib/released.mjs';
import { Tenant, edgesReady, importPrices, priced } from './lib/tenant.mjs';

const BLOCK = ['--secrets', 'block', '--pii', 'block'];
const STORED = { secrets: 'block', pii: 'block' }; // as 0.24.0 exports it

const notices = async ({ tenant }) => (await tenant.ctl('attention')).attention.filter(({ kind }) => kind === 'narrow_guardrail');

test('F117 an existing guardrail gains places for secrets, and for personal data only by choice', async (t) => {
    const old = lastReleasePrograms();
    const cluster = await Cluster.start(t, { nodes: 1, edges: 1, bin: old });
    await importPrices(cluster, { tiny: priced({ input_cost_per_token: '1e-9', output_cost_per_token: '1e-9' }) });
    const make = async (name, ...options) => Guarded.create(cluster, await Tenant.create(cluster, name, { deposit: '1' }), ...options);
    const [widened, kept, narrowed] = [await make('widened', ...BLOCK), await make('kept', ...BLOCK), await make('narrowed', ...BLOCK)];
    const chosen = await make('chosen', ...BLOCK, '--where', 'user');
    const redacting = await make('redacting', '--secrets', 'block', '--pii', 'redact');
    assert.equal(await kept.blocked(), '');
    await cluster.endEdge(1);
    await cluster.endNode(1);
    cluster.bin = undefined;
    await cluster.startAll();
    await edgesReady(cluster);

    await t.test('before the level is raised, secrets are blocked and files stay as they are', async () => {
        assert.deepEqual([await kept.blocked(), await chosen.blocked()], ['secrets', '']);
        assert.deepEqual(await kept.exported(), { name: 'rail', ...STORED });
        assert.deepEqual(await kept.apply(STORED), []);
        await kept.apply({ ...STORED, always: true });
        await chosen.apply({ ...STORED, where: ['tool_result'] });
        assert.match((await narrowed.put('--where', 'user,tool_result,output')).next, /cluster upgrade/);
        await assert.rejects(widened.put('--whole-request', 'secrets_and_pii'), /level 21 is needed.*cluster upgrade/);
        await assert.rejects(widened.apply({ ...STORED, whole_request: 'secrets_and_pii' }), /whole_request needs a higher feature level/);
    });
    await cluster.ctl('cluster', 'upgrade');

    await t.test('other changes keep the places and the notice', async () => {
        await kept.put('--pii', 'off');
        assert.deepEqual(await notices(kept), []);
        await kept.put('--pii', 'block');
        await kept.apply({ ...STORED, injection: 'flag' });
        await kept.apply({ ...await kept.exported(), always: true });
        cluster.bin = old;
        await kept.apply(STORED).finally(() => { cluster.bin = undefined; });
        assert.deepEqual([await kept.blocked(), (await notices(kept)).length], ['secrets', 1]);
        assert.deepEqual([await chosen.blocked(), await notices(chosen)], ['', []]);
    });

    await t.test('each command of the notice ends it', async () => {
        for (const [org, nth, expected] of [[widened, 0, 'secrets pii'], [kept, 1, 'secrets']]) {
            const [{ text, advice }] = await notices(org);
            assert.match(text, /'rail'/);
            await org.tenant.ctl(...[...advice.matchAll(/'holdfastctl ([^']+)'/g)][nth][1].split(' '));
            assert.deepEqual(await org.apply(STORED), []);
            assert.deepEqual([await org.blocked(), await notices(org)], [expected, []]);
        }
    });

    await t.test('--where restores the old places, and a new block of personal data checks all', async () => {
        await narrowed.put('--where', 'user,tool_result,output');
        assert.deepEqual([await narrowed.blocked(), await notices(narrowed)], ['', []]);
        await redacting.put('--pii', 'block');
        assert.deepEqual([await redacting.blocked(), await notices(redacting)], ['secrets pii', []]);
    });
});
