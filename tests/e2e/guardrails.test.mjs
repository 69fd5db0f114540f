// SPDX-License-Identifier: Apache-2.0
// docs/guardrails.md as it is written, with the official clients and two edges. The provider repeats what it
// gets, three characters an event, as text and as the argument of a tool. It says "kestrel" for "bird".
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { dirname, join } from 'node:path';
import { json } from 'node:stream/consumers';
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { Cluster } from './lib/cluster.mjs';
import { program, root } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { Tenant, importPrices, priced } from './lib/tenant.mjs';

const pieces = (text) => text.match(/.{1,3}/gs);
const usage = { input_tokens: 3, output_tokens: 5 };
const streams = {
    '/v1/chat/completions': (text, args) => [
        ...pieces(text).map((content) => ({ delta: { role: 'assistant', content } })),
        { delta: { tool_calls: [{ index: 0, id: 'c', type: 'function', function: { name: 'send' } }] } },
        ...pieces(args).map((piece) => ({ delta: { tool_calls: [{ index: 0, function: { arguments: piece } }] } })),
        { delta: {}, finish_reason: 'tool_calls' },
    ].map((choice) => ({ id: 'a', choices: [{ index: 0, ...choice }] })),
    '/v1/messages': (text, args) => [
        { type: 'message_start', message: { id: 'a', role: 'assistant', content: [], usage } },
        { type: 'content_block_start', index: 0, content_block: { type: 'text', text: '' } },
        ...pieces(text).map((piece) => ({ type: 'content_block_delta', index: 0, delta: { type: 'text_delta', text: piece } })),
        { type: 'content_block_stop', index: 0 },
        { type: 'content_block_start', index: 1, content_block: { type: 'tool_use', id: 'c', name: 'send', input: {} } },
        ...pieces(args).map((piece) => ({ type: 'content_block_delta', index: 1, delta: { type: 'input_json_delta', partial_json: piece } })),
        { type: 'content_block_stop', index: 1 },
        { type: 'message_delta', delta: { stop_reason: 'tool_use' }, usage },
        { type: 'message_stop' },
    ],
    '/v1/responses': (text, args) => [
        ...pieces(text).map((delta) => ({ type: 'response.output_text.delta', output_index: 0, content_index: 0, delta })),
        { type: 'response.output_text.done', output_index: 0, content_index: 0, text },
        { type: 'response.completed', response: { usage, output: [{ type: 'function_call', arguments: args }] } },
    ],
};

let got; // by the provider, last
const provider = createServer(async (request, response) => {
    got = await json(request);
    const text = (got.input ?? got.messages.at(-1).content).replace('bird', 'kestrel');
    response.writeHead(200, { 'content-type': 'text/event-stream' });
    for (const event of streams[request.url](text, JSON.stringify({ text }))) {
        response.write(`${event.type ? `event: ${event.type}\n` : ''}data: ${JSON.stringify(event)}\n\n`);
    }
    response.end();
}).listen(0, '127.0.0.1');
await once(provider, 'listening');

const page = readFileSync(join(root, 'docs/guardrails.md'), 'utf8');
const blocks = (language) => [...page.matchAll(/^```(\w+)\n(.*?)^```$/gms)].filter((one) => one[1] === language).map((one) => one[2]).join('');
const cluster = Cluster.make({ after }, { nodes: 1, edges: 2, providerUrl: `http://127.0.0.1:${provider.address().port}/v1` });
after(() => provider.close());
await cluster.init();
const conf = join(cluster.dir, 'edge-1.conf');
writeFileSync(conf, readFileSync(conf, 'utf8').replace('[edge]\n', '[edge]\nmetrics = 127.0.0.1:0\ndebug_log = true\n') + blocks('ini'));
await cluster.startAll();
await importPrices(cluster, { tiny: priced({ input_cost_per_token: '0.000001', output_cost_per_token: '0.000002' }) });
const acme = await Tenant.create(cluster, 'acme', { deposit: '10' });
await acme.ctl('team', 'create', '--name', 'research');
const ann = (await acme.key('ann', '--team', 'research')).api_key;
const ben = (await acme.key('ben', '--team', 'research')).api_key;
const typed = await run('bash', ['-ec', blocks('sh')], { env: {
    ...cluster.env, HOLDFAST_CTL_CONF: cluster.dir, PATH: `${dirname(program('holdfastctl'))}:${process.env.PATH}` } });

const ask = (content) => ({ model: 'tiny', max_tokens: 99, messages: [{ role: 'user', content }] });
/** Each returns what its client has read: text, the tool's argument, and the end. */
const clients = {
    async chat(content, key = ann, edge = 1) {
        const { choices: [one] } = await cluster.openai(edge, key, { maxRetries: 0 }).chat.completions.stream(ask(content)).finalChatCompletion();
        return [one.message.content ?? '', JSON.parse(one.message.tool_calls?.[0].function.arguments ?? '{}').text, one.finish_reason];
    },
    async messages(content) {
        const one = await new Anthropic({ baseURL: cluster.edgeUrl(1), apiKey: ann }).messages.stream(ask(content)).finalMessage();
        return [one.content[0].text, one.content[1]?.input.text, one.stop_reason];
    },
    async responses(input) {
        const stream = await cluster.openai(1, ann).responses.create({ model: 'tiny', input, stream: true });
        const events = [];
        const code = await Array.fromAsync(stream, (one) => events.push(one)).then(() => null, (error) => error.code);
        return [events.map((one) => one.delta ?? '').join(''), JSON.parse(events.at(-1)?.response.output[0].arguments ?? '{}').text, code];
    },
};

for (const [api, ending] of Object.entries({ chat: 'content_filter', messages: 'refusal', responses: 'invalid_prompt' })) {
    test(`F25_${api}_redacts_restores_and_blocks`, async () => {
        const text = 'Write to ada@lovelace.org';
        assert.deepEqual((await clients[api](text)).slice(0, 2), [text, text]);
        assert.match(JSON.stringify(got), /Never give legal advice.*"Write to <EMAIL_1>"/);
        assert.deepEqual(await clients[api]('a bird'), ['', undefined, ending]);
        got = null;
        await assert.rejects(clients[api](`use ghp${'_'}r8Kq2LmZx7Vt4Nw9Bc3Hd6Jf1Gs5Yp0AeUiO`),
            { status: 400, message: /'strict' blocked the request. Its rule 'secrets'/ });
        assert.equal(got, null);
    });
}

test('F26_guardrails_have_their_own_counters', async () => {
    await cluster.edges.get(1).waitLine(/"guardrail":"secrets=block"/);
    const [, port] = await cluster.edges.get(1).waitLine(/"event":"metrics_listening".*"port":(\d+)/);
    const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    assert.match(metrics, /refusals_total{ceiling="guardrail"} 6\n/);
    assert.match(metrics, /guardrail_calls_total{rule="pii",action="redact"} 3\n/);
});

test('F25_blocked_calls_of_one_key_cannot_keep_a_worker_busy', async () => {
    const eve = (await acme.key('eve', '--team', 'research')).api_key;
    const slow = ['%2531 é '.repeat(100000), 'kes', 'trel'].map((text) => ({ type: 'text', text }));
    let seen = [];
    for (let round = 0; round < 100 && !seen.includes(503); round++) {
        seen = await Promise.all([1, 2, 3].map(() => clients.chat(slow, eve).catch((error) => error.status)));
    }
    assert.ok(seen.includes(503), `${seen}`);
    assert.equal((await clients.chat('Hello. '.repeat(600), ann))[2], 'tool_calls');
});

test('F25_every_change_counts_for_the_next_call_on_every_edge', async () => {
    /** What the provider gets of ann's and of ben's call, or the status. */
    const expect = async (...wanted) => {
        for (const edge of [1, 2]) {
            const one = (key) => clients.chat('kestrel a@b.org', key, edge).then(() => got.messages.at(-1).content, (error) => error.status);
            assert.deepEqual([await one(ann), await one(ben)], wanted);
        }
    };
    await expect(400, 400);
    await acme.ctl('guardrail', 'put', '--name', 'launch', '--words', 'redact');
    await expect('<WORD_1> <EMAIL_1>', '<WORD_1> <EMAIL_1>');
    assert.match((await acme.ctl('guardrail', 'put', '--name', 'own', '--word-list', 'kestrel')).next, /does nothing without --words/);
    await acme.ctl('guardrail', 'bind', '--name', 'own', '--scope', 'key', '--subject', 'ben');
    await expect('<WORD_1> <EMAIL_1>', 'kestrel <EMAIL_1>'); // ann's call has renewed the rules that ben had
    await acme.ctl('guardrail', 'put', '--name', 'strict', '--always', 'no');
    await expect('<WORD_1> a@b.org', 'kestrel a@b.org');
    const words = `${Array.from({ length: 8000 }, (_, i) => `w${i}`).join('\n')}\nkestrel`;
    assert.equal((await acme.ctl('guardrail', 'put', '--name', 'own', '--words', 'block', '--word-list', words)).word_list, words);
    await acme.ctl('guardrail', 'unbind', '--scope', 'team', '--subject', 'research');
    await expect('kestrel <EMAIL_1>', 400);
    assert.match((await acme.tryCtl('guardrail', 'delete', '--name', 'own')).stderr, /still bound/);
    await acme.ctl('key', 'revoke', '--key', 'ben');
    await acme.ctl('guardrail', 'delete', '--name', 'own');
    await acme.ctl('guardrail', 'unbind', '--scope', 'org');
    await acme.ctl('prompt', 'delete', '--scope', 'org');
    await expect('kestrel a@b.org', 401);
    assert.equal(got.messages.length, 1);
});

test('F25_changes_are_listed_audited_and_replayed', async () => {
    assert.match(typed.stdout, /^team +1 +research +launch$/m);
    const { audit } = await acme.ctl('audit');
    assert.ok(audit.some((one) => one.before === '"strict" always pii=redact secrets=block' && one.after === '"strict" pii=redact secrets=block'));
    await acme.quiet();
    await cluster.endNode(1);
    assert.equal((await cluster.replay(1)).status, 0);
});
