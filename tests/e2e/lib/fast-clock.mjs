// SPDX-License-Identifier: Apache-2.0
// Lets minutes pass in a moment for the programs that have `clock.env` in their environment:
//
//     const clock = new FastClock(t);
//     const machine = new Machine(t, providerUrl, { OPENAI_API_KEY: PROVIDER_KEY, ...clock.env });
//     ...                         // or Cluster.start(t, { nodes: 1, env: clock.env })
//     await clock.pass(5 * MINUTE_MS, { each: () => response.write(event) });
//
// Their monotonic and real time step forward together, and the timers of libuv and libcurl fire
// (../../chaos/shim.c). A step waits until all threads of all these programs sleep. So it does not
// overtake a command on its way to the ledger, however loaded the machine is. Time also flows as usual.
//
// - Wait until a call has reached the provider before you let time pass.
// - Give `env` to holdfastctl too: the ledger refuses commands from a clock that is far behind.
// - Use one node. Several would elect a leader after each step.
// - The test's own timers keep the usual time, and so do threads that wait outside an event loop.
import { execFileSync } from 'node:child_process';
import { closeSync, openSync, readFileSync, readSync, readdirSync, rmSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Shim } from '../../chaos/lib/shim.mjs';
import { temporary } from './place.mjs';
import { until } from './wait.mjs';

export const MINUTE_MS = 60_000;
const STEP_MS = 5000;

/** Returns how often each thread of a process has been switched out, or null if one of them works. */
function switchesOf(pid) {
    const counts = [];
    for (const thread of readdirSync(`/proc/${pid}/task`)) {
        const status = readFileSync(`/proc/${pid}/task/${thread}/status`, 'utf8');
        if (/^State:\s+[RD]/m.test(status)) {
            return null;
        }
        counts.push(status.match(/ctxt_switches:\s+\d+/g));
    }
    return counts;
}

export class FastClock {
    /** The sum of all steps. */
    passedMs = 0;
    #folder;
    #shim;
    #wake;

    constructor(t) {
        this.#folder = temporary(t);
        this.#shim = new Shim(this.#folder, 'clock');
        execFileSync('mkfifo', [join(this.#folder, 'wake')]);
        this.#wake = openSync(join(this.#folder, 'wake'), 'r+');
        t.after(() => closeSync(this.#wake));
        writeSync(this.#wake, '.');
        this.env = { ...this.#shim.env, HOLDFAST_SHIM_LOOPS: this.#folder };
    }

    /** Date.now() as the programs see it. */
    now() {
        return Date.now() + this.passedMs;
    }

    /** Returns a text that changes whenever a thread has run, or null if one works. */
    #activity() {
        const all = [];
        for (const pid of readdirSync(this.#folder).filter((name) => /^\d+$/.test(name))) {
            try {
                all.push(switchesOf(pid));
            } catch (error) {
                if (error.path === `/proc/${pid}/task`) {
                    rmSync(join(this.#folder, pid)); // The process has ended.
                } else if (['ENOENT', 'ESRCH'].includes(error.code)) {
                    all.push(null); // A thread has just ended, such as one that dialled a node.
                } else {
                    throw error;
                }
            }
        }
        return all.includes(null) ? null : JSON.stringify(all);
    }

    #wakeLoops() {
        readSync(this.#wake, Buffer.alloc(1)); // Some kernels wake readers only if the FIFO was empty.
        writeSync(this.#wake, '.');
    }

    /** Waits until the programs have nothing to do, and this process has read what they sent. */
    async idle() {
        await until('the programs of the fast clock to be idle', async () => {
            const before = this.#activity();
            await nextTurn();
            await nextTurn();
            return before !== null && before === this.#activity();
        }, { everyMs: 1 });
    }

    /**
     * Lets `ms` pass. A timer fires up to one step late, and a repeating one fires once in each step.
     * @param {{stepMs?: number, each?: () => any}} options each: runs after every step; may be async
     */
    async pass(ms, { stepMs = STEP_MS, each } = {}) {
        this.#shim.stepping(true);
        this.#wakeLoops(); // A loop that is already in a brief wait would look idle.
        await this.idle();
        for (let left = ms; left > 0; left -= stepMs) {
            this.passedMs += Math.min(left, stepMs);
            this.#shim.passed(this.passedMs);
            this.#wakeLoops();
            await each?.();
            await this.idle();
        }
        this.#shim.stepping(false);
    }
}
