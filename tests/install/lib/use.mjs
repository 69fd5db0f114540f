// SPDX-License-Identifier: Apache-2.0
// What a user does with an installed Holdfast, in whichever way it was installed.
import assert from 'node:assert/strict';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from '../../e2e/lib/place.mjs';
import { run } from '../../e2e/lib/process.mjs';
import { until } from '../../e2e/lib/wait.mjs';

const PROVIDER_KEY = 'sk-of-the-mock';
export const OLD_PROVIDER_KEY = `HOLDFAST_E2E_PROVIDER_KEY=${PROVIDER_KEY}`; // as the fixtures name it

export class Holdfast {
    /**
     * @param {import('./machine.mjs').Machine} machine
     * @param {{bin?: string, dir?: string, as?: string[]}} options bin: else the programs are in the
     *   PATH. dir: for --dir. as: a command that changes the user
     */
    constructor(machine, { bin = '', dir, as = [] } = {}) {
        Object.assign(this, { machine, bin, dir, as });
        this.data = join(dir ? join(dir, 'data') : '/var/lib/holdfast', 'node');
    }

    line(name, ...args) {
        return [...this.as, join(this.bin, name), ...args];
    }

    async ctl(...args) {
        return (await this.machine.run(this.line('holdfastctl', ...args, '--json', ...this.dir ? ['--config', this.dir] : []))).json;
    }

    async startMock(...args) {
        const mock = await this.machine.start(this.line('holdfast-mock', '--port', '0', '--api-key', PROVIDER_KEY, ...args));
        this.provider = `${(await mock.waitLine(/listening on (\S+)/))[1]}/v1`;
    }

    /** The command line of a setup against the mock. */
    setupLine(...args) {
        return [`OPENAI_API_KEY=${PROVIDER_KEY}`,
            ...this.line('holdfastctl', 'setup', '--yes', '--openai-url', this.provider, ...this.dir ? ['--dir', this.dir] : [], ...args)];
    }

    /** Takes the base URL and the key from what setup prints for people. */
    read(printed) {
        [, this.url] = /Base URL +(\S+)/.exec(printed);
        [this.key] = /sk-hf-\S+/.exec(printed);
    }

    /** Without systemd: `setup --run`. */
    async setUpAndRun(...args) {
        this.keeper = await this.machine.start(this.setupLine('--run', ...args));
        await this.keeper.waitLine(/Holdfast runs until/, { deadlineMs: 120e3 });
        this.read(this.keeper.lines.join('\n'));
    }

    async runAgain() {
        this.keeper = await this.machine.start(this.line('holdfastctl', 'run', ...this.dir ? ['--dir', this.dir] : []));
    }

    async stop() {
        assert.equal(await this.keeper.stop(), 0, this.keeper.story());
        await this.replays();
    }

    /** Waits until a call is answered. */
    async serves(body) {
        await until('a call to be answered', async () => {
            const answer = await this.machine.call(this.url, this.key, body);
            assert.equal(answer.status, 200, answer.body);
            return true;
        }, { deadlineMs: 60e3, everyMs: 200 });
    }

    /** Nano-dollars, once no call is open. */
    async spent() {
        const { usage_nanos: nanos } = await until('all calls to be settled', async () => {
            const { orgs: [org] } = await this.ctl('org', 'list');
            return org.held_nanos === 0 && org;
        }, { everyMs: 200 });
        return nanos;
    }

    async replays(data = this.data) {
        const { json } = await this.machine.run(this.line('holdfast-replay', '--data', data, '--json'));
        assert.equal(json.result, 'consistent');
        assert.ok(json.commands > 0);
    }

    /** The first call is charged, a call beyond a budget is refused, and the log proves the books. */
    async callRefusalReplay() {
        const first = await this.machine.call(this.url, this.key);
        assert.equal(first.status, 200, first.body);
        assert.ok(await this.spent() > 0);
        await this.ctl('budget', 'put', '--org', 'main', '--scope', 'model', '--subject', 'gpt-4o', '--limit', '0.000001');
        const refused = await this.machine.call(this.url, this.key, { model: 'gpt-4o' });
        assert.equal(refused.status, 402, refused.body);
        await this.replays();
    }

    /** Unpacks the cluster that a release stored into a new folder, and returns its fixture.json. */
    async unpack(release, dir) {
        await this.machine.run([...this.as, 'mkdir', dir]);
        const here = this.machine.path(dir), { uid, gid } = statSync(here);
        await run('tar', ['-xJf', join(root, 'tests/released', release, 'cluster.tar.xz'), '--no-same-owner', '-m', '-C', here]);
        await run('chown', ['-R', `${uid}:${gid}`, here]);
        return JSON.parse(readFileSync(join(here, 'fixture.json'), 'utf8'));
    }

    /** migrate and replay find holdfast-machine by themselves. */
    async migratesOldData(dir) {
        await this.unpack('b675346', dir);
        await this.machine.run(this.line('holdfast-ledger', 'migrate', '--config', join(dir, 'node-1.conf')));
        await this.replays(join(dir, 'data/node-1'));
    }

    /** As unpack(), with certificates of today and the mock. Its ports are fixed, so it needs a network of its own. */
    async unpackLastRelease(dir) {
        const stored = await this.unpack('de8a761', dir);
        const conf = this.machine.path(join(dir, 'edge-1.conf'));
        writeFileSync(conf, readFileSync(conf, 'utf8').replace(/^base_url = .*$/m, `base_url = ${this.provider}`));
        await this.machine.run(this.line('holdfastctl', 'certs', 'init', '--out', join(dir, 'certs'), '--force'));
        const old = new Holdfast(this.machine, { bin: this.bin, dir, as: this.as });
        return Object.assign(old, { stored, url: 'http://127.0.0.1:10002/v1', key: stored.keys.globex.api_key });
    }

    /** The cluster of the last release runs with these programs: its log is as it was, and its key works. */
    async upgradesLastRelease(dir) {
        const old = await this.unpackLastRelease(dir);
        const programs = [];
        for (const n of [1, 2, 3]) {
            programs.push(await this.machine.start(this.line('holdfast-ledger', '--config', join(dir, `node-${n}.conf`))));
        }
        programs.unshift(await this.machine.start([OLD_PROVIDER_KEY, ...this.line('holdfast-edge', '--config', join(dir, 'edge-1.conf'))]));
        await old.serves({ model: 'small' });
        for (const program of programs) {
            assert.equal(await program.stop(), 0, program.story());
        }
        const { index, chain } = old.stored.head;
        const { json } = await this.machine.run(this.line('holdfast-replay', '--data', join(dir, 'data/node-1'), '--expect-head', `${index}:${chain}`, '--json'));
        assert.equal(json.result, 'proven');
        assert.ok(json.entries > index);
    }
}
