// SPDX-License-Identifier: Apache-2.0
// One server on loopback for Azure, AWS and Google. It records each request. The first part of a path
// names the account: /ACCOUNT/...token gives a token, and any other path is answered by the mock.
// An account that names its cloud serves only what that cloud documents (cloud-rules.mjs).
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { CLOUDS, asFrames } from './cloud-rules.mjs';
import { environment } from './programs.mjs';

/** @typedef {{method: string, url: string, headers: Record<string, any>, body: string, atMs: number}} Seen */
/** @typedef {(res: import('node:http').ServerResponse, seen: Seen) => any} Habit */

/**
 * @param {import('node:http').ServerResponse} res
 * @param {number} status
 * @param {unknown} body
 */
export const reply = (res, status, body) => res.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));

export class Account {
    /** @type {Seen[]} requests for tokens */
    asked = [];
    /** @type {Seen[]} */
    calls = [];
    /** @type {string[]} */
    tokens = [];
    lifeS = 3600;
    /** @type {keyof typeof CLOUDS | null} */
    cloud = null;
    /** @type {Habit | null} answers in place of the token server */
    onToken = null;
    /** @type {Habit | null} answers in place of the mock */
    onCall = null;

    /** @type {Habit} */
    grant = (res, { url }) => {
        const token = `ya29.${randomBytes(600).toString('base64url')}`;
        this.tokens.push(token);
        reply(res, 200, url.endsWith(':generateAccessToken')
            ? { accessToken: token, expireTime: new Date(Date.now() + this.lifeS * 1000).toISOString() }
            : { access_token: token, token_type: 'Bearer', expires_in: this.lifeS });
    };
}

/**
 * The mock's path and body for a cloud's.
 * @param {Seen} seen
 */
function atMock({ url, body }) {
    const path = url.split('?')[0];
    const claude = /\/publishers\/anthropic\/models\/(.+):/.exec(path)?.[1];
    if (claude) {
        return [claude === 'count-tokens' ? '/v1/messages/count_tokens' : '/v1/messages', JSON.stringify({ model: claude, ...JSON.parse(body) })];
    }
    const [, invoked, action] = /\/model\/([^/]+)\/(invoke.*)/.exec(path) ?? [];
    if (invoked) {
        return ['/v1/messages', JSON.stringify({ model: decodeURIComponent(invoked), stream: action !== 'invoke', ...JSON.parse(body) })];
    }
    const gemini = /\/publishers\/google(.*)/.exec(url)?.[1];
    return [gemini ? `/v1beta${gemini}` : `/v1${/\/(chat\/completions|embeddings|messages|responses|models).*/.exec(path)?.[0]}`, body];
}

/**
 * @param {{after: (end: () => void) => void}} t
 * @param {string} mockUrl
 */
export async function startClouds(t, mockUrl) {
    /** @type {Map<string, Account>} */
    const accounts = new Map();
    /** @param {string} name */
    const account = (name) => accounts.get(name) ?? /** @type {Account} */ (accounts.set(name, new Account()).get(name));
    /** @type {Habit} */
    const relay = async (res, seen) => {
        const { cloud } = account(seen.url.split('/')[1]);
        const url = new URL(seen.url.replace(/^\/[^/]+/, ''), mockUrl);
        const refusal = cloud && CLOUDS[cloud]({ url, headers: seen.headers, body: JSON.parse(seen.body || '{}') });
        if (refusal) {
            reply(res, ...refusal);
            return;
        }
        const [path, body] = atMock(seen);
        const key = environment.HOLDFAST_E2E_PROVIDER_KEY;
        const answer = await fetch(new URL(path, mockUrl), {
            method: seen.method, body: body || undefined, headers: { authorization: `Bearer ${key}`, 'x-goog-api-key': key, 'anthropic-version': '2023-06-01' },
        });
        if (answer.ok && url.pathname.endsWith('/invoke-with-response-stream')) {
            res.writeHead(200, { 'content-type': 'application/vnd.amazon.eventstream', 'x-amzn-requestid': 'id-of-aws' }).end(asFrames(await answer.text()));
            return;
        }
        res.writeHead(answer.status, { 'content-type': String(answer.headers.get('content-type')) }).end(await answer.text());
    };
    const server = createServer({ keepAliveTimeout: 0 }, async (req, res) => {
        const seen = { method: String(req.method), url: String(req.url), headers: req.headers, body: await text(req), atMs: performance.now() };
        const one = account(seen.url.split('/')[1]);
        const forToken = /token(\?|$)/i.test(seen.url);
        (forToken ? one.asked : one.calls).push(seen);
        await (forToken ? one.onToken ?? one.grant : one.onCall ?? relay)(res, seen);
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    t.after(() => server.close().closeAllConnections());
    return { account, accounts, url: `http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}` };
}
