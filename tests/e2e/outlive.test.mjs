// SPDX-License-Identifier: Apache-2.0
// F86, F87: a cluster from the manual's commands outlives a hung disk and all three of its machines. Meanwhile, clients
// call an added edge that nobody touches.
import assert from 'node:assert/strict';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { billLines, costOf } from '../chaos/lib/bill.mjs';
import { Shim } from '../chaos/lib/shim.mjs';
import { GUIDE, RESTART, callAt, cutPower, edgeUrl, replay, textOf } from './lib/grown.mjs';
import { Load } from './lib/load.mjs';
import { linesUnder } from './lib/manual.mjs';
import { growWithEdge, type } from './lib/pages.mjs';
import { temporary, trust } from './lib/place.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';
import { until } from './lib/wait.mjs';

const NANOS_PER_TOKEN = [100, 400]; // These are setup's prices for a local server.
const SERVED_AGAIN_MS = 5000;

test('F86_F87_a_cluster_outlives_a_hung_disk_and_all_its_machines', async (t) => {
    const bill = join(temporary(t), 'bill'), mock = await startMock(t, '--generate', '--tokens', '12', '--bill', bill);
    const machines = Array.from({ length: 7 }, () => new Machine(t, mock, {})), [first, , , added] = machines;
    const disks = machines.slice(0, 3).map((machine) => new Shim(machine.home, 'disk'));
    disks.forEach((disk, i) => Object.assign(machines[i].env, disk.env));
    await first.setup(...FREE_PORTS, '--local-url', `${mock}/v1`);
    await first.run();
    await growWithEdge(machines);
    await Promise.all(machines.map((machine) => machine.shell('rm -rf machine-* edge-*')));
    trust(first.file('certs/web-ca.crt'));

    const addedConf = textOf(added, 'cluster.conf');
    const load = new Load({ size: { edges: 1 }, edgeUrl: () => edgeUrl(first, '127.0.0.4') },
        [{ apiKey: first.key, clients: 3, model: 'gpt-4o-mini', restMs: 100 }]);
    t.after(() => load.stop());
    await load.servedMore(10);

    const hosts = [1, 2, 3]; // Node N runs at 127.0.0.hosts[N - 1].
    const machineOf = (node) => machines[hosts[node - 1] - 1], next = (node) => node % 3 + 1;
    const { leader } = await first.ctl('status');

    await t.test('calls are served while the disk of the old leader hangs', async () => {
        disks[leader - 1].hang(true);
        const hung = performance.now(), { ended } = await load.servedSince(hung);
        t.diagnostic(`served again after ${Math.round(ended - hung)} ms`);
        assert.ok(ended - hung < SERVED_AGAIN_MS);
        await load.servedMore(10);
        assert.notEqual((await machineOf(next(leader)).ctl('status')).leader, leader);
    });

    for (const node of [leader, next(leader), next(next(leader))]) {
        await t.test(`machine ${node} is replaced at a new address`, async () => {
            await cutPower(machineOf(node));
            rmSync(machineOf(node).dir, { recursive: true, maxRetries: 3 });
            hosts[node - 1] = 4 + node;
            const survivor = machineOf(next(node));
            for (const line of linesUnder(GUIDE, 'Replace it manually')) {
                const ours = line.replaceAll('machine-3', `machine-${node}`).replaceAll('10.0.0.5', `10.0.0.${4 + node}`)
                    .replace(/--hosts \S+/, `--hosts ${hosts.map((n) => `10.0.0.${n}`)}`);
                await type(machines, ours, survivor);
            }
            await survivor.ctl('cluster', 'transfer', '--to', `${node}`);
            await load.servedMore(10);
            assert.equal(await callAt(first, 4 + node), 200);
        });
    }
    await load.stop();
    t.diagnostic(`answers: ${JSON.stringify(load.answers())}`);

    await t.test('the added edge serves after its reboot', async () => {
        await cutPower(added);
        await type(machines, RESTART, added);
        assert.equal(await callAt(first, 4), 200);
        assert.equal(textOf(added, 'cluster.conf'), addedConf);
    });

    await t.test('each node proves from entry 1 that the charges equal the bill', async () => {
        const lines = billLines(bill), billed = lines.reduce((sum, line) => sum + costOf(line, NANOS_PER_TOKEN), 0);
        assert.equal(lines.length, load.served.length + 4);
        await until('all nodes to have ended every hold', async () => (await machineOf(1).ctl('status')).nodes
            .every((node) => node.open_holds === 0 && node.lag === 0));
        for (const node of [1, 2, 3]) {
            const report = await replay(machineOf(node)), { usage, held } = report.orgs[0].accounts_with_tail_nanos;
            assert.deepEqual([report.entries, report.drift_nanos, usage, held], [report.last.index, 0, billed, 0]);
        }
    });
});
