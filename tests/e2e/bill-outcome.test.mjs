// SPDX-License-Identifier: Apache-2.0
// F91: what `status` says about a bill after a wrong name, a gap, a new connection and a long pause.
// The tests share one installation and its calendar, and run in order.
import assert from 'node:assert/strict';
import { appendFileSync } from 'node:fs';
import { DatabaseSync } from 'node:sqlite';
import test, { after } from 'node:test';
import { Billed, KEYS } from './lib/bill.mjs';
import { until } from './lib/wait.mjs';

const rig = await Billed.start({ after });
const m = rig.machine;
const connect = (...args) => rig.connect('openai', '--ours', 'key_1', ...args);
const subjects = async () => (await rig.status()).lines.map(({ subject }) => subject);
await rig.call('gpt-a');

/** Makes a call tomorrow, and moves to the first day on which that day is judged. */
async function passDays() {
    await rig.moveTo(1);
    await rig.call('gpt-a');
    await rig.moveTo(2);
}

/** Changes the node's usage store while the programs are stopped. */
async function changeStore(sql) {
    await Promise.all(rig.programs.map((each) => each.end()));
    const store = new DatabaseSync(m.file('data/node/usage/usage.sqlite'));
    store.exec(sql);
    store.close();
    await rig.startPrograms();
}

test('F91 a name that neither an edge nor a call has is refused', async () => {
    await until('the edge to report', async () => (await m.ctl('status')).edges.length > 0);
    const { status, stderr } = await connect('--provider', 'openai', '--provider', 'opnai');
    assert.equal(status, 2, stderr);
    assert.match(stderr, /no edge has the provider opnai.*The edges have .*openai/);
    assert.equal((await rig.status()).bill, 'off');
});

test('F91 a bill of our key without any call in the books is a finding', async () => {
    assert.equal((await connect('--provider', 'anthropic')).status, 0);
    await rig.moveTo(3);
    assert.equal((await rig.fetch()).openai.bill, 'waiting');
    await passDays();
    const { open } = await rig.fetch();
    assert.deepEqual(open.map(({ cause, difference }) => [cause, difference]), [['elsewhere', '5.00']]);
    assert.match(open[0].text, /connect again with --provider/);
});

test('F91 a new connection withdraws the last agreement', async () => {
    await connect('--provider', 'openai');
    assert.deepEqual(await rig.status(), { bill: 'agrees', through: rig.today(-2), lines: [] });
    const yesterday = `start_time=${Date.parse(rig.today(-1)) / 1000}`; // The key is tried on that day.
    rig.meddle = (request, response) => !request.url.includes(yesterday) && response.writeHead(429).end();
    const { stderr } = await connect();
    rig.meddle = null;
    assert.match(stderr, /is connected[^]*429/);
    assert.deepEqual(await rig.status(), { bill: 'waiting', through: null, lines: [] });
    await rig.moveTo(0, 14);
    assert.match((await rig.ctl('daily', '--if-due')).stdout, /The books agree/);
});

test('F91 a finding outlasts a gap and a new connection, and alerts once', async () => {
    await rig.callAround('sk-of-a-script', 'gpt-a');
    const gapUs = Date.parse(rig.today()) * 1000;
    await passDays();
    const ids = (await rig.fetch()).open.map(({ id }) => id);
    assert.equal(ids.length, 1);
    await rig.alerted(ids);

    appendFileSync(m.file('node.conf'), '[report]\nclose_gaps = false\n');
    await changeStore(`INSERT INTO gaps (since, until, last_entry) VALUES (${gapUs + 1}, ${gapUs + 2}, 1)`);
    for (const { status, stderr } of [await rig.ctl('reconcile', '--fetch'), await connect()]) {
        assert.deepEqual(await subjects(), ids);
        assert.deepEqual([status, /has a gap on/.test(stderr)], [3, true], stderr);
    }
    await changeStore('DELETE FROM gaps');
    assert.deepEqual((await rig.fetch()).open.map(({ id }) => id), ids);
    assert.deepEqual(rig.alerts.filter(({ name }) => name === ids[0]).map(({ kind }) => kind), ['trouble']);
});

test('F91 after a long pause, the outcome is that of the last 30 days', async () => {
    await rig.callAround(KEYS.openai, 'gpt-a');
    await rig.moveTo(29);
    await passDays();
    assert.equal((await rig.status()).bill, 'failing');
    const { openai } = await rig.fetch();
    assert.match(openai.result, new RegExp(`^The books agree with the bill, from ${rig.today(-31)} to ${rig.today(-2)}`));
    assert.deepEqual(await rig.status(), { bill: 'agrees', through: rig.today(-2), lines: [] });
});

test('F91 a gap that stays can be left out, and its days are compared once it is closed', async () => {
    await passDays();
    const gapUs = Date.parse(rig.today(-5)) * 1000;
    await changeStore(`INSERT INTO gaps (since, until, last_entry) VALUES (${gapUs + 1}, ${gapUs + 2}, 1)`);
    await rig.ctl('reconcile', '--disconnect', 'openai');
    assert.equal((await connect()).status, 0);
    await changeStore('DELETE FROM gaps');
    assert.equal((await rig.fetch()).openai.days?.[0].day, rig.today(-4));
});
