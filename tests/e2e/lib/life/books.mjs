// SPDX-License-Identifier: Apache-2.0
// What the ledger must know: the provider's bill for the operator's calls, and the keys that were revoked.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';

export class Books {
    /** The billed calls that must be charged: {nanos, timeMs}. */
    calls = [];
    revokedKeys = [];
    #bill;
    #calendar;
    #everyCall = [];

    /** bill: the file of the mock's --bill. */
    constructor(bill, calendar) {
        this.#bill = bill;
        this.#calendar = calendar;
    }

    /** Enters what the provider has billed for the call with this answer. */
    enter(answer) {
        assert.equal(answer.status, 200, `a call is answered with ${answer.body}`);
        const { id } = JSON.parse(answer.body);
        const lines = readFileSync(this.#bill, 'utf8').trim().split('\n').map((line) => JSON.parse(line));
        const call = { nanos: lines.find((line) => line.id === id).cost_nanos, timeMs: this.#calendar.now() };
        this.calls.push(call);
        this.#everyCall.push(call);
        assert.equal(lines.length, this.#everyCall.length, 'the provider has billed a call that was not answered');
    }

    get billedNanos() {
        return this.calls.reduce((sum, call) => sum + call.nanos, 0);
    }

    /** The billed calls that a restore or a survivor has lost. */
    get lostCalls() {
        return this.#everyCall.filter((call) => !this.calls.includes(call));
    }

    /** Returns the present point, for `goBackTo`. */
    mark() {
        return { calls: [...this.calls], revokedKeys: [...this.revokedKeys] };
    }

    goBackTo({ calls, revokedKeys }) {
        this.calls = [...calls];
        this.revokedKeys = [...revokedKeys];
    }
}
