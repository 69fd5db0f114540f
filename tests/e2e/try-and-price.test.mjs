// SPDX-License-Identifier: Apache-2.0
// The routes behind "Try a call", "Set price" and "Undo": /admin/v1/try, price/set and price/rollback.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import test, { after } from 'node:test';
import { Admin } from './lib/admin.mjs';
import { ANSWER, startKeyedProvider } from './lib/keyed-provider.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY } from './lib/set-up.mjs';
import { nanos, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const provider = await startKeyedProvider({ after }, PROVIDER_KEY);
const machine = new Machine({ after }, provider.url);
await machine.setup(...FREE_PORTS);
await machine.run();
const { link } = await machine.ctl('web');
const anybody = new Admin(new URL(link).origin);
const operator = await anybody.session(link);
const caller = anybody.bearer(machine.key);
const editor = anybody.bearer(readFileSync(machine.file('edit.token'), 'utf8').trim());

const hello = (model, more) => ({ model, messages: [{ role: 'user', content: 'Say hello.' }], ...more });
const activeVersion = async () => (await operator.ok('price/active')).version;
const allPrices = async () => (await operator.send('price/list?format=ndjson')).text;

test('a_trial_is_held_and_charged_at_a_price_that_was_just_set', async () => {
    assert.equal((await caller.send('try', hello('fresh'))).code, 'model_unpriced');
    await machine.ctl('price', 'set', 'fresh', '--input', '1', '--output', '2');
    const { status, headers, json } = await caller.send('try', hello('fresh'));
    assert.deepEqual([status, json.choices[0].message.content], [200, ANSWER]);
    assert.deepEqual([headers.get('x-holdfast-request-cost'), headers.get('x-holdfast-provider')], ['0.00002', 'openai']);
    assert.ok(nanos(headers.get('x-holdfast-held')) >= 10 * 1000 + 256 * 2000);
    assert.match(headers.get('x-holdfast-receipt'), /^\d+:\d+:[0-9a-f]{64}$/);
    assert.equal((await machine.call('gpt-4o')).headers.get('x-holdfast-provider'), null, 'an ordinary call');
});

test('a_trial_has_at_most_256_output_tokens_and_needs_an_api_key', async () => {
    for (const [more, bound] of [[{}, 256], [{ max_tokens: 9 }, 9], [{ max_tokens: null }, 256], [{ max_completion_tokens: 5000 }, 256]]) {
        await caller.ok('try', hello('gpt-4o', more));
        const sent = provider.bodies.at(-1);
        assert.equal(sent.max_completion_tokens ?? sent.max_tokens, bound);
    }
    const served = provider.bodies.length;
    for (const [client, body, status, words] of [
        [caller, hello('gpt-4o', { stream: true }), 400, /cannot stream/], [caller, hello('gpt-4o', { n: 2 }), 400, /one choice/],
        [caller, hello('gpt-4o', { max_tokens: -1 }), 400, /max_tokens/], [caller, '{"model":', 400, /JSON object/], [caller, '', 400, /JSON object/],
        [caller, `{"max_tokens":1,${JSON.stringify(hello('gpt-4o', { max_tokens: 5000 })).slice(1)}`, 400, /max_tokens/],
        [operator, hello('gpt-4o'), 401, /API key/], [editor, hello('gpt-4o'), 401, /API key/],
    ]) {
        const answer = await client.send('try', body);
        assert.equal(answer.status, status, answer.text);
        assert.match(answer.json.error.message, words);
    }
    assert.equal(provider.bodies.length, served);
});

test('one_key_has_four_trials_at_once_and_a_trial_whose_client_leaves_is_charged', async () => {
    const gate = Promise.withResolvers(), leaving = new AbortController();
    const books = async () => (await operator.ok('org/list')).orgs[0];
    const before = await books(), served = provider.bodies.length;
    provider.gate = gate.promise;
    const left = fetch(`${caller.url}/admin/v1/try`, { method: 'POST', headers: caller.headers, body: JSON.stringify(hello('gpt-4o')), signal: leaving.signal });
    const staying = [1, 2, 3].map(() => caller.ok('try', hello('gpt-4o')));
    await until('four calls at the provider', () => provider.bodies.length === served + 4);
    assert.equal((await caller.send('try', hello('gpt-4o'))).code, 'busy');
    leaving.abort();
    await assert.rejects(left);
    gate.resolve();
    await Promise.all(staying);
    await until('the holds to end', async () => (await books()).open_holds === 0);
    assert.equal((await books()).settled, before.settled + 4);
});

test('the_routes_give_the_prices_of_the_commands_in_a_catalogue_of_several_parts', async () => {
    const entry = priced({ input_cost_per_token: '1e-6', output_cost_per_token: '2e-6' });
    writeFileSync(machine.file('many.json'), JSON.stringify(Object.fromEntries(Array.from({ length: 600 }, (_, i) => [`${'long-'.repeat(20)}${i}`, entry]))));
    const { version } = await machine.ctl('price', 'import', machine.file('many.json'), '--merge');
    const first = await allPrices();
    const edit = { model: 'claude-sonnet-4-5', input: '$4 / MTok', web_search: '0.02', max_output: 1000 };

    const preview = await editor.ok('price/set', { ...edit, dry_run: true });
    assert.deepEqual([preview.changes[0].before.input, preview.changes[0].after.input, await activeVersion()], ['3.00', '4.00', version]);
    assert.equal((await editor.ok('price/set', { ...edit, version })).version, version + 1);
    const edited = await allPrices();
    assert.equal((await editor.ok('price/set', edit)).version, version + 1, 'the same prices make no version');
    assert.equal((await editor.send('price/rollback', { version })).code, 'VERSION_CONFLICT');
    assert.equal((await editor.ok('price/rollback', {})).to, version);
    assert.equal(await allPrices(), first);

    await machine.ctl('price', 'set', edit.model, '--input', '4', '--per-search', '0.02', '--max-output', '1000');
    assert.equal(await allPrices(), edited);
    assert.deepEqual((await machine.ctl('price', 'versions')).versions.slice(0, 3).map(({ source }) => source),
        [`set ${edit.model}`, `rollback to ${version}`, `set ${edit.model}`]);
});

test('a_wrong_price_change_names_its_cause_and_makes_no_version', async () => {
    const version = await activeVersion();
    for (const [body, words] of [
        [{ input: '1' }, /^model: expected/], [{ model: 'm' }, /give a price/], [{ model: 'm', input: '1' }, /^output: .* new model/],
        [{ model: 'm', max_input: 5 }, /^input: .* new model/], [{ model: 'gpt-4o', inptu: '1' }, /^inptu: no such field/],
        [{ model: 'gpt-4o', input: '1', dry_run: 'yes' }, /^dry_run/], [{ model: 'gpt-4o', max_input: 2 ** 32 }, /^max_input/],
        ...['-1', '1,5', '', '1e30', '1\u00005', '9'.repeat(500), 1].map((input) => [{ model: 'gpt-4o', input }, /^input: expected dollars/]),
    ]) {
        const { status, json } = await editor.send('price/set', body);
        assert.equal(status, 400, JSON.stringify(body));
        assert.match(json.error.message, words);
    }
    assert.equal((await editor.send('price/rollback', { to: version })).status, 404);
    assert.equal((await operator.send('price/set', { model: 'gpt-4o', input: '0' })).code, 'edit_token_needed');
    const { warnings } = await editor.ok('price/set', { model: 'GPT-4o', input: '0.000001', output: '2', dry_run: true });
    assert.match(warnings.join('\n'), /one token.*\n.*gpt-4o keeps its price/);
    assert.equal(await activeVersion(), version);
});

test('F123 a repeated rollback of prices and a repeated provider change make one version each', async () => {
    await editor.ok('price/set', { model: 'twice', input: '1', output: '2' });
    const added = { name: 'second', preset: 'openai', base_url: provider.url, api_key: PROVIDER_KEY, models: ['other'] };
    for (const [path, body] of [['price/rollback', {}], ['provider/add', added]]) {
        const client = editor.with({ 'idempotency-key': path });
        const first = await client.ok(path, body);
        assert.deepEqual(await client.ok(path, body), first);
    }
    assert.doesNotMatch(await allPrices(), /"twice"/);
});
