// SPDX-License-Identifier: Apache-2.0
// A stand-in for Stripe, over TLS on loopback. This file has the protocol: keys, versions,
// idempotency, hooks and events. stripe/account.mjs has the rules for money. stand-in.test.mjs
// checks it all with the official package.
//
//     const stripe = await startStripe(t);     // stripe.url, .ca (a file), .secretKey, .webhookSecret
//     stripe.webhookUrl = `${web}/stripe/webhook`;   // without it, events only collect in stripe.events
//     const intent = stripe.pay(checkoutUrl);  // also refund, dispute, closeDispute, changeCard, advance
//     stripe.fail('after', 'paymentIntents.confirm');
//     stripe.all('charge', { paid: true });
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { Agent, createServer } from 'node:https';
import { text as readText } from 'node:stream/consumers';
import { isDeepStrictEqual } from 'node:util';
import Stripe from 'stripe';
import { makeAuthority } from './authority.mjs';
import { Account } from './stripe/account.mjs';
import { Refusal, invalid } from './stripe/error.mjs';
import * as make from './stripe/objects.mjs';
import { hostedPage } from './stripe/pages.mjs';
import { findRoute, readParameters } from './stripe/parameters.mjs';

export { CARDS } from './stripe/account.mjs';
export const API_VERSION = Stripe.API_VERSION;

/** @type {Record<keyof typeof import('./stripe/parameters.mjs').ROUTES, (account: Account, params: any, id: string) => object>} */
const ACTIONS = {
    'customers.create': (account, params) => account.createCustomer(params),
    'customers.retrieve': (account, _, id) => account.retrieveCustomer(id),
    'customers.update': (account, params, id) => account.updateCustomer(id, params),
    'paymentMethods.retrieve': (account, _, id) => account.get('payment_method', id),
    'paymentMethods.list': (account, params) => account.list('payment_method', params),
    'checkout.sessions.create': (account, params) => account.createSession(params),
    'checkout.sessions.retrieve': (account, _, id) => account.get('checkout.session', id),
    'checkout.sessions.expire': (account, _, id) => account.expireSession(id),
    'paymentIntents.create': (account, params) => account.createIntent(params),
    'paymentIntents.retrieve': (account, _, id) => account.get('payment_intent', id),
    'paymentIntents.confirm': (account, params, id) => account.confirmIntent(id, params),
    'paymentIntents.cancel': (account, params, id) => account.cancelIntent(id, params),
    'charges.retrieve': (account, _, id) => account.get('charge', id),
    'charges.list': (account, params) => account.list('charge', params),
    'refunds.create': (account, params) => account.refund(params.payment_intent, params.amount),
    'refunds.list': (account, params) => account.list('refund', params),
    'disputes.retrieve': (account, _, id) => account.get('dispute', id),
    'disputes.list': (account, params) => account.list('dispute', params),
    'billingPortal.sessions.create': (account, params) => account.createPortal(params),
};

/** The restricted key that docs/guides/payments.md asks for. The permission to write includes the one to read. */
export const DOCUMENTED_KEY = {
    customers: 'write', checkout: 'write', paymentIntents: 'write', billingPortal: 'write', charges: 'read', refunds: 'read', disputes: 'read',
};

/** @typedef {{status: number, headers?: object, text: string}} Answer */
/**
 * name: as in the official package, such as 'paymentIntents.confirm'. id: from the path. key: for idempotency.
 * @typedef {{name: string, id: string, params: any, key?: string, status?: number, error?: string, replayed?: boolean}} Request
 */
/**
 * It may wait. It returns nothing to let the request go on, a status to fail it, or 'drop' to close its connection.
 * @typedef {(request: Request) => Promise<number | 'drop' | void> | number | 'drop' | void} Hook
 */

/** @returns {Answer} */
const json = (status, body) => ({ status, text: `${JSON.stringify(body, null, 2)}\n` });
const failure = (status) => json(status, { error: status === 429
    ? { type: 'invalid_request_error', code: 'rate_limit', message: 'Too many requests.' }
    : { type: 'api_error', message: 'An unknown error occurred' } });
const matches = (which, request) => (typeof which === 'function' ? which(request) : which === request.name);

/** The answer of `act`, also if it throws a Refusal. @returns {Promise<Answer | undefined>} */
async function answerOf(act) {
    try {
        return await act();
    } catch (error) {
        if (error instanceof Refusal) {
            return json(error.status, error.body);
        }
        throw error;
    }
}

class StandIn extends Account {
    secretKey = make.newId('sk_test', 98);
    webhookSecret = make.newId('whsec', 32);
    /** Like DOCUMENTED_KEY. null: the key is not restricted. @type {Record<string, string | undefined> | null} */
    permissions = null;
    url = '';
    /** The file of the authority that signed the server's certificate. */
    ca = '';
    /** Each event is posted there once, when it happens. */
    webhookUrl = '';
    /** @type {Stripe.EventBase[]} */
    events = [];
    /** All requests to the API, also the refused ones. @type {Request[]} */
    requests = [];
    /** @type {Set<{when: string, hook: Hook}>} */
    #hooks = new Set();
    /** @type {Map<string, {request: Request, answer?: Answer}>} */
    #keys = new Map();

    /** @type {Account['emit']} */
    emit = (type, object) => {
        const event = make.event(this.now(), type, object, API_VERSION);
        this.events.push(event);
        if (this.webhookUrl) {
            this.deliver(event).catch(() => {}); // the receiver may be dead
        }
    };

    /** The header Stripe-Signature for a body. timestamp: in seconds; default: the account's clock. */
    sign(payload, { secret = this.webhookSecret, timestamp = this.now() } = {}) {
        return Stripe.webhooks.generateTestHeaderString({ payload, secret, timestamp });
    }

    /** Posts an event, or any text. Returns {status, text}. options: url, signature, and those of sign(). */
    async deliver(event, options = {}) {
        const body = typeof event === 'string' ? event : JSON.stringify(event, null, 2);
        const headers = { 'content-type': 'application/json; charset=utf-8', 'stripe-signature': options.signature ?? this.sign(body, options) };
        const answer = await fetch(options.url ?? this.webhookUrl, { method: 'POST', headers, body });
        return { status: answer.status, text: await answer.text() };
    }

    /** The official package's client for this stand-in. */
    client(key = this.secretKey) {
        const { hostname: host, port } = new URL(this.url);
        return new Stripe(key, { host, port, httpAgent: new Agent({ ca: readFileSync(this.ca) }), maxNetworkRetries: 0, telemetry: false });
    }

    /** Stripe may do this after 24 hours. */
    forgetKeys() {
        this.#keys.clear();
    }

    /**
     * Calls `hook` for each valid request that is no replay. Returns a function that removes it.
     * @param {'before' | 'after'} when the request takes effect @param {Hook} hook
     */
    hook(when, hook) {
        const entry = { when, hook };
        this.#hooks.add(entry);
        return () => this.#hooks.delete(entry);
    }

    /**
     * Fails the next requests. A 5xx is kept under the idempotency key, and so it is repeated.
     * @param {'before' | 'after'} when @param {string | ((request: Request) => boolean)} which
     * @param {number | 'drop'} how
     */
    fail(when, which, how = 500, times = 1) {
        return this.hook(when, (request) => (matches(which, request) && times-- > 0 ? how : undefined));
    }

    /**
     * Stops all such requests until go(how) is called; `how` is what a Hook returns. `stopped` lists them.
     * @param {'before' | 'after'} when @param {string | ((request: Request) => boolean)} which
     */
    stopAt(when, which) {
        /** @type {Request[]} */
        const stopped = [];
        let release;
        const released = new Promise((resolve) => { release = resolve; });
        const remove = this.hook(when, (request) => (matches(which, request) && stopped.push(request) ? released : undefined));
        return { stopped, go: (how) => { remove(); release(how); } };
    }

    async #runHooks(when, request) {
        for (const entry of [...this.#hooks].filter((one) => one.when === when)) {
            const how = await entry.hook(request);
            if (how) {
                return how;
            }
        }
    }

    /** @param {Request} request @returns {Promise<{answer?: Answer, drop: boolean}>} */
    async #execute(request) {
        const { name, id, params: { expand = [], ...params } } = request;
        let how = await this.#runHooks('before', request);
        let answer;
        if (!how) {
            this.advance(0);
            answer = await answerOf(() => json(200, this.expanded(ACTIONS[name](this, params, id), expand)));
            how = await this.#runHooks('after', request);
        }
        return { answer: typeof how === 'number' ? failure(how) : answer, drop: how === 'drop' };
    }

    /** Stripe keeps the first answer for a key, whatever it is, once the request has begun to run. @param {Request} request */
    async #executeOnce(request, key) {
        const first = this.#keys.get(key);
        if (key.length > 255) {
            throw invalid('An idempotency key can have at most 255 characters.');
        } else if (first && !['name', 'id', 'params'].every((part) => isDeepStrictEqual(first.request[part], request[part]))) {
            throw invalid('Keys for idempotent requests can only be used with the same parameters they were first used with.',
                { type: 'idempotency_error' });
        } else if (first && !first.answer) {
            throw new Refusal(409, { code: 'idempotency_key_in_use', message: 'Another request with this key is in progress.' });
        } else if (first) {
            request.replayed = true;
            return { answer: { ...first.answer, headers: { 'idempotent-replayed': 'true' } }, drop: false };
        }
        /** @type {{request: Request, answer?: Answer}} */
        const kept = { request };
        this.#keys.set(key, kept);
        const result = await this.#execute(request);
        kept.answer = result.answer;
        if (!result.answer || result.answer.status === 429) {
            this.#keys.delete(key);
        }
        return result;
    }

    /** Stripe takes the account's version if a request names none. Here that is refused, so that a test sees it. */
    #checkHead({ method, headers }, body) {
        const [scheme, value = ''] = (headers.authorization ?? '').split(' ');
        if ((scheme === 'Basic' ? atob(value).split(':')[0] : value) !== this.secretKey) {
            throw new Refusal(401, { message: 'Invalid API Key provided.' });
        }
        if (headers['stripe-version'] !== API_VERSION) {
            throw invalid(`Invalid Stripe API version: ${headers['stripe-version']}. The stand-in has only ${API_VERSION}.`);
        }
        if (method === 'POST' && body && !headers['content-type']?.startsWith('application/x-www-form-urlencoded')) {
            throw invalid('Invalid request (check that your POST content type is application/x-www-form-urlencoded).');
        }
    }

    /** No answer: the connection is closed. */
    async #api(incoming, { pathname, search }, body) {
        const route = findRoute(incoming.method, pathname);
        const key = incoming.method === 'POST' ? incoming.headers['idempotency-key'] : undefined;
        /** @type {Request} */
        const request = { name: route?.name ?? `${incoming.method} ${pathname}`, id: route?.id ?? '', params: {}, key };
        this.requests.push(request);
        const answer = await answerOf(async () => {
            this.#checkHead(incoming, body);
            if (!route) {
                throw new Refusal(404, { message: `Unrecognized request URL (${incoming.method}: ${pathname}).` });
            }
            const [resource] = route.name.split('.'), needed = incoming.method === 'GET' ? 'read' : 'write';
            if (this.permissions && ![needed, 'write'].includes(this.permissions[resource] ?? '')) {
                throw new Refusal(403, { message: `The provided key '${this.secretKey}' does not have the required permissions for this endpoint.` });
            }
            request.params = readParameters(`${search.slice(1)}&${body}`, route);
            const { answer, drop } = await (key ? this.#executeOnce(request, key) : this.#execute(request));
            return drop ? undefined : answer;
        });
        Object.assign(request, { status: answer?.status, error: answer && JSON.parse(answer.text).error?.message });
        return answer;
    }

    async serve(incoming, outgoing) {
        const url = new URL(incoming.url, this.url);
        const body = await readText(incoming).catch(() => null);
        const answer = body !== null && await (url.pathname.startsWith('/v1/') ? this.#api(incoming, url, body)
            : answerOf(() => hostedPage(this, url.pathname, new URLSearchParams(body).get('card'))));
        if (answer) {
            const headers = { 'content-type': 'application/json', 'request-id': make.newId('req', 14), 'stripe-version': API_VERSION };
            outgoing.writeHead(answer.status, { ...headers, ...answer.headers }).end(answer.text);
        } else {
            outgoing.destroy();
        }
    }
}

/** It ends with the test. */
export async function startStripe(t) {
    const { ca, cert, key } = await makeAuthority(t, { days: 3650 });
    const stripe = new StandIn();
    const server = createServer({ cert: readFileSync(cert), key: readFileSync(key), keepAliveTimeout: 0 }, (...both) => stripe.serve(...both));
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    const url = `https://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`;
    return Object.assign(stripe, { url, origin: url, ca });
}
