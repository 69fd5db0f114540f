// SPDX-License-Identifier: Apache-2.0
// The real agents must use a run's key, although their settings or their background server have another one.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { dirname, join } from 'node:path';
import { pipeline } from 'node:stream';
import test, { after } from 'node:test';
import { linesUnder } from '../lib/manual.mjs';
import { program, temporary } from '../lib/place.mjs';
import { run } from '../lib/process.mjs';
import { startProvider } from '../lib/scripted-apis.mjs';
import { FREE_PORTS, Machine, PROVIDER_KEY } from '../lib/set-up.mjs';
import { onTerminal } from '../lib/terminal.mjs';
import { until } from '../lib/wait.mjs';
import { DONE, folders, runAgent, skip } from './errand.mjs';

const DEADLINE_MS = 120_000;
const REFUSED = /Child key '[^']*run-\w+' budget/;
const LAUNCHERS = { holdfast_run: 'holdfast-run', the_script: 'sh ~/holdfast.sh' };

const provider = await startProvider({ after }, () => ({ text: DONE }));
const machine = new Machine({ after }, provider.url, { OPENAI_API_KEY: PROVIDER_KEY, ANTHROPIC_API_KEY: PROVIDER_KEY });
const { url, api_key: key } = await machine.setup(...FREE_PORTS);
await machine.run();
const script = await (await fetch(`${url}/holdfast.sh`)).text();
const PATH = [dirname(program('holdfast-run')), ...folders, process.env.PATH].join(':');
const lasting = (language) => linesUnder('clients/script.md', 'Make Holdfast the default', language).join('\n').replace('$EDGE', url);

/** A home with the script, a stored key and the folder `project`. */
class Laptop {
    constructor(t) {
        t.after(() => this.#stop());
        this.home = temporary(t);
        this.write('holdfast.sh', script);
        this.write('.holdfast/key', `${url}\n${key}\n`);
        this.write('project/note', '');
    }

    /** Codex's server leaves an updater running. */
    async #stop() {
        const updater = join(this.home, '.codex/app-server-daemon/daemon-updater.pid');
        await this.type('tmux -S ~/tmux kill-server || true; test ! -d ~/.codex || codex app-server daemon stop');
        if (existsSync(updater)) {
            process.kill(JSON.parse(readFileSync(updater, 'utf8')).pid, 'SIGKILL');
        }
    }

    write(name, text) {
        mkdirSync(dirname(join(this.home, name)), { recursive: true });
        writeFileSync(join(this.home, name), text);
    }

    type(lines) {
        return runAgent(this.home, `export PATH=${PATH} HOLDFAST_CTL_CONF=none; cd project\n${lines}`, DEADLINE_MS);
    }

    /** Starts an agent on a terminal, and leaves it when it shows an answer or an error. Returns the screen. */
    async onTerminal(line) {
        const tmux = (...words) => run('tmux', ['-S', join(this.home, 'tmux'), ...words], { check: false });
        this.write('line', line);
        await this.type('tmux -S ~/tmux new-session -d -x 200 -y 50 bash ~/line');
        const screen = await until('an answer', async () => {
            const { stdout } = await tmux('capture-pane', '-p');
            assert.match(stdout, new RegExp(`${DONE}|status 40[12]`));
            return stdout;
        }, { deadlineMs: DEADLINE_MS, everyMs: 500 });
        await until('the agent to end', async () => (await tmux('send-keys', 'C-c')).status !== 0, { everyMs: 500 });
        return screen;
    }
}

const PROVIDERS = {
    a_variable: () => lasting('toml').replace(/^auth.*/m, 'env_key = "HOLDFAST_API_KEY"'),
    a_key_command: () => lasting('toml'),
};

for (const [kind, settings] of Object.entries(PROVIDERS)) {
    test(`F97_codex_with_${kind}_shares_no_server_with_a_run`, { skip }, async (t) => {
        const laptop = new Laptop(t);
        laptop.write('.codex/config.toml', `${settings()}\nstream_max_retries = 0\n[projects."${laptop.home}/project"]\ntrust_level = "trusted"`);
        const start = (line) => laptop.onTerminal(`export HOLDFAST_URL=${url} HOLDFAST_API_KEY=${key}\n${line}`);
        assert.match(await start('holdfast-run --budget 5 -- codex hello'), new RegExp(DONE));
        assert.match(await start('codex hello'), new RegExp(DONE), 'the run has left no revoked key');
        assert.match((await laptop.type('codex app-server daemon version')).stdout, /"running"/);
        for (const launcher of Object.values(LAUNCHERS)) {
            assert.match(await start(`${launcher} --budget 0.0001 -- sh -c 'codex hello'`), REFUSED);
        }
        assert.match((await laptop.type('sh ~/holdfast.sh --budget 0.0001 codex exec --skip-git-repo-check hello')).stdout, REFUSED);
    });
}

for (const [name, launcher] of Object.entries(LAUNCHERS)) {
    test(`F97_${name}_overrides_the_settings_of_claude_code`, { skip }, async (t) => {
        const laptop = new Laptop(t);
        laptop.write('.claude/settings.json', JSON.stringify({ apiKeyHelper: `echo ${key}`, env: { ANTHROPIC_AUTH_TOKEN: key } }));
        laptop.write('project/.claude/settings.json', JSON.stringify({ env: { ANTHROPIC_BASE_URL: provider.url, ANTHROPIC_API_KEY: key } }));
        const { stdout } = await laptop.type(`HOLDFAST_URL=${url} HOLDFAST_API_KEY=${key} ${launcher} --budget 0.0001 -- sh -c 'claude -p hello'`);
        assert.match(stdout, REFUSED);
    });

    test(`F97_${name}_comes_before_a_key_helper_and_keeps_the_project`, { skip }, async (t) => {
        const laptop = new Laptop(t);
        laptop.write('.claude/settings.json', JSON.stringify({ ...JSON.parse(lasting('json')), apiKeyHelper: `echo ${key}` }));
        laptop.write('project/.claude/settings.json', linesUnder('clients/script.md', 'Spend by project', 'json')[0].replace('webshop', name));
        const { stdout } = await laptop.type(`${launcher} --budget 5 -- claude -p hello`);
        const [, spent] = /spent \$(\S+) of \$5.00; calls: [1-9]/.exec(stdout) ?? assert.fail(stdout);
        await until('the project in the usage', async () => (await machine.ctl('usage', '--by', 'env')).usage
            .some((row) => row.env === name && row.cost === spent));
    });
}

test('F102 the script starts Claude Code at an edge with plain HTTP that is not localhost', { skip }, async (t) => {
    const front = createServer((client) => pipeline(client, connect(new URL(url).port, '127.0.0.1'), client, () => {})).listen(0, '127.0.0.2');
    await once(front, 'listening');
    t.after(() => front.close());
    const { stdout } = await new Laptop(t).type(`sh ~/holdfast.sh printenv CLAUDE_CODE_USE_GATEWAY
        HOLDFAST_URL=http://127.0.0.2:${front.address().port} HOLDFAST_API_KEY=${key} sh ~/holdfast.sh --budget 5 claude -p hello`);
    assert.match(stdout, new RegExp(`^1\n[^]*${DONE}`));
});

test('F97_the_lines_of_setup_give_codex_a_provider_that_a_run_can_cap', { skip }, async (t) => {
    const { shown } = await onTerminal('holdfastctl', ['setup', '--dir', machine.dir], { env: machine.env });
    const [lines] = /export HOLDFAST_API_KEY[^]*env_key=\w+/.exec(shown) ?? assert.fail(shown);
    const capped = lines.replace('codex', `holdfast-run --url ${url} --budget 5 -- codex`);
    const { stdout } = await new Laptop(t).type(`KEY=${key}\n${capped} exec --skip-git-repo-check hello`);
    assert.match(stdout, /of \$5\.00; calls: 1,/);
    assert.doesNotMatch(stdout, /websocket|bypass/i);
});
