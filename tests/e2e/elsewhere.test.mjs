// SPDX-License-Identifier: Apache-2.0
// What tools/quickstart, tools/package and tests/run do outside Debian. The engines and sudo are scripts
// that note their arguments, and PATH has almost nothing else. HOLDFAST_BASH names another shell, such as
// bash 3.2. tests/install/roots/elsewhere.test.mjs really runs the way without an engine.
import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import test from 'node:test';
import { root as source, temporary } from './lib/place.mjs';
import { run } from './lib/process.mjs';

const BASH = process.env.HOLDFAST_BASH ?? '/bin/bash';
const COMMANDS = ['tools/quickstart', 'tools/package', 'tests/run'];
const UBUNTU = { kernel: 'Linux', release: 'ID=ubuntu\nID_LIKE=debian\nVERSION_ID="24.04"\n' };
const MAC = { kernel: 'Darwin', release: '' };
const debian = (version) => ({ kernel: 'Linux', release: `ID=debian\nVERSION_ID="${version}"\n` });
const WORKS = '';
const STOPPED = 'echo "Cannot connect to the daemon" >&2; exit 1';

// The scripts are copied, so that they find neither the demo nor the packages of the real clone.
const root = temporary(null);
for (const path of [...COMMANDS, 'tools/packaging']) {
    cpSync(join(source, path), join(root, path), { recursive: true });
}
const DOCKERFILE = join(root, 'tools/packaging/containers/Dockerfile');

/** engines: the end of each one's script. Returns a function that runs a command of the clone there. */
function system(t, { kernel, release }, engines = {}) {
    const dir = temporary(t), calls = join(dir, 'calls');
    const script = (name, text) => writeFileSync(join(dir, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
    ['cat', 'dirname', 'mkdir', 'mktemp', 'mv', 'rm', 'sed'].forEach((name) => symlinkSync(`/usr/bin/${name}`, join(dir, name)));
    writeFileSync(join(dir, 'os-release'), release);
    script('uname', `[ $1 = -m ] && echo x86_64 || echo ${kernel}`);
    script('id', 'echo 1234');
    script('grep', `exec /usr/bin/grep "$1" "$2" '${dir}/os-release'`);
    Object.entries(engines).forEach(([name, end]) => script(name, `echo "${name} $*" >>'${calls}'\n${end}`));
    return async ([command, ...args], env = {}) => {
        rmSync(calls, { force: true });
        const { status, stdout, stderr } = await run(BASH, [resolve(root, command), ...args], { check: false, env: {
            PATH: dir, HOLDFAST_ENGINE: '', HOLDFAST_BASE: '', HOLDFAST_CFLAGS: '', HOLDFAST_MAINTAINER: '', CFLAGS: '', ...env,
        } });
        return { status, stdout, stderr, calls: existsSync(calls) ? readFileSync(calls, 'utf8').trim().split('\n') : [] };
    };
}

test('F68_without_an_engine_or_sudo_the_commands_say_what_to_install', async (t) => {
    for (const [which, engines, advice] of [
        [UBUNTU, {}, /sudo apt-get install podman/],
        [debian(11), {}, /Install Podman or Docker/],
        [UBUNTU, { sudo: 'exit 1' }, /sudo refused.* install Podman or Docker/],
        [MAC, { sudo: WORKS }, /Docker Desktop.*brew install podman/],
        [MAC, { docker: STOPPED }, /'docker info' failed: Cannot connect to the daemon\nStart that engine/],
    ]) {
        for (const command of COMMANDS) {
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

test('F68_the_packages_are_copied_out_of_a_container_of_debian_12', async (t) => {
    const tar = 'holdfast-1.0.0-linux-amd64.tar.gz', out = join(temporary(t), 'the packages');
    const docker = `case $1 in create) echo made ;; cp) : >"$3/${tar}" ;; esac`;
    const { status, stdout, calls } = await system(t, UBUNTU, { docker })(['tools/package', '--out', out, '--without-migrate']);
    assert.equal(status, 0);
    assert.deepEqual(calls.slice(1).map((call) => call.replace(/(\/\.) .*/, '$1')), [
        `docker build -f ${DOCKERFILE} --target package --build-arg BASE=docker.io/library/debian:12-slim`
            + ` --build-arg PACKAGE_OPTIONS=--without-migrate -t holdfast-package ${root}`,
        'docker create holdfast-package true',
        'docker cp made:/src/build/packages/.',
        'docker rm made',
    ]);
    assert.deepEqual(readdirSync(out), [tar]);
    assert.match(stdout, /\n +sudo tar -xf .*the\\ packages\/holdfast-1.* -C \/usr\/local .*\n +sudo \S+ setup\n$/);
});

test('F68_linux_without_an_engine_announces_a_debian_root_and_asks_sudo', async (t) => {
    const on = system(t, UBUNTU, { docker: STOPPED, sudo: 'case $* in *true) ;; *) exit 7 ;; esac' });
    const enter = `unshare --mount ${root}/tools/packaging/enter.sh 1234 1234`;
    for (const [command, asRoot] of [
        [['tools/quickstart', '--keep'], `${enter} unit tools/quickstart --seconds 2 --keep`],
        [['tests/run', '--only', 'release,lint'], `${enter} release,lint tests/run --only release,lint`],
        [['tools/package', '--no-install'], `${root}/tools/package --debian 12 --out ${root}/build/packages --no-install`],
    ]) {
        const { status, stdout, calls } = await on(command);
        assert.match(stdout, /Debian 12 .*\nWith sudo, .*\n.* GB/);
        assert.deepEqual([status, calls.at(-1).replace(/^sudo \S+ --non-interactive /, '')], [7, asRoot]);
    }
    assert.deepEqual(await on(['tools/quickstart', '--stop']), { status: 0, stdout: 'nothing was left running\n', stderr: '', calls: ['docker info'] });

    const asked = await system(t, debian(13), { docker: WORKS, sudo: WORKS })(['tests/run'], { HOLDFAST_ENGINE: 'debootstrap' });
    assert.match(asked.calls.at(-1), /^sudo .* main tests\/run$/);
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
