// SPDX-License-Identifier: Apache-2.0
// Azure, Bedrock and Vertex (F66). Each cloud's official SDK and the edge send the same call to one
// server on loopback, which records both. Every SDK has explicit credentials, and can reach only that server.
import assert from 'node:assert/strict';
import { createHash, createHmac, generateKeyPairSync, verify } from 'node:crypto';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after, describe } from 'node:test';
import { AnthropicBedrock, AnthropicBedrockMantle } from '@anthropic-ai/bedrock-sdk';
import Anthropic from '@anthropic-ai/sdk';
import { AnthropicVertex } from '@anthropic-ai/vertex-sdk';
import { ClientAssertionCredential, ClientSecretCredential } from '@azure/identity';
import { GoogleGenAI } from '@google/genai';
import { SignatureV4 } from '@smithy/signature-v4';
import { IdentityPoolClient, JWT } from 'google-auth-library';
import { AzureOpenAI } from 'openai';
import { makeAuthority } from './lib/authority.mjs';
import { reply, startClouds } from './lib/clouds.mjs';
import { Cluster } from './lib/cluster.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { environment } from './lib/programs.mjs';
import { startSocks, startTlsFront } from './lib/proxy.mjs';
import { reload, replace } from './lib/reload.mjs';
import { Tenant, chat, importPrices, nanos, post, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const SECRET = 'Qm7~x.Lp+3/Zr=9&vT2kWd8Hs5Ba';
const WORKLOAD = 'eyJhbGciOiJSUzI1NiJ9.eyJzdWIiOiJlZGdlIn0.c2lnbmF0dXJlLW9mLXRoZS1jbHVzdGVy';
const AWS = { accessKeyId: 'AKIDEXAMPLE', secretAccessKey: 'wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY' };
const GOOGLE_SCOPE = 'https://www.googleapis.com/auth/cloud-platform';
const AZURE_SCOPE = 'https://cognitiveservices.azure.com/.default';
const LOCATION = '/v1/projects/acme/locations/europe-west1';
const CLAUDE = 'claude-sonnet-4-5@20250929';
const HAIKU = 'anthropic.claude-haiku-4-5';
const PROFILE = 'arn:aws:bedrock:eu-west-1:123456789012:application-inference-profile/a1b2c3';
const session = (n) => ({ accessKeyId: `ASIA${n}`, secretAccessKey: `secret/of+session${n}`, sessionToken: `IQoJb3Jp/${`Session${n}`.repeat(120)}+==` });
const messages = [{ role: 'user', content: 'Name a river.' }];

const cluster = Cluster.make({ after }, { nodes: 1, edges: 2, env: { SECRET, AWS_SECRET: AWS.secretAccessKey } });
await cluster.init();
const { url: CLOUD, account, accounts } = await startClouds({ after }, cluster.providerUrl);
const file = (name) => join(cluster.dir, name);

const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 });
const serviceAccount = {
    type: 'service_account', client_email: 'edge@acme.iam.example.com', token_uri: `${CLOUD}/google/token`,
    private_key: rsa.privateKey.export({ type: 'pkcs8', format: 'pem' }),
};
const workload = (name, more) => ({
    type: 'external_account', audience: '//iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/p/providers/k8s',
    subject_token_type: 'urn:ietf:params:oauth:token-type:jwt', token_url: `${CLOUD}/${name}/v1/token`, credential_source: { file: file('workload') }, ...more,
});
const WORKLOADS = {
    pool: workload('pool'),
    deputy: workload('deputy', {
        credential_source: { file: file('workload.json'), format: { type: 'json', subject_token_field_name: 'id_token' } },
        service_account_impersonation_url: `${CLOUD}/deputy/v1/projects/-/serviceAccounts/edge@acme.iam.example.com:generateAccessToken`,
        service_account_impersonation: { token_lifetime_seconds: 1800 },
    }),
};
const profile = ({ accessKeyId, secretAccessKey, sessionToken }) => `[default]\naws_access_key_id = OTHER\naws_secret_access_key = other\n
[edge]\r\naws_access_key_id=${accessKeyId}\r\naws_secret_access_key = ${secretAccessKey}\r\naws_session_token = ${sessionToken}\r\n`;
const exported = ({ accessKeyId, secretAccessKey, sessionToken }, lifeMs) => JSON.stringify({
    Version: 1, AccessKeyId: accessKeyId, SecretAccessKey: secretAccessKey, SessionToken: sessionToken, Expiration: new Date(Date.now() + lifeMs).toISOString().replace('Z', '+00:00'),
});
Object.entries({
    'workload': WORKLOAD, 'workload.json': JSON.stringify({ id_token: WORKLOAD }), 'google.json': JSON.stringify(serviceAccount),
    'pool.json': JSON.stringify(WORKLOADS.pool), 'deputy.json': JSON.stringify(WORKLOADS.deputy), 'aws': profile(session(1)),
    'sidecar': 'token-of-the-sidecar-number-1\n', 'ids': 'a secret that all edges share', 'expired': exported(session(9), -1000),
}).forEach(([name, text]) => writeFileSync(file(name), text));

/** A provider, and a route of the same name. */
const target = (name, path, provider, route = '') => `
[provider ${name}]\nbase_url = ${CLOUD}/${name}${path}\n${provider}\n[route ${name}]\nprovider = ${name}\nprice_model = priced\n${route}\n`;
const entra = (name, proof = 'entra_client_secret_env = SECRET') => `kind = azure\nentra_tenant = tenant-1\nentra_client_id = client-1
token_url = ${CLOUD}/${name}/oauth2/v2.0/token\n${proof}`;
const byEntra = (name, more = '') => target(name, '/openai/v1', `${entra(name)}\n${more}`);
const lasting = `kind = bedrock\naws_region = eu-west-1\naws_access_key_id = ${AWS.accessKeyId}\naws_secret_access_key_env = AWS_SECRET`;
const WORKING = [
    target('azure', '/openai', `${entra('azure')}\napi_version = 2024-10-21`, 'upstream_model = my gpt/5'),
    target('federated', '/openai/v1', `${entra('federated', 'entra_token_file = workload')}\nid_secret_file = ids`),
    target('foundry', '/anthropic/v1', entra('foundry')),
    target('google', LOCATION, 'kind = vertex\ngoogle_credentials_file = google.json\ndialects = messages', `upstream_model = ${CLAUDE}`),
    ...['pool', 'deputy'].map((name) => target(name, LOCATION, `kind = vertex\ngoogle_credentials_file = ${name}.json`, 'upstream_model = gemini-2.5-flash')),
    target('bedrock', '/anthropic/v1', `${lasting}\naws_service = bedrock-mantle`, `upstream_model = ${HAIKU}`),
    target('invoked', '/anthropic/v1', lasting, `upstream_model = ${PROFILE}`),
    target('temporary', '/a:b%20c/openai/v1', `kind = bedrock\naws_region = eu-west-1\naws_credentials_file = aws\naws_profile = edge\nid_secret_file = ids
query = b=2&a-b=x%2fy:z&a=2&a=1&flag\nheader = X-Amzn-Team:  two   words`),
].join('');
const own = readFileSync(file('edge-1.conf'), 'utf8').replace(/^\[route \*\]\n.*/m, '');
const sidecar = target('sidecar', '/v1', 'api_key_file = sidecar\nwatch_key_file = true');
writeFileSync(file('edge-1.conf'), `${own.replace('[edge]', '$&\nmetrics = 127.0.0.1:0')}${WORKING}${sidecar}${['brief', 'revoked', 'down'].map((name) => byEntra(name)).join('')}
[route spare]\nprovider = down\nprice_model = priced\n[target spare azure]\npriority = 2\nprice_model = priced\n[route wild*]\nprovider = azure\nprice_model = priced\n`);
Object.entries({ foundry: 'azure', google: 'vertex', pool: 'vertex', deputy: 'vertex', bedrock: 'bedrock-mantle', invoked: 'bedrock-runtime' })
    .forEach(([name, cloud]) => Object.assign(account(name), { cloud }));
account('brief').lifeS = 2;
const refuse = (res) => reply(res, 401, { error: 'invalid_client', error_description: `Wrong: ${SECRET}`, error_codes: [7000215] });
account('down').onToken = refuse;

await cluster.startNode(1);
await cluster.leader();
await cluster.startEdge(1);
await importPrices(cluster, { priced: priced({ input_cost_per_token: '1e-6', output_cost_per_token: '4e-6' }) });
const tenant = await Tenant.create(cluster, 'acme', { deposit: '100' });
const { api_key: KEY } = await tenant.key('k');
const openai = (n = 1) => cluster.openai(n, KEY, { maxRetries: 0 });
const anthropic = new Anthropic({ baseURL: cluster.edgeUrl(1), apiKey: KEY, authToken: null, maxRetries: 0 });
const call = (model, n = 1) => post(cluster.edgeUrl(n), KEY, chat(model));

/** What the cloud has seen of an SDK's call. A stream is read to its end. */
async function seen(name, promise) {
    const answer = await promise;
    await (answer[Symbol.asyncIterator] && Array.fromAsync(answer));
    return account(name).calls.at(-1);
}
const wire = ({ method, url, body }) => ({ method, url, body: JSON.parse(body) });
const form = ({ body }) => Object.fromEntries(new URLSearchParams(body));
/** The token that a call with this model shows. */
const shown = async (name) => (await call(name)).status === 200 && account(name).calls.at(-1).headers.authorization.replace('Bearer ', '');

/** Google's library has its own address for service accounts. No request leaves loopback. */
const transporterOptions = {
    fetchImplementation: (url, { method, headers, body }) => fetch(String(url).startsWith(CLOUD) ? url : serviceAccount.token_uri, { method, headers, body }),
};

/** Entra's library takes only https. This answers its discovery, and sends all else to the account's token server. */
const entraOptions = (name) => ({
    authorityHost: 'https://127.0.0.1',
    disableInstanceDiscovery: true,
    httpClient: {
        async sendRequest(request) {
            const base = 'https://127.0.0.1/tenant-1';
            const discovery = { token_endpoint: `${base}/oauth2/v2.0/token`, authorization_endpoint: base, issuer: `${base}/v2.0`, jwks_uri: base };
            const bodyAsText = request.method === 'GET' ? JSON.stringify(discovery)
                : await (await fetch(`${CLOUD}/${name}/oauth2/v2.0/token`, { method: 'POST', body: request.body })).text();
            return { request, status: 200, headers: request.headers, bodyAsText };
        },
    },
});

class Sha256 {
    constructor(key) {
        this.hash = key ? createHmac('sha256', key) : createHash('sha256');
    }

    update(data) {
        this.hash.update(data);
    }

    async digest() {
        return this.hash.digest();
    }
}

/** AWS's signer signs the request as it has arrived. Returns the names of the signed fields. */
async function assertSigned({ method, url, headers, body }, credentials, service) {
    const names = /SignedHeaders=([^,]+)/.exec(headers.authorization)[1].split(';');
    const { searchParams } = new URL(url, CLOUD);
    const signed = await new SignatureV4({ service, region: 'eu-west-1', credentials, sha256: Sha256 }).sign({
        method, body, path: url.split('?')[0],
        query: Object.fromEntries([...searchParams.keys()].map((key) => [key, searchParams.getAll(key)])),
        headers: Object.fromEntries(names.filter((name) => !name.startsWith('x-amz-')).map((name) => [name, headers[name]])),
    }, { signingDate: new Date(headers['x-amz-date'].replace(/(....)(..)(..T..)(..)/, '$1-$2-$3:$4:')) });
    assert.equal(headers.authorization, signed.headers.authorization);
    return names;
}

test('F66_azure_gets_the_paths_and_bodies_of_its_sdk', async () => {
    const [token] = account('azure').tokens;
    const sdk = new AzureOpenAI({ baseURL: `${CLOUD}/azure/openai`, apiVersion: '2024-10-21', apiKey: null, azureADTokenProvider: async () => token, maxRetries: 0 });
    for (const ask of [
        (client, model) => client.chat.completions.create({ model, messages, max_completion_tokens: 16 }),
        (client, model) => client.embeddings.create({ model, input: 'river', encoding_format: 'float' }),
        (client, model) => client.responses.create({ model, input: 'river', max_output_tokens: 16 }),
    ]) {
        const [ours, theirs] = [await seen('azure', ask(openai(), 'azure')), await seen('azure', ask(sdk, 'my gpt/5'))];
        assert.deepEqual(wire(ours), wire(theirs));
        assert.deepEqual([ours.headers.authorization, ours.headers['api-key']], [theirs.headers.authorization, undefined]);
    }
    const claude = await seen('foundry', anthropic.messages.create({ model: 'foundry', messages, max_tokens: 16 }));
    assert.deepEqual([claude.url, claude.headers.authorization], ['/foundry/anthropic/v1/messages', `Bearer ${account('foundry').tokens[0]}`]);
    assert.equal((await call('wild/../../files')).status, 400);
    await call('wild?x#y');
    assert.equal(account('azure').calls.at(-1).url, '/azure/openai/deployments/wild%3Fx%23y/chat/completions?api-version=2024-10-21');
});

test('F66_entra_gets_the_forms_of_its_sdk', async () => {
    for (const [name, credential] of [
        ['azure', new ClientSecretCredential('tenant-1', 'client-1', SECRET, entraOptions('azure'))],
        ['federated', new ClientAssertionCredential('tenant-1', 'client-1', async () => WORKLOAD, entraOptions('federated'))],
    ]) {
        await credential.getToken(AZURE_SCOPE);
        const [ours, theirs] = account(name).asked.map(form);
        const telemetry = /^(x-|client-request-id|claims)/;
        assert.deepEqual(ours, Object.fromEntries(Object.entries(theirs).filter(([key]) => !telemetry.test(key))));
    }
});

test('F66_google_gets_the_claims_and_forms_of_its_sdk', async () => {
    await new JWT({ email: serviceAccount.client_email, key: serviceAccount.private_key, scopes: GOOGLE_SCOPE, transporterOptions }).getAccessToken();
    const [ours, theirs] = account('google').asked.map(form).map(({ assertion, ...rest }) => {
        const [head, claims, signature] = assertion.split('.');
        const { iat, exp, ...others } = JSON.parse(Buffer.from(claims, 'base64url'));
        assert.ok(verify('sha256', Buffer.from(`${head}.${claims}`), rsa.publicKey, Buffer.from(signature, 'base64url')));
        assert.ok(Math.abs(iat - Date.now() / 1000) < 600);
        return { ...rest, head, ...others, life: exp - iat };
    });
    assert.deepEqual(ours, theirs);
    for (const [name, json] of Object.entries(WORKLOADS)) {
        const { asked, tokens } = account(name);
        const steps = asked.length;
        assert.equal(await shown(name), tokens.at(-1));
        await new IdentityPoolClient({ ...json, transporterOptions }).getAccessToken();
        const all = asked.map(({ url, body, headers }, i) => [url, body, headers.authorization?.replace(tokens[i - 1], 'the first token')]);
        assert.deepEqual(all.slice(0, steps), all.slice(steps));
    }
});

test('F66_vertex_gets_the_paths_and_bodies_of_its_sdk', async () => {
    const authClient = { getRequestHeaders: async () => new Headers({ authorization: `Bearer ${account('google').tokens[0]}` }) };
    const sdk = new AnthropicVertex({ baseURL: `${CLOUD}/google/v1`, projectId: 'acme', region: 'europe-west1', authClient, maxRetries: 0 });
    const fields = ({ headers }) => ['authorization', 'anthropic-version', 'anthropic-beta'].map((name) => headers[name]);
    for (const ask of [
        (client, model) => client.messages.create({ model, messages, max_tokens: 16 }),
        (client, model) => client.beta.messages.create({ messages, max_tokens: 16, stream: true, betas: ['context-1m-2025-08-07'], model }),
        (client, model) => client.messages.create({ messages, max_tokens: 16, anthropic_version: 'vertex-2023-10-16', model }),
        (client, model) => client.messages.countTokens({ model, messages }),
    ]) {
        const [ours, theirs] = [await seen('google', ask(anthropic, 'google')), await seen('google', ask(sdk, CLAUDE))];
        assert.deepEqual([wire(ours), fields(ours)], [wire(theirs), fields(theirs)]);
    }
    for (const [name, path, model, percent = 100] of [
        ['google', `/publishers/anthropic/models/${CLAUDE}:rawPredict`, undefined, 110], // a chat, translated, with the region's surcharge
        ['pool', '/endpoints/openapi/chat/completions', 'google/gemini-2.5-flash'],
    ]) {
        const { headers, body } = await call(name);
        const { usage } = JSON.parse(body);
        const got = wire(account(name).calls.at(-1));
        assert.deepEqual([got.url, got.body.model], [`/${name}${LOCATION}${path}`, model]);
        assert.equal(Number(nanos(headers['x-holdfast-request-cost'])), (usage.prompt_tokens * 10 + usage.completion_tokens * 40) * percent);
    }
});

test('F66_gemini_on_vertex_gets_the_paths_and_bodies_of_its_sdk', async () => {
    const authClient = { getRequestHeaders: async () => new Headers({ authorization: `Bearer ${account('pool').tokens[0]}` }) };
    const edge = new GoogleGenAI({ vertexai: false, apiKey: KEY, httpOptions: { baseUrl: cluster.edgeUrl(1) } });
    const sdk = new GoogleGenAI({
        vertexai: true, project: 'acme', location: 'europe-west1', googleAuthOptions: { authClient }, httpOptions: { baseUrl: `${CLOUD}/pool`, apiVersion: 'v1' },
    });
    for (const method of ['generateContent', 'generateContentStream', 'countTokens']) {
        const config = method === 'countTokens' ? undefined : { maxOutputTokens: 16 };
        const ask = (client, model) => seen('pool', client.models[method]({ model, contents: 'Name a river.', config }));
        const [ours, theirs] = [await ask(edge, 'pool'), await ask(sdk, 'gemini-2.5-flash')];
        assert.deepEqual([wire(ours), ours.headers.authorization], [wire(theirs), theirs.headers.authorization]);
    }
    const translated = await seen('pool', anthropic.messages.create({ model: 'pool', messages, max_tokens: 16 }));
    assert.equal(wire(translated).body.model, 'google/gemini-2.5-flash');
    const thinking = async (google) => (await post(cluster.edgeUrl(1), KEY, chat('pool', { extra_body: { google } }))).status;
    assert.deepEqual([await thinking({ thinking_config: {} }), await thinking({ thinking_config: {}, cached_content: 'c' })], [200, 400]);
});

test('F66_bedrock_gets_the_signature_of_its_sdk', async () => {
    const sdk = new AnthropicBedrockMantle({
        baseURL: `${CLOUD}/bedrock/anthropic`, awsRegion: 'eu-west-1', awsAccessKey: AWS.accessKeyId, awsSecretAccessKey: AWS.secretAccessKey, maxRetries: 0,
    });
    const ask = (client, model, betas) => seen('bedrock', client.beta.messages.create({ model, messages, max_tokens: 16, stream: true, betas }));
    const [ours, theirs] = [await ask(anthropic, 'bedrock', ['unknown-there']), await ask(sdk, HAIKU)];
    assert.deepEqual(wire(ours), wire(theirs));
    await assertSigned(theirs, AWS, 'bedrock-mantle');
    assert.deepEqual(await assertSigned(ours, AWS, 'bedrock-mantle'), ['accept', 'anthropic-version', 'content-type', 'host', 'x-amz-content-sha256', 'x-amz-date']);
    const { id } = await openai().responses.create({ model: 'temporary', input: 'Flüsse', max_output_tokens: 16 });
    await openai().responses.retrieve(id, { include: ['message.output_text.logprobs'] });
    assert.deepEqual(account('temporary').calls.map(({ method }) => method), ['POST', 'GET']);
    await openai().responses.create({ model: 'temporary', input: 'long, and edited '.repeat(5000) });
    for (const one of account('temporary').calls) {
        assert.ok((await assertSigned(one, session(1), 'bedrock')).includes('x-amzn-team'));
    }
});

test('F66_invoke_model_gets_the_paths_bodies_and_signatures_of_its_sdk', async () => {
    const sdk = new AnthropicBedrock({
        baseURL: `${CLOUD}/invoked`, awsRegion: 'eu-west-1', awsAccessKey: AWS.accessKeyId, awsSecretKey: AWS.secretAccessKey, maxRetries: 0,
        defaultHeaders: { 'anthropic-version': 'bedrock-2023-05-31' }, // The SDK's own version is not for older models.
    });
    const answers = [];
    for (const more of [{}, { stream: true, betas: ['context-1m-2025-08-07', 'effort-2025-11-24'] }]) {
        const ask = async (client, model) => {
            const answer = await client.beta.messages.create({ model, messages, max_tokens: 16, ...more });
            answers.push(JSON.stringify(more.stream ? await Array.fromAsync(answer) : answer).replace(/"msg-[^"]*"/, ''));
            return account('invoked').calls.at(-1);
        };
        const [ours, theirs] = [await ask(anthropic, 'invoked'), await ask(sdk, PROFILE)];
        assert.deepEqual(wire(ours), wire(theirs));
        const hidden = answers.at(-1).replace(PROFILE, '*'.repeat(PROFILE.length)); // The ARN has the account's id.
        assert.equal(answers.at(-2).replace(/"input_tokens":\d+/g, ''), hidden.replace(/"input_tokens":\d+/g, ''));
        await assertSigned(theirs, AWS, 'bedrock');
        await assertSigned(ours, AWS, 'bedrock');
    }
});

describe('F66_credentials_that_expire', { concurrency: true }, () => {
    /** Renews by `renew`. A stored response stays usable, and no answer shows the old token or the new one. */
    async function assertRenewal(name, tokenOf, renew) {
        const { id } = await openai().responses.create({ model: name, input: 'river', max_output_tokens: 16 });
        const old = tokenOf(account(name).calls.at(-1).headers);
        await renew();
        const fresh = await until('another token', async () => (await call(name)).status === 200 && [tokenOf(account(name).calls.at(-1).headers)].find((one) => one !== old), { everyMs: 100 });
        assert.equal((await openai().responses.retrieve(id)).id, id);
        for (const token of [old, fresh]) {
            account(name).onCall = (res) => reply(res, 400, { error: { message: `Seen: ${token}` } });
            assert.match(String((await call(name)).body), /provider_answer_withheld/);
        }
        account(name).onCall = null;
        return fresh;
    }
    const bearer = (headers) => headers.authorization.replace('Bearer ', '');
    const logged = (name, cause) => cluster.edges.get(1).waitLine(new RegExp(`"token_failed","provider":"${name}".*${cause}`));

    test('a_key_file_is_read_again_and_a_bad_one_changes_nothing', async () => {
        const fresh = await assertRenewal('sidecar', bearer, () => replace(file('sidecar'), 'token-of-the-sidecar-number-2\n'));
        assert.equal(fresh, 'token-of-the-sidecar-number-2');
        replace(file('sidecar'), '');
        await logged('sidecar', 'expected a token');
        assert.equal(await shown('sidecar'), fresh);
        replace(file('sidecar'), fresh);
    });

    test('temporary_keys_are_read_again', async () => {
        await assertRenewal('temporary', (headers) => headers['x-amz-security-token'], () => replace(file('aws'), exported(session(2), 3_600_000)));
        await assertSigned(account('temporary').calls.at(-1), session(2), 'bedrock');
    });

    test('a_token_is_renewed_at_half_its_life_and_not_used_after_its_end', async () => {
        const brief = account('brief');
        const gapMs = await until('two renewals', () => brief.asked[2].atMs - brief.asked[1].atMs);
        assert.ok(gapMs >= 900, `${gapMs} ms`);
        await until('a renewed token', async () => brief.tokens.indexOf(await shown('brief')) > 0);
        brief.onToken = (res) => reply(res, 503, {});
        const { body } = await until('the last token to end', async () => [await call('brief')].find(({ status }) => status === 502), { everyMs: 100 });
        assert.match(String(body), /provider_token_missing/);
        await logged('brief', 'status 503');
    });

    test('a_401_forces_a_renewal', async () => {
        await assertRenewal('revoked', bearer, async () => {
            account('revoked').onCall = (res) => reply(res, 401, {});
            assert.equal((await call('revoked')).status, 502);
            account('revoked').onCall = null;
        });
        assert.equal(account('revoked').asked.length, 2);
    });
});

test('F66_without_a_token_nothing_is_held_and_the_next_target_serves', async () => {
    const { status, headers, body } = await call('down');
    assert.deepEqual([status, headers['x-holdfast-hold'], account('down').calls], [502, undefined, []]);
    assert.equal(JSON.parse(body).error.message, 'The gateway has no token for the provider: the token server answered with status 401, invalid_client, AADSTS7000215.');
    const spare = await call('spare');
    assert.deepEqual([spare.status, spare.headers['x-holdfast-tries']], [200, '1']);
    const [, port] = await cluster.edges.get(1).waitLine(/"event":"metrics_listening".*"port":(\d+)/);
    const metrics = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
    assert.match(metrics, /token_remaining_seconds{provider="azure"} 3\d\d\d\n[^]*token_remaining_seconds{provider="down"} 0\n/);
    assert.match(metrics, /token_renewals_total{provider="down",result="failed"} [1-9]/);
});

test('F66_a_reload_keeps_tokens_and_ids_and_waits_for_new_credentials', async () => {
    const before = [await shown('azure'), account('azure').asked.length];
    const { id } = await openai().responses.create({ model: 'sidecar', input: 'river', max_output_tokens: 16 });
    const asked = Promise.withResolvers();
    account('late').onToken = (...request) => asked.resolve(request);
    const earlier = account('down').tokens.length;
    account('down').onToken = null;
    appendFileSync(file('edge-1.conf'), byEntra('late'));
    writeFileSync(file('edge-1.conf'), readFileSync(file('edge-1.conf'), 'utf8').replace('watch_key_file = true', '$&\nid_secret_file = ids'));
    const reloaded = reload(cluster.edges.get(1));
    const request = await asked.promise;
    assert.equal(await shown('azure'), before[0]);
    account('late').grant(...request);
    await reloaded;
    assert.equal(await shown('late'), account('late').tokens[0]);
    // The old configuration's retry may ask for a token beside the new one, and either can be first.
    const token = await shown('down');
    assert.ok(account('down').tokens.slice(earlier).includes(token));
    assert.deepEqual([await shown('azure'), account('azure').asked.length], before);
    assert.equal((await openai().responses.retrieve(id)).id.split('_hf')[0], id.split('_hf')[0]);
});

test('F66_an_edge_is_ready_with_its_first_tokens_and_knows_the_ids_of_another', async () => {
    const ids = await Promise.all(['azure', 'federated'].map(async (model) => (await openai().responses.create({ model, input: 'river', max_output_tokens: 16 })).id));
    const asked = Promise.withResolvers();
    account('slow').onToken = (...request) => asked.resolve(request);
    appendFileSync(file('edge-2.conf'), WORKING + byEntra('slow', 'token_timeout_ms = 60000'));
    await cluster.startEdge(2);
    const readiness = async () => (await fetch(`${cluster.edgeUrl(2)}/readyz`)).json();
    await until('the other providers to serve', async () => (await call('azure', 2)).status === 200 && (await call('federated', 2)).status === 200);
    assert.equal((await until('prices', async () => [await readiness()].find((one) => one.ledger && one.price_version))).status, 'not ready');
    assert.match(String((await call('slow', 2)).body), /the token server has not answered yet/);
    refuse((await asked.promise)[0]);
    await until('readiness', async () => (await readiness()).status === 'ready');
    for (const id of ids) {
        assert.equal((await openai(2).responses.retrieve(id)).id, id);
    }
});

function check(sections, ...args) {
    writeFileSync(file('check.conf'), own + sections);
    return run(program('holdfast-edge'), ['--config', file('check.conf'), '--check', ...args], { check: false, env: { ...environment, ...cluster.env } });
}

test('F66_the_probe_calls_each_cloud_and_names_the_faults_of_tokens', async (t) => {
    const authority = await makeAuthority(t);
    const tls = `https://localhost:${await startTlsFront(t, Number(new URL(CLOUD).port), authority)}`;
    const byTls = (name, more) => byEntra(name, more).replace(`token_url = ${CLOUD}`, `token_url = ${tls}`);
    const proxied = [];
    const proxy = `proxy = socks5h://127.0.0.1:${await startSocks(t, proxied)}\nallow_plain_http = true`;
    const FAULTS = {
        wrong: [refuse, /AADSTS7000215\. Fix: check that the secret has not expired/],
        page: [(res) => res.end('<html>Sign in</html>'), /has no token .* Fix: check token_url/],
        spent: [(res) => reply(res, 200, { access_token: 'x', expires_in: 0 }), /has no end in the future/],
        split: [(res) => reply(res, 200, { access_token: 'x\r\nX-Evil: 1' }), /has no token/],
        endless: [(res) => res.write('x'.repeat(70_000)), /more than 65536 bytes/],
        mute: [() => {}, /the token server failed: .* Fix: let the edge through the firewall/],
    };
    Object.entries(FAULTS).forEach(([name, [habit]]) => Object.assign(account(name), { onToken: habit }));
    account('roleless').onCall = (res, { headers }) => reply(res, 401, { error: { message: `No role for ${headers.authorization}` } });
    const { status, stdout } = await check(WORKING + [...Object.keys(FAULTS), 'roleless'].map((name) => byEntra(name, name === 'mute' ? 'token_timeout_ms = 200' : '')).join('')
        + byTls('trusted', `token_ca = ${authority.ca}\n${proxy}`) + byTls('untrusted')
        + target('stale', '/openai/v1', 'aws_region = eu-west-1\naws_credentials_file = expired'), '--probe');
    const of = Object.fromEntries(stdout.split('\n\n').map((block) => [block.split(' ')[0], block.replace(/\s+/g, ' ')]));
    assert.equal(status, 1);
    for (const [, name] of WORKING.matchAll(/\[route (.*)\]/g)) {
        assert.match(of[name], /^(?!.*FAILED).* ok key accepted The model has run.* ok usage reported Stream/);
    }
    Object.entries(FAULTS).forEach(([name, [, finding]]) => assert.match(of[name].split('FAILED token')[1], finding));
    assert.match(of.trusted, /ok token From https:.* ok key accepted/);
    assert.equal(proxied[0], 'localhost');
    assert.match(of.untrusted, /FAILED token .* Fix: set token_ca/);
    assert.match(of.stale, /FAILED token .*expired.* Fix: check the program that renews this file/);
    assert.match(of.roleless, /ok token .* "No role for Bearer \[secret\]" Fix: give the application the role/);
});

test('F66_a_wrong_source_of_credentials_is_refused_by_name', async () => {
    const google = (name, json) => writeFileSync(file(name), JSON.stringify(json)) ?? `google_credentials_file = ${name}`;
    for (const [keys, error] of [
        [`${entra('x')}\napi_key_env = SECRET`, /one source of credentials, and this one has api_key_env/],
        [entra('x', ''), /give one of entra_client_secret_file/],
        [entra('x', 'entra_client_secret = pasted'), /a key is not written here/],
        [entra('x', 'entra_token_file = none'), /none: No such file/],
        [`${entra('x')}\nproxy = http://127.0.0.1:9`, /token_url: http:\/\/ would send secrets/],
        [google('user.json', { type: 'authorized_user' }), /the type service_account or external_account/],
        [google('cut.json', { ...serviceAccount, private_key: serviceAccount.private_key.slice(0, 500) }), /a private_key of RSA/],
        [google('asks.json', workload('x', { credential_source: { url: `${CLOUD}/x` } })), /asks no metadata server/],
        [lasting.replace('aws_region = eu-west-1', ''), /aws_region: expected a region/],
        [`${lasting}\nproxy = http://127.0.0.1:9`, /base_url: http:\/\/ would show/],
        ['aws_region = eu-west-1\naws_credentials_file = workload', /expected aws_access_key_id and/],
        ['watch_key_file = true\napi_key_env = SECRET', /api_key_file/],
        ['api_version = 2024-10-21', /needs kind = azure/],
    ]) {
        const { status, stderr } = await check(target('x', '/v1', keys));
        assert.equal(status, 2, keys);
        assert.match(stderr, error);
    }
    assert.deepEqual([account('x').asked, account('x').calls], [[], []]);
});

test('F66_the_check_warns_of_what_no_cloud_accepts', async () => {
    writeFileSync(file('key.json'), JSON.stringify(serviceAccount, null, 2));
    for (const [path, keys, warning] of [
        ['/v1', 'api_key_file = key.json', /api_key_file: the file is JSON/],
        ['/openai/', 'kind = azure', /base_url: .*needs api_version/],
        ['/v1', 'kind = vertex', /base_url: .*no project/],
        ['/v1/projects//locations/global', 'kind = vertex', /base_url: .*no project/],
        ['/openai', 'kind = azure\napi_version = 2024-10-21', /^$/],
        ['/openai/v1', 'kind = azure', /^$/],
        ['/v1/projects/p/locations/global/endpoints/openapi', 'kind = vertex', /^$/],
    ]) {
        const { status, stderr } = await check(target('x', path, keys));
        assert.equal(status, 0, stderr);
        assert.match(stderr.split('\n').filter((line) => line.includes('[provider x]')).join(), warning);
    }
});

test('F66_no_log_has_a_token_or_a_secret', async () => {
    await tenant.quiet();
    assert.deepEqual([(await cluster.endEdge(1)).code, (await cluster.endEdge(2)).code], [0, 0]);
    const log = readFileSync(file('edge-1.log'), 'utf8') + readFileSync(file('edge-2.log'), 'utf8');
    const secrets = [SECRET, WORKLOAD, AWS.secretAccessKey, 'Session', 'token-of-the-sidecar', ...[...accounts.values()].flatMap(({ tokens }) => tokens)];
    assert.match(log, /token_renewed/);
    assert.deepEqual(secrets.filter((secret) => log.includes(secret.slice(0, 16))), []);
});
