// SPDX-License-Identifier: Apache-2.0
// Runs today's programs on a folder that `holdfastctl setup` of an earlier release has made
// (tests/released/README.md).
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { run } from './process.mjs';
import { Clock, certificatesHold, movePorts, unpackFixture, valuesOf } from './released.mjs';
import { Machine, PROVIDER_KEY } from './set-up.mjs';

/**
 * Unpacks a fixture as a machine's installation, at the date at which it was stopped. Nothing runs yet.
 * @param {{after: Function}} t
 * @param {string} release
 * @param {string} name
 * @param {string} mock the origin of the server that stands for the providers
 * @param {object} [env] as for Machine
 * @returns {Promise<{machine: Machine, stored: object}>} stored: fixture.json
 */
export async function openMachine(t, release, name, mock, env = {}) {
    const machine = new Machine(t, mock, env);
    mkdirSync(machine.dir, { mode: 0o700 });
    const stored = unpackFixture(release, name, machine.dir);
    await movePorts(machine.dir, `${mock}/v1`);
    new Clock({ dir: machine.home, env: machine.env }).set(stored.stopped);
    if (!certificatesHold(machine.dir)) {
        await run(machine.holdfastctl, ['certs', 'init', '--out', machine.file('certs'), '--force'], { env: machine.env });
    }
    const url = `http://${valuesOf(machine.file('edge.conf'), 'listen')[0]}`;
    const [web] = valuesOf(machine.file('edge.conf'), 'url');
    machine.stands = { org: stored.org, model: stored.model, url, base_url: `${url}/v1`, web };
    machine.key = stored.key;
    return { machine, stored };
}

/**
 * Points a running machine's shared provider at the mock. The ledger has its address, so no file can be edited.
 * @param {Machine} machine
 * @param {string} provider
 * @param {string} mock
 * @returns {Promise<string[]>} the options with which a provider reaches the mock
 */
export async function moveProvider(machine, provider, mock) {
    const keyFile = join(machine.home, 'key');
    writeFileSync(keyFile, PROVIDER_KEY);
    const access = ['--base-url', `${mock}/v1`, '--key-file', keyFile];
    await machine.ctl('provider', 'set', provider, ...access);
    return access;
}
