// SPDX-License-Identifier: Apache-2.0
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '../../e2e/lib/wait.mjs';
import { Root } from '../lib/machine.mjs';
import { packageOf } from './packages.mjs';

export const UNITS = 'holdfast-ledger holdfast-edge';
export const INSTALL = 'apt-get -qy install --no-install-recommends';
export const PATIENT = { deadlineMs: 120e3, everyMs: 200 };

/** A bare Debian with systemd. The .deb is in /srv, and what it needs is in apt's cache. */
export async function withSystemd(t, release, name = 'systemd', packages = '') {
    const system = await Root.make(t, release, name);
    cpSync(packageOf(release), join(system.dir, 'srv/holdfast.deb'));
    await system.online(`apt-get -q update && ${INSTALL} systemd ${packages} && ${INSTALL} --download-only /srv/holdfast.deb
        ln -s /dev/null /etc/systemd/system/console-getty.service`);
    return system;
}

export async function boot(system) {
    const machine = await system.boot('/lib/systemd/systemd');
    await until('systemd to have started', async () => /running|degraded/.test(await machine.sh('systemctl is-system-running', { check: false })), PATIENT);
    return machine;
}

export const states = async (machine, verb, units = UNITS) => (await machine.sh(`systemctl ${verb} ${units}`, { check: false })).split('\n');
