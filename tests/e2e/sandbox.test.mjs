// SPDX-License-Identifier: Apache-2.0
// `holdfastctl run` keeps the node and the edge from the secrets that they do not need, although one user owns all.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { chmodSync, copyFileSync, mkdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { program } from './lib/place.mjs';
import { Program } from './lib/process.mjs';
import { replace } from './lib/reload.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY, childrenOf, isAlive, startMock } from './lib/set-up.mjs';
import { until } from './lib/wait.mjs';

const LANDLOCK_VERSION = 'exit(syscall(444, 0, 0, 1) < 1)';
const skip = spawnSync('perl', ['-e', LANDLOCK_VERSION]).status !== 0 && 'this kernel has no Landlock';
const OF_OPERATOR = ['certs/peer-ca.key', 'certs/client-ca.key', 'certs/web-ca.key', 'operator.token', 'edit.token', 'openai-reporting.key', 'setup.key'];
const OF_EDGE = ['keys/openai', 'providers.key', 'vault.key', 'certs/edge-1.pem'], OF_NODE = ['certs/node-1.pem'];

const mock = await startMock({ after });
const machine = new Machine({ after }, mock);
await machine.setup(...FREE_PORTS);
writeFileSync(machine.file('openai-reporting.key'), '{}\n', { mode: 0o600 });
writeFileSync(machine.file('setup.key'), 'as a container keeps it\n', { mode: 0o600 });
const text = (name) => readFileSync(machine.file(name), 'utf8');

/** Runs scripts in the place of both programs, which say what they can open. */
async function whatOpens(t, name, env) {
    const bin = join(machine.home, name);
    mkdirSync(bin);
    copyFileSync(program('holdfastctl'), join(bin, 'holdfastctl'));
    for (const part of ['ledger', 'edge']) {
        writeFileSync(join(bin, `holdfast-${part}`), `#!/bin/bash
            cd ${machine.dir}
            for f in ${[...OF_OPERATOR, ...OF_EDGE, ...OF_NODE].join(' ')}; do true 2>&- <$f && reads+=($f); done
            for f in edge.conf certs/new ../new ${bin}/new data/new; do true 2>&- >>$f && writes+=($f); done
            echo "${part} reads \${reads[*]}; writes \${writes[*]}"
            exec sleep infinity`);
        chmodSync(join(bin, `holdfast-${part}`), 0o755);
    }
    const keeper = new Program(join(bin, 'holdfastctl'), ['run', '--dir', machine.dir], { env: { ...machine.env, ...env } });
    t.after(() => keeper.end());
    return { keeper, node: (await keeper.waitLine(/^ledger (.*)/))[1], edge: (await keeper.waitLine(/^edge (.*)/))[1] };
}

test('each_program_opens_only_its_own_secrets', { skip }, async (t) => {
    const { node, edge } = await whatOpens(t, 'confined');
    assert.equal(node, `reads ${OF_NODE.join(' ')}; writes data/new`);
    assert.equal(edge, `reads ${OF_EDGE.join(' ')}; writes data/new`);
});

test('without_a_sandbox_it_warns_once', async (t) => {
    const { keeper, node } = await whatOpens(t, 'free', { HOLDFAST_SANDBOX: 'off' });
    assert.ok(node.startsWith(`reads ${OF_OPERATOR.join(' ')}`), node);
    await keeper.waitLine(/without a sandbox.*HOLDFAST_SANDBOX is off/);
    assert.equal(keeper.lines.filter((line) => line.includes('sandbox')).length, 1);
});

test('folders_in_the_data_may_be_links_to_another_disk', { skip }, async (t) => {
    const other = new Machine(t, mock);
    await other.setup(...FREE_PORTS);
    // The sandbox lets programs write to temporary folders, but not to those of the installation.
    mkdirSync(other.file('disk'));
    for (const name of ['log', 'usage']) {
        renameSync(other.file(`data/node/${name}`), other.file(`disk/${name}`));
        symlinkSync(other.file(`disk/${name}`), other.file(`data/node/${name}`));
    }
    const keeper = await other.run();
    assert.equal((await other.call()).status, 200);
    assert.doesNotMatch(keeper.lines.join('\n'), /without a sandbox|Permission denied/);
});

test('an_edge_that_is_configured_with_the_token_of_the_operator_starts', { skip }, async (t) => {
    const conf = text('edge.conf');
    t.after(() => replace(machine.file('edge.conf'), conf));
    replace(machine.file('edge.conf'), conf.replace('= courier.token', '= operator.token'));
    const keeper = machine.start('run');
    t.after(() => keeper.end());
    await machine.serves();
    await keeper.waitLine(/holdfast-edge has none, because its configuration names/);
});

test('later_files_are_readable_and_later_secrets_are_not', { skip }, async () => {
    const keeper = await machine.run(), children = childrenOf(keeper.pid), conf = text('edge.conf');
    const reloaded = async (name) => {
        keeper.lines.length = 0;
        process.kill(children[name], 'SIGHUP');
        return (await keeper.waitLine(/.*"event":"reload(ed|_failed)".*/))[0];
    };
    const withKey = (name) => {
        replace(machine.file('edge.conf'), conf.replace('= keys/openai', `= ${name}`));
        return reloaded('holdfast-edge');
    };
    for (const name of [...OF_OPERATOR, ...OF_EDGE, ...OF_NODE, 'node.conf', 'cluster.conf']) {
        replace(machine.file(name), text(name));
    }
    assert.match(await reloaded('holdfast-ledger'), /"reloaded"/);
    for (const name of ['later.key', 'certs/later.key', '../later.key']) {
        replace(machine.file(name), PROVIDER_KEY);
        assert.match(await withKey(name), /"reloaded"/);
    }
    symlinkSync('../operator.token', machine.file('keys/link'));
    for (const name of [...OF_OPERATOR, ...OF_NODE, 'keys/link']) {
        assert.match(await withKey(name), /reload_failed.*Permission denied/, name);
    }
    assert.equal((await machine.call()).status, 200);

    const brokers = Object.values(children).map((pid) => childrenOf(pid)['holdfast-broker']);
    assert.ok(brokers.every(isAlive));
    await keeper.end();
    await until('the brokers to end', () => !brokers.some(isAlive));
});
