// SPDX-License-Identifier: Apache-2.0
// Measures one run of holdfast-bench's calls or streams against a target, which is
//   {id, name, url, ca, key, headers, note, pids(): {gateway, provider, node-N}}
// The load itself reads the CPU clocks of these processes, at the begin and the end of the measured time.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { program } from '../../e2e/lib/place.mjs';
import { Program } from '../../e2e/lib/process.mjs';
import { memory, OTHERS_MAX, watch } from './machine.mjs';
import { withStalls } from './stalls.mjs';
import { figure } from './table.mjs';
import { MODEL } from './web.mjs';

const TIMEOUT_MS = 30_000; // of a call
const OPEN_MOST_MS = 50; // for each stream: the load waits so much longer for the last one to open
const OPENED_A_SECOND = 1000; // at most
const FAILED_MAX = 0.01; // of a run's calls. With more, the run has no figures

/** An answer counts only if it has the last of the mock's 16 words, and its end. */
export const WHOLE = ['--expect', ' before"', '--expect', '"stop"'];
export const WHOLE_STREAM = [...WHOLE, '--expect', 'data: [DONE]'];
export const WHOLE_MESSAGE_STREAM = ['--expect', ' before"', '--expect', '"end_turn"', '--expect', 'event: message_stop'];

/** Restarts the edge of a Holdfast with one line of its configuration replaced. */
export async function reconfigure({ web }, line, replacement) {
    const file = join(web.cluster.dir, 'edge-1.conf');
    const text = readFileSync(file, 'utf8');
    if (!text.includes(`\n${line}\n`)) {
        throw new Error(`${file} has no line '${line}'`);
    }
    writeFileSync(file, text.replace(`\n${line}\n`, `\n${replacement}\n`));
    await web.freshEdge();
}

/** Starts holdfast-bench. mode: http or streams. */
export function startLoad(target, mode, args) {
    const headers = Object.entries(target.headers ?? {}).flatMap(([name, value]) => ['--header', `${name}: ${value}`]);
    return new Program(program('holdfast-bench'),
        [mode, '--url', target.url, '--ca', target.ca, '--model', MODEL, '--json', ...headers, ...args].map(String),
        { env: { HOLDFAST_API_KEY: target.key, OPENSSL_CONF: target.opensslConf } });
}

/** What a load prints at its end, and how many of its calls failed. */
export async function endOf(load) {
    if ((await load.exited).code !== 0) {
        throw new Error(load.story());
    }
    const json = JSON.parse(load.lines.findLast((line) => line.startsWith('{')));
    const failures = Object.entries(json.counts).filter(([name]) => name !== 'status 200' && name !== 'open at the end');
    return { json, failures, failed: failures.reduce((sum, [, n]) => sum + n, 0) };
}

async function measureLoad(ctx, target, { mode, args, whileRunning, timerSeconds }) {
    const pids = target.pids();
    const watched = { ...pids, load: 0 };
    const meanwhile = watch(pids);
    const load = startLoad(target, mode, [...args, ...Object.values(watched).flatMap((pid) => ['--watch', pid])]);
    const more = await whileRunning?.(load);
    const { json, failed, failures } = await endOf(load);
    const { others } = meanwhile.end(json.cpu_seconds + timerSeconds());
    const done = json.calls ?? json.chunks;
    const us = Object.fromEntries(Object.keys(watched).map((name, i) => [name, json.watched_cpu_seconds[i] * 1e6 / done]));
    ctx.say(`${target.name}: ${figure(json.per_second)}/s; CPU each, µs: `
        + Object.entries(us).map(([name, value]) => `${name} ${figure(value, 1)}`).join(', ')
        + (failed ? `; FAILED: ${JSON.stringify(json.counts)}` : '')
        + (others > OTHERS_MAX ? `; others took ${figure(others)} % of the CPU` : ''));
    if (failed > FAILED_MAX * (json.calls ?? json.settings.clients)) {
        return { failed, failures, others, bench: json };
    }
    return { per_second: json.per_second, per_cpu_second: 1e6 / us.gateway, ledger_us: us['node-1'] + us['node-2'] + us['node-3'],
        us, failed, failures, others, bench: json, ...more };
}

const measure = (ctx, target, mode, args, whileRunning) =>
    withStalls((timerSeconds) => measureLoad(ctx, target, { mode, args, whileRunning, timerSeconds }));

/** One run of calls. args: further options of `holdfast-bench http`. */
export async function calls(ctx, target, args, { seconds = ctx.seconds, warmup = ctx.warmup } = {}) {
    const run = await measure(ctx, target, 'http', [...args, '--timeout', TIMEOUT_MS, '--seconds', seconds.toFixed(3), '--warmup', warmup.toFixed(3)]);
    const { call, 'first chunk': first } = run.bench.latency_us;
    return run.per_second ? { ...run, p50: call.p50 / 1000, p99: call.p99 / 1000, first: first?.p50 / 1000 } : run;
}

/** Some calls before the first run, so that each gateway has its caches, its connections and its compiled code. */
export async function warmUp(ctx, targets, args) {
    for (const target of targets) {
        const seconds = target.warmUpSeconds ?? Math.min(ctx.seconds, 0.5);
        await endOf(startLoad(target, 'http', [...args, '--warmup', 0, '--seconds', seconds, '--watch', 0])); // then late answers count
    }
}

/** For setStage: the mock then sends streams that do not end, with an event every intervalMs. */
export const endless = (intervalMs) => ({ stream: true, metadata: { mock_stamp: 1, mock_tokens: 100_000, mock_interval_ms: intervalMs } });

/** One run of open streams. mib: the gateway's own memory while all are open. */
export async function streams(ctx, target, { count, body, seconds = ctx.seconds }) {
    const openMs = TIMEOUT_MS + count * OPEN_MOST_MS;
    const args = ['--clients', count, '--rate', OPENED_A_SECOND, '--body', body, '--timeout', openMs,
        '--seconds', seconds.toFixed(3), '--warmup', (count / OPENED_A_SECOND + ctx.warmup).toFixed(3)];
    const run = await measure(ctx, target, 'streams', args, async (load) => {
        await load.waitLine(/^measuring:/, { deadlineMs: 2 * openMs });
        const { gateway } = target.pids();
        return gateway && { mib: memory(gateway).own };
    });
    return run.per_second ? { ...run, streams: count, delay_p99: run.bench.latency_us['chunk delay'].p99 / 1000 } : run;
}
