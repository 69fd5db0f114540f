// SPDX-License-Identifier: Apache-2.0
// What grows with the number of edges. Each row has a cluster of its own. The same 16 loads are spread over its
// edges, so calls arrive in the same way in all rows. The subject is the ledger, so clients and provider use no TLS.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { metricsOf } from '../../e2e/lib/scripted.mjs';
import { edgesReady } from '../../e2e/lib/tenant.mjs';
import { endOf, startLoad, WHOLE } from '../lib/calls.mjs';
import { coldEdge } from '../lib/cold.mjs';
import { NODES } from '../lib/ledger.mjs';
import { cpuSeconds, quiet, watch } from '../lib/machine.mjs';
import { alternating, noteRuns, series, spread } from '../lib/pairs.mjs';
import { withStalls } from '../lib/stalls.mjs';
import { figure, median } from '../lib/table.mjs';
import { Web } from '../lib/web.mjs';
import { WriteCounter } from '../lib/writes.mjs';

const FULL = { edges: [1, 4, 16], rate: 1000, idleMs: 4000, cold: { calls: 1000, latencyMs: 2000 } };
const QUICK = { edges: [1, 2], rate: 100, idleMs: 300, cold: { calls: 20, latencyMs: 300 } };
const CLIENTS = 4; // of each load
const LONGER = 4 / 3; // 2 s by default
const HOLDS = /^holdfast_edge_reserve_seconds_(?:bucket\{le="(.+)"\}|sum) (\S+)$/gm;

/** @typedef {{web: Web, counter: WriteCounter, edges: number}} Fleet */

/** @param {number[]} values */
const sum = (values) => values.reduce((all, value) => all + value, 0);

/** @param {object} ctx @param {number} edges @returns {Promise<Fleet>} */
async function startFleet(ctx, edges) {
    const counter = new WriteCounter(ctx);
    const web = await Web.make(ctx, { edges, initArgs: ['--plain-http'], launch: () => ({ env: counter.env }) });
    for (let n = 1; n <= edges; n++) {
        const file = join(web.cluster.dir, `edge-${n}.conf`);
        writeFileSync(file, readFileSync(file, 'utf8').replace('[edge]\n', '[edge]\nmetrics = 127.0.0.1:0\n'));
    }
    await web.start();
    await edgesReady(web.cluster);
    return { web, counter, edges };
}

/**
 * Adds up the edges' histograms of their holds. The keys are the buckets' bounds in seconds, and 'sum'.
 * @param {Fleet} fleet
 */
async function holdsOf({ web: { cluster } }) {
    const pages = await Promise.all([...cluster.edges.keys()].map((n) => metricsOf(cluster, n)));
    const all = new Map();
    for (const [, bound = 'sum', value] of pages.join('\n').matchAll(HOLDS)) {
        all.set(bound, (all.get(bound) ?? 0) + Number(value));
    }
    return all;
}

/**
 * The median and the mean of the holds between two histograms, in ms. Within its bucket, the median is interpolated.
 * @param {Map<string, number>} before @param {Map<string, number>} after
 */
export function holdsBetween(before, after) {
    const added = (key) => after.get(key) - before.get(key);
    const half = added('+Inf') / 2;
    const bounds = [...after.keys()];
    const at = bounds.findIndex((bound) => added(bound) >= half);
    const [low, below] = at > 0 ? [Number(bounds[at - 1]), added(bounds[at - 1])] : [0, 0];
    const share = (half - below) / (added(bounds[at]) - below);
    return { hold_p50: 1000 * (low + share * (Number(bounds[at]) - low)), hold_mean: 1000 * added('sum') / added('+Inf') };
}

/** @param {Fleet} fleet @param {{loads: number, rate: number, seconds: number}} load */
function sendCalls({ web, edges }, { loads, rate, seconds }) {
    const args = ['--clients', CLIENTS, '--rate', rate / loads, '--seconds', seconds.toFixed(3), '--warmup', 0, '--watch', 0, ...WHOLE];
    return Promise.all(Array.from({ length: loads }, (_, i) => endOf(startLoad(web.target(1 + i % edges), 'http', args))));
}

/** @param {object} ctx @param {Fleet} fleet @param {object} load as for sendCalls */
function busy(ctx, fleet, load) {
    const { web, counter } = fleet;
    const nodes = web.nodePids();
    const edges = Object.fromEntries([...web.cluster.edges].map(([n, edge]) => [`edge-${n}`, edge.pid]));
    return withStalls(async (timerSeconds) => {
        const before = await holdsOf(fleet);
        const meanwhile = watch({ ...nodes, ...edges, provider: web.cluster.mock.pid });
        const endCount = counter.start(NODES.length);
        const ends = await sendCalls(fleet, load);
        const written = endCount(load.seconds);
        const { cpu, others } = meanwhile.end(sum(ends.map(({ json }) => json.cpu_seconds)) + timerSeconds());
        const calls = sum(ends.map(({ json }) => json.calls));
        const run = {
            ...holdsBetween(before, await holdsOf(fleet)),
            per_second: sum(ends.map(({ json }) => json.per_second)),
            call_p50: median(ends.map(({ json }) => json.latency_us.call.p50)) / 1000,
            ledger_us: sum(Object.keys(nodes).map((name) => cpu[name])) * 1e6 / calls,
            kb: written.bytes / 1000 / calls,
            flushes: written.flushes * load.seconds / calls,
            failed: sum(ends.map(({ failed }) => failed)), failures: ends.flatMap(({ failures }) => failures), others,
        };
        ctx.say(`${fleet.edges}: ${figure(run.per_second)}/s; hold p50 ${figure(run.hold_p50, 2)} ms; `
            + `a call: ${figure(run.ledger_us)} µs of the ledger, ${figure(run.kb, 1)} KB`);
        return run;
    });
}

/**
 * The leader's CPU time without calls, in ms a second.
 * @param {Fleet} fleet @param {number} idleMs
 */
async function idle({ web: { cluster } }, idleMs) {
    const { pid } = cluster.nodes.get(await cluster.leader());
    await quiet();
    const [before, started] = [cpuSeconds(pid), performance.now()];
    await pause(idleMs);
    return (cpuSeconds(pid) - before) * 1e6 / (performance.now() - started);
}

/** Adds the notes that sum up the idle rounds and the cold edge. @param {object} result @param {object[]} coldRuns */
function noteIdleAndCold(result, coldRuns) {
    const { edges, cold } = result.settings;
    const [few, many] = [edges[0], edges.at(-1)];
    const base = series(result, few, 'idle');
    const each = series(result, many, 'idle').map((ms, round) => (ms - base[round]) / (many - few));
    const stalls = coldRuns.map((run) => (run.failed === 0 ? run.health : NaN));
    Object.assign(result.settings, { idle_edge_ms: median(each), cold_stall_ms: median(stalls), cold_runs: coldRuns });
    result.notes.push(`each further idle edge costs the leader ${spread(each, ' ms')} of CPU a second`,
        `a cold edge receives ${figure(cold.calls)} calls at once, and opens ${figure(median(coldRuns.map((run) => run.connections)))} `
        + `TLS connections for them. Its longest stall, as the wait for /healthz, takes ${spread(stalls, ' ms')}`);
}

export default {
    name: 'edges',
    title: 'Few and many edges at the same total load',
    async run(ctx) {
        const { result, quick } = ctx;
        const plan = quick ? QUICK : FULL;
        const load = { loads: plan.edges.at(-1), rate: plan.rate, seconds: quick ? ctx.seconds : ctx.seconds * LONGER };
        Object.assign(result.settings, plan);
        const fleets = [];
        for (const edges of plan.edges) {
            fleets.push(await startFleet(ctx, edges));
        }
        // These rounds come first, because calls leave work for later. Idle clusters do not disturb each other.
        const idleRounds = [];
        for (let round = 0; round < ctx.runs; round++) {
            idleRounds.push(await Promise.all(fleets.map((fleet) => idle(fleet, plan.idleMs))));
        }
        for (const fleet of fleets) {
            await sendCalls(fleet, { ...load, seconds: ctx.warmup });
        }
        result.rows = await alternating(ctx, fleets.map((fleet, i) => ({
            id: fleet.edges,
            name: fleet.edges === 1 ? '1 edge' : `${fleet.edges} edges`,
            measure: async (round) => ({ ...await busy(ctx, fleet, load), idle: idleRounds[round][i] }),
        })));
        await Promise.all(fleets.map(({ web }) => web.cluster.stop()));

        const cold = await coldEdge(ctx, plan.cold);
        const [{ runs }] = await alternating(ctx, [{ name: 'cold', measure: () => cold.measure({ http2: false }) }]);
        result.about = `${figure(plan.rate)} small calls a second in total. Each edge has one worker. Bytes and flushes are counted on one node.`;
        result.columns = [
            { key: 'per_second', head: 'calls/s', single: true },
            { key: 'hold_p50', head: 'hold p50, ms', digits: 1 },
            { key: 'hold_mean', head: 'mean, ms', digits: 1, single: true },
            { key: 'call_p50', head: 'call p50, ms', digits: 1, single: true },
            { key: 'ledger_us', head: "ledger's CPU a call, µs" },
            { key: 'kb', head: 'KB a call', digits: 1 },
            { key: 'flushes', head: 'flushes a call', digits: 2, single: true },
            { key: 'idle', head: "idle leader's CPU, ms/s", digits: 1 },
        ];
        noteIdleAndCold(result, runs);
        result.notes.push(cold.note);
        noteRuns(result);
    },
};
