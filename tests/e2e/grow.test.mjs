// SPDX-License-Identifier: Apache-2.0
// F67: the commands of docs/operate/three-machines.md make three machines of one. The machines are folders, and their
// addresses are 127.0.0.N.
import assert from 'node:assert/strict';
import { appendFileSync, existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { program, root, trust } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';
import { chat, post } from './lib/tenant.mjs';
import { until } from './lib/wait.mjs';

const lines = [...readFileSync(join(root, 'docs/operate/three-machines.md'), 'utf8').matchAll(/^ *```sh\n([\s\S]*?)^ *```$/gm)]
    .flatMap((match) => match[1].trim().split(/\n */));
const HOSTS = '127.0.0.1,127.0.0.2,127.0.0.3';

/** Runs a line of the page. `holdfastctl run` stands in for systemd. */
async function type(machines, line) {
    const [first] = machines, port = new URL(first.stands.url).port;
    const shell = (m, text) => m.shell(`sudo() { case $2 in grow | setup) "$@" --dir "$HOLDFAST_CTL_CONF" ;; *) "$@" ;; esac; }\n${text}`,
        { HOLDFAST_CTL_CONF: m.dir, KEY: first.key });
    const copy = /^scp -r (\S+) 10\.0\.0\.(\d):$/.exec(line), remote = /^ssh -t 10\.0\.0\.(\d) '(.*)'$/.exec(line);
    if (copy) {
        return first.shell(`cp -r ${copy[1]} ${machines[copy[2] - 1].home}`);
    }
    if (remote) {
        const m = machines[remote[1] - 1], said = await shell(m, remote[2]);
        await m.start('run').waitLine(/prices_loaded/);
        return said;
    }
    if (line === 'sudo systemctl restart holdfast-ledger.service holdfast-edge.service') {
        await first.started.at(-1).end();
        await first.start('run').waitLine(/prices_loaded/);
        return '';
    }
    return shell(first, line.replaceAll('10.0.0.', '127.0.0.').replace(':7406', `:${port}`).replace('/etc/holdfast', first.dir));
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
    let said = '';
    for (const line of lines) {
        said += await type(machines, line);
    }
    assert.match(said, /Node +2 has joined[^]*Node +3 has joined[^]*all_well +yes[^]*gpt-4o-mini/);
    assert.deepEqual((await second.ctl('cluster', 'status')).members.map((member) => member.role).sort(), ['leader', 'voter', 'voter']);
    assert.deepEqual(readdirSync(second.file('certs')).filter((name) => /-ca\.key|-[13]\b/.test(name)), []);

    trust(first.file('certs/web-ca.crt'));
    const call = async (n) => (await post(`https://127.0.0.${n}:${new URL(first.stands.url).port}`, first.key, chat('gpt-4o-mini'))).status;
    assert.equal(await call(1), 200);
    await first.started.at(-1).kill();
    for (const n of [2, 3]) {
        await until(`edge ${n} to serve the old key`, async () => await call(n) === 200);
    }
    await until('all four calls in the usage', async () => /"calls":4\b/.test(JSON.stringify(await second.ctl('usage'))));
    first.start('run');
    await second.ctl('status', '--strict', '--wait', '60');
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
    await assert.rejects(alone.setup(...folder(2)), /has another node than that of .*machine-2, so this machine has not joined/);

    await first.run();
    assert.equal((await first.call()).status, 200, 'the first edge is as it was');
    const keeper = second.start('setup', '--run', ...folder(2));
    await keeper.waitLine(/runs until/);
    await third.start('setup', '--run', ...folder(3)).waitLine(/runs until/);
    assert.ok(!existsSync(third.file('data/node/log/00000000000000000001')), 'a seeded log begins later');
    assert.equal((await second.trySetup(folder(2))).status, 0, 'the same join again');
    assert.match((await second.trySetup(folder(3))).stderr, /has another node/);
    await keeper.end();
    second.dir = join(second.home, 'empty');
    assert.match((await second.trySetup(folder(2))).stderr, /node 2 is a member already/);
    await first.ctl('cluster', 'remove', '--node', '2');
    await second.start('setup', '--run', ...folder(2)).waitLine(/runs until/);
    await first.ctl('status', '--strict', '--wait', '60');
});
