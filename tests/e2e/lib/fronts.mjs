// SPDX-License-Identifier: Apache-2.0
// Several providers that fail as a test wishes. They are paths of one server, which passes calls on to the mock.
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import { buffer } from 'node:stream/consumers';

const event = (data) => `${data.type ? `event: ${data.type}\n` : ''}data: ${JSON.stringify(data)}\n\n`;

/** By the end of an API's path: an event without text, and one that tells an error. */
const EVENTS = {
    completions: (code) => [{ choices: [{ index: 0, delta: { role: 'assistant' } }] }, { error: { code, message: 'failed' } }],
    messages: (type) => [{ type: 'ping' }, { type: 'error', error: { type, message: 'failed' } }],
    responses: (code) => [{ type: 'response.created', response: { id: 'resp_failed' } },
        { type: 'response.failed', response: { id: 'resp_failed', error: { code, message: 'failed' } } }],
};

/** What a provider can do with a call. The mock bills only what `forward` sends it. */
export const acts = {
    answer: () => ({ forward }) => forward(Infinity),
    status: (status, headers) => ({ res, name }) => res.writeHead(status, { 'content-type': 'application/json', ...headers })
        .end(JSON.stringify({ type: 'error', error: { type: 'api_error', message: `${name} says ${status}${status === 404 ? ' of the model' : ''}` } })),
    /** Status 200, and an error before any text. */
    error: (code = 'overloaded_error') => (call) => (call.body.stream
        ? call.res.writeHead(200, { 'content-type': 'text/event-stream' }).end(EVENTS[call.api](code).map(event).join(''))
        : acts.status(200)(call)),
    /** A stream's first event, and no more. */
    think: () => ({ res, api }) => res.writeHead(200, { 'content-type': 'text/event-stream' }).write(event(EVENTS[api]()[0])),
    /** The connection ends after so many bytes of the answer's body; 0: before its head. */
    cut: (bytes) => ({ forward }) => forward(bytes),
    /** The mock works, and its answer never comes. */
    silence: () => ({ forward }) => forward(null),
};

function relay(answer, res, bytes) {
    let left = bytes;
    answer.on('error', () => res.socket?.end());
    if (bytes === null) {
        answer.resume();
    } else if (bytes === 0) {
        res.destroy();
    } else {
        res.writeHead(answer.statusCode, { 'content-type': answer.headers['content-type'] });
        answer.on('end', () => left > 0 && res.end()).on('data', (piece) => {
            if (left > 0) {
                res.write(piece.subarray(0, left), piece.length >= left ? () => res.destroy() : undefined);
            }
            left -= piece.length;
        });
    }
}

/** actOf(name, body) gives one of `acts`, or nothing for a good answer. Returns name => base_url. */
export async function startFronts(t, mockUrl, actOf) {
    const server = createServer({ keepAliveTimeout: 0 }, async (req, res) => {
        const [, name, ...path] = req.url.split('/');
        const bytes = await buffer(req).catch(() => null);
        const forward = (limit) => {
            const up = request(`${mockUrl}/${path.join('/')}`, { method: req.method, headers: req.headers }, (answer) => relay(answer, res, limit));
            res.on('close', () => res.writableEnded || up.destroy());
            up.on('error', () => res.socket?.end()).end(bytes);
        };
        if (bytes) {
            const body = JSON.parse(bytes.toString() || '{}');
            (actOf(name, body) ?? acts.answer())({ name, api: path.at(-1), body, res, forward });
        }
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    return (name) => `http://127.0.0.1:${server.address().port}/${name}`;
}
