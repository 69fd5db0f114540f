// SPDX-License-Identifier: Apache-2.0
// F98: what errors, breaks and Esc cost under each ceiling, at a provider with a bill of its own.
import assert from 'node:assert/strict';
import test, { after, before, describe } from 'node:test';
import { shapes } from '../bench/usable/conversations.mjs';
import { ENDS, Site, show } from './lib/billed-turns.mjs';
import { until } from './lib/wait.mjs';

const site = await Site.start({ after });
const { machine } = site;
const short = { ...shapes.codex, opening: (task) => [{ role: 'user', content: task }] };
const sum = (calls, field) => calls.reduce((dollars, call) => dollars + call[field], 0);
const isExact = ({ charge, bill }) => charge.toFixed(6) === bill.toFixed(6);

const TIMED_OUT = { type: 'error', error: { message: 'Request timed out.' } };
const failed = (usage) => ({ type: 'response.failed', response: { status: 'failed', error: { code: 'timeout', message: 'Timed out.' }, usage } });
const OVERLOADED = { type: 'error', error: { type: 'service_unavailable_error', code: 'server_is_overloaded' } };
const TOO_LONG = { code: 'context_length_exceeded', message: 'The input is too long.' };
const refusingEvent = (atS, data) => ({ bound: 4000, tokens: 4000, atS, end: { ...ENDS.event(data), billed: 'nothing' } });
const whole = { stream: false, bound: 4000, tokens: 4000 };
const LATE = {
    'a 408 after 33 seconds': { ...whole, atS: 33, end: ENDS.status(408, 'all') },
    'a 504 after 29 seconds': { ...whole, atS: 29, end: ENDS.status(504, 'all') },
    'an error event after 32 seconds': { bound: 4000, tokens: 4000, atS: 32, end: ENDS.event(TIMED_OUT) },
    'response.failed after 33 seconds': { bound: 4000, tokens: 4000, atS: 33, end: ENDS.event(failed(null)) },
    'response.failed with a report of zeros': { bound: 4000, tokens: 4000, atS: 33, end: ENDS.event(failed({ input_tokens: 0, output_tokens: 0 })) },
    'a full context after 31 seconds': { bound: 4000, tokens: 4000, atS: 31, end: ENDS.event({ type: 'error', ...TOO_LONG }) },
    'an overload event after 31 seconds': { bound: 4000, tokens: 4000, atS: 31, end: ENDS.event(OVERLOADED) },
};
const EARLY = {
    "a proxy's 503 after 6 seconds": { ...whole, atS: 6, end: ENDS.status(503, 'all', { message: 'Service Unavailable' }) },
    "a proxy's 503 that repeats its status": { ...whole, atS: 6, end: ENDS.status(503, 'all', { status: 503, error: 'Service Unavailable' }) },
    'a 504 after 20 seconds': { ...whole, atS: 20, end: ENDS.status(504, 'all') },
    "the provider's own 500 after 33 seconds": { ...whole, atS: 33, end: ENDS.status(500, 'made') },
    'an error event after 6 seconds': { bound: 4000, tokens: 4000, atS: 6, end: ENDS.event(TIMED_OUT) },
    'an event whose message names a rate limit': { bound: 4000, tokens: 4000, atS: 6, end: ENDS.event({ type: 'error', error: { message: 'rate_limit_exceeded' } }) },
};
const REFUSALS = {
    'a 529 after 6 seconds': { ...whole, atS: 6, end: ENDS.status(529, 'nothing') },
    "the provider's own 503 after 6 seconds": { ...whole, atS: 6, end: ENDS.status(503, 'nothing') },
    'a 503 whose type names an overload': { ...whole, atS: 6, end: ENDS.status(503, 'nothing', { error: 'Busy.', error_type: 'overloaded' }) },
    'an overload event after 25 seconds': refusingEvent(25, OVERLOADED),
    'flex_unavailable after 6 seconds': refusingEvent(6, { type: 'error', error: { code: 'flex_unavailable' } }),
    'a full context as an error event after 6 seconds': refusingEvent(6, { type: 'error', ...TOO_LONG }),
    'a full context as response.failed after 6 seconds': refusingEvent(6, { type: 'response.failed', response: { status: 'failed', error: TOO_LONG } }),
    'a 400 in a body with status 200 after 6 seconds': { ...whole, atS: 6, end: ENDS.status(200, 'nothing', { error: { code: 400, message: 'No.' } }) },
    'an error event after 1 second': refusingEvent(1, TIMED_OUT),
    'a 503 after 4 seconds': { ...whole, atS: 4, end: ENDS.status(503, 'nothing') },
    'a 400 after 33 seconds': { ...whole, atS: 33, end: ENDS.status(400, 'nothing') },
};

/** Repeats a turn four times under one budget, and returns the sums of the charges and of the bills. */
async function repeat(t, conversation, turn) {
    const calls = [];
    for (let n = 0; n < 4; n++) {
        calls.push(await conversation.turn(turn));
    }
    return show(t, { charge: sum(calls, 'charge'), bill: sum(calls, 'bill'), statuses: calls.map(({ status }) => status) });
}

function testBudgetStops(name, turn) {
    test(`${name} is charged, so that a budget stops its repeats`, async (t) => {
        const { charge, bill } = await repeat(t, await site.conversation(short, '0.40'), turn);
        assert.ok(bill > 0 && bill <= charge + 1e-6 && charge <= 0.40);
    });
}

function testIsFree(name, turn) {
    test(`${name} is free`, async (t) => {
        assert.equal(show(t, await (await site.conversation(short)).turn(turn)).charge, 0);
    });
}

/** The provider misses its cache, and breaks off. The budget leaves room for about two such tries. */
async function missAndBreak(t, fields) {
    const conversation = await site.longConversation(shapes.codex, '4', { fields });
    const { charge, bill } = await repeat(t, conversation, { tokens: 2000, bound: 2000, misses: true, end: ENDS.drop, fields });
    assert.ok(bill > 0 && bill <= charge);
}

/** Starts 40 streams at once, so that the edge reads their events in batches. Each answer is as long as its bound allows. Returns the bill. */
async function crowd(t, limit) {
    const { key, budget } = await site.conversation(short, limit);
    const running = [];
    site.script = ({ body }) => ({
        text: 'word '.repeat(40), prompt: { input: 10, written: 0, cached: 0 }, tokens: body.max_output_tokens,
        deliver: (response, events) => running.push({ response, events, tokens: body.max_output_tokens }),
    });
    let open = 40;
    const body = JSON.stringify(short.body(short.opening('Go.'), true, 2000));
    const send = () => fetch(`${machine.stands.url}/v1/responses`, { method: 'POST', body, headers: { authorization: `Bearer ${key}` } });
    const answers = Array.from({ length: open }, () => send().then((answer) => answer.text()).finally(() => open--));
    while (open > 0) {
        await site.clock.pass(1000, { stepMs: 50, each: () => running.forEach(({ response, events }) => {
            if (events.length > 0) {
                response[events.length > 1 ? 'write' : 'end'](events.shift());
            }
        }) });
    }
    const served = (await Promise.all(answers)).filter((text) => text.includes('response.completed')).length;
    await until('the holds to end', async () => (await machine.ctl('org', 'show')).open_holds === 0);
    const { points } = await machine.ctl('price', 'show', 'gpt-6.3-astra');
    const each = (unit) => points.find((point) => point.unit === unit && point.class === 'standard' && !point.above).dollars_per_million / 1e6;
    const bill = running.reduce((dollars, { tokens }) => dollars + 10 * each('input') + tokens * each('output'), 0);
    const charge = (await machine.ctl('budget', 'list')).budgets.find((row) => row.budget === budget).spent_nanos / 1e9;
    return { ...show(t, { charge, bill }, `${served} of 40 served`), served };
}

describe('the standard ceiling', () => {
    Object.entries(LATE).forEach(([name, turn]) => testBudgetStops(name, turn));
    Object.entries({ ...EARLY, ...REFUSALS }).forEach(([name, turn]) => testIsFree(name, turn));

    test('a break at a provider with bills_all gets no cache discount', (t) => missAndBreak(t, { model: 'gpt-5.5' }));

    test('40 parallel streams that fit their budget pay their bill', async (t) => {
        const call = await crowd(t, '5');
        assert.ok(call.served === 40 && isExact(call));
    });
});

describe('the strict ceiling', () => {
    before(() => machine.ctl('org', 'set', '--ceiling', 'strict', '--provisional-prices', 'no'));

    Object.entries({ ...LATE, ...EARLY }).forEach(([name, turn]) => testBudgetStops(name, turn));
    Object.entries(REFUSALS).forEach(([name, turn]) => testIsFree(name, turn));

    test('an error after 6 seconds pays the hold, even if only the translation recognises it', async (t) => {
        const end = { billed: 'all', send: (response) => response.end('data: {"error":{"message":"Failed."}}\n\n') };
        const turn = { bound: 4000, tokens: 4000, atS: 6, end, fields: { model: 'claude-opus-5-6' } };
        const { charge, bill } = show(t, await (await site.conversation(short)).turn(turn));
        assert.ok(bill > 0 && charge >= bill);
    });

    test('a break gets no cache discount', (t) => missAndBreak(t));

    test('a stream that breaks off pays exactly its hold, even if its input was reported', async (t) => {
        const conversation = await site.conversation(shapes.claude_code);
        let held;
        const end = { billed: 'all', send: async (response) => {
            held = (await machine.ctl('org', 'show')).held_nanos;
            response.destroy();
        } };
        const { charge } = show(t, await conversation.turn({ tokens: 8000, bound: 8000, end }));
        assert.equal(Math.round(charge * 1e9), held);
    });

    for (const tokens of [4000, 15_000]) {
        test(`Esc reads an answer of ${tokens} tokens to its end, and pays the bill`, async (t) => {
            assert.ok(isExact(show(t, await (await site.longConversation(shapes.codex)).turn({ tokens }))));
        });
    }

    test('40 parallel streams that are faster than any pace stay within their budget, and use most of it', async (t) => {
        const call = await crowd(t, '1');
        assert.ok(isExact(call) && call.bill <= 1 && call.bill > 0.9);
    });
});
