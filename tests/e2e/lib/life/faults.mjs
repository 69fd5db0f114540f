// SPDX-License-Identifier: Apache-2.0
// Faults that leave every machine running: a bit flips on a disk, or an edge cannot reach one node.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { flipStateBit } from '../state-file.mjs';
import { until } from '../wait.mjs';
import { callEach } from './checks.mjs';
import { awaitHistory } from './history.mjs';
import { signIn } from './token.mjs';

const NEEDS_ATTENTION = 4; // the exit status of `status --check`
const FRACTIONS = 2 ** 30;

/** A bit of one record flips while a machine restarts. The operator does nothing about it. */
export async function flipBit(life) {
    const machine = life.anyMachine();
    if (life.hasLostHistory) {
        await machine.ctl('daily'); // The log alone cannot give the state then.
    }
    await machine.keeper.end();
    life.tell(`${flipStateBit(machine.file('data/node'), () => life.draw.below(FRACTIONS) / FRACTIONS)} on ${machine.name}`);
    await machine.start('run').waitLine(/the state was made again/);
    await awaitHistory(life, machine);
}

async function restartWithEdgeConf(life, machine, text) {
    writeFileSync(machine.file('edge.conf'), text);
    await machine.restart();
    await life.allWell(machine);
}

async function failsCheck(from, node) {
    const { status } = await until(`status to name node ${node.id} as unreachable for an edge`, async () => {
        const answer = await from.type(['status', '--check'], { check: false });
        return answer.json.attention.some((line) => line.kind === 'unreachable_node' && line.subject === String(node.id)) && answer;
    });
    assert.equal(status, NEEDS_ATTENTION);
}

/** One edge loses one node, which then gets to lead. A wrong name for that node's certificate stands in for a firewall. */
export async function cutEdge(life) {
    const [machine, node] = life.draw.some(life.machines, 2), from = await signIn(life, node);
    const sound = machine.read('edge.conf');
    life.tell(`that of ${machine.name} from node ${node.id}`);
    writeFileSync(machine.file('cut.conf'), machine.read('cluster.conf').replace(`[node ${node.id}]\n`, '$&client_name = cut.example\n'));
    await restartWithEdgeConf(life, machine, sound.replace(/^cluster = .*/m, 'cluster = cut.conf'));
    await from.ctl('cluster', 'transfer', '--to', String(node.id));
    await failsCheck(from, node);
    await callEach(life, life.machines.filter((one) => one !== machine));
    await restartWithEdgeConf(life, machine, sound);
    await until('status to list no unreachable node', async () =>
        (await from.ctl('status')).attention.every((line) => line.kind !== 'unreachable_node'));
}
