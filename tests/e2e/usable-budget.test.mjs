// SPDX-License-Identifier: Apache-2.0
// A quick form of the benchmark in tests/bench/usable, and its other side: the small holds that make
// a budget usable still cover the worst provider.
import assert from 'node:assert/strict';
import test, { after } from 'node:test';
import { worst } from '../bench/usable/billing.mjs';
import { SCREENSHOT, converse, shapes } from '../bench/usable/conversations.mjs';
import { Installation } from '../bench/usable/installation.mjs';
import { ENDLESS_TARGETS, FILE_TURNS, SCALED, SCALED_POINTS, TARGETS, alone, mostLeft, subagents, withFiles } from '../bench/usable/runs.mjs';

const site = await Installation.start({ after });

function assertUses(result, budget, least) {
    assert.ok(result.used >= least && result.bill <= budget, `$${least} to $${budget} expected: ${JSON.stringify(result)}`);
    assert.deepEqual(result.warnings, []);
}

test('F84_codex_leaves_only_its_worst_case_also_with_any_number_of_workers_and_through_three_edges', async () => {
    const single = await alone(site, 'codex', { budget: 5 });
    assertUses(single, 5, Math.max(5 - mostLeft(single), 5 * TARGETS.codex[5] / 100));
    assertUses(await alone(site, 'codex', { budget: 5, workers: 8 }), 5, single.used);
    assertUses(await alone(site, 'codex', { budget: 5, ...SCALED }), 5, single.used - 5 * SCALED_POINTS / 100);
});

test('F84_five_subagents_use_most_of_five_dollars', async () => {
    assertUses(await subagents(site, { budget: 5 }), 5, 5 * TARGETS.subagents[5] / 100);
});

for (const agent of Object.keys(shapes)) {
    test(`F84_with_the_defaults_of_setup_${agent}_leaves_only_the_worst_case_of_its_next_call`, async () => {
        const result = await alone(site, agent, { budget: 1 });
        assertUses(result, 1, 1 - mostLeft(result));
    });
}

test('F84_gemini_cli_uses_most_of_five_dollars_although_it_edits_its_history', async () => {
    assertUses(await alone(site, 'gemini_cli', { budget: 5, taskTokens: Infinity }), 5, 5 * ENDLESS_TARGETS.gemini_cli / 100);
});

test('F74_a_child_key_uses_as_much_of_its_budget_as_a_key', async () => {
    const { stands, key } = site.machine;
    async function asChild(options) {
        const answer = await fetch(`${stands.url}/v1/keys`, {
            method: 'POST', headers: { authorization: `Bearer ${key}` }, body: JSON.stringify({ budget: String(options.budget) }) });
        return { ...options, key: (await answer.json()).api_key ?? assert.fail('no child key') };
    }
    assertUses(await alone(site, 'codex', await asChild({ budget: 5 })), 5, 5 * TARGETS.codex[5] / 100);
    const counted = await alone(site, 'claude_code', await asChild({ budget: 1 }));
    assertUses(counted, 1, 1 - mostLeft(counted));
});

test('F84_a_task_with_a_pdf_and_a_screenshot_finishes_under_five_dollars', async () => {
    const { calls, warnings } = await withFiles(site, { budget: 5 });
    assert.deepEqual([calls, warnings], [FILE_TURNS, []]);
});

test('F84_a_screenshot_late_in_a_task_adds_only_its_own_bound', async () => {
    const options = { results: { 18: SCREENSHOT }, stops: (n) => n === 21 };
    const { calls, warnings } = await site.spend({ budget: 1 }, (client) => converse(client, shapes.claude_code, options));
    assert.deepEqual([calls, warnings], [21, []]);
});

/** From the third turn on, a text that was billed is much longer. */
const lengthen = (start) => (body, n) => (n < 2 ? body : JSON.parse(JSON.stringify(body).replace(start, `$&${'more '.repeat(4000)}`)));
const EDITS = [undefined, lengthen('part 0: '), lengthen('"description":"'), lengthen(/(system|instructions): /)];
// The provider answers at once, so a stream's bound is no more than its first piece. counts.test.mjs has holds that grow.
const BOUNDS = [{ bound: 1000 }, { bound: 200 }, { stream: false, bound: 4000 }, { stream: false, bound: 200 }, { stream: false }];

for (const countInput of ['files', 'all']) {
    test(`F84_the_worst_provider_passes_no_budget_with_50_calls_at_once_counting_${countInput}`, async (t) => {
        const budget = 120;
        // Each answer fills its bound, also one that the edge chose.
        const talk = (client, n) => converse(client, Object.values(shapes)[n % 3],
            { name: n, edit: EDITS[n % EDITS.length], ...BOUNDS[n % BOUNDS.length], takesFragments: true });
        const result = await site.spend({ budget, ...SCALED, countInput, billing: worst(), answerMs: 50 },
            (client) => Promise.all(Array.from({ length: 50 }, (_, n) => talk(client, n))));
        t.diagnostic(`${result.calls} calls before the first refusal; a bill of $${result.bill}`);
        assertUses({ ...result, used: result.bill }, budget, 0.95 * budget);
    });
}
