// SPDX-License-Identifier: Apache-2.0
// A provider on loopback that answers with a recording, one call at a time. It also serves the prices.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { OPENROUTER_LIST, PRICE_MAP, usageOf } from './pairs.mjs';

const JSON_TYPE = 'application/json';
const FILES = { '/prices.json': PRICE_MAP, '/api/v1/models': OPENROUTER_LIST };
const COUNTER = /count[_-]tokens|input_tokens|:countTokens/;
const INPUT_FIELDS = ['prompt_tokens', 'promptTokenCount', 'input_tokens', 'cache_read_input_tokens', 'cache_creation_input_tokens'];

/** No count was recorded, so the counter tells the input that the answer reports. */
function countOf(pair) {
    const usage = usageOf(pair);
    const tokens = INPUT_FIELDS.reduce((sum, field) => sum + (usage[field] ?? 0), 0);
    return JSON.stringify({ input_tokens: tokens, totalTokens: tokens, inputTokens: tokens });
}

export class Replayer {
    #pair = null;
    #received = [];

    static async start(t) {
        const replayer = new Replayer();
        const server = createServer({ noDelay: true, keepAliveTimeout: 0 }, async (request, response) => {
            const { status, type, answer } = replayer.#answerTo(request, await text(request));
            response.writeHead(status, { 'content-type': type }).end(answer);
        });
        await once(server.listen(0, '127.0.0.1'), 'listening');
        t.after(() => server.close().closeAllConnections());
        replayer.url = `http://127.0.0.1:${server.address().port}`;
        replayer.pricesUrl = `${replayer.url}/prices.json`;
        return replayer;
    }

    /** Answers the following calls with this pair. Returns a list that gets {path, headers, body} of each. With null, calls only check a key. */
    play(pair) {
        this.#pair = pair;
        this.#received = [];
        return this.#received;
    }

    #answerTo({ method, url: path, headers }, body) {
        if (method === 'GET') {
            return { status: 200, type: JSON_TYPE, answer: path in FILES ? readFileSync(FILES[path]) : '{"data":[]}' };
        }
        if (this.#pair === null) {
            return { status: 400, type: JSON_TYPE, answer: '{}' };
        }
        if (COUNTER.test(path)) {
            return { status: 200, type: JSON_TYPE, answer: countOf(this.#pair) };
        }
        this.#received.push({ path, headers, body });
        return { ...this.#pair, ...this.#pair.wire };
    }
}
