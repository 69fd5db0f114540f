// SPDX-License-Identifier: Apache-2.0
// A PostgreSQL of the test's own, on a Unix socket. It is the one that tools/setup has unpacked, or the system's.
import { chmodSync, cpSync, globSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root, temporary } from './place.mjs';
import { Program, run } from './process.mjs';

const UNPACKED = join(root, 'build/tools/postgresql');
const [found] = [UNPACKED, '/'].flatMap((top) => globSync(join(top, 'usr/lib/postgresql/*/bin/postgres')));

/** For a test's `skip` option: false, or why it cannot run. */
export const skipWithoutPostgres = !found && 'PostgreSQL is not installed: run tools/setup --tests';

/** Returns the folders of its programs and of its socket. The server may not answer yet. */
export async function startPostgres(t) {
    let server = null;
    t.after(() => server?.end({ signal: 'SIGINT' }));
    const place = temporary(t);
    chmodSync(place, 0o777);
    // PostgreSQL refuses to run as root, and another user may not be able to read the source tree.
    const [as, ...who] = process.getuid() === 0 ? ['setpriv', '--reuid=nobody', '--regid=nogroup', '--clear-groups'] : ['env'];
    if (found.startsWith(UNPACKED)) {
        cpSync(join(UNPACKED, 'usr'), join(place, 'usr'), { recursive: true, filter: (path) => !/\/(bitcode|locale|man|doc)$/.test(path) });
    }
    const bin = dirname(found).replace(UNPACKED, place);
    await run(as, [...who, join(bin, 'initdb'), '--no-sync', '--no-locale', '-E', 'UTF8', '-U', 'postgres', 'data'], { cwd: place, deadlineMs: 120_000 });
    server = new Program(as, [...who, join(bin, 'postgres'), '-F', '-D', 'data', '-h', '', '-k', place], { cwd: place });
    return { bin, socket: place };
}
