// SPDX-License-Identifier: Apache-2.0
// Many calls at once through an edge that has just started, to nginx in front of the mock. The mock answers
// late, so that each call needs a connection of its own.
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fullBundle, skipWithoutMounts, withStore } from '../../e2e/lib/authority.mjs';
import { startNginx } from '../../e2e/lib/nginx.mjs';
import { chat, edgesReady } from '../../e2e/lib/tenant.mjs';
import { cpuSeconds } from '../lib/machine.mjs';
import { noteRuns } from '../lib/pairs.mjs';
import { withStalls } from '../lib/stalls.mjs';
import { MODEL, Web } from '../lib/web.mjs';

const CALLS = 1000;
const HEALTH_EVERY_MS = 50;

async function statusOf(url, options) {
    const answer = await fetch(url, options);
    await answer.arrayBuffer();
    return answer.status;
}

async function measure(web, nginx, { calls, latencyMs }) {
    const url = web.cluster.edgeUrl(1);
    const body = JSON.stringify(chat(MODEL, { metadata: { mock_latency_ms: String(latencyMs) } }));
    const headers = { authorization: `Bearer ${web.key}`, 'content-type': 'application/json' };
    const [cpuBefore, logged] = [cpuSeconds(web.edge.pid), nginx.calls().length];
    const burst = Promise.all(Array.from({ length: calls }, () => statusOf(`${url}/v1/chat/completions`, { method: 'POST', headers, body })));
    let health = 0;
    let statuses;
    while (!(statuses = await Promise.race([burst, pause(HEALTH_EVERY_MS)]))) {
        const asked = performance.now();
        await statusOf(`${url}/healthz`);
        health = Math.max(health, performance.now() - asked);
    }
    const served = statuses.filter((status) => status === 200).length;
    const connections = new Set(nginx.calls().slice(logged).map((call) => call.connection)).size;
    return { served, failed: calls - served, connections, health, cpu: (cpuSeconds(web.edge.pid) - cpuBefore) * 1000 / connections };
}

export default {
    name: 'burst',
    title: 'Calls at once from a cold edge to a TLS provider',
    runs: 1,
    async run(ctx) {
        const { result, quick } = ctx;
        const load = quick ? { calls: 20, latencyMs: 100 } : { calls: CALLS, latencyMs: 8000 };
        const web = await (await Web.make(ctx, { initArgs: ['--plain-http'] })).start();
        const { cluster } = web;
        const nginx = await startNginx(ctx.t, cluster.providerUrl);
        const bundle = fullBundle(ctx.t, nginx.ca);
        const noMounts = skipWithoutMounts();
        const file = join(cluster.dir, 'edge-1.conf');
        const own = readFileSync(file, 'utf8');
        result.columns = [
            { key: 'served', head: 'served' },
            { key: 'connections', head: 'connections', single: true },
            { key: 'cpu', head: 'CPU a connection, ms', digits: 1 },
            { key: 'health', head: 'longest /healthz, ms' },
        ];
        result.rows = ['HTTP/1.1', 'HTTP/2'].map((name) => ({ id: name, name, runs: [] }));
        for (let i = 0; i < ctx.runs; i++) {
            for (const row of result.rows) {
                const keys = `base_url = ${nginx.url}\nhttp2 = ${row.name === 'HTTP/2'}${noMounts ? `\nca = ${bundle}` : ''}`;
                await cluster.endEdge(1);
                writeFileSync(file, own.replace(/^base_url = .*/m, keys));
                await cluster.startEdge(1, noMounts ? {} : withStore(dirname(bundle)));
                await edgesReady(cluster);
                row.runs.push(await withStalls(() => measure(web, nginx, load)));
            }
        }
        result.notes.push(`the system's whole bundle of authorities${noMounts ? `, named by 'ca' because ${noMounts}` : ''}`,
            "the CPU is all of the edge's, the call itself included");
        noteRuns(result);
    },
};
