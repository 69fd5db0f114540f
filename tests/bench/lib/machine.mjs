// SPDX-License-Identifier: Apache-2.0
// The machine on which figures are measured, its versions, and what processes use.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { cpus, loadavg, release, tmpdir, totalmem } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import { program, root } from '../../e2e/lib/place.mjs';

const TICKS = 100; // a second, of /proc/stat on Linux
export const OTHERS_MAX = 5; // per cent of the CPU
const [QUIET_MS, QUIET_SHARE, QUIET_MOST_MS] = [50, 0.2, 10_000]; // quiet: for so long, less than this share of a core

const said = (command, ...args) => {
    try {
        return execFileSync(command, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'], cwd: root }).trim();
    } catch {
        return null;
    }
};

export function machine() {
    return {
        cpu: cpus()[0].model.trim(),
        cores: cpus().length,
        memory_gib: Math.round(totalmem() / 2 ** 30),
        kernel: release(),
        filesystem: said('stat', '-f', '-c', '%T', tmpdir()),
        load_before: loadavg()[0],
    };
}

/** programs: a hash of the ledger and the edge. It stays the same when only the documentation has changed. */
export function versions() {
    const hash = createHash('sha256');
    ['holdfast-ledger', 'holdfast-edge'].forEach((name) => hash.update(readFileSync(program(name))));
    return {
        programs: hash.digest('hex'),
        holdfast: said('git', 'describe', '--always', '--dirty'),
        compiler: said('cc', '--version')?.split('\n')[0] ?? null,
        node: process.version,
    };
}

/** CPU seconds up to now, of a process and those it has started. Threads that have ended do not count. thread: only those of this name. */
export function cpuSeconds(pid, thread) {
    let sum = 0;
    for (const one of family(pid)) {
        try {
            for (const task of readdirSync(`/proc/${one}/task`)) {
                const read = (file) => readFileSync(`/proc/${one}/task/${task}/${file}`, 'latin1').trim();
                sum += !thread || read('comm') === thread ? parseInt(read('schedstat')) / 1e9 : 0;
            }
        } catch {
            // it has ended
        }
    }
    return sum;
}

/** Waits until the programs that we have started are done with the last run, but at most mostMs. */
export async function quiet(mostMs = QUIET_MOST_MS) {
    const used = () => family(process.pid).slice(1).reduce((sum, pid) => sum + cpuSeconds(pid), 0) * 1000;
    for (let waited = 0; waited < mostMs; waited += QUIET_MS) {
        const before = used();
        await pause(QUIET_MS);
        if (used() - before < QUIET_MS * QUIET_SHARE) {
            return;
        }
    }
}

/** The process and all that it has started, also indirectly. */
export function family(pid) {
    const found = [pid];
    try {
        for (const task of readdirSync(`/proc/${pid}/task`)) {
            const children = readFileSync(`/proc/${pid}/task/${task}/children`, 'latin1').trim();
            found.push(...(children ? children.split(' ').flatMap((child) => family(Number(child))) : []));
        }
    } catch {
        // it has ended
    }
    return found;
}

/** MiB of a process and those it has started: {resident, own}. own: without mapped files, such as LMDB's. */
export function memory(pid) {
    let resident = 0;
    let own = 0;
    for (const one of family(pid)) {
        const text = readFileSync(`/proc/${one}/status`, 'latin1');
        const kib = (name) => Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(text)?.[1] ?? 0);
        resident += kib('VmRSS') / 1024;
        own += kib('RssAnon') / 1024;
    }
    return { resident, own };
}

/** Measures from now on. The returned function tells by how many MiB the peak of the resident memory lies above today's. */
export function peak(pid) {
    const mib = (name) => Number(new RegExp(`^${name}:\\s+(\\d+)`, 'm').exec(readFileSync(`/proc/${pid}/status`, 'latin1'))[1]) / 1024;
    writeFileSync(`/proc/${pid}/clear_refs`, '5'); // resets the peak
    const before = mib('VmRSS');
    return () => mib('VmHWM') - before;
}

/** {busy, total} seconds of all cores. */
function wholeMachine() {
    const fields = readFileSync('/proc/stat', 'latin1').split('\n')[0].trim().split(/\s+/).slice(1, 9).map(Number);
    const total = fields.reduce((a, b) => a + b, 0);
    return { busy: (total - fields[3] - fields[4]) / TICKS, total: total / TICKS };
}

/**
 * Measures what processes use from now until end(): {cpu: {name: seconds}, others: per cent of the
 * machine that other processes used}. more: CPU seconds of a load generator that has ended.
 */
export function watch(pids) {
    const runner = () => process.cpuUsage().user / 1e6 + process.cpuUsage().system / 1e6;
    const seconds = () => Object.fromEntries(Object.entries(pids).map(([name, pid]) => [name, cpuSeconds(pid)]));
    const before = { all: wholeMachine(), own: seconds(), runner: runner() };
    return {
        end(more = 0) {
            const after = { all: wholeMachine(), own: seconds(), runner: runner() };
            const cpu = {};
            let ours = more + after.runner - before.runner;
            for (const name of Object.keys(pids)) {
                cpu[name] = after.own[name] - before.own[name];
                ours += cpu[name];
            }
            const busy = after.all.busy - before.all.busy - ours;
            return { cpu, others: Math.max(0, 100 * busy / Math.max(0.01, after.all.total - before.all.total)) };
        },
    };
}
