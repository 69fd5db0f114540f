// SPDX-License-Identifier: Apache-2.0
// The certificates of `setup` over years: they are renewed where the CA's key is, and elsewhere
// people are warned.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, copyFileSync, readFileSync, renameSync, statSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import test from 'node:test';
import { FastClock, MINUTE_MS } from './lib/fast-clock.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY, childrenOf, startMock } from './lib/set-up.mjs';
import { until } from './lib/wait.mjs';

const DAY_MS = 24 * 60 * MINUTE_MS;
const STEP_MS = 20 * DAY_MS; // libuv counts the time of one wait in 31 bits.
const IN_USE = ['node-1.pem', 'node-1-client.pem', 'edge-1.pem', 'ctl.pem'];
const certificate = (m, name) => new X509Certificate(readFileSync(m.file(`certs/${name}`)));
const daysOf = ({ validFrom, validTo }) => (Date.parse(validTo) - Date.parse(validFrom) + 1000) / DAY_MS;

async function setUp(t, ...args) {
    const clock = new FastClock(t);
    const m = new Machine(t, await startMock(t), { OPENAI_API_KEY: PROVIDER_KEY, ...clock.env });
    await m.setup(...FREE_PORTS, ...args);
    return { m, clock, passDays: (days) => clock.pass(days * DAY_MS, { stepMs: STEP_MS }) };
}

function moveCaKeys(m, from, to) {
    for (const ca of ['peer', 'client', 'web']) {
        renameSync(m.file(`${from}/${ca}-ca.key`), m.file(`${to}/${ca}-ca.key`));
    }
}

/** Returns a webhook's URL, and the list of the alerts about certificates that it gets. */
async function startWebhook(t) {
    const alerts = [];
    const server = createServer(async (request, response) => {
        alerts.push(...(await json(request)).alerts.filter(({ kind }) => kind === 'certificate'));
        response.writeHead(200, { connection: 'close' }).end();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    return { url: `http://127.0.0.1:${server.address().port}/`, alerts };
}

test('F67_a_machine_of_setup_still_serves_after_three_years', async (t) => {
    const { m, passDays } = await setUp(t);
    const keeper = await m.run();
    const children = childrenOf(keeper.pid);
    for (let day = 50; day <= 1100; day += 50) {
        await passDays(50);
        process.kill(keeper.pid, 'SIGCHLD'); // The keeper looks at the date each minute of real time.
        if (day === 750) {
            await keeper.waitLine(/holdfast-ledger.*"reloaded"/);
            await keeper.waitLine(/holdfast-edge.*"reloaded"/);
        }
        assert.equal((await m.call()).status, 200, `day ${day}`);
    }
    await until('the daily job to end', () => Object.keys(childrenOf(keeper.pid)).length === 2);
    assert.deepEqual(childrenOf(keeper.pid), children);
    assert.equal((await m.ctl('status', '--strict', '--wait', '20')).all_well, true);
    assert.doesNotMatch(keeper.lines.join('\n'), /certificate_expires/);

    process.kill(children['holdfast-ledger'], 'SIGKILL'); // The edge must show its certificate again.
    await m.ctl('status', '--wait', '20');
    await m.serves();
    assert.equal((await m.call()).status, 200);
});

test('F67_a_machine_that_was_off_for_years_renews_as_it_starts', async (t) => {
    const { m, passDays } = await setUp(t);
    await passDays(900);
    await m.run();
    assert.equal((await m.ctl('status')).quorum, true);
});

test('F67_a_renewal_changes_only_the_dates_of_this_machines_own_certificates', async (t) => {
    const { m, passDays } = await setUp(t);
    await m.shell(`cd holdfast
        holdfastctl certs issue --out certs --kind web --name edge-1 --host llm.example.com --host 192.0.2.7 --force
        printf '[tls]\\ncert = certs/edge-1-web.crt\\nkey = certs/edge-1-web.key\\n' >>edge.conf
        holdfastctl certs issue --out certs --kind ctl --name guest
        holdfastctl certs init --out ../strange`);
    const names = [...IN_USE, 'edge-1-web.crt'];
    const lasting = () => names.map((name) => {
        const c = certificate(m, name);
        assert.equal(daysOf(c), 825, name);
        return [c.subject, c.issuer, c.subjectAltName, c.keyUsage, c.ca, c.publicKey.export({ format: 'jwk' }),
            statSync(m.file(`certs/${name}`)).mode];
    });
    const before = lasting();
    await passDays(730);
    assert.deepEqual((await m.ctl('certs', 'renew')).renewed, []);
    await passDays(10);
    assert.deepEqual((await m.ctl('certs', 'renew')).renewed.sort(), names.map((name) => m.file(`certs/${name}`)).sort());
    assert.deepEqual(lasting(), before);
    assert.ok(certificate(m, 'edge-1-web.crt').verify(certificate(m, 'web-ca.crt').publicKey));

    copyFileSync(m.file('../strange/edge-1.pem'), m.file('certs/edge-1.pem')); // Its CA has the same name.
    assert.deepEqual(await m.ctl('certs', 'renew'), { renewed: [], without_ca_key: [m.file('certs/edge-1.pem')] });

    await passDays(2860);
    await m.ctl('certs', 'renew');
    assert.ok(Date.parse(certificate(m, 'ctl.pem').validTo) <= Date.parse(certificate(m, 'client-ca.crt').validTo));
    await passDays(50);
    await assert.rejects(m.ctl('certs', 'renew'), /its CA expires/);
});

test('F67_root_renews_in_a_users_installation_with_that_users_rights', { skip: process.getuid() !== 0 && 'it needs root' }, async (t) => {
    const { m, passDays } = await setUp(t);
    await m.shell(`chmod 755 . && mkdir -m 755 of-root
        install -m 644 holdfast/certs/edge-1.pem of-root
        sed -i 's|certs/edge-1.pem|../of-root/edge-1.pem|' holdfast/edge.conf
        chown -R 65534:65534 holdfast`);
    const before = certificate(m, 'ctl.pem').validTo;
    await passDays(800);
    await assert.rejects(m.ctl('certs', 'renew'), /cannot write .*of-root.*Permission denied/);
    assert.notEqual(certificate(m, 'ctl.pem').validTo, before);
    assert.equal(statSync(m.file('certs/ctl.pem')).uid, 65534);
});

test('F67_without_the_keys_of_the_CAs_people_are_warned_a_month_before', async (t) => {
    const { m, clock, passDays } = await setUp(t);
    await m.shell('holdfastctl certs issue --out holdfast/certs --kind edge --name edge-1 --days 400 --force');
    moveCaKeys(m, 'certs', '..');
    appendFileSync(m.file('edge.conf'), '[courier]\nallowed = 127.0.0.1\n');
    const keeper = await m.run();
    const hook = await startWebhook(t);
    await m.ctl('channel', 'put', '--label', 'hook', '--kind', 'webhook', '--to', hook.url);
    const alertAbout = (pattern) => until('an alert', async () => {
        await clock.pass(5000);
        return hook.alerts.some(({ cause }) => pattern.test(cause));
    });
    const status = () => m.ctl('status', '--strict', '--wait', '20');
    const note = async () => (await status()).nodes[0].note ?? '';
    await passDays(369);
    assert.equal((await status()).expiry, undefined);

    await passDays(2);
    await keeper.waitLine(/holdfast-edge.*certificate_expires.*\[ledger\] in edge.conf/);
    assert.match(await note(), /expiry: the certificate of the edge or tool at 127.0.0.1:\d+ is valid only until 20/);
    assert.match((await status()).expiry, /\[ledger\] in edge.conf/);
    assert.ok((await status()).attention.some(({ kind }) => kind === 'certificate'));
    await alertAbout(/edge/);
    await clock.pass(MINUTE_MS);
    assert.equal((await m.ctl('alert', 'list')).alerts.filter(({ kind }) => kind === 'certificate').length, 1);

    moveCaKeys(m, '..', 'certs');
    await m.ctl('certs', 'renew');
    await keeper.waitLine(/holdfast-edge.*"reloaded"/);
    await until('the warning to end', async () => {
        await clock.pass(30 * MINUTE_MS, { stepMs: 30 * MINUTE_MS });
        return await note() === '';
    });

    await m.shell('holdfastctl certs issue --out holdfast/certs --kind edge --name edge-1 --force');
    moveCaKeys(m, 'certs', '..');
    await keeper.end();
    const later = await m.run();
    await passDays(425);
    await later.waitLine(/holdfast-ledger.*certificate_expires.*of node 1/);
    assert.match(await note(), /expiry: the certificate of node 1/);
    await alertAbout(/node 1/);
});
