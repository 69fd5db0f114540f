// SPDX-License-Identifier: Apache-2.0
// The provider of the cases: it notes each request, and gives the canned answers in their order.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { messageOf } from './read.mjs';

async function send(response, step, clientDone) {
    const { headers, parts, stream } = messageOf(step);
    const raw = step.rest === 'raw';
    const { socket } = response;
    const out = raw ? socket : response;
    const closed = new Promise((resolve) => response.once('close', resolve));
    const fields = { 'content-type': stream ? 'text/event-stream' : 'application/json', ...Object.fromEntries(headers) };
    if (!raw) {
        response.writeHead(Number(step.rest || 200), fields); // it leaves with the first part
    }
    for (const part of raw ? step.lines : parts) {
        if (part === '@cut') {
            return socket.end();
        } else if (part === '@hang') {
            return closed;
        } else if (part === '@wait') {
            await clientDone;
        } else {
            const bytes = fields['content-encoding'] === 'gzip' ? gzipSync(part) : part;
            await Promise.race([closed, new Promise((resolve) => out.write(bytes, resolve))]);
        }
    }
    return out.end();
}

export class Provider {
    requests = [];
    sending = []; // a promise for each request: its answer has ended
    #answers = [];
    #clientDone;

    static async start(t) {
        const provider = new Provider();
        const server = createServer({ keepAliveTimeout: 0 }, (request, response) => {
            provider.sending.push(provider.#serve(request, response));
        });
        await once(server.listen(0, '127.0.0.1'), 'listening');
        t.after(() => server.close().closeAllConnections());
        provider.url = `http://127.0.0.1:${server.address().port}`;
        return provider;
    }

    /** answers: "provider sends" steps. clientDone: a promise that @wait waits for. */
    prepare(answers, clientDone) {
        this.requests = [];
        this.sending = [];
        this.#answers = [...answers];
        this.#clientDone = clientDone;
    }

    async #serve(request, response) {
        const body = await text(request).catch(() => '');
        this.requests.push({ first: `${request.method} ${request.url}`, headers: request.headers, body, broken: !request.complete });
        await send(response, this.#answers.shift() ?? { rest: '400', lines: ['The case has no answer for this call.'] }, this.#clientDone);
    }
}
