// SPDX-License-Identifier: Apache-2.0
// Machines whose only way out is a real Squid (F101). Only Squid resolves the outside names, and all of them lead to this
// test's servers. Those have a private CA, as behind a proxy that inspects TLS.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { connect } from 'node:net';
import { join } from 'node:path';
import test from 'node:test';
import { createServer as createTlsServer } from 'node:tls';
import { SMTPServer } from 'smtp-server';
import { makeAuthority } from './lib/authority.mjs';
import { skipWithoutNamespaces, splice, startClosedNetwork } from './lib/closed-network.mjs';
import { program } from './lib/place.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY, startMock } from './lib/set-up.mjs';
import { skipWithoutSquid, startSquid } from './lib/squid.mjs';
import { chat } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const PASSWORD = 'Zq7secret @:/%#;%2027';
const ADMIN_KEY = 'sk-admin-of-the-provider';
const PROXY = '192.0.2.1:3128';
const WITH_LOGIN = `http://ann%40corp:${encodeURIComponent(PASSWORD)}@${PROXY}`;
const NAMES = ['hooks.slack.com', 'a.b.environment.api.powerplatform.com',
    ...['llm', 'prices', 'bills', 'traces', 'token', 'sso', 'mail', 'listed', 'private', 'blocked'].map((name) => `${name}.out.test`)];
const PRICES = { fresh: { mode: 'chat', litellm_provider: 'openai', input_cost_per_token: 1e-6, output_cost_per_token: 2e-6 } };
// A proxy that inspects TLS sends this inside the tunnel.
const blockPage = (imageBytes) => `\ufeff<!-- policy 7 -->\n<html><title>Access denied</title>Invalid API key?<img src="data:,${'x'.repeat(imageBytes)}"></html>`;
const target = (name, url, keys = '') => `[provider ${name}]\nbase_url = ${url}/v1\n${keys}\n[route ${name}]\nprovider = ${name}\nprice_model = gpt-4o-mini\n`;

Object.keys(process.env).filter((name) => /_proxy$|^SSL_CERT_/i.test(name)).forEach((name) => delete process.env[name]);

async function listen(t, server) {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    return server.address().port;
}

/** The servers outside, Squid, and the closed network. `got` lists the host of each request that is not the provider's. */
async function startWorld(t) {
    const { ca, cert, key } = await makeAuthority(t, { names: NAMES.map((name) => `DNS:${name}`).join() });
    const tls = { cert: readFileSync(cert), key: readFileSync(key) };
    const mock = Number(new URL(await startMock(t, '--admin-key', ADMIN_KEY)).port);
    const got = [];
    const provider = await listen(t, createTlsServer(tls, (client) => splice(client, connect(mock, '127.0.0.1'))));
    const web = await listen(t, createServer(tls, (request, response) => {
        got.push(request.headers.host.split(':')[0]);
        if (request.headers.host.startsWith('blocked.')) { // The path is /STATUS/json, or /STATUS/IMAGE_BYTES for a page.
            const [, status, form] = request.url.split('/');
            const body = form === 'json' ? '{"error":{"message":"Incorrect API key"}}' : blockPage(Number(form));
            request.resume().on('end', () => response.writeHead(Number(status), { 'content-type': 'text/html' }).end(body));
            return;
        }
        request.resume().on('end', () => response.end(JSON.stringify(request.url === '/prices' ? PRICES : {})));
    }));
    const onData = (stream, session, done) => stream.resume().on('end', () => {
        got.push('mail.out.test');
        done();
    });
    const mail = await listen(t, new SMTPServer({ ...tls, authOptional: true, disableReverseLookup: true, onData }).on('error', () => {}).server);
    const squid = await startSquid(t, { user: 'ann@corp', password: PASSWORD, names: NAMES, ports: [provider, web, mail] });
    const network = await startClosedNetwork(t, [{ host: '192.0.2.1', port: 3128, to: squid },
        { host: '192.0.2.2', port: 8000, to: mock }, { host: '127.0.0.2', port: 8000, to: mock }]);
    return { ca, got, network, web, mail, provider: `https://llm.out.test:${provider}` };
}

/** A machine in the closed network. `said` has all that its commands have printed. */
class Inside extends Machine {
    said = '';

    constructor(t, world) {
        super(t, world.provider);
        this.network = world.network;
    }

    async type(words, options = {}) {
        const result = await this.network.run(words, { cwd: this.home, deadlineMs: 90_000, ...options, env: { ...this.env, ...options.env } });
        this.said += result.stdout + result.stderr;
        return result;
    }

    trySetup(args, env, check = false) {
        return this.type([this.holdfastctl, 'setup', '--dir', this.dir, ...args], { env, check });
    }

    async ctl(...args) {
        return (await this.type([this.holdfastctl, ...args, '--config', this.dir, '--json'])).json;
    }

    async run(env = {}) {
        await this.keeper?.end();
        this.keeper = this.network.start([this.holdfastctl, 'run', '--dir', this.dir], { env: { ...this.env, ...env } });
        this.started.push(this.keeper);
        await this.keeper.waitLine(/ready address=/);
        await until('the edge to serve', () => this.type(['curl', '-fsk', `${this.stands.url}/readyz`]));
    }

    /** Returns "served", or the error's message. */
    async call(model = 'gpt-4o-mini') {
        const { json } = await this.type(['curl', '-sSk', `${this.stands.base_url}/chat/completions`,
            '-H', `authorization: Bearer ${this.key}`, '--json', JSON.stringify(chat(model))]);
        return json.choices ? 'served' : json.error.message;
    }

    /** Runs setup again, and waits until the edge has the change. */
    async change(...args) {
        const reloads = () => this.keeper.story(Infinity).match(/"reloaded".*"providers"/g)?.length ?? 0;
        const before = reloads();
        await this.setup(...args);
        await until('the reload', () => reloads() > before);
    }

    read(name) {
        return readFileSync(this.file(name), 'utf8');
    }

    edit(from, to) {
        writeFileSync(this.file('edge.conf'), this.read('edge.conf').replace(from, to));
    }
}

test('F101_one_setting_takes_a_machine_through_Squid', { skip: skipWithoutSquid || skipWithoutNamespaces }, async (t) => {
    const world = await startWorld(t);
    const { tunnels } = world.network;
    const m = new Inside(t, world);
    const arrives = (host) => until(`a request to ${host}`, () => world.got.includes(host));
    writeFileSync(join(m.home, 'key'), PROVIDER_KEY);
    writeFileSync(join(m.home, 'admin.key'), ADMIN_KEY);

    await t.test('setup takes the variables and says so, and the edge serves without them', async () => {
        const { json, stderr } = await m.trySetup(['--json', '--provider', 'openai', ...FREE_PORTS],
            { https_proxy: WITH_LOGIN, NO_PROXY: '.corp.test, <local>,192.0.2.0/24', SSL_CERT_FILE: world.ca }, true);
        [m.stands, m.key] = [json, json.api_key];
        m.edit('[courier]\n', `[courier]\nallowed = listed.out.test\nsmtp = smtp://mail.out.test:${world.mail}\nfrom = a@corp.test\n`);
        appendFileSync(m.file('edge.conf'), `[otel]\nendpoint = https://traces.out.test:${world.web}\n`);
        await m.run();
        assert.equal(await m.call(), 'served');
        assert.deepEqual([json.proxy, json.no_proxy], [`http://${PROXY}`, '.corp.test,192.0.2.0/24']);
        assert.match(json.notices.join(), /The proxy comes from \$https_proxy.*also trust the CAs of/);
        assert.match(stderr, /NO_PROXY: entry 2 is ignored/);
        await arrives('traces.out.test');
    });

    await t.test('a key check, price update and a fetched bill use the setting', async () => {
        const added = await m.ctl('provider', 'add', 'anthropic', '--key-file', 'key', '--base-url', `${world.provider}/v1`);
        assert.match(added.check.message, /accepts the key/);
        assert.match(JSON.stringify(await m.ctl('price', 'update', '--yes', '--from', `https://prices.out.test:${world.web}/prices`)), /fresh/);
        await m.ctl('reconcile', '--connect', 'openai', '--key-file', 'admin.key', '--ours', 'key_1', '--base-url', world.provider.replace('llm', 'bills'));
        assert.ok(tunnels.includes('bills.out.test'));
    });

    await t.test('alerts reach Slack, Teams, listed names and the mail server, whatever kind a channel claims', async () => {
        const send = async (label, kind, to) => {
            await m.ctl('channel', 'put', '--label', label, '--kind', kind, '--to', to);
            await m.ctl('channel', 'test', '--channel', label);
        };
        for (const [kind, host] of [['slack', NAMES[0]], ['teams', NAMES[1]], ['webhook', 'listed.out.test']]) {
            await send(kind, kind, `https://${host}:${world.web}/`);
            await arrives(host);
        }
        await m.ctl('channel', 'put', '--label', 'mail', '--kind', 'email', '--to', 'ops@corp.test');
        await arrives('mail.out.test');
        await send('unlisted', 'slack', `https://private.out.test:${world.web}/`);
        await m.keeper.waitLine(/alert_not_delivered.*needs https and its host name in the edge's 'allowed'/);
        assert.ok(!tunnels.includes('private.out.test'));
    });

    await t.test('token servers and SSO use the setting, but not loopback, exceptions or a metadata server', async () => {
        writeFileSync(m.file('probed.conf'), m.read('edge.conf').replace(/^smtp = .*/m, 'smtp = smtp://mail.out.test:587')
            + target('here', 'http://127.0.0.2:8000') + target('near', 'http://192.0.2.2:8000')
            + target('own', world.provider, 'proxy = http://127.0.0.1:9')
            + target('entra', world.provider, `entra_tenant = t\nentra_client_id = c\nentra_client_secret_file = ../key\ntoken_url = https://token.out.test:${world.web}/t`)
            + target('metadata', world.provider, `identity = google-metadata\nidentity_url = https://private.out.test:${world.web}`)
            + `[sso corp]\nissuer = https://sso.out.test:${world.web}\nclient_id = c\nclient_secret_file = ../key\norg = ${m.stands.org}\ndomains = corp.test\n`);
        const { stdout, stderr } = await m.type([program('holdfast-edge'), '--check', '--probe', '--config', m.file('probed.conf')], { check: false });
        assert.ok(world.got.includes('token.out.test') && world.got.includes('sso.out.test'), stdout + stderr);
        assert.deepEqual(tunnels.filter((host) => /^(\d|private)/.test(host)), []);
        const said = stdout.replace(/\s+/g, ' ');
        // The probe prints each target when it ends, so their order varies.
        assert.match(said, /ok reachable [^\s]*127\.0\.0\.2/);
        assert.match(said, /ok reachable [^\s]*192\.0\.2\.2/);
        assert.match(said, /at the proxy: .*?in \[provider own\]/);
        assert.match(said, /mail server: the proxy answered with status 403.*?no_proxy/);
    });

    await t.test('a block page is not reported as a rejected key, but a wrong key is', async () => {
        const blocked = (status, form = 0) => `https://blocked.out.test:${world.web}/${status}/${form}`;
        const attempt = (...args) => m.type([m.holdfastctl, ...args, '--config', m.dir, '--json'], { check: false });
        const BLAMES_PROXY = /a web page came in place of the API's answer, so a proxy or firewall may block the host/;
        for (const [name, url] of [['login', blocked(200)], ['walled', blocked(403, 100_000)]]) {
            const { check } = await m.ctl('provider', 'add', name, '--key-file', 'key', '--base-url', url, '--models', `${name}-1`);
            assert.equal(check.result, 'unknown');
            assert.match(check.message, BLAMES_PROXY);
        }
        const tested = await attempt('provider', 'test', 'walled');
        assert.match(tested.stdout + tested.stderr, /key_unchecked[^]*proxy or firewall.*Access denied/);
        // A reverse proxy that checks keys, such as nginx, sends its 401 with a page.
        for (const [status, form] of [[401, 'json'], [403, 'json'], [401, 0]]) {
            const wrong = await attempt('provider', 'add', 'wrong', '--key-file', 'key', '--models', 'wrong-1', '--base-url', blocked(status, form));
            assert.notEqual(wrong.status, 0);
            assert.match(wrong.stdout + wrong.stderr, new RegExp(`refuses the key \\(status ${status}\\)`));
        }

        await m.ctl('provider', 'route', 'walled', '--to', 'walled', '--set', 'price_model=gpt-4o-mini');
        await until('the route', async () => BLAMES_PROXY.test(await m.call('walled')));
        const status = await until('the report', async () => {
            const { stdout } = await attempt('status');
            return stdout.includes('The provider walled') && stdout.includes('proxy or firewall') && stdout;
        });
        assert.doesNotMatch(status, /key_refused|gateway's key/);
        const failed = await until('the row', async () => (await m.ctl('calls', '--failed')).calls.find(({ provider }) => provider === 'walled'));
        assert.deepEqual([failed.tries, Number(failed.cost)], [[{ provider: 'walled', status: 403, cause: 'unreachable' }], 0]);

        const bill = await attempt('reconcile', '--connect', 'anthropic', '--key-file', 'admin.key', '--ours', 'key_1', '--base-url', blocked(403));
        assert.match(bill.stdout + bill.stderr, BLAMES_PROXY);
        writeFileSync(m.file('probed.conf'), m.read('edge.conf') + target('paged', blocked(403))
            + target('entra', world.provider, `entra_tenant = t\nentra_client_id = c\nentra_client_secret_file = ../key\ntoken_url = ${blocked(403)}`));
        const { stdout } = await m.type([program('holdfast-edge'), '--check', '--probe', '--config', m.file('probed.conf')], { check: false });
        const said = stdout.replace(/\s+/g, ' ');
        assert.match(said, /FAILED reachable [^:]*: status 403, a page of HTML, "Access denied" Fix: a proxy or firewall/);
        assert.match(said, /FAILED token [^[]*status 403: a web page came[^[]*Fix: let the edge through the firewall/);
        assert.doesNotMatch(said, /FAILED key accepted/);
    });

    await t.test('a later setup changes the proxy of a running edge, and each error names its cause', async () => {
        await m.run({ HTTPS_PROXY: WITH_LOGIN });
        await m.change('--proxy', 'none');
        assert.doesNotMatch(m.read('edge.conf') + await m.shell('ls holdfast'), /outbound/);
        assert.match(await m.call(), /resolve host ?name; the edge ignores \$HTTPS_PROXY.*set 'proxy' in \[outbound\]/);
        await m.change('--proxy', 'SOCKS5://192.0.2.1/');
        assert.match(m.read('edge.conf'), /^proxy = socks5:\/\/192\.0\.2\.1:1080$/m);
        await m.ctl('channel', 'put', '--label', 'inside', '--kind', 'webhook', '--to', 'https://192.0.2.2:8000/');
        await m.ctl('channel', 'test', '--channel', 'inside');
        await m.keeper.waitLine(/alert_not_delivered.*the address is not allowed/);
        await m.change('--proxy', `ann:wrong@${PROXY}`);
        assert.match(await m.call(), /the proxy answered with status 407/);
        await m.change('--proxy', `ann@${PROXY}`);
        assert.match(JSON.stringify(m.stands), /user has no password/);
        writeFileSync(join(m.home, 'password'), `${PASSWORD}\n`);
        await m.change('--proxy', `http://ann%40corp@${PROXY}`, '--proxy-password-file', 'password');
        assert.match(await m.call(), /set 'extra_ca' in \[outbound\]/);
        await m.change('--extra-ca', world.ca, '--no-proxy', 'out.test');
        assert.match(await m.call(), /resolve host ?name\)/);
        await m.change('--no-proxy', '');
        assert.equal(await m.call(), 'served');
        const before = m.read('edge.conf');
        for (const [flag, value] of [['--proxy', `${WITH_LOGIN}/proxy.pac`], ['--extra-ca', 'password'], ['--proxy-password-file', 'password']]) {
            const { status, stderr } = await m.trySetup([flag, value]);
            assert.deepEqual([status, stderr.includes(flag), m.read('edge.conf')], [2, true, before]);
        }
    });

    await t.test('add-edge and grow pass the setting on', async (sub) => {
        await m.ctl('add-edge', '--host', '127.0.0.9', '--out', 'edges');
        const added = new Inside(sub, world);
        added.key = m.key;
        await added.setup('--join', (await m.shell('echo "$PWD"/edges/*')).trim());
        await added.run();
        assert.equal(await added.call(), 'served');
        await m.ctl('grow', '--hosts', '127.0.0.1,127.0.0.3,127.0.0.4', '--out', 'nodes');
        assert.equal(await m.shell('cat nodes/*/outbound.password'), PASSWORD.repeat(2));
        assert.equal(await m.shell('cat nodes/*/extra-ca.crt'), m.read('extra-ca.crt').repeat(2));
        assert.equal(await m.shell('grep -h "^proxy =" nodes/*/edge.conf'), `proxy = http://ann%40corp@${PROXY}\n`.repeat(2));
    });

    await t.test('the password is only in its own file', async () => {
        assert.equal(await m.shell('grep -rlI Zq7secret holdfast'), 'holdfast/outbound.password\n');
        assert.equal(statSync(m.file('outbound.password')).mode & 0o777, 0o600);
        assert.doesNotMatch(m.said + m.started.map((each) => each.story(Infinity)).join(), /Zq7secret/);
    });

    await t.test('a container takes the variables at each start, and a local server stays direct', async (sub) => {
        const container = new Inside(sub, world);
        await container.setup('--container', '--local-url', 'http://192.0.2.2:8000/v1', '--local-model', 'small', ...FREE_PORTS);
        await container.run({ https_proxy: WITH_LOGIN, SSL_CERT_FILE: world.ca });
        assert.deepEqual([await container.call(), await container.call('small')], ['served', 'served']);
        const update = (url) => container.type([container.holdfastctl, 'price', 'update', '--dry-run', '--from', url, '--config', container.dir],
            { env: { https_proxy: WITH_LOGIN, SSL_CERT_FILE: world.ca }, check: false });
        assert.match((await update(`https://prices.out.test:${world.web}/prices`)).stdout, /fresh/);
        await update('https://192.0.2.2:1/prices');
        assert.ok(!tunnels.includes('192.0.2.2'), 'a download has the exceptions of the edge');
        world.got.length = 0;
        await container.ctl('channel', 'put', '--label', 'chat', '--kind', 'slack', '--to', `https://${NAMES[0]}:${world.web}/`);
        await container.ctl('channel', 'test', '--channel', 'chat');
        await arrives(NAMES[0]);
    });

    await t.test('setup lists the models of a server behind the proxy', async (sub) => {
        const { stdout } = await new Inside(sub, world).trySetup(['--yes', '--provider', 'vllm', '--base-url', `${world.provider}/v1`,
            '--proxy', WITH_LOGIN, '--no-proxy', 'corp.test', '--extra-ca', world.ca, ...FREE_PORTS], {}, true);
        assert.match(stdout, /Proxy +http:\/\/192\.0\.2\.1:3128\n +except for corp\.test\n/);
        const { stderr } = await new Inside(sub, world).trySetup(['--yes', '--provider', 'vllm', '--proxy', WITH_LOGIN, '--extra-ca', world.ca,
            '--base-url', `https://blocked.out.test:${world.web}/403/0`, ...FREE_PORTS]);
        assert.match(stderr.replace(/\s+/g, ' '), /through the proxy: status 403: a web page came/);
    });
});

test('F101_SSL_CERT_FILE_counts_beyond_providers_only_with_outbound', async (t) => {
    const { ca, cert, key } = await makeAuthority(t);
    const asked = new Set();
    const url = `https://localhost:${await listen(t, createServer({ cert: readFileSync(cert), key: readFileSync(key) }, (request, response) => {
        asked.add(request.url.split('/')[1]);
        response.writeHead(401).end();
    }))}`;
    const m = new Machine(t, `${url}/provider`);
    await m.setup(...FREE_PORTS);
    await m.run();
    writeFileSync(m.file('secret'), ADMIN_KEY);
    async function reachedWith(section) {
        appendFileSync(m.file('edge.conf'), section);
        await m.shell(`holdfast-edge --check --probe --config holdfast/edge.conf || true
            holdfastctl reconcile --config holdfast --connect openai --key-file holdfast/secret --ours key_1 --base-url ${url}/bills || true`,
        { SSL_CERT_FILE: ca });
        return [...asked].sort();
    }
    const sso = `[sso corp]\nissuer = ${url}/sso\nclient_id = c\nclient_secret_file = secret\norg = ${m.stands.org}\ndomains = corp.test\n`;
    assert.deepEqual(await reachedWith(sso), ['provider']);
    assert.deepEqual(await reachedWith('[outbound]\nproxy = http://127.0.0.1:9\n'), ['bills', 'provider', 'sso']);
});
