// SPDX-License-Identifier: Apache-2.0
// A machine for `holdfastctl setup` and `run`: a folder, and a mock provider on loopback.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { program, temporary } from './place.mjs';
import { Program, run } from './process.mjs';
import { chat } from './tenant.mjs';
import { until } from './wait.mjs';

export const FREE_PORTS = ['--port', '0', '--web-port', '0', '--ledger-port', '0'];
export const PROVIDER_KEY = 'sk-of-the-provider';

export async function startMock(t, ...args) {
    const mock = new Program(program('holdfast-mock'), ['--port', '0', ...args]);
    t.after(() => mock.end());
    return (await mock.waitLine(/^holdfast-mock listening on (\S+)/))[1];
}

/** No real provider, and nothing of an installation on this machine. */
export const environmentFor = (mock) => ({
    PATH: `${dirname(program('holdfastctl'))}:${process.env.PATH}`,
    OPENAI_API_KEY: '', OPENAI_BASE_URL: `${mock}/v1`, ANTHROPIC_API_KEY: '', ANTHROPIC_BASE_URL: mock,
    HOLDFAST_PRICES_URL: 'http://127.0.0.1:9/', HOLDFAST_CTL_CONF: '', HOLDFAST_ORG: '', HOLDFAST_ADMIN_URL: '',
    https_proxy: '', HTTPS_PROXY: '', // setup would write this machine's proxy into edge.conf.
});

/** The children of a process, by the names of their programs. */
export function childrenOf(pid) {
    const pids = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);
    return Object.fromEntries(pids.map((child) => [readFileSync(`/proc/${child}/comm`, 'utf8').trim(), Number(child)]));
}

export function isAlive(pid) {
    try {
        return !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'));
    } catch {
        return false;
    }
}

export class Machine {
    constructor(t, mock, env = { OPENAI_API_KEY: PROVIDER_KEY }) {
        this.t = t;
        this.started = [];
        t.after(() => Promise.all(this.started.map((each) => each.end())));
        this.home = temporary(t);
        this.dir = join(this.home, 'holdfast');
        this.env = { ...environmentFor(mock), ...env };
        this.holdfastctl = program('holdfastctl');
    }

    /** Stops what runs, and takes the programs of that folder from now on. */
    async install(bin) {
        await Promise.all(this.started.splice(0).map((each) => each.end()));
        this.holdfastctl = join(bin, 'holdfastctl');
        this.env.PATH = `${bin}:${process.env.PATH}`;
    }

    file(name) {
        return join(this.dir, name);
    }

    /** What it prints with --json. */
    async setup(...args) {
        this.stands = (await this.trySetup(['--json', ...args], {}, true)).json;
        const { api_key: key, api_key_file: file } = this.stands;
        this.key = file ? readFileSync(file, 'utf8').trim() : key ?? this.key;
        return this.stands;
    }

    trySetup(args, env = {}, check = false) {
        return run(this.holdfastctl, ['setup', '--dir', this.dir, ...args],
            { cwd: this.home, env: { ...this.env, ...env }, check, deadlineMs: 90_000 });
    }

    async ctl(...args) {
        return (await run(this.holdfastctl, [...args, '--config', this.dir, '--json'], { env: this.env, deadlineMs: 90_000 })).json;
    }

    start(...args) {
        this.started.push(new Program(this.holdfastctl, [...args, '--dir', this.dir], { cwd: this.home, env: this.env }));
        return this.started.at(-1);
    }

    /** `holdfastctl run`, once its edge serves. */
    async run() {
        const keeper = this.start('run');
        await this.serves();
        return keeper;
    }

    serves() {
        return until('the edge to serve', async () => (await fetch(`${this.stands.url}/readyz`)).ok);
    }

    call(model = this.stands.model, more = {}, baseUrl = this.stands.base_url) {
        return fetch(`${baseUrl}/chat/completions`, { method: 'POST', body: JSON.stringify(chat(model, more)),
            headers: { authorization: `Bearer ${this.key}`, 'content-type': 'application/json', connection: 'close' } });
    }

    async shell(script, env = {}) {
        return (await run('bash', ['-ec', script], { cwd: this.home, env: { ...this.env, ...env } })).stdout;
    }
}
