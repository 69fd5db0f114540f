// SPDX-License-Identifier: Apache-2.0
// F67: the commands of docs/operate/add-edge.md add an edge without a node to a setup of one machine, and remove it.
import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { appendFileSync, existsSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { RESTART, callAt, cutPower, grow } from './lib/grown.mjs';
import { linesUnder } from './lib/manual.mjs';
import { assertShows, follow, type } from './lib/pages.mjs';
import { freePorts, preloading, program, trust } from './lib/place.mjs';
import { Program, run } from './lib/process.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY, childrenOf, startMock } from './lib/set-up.mjs';
import { chat, post } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const PAGE = 'operate/add-edge.md';
const ELSEWHERE = '192.0.2.4'; // No machine has this address, and add-edge sends nothing to it.

const filesOf = (dir) => readdirSync(dir, { recursive: true }).filter((name) => statSync(join(dir, name)).isFile()).sort();
const addEdge = (machine, ...args) => run(program('holdfastctl'), ['add-edge', '--dir', machine.dir, ...args], { cwd: machine.home, env: machine.env, check: false });

/** Four machines, of which the first is set up. */
async function setUp(t) {
    const mock = await startMock(t, '--api-key', PROVIDER_KEY);
    const machines = [new Machine(t, mock), ...Array.from({ length: 3 }, () => new Machine(t, mock, {}))];
    await machines[0].setup(...FREE_PORTS);
    return machines;
}

test('F67_an_edge_on_another_machine_shares_the_budget_until_it_is_removed', async (t) => {
    const machines = await setUp(t), [first, , , added] = machines;
    await first.run();
    assert.match(await follow(PAGE, 'Add it manually', machines), /"id":"gpt-4o-mini"/);
    assert.deepEqual(Object.keys(childrenOf(added.started.at(-1).pid)), ['holdfast-edge']);

    trust(first.file('certs/web-ca.crt'));
    const call = async () => (await post(`https://127.0.0.4:${new URL(first.stands.url).port}`, first.key, chat('gpt-4o-mini'))).status;
    assert.deepEqual([await call(), (await first.call()).status], [200, 200]);
    await first.ctl('budget', 'put', '--budget', 'monthly', '--limit', '0.000001');
    assert.equal(await call(), 402);

    assert.equal((await added.ctl('status')).quorum, true);
    await assert.rejects(added.ctl('key', 'list'), /token_file is missing/);
    assert.match((await addEdge(added, '--port', '1')).stderr, /has only an edge/);
    const again = await added.setup('--join', 'edge-10');
    assert.deepEqual([again.existed, again.edge], [true, 'edge-10']);

    await first.shell('mkdir edge-10'); // A forgotten folder must not be taken for the certificate.
    await follow(PAGE, 'Remove an edge', machines);
    await until('the node to refuse the certificate', () => added.ctl('status', '--timeout', '1').then(() => false, () => true));
    assert.equal((await first.ctl('status')).quorum, true);
});

test('F67_a_second_edge_runs_on_the_same_machine', async (t) => {
    const [first] = await setUp(t), [port, metricsPort] = await freePorts(2);
    await first.shell(`sed -i 's/^;metrics.*/metrics = 127.0.0.1:${metricsPort}/' holdfast/edge.conf`);
    await first.run();
    const under = (language) => linesUnder(PAGE, 'On the same machine', language).map((line) => line.replace('7416', port));
    const [make, install] = under('sh');
    await type([first], make);
    assert.match((await first.trySetup(['--join', 'edge-10'])).stderr, /has another installation.*--dir/);
    await assert.rejects(first.shell('holdfastctl setup --dir edge-10'), /Specify it with --join/);
    const second = new Program('bash', ['-c', `exec ${install}`], { cwd: first.home, env: first.env });
    first.started.push(second);
    await second.waitLine(/runs until/);
    assertShows(second.lines.join('\n'), under('text'));
    assert.equal((await first.call('gpt-4o-mini', {}, `http://127.0.0.1:${port}/v1`)).status, 200);
    assert.equal((await first.call()).status, 200);
});

test('F67_add_edge_and_its_folder', async (t) => {
    const [first, other] = await setUp(t);

    await t.test('bad input changes nothing', async () => {
        const before = filesOf(first.home);
        for (const [line, cause] of [
            ['--host localhost', /this machine's edge has port \d+/],
            ['--host 0.0.0.0', /--host: expected a machine's address/],
            ['--host 127.0.0.4:7406', /without a port/],
            [`--host ${ELSEWHERE}`, /cannot reach a node that listens on 127.0.0.1. Give --node-host/],
            [`--host 127.0.0.4 --node-host ${ELSEWHERE}`, /no address of this machine/],
            ['--host 127.0.0.4 --trusted-proxies 10.0.0.2,balancer', /--trusted-proxies: .* not 'balancer'/],
            ['--host 127.0.0.4 --trusted-proxies 10.0.0.0/33', /--trusted-proxies: .* not '10.0.0.0\/33'/],
            ['--host 127.0.0.4 --web-hosts a/b', /a\/b/],
            ['--host 127.0.0.4 --web-hosts llm.example.com --plain-http', /needs TLS/],
        ]) {
            const { status, stderr } = await addEdge(first, ...line.split(' '));
            assert.equal(status, 2, line);
            assert.match(stderr, cause);
        }
        assert.deepEqual(filesOf(first.home), before);
    });

    await t.test('a node that has moved serves both edges after its restart', async () => {
        await first.run();
        const { json: made } = await addEdge(first, '--host', '127.0.0.4', '--node-host', '127.0.0.9', '--plain-http', '--json');
        assert.match(made.next[0], /start it again/);
        const folder = ['--join', join(first.home, made.folder)];
        assert.match((await other.trySetup([...folder, '--seed'])).stderr, /--seed needs a node/);
        assert.match((await other.trySetup([...folder, '--timeout', '1'])).stderr, /was it restarted.*127.0.0.9:\d+: /);
        const later = { ...preloading('holdfast-calendar.so'), HOLDFAST_CALENDAR_S: String(Number(process.env.HOLDFAST_CALENDAR_S ?? 0) + 826 * 86_400) };
        assert.match((await other.trySetup(folder, later)).stderr, /edge-10.pem has expired.*create a new join directory/);
        assert.ok(!existsSync(other.dir));
        await first.started.at(-1).end();
        await first.run();
        await other.start('setup', '--run', ...folder).waitLine(/runs until/);
        assert.deepEqual([(await first.call('gpt-4o-mini', {}, `${made.url}/v1`)).status, (await first.call()).status], [200, 200]);
    });

    await t.test('the folder has only the secrets that calls need', async () => {
        const outside = join(first.home, 'moderator.key');
        writeFileSync(outside, 'private');
        writeFileSync(first.file('keys/sso'), 'private');
        writeFileSync(first.file('providers.env'), '# OLD=private\nSECOND_KEY=needed\nSTRIPE_KEY=private\n');
        appendFileSync(first.file('edge.conf'), ['; private', '[sso corp]', 'client_secret_file = keys/sso', '[billing]', 'secret_key_env = STRIPE_KEY',
            '[provider second]', 'api_key_env = SECOND_KEY', '[moderator own]', `api_key_file = "${outside}"`, ''].join('\n'));
        const { json: made } = await addEdge(first, '--host', ELSEWHERE, '--json');
        const folder = join(first.home, made.folder), text = (name) => readFileSync(join(folder, name), 'utf8');
        assert.deepEqual(filesOf(folder), ['batches.token', 'certs/client-ca.crt', 'certs/edge-11-web.crt', 'certs/edge-11-web.key', 'certs/edge-11.pem',
            'certs/revoked.txt', 'certs/web-ca.crt', 'cluster.conf', 'ctl.conf', 'edge.conf', 'keys/openai', 'providers.env', 'providers.key', 'setup.edge', 'setup.pending']);
        assert.equal(statSync(folder).mode & 0o777, 0o700);
        assert.equal(text('providers.env'), 'SECOND_KEY=needed\n');
        assert.doesNotMatch(text('edge.conf'), /private/);
        assert.deepEqual(text('edge.conf').match(/^drain_.*/gm).sort(), ['drain_delay_ms = 5000', 'drain_timeout_ms = 900000']);
        assert.doesNotMatch(text('edge.conf'), /hold_wait|read_client_ids/);
        assert.deepEqual(made.left_out, ['[web]', '[courier]', '[people]', '[sso corp]', '[billing]', '$STRIPE_KEY']);
        assert.deepEqual(made.not_copied, [outside]);
        assert.match(made.next.join('\n'), /\[provider openai\] is on loopback/);
    });

    await t.test('grow tells that the added edges need its cluster.conf', async () => {
        assert.match(await type([first], 'sudo holdfastctl grow --hosts 10.0.0.1,10.0.0.2,10.0.0.3'), /cluster.conf to each edge that you added/);
    });
});

test('F107 certs revoke by name takes the new key after each CA replacement', async (t) => {
    const [first] = await setUp(t), certs = first.file('certs');
    const inCerts = async (...args) => (await run(program('holdfastctl'), ['certs', ...args, '--out', certs, '--config', first.dir, '--json'], { env: first.env })).json;
    await first.run();
    for (const n of [4, 5]) {
        // This also puts the current keys of earlier edges into the ledger's list.
        assert.equal((await addEdge(first, '--host', `127.0.0.${n}`)).status, 0);
        await inCerts('init', '--force');
        await type([first], RESTART);
    }
    const { certificates } = await first.ctl('certs', 'show', certs);
    assert.deepEqual((await inCerts('revoke', 'edge-10')).revoked_keys, [certificates.find(({ file }) => file === 'edge-10.pem').key_id]);
});

test('F107 add-edge and certs revoke know the edges of the whole cluster', async (t) => {
    const mock = await startMock(t), machines = Array.from({ length: 5 }, () => new Machine(t, mock));
    const [first, second, third, left, right] = machines, nodes = machines.slice(0, 3);
    const add = (machine, n, ...more) => addEdge(machine, '--host', `127.0.0.${n}`, '--json', ...more);
    const revoke = (machine, ...args) => run(program('holdfastctl'),
        ['certs', 'revoke', ...args, '--out', machine.file('certs'), '--config', machine.dir], { env: machine.env, check: false });
    const revokedKeys = async (machine, ...args) => (await revoke(machine, ...args, '--json')).json.revoked_keys;
    const joinWith = (machine, maker, folder) => machine.start('setup', '--run', '--join', join(maker.home, folder)).waitLine(/runs until/);

    await first.setup(...FREE_PORTS);
    await first.shell('holdfastctl expose --dir holdfast --host llm.example.test --listen 127.0.0.1');
    await grow(first, '--hosts 127.0.0.1,127.0.0.2,127.0.0.3 --share-ca --open-edge --web-hosts balancer.example.test');
    // The ledger does not run yet, and so never records the first edge. A second one gets the same name.
    const twins = [(await add(first, 4, '--timeout', '1')).json.key_id];
    await first.start('run').waitLine(/prices_loaded/);
    await joinWith(second, first, 'machine-2');
    await joinWith(third, first, 'machine-3');
    await third.ctl('status', '--strict', '--wait', '60');
    twins.push((await add(third, 5)).json.key_id);
    await joinWith(left, first, 'edge-10');
    await joinWith(right, third, 'edge-10');
    trust(first.file('certs/web-ca.crt'));

    async function assertAmbiguous(machine) {
        const list = () => readFileSync(machine.file('certs/revoked.txt'), 'utf8'), before = list();
        const { status, stderr } = await revoke(machine, 'edge-10');
        assert.match(stderr, /edge-10 belongs to 2 different keys/);
        assert.deepEqual([status, list(), stderr.match(/[0-9a-f]{64}/g).sort()], [2, before, twins.toSorted()]);
    }

    await t.test('status and certs show print the key ids', async () => {
        await until('both edges to report', async () => (await second.ctl('status')).edges.filter((edge) => edge.certificate === 'edge-10').length === 2);
        const shown = await second.shell('holdfastctl status --config holdfast');
        twins.forEach((key) => assert.match(shown, new RegExp(`edge-10 at \\S+, key_id ${key}`)));
        const { certificates } = await first.ctl('certs', 'show', left.file('certs'));
        assert.equal(certificates.find(({ file }) => file === 'edge-10.pem').key_id, twins[0]);
    });

    let early;
    await t.test('both commands see the running edges', async () => {
        await assertAmbiguous(third);
        early = await add(second, 6);
        assert.deepEqual([early.json.edge, early.stderr], ['edge-11', '']);
    });

    await t.test('add-edge includes the exposed name and those given to grow', () => {
        const certificate = new X509Certificate(readFileSync(join(second.home, 'edge-11/certs/edge-11-web.crt')));
        ['llm.example.test', 'balancer.example.test'].forEach((name) => assert.equal(certificate.checkHost(name), name));
    });

    await t.test('the leader records running edges, so a stopped one is still known', async () => {
        await until('the log to list both edges', async () => {
            const { stdout } = await run(program('holdfast-replay'), ['--data', third.file('data/node'), '--log']);
            return twins.every((key) => stdout.includes(key));
        });
        await cutPower(left);
        await first.ctl('cluster', 'transfer');
        await assertAmbiguous(second);
    });

    let unstarted;
    await t.test('add-edge gives different names to simultaneous commands', async () => {
        unstarted = (await add(second, 7)).json;
        const all = await Promise.all(nodes.map((machine) => add(machine, 8)));
        assert.deepEqual(all.map(({ json, stderr }) => json.edge + stderr).sort(), ['edge-13', 'edge-14', 'edge-15']);
        for (const { json } of [early, ...all]) {
            assert.deepEqual(await revokedKeys(first, json.edge), [json.key_id]);
        }
    });

    await t.test('certs revoke takes a key id, and the other edge of that name goes on serving', async () => {
        assert.deepEqual(await revokedKeys(first, twins[0]), [twins[0]]);
        await assertAmbiguous(first);
        await assertAmbiguous(second);
        assert.equal(await callAt(first, 5), 200);
        assert.match((await revoke(first, 'edge-99')).stderr, /edge-99.pem: No such file/);
    });

    await t.test('both commands work without a quorum', async () => {
        await Promise.all([first, second].map(cutPower));
        const { json, stderr } = await add(third, 9, '--timeout', '2');
        assert.equal(json.edge, 'edge-16');
        assert.match(stderr, /warning: the ledger has no quorum/);
        assert.deepEqual(await revokedKeys(third, 'edge-12', '--timeout', '2'), [unstarted.key_id]);
        assert.deepEqual(await revokedKeys(third, 'edge-10', '--timeout', '2'), [twins[1]]);
    });
});
