// SPDX-License-Identifier: Apache-2.0
// What a call costs in time if its edge is far from the ledger. Relays between the edge and each node hold the bytes
// back, for half of the round trip in each direction. The provider is near, and answers at once.
import { Lines } from '../../chaos/lib/lines.mjs';
import { calls, warmUp, WHOLE, WHOLE_STREAM } from '../lib/calls.mjs';
import { NODES } from '../lib/ledger.mjs';
import { alternating, noteRuns } from '../lib/pairs.mjs';
import { stallsOf } from '../lib/stalls.mjs';
import { Web } from '../lib/web.mjs';

const ROUND_TRIP_MS = 40;
const EDGE = 'edge-1';

export default {
    name: 'far',
    title: 'An edge that is far from the leader',
    runs: 3,
    async run(ctx) {
        const { result } = ctx;
        const web = await Web.make(ctx, {});
        const lines = await Lines.between(web.cluster, { edges: true });
        ctx.t.after(() => lines.close());
        await web.start();
        const target = { url: web.cluster.edgeUrl(1), ca: web.tls.ca, key: web.key, pids: () => ({ gateway: web.edge.pid, ...web.nodePids() }) };
        const [whole, stream] = [['--clients', 1, ...WHOLE], ['--clients', 1, '--stream', ...WHOLE_STREAM]];
        const time = { seconds: Math.max(0.5, ctx.seconds / 2), warmup: 0.1 };
        await warmUp(time, [target], whole);
        const caseOf = (id, ms) => ({
            id,
            name: `round trip of ${ms} ms`,
            async measure() {
                await lines.set(NODES.flatMap((n) => [[EDGE, n], [n, EDGE]]), { delayMs: ms / 2 });
                const named = { ...target, name: id };
                const [answer, events] = [await calls(ctx, named, whole, time), await calls(ctx, named, stream, time)];
                return { round_trip: ms, first: events.first, stream: events.p50, whole: answer.p50, ...stallsOf(answer, events),
                    failed: answer.failed + events.failed, others: Math.max(answer.others, events.others) };
            },
        });
        result.about = 'One call at a time, in ms. All connections pass through a relay, which adds a small delay.';
        result.columns = [
            { key: 'first', head: "stream's first byte", digits: 1, single: true },
            { key: 'stream', head: "stream's end", digits: 1, single: true },
            { key: 'whole', head: 'non-streaming response', digits: 1, single: true },
        ];
        result.rows = await alternating(ctx, [caseOf('near', 0), caseOf('far', ROUND_TRIP_MS)]);
        noteRuns(result);
    },
};
