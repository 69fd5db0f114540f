// SPDX-License-Identifier: Apache-2.0
// F80: an installation of 0.12.0, with OpenAI in its edge.conf, is upgraded and gets shared providers. Nobody edits a file.
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { program, root } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { PROVIDER_KEY, startMock } from './lib/set-up.mjs';
import { openMachine } from './lib/stored-machine.mjs';
import { until } from './lib/wait.mjs';

const first = await startMock({ after }, '--api-key', PROVIDER_KEY), second = await startMock({ after });
const { machine: m } = await openMachine({ after }, '671ea86', 'openai', first);
const keeper = await m.run();
writeFileSync(join(m.home, 'second.key'), 'sk-of-the-second-account');
const KEY = ['--key-file', join(m.home, 'second.key')], SECOND = ['--base-url', `${second}/v1`, ...KEY];
const provider = (...words) => m.ctl('provider', ...words);

/** Makes a call, and returns the mock that has answered it. */
async function serverOf(model) {
    const received = async () => (await (await fetch(`${second}/mock/stats`)).json()).received;
    const before = await received(), response = await m.call(model);
    assert.equal(response.status, 200, await response.text());
    return await received() > before ? second : first;
}

test('F80_status_advises_to_raise_the_level', async () => {
    await until('the advice', async () => (await m.ctl('status')).attention.some((line) => line.advice.includes('holdfastctl cluster upgrade')));
});

test('F80_init_prepares_and_restarts_the_edge_of_a_setup', async () => {
    await m.ctl('cluster', 'upgrade');
    assert.equal((await provider('init', '--restart')).edge, 'restarted');
    assert.deepEqual((await provider('list')).providers.map((one) => one.name), ['openai']);
    const text = readFileSync(m.file('edge.conf'), 'utf8');
    assert.match(text, new RegExp(`^operator_org = ${m.stands.org}$`, 'm'));
    await provider('init', '--restart');
    assert.equal(readFileSync(m.file('edge.conf'), 'utf8'), text);
});

test('F80_add_takes_a_preset_in_capitals_and_warns_only_of_mistakes', async () => {
    const { moved, warnings } = await provider('add', 'Anthropic', ...SECOND, '--dry-run');
    assert.deepEqual([moved.map((move) => move.model), warnings], [['claude-*'], []]);
    assert.match(String((await provider('add', 'xai', '--base-url', second, ...KEY, '--dry-run')).notices), /end with \/v1/);
});

test('F80_a_second_account_takes_no_calls_from_a_provider_of_the_file', async () => {
    const { warnings } = await provider('add', 'openai-2', '--preset', 'openai', ...SECOND);
    const server = await serverOf('gpt-4o');
    await provider('remove', 'openai-2');
    assert.equal(server, first);
    assert.match(String(warnings), /provider adopt/);
});

test('F80_rollback_drops_an_adopted_provider_only_if_the_file_has_it_again', async () => {
    await provider('adopt');
    await assert.rejects(provider('rollback'), /edge.conf.before-adopt/);
    assert.equal(await serverOf('gpt-4o'), first);
    assert.deepEqual((await provider('rollback', '--force', '--dry-run')).moved, [{ model: '*', from: ['openai'], to: [] }]);
    copyFileSync(m.file('edge.conf.before-adopt'), m.file('edge.conf'));
    process.kill(keeper.pid, 'SIGHUP');
    await until('the reload', async () => (await provider('list')).providers[0].source === 'file');
    await provider('rollback');
    assert.equal(await serverOf('gpt-4o'), first);
});

test('F80_a_second_account_is_the_fallback_of_an_adopted_provider', async () => {
    await provider('adopt');
    await provider('add', 'openai-2', '--preset', 'openai', ...SECOND);
    assert.equal(await serverOf('gpt-4o'), first);
    await provider('set', 'openai', ...KEY, '--force');
    assert.equal(await serverOf('gpt-4o'), second);
    assert.match(await m.shell('holdfastctl provider rollback --dry-run --config holdfast'), /the key of openai changes, and was not checked/);
});

test('F80_set_asks_for_the_new_key', async () => {
    const dialogue = JSON.stringify([['API key for openai', `${PROVIDER_KEY}\n`]]);
    const { shown, status } = (await run('python3', [join(root, 'tests/e2e/lib/terminal.py'), dialogue,
        program('holdfastctl'), 'provider', 'set', 'openai', '--config', m.dir], { env: m.env })).json;
    assert.equal(status, 0, shown);
    assert.doesNotMatch(shown, /sk-/);
    assert.equal(await serverOf('gpt-4o'), first);
});
