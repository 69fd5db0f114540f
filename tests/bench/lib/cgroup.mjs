// SPDX-License-Identifier: Apache-2.0
// Limits the memory of a program, page cache included. The limit is that of a new cgroup below this process's own one,
// in version 1 or 2 of cgroups. No other cgroup is changed.
import { existsSync, mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';

const VERSIONS = [
    { own: /^\d+:(?:[^:]*,)?memory(?:,[^:]*)?:(.*)$/m, mount: / - cgroup \S+ (\S*,)?memory\b/, limit: 'memory.limit_in_bytes', swap: 'memory.swappiness' },
    { own: /^0::(.*)$/m, mount: / - cgroup2 /, limit: 'memory.max', swap: 'memory.swap.max' },
];
const [REMOVE_TRIES, REMOVE_EVERY_MS] = [100, 50];

const made = new Set();

/** A cgroup cannot be removed while a killed process is still ending. This function blocks, so that it works at exit. */
function remove(folder) {
    for (let i = 0; i < REMOVE_TRIES && made.has(folder); i++) {
        try {
            rmdirSync(folder);
            made.delete(folder);
        } catch {
            Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, REMOVE_EVERY_MS);
        }
    }
}

function ownFolder({ own, mount }) {
    const path = own.exec(readFileSync('/proc/self/cgroup', 'utf8'))?.[1];
    const [, , , top, place] = readFileSync('/proc/self/mountinfo', 'utf8').split('\n').find((line) => mount.test(line))?.split(' ') ?? [];
    return path && place && !relative(top, path).startsWith('..') ? join(place, relative(top, path)) : null;
}

/**
 * Returns {before, remove}, or null if this process cannot make such a cgroup. before: the words in front of a command
 * that start it in the cgroup. Call remove() when that program has ended.
 */
export function limitMemory(name, bytes) {
    for (const version of VERSIONS) {
        const parent = ownFolder(version);
        if (!parent) {
            continue;
        }
        const folder = join(parent, `holdfast-bench-${process.pid}-${name}`);
        try {
            mkdirSync(folder);
            made.add(folder);
            process.once('exit', () => remove(folder));
            writeFileSync(join(folder, version.limit), String(bytes), { flag: 'r+' });
            if (existsSync(join(folder, version.swap))) {
                writeFileSync(join(folder, version.swap), '0');
            }
            return { before: ['sh', '-c', 'echo $$ >"$0/cgroup.procs" && exec "$@"', folder], remove: () => remove(folder) };
        } catch {
            remove(folder);
        }
    }
    return null;
}
