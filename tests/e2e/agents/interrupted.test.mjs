// SPDX-License-Identifier: Apache-2.0
// The user interrupts a real agent again and again while its model thinks, and lets it go on, all under $5.
// The conversation has about 100,000 tokens. ../read-on.test.mjs tests the rules one by one.
// A provider that asks the agent to try again costs it nothing, even under the strict ceiling.
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { costOf, lifelike, sum } from '../../bench/usable/billing.mjs';
import { FastClock } from '../lib/fast-clock.mjs';
import { temporary } from '../lib/place.mjs';
import { USAGE, startProvider } from '../lib/scripted-apis.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY } from '../lib/set-up.mjs';
import { sayThatMocksStop } from '../lib/stopping.mjs';
import { until, within } from '../lib/wait.mjs';
import { DONE, runAgent, skip } from './errand.mjs';

const PACE = 60; // tokens a second
const INTERRUPTS = 4;
const [BEFORE_S, AFTER_S] = [10, 70]; // The model thinks so long before and after the interrupt.
const DEADLINE_MS = 120_000;
const THINK = 'Think hard, round';

const COMMANDS = {
    claude_code: { first: '-p <context', next: (prompt) => `-p --continue "${prompt}"` },
    codex: { first: 'exec --skip-git-repo-check - <context', next: (prompt) => `exec --skip-git-repo-check resume --last "${prompt}"` },
};

const RATE_LIMIT = { code: 'rate_limit_exceeded', message: 'Please try again in 10ms.' };
const TRY_AGAIN = {
    claude_code: { type: 'error', error: { type: 'overloaded_error', message: 'Overloaded' } },
    codex: { type: 'response.failed', response: { status: 'failed', output: [], usage: null, error: RATE_LIMIT } },
};

async function install(t, providerUrl, env = {}) {
    const machine = new Machine(t, providerUrl, { OPENAI_API_KEY: PROVIDER_KEY, ANTHROPIC_API_KEY: PROVIDER_KEY, ...env });
    await machine.setup(...FREE_PORTS);
    appendFileSync(machine.file('edge.conf'),
        `\n[provider gpt]\nbase_url = ${providerUrl}/v1\nkind = openai\ncount_input = all\n[route gpt-*]\nprovider = gpt\n`);
    sayThatMocksStop(machine.file('edge.conf'));
    await machine.run();
    await machine.ctl('budget', 'put', '--budget', 'monthly', '--limit', '5');
    return machine;
}

for (const [agent, { first, next }] of Object.entries(COMMANDS)) {
    test(`F95_${agent}_goes_on_after_interrupts`, { skip }, async (t) => {
        const billing = lifelike();
        const bills = [];
        let thinks;
        const provider = await startProvider(t, (asked) => {
            const usage = billing.usage(asked, 200);
            bills.push({ model: asked.model, usage });
            if (!thinks || !asked.text.includes(thinks.prompt)) {
                return { text: DONE, prompt: usage };
            }
            const { resolve } = thinks;
            thinks = undefined;
            usage.output = (BEFORE_S + AFTER_S) * PACE;
            return { text: DONE, prompt: usage, tokens: usage.output, deliver: (response, events) => resolve({ usage, response, events }) };
        }, billing.count);
        const clock = new FastClock(t);
        const machine = await install(t, provider.url, clock.env);
        const home = temporary(t);
        writeFileSync(join(home, 'context'), 'the anchor holds the ship while the tide turns. '.repeat(7000));
        const start = (words) => {
            const lines = machine.stands[agent];
            return runAgent(home, [...lines.slice(0, -1), 'echo $$ >pid', `exec env ${lines.at(-1)} ${words}`].join('\n'), DEADLINE_MS);
        };
        const finish = async (words) => {
            const { status, stdout } = await start(words);
            assert.ok(status === 0 && stdout.includes(DONE), stdout.slice(-2000));
        };

        await finish(first);
        for (let round = 1; round <= INTERRUPTS; round++) {
            const { promise } = thinks = { ...Promise.withResolvers(), prompt: `${THINK} ${round}.` };
            const run = start(next(thinks.prompt));
            const refused = run.then(({ stdout }) => assert.fail(stdout.slice(-2000)));
            const { usage, response, events } = await within('the turn at the provider', Promise.race([promise, refused]), DEADLINE_MS);
            const beganMs = clock.now();
            response.write(events.shift());
            response.on('close', () => {
                if (!response.writableEnded) {
                    usage.output = Math.ceil((clock.now() - beganMs) / 1000 * PACE);
                }
            });
            await clock.pass(BEFORE_S * 1000);
            process.kill(Number(readFileSync(join(home, 'pid'), 'utf8')), 'SIGINT');
            await run;
            await finish(next('Go on.')); // The interrupted call may still hold its money.
            await clock.pass(AFTER_S * 1000, { stepMs: 2000 });
            response.end(events.join(''));
        }

        const calls = await until('all calls to be charged', async () => {
            const charged = (await machine.ctl('calls')).calls.filter((call) => call.cost_nanos > 0);
            return charged.length === bills.length && charged;
        });
        const charge = sum(calls.map((call) => call.cost_nanos)) / 1e9;
        const bill = sum(await Promise.all(bills.map(async ({ model, usage }) => costOf((await machine.ctl('price', 'show', model)).points, usage))));
        t.diagnostic(`charged $${charge.toFixed(2)} for a bill of $${bill.toFixed(2)} in ${bills.length} calls`);
        assert.ok(charge > bill - 1e-6 && charge < 1.25 * bill);
    });
}

for (const [agent, event] of Object.entries(TRY_AGAIN)) {
    test(`edge charges ${agent} only for the answer after two overload events under the strict ceiling`, { skip }, async (t) => {
        const overloaded = { text: '', deliver: (response) => response.end(`event: ${event.type}\ndata: ${JSON.stringify(event)}\n\n`) };
        const replies = [overloaded, overloaded, { text: DONE }];
        const provider = await startProvider(t, () => replies.shift(), lifelike().count);
        const machine = await install(t, provider.url);
        await until('the leader to know its edges', () => machine.ctl('org', 'set', '--ceiling', 'strict', '--provisional-prices', 'no'), { everyMs: 500 });
        const home = temporary(t);
        writeFileSync(join(home, 'context'), 'Hello.');

        const { status, stdout } = await runAgent(home, `${machine.stands[agent].join('\n')} ${COMMANDS[agent].first}`, DEADLINE_MS);
        assert.ok(status === 0 && stdout.includes(DONE), stdout.slice(-2000));

        const calls = await until('all three attempts to end', async () => {
            const ended = (await machine.ctl('calls')).calls.filter((call) => call.status > 0);
            return ended.length === 3 && ended.toReversed();
        });
        const { points } = await machine.ctl('price', 'show', provider.served.at(-1).model);
        const bill = Math.round(costOf(points, { ...USAGE, written: 0 }) * 1e9);
        assert.deepEqual(calls.map((call) => Number(call.cost_nanos)), [0, 0, bill]);
    });
}
