// SPDX-License-Identifier: Apache-2.0
// F92: recorded calls of real providers pass through a new installation, and cost what they should.
// lib/recorded/pairs.mjs says where they lie, and how HOLDFAST_PAIRS takes a sample.
// F89: a tenth of the answers also go to clients of the other APIs. In a sample all do, so HOLDFAST_PAIRS=1/1 translates each pair.
// F98: HOLDFAST_CEILING=strict sends them under the strict ceiling.
import assert from 'node:assert/strict';
import test from 'node:test';
import { inspect, isDeepStrictEqual } from 'node:util';
import { blocksOfAnswer, blocksOfRequest } from './lib/recorded/blocks.mjs';
import { APIS, converse } from './lib/recorded/clients.mjs';
import { ID_TAIL, Installation, isStrict } from './lib/recorded/installation.mjs';
import { isSample, readPairs, skipWithoutPairs, valuesOf } from './lib/recorded/pairs.mjs';
import { SOURCE, nanos, settlements } from './lib/tenant.mjs';

/** Why the edge may refuse a call that the provider has accepted. `most` may only fall. */
const REFUSALS = [
    { reason: 'the model has no price', says: /The model '.+' has no price/, most: isStrict ? 105 : 104 },
    { reason: 'the cost has no bound', says: /has no upper bound \(.+\)/, most: 72 },
    { reason: "it uses the provider's account", says: /'\w+' is not served: /, most: 63 },
    { reason: 'it continues a call that was not recorded', says: /has no stored response|needs its content, or the id/, most: 2 },
];

/** The models for which our catalogue and genai-prices disagree, with the least and the most of our price divided by theirs. */
const DISAGREEING = {
    'deepseek deepseek-reasoner': [0.19, 2.001], // They have an older model's price. An answer of deepseek-v4-flash costs as below.
    'deepseek deepseek-v4-flash': [2, 2], // We have the price of the peak hours.
    'gemini gemini-1.5-flash': [0.04, 0.29], // LiteLLM lists this retired model as one of embeddings, with free output.
    'gemini gemini-3.6-flash': [2, 2], // They have a discount that ends with 2026.
    'mistral mistral-large-latest': [0.25, 0.25], // They have an older model under this name.
    'mistral mistral-small-latest': [0.2, 1.9], // The same holds here, and they have no price for the cache.
    'openai gpt-4.5-preview': [0.36, 0.37], // LiteLLM has dropped this retired model, so its price is provisional.
    'openai gpt-5.6': [1.2, 1.5], // LiteLLM's map of August has an older price.
    'openai gpt-5.6-sol': [1.2, 1.5],
    'openrouter mistralai/mistral-small': [0.5, 0.5], // We have the vendor's price, and cap the hosts at it.
    'openrouter z-ai/glm-4.6': [1, 1.01], // They have another host's price.
};

/** The nano-dollars by which a bill differs from genai-prices, because that library misreads the report. */
const CORRECTIONS = {
    // It leaves out Anthropic's `iterations`. These are the tokens of the compaction, at the prices of Claude Sonnet 4.6.
    397: 55_196 * 3000 + 125 * 15_000,
    400: 100 * 3000 + 55_096 * 3750 + 131 * 15_000,
    401: 100 * 3000 + 55_096 * 300 + 83 * 15_000,
    // It counts `toolUsePromptTokenCount`, but Google does not bill what its search has found.
    625: -119 * 1250,
    626: -286 * 1250,
    627: -102 * 1250,
    628: -319 * 1250,
    1383: -90 * 300,
    1450: -132 * 300,
};

/** Groq ends a stream with an error if the model's tool call is wrong. */
const breaksOff = ({ answer }) => answer.includes('"failed_generation"');

/** These answers report no usage, or only zeros. So they are estimated. */
const isUnreported = ({ id, path, answer }) => id === 1277
    || (path.endsWith(':batchEmbedContents') && !answer.includes('usageMetadata'))
    || breaksOff({ answer });

/** Its ciphertexts were replaced by short words after the recording, so the request is shorter than the bill says. */
const SHORTENED = 2171;
/** It made ten searches, where the edge would have allowed three. */
const TEN_SEARCHES = 505;

/** A provider's refusal of the gateway's key is no fault of the client, and becomes a 502. */
const refusesKey = ({ status, answer }) => status === 401 || (status === 400 && /API_KEY_INVALID|Incorrect API key/.test(answer));

const BRIEFLY = { maxStringLength: 60, breakLength: Infinity, compact: true };

const modelOf = ({ provider, model }) => `${provider} ${model}`;
const nameOf = ({ pair, client }) => `${pair.id} (${modelOf(pair)})${client ? ` for a client of ${client}` : ''}`;
const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

/** The reported cost, or else the independent price; null: there is neither. OpenRouter reports 0 if the vendor bills directly. */
function billOf({ id, reportedNanos, pricedNanos }) {
    if (reportedNanos > 0) {
        return reportedNanos;
    }
    return pricedNanos === null ? null : pricedNanos + (CORRECTIONS[id] ?? 0);
}

/** The least and the most that the pair may cost, for each nano-dollar of billOf. */
function factorsOf(pair) {
    return (pair.reportedNanos === null && DISAGREEING[modelOf(pair)]) || [1, 1];
}

/** Fails with a line for each call for which `faultOf` returns one. */
function assertNoFault(calls, faultOf) {
    const faults = calls.map((call) => [call, faultOf(call)]).filter(([, fault]) => fault);
    assert.deepEqual(faults.map(([call, fault]) => `${nameOf(call)}: ${fault}`), []);
}

function changeOf({ pair, status, text }) {
    if (refusesKey(pair)) {
        return status !== 502 && `status ${status} for a refused key`;
    }
    const arrived = text.replaceAll(ID_TAIL, '').replace(/: holdfast .*\n\n$/, '');
    if (status === pair.status && arrived === pair.answer) {
        return false;
    }
    let at = 0;
    while (at < arrived.length && arrived[at] === pair.answer[at]) {
        at++;
    }
    const [was, is] = [pair.answer, arrived].map((whole) => JSON.stringify(whole.slice(at, at + 80)));
    return `${pair.status} ${was} became ${status} ${is}, at character ${at}`;
}

function wrongChargeOf({ pair, cost, writtenOff, isEstimate }) {
    if (writtenOff > 0 && pair.id !== TEN_SEARCHES) {
        return `${writtenOff} of ${cost} were written off`;
    }
    if (isUnreported(pair)) {
        return !(isEstimate && cost > 0) && `${cost} is no estimate`;
    }
    if (isEstimate) {
        return `${cost} is an estimate`;
    }
    const bill = pair.status === 200 ? billOf(pair) : 0;
    if (bill === null) {
        return cost === 0 && 'it was free';
    }
    const [least, most] = factorsOf(pair).map((factor) => factor * bill);
    const rounding = 1;
    return (cost < least - rounding || cost > most + rounding) && `${cost} for a bill of ${bill}`;
}

/** A client is told its charge, unless the ledger was slower than `settle_wait_ms`. */
function wrongReportOf({ headers, trailers, cost, writtenOff }) {
    const { 'x-holdfast-request-cost': told, 'x-holdfast-settlement': settlement } = { ...headers, ...trailers };
    const charge = cost - writtenOff;
    return settlement !== 'pending' && (told === undefined || nanos(told) !== charge) && `its client was told $${told} for ${charge}`;
}

/** An SDK throws only if the provider has broken off, and then it has the provider's words. */
function wrongEndOf({ pair, turns, error }) {
    if (breaksOff(pair)) {
        const { message } = valuesOf(pair).at(-1).error;
        return !error?.message.includes(message) && `its SDK has not thrown "${message}", but ${error}`;
    }
    return error && `turn ${turns.length}: ${error.message}`;
}

/** Whether the provider has got a block back as it wrote it. A call without an id gets one, and a text before a call may become commentary. */
function isKept({ pair, client }, was, is, callFollows) {
    if (!was || !is) {
        return false;
    }
    // Anthropic's SDK itself completes the arguments that a stream has cut.
    const isCompleted = was.input?.INVALID_JSON && pair.isStream && client === 'messages';
    return isDeepStrictEqual(is, {
        ...was,
        ...(was.id === '' && { id: is.id }),
        ...(callFollows && is.phase && { phase: is.phase }),
        ...(isCompleted && { input: is.input }),
    });
}

function changedBlockOf(conversation) {
    const { pair, turns } = conversation;
    const written = blocksOfAnswer(pair);
    const back = blocksOfRequest(pair.api, turns[1].received[0].body);
    const lastCall = written.findLastIndex(({ type }) => type === 'call');
    const at = Array.from({ length: Math.max(written.length, back.length) }).findIndex((_, i) => !isKept(conversation, written[i], back[i], i < lastCall));
    const [was, is] = [written, back].map((blocks) => `[${blocks.map(({ type }) => type)}] ${inspect(blocks[at], BRIEFLY)}`);
    return at >= 0 && `${was} came back as ${is}`;
}

/** Each tenth pair, and the first one with each order of blocks, because the rare orders are the hard ones. */
function chosenToTranslate(pairs) {
    const shapeOf = (pair) => [pair.isStream, ...blocksOfAnswer(pair).map(({ type, phase }) => phase ?? type)].join();
    const firsts = [...Map.groupBy(pairs, shapeOf).values()].map(([first]) => first);
    return pairs.filter((pair, i) => isSample || i % 10 === 0 || firsts.includes(pair));
}

/** Gives the answers of a provider to clients of the other APIs. Returns {pair, client, turns, error} for each conversation. */
async function translate(installation, provider, answers) {
    const hasOneChoice = ({ request }) => (JSON.parse(request).n ?? 1) === 1; // Only a chat can ask for more.
    const served = answers.filter(({ pair, status }) => pair.api && status === 200).map(({ pair }) => pair).filter(hasOneChoice);
    const conversations = [];
    for (const [api, pairs] of Map.groupBy(served, (pair) => pair.api)) {
        await installation.useProvider(provider, '--set', `dialects=${api}`, '--set', 'translate=true');
        for (const pair of chosenToTranslate(pairs)) {
            const toolNames = [...new Set(blocksOfAnswer(pair).flatMap(({ name }) => name ?? []))];
            for (const client of APIS.filter((other) => other !== api)) {
                conversations.push({ pair, client, ...await converse(installation, client, pair, toolNames) });
            }
        }
    }
    return conversations;
}

/** Sends all pairs, and returns what the client got for each, with what the ledger's log says about its money. */
async function replayAll(installation) {
    const answers = [];
    const conversations = [];
    for (const [provider, pairs] of Map.groupBy(readPairs(), (pair) => pair.provider)) {
        await installation.useProvider(provider);
        for (const pair of pairs) {
            answers.push({ pair, ...await installation.replay(pair) });
        }
        conversations.push(...await translate(installation, provider, answers.slice(-pairs.length)));
    }
    const log = await installation.readLog();
    const settled = settlements(log);
    const reserves = new Map(log.commands.filter((line) => line.command.command === 'reserve').map((line) => [line.command.head.id, line]));
    const withMoney = (answer) => {
        const hold = answer.headers['x-holdfast-hold'];
        const settle = settled.get(hold);
        return {
            ...answer,
            held: reserves.get(hold)?.result.body.amount,
            cost: settle?.result.body.cost ?? 0,
            writtenOff: settle?.result.body.written_off ?? 0,
            isEstimate: settle?.command.body.source >= SOURCE.estimate,
        };
    };
    const translated = conversations.map((conversation) => ({ ...conversation, turns: conversation.turns.map(withMoney) }));
    return { calls: answers.map(withMoney), translated, report: log.report };
}

test('F92_recorded_calls_of_real_providers', { skip: skipWithoutPairs }, async (t) => {
    const installation = await Installation.start(t);
    const { calls, translated, report } = await replayAll(installation);
    const sent = calls.filter((call) => call.received.length > 0);
    const refused = calls.filter((call) => call.received.length === 0);

    await t.test('each_answer_arrives_as_it_was', () => {
        assertNoFault(sent, changeOf);
        assertNoFault(sent, ({ received }) => received.length > 1 && `it was sent ${received.length} times`);
    });

    await t.test('the_charge_is_the_reported_cost_or_else_the_independent_price', () => {
        assertNoFault(sent, wrongChargeOf);
    });

    await t.test('the_hold_covers_the_bill_of_each_call_that_is_no_stream', () => {
        assertNoFault(sent.filter(({ pair }) => !pair.isStream && pair.id !== SHORTENED), ({ pair, held, cost }) => {
            const bill = Math.max(cost, modelOf(pair) in DISAGREEING ? 0 : billOf(pair));
            return !(held >= bill) && `${held} were held for ${bill}`;
        });
    });

    await t.test('each_refusal_has_a_named_reason_and_their_number_only_falls', () => {
        const reasonOf = ({ text }) => REFUSALS.find(({ says }) => says.test(JSON.parse(text).error.message));
        assertNoFault(refused, (call) => (call.status !== 400 || call.held !== undefined || !reasonOf(call)) && `${call.status} ${call.text}`);
        const accepted = refused.filter(({ pair }) => pair.status === 200);
        const counted = REFUSALS.map((row) => ({ ...row, count: accepted.filter((call) => reasonOf(call) === row).length }));
        counted.forEach(({ count, reason }) => t.diagnostic(`${count} refused: ${reason}`));
        for (const { count, reason, most } of counted) {
            assert.ok(count <= most, `${count} calls were refused because ${reason}, and only ${most} may be`);
            assert.ok(isSample || count === most, `only ${count} calls were refused because ${reason}: lower \`most\``);
        }
    });

    await t.test('F89_the_official_SDKs_read_each_translated_answer_and_can_go_on', () => {
        assertNoFault(translated, wrongEndOf);
        t.diagnostic(`${translated.length} conversations were translated, ${translated.filter(({ pair }) => pair.isStream).length} as streams`);
    });

    await t.test('F89_the_next_turn_gives_the_provider_its_blocks_in_their_order', () => {
        assertNoFault(translated.filter(({ error }) => !error), changedBlockOf);
    });

    await t.test('F89_the_charge_equals_that_without_translation', () => {
        const costs = new Map(sent.map(({ pair, cost }) => [pair, cost]));
        assertNoFault(translated.filter(({ pair }) => !isUnreported(pair)), ({ pair, turns }) => {
            const other = turns.find(({ cost }) => cost !== costs.get(pair));
            return other && `${other.cost} instead of ${costs.get(pair)}`;
        });
    });

    await t.test('the_books_add_up', async () => {
        assertNoFault(sent, wrongReportOf);
        const billed = [...sent, ...translated.flatMap(({ turns }) => turns)];
        const [cost, writtenOff] = ['cost', 'writtenOff'].map((field) => sum(billed.map((call) => call[field])));
        const [books] = report.orgs;
        const org = await installation.machine.ctl('org', 'show');
        assert.deepEqual([report.result, report.drift_nanos, org.held_nanos], ['consistent', 0, 0]);
        assert.deepEqual([books.spend_nanos, org.usage_nanos], [cost - writtenOff, cost]);
        t.diagnostic(`${sent.length} of ${calls.length} calls were sent, and cost $${sum(sent.map((call) => call.cost)) / 1e9}`);
    });
});
