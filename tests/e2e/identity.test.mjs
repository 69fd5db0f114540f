// SPDX-License-Identifier: Apache-2.0
// Identity without a stored secret (F82). Every address is a mock on loopback, by a setting or by the
// cloud's variable. The default addresses are only compared as text, in tests/unit/test_edge_config.c.
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after, describe } from 'node:test';
import { AS_BILLED } from './lib/batches.mjs';
import { Cluster } from './lib/cluster.mjs';
import { objectsOf } from './lib/containers/kubernetes.mjs';
import { PLATFORM_SECRET, Platform, REGION, ROLE, TASK_PATH, issued } from './lib/identity.mjs';
import { program, root } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { environment } from './lib/programs.mjs';
import { startSocks } from './lib/proxy.mjs';
import { reload, replace } from './lib/reload.mjs';
import { Tenant, chat, importPrices, post } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

// No program inherits this machine's identity, and an address that a test forgets is a closed port.
const CLOSED = 'http://127.0.0.1:9';
Object.keys(process.env).filter((name) => /^(AWS|AZURE|GCE|GOOGLE|IDENTITY|IMDS|MSI)_|_proxy$/i.test(name)).forEach((name) => delete process.env[name]);
Object.assign(process.env, {
    AWS_ENDPOINT_URL: CLOSED, AWS_EC2_METADATA_SERVICE_ENDPOINT: CLOSED, AZURE_POD_IDENTITY_AUTHORITY_HOST: CLOSED,
    AZURE_AUTHORITY_HOST: 'https://127.0.0.1:9', GCE_METADATA_HOST: '127.0.0.1:9', AWS_CONFIG_FILE: '/dev/null', AWS_SHARED_CREDENTIALS_FILE: '/dev/null',
});

const cluster = Cluster.make({ after }, { nodes: 1, edges: 1 });
await cluster.init();
const file = (name) => join(cluster.dir, name);
const own = readFileSync(file('edge-1.conf'), 'utf8').replace(/^\[route \*\]\n.*/m, '');
writeFileSync(file('ids'), 'a secret that all edges share');

/** Starts a platform, and writes its workload's token into the file `name`. */
async function platformFor(name) {
    const platform = await Platform.start({ after }, cluster.providerUrl);
    writeFileSync(file(name), platform.workload);
    return platform;
}

/** A provider at this platform, and a route of the same name. */
const target = (name, { url }, keys) => `\n[provider ${name}]\nbase_url = ${url}/v1\nid_secret_file = ids\n${keys}
${/= aws-|aws_/.test(keys) ? `aws_region = ${REGION}` : ''}\n[route ${name}]\nprovider = ${name}\nprice_model = tiny\n`;

/** The keys of each identity if no variable is used. */
const SETTINGS = {
    'aws-web-identity': (url, name) => `identity_url = ${url}\naws_role_arn = ${ROLE}\nidentity_token_file = ${name}`,
    'aws-container': (url, name) => `identity_url = ${url}/v1/credentials\nidentity_token_file = ${name}`,
    'aws-instance': (url) => `identity_url = ${url}/`,
    'azure-managed': (url) => `identity_url = ${url}\nkind = azure`,
    'azure-workload': (url, name) => `identity_url = ${url}\nentra_tenant = tenant-1\nentra_client_id = client-1\nidentity_token_file = ${name}`,
    'google-metadata': (url) => `identity_url = ${url}`,
};
const bySettings = (name, platform, identity, more = '') => target(name, platform, `identity = ${identity}\n${SETTINGS[identity](platform.url, name)}\n${more}`);

const running = {};
for (const name of [...Object.keys(SETTINGS), 'batches', 'cached']) {
    running[name] = await platformFor(name);
    running[name].lifeS = name in SETTINGS ? 4 : 3600;
}
await cluster.startNode(1);
await cluster.leader();
await cluster.ctl('service', 'make', '--name', 'batches', '--rights', 'batches', '--out', file('batches.token'));
writeFileSync(file('edge-1.conf'), `${own}\n[batches]\ntoken_file = batches.token\npoll_ms = 100\n${bySettings('batches', running.batches, 'azure-managed')}${
    Object.keys(SETTINGS).map((identity) => bySettings(identity, running[identity], identity)).join('')}`);
await cluster.startEdge(1);
await importPrices(cluster, { tiny: AS_BILLED });
const tenant = await Tenant.create(cluster, 'acme', { deposit: '100' });
const { api_key: KEY } = await tenant.key('k');
const call = (model) => post(cluster.edgeUrl(1), KEY, chat(model));

let checks = 0;
async function check(sections, env, ...args) {
    const conf = file(`check-${checks++}.conf`);
    writeFileSync(conf, own + sections);
    const result = await run(program('holdfast-edge'), ['--config', conf, '--check', ...args], { check: false, env: { ...environment, ...env } });
    assertNoSecret(result.stdout + result.stderr);
    return result;
}

function assertNoSecret(text) {
    assert.deepEqual(issued.filter((secret) => text.includes(secret.slice(0, 24)) || text.includes(secret.slice(-24))), []);
}

/** Returns what the probe says about each provider. */
async function probe(sections, env) {
    const { stdout, stderr } = await check(sections, env, '--probe');
    assert.notEqual(stdout, '', stderr);
    return Object.fromEntries(stdout.split('\n\n').map((block) => [block.split(' ')[0], block.replace(/\s+/g, ' ')]));
}
const SERVED = /^(?!.*FAILED).* ok key accepted The model has run/;

/** A request without what only describes the client or the connection. */
function wire({ method, url, headers, body }) {
    const incidental = /^(accept|user-agent|connection|content-length|sec-fetch|amz-sdk-|x-amz-user-agent|x-ms-|x-client-|x-app-|client-request-id|claims)/;
    const kept = (entries) => Object.fromEntries([...entries].filter(([name]) => !incidental.test(name)));
    const { pathname, searchParams } = new URL(url, CLOSED);
    const type = body ? headers['content-type'].split(';')[0] : undefined;
    // Azure's library adds a slash to the documented path, but only if a variable names the host.
    return { method, pathname: pathname.replace(/oauth2\/token\/$/, 'oauth2/token'), query: [...searchParams], headers: kept(Object.entries({ ...headers, 'content-type': type })), form: kept(new URLSearchParams(body)) };
}

describe('F82_running_edge', { concurrency: true }, () => {
    for (const identity of Object.keys(SETTINGS)) {
        test(`${identity}_is_renewed_with_a_rotated_token_file`, async () => {
            const platform = running[identity];
            platform.workload = `${platform.workload.slice(0, -8)}rotated`;
            replace(file(identity), platform.workload);
            const before = platform.passes.length;
            platform.lifeS = 3600;
            await until('a call with new credentials', async () => (await call(identity)).status === 200 && platform.shown >= before, { everyMs: 200 });
        });
    }

    test('a_batch_is_made_and_settled', async () => {
        const client = cluster.openai(1, KEY, { maxRetries: 0 });
        const line = JSON.stringify({ custom_id: 'a', method: 'POST', url: '/v1/chat/completions', body: chat('batches') });
        const input = await until('an upload', () => client.files.create({ purpose: 'batch', file: new File([line], 'in.jsonl') }), { everyMs: 200 });
        const { id } = await client.batches.create({ input_file_id: input.id, endpoint: '/v1/chat/completions', completion_window: '24h' });
        const output = await until('the results', async () => (await client.batches.retrieve(id)).output_file_id, { everyMs: 200 });
        assert.equal(JSON.parse(await (await client.files.content(output)).text()).response.status_code, 200);
    });

    // The first answer has 12 s left. A cached answer is asked for again at 6 s, at 9 s, and at 10.5 s.
    test('a_reload_keeps_credentials_and_a_cached_answer_is_asked_for_at_half_its_rest', async () => {
        const { cached, batches } = running;
        const times = [];
        Object.assign(cached, { caches: true, lifeS: 12, meddle: () => void times.push(performance.now()) });
        appendFileSync(file('edge-1.conf'), bySettings('cached', cached, 'azure-managed'));
        await reload(cluster.edges.get(1));
        assert.deepEqual([(await call('cached')).status, (await call('batches')).status, batches.asked.length], [200, 200, 1]);
        await until('three requests', () => times.length >= 3, { deadlineMs: 60_000 });
        assert.ok(times[2] - times[1] > (times[0] + 11_000 - times[1]) / 2 - 100, times.join());
    });

    test('the_official_providers_send_the_same_requests', async (t) => {
        const CASES = {
            irsa: ['aws-web-identity', (url, token) => ({
                AWS_ENDPOINT_URL_STS: url, AWS_ROLE_ARN: ROLE, AWS_WEB_IDENTITY_TOKEN_FILE: token, AWS_ROLE_SESSION_NAME: 'edge@1', AWS_REGION: REGION,
            })],
            ecs: ['aws-container', (url) => ({ AWS_CONTAINER_CREDENTIALS_FULL_URI: url + TASK_PATH })],
            pod: ['aws-container', (url, token) => ({
                AWS_CONTAINER_CREDENTIALS_FULL_URI: `${url}/v1/credentials`, AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: token, AWS_CONTAINER_AUTHORIZATION_TOKEN: 'the file wins',
            })],
            agent: ['aws-container', (url) => ({ AWS_CONTAINER_CREDENTIALS_FULL_URI: `${url}/v1/credentials?a=b`, AWS_CONTAINER_AUTHORIZATION_TOKEN: PLATFORM_SECRET })],
            ec2: ['aws-instance', (url) => ({ AWS_EC2_METADATA_SERVICE_ENDPOINT: url })],
            vm: ['azure-managed', (url) => ({ AZURE_POD_IDENTITY_AUTHORITY_HOST: url })],
            app: ['azure-managed', (url) => ({ IDENTITY_ENDPOINT: `${url}/msi/token`, IDENTITY_HEADER: PLATFORM_SECRET }), 'client-2'],
            aks: ['azure-workload', (url, token) => ({
                AZURE_AUTHORITY_HOST: `${url}/`, AZURE_TENANT_ID: 'tenant-1', AZURE_CLIENT_ID: 'client-1', AZURE_FEDERATED_TOKEN_FILE: token,
            })],
            gce: ['google-metadata', (url) => ({ GCE_METADATA_HOST: new URL(url).host })],
        };
        for (const [name, [identity, variables, clientId]] of Object.entries(CASES)) {
            await t.test(name, async () => {
                const platform = await platformFor(name);
                const env = variables(platform.url, file(name));
                const findings = await probe(target(name, platform, `identity = ${identity}\n${clientId ? `entra_client_id = ${clientId}` : ''}`), env);
                assert.match(findings[name], SERVED);
                const ours = platform.asked.splice(0).map(wire);
                const { stdout } = await run(process.execPath, [join(root, 'tests/e2e/lib/identity-sdk.mjs'), identity, ...clientId ? [clientId] : []], { env, deadlineMs: 120_000 });
                assert.deepEqual([ours, stdout], [platform.asked.map(wire), platform.passes[1].token]);
            });
        }
    });
});

test('F82_only_sts_and_entra_are_asked_through_the_proxy', async (t) => {
    for (const identity of Object.keys(SETTINGS)) {
        const [platform, provider, proxied] = [await platformFor('proxied'), await platformFor('unused'), []];
        const proxy = `socks5h://127.0.0.1:${await startSocks(t, proxied)}`;
        provider.passes = platform.passes;
        const keys = `identity = ${identity}\n${SETTINGS[identity](platform.url.replace('127.0.0.1', 'localhost'), 'proxied')}\nproxy = ${proxy}\nallow_plain_http = true`;
        assert.match((await probe(target('x', provider, keys), { http_proxy: proxy, all_proxy: proxy })).x, SERVED);
        assert.deepEqual([proxied.length > 0, proxied.includes('localhost')], [true, ['aws-web-identity', 'azure-workload'].includes(identity)], identity);
    }
});

test('F82_the_probe_names_each_fault_and_no_redirect_is_followed', async () => {
    const elsewhere = await platformFor('elsewhere');
    const at = (end, answer) => ({ url }) => (url.endsWith(end) ? answer : undefined);
    const keys = { AccessKeyId: 'ASIA', SecretAccessKey: 's', Token: 't' };
    const FAULTS = {
        ...Object.fromEntries(Object.keys(SETTINGS).map((identity) => [`moved-${identity}`, [identity, ({ url }) => [307, '', { location: elsewhere.url + url }], /status 307/]])),
        untrusted: ['aws-web-identity', null, /status 400, InvalidIdentityToken\. Fix: check that the role trusts/],
        cut: ['aws-web-identity', () => [200, '<Credentials><AccessKeyId>ASIA</AccessKeyId><SecretAccessKey>s'], /no usable keys/],
        expired: ['aws-container', () => [200, { ...keys, Expiration: '2020-01-01T00:00:00Z' }], /no end in the future/],
        endless: ['aws-container', () => [200, keys], /no usable keys/],
        v1only: ['aws-instance', at('/api/token', [403, '']), /status 403/],
        split: ['aws-instance', at('/api/token', [200, 'a\rX-Other: 1']), /no session token of 1 to 1024/],
        roleless: ['aws-instance', at('credentials/', [404, '']), /status 404\. Fix: attach a role to the instance/],
        nameless: ['aws-instance', at('credentials/', [200, '']), /no role of/],
        unassumed: ['aws-instance', at('role@1', [200, { Code: 'AssumeRoleUnauthorizedAccess' }]), /no usable keys/],
        unassigned: ['azure-managed', () => [400, { error: 'invalid_request' }], /invalid_request\. Fix: assign a managed identity/],
        stale: ['azure-managed', () => [200, { access_token: 't', expires_in: '3599', expires_on: '1600000000' }], /no end in the future/],
        accountless: ['google-metadata', () => [404, ''], /status 404\. Fix: attach a service account/],
    };
    const platforms = {};
    for (const [name, [, meddle]] of Object.entries(FAULTS)) {
        platforms[name] = Object.assign(await platformFor(name), { meddle, workload: 'another' });
    }
    const findings = await probe(Object.entries(FAULTS).map(([name, [identity]]) => bySettings(name, platforms[name], identity)).join(''));
    Object.entries(FAULTS).forEach(([name, [, , finding]]) => assert.match(findings[name].split('FAILED token')[1], finding));
    assert.deepEqual([elsewhere.asked, platforms.v1only.asked.filter(({ method }) => method !== 'PUT')], [[], []]);
});

test('F83_an_instance_signs_with_expired_keys_and_lets_aws_decide', async () => {
    const platform = await platformFor('outage');
    const { id, secret, token } = platform.pass();
    const keys = { Code: 'Success', AccessKeyId: id, SecretAccessKey: secret, Token: token, Expiration: '2020-01-01T00:00:00Z' };
    platform.meddle = ({ url }) => (url.endsWith('role@1') ? [200, keys] : undefined);
    appendFileSync(file('edge-1.conf'), bySettings('outage', platform, 'aws-instance'));
    await reload(cluster.edges.get(1));
    assert.deepEqual([(await call('outage')).status, platform.shown], [200, 0]);
    platform.meddle = null;
    await until('a call with fresh keys', async () => (await call('outage')).status === 200 && platform.shown > 0, { everyMs: 200 });
});

test('F82_fixed_keys_carry_a_session_token', async () => {
    const platform = await platformFor('fixed');
    const { id, secret, token } = platform.pass();
    const section = target('x', platform, `aws_access_key_id = ${id}\naws_secret_access_key_env = SECRET\naws_session_token_env = TOKEN`);
    assert.match((await probe(section, { SECRET: secret, TOKEN: token })).x, SERVED);
    assert.match((await check(section.replace('id_secret_file = ids', ''), { SECRET: secret, TOKEN: token })).stderr, /no lasting secret/);
});

test('F82_the_check_refuses_what_is_missing_and_asks_nobody', async () => {
    const platform = await platformFor('x');
    for (const [keys, error, env] of [
        ['identity = aws', /identity: expected aws-web-identity, aws-container/],
        ['identity = aws-instance\napi_key_file = x', /api_key_file: .*one source of credentials, and this one has identity/],
        ['identity = azure-managed\nentra_client_secret_file = ids', /this one has identity/],
        ['identity = aws-instance\naws_role_arn = arn:x', /aws_role_arn/],
        ['identity = aws-web-identity', /aws_role_arn: expected it, or the variable AWS_ROLE_ARN/, { AWS_ROLE_ARN: '' }],
        ['identity = aws-web-identity', /identity_token_file: expected it, or the variable AWS_WEB_IDENTITY_TOKEN_FILE/, { AWS_ROLE_ARN: ROLE }],
        [`identity = aws-web-identity\naws_role_arn = ${ROLE}\nidentity_token_file = none`, /none: No such file/],
        ['identity = aws-web-identity\naws_role_arn = edge', /aws_role_arn: expected arn:/],
        ['identity = aws-container', /identity_url: expected it, or the variable AWS_CONTAINER_CREDENTIALS_RELATIVE_URI/],
        ['identity = aws-container', /expected a token server .*the cloud's variable/, { AWS_CONTAINER_CREDENTIALS_FULL_URI: TASK_PATH }],
        ['identity = azure-managed', /one line .* IDENTITY_HEADER/, { IDENTITY_ENDPOINT: platform.url }],
        ['identity = azure-managed', /one line .* IDENTITY_HEADER/, { IDENTITY_ENDPOINT: platform.url, IDENTITY_HEADER: 'a\r\nX-Other: 1' }],
        ['identity = azure-workload', /entra_tenant: expected it, or the variable AZURE_TENANT_ID/],
    ]) {
        const { status, stderr } = await check(target('x', platform, keys), env);
        assert.equal(status, 2, keys);
        assert.match(stderr, error);
    }
    assert.equal((await check(Object.keys(SETTINGS).map((identity) => bySettings(identity, platform, identity)).join(''))).status, 0);
    assert.deepEqual(platform.asked, []);
});

test('F82_no_log_has_a_secret', async () => {
    await tenant.quiet();
    assert.equal((await cluster.endEdge(1)).code, 0);
    const log = readFileSync(file('edge-1.log'), 'utf8');
    Object.keys(running).forEach((name) => assert.match(log, new RegExp(`"token_renewed","provider":"${name}"`)));
    assertNoSecret(log);
});

process.env.PATH += `:${root}/build/tools/kubernetes-helm/bin`;
const noHelm = (await run('sh', ['-c', 'command -v helm'], { check: false })).status !== 0 && 'helm is not installed: tools/setup --tests';
test('F82_the_chart_gives_only_the_edges_an_identity', { skip: noHelm }, async () => {
    async function render(edge) {
        writeFileSync(file('values.json'), JSON.stringify({ edge }));
        const objects = objectsOf((await run('helm', ['template', 'hf', join(root, 'tools/packaging/containers/helm/holdfast'), '-f', file('values.json')])).stdout);
        const pods = Object.fromEntries(objects.filter(({ spec }) => spec?.template).map(({ metadata, spec }) => [metadata.name, spec.template]));
        return { pods, accounts: objects.filter(({ kind }) => kind === 'ServiceAccount').map(({ metadata }) => [metadata.name, metadata.annotations]) };
    }
    const [usual, existing] = [await render({}), await render({ serviceAccount: { name: 'llm' } })];
    assert.deepEqual([usual.accounts, existing.accounts, existing.pods['hf-edge'].spec.serviceAccountName], [[], [], 'llm']);

    const annotations = { 'eks.amazonaws.com/role-arn': ROLE };
    const variable = { name: 'AWS_REGION', value: REGION };
    const [volume, mount] = [{ name: 'token', projected: { sources: [{ serviceAccountToken: { path: 'token' } }] } }, { name: 'token', mountPath: '/run/token' }];
    const { pods, accounts } = await render({
        serviceAccount: { create: true, annotations }, podLabels: { 'azure.workload.identity/use': 'true', 'app.kubernetes.io/component': 'other' },
        extraEnv: [variable], extraVolumes: [volume], extraVolumeMounts: [mount],
    });
    const { metadata, spec, spec: { containers: [container] } } = usual.pods['hf-edge'];
    metadata.labels['azure.workload.identity/use'] = 'true';
    spec.serviceAccountName = 'hf-edge';
    spec.volumes.push(volume);
    container.env.push(variable);
    container.volumeMounts.push(mount);
    assert.deepEqual([pods, accounts], [usual.pods, [['hf-edge', annotations]]]);
    await assert.rejects(render({ serviceAccount: { annotations } }), /annotations need create/);
});
