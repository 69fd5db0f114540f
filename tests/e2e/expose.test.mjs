// SPDX-License-Identifier: Apache-2.0
// `holdfastctl expose` opens the API and the dashboard: with the CA of setup, with the operator's certificate, and
// behind nginx under a path. The address 127.0.0.9 stands for the machine's name.
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import Anthropic from '@anthropic-ai/sdk';
import { makeAuthority } from './lib/authority.mjs';
import { launchBrowser, titled, visit } from './lib/dashboard.mjs';
import { skipWithoutNginx, startSite } from './lib/nginx.mjs';
import { startProvider } from './lib/oidc.mjs';
import { freePorts, program, root, trust } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { MailRelay, setUpMail } from './lib/receivers.mjs';
import { certificateIn, handshake, replace } from './lib/reload.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY, childrenOf, startMock } from './lib/set-up.mjs';
import { until } from './lib/wait.mjs';

const HOST = '127.0.0.9', NAME = 'llm.example.test';
const mock = await startMock({ after });
const machine = new Machine({ after }, mock, { OPENAI_API_KEY: PROVIDER_KEY, ANTHROPIC_API_KEY: PROVIDER_KEY });
await machine.setup(...FREE_PORTS);
const keeper = await machine.run();
const first = await machine.ctl('expose', '--show');
const [apiPort, webPort] = [first.api_url, first.url].map((url) => new URL(url).port);

const text = (name) => readFileSync(machine.file(name), 'utf8');
const tryCtl = (...args) => run(program('holdfastctl'), [...args, '--config', machine.dir], { env: machine.env, check: false, deadlineMs: 90_000 });
const check = () => run(program('holdfast-edge'), ['--config', machine.file('edge.conf'), '--check']);
const expose = (...args) => machine.ctl('expose', ...args);
const serves = async (baseUrl) => assert.equal((await machine.call(undefined, {}, baseUrl)).status, 200);

/** The commands for providers call the dashboard's port, also if this machine cannot resolve its name. */
const listsProviders = async () => assert.deepEqual((await machine.ctl('provider', 'list')).providers.map(({ name }) => name).sort(), ['anthropic', 'openai']);

/** Runs grow on a copy of the configuration, which must keep its URLs. Returns the folder for machine 2. */
async function growCopy(name) {
    const dir = join(machine.home, name);
    await machine.shell(`mkdir -p ${dir}/data && tar -C ${machine.dir} --exclude=./data -c . | tar -C ${dir} -x
        holdfastctl grow --dir ${dir} --hosts 127.0.0.1,127.0.0.2,127.0.0.3 --open-edge --out ${dir}-out`);
    assert.equal(readFileSync(join(dir, 'edge.conf'), 'utf8'), text('edge.conf'));
    assert.equal(readFileSync(join(dir, 'ctl.conf'), 'utf8'), text('ctl.conf'));
    const second = `${dir}-out/machine-2`, here = await expose('--show');
    const there = JSON.parse(await machine.shell(`holdfastctl expose --show --json --dir ${second}`));
    assert.deepEqual([there.url, there.api_url], [here.url, here.api_url]);
    return second;
}

test('a_wrong_plan_changes_nothing', async (t) => {
    const [mine, other] = [await makeAuthority(t, { names: 'DNS:*.example.test' }), await makeAuthority(t)];
    const before = [text('edge.conf'), text('ctl.conf'), childrenOf(keeper.pid)];
    const local = ['--listen', HOST];
    for (const [args, message] of [
        [[], /one of --host NAME, --proxy URL/],
        [['--host', `https://${NAME}`, ...local], /without https:/],
        [['--host', NAME, '--cert', mine.cert], /--cert needs --key/],
        [['--host', `a.${NAME}`, ...local, '--cert', mine.cert, '--key', mine.key], /does not include the name a\.llm/],
        [['--host', NAME, ...local, '--cert', mine.cert, '--key', other.key], /is not the key/],
        [['--off', '--port', webPort], /must differ/],
        [['--off', '--port', new URL(machine.env.OPENAI_BASE_URL).port], /the port is in use/],
        [['--proxy', `http://${NAME}`], /expected https:/],
        [['--proxy', `https://${NAME}:x`], /expected https:/],
        [['--proxy', `https://${NAME}/a;b`], /the path may have/],
        [['--proxy', `https://${NAME}/a/../b`], /the path may have/],
        [['--proxy', `https://${NAME}`, '--api-url', `https://${NAME}:443/`], /must differ/],
        [['--proxy', `https://${NAME}`, ...local], /--trusted-proxies/],
        [['--proxy', `https://${NAME}`, '--trusted-proxies', 'nginx'], /nothing was changed[^]*trusted_proxies/],
    ]) {
        assert.match((await tryCtl('expose', ...args)).stderr, message);
    }
    assert.deepEqual([text('edge.conf'), text('ctl.conf'), childrenOf(keeper.pid)], before);
});

test('with_the_ca_of_setup', async () => {
    const args = ['--host', NAME, '--listen', HOST], node = childrenOf(keeper.pid)['holdfast-ledger'];
    const made = await expose(...args);
    assert.deepEqual([made.url, made.base_url, made.edge], [`https://${NAME}:${webPort}`, `https://${NAME}:${apiPort}/v1`, 'restarted']);
    trust(made.ca_file);
    await serves(`${made.local_api_url}/v1`);
    assert.match(await machine.shell(`curl -fsS --noproxy '*' --cacert ${made.ca_file} --connect-to ::${HOST}: ${made.url}`), /<title>/);
    assert.ok((await machine.ctl('web')).link.startsWith(`${made.url}/#/join/`));
    await listsProviders();
    assert.equal((await expose('--show')).ca, text('certs/web-ca.crt'));
    assert.doesNotMatch((await check()).stderr, /does not include the name/);

    const children = childrenOf(keeper.pid);
    assert.equal((await expose(...args)).edge, 'reloaded');
    assert.deepEqual(childrenOf(keeper.pid), { ...children, 'holdfast-ledger': node });
    assert.equal(certificateIn(join(await growCopy('private'), 'certs/edge-2-web.crt')).checkHost(NAME), NAME);
});

test('F102 holdfastctl mail keeps only settings that have sent a test, and the running edge uses them', async (t) => {
    const password = 'a "long" pass; #word', file = join(machine.home, 'password');
    const relay = await MailRelay.start(t, machine, { user: 'holdfast', password });
    const original = text('edge.conf');
    t.after(() => replace(machine.file('edge.conf'), original));
    const ofGuide = setUpMail.trim().split(/[\s\\]+/).slice(2);
    const mail = (server, ...more) => tryCtl(...ofGuide.map((word) => (word.startsWith('smtp:') ? server : word)), ...more);
    const testOnly = () => tryCtl('mail', '--to', 'again@example.com');
    writeFileSync(file, 'wrong\n');
    assert.match((await mail(relay.url, '--password-file', file)).stderr, /not sent.*certificate/s);
    replace(machine.file('edge.conf'), original.replace('[courier]\n', '$&ca = certs/web-ca.crt\n'));

    const state = () => [text('edge.conf'), readdirSync(machine.dir)];
    const before = state(), children = childrenOf(keeper.pid);
    assert.match((await testOnly()).stderr, /no mail server is set up/);
    for (const [args, cause] of [
        [['127.0.0.1:9'], /expected smtp:/],
        [['smtp://ann:secret@127.0.0.1:9'], /must not contain a login/],
        [[`${relay.url}\nsmtp_plain = true`], /--server/],
        [[relay.url], /give --password-file/],
        [['smtp://127.0.0.1:9', '--password-file', file], /nothing was changed.*connect/s],
        [[relay.url, '--password-file', file], /answered 535 to the login/],
    ]) {
        assert.match((await mail(...args)).stderr, cause);
    }
    assert.deepEqual(state(), before);

    writeFileSync(file, `${password}\r\n`);
    const done = await mail(relay.url, '--password-file', file);
    assert.match(done.stdout, /edge:? +reloaded/, done.stderr);
    assert.equal(statSync(machine.file('smtp.password')).mode & 0o777, 0o600);
    assert.equal((await testOnly()).status, 0);
    assert.deepEqual(relay.mails.map(({ to }) => to).flat(), ['you@example.com', 'again@example.com']);
    await until('a courier with the mail server', async () => (await machine.ctl('status')).courier === 'ok');
    await machine.ctl('member', 'invite', '--email', 'new@example.com', '--role', 'member');
    assert.match((await relay.mailTo('new@example.com')).text, /browser may warn about the certificate/);
    assert.deepEqual(childrenOf(keeper.pid), children);
    assert.equal((await machine.ctl('org', 'show')).refusal_mail, true);
});

test('a_url_that_was_changed_by_hand_is_noticed', async () => {
    const conf = text('edge.conf');
    assert.equal((await tryCtl('web')).stderr, '');
    replace(machine.file('edge.conf'), conf.replaceAll(NAME, 'other.example.test'));
    assert.match((await check()).stderr, /\[web\] cert: \S+ does not include the name other\.example\.test[^]*\[tls\] cert: \S+ does not include the name other/);
    assert.match((await tryCtl('member', 'invite', '--email', 'ann@example.com', '--role', 'member')).stderr, /links lead to https:..llm.*edge.conf has https:..other/);
    replace(machine.file('edge.conf'), conf);
});

test('with_the_certificate_of_the_operator_and_its_renewal', async (t) => {
    for (const edge of ['restarted', 'reloaded']) {
        const { cert, key } = await makeAuthority(t, { names: 'DNS:*.example.test' });
        const made = await expose('--host', NAME, '--cert', cert, '--key', key);
        assert.deepEqual([made.edge, made.ca_file, made.local_api_url], [edge, undefined, `https://${NAME}:${apiPort}`]);
        for (const port of [apiPort, webPort]) {
            await until('the new certificate', async () => (await handshake(`${HOST}:${port}`, { host: HOST })).serial === certificateIn(cert).serialNumber);
        }
        await listsProviders();
    }
    assert.equal(readFileSync(join(await growCopy('public'), 'certs/public.pem'), 'utf8'), text('certs/public.pem'));
});

test('F101_an_added_edge_takes_the_certificate_of_the_operator', async (t) => {
    const host = '127.0.0.1', [port] = await freePorts(1), added = new Machine(t, mock);
    const { folder } = await machine.ctl('add-edge', '--port', String(port), '--out', machine.home);
    await added.setup('--join', folder);
    await added.shell(`sed -i /^drain_delay_ms/d ${added.file('edge.conf')}`);
    await added.run();
    await assert.rejects(added.ctl('expose', '--host', NAME), /has no \[web\]/);
    for (const edge of ['restarted', 'reloaded']) {
        const { ca, cert, key } = await makeAuthority(t, { names: `DNS:${NAME}` });
        const made = await added.ctl('expose', '--host', NAME, '--listen', host, '--cert', cert, '--key', key);
        assert.deepEqual([made.edge, made.url, made.base_url], [edge, undefined, `https://${NAME}:${port}/v1`]);
        await until('the new certificate', () => added.shell(`curl -fsS --noproxy '*' --cacert ${ca} --connect-to ::${host}: ${made.api_url}/readyz`));
    }
    for (const name of ['edge.conf', 'ctl.conf']) {
        assert.doesNotMatch(readFileSync(added.file(name), 'utf8'), /^\[web\]/m);
    }
});

test('behind_nginx_under_a_path', { skip: skipWithoutNginx }, async (t) => {
    const { ca, cert, key } = await makeAuthority(t), [port] = await freePorts(1), corp = await startProvider(t);
    const url = `https://127.0.0.1:${port}/tools/holdfast`;
    corp.accounts.bob = { email: 'bob@example.com', email_verified: true, groups: ['staff'] };
    appendFileSync(machine.file('edge.conf'), corp.section(`url = ${url}`, `org = ${machine.stands.org}\nlabel = Corp\nadmin = groups:staff`));
    const made = await expose('--proxy', `${url}/`, '--cert', cert, '--key', key);
    assert.deepEqual([made.url, made.base_url, made.local_api_url], [url, `${url}/api/v1`, first.api_url]);
    assert.match(made.next.join(), /redirect URI/);
    await listsProviders();
    await startSite(t, text('nginx.conf'));
    trust(ca);
    await serves(made.base_url);
    await growCopy('proxied');

    const found = await (await fetch(`${made.api_url}/.well-known/oauth-authorization-server`)).json();
    const grant = await (await fetch(found.device_authorization_endpoint, { method: 'POST' })).json();
    assert.deepEqual([found.issuer, grant.verification_uri.split('?')[0]], [made.api_url, `${url}/#/terminal`]);

    const { batches } = new Anthropic({ baseURL: made.api_url, apiKey: machine.key, maxRetries: 0 }).messages;
    const params = { model: 'claude-haiku-4-5', max_tokens: 5, messages: [{ role: 'user', content: 'Hello' }] };
    const { id } = await batches.create({ requests: [{ custom_id: 'a', params }] });
    const results = await until('the end of the batch', async () => (await batches.retrieve(id)).results_url);
    assert.equal(results, `${made.base_url}/messages/batches/${id}/results`);

    const shipped = readFileSync(join(root, 'tools/packaging/nginx/holdfast.conf'), 'utf8');
    const directives = shipped.match(/(?<=^ +)(proxy_(?!pass)|ssl_(?!cert)|gzip|client_)[^;]*;/gm);
    assert.deepEqual(directives.filter((line) => !text('nginx.conf').includes(line)), []);

    const env = { SSL_CERT_FILE: ca, HOLDFAST_SESSION_FILE: join(machine.home, 'session') };
    const { link } = await machine.ctl('member', 'invite', '--email', 'cy@example.com', '--role', 'admin');
    const said = await machine.shell(`holdfastctl login --link '${link}' >&2; holdfastctl key list --url '${url}/#/keys'; holdfastctl logout`, env);
    assert.match(said, /first/);
    await machine.shell(`holdfastctl heads --url ${first.url}/ignored/without/a/proxy`);

    const browser = await launchBrowser(), outside = [];
    t.after(() => browser.close());
    const page = await (await browser.newContext({ ignoreHTTPSErrors: true })).newPage();
    page.on('request', (request) => [url, corp.issuer].some((base) => request.url().startsWith(base)) || outside.push(request.url()));
    await page.goto(url);
    await page.getByRole('button', { name: /Corp/ }).click();
    await page.getByLabel('Account').fill('bob');
    await page.getByRole('button', { name: 'Continue' }).click();
    await titled(page, 'Overview');
    await visit(page, 'API keys');
    await page.getByText('first', { exact: true }).first().waitFor();
    const cookies = (await page.context().cookies()).filter(({ domain }) => domain === '127.0.0.1');
    assert.deepEqual(cookies.map(({ name, path }) => [name, path]), [['__Secure-holdfast', '/tools/holdfast/']]);
    await page.getByRole('button', { name: 'Sign out' }).click();
    await page.getByRole('button', { name: /Corp/ }).waitFor();
    assert.deepEqual(outside, []);
    replace(machine.file('edge.conf'), text('edge.conf').replace(/\[sso corp\][^[]*/, ''));
});

test('behind_nginx_under_two_names', { skip: skipWithoutNginx }, async (t) => {
    const { ca, cert, key } = await makeAuthority(t), [port] = await freePorts(1);
    const made = await expose('--proxy', `https://localhost:${port}`, '--api-url', `https://127.0.0.1:${port}`, '--cert', cert, '--key', key);
    await startSite(t, text('nginx.conf'));
    trust(ca);
    await serves(made.base_url);
    assert.equal((await fetch(`${made.url}/admin/v1/sign-in/methods`)).status, 200);
});

test('off_serves_only_this_machine_again', async () => {
    await expose('--off');
    assert.deepEqual(await expose('--show'), first);
    assert.doesNotMatch(text('edge.conf'), /^(trusted_proxies|api_url|\[tls\])/m);
    await serves(first.base_url);
});

test('F113 expose fails if the hand-over does, and the edge keeps serving', async () => {
    const { status, stderr } = await tryCtl('expose', '--off', '--port', new URL(mock).port, '--force');
    assert.match(stderr, /the edge still has its old settings/);
    assert.equal(status, 3);
    await serves(first.base_url);
    await expose('--off', '--port', apiPort, '--force');
    await serves(first.base_url);
});
