// SPDX-License-Identifier: Apache-2.0
// The tar file on the oldest system that it supports. That system has only AlmaLinux 9's glibc 2.34 and
// GCC 11's libraries, which tools/setup fetches from conda-forge, and a CA in Red Hat's place.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { root } from '../../e2e/lib/place.mjs';
import { run } from '../../e2e/lib/process.mjs';
import { until } from '../../e2e/lib/wait.mjs';
import { Root } from '../lib/machine.mjs';
import { Holdfast } from '../lib/use.mjs';
import { packageOf } from './packages.mjs';

const LIBRARIES = join(root, 'build/tools/oldest-libraries');
const GLIBC = join(LIBRARIES, 'x86_64-conda-linux-gnu/sysroot/lib64');
const OLD = '/srv/old'; // the folder of that system
const NODES = [1, 2, 3];
const skip = !existsSync(GLIBC) && 'it needs amd64, and micromamba, mamba or conda for tools/setup --for roots';

async function oldestSystem(t) {
    const machine = await (await Root.make(t, '12', 'oldest')).boot();
    await machine.sh(`mkdir ${OLD} && cd ${OLD} && mkdir -p lib64 opt proc dev tmp etc/pki/tls/certs
        mount -t proc proc proc && mount --rbind /dev dev`);
    await run('cp', ['-RL', `${GLIBC}/.`, `${LIBRARIES}/lib/libstdc++.so.6`, `${LIBRARIES}/lib/libgcc_s.so.1`, machine.path(`${OLD}/lib64`)]);
    await run('tar', ['-xf', packageOf('tar'), '--strip-components=1', '-C', machine.path(`${OLD}/opt`)], { deadlineMs: 120e3 });
    return machine;
}

test('F68_the_tar_file_runs_with_glibc_2_34_and_gcc_11', { skip }, async (t) => {
    const machine = await oldestSystem(t), there = (path) => machine.path(join(OLD, path));
    const holdfast = new Holdfast(machine, { bin: '/opt/bin', dir: '/cluster', as: ['chroot', OLD] });
    const program = (...words) => machine.run(holdfast.line(...words));
    assert.match(await machine.sh(`chroot ${OLD} /lib64/libc.so.6`), /release version 2\.34\./);

    await t.test('every program and every library finds all its symbols', async () => {
        const programs = readdirSync(there('opt/bin'));
        assert.equal(programs.length, 8);
        for (const name of programs) {
            await machine.run(['LD_BIND_NOW=1', ...holdfast.line(name, '--version')]);
        }
        const libraries = readdirSync(there('opt/lib/holdfast')).filter((name) => name.includes('.so'));
        const { stderr } = await machine.run(['LD_BIND_NOW=1', 'chroot', OLD, '/lib64/ld-linux-x86-64.so.2', '--library-path', '/opt/lib/holdfast',
            '--preload', libraries.join(':'), '/opt/bin/holdfastctl', '--version']);
        assert.equal(stderr, '');
    });

    await program('holdfastctl', 'certs', 'init', '--out', '/provider');
    writeFileSync(there('etc/pki/tls/certs/ca-bundle.crt'), readFileSync(there('provider/web-ca.crt')));
    await holdfast.startMock('--tls-cert', '/provider/edge-1-web.crt', '--tls-key', '/provider/edge-1-web.key');
    await program('holdfastctl', 'init', '--out', '/cluster', '--ports', 'auto', '--nodes', '3', '--edges', '1',
        '--provider-name', 'mock', '--provider-url', holdfast.provider, '--provider-key-env', 'MOCK_KEY');
    const running = [];
    for (const n of NODES) {
        running.push(await machine.start(holdfast.line('holdfast-ledger', '--config', `/cluster/node-${n}.conf`, '--init-if-empty')));
    }
    await holdfast.ctl('status', '--wait', '60');
    machine.put(join(root, 'tools/demo/prices.json'), `${OLD}/prices.json`);
    await holdfast.ctl('price', 'import', '/prices.json');
    await holdfast.ctl('org', 'create', '--name', 'main');
    await holdfast.ctl('deposit', '--org', 'main', '--amount', '10', '--reason', 'test');
    const { api_key: key } = await holdfast.ctl('key', 'create', '--org', 'main', '--label', 'test');
    await holdfast.ctl('guardrail', 'put', '--org', 'main', '--name', 'strict', '--secrets', 'block', '--words', 'block', '--word-list', 'blue heron');
    await holdfast.ctl('guardrail', 'bind', '--org', 'main', '--name', 'strict', '--scope', 'org');
    await holdfast.ctl('budget', 'put', '--org', 'main', '--scope', 'model', '--subject', 'gpt-4o', '--limit', '0.000001');

    const edge = await machine.start(['MOCK_KEY=sk-of-the-mock', ...holdfast.line('holdfast-edge', '--config', '/cluster/edge-1.conf')]);
    const [, address] = await edge.waitLine(/^ready address=(https:\S+)/);
    const trust = ['--cacert', there('cluster/certs/web-ca.crt')];
    const call = (body) => machine.call(`${address}/v1`, key, body, trust);
    await until('the edge to reach the ledger', () => run(machine.network[0], [...machine.network.slice(1), 'curl', '-sf', ...trust, `${address}/readyz`]));

    await t.test('a call, a guardrail and a 402, over TLS on both sides', async () => {
        const served = await call();
        assert.equal(served.status, 200, served.body);
        assert.match((await call({ messages: [{ role: 'user', content: 'The Blue Heron flies.' }] })).body, /guardrail_blocked/);
        assert.equal((await call({ model: 'gpt-4o' })).status, 402);
        assert.ok(await holdfast.spent() > 0);
    });

    await t.test('the logs of all nodes replay', async () => {
        for (const one of [edge, ...running]) {
            assert.equal(await one.stop(), 0, one.story());
        }
        for (const n of NODES) {
            await holdfast.replays(`/cluster/data/node-${n}`);
        }
    });
});
