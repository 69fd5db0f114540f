// SPDX-License-Identifier: Apache-2.0
// The provider drops the stream of a real agent in its first turn and in a late one. Under a budget
// of $5, the agent repeats each call and finishes its task.
import assert from 'node:assert/strict';
import test from 'node:test';
import { costOf, lifelike } from '../../bench/usable/billing.mjs';
import { DONE, TASK } from '../../bench/usable/conversations.mjs';
import { Installation } from '../../bench/usable/installation.mjs';
import { homeWithParts } from '../../bench/usable/real.mjs';
import { until } from '../lib/wait.mjs';
import { agents, runAgent, skip } from './errand.mjs';

const LATE_TOKENS = 30_000;
const HALF_ANSWER = {
    text: 'Let me look at that part',
    output: 6,
    deliver: (response, events) => response.write(events.slice(0, 5).join(''), () => response.socket.end()),
};

/** Codex offers a hosted web search to gpt-5.5, whose reports name no writes to the cache. */
const RUNS = {
    claude_code: { agent: 'claude_code', words: '-p' },
    codex: { agent: 'codex', words: 'exec --skip-git-repo-check' },
    codex_with_a_search: {
        agent: 'codex',
        words: '-m gpt-5.5 exec --skip-git-repo-check',
        report: (usage) => ({ ...usage, input: usage.written, written: 0 }),
        step: (n) => ({ call: { id: `call_read_${n}`, name: 'exec_command', input: { cmd: `cat part-${n}` } }, output: 50 }),
    },
};

for (const [name, { agent, words, report = (usage) => usage, step }] of Object.entries(RUNS)) {
    test(`F95_${name}_goes_on_after_dropped_streams`, { skip }, async (t) => {
        const site = await Installation.start(t);
        const { stands } = site.machine;
        const provider = lifelike();
        const drops = [];
        let steps = 0;

        function aside(asked) {
            if (!asked.text.includes(TASK) || !asked.body.tools?.length && agent === 'claude_code') {
                return agents[agent].aside(asked);
            }
            if (drops.length === 2) {
                return { text: DONE };
            }
            if (drops.length === 0 || provider.count(asked.body) >= LATE_TOKENS) {
                drops.push({ asked });
                return HALF_ANSWER;
            }
            return step?.(steps++);
        }
        function usage(asked, output) {
            const used = report(provider.usage(asked, output));
            Object.assign(drops.find((drop) => drop.asked === asked) ?? {}, { used });
            return used;
        }
        await site.spend({ budget: 5, aside, billing: { ...provider, usage } }, async ({ url, key, refused }) => {
            const start = stands[agent].join('\n').replaceAll(stands.url, url).replaceAll(stands.api_key, key);
            const { stdout } = await runAgent(homeWithParts(t), `${start} ${words} "${TASK}"`);
            assert.ok(!refused() && stdout.includes(DONE), stdout.slice(-2000));
        });

        const broken = await until('both dropped calls', async () => {
            const calls = (await site.machine.ctl('calls', '--limit', '200')).calls.filter(({ status }) => status === 502);
            return calls.length === 2 && calls.toReversed();
        });
        const [first, late] = await Promise.all(drops.map(async ({ asked, used }, n) => {
            const bill = costOf((await site.machine.ctl('price', 'show', asked.model)).points, used);
            t.diagnostic(`${asked.model}, ${used.cached} tokens cached: $${bill.toFixed(3)} billed, $${broken[n].cost} charged`);
            return { bill, charge: Number(broken[n].cost) };
        }));
        // Nothing is known of a first prompt, so each of its bytes may count as a token.
        assert.ok(first.charge >= first.bill && first.charge <= 6 * first.bill + 0.05, JSON.stringify(first));
        assert.ok(late.charge >= late.bill && late.charge <= 3 * late.bill + 0.01, JSON.stringify(late));
    });
}
