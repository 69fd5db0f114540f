// SPDX-License-Identifier: Apache-2.0
// Settling batches (docs/guides/batches.md): the test plays the edge that creates a batch, and stops where such an edge may die.
// A real edge settles. HOLDFAST_BATCH_MB=300 makes the large results so large.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { text } from 'node:stream/consumers';
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import OpenAI, { toFile } from 'openai';
import { checkProof } from '../../edge/web/app/proof.js';
import { AS_BILLED, Batches, INPUT, OUTPUT } from './lib/batches.mjs';
import { program } from './lib/place.mjs';
import { Port, credential, named, sha256, uuidText, word } from './lib/port.mjs';
import { run } from './lib/process.mjs';
import { FLAG, Tenant, dollars, readLog } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const DOLLAR = 1e9;
const LARGE_MB = Number(process.env.HOLDFAST_BATCH_MB ?? 24);
const rig = await Batches.start({ after }, { nodes: 1, edges: 1, models: {
    tiered: { ...AS_BILLED, input_cost_per_token_above_1k_tokens: dollars(4 * INPUT), output_cost_per_token_above_1k_tokens: dollars(4 * OUTPUT) },
} });
const { cluster } = rig;
const wire = await Port.open({ after }, cluster);
let last = Promise.resolve();
const inTurn = (name) => (...args) => (last = last.catch(() => {}).then(() => wire[name](...args))); // it takes one request at a time
const port = { newId: () => wire.newId(), all: inTurn('all'), batch: inTurn('batch'), query: inTurn('query') };
const edge = cluster.edges.get(1);
const openai = new OpenAI({ baseURL: rig.mock.href, apiKey: 'none' });
const claude = new Anthropic({ baseURL: rig.mock.origin, apiKey: 'none' }).messages.batches;
await rig.control('wait');

const ask = (metadata = {}) => ({ model: 'tiny', max_tokens: 8, messages: [{ role: 'user', content: 'hi' }], metadata: { mock_prompt_tokens: 100, ...metadata } });
const LINE = (100 * INPUT + 8 * OUTPUT) / 2;
const PATHS = { chat: '/v1/chat/completions', responses: '/v1/responses', embeddings: '/v1/embeddings' };

async function customer(...args) {
    const tenant = await Tenant.create(cluster, word(), { deposit: '100', args });
    return Object.assign(tenant, { made: await tenant.key('first') });
}

/** Holds a dollar, and records the batch. waits: its creator still has time. */
async function open(tenant, api, bodies, { model = 'tiny', waits = true, name = word(), factor = 0 } = {}) {
    const head = { cred: tenant.made.api_key, org: tenant.org };
    const [hold, token] = [port.newId(), randomBytes(32)];
    const ids = bodies.map((_, i) => `${name}-${i}`);
    const marks = BigInt.asUintN(64, ids.reduce((sum, id) => sum + sha256(id).readBigUInt64BE(), 0n));
    const [rules] = (await port.query('rules', head)).rows;
    const [, number] = await port.all([
        ['reserve', { ...head, id: hold }, { token, price_version: 1, rules_version: rules.version, ttl_us: 60e6, candidates: [{ model, amount: DOLLAR }] }],
        ['batch_open', head, { hold, token, provider: 'mock', api, model, factor_ppm: factor, lines: ids.length, marks, create_us: waits ? 600e6 : 1 }]]);
    const row = async () => (await port.query('batches', { cred: cluster.operatorToken(), org: tenant.org, of: number })).rows[0];
    const it = {
        hold, row,
        /** At the provider. */
        async create() {
            if (api === 'messages') {
                it.id = (await claude.create({ requests: bodies.map((params, i) => ({ custom_id: ids[i], params })) })).id;
            } else {
                const lines = bodies.map((body, i) => JSON.stringify({ custom_id: ids[i], method: 'POST', url: PATHS[api], body }));
                const file = await openai.files.create({ file: await toFile(Buffer.from(lines.join('\n')), 'in.jsonl'), purpose: 'batch' });
                it.id = (await openai.batches.create({
                    input_file_id: file.id, endpoint: PATHS[api], completion_window: '24h', metadata: { holdfast_hold: uuidText(hold) },
                })).id;
            }
            return it;
        },
        send: async (kind, body) => (await port.batch([[kind, head, { hold, token, ...body }]]))[0].code,
        reaches: (state) => until(`the batch to be ${state}`, async () => {
            const now = await row();
            return STATES[now.state] === state && now;
        }),
    };
    return it;
}
const STATES = [null, 'creating', 'running', 'lost', 'settled', 'released', 'assumed'];

async function running(...args) {
    const it = await (await open(...args)).create();
    assert.equal(await it.send('batch_note', { id: it.id }), 'OK');
    return it;
}
async function charged(it, how = '') {
    await rig.control(`end?id=${it.id}${how}`);
    return (await it.reaches('settled')).charged;
}

/** Runs `work` while the provider's lists of batches fail, so no search decides too early. */
async function unlisted(work) {
    rig.meddle = async (from, response) => from.url.includes('limit=') && Boolean(response.writeHead(503).end());
    const made = await work();
    rig.meddle = async () => false;
    return made;
}

test('F72_a_batch_costs_what_the_provider_bills_however_it_ends', async () => {
    const tenant = await customer();
    const four = [ask(), ask({ mock_status: 400 }), ask({ mock_cached_tokens: 60 }), ask()];
    const cases = [['responses', [{ model: 'tiny', input: 'hello there', max_output_tokens: 16 }], ''], ['embeddings', [{ model: 'tiny', input: ['a', 'b c'] }], ''],
        ...['chat', 'messages'].flatMap((api) => ['', '&expire=3', '&expire=0', '&fail=1'].map((how) => [api, four, how]))];
    const costs = await Promise.all(cases.map(async ([api, bodies, how]) => {
        const it = await running(tenant, api, bodies);
        const cost = await charged(it, how);
        assert.equal(cost, rig.bill().get(it.id) ?? 0, `${api}${how}`);
        assert.equal(await it.send('release'), 'HOLD_CLOSED');
        return cost;
    }));
    assert.equal(costs.filter((cost) => cost > 0).length, 6);
    const sum = costs.reduce((a, b) => a + b);
    assert.equal((await tenant.quiet()).usage_nanos, sum);
    const { calls } = await until('the calls', async () => {
        const got = await tenant.ctl('calls');
        return got.calls.length === cases.length && got;
    });
    assert.equal(calls.reduce((all, call) => all + call.cost_nanos, 0), sum);
    assert.ok(calls.some((call) => call.provider === 'mock' && call.input_tokens === 300 && call.output_tokens === 24), JSON.stringify(calls));
    const { batches } = await tenant.ctl('batch', 'list');
    assert.deepEqual(batches.map(({ batch, state }) => [batch, state]), cases.map((_, i) => [cases.length - i, 'settled']));
});

test('F72_tiers_go_by_each_line_and_a_line_without_a_report_costs_its_share_of_the_hold', async () => {
    const tenant = await customer('--fee-ppm', '100000');
    const withFee = (cost) => cost + cost / 10;
    const tokens = (n) => ask({ mock_prompt_tokens: n });
    const tiered = await running(tenant, 'chat', [tokens(1000), tokens(1000), tokens(1001)], { model: 'tiered', factor: 2e6 });
    const silent = await running(tenant, 'chat', [ask(), ask({ mock_no_usage: 1 }), ask(), ask({ mock_status: 500 })]);
    assert.equal(await charged(tiered), withFee(2 * ((2000 * INPUT + 16 * OUTPUT) / 2 + 2 * (1001 * INPUT + 8 * OUTPUT))));
    assert.equal(await charged(silent), withFee(2 * LINE + DOLLAR / 4));
    await edge.waitLine(/batch_estimated/);
});

test('F72_a_batch_frees_its_place_in_a_limit_and_a_revoked_key_or_a_pause_cancels_it', async () => {
    const [revoked, paused] = [await customer(), await customer()];
    await revoked.ctl('limit', 'put', '--scope', 'org', '--parallel', '1', '--tpm', '1');
    const all = [await running(revoked, 'chat', [ask(), ask()]), await running(revoked, 'messages', [ask(), ask()]), await running(paused, 'chat', [ask(), ask()])];
    rig.meddle = async (from, response) => Boolean(response.writeHead(503).end());
    await revoked.ctl('key', 'revoke', '--key', String(revoked.made.key));
    await paused.ctl('org', 'pause');
    assert.equal((await revoked.ctl('hold', 'release', '--key', String(revoked.made.key))).holds, 0);
    await edge.waitLine(/batch_poll_failed.*answers with status 503/);
    rig.meddle = async () => false;
    for (const it of all) {
        assert.equal((await it.reaches('settled')).charged, LINE);
    }
});

test('F102_a_batch_is_cancelled_when_its_member_revokes_a_blocked_key', async () => {
    const tenant = await customer();
    const [session, apiKey] = [credential('wb'), credential('sk')];
    const asMember = { cred: session, org: tenant.org };
    await inTurn('join')({ cred: cluster.operatorToken(), org: tenant.org }, [{ role: 'member', session }]);
    const fields = named(apiKey);
    const [key] = await port.all([['key_create', asMember, { ...fields, label: `sign-in-${fields.public}` }]]);
    tenant.made = { key, api_key: apiKey };
    const it = await running(tenant, 'chat', [ask(), ask()]);
    await tenant.ctl('key', 'set', '--key', String(key), '--blocked', 'yes');
    await port.all([['key_revoke', asMember, { key }]]);
    assert.equal((await it.reaches('settled')).charged, LINE);
});

test('F72_a_batch_whose_edge_died_is_found_or_given_back', async () => {
    const tenant = await customer();
    const [two, dead] = [[ask(), ask()], { waits: false, name: 'request' }];
    const { found, absent, twice } = await unlisted(async () => {
        const made = { found: [], absent: [], twice: await running(tenant, 'messages', two, { name: 'again' }) };
        for (const api of ['chat', 'messages']) {
            made.found.push(await (await open(tenant, api, two, { ...dead, name: `found-${api}` })).create());
            made.absent.push(await open(tenant, api, two, { ...dead, name: 'again' })); // its client has tried again
        }
        await Promise.all(Array.from({ length: 101 }, () => claude.create({ requests: [{ custom_id: 'other', params: ask() }] })));
        return made;
    });
    await rig.control('end');
    for (const it of [...found, twice]) {
        assert.equal((await it.reaches('settled')).charged, 2 * LINE);
    }
    for (const it of absent) {
        assert.equal((await it.reaches('settled')).charged, 0);
        assert.equal(await it.send('batch_note', { id: 'late' }), 'HOLD_CLOSED');
    }
    const { rows } = await port.query('batches', { cred: tenant.made.api_key, org: tenant.org });
    assert.deepEqual(rows.map(({ id }) => id).filter(Boolean), [found[0].id, twice.id], 'a key is not told an id that was guessed');
});

test('F72_a_batch_that_two_records_may_own_is_left_to_the_operator', async () => {
    const [one, other] = [await customer(), await customer()];
    const three = [ask(), ask(), ask()];
    const same = { waits: false, name: 'request' };
    const both = await unlisted(async () => [await (await open(one, 'messages', three, same)).create(), await open(other, 'messages', three, same)]);
    await rig.control('end');
    await Promise.all(both.map((it) => it.reaches('lost')));
    await edge.waitLine(/batch_lost/);
    await one.ctl('hold', 'end', '--hold', uuidText(both[0].hold), '--charge', dollars(3 * LINE));
    assert.equal((await both[0].reaches('settled')).charged, 3 * LINE);
    assert.equal(await both[1].send('release'), 'OK');
    await both[1].reaches('released');
});

test('F72_results_that_break_off_are_read_again_and_large_ones_do_not_stand_in_memory', async () => {
    const it = await running(await customer(), 'chat', [ask(), ask()]);
    const peakMb = () => Number(/VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${edge.pid}/status`, 'utf8'))[1]) / 1024;
    const before = peakMb();
    const piece = Buffer.from('-0.0123456,"\\"]}",1e-9,'.repeat(2 ** 20 / 23));
    const faults = [
        (response, lines) => response.writeHead(200).write(`${lines[0]}\n`, () => response.destroy()),
        (response) => response.writeHead(200).end('<html>\nPlease sign in\n</html>\n'),
        async (response, lines) => {
            response.writeHead(200).write(`${lines[0]}\n{"padding":[`);
            for (let i = 0; i < LARGE_MB; i++) {
                await new Promise((resolve) => response.write(piece, resolve));
            }
            response.end(`0],${lines[1].slice(1)}`);
        }];
    rig.meddle = async (from, response, forward) => {
        if (!from.url.endsWith('/content')) {
            return false;
        }
        await faults.shift()(response, (await text(await forward())).split('\n'));
        return true;
    };
    assert.equal(await charged(it), 2 * LINE);
    assert.equal(faults.length, 0);
    assert.ok(peakMb() - before < 12, `the edge grew by ${peakMb() - before} MB`);
});

test('F72_an_empty_file_of_results_costs_nothing_if_no_line_was_answered', async () => {
    const it = await running(await customer(), 'chat', [ask({ mock_status: 400 })]);
    rig.meddle = async (from, response, forward) => {
        const batch = from.url.endsWith(it.id) && { ...JSON.parse(await text(await forward())), output_file_id: 'file-empty' };
        return (batch || from.url.includes('file-empty')) && Boolean(response.end(batch ? JSON.stringify(batch) : ''));
    };
    assert.equal(await charged(it), 0);
    rig.meddle = async () => false;
});

test('F59_both_checkers_accept_the_proof_of_a_batch', async () => {
    const tenant = await customer();
    const it = await running(tenant, 'chat', Array(90).fill(ask()));
    let regions = 0; // each is a group, so the command is long
    rig.meddle = async (from, response, forward) => from.url.endsWith('/content')
        && Boolean(response.end((await text(await forward())).replaceAll('"usage":{', (found) => `${found}"inference_geo":"far-away-${regions++}",`)));
    await charged(it);
    rig.meddle = async () => false;
    const { hash } = await cluster.ctl('heads', 'close');
    const file = `${cluster.dir}/batch.proof`;
    await run(program('holdfast-replay'), ['--data', cluster.dataDir(1), '--prove', uuidText(it.hold), '--org', tenant.org, '--out', file]);
    const { json } = await run(program('holdfast-replay'), ['--check-proof', file, '--head', hash, '--json']);
    const page = checkProof(readFileSync(file, 'utf8'), hash);
    assert.deepEqual([json.charged_nanos, Number(page.charged), page.how, page.hold], [90 * LINE, 90 * LINE, 'settled', uuidText(it.hold)]);
});

test('F64_a_batch_names_its_limit_of_searches_and_has_no_bound_for_tool_search', async () => {
    const tenant = await customer();
    const create = (tool) => new Anthropic({ baseURL: cluster.edgeUrl(1), apiKey: tenant.made.api_key })
        .messages.batches.create({ requests: [{ custom_id: 'a', params: { ...ask(), tools: [tool] } }] }).withResponse();
    await assert.rejects(create({ type: 'tool_search_tool_bm25_20251119' }), { status: 400, message: /no upper bound.*tool_search_tool/ });
    await tenant.ctl('org', 'set', '--allow-unbounded', 'yes');
    const { response } = await create({ type: 'web_search_20250305' });
    assert.equal(response.headers.get('x-holdfast-max-tool-calls'), '3');
});

test('F72_an_edge_that_cannot_settle_takes_no_batch', async () => {
    const tenant = await customer();
    const create = () => new Anthropic({ baseURL: cluster.edgeUrl(1), apiKey: tenant.made.api_key })
        .messages.batches.create({ requests: [{ custom_id: 'a', params: ask() }] });
    await cluster.ctl('service', 'revoke', '--service', 'batches');
    await edge.waitLine(/batch_poller_unavailable/);
    await assert.rejects(create(), { status: 503, message: /token of \[batches\]/ });
    const file = `${cluster.dir}/batches.token`;
    rmSync(file);
    await cluster.ctl('service', 'make', '--name', 'new', '--rights', 'batches', '--out', file);
    process.kill(edge.pid, 'SIGHUP');
    await until('a batch', () => create().catch(() => false));
    await rig.control('end');
    assert.ok((await tenant.quiet()).usage_nanos > 0);
});

test('F72_the_metrics_count_polls_and_the_replay_agrees', async () => {
    const [, number] = await edge.waitLine(/metrics_listening.*"port":(\d+)/);
    const metrics = await (await fetch(`http://127.0.0.1:${number}/metrics`)).text();
    for (const sample of ['polls_total{end="absent"} 2', 'polls_total{end="found"} 2', 'polls_total{end="lost"} 2', 'poller_unavailable 0']) {
        assert.ok(metrics.includes(`holdfast_edge_batch_${sample}\n`), sample);
    }
    const log = await readLog(cluster, 1);
    assert.equal(log.status, 0, log.stderr);
    const settles = log.commands.filter(({ command, result }) => command.command === 'batch_settle' && result.code === 'OK');
    assert.equal(settles.filter(({ result }) => result.flags & FLAG.estimated).length, 1);
});
