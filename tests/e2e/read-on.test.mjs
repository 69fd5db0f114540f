// SPDX-License-Identifier: Apache-2.0
// The user presses Esc in a late turn of a coding agent, under the standard ceiling. The provider stops when
// the edge closes the call.
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { shapes } from '../bench/usable/conversations.mjs';
import { CONTEXT, ENDS, Site, show } from './lib/billed-turns.mjs';

const CENT = 0.01;
const ENDLESS = 100_000;
const site = await Site.start({ after }, 'linger_cost = 0.05');

/** The charge must cover the bill. */
function covered(t, call, what) {
    assert.ok(call.charge > call.bill - 1e-6, `$${call.charge} are charged for a bill of $${call.bill}`);
    return show(t, call, what);
}

const interrupt = async (t, shape, turn) => covered(t, await (await site.longConversation(shape)).turn(turn));
const isExact = ({ charge, bill }) => charge.toFixed(6) === bill.toFixed(6);

test('F95 Esc closes a stream of Responses at once, and costs what a break costs', async (t) => {
    const broken = await interrupt(t, shapes.codex, { tokens: ENDLESS, end: ENDS.drop });
    for (const tokens of [4000, 15_000]) {
        const { charge, readS } = await interrupt(t, shapes.codex, { tokens });
        assert.ok(readS <= 1 && Math.abs(charge - broken.charge) < 2 * CENT, `$${charge} after ${readS} seconds`);
    }
});

test('F95 Esc pays for no hosted search that the stream has not begun', async (t) => {
    const fields = { tools: [{ type: 'web_search' }] };
    const conversation = await site.longConversation(shapes.codex, '20', { fields });
    const { charge, atMiss, readS } = covered(t, await conversation.turn({ tokens: ENDLESS, fields }));
    assert.ok(readS <= 1 && charge < atMiss / 4, `$${charge} after ${readS} seconds`);
});

test('F95 a second and a third Esc cost what the first costs', async (t) => {
    const conversation = await site.longConversation(shapes.codex);
    const first = covered(t, await conversation.turn({ tokens: ENDLESS }));
    for (const headS of [0, Infinity]) {
        const { charge, readS } = covered(t, await conversation.add().turn({ tokens: ENDLESS, headS }));
        assert.ok(readS <= 1 && charge < first.charge + 2 * CENT, `$${charge} after ${readS} seconds`);
    }
});

test('F95 Esc does not renew the five minutes, and a later Esc is read for its report', async (t) => {
    const conversation = await site.longConversation(shapes.codex);
    await site.clock.pass(200_000);
    assert.ok((await conversation.turn({ tokens: ENDLESS })).readS <= 1);
    await site.clock.pass(100_000);
    assert.ok(isExact(covered(t, await conversation.add().turn({ tokens: 15_000 }))));
});

test('F95 reading on ends before it has cost a cache miss', async (t) => {
    const conversation = await site.longConversation(shapes.codex);
    await site.clock.pass(300_000);
    const { bill, charge, atMiss, readS } = covered(t, await conversation.turn({ tokens: ENDLESS }));
    assert.ok(readS > 10 && bill < atMiss, `${readS} seconds, $${atMiss} at a miss`);
    // The estimate has the miss, and the thinking at twice the pace that the decision to read on assumes.
    assert.ok(charge < 3.3 * atMiss, `$${charge}, and $${atMiss} at a miss`);
});

const STEERING = {
    'prompt_cache_key': { fields: { prompt_cache_key: 'another' } },
    'the header session_id': { headers: { session_id: 'another' } },
    'the reasoning effort': { fields: { reasoning: { effort: 'low', context: 'all_turns' } } },
};
for (const [name, change] of Object.entries(STEERING)) {
    test(`F95 Esc pays the miss that a change of ${name} causes`, async (t) => {
        await interrupt(t, shapes.codex, { tokens: 1500, misses: true, ...change });
    });
}

test('F95 Esc before the headers of Claude pays the miss that a new image or a distant mark causes', async (t) => {
    const image = [{ type: 'image', source: { type: 'base64', media_type: 'image/png', data: 'iVBORw0KGgo=' } }];
    const turn = { tokens: 1500, atS: 1, headS: 3, misses: true };
    covered(t, await (await site.longConversation(shapes.claude_code, '20')).add(image).turn(turn));
    const distant = await site.longConversation(shapes.claude_code, '20');
    Array.from({ length: 10 }, () => distant.add());
    covered(t, await distant.turn(turn));
});

test('F95 Esc closes a stream at once after a short prompt, even if the answer would end soon', async (t) => {
    const conversation = await site.conversation({ ...shapes.codex, opening: (task) => [{ role: 'user', content: task }] });
    assert.ok(covered(t, await conversation.turn({ tokens: 300, atS: 1 })).readS <= 1);
});

test('F95 the repeats of a first prompt that the provider drops cost a cache read', async (t) => {
    const conversation = (await site.conversation(shapes.codex)).add(CONTEXT);
    const calls = [];
    for (let n = 1; n <= 3; n++) {
        calls.push(covered(t, await conversation.turn({ tokens: ENDLESS, atS: 2, end: ENDS.drop }), `try ${n}`));
    }
    assert.ok(calls.slice(1).every(({ charge, atMiss }) => charge < atMiss / 8));
});

test('F95 the repeat of a first prompt that the client has left pays a cache miss', async (t) => {
    const conversation = (await site.conversation(shapes.codex)).add(CONTEXT);
    for (const end of [undefined, undefined, ENDS.drop]) {
        covered(t, await conversation.turn({ tokens: ENDLESS, atS: 2, misses: true, end }));
    }
});

test('F95_a_stream_with_a_reported_input_is_closed_at_once', async (t) => {
    const { charge, bill, readS } = await interrupt(t, shapes.claude_code, { tokens: ENDLESS });
    assert.ok(readS <= 1 && charge < 2 * bill + CENT);
});

test('F95 Esc at a Gemini that stops costs a cache read, although its early reports lack the cached part', async (t) => {
    const each = ({ input, cached }) => `data: ${JSON.stringify({ candidates: [], usageMetadata: { promptTokenCount: input + cached } })}\n\n`;
    const { charge, atMiss, readS } = await interrupt(t, shapes.gemini_cli, { tokens: ENDLESS, each });
    assert.ok(readS <= 1 && charge < atMiss / 2, `$${charge} after ${readS} seconds`);
});

test('F95_linger_cost_still_reads_a_cheap_rest_for_its_report', async (t) => {
    assert.ok(isExact(await interrupt(t, shapes.claude_code, { tokens: 1800, atS: 3, bound: 2000 })));
});

test('F95_a_client_that_leaves_pays_for_the_thinking_before_late_headers', async (t) => {
    await interrupt(t, shapes.claude_code, { tokens: ENDLESS, headS: 30 });
    await interrupt(t, shapes.claude_code, { tokens: ENDLESS, headS: 30, atS: 31 });
});

test('F95_a_client_that_leaves_pays_for_the_thinking_behind_a_summary', async (t) => {
    const delta = { type: 'content_block_delta', index: 0, delta: { type: 'thinking_delta', thinking: ' then the next one' } };
    await interrupt(t, shapes.claude_code, { tokens: ENDLESS, atS: 30, each: () => `event: ${delta.type}\ndata: ${JSON.stringify(delta)}\n\n` });
});
