// SPDX-License-Identifier: Apache-2.0
// F61: a price that is probably below the bill does not go unnoticed. Real hosts are only named: --check calls no provider.
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import test, { after } from 'node:test';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY, startMock } from './lib/set-up.mjs';

const mock = await startMock({ after });
const m = new Machine({ after }, mock, {});
await m.setup(...FREE_PORTS, '--local-url', `${mock}/v1`);
await m.run();
appendFileSync(m.file('edge.conf'), '; After an edit, a second setup only prints the lines.\n');
const first = readFileSync(m.file('edge.conf'), 'utf8');
writeFileSync(m.file('keys/openai'), PROVIDER_KEY, { mode: 0o600 });

async function check(conf, ...args) {
    writeFileSync(m.file('tried.conf'), conf);
    const { stdout, stderr } = await run(program('holdfast-edge'), ['--config', m.file('tried.conf'), '--check', ...args], { env: m.env, check: false });
    return stdout + stderr;
}

test('F61_the_way_from_the_mock_to_a_paid_provider_drops_the_local_price', async () => {
    const LOCAL = /price_model = local charges/;
    const [{ how }] = (await m.setup('--openai-key-file', m.file('keys/openai'), '--openai-url', `${mock}/v1`)).not_applied;
    assert.match(how, /In \[route \*], change 'provider = local' to 'provider = openai'[^]*Delete 'price_model = local'/);
    const added = how.split('\n').filter((line) => /^(\[|\w+ = )/.test(line)).join('\n');
    const turned = `${first.replace('[route *]\nprovider = local', '[route *]\nprovider = openai')}\n${added}\n`;
    assert.match(await check(turned), LOCAL);
    assert.match(await check(turned, '--probe'), /price known.*price_model/);
    assert.match(await check(first.replace(`${mock}/v1`, 'https://openrouter.ai/api/v1')), LOCAL);
    for (const right of [first, turned.replace('price_model = local\n', '')]) {
        const said = await check(right);
        assert.match(said, /valid/);
        assert.doesNotMatch(said, LOCAL);
    }
});

test('F61_a_second_setup_prints_the_lines_of_a_provider_once', async () => {
    const { stdout } = await m.trySetup(['--openai-key-file', m.file('keys/openai'), '--openai-url', `${mock}/v1`]);
    assert.deepEqual(stdout.match(/^\[provider .*/gm), ['[provider openai]']);
    assert.match(stdout, /--openai-key-file: see --openai-url/);
});

test('F61_a_limit_that_is_no_number_is_named', async () => {
    writeFileSync(m.file('map.json'), JSON.stringify({ odd: { input_cost_per_token: 1e-6, output_cost_per_token: 1e-6, max_output_tokens: 'n/a' } }));
    assert.match(String((await m.ctl('price', 'import', '--merge', m.file('map.json'))).warnings), /max_output_tokens of odd is no number/);
});

test("price set warns if the route has its own price, and names the command that applies the new one", async (t) => {
    const own = new Machine(t, mock, {});
    await own.setup(...FREE_PORTS, '--local-url', `${mock}/v1`);
    await own.run();
    const warningsOf = async (row) => (await own.ctl('price', 'set', row, '--input', '3', '--output', '4')).warnings ?? [];
    assert.deepEqual(await warningsOf('local'), []);
    for (const [row, model] of [['pulled', 'pulled'], ['local/later', 'later']]) {
        const [warning = ''] = await warningsOf(row);
        assert.match(warning, /^Calls to local are charged by the row local, .* run: holdfastctl provider route /);
        await own.ctl(...warning.split('run: holdfastctl ')[1].split(' '));
        const { routes } = await own.ctl('provider', 'list');
        assert.equal(routes.find((route) => route.model === model).targets[0].price_row, row);
        assert.equal((await own.call(model)).status, 200);
        assert.deepEqual(await warningsOf(row), []);
    }
});
