// SPDX-License-Identifier: Apache-2.0
// Many calls at once through an edge that has just started, to nginx in front of the mock. The mock answers
// late, so that the calls need connections of their own.
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fullBundle, skipWithoutMounts, withStore } from '../../e2e/lib/authority.mjs';
import { startNginx } from '../../e2e/lib/nginx.mjs';
import { chat, edgesReady } from '../../e2e/lib/tenant.mjs';
import { endOf, startLoad } from './calls.mjs';
import { withHealth } from './health.mjs';
import { cpuSeconds } from './machine.mjs';
import { withStalls } from './stalls.mjs';
import { MODEL, Web } from './web.mjs';

const TIMEOUT_MS = 60_000; // of a call

/**
 * Returns {measure, note}. Each measure({http2}) starts the edge anew, and sends the calls. note: which CAs it trusts.
 * @param {object} ctx
 * @param {{calls: number, latencyMs: number}} load
 */
export async function coldEdge(ctx, { calls, latencyMs }) {
    const web = await (await Web.make(ctx, { initArgs: ['--plain-http'] })).start();
    const { cluster } = web;
    const nginx = await startNginx(ctx.t, cluster.providerUrl);
    const bundle = fullBundle(ctx.t, nginx.ca);
    const noMounts = skipWithoutMounts();
    const [file, body] = ['edge-1.conf', 'late.json'].map((name) => join(cluster.dir, name));
    const own = readFileSync(file, 'utf8');
    writeFileSync(body, JSON.stringify(chat(MODEL, { metadata: { mock_latency_ms: String(latencyMs) } })));

    async function burst() {
        const [cpuBefore, logged] = [cpuSeconds(web.edge.pid), nginx.calls().length];
        // The load stops beginning calls before the first one is answered, so each client sends one.
        const { json, failed, failures } = await endOf(startLoad(web.target(1), 'http', ['--clients', calls, '--body', body,
            '--warmup', 0, '--seconds', latencyMs / 1000, '--timeout', TIMEOUT_MS, '--watch', 0]));
        const connections = new Set(nginx.calls().slice(logged).map((call) => call.connection)).size;
        return { served: json.calls, failed, failures, connections, cpu: (cpuSeconds(web.edge.pid) - cpuBefore) * 1000 / connections };
    }

    async function measure({ http2 }) {
        const keys = `base_url = ${nginx.url}\nhttp2 = ${http2}${noMounts ? `\nca = ${bundle}` : ''}`;
        await cluster.endEdge(1);
        writeFileSync(file, own.replace(/^base_url = .*/m, keys));
        await cluster.startEdge(1, noMounts ? {} : withStore(dirname(bundle)));
        await edgesReady(cluster);
        const run = await withStalls(() => withHealth(cluster.edgeUrl(1), burst));
        ctx.say(`a cold edge: ${run.served} calls on ${run.connections} connections; longest /healthz ${run.health.toFixed(0)} ms`);
        return run;
    }

    return { measure, note: `the cold edge trusts the system's whole bundle of CAs${noMounts ? `, named by 'ca' because ${noMounts}` : ''}` };
}
