// SPDX-License-Identifier: Apache-2.0
// Ports for clusters that start and stop beside each other. `init --ports auto` takes what is free at
// that moment, which includes the ports of a stopped cluster.
import { once } from 'node:events';
import { createServer } from 'node:net';

let next = 20_000; // The kernel gives out only higher ones.

/** Returns the server, or null if the address is taken. */
async function listen(...address) {
    const server = createServer().listen(...address).unref();
    try {
        await once(server, 'listening');
        return server;
    } catch (error) {
        if (error.code === 'EADDRINUSE') {
            return null;
        }
        throw error;
    }
}

/** Free ports that no other caller in this network gets while this process lives. An abstract socket is the claim. */
export async function claimPorts(count) {
    const ports = [];
    while (ports.length < count) {
        const port = next++;
        const server = await listen(`\0holdfast-port-${port}`) && await listen(port, '127.0.0.1');
        if (server) {
            await once(server.close(), 'close');
            ports.push(port);
        }
    }
    return ports;
}
