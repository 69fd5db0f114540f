// SPDX-License-Identifier: Apache-2.0
// The README's commands run as written, and print what it shows. They run without sudo, in folders, and on free ports.
// ssh.test.mjs runs the commands with --ssh.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { linesUnder } from './lib/manual.mjs';
import { assertShows, checkpointed, follow, growWithEdge, type } from './lib/pages.mjs';
import { root } from './lib/place.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';

const README = '../README.md';
const FIRST_SCREEN_LINES = 24;

test('F49_the_first_screen_tells_how_to_run_test_and_install', () => {
    const screen = readFileSync(join(root, 'README.md'), 'utf8').split('\n').slice(0, FIRST_SCREEN_LINES).join('\n');
    assertShows(screen, ['tools/quickstart ...', 'tests/run ...', 'tools/package ...', 'sudo apt install ...', 'sudo holdfastctl setup']);
});

test('F49_F67_the_readme_leads_to_a_call_and_a_refusal', async (t) => {
    const [mockLine, setupLine, ...calls] = linesUnder(README, 'A call and its 402');
    const [, mockPort] = /^holdfast-mock --port (\d+) &$/.exec(mockLine);
    const mock = await startMock(t);
    const machines = Array.from({ length: 4 }, () => new Machine(t, mock, {})), [first] = machines;
    const [, flags] = /^sudo holdfastctl setup (.*)/.exec(setupLine.replace(`http://127.0.0.1:${mockPort}`, mock));
    await first.setup(...FREE_PORTS, ...flags.split(' '));
    await first.run();
    assertShows(await type(machines, calls.join('\n')), linesUnder(README, 'A call and its 402', 'text'));

    await t.test('three nodes and one more edge', () => growWithEdge(machines));
    await t.test('replay', async () => {
        await checkpointed(first);
        await follow(README, 'Audit the books', machines);
    });
    await t.test('an agent, under the raised budget', async () => {
        const agent = calls.slice(0, calls.indexOf('call') + 1).join('\n')
            .replace('http://127.0.0.1:7406/v1', '$OPENAI_BASE_URL').replace('$KEY', '$OPENAI_API_KEY');
        writeFileSync(join(first.home, 'claude'), `#!/bin/sh\n${agent}\n`, { mode: 0o755 });
        const [line] = linesUnder(README, 'Cap one run of an agent');
        assert.match(await type(machines, `HOME=$PWD PATH=$PWD:$PATH ${line.replace('--sudo', '')} 2>&1`),
            /HTTP\/1.1 200 .*holdfast-run: run-\w+ spent \$0\.0*[1-9]\d* of \$5\.00; calls: 1, refused: 0\n$/s);
    });
});
