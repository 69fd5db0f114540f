// SPDX-License-Identifier: Apache-2.0
// F119: under $5, a user of the real Claude Code presses Esc ten times on a terminal, and asks again at once.
// Anthropic stops when the edge closes a stream, and Bedrock finishes the answer and bills it.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { costOf, lifelike, sum } from '../../bench/usable/billing.mjs';
import { blockOf } from '../lib/clients.mjs';
import { FastClock } from '../lib/fast-clock.mjs';
import { Installation } from '../lib/frameworks/installation.mjs';
import { PROVIDERS } from '../lib/frameworks/providers.mjs';
import { temporary } from '../lib/place.mjs';
import { run } from '../lib/process.mjs';
import { startProvider } from '../lib/scripted-apis.mjs';
import { until } from '../lib/wait.mjs';
import { DONE, runAgent, skip } from './errand.mjs';

const MODEL = 'claude-opus-5-6';
const DOLLAR = 1e9;
const TOKEN_NANOS = 20_000; // The price of its output.
const ESCS = 10;
const ESC_AFTER_MS = 5000;
const TOKENS = 2000; // The model thinks so long, unless it stops.
const PACE = 60; // tokens a second
const SCREEN_MS = 60_000;

/** Starts Claude Code on a terminal, as a user who has been through its first questions. */
async function startClaudeCode(t, { url, key }) {
    const tmux = (...words) => run('tmux', ['-S', join(home, 'tmux'), ...words], { check: false });
    t.after(() => tmux('kill-server'));
    const home = temporary(t);
    const screen = async () => (await tmux('capture-pane', '-p')).stdout;
    const shows = (pattern) => until(`the screen to show ${pattern}`, async () => !assert.match(await screen(), pattern), { deadlineMs: SCREEN_MS, everyMs: 200 });
    writeFileSync(join(home, '.claude.json'), JSON.stringify({ hasCompletedOnboarding: true, projects: { [home]: { hasTrustDialogAccepted: true } } }));
    writeFileSync(join(home, 'line'), `EDGE=${url} KEY=${key}\n${blockOf('claude-code')}\nexec claude --model ${MODEL}`);
    await runAgent(home, 'tmux -u -S ~/tmux new-session -d -x 200 -y 50 bash ~/line', SCREEN_MS);
    await shows(/❯/);
    return {
        shows,
        async ask(text) {
            await tmux('send-keys', '-l', text);
            await shows(new RegExp(text));
            await tmux('send-keys', 'Enter');
        },
        /** Claude Code puts an unanswered question back into its input line. */
        async pressEsc() {
            await tmux('send-keys', 'Escape');
            await shows(/─\n❯\sThink/);
            await tmux('send-keys', 'C-u');
        },
    };
}

/** A model that thinks on the fast clock about the latest `question`, and answers other requests at once. */
class Thinker {
    question;
    /** Each has the `model` and the `usage` that is billed. */
    calls = [];
    thoughts = [];
    #billing = lifelike();

    static async start(t, clock, stops) {
        const thinker = Object.assign(new Thinker(), { clock, stops });
        thinker.url = (await startProvider(t, (asked) => thinker.#reply(asked), thinker.#billing.count)).url;
        return thinker;
    }

    #reply(asked) {
        const isTurn = Boolean(this.question) && asked.body.tools?.length > 0 && asked.text.includes(this.question);
        const usage = this.#billing.usage(asked, isTurn ? TOKENS : 20);
        const reply = { text: DONE, prompt: usage, tokens: usage.output };
        this.calls.push({ model: asked.model, usage });
        if (!isTurn) {
            return reply;
        }
        this.question = undefined;
        return { ...reply, deliver: (response, events) => this.#think(usage, response, events) };
    }

    #think(usage, response, events) {
        const beganMs = this.clock.now();
        const tokens = () => Math.min(TOKENS, Math.ceil((this.clock.now() - beganMs) / 1000 * PACE));
        response.write(events.shift());
        response.on('close', () => {
            if (this.stops) {
                usage.output = tokens();
            }
        });
        this.thoughts.push({ usage, response, events, tokens });
    }

    /** Lets time pass, and ends the answers that are due. */
    pass(ms) {
        const isDue = ({ response, tokens }) => !response.writableEnded && tokens() === TOKENS;
        const each = () => this.thoughts.filter(isDue).forEach(({ response, events }) => response.end(events.join('')));
        return this.clock.pass(ms, { stepMs: 1000, each });
    }
}

/** Returns the charge and the bill at list prices in nano-dollars, and the billed tokens of the interrupted turns. */
async function pressEscTenTimes(t, row, stops) {
    const clock = new FastClock(t);
    const thinker = await Thinker.start(t, clock, stops);
    const installation = await Installation.start(t, thinker.url, 'standard', clock.env);
    await installation.add([{ provider: { ...row, models: [MODEL], isPriced: true }, mockUrl: thinker.url }]);
    const access = await installation.newKey(t, 'user', 5 * DOLLAR);
    const claude = await startClaudeCode(t, access);

    for (let turn = 1; turn <= ESCS; turn++) {
        thinker.question = `Think about day ${turn} of the voyage`;
        await claude.ask(thinker.question);
        // No answer ends meanwhile, so a turn that waited for money would miss this deadline.
        await until(`turn ${turn} to reach the provider`, () => thinker.thoughts.length === turn);
        await thinker.pass(ESC_AFTER_MS);
        await claude.pressEsc();
    }
    await claude.ask('Be brief');
    await claude.shows(new RegExp(DONE));
    await thinker.pass(TOKENS / PACE * 1000);

    const charge = await installation.charged('user');
    const billOf = async ({ model, usage }) => Math.round(costOf((await installation.ctl('price', 'show', model)).points, usage) * DOLLAR);
    const bill = sum(await Promise.all(thinker.calls.map(billOf)));
    const thought = sum(thinker.thoughts.map(({ usage }) => usage.output));
    t.diagnostic(`charged $${charge / DOLLAR} for $${bill / DOLLAR} at list prices, with ${thought} tokens of thinking`);
    assert.deepEqual([...access.refusals], []);
    return { charge, bill, thought };
}

test('F119 ten Escs in Claude Code stop Anthropic, and cost an estimate near the bill', { skip }, async (t) => {
    const { charge, bill, thought } = await pressEscTenTimes(t, PROVIDERS.find(({ name }) => name === 'anthropic'), true);
    assert.ok(thought < ESCS * TOKENS / 2, 'the model has stopped');
    // 0.24.0 charged 150 tokens a second, and two seconds more for each Esc. A busy machine may add a third one.
    const mostTokens = 150 * (thought / PACE + 3 * ESCS);
    assert.ok(charge >= bill && charge <= bill + (mostTokens - thought) * TOKEN_NANOS);
});

test('F119 ten Escs in Claude Code at Bedrock cost their bill, and no turn waits', { skip }, async (t) => {
    // With this name in its URL, the edge calls Messages, and not InvokeModel.
    const { charge, bill } = await pressEscTenTimes(t, { name: 'bedrock', path: '/bedrock-mantle.test/anthropic/v1' }, false);
    assert.equal(charge, bill * 11 / 10, 'the bill of a regional endpoint, which costs a tenth more');
});
