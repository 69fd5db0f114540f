// SPDX-License-Identifier: Apache-2.0
// F119: a real agent whose answer reaches a limit of the edge tells its user, and does not repeat the call.
// edge/exchange/reply/early_end.h says what each agent needs for that.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import test from 'node:test';
import { HALF, MODELS, startAtLimit } from '../lib/at-limit.mjs';
import { blockOf } from '../lib/clients.mjs';
import { temporary } from '../lib/place.mjs';
import { runAgent, skip } from './errand.mjs';

const RUN_MS = 150_000;
const TASK = 'Write a book.';
const folder = (name) => join(import.meta.dirname, 'node_modules', name, 'bin');

/** `budget` leaves money for repeats. `tool` runs a shell command. */
const AGENTS = {
    'claude-code': {
        model: MODELS.anthropic, budget: '2',
        command: ` && claude --model $MODEL -p "${TASK}"`,
        tool: { name: 'Bash', input: { command: 'ls' } },
    },
    codex: {
        model: MODELS.openai, budget: '5',
        command: ` -c web_search=disabled exec --skip-git-repo-check --model $MODEL "${TASK}"`,
    },
    cline: {
        model: MODELS.openai, budget: '5',
        command: ` && CLINE_TRUST_WORKSPACE=1 ${folder(`@cline/cli-linux-${process.arch}`)}/cline --act --auto-approve true "${TASK}"`,
    },
    opencode: {
        model: MODELS.anthropic, budget: '0.5', // The limit and the amounts then have digits such as 500.
        command: ` && opencode run --auto --title test "${TASK}"`,
    },
    gemini: {
        model: MODELS.gemini, budget: '1',
        command: ` && gemini --skip-trust --model $MODEL -p "${TASK}"`,
    },
};

test('F119 agents at the edge\'s own limit', { skip }, async (file) => {
    let reply;
    const { machine, provider, keyWith } = await startAtLimit(file, () => reply);
    const path = [folder(`@cline/cli-linux-${process.arch}`), folder(`opencode-linux-${process.arch}`)].join(':');
    for (const [name, { model, budget, command, tool }] of Object.entries(AGENTS)) {
        const replies = { 'in its text': { text: HALF }, 'before any text': { text: '' } };
        if (tool) {
            replies['in a tool call'] = { call: { id: 'toolu_1', ...tool } };
        }
        for (const [where, each] of Object.entries(replies)) {
            await file.test(`${name} pays once for an answer that ends ${where}`, async (t) => {
                reply = each;
                const before = provider.served.length;
                const variables = `PATH=${path}:$PATH EDGE=${machine.stands.url} KEY=${await keyWith(budget)} MODEL=${model}`;
                const { status, stdout } = await runAgent(temporary(t), `${variables}\n${blockOf(name)}${command.replace(/^ && /, '\n')}`, RUN_MS);
                t.diagnostic(stdout.slice(-400));
                assert.match(stdout, /The answer is incomplete|too little for the rest of this call/);
                assert.doesNotMatch(stdout, /too little for this call/, 'a repeat was refused');
                assert.notEqual(status, 0);
                assert.equal(provider.served.length - before, 1);
            });
        }
    }
});
