// SPDX-License-Identifier: Apache-2.0
// Machines that should not run: former ones that boot again, and copies of the present ones.
import assert from 'node:assert/strict';
import { cpSync, writeFileSync } from 'node:fs';
import { childrenOf } from '../set-up.mjs';
import { until } from '../wait.mjs';
import { callEach, chargesEqualTheBill } from './checks.mjs';
import { hostsOf, moveCommand } from './members.mjs';
import { signIn } from './token.mjs';

const RETIRES_WITHIN_MS = 10_000;
const RETIRED = /this node is retired/;
const REPLACED = /this machine was replaced/;
const STARTED = /ready node=|"level":"error"/;

const isFree = (life, machine) => !life.machines.some((present) => present.address === machine.address);

/** The groups of former machines that can boot, because nobody has taken their addresses. */
export const bootable = (life) => life.former
    .map((group) => ({ ...group, machines: group.machines.filter((machine) => isFree(life, machine)) }))
    .filter((group) => group.machines.length > 0);

/** What no ghost may change. */
async function shapeOf(from) {
    const { cluster, members } = await from.ctl('cluster', 'status');
    return { cluster, members: members.map(({ id, address, reachable }) => ({ id, address, reachable })) };
}

const servingEdgesOf = async (from) => (await from.ctl('status')).edges.filter((edge) => edge.state === 'serving').map((edge) => edge.name);

/** The cluster is as it was, and each of its edges has its call charged there. */
async function assertUnharmed(life, from, before) {
    await callEach(life, life.machines);
    await chargesEqualTheBill(life, from);
    assert.deepEqual(await shapeOf(from), before);
}

/** Turns the ghosts off. A node would warn of them for minutes, so the operator restarts it. */
async function sendAway(life, ghosts) {
    await Promise.all(ghosts.map((ghost) => ghost.cutPower()));
    const { nodes } = await life.machines[0].ctl('status');
    for (const { id } of nodes.filter((node) => ['old_nodes', 'duplicate'].includes(node.state))) {
        const machine = life.machines.find((one) => one.id === id);
        await machine.restart();
        await machine.serves();
    }
}

/** Returns what the nodes of a former group must say as they stop, or null if nothing can stop them. */
function fateOf(life, { why, machines, cluster, knows }) {
    const reached = life.machines.filter((present) => knows.some(({ id, address }) => id === present.id && address === present.address));
    if (['survived', 'restored'].includes(why) && cluster === life.cluster - 1 && reached.length > 0) {
        return RETIRED;
    }
    const hasSuccessor = life.machines.some((present) => present.id === machines[0].id);
    if (why === 'replaced' && cluster === life.cluster && reached.length > 0 && hasSuccessor) {
        return REPLACED;
    }
    return null;
}

export async function bootOld(life) {
    const group = life.draw.of(bootable(life)), { why, machines } = group, from = await signIn(life, life.anyMachine());
    life.former = life.former.filter((one) => !one.machines.includes(machines[0])); // Its disks are wiped afterwards.
    life.tell(`${why}: ${hostsOf(machines)}`);
    const before = await shapeOf(from), fate = fateOf(life, group);
    await Promise.all(machines.map((machine) => machine.start('run').waitLine(STARTED)));
    if (fate === REPLACED) {
        await machines[0].keeper.waitLine(REPLACED);
    }
    if (fate === RETIRED) {
        await Promise.all(machines.map((machine) => machine.keeper.waitLine(RETIRED, { deadlineMs: RETIRES_WITHIN_MS })));
        await until('a critical alert', async () => (await from.ctl('status')).nodes.some((node) => node.state === 'old_nodes'));
    }
    await assertUnharmed(life, from, before);
    await sendAway(life, machines);
}

/** Copies a machine's disk as a snapshot does, while its programs stand still. */
function snapshot(life, machine) {
    const copy = life.newMachine(machine.id), pids = Object.values(childrenOf(machine.keeper.pid));
    pids.forEach((pid) => process.kill(pid, 'SIGSTOP'));
    try {
        cpSync(machine.dir, copy.dir, { recursive: true });
    } finally {
        pids.forEach((pid) => process.kill(pid, 'SIGCONT'));
    }
    return copy;
}

/** A rehearsal on copied disks, in the network of the originals. `grow` refuses it, so the operator edits the files. */
export async function bootCopy(life) {
    const from = await signIn(life, life.anyMachine()), before = await shapeOf(from);
    const edges = await servingEdgesOf(from);
    const copies = life.machines.map((machine) => snapshot(life, machine));
    life.tell(`at ${hostsOf(copies)}`);
    await assert.rejects(copies[0].ctl(...moveCommand(copies)), /still answers/, 'grow moves a copy while its original runs');
    for (const copy of copies) {
        for (const name of ['cluster.conf', 'node.conf', 'edge.conf', 'ctl.conf']) {
            const moved = (address) => copies[life.machines.findIndex((machine) => machine.address === address)]?.address ?? address;
            writeFileSync(copy.file(name), copy.read(name).replaceAll(/127\.0\.\d+\.\d+/g, moved));
        }
    }
    await Promise.all(copies.map((copy) => copy.start('run').waitLine(STARTED)));
    await assertUnharmed(life, from, before);
    assert.deepEqual((await servingEdgesOf(from)).filter((name) => !edges.includes(name)), [], 'an edge of the copy has joined the original');
    await sendAway(life, copies);
}
