// SPDX-License-Identifier: Apache-2.0
// F124: with the real needrestart, dpkg and systemd, a security update reaches the edge and the node, and cuts no call.
import assert from 'node:assert/strict';
import test from 'node:test';
import { until } from '../../e2e/lib/wait.mjs';
import { haltStream } from '../lib/halted-stream.mjs';
import { Holdfast } from '../lib/use.mjs';
import { INSTALL, PATIENT, boot, withSystemd } from './systemd.mjs';

/** A drain this short would cut the halted streams, and so reveal a restart. */
const SHORT_DRAIN = "sed -i '/^drain_/d; /^\\[edge\\]/a drain_timeout_ms = 100' /etc/holdfast/edge.conf";
/** Replaces a library that the edge and the node use, and systemd does not, as dpkg would. */
const UPDATE = 'file=$(realpath /usr/lib/*/libbearssl.so.0) && cp $file $file.new && mv $file.new $file';
const NEEDRESTART = 'needrestart -l -r a 2>&1';

for (const release of ['12', '13']) {
    test(`F124 needrestart of Debian ${release}`, async (t) => {
        const machine = await boot(await withSystemd(t, release, 'needrestart', 'needrestart curl')), holdfast = new Holdfast(machine);
        const mainPid = (unit) => machine.sh(`systemctl show -P MainPID ${unit}`);
        const listed = () => machine.sh('needrestart -l -b 2>&1 | grep -v ^NEEDRESTART-VER || true');
        const halt = () => haltStream(machine, holdfast.url, holdfast.key);
        await machine.sh(`${INSTALL} /srv/holdfast.deb
            echo 'push @{$nrconf{blacklist_rc}}, qr(^mock);' >/etc/needrestart/conf.d/mock.conf
            systemd-run --unit mock holdfast-mock --port 8098`, PATIENT);
        holdfast.provider = 'http://127.0.0.1:8098/v1';
        holdfast.read((await machine.run(holdfast.setupLine())).stdout);
        await machine.sh(`${SHORT_DRAIN} && systemctl restart holdfast-edge`);
        await holdfast.serves();

        await t.test('a replaced library makes the edge hand over and the node restart, once', async () => {
            const before = [await mainPid('holdfast-edge'), await mainPid('holdfast-ledger')], finish = await halt();
            await machine.sh(UPDATE);
            assert.match(await listed(), /holdfast-edge.service/);
            await machine.sh(NEEDRESTART);
            assert.notEqual(await mainPid('holdfast-edge'), before[0]);
            assert.notEqual(await mainPid('holdfast-ledger'), before[1]);
            await machine.sh(`kill -0 ${before[0]}`);
            assert.equal(await listed(), '');
            await finish();
        });

        await t.test('after an upgrade of an edge with a credential, the old process is ignored', async () => {
            await machine.sh(`cd /etc/holdfast && install -m 600 keys/openai /srv/openai.key
                sed -i 's,^api_key_file = .*,api_key_file = /run/credentials/holdfast-edge.service/openai,' edge.conf
                mkdir /etc/systemd/system/holdfast-edge.service.d && cd /etc/systemd/system/holdfast-edge.service.d
                printf '[Service]\\nLoadCredential=openai:/srv/openai.key\\n' >credential.conf
                mount --make-rshared /run && systemctl daemon-reload && systemctl restart holdfast-edge`);
            await holdfast.serves();
            const before = await mainPid('holdfast-edge'), finish = await halt();
            assert.doesNotMatch(await machine.sh('dpkg -i /srv/holdfast.deb 2>&1', PATIENT), /Warning|Restarting holdfast-edge/);
            assert.notEqual(await mainPid('holdfast-edge'), before);
            assert.doesNotMatch(await listed(), /holdfast/);
            await finish();
            await holdfast.serves();
        });

        await t.test('mistyped files leave both processes running', async () => {
            const before = await mainPid('holdfast-edge holdfast-ledger');
            await machine.sh(`${UPDATE} && echo 'wokers = 2' | tee -a /etc/holdfast/edge.conf /etc/holdfast/node.conf`);
            assert.match(await machine.sh(NEEDRESTART), /Job for holdfast-edge.service failed[^]*Job for holdfast-ledger.service failed/);
            await machine.sh('sed -i /^wokers/d /etc/holdfast/edge.conf /etc/holdfast/node.conf');
            assert.equal(await mainPid('holdfast-edge holdfast-ledger'), before);
        });

        await t.test('an edge with a wrapper is restarted', async () => {
            await machine.sh(`cd /etc/holdfast && sed -i 's,^api_key_file = .*,api_key_file = keys/openai,' edge.conf
                cd /etc/systemd/system/holdfast-edge.service.d && rm credential.conf
                printf '[Service]\\nExecStart=\\nExecStart=timeout 1d holdfast-edge --config /etc/holdfast/edge.conf\\n' >wrapper.conf
                systemctl daemon-reload && systemctl restart holdfast-edge && ${UPDATE} && ${NEEDRESTART}`);
            assert.equal(await listed(), '');
            await holdfast.serves();
        });

        await t.test('a unit with holdfastctl run is not restarted, but gets a new edge and node', async () => {
            await machine.sh('systemctl disable --now holdfast-edge holdfast-ledger && systemd-run --unit gateway holdfastctl run');
            await holdfast.serves();
            const before = await mainPid('gateway'), finish = await halt();
            await machine.sh(UPDATE);
            assert.equal(await listed(), 'NEEDRESTART-SVC: gateway.service');
            await machine.sh(NEEDRESTART);
            await until('the new edge and node', async () => await listed() === '', PATIENT);
            assert.equal(await mainPid('gateway'), before);
            await finish();
            await holdfast.serves();
        });
    });
}
