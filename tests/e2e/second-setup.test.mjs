// SPDX-License-Identifier: Apache-2.0
// F67: after a setup with the mock, a second one with a provider's key leads to that provider, at its prices.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { FREE_PORTS, Machine, PROVIDER_KEY, startMock } from './lib/set-up.mjs';
import { until } from './lib/wait.mjs';

const LOCAL_COST = 0.000005;
const local = await startMock({ after });
const paid = await startMock({ after }, '--api-key', PROVIDER_KEY, '--keep-last');
const m = new Machine({ after }, paid, {});
await m.setup(...FREE_PORTS, '--local-url', `${local}/v1`);
await m.run();
const keyFile = join(m.home, 'provider.key');
writeFileSync(keyFile, PROVIDER_KEY);
const OPENAI = ['--openai-key-file', keyFile];
const edgeConf = () => readFileSync(m.file('edge.conf'), 'utf8');

/** Returns the dollars for 10 tokens of input and 10 of output. */
async function costOf(model) {
    const response = await m.call(model, { max_tokens: 10, metadata: { mock_prompt_tokens: '10' } });
    assert.equal(response.status, 200, await response.text());
    return Number(response.headers.get('x-holdfast-request-cost'));
}

test('F67_a_second_setup_changes_nothing_where_that_is_not_safe', async () => {
    const before = edgeConf();
    async function assertUnchanged(args, env, pattern) {
        const { stdout, stderr } = await m.trySetup(args, env);
        assert.match(stdout + stderr, pattern);
        assert.equal(edgeConf(), before);
        assert.equal(existsSync(m.file('keys/openai')), false);
    }
    await assertUnchanged([], { OPENAI_API_KEY: PROVIDER_KEY }, /Not applied/);
    await assertUnchanged([...OPENAI, '--container'], {}, /Not applied/);
    await assertUnchanged([...OPENAI, '--anthropic-key-file', 'missing'], {}, /--anthropic-key-file: the file cannot be read/);
    await assertUnchanged(OPENAI, { OPENAI_BASE_URL: m.stands.base_url.replace('127.0.0.1', 'localhost') }, /is Holdfast's own/);
    await m.shell('holdfastctl add-edge --dir holdfast --port 1');
    await assertUnchanged(OPENAI, {}, /Not applied[^]*each other edge/);
    await m.shell('rm holdfast/certs/edge-10.*');
});

test('F67_a_second_setup_adds_a_provider_at_its_own_prices', async () => {
    assert.equal(await costOf('gpt-4o'), LOCAL_COST);
    assert.deepEqual((await m.setup(...OPENAI)).not_applied, []);
    await until('the reload', async () => await costOf('gpt-4o') !== LOCAL_COST);
    assert.deepEqual([await costOf('gpt-4o'), await costOf('mock-small')], [0.000125, LOCAL_COST]);
    assert.equal(statSync(m.file('keys/openai')).mode & 0o777, 0o600);
    assert.deepEqual((await m.setup(...OPENAI)).given_before, ['openai-key-file']);

    await m.setup('--anthropic-key-file', keyFile);
    await until('Claude to get Anthropic\'s API', async () => {
        await costOf('claude-haiku-4-5');
        const last = await fetch(`${paid}/mock/last`);
        return (await last.text()).includes('/v1/messages');
    });
    assert.ok(await costOf('claude-haiku-4-5') > 10 * 5e-6); // Its output alone costs $5 a million.
    assert.equal(await costOf('gpt-4o'), 0.000125);
});
