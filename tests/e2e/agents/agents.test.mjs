// SPDX-License-Identifier: Apache-2.0
// F27: coding agents, unmodified, work by the pages of docs/clients alone. They run commands on this
// machine because the mock asks for it. `tests/run --only agents` fetches them, and runs this file in
// a network that has only loopback.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { Trial, blockOf } from '../lib/clients.mjs';
import { LlamaSite, MODELS, ONLY_CHAT, skipWithoutLlama } from '../lib/llama.mjs';
import { temporary } from '../lib/place.mjs';
import { WORDS } from '../lib/reciter.mjs';
import { within } from '../lib/wait.mjs';

const COMMAND = 'echo {n} >> made; seq 700'; // as much output as a short file has
const RUN_MS = 150_000;
const skip = Object.keys(networkInterfaces()).some((name) => name !== 'lo') && 'run it by tests/run --only agents';

// By the names of their pages. more: follows the page's lines.
const agents = {
    'claude-code': {
        folder: `@anthropic-ai/claude-code-linux-${process.arch}`,
        more: '\nclaude -p "make a file" --model $MODEL --dangerously-skip-permissions',
        tool: `Bash=${JSON.stringify({ command: COMMAND, description: 'make a file' })}`,
        habits: { broken: 2, whenBroken: /put by you before/ }, // it asks again without a stream, and gets the answer
    },
    codex: {
        folder: '.bin',
        more: ' -c web_search=disabled exec --skip-git-repo-check --dangerously-bypass-approvals-and-sandbox --model $MODEL "make a file"',
        tool: `exec_command=${JSON.stringify({ cmd: COMMAND })}`,
        habits: { refused: 6, whenStopped: /Quota exceeded/ },
    },
    cline: {
        folder: `@cline/cli-linux-${process.arch}/bin`,
        more: '\nCLINE_TRUST_WORKSPACE=1 cline --act --auto-approve true "make a file"',
        tool: `run_commands=${JSON.stringify({ commands: [COMMAND] })}`,
        habits: { whenBroken: /connection was closed/ }, // it gets no error event
    },
    opencode: {
        folder: `opencode-linux-${process.arch}/bin`,
        more: '\nopencode run --auto --title test "make a file"',
        tool: `bash=${JSON.stringify({ command: COMMAND, description: 'make a file' })}`,
        // It takes digits such as 500 in an amount for a status.
        habits: { refused: 6, failsWhenStopped: true },
    },
};

function endGroup(pid) {
    try {
        process.kill(-pid, 'SIGKILL');
    } catch {
        // it has ended
    }
}

/** Runs an agent in a folder of its own, by that block of its page. */
async function talk(t, name, { cluster }, model, key, block = 0) {
    const home = temporary(t);
    const ca = join(cluster.dir, 'certs/web-ca.crt');
    const path = `${join(import.meta.dirname, 'node_modules', agents[name].folder)}:${process.env.PATH}`;
    const shell = spawn('bash', ['-ec', `exec >told 2>&1\n${blockOf(name, block)}${agents[name].more}`], {
        cwd: home,
        stdio: 'ignore',
        env: { PATH: path, HOME: home, CLAUDE_CODE_TMPDIR: home, EDGE: cluster.edgeUrl(1), KEY: key, MODEL: model, NODE_EXTRA_CA_CERTS: ca, SSL_CERT_FILE: ca, IS_SANDBOX: '1' },
        detached: true,
    });
    const text = (file) => (existsSync(join(home, file)) ? readFileSync(join(home, file), 'utf8') : '');
    const [status] = await within(`${name} to end`, once(shell, 'exit'), RUN_MS)
        .catch((error) => assert.fail(`${error.message}\n${text('told')}`)).finally(() => endGroup(shell.pid));
    return { failed: status !== 0, told: text('told'), tools: text('made').split('\n').length - 1 };
}

for (const [name, { tool, habits }] of Object.entries(agents)) {
    test(`F27_${name}`, { skip }, async (t) => {
        const trial = await Trial.start(t, tool);
        await trial.run(t, (model, key) => talk(t, name, trial, model, key), habits);
        if (name === 'claude-code') {
            await trial.runSession(t, (model, key) => talk(t, name, trial, model, key));
        }
    });
}

// The second block of these pages is for a provider that speaks only chat.
for (const name of ['claude-code', 'codex']) {
    test(`F27_${name}_with_only_chat`, { skip }, async (t) => {
        const trial = await Trial.start(t, agents[name].tool, 'dialects = chat');
        await trial.run(t, (model, key) => talk(t, name, trial, model, key, 1), { ...agents[name].habits, only: /seven|broken/ });
    });

    test(`F27_F61_${name}_with_llama_cpp`, { skip: skip || skipWithoutLlama }, async (t) => {
        const site = await LlamaSite.start(t, { ends: true, context: 131072, maxOutput: 32000 });
        const { api_key: key } = await site.acme.key(name);
        for (const model of [...Object.keys(MODELS), ONLY_CHAT]) {
            const { failed, told } = await talk(t, name, site, model, key, model === ONLY_CHAT ? 1 : 0);
            assert.ok(!failed && told.includes(WORDS.join(' ')), told);
            const calls = await site.newExactCalls();
            t.diagnostic(`${model}: ${JSON.stringify(calls)}`);
            assert.notEqual(calls.length, 0);
        }
    });
}
