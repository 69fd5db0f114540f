// SPDX-License-Identifier: Apache-2.0
// F112: every edge holds and charges a stored conversation by its reported size (edge/exchange/stored_size.h).
// The rules for one edge are in cases/follow-ups.case, cases/interactions.case and cases/counts.case.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import test, { after } from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { Tenant, UNIT, edgesReady, importPrices, nanos, priced, readLog, settlements } from './lib/tenant.mjs';

const OUTPUT = 100;
const QUESTION = 10;
const MINIMUM = 16_384;
const STRANGER = 4; // This edge has another providers.key, so it finds no note.
const PRICE = { input: nanos('0.00001'), output: nanos('0.00001') };

/** The tokens of each stored response and item. */
const sizes = new Map();
/** If a test sets this, it writes the next stream in place of the provider's answer. */
let writeInstead;

const event = (data) => `data: ${JSON.stringify(data)}\n\n`;

function storedTokens(body) {
    const items = Array.isArray(body.input) ? body.input : [];
    const ids = [body.previous_response_id, body.previous_interaction_id, ...items.map(({ id }) => id)];
    return ids.reduce((sum, id) => sum + (sizes.get(id) ?? 0), 0);
}

function eventsOf(path, body) {
    const input = storedTokens(body) + QUESTION;
    const [id, item] = [`resp_${sizes.size}`, `msg_${sizes.size}`];
    sizes.set(id, input + OUTPUT).set(item, OUTPUT);
    if (path.endsWith('/interactions')) {
        return event({ event_type: 'interaction.completed', interaction: { id, usage: { total_input_tokens: input, total_output_tokens: OUTPUT } } });
    }
    const output = [{ id: item, type: 'message' }];
    return event({ type: 'response.completed', response: { id, output, usage: { input_tokens: input, output_tokens: OUTPUT } } });
}

const provider = createServer(async (request, response) => {
    const body = await json(request);
    if (request.url.endsWith('/input_tokens')) {
        const tokens = Math.ceil(JSON.stringify(body.input).length / 4) + storedTokens(body);
        return response.setHeader('content-type', 'application/json').end(JSON.stringify({ input_tokens: tokens }));
    }
    response.setHeader('content-type', 'text/event-stream');
    const write = writeInstead;
    writeInstead = undefined;
    return write ? write(response) : response.end(eventsOf(request.url, body));
});
provider.keepAliveTimeout = 0; // A call on a connection that the provider is closing would fail.
await once(provider.listen(0, '127.0.0.1'), 'listening');
after(() => provider.close().closeAllConnections());

const url = `http://127.0.0.1:${provider.address().port}`;
const cluster = Cluster.make({ after }, { nodes: 1, edges: 4, providerUrl: `${url}/v1`, env: { PROVIDER_KEY: 'the-key-of-the-operator' } });
await cluster.init();
const secret = randomBytes(32);
for (const n of [1, 2, 3, STRANGER]) {
    const conf = join(cluster.dir, `edge-${n}.conf`);
    writeFileSync(join(cluster.dir, `${n}.key`), (n === STRANGER ? randomBytes(32) : secret).toString('hex'), { mode: 0o600 });
    writeFileSync(conf, `${readFileSync(conf, 'utf8').replace('[edge]\n', `$&providers_key = ${n}.key\n`)}
[provider gpt]
kind = openai
count_input = all
base_url = ${url}/v1
api_key_env = PROVIDER_KEY
[provider google]
kind = gemini
base_url = ${url}/v1beta/openai
api_key_env = PROVIDER_KEY
[route gpt]
provider = gpt
[route gem]
provider = google
`);
}
await cluster.startAll();
const prices = priced({ input_cost_per_token: '1e-5', output_cost_per_token: '1e-5', max_input_tokens: 1_000_000 });
await importPrices(cluster, { gpt: prices, gem: prices });

let orgs = 0;

async function clientWith(limit, ceiling = 'standard') {
    const org = await Tenant.create(cluster, `org${++orgs}`, { deposit: '100' });
    await org.ctl('org', 'set', '--ceiling', ceiling, '--provisional-prices', 'no');
    await org.budget('org', null, limit);
    const headers = { authorization: `Bearer ${(await org.key('app')).api_key}`, 'content-type': 'application/json' };
    const send = (edge, path, body) => fetch(cluster.edgeUrl(edge) + path, { method: 'POST', headers, body: JSON.stringify({ stream: true, ...body }) });
    return { org, send };
}

/** Each form has its path, and makes the next request from the answers so far. */
const FORMS = {
    previous_response_id: ['/v1/responses', (answers) => ({ model: 'gpt', input: 'Go on.', previous_response_id: answers.at(-1)?.response.id })],
    item_reference: ['/v1/responses', (answers) => ({
        model: 'gpt',
        input: [...answers.map(({ response }) => ({ type: 'item_reference', id: response.output[0].id })), { role: 'user', content: 'Go on.' }],
    })],
    previous_interaction_id: ['/v1beta/interactions', (answers) => ({ model: 'gem', input: 'Go on.', previous_interaction_id: answers.at(-1)?.interaction.id })],
};

/** A turn whose input was held too high would get less than the minimum. Only the standard ceiling gives it more. */
function assertMinimumFits(response, ceiling = 'standard') {
    const limit = Number(response.headers.get('x-holdfast-max-output'));
    assert.ok(ceiling === 'strict' ? limit === MINIMUM : limit >= MINIMUM, `a limit of ${limit} tokens`);
}

/** Sends the turns to the edges 1 and 2 in turn, and returns the answers. */
async function converse(send, [path, next], turns, ceiling) {
    const answers = [];
    while (answers.length < turns) {
        const response = await send(1 + (answers.length % 2), path, next(answers));
        const text = await response.text();
        assert.equal(response.status, 200, `turn ${answers.length + 1}: ${text}`);
        assertMinimumFits(response, ceiling);
        answers.push(JSON.parse(/^data: (.*)/m.exec(text)[1]));
    }
    return answers;
}

async function lastInput(org) {
    await org.quiet();
    const { command } = [...settlements(await readLog(cluster, 1)).values()].at(-1);
    return command.body.units.find(({ unit }) => unit === UNIT.input).n;
}

const billOf = (turns) => turns * (QUESTION * PRICE.input + OUTPUT * PRICE.output);

for (const [name, form] of Object.entries(FORMS)) {
    const [path, next] = form;

    // The minimum of each turn costs $0.16. The budget has room for two such turns.
    for (const ceiling of ['standard', 'strict']) {
        test(`F112 ${name}: 25 streamed turns at two edges fit a small budget under the ${ceiling} ceiling`, async () => {
            const { send } = await clientWith('0.70', ceiling);
            const answers = await converse(send, form, 25, ceiling);
            const atNewEdge = await send(3, path, next(answers));
            assert.equal(atNewEdge.status, 200, await atNewEdge.text());
        });
    }

    test(`F112 ${name}: 20 conversations run at once`, async () => {
        const { org, send } = await clientWith('5');
        await Promise.all(Array.from({ length: 20 }, () => converse(send, form, 4)));
        assert.ok((await org.quiet()).usage_nanos > 20 * billOf(4));
    });

    test(`F112 ${name}: a broken turn is charged about its input, and at most one id's bound at an edge without notes`, async () => {
        const { org, send } = await clientWith('50');
        const answers = await converse(send, form, 10);
        // OpenAI counts what an id stands for. Google cannot, and the id has the limit of 128,000 tokens.
        const withoutNotes = path === '/v1/responses' ? 2500 : 128_000 + 2500;
        for (const [edge, least, most] of [[3, 10 * OUTPUT, 2500], [STRANGER, 10 * OUTPUT, withoutNotes]]) {
            writeInstead = (response) => response.write(event({ type: 'response.output_text.delta', delta: 'Well' }), () => response.destroy());
            await (await send(edge, path, next(answers))).text();
            const input = await lastInput(org);
            assert.ok(input >= least && input <= most, `${input} tokens at edge ${edge}`);
        }
    });
}

test('F112 a conversation of each form fits a small budget after a restart of the leader and the edge', async () => {
    const conversations = [];
    for (const form of Object.values(FORMS)) {
        const { send } = await clientWith('0.70');
        conversations.push({ send, form, answers: await converse(send, form, 12) });
    }
    await cluster.endEdge(2);
    await cluster.endNode(1);
    await cluster.startNode(1);
    await cluster.startEdge(2);
    await edgesReady(cluster);
    for (const { send, form: [path, next], answers } of conversations) {
        const response = await send(2, path, next(answers));
        assert.equal(response.status, 200, await response.text());
        assertMinimumFits(response);
    }
});

test('F112 a chat that a silent ledger cuts is charged its counted input', async () => {
    const { org, send } = await clientWith('5');
    const words = (n) => event({ choices: [{ index: 0, delta: { content: ' a'.repeat(n) } }] });
    let upstream;
    writeInstead = (response) => {
        upstream = response;
        response.write(words(1));
    };
    const answer = await send(1, '/v1/chat/completions', { model: 'gpt', messages: [{ role: 'user', content: 'abc '.repeat(30_000) }] });
    await cluster.killNode(1);
    upstream.write(words(2000));
    assert.match(await answer.text(), /ledger/);
    await cluster.startNode(1);
    const input = await lastInput(org);
    assert.ok(input >= 30_000 && input < 31_000, `${input} tokens`);
});
