// SPDX-License-Identifier: Apache-2.0
// Why a call was refused, from the members `reason`, `refusal` and `why` of its row.
import { capital, count, dollars, fineDollars, minute, money, plural, whose, zone } from './format.js';
import { link } from './route.js';
import { h } from './ui/dom.js';

/** @import { Row } from '../answers.ts' */
/**
 * @typedef {Row<'calls'>} Call
 * @typedef {Call['refusal']} Refusal
 * @typedef {{ name: string, action?: unknown }} Current the refusing budget's name today, and what stands beside it
 */

// The ledger's codes that do not read as words.
const REASONS = new Map(Object.entries({
    limit_requests: 'Too many calls', limit_tokens: 'Too many tokens', limit_parallel: 'Too many concurrent calls',
    budget_exceeded: 'Too little budget left', request_exceeds_budget: 'Call is larger than the budget', budget_in_flight: 'Budget is on hold',
    credit_in_flight: 'Balance is on hold', insufficient_credit: 'Out of money',
    model_not_allowed: 'Key may not use this model', paused: 'Organisation is paused',
}));

/** @param {Call} call */
export const reasonOf = ({ reason }) => REASONS.get(reason) ?? capital(reason.replaceAll('_', ' '));

/** "Team research". @param {Call} call */
function owner({ refusal: { scope, name, subject, shared }, email }) {
    const unnamed = shared ? 'all new names combined' : subject ? `#${subject}` : '(name not stored)';
    return whose({ scope, name: name || unnamed, email: scope === 'member' && email });
}

/** @param {Refusal} refusal */
const childName = ({ label }) => (label ? `Child key “${label}”` : 'A child key');
/** @param {Refusal} refusal */
const windowOf = ({ window }) => (window === 'absolute' ? 'in total' : window);
/** @param {Call} call @param {number} n */
const counted = ({ reason }, n) => plural(n, ['limit_tokens', 'request_exceeds_limit'].includes(reason) ? 'token' : 'call');
/** @param {Call} call */
const rateOf = (call) => `${counted(call, call.refusal.rate_limit)} ${call.reason === 'limit_parallel' ? 'at a time' : 'per minute'}`;
/** @type {(page: string, text: string) => HTMLElement} */
const to = (page, text) => h('a', { href: link(page) }, text);

/** @param {Call} call @param {Current} [current] */
const budgetFact = (call, current) => ['Budget',
    h('div.inline', to('budgets', current?.name ?? (call.refusal.label || owner(call))), current?.action)];

/** What was left and what was needed keep more digits if they would look equal. @param {Refusal} refusal */
function heldAndNeeded(refusal) {
    const format = dollars(refusal.left_nanos) === dollars(refusal.needed_nanos) ? fineDollars : dollars;
    return [
        ['On hold', money(refusal.held_nanos)],
        ['Of that, unconfirmed', refusal.unconfirmed_nanos && money(refusal.unconfirmed_nanos)],
        [refusal.kind === 'credit' ? 'Free to spend' : 'Left', money(refusal.left_nanos, format)],
        ['Left of the credit line', refusal.credit_left_nanos && money(refusal.credit_left_nanos)],
        ['The call needed', ['up to ', money(refusal.needed_nanos, format)]],
    ];
}

/** Only that room keeps out a call that fits what is left of a budget. @param {Refusal} refusal */
const growthRoom = ({ needed_nanos, left_nanos }) => ['Kept free',
    needed_nanos > 0 && needed_nanos <= left_nanos && 'Half of what running streams held, so that they could grow'];

/** @type {Record<string, { line: (call: Call, refusal: Refusal) => string, facts: (call: Call, refusal: Refusal, current?: Current) => unknown[][] }>} */
const KINDS = {
    budget: {
        line: (call, refusal) => `${refusal.scope === 'member' ? 'Member' : owner(call)}, ${windowOf(refusal)}${refusal.label ? ` “${refusal.label}”` : ''}`,
        facts: (call, refusal, current) => [
            budgetFact(call, current),
            ['For', owner(call) + (refusal.some_models ? ', only some models' : '')],
            ['Window', capital(windowOf(refusal)) + (refusal.reset ? `, until ${minute(refusal.reset)} ${zone()}` : '')],
            ['Limit', money(refusal.limit_nanos)],
            ['Spent', money(refusal.spent_nanos)],
            ...heldAndNeeded(refusal),
            growthRoom(refusal),
        ],
    },
    child: {
        line: (call, refusal) => childName(refusal),
        facts: (call, refusal) => [
            ['Budget', h('a', { href: link('keys', { tree: refusal.subject }) }, childName(refusal))],
            ['Limit', money(refusal.limit_nanos)],
            ['Spent', money(refusal.spent_nanos)],
            ...heldAndNeeded(refusal),
            growthRoom(refusal),
        ],
    },
    limit: {
        line: (call) => `${owner(call)}, ${rateOf(call)}`,
        facts: (call, refusal, current) => [
            ['Rate limit', refusal.budget ? `${rateOf(call)}, above the budget’s soft limit` : to('limits', rateOf(call))],
            refusal.budget ? budgetFact(call, current) : [],
            ['For', owner(call) + (refusal.some_models ? ', only some models' : '')],
            ['Left', counted(call, refusal.rate_left)],
            ['The call needed', counted(call, refusal.rate_needed)],
        ],
    },
    credit: {
        line: (call, refusal) => `${dollars(refusal.left_nanos + refusal.credit_left_nanos)} was free to spend`,
        facts: (call, refusal) => heldAndNeeded(refusal),
    },
    guardrail: {
        line: (call, refusal) => `“${refusal.guardrail}”, detector ${refusal.detector}`,
        facts: (call, refusal) => [['Guardrail', to('guardrails', `“${refusal.guardrail}”`)], ['Detector', refusal.detector]],
    },
};

/** A child key's budget has no number. @param {Call} call */
const kindOf = ({ refusal }) => (refusal?.kind === 'budget' && !refusal.budget ? KINDS.child : KINDS[refusal?.kind ?? '']);

/** Which budget, limit or rule it was, in a few words. @param {Call} call */
export const refusedBy = (call) => kindOf(call)?.line(call, call.refusal);

/** Pairs of title and value; a value may be empty. @param {Call} call @param {Current} [current] */
export function refusalFacts(call, current) {
    const kind = kindOf(call);
    return kind
        ? [...kind.facts(call, call.refusal, current), ['Counted together', call.refused > 1 && `${count(call.refused)} such calls within a second. The figures are those of the first.`]]
        : [['Why', call.why]];
}
