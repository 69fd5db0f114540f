// SPDX-License-Identifier: Apache-2.0
// What tests/cases/cloud-bill.case and parameters.case cannot show: batches and --check.
// No provider is called at the addresses that --check reads.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import test, { after } from 'node:test';
import { toFile } from 'openai';
import { AS_BILLED, Batches, INPUT, OUTPUT } from './lib/batches.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { Tenant, readLog } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const CHAT = '/v1/chat/completions';
const BEDROCK = 'kind = bedrock\nbase_url = http://127.0.0.1:1/anthropic/v1\n';
const rig = await Batches.start({ after }, {
    nodes: 1, edges: 1, provider: 'kind = azure\n',
    models: { fast: AS_BILLED },
    prepare: ({ dir }) => appendFileSync(join(dir, 'edge-1.conf'), `
[route careful]\nprovider = mock\nupstream_model = tiny\ndrop_parameters = top_p
parameters = {"reasoning_effort":"high","max_tokens":9000,"service_tier":"priority"}
[route fast]\nprovider = mock\nparameters = {"speed":"fast"}\n`),
});
const { cluster } = rig;

async function customer() {
    const tenant = await Tenant.create(cluster, `org-${randomUUID()}`, { deposit: '10' });
    const openai = cluster.openai(1, (await tenant.key('first')).api_key, { maxRetries: 0 });
    const submit = async (...bodies) => {
        const lines = bodies.map((body, i) => JSON.stringify({ custom_id: `12345678901${i}`, method: 'POST', url: CHAT, body }));
        const file = await openai.files.create({ file: await toFile(Buffer.from(lines.join('\n')), 'in.jsonl'), purpose: 'batch' });
        return openai.batches.create({ input_file_id: file.id, endpoint: CHAT, completion_window: '24h' });
    };
    return { tenant, openai, submit };
}
const ask = (model, more) => ({ model, messages: [{ role: 'user', content: 'hi' }], ...more });
const last = async (kind) => (await readLog(cluster, 1)).commands.findLast(({ command }) => command.command === kind);

test('the lines of a batch get the route\'s parameters, and are held with them', async () => {
    const { submit } = await customer();
    await rig.control('wait');
    const batch = await submit(ask('careful', { top_p: 0.5 }), ask('careful', { reasoning_effort: 'low', max_tokens: 1000 }));
    const [{ input_file_id: file }] = (await (await fetch(new URL('/v1/batches', rig.mock))).json()).data;
    assert.ok(batch.input_file_id.startsWith(file));
    const sent = (await (await fetch(new URL(`/v1/files/${file}/content`, rig.mock))).text()).trim().split('\n');
    assert.deepEqual(sent.map((line) => JSON.parse(line).body), [ask('tiny', { reasoning_effort: 'high', max_completion_tokens: 9000 }),
        ask('tiny', { reasoning_effort: 'low', max_completion_tokens: 1000 })]);
    const held = (await last('reserve')).command.body.candidates[0].amount;
    assert.ok(held > 10_000 * OUTPUT / 2 && held < 10_000 * OUTPUT / 2 + 1000 * INPUT, String(held));
    await assert.rejects(submit(ask('fast')), /cannot have 'fast'/);
});

test('a batch is charged for the lines that Azure\'s filter refuses, and its errors name no account', async () => {
    const { openai, submit } = await customer();
    const failure = (i, code) => JSON.stringify({
        error: null, response: { status_code: 400, body: { error: { code, message: 'At /subscriptions/5ec4e7/ of account 123456789012' } } }, custom_id: `12345678901${i}`,
    });
    rig.meddle = async (from, response, forward) => {
        if (from.url === '/v1/files/file-errors/content') {
            response.end(`${failure(0, 'content_filter')}\n${failure(1, 'invalid_value')}\n`);
        } else if (from.method === 'GET' && from.url.startsWith('/v1/batches/')) {
            response.end(JSON.stringify({
                ...JSON.parse(await text(await forward())), status: 'completed', output_file_id: null, error_file_id: 'file-errors',
                request_counts: { total: 2, completed: 0, failed: 2 }, errors: { data: [{ message: 'Limit in organization org-5ec4e7' }] },
            }));
        } else if (from.url.endsWith('/cancel')) {
            response.writeHead(409).end('{"error":{"message":"Not in projects/5ec4e7"}}');
        }
        return response.writableEnded;
    };
    const { id } = await submit(ask('tiny', { max_tokens: 8 }), ask('tiny', { max_tokens: 8 }));
    const reserve = await last('reserve');
    const settle = await until('the settlement', async () => (await readLog(cluster, 1))
        .commands.find(({ command }) => command.command === 'batch_settle' && id.startsWith(command.body.id)));
    assert.equal(settle.result.body.cost, reserve.command.body.candidates[0].amount / 2);
    const batch = await openai.batches.retrieve(id);
    assert.equal(batch.errors.data[0].message, 'Limit in organization org-******');
    const lines = (await (await openai.files.content(batch.error_file_id)).text()).trim().split('\n').map((line) => JSON.parse(line));
    assert.deepEqual(lines.map((line) => [line.custom_id, line.response.body.error.message]),
        [0, 1].map((i) => [`12345678901${i}`, 'At /subscriptions/******/ of account ************']));
    await assert.rejects(openai.batches.cancel(id), /Not in projects\/\*{6}$/);
});

const base = readFileSync(join(cluster.dir, 'edge-1.conf'), 'utf8');
function check(sections) {
    const conf = join(cluster.dir, 'test.conf');
    writeFileSync(conf, `${base}\n${sections}\n`);
    return run(program('holdfast-edge'), ['--config', conf, '--check'], { env: cluster.env, check: false });
}

test('--check names a model that Bedrock does not serve', async () => {
    const providers = { aws: BEDROCK, open: BEDROCK.replace('/anthropic', '/openai') };
    const routes = [['nova', 'aws', 'upstream_model = us.amazon.nova-pro-v1:0'], ['meta.llama3-70b', 'open'], ['openai.gpt-oss-120b', 'open'], ['eu.*', 'aws']];
    const { status, stderr } = await check([...Object.entries(providers).map(([name, keys]) => `[provider ${name}]\n${keys}`),
        ...routes.map(([model, provider, more = '']) => `[target ${model} ${provider}]\n${more}`)].join('\n'));
    assert.equal(status, 0, stderr);
    const warned = [...stderr.matchAll(/\[route (\S+)\] at \[provider \S+\]: .*not served/g)].map((match) => match[1]);
    assert.deepEqual(warned.sort(), ['meta.llama3-70b', 'nova']);
});

test('wrong parameters are refused with their line and cause', async () => {
    for (const [keys, cause] of [
        ['parameters = reasoning_effort=high', /expected a JSON object/],
        ['parameters = {"stop":"a ;"}', /\\u003b for a ';'/],
        ['parameters = {"stream":true}', /cannot set or drop 'stream'/],
        ['drop_parameters = top_p,user', /cannot set or drop 'user'/],
        ['parameters = {"max_tokens":1.5}', /whole number/],
        ['parameters = {"max_tokens":"many"}', /whole number/],
    ]) {
        const { status, stderr } = await check(`[route wrong]\nprovider = mock\n${keys}`);
        assert.notEqual(status, 0, keys);
        assert.match(stderr, /test\.conf:\d+: \[route wrong\]/);
        assert.match(stderr, cause);
    }
});
