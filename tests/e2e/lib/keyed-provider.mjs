// SPDX-License-Identifier: Apache-2.0
// A provider that accepts only its current key. Each call has 10 input and 5 output tokens.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';

export const ANSWER = 'Hello <b>there</b>.';

/** Change `key` to end the old one. `bodies` has the calls so far. Their answers wait for `gate`. */
export async function startKeyedProvider(t, key) {
    const provider = { key, bodies: [], gate: null };
    async function answer(request) {
        if (request.headers.authorization !== `Bearer ${provider.key}`) {
            return [401, { error: { message: `Incorrect API key provided: ${request.headers.authorization?.split(' ')[1]}`, code: 'invalid_api_key' } }];
        }
        if (request.method === 'GET') {
            return [200, { object: 'list', data: [] }];
        }
        const body = await json(request);
        provider.bodies.push(body);
        await provider.gate;
        return [200, {
            id: 'chatcmpl-1', object: 'chat.completion', model: body.model, usage: { prompt_tokens: 10, completion_tokens: 5, total_tokens: 15 },
            choices: [{ index: 0, message: { role: 'assistant', content: ANSWER }, finish_reason: 'stop' }],
        }];
    }
    const server = createServer({ keepAliveTimeout: 0 }, async (request, response) => {
        const [status, body] = await answer(request);
        response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    provider.url = `http://127.0.0.1:${server.address().port}`;
    return provider;
}
