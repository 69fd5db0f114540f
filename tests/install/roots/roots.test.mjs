// SPDX-License-Identifier: Apache-2.0
// The packages of `tools/package --debian 12 --debian 13`, and a clone, in bare Debian systems. It
// needs root. `tests/run --only roots` builds the packages and runs it.
import assert from 'node:assert/strict';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { root } from '../../e2e/lib/place.mjs';
import { run } from '../../e2e/lib/process.mjs';
import { Root } from '../lib/machine.mjs';
import { Holdfast } from '../lib/use.mjs';
import { packageOf } from './packages.mjs';

const AS_USER = ['setpriv', '--reuid=1000', '--regid=1000', '--clear-groups'];
const SLOW = { deadlineMs: 3600e3 };

async function oldData(holdfast, home) {
    await holdfast.upgradesLastRelease(join(home, 'last release'));
    await holdfast.migratesOldData(join(home, 'first release'));
}

/** `remove` takes the programs away, and `install` brings them back. */
async function dataStay(holdfast, remove, install) {
    const spent = await holdfast.spent();
    await holdfast.stop();
    await remove();
    assert.equal((await holdfast.machine.run(holdfast.line('holdfastctl', '--version'), { check: false })).status, 127);
    await install();
    await holdfast.runAgain();
    await holdfast.serves();
    assert.ok(await holdfast.spent() > spent);
    await holdfast.stop();
}

for (const release of ['12', '13']) {
    test(`F65_the_deb_in_a_bare_debian_${release}`, async (t) => {
        const system = await Root.make(t, release);
        cpSync(packageOf(release), join(system.dir, 'srv/holdfast.deb'));
        await system.online('apt-get -q update && apt-get -qy install --no-install-recommends --download-only /srv/holdfast.deb sudo');
        const machine = await system.boot(), holdfast = new Holdfast(machine);
        const install = () => machine.sh('apt-get -qy install --no-install-recommends /srv/holdfast.deb', SLOW);
        assert.match(await install(), /run: sudo holdfastctl setup/);
        assert.equal(await machine.sh('dpkg --verify holdfast; cat /proc/[0-9]*/comm | grep holdfast || true'), '');
        assert.match(await machine.sh('holdfastctl --version'), /^holdfastctl \S+ \(commit [0-9a-f]{12}/);
        await holdfast.startMock();
        await holdfast.setUpAndRun();
        await holdfast.callRefusalReplay();

        await machine.sh(`apt-get -qy install --no-install-recommends sudo && useradd --uid 1000 user
            echo 'user ALL=NOPASSWD: /usr/bin/holdfastctl' >/etc/sudoers.d/user`, SLOW);
        const capped = (...words) => machine.run([...AS_USER, 'holdfast-run', ...words, '--budget', '5', '--', 'id', '-un'], { check: false });
        assert.equal((await capped()).status, 125);
        const { stdout, stderr } = await capped('--sudo');
        assert.match(stdout + stderr, /^user\n.* spent \$0\.00 of \$5\.00/s, 'the command runs as the user');

        await oldData(holdfast, '/srv');
        await dataStay(holdfast, async () => {
            assert.match(await machine.sh('apt-get -qy purge holdfast'), /Kept: the data in \/var\/lib\/holdfast/);
            assert.ok(!existsSync(machine.path('/usr/lib/holdfast')));
        }, install);
    });

    test(`F65_the_tar_file_in_a_bare_debian_${release}`, async (t) => {
        const system = await Root.make(t, release), machine = await system.boot();
        machine.put(packageOf('tar'), '/srv/holdfast.tar.gz');
        await machine.sh('rm -rf /usr/share/zoneinfo /etc/ssl && useradd --uid 1000 user && install -d -o user /srv/user');
        const asUser = (script) => machine.run([...AS_USER, 'sh', '-ec', `cd /srv/user && ${script}`]);
        const install = () => asUser('tar -xf ../holdfast.tar.gz && mv holdfast-* "my programs" && mkdir bin && ln -s "$PWD/my programs"/bin/* bin/');
        await install();
        const holdfast = new Holdfast(machine, { bin: '/srv/user/bin', dir: '/srv/user/my holdfast', as: AS_USER });

        // The provider's authority is in the tar file's list only.
        await asUser('bin/holdfastctl certs init --out provider && cat provider/web-ca.crt >>"my programs/share/holdfast/ca-certificates.crt"');
        await holdfast.startMock('--tls-cert', '/srv/user/provider/edge-1-web.crt', '--tls-key', '/srv/user/provider/edge-1-web.key');
        await holdfast.setUpAndRun();
        await holdfast.callRefusalReplay();
        await asUser('HOLDFAST_CTL_CONF="my holdfast" bin/holdfast-run --budget 5 -- printenv HOLDFAST_API_KEY');
        await holdfast.ctl('org', 'set', '--org', 'main', '--time-zone', 'Europe/Amsterdam');
        const update = await machine.run(holdfast.line('holdfastctl', 'price', 'update', '--config', holdfast.dir, '--from', `${holdfast.provider}/none`), { check: false });
        assert.match(update.stderr, /HTTP status 4/, 'holdfastctl trusts that list, too');
        await oldData(holdfast, '/srv/user');

        // The system's authorities count if it has some. Its configuration of OpenSSL is read, too.
        await system.online('apt-get -q update && apt-get -qy install --no-install-recommends ca-certificates');
        await machine.sh('cp /srv/user/provider/web-ca.crt /usr/local/share/ca-certificates/ && update-ca-certificates');
        await dataStay(holdfast, () => asUser('rm -r bin "my programs"'), install);
    });

    test(`F65_a_clone_in_a_bare_debian_${release}`, async (t) => {
        const system = await Root.make(t, release);
        await run('git', ['init', '-q', '--bare', '-b', 'main', join(system.dir, 'srv/holdfast.git')]);
        await run('git', ['-C', root, 'push', '-q', join(system.dir, 'srv/holdfast.git'), 'HEAD:refs/heads/main'], SLOW);
        await system.online(`apt-get -q update && apt-get -qy install --no-install-recommends git
            git clone -q file:///srv/holdfast.git /srv/clone && /srv/clone/tools/setup`);
        const machine = await system.boot(), holdfast = new Holdfast(machine);
        await machine.sh(`cd /srv/clone && tools/old-programs b675346
            cmake --preset quick -DHOLDFAST_TESTS=OFF && cmake --build build/quick -j "$(nproc)"`, SLOW);
        const install = () => machine.sh('cmake --install /srv/clone/build/quick');
        await install();
        assert.ok((await machine.sh('holdfastctl --version')).endsWith(`(commit ${await machine.sh('git -C /srv/clone rev-parse HEAD | cut -c -12')})`));
        await holdfast.startMock();
        await holdfast.setUpAndRun();
        await holdfast.callRefusalReplay();
        await oldData(holdfast, '/srv');
        await dataStay(holdfast, () => machine.sh('xargs -d "\\n" rm </srv/clone/build/quick/install_manifest.txt'), install);
    });
}
