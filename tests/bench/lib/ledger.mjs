// SPDX-License-Identifier: Apache-2.0
// Measures a cluster of ledger nodes with holdfast-bench's cycles of reserve and settle.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { Cluster } from '../../e2e/lib/cluster.mjs';
import { Program, run } from '../../e2e/lib/process.mjs';
import { nodesAgree } from '../../e2e/lib/tenant.mjs';
import { cpuSeconds, memory, OTHERS_MAX, quiet, watch } from './machine.mjs';
import { installed, OLD, OLD_NAME } from './peers.mjs';
import { withStalls } from './stalls.mjs';

export const NO_PROVIDER = 'http://127.0.0.1:9/v1'; // nothing is forwarded
export const HOLDFAST = 'holdfast';
const SETUP_MS = 3_600_000;
const [USAGE_EARLY_MS, DRAIN_MOST_MS] = [5000, 60_000];
const STOP_MS = 120_000; // for the last checkpoint
const SUCCESSES = ['reserve OK', 'settle OK', 'status 200', 'open at the end'];

/** The columns of tables about cycles. */
export const CYCLES = [
    { key: 'per_second', head: 'cycles/s' },
    { key: 'reserve_p50', head: 'reserve p50, ms', digits: 1, single: true },
    { key: 'reserve_p99', head: 'p99, ms', digits: 1, single: true, tail: true },
    { key: 'nodes_us', head: 'CPU of three nodes a cycle, µs', digits: 1, single: true },
];

/** Further columns: the parts of that CPU time. Each key is the name of a thread. */
export const THREADS = [['holdfast-ledger', 'of it: loop'], ['log', 'log'], ['checkpoint', 'checkpoints'], ['usage', 'usage']]
    .map(([key, head]) => ({ key, head, digits: 1, single: true }));

export const NODES = [1, 2, 3];

/** The releases that are compared, as {id, name, bin}: this one, and the last one if it was chosen as a peer. */
export const releases = (ctx) => [{ id: HOLDFAST, name: 'Holdfast' },
    ...ctx.peers.includes(OLD) ? [{ id: OLD, name: `Holdfast ${OLD_NAME}`, bin: installed(OLD, 'bin') }] : []];

export class Ledger {
    #cpuAtEnd = null; // of the last run

    constructor(ctx, cluster) {
        this.ctx = ctx;
        this.cluster = cluster;
    }

    /** Starts three nodes and no edge. options: as for a Cluster, and configure(text), which returns a node's configuration. */
    static async start(ctx, { configure = (text) => text, ...options } = {}) {
        const cluster = Cluster.make(ctx.t, { nodes: 3, edges: 0, providerUrl: NO_PROVIDER, ...options });
        await cluster.init();
        for (const file of NODES.slice(0, cluster.size.nodes).map((n) => join(cluster.dir, `node-${n}.conf`))) {
            writeFileSync(file, configure(readFileSync(file, 'utf8')));
        }
        await cluster.startAll();
        return new Ledger(ctx, cluster);
    }

    /** Ends the nodes as SIGTERM does, so that each writes its last checkpoint. */
    async stop() {
        const nodes = [...this.cluster.nodes.values()];
        this.cluster.nodes.clear();
        const exits = await Promise.all(nodes.map((node) => node.end({ deadlineMs: STOP_MS })));
        const failed = nodes.find((_, i) => exits[i].code !== 0);
        if (failed) {
            throw new Error(failed.story());
        }
    }

    args(mode, more) {
        return [mode, '--config', join(this.cluster.dir, 'ctl.conf'), '--in-flight', '16', ...more];
    }

    /** Makes orgs and keys. Later runs use them by this name. */
    async prepare(name, orgs, keysPerOrg = 1) {
        this.ctx.say(`making ${name}: ${orgs} orgs, ${orgs * keysPerOrg} keys`);
        const started = performance.now();
        await run(this.cluster.program('holdfast-bench'), this.args('prepare',
            ['--population', name, '--orgs', String(orgs), '--keys-per-org', String(keysPerOrg)]), { deadlineMs: SETUP_MS, env: this.cluster.env });
        const seconds = (performance.now() - started) / 1000;
        return { name, orgs, keysPerOrg, seconds };
    }

    pids() {
        return Object.fromEntries([...this.cluster.nodes].map(([n, node]) => [`node-${n}`, node.pid]));
    }

    loadArgs(population, { clients = 32, inFlight = 16, rate, zipf, seconds, warmup }) {
        return ['ledger', '--config', join(this.cluster.dir, 'ctl.conf'), '--reuse', '--population', population.name,
            '--orgs', population.orgs, '--keys-per-org', population.keysPerOrg, '--clients', clients, '--in-flight', inFlight,
            '--seconds', seconds.toFixed(3), '--warmup', warmup, '--json', ...rate ? ['--rate', rate] : [], ...zipf ? ['--zipf'] : []].map(String);
    }

    /** A node that has ended is an error. After SIGKILL, the likely cause is a limit of its memory. */
    #checkRunning() {
        const ended = [...this.cluster.nodes.values()].find((node) => node.exit);
        if (ended) {
            throw new Error(ended.story());
        }
    }

    /** The CPU time of all nodes so far: the whole, and then that of each of THREADS. */
    #cpuSeconds() {
        const sum = (thread) => Object.values(this.pids()).reduce((all, pid) => all + cpuSeconds(pid, thread), 0);
        return [sum(), ...THREADS.map(({ key }) => sum(key))];
    }

    /** Starts cycles that go on for an hour, or until the returned program is ended. */
    startLoad(population, load) {
        const args = this.loadArgs(population, { ...load, seconds: 3600, warmup: 0 });
        return new Program(this.cluster.program('holdfast-bench'), args, { env: this.cluster.env });
    }

    /**
     * Measures one run. Returns figures by the keys of CYCLES; `bench` has those of holdfast-bench.
     * drain: also waits until the nodes have drained a large usage spool, so that this work disturbs no later run.
     * carry: does not wait, but counts the CPU time since the end of the last run, and so the work that it has left.
     * timer: false leaves out the timer for stalls.
     */
    async cycles(population, { seconds = this.ctx.seconds, warmup = this.ctx.warmup, drain, carry, timer = true, ...load } = {}) {
        const { ctx, cluster } = this;
        const meanwhile = watch(this.pids());
        const before = (carry && this.#cpuAtEnd) || this.#cpuSeconds();
        const once = () => run(cluster.program('holdfast-bench'), this.loadArgs(population, { ...load, seconds, warmup }),
            { deadlineMs: Math.ceil(seconds + warmup + 60) * 1000, env: cluster.env }).finally(() => this.#checkRunning());
        const measure = async (timerSeconds) => {
            const { json } = await (ctx.quick ? once().catch(once) : once()); // one stall of a busy machine can take a whole quick run
            return { json, loadSeconds: json.cpu_seconds + timerSeconds() };
        };
        const { json, loadSeconds, stalls, stalled } = await (timer ? withStalls(measure) : measure(() => 0));
        if (drain) {
            await pause(USAGE_EARLY_MS);
            await quiet(DRAIN_MOST_MS);
        }
        const { cpu, others } = meanwhile.end(loadSeconds);
        this.#cpuAtEnd = this.#cpuSeconds();
        const [nodesSeconds, ...threadSeconds] = this.#cpuAtEnd.map((after, i) => after - before[i]);
        const us = (value) => value * 1e6 / json.begun;
        const { cycle, reserve, settle } = json.latency_us;
        const figures = {
            per_second: json.per_second,
            p50: cycle.p50 / 1000, p99: cycle.p99 / 1000,
            reserve_p50: reserve.p50 / 1000, reserve_p99: reserve.p99 / 1000,
            longest: reserve.max / 1000,
            settle_p50: settle.p50 / 1000, settle_p99: settle.p99 / 1000,
            nodes_us: us(nodesSeconds),
            ...Object.fromEntries(THREADS.map((thread, i) => [thread.key, us(threadSeconds[i])])),
            cores: us(Math.max(...Object.values(cpu))) * json.per_second / 1e6, // of the busiest node
            load_us: us(json.cpu_seconds),
            others, stalls, stalled, ...outcomes(json.counts),
            memory: Object.fromEntries(Object.entries(this.pids()).map(([name, pid]) => [name, memory(pid)])),
            cpu, bench: json,
        };
        ctx.say(`${cluster.bin ? 'earlier release: ' : ''}${Math.round(json.per_second)} cycles/s; `
            + `reserve p50 ${figures.reserve_p50.toFixed(2)} ms, p99 ${figures.reserve_p99.toFixed(2)} ms`
            + `${others > OTHERS_MAX ? `; others took ${others.toFixed(0)} % of the CPU` : ''}`);
        return figures;
    }

    /** Waits until all nodes agree. Drift of a balance is an error. */
    async checkSettled() {
        const { nodes } = await nodesAgree(this.cluster);
        if (nodes.some((one) => Number(one.drift_nanos ?? one.drift ?? 0) !== 0)) {
            throw new Error(`balances have drifted: ${JSON.stringify(nodes)}`);
        }
    }
}

/** Sorts holdfast-bench's counts. A command that was sent again during a stall has succeeded, so it is no failure. */
export function outcomes({ 'answered as duplicate': repeated = 0, ...counts }) {
    const failures = Object.entries(counts).filter(([name, n]) => n > 0 && !SUCCESSES.includes(name));
    return { repeated, failed: failures.reduce((sum, [, n]) => sum + n, 0), failures };
}
