// SPDX-License-Identifier: Apache-2.0
// usage: node load.mjs URL KEY
// Makes four short calls a second, and starts a stream of one to three minutes every five seconds. It never retries.
// It prints "stream" when a stream has begun. After SIGTERM, it waits for its calls and prints "report JSON".
import { once } from 'node:events';
import { Agent, request } from 'node:http';
import { text } from 'node:stream/consumers';

const [url, key] = process.argv.slice(2);
const STREAM_SECONDS = [180, 60, 120];
const TOKENS_A_SECOND = 4;
const LONG_PROMPT = 'word'.repeat(30_000);
const keptAlive = new Agent({ keepAlive: true });
const report = { calls: 0, streams: 0, failed: [], cut: [] };
/** @type {Promise<void>[]} */
const started = [];

/** Every second call opens a new connection. Throws unless the status is 200. */
async function post(content, fields) {
    const agent = report.calls++ % 2 === 0 && keptAlive;
    const call = request(`${url}/chat/completions`, { method: 'POST', agent, headers: { authorization: `Bearer ${key}`, 'content-type': 'application/json' } });
    call.on('error', () => {}); // The response reports an error that follows its headers.
    call.end(JSON.stringify({ model: 'gpt-4o-mini', messages: [{ role: 'user', content }], ...fields }));
    const [response] = await once(call, 'response');
    if (response.statusCode !== 200) {
        throw new Error(`${response.statusCode} ${await text(response)}`);
    }
    return response;
}

async function shortCall() {
    JSON.parse(await text(await post('Hello', { max_tokens: 20 })));
}

async function stream() {
    const tokens = STREAM_SECONDS[report.streams++ % STREAM_SECONDS.length] * TOKENS_A_SECOND;
    const metadata = { mock_tokens: String(tokens), mock_interval_ms: String(1000 / TOKENS_A_SECOND) };
    const response = await post(LONG_PROMPT, { stream: true, metadata });
    console.log('stream');
    const events = await text(response).catch(String);
    if (!/"finish_reason":"stop"[^]*\[DONE\]/.test(events)) {
        report.cut.push(events.slice(-300));
    }
}

function repeat(call, everyMs) {
    const start = () => started.push(call().catch((error) => {
        report.failed.push(`${new Date().toISOString()} ${error.message}`);
    }));
    start();
    return setInterval(start, everyMs);
}

const timers = [repeat(shortCall, 250), repeat(stream, 5000)];
await once(process, 'SIGTERM');
timers.forEach(clearInterval);
await Promise.all(started);
keptAlive.destroy();
console.log(`report ${JSON.stringify(report)}`);
