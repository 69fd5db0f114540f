// SPDX-License-Identifier: Apache-2.0
// F107: following the commands and settings that we suggest does no harm.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { program, root, temporary } from './lib/place.mjs';
import { run } from './lib/process.mjs';

/** Returns the systemctl commands in a page, script or C file that stop or restart both programs. */
function commandsForBoth(file) {
    const text = readFileSync(join(root, file), 'utf8')
        .replaceAll('UNITS_EDGE', 'holdfast-edge').replaceAll('UNITS_NODE', 'holdfast-ledger')
        .replaceAll(/\.service\b/g, '').replaceAll(/[\s",\\]+/g, ' ');
    const commands = text.match(/systemctl (?:--?[\w-]+ )*(?:restart|try-restart|stop|disable)(?: --?[\w-]+| holdfast-[\w.]+)+/g) ?? [];
    return commands.filter((command) => command.includes('holdfast-edge') && command.includes('holdfast-ledger'));
}

// systemctl queues one job for each unit. A node that is named first can stop before the edge has drained.
test('every systemctl command that stops or restarts both programs names the edge first', () => {
    const files = execFileSync('git', ['grep', '-lI', 'systemctl', '--', ':!tests'], { cwd: root, encoding: 'utf8' }).trim().split('\n');
    const commands = files.flatMap((file) => commandsForBoth(file).map((command) => `${file}: ${command}`));
    for (const file of ['docs/operate/three-machines.md', 'tools/ctl/host/units.c', 'proto/status/survey_lines.c']) {
        assert.ok(commands.some((command) => command.startsWith(file)), `no command was found in ${file}`);
    }
    assert.deepEqual(commands.filter((command) => /: .*holdfast-ledger.*holdfast-edge/.test(command)), []);
});

test('init suggests different metrics ports for a node and an edge', async (t) => {
    const dir = temporary(t);
    await run(program('holdfastctl'), ['init', '--out', dir, '--nodes', '1']);
    const suggested = (file) => /^;metrics = (.*)$/m.exec(readFileSync(join(dir, file), 'utf8'))[1];
    assert.deepEqual(['edge-1.conf', 'node-1.conf'].map(suggested), ['127.0.0.1:9464', '127.0.0.1:9465']);
});

test('holdfastctl restore points to setup --restore', async () => {
    const { stderr } = await run(program('holdfastctl'), ['restore'], { check: false });
    assert.match(stderr, /holdfastctl setup --restore DIR/);
});
