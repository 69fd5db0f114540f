// SPDX-License-Identifier: Apache-2.0
// Power cuts for the nodes of a cluster. ../flushed.c records what each node has flushed. After a cut,
// the node's directory is replaced by what a disk could hold:
// - Each sector of a file, and its length, is either as flushed or as last written.
// - Each directory has either its flushed entries or its last ones. Flushing a file does not save its name.
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { preloading } from '../../e2e/lib/place.mjs';

const SECTOR_BYTES = 512;
const inodeOf = (path) => String(statSync(path, { bigint: true }).ino);

/** What remains of the directory of one dead node. */
class Remains {
    /** random: chooses the unflushed changes that survive. Without it, none does. */
    constructor(data, record, random) {
        this.data = data;
        this.record = record;
        this.random = random;
        const paths = ['', ...readdirSync(data, { recursive: true })].map((name) => join(data, name));
        this.pathOf = new Map(paths.map((path) => [inodeOf(path), path]));
        this.directories = [];
        this.files = []; // {path, bytes, lost, kept}; lost and kept count unflushed sectors
        this.#addDirectory('', inodeOf(data));
    }

    #survives() {
        return this.random?.below(2) === 1;
    }

    #flushed(inode) {
        const path = join(this.record, inode);
        return existsSync(path) ? readFileSync(path) : Buffer.alloc(0);
    }

    #entries(inode) {
        const path = this.pathOf.get(inode);
        if (path && this.#survives()) {
            return readdirSync(path, { withFileTypes: true }).map((entry) =>
                ({ name: entry.name, inode: inodeOf(join(path, entry.name)), isDirectory: entry.isDirectory() }));
        }
        const lines = this.#flushed(inode).toString().matchAll(/^(.) (\d+) (.*)$/gm);
        return [...lines].map(([, kind, number, name]) => ({ name, inode: number, isDirectory: kind === 'd' }));
    }

    #addDirectory(path, inode) {
        this.directories.push(path);
        for (const entry of this.#entries(inode).sort((a, b) => a.name.localeCompare(b.name))) {
            if (entry.isDirectory) {
                this.#addDirectory(join(path, entry.name), entry.inode);
            } else {
                this.#addFile(join(path, entry.name), entry.inode);
            }
        }
    }

    /** Of two or more sectors, a tear keeps at least one and loses at least one. */
    #tear(sectors) {
        if (!this.random || sectors.length < 2) {
            return sectors.filter(() => this.#survives());
        }
        return this.random.some(sectors, 1 + this.random.below(sectors.length - 1));
    }

    #addFile(path, inode) {
        const flushed = this.#flushed(inode);
        const written = this.pathOf.has(inode) ? readFileSync(this.pathOf.get(inode)) : flushed;
        const bytes = Buffer.concat([flushed], Math.max(flushed.length, written.length));
        const unflushed = [];
        for (let at = 0; at < written.length; at += SECTOR_BYTES) {
            const sector = written.subarray(at, at + SECTOR_BYTES);
            if (!sector.equals(bytes.subarray(at, at + sector.length))) {
                unflushed.push({ at, sector });
            }
        }
        const kept = this.#tear(unflushed);
        kept.forEach(({ at, sector }) => sector.copy(bytes, at));
        const length = this.#survives() ? written.length : flushed.length;
        this.files.push({ path, bytes: bytes.subarray(0, length), lost: unflushed.length - kept.length, kept: kept.length });
    }

    replaceData() {
        rmSync(this.data, { recursive: true });
        this.directories.forEach((path) => mkdirSync(join(this.data, path), { mode: 0o700 }));
        this.files.forEach(({ path, bytes }) => writeFileSync(join(this.data, path), bytes, { mode: 0o600 }));
    }
}

export class Power {
    /** For a cluster whose nodes have not started yet. */
    constructor(cluster) {
        this.cluster = cluster;
        this.cutLink = join(cluster.dir, 'flushed.cut');
        this.skipLink = join(cluster.dir, 'flushed.skip');
        cluster.launch = (n) => this.#launch(n);
    }

    #record(n) {
        return join(this.cluster.dir, `flushed-${n}`);
    }

    #launch(n) {
        mkdirSync(this.#record(n));
        mkdirSync(this.cluster.dataDir(n), { recursive: true, mode: 0o700 });
        return {
            env: {
                ...preloading('holdfast-flushed.so'),
                HOLDFAST_FLUSHED_DATA: this.cluster.dataDir(n),
                HOLDFAST_FLUSHED_RECORD: this.#record(n),
                HOLDFAST_FLUSHED_CUT: this.cutLink,
                HOLDFAST_FLUSHED_SKIP: this.skipLink,
            },
        };
    }

    /** Plants a bug: the nodes skip the flushes that match. ../flushed.c describes the patterns. */
    skip(pattern) {
        symlinkSync(pattern, this.skipLink);
    }

    /** Until the next cut, a node dies in a flush that matches. */
    failIn(pattern) {
        symlinkSync(pattern, this.cutLink);
    }

    /** Kills all nodes and damages their data. Returns the files of all of them; see Remains. */
    async cut(random) {
        const { cluster } = this;
        await Promise.all([...cluster.nodes.keys()].map((n) => cluster.killNode(n)));
        rmSync(this.cutLink, { force: true });
        return [...cluster.started].sort().flatMap((n) => {
            const remains = new Remains(cluster.dataDir(n), this.#record(n), random);
            remains.replaceData();
            rmSync(this.#record(n), { recursive: true });
            return remains.files;
        });
    }
}
