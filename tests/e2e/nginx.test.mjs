// SPDX-License-Identifier: Apache-2.0
// The shipped recipe tools/packaging/nginx/holdfast.conf, in real nginx in front of an edge. Only what a user
// changes is changed: names, ports and certificates. HOLDFAST_NGINX names another nginx than the installed one.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import test, { after } from 'node:test';
import OpenAI from 'openai';
import { makeAuthority } from './lib/authority.mjs';
import { Cluster } from './lib/cluster.mjs';
import { BROWSER, WITH_DASHBOARD, launchBrowser, titled, visit } from './lib/dashboard.mjs';
import { acts, startFronts } from './lib/fronts.mjs';
import { skipWithoutNginx, startSite } from './lib/nginx.mjs';
import { freePorts, root, trust } from './lib/place.mjs';
import { Program, run } from './lib/process.mjs';
import { Scim } from './lib/scim.mjs';
import { Tenant, chat, closingComment, importPrices, post, priced, readLog } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const CLIENT = '127.0.0.7'; // another address than nginx's own

/** Passes TCP on to a port. cut() ends each connection at once, as an edge that dies does. */
async function startRelay(t, port) {
    const open = new Set();
    const server = createServer({ noDelay: true }, (socket) => {
        const pair = [socket, connect({ port, host: '127.0.0.1', noDelay: true })];
        pair.forEach((one, i) => {
            open.add(one);
            one.on('error', () => pair[1 - i].destroy()).on('close', () => open.delete(one)).pipe(pair[1 - i]);
        });
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const cut = () => open.forEach((socket) => socket.destroy());
    t.after(() => {
        server.close();
        cut();
    });
    return { port: server.address().port, cut };
}

const startRecipe = (t, { port, api, web, authority }) => startSite(t, readFileSync(join(root, 'tools/packaging/nginx/holdfast.conf'), 'utf8')
    .replace(/\/etc\/\S+fullchain.pem/g, authority.cert).replace(/\/etc\/\S+privkey.pem/g, authority.key)
    .replaceAll('listen 443', `listen 127.0.0.1:${port}`).replace(':7406;', `:${api};`).replace(':7480;', `:${web};`)
    .replace('server_name llm.example.com', 'server_name 127.0.0.1').replace('server_name holdfast.example.com', 'server_name localhost'));

test('nginx_in_front', { skip: skipWithoutNginx }, async (t) => {
    const cluster = Cluster.make({ after }, { ...WITH_DASHBOARD, initArgs: [...WITH_DASHBOARD.initArgs, '--plain-http'] });
    await cluster.startMock();
    let act = null;
    const received = [];
    const front = await startFronts(t, cluster.providerUrl, (name, body) => received.push(body) && act);
    cluster.providerUrl = front('only');
    await cluster.init();
    const [port] = await freePorts(1);
    const [url, webUrl] = [`https://127.0.0.1:${port}`, `https://localhost:${port}`];
    const conf = join(cluster.dir, 'edge-1.conf');
    writeFileSync(conf, readFileSync(conf, 'utf8').replace('[edge]', '[edge]\ntrusted_proxies = 127.0.0.1\nmax_body = 8000000').replace(/^url = .*/m, `url = ${webUrl}`));
    await cluster.startAll();
    await importPrices(cluster, { 'flat': priced({ input_cost_per_request: '0.01' }), 'a/b': priced({ input_cost_per_request: '0.01' }) });
    const tenant = await Tenant.create(cluster, 'acme', { deposit: '100' });
    const { api_key: apiKey } = await tenant.key('any');
    const { admin_token: token } = await tenant.ctl('token', 'create', '--label', 'boss');
    const authority = await makeAuthority(t);
    trust(authority.ca);
    const relay = await startRelay(t, Number(new URL(cluster.edgeUrl(1)).port));
    const nginx = await startRecipe(t, { port, api: relay.port, web: new URL(cluster.made.web).port, authority });

    const curlArgs = (address, ...args) => ['-sSN', '--noproxy', '*', '--cacert', authority.ca, '--interface', CLIENT, '-4', '--http2', '--tlsv1.3',
        '-H', 'content-type: application/json', '-H', 'x-forwarded-for: 192.0.2.66', ...args, address];
    const callArgs = (body, key = apiKey) => {
        writeFileSync(join(cluster.dir, 'body.json'), JSON.stringify(body));
        return curlArgs(`${url}/v1/chat/completions`, '-i', '-H', `authorization: Bearer ${key}`, '--data-binary', `@${join(cluster.dir, 'body.json')}`);
    };
    const curl = async (...args) => (await run('curl', callArgs(...args))).stdout;
    /** The provider's side of the next call. */
    const nextCall = () => new Promise((resolve) => {
        act = (call) => {
            act = null;
            resolve(call);
        };
    });
    const piece = (content) => `data: ${JSON.stringify({ choices: [{ index: 0, delta: { content } }] })}\n\n`;

    await t.test('tls_1_3_and_http_2_with_approved_algorithms_only', async () => {
        const { stdout, stderr } = await run('curl', ['-v', ...callArgs(chat('flat'))]);
        assert.match(stderr, /SSL connection using TLSv1.3 \/ TLS_AES_/);
        assert.match(stdout, /^HTTP\/2 200[^]*x-holdfast-request-cost: 0.01/);
        for (const args of [['--tls13-ciphers', 'TLS_CHACHA20_POLY1305_SHA256'], ['--curves', 'X25519']]) {
            assert.equal((await run('curl', [...args, ...callArgs(chat('flat'))], { check: false })).status, 35, args[1]);
        }
        const openai = new OpenAI({ baseURL: `${url}/v1`, apiKey, maxRetries: 0 });
        assert.equal((await openai.models.retrieve('a/b')).id, 'a/b');
        assert.ok((await Array.fromAsync(await openai.chat.completions.create(chat('flat', { stream: true })))).length > 2);
    });

    await t.test('each_event_arrives_before_the_next_is_sent', async () => {
        const coming = nextCall();
        const client = new Program('curl', callArgs(chat('flat', { stream: true })));
        const { res } = await coming;
        res.writeHead(200, { 'content-type': 'text/event-stream' });
        for (const word of ['one', 'two', 'three']) {
            res.write(piece(word));
            await client.waitLine(new RegExp(`"${word}"`));
        }
        res.end('data: {"choices":[],"usage":{"prompt_tokens":1,"completion_tokens":3}}\n\ndata: [DONE]\n\n');
        assert.equal((await client.exited).code, 0);
        assert.equal(Number(closingComment(`${client.lines.join('\n')}\n`).cost), 0.01);
    });

    await t.test('large_bodies_pass_without_a_file_and_the_edge_names_its_limit', async () => {
        const text = 'word '.repeat(1_000_000);
        assert.match(await curl(chat('flat', { text })), /^HTTP\/2 200/);
        assert.equal(received.at(-1).messages[0].content.length, text.length);
        assert.match(await curl(chat('flat', { text: text + text })), /^HTTP\/2 413[^]*max_body/);
        assert.match(await curl(chat('flat', { text }), 'no-key'), /^HTTP\/2 401/);
        assert.deepEqual(nginx.lines.filter((line) => line.includes('temporary file')), []);
    });

    await t.test('a_call_outlasts_the_timeout_of_nginx', async () => {
        assert.match(await curl(chat('flat', { metadata: { mock_latency_ms: '600' } })), /^HTTP\/2 200/);
    });

    await t.test('a_client_that_leaves_ends_the_call', async () => {
        const coming = nextCall();
        const client = new Program('curl', callArgs(chat('flat', { stream: true, max_tokens: 10000 })));
        const { res } = await coming;
        res.writeHead(200, { 'content-type': 'text/event-stream' }).write(piece('one'));
        await client.waitLine(/"one"/);
        await client.end();
        await until('the provider to see the end', () => res.destroyed);
        await tenant.quiet();
    });

    await t.test('a_post_is_sent_once_when_a_kept_connection_breaks', async () => {
        await curl(chat('flat')); // nginx keeps its connection
        const coming = nextCall();
        const answer = post(url, apiKey, chat('flat', { text: 'only once' }));
        const call = await coming;
        relay.cut();
        assert.equal((await answer).status, 502);
        acts.answer()(call);
        await tenant.quiet();
        assert.equal(received.filter((body) => body.messages?.[0].content === 'only once').length, 1);
    });

    await t.test('the_clients_address_reaches_the_log_the_audit_trail_and_the_limit_for_each_sender', async () => {
        await run('curl', curlArgs(`${webUrl}/admin/v1/org/resume`, '--fail', '-H', `authorization: Bearer ${token}`, '-d', '{}'));
        assert.equal((await tenant.ctl('audit', '--latest')).audit[0].ip, CLIENT);
        const reserve = (await readLog(cluster, 1)).commands.find(({ command }) => command.command === 'reserve');
        assert.match(JSON.stringify(reserve.command), new RegExp(`${CLIENT}|7f000007`));

        // A sender may have 32 admin requests under way. They wait while the node is stopped.
        const unknown = token.slice(0, -8) + [...token.slice(-8)].reverse().join('');
        const whoami = (localAddress) => request(`${webUrl}/admin/v1/whoami`, { localAddress, family: 4, agent: false, headers: { authorization: `Bearer ${unknown}` } }).end();
        const status = async (sent) => (await once(sent, 'response'))[0].resume().statusCode;
        const waiting = [];
        cluster.nodes.get(1).signal('SIGSTOP');
        try {
            waiting.push(...Array.from({ length: 33 }, () => status(whoami(CLIENT))));
            assert.equal(await Promise.race(waiting), 429);
            const other = whoami('127.0.0.8');
            waiting.push(status(other));
            await once(other, 'finish');
            assert.equal(await status(whoami(CLIENT)), 429);
        } finally {
            cluster.nodes.get(1).signal('SIGCONT');
        }
        assert.equal((await Promise.all(waiting)).at(-1), 401, 'another client is not affected');
    });

    await t.test('scim_passes', async () => {
        await tenant.ctl('member', 'invite', '--email', 'owner@example.com', '--mail', 'no'); // the ledger learns the vault
        const scim = new Scim({ ...await tenant.ctl('token', 'create', '--label', 'idp', '--role', 'scim'), scim_url: `${webUrl}/scim/v2` });
        const { id, meta } = await scim.create('ann@example.com');
        assert.deepEqual([meta.location, await scim.find('userName eq "ann@example.com"')], [`${scim.url}/Users/${id}`, [id]]);
        assert.equal((await scim.turn(id, false)).active, false);
        await scim.gets(204, 'DELETE', `/Users/${id}`);
    });

    await t.test('the_dashboard_works', { skip: !existsSync(BROWSER) && 'chromium is not installed' }, async () => {
        const browser = await launchBrowser();
        t.after(() => browser.close());
        const page = await (await browser.newContext({ ignoreHTTPSErrors: true })).newPage();
        await page.goto(webUrl);
        await page.getByLabel(/token/i).fill(token);
        await page.getByRole('button', { name: /sign in/i }).click();
        await titled(page, 'Overview');
        await visit(page, 'API keys');
        await page.getByText('any', { exact: true }).first().waitFor();
        assert.equal(await page.evaluate(() => performance.getEntriesByType('navigation')[0].nextHopProtocol), 'h2');
        assert.deepEqual((await page.context().cookies()).map(({ name, secure }) => [name, secure]), [['__Host-holdfast', true]]);
    });
});
