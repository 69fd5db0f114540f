// SPDX-License-Identifier: Apache-2.0
// A node in simulated time. Clients call as fast as they can, and each settled call moves the clock by 1/rate seconds.
// So hours pass in seconds, and the node sees the same rate on any machine.
import { execFileSync } from 'node:child_process';
import { openSync, rmSync } from 'node:fs';
import { Socket } from 'node:net';
import { join } from 'node:path';
import { Shim } from '../../chaos/lib/shim.mjs';
import { program, temporary } from '../../e2e/lib/place.mjs';
import { Program, run } from '../../e2e/lib/process.mjs';
import { Ledger, outcomes } from './ledger.mjs';
import { WriteCounter } from './writes.mjs';

const JOB_MOST_MS = 1_800_000;

/**
 * @typedef {object} Pace
 * @property {number} rate calls in a simulated second
 * @property {number} clients With one client, no two commands share a commit.
 * @property {boolean} timers false: only the date moves. The node then takes far fewer checkpoints.
 * @property {number} [stepMs] the longest jump of the clock
 */

export class SimulatedNode {
    #dateMs = 0; // how far only the date has moved
    #timersMs = 0; // how far the date and the timers have moved together
    #nodeClock;
    #toolClock; // Tools see only the date move, so none of their commands times out.

    /**
     * @param {object} ctx
     * @param {{bin?: string, orgs: number, keysPerOrg?: number, configure?: (text: string) => string}} options
     * @returns {Promise<SimulatedNode>}
     */
    static async start(ctx, { orgs, keysPerOrg, ...options }) {
        const node = new SimulatedNode(ctx);
        const env = node.#counted(node.counter, node.#nodeClock);
        node.ledger = await Ledger.start(ctx, { ...options, nodes: 1, env: node.#toolClock.env, launch: () => ({ env }) });
        node.population = await node.ledger.prepare('many', orgs, keysPerOrg);
        return node;
    }

    /** @param {object} ctx */
    constructor(ctx) {
        this.ctx = ctx;
        this.folder = temporary(ctx.t, 'holdfast-bench-');
        this.counter = new WriteCounter(ctx);
        this.#nodeClock = new Shim(this.folder, 'node');
        this.#toolClock = new Shim(this.folder, 'tools');
    }

    /** @param {WriteCounter} counter @param {Shim} clock */
    #counted(counter, clock) {
        return { ...counter.env, ...clock.env, LD_PRELOAD: `${counter.env.LD_PRELOAD} ${clock.env.LD_PRELOAD}` };
    }

    /** @param {number} ms @param {boolean} timers */
    #jump(ms, timers) {
        if (timers) {
            this.#timersMs += ms;
            this.#nodeClock.passed(this.#timersMs);
        } else {
            this.#dateMs += ms;
            this.#nodeClock.clock(this.#dateMs);
        }
        this.#toolClock.clock(this.#dateMs + this.#timersMs);
    }

    /**
     * Moves the clock as the load generator records its calls.
     * @param {Socket} record @param {number} ms @param {Pace} pace
     * @returns {Promise<void>} resolves when so many ms have passed
     */
    #follow(record, ms, { rate, timers, stepMs = Infinity }) {
        const began = performance.now();
        let [lines, jumped] = [0, 0];
        return new Promise((resolve) => {
            const onData = (/** @type {Buffer} */ chunk) => {
                for (let at = chunk.indexOf('\n'); at >= 0; at = chunk.indexOf('\n', at + 1)) {
                    lines++;
                }
                const passed = performance.now() - began + jumped;
                const due = lines / 2 / rate * 1000; // A call has one line for its hold, and one for its charge.
                const step = Math.max(0, Math.min(due - passed, stepMs));
                this.#jump(step, timers);
                jumped += step;
                if (passed + step >= ms) {
                    record.off('data', onData);
                    resolve();
                }
            };
            record.on('data', onData);
        });
    }

    /**
     * Lets simulated time pass under load.
     * @param {number} seconds @param {Pace} pace
     * @returns {Promise<{calls: number, per_second: number, failed: number}>}
     */
    async pass(seconds, pace) {
        const { ledger } = this;
        const pipe = join(this.folder, 'record');
        execFileSync('mkfifo', [pipe]);
        const record = new Socket({ fd: openSync(pipe, 'r+'), writable: false });
        const args = ledger.loadArgs(this.population, { clients: pace.clients, seconds: 86_400, warmup: 0 });
        // This build's generator serves every release, because earlier ones do not record line by line.
        const load = new Program(program('holdfast-bench'), [...args, '--record', pipe], { env: ledger.cluster.env });
        try {
            await Promise.race([this.#follow(record, seconds * 1000, pace), load.exited, ledger.cluster.nodes.get(1).exited]);
            if (load.exit || ledger.cluster.nodes.get(1).exit) {
                throw new Error(`${load.story()}\n${ledger.cluster.nodes.get(1).story()}`);
            }
        } finally {
            await load.end();
            record.destroy();
            rmSync(pipe);
        }
        const { counts } = JSON.parse(load.lines.join('\n'));
        return { calls: counts['settle OK'], per_second: counts['settle OK'] / seconds, ...outcomes(counts) };
    }

    /** @returns {Promise<number>} the bytes that one daily job has written */
    async dailyJob() {
        const { cluster } = this.ledger;
        const counter = new WriteCounter(this.ctx);
        await run(cluster.program('holdfast-ledger'), ['daily', '--config', join(cluster.dir, 'node-1.conf'), '--to', join(cluster.dir, 'backups')],
            { env: { ...cluster.env, ...this.#counted(counter, this.#toolClock) }, deadlineMs: JOB_MOST_MS });
        return counter.bytes();
    }
}
