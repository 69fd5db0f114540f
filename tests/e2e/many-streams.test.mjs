// SPDX-License-Identifier: Apache-2.0
// F36: one key has 5,000 small streams at one worker with the default memory. The shares are proportional to the
// budget, so a sixth of the streams run in a sixth of it. HOLDFAST_MEMORY_FULL=1 runs them all.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import test from 'node:test';
import { FREE_PORTS, Machine } from './lib/set-up.mjs';

const FULL = process.env.HOLDFAST_MEMORY_FULL === '1';
const STREAMS = FULL ? 5000 : 834;
const event = (value) => `data: ${JSON.stringify(value)}\n\n`;

test('F36_thousands_of_small_streams_of_one_key_are_served', async (t) => {
    const allOpen = Promise.withResolvers();
    const provider = createServer(async (request, response) => {
        request.resume();
        response.writeHead(200, { 'content-type': 'text/event-stream' }).write(event({ choices: [{ delta: { content: 'a' } }] }));
        await allOpen.promise;
        response.end(`${event({ choices: [{ finish_reason: 'stop' }], usage: { prompt_tokens: 3, completion_tokens: 1 } })}data: [DONE]\n\n`);
    }).listen(0, '127.0.0.1');
    t.after(() => provider.close().closeAllConnections());
    await once(provider, 'listening');
    const m = new Machine(t, `http://127.0.0.1:${provider.address().port}`);
    await m.setup(...FREE_PORTS);
    const conf = readFileSync(m.file('edge.conf'), 'utf8').replace(/^workers = .*\n/m, '');
    writeFileSync(m.file('edge.conf'), conf.replace('[edge]\n', `[edge]\nworkers = 1\n${FULL ? '' : `memory = ${128 << 20}\n`}`));
    await m.run();

    const streams = [];
    while (streams.length < STREAMS) {
        const length = Math.min(100, STREAMS - streams.length);
        streams.push(...await Promise.all(Array.from({ length }, () => m.call('gpt-4o-mini', { stream: true, max_tokens: 16 }))));
    }
    allOpen.resolve();
    const texts = await Promise.all(streams.map((stream) => stream.text()));
    assert.equal(texts.filter((text) => text.includes('[DONE]')).length, STREAMS);
});
