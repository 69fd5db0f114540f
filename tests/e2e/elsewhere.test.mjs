// SPDX-License-Identifier: Apache-2.0
// What tools/quickstart and tests/run do outside Debian. The engines are scripts that note their
// arguments, and PATH has almost nothing else. HOLDFAST_BASH names another shell, such as bash 3.2.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import test from 'node:test';
import { root, temporary } from './lib/place.mjs';
import { run } from './lib/process.mjs';

const BASH = process.env.HOLDFAST_BASH ?? '/bin/bash';
const DOCKERFILE = join(root, 'tools/packaging/containers/Dockerfile');
const UBUNTU = { kernel: 'Linux', release: 'ID=ubuntu\nID_LIKE=debian\nVERSION_ID="24.04"\n' };
const MAC = { kernel: 'Darwin', release: '' };
const debian = (version) => ({ kernel: 'Linux', release: `ID=debian\nVERSION_ID="${version}"\n` });
const WORKS = '';
const STOPPED = 'echo "Cannot connect to the daemon" >&2; exit 1';

/** engines: the end of each one's script. Returns a function that runs a command of the clone there. */
function system(t, { kernel, release }, engines = {}) {
    const dir = temporary(t), calls = join(dir, 'calls');
    const script = (name, text) => writeFileSync(join(dir, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
    ['cat', 'dirname'].forEach((name) => symlinkSync(`/usr/bin/${name}`, join(dir, name)));
    writeFileSync(join(dir, 'os-release'), release);
    script('uname', `echo ${kernel}`);
    script('grep', `exec /usr/bin/grep "$1" "$2" '${dir}/os-release'`);
    Object.entries(engines).forEach(([name, end]) => script(name, `echo "${name} $*" >>'${calls}'\n${end}`));
    return async ([command, ...args], env = {}) => {
        rmSync(calls, { force: true });
        const { status, stdout, stderr } = await run(BASH, [resolve(root, command), ...args],
            { check: false, env: { PATH: dir, HOLDFAST_ENGINE: '', HOLDFAST_BASE: '', HOLDFAST_CFLAGS: '', ...env } });
        return { status, stdout, stderr, calls: existsSync(calls) ? readFileSync(calls, 'utf8').trim().split('\n') : [] };
    };
}

test('F68_without_an_engine_both_commands_say_what_to_install', async (t) => {
    for (const [which, engines, advice] of [
        [UBUNTU, {}, /sudo apt-get install podman/],
        [debian(11), {}, /Install Podman or Docker/],
        [MAC, {}, /Docker Desktop.*brew install podman/],
        [MAC, { docker: STOPPED }, /'docker info' failed: Cannot connect to the daemon\nStart that engine/],
    ]) {
        for (const command of ['tools/quickstart', 'tests/run']) {
            const { status, stderr } = await system(t, which, engines)([command]);
            assert.equal(status, 1, stderr);
            assert.match(stderr, advice);
        }
    }
});

test('F68_the_quickstart_runs_in_the_engine_that_works', async (t) => {
    const on = system(t, MAC, { docker: STOPPED, podman: WORKS });
    const { status, calls } = await on(['tools/quickstart', '--keep', '--seconds', '3']);
    assert.equal(status, 0);
    assert.deepEqual(calls, [
        'docker info',
        'podman info',
        `podman build -f ${DOCKERFILE} --target demo -t holdfast-demo ${root}`,
        'podman rm -f -v holdfast-demo',
        'podman run -d --rm --name holdfast-demo -p 127.0.0.1:7406:7406 -p 127.0.0.1:7480:7480 holdfast-demo sleep infinity',
        'podman exec -e HOLDFAST_ENGINE=podman holdfast-demo sh -c tools/quickstart --seconds 3 --keep',
    ]);
    assert.deepEqual((await on(['tools/quickstart', '--stop'])).calls.slice(2), ['podman rm -f -v holdfast-demo']);

    // A build that fails leaves the earlier demo alone.
    const failed = await system(t, UBUNTU, { docker: '[ $1 != build ]' })(['tools/quickstart']);
    assert.deepEqual([failed.status, failed.calls.length], [1, 2]);
});

test('F68_the_tests_run_in_the_engine_with_their_options_and_status', async (t) => {
    const on = system(t, UBUNTU, { docker: '[ $1 != run ]' });
    for (const options of [[], ['--only', 'release,lint', '--keep-going']]) {
        const { status, calls } = await on(['tests/run', ...options]);
        assert.equal(status, 1);
        assert.deepEqual(calls.slice(1), [`docker build -f ${DOCKERFILE} --target tests -t holdfast-tests ${root}`,
            ['docker run --rm --init -v holdfast-tests:/src/build holdfast-tests tests/run', ...options].join(' ')]);
    }
    assert.match((await on(['tests/run', '--only', 'roots'])).stderr, /do not work in a container/);
});

test('F68_debian_uses_an_engine_only_if_asked', async (t) => {
    const ask = join(temporary(t), 'ask');
    writeFileSync(ask, `. '${root}/tools/packaging/containers/engine.sh'; if wants_container; then echo "$engine"; else echo none; fi`);
    for (const version of [12, 13]) {
        const on = system(t, debian(version), { docker: WORKS, podman: WORKS });
        assert.equal((await on([ask])).stdout, 'none\n');
        assert.equal((await on([ask], { HOLDFAST_ENGINE: 'podman' })).stdout, 'podman\n');
    }
});
