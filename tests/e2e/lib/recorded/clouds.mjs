// SPDX-License-Identifier: Apache-2.0
// The recordings of Bedrock and Vertex have the cloud's own path and body. This makes the call that a client of the edge sends instead.
import { calcPrice, extractUsage, findProvider } from '@pydantic/genai-prices';

const PRICES_AT = new Date('2026-12-31');
const BINARY = 'base64:';
const PRELUDE_BYTES = 12;
const CHECKSUM_BYTES = 4;

/** Turns the frames of AWS's event stream into Anthropic's server-sent events. */
function eventsOf(frames) {
    let events = '';
    for (let rest = frames; rest.length > 0; rest = rest.subarray(rest.readUInt32BE(0))) {
        const payload = rest.subarray(PRELUDE_BYTES + rest.readUInt32BE(4), rest.readUInt32BE(0) - CHECKSUM_BYTES);
        const data = Buffer.from(JSON.parse(payload).bytes, 'base64').toString();
        events += `event: ${JSON.parse(data).type}\ndata: ${data}\n\n`;
    }
    return events;
}

/** Returns a line like those of other providers. `wire` is what the cloud sends, if that is not `answer`. */
export function asClientCall(line) {
    const [, model, method] = /\/models?\/(.*)[/:]([\w-]+)$/.exec(line.path);
    const call = { ...line, type: line.type ?? 'application/json', cloudPath: line.path.slice(line.path.search(/\/(model|publishers)\//)) };
    if (model.startsWith('gemini')) {
        return { ...call, path: `/v1beta/models/${model}:${method}` };
    }
    const request = { ...JSON.parse(line.request), model, anthropic_version: undefined, ...(method.includes('stream') && { stream: true }) };
    Object.assign(call, { provider: `${line.provider}-claude`, path: '/v1/messages', request: JSON.stringify(request) });
    if (!line.answer.startsWith(BINARY)) {
        return call;
    }
    const frames = Buffer.from(line.answer.slice(BINARY.length), 'base64');
    return { ...call, type: 'text/event-stream', answer: eventsOf(frames), wire: { type: line.type, answer: frames } };
}

/** The price of a call in dollars by genai-prices, if that knows the model. `usage` is the answer's report. */
export function cloudPriceOf({ provider, model }, usage) {
    const isClaude = provider.endsWith('-claude');
    const answer = isClaude ? { model, usage } : { modelVersion: model, usageMetadata: usage };
    const counts = extractUsage(findProvider({ providerId: isClaude ? 'anthropic' : 'google' }), answer).usage;
    return calcPrice(counts, model, { providerId: provider.startsWith('bedrock') ? 'aws' : 'google', timestamp: PRICES_AT })?.total_price;
}
