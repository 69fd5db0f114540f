// SPDX-License-Identifier: Apache-2.0
// An added edge that the ledger refuses is named, with a command that helps it. The steps build on
// each other. mtls.test.mjs has the strangers, and the bound of the list.
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import test from 'node:test';
import { FastClock, MINUTE_MS } from './lib/fast-clock.mjs';
import { linesUnder } from './lib/manual.mjs';
import { follow, type } from './lib/pages.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY, childrenOf, startMock } from './lib/set-up.mjs';
import { until } from './lib/wait.mjs';

const PAGE = 'operate/add-edge.md';
const DAY_MS = 24 * 60 * MINUTE_MS;

/** Returns a webhook's URL, and the list of the alerts that it gets. */
async function startWebhook(t) {
    const alerts = [];
    const server = createServer(async (request, response) => {
        alerts.push(...(await json(request)).alerts);
        response.writeHead(200, { connection: 'close' }).end();
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    return { url: `http://127.0.0.1:${server.address().port}/`, alerts };
}

test('F93_a_refused_edge_is_named_with_the_command_that_helps', async (t) => {
    const clock = new FastClock(t), mock = await startMock(t), hook = await startWebhook(t);
    const first = new Machine(t, mock, { OPENAI_API_KEY: PROVIDER_KEY, ...clock.env });
    const added = new Machine(t, mock, clock.env), machines = [first, null, null, added];
    await first.setup(...FREE_PORTS);
    appendFileSync(first.file('edge.conf'), '[courier]\nallowed = 127.0.0.1\n');
    await first.run();
    await follow(PAGE, 'Add it manually', machines);
    await first.ctl('channel', 'put', '--label', 'hook', '--kind', 'webhook', '--to', hook.url);

    const passDays = (days) => clock.pass(days * DAY_MS, { stepMs: 20 * DAY_MS });
    const passUntil = (what, happens) => until(what, async () => {
        await clock.pass(5000);
        return happens();
    });
    const linesOf = async (kind) => (await first.ctl('status', '--wait', '20')).attention.filter((line) => line.kind === kind);
    const commandOf = ({ advice }) => /'(holdfastctl [^']*)'/.exec(advice)[1];
    const reload = () => process.kill(childrenOf(added.started.at(-1).pid)['holdfast-edge'], 'SIGHUP');
    const restart = async (machine) => {
        await machine.started.at(-1).end();
        machine.start('run');
    };
    const [outsideCheck] = linesUnder('operate/monitoring.md', 'Check from outside');
    const passesFromOutside = () => type(machines, `${outsideCheck.replace('llm.example.com', '10.0.0.4')} --cacert holdfast-ca.crt`)
        .then(() => true, () => false);

    /** Returns the line about the edge. */
    async function assertRefused(cause, why) {
        const [line] = await until('the line', () => linesOf('refused_edge').then((lines) => lines.length > 0 && lines));
        assert.equal(line.text, `The ledger refuses the edge edge-10 at 127.0.0.1: ${why}.`);
        const { refused_edges: listed } = await first.ctl('status');
        assert.deepEqual(listed, [{ name: 'edge-10', address: '127.0.0.1', cause, why, since: line.since }]);
        assert.match(await first.shell('holdfastctl status --check --config holdfast || echo exit $?'),
            new RegExp(`edge-10 at 127.0.0.1: ${why}\n[^]*exit 4`));
        await passUntil('the outside check to fail', async () => !await passesFromOutside());
        return line;
    }

    async function assertServes() {
        await until('the outside check to pass', passesFromOutside);
        const url = `https://127.0.0.4:${new URL(first.stands.url).port}/v1/chat/completions`;
        assert.match(await first.shell(`curl -sS --noproxy '*' --cacert holdfast-ca.crt ${url} -H 'Authorization: Bearer ${first.key}' \
            -d '{"model":"gpt-4o-mini","messages":[{"role":"user","content":"Hi"}]}'`), /"choices"/);
        await passUntil('the line to end', async () => (await linesOf('refused_edge')).length === 0);
    }

    await t.test('another UUID', async () => {
        const conf = added.file('cluster.conf');
        writeFileSync(conf, readFileSync(conf, 'utf8').replace(/^uuid = .*/m, `uuid = ${randomUUID()}`));
        await restart(added);
        assert.match((await assertRefused('other_cluster', 'its cluster.conf has another UUID')).advice, /Copy .*cluster.conf.*restart/);
        await passUntil('an alert', () => hook.alerts.some((alert) => /refuses the edge edge-10/.test(JSON.stringify(alert))));
        copyFileSync(first.file('cluster.conf'), conf);
        await restart(added);
        await assertServes();
    });

    await t.test('a revoked certificate', async () => {
        await first.ctl('certs', 'revoke', 'edge-10', '--out', first.file('certs'));
        await type(machines, commandOf(await assertRefused('revoked', 'its certificate is revoked')));
        copyFileSync(first.file('certs/edge-10.pem'), added.file('certs/edge-10.pem'));
        reload();
        await assertServes();
    });

    const [renew, ...handOver] = linesUnder(PAGE, 'Renew them manually');

    await t.test('the warning before the end', async () => {
        await passDays(780);
        await first.ctl('certs', 'renew');
        await passDays(20);
        const ofEdge = async () => (await linesOf('certificate')).filter(({ text }) => text.includes('(edge-10)'));
        await passUntil('both certificates to be named', async () => (await ofEdge()).length === 2);
        assert.deepEqual((await ofEdge()).map((line) => `sudo ${commandOf(line)}`), [renew, renew]);
        assert.deepEqual(await linesOf('refused_edge'), []);
    });

    await t.test('an expired certificate', async () => {
        await passDays(40);
        await restart(first); // An open connection outlives its certificate.
        assert.equal(`sudo ${commandOf(await assertRefused('expired', 'its certificate has expired'))}`, renew);
        await assert.rejects(first.ctl('certs', 'renew', '--name', 'edge-11'), /has no certificate of edge-11.*add-edge/);
        assert.equal(handOver.pop(), "ssh -t 10.0.0.4 'sudo systemctl reload holdfast-edge'");
        for (const line of [renew, ...handOver]) {
            await type(machines, line);
        }
        reload();
        await assertServes();
        assert.deepEqual(await first.ctl('certs', 'renew', '--name', 'edge-10'),
            { renewed: [], without_ca_key: [], not_due: ['edge-10.pem', 'edge-10-web.crt'].map((name) => first.file(`certs/${name}`)) });
    });
});
