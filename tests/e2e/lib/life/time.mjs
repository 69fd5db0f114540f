// SPDX-License-Identifier: Apache-2.0
// What time brings: a new release, and months in which nobody touches the cluster.
import { dirname } from 'node:path';
import { program } from '../place.mjs';
import { awaitHistory } from './history.mjs';

export const todaysPrograms = () => dirname(program('holdfastctl'));

/** Follows docs/operate/upgrade.md. */
export async function upgrade(life) {
    life.bin = todaysPrograms();
    for (const machine of life.machines) {
        machine.bin = life.bin;
        await machine.restart();
        await life.allWell(machine);
    }
    await life.anyMachine().ctl('cluster', 'upgrade');
    await awaitHistory(life, life.machines[0]);
}

/** The machines restart some months later. Then each machine's daily job must succeed. */
export async function letMonthsPass(life) {
    const months = 1 + life.draw.below(3);
    life.tell(months);
    await Promise.all(life.machines.map((machine) => machine.keeper.end()));
    life.calendar.advance(months);
    life.machines.forEach((machine) => machine.start('run'));
    await life.allWell();
    for (const machine of life.machines) {
        await machine.ctl('daily');
    }
}
