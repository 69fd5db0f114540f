// SPDX-License-Identifier: Apache-2.0
// Ports for servers that start later, or stop and start again. A port that is merely free at the moment
// could go to another server or to an outgoing connection meanwhile.
import { once } from 'node:events';
import { createServer } from 'node:net';

let next = 61_000; // The kernel and `init --ports auto` give out only lower ones.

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
export async function freePorts(count) {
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
