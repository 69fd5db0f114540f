// SPDX-License-Identifier: Apache-2.0
// F107: under the real systemd, the exit status of `systemctl start` and `restart` tells whether the program has started.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { haltStream } from '../install/lib/halted-stream.mjs';
import { root } from './lib/place.mjs';
import { bootMachines, whyNoMachines } from './lib/ssh-machines.mjs';
import { until } from './lib/wait.mjs';

const UNITS = ['holdfast-ledger', 'holdfast-edge'];
const RESTART = `systemctl restart ${UNITS.join(' ')}`;
const SETUP = '/opt/holdfast/bin/holdfastctl setup --local-url http://127.0.0.1:8400/v1';
const CHAT = { model: 'gpt-4o-mini', messages: [{ role: 'user', content: 'Hello' }] };
const DATA = '/var/lib/holdfast/node';
const START_JOURNAL = `cd /etc/systemd/system && rm service.d/log.conf
    printf '%s\\n' '[Service]' Type=notify StandardOutput=null ExecStart=/usr/lib/systemd/systemd-journald >journal.service
    systemctl daemon-reload && systemctl start journal`;

test('F107 the units start only if their programs do', { skip: await whyNoMachines() }, async (t) => {
    const [machine] = await bootMachines(t, 1);
    await machine.sh(START_JOURNAL);
    // For this prefix, setup copies the units to /etc.
    await machine.sh(`mkdir -p /opt/holdfast/bin /opt/holdfast/lib
        cp /usr/local/bin/holdfast* /opt/holdfast/bin && cp -r /usr/local/lib/systemd /opt/holdfast/lib`);
    machine.put(join(root, 'tools/packaging/needrestart'), '/opt/holdfast/share/holdfast/needrestart');
    const { api_key: key } = JSON.parse(await machine.sh(`${SETUP} --json`));
    const serves = () => until('a served call', async () => (await machine.call('http://127.0.0.1:7406/v1', key)).status === 200);

    await t.test('restart fails on a mistyped key, and the unit recovers once the file is fixed', async () => {
        for (const [unit, file] of [['holdfast-edge', 'edge.conf'], ['holdfast-ledger', 'node.conf']]) {
            await machine.sh(`echo 'drain_delay = 5000' >>/etc/holdfast/${file}`);
            await assert.rejects(machine.sh(`systemctl restart ${unit}`), new RegExp(`Job for ${unit}.service failed`));
            await machine.sh(`sed -i /^drain_delay.=/d /etc/holdfast/${file}`);
            await serves();
        }
    });

    const mainPid = () => machine.sh('systemctl show -P MainPID holdfast-edge');
    const REPLACE_PROGRAM = 'cd /opt/holdfast/bin && cp holdfast-edge new && mv new holdfast-edge';

    await t.test('F113 reload replaces the process only if that is needed, and fails on a mistyped key', async () => {
        const before = await mainPid();
        await machine.sh('systemctl reload holdfast-edge');
        await machine.sh(`echo 'drain_delay = 5000' >>/etc/holdfast/edge.conf`);
        await assert.rejects(machine.sh('systemctl reload holdfast-edge'), /Job for holdfast-edge.service failed/);
        await machine.sh('sed -i /^drain_delay.=/d /etc/holdfast/edge.conf');
        assert.equal(await mainPid(), before);
        await machine.sh(`${REPLACE_PROGRAM} && systemctl reload holdfast-edge`);
        const after = await mainPid();
        assert.notEqual(after, before);
        await machine.sh('systemctl reload holdfast-edge');
        assert.equal(await mainPid(), after);
        await machine.sh('systemctl stop holdfast-edge');
        assert.equal((await machine.sh('systemctl show -P Result holdfast-edge')).trim(), 'success');
        await machine.sh('systemctl start holdfast-edge');
    });

    const halt = () => haltStream(machine, 'http://127.0.0.1:7406/v1', key);

    for (const action of ['stop --no-block', 'restart --no-block']) {
        await t.test(`F113 an old process finishes its stream after systemctl ${action}`, async () => {
            const old = await mainPid(), finish = await halt();
            await machine.sh(`${REPLACE_PROGRAM} && systemctl reload holdfast-edge`);
            await machine.sh(`systemctl ${action} holdfast-edge`);
            await until('only the old process to be left', async () => await mainPid() === '0');
            await machine.sh(`kill -0 ${old}`);
            await finish();
            if (action.startsWith('stop')) {
                await machine.sh('systemctl stop holdfast-edge && systemctl start holdfast-edge');
            }
            await serves();
        });
    }

    await t.test('F124 if the new process is killed, another one serves at once, and the old one goes on', async () => {
        const old = await mainPid(), finish = await halt();
        await machine.sh(`${REPLACE_PROGRAM} && systemctl reload holdfast-edge`);
        const killed = await mainPid();
        await machine.sh(`kill -KILL ${killed}`);
        await until('another main process', async () => !['0', killed].includes(await mainPid()));
        assert.doesNotMatch(await machine.sh('journalctl -o cat -t holdfast-edge'), new RegExp(`"pid":${old},"event":"draining"`));
        await finish();
        await serves();
    });

    await t.test('F124 if the old process is killed, the new one goes on', async () => {
        const old = await mainPid(), finish = await halt();
        await machine.sh(`${REPLACE_PROGRAM} && systemctl reload holdfast-edge`);
        const serving = await mainPid();
        await machine.sh(`kill -KILL ${old}`);
        await assert.rejects(finish());
        await serves();
        assert.equal(await mainPid(), serving);
        // The kernel's kill for memory needs a cgroup controller that a container may lack.
        assert.equal(await machine.sh('systemctl show -P OOMPolicy holdfast-edge'), 'continue');
    });

    const hasEnded = async (pid) => await machine.sh(`grep -s ^State /proc/${pid}/status | grep -v zombie || true`) === '';
    /** Leaves an old process with a stream and a short drain, kills the new one, and runs `next` before systemd restarts it. */
    async function crashAfterHandOver(next) {
        await machine.sh("sed -i '/^\\[edge\\]/a drain_timeout_ms = 100' /etc/holdfast/edge.conf && systemctl restart holdfast-edge");
        await serves();
        const old = await mainPid(), finish = await halt();
        await machine.sh(`sed -i /^drain_timeout_ms.=.100$/d /etc/holdfast/edge.conf && systemctl reload holdfast-edge
            systemctl kill --kill-who=main -s KILL holdfast-edge
            until [ $(systemctl show -P SubState holdfast-edge) = auto-restart ]; do :; done
            ${next}`);
        return { old, finish };
    }

    await t.test('F124 a stop also ends the old process that has outlived a crash', async () => {
        const { old, finish } = await crashAfterHandOver('systemctl start holdfast-edge');
        await until('only the two edges to be left', async () => await machine.sh('pgrep -cx holdfast-edge') === '2');
        assert.doesNotMatch(await machine.sh('journalctl -o cat -t holdfast-edge'), new RegExp(`"pid":${old},"event":"draining"`));
        await machine.sh(`kill -0 ${old} && systemctl stop holdfast-edge`);
        assert.ok(await hasEnded(old));
        await assert.rejects(finish());
    });

    await t.test('F124 a stop between a crash and the restart also ends the old process', async (t) => {
        const { old, finish } = await crashAfterHandOver('systemctl stop holdfast-edge');
        t.after(async () => {
            await machine.sh('systemctl kill -s CONT mock && systemctl start holdfast-edge');
            await serves();
        });
        await until('the old process to end', () => hasEnded(old));
        await assert.rejects(finish());
    });

    await t.test('F124 an edge with credentials hands over, and a reload still fails on a missing one', async () => {
        const credentials = '/run/credentials/holdfast-edge.service', dropIn = '/etc/systemd/system/holdfast-edge.service.d/credentials.conf';
        const provider = (name) => `printf '%s\\n' '[provider ${name}]' 'base_url = http://127.0.0.1:8400/v1' 'api_key_file = ${credentials}/${name}' \\
            '[route ${name}]' 'provider = ${name}' 'price_model = gpt-4o-mini' >>/etc/holdfast/edge.conf`;
        // Outside a container, systemd itself makes the mounts shared.
        await machine.sh(`mount --make-rshared /run && cp -a /etc/holdfast/edge.conf /srv/edge.conf && mkdir -p $(dirname ${dropIn})
            echo sk-0123456789abcdef >/srv/plain && chmod 600 /srv/plain && systemd-creds encrypt --with-key=host /srv/plain /srv/sealed
            printf '%s\\n' '[Service]' LoadCredential=plain:/srv/plain LoadCredentialEncrypted=sealed:/srv/sealed >${dropIn}
            ${provider('plain')} && ${provider('sealed')} && systemctl daemon-reload && systemctl restart holdfast-edge`);
        try {
            const first = await mainPid();
            await machine.sh('systemctl reload holdfast-edge');
            assert.equal(await mainPid(), first);
            await machine.sh(`${REPLACE_PROGRAM} && systemctl reload holdfast-edge && systemctl reload holdfast-edge`);
            assert.notEqual(await mainPid(), first);
            for (const model of ['plain', 'sealed']) {
                assert.equal((await machine.call('http://127.0.0.1:7406/v1', key, { model })).status, 200);
            }
            await assert.rejects(machine.sh(`${provider('missing')} && systemctl reload holdfast-edge`), /Job for holdfast-edge.service failed/);
            assert.equal(await machine.sh('find /run/holdfast-credentials -type f'), '');
        } finally {
            await machine.sh(`rm ${dropIn} && cp -a /srv/edge.conf /etc/holdfast && systemctl daemon-reload && systemctl restart holdfast-edge`);
        }
    });

    await t.test("F124 setup installs the files for needrestart, and keeps the administrator's own", async () => {
        const own = '/etc/needrestart/restart.d/holdfast-ledger.service';
        await machine.sh(`test -x /etc/needrestart/restart.d/holdfast-edge.service && cd /etc/needrestart/conf.d
            echo '# older' >>holdfast.conf && echo mine >${own} && ${SETUP}
            cmp holdfast.conf /opt/holdfast/share/holdfast/needrestart/conf.d/holdfast.conf`);
        assert.equal(await machine.sh(`cat ${own}`), 'mine');
    });

    await t.test('F124 needrestart ignores an old edge, but no other process with the name of its socket', async () => {
        const old = await mainPid(), finish = await halt();
        await machine.sh(`${REPLACE_PROGRAM} && systemctl reload holdfast-edge`);
        const serving = await mainPid();
        // This stands in for needrestart's table of processes, and gives process 1 a socket like an old edge's.
        writeFileSync(machine.path('/srv/scan.pl'), `use strict; use warnings; use Socket;
            sub Process::pid { $_[0][0] } sub Process::fname { $_[0][1] }
            my %table = map { $_ => bless [$_, qx(cat /proc/$_/comm) =~ /(.*)/], 'Process' } @ARGV;
            sub nr_ptable() { \\%table }
            my $name = pack_sockaddr_un("\\0holdfast-edge/" . (stat '/proc/self/ns/pid')[1] . '/1') =~ s/\\0+$//r;
            socket($_, AF_UNIX, SOCK_SEQPACKET, 0) for my ($listener, $client);
            bind($listener, $name) && listen($listener, 1) && connect($client, $name) && accept(my $accepted, $listener) or die $!;
            close $listener;
            eval qx(cat /etc/needrestart/conf.d/holdfast.conf);
            print $@, join(' ', grep { $table{$_} } @ARGV);`);
        const left = await machine.sh(`perl /srv/scan.pl 1 ${old} ${serving}`);
        await finish();
        assert.equal(left, `1 ${serving}`);
    });

    await t.test('F113 expose cuts no stream, and a call at the old process finds a node that has moved', async () => {
        const finish = await halt();
        await machine.sh('holdfastctl expose --host 10.0.0.1 && holdfastctl expose --off');
        await finish();
        assert.match(await machine.sh('holdfastctl add-edge --host 10.0.0.4 --node-host 10.0.0.1 --out /srv --json && systemctl restart holdfast-ledger'),
            /systemctl reload holdfast-edge/);
        const waiting = await machine.start(['curl', '-sv', 'http://127.0.0.1:7406/v1/chat/completions', '-H', `Authorization: Bearer ${key}`,
            '--json', JSON.stringify(CHAT)]);
        await waiting.waitLine(/^> POST/);
        await machine.sh('systemctl reload holdfast-edge');
        assert.equal((await waiting.waitLine(/^< HTTP\S+ (\d+)/))[1], '200');
    });

    await t.test("the package's script announces only what policy-rc.d allows", async () => {
        machine.put(join(root, 'tools/packaging/debian/postinst'), '/srv/postinst');
        const upgradeWith = (policy) => machine.sh(`mkdir -p /srv/policy/usr/sbin && cd /srv/policy/usr/sbin
            printf '#!/bin/sh\\nexit ${policy}\\n' >policy-rc.d && chmod +x policy-rc.d
            sed 's,path=/usr/bin/,,; s,/usr/bin/,/opt/holdfast/bin/,' /srv/postinst | DPKG_ROOT=/srv/policy sh -s configure 2>&1`);
        const before = await mainPid();
        await machine.sh(REPLACE_PROGRAM);
        const said = await upgradeWith(101);
        assert.doesNotMatch(said, /Upgrading|Restarting/);
        assert.match(said, /holdfast-edge.service still runs the previous version, because policy-rc.d/);
        assert.equal(await mainPid(), before);
        assert.match(await upgradeWith(0), /Upgrading holdfast-edge/);
        assert.notEqual(await mainPid(), before);
    });

    await t.test('a wrapper that clears the environment still starts', async () => {
        const dropIns = '/etc/systemd/system/holdfast-edge.service.d';
        const wrapped = 'ExecStart=/usr/bin/env -i /opt/holdfast/bin/holdfast-edge --config /etc/holdfast/edge.conf';
        await machine.sh(`mkdir -p ${dropIns} && printf '%s\\n' '[Service]' ExecStart= '${wrapped}' >${dropIns}/wrapper.conf`);
        try {
            await machine.sh('systemctl daemon-reload && systemctl restart holdfast-edge');
            await serves();
            const before = await mainPid();
            await machine.sh(`${REPLACE_PROGRAM} && systemctl reload holdfast-edge`);
            assert.equal(await mainPid(), before);
            await machine.sh('holdfastctl expose --host 10.0.0.1 && holdfastctl expose --off');
            assert.notEqual(await mainPid(), before);
            await machine.sh('cp -a /etc/holdfast /srv/before-grow');
            const { next } = JSON.parse(await machine.sh('holdfastctl grow --hosts 10.0.0.1,10.0.0.2,10.0.0.3 --out /srv/grown --json'));
            await machine.sh('cp -a /srv/before-grow/. /etc/holdfast');
            assert.match(next[0], /systemctl restart holdfast-edge holdfast-ledger$/);
        } finally {
            await machine.sh(`rm ${dropIns}/wrapper.conf && systemctl daemon-reload`);
        }
    });

    await t.test('F124 the edge below a killed wrapper is stopped, so that the next one gets the port', async () => {
        const dropIn = '/etc/systemd/system/holdfast-edge.service.d/wrapper.conf';
        const wrapped = 'ExecStart=/usr/bin/timeout 1d /opt/holdfast/bin/holdfast-edge --config /etc/holdfast/edge.conf';
        await machine.sh(`printf '%s\\n' '[Service]' ExecStart= '${wrapped}' >${dropIn} && systemctl daemon-reload && systemctl restart holdfast-edge`);
        const killed = await mainPid();
        await machine.sh(`rm ${dropIn} && systemctl daemon-reload && kill -KILL ${killed}`);
        await until('another main process', async () => !['0', killed].includes(await mainPid()) && machine.sh('systemctl is-active holdfast-edge'));
        await serves();
    });

    await t.test('a stopped edge is missing, unless its unit is masked', async () => {
        const unit = '/etc/systemd/system/holdfast-edge.service';
        await machine.sh('systemctl stop holdfast-edge');
        assert.match(await machine.sh('holdfastctl status --json'), /missing_edge/);
        await machine.sh(`mv ${unit} ${unit}.kept && systemctl mask holdfast-edge`);
        const masked = await machine.sh('holdfastctl status --json');
        await machine.sh(`mv ${unit}.kept ${unit} && systemctl daemon-reload && systemctl start holdfast-edge`);
        assert.doesNotMatch(masked, /missing_edge/);
    });

    await t.test('setup names the cause if a port is in use', async () => {
        for (const [unit, port] of [['holdfast-edge', '7406'], ['holdfast-ledger', '7400']]) {
            await machine.sh(`systemctl stop ${unit}`);
            const other = await machine.start(['holdfast-mock', '--port', port]);
            await other.waitLine(/listening/);
            const { status, stderr } = await machine.run(SETUP.split(' '), { check: false });
            await other.stop();
            assert.match(stderr, new RegExp(`${unit}.service cannot start.*in use`, 's'));
            assert.equal(status, 3);
            await serves();
        }
    });

    await t.test('a node starts during a long repair, and an edge starts without a ledger', async () => {
        // The repair reads DAILY first, so it waits until this pipe is opened.
        await machine.sh(`systemctl stop holdfast-daily.timer ${UNITS.join(' ')}
            cd ${DATA} && touch state/DAMAGED && rm -f DAILY && mkfifo -m 666 DAILY`);
        await machine.sh(RESTART);
        assert.match(await machine.sh('journalctl -t holdfast-ledger -n 1'), /the state is damaged/);
        await machine.sh(`mv ${DATA}/DAILY /var/lib/pipe && : >/var/lib/pipe`);
        await serves();
    });
});
