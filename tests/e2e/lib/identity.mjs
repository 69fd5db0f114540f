// SPDX-License-Identifier: Apache-2.0
// A platform on loopback that vouches for a workload: STS, Entra, and the metadata servers of AWS,
// Azure and Google. Each refuses a request without its documented header. Paths under /v1 are a
// provider, which takes only credentials that this platform has issued, and relays to the mock.
import { createHash, createHmac, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { SignatureV4 } from '@smithy/signature-v4';
import { environment } from './programs.mjs';

export const REGION = 'eu-west-1';
export const ROLE = 'arn:aws:iam::123456789012:role/edge';
export const TASK_PATH = '/v2/credentials/5f0c1c6e-7a52-4d0b-9a57-3a1f6e1b8c24';
export const PLATFORM_SECRET = 'Basic c2VjcmV0IG9mIHRoZSBwbGF0Zm9ybQ==';
const ROLES = '/latest/meta-data/iam/security-credentials/';
const SESSION = 'AQAEAMq3session-of-the-instance_0Zw==';

/** @typedef {{method: string, url: string, headers: Record<string, any>, body: string}} Seen */
/** @typedef {[status: number, body: unknown, headers?: Record<string, string>]} Answer */

/** Every secret that a platform has issued. */
export const issued = [SESSION, PLATFORM_SECRET, TASK_PATH];

/** @param {string} prefix */
function issue(prefix) {
    issued.push(prefix + randomBytes(prefix ? 600 : 30).toString('base64'));
    return issued[issued.length - 1];
}

class Sha256 {
    /** @param {any} [key] */
    constructor(key) {
        this.hash = key ? createHmac('sha256', key) : createHash('sha256');
    }

    /** @param {any} data */
    update(data) {
        this.hash.update(data);
    }

    async digest() {
        return this.hash.digest();
    }
}

export class Platform {
    url = '';
    /** @type {Seen[]} the requests for credentials */
    asked = [];
    /** @type {{token: string, id: string, secret: string, endsMs: number}[]} */
    passes = [];
    /** The index in `passes` of the credential that the provider's last call showed. */
    shown = -1;
    lifeS = 3600;
    /** If set, the last credential is served again until it has ended, as metadata servers do. */
    caches = false;
    /** The token that the platform has put into the workload's file. */
    workload = issue('eyJ');
    /** @type {((seen: Seen) => Answer | undefined) | null} answers in place of the platform */
    meddle = null;

    /**
     * @param {{after: (end: () => void) => void}} t
     * @param {string} mockUrl
     */
    static async start(t, mockUrl) {
        const platform = new Platform();
        const server = createServer({ keepAliveTimeout: 0 }, async (req, res) => {
            const seen = { method: String(req.method), url: String(req.url), headers: req.headers, body: String(await buffer(req)) };
            const isCall = seen.url.startsWith('/v1/') && !seen.url.startsWith('/v1/credentials');
            if (!isCall) {
                platform.asked.push(seen);
            }
            const [status, body, headers] = isCall ? await platform.#relay(seen, mockUrl) : platform.meddle?.(seen) ?? platform.#answer(seen);
            const isText = typeof body === 'string';
            res.writeHead(status, { 'content-type': isText ? 'text/plain' : 'application/json', ...headers }).end(isText ? body : JSON.stringify(body));
        }).listen(0, '127.0.0.1');
        await once(server, 'listening');
        t.after(() => server.close().closeAllConnections());
        platform.url = `http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}`;
        return platform;
    }

    pass() {
        if (!this.caches || !(Number(this.passes.at(-1)?.endsMs) > Date.now())) {
            this.passes.push({ token: issue('IQoJ'), id: `ASIA${this.passes.length}`, secret: issue(''), endsMs: Date.now() + this.lifeS * 1000 });
        }
        return this.passes[this.passes.length - 1];
    }

    #keys() {
        const { id, secret, token, endsMs } = this.pass();
        return { AccessKeyId: id, SecretAccessKey: secret, Token: token, Expiration: new Date(endsMs).toISOString().replace(/\.\d+/, '') };
    }

    /**
     * @param {URLSearchParams} form
     * @returns {Answer}
     */
    #sts(form) {
        const xmlns = 'xmlns="https://sts.amazonaws.com/doc/2011-06-15/"';
        if (form.get('Action') !== 'AssumeRoleWithWebIdentity' || form.get('RoleArn') !== ROLE || form.get('WebIdentityToken') !== this.workload) {
            return [400, `<ErrorResponse ${xmlns}><Error><Type>Sender</Type><Code>InvalidIdentityToken</Code><Message>${form.get('WebIdentityToken')}</Message></Error></ErrorResponse>`];
        }
        const { Token, ...keys } = this.#keys();
        const elements = Object.entries({ SessionToken: Token, ...keys }).map(([name, text]) => `\n  <${name}>${text}</${name}>`).join('');
        return [200, `<AssumeRoleWithWebIdentityResponse ${xmlns}><AssumeRoleWithWebIdentityResult><Audience>sts.amazonaws.com</Audience>
<Credentials>${elements}\n</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`, { 'content-type': 'text/xml' }];
    }

    /**
     * @param {Seen} seen
     * @returns {Answer}
     */
    #answer({ method, url, headers, body }) {
        const { pathname, searchParams } = new URL(url, this.url);
        const form = new URLSearchParams(body);
        const inSession = headers['x-aws-ec2-metadata-token'] === SESSION;
        const oauth = () => [this.pass()].map(({ token, endsMs }) => ({ access_token: token, token_type: 'Bearer', expires_in: Math.round((endsMs - Date.now()) / 1000) }))[0];
        const azure = () => [this.pass()].map(({ token, endsMs }) => ({
            access_token: token, token_type: 'Bearer', resource: searchParams.get('resource'), expires_on: String(Math.floor(endsMs / 1000)),
        }))[0];
        switch (`${method} ${pathname}`) {
        case 'POST /':
            return this.#sts(form);
        case `GET ${TASK_PATH}`:
            return [200, { RoleArn: ROLE, ...this.#keys() }];
        case 'GET /v1/credentials':
            return [this.workload, PLATFORM_SECRET].includes(headers.authorization) ? [200, this.#keys()] : [400, 'Service account token is invalid'];
        case 'PUT /latest/api/token':
            return headers['x-aws-ec2-metadata-token-ttl-seconds'] ? [200, SESSION] : [400, ''];
        case `GET ${ROLES}`:
            return inSession ? [200, 'edge+role@1'] : [401, ''];
        case `GET ${ROLES}edge+role@1`:
            return inSession ? [200, { Code: 'Success', Type: 'AWS-HMAC', ...this.#keys() }] : [401, ''];
        case 'GET /metadata/identity/oauth2/token':
        case 'GET /metadata/identity/oauth2/token/':
            return headers.metadata === 'true' ? [200, { ...azure(), expires_in: '86399' }] : [400, { error: 'invalid_request' }];
        case 'GET /msi/token':
            return headers['x-identity-header'] === PLATFORM_SECRET ? [200, azure()] : [401, ''];
        case 'POST /tenant-1/oauth2/v2.0/token':
            return form.get('client_assertion') === this.workload ? [200, oauth()] : [401, { error: 'invalid_client' }];
        case 'GET /computeMetadata/v1/instance/service-accounts/default/token':
            return headers['metadata-flavor'] === 'Google' ? [200, oauth(), { 'metadata-flavor': 'Google' }] : [403, ''];
        default:
            return [404, ''];
        }
    }

    /**
     * Returns the index of the pass that a call shows, or -1. AWS's own signer checks a signature.
     * @param {Seen} seen
     */
    async #passOf({ method, url, headers, body }) {
        const token = headers['x-amz-security-token'] ?? headers.authorization?.replace('Bearer ', '');
        const n = this.passes.findIndex((pass) => pass.token === token);
        const names = /SignedHeaders=([^,]+)/.exec(headers.authorization)?.[1].split(';');
        if (n < 0 || !names) {
            return n;
        }
        const credentials = { accessKeyId: this.passes[n].id, secretAccessKey: this.passes[n].secret, sessionToken: token };
        const signed = await new SignatureV4({ service: 'bedrock', region: REGION, credentials, sha256: Sha256 }).sign({
            method, body, path: url, protocol: 'http:', hostname: '127.0.0.1',
            headers: Object.fromEntries(names.filter((name) => !name.startsWith('x-amz-')).map((name) => [name, headers[name]])),
        }, { signingDate: new Date(headers['x-amz-date'].replace(/(....)(..)(..T..)(..)/, '$1-$2-$3:$4:')) });
        return signed.headers.authorization === headers.authorization ? n : -1;
    }

    /**
     * @param {Seen} seen
     * @param {string} mockUrl
     * @returns {Promise<Answer>}
     */
    async #relay(seen, mockUrl) {
        this.shown = await this.#passOf(seen);
        if (this.shown < 0) {
            return [403, { error: { message: 'The credentials are not valid.' } }];
        }
        const answer = await fetch(new URL(seen.url, mockUrl), {
            method: seen.method, body: seen.body || undefined,
            headers: { 'authorization': `Bearer ${environment.HOLDFAST_E2E_PROVIDER_KEY}`, 'content-type': seen.headers['content-type'] ?? 'application/json' },
        });
        return [answer.status, await answer.text(), { 'content-type': String(answer.headers.get('content-type')) }];
    }
}
