// SPDX-License-Identifier: Apache-2.0
// Builds the Dockerfile from a shallow clone of HEAD with buildah, on a base from debootstrap, and runs
// the demo. It needs root and a Debian mirror, but no registry and no container runtime.
// `tests/run --only roots` runs it. The layers are kept in build/roots/images.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { root, temporary } from '../e2e/lib/place.mjs';
import { Program, run } from '../e2e/lib/process.mjs';
import { roots } from '../install/lib/machine.mjs';

const SLOW = { deadlineMs: 3600e3 };
const BASE = 'localhost/base';
const buildah = async (...args) => (await run('buildah', args, SLOW)).stdout.trim();
const configOf = async (image) => JSON.parse(await buildah('inspect', '--type', 'image', image)).Docker.config;

async function prepareBase() {
    const dir = await roots('eval', 'echo "$roots"'), images = join(dir, 'images');
    mkdirSync(images, { recursive: true });
    writeFileSync(join(images, 'storage.conf'), `[storage]\ndriver = "overlay"\ngraphroot = "${images}/root"\nrunroot = "${images}/run"\n`);
    Object.assign(process.env, { CONTAINERS_STORAGE_CONF: join(images, 'storage.conf'), BUILDAH_ISOLATION: 'chroot', BUILDAH_LAYERS: 'true' });
    if ((await run('buildah', ['inspect', '--type', 'image', BASE], { check: false })).status !== 0) {
        await roots('bare_root', '13');
        const empty = await buildah('from', 'scratch');
        await buildah('add', empty, join(dir, 'bare-13'), '/');
        await buildah('commit', '--rm', empty, BASE);
    }
}

/** Builds as tools/quickstart does, and returns the output. */
async function build(clone, target) {
    const script = '. "$1/tools/packaging/containers/engine.sh" && engine=buildah && build_image "$@" 2>&1';
    return (await run('bash', ['-c', script, 'bash', clone, target], { ...SLOW, env: { HOLDFAST_BASE: BASE, HOLDFAST_CFLAGS: '-O0 -pipe -Dyyjson_inline=inline' } })).stdout;
}

test('F68_the_dockerfile_makes_the_demo_from_a_shallow_clone', async (t) => {
    await prepareBase();
    const clone = join(temporary(t), 'clone');
    await run('git', ['clone', '-q', '--depth=1', `file://${root}`, clone], SLOW);
    writeFileSync(join(clone, 'tools/packaging/containers/compose/.env'), 'OPENAI_API_KEY=sk-secret\n');
    assert.match(await build(clone, 'demo'), /^package: note: .* lacks the git history/m);

    await build(clone, 'package');
    const builder = await buildah('from', '--pull-never', 'holdfast-package');
    t.after(() => buildah('rm', builder));
    assert.equal(await buildah('run', builder, 'find', '/src', '-name', '.env'), '', "a provider's key is in a layer");

    const { Entrypoint, Cmd } = await configOf('holdfast-demo');
    const container = await buildah('from', '--pull-never', 'holdfast-demo');
    // The demo's programs end with this namespace of processes.
    const demo = new Program(join(root, 'tests/isolate'), ['unshare', '--pid', '--mount-proc', '--kill-child',
        'buildah', 'run', '--env', 'HOLDFAST_PRICES_URL=http://127.0.0.1:9/', container, ...Entrypoint, ...Cmd]);
    t.after(async () => {
        await demo.kill();
        await buildah('rm', container);
    });
    const { origin, hash } = new URL((await demo.waitLine(/http:\S+#\S+/, SLOW))[0]);
    assert.equal(origin, 'http://127.0.0.1:7480');
    assert.ok(demo.lines.some((line) => /drift on node 1, 2, 3 \(nanos\) +0 0 0/.test(line)));

    // A published port arrives at another address than the container's 127.0.0.1.
    const curl = async (path, ...args) => (await run('nsenter', ['-t', String(demo.pid), '--net', 'curl', '-fsS', '--noproxy', '*',
        '--connect-to', '127.0.0.1:7480:127.0.0.2:7480', '-H', `Origin: ${origin}`, ...args, origin + path])).stdout;
    assert.match(await curl('/'), /<title>Holdfast/);
    await curl('/admin/v1/session/start', '--json', JSON.stringify({ token: /\w\w-hf-[\w-]+/.exec(hash)[0] }));
    const api = await run('nsenter', ['-t', String(demo.pid), '--net', 'curl', '-sSki', '--noproxy', '*', 'https://127.0.0.2:7406/readyz']);
    assert.match(api.stdout, /^HTTP\/1.1 200/);

    const commit = (await run('git', ['-C', clone, 'rev-parse', '--short=12', 'HEAD'])).stdout.trim();
    assert.match(await buildah('run', container, 'sh', '-c', 'id -un && holdfastctl --version && ! command -v gcc'),
        new RegExp(`^holdfast\nholdfastctl \\S+ \\(commit ${commit}\\)$`));
    assert.equal(await buildah('run', container, 'dpkg-query', '-Wf', '${Status}', 'holdfast'), 'install ok installed');
});
