// SPDX-License-Identifier: Apache-2.0
// F93: no token and no setting dies silently with its machine.
import assert from 'node:assert/strict';
import { randomBytes, sign } from 'node:crypto';
import { appendFileSync, cpSync, existsSync, mkdirSync, readFileSync, readdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { ADMIN_KEY, startBillingMock } from './lib/bill.mjs';
import { Cluster } from './lib/cluster.mjs';
import { FastClock, MINUTE_MS } from './lib/fast-clock.mjs';
import { temporary } from './lib/place.mjs';
import { Port, credential, sha256 } from './lib/port.mjs';
import { run } from './lib/process.mjs';
import { addCourier, environment, startReceivers } from './lib/receivers.mjs';
import { reload } from './lib/reload.mjs';
import { Tenant, importPrices, priced } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';
import { bytesOf } from './lib/wire.mjs';

/** Starts one node. Each edge has a courier, and is not started yet. */
async function prepare(t, edges) {
    let cluster = null;
    t.after(() => cluster.stop());
    const clock = new FastClock(t);
    const mock = await startBillingMock(t, clock.env);
    cluster = Cluster.make(t, { nodes: 1, edges, providerUrl: `${mock}/v1`, env: { ...environment, ...clock.env } });
    await cluster.init();
    const file = (name) => join(cluster.dir, name);
    appendFileSync(file('node-1.conf'), '[limits]\ndisk_free_percent = 0\ndisk_free_mb = 1\n');
    await cluster.startNode(1);
    await cluster.leader();
    await importPrices(cluster, { flat: priced({ input_cost_per_token: '1e-6', output_cost_per_token: '1e-6' }) });
    const { relay, web } = await startReceivers(t, cluster);
    for (let n = 1; n <= edges; n++) {
        addCourier(cluster, n, { relay }, 20_000);
    }
    await (await Tenant.create(cluster, 'acme')).ctl('channel', 'put', '--kind', 'webhook', '--to', web.url('/hook'));
    const told = () => web.at('/hook').flatMap(({ json }) => json.alerts);
    const lines = async (kind) => (await cluster.ctl('status')).attention.filter((line) => line.kind === kind);
    const passUntil = (what, condition) => until(what, async () => {
        await clock.pass(5000);
        return condition();
    }, { deadlineMs: MINUTE_MS });
    return { cluster, clock, mock, file, told, lines, passUntil };
}

test('F93 the key of the client CA replaces a lost operator token', async (t) => {
    const { cluster, file, told, lines } = await prepare(t, 1);
    const reset = (...args) => cluster.tryCtl('token', 'reset', '--out', file('new.token'), ...args);
    const works = async (name) => (await cluster.tryCtl('org', 'list', '--token-file', file(name))).status === 0;
    await cluster.startEdge(1);
    assert.deepEqual(await lines('stale_token'), []);
    await cluster.ctl('token', 'rotate', '--out', file('lost.token'));
    const [stale] = await lines('stale_token');
    assert.match(stale.advice, /holdfastctl token reset/);
    assert.doesNotMatch(stale.since, /^1970/);
    assert.equal((await cluster.tryCtl('status', '--check', '--wait', '20')).status, 0);

    const safe = temporary(t), foreign = temporary(t);
    renameSync(file('certs/client-ca.key'), join(safe, 'client-ca.key'));
    cpSync(file('certs/client-ca.crt'), join(safe, 'client-ca.crt'));
    assert.match((await reset('--token-file', file('lost.token'))).json.error.message, /client-ca.key.*--certs/);
    await cluster.ctl('certs', 'init', '--out', foreign);
    assert.match((await reset('--certs', foreign)).json.error.message, /not the key of the cluster's client CA/);
    assert.deepEqual([existsSync(file('new.token')), await works('lost.token')], [false, true]);

    assert.equal((await reset('--certs', safe)).status, 0);
    assert.deepEqual([await works('new.token'), await works('lost.token')], [true, false]);
    renameSync(file('new.token'), file('operator.token'));
    assert.deepEqual(await lines('stale_token'), []);
    assert.match(JSON.stringify(await cluster.ctl('audit', '--group')), /operator_reset.*signed by the client CA/);
    const alert = await until('the alert', () => told()[0]);
    assert.deepEqual([alert.kind, alert.trouble, alert.title], ['trouble', 'token_reset', 'Critical: The operator token was reset']);
    await cluster.replay(1);
});

test('F93 a reset needs the CA\'s signature, and works once on one ledger', async (t) => {
    const cluster = await Cluster.start(t, { nodes: 1, edges: 0 });
    const data = cluster.dataDir(1), token = credential('op');
    await cluster.endNode(1);
    cpSync(data, `${data}.copy`, { recursive: true });
    await cluster.startNode(1);
    let port = await Port.open(t, cluster);
    const send = async (body) => (await port.batch([['operator_reset', {}, body]]))[0];
    const signedBy = async (key) => {
        const secret = sha256(token), challenge = bytesOf((await send({ secret })).number);
        const claim = Buffer.concat([Buffer.from('holdfast token reset\0'), bytesOf(cluster.made.cluster), challenge, sha256(secret)]);
        return { secret, challenge, signature: sign('sha256', claim, { key: readFileSync(join(cluster.dir, 'certs', key)), dsaEncoding: 'ieee-p1363' }) };
    };
    // The leader pauses after each wrong signature.
    const verdictOn = (body) => until('a verdict', async () => (await send(body)).code.replace('VERSION_CONFLICT', ''));
    for (const key of ['ctl.pem', 'node-1-client.pem', 'peer-ca.key']) {
        assert.equal(await verdictOn(await signedBy(key)), 'UNAUTHENTICATED', key);
    }
    const recorded = await signedBy('client-ca.key');
    assert.equal(await verdictOn({ ...recorded, secret: randomBytes(32) }), 'UNAUTHENTICATED');
    assert.equal(await verdictOn(recorded), 'OK');

    await port.all([['operator_rotate', { cred: token }, { secret: sha256(cluster.operatorToken()) }]]);
    assert.equal((await send(recorded)).code, 'VERSION_CONFLICT');
    await cluster.endNode(1);
    rmSync(data, { recursive: true });
    renameSync(`${data}.copy`, data);
    await cluster.startNode(1);
    port = await Port.open(t, cluster);
    assert.equal((await send(recorded)).code, 'VERSION_CONFLICT');
    assert.equal((await cluster.ctl('whoami')).operator, true);
});

test('F93 a lone mail server is named beforehand, and is missed until another edge has one', async (t) => {
    const { cluster, clock, file, told, lines, passUntil } = await prepare(t, 2);
    const withMail = readFileSync(file('edge-2.conf'), 'utf8'), without = withMail.replace(/^(smtp\w*|from) =.*\n/gm, '');
    const configure = (text) => {
        writeFileSync(file('edge-2.conf'), text);
        return reload(cluster.edges.get(2));
    };
    writeFileSync(file('edge-2.conf'), without);
    await cluster.startEdge(1);
    await cluster.startEdge(2);
    assert.match((await passUntil('the notice', async () => (await lines('lone_mail'))[0])).text, /Only one courier can send mail/);
    assert.equal((await cluster.tryCtl('status', '--check', '--wait', '20')).status, 0);

    await clock.pass(5000);
    await cluster.endEdge(1);
    await clock.pass(10_000);
    assert.deepEqual(await lines('lost_setting'), [], 'a restart is no loss');
    const began = await passUntil('the alert', () => told()[0]);
    assert.deepEqual([began.trouble, began.name, began.title], ['lost_setting', 'mail_server', 'Warning: The couriers no longer have a mail server']);
    assert.equal((await cluster.tryCtl('status', '--check')).status, 4);
    await configure(withMail);
    assert.equal((await passUntil('its end', () => told()[1])).kind, 'trouble_ended');
    assert.deepEqual(await lines('lone_mail'), []);

    await configure(without);
    await clock.pass(MINUTE_MS);
    assert.deepEqual(await lines('lost_setting'), [], 'it was turned off on purpose');
});

test('F93 a new machine lacks the reporting key and the folder for backups', async (t) => {
    const { cluster, clock, mock, file, lines, passUntil } = await prepare(t, 1);
    await cluster.startEdge(1);
    // This folder looks like the installation of one node.
    const names = readdirSync(cluster.dir).filter((name) => !/^node-\d.conf/.test(name)), disk = temporary(t);
    mkdirSync(file('machine'));
    names.forEach((name) => symlinkSync(`../${name}`, file(`machine/${name}`)));
    cpSync(file('node-1.conf'), file('machine/node.conf'));
    writeFileSync(file('admin.key'), ADMIN_KEY);
    const onMachine = (...args) => run(cluster.program('holdfastctl'), [...args, '--dir', 'machine'], { cwd: cluster.dir, env: cluster.env });
    const setUp = async () => {
        await onMachine('reconcile', '--connect', 'openai', '--key-file', 'admin.key', '--base-url', mock, '--ours', 'key_1', '--provider', 'mock');
        await onMachine('backup', '--daily', 'on', '--to', disk);
        await clock.pass(30_000);
    };
    const lost = async () => (await lines('lost_setting')).map(({ subject }) => subject);
    const restart = async (meanwhile) => {
        await cluster.endNode(1);
        meanwhile();
        await cluster.startNode(1);
        await cluster.leader();
    };

    await setUp();
    await restart(() => {
        renameSync(file('certs'), file('old-certs'));
        cpSync(file('old-certs'), file('certs'), { recursive: true });
        ['DAILY', 'BILL.openai'].forEach((name) => rmSync(join(cluster.dataDir(1), name)));
    });
    await passUntil('the loss', async () => (await lost()).length > 0);
    assert.deepEqual(await lost(), ['backup_folder', 'openai_reporting_key']);
    const [, command] = /'holdfastctl (cluster forget \w+)'/.exec((await lines('lost_setting'))[0].advice);
    await cluster.ctl(...command.split(' '));
    assert.deepEqual(await lost(), ['openai_reporting_key']);
    assert.match((await cluster.tryCtl(...command.split(' '))).json.error.message, /does not remember/);
    await setUp();
    assert.deepEqual(await lost(), []);

    await restart(() => {});
    await onMachine('reconcile', '--disconnect', 'openai');
    await onMachine('backup', '--daily', 'off');
    await clock.pass(MINUTE_MS);
    assert.deepEqual(await lost(), [], 'both were turned off on purpose');
});

test('F107 an alert reports the hanging edge of a machine, but neither a slow restart nor an added edge', async (t) => {
    const { cluster, clock, file, told, lines, passUntil } = await prepare(t, 3);
    writeFileSync(file('setup.done'), '{}');
    symlinkSync('edge-1.conf', file('edge.conf'));
    const undelayed = readFileSync(file('edge-1.conf'), 'utf8');
    appendFileSync(file('edge-1.conf'), '\n[edge]\ndrain_delay_ms = 120000\n');
    for (const n of [2, 3, 1]) {
        await cluster.startEdge(n);
    }
    await cluster.ctl('status', '--check', '--wait', '20');
    await cluster.killEdge(3);
    writeFileSync(file('edge-1.conf'), undelayed);
    cluster.edges.get(1).signal('SIGTERM');
    await until('the edge to drain', async () => (await cluster.ctl('status')).edges.some(({ state }) => state === 'draining'));
    await clock.pass(25_000);
    assert.equal((await lines('missing_edge')).length, 1);
    await clock.pass(85_000);
    await cluster.endEdge(1);
    await clock.pass(20_000);
    assert.equal((await lines('missing_edge')).length, 1);
    await cluster.startEdge(1);
    const { pid } = cluster.edges.get(1);
    await clock.pass(2 * MINUTE_MS);
    await cluster.ctl('status', '--check');
    assert.deepEqual(told(), []);

    process.kill(pid, 'SIGSTOP');
    try {
        await clock.pass(25_000);
        assert.equal((await lines('missing_edge')).length, 1);
        const { trouble, title } = await passUntil('the alert', () => told()[0]);
        assert.deepEqual([trouble, title], ['missing_edge', 'Warning: The edge on machine 1 is missing']);
    } finally {
        process.kill(pid, 'SIGCONT');
    }
    assert.equal((await passUntil('the recovery', () => told()[1])).kind, 'trouble_ended');
});

test('a repair sends one alert, and is a notice for a week', async (t) => {
    const { cluster, clock, told, lines, passUntil } = await prepare(t, 1);
    const record = join(cluster.dataDir(1), 'REPAIRED');
    await cluster.endNode(1);
    writeFileSync(join(cluster.dataDir(1), 'state/data.mdb'), '');
    await cluster.startNode(1);
    await cluster.startEdge(1);
    await cluster.ctl('status', '--check', '--wait', '20');
    assert.deepEqual((await lines('repaired')).map(({ severity }) => severity), ['notice']);
    const { trouble, title } = await passUntil('the alert', () => told()[0]);
    assert.deepEqual([trouble, title], ['repaired', 'Warning: Node 1 has repaired its damaged state']);
    await clock.pass(2 * MINUTE_MS);
    assert.equal(told().length, 1);

    const repairedUs = Number(readFileSync(record, 'utf8').split(' ')[0]);
    for (const [hours, listed] of [[7 * 24 - 1, 1], [7 * 24, 0]]) {
        writeFileSync(record, `${repairedUs - hours * 3600e6} 0\n`);
        assert.equal((await lines('repaired')).length, listed);
    }
});
