// SPDX-License-Identifier: Apache-2.0
// Machines with the real systemd, sshd and sudo, and with Holdfast installed. Machine N has the address 10.0.0.N, in a
// network with no way out. ssh-machine.sh makes each one.
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Machine } from '../../install/lib/machine.mjs';
import { program, root, temporary } from './place.mjs';
import { Program, run } from './process.mjs';
import { until } from './wait.mjs';

export const PASSWORD = " it's $a \\n password ";
const AS_ANNA = ['setpriv', '--reuid=1000', '--regid=1000', '--clear-groups',
    'env', '-C', '/srv/anna', 'HOME=/srv/anna', 'SSH_AUTH_SOCK=/tmp/agent'];
const UNPACKED = ['sshd', 'sudo'].map((name) => join(root, 'build/tools', name, 'usr')).filter(existsSync);
const find = (path) => [...UNPACKED, '/usr'].map((folder) => join(folder, path)).find(existsSync);

/** Returns why this machine cannot run them, or false. */
export async function whyNoMachines() {
    const probe = `ip link add name br0 type bridge && ip link add type veth && mount -t overlay -o lowerdir=/usr:/etc overlay /mnt &&
        test -w "$(findmnt -n -o TARGET -t cgroup2 | head -n 1)"`;
    if (process.getuid() !== 0 || (await run('unshare', ['--mount', '--net', 'sh', '-c', probe], { check: false })).status !== 0) {
        return 'it needs root, with namespaces and cgroups';
    }
    const missing = ['sbin/sshd', 'bin/ssh', 'bin/sudo', 'lib/systemd/systemd'].find((path) => !find(path));
    return missing ? `/usr/${missing} is not installed (see tools/setup)` : false;
}

class SshMachine extends Machine {
    /** Runs a line as anna, without a terminal. */
    type(line, options) {
        return this.run([...AS_ANNA, 'sh', '-ec', line], options);
    }

    /** The same on a terminal. terminal.py explains `dialogue` and the result. */
    async onTerminal(line, dialogue) {
        this.put(join(import.meta.dirname, 'terminal.py'), '/tmp/terminal.py');
        return (await this.run([...AS_ANNA, '/usr/bin/python3', '-S', '/tmp/terminal.py', JSON.stringify(dialogue),
            '/bin/sh', '-c', `exec ${line}`])).json;
    }

    /** Gives anna a key that only her agent has, and lets it in on those machines. */
    async startAgent(machines) {
        const { stdout: key } = await this.type(`ssh-agent -a /tmp/agent >/dev/null && ssh-keygen -q -t ed25519 -N '' -f key
            ssh-add key && rm key key.pub && touch .ssh/known_hosts && ssh-add -L`);
        machines.forEach((machine) => appendFileSync(machine.path('/etc/ssh/authorized'), key));
    }

    /** Makes these the only hosts that anna knows. */
    knows(machines) {
        writeFileSync(this.path('/srv/anna/.ssh/known_hosts'),
            machines.map((machine) => `${machine.address} ${readFileSync(machine.path('/etc/ssh/key.pub'))}`).join(''));
    }

    cutPower() {
        return this.init.end();
    }
}

async function install(layer) {
    await run('sh', ['-ec', `install -D -m 4755 "$1" bin/sudo && install -D -m 644 -t local/lib/systemd/system "$2"/*.service "$2"/*.timer
        for name in ctl -edge -ledger -mock -replay; do install -D -t local/bin "$3/holdfast$name"; done && chmod 755 .`,
    'sh', find('bin/sudo'), join(root, 'tools/packaging'), dirname(program('holdfastctl'))], { cwd: layer });
}

export async function bootMachines(t, count) {
    const bridge = new Program('unshare', ['--net', 'sh', '-ec', 'ip link add name br0 up type bridge && echo ready && exec sleep infinity']);
    const started = [bridge];
    t.after(() => Promise.all(started.map((each) => each.end())));
    const folder = temporary(t), layer = temporary(t);
    await Promise.all([install(layer), bridge.waitLine(/ready/)]);

    async function boot(n) {
        const dir = join(folder, String(n)), address = `10.0.0.${n}`;
        mkdirSync(dir);
        // The machine also ends if this process is killed.
        const init = new Program('setpriv', ['--pdeathsig', 'TERM', 'unshare', '--mount', join(import.meta.dirname, 'ssh-machine.sh'),
            dir, [layer, ...UNPACKED].join(':')], { env: { PASSWORD } });
        started.push(init);
        const [, pid] = await init.waitLine(/^pid (\d+)$/), enter = ['env', '-u', 'LD_PRELOAD', 'nsenter', '-t', pid];
        const machine = new SshMachine(t, { enter: [...enter, '--all'], network: [...enter, '--net'], home: '/root', dir });
        await run('nsenter', `-t ${bridge.pid} --net ip link add name port${n} up master br0 type veth peer name eth0 netns ${pid}`.split(' '));
        await machine.sh(`ip address add ${address}/24 dev eth0 && ip link set eth0 up`);
        await until(`${address} to boot`, () => machine.sh('systemctl is-active sshd && grep listening /var/log/mock'));
        return Object.assign(machine, { address, init });
    }
    return Promise.all(Array.from({ length: count }, (_, i) => boot(i + 1)));
}
