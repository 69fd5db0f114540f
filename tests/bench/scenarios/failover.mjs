// SPDX-License-Identifier: Apache-2.0
// Kills the leader under load and measures how long it takes until a cycle is accepted again. That is the
// longest time between two accepted reserves, minus at most half a millisecond at 2,000 a second.
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { program } from '../../e2e/lib/place.mjs';
import { Program } from '../../e2e/lib/process.mjs';
import { nodesAgree } from '../../e2e/lib/tenant.mjs';
import { Ledger } from '../lib/ledger.mjs';
import { noteRuns } from '../lib/pairs.mjs';
import { withStalls } from '../lib/stalls.mjs';
import { figure, of } from '../lib/table.mjs';

const RATE = 2000;
const SECONDS = 4; // of load; the kill is after a quarter of them
const WARM_UP = 1;

async function kill(ctx, ledger, population, number) {
    const { cluster } = ledger;
    const leader = await cluster.leader();
    const seconds = ctx.quick ? 2 : SECONDS;
    const load = new Program(program('holdfast-bench'), ['ledger', '--config', join(cluster.dir, 'ctl.conf'), '--reuse',
        '--population', population.name, '--orgs', String(population.orgs), '--in-flight', '16', '--rate', String(RATE),
        '--seconds', String(seconds), '--warmup', String(WARM_UP), '--json'], { name: `load-${number}` });
    try {
        await pause((WARM_UP + seconds / 4) * 1000);
        await cluster.killNode(leader);
        await load.exited;
    } finally {
        await load.kill();
    }
    if (load.exit.code !== 0) {
        throw new Error(load.story());
    }
    const json = JSON.parse(load.lines.findLast((line) => line.startsWith('{')));
    // A gap is measured only when it ends. A ledger that never comes back does a quarter of the cycles.
    if (!ctx.quick && json.per_second < RATE / 2) {
        throw new Error(`the ledger did only ${figure(json.per_second)} cycles a second`);
    }
    await cluster.startNode(leader);
    await nodesAgree(cluster);
    ctx.say(`node ${leader} killed: ${json.longest_gap_ms} ms`);
    return { gap: json.longest_gap_ms, per_second: json.per_second, p99: json.latency_us.cycle.p99 / 1000,
        unknown: json.counts['outcome unknown'] ?? 0, bench: json };
}

export default {
    name: 'failover',
    title: `First accepted call after the leader's death, at ${figure(RATE)} cycles/s`,
    runs: 3,
    async run(ctx) {
        const { result, quick } = ctx;
        const ledger = await Ledger.start(ctx);
        const many = await ledger.prepare('many', quick ? 20 : 1000);
        const row = { id: 'kills', name: `${ctx.runs} kill${ctx.runs > 1 ? 's' : ''}`, runs: [] };
        for (let i = 0; i < ctx.runs; i++) {
            row.runs.push(await withStalls(() => kill(ctx, ledger, many, i)));
        }
        result.columns = [
            { key: 'gap', head: 'until accepted again, ms' },
            { key: 'unknown', head: 'cycles whose outcome the client does not know' },
        ];
        result.rows = [row];
        result.notes.push(`the worst of ${ctx.runs}: ${figure(of(row, 'gap').max)} ms`);
        noteRuns(result);
    },
};
