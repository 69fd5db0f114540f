// SPDX-License-Identifier: Apache-2.0
// The events of docs/operate/three-machines.md that change the machines of a running cluster.
import { GUIDE } from '../grown.mjs';
import { survivesALossIfAllIsWell } from './checks.mjs';
import { section } from './commands.mjs';
import { awaitHistory } from './history.mjs';
import { signIn } from './token.mjs';

export const hostsOf = (machines) => machines.map((machine) => machine.address).join(',');
const byId = (a, b) => a.id - b.id;

/** Brings a new machine its folder from `grow`, and joins it. */
async function join(life, from, machine, command) {
    const folder = `machine-${machine.id}`;
    await from.shell(`cp -r ${folder} ${machine.home}`);
    await machine.setUpAndRun(command('setup', { join: folder }));
    life.machines = [...life.machines, machine].sort(byId);
}

/** One machine becomes three, and three become five. Node 4 or 5 needs five positions at once. A lone machine may get a new address. */
export async function grow(life) {
    const command = section(GUIDE, 'Grow manually'), from = await signIn(life, life.anyMachine());
    const wasAlone = life.machines.length === 1;
    if (wasAlone && life.draw.below(2)) {
        from.address = life.newAddress();
    }
    let size = 5;
    if (wasAlone && from.id <= 3) {
        size = 3;
    }
    const all = Array.from({ length: size }, (_, i) => life.machines.find((machine) => machine.id === i + 1) ?? life.newMachine(i + 1));
    life.tell(`to ${size} from ${from.name}`);
    const words = command('grow', { hosts: hostsOf(all) });
    if (life.hasShrunk) {
        words.push('--force'); // cluster.conf still has the addresses of the removed nodes.
    }
    await from.ctl(...words);
    if (wasAlone) {
        await from.restart();
        await from.serves();
    }
    for (const machine of all.filter((one) => !life.machines.includes(one))) {
        await join(life, from, machine, command);
        if (life.machines.length === 2 && life.isUpgraded) {
            await life.allWell(from);
            await survivesALossIfAllIsWell(life, from);
        }
    }
    await from.shell('rm -r machine-*');
    await awaitHistory(life, from);
}

/** Five machines become the first three, and three become any one of them. */
export async function shrink(life) {
    let staying = life.machines.slice(0, 3);
    if (life.machines.length === 3) {
        staying = [life.anyMachine()];
    }
    const from = await signIn(life, staying[0]);
    life.tell(`to ${hostsOf(staying)}`);
    for (const machine of life.machines.filter((one) => !staying.includes(one))) {
        if ((await life.allWell(from)).leader === machine.id) {
            await from.ctl('cluster', 'transfer', '--to', String(from.id));
        }
        await from.ctl('cluster', 'remove', '--node', String(machine.id));
        await life.lose('removed', [machine]);
        await awaitHistory(life, from);
    }
    life.hasShrunk = true;
}

/** A machine is lost. Its successor has a new address, or the same one. */
export async function replace(life) {
    const command = section(GUIDE, 'Replace it manually'), lost = life.anyMachine();
    await life.lose('replaced', [lost]);
    const successor = life.newMachine(lost.id, life.draw.of([life.newAddress(), life.newAddress(), lost.address]));
    const from = life.anyMachine();
    life.tell(`${lost.name} by ${successor.address}, from ${from.name}`);
    await signIn(life, from);
    await from.ctl(...command('grow', { hosts: hostsOf([...life.machines, successor].sort(byId)) }));
    await join(life, from, successor, command);
    await from.shell('rm -r machine-*');
    await awaitHistory(life, from);
}

export const moveCommand = (machines) => section(GUIDE, 'Move all machines')('grow', { hosts: hostsOf(machines) });

/** All machines get new addresses at once. */
export async function move(life) {
    await Promise.all(life.machines.map((machine) => machine.keeper.end()));
    for (const machine of life.machines) {
        machine.address = life.newAddress();
    }
    life.tell(`to ${hostsOf(life.machines)}`);
    for (const machine of life.machines) {
        await machine.ctl(...moveCommand(life.machines));
        await machine.shell('rm -r machine-*');
        machine.start('run');
    }
}
