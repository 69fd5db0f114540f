// SPDX-License-Identifier: Apache-2.0
// Earlier releases: the data that they have stored (tests/released/README.md), and the programs that the
// tests build from the project's git history.
import { execFileSync, spawnSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { existsSync, readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Shim } from '../../chaos/lib/shim.mjs';
import { LAST_RELEASE, RELEASES } from '../../released/releases.mjs';
import { Cluster } from './cluster.mjs';
import { freePorts, root } from './place.mjs';
import { run } from './process.mjs';

/** The highest feature level of today's programs. It may still be that of the last release. */
export const NEW_LEVEL = Number(/PROTO_LEVEL_LATEST = (\d+)/.exec(readFileSync(join(root, 'proto/wire/level.h'), 'utf8'))[1]);

/** Runs tools/old-programs, which builds only at its first run in a clone. Returns the folder with the programs. */
function build(release) {
    const built = spawnSync(join(root, 'tools/old-programs'), [release], { encoding: 'utf8' });
    if (built.status !== 0) {
        throw new Error(`this test needs the programs of the release ${release}:\n${built.error?.message ?? built.stderr}`);
    }
    return join(root, 'build/old', release, 'bin');
}

/** The folder with the programs of the last release. For data of an earlier release, use a fixture. */
export const lastReleasePrograms = () => build(LAST_RELEASE.commit);

/** The folder with holdfast-machine, the state machine of the first release. */
export const firstReleaseMachine = () => build(RELEASES[0].commit);

/** The date that a cluster's programs see. It runs on from where it was set. */
export class Clock {
    #shim;
    #aheadMs = 0;

    constructor(cluster) {
        this.#shim = new Shim(cluster.dir, 'clock');
        Object.assign(cluster.env, this.#shim.env);
    }

    /** time: RFC 3339, or milliseconds since 1970. */
    set(time) {
        this.#aheadMs = new Date(time).getTime() - Date.now();
        this.#shim.clock(this.#aheadMs);
    }

    now() {
        return Date.now() + this.#aheadMs;
    }
}

/** An edge trusts only journals of the machine's present boot that are no copies. This makes them such journals. */
export function adoptJournals(dir, bootId = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8')) {
    const [BOOT_ID_AT, INODE_AT] = [16, 56]; // in struct journal_start
    for (const name of existsSync(dir) ? readdirSync(dir).filter((each) => each.endsWith('.journal')) : []) {
        const path = join(dir, name), bytes = readFileSync(path);
        bytes.fill(0, BOOT_ID_AT, INODE_AT).write(bootId, BOOT_ID_AT);
        if (bytes.readBigUInt64LE(INODE_AT) !== 0n) { // Earlier releases note no inode.
            bytes.writeBigUInt64LE(statSync(path, { bigint: true }).ino, INODE_AT);
        }
        writeFileSync(path, bytes);
    }
}

/** From 0.22.0 on, a node notes its archive's path, and ignores the note of another path. This sets the path of a fixture's node 3. */
export function moveArchiveMark(dir, archive) {
    const path = join(dir, 'data/node-3/ARCHIVED');
    if (existsSync(path)) {
        const [firstEntry] = readFileSync(path, 'utf8').split(' ');
        writeFileSync(path, `${firstEntry} ${archive}\n`);
    }
}

/** Unpacks tests/released/RELEASE/NAME.tar.xz into a folder, and returns its fixture.json. */
export function unpackFixture(release, name, dir) {
    execFileSync('tar', ['-xJf', join(root, 'tests/released', release, `${name}.tar.xz`), '--no-same-owner', '-m', '-C', dir]);
    return JSON.parse(readFileSync(join(dir, 'fixture.json'), 'utf8'));
}

/** Gives every address in the folder's configuration a free port, and each provider in it this URL. */
export async function movePorts(dir, providerUrl) {
    const paths = readdirSync(dir).filter((name) => name.endsWith('.conf')).map((name) => join(dir, name));
    const texts = paths.map((path) => readFileSync(path, 'utf8'));
    const address = /(?<== |= http:\/\/)127\.0\.0\.1:\d+/g;
    const stored = [...new Set(texts.join('\n').match(address))];
    const ports = await freePorts(stored.length);
    const moved = (old) => `127.0.0.1:${ports[stored.indexOf(old)]}`;
    paths.forEach((path, i) => writeFileSync(path,
        texts[i].replace(address, moved).replace(/^base_url = .*$/gm, `base_url = ${providerUrl}`)));
}

/** All values of a key in a configuration file. A missing file has none. */
export function valuesOf(path, key) {
    const text = existsSync(path) ? readFileSync(path, 'utf8') : '';
    return [...text.matchAll(new RegExp(`^${key} = (\\S+)`, 'gm'))].map(([, value]) => value);
}

/** TLS goes by the machine's date, not by the Clock. So a fixture's certificates end one day. */
export function certificatesHold(dir) {
    const { validFrom, validTo } = new X509Certificate(readFileSync(join(dir, 'certs/node-1.pem')));
    return Date.parse(validFrom) < Date.now() && Date.now() + 24 * 3600e3 < Date.parse(validTo);
}

/** Gives the cluster what `init` would have said about its folder. */
function describe(cluster) {
    const all = (name, key) => valuesOf(join(cluster.dir, name), key);
    cluster.made = {
        dir: cluster.dir,
        cluster: all('cluster.conf', 'uuid')[0],
        ledger: all('cluster.conf', 'client'),
        edges: all('edge-1.conf', 'listen').slice(0, 1).map((address) => `http://${address}`),
        web: all('edge-1.conf', 'url')[0],
    };
    cluster.size = { nodes: cluster.made.ledger.length, edges: cluster.made.edges.length };
    cluster.started = new Set(cluster.made.ledger.map((_, i) => i + 1));
}

/**
 * Unpacks a stored cluster into a temporary folder. Only the mock is started.
 * @param {{name?: string, bin?: string, env?: object, providerUrl?: string, later?: string}} options
 *   name: one of the release's small fixtures. bin, env, providerUrl: as for Cluster.
 *   later: the programs see this date, and get new certificates. Without it they see the moment at
 *   which the fixture was stopped, so no further hold has expired and no window has ended.
 * @returns {Promise<{cluster: Cluster, stored: object, clock: Clock}>} stored: fixture.json
 */
export async function openFixture(t, release, { name = 'cluster', later, ...options } = {}) {
    const cluster = Cluster.make(t, options);
    const stored = unpackFixture(release, name, cluster.dir);
    if (cluster.providerUrl === undefined) {
        await cluster.startMock();
    }
    await movePorts(cluster.dir, cluster.providerUrl);
    describe(cluster);
    adoptJournals(join(cluster.dir, 'data/edge-1'));
    moveArchiveMark(cluster.dir, join(cluster.dir, 'archive'));
    const clock = new Clock(cluster);
    clock.set(later ?? stored.stopped);
    if (later || !certificatesHold(cluster.dir)) {
        await run(cluster.program('holdfastctl'), ['certs', 'init', '--out', join(cluster.dir, 'certs'), '--force'], { env: cluster.env });
    }
    return { cluster, stored, clock };
}

/** What `today` has lost or changed of the JSON value `old`, a line for each. More members are allowed. */
export function differences(old, today, path = '') {
    if (Array.isArray(old) && Array.isArray(today) && old.length !== today.length) {
        return [`${path}: had ${old.length} elements, has ${today.length}`];
    }
    if (old && today && typeof old === 'object' && typeof today === 'object' && Array.isArray(old) === Array.isArray(today)) {
        return Object.keys(old).flatMap((name) => differences(old[name], today[name], `${path}.${name}`));
    }
    return old === today ? [] : [`${path}: was ${JSON.stringify(old)}, is ${JSON.stringify(today) ?? 'missing'}`];
}

/** An audit trail without the rows that today's programs add to it. These repeat the number before them. */
export const storedRecords = (audit) => audit.filter(({ number }, i) => number > (audit[i - 1]?.number ?? 0));
