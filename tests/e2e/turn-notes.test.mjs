// SPDX-License-Identifier: Apache-2.0
// A conversation's later turn is admitted and charged alike at every edge (edge/exchange/turns.h).
// The client is OpenAI's SDK, and the provider has no token counter.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { atOnce, startProvider } from './lib/scripted-apis.mjs';
import { metricsOf } from './lib/scripted.mjs';
import { FLAG, Tenant, UNIT, edgesReady, importPrices, priced, readLog, settlements } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';
import { CODES, NONE, REQUEST, Wire, decode, encode, query, request } from './lib/wire.mjs';

const TOKENS = 10_000;
const CLAIMS = 12;
const EDGES_TURNS = 3;
const DOWNGRADE = ['--mode', 'auto_downgrade', '--soft-limit', '90%', '--downgrade-to', 'small'];
const STRANGER = 3; // This edge has another providers.key.
const DOCUMENT = 'abc '.repeat(TOKENS);
const FIRST = [{ role: 'user', content: DOCUMENT }];
const NEXT = [...FIRST, { role: 'assistant', content: 'Yes.' }, { role: 'user', content: 'Go on.' }];
// The prompt costs $0.05, and $0.20 by its bytes. Output is so expensive that no edge reads on.
const PRICES = {
    input_cost_per_token: '5e-6', cache_read_input_token_cost: '5e-7', output_cost_per_token: '2e-4',
    search_context_cost_per_query: { low: 0.01 },
};
const SEARCH = { tools: [{ type: 'web_search' }], max_tool_calls: 1 };

class Site {
    /** The provider's response to the last call that was opened. */
    response;
    /** The events that this response still lacks. */
    rest = '';
    deliver = atOnce;
    orgs = 0;

    /** @param {import('node:test').TestContext} t */
    async start(t) {
        const provider = await startProvider(t, () => ({ text: 'Yes.', tokens: 2, prompt: { input: 0, cached: TOKENS }, deliver: this.deliver }));
        const cluster = Cluster.make(t, { nodes: 1, edges: 3, providerUrl: `${provider.url}/v1` });
        await cluster.init();
        const claude = `\n[provider claude]\nbase_url = ${provider.url}/v1\ndialects = messages\n[route claude]\nprovider = claude\n`;
        const chats = `\n[provider chats]\nbase_url = ${provider.url}/v1\ndialects = chat\n[route translated]\nprovider = chats\nprice_model = big\n`;
        const secret = randomBytes(32);
        for (const n of [1, 2, STRANGER]) {
            const conf = join(cluster.dir, `edge-${n}.conf`);
            writeFileSync(join(cluster.dir, `${n}.key`), (n === STRANGER ? randomBytes(32) : secret).toString('hex'), { mode: 0o600 });
            writeFileSync(conf, readFileSync(conf, 'utf8').replace('[edge]\n', `$&providers_key = ${n}.key\nmetrics = 127.0.0.1:0\nhold_wait_ms = 60000\n`)
                .replace('[ledger]\n', '$&reserve_timeout_ms = 60000\n') + claude + chats);
        }
        await cluster.startAll();
        await importPrices(cluster, { big: priced(PRICES), claude: priced(PRICES), small: priced({ ...PRICES, input_cost_per_token: '1e-6' }),
            tiny: priced({ ...PRICES, input_cost_per_token: '9e-7' }) });
        this.cluster = cluster;
        this.provider = provider;
    }

    /** Makes an org, whose first turn edge 1 serves. @param {string} [model] @param {object} [fields] */
    async begin(model = 'big', fields = {}) {
        this.tenant = await Tenant.create(this.cluster, `org${++this.orgs}`, { deposit: '100' });
        this.key = await this.tenant.key('agent');
        await this.complete(1, { input: FIRST, model, ...fields });
    }

    /** @param {number} edge @param {object} [fields] */
    send(edge, fields) {
        return this.cluster.openai(edge, this.key.api_key, { maxRetries: 0 }).responses
            .create({ model: 'big', input: NEXT, store: false, max_output_tokens: 16, ...fields });
    }

    /** @param {number} edge @param {object} [fields] */
    complete(edge, fields) {
        this.deliver = atOnce;
        return this.send(edge, fields);
    }

    /** Shows edge 2 that the key has no limit, so that later lookups travel with their reserves. */
    async acquaint() {
        await this.complete(2, { input: [{ role: 'user', content: 'xyz '.repeat(TOKENS) }] });
        await this.tenant.quiet();
    }

    /** Returns the results of the reserves that `work` causes. @param {() => Promise<unknown>} work @returns {Promise<string[]>} */
    async reserves(work) {
        const all = async () => {
            await this.tenant.quiet();
            const { commands } = await readLog(this.cluster, 1);
            return commands.filter(({ command, result }) => command.command === 'reserve' && !(result.flags & FLAG.duplicate));
        };
        const before = (await all()).length;
        await work();
        return (await all()).slice(before).map(({ result }) => result.code);
    }

    /** Sends Claude a chat, and returns whether its last message got a cache mark. @param {number} edge @param {...string} questions */
    async marksLast(edge, ...questions) {
        const input = questions.flatMap((content) => [{ role: 'user', content }, { role: 'assistant', content: 'Yes.' }]).slice(0, -1);
        await this.complete(edge, { model: 'claude', input });
        await this.tenant.quiet();
        return JSON.stringify(this.provider.served.at(-1).body.messages.at(-1)).includes('cache_control');
    }

    /** Returns the events of a stream that has stopped after its first text. @param {number} edge @param {object} [fields] */
    async open(edge, fields) {
        this.deliver = (response, parts) => {
            this.response = response;
            this.rest = parts.slice(-2).join('');
            response.write(parts.slice(0, -2).join(''));
        };
        const events = (await this.send(edge, { stream: true, ...fields }))[Symbol.asyncIterator]();
        await events.next();
        return events;
    }

    /** @param {number} edge @param {object} [fields] */
    async cancel(edge, fields) {
        await (await this.open(edge, fields)).return();
        await this.tenant.quiet();
    }

    /** @param {number} edge */
    async breakOff(edge) {
        const events = await this.open(edge);
        this.response.destroy();
        await this.tenant.quiet();
        await events.return();
    }

    /** Returns the input of the last n charges. @param {number} n @returns {Promise<{missed: number, cached: number}[]>} */
    async charges(n) {
        await this.tenant.quiet();
        return [...settlements(await readLog(this.cluster, 1)).values()].slice(-n).map(({ command }) => {
            const of = (unit) => command.body.units.find((one) => one.unit === unit)?.n ?? 0;
            return { missed: of(UNIT.input), cached: of(UNIT.cacheRead) };
        });
    }

    /** @param {number} n */
    async discounts(n) {
        return (await this.charges(n)).map(({ cached }) => cached);
    }
}

test('F106_edges_admit_and_charge_a_later_turn_alike', async (t) => {
    const site = new Site();
    await site.start(t);
    const { cluster } = site;

    await t.test('an edge that has just started charges a cancelled turn like the edge of the first turn', async () => {
        await site.begin();
        await cluster.endEdge(2);
        await cluster.startEdge(2);
        await edgesReady(cluster);
        await site.cancel(1);
        await site.cancel(2);
        const [same, other] = await site.charges(2);
        assert.equal(same.cached, TOKENS);
        assert.deepEqual(other, same);
    });

    await t.test('another edge charges a translated turn like the edge of the first turn', async () => {
        await site.begin('translated');
        await site.acquaint();
        await site.cancel(1, { model: 'translated' });
        await site.cancel(2, { model: 'translated' });
        const [same, other] = await site.charges(2);
        assert.equal(site.provider.served.at(-1).api, 'chat');
        assert.equal(same.cached, TOKENS);
        assert.deepEqual(other, same);
    });

    await t.test('edges give no discount for another secret, model, cache or API key', async () => {
        await site.begin();
        await site.cancel(STRANGER);
        await site.cancel(2, { model: 'small' });
        await site.cancel(2, { prompt_cache_key: 'other' });
        site.key = await site.tenant.key('other');
        await site.cancel(2);
        assert.deepEqual(await site.discounts(4), [0, 0, 0, 0]);
    });

    await t.test('two edges charge a broken turn and its retry like one edge', async () => {
        const broken = async (first, second) => {
            await site.begin();
            await site.acquaint();
            await site.breakOff(first);
            await site.breakOff(second);
            return site.charges(2);
        };
        const same = await broken(1, 1);
        assert.deepEqual([same[0].cached, same[1].missed], [TOKENS, 0]);
        assert.deepEqual(await broken(2, 1), same);
    });

    await t.test('two edges give no more discounts than one', async () => {
        await site.begin();
        for (let i = 0; i < CLAIMS + 2; i++) {
            await site.cancel(1 + i % 2);
        }
        assert.deepEqual(await site.discounts(CLAIMS + 2), [...Array(CLAIMS).fill(TOKENS), 0, 0]);
    });

    await t.test('edges give one discount to overlapping calls', async () => {
        await site.begin();
        const streams = [await site.open(1), await site.open(2), await site.open(2)];
        await Promise.all(streams.map((events) => events.return()));
        assert.deepEqual((await site.discounts(3)).sort(), [0, 0, TOKENS]);

        await site.open(1);
        const first = site.response;
        await site.open(2);
        first.destroy();
        site.response.destroy();
        assert.deepEqual((await site.discounts(2)).sort(), [0, TOKENS]);
    });

    await t.test('another edge admits a turn that fits its budget, except under the strict ceiling', async () => {
        await site.begin();
        await site.acquaint();
        await site.tenant.budget('key', site.key.key, '0.10');
        await assert.rejects(site.complete(STRANGER), { status: 402 });
        await site.tenant.ctl('org', 'set', '--ceiling', 'strict');
        await assert.rejects(site.complete(2), { status: 402 });
        await site.tenant.ctl('org', 'set', '--ceiling', 'standard');
        assert.equal((await site.complete(2)).status, 'completed');
    });

    await t.test('another edge admits a turn that fits a token limit, just after it has refused a larger call', async () => {
        await site.begin();
        await site.tenant.ctl('limit', 'put', '--scope', 'org', '--tpm', `${4.5 * TOKENS}`, '--strict', 'yes');
        await site.complete(1, { input: FIRST });
        await assert.rejects(site.complete(2, { input: 'xyz '.repeat(TOKENS) }), { status: 429 });
        assert.equal((await site.complete(2)).status, 'completed');
    });

    await t.test('another edge causes no further refusal by a token limit', async () => {
        const limit = (tokens) => site.tenant.ctl('limit', 'put', '--scope', 'org', '--tpm', `${tokens}`, '--strict', 'yes');
        await site.begin();
        await limit(3.5 * TOKENS);
        assert.deepEqual(await site.reserves(() => site.complete(2)), ['OK']);
        const other = [{ role: 'user', content: 'xyz '.repeat(TOKENS / 2) }];
        await limit(10 * TOKENS);
        await site.complete(1, { input: other });
        await limit(TOKENS / 2);
        const refused = () => assert.rejects(site.complete(2, { input: other }), { status: 429 });
        assert.deepEqual(await site.reserves(refused), ['REQUEST_EXCEEDS_LIMIT']);
    });

    await t.test('another edge admits a turn that fits a new token limit', async () => {
        await site.begin();
        await site.acquaint();
        await site.tenant.ctl('limit', 'put', '--scope', 'org', '--tpm', `${3.5 * TOKENS}`, '--strict', 'yes');
        assert.equal((await site.complete(2)).status, 'completed');
    });

    await t.test('another edge does not throttle a turn that stays below the soft limit', async () => {
        await site.begin();
        await site.acquaint();
        await site.tenant.budget('key', site.key.key, '50', '--mode', 'throttle', '--soft-limit', '0.15', '--rpm', '1');
        await site.complete(STRANGER);
        await site.tenant.quiet();
        assert.equal((await site.complete(2)).status, 'completed');
    });

    for (const [name, budget, fields] of [
        ['a tight budget', '0.50', {}],
        ['a large budget', '50', {}],
        ['a hosted tool', '50', { ...SEARCH, max_tool_calls: 8 }],
    ]) {
        await t.test(`another edge shrinks its only hold to the same amount, with ${name}`, async () => {
            await site.begin('big', fields);
            await site.acquaint();
            await site.tenant.budget('key', site.key.key, budget);
            const held = async () => BigInt((await site.tenant.show()).held_nanos);
            const reserves = await site.reserves(async () => {
                const first = await site.open(1, fields);
                const one = await held();
                const second = await site.open(2, fields);
                await until('two equal holds', async () => await held() === 2n * one);
                await Promise.all([first.return(), second.return()]);
            });
            assert.deepEqual(reserves, ['OK', 'OK']);
        });
    }

    await t.test("another edge admits a turn that has waited for the previous turn's hold", async () => {
        await site.begin();
        site.key = await site.tenant.key('poor');
        // After the first turn's charge, this budget is too small for the next turn's bytes.
        await site.tenant.budget('key', site.key.key, '0.209');
        await site.open(1, { input: FIRST });
        const next = site.complete(2);
        await until('a waiting call', async () => /^holdfast_edge_calls_waiting_for_holds 1$/m.test(await metricsOf(cluster, 2)));
        site.response.end(site.rest);
        assert.equal((await next).status, 'completed');
    });

    const calls = Array.from({ length: 30 }, (_, i) => ({ type: 'function_call', call_id: `c${i}`, name: 'f', arguments: '{}' }));
    const outputs = calls.map(({ call_id }) => ({ type: 'function_call_output', call_id, output: '1' }));
    for (const [name, items] of [
        ['parallel tool calls', [...calls, ...outputs]],
        ['tool calls between their outputs', calls.flatMap((call, i) => [call, outputs[i]])],
        ['questions without an answer', Array(3).fill(NEXT.at(-1))],
    ]) {
        await t.test(`another edge finds the previous turn before many ${name}`, async () => {
            await site.begin();
            await site.tenant.budget('key', site.key.key, '0.15');
            assert.equal((await site.complete(2, { input: [...FIRST, ...items] })).status, 'completed');
        });
    }

    for (const [name, budget, fields] of [['a turn', '0.15', {}], ['a turn with a hosted tool', '0.40', SEARCH]]) {
        await t.test(`another edge does not downgrade ${name} that fits its budget`, async () => {
            await site.begin('big', fields);
            await site.acquaint();
            await site.tenant.budget('key', site.key.key, budget, ...DOWNGRADE);
            // Otherwise the note would come while edge 2 loads the new rules.
            await site.complete(2, { input: 'Hi.' });
            assert.equal((await site.complete(STRANGER, fields)).model, 'small');
            assert.equal((await site.complete(2, fields)).model, 'big');
        });
    }

    await t.test('another edge gives the discount to a downgraded turn', async () => {
        await site.begin('small');
        await site.tenant.budget('key', site.key.key, '0.15', ...DOWNGRADE);
        await site.cancel(2);
        assert.deepEqual(await site.discounts(1), [TOKENS]);
    });

    await t.test('another edge admits a downgraded turn that fits its budget', async () => {
        await site.begin();
        await site.complete(1, { model: 'small' });
        await site.tenant.budget('key', (await site.tenant.key('other')).key, '1', ...DOWNGRADE.with(-1, 'tiny'));
        await site.tenant.budget('key', site.key.key, '0.04', ...DOWNGRADE);
        const input = [...NEXT, ...NEXT.slice(1)];
        await assert.rejects(site.complete(STRANGER, { input }), { status: 402 });
        assert.equal((await site.complete(2, { input })).model, 'small');
        await site.cancel(2, { input: [...input, ...NEXT.slice(1)] });
        assert.deepEqual(await site.discounts(1), [TOKENS]);
    });

    await t.test('another edge does not make a downgraded turn wait for a hold that it does not need', async () => {
        await site.begin('small');
        await site.acquaint();
        await site.tenant.budget('key', site.key.key, '0.25', ...DOWNGRADE);
        await site.complete(2, { input: 'Hi.' });
        const large = await site.open(1, { model: 'small', input: 'xyz '.repeat(5.4 * TOKENS) });
        const waits = async () => /^holdfast_edge_calls_waiting_for_holds 1$/m.test(await metricsOf(cluster, 2));
        let model;
        const turn = site.complete(2).then((response) => ({ model } = response));
        await until('the turn to end or to wait', async () => model !== undefined || await waits());
        const served = model;
        await large.return();
        await turn;
        assert.equal(served, 'small');
    });

    await t.test('another edge holds the same amount for a downgraded turn', async () => {
        await site.begin('small');
        await site.acquaint();
        await site.tenant.budget('key', site.key.key, '50', '--mode', 'auto_downgrade', '--soft-limit', '0.001', '--downgrade-to', 'small');
        await site.complete(2, { input: 'Hi.' });
        await site.tenant.quiet();
        const held = async () => BigInt((await site.tenant.show()).held_nanos);
        const first = await site.open(1);
        const one = await held();
        const second = await site.open(2);
        const both = await held();
        await Promise.all([first.return(), second.return()]);
        assert.equal(both, 2n * one);
    });

    for (const [name, turns, next, expected] of [
        ['marks the next turn of a chat', [[DOCUMENT]], [DOCUMENT, 'Why?'], true],
        ['marks a long text in a short chat', [['Hi.', 'Ready?']], ['Hi.', 'Ready?', DOCUMENT.repeat(10)], true],
        ['marks a long text late in a short chat', [['A'], ['A', 'B'], ['A', 'B', 'C']], ['A', 'B', 'C', DOCUMENT], true],
        ['marks an edited turn', [[DOCUMENT], [DOCUMENT, 'Why?']], [DOCUMENT, 'How?'], true],
        ['marks a repeated turn', [[DOCUMENT, 'Why?']], [DOCUMENT, 'Why?'], true],
        ['does not mark a question after a long example', [[DOCUMENT, 'Why?']], [DOCUMENT, 'How?'], false],
        ['does not mark a document after a short example', [['Hi.', 'Why?']], ['Hi.', DOCUMENT], false],
    ]) {
        await t.test(`each edge ${name} for Claude's cache`, async () => {
            for (const edge of [1, 2]) {
                await site.begin();
                await site.acquaint();
                for (const turn of turns) {
                    await site.marksLast(1, ...turn);
                }
                assert.equal(await site.marksLast(edge, ...next), expected, `edge ${edge}`);
            }
        });
    }

    await t.test('an edge sends no note for a short question after known examples', async () => {
        await site.begin();
        await site.marksLast(1, 'Hi.', 'Why?');
        await site.marksLast(1, 'Hi.', 'How?');
        assert.equal(await site.marksLast(2, 'Hi.', 'How?', DOCUMENT), false);
    });

    await t.test('the leader exchanges notes only with edges', async () => {
        const pem = (name) => readFileSync(join(cluster.dir, 'certs', name));
        const port = Number(cluster.made.ledger[0].split(':')[1]);
        const lookup = Buffer.concat([query('edges', { of: EDGES_TURNS }), encode(encode([[[NONE]], 0, [], 0]))]);
        for (const [file, code] of [['ctl.pem', 'FORBIDDEN'], ['edge-1.pem', 'OK']]) {
            const wire = await Wire.open(port, { ca: pem('client-ca.crt'), cert: pem(file), key: pem(file), checkName: false });
            const [, [answer]] = await wire.ask(request(cluster.made.cluster, REQUEST.query, [lookup]));
            wire.close();
            assert.equal(CODES[decode(answer)[0]], code);
        }
    });

    await t.test('an edge counts the memory of a request that stays parsed for a lookup', async () => {
        await site.begin();
        const content = 'xyz '.repeat(25 * TOKENS);
        cluster.nodes.get(1).signal('SIGSTOP');
        const counted = until('the body and its parsed copy, once no thread works on them', async () => {
            const page = await metricsOf(cluster, 1);
            const [, used] = /^holdfast_edge_memory_used_bytes (\d+)/m.exec(page);
            return /^holdfast_edge_guardrail_checks 0$/m.test(page) && used > 2 * content.length;
        }).finally(() => cluster.nodes.get(1).signal('SIGCONT'));
        await Promise.all([site.complete(1, { input: [{ role: 'user', content }] }), counted]);
    });

    await t.test('edges go by their own reports after the leader has died', async () => {
        await site.begin();
        const events = await site.open(2);
        await cluster.killNode(1);
        await events.return();
        await cluster.startNode(1);
        await cluster.leader();
        await edgesReady(cluster);
        await site.tenant.quiet();
        await site.cancel(1);
        assert.deepEqual(await site.discounts(2), [0, TOKENS]);
    });
});
