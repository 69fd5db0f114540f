// SPDX-License-Identifier: Apache-2.0
// F107: `status --check` covers the edge of each machine, from the first step of an upgrade from the last release.
// lost-machine.test.mjs tests the alert.
import assert from 'node:assert/strict';
import { appendFileSync, renameSync } from 'node:fs';
import test from 'node:test';
import { LAST_RELEASE } from '../released/releases.mjs';
import { TYPO, assertEdgesAreMissing, stopEdges } from './lib/life/faults.mjs';
import { Life } from './lib/life/life.mjs';
import { grow } from './lib/life/members.mjs';
import { todaysPrograms } from './lib/life/time.mjs';
import { lastReleasePrograms } from './lib/released.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';
import { until } from './lib/wait.mjs';

const OLD = LAST_RELEASE.version;
const check = (machine) => machine.ctl('status', '--check', '--wait', '60');
const linesOf = ({ attention }, kind) => attention.filter((line) => line.kind === kind);

async function upgrade(machine) {
    machine.bin = todaysPrograms();
    await machine.restart();
}

test('F107_status_check_fails_while_a_machine_is_missing_its_edge', async (t) => {
    const life = new Life();
    await life.begin(t, 1, lastReleasePrograms());
    await life.allWell();
    await grow(life);
    const [first, second, third] = life.machines;
    const sound = first.read('edge.conf');

    await t.test('on the first upgraded machine, under an old leader', async () => {
        await first.ctl('cluster', 'transfer', '--to', '2');
        appendFileSync(first.file('edge.conf'), TYPO);
        await upgrade(first);
        assert.equal((await life.allWell(first)).all_well, true);
        await assertEdgesAreMissing(first, [first]);
        first.restartEdgeWith(sound);
        const [versions] = linesOf(await check(first), 'mixed_versions');
        life.books.enter(await first.callWith(life.key));
        assert.match(versions.text, new RegExp(`node 2 runs ${OLD}, node 3 runs ${OLD}\\.$`));
    });

    await t.test('older edges are listed, and fail no command', async () => {
        await until('all edges to report to the new leader', async () => (await first.ctl('status')).edges.length === 3);
        const { changed, older_edges: older } = await first.ctl('cluster', 'upgrade');
        assert.deepEqual([changed, older.map(({ build }) => build)], [false, [OLD, OLD]]);
        assert.match(await first.shell('holdfastctl cluster upgrade --config holdfast 2>&1 >/dev/null'), new RegExp(`^edge \\S+ still runs ${OLD}`, 'm'));
        await first.ctl('cluster', 'transfer', '--to', '1');
        await until('the notice about edges', async () => linesOf(await check(first), 'mixed_versions').some(({ subject }) => subject === OLD));
    });

    await t.test('after all machines restart, unless the node should run no edge', async () => {
        appendFileSync(first.file('edge.conf'), TYPO);
        await Promise.all(life.machines.map((machine) => machine.keeper.end()));
        await Promise.all(life.machines.map(upgrade));
        await until('the other edges to start', async () => linesOf(await life.allWell(second), 'missing_edge').every(({ subject }) => subject === '1'));
        await assertEdgesAreMissing(third, [first]);
        await third.ctl('cluster', 'upgrade');
        renameSync(first.file('edge.conf'), first.file('edge.conf.off'));
        assert.deepEqual((await check(third)).attention, []);
        first.restartEdgeWith(sound);
    });

    await t.test('immediately after edges have exited', () => stopEdges(life));
});

test('status shows an unfinished grow as a notice', async (t) => {
    const machine = new Machine(t, await startMock(t));
    await machine.setup(...FREE_PORTS);
    await machine.shell('holdfastctl grow --dir holdfast --hosts 127.0.0.1,127.0.0.2,127.0.0.3');
    await machine.run();
    const lines = linesOf(await check(machine), 'unjoined_node');
    assert.deepEqual(lines.map(({ subject, severity }) => [subject, severity]), [['2', 'notice'], ['3', 'notice']]);
});
