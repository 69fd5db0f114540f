// SPDX-License-Identifier: Apache-2.0
// A name that /etc/hosts sends to loopback gets a warning with the mend, unless that is on purpose.
// The programs see a hosts file of the test's own, in namespaces without a network.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Cluster } from './lib/cluster.mjs';
import { program } from './lib/place.mjs';
import { Program } from './lib/process.mjs';

const APART = ['-rmn', 'sh', '-c', 'ip link set lo up && mount --bind "$0" /etc/hosts && exec "$@"'];
const skip = spawnSync('unshare', [...APART, '/etc/hosts', 'true']).status !== 0 && 'no namespaces here';
const DEBIAN = '127.0.1.1 one\n192.0.2.2 two\n192.0.2.3 three\n';

async function files(t, hosts) {
    const cluster = Cluster.make(t, {
        nodes: hosts.split(',').length, edges: 1, providerUrl: 'http://127.0.0.1:9/v1', initArgs: ['--node-hosts', hosts],
    });
    await cluster.init();
    const hostsFile = join(cluster.dir, 'hosts');
    const command = (name, conf) => [...APART, hostsFile, program(name), '--config', join(cluster.dir, conf)];
    return {
        command,
        edit: (conf, from, to) => writeFileSync(join(cluster.dir, conf), readFileSync(join(cluster.dir, conf), 'utf8').replace(from, to)),
        /** The settings that the warnings of --check name. */
        check(table, name = 'holdfast-ledger', conf = 'node-1.conf') {
            writeFileSync(hostsFile, `127.0.0.1 localhost\n${table}`);
            const { status, stderr } = spawnSync('unshare', [...command(name, conf), '--check'],
                { encoding: 'utf8', env: { ...process.env, ...cluster.env } });
            assert.equal(status, 0, stderr);
            return [...stderr.matchAll(/warning: \S+ is 127\S+ on this machine.*Set (\[\w+\] \w+) = 0\.0\.0\.0:\d+.*\/etc\/hosts/g)]
                .map(([, key]) => key);
        },
    };
}

test('F49_a_node_on_loopback_whose_peers_are_elsewhere_warns_and_names_the_mend', { skip }, async (t) => {
    const { check, edit, command } = await files(t, 'one,two,three');
    edit('node-1.conf', '[node]\n', '[node]\nmetrics = one:9464\n');
    const all = ['[node] peer_listen', '[node] client_listen', '[node] metrics'];
    assert.deepEqual(check('127.0.0.1 one\n192.0.2.2 two\n192.0.2.3 three\n'), all);
    assert.deepEqual(check('127.0.1.1 one two three\n'), []); // on purpose
    assert.deepEqual(check(DEBIAN.replace('127.0.1.1', '192.0.2.1')), []);
    assert.deepEqual(check(DEBIAN), all);

    const node = new Program('unshare', [...command('holdfast-ledger', 'node-1.conf'), '--init-if-empty'], { name: 'node' });
    t.after(() => node.kill());
    await node.waitLine(/config_warning.*one is 127\.0\.1\.1.*peer_listen/);
    await node.waitLine(/^ready/);

    edit('node-1.conf', 'metrics = one:9464', 'peer_listen = 0.0.0.0:7000\nclient_listen = 0.0.0.0:7001\nmetrics = localhost:9464');
    assert.deepEqual(check(DEBIAN), []);
});

test('F49_a_single_node_and_an_edge_warn_of_127_0_1_1', { skip }, async (t) => {
    const { check, edit } = await files(t, 'one');
    const edge = (table) => check(table, 'holdfast-edge', 'edge-1.conf');
    assert.deepEqual(check(DEBIAN), ['[node] client_listen']);
    assert.deepEqual(check('127.0.0.1 one\n'), []);
    assert.deepEqual(edge(DEBIAN), []);
    edit('edge-1.conf', /^listen *= *127\.0\.0\.1/gm, 'listen = one');
    edit('edge-1.conf', '[edge]\n', '[web]\nurl = https://one:7443\nlisten = one:7443\n[edge]\ntrusted_proxies = 192.0.2.0/24\nmetrics = one:9464\n');
    assert.deepEqual(edge(DEBIAN).sort(), ['[edge] listen', '[edge] metrics', '[web] listen']);
});
