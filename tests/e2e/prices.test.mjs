// SPDX-License-Identifier: Apache-2.0
// holdfastctl price set, import --merge, rollback and versions, and the prices in the admin API.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { shared } from '../samples/sets.mjs';
import { Admin } from './lib/admin.mjs';
import { Cluster } from './lib/cluster.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { Tenant, chat, edgesReady, post } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const cluster = await Cluster.start({ after }, { nodes: 1, edges: 1, initArgs: ['--web-port', '0'] });

/** An entry of the LiteLLM map, from dollars per million tokens. */
const entry = (input, output, more) => ({
    litellm_provider: 'openai', mode: 'chat', input_cost_per_token: `${input}e-6`, output_cost_per_token: `${output}e-6`, ...more,
});
const claude = (input, output, more) => entry(input, output, { litellm_provider: 'anthropic', ...more });
const many = (n, prices) => Object.fromEntries(Array.from({ length: n }, (_, i) => [`filler-with-a-long-name-${i}`, prices]));

/** @param {object|string|Buffer} content */
function written(content, name = 'map.json') {
    const file = join(cluster.dir, name);
    writeFileSync(file, content.constructor === Object ? JSON.stringify(content) : content);
    return file;
}

const price = (...args) => cluster.ctl('price', ...args);
const tryPrice = (...args) => cluster.tryCtl('price', ...args);
const argsForPeople = (...args) => ['price', ...args, '--config', cluster.dir];
const forPeople = (...args) => run(program('holdfastctl'), argsForPeople(...args), { check: false });
const load = (map, ...args) => price('import', written(map), ...args);
const catalogue = async () => (await price('list')).prices;
const said = ({ warnings = [], notices = [] }) => [...warnings, ...notices].join('\n');
const changesOf = ({ changes }) => changes.map(({ model, change, in_use: inUse }) => `${change} ${model}${inUse ? ' in use' : ''}`);

/** { input: '0.15', 'input priority': '0.30', 'input 200000': ... } */
const pricesOf = async (model) => Object.fromEntries((await price('show', model)).points.map((point) =>
    [[point.unit, point.class !== 'standard' && point.class, point.above].filter(Boolean).join(' '), point.dollars_per_million]));

const acme = await Tenant.create(cluster, 'acme', { deposit: '100' });
const key = await acme.key('k');
const call = (model) => post(cluster.edgeUrl(1), key.api_key, chat(model));

test('set_makes_the_first_catalogue_and_calls_pay_its_price', async () => {
    assert.match((await tryPrice('rollback')).stderr, /no earlier version/);
    assert.equal((await price('set', ' house ', '--input', '0', '--output', '0', '--per-request', '$0.25')).version, 1);
    await edgesReady(cluster);
    assert.equal((await call('house')).headers['x-holdfast-request-cost'], '0.25');
    assert.match(said(await price('set', 'gift', '--input', '0', '--output', '0')), /no budget limits/);
    const free = await until('the edge to know the model', async () => {
        const answer = await call('gift');
        return answer.status === 200 && answer;
    });
    assert.equal(Number(free.headers['x-holdfast-request-cost']), 0);
});

test('set_reads_prices_as_providers_print_them', async () => {
    const typed = (text) => tryPrice('set', 'new', '--input', text, '--output', '1', '--dry-run');
    for (const [text, read, warning = /^$/] of [
        ['0.15', '0.15'], ['$0.15', '0.15'], [' $ 0.150\u00a0', '0.15'], ['$3 / MTok', '3.00'], ['$2.50/1M tokens', '2.50'],
        ['0.1 per million', '0.10'], ['123.456789012345', '123.456789012345'], ['.50', '0.50', /shell turns \$2\.50/],
        ['1.5e-07', '0.00000015', /price of one token.*mean 0\.15\?/], ['0.0006', '0.0006', /mean 600\.00/], ['150000', '150000.00', /more than any/],
    ]) {
        const { json } = await typed(text);
        assert.equal(json.changes[0].prices[0].new, read, text);
        assert.match(said(json), warning, text);
    }
    for (const [text, why] of [['0,15', /no comma/], ['bash.15', /shell/], ['-1', /per million/], ['3/1K', /per million/], ['€3', /dollars/], ['', /dollars/]]) {
        const { status, stderr } = await typed(text);
        assert.equal(status, 2, text);
        assert.match(stderr, why);
    }
    for (const [args, why] of [[[], /give a price/], [['--input', '1'], /give --output/], [['--output', '1'], /give --input/],
        [['--max-output', '9'], /give --input and --output/], [['--input', '1', '--output', '1', '--class', 'flex'], /usual prices first/]]) {
        assert.match((await tryPrice('set', 'new', ...args)).stderr, why);
    }
    assert.equal((await tryPrice('show', 'new')).status, 1);
    assert.equal((await price('set', 'my-embedding', '--input', '0.02')).added, 1);
});

test('set_gives_the_rows_that_an_import_of_the_new_prices_gives', async () => {
    const map = (by) => ({
        'claude-wren': claude(3 * by, 15, {
            max_output_tokens: 1000 * by, provider_specific_entry: { fast: 6, us: 1.1 },
            input_cost_per_token_above_200k_tokens: `${6 * by}e-6`, input_cost_per_token_batches: `${1.5 * by}e-6`,
        }),
        'claude-wren@20250101': claude(3, 15),
        'claude-wren@default': claude(3, 15),
        'gpt-tern': entry(2, 8 * by, { cache_read_input_token_cost: '0.5e-6', output_cost_per_token_flex: `${4 * by}e-6`, output_cost_per_token_ultrafast: `${40 * by}e-6`,
            input_cost_per_token_ultrafast: '10e-6' }),
        ...(by > 1 && { 'claude-new': claude(1, 5), 'gpt-new': entry(1, 5, { cache_read_input_token_cost: '0.1e-6' }) }),
    });
    await load(map(2));
    const wanted = await catalogue();
    await load(map(1));
    const set = await price('set', 'claude-wren', '--input', '6', '--max-output', '2000');
    assert.deepEqual(changesOf(set), ['', '@fast', '@fast+us', '@us'].map((option) => `changed claude-wren${option}`));
    assert.deepEqual(set.changes[0].prices[0], { unit: 'input', class: 'standard', above: 0, old: '3.00', new: '6.00' });
    assert.deepEqual(set.changes[0].max_output, { old: 1000, new: 2000 });
    await price('set', 'gpt-tern', '--output', '16');
    await price('set', 'claude-new', '--input', '1', '--output', '5');
    const { version } = await price('set', 'gpt-new', '--input', '1', '--output', '5', '--cached-input', '0.1');
    assert.deepEqual(await catalogue(), wanted);

    assert.equal((await price('set', 'gpt-new', '--input', '1')).version, version, 'no change makes no version');
    assert.match(said(await price('set', 'gpt-new', '--input', '3')), /stay: cache_read \$0\.10$/);
    await price('set', 'gpt-new', '--input', '9', '--class', 'priority');
    await price('set', 'gpt-new', '--input', '6', '--output', '6', '--above', '100000');
    assert.deepEqual(await pricesOf('gpt-new'), {
        input: '3.00', output: '5.00', cache_read: '0.10', 'input 100000': '6.00', 'output 100000': '6.00', 'cache_read 100000': '0.20',
        'input priority': '9.00', 'output priority': '10.00', 'cache_read priority': '0.30',
        'input priority 100000': '18.00', 'output priority 100000': '12.00', 'cache_read priority 100000': '0.60',
    });
});

test('the_row_of_a_region_has_the_batch_prices_of_its_model', async (t) => {
    const table = 'model claude-wren\n input 4 output 20\n batch times 0.5\n @us times 1.1\n';
    const litellm = { 'claude-wren': claude(4, 20, { provider_specific_entry: { us: 1.1 } }) };
    const plain = 'model wren\n input 4 output 20\n batch times 0.5\n';
    for (const [way, model, ...commands] of [
        ['built_in', 'claude-opus-5-5', () => price('import', '--built-in')],
        ['table', 'claude-wren', () => load(table)],
        ['litellm', 'claude-wren', () => load(litellm)],
        ['set_of_the_row', 'wren', () => load(plain), () => price('set', 'wren@us', '--input', '4.4', '--output', '22')],
        ['set_of_the_model', 'claude-wren', () => load(table.replace('input 4', 'input 8')), () => price('set', 'claude-wren', '--input', '4')],
    ]) {
        await t.test(way, async () => {
            for (const command of commands) {
                await command();
            }
            const us = await pricesOf(`${model}@us`);
            assert.deepEqual([us.input, us.output, us['input batch'], us['output batch']], ['4.40', '22.00', '2.20', '11.00']);
        });
    }
});

test('set_like_copies_a_model_with_its_options_and_then_changes_the_copy', async () => {
    await price('import', '--built-in');
    const family = async (name) => (await catalogue()).filter(({ model }) => model.split('@')[0] === name)
        .map(({ model, ...row }) => ({ option: model.slice(name.length), ...row }));
    for (const [old, rows] of [['claude-opus-5-6', 4], ['gpt-6.3-astra', 2], ['gemini-2.5-flash', 2], ['rerank-v3.5', 1]]) {
        assert.equal((await price('set', `${old}-next`, '--like', old)).added, rows);
        assert.deepEqual(await family(`${old}-next`), await family(old));
    }

    const change = ['--input', '8', '--max-output', '1000'];
    assert.match(said(await price('set', 'claude-opus-5-6-next', '--like', 'claude-fable-5-2', ...change, '--output', '50')), /^$/);
    assert.match(said(await price('set', 'claude-opus-6', '--like', 'claude-opus-5-6', ...change)), /stay: cache_read \$0\.20$/);
    assert.equal((await pricesOf('claude-opus-5-6-next@fast')).output, '100.00');
    assert.equal((await pricesOf('claude-opus-5-6')).input, '4.00');
    await price('set', 'claude-opus-5-6', ...change);
    assert.deepEqual(await family('claude-opus-6'), await family('claude-opus-5-6'));

    for (const [model, old, why] of [['new', 'gpt-0', /--like gpt-0: the catalogue has no such model/],
        ['new', 'GPT-4o', /has gpt-4o, and letter case counts/], ['n'.repeat(125), 'claude-opus-6', /longer than 128 bytes/]]) {
        const { status, stderr } = await tryPrice('set', model, '--like', old);
        assert.equal(status, 2);
        assert.match(stderr, why);
    }
});

test('set_names_the_rows_that_calls_may_find_instead', async () => {
    await load({ small: entry(1, 2), 'azure/small': entry(1, 2) });
    assert.match(said(await price('set', 'small', '--input', '3')), /keep their prices: azure\/small/);
    assert.match(said(await price('set', 'Small', '--input', '3', '--output', '4')), /the catalogue has small\. Letter case counts/);
    assert.match((await tryPrice('set', 'SMALL', '--input', '3')).stderr, /letter case counts/);
});

test('merge_adds_and_changes_and_drops_nothing', async () => {
    await load({ kept: entry(1, 2), 'claude-wren': claude(3, 15, { max_output_tokens: 99, provider_specific_entry: { us: 1.1 } }) });
    const made = await load({ house: entry(0.2, 0.6), 'claude-wren': claude(4, 20) }, '--merge');
    assert.deepEqual(changesOf(made).map((line) => line.replace(' in use', '')).sort(), ['added house', 'changed claude-wren', 'changed claude-wren@us']);
    assert.deepEqual((await catalogue()).map((row) => [row.model, row.input, row.max_output]),
        [['claude-wren', '4.00', 99], ['claude-wren@us', '4.40', 99], ['house', '0.20', null], ['kept', '1.00', null]]);
});

test('an_import_that_drops_models_lists_those_in_use_first_and_asks_on_a_terminal', async (t) => {
    const whole = { ...many(30, entry(1, 2)), 'used-and-dropped': entry(1, 2), 'used-and-changed': entry(1, 2), thrifty: entry(1, 2) };
    const { version } = await load(whole);
    const other = await Tenant.create(cluster, 'other');
    await other.budget('org', null, '5', '--mode', 'auto_downgrade', '--downgrade-to', 'thrifty');
    for (const model of ['used-and-dropped', 'used-and-changed']) {
        await until('the edge to know the model', async () => (await call(model)).status === 200);
    }
    await until('the usage', async () => (await acme.ctl('usage', '--model', 'used-and-changed')).usage[0]?.calls > 0);
    const file = written({ 'used-and-changed': entry(1.5, 2), another: entry(1, 2) });

    const dry = await price('import', file, '--dry-run');
    assert.deepEqual([dry.compared, dry.added, dry.changed, dry.dropped, dry.changes.length], [true, 1, 1, 32, 34]);
    assert.deepEqual(changesOf(dry).slice(0, 4),
        ['dropped thrifty in use', 'dropped used-and-dropped in use', 'changed used-and-changed in use', 'dropped filler-with-a-long-name-0']);
    assert.match((await forPeople('import', file, '--dry-run')).stderr,
        /^in use, dropped:\n +thrifty.*in use, changed:\n +used-and-changed\n +input +\$1\.00 -> \$1\.50\n.*and 20 more.*added:\n +another.*warning: 32 models.*--merge/s);
    const alone = await run(program('holdfastctl'), ['price', 'import', file, '--dry-run', '--json', '--config', join(cluster.dir, 'none')]);
    assert.deepEqual([alone.json.compared, alone.json.rows], [false, 2]);
    assert.match(alone.stderr, /could not compare/);

    await t.test('on_a_terminal', { skip: !existsSync('/usr/bin/script') && 'script(1) is not installed' }, async () => {
        async function answering(line, ...args) {
            const command = [program('holdfastctl'), ...argsForPeople('import', file, ...args)].map((word) => `'${word}'`).join(' ');
            const child = spawn('/usr/bin/script', ['-qec', command, '/dev/null']);
            let output = '';
            child.stdout.on('data', (bytes) => {
                output += bytes;
                if (output.endsWith('[y/N] ')) {
                    child.stdin.write(line);
                }
            });
            const [status] = await once(child, 'close');
            return [status, output.includes('[y/N]'), (await price('list')).version - version];
        }
        assert.deepEqual(await answering('\n'), [1, true, 0]);
        assert.deepEqual(await answering('y\n'), [0, true, 1]);
        await price('rollback');
        assert.deepEqual(await answering('\n', '--yes'), [0, false, 3]);
        await price('rollback');
    });
    const script = await tryPrice('import', file);
    assert.deepEqual([script.status, script.json.dropped], [0, 32]);
    assert.match(script.stderr, /^warning: 32 models .*in use: thrifty, used-and-dropped/);
});

test('rollback_makes_a_new_version_with_the_rows_of_an_earlier_one', async () => {
    const { version } = await load(many(700, entry(1, 2)), '--source', 'first');
    const first = await catalogue();
    await price('set', 'extra', '--input', '1', '--output', '2');
    const second = await catalogue();
    assert.deepEqual(changesOf(await price('rollback', '--dry-run')), ['dropped extra']);
    assert.equal((await price('rollback')).version, version + 2);
    assert.deepEqual(await catalogue(), first);
    await price('rollback');
    assert.deepEqual(await catalogue(), second);
    await price('rollback', '--to', '1');
    assert.deepEqual((await catalogue()).map((row) => row.model), ['house']);
    assert.match((await tryPrice('rollback', '--to', '999')).stderr, new RegExp(`earlier ones are 1 to ${version + 3}`));
    const { versions } = await price('versions');
    assert.equal(versions.length, version + 4);
    assert.ok(Date.parse(versions[0].time) >= Date.parse(versions[1].time));
    assert.deepEqual(versions.slice(0, 5).map((one) => [one.version - version, one.rows, one.active, one.source]), [
        [4, 1, true, 'rollback to 1'], [3, 701, false, `rollback to ${version + 1}`], [2, 700, false, `rollback to ${version}`],
        [1, 701, false, 'set extra'], [0, 700, false, 'first']]);
});

test('operators_at_the_same_time_lose_no_change', async () => {
    await load({ ...many(2000, entry(1, 2)), a: entry(1, 2) }); // several commands for each version
    const units = ['input', 'output', 'reasoning', 'image-output', 'image-input'];
    await Promise.all(units.map((unit, i) => price('set', 'a', `--${unit}`, `${10 + i}`, '--timeout', '60')));
    assert.deepEqual(await pricesOf('a'), { input: '10.00', output: '11.00', reasoning: '12.00', image_output: '13.00', image_input: '14.00' });
    const files = [1, 2, 3].map((n) => written(many(2000, entry(n, 2)), `${n}.json`));
    await Promise.all(files.map((file) => price('import', file, '--source', 'the same', '--timeout', '60')));
    assert.equal(new Set((await catalogue()).map((row) => row.input)).size, 1, 'the rows are those of one file');
});

test('files_are_read_as_people_save_them_and_a_wrong_unit_is_refused', async () => {
    const text = '{\n"café": {"input_cost_per_token": 1e-06,\n"output_cost_per_token": 2e-06}\n}\n';
    const dry = (content) => tryPrice('import', written(content), '--dry-run', '--merge');
    const utf16 = Buffer.from(`\ufeff${text}`, 'utf16le');
    for (const content of [text, `\ufeff${text}`, text.replaceAll('\n', '\r\n'), text.replaceAll('\n', '\r'), utf16, Buffer.from(utf16).swap16()]) {
        const [{ model, prices }] = (await dry(content)).json.changes;
        assert.deepEqual([model, prices.map((one) => one.new)], ['café', ['1.00', '2.00']]);
    }
    const perMillion = /house: \w+ is the price of one token.*million.*price set/;
    for (const [content, why] of [
        [Buffer.from(text, 'latin1'), /line 2 is not UTF-8/],
        [text.replace('"café":', '"café"').replaceAll('\n', '\r\n'), /line 2, column 8/],
        [{ house: { input_cost_per_token: 0.15, output_cost_per_token: 0.6 } }, /\$0\.15 .* Write 0\.15e-6/],
        [{ house: { input_cost_per_token: 15, output_cost_per_token: 75 }, ...many(9, entry(1, 2)) }, perMillion],
        [{ house: entry(1, 2, { cache_read_input_token_cost: '0.075' }) }, perMillion],
        [{ house: { tiered_pricing: [{ range: [0, 9], input_cost_per_token: 0.02 }] } }, perMillion],
    ]) {
        const { status, stderr } = await dry(content);
        assert.equal(status, 2);
        assert.match(stderr, why);
    }
    const { json } = await dry({ house: { input_cost_per_token: 0.15 }, ...many(99, entry(600, 600)) });
    assert.deepEqual([json.rows, json.skipped], [99, 1]);
    assert.match(said(json), /1 entry is left out.*: house/);
    const twice = `{"m": ${JSON.stringify(entry(1, 2))}, "m": ${JSON.stringify(entry(3, 4))}}`;
    assert.match(said((await dry(twice)).json), /has m twice/);
    assert.match(said((await dry({ 'm ': entry(1, 2) })).json), /'m ' has a blank/);
    assert.match(said((await dry({ thousand: entry(150, 2500), m: entry(150, 600) })).json), /check the unit of these prices: thousand$/m);
    assert.match(said(await load({ m: entry(1, 2) }, '--dry-run')), /calls of them would be unpriced/);
    await load({ 'Llama-3': entry(1, 2) }, '--merge');
    assert.match(said(await price('list', '--match', 'llama')), /leaves out models such as Llama-3/);
});

for (const file of ['litellm_model_prices_2026-03-09.json', 'litellm_model_prices_2026-08-01.json'].map((name) => `prices/${name}`)) {
    test(`only_wrong_entries_of_a_real_map_are_left_out/${file}`, { skip: shared.skipWithout(file) }, async () => {
        const { skipped_names: skipped } = await price('import', shared.path(file), '--dry-run', '--skipped');
        const names = skipped.filter(({ reason }) => reason.includes('million')).map(({ name }) => name);
        assert.deepEqual([...new Set(names.map((name) => name.split('/')[0]))], ['wandb']);
    });
}

test('the_admin_api_lists_prices', async () => {
    const { version } = await load({ ...many(300, entry(1, 2)), last: entry(0.15, 0.6, { max_output_tokens: 7 }) });
    const { admin_token: token } = await acme.ctl('token', 'create', '--label', 'finance', '--role', 'viewer');
    const viewer = new Admin(cluster.made.web).bearer(token);
    assert.deepEqual(await viewer.ok('price/active'), { version, rows: 301 });
    const lines = (await viewer.send('price/list?format=csv')).text.trim().split('\n');
    assert.deepEqual([lines.length, lines[0], lines.at(-1)], [302, 'model,input,cache_read,output,max_input,max_output', 'last,0.15,,0.60,,7']);
    const remote = async (...args) =>
        (await run(program('holdfastctl'), ['price', ...args, '--url', viewer.url, '--json'], { env: { HOLDFAST_TOKEN: token } })).json;
    assert.deepEqual((await remote('show', 'last')).points, (await price('show', 'last')).points);
    const listed = await remote('list', '--match', 'las');
    assert.deepEqual([listed.version, listed.prices.map((row) => row.output)], [version, ['0.60']]);
});
