// SPDX-License-Identifier: Apache-2.0
// A terminal and a pipe get the same sentences. Only line breaks and tables differ.
import assert from 'node:assert/strict';
import test from 'node:test';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';
import { onTerminal } from './lib/terminal.mjs';

/** Each of these runs holdfastctl, and returns its output and its errors as one text. */
async function onScreen({ env, home }, args) {
    const { shown, status } = await onTerminal('holdfastctl', args, { env, cwd: home });
    assert.equal(status, 0, shown);
    return shown;
}

async function inPipe({ env, home }, args) {
    const words = ['-c', 'exec "$@" 2>&1', 'sh', program('holdfastctl'), ...args];
    return (await run('sh', words, { env, cwd: home })).stdout;
}

/** A terminal may also break a line after a comma. */
const wordsOf = (text) => text.split(/\s+|(?<=,)(?=\S)/).filter(Boolean);

/** Returns the words of a setup, without the values that differ between machines. */
async function setUp(machine, show) {
    const text = await show(machine, ['setup', '--yes', '--budget', '25', '--dir', machine.dir, ...FREE_PORTS]);
    return wordsOf(text.replaceAll(machine.dir, 'DIR').replaceAll(/-hf-[\w-]+/g, '-SECRET').replaceAll(/:\d+/g, ':PORT'));
}

test('a terminal and a pipe get the same words', async (t) => {
    const mock = await startMock(t);
    const first = new Machine(t, mock), second = new Machine(t, mock);

    await t.test('from setup', async () => {
        const [shown, piped] = await Promise.all([setUp(first, onScreen), setUp(second, inPipe)]);
        assert.match(shown.join(' '), /Save this key now.*Send your first call/);
        assert.deepEqual(piped, shown);
    });

    await t.test('from replay, below its table', async () => {
        const replay = async (show) => {
            const text = await show(first, ['replay', '--rates', '--config', first.dir]);
            return wordsOf(text.slice(text.lastIndexOf('\n\n')).replace(/[\d.]+\ss\b/, 'SECONDS'));
        };
        const shown = await replay(onScreen);
        assert.match(shown.join(' '), /records match.*the accounts balance/);
        assert.deepEqual(await replay(inPipe), shown);
    });
});
