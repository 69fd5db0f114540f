// SPDX-License-Identifier: Apache-2.0
// usage: clients.mjs KEY ORIGIN...
// Makes small calls and streams until SIGTERM, and then prints how often each result came. Like a
// balancer, a client takes the next origin if one gives no response, and returns to the first only
// when its /readyz passes. No other call is repeated.
import { setTimeout as pause } from 'node:timers/promises';

const PACE_MS = 250;
const STREAM = { stream: true, metadata: { mock_interval_ms: '250', mock_tokens: '40' } };
const [key, ...origins] = process.argv.slice(2);
const results = {};
const down = new Set();
const stop = new AbortController();
process.on('SIGTERM', () => stop.abort());

const isReady = (origin) => fetch(`${origin}/readyz`).then((response) => response.ok, () => false);

async function send(request, [origin, ...others]) {
    if (down.has(origin) && !await isReady(origin)) {
        return send(request, others);
    }
    down.delete(origin);
    try {
        return await fetch(`${origin}/v1/chat/completions`, request);
    } catch (error) {
        if (others.length === 0) {
            throw error;
        }
        down.add(origin);
        return send(request, others);
    }
}

async function call(connection, fields) {
    const response = await send({
        method: 'POST',
        headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json', connection },
        body: JSON.stringify({ model: 'gpt-4o-mini', max_tokens: 100, messages: [{ role: 'user', content: 'Hello' }], ...fields }),
    }, origins);
    const text = await response.text();
    const isWhole = !text.includes('"error"') && (!fields.stream || text.includes('[DONE]'));
    return response.ok && isWhole ? 'ok' : `${response.status} ${text.slice(-300)}`;
}

async function client(connection, fields) {
    while (!stop.signal.aborted) {
        const result = await call(connection, fields).catch((error) => String(error.cause ?? error));
        results[result] = (results[result] ?? 0) + 1;
        console.log(`called: ${result}`);
        await pause(PACE_MS);
    }
}

await Promise.all(['close', 'keep-alive'].flatMap((connection) => [client(connection, {}), client(connection, STREAM)]));
console.log(JSON.stringify(results));
