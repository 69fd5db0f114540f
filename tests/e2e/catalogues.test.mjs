// SPDX-License-Identifier: Apache-2.0
// Catalogues go through holdfastctl into a ledger. What the ledger then holds is compared with the
// package @pydantic/genai-prices, which gets the same data. A difference needs a stated cause.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { calcPrice, updatePrices } from '@pydantic/genai-prices';
import { sample, shared } from '../samples/sets.mjs';
import { Cluster } from './lib/cluster.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { Tenant, edgesReady, post } from './lib/tenant.mjs';

// The provider reports that 5,000 tokens were written to its cache for an hour.
const provider = createServer((request, response) => request.resume().on('end', () => {
    response.setHeader('content-type', 'application/json').end(JSON.stringify({
        type: 'message',
        content: [{ type: 'text', text: 'The Danube.' }],
        usage: { input_tokens: 10, output_tokens: 20, cache_creation_input_tokens: 5000,
            cache_creation: { ephemeral_5m_input_tokens: 0, ephemeral_1h_input_tokens: 5000 } },
    }));
})).listen(0, '127.0.0.1').unref();
await once(provider, 'listening');

const AT = '2026-08-21T12:00:00Z';
const timestamp = new Date(AT);
const cluster = Cluster.make({ after }, { nodes: 1, edges: 1, providerUrl: `http://127.0.0.1:${provider.address().port}/v1` });
await cluster.init();
await cluster.startNode(1);
await cluster.leader();

/** Tokens of a call by Holdfast's units: each token is counted once. */
const SHAPES = {
    short: { input: 1000, output: 500 },
    'at the tier': { input: 200_000, output: 500 },
    long: { input: 300_000, output: 2000 },
    'cache read': { input: 100, cache_read: 20_000, output: 500 },
    'long cache read': { input: 100, cache_read: 300_000, output: 500 },
    'cache write': { input: 100, cache_write: 20_000, output: 500 },
    'hour write': { input: 100, cache_write: 1000, cache_write_1h: 20_000, output: 500 },
    'long hour write': { input: 100, cache_write: 100_000, cache_write_1h: 200_000, output: 500 },
    reasoning: { input: 1000, output: 500, reasoning: 4000 },
};
const FALLBACK = { cache_read: 'input', cache_write: 'input', cache_write_1h: 'cache_write', reasoning: 'output' };
const inputOf = (units) => units.input + (units.cache_read ?? 0) + (units.cache_write ?? 0) + (units.cache_write_1h ?? 0);

/** Dollars at the standard class, by the rule of proto/rules/price.h. */
function ourCost(points, units) {
    const priceOf = (unit) => points.findLast((p) => p.class === 'standard' && p.unit === unit && inputOf(units) > p.above)
        ?.nanos_per_giga ?? (FALLBACK[unit] ? priceOf(FALLBACK[unit]) : 0);
    return Object.entries({ ...units, request: 1 }).reduce((sum, [unit, n]) => sum + n * Number(priceOf(unit)), 0) / 1e18;
}

function theirCost(prices, units) {
    const own = { id: 'p', name: 'p', api_pattern: '', models: [{ id: 'm', match: { equals: 'm' }, prices }] };
    return calcPrice({
        input_tokens: inputOf(units),
        cache_read_tokens: units.cache_read ?? 0,
        cache_write_tokens: (units.cache_write ?? 0) + (units.cache_write_1h ?? 0),
        cache_write_1h_tokens: units.cache_write_1h ?? 0,
        output_tokens: units.output + (units.reasoning ?? 0),
        output_reasoning_tokens: units.reasoning ?? 0,
    }, 'm', { provider: own, timestamp }).total_price;
}

const baseOf = (price) => price?.base ?? price;
const times = (price, by) => (price.tiers
    ? { base: price.base * by, tiers: price.tiers.map((tier) => ({ ...tier, price: tier.price * by })) } : price * by);
/** The price with the tiers of the input. */
const following = (p, key) => ({ [key]: times(p.input_mtok, p[key] / baseOf(p.input_mtok)) });
const lacksTier = (p, key) => p.input_mtok?.tiers && typeof p[key] === 'number';

/** Why Holdfast may differ. Each cause changes the package's prices, and then the costs must be equal. */
const CAUSES = {
    'a write of $0 is input': (p) => p.cache_write_mtok === 0 && { cache_write_mtok: p.input_mtok },
    'a write costs 1.25 times the input': (p, name) => /claude|gpt-5[.-]6/.test(name) && !p.cache_write_mtok
        && { cache_write_mtok: times(p.input_mtok, 1.25) },
    'a write for an hour costs twice the input': (p, name) => /claude/.test(name)
        && !(baseOf(p.cache_write_1h_mtok) >= baseOf(p.cache_write_mtok)) && { cache_write_1h_mtok: times(p.input_mtok, 2) },
    'GPT writes for 12 hours at 2.5 times the input': (p, name) => /gpt-(5[.-]6|6)/.test(name) && !p.cache_write_1h_mtok
        && { cache_write_1h_mtok: times(p.input_mtok, 2.5) },
    'Anthropic reads its cache for a tenth': (p, name) => name.startsWith('anthropic/') && !p.cache_read_mtok
        && { cache_read_mtok: times(p.input_mtok, 0.1) },
    'a tier also raises the output': (p) => lacksTier(p, 'output_mtok') && following(p, 'output_mtok'),
    'a tier also raises a cache read': (p) => lacksTier(p, 'cache_read_mtok') && following(p, 'cache_read_mtok'),
    'a tier also raises a write for an hour': (p) => lacksTier(p, 'cache_write_1h_mtok') && following(p, 'cache_write_1h_mtok'),
    'each call of a search model pays for a search': (p, name, points) => /-search-/.test(name) && !p.requests_kcount
        && { requests_kcount: Number(points.find((point) => point.unit === 'request')?.nanos_per_giga ?? 0) / 1e15 },
};

/** Imports a file. Returns its rows, and the reasons as a person reads them. */
async function imported(file) {
    const report = await cluster.ctl('price', 'import', file, '--at', AT);
    const { prices } = await cluster.ctl('price', 'list');
    const plain = await run(program('holdfastctl'), ['price', 'import', file, '--at', AT, '--dry-run', '--skipped']);
    const reasons = new Map([...plain.stdout.matchAll(/^no price for (\S+): (.+)$/gm)].map((m) => [m[1], m[2]]));
    return { report, plain, reasons, rows: new Map(prices.map((row) => [row.model, row.points])) };
}

/** @param {{row: string, name: string, prices: object}[]} models name: with its provider */
function compare(t, { rows, reasons }, models) {
    const counts = {};
    const count = (what) => { counts[what] = (counts[what] ?? 0) + 1; };
    const equal = (a, b) => Math.abs(a - b) < 1e-9;
    const wrong = [];
    for (const { row, name, prices } of models) {
        const points = rows.get(row);
        if (!points) {
            assert.ok(reasons.has(row), `${row} has neither a price nor a reason`);
            count(`names without a price: ${reasons.get(row)}`);
            continue;
        }
        count('names with a price');
        for (const [shape, units] of Object.entries(SHAPES)) {
            const ours = ourCost(points, units);
            let [changed, theirs, why] = [prices, theirCost(prices, units), 'equal'];
            for (const [cause, change] of equal(ours, theirs) ? [] : Object.entries(CAUSES)) {
                changed = { ...changed, ...change(changed, name, points) };
                const next = theirCost(changed, units);
                [theirs, why] = [next, equal(next, theirs) ? why : cause];
            }
            count(`costs: ${why}`);
            if (!equal(ours, theirs)) {
                wrong.push(`${row}, ${shape}: ${ours}, not ${theirs}`);
            }
        }
    }
    Object.entries(counts).sort().forEach(([what, n]) => t.diagnostic(`${n} ${what}`));
    assert.deepEqual(wrong, []);
    return counts;
}

// ---- genai-prices ----

const MAKERS = ['openai', 'anthropic', 'google', 'x-ai', 'deepseek', 'mistral'];
const spelled = (rule) => rule.or?.flatMap(spelled) ?? (rule.equals ? [rule.equals] : []);

/** Each name of the makers, and each bare row that the package gives to one of them, unless it is another product. */
function genaiModels(data, rows) {
    // This gives the package its data at once. It fetches only if it is asked to.
    updatePrices(({ setProviderData }) => setProviderData(data));
    const find = (name, providerId) => calcPrice({}, name, { providerId, timestamp });
    const models = new Map();
    const add = (row, found) => found && MAKERS.includes(found.provider.id)
        && models.set(row, { row, name: `${found.provider.id}/${found.model.id}`, prices: found.model_price });
    for (const { id, models: own } of data.filter((each) => MAKERS.includes(each.id))) {
        for (const model of own) {
            const names = [model.id, ...spelled(model.match)];
            const priced = rows.has(`${id}/${model.id}`);
            add(`${id}/${model.id}`, { provider: { id }, model, model_price: model.prices });
            for (const name of priced ? names : []) {
                add(`${id}/${name}`, find(name, id));
                add(name, find(name));
            }
        }
    }
    [...rows.keys()].filter((row) => !/\/|:free$|@video$|distill|-qwen/i.test(row)).forEach((row) => {
        const found = find(row);
        add(row, Object.keys(found?.model_price ?? {}).length > 0 && found);
    });
    return [...models.values()];
}

const tiered = (base, price) => ({ base, tiers: [{ start: 200_000, price }] });
const listed = (id, prices, match = { equals: id }) => ({ id, match, prices });
const SAMPLE = [
    { id: 'anthropic', model_match: { contains: 'claude' }, models: [
        listed('claude-tern-2-latest', {
            input_mtok: tiered(4, 8), output_mtok: tiered(20, 30), cache_read_mtok: tiered(0.4, 0.8),
            cache_write_mtok: tiered(5, 10), cache_write_1h_mtok: tiered(8, 16), web_searches_kcount: 10,
        }, { starts_with: 'claude-tern-2' }),
        listed('claude-wren', { input_mtok: 1, output_mtok: 5 })] },
    { id: 'google', model_match: { contains: 'gemini' }, models: [
        listed('claude-tern-2', { input_mtok: 4.4, output_mtok: 22, cache_write_mtok: 5.5 }),
        listed('gemini-kite', { input_mtok: tiered(1, 2), output_mtok: 4, cache_read_mtok: 0.1, output_reasoning_mtok: tiered(6, 9) }),
        listed('gemini-gift', {})] },
    { id: 'openai', model_match: { starts_with: 'gpt-' }, models: [
        listed('gpt-9', [{ prices: { input_mtok: 9, output_mtok: 9 } },
            { constraint: { start_date: '2026-07-01' }, prices: { input_mtok: 2, output_mtok: 8, input_video_mtok: 3, output_video_mtok: 9 } }],
        { or: [{ equals: 'gpt-9' }, { regex: '^gpt-9-\\d{4}$' }] })] },
    { id: 'shop', models: ['claude-tern-2-20260101', 'gpt-9-0101', 'gpt-8', 'openai/gpt-9-0202']
        .map((id) => listed(id, { input_mtok: 0.5, output_mtok: 0.5 })) },
].map((each) => ({ name: each.id, api_pattern: 'none', ...each }));

function written(name, data) {
    const file = join(cluster.dir, name);
    writeFileSync(file, JSON.stringify(data));
    return file;
}

test('F30_a_sample_of_genai_prices_agrees_with_its_package', async (t) => {
    const made = await imported(written('sample.json', SAMPLE));
    const counts = compare(t, made, genaiModels(SAMPLE, made.rows));
    assert.equal(counts['names with a price'], 12);
    for (const [name, maker] of [['claude-tern-2', 'anthropic/claude-tern-2-latest'], ['gpt-9-0101', 'openai/gpt-9'],
        ['claude-tern-2-20260101', 'anthropic/claude-tern-2-latest'], ['openai/gpt-9-0202', 'openai/gpt-9']]) {
        assert.deepEqual(made.rows.get(name), made.rows.get(maker), name);
    }
    assert.match(made.reasons.get('gpt-8'), /only a reseller/);
    assert.ok(made.rows.has('shop/gpt-8') && !made.rows.has('gpt-8'));
    assert.deepEqual([made.report.unmetered, made.report.unknown], [{ output_video_mtok: 1 }, {}]);
    assert.equal((await cluster.ctl('price', 'show', 'gpt-9@video')).points[0].dollars_per_million, '3.00');
});

test('a_name_that_needs_its_provider_gets_a_row_as_an_example', async () => {
    const file = written('hosts.json', ['east', 'west'].map((id, i) => ({ id, models: [listed('qwen/qwen3-8b', { input_mtok: 1 + i, output_mtok: 3 })] })));
    const dry = (...args) => run(program('holdfastctl'), ['price', 'import', file, '--dry-run', ...args]);
    assert.match((await dry()).stderr, /PROVIDER\/MODEL\n.* qwen\/qwen3-8b has a price as east\/qwen\/qwen3-8b.*price list --match/s);
    assert.match((await dry('--skipped')).stdout, /^no price for qwen\/qwen3-8b: .* PROVIDER\/MODEL; see east\/qwen\/qwen3-8b$/m);
});

test('a_model_of_your_own_is_priced_as_the_manual_says', async () => {
    const manual = readFileSync(new URL('../../docs/providers/catalogues.md', import.meta.url), 'utf8');
    const [map, providers] = [...manual.matchAll(/```json\n(.*?)```/gs)].map(([, lines]) => lines);
    for (const own of [map, providers]) {
        const { rows } = await imported(written('own.json', JSON.parse(own)));
        const costs = ['my-model', 'my-free-model'].map((name) => ourCost(rows.get(name), { input: 1e6, output: 1e6 }).toFixed(9));
        assert.deepEqual(costs, ['0.800000000', '0.000000000']);
    }
});

test('price_show_explains_a_unit_that_is_no_token', async () => {
    await cluster.ctl('price', 'import', written('sample.json', SAMPLE));
    const show = (model) => run(program('holdfastctl'), ['price', 'show', model, '--config', cluster.dir]);
    const { stdout, stderr } = await show('claude-tern-2');
    assert.match(stdout, /^web_search +standard +0 +10000\.00$/m);
    assert.equal(stderr, 'web_search: $10000.00 is the price of a million searches; one costs $0.01\n');
    assert.equal((await show('claude-wren')).stderr, '');
});

test('F30_claude_is_charged_its_makers_price_from_the_live_format', async () => {
    const prices = { input_mtok: 3, output_mtok: 15, cache_read_mtok: 0.3, cache_write_mtok: 3.75, cache_write_1h_mtok: 6, web_searches_kcount: 10 };
    await cluster.ctl('price', 'import', written('live.json', [
        { id: 'anthropic', model_match: { contains: 'claude' }, models: [listed('claude-sonnet-4-5', prices, { starts_with: 'claude-sonnet-4-5' })] },
        { id: 'shop', models: [listed('claude-sonnet-4-5-20250929', { input_mtok: 1, output_mtok: 1 })] }]));
    await cluster.startEdge(1);
    await edgesReady(cluster);
    const key = await (await Tenant.create(cluster, 'live', { deposit: '10' })).key('k');
    const content = [{ type: 'text', text: 'six beams '.repeat(2400), cache_control: { type: 'ephemeral', ttl: '1h' } }];
    for (const name of ['claude-sonnet-4-5', 'claude-sonnet-4-5-20250929']) {
        const answer = await post(cluster.edgeUrl(1), key.api_key, { model: name, max_tokens: 1000, messages: [{ role: 'user', content }] },
            { path: '/v1/messages' });
        assert.deepEqual([answer.status, answer.headers['x-holdfast-request-cost']], [200, '0.03033'], name);
    }
});

const GENAI = 'prices/genai_prices_v2_2026-08-21.json';
test('F30_the_live_file_of_genai_prices_agrees_with_its_package', { skip: shared.skipWithout(GENAI) }, async (t) => {
    const made = await imported(shared.path(GENAI));
    const counts = compare(t, made, genaiModels(JSON.parse(readFileSync(shared.path(GENAI), 'utf8')), made.rows));
    assert.ok(counts['names with a price'] > 700);
    assert.deepEqual(made.report.unknown, {});
    for (const name of ['claude-sonnet-4-5-20250929', 'claude-haiku-4-5-20251001', 'claude-opus-4-5-20251101', 'claude-opus-5']) {
        assert.deepEqual(made.rows.get(name), made.rows.get(`anthropic/${name.replace(/-\d{8}$/, '')}`), name);
    }
});

// ---- LiteLLM ----

const LITELLM_MAKERS = /^(openai|text-completion-openai|anthropic|gemini|vertex_ai-(language|embedding|anthropic).*|xai|deepseek|mistral|codestral)$/;
const KEYS = {
    input_cost_per_token: 'input_mtok',
    output_cost_per_token: 'output_mtok',
    input_cost_per_token_cache_hit: 'cache_read_mtok',
    cache_read_input_token_cost: 'cache_read_mtok',
    cache_creation_input_token_cost: 'cache_write_mtok',
    cache_creation_input_token_cost_above_1hr: 'cache_write_1h_mtok',
    output_cost_per_reasoning_token: 'output_reasoning_mtok',
};

/** The package cannot read the map, so it gets each entry's numbers under its own keys. */
function litellmModels(map) {
    return Object.entries(map).filter(([, entry]) => LITELLM_MAKERS.test(entry.litellm_provider)).map(([row, entry]) => {
        const prices = {};
        for (const [key, theirs] of Object.entries(KEYS)) {
            const tiers = Object.keys(entry).map((name) => new RegExp(`^${key}_above_(\\d+)k_tokens$`).exec(name)).filter(Boolean)
                .map(([name, thousands]) => ({ start: thousands * 1000, price: entry[name] * 1e6 }));
            if (tiers.length > 0) {
                prices[theirs] = { base: (entry[key] ?? entry.input_cost_per_token) * 1e6, tiers };
            } else if (key in entry) {
                prices[theirs] = entry[key] * 1e6;
            }
        }
        return { row, name: `${entry.litellm_provider}/${row}`, prices };
    });
}

test('F30_unknown_members_drop_no_model_and_are_named', async (t) => {
    const map = {
        'claude-wren': { litellm_provider: 'anthropic', mode: 'chat', input_cost_per_token: 1e-6, output_cost_per_token: 5e-6,
            ocr_cost_per_page: 6e-6, moon_phase: { full: 2 }, supports_anything: true },
        'gpt-gift': { litellm_provider: 'openai', mode: 'chat' },
    };
    const file = written('map.json', map);
    const made = await imported(file);
    compare(t, made, litellmModels(map));
    assert.deepEqual([made.report.unmetered, made.report.unknown], [{ ocr_cost_per_page: 1 }, { moon_phase: 1 }]);
    assert.deepEqual([made.report.derived, made.report.derived_rows, made.report.rounded_up], [8, 1, []]);
    const plain = await run(program('holdfastctl'), ['price', 'import', file, '--dry-run']);
    assert.match(plain.stdout, /^derived +8$/m);
    assert.match(plain.stderr, /--skipped lists each.*not metered: ocr_cost_per_page.*not read: moon_phase/s);
});

for (const [set, file, least] of [[sample, 'prices/litellm_map.json', 6], [shared, 'prices/litellm_model_prices_2026-08-01.json', 401]]) {
    test(`F30_the_litellm_map_agrees_with_the_package/${set.name}`, { skip: set.skipWithout(file) }, async (t) => {
        const counts = compare(t, await imported(set.path(file)), litellmModels(JSON.parse(readFileSync(set.path(file), 'utf8'))));
        assert.ok(counts['names with a price'] >= least);
    });
}
