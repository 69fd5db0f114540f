// SPDX-License-Identifier: Apache-2.0
// A network namespace without a route and without DNS. Only the listed ports lead out, each over a Unix socket to one
// server of the test.
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { temporary } from './place.mjs';
import { Program, run } from './process.mjs';

/** For a test's `skip` option: false, or why it cannot run. */
export const skipWithoutNamespaces = spawnSync('unshare', ['-rn', 'true']).status !== 0 && 'no network namespaces here';

export function splice(a, b) {
    a.on('error', () => b.destroy());
    b.on('error', () => a.destroy());
    a.pipe(b).pipe(a);
}

const INSIDE = `
    import { execFileSync } from 'node:child_process';
    import { once } from 'node:events';
    import { connect, createServer } from 'node:net';
    ${splice}
    execFileSync('ip', ['link', 'set', 'lo', 'up']);
    for (const { host, port, path } of JSON.parse(process.argv[1])) {
        execFileSync('ip', ['address', 'replace', host, 'dev', 'lo']);
        await once(createServer((client) => splice(client, connect(path))).listen(port, host), 'listening');
    }
    console.log('ready');`;

/**
 * Each of `ways` is {host, port, to}: an address inside, and the port on the test's loopback to which it leads.
 * Returns {run, start, tunnels}. The first two start a program inside. `tunnels` lists the host of each CONNECT.
 */
export async function startClosedNetwork(t, ways) {
    const dir = temporary(t);
    const tunnels = [];
    const sockets = ways.map((way, i) => ({ ...way, path: join(dir, String(i)) }));
    for (const { path, to } of sockets) {
        const server = createServer((client) => {
            client.once('data', (bytes) => tunnels.push(.../^CONNECT (\S+):/.exec(bytes)?.slice(1) ?? []));
            splice(client, connect(to, '127.0.0.1'));
        });
        await once(server.listen(path), 'listening');
        t.after(() => server.close());
    }
    const holder = new Program('unshare', ['-rn', process.execPath, '--input-type=module', '-e', INSIDE, JSON.stringify(sockets)]);
    t.after(() => holder.end());
    await holder.waitLine(/^ready/);
    const enter = ['--target', String(holder.pid), '--user', '--net', '--preserve-credentials'];
    return {
        tunnels,
        run: (words, options) => run('nsenter', [...enter, ...words], options),
        start: (words, options) => new Program('nsenter', [...enter, ...words], options),
    };
}
