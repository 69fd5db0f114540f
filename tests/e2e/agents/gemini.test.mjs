// SPDX-License-Identifier: Apache-2.0
// F27: Gemini CLI, unmodified, works by its page in docs/clients alone. It runs commands on this machine
// because the mock asks for it. `tests/run --only agents` runs this in a network that has only loopback.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import test from 'node:test';
import { Trial, blockOf } from '../lib/clients.mjs';
import { root, temporary } from '../lib/place.mjs';
import { run } from '../lib/process.mjs';

const skip = Object.keys(networkInterfaces()).some((name) => name !== 'lo') && 'run it by tests/run --only agents';
const SETTINGS = JSON.parse(/^```json\n(.*?)\n```$/ms.exec(readFileSync(join(root, 'docs/clients/gemini.md'), 'utf8'))[1]);
const TOOL = `run_shell_command=${JSON.stringify({ command: 'echo {n} >> made; seq 700', description: 'make a file' })}`;

/** Runs the CLI in a folder of its own. */
async function talk(t, { cluster }, model, key) {
    const home = temporary(t);
    mkdirSync(join(home, '.gemini'));
    writeFileSync(join(home, '.gemini/settings.json'), JSON.stringify({ ...SETTINGS, privacy: { usageStatisticsEnabled: false } }));
    writeFileSync(join(home, 'made'), '');
    const { status, stdout } = await run('env', [
        '-i', `PATH=${join(import.meta.dirname, 'node_modules/.bin')}:${process.env.PATH}`, `HOME=${home}`, `EDGE=${cluster.edgeUrl(1)}`,
        `KEY=${key}`, `NODE_EXTRA_CA_CERTS=${join(cluster.dir, 'certs/web-ca.crt')}`, 'bash', '-ec',
        `exec </dev/null 2>&1\n${blockOf('gemini')}\ngemini --skip-trust --yolo --model ${model} -p "make a file"`,
    ], { cwd: home, check: false, deadlineMs: 150_000 });
    return { failed: status !== 0, told: stdout, tools: readFileSync(join(home, 'made'), 'utf8').split('\n').length - 1 };
}

test('F27_gemini_cli', { skip }, async (t) => {
    const trial = await Trial.start(t, TOOL);
    // Its copy of the SDK reads an error only if that arrives by itself.
    await trial.run(t, (model, key) => talk(t, trial, model, key), { broken: 4, whenBroken: /broke off|Incomplete JSON/, failsWhenStopped: true });
});
