// SPDX-License-Identifier: Apache-2.0
// F67: the commands of docs/operate/three-machines.md make three machines of one, and replace a lost one. Those of
// docs/operate/backup.md restore one. The machines are folders, and their addresses are 127.0.0.N.
import assert from 'node:assert/strict';
import { appendFileSync, cpSync, existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { linesUnder } from './lib/manual.mjs';
import { follow, type } from './lib/pages.mjs';
import { program, trust } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';
import { chat, post } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const PAGE = 'operate/three-machines.md', BACKUP = 'operate/backup.md';
const HOSTS = '127.0.0.1,127.0.0.2,127.0.0.3';

/** A backup stands at the node's last checkpoint, so this repeats it until it has all that is committed. */
async function backUp(machine) {
    const goal = Math.max(...(await machine.ctl('status')).nodes.map((node) => node.commit_index));
    await until('a backup with every entry', async () => {
        await machine.shell('rm -rf backup');
        return Number(/at entry (\d+)/.exec(await follow(BACKUP, 'Back up', [machine]))[1]) >= goal;
    }, { everyMs: 300 });
}

/** Ends a machine. Returns a new one, which has only these files of the old one's home. */
async function lose(t, old, ...saved) {
    await old.started.at(-1).end();
    const fresh = Object.assign(new Machine(t, '', {}), { stands: old.stands, key: old.key, env: old.env });
    saved.forEach((name) => cpSync(join(old.home, name), join(fresh.home, name), { recursive: true }));
    return fresh;
}

/** The usage and this month's statement, once that many calls are charged. */
async function reports(machine, calls, ask = (...words) => machine.ctl(...words)) {
    const { usage: rows } = await until(`${calls} calls in the usage`, async () => {
        const usage = await ask('usage', '--by', 'key');
        return usage.usage[0]?.calls === calls && usage;
    });
    const statement = await ask('statement', '--month', new Date().toISOString().slice(0, 7));
    assert.ok(rows[0].cost_nanos > 0);
    assert.equal(statement.not_itemised_nanos, 0);
    return { rows, lines: statement.lines };
}

async function threeMachines(t) {
    const mock = await startMock(t), machines = [new Machine(t, mock), new Machine(t, mock, {}), new Machine(t, mock, {})];
    await machines[0].setup(...FREE_PORTS);
    return machines;
}

test('F67_the_recipe_grows_one_machine_into_three', async (t) => {
    const machines = await threeMachines(t), [first, second] = machines;
    await first.run();
    assert.equal((await first.call()).status, 200);
    const said = await follow(PAGE, 'Grow manually', machines);
    assert.match(said, /Node +2 has joined[^]*Node +3 has joined[^]*all_well +yes[^]*gpt-4o-mini/);
    assert.deepEqual((await second.ctl('cluster', 'status')).members.map((member) => member.role).sort(), ['leader', 'voter', 'voter']);

    trust(first.file('certs/web-ca.crt'));
    const call = async (n) => (await post(`https://127.0.0.${n}:${new URL(first.stands.url).port}`, first.key, chat('gpt-4o-mini'))).status;
    assert.equal(await call(1), 200);
    assert.equal((await second.ctl('provider', 'adopt')).version, 1, 'each machine has providers.key and edit.token');
    assert.match(await second.shell('holdfastctl daily --if-due --json --dir holdfast'), /"state":"waiting"/, 'F87: a machine that joins has the daily job');
    await first.started.at(-1).kill();
    for (const n of [2, 3]) {
        await until(`edge ${n} to serve the old key`, async () => await call(n) === 200);
    }
    await until('all four calls in the usage', async () => /"calls":4\b/.test(JSON.stringify(await second.ctl('usage'))));
    first.start('run');
    await second.ctl('status', '--strict', '--wait', '60');

    const before = await reports(second, 4);
    /** The seeded node 1 leads, and has all reports: for holdfastctl, and through the admin API. */
    async function leadsWithAllReports() {
        await second.ctl('status', '--strict', '--wait', '60');
        await second.ctl('cluster', 'transfer', '--to', '1');
        assert.deepEqual(await reports(second, 4), before);
        const { admin_token: token } = await second.ctl('token', 'create', '--role', 'admin', '--label', `reports-${machines[0].home.slice(-6)}`);
        const url = /^url = (.*)/m.exec(readFileSync(second.file('ctl.conf'), 'utf8'))[1];
        const env = { ...second.env, HOLDFAST_TOKEN: token, SSL_CERT_FILE: second.file('certs/web-ca.crt') };
        assert.deepEqual(await reports(second, 4, async (...words) => (await run(program('holdfastctl'), [...words, '--url', url, '--json'], { env })).json), before);
        assert.deepEqual((await second.ctl('status')).nodes.map((node) => [node.role === 'leader', node.usage_gaps]), [[true, 0], [false, 0], [false, 0]]);
    }

    await t.test('F43_the_first_machine_comes_back_with_the_copy_of_its_configuration', async () => {
        await backUp(first);
        machines[0] = await lose(t, first, 'holdfast-config.tar.gz', 'backup');
        await follow(PAGE, 'From a copy of its configuration', machines);
        await leadsWithAllReports();
    });

    await t.test('F43_the_first_machine_comes_back_with_only_the_keys_of_the_CAs', async () => {
        machines[0] = await lose(t, machines[0]);
        await second.shell('cd holdfast/certs && rm *-ca.key ctl.pem *-[13][.-]*'); // As without --share-ca.
        await assert.rejects(type(machines, `sudo holdfastctl grow --hosts ${HOSTS}`, second), /does not contain the CA keys. Copy/);
        await second.shell(`cp ${first.dir}/certs/*-ca.key holdfast/certs`);
        await type(machines, `sudo holdfastctl grow --hosts ${HOSTS}`, second);
        await type(machines, "scp -r machine-1 10.0.0.1: && ssh -t 10.0.0.1 'sudo holdfastctl setup --join machine-1 --seed'", second);
        assert.deepEqual(readdirSync(machines[0].file('certs')).filter((name) => /-ca\.key|-[23]\b/.test(name)), []);
        await leadsWithAllReports();
        assert.equal(await call(1), 200);
    });

    await t.test('F45_all_three_are_restored_with_one_new_uuid', async () => {
        const restore = ['--restore', join(first.home, 'backup/2026-11-22')], { uuid } = await second.ctl('uuid');
        const loseData = (m) => m.started.at(-1).end().then(() => m.shell('mv holdfast/data/node old'));
        await loseData(second);
        assert.match((await second.trySetup(restore)).stderr, /several nodes. If only this one is lost, use --seed/);
        await Promise.all(machines.filter((m) => m !== second).map(loseData));
        await Promise.all(machines.map((m) => m.start('setup', '--run', '--uuid', uuid, ...restore).waitLine(/runs until/)));
        assert.match(second.started.at(-1).lines.join('\n'), /cluster.conf to each added edge.*\n.*Repeat those revocations.*\n.*card payments are paused.* outbox resume/);
        await second.ctl('status', '--wait', '60');
        assert.deepEqual(await reports(second, 4), before);
    });
});

test('F45_a_lost_machine_is_restored_by_the_manual', async (t) => {
    const old = new Machine(t, await startMock(t));
    await old.setup(...FREE_PORTS);
    await old.run();
    assert.equal((await old.call()).status, 200);
    const before = await reports(old, 1), conf = readFileSync(old.file('cluster.conf'), 'utf8');
    await backUp(old);
    const restore = ['--restore', 'backup/2026-11-22'], refuses = async (m, args, cause) => {
        const { status, stderr } = await m.trySetup(args);
        assert.equal(status, 2, stderr);
        assert.match(stderr, cause);
    };
    await refuses(old, restore, /first stop the node and the edge/);
    const fresh = await lose(t, old, 'holdfast-config.tar.gz', 'backup');
    await refuses(old, restore, /has data: first move that directory away/);
    await refuses(fresh, restore, /first copy the lost machine's configuration/);
    await refuses(fresh, [...restore, '--seed'], /excludes --seed/);
    await type([fresh], linesUnder(BACKUP, 'Restore')[0]);
    await refuses(fresh, [], /has no data.*--restore or --seed/);
    await refuses(fresh, ['--seed'], /the cluster has no other node/);
    await refuses(fresh, ['--restore', 'backup'], /MANIFEST|no backup/);
    assert.equal(readFileSync(fresh.file('cluster.conf'), 'utf8'), conf);

    await follow(BACKUP, 'Restore', [fresh]);
    assert.notEqual(readFileSync(fresh.file('cluster.conf'), 'utf8'), conf);
    assert.deepEqual(await reports(fresh, 1), before);
    await fresh.serves();
    assert.equal((await fresh.call()).status, 200);
});

test('F67_growing_refuses_what_is_unsafe_and_seeds_where_the_log_is_trimmed', async (t) => {
    const [first, second, third] = await threeMachines(t);
    appendFileSync(first.file('node.conf'), '[log]\nkeep_hours = 1\ntrim_unarchived = true\n');
    const grow = (...args) => run(program('holdfastctl'), ['grow', '--dir', first.dir, ...args], { cwd: first.home, env: first.env, check: false });
    const folder = (n) => ['--join', join(first.home, `machine-${n}`)];
    assert.match((await grow('--hosts', '127.0.0.1,127.0.0.2')).stderr, /expected 3 to 9/);
    assert.match((await grow('--hosts', '127.0.0.1,127.0.0.2,127.0.0.2')).stderr, /twice/);
    assert.equal((await grow('--hosts', '127.0.0.1,127.0.0.2,127.0.0.4', '--out', 'wrong')).status, 0);
    assert.match((await grow('--hosts', HOSTS)).stderr, /node 3 at 127.0.0.4.*--force/);
    assert.equal((await grow('--hosts', HOSTS, '--force')).status, 0);
    assert.match((await second.trySetup(folder(2))).stderr, /the cluster does not answer/);
    assert.ok(!existsSync(second.dir));

    const alone = new Machine(t, await startMock(t));
    await alone.setup(...FREE_PORTS);
    await assert.rejects(alone.setup(...folder(2)), /contains a different node from the one in .*machine-2, so this machine has not joined/);

    await first.run();
    assert.equal((await first.call()).status, 200, 'the first edge is as it was');
    const keeper = second.start('setup', '--run', ...folder(2));
    await keeper.waitLine(/runs until/);
    await third.start('setup', '--run', ...folder(3)).waitLine(/runs until/);
    await third.started.at(-1).waitLine(/copied +state of node/);
    assert.equal((await second.trySetup(folder(2))).status, 0, 'the same join again');
    assert.match((await second.trySetup(folder(3))).stderr, /contains a different node/);
    await keeper.end();
    second.dir = join(second.home, 'empty');
    assert.match((await second.trySetup(folder(2))).stderr, /node 2 is already a member/);
    await first.ctl('cluster', 'remove', '--node', '2');
    await second.start('setup', '--run', ...folder(2)).waitLine(/runs until/);
    await first.ctl('status', '--strict', '--wait', '60');
});
