// SPDX-License-Identifier: Apache-2.0
// F113: under the real dpkg and systemd, upgrades, reloads and `grow` fail no call, cut no stream, and charge the bill.
// The scenarios mostly wait for their streams, so they all run at the same time.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { linesUnder } from '../../e2e/lib/manual.mjs';
import { Program, run } from '../../e2e/lib/process.mjs';
import { until } from '../../e2e/lib/wait.mjs';
import { Holdfast } from '../lib/use.mjs';
import { INSTALL, PATIENT, boot, withSystemd } from './systemd.mjs';

const BILL = '/srv/bill.jsonl';
const BALANCER = 'http://127.0.0.1:8000/v1';
const SLOW = { deadlineMs: 600e3, everyMs: 200 };
const UPGRADE = 'dpkg -i /srv/next.deb 2>&1';
/** The second build has another version, and one more byte in each service's program. */
const MAKE_NEXT = `cd /srv && dpkg-deb -R holdfast.deb next && sed -i 's/^Version: .*/&+next/' next/DEBIAN/control
    echo | tee -a next/usr/bin/holdfast-edge next/usr/bin/holdfast-ledger && dpkg-deb -Znone -b next`;
const HAPROXY = `listen edges
    bind 127.0.0.1:8000
    mode http
    balance roundrobin
    retries 0
    option httpchk GET /readyz
    timeout connect 3s
    timeout client 10m
    timeout server 10m
    default-server check inter 1s ssl verify required ca-file /etc/holdfast/certs/web-ca.crt
${[1, 2, 3].map((n) => `    server edge-${n} 10.0.0.${n}:7406\n`).join('')}`;

const pidOf = (machine, name) => machine.sh(`systemctl show -P MainPID holdfast-${name}`);
const pids = async (machine) => [await pidOf(machine, 'ledger'), await pidOf(machine, 'edge')];

/** Returns a booted machine with the package and a mock provider. */
async function install(t, release, name, packages) {
    const machine = await boot(await withSystemd(t, release, name, packages)), holdfast = new Holdfast(machine);
    await machine.sh(`${INSTALL} /srv/holdfast.deb && ${MAKE_NEXT}`, SLOW);
    await holdfast.startMock('--port', '8098', '--bill', BILL);
    return holdfast;
}

async function setUp(holdfast) {
    holdfast.read((await holdfast.machine.run(holdfast.setupLine())).stdout);
    await holdfast.serves();
}

/** Gives machine N the address 10.0.0.N, in a network with no way out. */
async function connect(t, machines) {
    const bridge = new Program('unshare', ['--net', 'sh', '-ec', 'ip link add name br0 up type bridge && echo ready && exec sleep infinity']);
    t.after(() => bridge.end());
    await bridge.waitLine(/ready/);
    for (const [i, { network }] of machines.entries()) {
        const [nsenter, ...into] = network, pid = into[1];
        await run(nsenter, `-t ${bridge.pid} --net ip link add name port${i} up master br0 type veth peer name eth0 netns ${pid}`.split(' '));
        await run(nsenter, [...into, 'sh', '-ec', `ip address add 10.0.0.${i + 1}/24 dev eth0 && ip link set eth0 up`]);
    }
}

/** Returns what all mock providers have billed, and what the ledger has charged, in nano-dollars. */
async function totals(all) {
    const charge = await all[0].spent();
    const lines = all.flatMap(({ machine }) => readFileSync(machine.path(BILL), 'utf8').split('\n')).filter(Boolean);
    return { charge, bill: lines.reduce((sum, line) => sum + JSON.parse(line).cost_nanos, 0) };
}

/** Runs the steps under the load of load.mjs, from the first machine. A new stream begins before each step. */
async function underLoad(t, all, url, steps) {
    const [{ key, machine: { network: [nsenter, ...into] } }] = all, before = await totals(all);
    const load = new Program(nsenter, [...into, process.execPath, join(import.meta.dirname, '../lib/load.mjs'), url, key]);
    t.after(() => load.kill());
    async function awaitStreams(count) {
        const goal = load.lines.length + count;
        await until('streams to begin', () => load.lines.length >= goal, PATIENT);
    }
    await awaitStreams(all.length);
    for (const step of steps) {
        await awaitStreams(1);
        await step();
    }
    await awaitStreams(1);
    load.child.kill('SIGTERM');
    const { calls, streams, failed, cut } = JSON.parse((await load.waitLine(/^report (.*)/, SLOW))[1]);
    const after = await totals(all), bill = after.bill - before.bill, charge = after.charge - before.charge;
    t.diagnostic(JSON.stringify({ calls, streams, failed: failed.length, cut: cut.length, bill, charge }));
    assert.deepEqual({ failed, cut, charge }, { failed: [], cut: [], charge: bill });
}

/** Checks that both services run the programs of the second build. */
async function assertUpgraded(machine) {
    for (const name of ['ledger', 'edge']) {
        await machine.sh(`cmp /proc/${await pidOf(machine, name)}/exe /srv/next/usr/bin/holdfast-${name}`);
    }
}

async function withTypo(machine, name, action) {
    const path = machine.path(`/etc/holdfast/${name}.conf`), good = readFileSync(path, 'utf8');
    writeFileSync(path, good.replace(`[${name}]\n`, '$&wokers = 2\n'));
    await action();
    writeFileSync(path, good);
}

async function oneMachine(t, release) {
    const holdfast = await install(t, release, 'alone'), { machine } = holdfast;
    await setUp(holdfast);
    await underLoad(t, [holdfast], holdfast.url, [
        async function upgrade() {
            assert.doesNotMatch(await machine.sh(UPGRADE), /Warning|Restarting holdfast-edge/);
            await assertUpgraded(machine);
        },
        async function changeWorkers() {
            const before = await pidOf(machine, 'edge');
            await machine.sh("sed -i '/^workers/d; /^\\[edge\\]/a workers = 3' /etc/holdfast/edge.conf && systemctl reload holdfast-edge");
            assert.notEqual(await pidOf(machine, 'edge'), before);
        },
        () => withTypo(machine, 'edge', async () => {
            const before = await pidOf(machine, 'edge');
            await assert.rejects(machine.sh('systemctl reload holdfast-edge'), /Job for holdfast-edge.service failed/);
            assert.match(await machine.sh(UPGRADE), /holdfast-edge.service still runs the previous version.*wokers.*dpkg-reconfigure/s);
            assert.equal(await pidOf(machine, 'edge'), before);
        }),
        () => withTypo(machine, 'node', async () => {
            const before = await pids(machine);
            assert.match(await machine.sh(UPGRADE), /holdfast-ledger.service still runs.*wokers.*holdfast-edge.service still runs/s);
            assert.deepEqual(await pids(machine), before);
        }),
        async function finishUpgrade() {
            const before = await pidOf(machine, 'edge');
            assert.doesNotMatch(await machine.sh('dpkg-reconfigure holdfast 2>&1'), /Warning/);
            assert.notEqual(await pidOf(machine, 'edge'), before);
            await machine.sh('holdfastctl status --check --wait 60');
        },
    ]);
    await holdfast.replays();
}

async function threeMachines(t, release) {
    const all = await Promise.all([install(t, release, 'first', 'haproxy'), install(t, release, 'second'), install(t, release, 'third')]);
    const machines = all.map((holdfast) => holdfast.machine), [first] = machines;
    await connect(t, machines);
    await setUp(all[0]);

    // Without --open-edge, the clients of the first edge keep their URL.
    const [grow, apply] = linesUnder('operate/three-machines.md', 'Grow manually').map((line) => line.replaceAll('sudo ', ''));
    const joinAs = (n) => async () => {
        machines[n - 1].put(first.path(`/srv/machine-${n}`), `/srv/machine-${n}`);
        await machines[n - 1].sh(`holdfastctl setup --join /srv/machine-${n}`);
    };
    await t.test('grow', (t) => underLoad(t, all, all[0].url, [
        () => first.sh(`cd /srv && ${grow.replace(' --open-edge', '')}\n${apply}`), joinAs(2), joinAs(3),
    ]));

    for (const [i, machine] of machines.entries()) {
        await machine.sh(`holdfastctl expose --host 10.0.0.${i + 1}`);
    }
    writeFileSync(first.path('/etc/haproxy/haproxy.cfg'), HAPROXY);
    await first.sh('systemctl restart haproxy');
    await t.test('one upgrade at a time, behind HAProxy', (t) => underLoad(t, all, BALANCER, machines.map((machine) => async () => {
        assert.doesNotMatch(await machine.sh(UPGRADE), /Warning|Restarting holdfast-edge/);
        await assertUpgraded(machine);
        await machine.sh('holdfastctl status --check --wait 60');
    })));
    await all[0].replays();
}

describe('F113 upgrades under load', { concurrency: true }, () => {
    for (const release of ['12', '13']) {
        it(`one machine with Debian ${release}`, (t) => oneMachine(t, release));
        it(`three machines with Debian ${release}`, (t) => threeMachines(t, release));
    }
});
