// SPDX-License-Identifier: Apache-2.0
// A client of /admin/v1: with a bearer token, or as a browser with a session.
import assert from 'node:assert/strict';

export class Admin {
    constructor(url, headers = {}) {
        this.url = url;
        this.headers = headers;
    }

    with(headers) {
        return new Admin(this.url, { ...this.headers, ...headers });
    }

    bearer(token) {
        return this.with({ authorization: `Bearer ${token}` });
    }

    /** A POST if there is a body. Returns {status, headers, text, json, code}. */
    async send(path, body) {
        const answer = await fetch(`${this.url}/admin/v1/${path}`, {
            method: body === undefined ? 'GET' : 'POST',
            headers: { 'content-type': 'application/json', ...this.headers },
            body: typeof body === 'object' ? JSON.stringify(body) : body,
        });
        const text = await answer.text();
        const json = answer.headers.get('content-type') === 'application/json' ? JSON.parse(text) : undefined;
        return { status: answer.status, headers: answer.headers, text, json, code: json?.error?.code };
    }

    async ok(path, body) {
        const { status, json, text } = await this.send(path, body);
        assert.equal(status, 200, `${path}: ${text}`);
        return json;
    }

    /** token: an admin token, or a whole link. */
    start(token) {
        return this.with({ origin: this.url }).send('session/start', { token: token.split('/').at(-1) });
    }

    async session(token) {
        const { status, headers, text } = await this.start(token);
        assert.equal(status, 200, text);
        return this.with({ cookie: `a=b; ${headers.get('set-cookie').split(';')[0]}; c=d`, 'sec-fetch-site': 'same-origin' });
    }
}
