// SPDX-License-Identifier: Apache-2.0
// The README alone leads to a first call and a refusal. Its lines run as written, but without sudo, in a folder, and on free ports.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { program, root, temporary } from './lib/place.mjs';
import { Program, run } from './lib/process.mjs';

const lines = readFileSync(join(root, 'README.md'), 'utf8').replaceAll('\\\n', '').split('\n');

/** The one line of the README that has this text, without its sudo. */
function line(text) {
    const found = lines.filter((one) => one.includes(text));
    assert.equal(found.length, 1, `one line with '${text}'`);
    return found[0].replace(/^sudo /, '');
}

test('F49_F67_the_readme_leads_to_a_call_and_a_refusal', async (t) => {
    const folder = temporary(t);
    const env = {
        PATH: `${dirname(program('holdfastctl'))}:${process.env.PATH}`, HOME: folder, HOLDFAST_CTL_CONF: join(folder, 'holdfast'),
        HOLDFAST_ORG: '', OPENAI_API_KEY: '', ANTHROPIC_API_KEY: '',
    };
    const start = (command) => {
        const started = new Program('bash', ['-c', `exec ${command}`], { env });
        t.after(() => started.end());
        return started;
    };
    const mock = start(line('holdfast-mock --port').replace('8400 &', '0'));
    const [, mockUrl] = await mock.waitLine(/^holdfast-mock listening on (\S+)/);
    // These flags go first. A comment in the line would hide later ones, and root would set up this machine.
    const setup = start(line('setup --local-url').replace('http://127.0.0.1:8400', mockUrl)
        .replace('setup', 'setup --yes --run --dir "$HOLDFAST_CTL_CONF" --port 0 --web-port 0 --ledger-port 0'));
    const [, edge] = await setup.waitLine(/Base URL +(\S+)/);
    const [KEY] = await setup.waitLine(/sk-hf-\S+/);
    const type = async (command) => (await run('bash', ['-ec', command], { env: { ...env, KEY } })).stdout;
    const call = () => type(line('Bearer $KEY').replace('http://127.0.0.1:7406/v1', edge));

    assert.match(await call(), /^HTTP\/1.1 200 .*^x-holdfast-request-cost: 0\.0*[1-9]/ms);
    await type(line('--limit 0.000001'));
    assert.match(await call(), /^HTTP\/1.1 402 /);
    await type(line('--limit 100'));
    assert.match(await call(), /^HTTP\/1.1 200 /);

    const agent = line('Bearer $KEY').replace('http://127.0.0.1:7406/v1', '$OPENAI_BASE_URL').replace('$KEY', '$OPENAI_API_KEY');
    writeFileSync(join(folder, 'claude'), `#!/bin/sh\n${agent}\n`, { mode: 0o755 });
    assert.match(await type(`PATH=${folder}:$PATH HOLDFAST_URL=${edge} ${line('-- claude').replace('--sudo', '')} 2>&1`),
        /HTTP\/1.1 200 .*holdfast-run: run-\w+ spent \$0\.0*[1-9]\d* of \$5\.00; calls: 1, refused: 0\n$/s);
});
