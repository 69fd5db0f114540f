// SPDX-License-Identifier: Apache-2.0
// The log's history: a retention that trims it, the archives, and the audit from entry 1.
import assert from 'node:assert/strict';
import { appendFileSync, cpSync, existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { program } from '../place.mjs';
import { run } from '../process.mjs';
import { until } from '../wait.mjs';
import { PATIENCE_S } from './host.mjs';
import { signIn } from './token.mjs';

const KEPT_ENTRIES = 1000; // A node never trims its last entries.
const COPIES_MAX = 6;
const PATIENTLY = { deadlineMs: 1000 * PATIENCE_S };

const archiveSetting = (machine) => /^archive = (.*)/m.exec(machine.read('node.conf'))?.[1];
const archiveOf = (machine) => machine.file(archiveSetting(machine));

export const hasRetention = (life) => archiveSetting(life.machines[0]) !== undefined;

/** A new cluster refuses the old one's archive. */
export function nameNewArchive(life, machine) {
    writeFileSync(machine.file('node.conf'), machine.read('node.conf').replace(/^archive = .*/m, `archive = data/archive-${life.story.length}`));
}

/** Returns the archives that the operator keeps elsewhere, with a new copy of this machine's. */
export function keepArchive(life, machine) {
    if (!hasRetention(life) || !existsSync(archiveOf(machine))) {
        return life.keptArchives;
    }
    const copy = join(life.folder, `archive-${life.story.length}`);
    cpSync(archiveOf(machine), copy, { recursive: true });
    return [...life.keptArchives, copy];
}

/** Another organisation fills the log for a moment. With more clients, their commands would share few entries. */
const fillLog = (from) => run(program('holdfast-bench'), ['ledger', '--config', from.file('ctl.conf'), '--model', 'gpt-4o-mini',
    '--clients', '12', '--seconds', '2', '--warmup', '0'], { env: from.environment });

/** Sets a retention on each machine, and waits until every node has trimmed its log. */
export async function retain(life) {
    const from = await signIn(life, life.anyMachine());
    await until('a log that is long enough to be trimmed', async () => {
        await fillLog(from);
        const secondSegments = life.machines.map((machine) => Number(readdirSync(machine.file('data/node/log')).sort()[1]));
        return (await from.ctl('status')).nodes.every((node) => node.last_index > Math.max(...secondSegments) + KEPT_ENTRIES);
    }, { deadlineMs: 3000 * PATIENCE_S });
    for (const machine of life.machines) {
        appendFileSync(machine.file('node.conf'), '\n[log]\narchive = data/archive\nkeep_mb = 1\n');
        await machine.restart();
        await life.allWell(from);
    }
    await until('every node to trim its log', async () => {
        life.books.enter(await from.callWith(life.key)); // A node trims only after a further checkpoint.
        return (await from.ctl('status')).nodes.every((node) => node.first_index > 1);
    }, { ...PATIENTLY, everyMs: 1500 });
    await awaitHistory(life, from);
}

/** Does what `status` advises about a last copy. */
async function copyAsAdvised(life, from, advice) {
    const machineOf = (pattern) => life.machines.find((machine) => machine.id === Number(pattern.exec(advice)[1]));
    const holder = machineOf(/Only node (\d)/), taker = machineOf(/to the machine of node (\d)/);
    if (/Wait until/.test(advice)) {
        await fillLog(from);
        return;
    }
    let source = archiveOf(holder);
    if (/Back up node/.test(advice)) {
        rmSync(join(holder.home, 'last-copy'), { recursive: true, force: true });
        source = join((await holder.ctl('backup', '--to', 'last-copy')).directory, 'log');
    }
    life.tell(`a copy from node ${holder.id} to ${taker.id}`);
    await taker.keeper.end();
    rmSync(archiveOf(taker), { recursive: true, force: true });
    cpSync(source, archiveOf(taker), { recursive: true });
    taker.start('run');
    await life.allWell(from);
}

/** Waits until no machine has the only copy of a part of the history. */
export async function awaitHistory(life, from) {
    for (let copies = 0; copies < COPIES_MAX; copies++) {
        const { advice } = await until('the history to be complete, or an advice', async () => {
            const { status, json } = await from.type(['status', '--strict', '--history'], { check: false });
            const line = json.attention.map((one) => JSON.stringify(one)).find((text) => /to the machine of node/.test(text));
            assert.ok(status === 0 || line, JSON.stringify(json));
            return { advice: line };
        }, PATIENTLY);
        if (!advice) {
            return;
        }
        await copyAsAdvised(life, from, advice);
    }
    assert.fail(`status still names a last copy after ${COPIES_MAX} of its advices`);
}

/** Returns the report of an audit from entry 1 on this machine, or null if its log and the archives do not reach there. */
export async function auditFromEntry1(life, machine) {
    for (const archive of [[], ...life.keptArchives.map((folder) => ['--archive', folder])]) {
        const { status, json, stderr } = await machine.type(['replay', ...archive], { check: false });
        if (json.reason !== 'missing_history') {
            assert.equal(status, 0, `the audit of ${machine.name} ${archive.join(' ')}: ${stderr}${JSON.stringify(json)}`);
            return json;
        }
    }
    return null;
}
