// SPDX-License-Identifier: Apache-2.0
// A real OIDC provider, the package oidc-provider, on loopback over TLS. Its login page has the field
// "Account" and the buttons "Continue" and "Cancel". A browser must ignore errors of certificates.
//
//   const provider = await startProvider(t);
//   provider.accounts.ann = { email: 'ann@example.com', name: 'Ann', groups: ['staff'] };
//   await startWithPeople(t, { edit: (text) => text + provider.section(text, 'org = acme\nmember = groups:staff') });
import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { join } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import Provider from 'oidc-provider';
import { makeAuthority } from './authority.mjs';
import { temporary, trust } from './place.mjs';

/** It has characters that a form and Basic must encode. */
export const SECRET = 'se:cr+et %&=~ of the client';

const LOGIN = `<!doctype html><html lang="en"><title>Provider</title><form method="post">
<label>Account <input name="account"></label><button>Continue</button><button name="cancel" value="yes">Cancel</button></form>`;

/** Shows the login page, or takes it. Nobody is asked for consent. */
async function interact(provider, request, response) {
    const { params } = await provider.interactionDetails(request, response);
    if (request.method === 'GET') {
        return response.writeHead(200, { 'content-type': 'text/html' }).end(LOGIN);
    }
    const form = new URLSearchParams(await textOf(request));
    if (form.has('cancel')) {
        return provider.interactionFinished(request, response, { error: 'access_denied', error_description: 'The person has cancelled.' });
    }
    const accountId = form.get('account');
    const grant = new provider.Grant({ accountId, clientId: params.client_id });
    grant.addOIDCScope(params.scope);
    return provider.interactionFinished(request, response, { login: { accountId }, consent: { grantId: await grant.save() } });
}

function makeProvider(made, { method, thin }) {
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    const provider = new Provider(made.issuer, {
        clients: [{
            client_id: 'holdfast', client_secret: SECRET, redirect_uris: ['https://example.com/unused'],
            token_endpoint_auth_method: method, id_token_signed_response_alg: 'ES256',
        }],
        clientAuthMethods: [method],
        jwks: { keys: [privateKey.export({ format: 'jwk' })] },
        cookies: { keys: ['only for tests'] },
        pkce: { required: () => true },
        conformIdTokenClaims: thin,
        claims: {
            email: ['email', 'email_verified'],
            profile: ['name', 'groups', 'hd', 'realm_access', 'https://example.com/roles', 'cognito:groups', 'staff', 'hasgroups'],
        },
        features: { devInteractions: { enabled: false } },
        ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
        findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ ...made.accounts[sub], sub }) }),
    });
    provider.Client.prototype.redirectUriAllowed = (uri) => made.redirects.has(uri); // an edge's port is known only later
    provider.use(async (context, next) => {
        made.seen.push(context.path);
        await made.before?.(context);
        await next();
        made.after?.(context);
    });
    return provider;
}

/** Follows the provider's redirects as a browser without cookies, and fills its login page. Returns the callback's URL. */
async function logIn(issuer, url, form) {
    const cookies = new Map();
    while (url.startsWith(`${issuer}/`)) {
        const body = url.includes('/interaction/') ? new URLSearchParams(form) : undefined;
        const answer = await fetch(url, { method: body ? 'POST' : 'GET', body, redirect: 'manual', headers: { cookie: [...cookies.values()].join('; ') } });
        assert.equal(answer.status, 303, await answer.text());
        answer.headers.getSetCookie().forEach((line) => cookies.set(line.split('=')[0], line.split(';')[0]));
        url = new URL(answer.headers.get('location'), url).href;
    }
    return url;
}

/**
 * accounts: claims by subject. seen: the paths of requests. before, after: hooks around each answer, with Koa's context.
 * @param {{method?: string, thin?: boolean}} options thin: only UserInfo has the claims about the person
 */
export async function startProvider(t, { method = 'client_secret_basic', thin = true } = {}) {
    const { ca, cert, key } = await makeAuthority(t);
    const secretFile = join(temporary(t), 'sso.secret');
    writeFileSync(secretFile, `${SECRET}\n`);
    trust(ca);
    const server = createServer({ cert: readFileSync(cert), key: readFileSync(key) });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close().closeAllConnections());
    const made = {
        issuer: `https://localhost:${server.address().port}`, // another site than the dashboard's
        ca, server, accounts: {}, seen: [], redirects: new Set(), before: undefined, after: undefined,
        /** The section for the edge that has this configuration. Its domain is example.com. */
        section(conf, lines, name = 'corp') {
            made.redirects.add(`${conf.match(/^url = (\S+)/m)[1]}/sso/callback/${name}`);
            return `\n[sso ${name}]\nissuer = ${made.issuer}\nca = ${ca}\nclient_id = holdfast\nclient_secret_file = ${secretFile}\ndomains = example.com\n${lines}\n`;
        },
        logIn: (url, form) => logIn(made.issuer, url, form),
    };
    const provider = makeProvider(made, { method, thin });
    const serve = provider.callback();
    server.on('request', (request, response) => (request.url.startsWith('/interaction/') ? interact(provider, request, response) : serve(request, response)));
    return made;
}
