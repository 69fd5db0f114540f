// SPDX-License-Identifier: Apache-2.0
// F20: alerts reach their receivers, at least once and with the same id each time, whatever fails. The
// receivers are a real mail relay and an HTTPS server on loopback.
import assert from 'node:assert/strict';
import { copyFileSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Webhook } from 'standardwebhooks';
import { Cluster } from './lib/cluster.mjs';
import { freePorts, program, root } from './lib/place.mjs';
import { Program, run } from './lib/process.mjs';
import { WebReceiver, addCourier, addReceivers, environment, firstAlert, receiver, startReceivers, type } from './lib/receivers.mjs';
import { Tenant, chat, importPrices, post, priced } from './lib/tenant.mjs';
import { together } from './lib/together.mjs';
import { until } from './lib/wait.mjs';

// The time for one attempt. It is long, so that a busy machine does not cut a delivery short. The lease lasts
// three times as long, so tests that wait for the end of an attempt or a lease take the short one.
const [TIMEOUT_MS, SHORT_MS] = [10_000, 3000];

const { test, run: runTests } = together('the courier', 4);

/** A cluster whose edges all have a courier, an org, and the receivers. */
async function start(t, { name = 'acme', edges = 1, timeoutMs = TIMEOUT_MS } = {}) {
    const cluster = Cluster.make(t, { nodes: 1, edges, env: environment });
    await cluster.init();
    await cluster.startNode(1);
    await cluster.leader();
    const receivers = await startReceivers(t, cluster);
    for (let n = 1; n <= edges; n++) {
        addCourier(cluster, n, receivers, timeoutMs);
        await cluster.startEdge(n);
    }
    return { cluster, ...receivers, org: await Tenant.create(cluster, name, { deposit: '1' }) };
}

const channel = (org, kind, to, ...args) => org.ctl('channel', 'put', '--kind', kind, '--to', to, ...args);
const sendTest = (org, { channel: number }) => org.ctl('channel', 'test', '--channel', String(number));
/** How often each alert has arrived. */
const counts = (got) => Object.values(Object.groupBy(got.flatMap(({ json }) => json.alerts), ({ id }) => id)).map((same) => same.length);

test('F20_an_address_gets_a_code_first_and_alerts_once_it_is_confirmed', async (t) => {
    const { relay, org } = await start(t, { name: 'acme & <sons>' });
    const ops = await channel(org, 'email', 'ops@example.com');
    assert.equal(ops.to, 'o***@example.com');
    const first = await relay.mailTo('ops@example.com');
    const [, code] = /^Code: (\S+)/m.exec(first.text);
    assert.ok(first.secure, 'sent over TLS');
    assert.equal(first.user, 'holdfast');
    assert.equal(first.from, 'alerts@example.com');
    assert.equal(first.fields['auto-submitted'], 'auto-generated');
    assert.ok(first.html.includes(code) && first.html.includes('acme &amp; &lt;sons&gt;'));

    await sendTest(org, ops); // an address that is not confirmed gets its code again, and no alert
    const again = await relay.mailTo('ops@example.com', (mail) => mail !== first);
    assert.ok(again.text.includes(code));
    const confirm = (text) => org.tryCtl('channel', 'confirm', '--channel', String(ops.channel), '--code', text);
    assert.equal((await confirm('aaaaa-aaaaa')).status, 1);
    assert.equal((await confirm(code)).status, 0);
    await sendTest(org, ops);
    const alert = await relay.mailTo('ops@example.com', (mail) => !/^Code:/m.test(mail.text));
    assert.match(alert.text, /^Test: alerts of acme & <sons> arrive here\r\n/);
    assert.equal(relay.mails.length, 3);
    const { channels: [shown] } = await org.ctl('channel', 'list');
    assert.deepEqual([shown.to, shown.confirmed], ['o***@example.com', true]);
});

test('F20_the_documented_commands_reach_every_kind_of_channel', async (t) => {
    const { cluster, web, org } = await start(t);
    writeFileSync(join(cluster.dir, 'slack-url.txt'), `${web.url('/slack')}\n`);
    writeFileSync(join(cluster.dir, 'teams-url.txt'), web.url('/teams'));
    const said = await type(cluster, addReceivers.replace('https://hooks.example.com/holdfast', web.url('/hook')));
    const [, secret] = /^secret +(\S+)$/m.exec(said.stdout);
    const [slack] = await web.wait('/slack');
    assert.equal(slack.json.blocks[0].text.text, 'Test: alerts of acme arrive here');
    await sendTest(org, { channel: 3 });
    const [teams] = await web.wait('/teams');
    assert.equal(teams.json.attachments[0].content.body[0].inlines[0].text, 'Test: alerts of acme arrive here');
    await sendTest(org, { channel: 4 });
    const [hooked] = await web.wait('/hook');
    const webhook = new Webhook(secret);
    assert.equal(webhook.verify(hooked.body, hooked.headers).id, hooked.id);
    assert.throws(() => webhook.verify(`${hooked.body} `, hooked.headers), /No matching signature/);
    assert.throws(() => webhook.verify(hooked.body, { ...hooked.headers, 'webhook-id': 'another' }), /No matching signature/);
    assert.deepEqual([hooked.json.alerts[0].kind, hooked.json.alerts[0].org], ['test', org.org]);
    assert.equal(web.got.length, 3);
});

test('F20_a_mail_says_what_is_spent_until_when_and_what_to_do', async (t) => {
    const { cluster, relay, org } = await start(t);
    await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001' }) });
    await channel(org, 'email', 'ann@example.com', '--label', 'finance');
    const [, code] = /^Code: (\S+)/m.exec((await relay.mailTo('ann@example.com')).text);
    await org.ctl('channel', 'confirm', '--channel', 'finance', '--code', code);
    await org.ctl('team', 'create', '--name', 'research');
    const { api_key: key } = await org.key('ci', '--team', 'research');
    const budget = await org.budget('team', 'research', '0.002', '--window', 'monthly', '--alert-at', '50');
    assert.equal((await post(cluster.edgeUrl(1), key, chat('flat'))).status, 200);
    const { text } = await relay.mailTo('ann@example.com', ({ text }) => !/^Code:/m.test(text));
    assert.match(text, /^Team research: 50% of the monthly budget is spent\r\n/);
    assert.match(text, /^Calls still work. Once \$0.002 is spent, they are refused. /m);
    assert.match(text, /ask an administrator to raise this budget\./);
    assert.match(text, /^Spent: \$0.001 of \$0.002\r\nResets: 1 \w{3} \d{4}, 00:00 UTC\r\n/m);

    // There is no dashboard to link to.
    const [, command] = /^Command: holdfastctl (.*) AMOUNT\r$/m.exec(text);
    await type(cluster, `holdfastctl ${command} 3`);
    assert.equal((await org.ctl('budget', 'show', '--budget', `${budget}`)).raised, '3.00');
    await org.budget('env', '*', '0.002', '--alert-at', '50');
    await post(cluster.edgeUrl(1), (await org.key('web', '--env', 'prod')).api_key, chat('flat'));
    const ofEnv = await relay.mailTo('ann@example.com', (mail) => mail.text.startsWith('Env prod'));
    assert.match(ofEnv.text, /add\s+--name\s+NAME/);
});

test('F20_the_recipe_brings_a_first_alert', async (t) => {
    const { cluster, web, org } = await start(t);
    await importPrices(cluster, { flat: priced({ input_cost_per_request: '0.001' }) });
    await channel(org, 'webhook', web.url('/hook'));
    await type(cluster, firstAlert.before);
    assert.equal((await post(cluster.edgeUrl(1), (await org.key('k')).api_key, chat('flat'))).status, 200);
    const [{ json }] = await web.wait('/hook');
    assert.deepEqual(json.alerts.map(({ label, percent }) => [label, percent]), [['first-alert', 100]]);
    assert.match((await type(cluster, firstAlert.after)).stdout, /first-alert/);
});

test('F20_the_documented_receiver_takes_signed_messages_and_no_others', async (t) => {
    const { cluster, org } = await start(t);
    const [port] = await freePorts(1);
    const url = `http://127.0.0.1:${port}`;
    const { secret } = await channel(org, 'webhook', url, '--label', 'hook');
    symlinkSync(join(root, 'tests/e2e/node_modules'), join(cluster.dir, 'node_modules'));
    writeFileSync(join(cluster.dir, 'receive.mjs'), receiver);
    const listener = new Program(process.execPath, ['receive.mjs'], { cwd: cluster.dir, env: { PORT: port, WEBHOOK_SECRET: secret } });
    t.after(() => listener.end());
    await listener.waitLine(/^port/);
    await sendTest(org, { channel: 'hook' });
    await listener.waitLine(/^\S+ Test: alerts of acme arrive here/);
    assert.equal((await fetch(url, { method: 'POST', body: '{"alerts":[]}' })).status, 401);
});

test('F20_what_was_given_up_is_shown_and_sent_again_by_name', async (t) => {
    const { web, org } = await start(t);
    await channel(org, 'webhook', web.url('/hook'), '--label', 'hook');
    await channel(org, 'webhook', web.url('/other'), '--label', 'other');
    const outbox = async () => (await org.ctl('outbox', 'list')).items;
    for (const path of ['/hook', '/other']) {
        web.answers.set(path, (response) => response.writeHead(410).end());
        await sendTest(org, { channel: path.slice(1) });
    }
    const dead = await until('two dead items', async () => {
        const items = await outbox();
        return items.filter(({ state }) => state === 'dead').length === 2 && items;
    });
    assert.deepEqual(dead.map(({ to, alert, why }) => [to, alert, why]),
        ['hook', 'other'].map((to) => [to, 'test', 'the receiver answered with status 410']));
    web.answers.clear();
    assert.equal((await org.ctl('outbox', 'retry', '--channel', 'hook')).items, 1);
    const [first, second] = await web.wait('/hook', 2);
    assert.equal(first.id, second.id);
    await until('one dead item', async () => (await outbox()).length === 1);
    assert.equal(web.at('/other').length, 1);
});

test('F20_a_receiver_that_was_down_gets_each_alert_once', { timeout: 90_000 }, async (t) => {
    const { cluster, org } = await start(t);
    const [port] = await freePorts(1);
    const hook = await channel(org, 'webhook', `https://127.0.0.1:${port}/`);
    for (let n = 0; n < 5; n++) {
        await sendTest(org, hook);
    }
    await until('an attempt for each', async () => (await org.ctl('outbox', 'list')).items.every(({ state }) => state === 'failed'));
    const web = await WebReceiver.start(t, cluster, port);
    await until('an empty outbox', async () => (await org.ctl('outbox', 'list')).items.length === 0);
    assert.deepEqual(counts(web.got), [1, 1, 1, 1, 1]);
});

test('F20_an_edge_without_the_right_to_mail_reads_no_outbox', async (t) => {
    const { cluster, web, org } = await start(t, { timeoutMs: SHORT_MS });
    const hook = await channel(org, 'webhook', web.url('/hook'));
    const token = join(cluster.dir, 'courier.token');
    const restart = async () => {
        await cluster.endEdge(1);
        await cluster.startEdge(1);
    };
    const service = readFileSync(token);
    writeFileSync(token, (await org.key('k')).api_key);
    await restart();
    await cluster.edges.get(1).waitLine(/"courier_refused"/);
    assert.equal((await org.tryCtl('outbox', 'list', '--token-file', token)).status, 1);
    writeFileSync(token, service);
    await cluster.ctl('service', 'revoke', '--service', '1');
    await restart();
    await cluster.edges.get(1).waitLine(/"courier_refused"/);
    await sendTest(org, hook);
    const { items: [waiting] } = await org.ctl('outbox', 'list');
    assert.deepEqual([waiting.state, waiting.attempts, web.got.length], ['waiting', 0, 0]);
    await cluster.ctl('service', 'make', '--name', 'second', '--out', join(cluster.dir, 'second.token'));
    writeFileSync(token, readFileSync(join(cluster.dir, 'second.token')));
    await restart();
    await web.wait('/hook');
});

test('F20_failures_are_repeated_with_the_same_id_and_delay_nobody_else', { timeout: 90_000 }, async (t) => {
    const { cluster, relay, web, org } = await start(t, { timeoutMs: SHORT_MS });
    const paths = ['/500', '/404', '/cut', '/hang', '/redirect'];
    const tried = new Set();
    const once = (path, fail) => web.answers.set(path, (response) => {
        if (tried.has(path)) {
            response.end('ok');
        } else {
            tried.add(path);
            fail(response);
        }
    });
    once('/500', (response) => response.writeHead(500).end());
    once('/404', (response) => response.writeHead(404).end());
    once('/cut', (response) => response.socket.destroy());
    once('/hang', () => {});
    once('/redirect', (response) => response.writeHead(302, { location: web.url('/elsewhere') }).end());
    const broken = await Promise.all(paths.map((path) => channel(org, 'webhook', web.url(path))));
    const other = await Tenant.create(cluster, 'other', {});
    const mails = [];
    relay.refuse = (mail) => {
        if (mails.push(mail.fields['message-id']) === 1) {
            throw Object.assign(new Error('later'), { responseCode: 451 });
        }
    };
    await channel(other, 'email', 'ops@example.com');
    const good = await channel(other, 'webhook', web.url('/good'));
    for (const one of broken) {
        await sendTest(org, one);
    }
    await Promise.all(paths.map((path) => web.wait(path)));
    const asked = performance.now();
    await sendTest(other, good);
    const [arrived] = await web.wait('/good');
    assert.ok(arrived.at - asked < 5000, `${arrived.at - asked} ms behind receivers that fail`);
    for (const path of paths) {
        const [first, second] = await web.wait(path, 2);
        assert.equal(first.id, second.id);
        assert.ok(second.at - first.at > 8000, 'the second attempt comes after 10 s');
        assert.ok(second.at - first.at < 25_000, `${path} is tried again after ${second.at - first.at} ms`);
    }
    assert.deepEqual(web.at('/elsewhere'), []);
    await relay.mailTo('ops@example.com');
    assert.equal(new Set(mails).size, 1, 'a repeated mail has the same Message-ID');
    assert.deepEqual([mails.length, relay.mails.length], [2, 1]);
});

test('F20_a_courier_killed_after_the_delivery_repeats_that_one_alone', { timeout: 90_000 }, async (t) => {
    const { cluster, web, org } = await start(t, { edges: 2, timeoutMs: SHORT_MS });
    const hook = await channel(org, 'webhook', web.url('/hook'));
    for (let n = 0; n < 5; n++) {
        await sendTest(org, hook);
    }
    await until('five alerts', () => counts(web.at('/hook')).length === 5);
    await until('their reports', async () => (await org.ctl('outbox', 'list')).items.length === 0);
    const duty = await until('a courier on duty', () => [...cluster.edges]
        .find(([, edge]) => edge.lines.some((line) => line.includes('"courier_on_duty"'))));
    let killed = null;
    web.answers.set('/hook', (response, got) => { // it has the message; nobody hears of that
        if (killed === null) {
            killed = got.id;
            duty[1].signal('SIGKILL');
        }
        response.end('ok');
    });
    await sendTest(org, hook);
    await until('the other courier to deliver', () => web.at('/hook').filter(({ id }) => id === killed).length === 2);
    await sendTest(org, hook);
    await sendTest(org, hook);
    await until('two more', () => counts(web.at('/hook')).length === 8);
    assert.deepEqual(counts(web.at('/hook')).sort(), [1, 1, 1, 1, 1, 1, 1, 2]);
    cluster.edges.delete(duty[0]);
});

test('F20_of_two_couriers_one_delivers_and_a_stop_repeats_nothing', async (t) => {
    const { cluster, web, org } = await start(t, { edges: 2, timeoutMs: SHORT_MS });
    const hooks = await Promise.all(Array.from({ length: 10 }, (_, n) => channel(org, 'webhook', web.url(`/${n}`))));
    const round = async (total) => {
        await Promise.all(hooks.map((hook) => sendTest(org, hook)));
        await until(`${total} alerts`, () => new Set(web.got.map(({ id }) => id)).size === total);
    };
    await round(10);
    const onDuty = () => [...cluster.edges].filter(([, edge]) => edge.lines.some((line) => line.includes('"courier_on_duty"')));
    assert.equal(onDuty().length, 1);
    await cluster.endEdge(onDuty()[0][0]);
    await round(20);
    assert.ok(counts(web.got).every((count) => count === 1));
});

test('F20_F45_a_restored_cluster_sends_nothing_until_the_operator_says_so', async (t) => {
    const { cluster, relay, web, org } = await start(t);
    const hook = await channel(org, 'webhook', web.url('/hook'));
    await cluster.endEdge(1);
    await sendTest(org, hook);
    await cluster.endNode(1);
    const ledger = (command, of, ...args) => run(program('holdfast-ledger'), [command, '--config', join(of.dir, 'node-1.conf'), ...args]);
    const backup = join(cluster.dir, 'backup');
    await ledger('backup', cluster, '--to', backup);
    const restored = Cluster.make(t, { nodes: 1, edges: 1, env: environment, providerUrl: cluster.providerUrl });
    await restored.init();
    for (const name of ['operator.token', 'vault.key', 'courier.token']) {
        copyFileSync(join(cluster.dir, name), join(restored.dir, name));
    }
    await ledger('restore', restored, '--from', backup);
    restored.started.add(1);
    await restored.startNode(1);
    await restored.leader();
    addCourier(restored, 1, { relay }, TIMEOUT_MS);
    writeFileSync(join(restored.dir, 'edge-1.conf'), readFileSync(join(restored.dir, 'edge-1.conf'), 'utf8')
        .replace('ca = certs/web-ca.crt\ntimeout_ms', `ca = ${join(cluster.dir, 'certs/web-ca.crt')}\ntimeout_ms`));
    await restored.startEdge(1);
    await restored.edges.get(1).waitLine(/"courier_refused"/);
    assert.equal(web.got.length, 0);
    const paused = await restored.tryCtl('status', '--strict');
    assert.equal(paused.status, 4);
    assert.match(paused.json.unwell, /paused after a restore.*outbox resume/);
    await restored.ctl('outbox', 'resume');
    await restored.ctl('status', '--strict'); // the courier has yet to ask again, which is no fault
    await web.wait('/hook');
});

test('F20_a_webhook_cannot_reach_private_addresses_that_are_not_listed', async (t) => {
    const { cluster, web, org } = await start(t);
    const path = join(cluster.dir, 'edge-1.conf');
    await cluster.endEdge(1);
    writeFileSync(path, readFileSync(path, 'utf8').replace('allowed = 127.0.0.0/8\n', ''));
    await cluster.startEdge(1);
    await sendTest(org, await channel(org, 'webhook', web.url('/private')));
    await cluster.edges.get(1).waitLine(/"alert_not_delivered".*the address is not allowed/);
    assert.equal(web.got.length, 0);
});

runTests();
