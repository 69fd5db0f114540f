// SPDX-License-Identifier: Apache-2.0
// F114: opencode and Cline, configured as docs/clients/other-tools.md says, finish a task with tools at the
// providers that demand the most of a chat. Each route has one target. lib/frameworks/providers.mjs has their quirks.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { blockOf } from '../lib/clients.mjs';
import { Presets } from '../lib/frameworks/presets.mjs';
import { PROVIDERS } from '../lib/frameworks/providers.mjs';
import { temporary } from '../lib/place.mjs';
import { runAgent, skip } from './errand.mjs';

const STEPS = 5;
const RUN_MS = 150_000;
const STRICT = PROVIDERS.filter(({ name }) => ['gemini', 'deepseek', 'mistral'].includes(name));

/** By the headings of the manual. `command` follows the manual's lines, and `tool` runs a shell command. */
const AGENTS = {
    opencode: {
        folder: `opencode-linux-${process.arch}/bin`,
        command: 'opencode run --auto --title test',
        tool: { name: 'bash', inputOf: (step) => ({ command: `echo ${step} >> made`, description: 'make a file' }) },
    },
    cline: {
        folder: `@cline/cli-linux-${process.arch}/bin`,
        command: 'CLINE_TRUST_WORKSPACE=1 cline --act --auto-approve true',
        tool: { name: 'run_commands', inputOf: (step) => ({ commands: [`echo ${step} >> made`] }) },
    },
};

async function doTask(t, name, { url, key }, model, run) {
    const { folder, command } = AGENTS[name];
    const home = temporary(t);
    const lines = [
        `PATH=${join(import.meta.dirname, 'node_modules', folder)}:$PATH EDGE=${url} KEY=${key} MODEL=${model}`,
        blockOf(name),
        `${command} "This is ${run.name}. Make a file."`,
    ];
    const { status, stdout } = await runAgent(home, lines.join('\n'), RUN_MS);
    assert.ok(status === 0 && stdout.includes('The anchor holds'), stdout);
    assert.equal(readFileSync(join(home, 'made'), 'utf8'), '1\n2\n3\n4\n');
}

test('F114 chat agents at strict providers', { skip }, async (file) => {
    const presets = await Presets.start(file, STRICT);
    for (const [name, { tool }] of Object.entries(AGENTS)) {
        for (const provider of STRICT) {
            await file.test(`${name} finishes a task with tools at ${provider.name}`, async (t) => {
                const { run } = await presets.serve(t, provider, { tool, steps: STEPS }, (...site) => doTask(t, name, ...site));
                t.diagnostic(`${run.rejectedAfter.length} unbilled rejections`);
            });
        }
    }
});
