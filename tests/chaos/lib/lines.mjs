// SPDX-License-Identifier: Apache-2.0
// The network of a cluster as lines in the test's hands: for each directed pair of nodes a relay on
// loopback that can be late, uneven, narrow, stalled or deaf; on request also from each edge to the
// nodes and to the provider. TLS passes through untouched; the product knows nothing of it.
//
//   const lines = await Lines.between(cluster);     // after init, before nodes start
//   await lines.set([[1, 2], [2, 1]], { delayMs: 20, jitterMs: 5 });
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { program } from '../../e2e/lib/place.mjs';
import { run } from '../../e2e/lib/process.mjs';

const NOWHERE = '127.0.0.254';
const numbers = (count) => Array.from({ length: count }, (_, i) => i + 1);
/** Where cluster.conf says that a node answers; key: peer or client. */
const place = (n, key) => new RegExp(`(\\[node ${n}\\][^[]*?\\n${key} *= *)(\\S+)`);

function change(file, pattern, value) {
    writeFileSync(file, readFileSync(file, 'utf8').replaceAll(pattern, value));
}

export class Lines {
    constructor(worker, routes) {
        this.worker = worker;
        this.pairs = [...new Set(routes.flatMap(([a, b]) => [`${a}>${b}`, `${b}>${a}`]))]
            .map((name) => name.split('>').map((end) => Number(end) || end));
        this.asked = 0;
    }

    /**
     * Makes the data directories, then puts a line between every two nodes of a cluster that was
     * initialised. edges: also between each edge and every node, and each edge and 'provider'. Edge 1
     * is 'edge-1'.
     */
    static async between(cluster, { edges = false } = {}) {
        const nodes = numbers(cluster.size.nodes);
        const book = readFileSync(join(cluster.dir, 'cluster.conf'), 'utf8');
        const address = (n, key) => place(n, key).exec(book)[2];
        const routes = nodes.flatMap((a) => nodes.filter((b) => b !== a).map((b) => [a, b, address(b, 'peer')]));
        const callers = edges ? numbers(cluster.size.edges).map((n) => `edge-${n}`) : [];
        for (const edge of callers) {
            routes.push(...nodes.map((n) => [edge, n, address(n, 'client')]));
            routes.push([edge, 'provider', new URL(cluster.providerUrl).host]);
        }
        const worker = new Worker(new URL('./relay.mjs', import.meta.url), { workerData: { routes } });
        worker.unref();
        const [ports] = await once(worker, 'message'); // "1>2" -> port
        /** A cluster.conf in which the others are called through their lines. */
        const bookOf = (name, others, key) => {
            const seen = others.reduce((text, n) =>
                text.replace(place(n, key), (_, start) => `${start}127.0.0.1:${ports[`${name}>${n}`]}`), book);
            writeFileSync(join(cluster.dir, `cluster-${name}.conf`), seen);
            return `cluster = cluster-${name}.conf`;
        };
        for (const n of nodes) {
            const config = join(cluster.dir, `node-${n}.conf`);
            await run(program('holdfast-ledger'), ['init', '--config', config]);
            cluster.started.add(n);
            change(config, /^cluster *=.*$/gm, bookOf(n, nodes.filter((m) => m !== n), 'peer'));
            // The others would bypass their lines by the addresses that the node announces.
            for (const key of ['peer', 'client']) {
                change(config, /^\[node\]$/gm, `[node]\n${key}_listen = ${address(n, key)}`);
                change(join(cluster.dir, `cluster-${n}.conf`), address(n, key), address(n, key).replace(/^[^:]*/, NOWHERE));
            }
        }
        for (const edge of callers) {
            const config = join(cluster.dir, `${edge}.conf`);
            change(config, /^cluster *=.*$/gm, bookOf(edge, nodes, 'client'));
            change(config, new URL(cluster.providerUrl).host, `127.0.0.1:${ports[`${edge}>provider`]}`);
        }
        return new Lines(worker, routes);
    }

    /** All directed pairs, or those from or to one end. */
    all() {
        return this.pairs;
    }

    from(end) {
        return this.pairs.filter(([a]) => a === end);
    }

    to(end) {
        return this.pairs.filter(([, b]) => b === end);
    }

    of(end) {
        return [...this.from(end), ...this.to(end)];
    }

    /** These lines are so from now on; what is not named is as on a good line. */
    async set(pairs, rules = {}) {
        const number = ++this.asked;
        this.worker.postMessage({ number, pairs, rules });
        for (;;) {
            const [answer] = await once(this.worker, 'message');
            if (answer === number) {
                return;
            }
        }
    }

    heal() {
        return this.set(this.all());
    }

    close() {
        return this.worker.terminate();
    }
}
