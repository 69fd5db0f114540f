// SPDX-License-Identifier: Apache-2.0
// What the ports answer: routes, header fields, members of Holdfast's own bodies, and metrics.
import { chat } from '../../e2e/lib/tenant.mjs';

const TRANSPORT = ['connection', 'content-length', 'date', 'keep-alive', 'transfer-encoding'];
/** Labels whose values depend on the cluster, or on what has happened in it. */
const OWN_VALUES = ['le', 'version', 'peer', 'node', 'worker', 'provider', 'route', 'status', 'code', 'name', 'type'];

/** One request, a POST if there is a body. Returns {status, headers, text}. */
export async function ask(names, place, url, { headers, body, method = body ? 'POST' : 'GET' } = {}) {
    const isForm = body instanceof FormData || body instanceof URLSearchParams;
    const answer = await fetch(url, isForm ? { method, headers, body }
        : { method, headers: { 'content-type': 'application/json', ...headers }, body: JSON.stringify(body) });
    names.add(`head ${place}`, `status ${answer.status}`);
    [...answer.headers.keys()].filter((name) => !TRANSPORT.includes(name)).forEach((name) => names.add(`head ${place}`, name));
    return { status: answer.status, headers: answer.headers, text: await answer.text() };
}

/** Adds an answer's members. An error's code and type are names, too. */
export function addAnswer(names, place, text) {
    const json = names.addOutput(`json ${place}`, text);
    for (const member of ['code', 'type'].filter((name) => typeof json?.error?.[name] === 'string')) {
        names.add(`json ${place}`, `.error.${member} ${json.error[member]}`);
    }
    return json;
}

/** keys: label -> API key. Returns the header fields of one settled call. */
export async function gatherEdge(names, cluster, keys) {
    const call = async (what, path, { key = 'web', headers, ...rest } = {}) => {
        const answer = await ask(names, `edge ${what}`, cluster.edgeUrl(1) + path,
            { headers: { authorization: `Bearer ${keys[key] ?? key}`, ...headers }, ...rest });
        if (answer.status !== 200 || !rest.body) { // the other bodies are the provider's
            addAnswer(names, `edge ${what}`, answer.text);
        }
        return answer;
    };
    for (const path of ['/v1/models', '/v1/models/small', '/healthz', '/readyz', '/v1/model/info']) {
        await call(`GET ${path}`, path);
    }
    const input = { model: 'small', input: 'hi' };
    for (const [path, body] of Object.entries({
        '/v1/completions': { model: 'small', prompt: 'hi', max_tokens: 16 },
        '/v1/embeddings': input,
        '/v1/messages': chat('small'),
        '/v1/messages/count_tokens': chat('small'),
        '/v1/responses': input,
        '/v1/responses/input_tokens': input,
        '/v1/responses/compact': input,
        '/v1/moderations': input,
        '/v1/images/generations': { model: 'picture', prompt: 'hi' },
        '/v1/images/edits': { model: 'picture', prompt: 'hi', images: [{ image_url: 'data:image/png;base64,AAAA' }] },
        '/v1/audio/speech': { model: 'voice', input: 'hi', voice: 'alloy' },
    })) {
        await call(`POST ${path}`, path, { body });
        await call(`POST ${path}, unknown key`, path, { body, key: 'none' });
    }
    const path = '/v1/chat/completions';
    const talk = (what, options, body) => call(`POST ${path}${what && `, ${what}`}`, path, { body: chat('small', body), ...options });
    const once = { headers: { 'idempotency-key': 'once', 'x-holdfast-user': 'u1', 'x-holdfast-agent': 'coder', 'x-holdfast-session': 's1' } };
    const settled = await talk('', once, { user: 'ann' });
    await talk('repeated', once, { user: 'ann' });
    const { text } = await talk('stream', {}, { stream: true });
    (/^: holdfast (.*)/m.exec(text)?.[1].match(/\w+(?==)/g) ?? []).forEach((name) => names.add('last comment of a stream', name));
    await talk('no bound', {}, { max_tokens: undefined });
    await talk('bad field', {}, { max_tokens: 'many' });
    await talk('no price', {}, { model: 'unknown' });
    await talk('provider refuses', {}, { metadata: { mock_status: '400' } });
    await talk('provider refuses its key', {}, { metadata: { mock_status: '401' } });
    for (const key of ['none', 'narrow', 'tight', 'poor', 'paused', 'revoked']) {
        await talk(`key ${key}`, { key });
    }
    await talk('key slow', { key: 'slow' });
    await talk('key slow, again', { key: 'slow' });
    await talk('blocked customer', {}, { user: 'mallory' });
    await talk('guardrail redacts', { key: 'guarded' }, { text: 'ann@example.com' });
    await talk('guardrail blocks', { key: 'guarded' }, { text: 'zebra' });
    await call('unknown path', '/nothing');
    await call('wrong method', '/v1/embeddings');
    return settled.headers;
}

export async function gatherMetrics(names, program, port) {
    const { text } = await ask(names, `${program} GET /metrics`, `http://127.0.0.1:${port}/metrics`);
    const place = `metrics ${program}`;
    for (const [, metric, type] of text.matchAll(/^# TYPE (\w+) (\w+)/gm)) {
        names.add(place, metric, type);
    }
    for (const [, metric, labels] of text.matchAll(/^(\w+)\{(.*)\}/gm)) {
        for (const [, label, value] of labels.matchAll(/(\w+)="([^"]*)"/g)) {
            names.add(place, OWN_VALUES.includes(label) ? `${metric}{${label}}` : `${metric}{${label}="${value}"}`);
        }
    }
}
