// SPDX-License-Identifier: Apache-2.0
// The provider's bill against the ledger: what holdfast-mock wrote to --bill, what a node's log says was
// charged, matched by the customer that each call names. (F61)
import { readFileSync } from 'node:fs';
import { FLAG, dollars } from '../../e2e/lib/tenant.mjs';
import { EXTRA_MODEL, extraCost } from './extras.mjs';
import { logOf, transfersOf } from './log.mjs';
import { UNIT_PRICES } from './media.mjs';

const ENDS = { settle: 'reported', release: 'released', hold_end: 'ended by hand' };
const byCustomer = (customer) => customer;

/**
 * What a node's log says of each call that got a hold, by its customer: {hold, reserved, held, charged, end, status}.
 * reserved: all that it has held; held: still held; charged: cost, less what was given back; end: 'reported', 'estimated', 'released', 'ended
 * by hand', or 'unconfirmed': nobody has said how the call ended. keyOf(customer, model, hold) tells a call's tries apart.
 */
export async function readCalls(cluster, n, keyOf = byCustomer) {
    const calls = new Map();
    const byHold = new Map();
    for await (const { command, result } of logOf(cluster, n)) {
        if (result?.code !== 'OK' || result.flags & FLAG.duplicate) {
            continue;
        }
        if (command.command === 'reserve') {
            const call = { hold: command.head.id, reserved: 0, held: 0, charged: 0, end: 'unconfirmed' };
            calls.set(keyOf(command.body.customer, command.body.candidates[0].model, command.head.id), call);
            byHold.set(call.hold, call);
        } else if (command.command in ENDS) {
            byHold.get(command.body.hold).end = result.flags & FLAG.estimated ? 'estimated' : ENDS[command.command];
            byHold.get(command.body.hold).overrun = (result.flags & FLAG.overrun) !== 0;
            byHold.get(command.body.hold).status = command.body.status;
        }
    }
    for await (const { ref, from, to, amount_nanos: amount } of transfersOf(cluster, n)) {
        const call = byHold.get(ref);
        if (call) {
            call.reserved += to === 'held' ? amount : 0;
            call.held += (to === 'held' ? amount : 0) - (from === 'held' ? amount : 0);
            call.charged += (to === 'usage' ? amount : 0) - (from === 'usage' ? amount : 0);
        }
    }
    return calls;
}

/** The lines of the mock's bill; tools/mock/bill.c has their members. */
export const billLines = (file) => readFileSync(file, 'utf8').split('\n').filter(Boolean).map((text) => JSON.parse(text));

/** A line's cost at the prices of a token of input, of output, and of input that is written to the cache. */
export const costOf = ({ input, written = 0, output, units = 0, model }, [perInput, perOutput, perWritten = perInput]) =>
    (input - written) * perInput + written * perWritten + output * perOutput + units * (UNIT_PRICES[model] ?? 0);

/** The output that a line would have if the mock's caller had left at that time of CLOCK_MONOTONIC. */
export function outputIfLeftAt({ output, work: { started_ms: startedMs, notice_ms: noticeMs, pace } }, ms) {
    if (startedMs === 0 || ms < startedMs) {
        return 0;
    }
    return Math.min(output, Math.floor((ms - startedMs + noticeMs) * pace / 1000) + 1);
}

export const money = (nanos) => `$${dollars(nanos).slice(0, -5)}`;

/** The mock's bill by customer, in nano-dollars; a call that was made twice is summed. prices: model -> [of an
 * input token, of an output token]; without them the mock's own count. */
export function readBill(file, prices, keyOf = byCustomer) {
    const bill = new Map();
    for (const line of billLines(file)) {
        const cost = line.model === EXTRA_MODEL ? extraCost(line) : prices ? costOf(line, prices[line.model]) : line.cost_nanos;
        const key = keyOf(line.caller, line.model);
        bill.set(key, (bill.get(key) ?? 0) + cost);
    }
    return bill;
}

/**
 * A row for each kind of call, by `kindOf(customer, call)`, and one for all: {calls, billed, charged, held,
 * below}. below: calls whose charge and held money together do not cover the bill.
 */
export function compare(bill, calls, kindOf) {
    const rows = {};
    const add = (kind, cost, { charged, held }) => {
        const row = rows[kind] ??= { calls: 0, billed: 0, charged: 0, held: 0, below: 0 };
        row.calls++;
        row.billed += cost;
        row.charged += charged;
        row.held += held;
        row.below += charged + held < cost ? 1 : 0;
    };
    for (const [customer, call] of calls) {
        const cost = bill.get(customer) ?? 0;
        add(kindOf(customer, call), cost, call);
        add('all', cost, call);
    }
    for (const [customer, cost] of bill) {
        if (!calls.has(customer)) {
            add('billed without a hold', cost, { charged: 0, held: 0 });
        }
    }
    return rows;
}

/** The rows as lines of a Markdown table, the most frequent kind first. */
export function table(rows) {
    const cells = Object.entries(rows).toSorted(([, a], [, b]) => b.calls - a.calls)
        .map(([kind, { calls, billed, charged, below }]) => [kind, calls.toLocaleString('en'), money(billed), money(charged),
            billed ? (charged / billed).toFixed(3) : '', below]);
    return ['| how the call ended | calls | billed | charged | charged / billed | below the bill |', '|---|---|---|---|---|---|',
        ...cells.map((row) => `| ${row.join(' | ')} |`)];
}
