// SPDX-License-Identifier: Apache-2.0
// The ledger grants a hold, its answer is lost, and its time steps. The ledger then refuses the
// edge's retry for the time in the id. The edge must release the hold, or it is charged in full.
import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { Cluster } from '../e2e/lib/cluster.mjs';
import { temporary } from '../e2e/lib/place.mjs';
import { Tenant, chat, importPrices, post, priced, readLog } from '../e2e/lib/tenant.mjs';
import { until } from '../e2e/lib/wait.mjs';
import { Lines } from './lib/lines.mjs';
import { Shim } from './lib/shim.mjs';

const HOUR_MS = 3_600_000;
const shim = new Shim(temporary(undefined, 'holdfast-chaos-'), 'all');
const cluster = Cluster.make({ after }, { nodes: 1, edges: 1, launch: () => ({ env: shim.env }) });
await cluster.init();
// A reserve that times out is released anyway, which would prove nothing.
appendFileSync(join(cluster.dir, 'edge-1.conf'), '[ledger]\nreserve_timeout_ms = 60000\n');
const lines = await Lines.between(cluster, { edges: true });
after(() => lines.close());
await cluster.startNode(1);
await cluster.leader();
await cluster.startEdge(1, { env: shim.env });
await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001' }) });

async function setBack() {
    shim.clock(0);
    await cluster.ctl('cluster', 'set-time', '--reason', 'NTP was an hour ahead');
}

for (const { direction, aheadMs, step, refusal } of [
    { direction: 'back', aheadMs: HOUR_MS, step: setBack, refusal: 'MALFORMED' },
    { direction: 'forward', aheadMs: 0, step: () => shim.clock(HOUR_MS), refusal: 'COMMAND_TOO_OLD' },
]) {
    test(`F103 the edge releases an unanswered hold after the ledger's time steps ${direction}`, async () => {
        const tenant = await Tenant.create(cluster, direction, { deposit: '1' });
        const key = await tenant.key('k');
        const call = () => post(cluster.edgeUrl(1), key.api_key, chat('flat'));
        shim.clock(aheadMs);
        assert.equal((await call()).status, 200);
        const before = await tenant.quiet();

        await lines.set([[1, 'edge-1']], { deaf: true });
        const answer = call();
        await until('the hold', async () => (await tenant.show()).open_holds === 1);
        await step();
        await lines.heal();
        assert.equal((await answer).status, 503);
        assert.equal((await tenant.quiet()).usage_nanos, before.usage_nanos);

        const { commands } = await readLog(cluster, 1);
        assert.equal(commands.findLast(({ command }) => command.command === 'reserve').result.code, refusal);
        assert.equal((await call()).status, 200);
    });
}
