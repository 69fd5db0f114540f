// SPDX-License-Identifier: Apache-2.0
// One client with one command at a time, compared with the disk and the loopback alone.
import { mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { program } from '../../e2e/lib/place.mjs';
import { run } from '../../e2e/lib/process.mjs';
import { Ledger } from '../lib/ledger.mjs';
import { alternating, noteRuns } from '../lib/pairs.mjs';
import { withStalls } from '../lib/stalls.mjs';

async function probe(cluster, rounds) {
    const folder = mkdtempSync(join(cluster.dir, 'probe-')); // the nodes' file system
    const certs = (name) => join(cluster.dir, 'certs', name);
    try {
        const { json } = await run(program('bench-probe'), [folder, certs('client-ca.crt'),
            certs('node-1-client.pem'), 'node-1.ledger.holdfast', certs('ctl.pem'), String(rounds)], { deadlineMs: 300_000 });
        return json;
    } finally {
        rmSync(folder, { recursive: true, force: true });
    }
}

export default {
    name: 'lone',
    title: 'One client, one command in flight',
    runs: 3,
    async run(ctx) {
        const { result } = ctx;
        const ledger = await Ledger.start(ctx);
        const hot = await ledger.prepare('hot', 1);
        result.columns = [
            { key: 'p50', head: 'p50, ms', digits: 3 },
            { key: 'p99', head: 'p99, ms', digits: 3, tail: true },
        ];
        const [cycles, probes] = await alternating(ctx, [
            { name: 'cycles', measure: () => ledger.cycles(hot, { clients: 1, inFlight: 1 }) },
            { name: 'probes', measure: () => withStalls(() => probe(ledger.cluster, ctx.quick ? 50 : 2000)) },
        ]);
        const probed = (name, key) => ({ name,
            runs: probes.runs.map((one) => ({ p50: one[key].p50 / 1000, p99: one[key].p99 / 1000, stalled: one.stalled })) });
        result.rows = [
            { name: 'reserve', runs: cycles.runs.map((one) => ({ ...one, p50: one.reserve_p50, p99: one.reserve_p99 })) },
            { name: 'settle', runs: cycles.runs.map((one) => ({ p50: one.settle_p50, p99: one.settle_p99, stalled: one.stalled })) },
            probed('bare LMDB commit of 400 bytes, its blocks written before', 'lmdb_commit_us'),
            probed('the same to a file that grows', 'lmdb_growing_us'),
            probed('bare write and fdatasync of 4 KiB', 'flush_us'),
            probed('loopback round trip, mutual TLS', 'tls_round_trip_us'),
            probed('loopback round trip, TCP', 'tcp_round_trip_us'),
        ];
        noteRuns(result);
    },
};
