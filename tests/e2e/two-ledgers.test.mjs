// SPDX-License-Identifier: Apache-2.0
// F99: machine 3 was only cut off when it became a survivor. The majority goes on, and the operator keeps either ledger.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import test from 'node:test';
import { GUIDE, RESTART, callAt, cutPower, edgeUrl, grow, textOf } from './lib/grown.mjs';
import { linesUnder } from './lib/manual.mjs';
import { follow, type } from './lib/pages.mjs';
import { freePorts, trust } from './lib/place.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';
import { chat, post } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const [GIVE_UP] = linesUnder('operate/recovery.md', 'Two ledgers');

const statusOf = async (machine) => JSON.parse(await machine.shell('holdfastctl status --config holdfast --json || true'));
const charged = (machine, calls) => until(`${calls} charged calls`, async () => (await machine.ctl('usage', '--by', 'key')).usage[0]?.calls === calls);

/** Makes a survivor of machine 3, which neither finds the others nor is found. Returns a function that ends the cut. */
async function surviveCutOff(t, machines) {
    const third = machines[2], [hidden] = await freePorts(1);
    const port = Number(/^peer = 127.0.0.3:(\d+)/m.exec(textOf(third, 'cluster.conf'))[1]);
    await cutPower(third);
    await third.shell('rm -rf aside && cp -a holdfast aside');
    await third.shell("sed -i 's/127.0.0.1:/127.0.1.1:/; s/127.0.0.2:/127.0.1.2:/' holdfast/cluster.conf && find holdfast -name 'roster*' -delete");
    appendFileSync(third.file('node.conf'), `\n[node]\npeer_listen = 127.0.0.3:${hidden}\n`);
    await type(machines, 'sudo holdfastctl setup --survivor --others-are-off-for-good --timeout 1', third);
    const link = createServer((caller) => {
        const node = connect(hidden, '127.0.0.3');
        node.on('error', () => caller.destroy());
        caller.on('error', () => node.destroy());
        caller.pipe(node).pipe(caller);
    });
    t.after(() => link.close());
    return () => once(link.listen(port, '127.0.0.3'), 'listening');
}

/** Machine 3 runs as the old member in place of the survivor, or the other way round. */
async function swapLedgers(third) {
    await cutPower(third);
    await third.shell('mv holdfast leaving && mv aside holdfast && mv leaving aside');
    third.start('run');
}

/** Waits until each node of the machine's cluster that answers has the critical alert, with the manual's command. */
function alerts(machine, text) {
    return until('the alert two_ledgers', async () => {
        const { nodes, attention } = await statusOf(machine), lines = attention.filter((line) => line.kind === 'node');
        assert.deepEqual([...new Set(nodes.filter((node) => node.reachable).map((node) => node.state))], ['two_ledgers']);
        assert.match(lines[0].text, /^Node \d has the state two_ledgers: /);
        assert.match(lines[0].text, text);
        return lines.every((line) => line.severity === 'critical' && line.advice.includes(GIVE_UP));
    });
}

test('F99_a_working_majority_does_not_retire_and_the_operator_keeps_either_ledger', async (t) => {
    const mock = await startMock(t);
    const machines = [new Machine(t, mock), new Machine(t, mock, {}), new Machine(t, mock, {})];
    const [first, second, third] = machines;
    await first.setup(...FREE_PORTS);
    await first.run();
    await follow(GUIDE, 'Grow manually', machines);
    trust(first.file('certs/web-ca.crt'));
    const atThird = (path, body) => post(edgeUrl(first, '127.0.0.3'), first.key, body, { path, agent: false });
    const oldServes = () => until('the old ledger to serve', async () => await callAt(first, 1) === 200);

    await t.test('the new ledger refuses new holds, and ends its open ones', async (step) => {
        const reconnect = await surviveCutOff(step, machines);
        const hold = async () => JSON.parse((await atThird('/v1/holds', { tool: 'search', amount: '0.01' })).body);
        const [settled, released] = [await hold(), await hold()];
        await type(machines, RESTART, first);
        await oldServes();
        await reconnect();
        await alerts(first, /this is the old ledger.*node 3 at 127.0.0.3/);
        await alerts(third, /this is the new ledger/);

        const refused = await atThird('/v1/chat/completions', chat('gpt-4o-mini')), { error } = JSON.parse(refused.body);
        assert.deepEqual([refused.status, error.code], [503, 'two_ledgers']);
        assert.match(error.message, /has replaced still works/);
        assert.equal((await atThird(`/v1/holds/${settled.id}/settle`, { token: settled.token, amount: '0.01' })).status, 200);
        assert.equal((await atThird(`/v1/holds/${released.id}/release`, { token: released.token })).status, 200);
        await until('/readyz/calls to say why', async () =>
            (await (await fetch(`${edgeUrl(first, '127.0.0.3')}/readyz/calls`)).json()).cause === 'two_ledgers');

        await type(machines, RESTART, second); // Now no process is as old as the survivor.
        await alerts(second, /this is the old ledger/);
        await oldServes();
    });

    await t.test('the old ledger is kept, and machine 3 joins it again', async () => {
        await type(machines, GIVE_UP, third);
        await third.shell('mv holdfast given-up');
        await grow(first, '--hosts 127.0.0.1,127.0.0.2,127.0.0.3 --share-ca --force');
        await type(machines, "scp -r machine-3 10.0.0.3: && ssh -t 10.0.0.3 'sudo holdfastctl setup --join machine-3 --seed'");
        await first.ctl('status', '--strict', '--wait', '60');
        assert.equal(await callAt(first, 3), 200);
        await charged(third, 3);
    });

    await t.test('the new ledger is kept, and the old machines retire when they return', async (step) => {
        const reconnect = await surviveCutOff(step, machines);
        await swapLedgers(third); // The real member still runs after the restore, as beside a rehearsal.
        await first.ctl('status', '--strict', '--wait', '60');
        await swapLedgers(third);
        await reconnect();
        await alerts(first, /this is the old ledger/);
        await alerts(third, /this is the new ledger/);
        await Promise.all([first, second].map((old) => type(machines, GIVE_UP, old)));
        await until('the new ledger to serve', async () => await callAt(first, 3) === 200);
        await Promise.all([first, second].map((old) => old.start('run').waitLine(/this node is retired/)));
        assert.equal(await callAt(first, 3), 200);
    });
});
