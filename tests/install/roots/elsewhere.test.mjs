// SPDX-License-Identifier: Apache-2.0
// README's commands on another Linux without a container engine, for a normal user with sudo. That
// Linux is a bare Debian with Ubuntu's os-release. It has neither Holdfast's libraries nor debootstrap.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { until } from '../../e2e/lib/wait.mjs';
import { Root, roots } from '../lib/machine.mjs';
import { Holdfast } from '../lib/use.mjs';
import { INSTALL, PATIENT, UNITS, boot, states } from './systemd.mjs';

const SLOW = { deadlineMs: 3600e3 };
const CLONE = '/srv/my clone';
const ANNOUNCED = /^Holdfast is built on Debian, .*\nWith sudo, .*\n.* about \d.* GB/;

const asUser = (script) => `cd "${CLONE}" && setpriv --reuid=user --regid=user --init-groups env HOME=/home/user sh -ec '${script}' 2>&1`;
const notTheUsers = `cd "${CLONE}" && find . -path ./build/roots -prune -o ! -user user -print`;

/** As in Ubuntu 22.04, the keyring has no file for Debian 12, and sudo gives a command a terminal of its own. */
async function ubuntu(t) {
    const system = await Root.make(t, '12', 'ubuntu');
    await roots('copy_network_settings', system.name, '/root');
    await roots('clone_into', system.name);
    await system.online(`apt-get -q update && ${INSTALL} sudo git curl ca-certificates systemd
        ln -s /dev/null /etc/systemd/system/console-getty.service
        useradd --create-home --uid 1234 user && mv /src "${CLONE}" && chown -R user: "${CLONE}"
        printf '%s\\n' 'Defaults use_pty, !fqdn' 'user ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/user
        printf '%s\\n' ID=ubuntu ID_LIKE=debian 'VERSION_ID="22.04"' >/etc/os-release
        rm /usr/share/keyrings/debian-archive-bookworm-automatic.gpg`);
    return system;
}

test('F68_the_three_commands_work_on_another_linux_without_an_engine', async (t) => {
    const system = await ubuntu(t);

    // Only these two steps have a network.
    const packed = await system.onlineWithMounts(asUser('CFLAGS="-O0 -pipe -Dyyjson_inline=inline" tools/package'));
    const prepared = await system.onlineWithMounts(asUser('tests/run --prepare'));
    const machine = await boot(system);

    await t.test('the system is made from signed packages', () => {
        assert.match(packed, ANNOUNCED);
        assert.match(packed, /^installing debootstrap$/m);
        assert.match(readFileSync(machine.path(`${CLONE}/build/roots/bare-12.log`), 'utf8'), /keyring\.deb: OK\n.*Valid Release signature/s);
    });

    await t.test('the demo serves this machine, and stops without sudo', async () => {
        const output = await machine.sh(asUser('script -qec tools/quickstart /dev/null'), SLOW);
        assert.match(output, /drift on node 1, 2, 3 \(nanos\) +0 0 0/);
        const withDemo = (script) => machine.sh(asUser(`. build/demo/demo.env && ${script}`));
        assert.match(await withDemo('curl -fsS "$HOLDFAST_WEB/"'), /<title>Holdfast/);
        assert.match(await withDemo('holdfastctl web'), /http:\S+#\S+/);
        await withDemo(`curl -fsS --cacert "$HOLDFAST_CA" -H "Authorization: Bearer $HOLDFAST_API_KEY" "\${HOLDFAST_EDGES%% *}/v1/chat/completions" \
            --json "{\\"model\\":\\"gpt-4o-mini\\",\\"messages\\":[{\\"role\\":\\"user\\",\\"content\\":\\"Hello\\"}]}"`);
        assert.equal(await machine.sh(asUser('tools/quickstart --stop')), 'stopped');
        await until('the demo to have ended', async () => await machine.sh('cat /proc/[0-9]*/comm | grep holdfast || true') === '');
    });

    await t.test('the tests build in that system, and can make namespaces there', async () => {
        assert.match(prepared, ANNOUNCED);
        const inside = '. tools/packaging/containers/engine.sh && run_in_root \\"\\$PWD\\" main tests/isolate build/tools/node/bin/node -p os.userInfo\\(\\).uid';
        assert.match(await machine.sh(asUser(`bash -c "${inside}"`), PATIENT), /^1234$/m);

        // The other stages run the tests themselves, so this run is interrupted.
        const tests = await machine.start(['setsid', 'sh', '-c', asUser('echo "group $PPID" && tests/run --fast')]);
        const [, group] = await tests.waitLine(/^group (\d+)$/);
        await until('the compiler to work', () => /Building C object/.test(readFileSync(machine.path(`${CLONE}/build/test/logs/release.log`), 'utf8')), PATIENT);
        await machine.run(['bash', '-c', `kill -INT -- -${group}`]);
        await until('the build to end', async () => await machine.sh('cat /proc/[0-9]*/comm | grep -x ninja || true') === '', PATIENT);
    });

    await t.test('the user owns all but that system', async () => {
        assert.equal(await machine.sh(notTheUsers), '');
    });

    await t.test('the last lines of tools/package install Holdfast, with its units', async () => {
        const [unpack, setUp] = packed.split('\n').slice(-2), holdfast = new Holdfast(machine);
        await machine.sh(asUser(`cd build/packages && sha256sum -c SHA256SUMS && ${unpack}`), PATIENT);
        await holdfast.startMock('--port', '8098');
        await machine.sh('echo sk-of-the-mock >/srv/key');
        holdfast.read(await machine.sh(asUser(`${setUp} --yes --openai-url ${holdfast.provider} --openai-key-file /srv/key`), PATIENT));
        assert.deepEqual(await states(machine, 'is-active', UNITS), ['active', 'active']);
        await holdfast.callRefusalReplay();
    });
});
