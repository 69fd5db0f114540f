// SPDX-License-Identifier: Apache-2.0
// What the provider does in the differential test (differential.mjs). A scenario's reply(request, run)
// is a script of scripted-apis.mjs. run.turn counts the run's requests, and run.pass(ms) lets time pass.
import { crc32, deflateSync } from 'node:zlib';
import { MINUTE_MS } from './fast-clock.mjs';
import { atOnce } from './scripted-apis.mjs';

export const ANSWER = Array.from({ length: 50 }, (_, n) => `word${n}`).join(' ');
const SUMMARY = 'The story so far.';
const REASONING_TOKENS = 40_000;
const PNG_IN_BASE64 = 'iVBORw0KGgo';
const LIMITED = { status: 429, type: 'rate_limit_error', message: 'Too many tokens in this minute.' };
const OVERLOADED = { status: 529, type: 'overloaded_error', message: 'Overloaded' };
const FOREIGN = {
    responses: { status: 400, type: 'invalid_request_error', code: 'invalid_encrypted_content', message: 'The encrypted content could not be verified.' },
    messages: { status: 400, type: 'invalid_request_error', message: 'messages.1.content.0: Invalid `signature` in `thinking` block' },
};

function pngChunk(type, data) {
    const chunk = Buffer.concat([Buffer.alloc(4), Buffer.from(type), data, Buffer.alloc(4)]);
    chunk.writeUInt32BE(data.length);
    chunk.writeUInt32BE(crc32(chunk.subarray(4, -4)), chunk.length - 4);
    return chunk;
}

/** A black PNG with a byte for each pixel. It is not compressed, so it is as large as a real screenshot. */
function screenshotOf(width, height) {
    const header = Buffer.alloc(13);
    header.writeUInt32BE(width);
    header.writeUInt32BE(height, 4);
    header.writeUInt8(8, 8);
    const pixels = deflateSync(Buffer.alloc((width + 1) * height), { level: 0 });
    return Buffer.concat([Buffer.from(PNG_IN_BASE64, 'base64'), pngChunk('IHDR', header), pngChunk('IDAT', pixels), pngChunk('IEND', Buffer.alloc(0))]);
}

/** The first request meets this fault, and later ones are answered. */
const failsOnce = (fault) => (request, { turn }) => ({ text: ANSWER, ...turn === 0 && fault });

function dropsHalfway(response, parts) {
    response.write(parts.slice(0, parts.length / 2).join(''), () => response.socket.end());
}

/** A client must not get its answer by a retry: it would be charged twice. */
const slowly = (deliver) => (request, { turn, pass }) =>
    (turn > 0 ? { text: 'You have asked again.' } : { text: ANSWER, deliver: (response, parts) => deliver(response, parts, pass) });

const silentAfter = (events) => slowly(async (response, parts, pass) => {
    parts.slice(0, events).forEach((part) => response.write(part));
    await pass(5 * MINUTE_MS);
    atOnce(response, parts.slice(events));
});

async function flows(response, parts, pass) {
    const steps = 40;
    for (const part of parts.slice(0, steps)) {
        response.write(part);
        await pass(20 * MINUTE_MS / steps);
    }
    atOnce(response, parts.slice(steps));
}

function reasons(request, run) {
    const { body } = request;
    const bound = body.max_tokens ?? body.max_completion_tokens ?? body.max_output_tokens ?? body.generationConfig?.maxOutputTokens ?? Infinity;
    if (bound <= REASONING_TOKENS) {
        return { text: `The bound of ${bound} tokens is used up.`, tokens: bound };
    }
    return { ...silentAfter(1)(request, run), tokens: REASONING_TOKENS };
}

/** The model answers only from a summary. Either the provider makes that, or the client asks the model for it. */
function compacts({ path, text }, { prompt }) {
    const summary = `${SUMMARY} ${prompt}`;
    if (path.endsWith('/compact') || /"compaction_trigger"|"compact_20/.test(text)) {
        return { summary, text: 'I have compacted it.' };
    }
    if (text.includes('<state_snapshot>') || (text.includes('<summary>') && !text.includes(SUMMARY))) {
        return { text: summary };
    }
    return { text: text.includes(SUMMARY) ? ANSWER : 'Nothing was compacted.' };
}

export const SCENARIOS = [
    { name: 'a_drop_before_the_headers', reply: failsOnce({ deliver: (response) => response.destroy() }) },
    { name: 'a_drop_in_mid_stream', reply: failsOnce({ deliver: dropsHalfway }) },
    { name: 'status_429', reply: failsOnce({ error: LIMITED }) },
    { name: 'status_529', reply: failsOnce({ error: OVERLOADED }) },
    { name: 'five_silent_minutes_before_the_headers', reply: silentAfter(0) },
    { name: 'five_silent_minutes_in_mid_stream', reply: silentAfter(10) },
    { name: 'twenty_minutes_of_stream', reply: slowly(flows) },
    { name: '40000_tokens_of_reasoning', reply: reasons },
    { name: 'a_screenshot', image: screenshotOf(800, 600), reply: ({ text }) => ({ text: text.includes(PNG_IN_BASE64) ? ANSWER : 'I see no image.' }) },
    { name: 'a_compaction', compacts: true, reply: compacts },
];

/** The edge repeats the first error, and the client gets the second one after status 200. */
function failsLateTwice(request, { turn, pass }) {
    async function deliver(response) {
        await pass(MINUTE_MS);
        response.writeHead(503, { 'content-type': 'application/json' }).end(JSON.stringify({ error: { code: 503, message: 'Busy.' } }));
    }
    return { text: ANSWER, ...turn < 2 && { deliver } };
}

/** Each client gets a key with this budget. It must go on, even if it would fail at the provider. */
export const WITH_LITTLE_MONEY = [...SCENARIOS.filter(({ name }) => /drop|status/.test(name)), { name: 'two_late_errors', reply: failsLateTwice }]
    .map((scenario) => ({ ...scenario, name: `${scenario.name}_with_one_dollar`, budget: '1' }));

/** The first provider has signed its reasoning, and is then limited. The second one cannot read that reasoning. */
export const FOREIGN_REASONING = {
    name: 'a_failover_with_foreign_reasoning',
    failover: true,
    signature: 'gAAAABc2lnbmVkIGJ5IHRoZSBmaXJzdA',
    reply({ api, provider, text }, { turn }) {
        const isSigned = text.includes(this.signature);
        if (turn === 0) {
            return isSigned ? { error: LIMITED } : { text: 'The reasoning has not come back.' };
        }
        return provider === 'second' && isSigned ? { error: FOREIGN[api] } : { text: ANSWER };
    },
};
