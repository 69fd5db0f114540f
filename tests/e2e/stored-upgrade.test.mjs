// SPDX-License-Identifier: Apache-2.0
// F117: edges of 0.24.0 and of today continue each other's stored conversations, as in an upgrade or after a rollback.
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { program } from './lib/place.mjs';
import { lastReleasePrograms } from './lib/released.mjs';
import { Client, GEMINI_IMAGE, IMAGE, holdsOf, startStored } from './lib/stored-provider.mjs';
import { edgesReady } from './lib/tenant.mjs';

const OLD = [1, 2];
const NEW = [3, 4];
const site = await startStored({ after }, { edges: 4, bin: lastReleasePrograms() });
const { cluster, provider } = site;

async function restartEdges(edges) {
    await Promise.all(edges.map(async (n) => {
        await cluster.endEdge(n);
        await cluster.startEdge(n, NEW.includes(n) ? { instead: program('holdfast-edge') } : {});
    }));
    await edgesReady(cluster);
}

await restartEdges(NEW);
const client = await Client.create(site, 'strict');

const times = (n, value) => Array(n).fill(value);
const SOL = { model: 'gpt-5.6-sol' };
const PICTURES = { model: 'gpt-4.1', input: [{ role: 'user', content: times(100, IMAGE) }] };

/** A conversation, the call that continues it 20 times at once, and their budget. */
const ROWS = {
    'current_turn, then the default': [times(5, { ...SOL, limit: 8000, reasoning: { context: 'current_turn' } }), SOL, '0.80'],
    'a turn at another family, then back': [[...times(5, { ...SOL, limit: 8000 }), { model: 'gpt-4.1' }], SOL, '0.30'],
    'images, then another model': [[PICTURES], { model: 'gpt-4.1-mini' }, '0.30'],
    'two models with the same nine bits': [[{ ...PICTURES, model: 'gpt-5.1-2025-11-13' }], { model: 'gpt-4.1-nano' }, '0.10'],
    'the same model with little money': [times(2, SOL), SOL, '0.02'],
    'the same Gemini with little money': [times(2, { model: 'gemini-3.5-flash' }), { model: 'gemini-3.5-flash' }, '0.02'],
};

for (const [name, [turns, call, budget]] of Object.entries(ROWS)) {
    test(`F117 an ID of 0.24.0 is served within the budget: ${name}`, async () => {
        const previous = await client.converse(OLD, turns);
        const { served, bill, charge } = await client.burst(NEW, { ...call, previous }, budget);
        assert.ok(served > 0 && bill <= Number(budget), `${served} calls were billed $${bill}`);
        assert.equal(charge, bill);
    });
}

for (const [model, stream] of [['gpt-5.6-sol', true], ['plain/gpt-5.6-sol', false]]) {
    test(`F117 a conversation of 0.24.0 with truncation holds the window at most once: ${model}`, async () => {
        const turn = { model, stream, truncation: 'auto' };
        const previous = await client.converse(NEW, [turn], await client.converse(OLD, [turn]));
        const { served } = await client.burst(NEW, { ...turn, previous }, '0.10');
        assert.equal(served, 20);
    });
}

const RESULT = { type: 'function_call_output', call_id: 'c', output: [{ type: 'input_text', text: 'a'.repeat(2000) }, IMAGE] };
const referencesTo = ({ output }) => output.map(({ id }) => ({ type: 'item_reference', id }));

/** Each loop makes its next call from the answers so far. */
const LOOPS = {
    'previous_response_id': (answers) => ({ ...SOL, previous: answers.at(-1)?.id, input: [RESULT] }),
    'current_turn without a counter': (answers) => ({ model: 'plain/gpt-5.6-sol', reasoning: { context: 'current_turn' }, previous: answers.at(-1)?.id, input: [RESULT] }),
    'item references': (answers) => ({ ...SOL, input: [RESULT, ...answers.flatMap((answer) => [...referencesTo(answer), RESULT])] }),
    'previous_interaction_id': (answers) => ({
        model: 'gemini-3.5-flash', previous: answers.at(-1)?.id, input: [{ type: 'function_result', call_id: 'c', result: [GEMINI_IMAGE] }],
    }),
};

/** Runs a tool loop with one step at each of the edges, and returns the answers to the steps that name an ID. */
async function loop(next, stream, edges) {
    const answers = [];
    for (const edge of edges) {
        const answer = await client.send(edge, { ...next(answers), limit: 1000, stream });
        assert.equal(answer.status, 200, answer.text);
        answers.push(answer);
    }
    return answers.slice(1);
}

const amountsOf = (holds, answers) => answers.map(({ hold }) => holds.get(hold));

for (const [name, next] of Object.entries(LOOPS)) {
    for (const [form, stream] of [['streamed', true], ['plain', false]]) {
        test(`F117 a ${form} tool loop holds what it did in 0.24.0, and needs no count: ${name}`, async (t) => {
            const counts = provider.counts;
            const before = await loop(next, stream, times(4, OLD).flat());
            const today = await loop(next, stream, times(4, NEW).flat());
            const rolledBack = await loop(next, stream, [...times(2, NEW), ...times(2, OLD)].flat());
            assert.equal(provider.counts, counts);
            await loop(next, stream, [OLD[0], NEW[0], OLD[1], NEW[1]]);
            await client.org.quiet();
            const holds = await holdsOf(cluster);
            t.diagnostic(amountsOf(holds, today).join(' '));
            assert.deepEqual(amountsOf(holds, today), amountsOf(holds, before));
            assert.deepEqual(amountsOf(holds, rolledBack), amountsOf(holds, before));
        });
    }
}

test('F117 without notes, an ID of today holds at most 255 tokens more in both releases, or the window if the call may read more', async () => {
    const turns = times(5, { model: 'plain/gpt-5.6-sol', limit: 8000, reasoning: { context: 'current_turn' } });
    const ids = [await client.converse(OLD, turns), await client.converse(NEW, turns)];
    await cluster.endNode(1);
    await cluster.startNode(1);
    await restartEdges([...OLD, ...NEW]);
    const answers = [];
    for (const [edge, previous] of [[OLD[0], ids[0]], [OLD[0], ids[1]], [NEW[0], ids[1]]]) {
        answers.push(await client.send(edge, { ...turns[0], previous }));
    }
    const [before, ...today] = amountsOf(await holdsOf(cluster), answers);
    assert.ok(today.every((nanos) => nanos >= before && nanos <= before + 255 * 4000), `${before}, then ${today}`);
    const { served, bill } = await client.burst(NEW, { model: 'plain/gpt-5.6-sol', previous: ids[1] }, '6');
    assert.ok(served === 1, `${served} calls were billed $${bill}`);
});
