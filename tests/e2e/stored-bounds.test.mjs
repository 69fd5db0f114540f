// SPDX-License-Identifier: Apache-2.0
// F117: a stored conversation keeps to its budget if a call reads more of it than the last report has counted
// (edge/exchange/stored_context.h). HOLDFAST_STORED_CALLS sets the number of random calls.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test, { after } from 'node:test';
import { ANSWER, Client, FILE, GEMINI_IMAGE, IMAGE, MODELS, holdsOf, startStored } from './lib/stored-provider.mjs';

const EDGES = [1, 2];
const site = await startStored({ after }, { edges: EDGES.length });
const clients = { standard: await Client.create(site, 'standard'), strict: await Client.create(site, 'strict') };

const times = (n, value) => Array(n).fill(value);
const user = (content) => [{ role: 'user', content }];
const CURRENT = { reasoning: { context: 'current_turn' } };
const SOL = { model: 'gpt-5.6-sol' };
const THINKS = { ...SOL, limit: 8000 };
const PICTURES = { model: 'gpt-4.1', input: user(times(100, IMAGE)) };
const SCREENSHOTS = times(100, { type: 'computer_call_output', call_id: 'c', output: { ...IMAGE, type: 'computer_screenshot' } });
const SEALED = [{ type: 'reasoning', encrypted_content: 'a'.repeat(200_000) }, ...user('Go on.')];
const plain = (call) => ({ ...call, model: `plain/${call.model}` });

/** A conversation, the call that continues it 20 times at once, their budget, and the fewest calls that are served. */
const ROWS = {
    'current_turn, then the default': [times(20, { ...THINKS, ...CURRENT }), SOL, '1', 1],
    'current_turn, then all_turns': [times(20, { ...THINKS, ...CURRENT }), { ...SOL, reasoning: { context: 'all_turns' } }, '1', 1],
    'a turn at another family, then back': [[...times(20, THINKS), { model: 'gpt-4.1' }], SOL, '1', 1],
    'the same reasoning model throughout': [times(20, THINKS), SOL, '1', 1],
    'images, then another model': [[PICTURES], { model: 'gpt-4.1-mini' }, '0.30', 1],
    'images, then the same model': [[PICTURES], { model: 'gpt-4.1' }, '0.30', 16],
};

const MORE_ROWS = {
    'streams with current_turn, then the default': [times(5, { ...THINKS, ...CURRENT, stream: true }), { ...SOL, stream: true }, '0.30', 1],
    'encrypted reasoning that was left out': [[{ ...SOL, ...CURRENT, input: SEALED }], SOL, '1', 1],
    'images three turns ago': [[PICTURES, ...times(3, { model: 'gpt-4.1' })], { model: 'gpt-4.1-mini' }, '0.30', 1],
    'screenshots': [[{ model: 'gpt-4.1', input: SCREENSHOTS }], { model: 'gpt-4.1-mini' }, '0.30', 1],
    'a file': [[{ model: 'gpt-4.1', input: user([FILE]) }], { model: 'gpt-4.1-mini' }, '0.10', 1],
    'two models with the same nine bits': [[{ model: 'gpt-5.1-2025-11-13', input: 'a'.repeat(100_000) }], { model: 'gpt-4.1-nano' }, '0.06', 1],
    'reasoning without a counter': [times(5, plain({ ...THINKS, ...CURRENT })), plain(SOL), '0.30', 1],
    'images without a counter': [[plain(PICTURES)], plain({ model: 'gpt-4.1-mini' }), '0.50', 1],
    'text at another model without a counter': [times(3, plain({ model: 'gpt-4.1' })), plain({ model: 'gpt-4.1-mini' }), '0.01', 20],
    'thoughts at another Gemini': [times(10, { model: 'gemini-2.5-flash', limit: 2000 }), { model: 'gemini-3.5-flash' }, '0.30', 1],
    'images at another Gemini': [[{ model: 'gemini-2.5-flash', input: times(100, GEMINI_IMAGE) }], { model: 'gemini-3.5-flash' }, '3.20', 1],
    'a higher resolution at Gemini': [[{ model: 'gemini-3.5-flash', input: times(100, GEMINI_IMAGE), resolution: 'low' }], { model: 'gemini-3.5-flash' }, '2', 1],
};

for (const [ceiling, rows] of [['standard', ROWS], ['strict', { ...ROWS, ...MORE_ROWS }]]) {
    for (const [name, [turns, call, budget, fewest]] of Object.entries(rows)) {
        test(`F117 20 follow-ups keep to their budget under the ${ceiling} ceiling: ${name}`, async (t) => {
            const client = clients[ceiling];
            const previous = await client.converse(EDGES, turns);
            const { served, bill, charge } = await client.burst(EDGES, { ...call, previous }, budget);
            t.diagnostic(`${served} served, $${bill} billed, $${charge} charged, of $${budget}`);
            assert.ok(bill <= Number(budget), `the bill is $${bill}`);
            assert.equal(charge, bill);
            assert.ok(served >= fewest, `${served} calls were served`);
        });
    }
}

/** Returns a function that picks an element of a list. */
function picker(seed) {
    return (list) => {
        seed = (seed * 48271) % 2147483647;
        return list[seed % list.length];
    };
}

function randomCall(pick, prefix, answers) {
    const isGemini = prefix === 'gemini';
    const model = pick(Object.keys(MODELS).filter((name) => name.startsWith('gemini') === isGemini));
    const last = answers.at(-1);
    const call = { model: isGemini ? model : prefix + model, limit: pick([ANSWER, 500, 6000]), stream: pick([true, false]) };
    call.previous = pick([last, last, last, pick([undefined, ...answers]), undefined])?.id;
    if (last && pick([true, false])) {
        call.model = last.model;
    }
    if (isGemini) {
        const result = [{ type: 'function_result', call_id: 'c', result: 'Done.' }];
        return { ...call, resolution: pick([undefined, undefined, 'low']), input: pick(['Go on.', 'Go on.', result, result, times(5, GEMINI_IMAGE)]) };
    }
    const result = [{ type: 'function_call_output', call_id: 'c', output: 'a'.repeat(2000) }];
    const references = [...(pick([undefined, ...answers])?.output ?? []).map(({ id }) => ({ type: 'item_reference', id })), ...user('Go on.')];
    const input = pick(['Go on.', 'Go on.', result, result, references, references, pick([SEALED, user(times(5, IMAGE))])]);
    return { ...call, input, reasoning: { context: pick([undefined, undefined, 'current_turn', 'all_turns']) } };
}

for (const [name, prefix] of [['with a counter', ''], ['without a counter', 'plain/'], ['at Gemini', 'gemini']]) {
    test(`F117 no random follow-up is billed above its hold ${name}`, async () => {
        const client = await Client.create(site, 'strict');
        const pick = picker(131 + prefix.length);
        const answers = [];
        while (answers.length < Number(process.env.HOLDFAST_STORED_CALLS ?? 80)) {
            const call = randomCall(pick, prefix, answers);
            const before = site.provider.bill;
            const answer = await client.send(pick(EDGES), call);
            assert.equal(answer.status, 200, answer.text);
            answers.push({ ...answer, model: call.model, bill: site.provider.bill - before });
        }
        await client.org.quiet();
        const holds = await holdsOf(site.cluster);
        assert.deepEqual(answers.filter(({ hold, bill }) => !(bill <= holds.get(hold))).map(({ id }) => id), []);
    });
}

/** Returns the milliseconds of CPU time that edge 1 needs for the call. */
async function cpuMsOf(client, call) {
    const usedMs = () => {
        const [user, system] = readFileSync(`/proc/${site.cluster.edges.get(1).pid}/stat`, 'utf8').split(' ').slice(13, 15);
        return 10 * (Number(user) + Number(system));
    };
    const before = usedMs();
    const { status, text } = await client.send(1, call);
    assert.equal(status, 200, text);
    return usedMs() - before;
}

// A search of the request for each item would read 20 GB.
test('F117 a reference in a long request does not multiply the time to sign many items', async (t) => {
    const client = await Client.create(site, 'strict');
    const model = 'plain/gpt-4.1-nano';
    const { output } = await client.send(1, { model });
    const call = { model, metadata: { calls: '5000' }, input: user('fc_0'.repeat(1_000_000)) };
    const without = await cpuMsOf(client, call);
    const withReference = await cpuMsOf(client, { ...call, input: [{ id: output[1].id }, ...call.input] });
    t.diagnostic(`${withReference} ms, and ${without} ms without the reference`);
    assert.ok(withReference < 3 * without + 200, `${withReference} ms, and ${without} ms without the reference`);
});
