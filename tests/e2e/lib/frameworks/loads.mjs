// SPDX-License-Identifier: Apache-2.0
// F119: loads that press on a small budget, one in each row. Their answers are long or many, so a load runs
// only once through the edges, and shares no installation with the cells of programs.mjs. Amounts are nano-dollars.
import assert from 'node:assert/strict';
import { CHAT_CLIENTS } from './chat-clients.mjs';
import { DOLLAR, RUN_DEADLINE_MS, billFitsBudget, billOf, chargeIsBill } from './check.mjs';
import { FRAMEWORKS } from './frameworks.mjs';
import { isWhole } from './model.mjs';
import { PROVIDERS } from './providers.mjs';
import { until, within } from '../wait.mjs';

/**
 * @typedef {Pick<import('./chat-clients.mjs').ChatClient, 'name' | 'connect' | 'converse'>} Client
 *
 * @typedef {object} Load
 * @property {string} name
 * @property {Client} client
 * @property {import('./providers.mjs').Provider} provider Loads with the same object share an installation. They use its first model.
 * @property {number} dollars The key's budget.
 * @property {number} users Each asks one question, all at once.
 * @property {import('./frameworks.mjs').Options} options
 * @property {import('./mock.mjs').Script} script
 * @property {((outcome: Outcome) => string | false)[]} rules
 *
 * @typedef {import('./check.mjs').Outcome & {users: number, whole: number, fragments: number, rounds: number}} Outcome
 *     `fragments` counts the shortened answers that came without an error.
 */

const USERS = 20;
const FAST = 5000; // Tokens a second.
const REAL = 60;
const FORMS = [['streamed', true], ['plain', false]];
const PRESETS_THAT_STOP = ['openai', 'anthropic', 'azure', 'cohere', 'deepinfra', 'deepseek', 'fireworks', 'together', 'xai', 'ollama', 'vllm', 'llamacpp'];

const allWhole = ({ whole, users }) => whole < users && 'not all answers are whole';
const fourWhole = ({ whole }) => whole < 4 && 'fewer than four answers are whole';
const noFragment = ({ fragments }) => fragments > 0 && 'a shortened answer raised no error';
const hasStopped = ({ whole, calls }) => (whole > 0 || calls.length < 4) && 'fewer than four users were served, or Stop did not work';
const fourRounds = ({ rounds }) => rounds > 4 && 'the calls took more than four rounds';

const named = (rows, wanted) => rows.find(({ name }) => name === wanted);
const [VERCEL, LANGCHAIN] = ['vercel', 'langchain'].map((name) => named(FRAMEWORKS, name));

/** Returns a framework's client for a provider's own API. */
const clientOf = (framework, provider) => ({ ...framework, connect: framework.clients[provider.name] });
/** These speak Chat Completions to any provider, and send no output limit. */
const CHATS = [{ ...clientOf(LANGCHAIN, { name: 'openai' }), name: 'langchain-chat' }, named(CHAT_CLIENTS, 'vercel-compatible')];

/** The budget buys five of the 20 answers, and a part of the sixth. */
function* atProvidersThatGoOn() {
    for (const row of PROVIDERS.filter(({ name }) => !PRESETS_THAT_STOP.includes(name))) {
        // With another name, DashScope's allowance for thinking would exceed the budget.
        const provider = { ...row, models: [`${row.name}-non-reasoning`], isPriced: false, outputPrice: '15' };
        for (const client of CHATS) {
            const load = { client, provider, dollars: 1, users: USERS, script: { tokens: 12_000, pace: FAST, goesOn: true } };
            const name = `${client.name} ${row.name}`;
            yield { ...load, name: `${name} stop`, options: { streams: true, stops: true }, rules: [hasStopped] };
            yield { ...load, name: `${name} use-up`, options: { streams: true }, rules: [fourWhole, noFragment] };
        }
    }
}

/** Messages requires a limit. Vercel sends the model's maximum there, but LangChain a limit below this answer. */
function* loneLongAnswers() {
    const [opus, gemini] = ['anthropic', 'gemini'].map((name) => ({ ...named(PROVIDERS, name) }));
    for (const [provider, frameworks] of [[opus, [VERCEL]], [gemini, [VERCEL, LANGCHAIN]]]) {
        for (const client of [...frameworks.map((framework) => clientOf(framework, provider)), ...CHATS]) {
            for (const [form, streams] of FORMS) {
                yield {
                    name: `${client.name} ${provider.models[0]} long-answer ${form}`, client, provider, dollars: 5, users: 1,
                    options: { streams }, script: { tokens: 30_000, pace: FAST }, rules: [allWhole],
                };
            }
        }
    }
}

/** At the real pace, no call ends in the first minute. */
function* hugeLimits() {
    for (const [speed, pace] of [['fast', 800], ['slow', REAL]]) {
        const provider = { ...named(PROVIDERS, 'anthropic') };
        yield {
            name: `vercel ${provider.models[0]} huge-limits ${speed}`, client: clientOf(VERCEL, provider), provider, dollars: 5, users: USERS,
            options: { streams: false, limit: 128_000 }, script: { tokens: 4000, pace }, rules: [allWhole, fourRounds],
        };
    }
}

/** The answers are worth $2.40 together. Each load has an installation of its own, to which the route is new. */
function* thinkingOnNewRoutes() {
    for (const framework of FRAMEWORKS) {
        const provider = { ...named(PROVIDERS, 'openai') };
        yield {
            name: `${framework.name} ${provider.models[0]} new-route`, client: clientOf(framework, provider), provider, dollars: 5, users: USERS,
            options: { streams: true }, script: { tokens: 3000, reasoning: 2000, pace: REAL }, rules: [allWhole, noFragment],
        };
    }
}

/** @type {Load[]} */
export const LOADS = [...hugeLimits(), ...thinkingOnNewRoutes(), ...loneLongAnswers(), ...atProvidersThatGoOn()];

/**
 * Runs a load. Besides its own rules, the bill must fit the budget, and be what is charged.
 * @param {Load} load
 * @param {import('./check.mjs').Site} site
 * @returns {Promise<Outcome>}
 */
export async function checkLoad(t, { client, provider, dollars, users, options, script, rules }, { mock, standard }) {
    const [model] = provider.models;
    const run = mock.newRun(script);
    const budget = dollars * DOLLAR;
    const { url, key, refusals } = await standard.newKey(t, run.name, budget);
    const connected = client.connect(url, key, model, run.name);
    const asked = Array.from({ length: users }, (_, day) => client.converse(connected, options)(`This is ${run.name}. Describe day ${day} at the harbour.`));
    const results = await within('the users to get their answers', Promise.allSettled(asked), RUN_DEADLINE_MS);
    await until('the provider to finish', () => run.calls.every((call) => !call.isOpen));
    assert.ifError(mock.errors[0]);

    const answers = results.filter(({ status }) => status === 'fulfilled').map(({ value }) => value);
    const whole = answers.filter((text) => isWhole(text, script)).length;
    const outcome = {
        users, whole, budget, refusals, fragments: answers.length - whole, error: results.find(({ reason }) => reason)?.reason,
        calls: run.calls, rounds: Math.max(0, ...run.calls.map(({ round }) => round)),
        bill: billOf(run, standard.prices.get(model)), charge: await standard.charged(run.name),
    };
    return { ...outcome, faults: [billFitsBudget, chargeIsBill, ...rules].map((rule) => rule(outcome)).filter(Boolean) };
}
