// SPDX-License-Identifier: Apache-2.0
// A cluster without edges whose nodes have the daily job, and one folder for their backups.
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Cluster } from './cluster.mjs';
import { program } from './place.mjs';
import { Program, run } from './process.mjs';
import { until } from './wait.mjs';

export const HOUR_MS = 3_600_000;
export const FIRST_FILE = 'log/00000000000000000001.hflog';
export const SETTINGS = '\n[backup]\ndaily = true\nfolder = backups\n'
    + '[limits]\ncheckpoint_ms = 50\nsegment_mb = 1\ndisk_free_mb = 8\ndisk_free_percent = 0\n';
const NO_PROVIDER = 'http://127.0.0.1:9/v1';

/** What holdfast-replay has said about a daily backup. */
export const reportOf = ({ backup }) => JSON.parse(readFileSync(join(backup, 'AUDIT.json'), 'utf8'));
export const inodeOf = ({ backup }) => statSync(join(backup, FIRST_FILE)).ino;

/** Changes one bit in the middle of a file, and so in all its hard links. */
export function damage(path) {
    const bytes = readFileSync(path);
    bytes[bytes.length >> 1] ^= 1;
    writeFileSync(path, bytes);
}

export class Daily {
    #orgs = 0;
    #spare;

    /** `settings` is added to each node's configuration. */
    static async start(t, { nodes = 1, settings = '', ...options } = {}) {
        const daily = new Daily();
        daily.t = t;
        daily.cluster = Cluster.make(t, { nodes, edges: 0, providerUrl: NO_PROVIDER, ...options });
        await daily.cluster.init();
        for (let n = 1; n <= nodes; n++) {
            appendFileSync(daily.conf(n), `${SETTINGS}${settings}\n`);
        }
        await daily.cluster.startAll();
        await daily.work();
        await daily.checkpointed();
        return daily;
    }

    conf(n = 1) {
        return join(this.cluster.dir, `node-${n}.conf`);
    }

    folder(n = 1) {
        return join(this.cluster.dir, `backups/node-${n}`);
    }

    /** The paths of all that is in the node's folder. */
    kept(n = 1) {
        return readdirSync(this.folder(n)).sort().map((name) => join(this.folder(n), name));
    }

    record() {
        return JSON.parse(readFileSync(join(this.cluster.dataDir(1), 'DAILY'), 'utf8'));
    }

    /** Locks the node's log/HOLD with this option of flock, until the returned program is ended. */
    async holdLog(how, n = 1) {
        const holder = new Program('flock', ['--no-fork', how, join(this.cluster.dataDir(n), 'log/HOLD'), 'sh', '-c', 'echo held && exec tail -f /dev/null']);
        this.t.after(() => holder.end());
        await holder.waitLine(/held/);
        return holder;
    }

    /** Adds an entry to the log. */
    work() {
        return this.cluster.ctl('org', 'create', '--name', `organisation-${++this.#orgs}`);
    }

    checkpointed() {
        return until('checkpoints with all entries', async () => (await this.cluster.ctl('status')).nodes.every((node) => node.checkpoint_index === node.last_index));
    }

    /** Runs the job. Returns its answer, with the exit status as `status`. */
    async attempt({ n = 1, args = [], env } = {}) {
        const { status, json } = await run(program('holdfast-ledger'), ['daily', '--config', this.conf(n), '--json', ...args],
            { env: { ...this.cluster.env, ...env }, check: false, deadlineMs: 120_000 });
        return { status, ...json };
    }

    /** Some work, and then a run that must succeed. */
    async day(options) {
        await this.work();
        const answer = await this.attempt(options);
        assert.deepEqual([answer.status, answer.state], [0, 'ok'], JSON.stringify(answer));
        return answer;
    }

    /** The lines of `status` about the job, as one text. */
    async attention() {
        const { attention } = await this.cluster.ctl('status');
        return attention.filter(({ kind }) => kind === 'backup' || kind === 'drift').map(({ severity, text }) => `${severity}: ${text}`).join('\n');
    }

    /** Restores the backup into another cluster, which is returned and not started. */
    async restore({ backup, index }) {
        if (!this.#spare) {
            this.#spare = Cluster.make(this.t, { nodes: 1, edges: 0, providerUrl: NO_PROVIDER });
            await this.#spare.init();
        }
        rmSync(this.#spare.dataDir(1), { recursive: true, force: true });
        const restored = await this.#spare.ledger('restore', 1, '--from', backup, '--json');
        assert.equal(restored.status, 0, restored.stderr);
        assert.equal(restored.json.index, index);
        return this.#spare;
    }
}
