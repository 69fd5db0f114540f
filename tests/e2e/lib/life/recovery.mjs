// SPDX-License-Identifier: Apache-2.0
// The events of a backup, and of the ways back when the majority is lost.
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { FREE_PORTS, PROVIDER_KEY } from '../set-up.mjs';
import { until } from '../wait.mjs';
import { callEach } from './checks.mjs';
import { section } from './commands.mjs';
import { auditFromEntry1, bringArchive, keepArchive } from './history.mjs';
import { signIn } from './token.mjs';

const BACKUP = 'operate/backup.md', RUNBOOK = 'operate/recovery.md';

/** Copies a machine's configuration to a safe place. */
function copyConfiguration(life, machine) {
    const folder = join(life.folder, `configuration-${life.story.length}`);
    cpSync(machine.dir, folder, { recursive: true, filter: (path) => path !== machine.file('data') });
    return { folder, id: machine.id, address: machine.address, secrets: life.secrets };
}

/** Returns what remains of the life if only this machine's data do. */
async function remainsOf(life, machine) {
    const hasLostHistory = !await auditFromEntry1(machine);
    return { mark: life.books.mark(), archive: keepArchive(life, machine), hasLostHistory, restores: life.restores };
}

/** A new cluster of this machine goes on from the remains. */
function goOn(life, machine, kind, { mark, hasLostHistory, restores }) {
    life.books.goBackTo(mark);
    Object.assign(life, { machines: [machine], cluster: life.cluster + 1, hasLostHistory, restores: [...restores, kind] });
}

/** Takes a backup, the configuration and the archive off one machine. */
export async function backUp(life) {
    const machine = life.anyMachine(), event = life.story.length, folder = join(life.folder, `backup-${event}`);
    life.tell(machine.name);
    await machine.ctl(...section(BACKUP, 'Back up')('backup', { to: folder }));
    const configuration = copyConfiguration(life, machine);
    life.backups.push({ event, folder, configuration, isOld: !life.isUpgraded, remains: await remainsOf(life, machine) });
}

async function goOnFromBackup(life, machine, backup, command) {
    goOn(life, machine, 'restore', backup.remains);
    await signIn(life, machine);
    if (backup.isOld) {
        await machine.ctl('cluster', 'upgrade');
    }
    await machine.ctl(...command('outbox resume'));
}

/** All machines are lost. A new one gets any of the backups, with the configuration from then or with a present one. */
export async function restore(life) {
    const backup = life.draw.of(life.backups), command = section(BACKUP, 'Restore');
    let { configuration } = backup;
    if (life.draw.below(2) && configuration.secrets === life.secrets) {
        life.tell('with a present configuration');
        configuration = copyConfiguration(life, life.anyMachine());
    }
    await life.lose('restored', life.machines);
    const machine = life.newMachine(configuration.id, configuration.address);
    life.tell(`the backup of event ${backup.event} as ${machine.name}`);
    cpSync(configuration.folder, machine.dir, { recursive: true });
    bringArchive(machine, backup.remains.archive);
    const said = await machine.setUpAndRun(command('setup --restore', { restore: backup.folder }));
    assert.match(said, /Repeat those revocations/, 'a restore says what it loses');
    life.secrets = configuration.secrets;
    await goOnFromBackup(life, machine, backup, command);
}

/** All machines are lost, and so is every copy of the configuration. The operator sets the retention again. */
export async function loseConfiguration(life) {
    const backup = life.draw.of(life.backups), command = section(BACKUP, 'Restore without the configuration');
    await life.lose('restored', life.machines);
    const machine = life.newMachine(1);
    life.tell(`the backup of event ${backup.event} as ${machine.name}`);
    machine.env.OPENAI_API_KEY = PROVIDER_KEY;
    const said = await machine.setUpAndRun([...command('setup --restore', { restore: backup.folder }), '--yes', ...FREE_PORTS]);
    assert.match(said, /cannot detect or stop the old machines/, 'a restore says what it cannot do');
    await machine.keeper.end();
    bringArchive(machine, backup.remains.archive);
    machine.runWithSmallSegments();
    life.secrets = life.story.length;
    await goOnFromBackup(life, machine, backup, command);
    await machine.ctl(...command('backup --daily', { to: join(machine.home, 'other-disk') }));
}

/** All machines but one are lost. That one may have been off for the last calls. */
export async function survive(life) {
    const command = section(RUNBOOK, 'Two machines are lost'), survivor = life.anyMachine();
    const others = life.machines.filter((machine) => machine !== survivor);
    life.tell(survivor.name);
    const lastOf = ({ nodes }) => Math.max(...nodes.map((node) => node.last_index)), goal = lastOf(await life.allWell());
    await until('the survivor to have every entry', async () =>
        (await survivor.ctl('status')).nodes.find((node) => node.id === survivor.id).applied_index >= goal);
    await survivor.cutPower();
    const remains = await remainsOf(life, survivor);
    if (life.draw.below(2)) {
        life.tell('which has missed calls');
        await signIn(life, others[0]);
        await callEach(life, others);
    }
    await life.lose('survived', others);
    assert.match(await survivor.setUpAndRun([...command('setup --survivor'), '--timeout', '3']), /only on the other nodes is lost/, 'a survivor says what it loses');
    goOn(life, survivor, 'survivor', remains);
    await signIn(life, survivor);
    await survivor.ctl(...command('outbox resume'));
}
