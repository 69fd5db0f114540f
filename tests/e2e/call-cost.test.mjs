// SPDX-License-Identifier: Apache-2.0
// F123: a call is found by the request ID that its SDK exposes, and its lines add up to its charge.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { GoogleGenAI } from '@google/genai';
import { toFile } from 'openai';
import { Admin } from './lib/admin.mjs';
import { Batches, INPUT, OUTPUT } from './lib/batches.mjs';
import { DESKTOP, WITH_DASHBOARD, assertAccessible, launchBrowser, visit } from './lib/dashboard.mjs';
import { Port, uuidText } from './lib/port.mjs';
import { openFixture } from './lib/released.mjs';
import { SOURCE, Tenant, UNIT, chat, importPrices, nanos, post, priced } from './lib/tenant.mjs';
import { screenOf } from './lib/terminal.mjs';
import { until } from './lib/wait.mjs';

const LIST = { input_cost_per_token: '2.5e-6', output_cost_per_token: '1e-5' };
const models = {
    plain: priced(LIST), spare: priced(LIST), dear: priced(LIST), chatty: priced(LIST), gem: priced(LIST),
    rich: priced({ ...LIST, cache_read_input_token_cost: '2.5e-7', cache_creation_input_token_cost: '3.125e-6',
        input_cost_per_token_above_200k_tokens: '5e-6', input_cost_per_token_flex: '1.25e-6', input_cost_per_request: '0.001',
        search_context_cost_per_query: { search_context_size_medium: '0.01' } }),
    odd: priced({ input_cost_per_token: '1.4e-10', output_cost_per_token: '3.3e-10' }),
};
const rig = await Batches.start({ after }, { ...WITH_DASHBOARD, nodes: 1, edges: 2, models, prepare({ dir, providerUrl }) {
    for (const conf of ['edge-1.conf', 'edge-2.conf']) {
        appendFileSync(join(dir, conf), `
[provider down]
base_url = ${providerUrl.replace('/v1', '/down/v1')}
[route spare]
provider = down
[target spare mock]
priority = 2
[route dear]
provider = mock
price_factor = 1.1
[provider onlychat]
base_url = ${providerUrl}
dialects = chat
[route chatty]
provider = onlychat
[provider google]
base_url = ${providerUrl}
dialects = gemini
[route gem]
provider = google
`);
    }
} });
const { cluster } = rig;
const acme = await Tenant.create(cluster, 'acme', { deposit: '100', args: ['--fee-ppm', '50000', '--allow-provider-cost', 'yes', '--overrun-limit', '0'] });
const other = await Tenant.create(cluster, 'other', { deposit: '1' });
const { api_key: key } = await acme.key('app');
const { link } = await acme.ctl('web', '--role', 'viewer');
const anybody = new Admin(new URL(link).origin);
const adminOf = async (org) => anybody.bearer((await org.ctl('token', 'create', '--label', 'test')).admin_token);
const admin = await adminOf(acme);
const port = await Port.open({ after }, cluster);

/** The provider gives each response the ID that this function returns, or none. */
let nextId = () => `req_${randomBytes(12).toString('base64url')}`;
rig.meddle = async (from, response, forward) => {
    const id = nextId();
    const named = id ? { 'x-request-id': id, 'request-id': id } : {};
    if (from.url.startsWith('/down/')) {
        response.writeHead(503, { ...named, 'content-type': 'application/json' }).end('{"error":{"message":"down"}}');
        return true;
    }
    const answer = await forward();
    const { 'x-request-id': _openai, 'request-id': _anthropic, ...headers } = answer.headers;
    answer.pipe(response.writeHead(answer.statusCode, { ...headers, ...named }));
    return true;
};

async function withIds(make, run) {
    const usual = nextId;
    nextId = make;
    try {
        await run();
    } finally {
        nextId = usual;
    }
}

const search = async (id, by = admin) => (await by.ok(`calls?call=${encodeURIComponent(id)}`)).calls;

/** Waits for so many rows, and checks that the lines of each add up to its amount. */
async function rowsOf(id, n) {
    const rows = await until(`the call ${id}`, () => search(id).then((calls) => calls.length >= n && calls));
    assert.equal(rows.length, n);
    for (const { bill, spent_nanos: spent } of rows) {
        assert.equal((bill?.lines ?? []).reduce((sum, line) => sum + line.amount_nanos, 0), spent);
    }
    return rows;
}
const rowOf = async (id) => (await rowsOf(id, 1))[0];
const linesOf = ({ bill }) => bill.lines.map(({ item, quantity, price, amount }) => [item, quantity, price, amount].filter(Boolean).join(' '));

const openai = (edge) => cluster.openai(edge, key, { maxRetries: 0 });
const claude = new Anthropic({ baseURL: cluster.edgeUrl(2), apiKey: key, maxRetries: 0 });
const google = new GoogleGenAI({ vertexai: false, apiKey: key, httpOptions: { baseUrl: cluster.edgeUrl(1) } });

async function streamed(promise) {
    const { data, request_id: id } = await promise.withResponse();
    await Array.fromAsync(data);
    return id;
}

/** Each makes one call, and returns the ID as its SDK exposes it. Google's SDK only has the headers. */
const WAYS = {
    'OpenAI': async () => (await openai(1).chat.completions.create(chat('plain')))._request_id,
    'OpenAI, streamed': () => streamed(openai(2).chat.completions.create(chat('plain', { stream: true }))),
    'Responses': async () => (await openai(1).responses.create({ model: 'plain', input: 'hi', max_output_tokens: 16 }))._request_id,
    'Anthropic': async () => (await claude.messages.create(chat('plain')))._request_id,
    'Anthropic, translated and streamed': () => streamed(claude.messages.create(chat('chatty', { stream: true }))),
    'Google': async () => (await google.models.generateContent({ model: 'gem', contents: 'hi', config: { maxOutputTokens: 16 } }))
        .sdkHttpResponse.headers['x-request-id'],
    'an error of the provider': () => openai(2).chat.completions.create(chat('plain', { metadata: { mock_status: '400' } })).catch((error) => error.requestID),
};

test('F123_each_SDK_exposes_the_ID_of_the_provider_and_that_finds_the_call', async () => {
    for (const [way, call] of Object.entries(WAYS)) {
        const id = await call();
        assert.match(id, /^req_/, way);
        assert.equal((await rowOf(id)).status, way.includes('error') ? 400 : 200, way);
    }
});

test('F123_without_an_ID_of_the_provider_each_SDK_exposes_the_hold', () => withIds(() => null, async () => {
    for (const [way, call] of Object.entries(WAYS)) {
        const id = await call();
        assert.equal((await rowOf(id)).hold, id, way);
    }
}));

test('F123_the_IDs_of_20_parallel_calls_at_two_edges_find_their_own_call', async () => {
    const answers = await Promise.all(Array.from({ length: 20 }, (_, i) => post(cluster.edgeUrl(1 + i % 2), key, chat('plain', { stream: i % 4 < 2 }))));
    for (const { headers } of answers) {
        assert.equal((await rowOf(headers['x-request-id'])).hold, headers['x-holdfast-hold']);
    }
});

test('F123_after_a_failover_the_ID_finds_the_try_that_was_served', async () => {
    const { headers } = await post(cluster.edgeUrl(1), key, chat('spare'));
    const row = await rowOf(headers['x-request-id']);
    assert.deepEqual([row.spent, row.tries.map(({ provider }) => provider)], [headers['x-holdfast-request-cost'], ['down', 'mock']]);
});

test('F123_IDs_of_any_form_work_as_people_paste_them', async () => {
    for (const id of [crypto.randomUUID(), uuidText(port.newId()), '8f1c2ab39e-SJC', 'req_011CXyZ']) {
        await withIds(() => id, async () => {
            const { headers } = await post(cluster.edgeUrl(1), key, chat('plain'));
            for (const pasted of [id, ` "${id}", `, `X-Request-Id: ${id}`, `{"level":30,"requestID":"${id}","ms":12}`]) {
                assert.equal((await rowOf(pasted)).hold, headers['x-holdfast-hold'], pasted);
            }
        });
    }
});

test('F123_an_ID_finds_only_calls_that_the_reader_may_see', () => withIds(() => 'same-for-all', async () => {
    const [{ api_key: sibling }, { api_key: foreign }] = [await acme.key('sibling'), await other.key('app')];
    const holds = [];
    for (const each of [key, foreign, sibling]) {
        holds.push((await post(cluster.edgeUrl(1), each, chat('plain'))).headers['x-holdfast-hold']);
    }
    assert.deepEqual((await rowsOf('same-for-all', 2)).map(({ hold }) => hold), [holds[0], holds[2]]);
    assert.deepEqual((await search('same-for-all', anybody.bearer(sibling))).map(({ hold }) => hold), [holds[2]]);
    assert.deepEqual((await search('same-for-all', await adminOf(other))).map(({ hold }) => hold), [holds[1]]);
}));

/** Holds and settles without an edge, and returns the call's row. */
async function settled(model, body, amount = 5e9) {
    const it = { hold: port.newId(), token: randomBytes(32) };
    await port.all([['reserve', { cred: key, id: it.hold }, { token: it.token, ttl_us: 600e6, price_version: 1, candidates: [{ model, amount }] }]]);
    const units = Object.entries(body.units ?? {}).map(([unit, n]) => ({ unit: Number(unit), n }));
    await port.all([['settle', { org: acme.org }, { ...it, status: 200, ...body, units }]]);
    return rowOf(uuidText(it.hold));
}

test('F123_a_bill_has_each_unit_times_the_price_that_the_ledger_used', async () => {
    const [CACHE_WRITE, WEB_SEARCH, FLEX] = [3, 12, 2];
    const units = { [UNIT.input]: 1000, [UNIT.output]: 1800, [UNIT.cacheRead]: 20_000, [CACHE_WRITE]: 4000, [UNIT.reasoning]: 200, [UNIT.request]: 1, [WEB_SEARCH]: 2 };
    assert.deepEqual(linesOf(await settled('rich', { units })), ['input 1000 2.50 0.0025', 'output 1800 10.00 0.018', 'cache_read 20000 0.25 0.005',
        'cache_write 4000 3.125 0.0125', 'reasoning 200 10.00 0.002', 'request 1 0.001 0.001', 'web_search 2 0.01 0.02', 'fee 0.00305']);

    const long = await settled('rich', { units: { [UNIT.input]: 300_000 } });
    assert.deepEqual(long.bill.lines.map(({ text }) => text), ['input tokens: 300000 x $5.00 per million (the price above 200000 input tokens)', 'fee of 5%']);

    const flex = await settled('rich', { class: FLEX, source: SOURCE.estimate, units: { [UNIT.input]: 1000 } });
    assert.deepEqual([flex.bill.class, linesOf(flex)[0]], ['flex', 'input 1000 1.25 0.00125']);
    assert.match(flex.bill.note, /has estimated/);

    const { headers } = await post(cluster.edgeUrl(1), key, chat('dear', { metadata: { mock_prompt_tokens: '10', mock_tokens: '4' } }));
    const dear = await rowOf(headers['x-request-id']);
    assert.deepEqual([dear.bill.factor, ...linesOf(dear).slice(0, 2)], ['1.1', 'input 10 2.75 0.0000275', 'output 4 11.00 0.000044']);
});

test('F123_lines_are_rounded_together_as_the_charge_is', async () => {
    const row = await settled('odd', { units: { [UNIT.input]: 1, [UNIT.output]: 1 } });
    assert.deepEqual(linesOf(row), ['input 1 0.00014 0.000000001', 'output 1 0.00033 0.00', 'fee 0.000000001']);
});

test('F123_costs_that_no_price_explains_have_a_line_of_their_own', async () => {
    assert.deepEqual(linesOf(await settled('plain', { source: SOURCE.provider, cost: 2e8, units: { [UNIT.input]: 7 } })), ['reported 0.20', 'fee 0.01']);
    assert.deepEqual(linesOf(await settled('plain', { source: SOURCE.hold }, 1e9)), ['hold 1.00', 'fee 0.05']);
    assert.deepEqual(linesOf(await settled('plain', { units: { [UNIT.output]: 1000 } }, 4e6)), ['output 1000 10.00 0.01', 'written_off -0.0058']);
});

test('F123_a_request_ID_also_finds_a_later_adjustment', async () => {
    const { headers } = await post(cluster.edgeUrl(1), key, chat('plain'));
    await acme.ctl('adjust', '--hold', headers['x-holdfast-hold'], '--amount', '0.000001');
    const [, adjusted] = await rowsOf(headers['x-request-id'], 2);
    assert.deepEqual([adjusted.event, adjusted.bill.lines[0].text], ['adjusted', 'given back']);
});

test('F123_a_batch_has_the_sums_of_its_lines_at_the_batch_prices', async () => {
    const body = chat('tiny', { metadata: { mock_prompt_tokens: 100, mock_tokens: 8 } });
    const lines = ['a', 'b'].map((id) => `${JSON.stringify({ custom_id: id, method: 'POST', url: '/v1/chat/completions', body })}\n`);
    const file = await openai(1).files.create({ file: await toFile(Buffer.from(lines.join('')), 'in.jsonl'), purpose: 'batch' });
    await openai(1).batches.create({ input_file_id: file.id, endpoint: '/v1/chat/completions', completion_window: '24h' });
    const { hold } = await until('the batch to be settled', async () => (await admin.ok('batch/list')).batches.find(({ state }) => state === 'settled'));
    const { bill } = await rowOf(hold);
    assert.deepEqual([bill.class, ...bill.lines.slice(0, 2).map(({ quantity, amount }) => [quantity, nanos(amount)])], ['batch', [200, 100 * INPUT], [16, 8 * OUTPUT]]);
});

test('F123_the_terminal_and_the_dashboard_show_the_prices_of_that_time', async (t) => {
    assert.doesNotMatch(await screenOf(acme, 'usage --model plain'), /CACHED/);
    const metadata = { mock_prompt_tokens: '30', mock_cached_tokens: '20', mock_tokens: '10' };
    const id = (await openai(1).chat.completions.create(chat('rich', { metadata })))._request_id;
    await importPrices(cluster, { rich: priced({ input_cost_per_token: '9e-6', output_cost_per_token: '9e-6' }) });
    await rowOf(id);
    const shown = await screenOf(acme, `calls --call ${id}`);
    assert.match(shown, /^cost +input tokens: 10 x \$2.50 per million = \$0.000025\n/);
    assert.match(shown, /cached tokens: 20 x \$0.25 per million = \$0.000005\n[^]*in total = \$0.0011865\n +These are the standard prices of 'rich' in price version 1\./);
    assert.match(await screenOf(acme, 'usage --model rich'), /TOKENS.IN +CACHED[^]* 20,020 /);

    const browser = await launchBrowser();
    t.after(() => browser.close());
    const page = await browser.newPage({ viewport: DESKTOP });
    await page.goto(link);
    await page.locator('nav a').first().waitFor();
    await visit(page, 'Calls');
    await page.getByRole('row', { name: 'rich' }).first().getByRole('button').click();
    assert.match(await page.getByRole('dialog').innerText(), /Cached tokens: 20 x \$0.25 per million\s+\$0.000005/);
    await page.getByRole('button', { name: 'Done' }).click();
    await page.getByLabel('Find a call').fill(id);
    await page.getByRole('heading', { name: 'Charged' }).waitFor();
    assert.match(await page.locator('.facts').innerText(), /Input tokens: 10 x \$2.50 per million\s+\$0.000025[^]*Fee of 5%/);
    await assertAccessible(page);
    if (process.env.HOLDFAST_PICTURES) {
        await page.screenshot({ path: join(process.env.HOLDFAST_PICTURES, 'call-cost.png') });
    }
});

test('F123_a_call_that_an_earlier_release_has_stored_shows_what_is_known', async (t) => {
    const { cluster: old, stored } = await openFixture(t, 'de8a761', { name: 'refusal' });
    await old.startNode(1);
    await old.leader();
    const [row] = await until('the call', () => old.tryCtl('calls', '--org', stored.org, '--call', stored.hold).then(({ json }) => json?.calls?.length > 0 && json.calls));
    assert.deepEqual([row.bill.basis, ...linesOf(row)], [null, 'cost 0.10']);
});
