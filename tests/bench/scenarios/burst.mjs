// SPDX-License-Identifier: Apache-2.0
// What a new connection to a provider costs, with HTTP/1.1 and with HTTP/2. ../lib/cold.mjs has the method.
import { coldEdge } from '../lib/cold.mjs';
import { alternating, noteRuns } from '../lib/pairs.mjs';

export default {
    name: 'burst',
    title: 'Calls at once from a cold edge to a TLS provider',
    runs: 1,
    async run(ctx) {
        const { result, quick } = ctx;
        const cold = await coldEdge(ctx, quick ? { calls: 20, latencyMs: 300 } : { calls: 1000, latencyMs: 8000 });
        result.columns = [
            { key: 'served', head: 'served' },
            { key: 'connections', head: 'connections', single: true },
            { key: 'cpu', head: 'CPU a connection, ms', digits: 1 },
            { key: 'health', head: 'longest /healthz, ms' },
        ];
        result.rows = await alternating(ctx, ['HTTP/1.1', 'HTTP/2'].map((name) =>
            ({ id: name, name, measure: () => cold.measure({ http2: name === 'HTTP/2' }) })));
        result.notes.push(cold.note, "the CPU is all of the edge's, the call itself included");
        noteRuns(result);
    },
};
