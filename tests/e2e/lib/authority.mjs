// SPDX-License-Identifier: Apache-2.0
// A throw-away certificate authority, and a server's certificate by it. Made by the openssl program.
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporary } from './place.mjs';
import { run } from './process.mjs';

let made = 0;

/**
 * Returns {ca, cert, key}, which are paths of PEM files.
 * @param {{names?: string, days?: number}} options for which names, and how long, the certificate is valid
 */
export async function makeAuthority(t, { names = 'DNS:localhost,IP:127.0.0.1', days = 30 } = {}) {
    const dir = temporary(t, 'holdfast-authority-');
    const [ca, caKey, cert, key] = ['ca.crt', 'ca.key', 'server.crt', 'server.key'].map((name) => join(dir, name));
    const make = (...args) => run('openssl',
        ['req', '-x509', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-days', String(days), ...args]);
    await make('-subj', `/CN=Test authority ${++made}`, '-addext', 'keyUsage=keyCertSign', '-keyout', caKey, '-out', ca);
    await make('-subj', '/CN=Test server', '-addext', `subjectAltName=${names}`, '-addext', 'basicConstraints=CA:FALSE',
        '-CA', ca, '-CAkey', caKey, '-keyout', key, '-out', cert);
    return { ca, cert, key };
}

/** A file with all of the system's authorities and `ca`. It is alone in its folder, and has the bundle's name. */
export function fullBundle(t, ca) {
    const file = join(temporary(t), 'ca-certificates.crt');
    writeFileSync(file, readFileSync('/etc/ssl/certs/ca-certificates.crt', 'utf8') + readFileSync(ca, 'utf8'));
    return file;
}

/** For Cluster.startEdge: the edge alone sees `folder` in place of the system's authorities. */
export const withStore = (folder) => ({ before: ['unshare', '-rm', 'sh', '-c', 'mount --bind "$0" /etc/ssl/certs && exec "$@"', folder] });

/** For a test's `skip` option: false, or why withStore cannot work. */
export function skipWithoutMounts() {
    const [command, ...args] = withStore('/etc/ssl/certs').before;
    return spawnSync(command, [...args, 'true']).status !== 0 && 'this user cannot make a mount namespace';
}
