// SPDX-License-Identifier: Apache-2.0
// F44: the commands of docs/guides/audit.md print what that page shows. statements.test.mjs compares replay's spend
// with statements that have fees, corrections and several months.
import assert from 'node:assert/strict';
import test from 'node:test';
import { stripVTControlCharacters } from 'node:util';
import { withTerminal } from './lib/laptop.mjs';
import { linesUnder } from './lib/manual.mjs';
import { assertShows } from './lib/pages.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';
import { onTerminal } from './lib/terminal.mjs';

const PAGE = 'guides/audit.md';

test('F44_the_guide_audits_the_books', async (t) => {
    const mock = await startMock(t), machine = new Machine(t, mock, {});
    await machine.setup(...FREE_PORTS, '--local-url', `${mock}/v1`);
    await machine.run();
    await machine.ctl('limit', 'put', '--scope', 'org', '--rpm', '600');
    [, machine.env.RECEIPT] = /^x-holdfast-receipt: (\S+)/m.exec(await machine.shell(`${machine.stands.curl} -si`));

    async function followOnTerminal(heading) {
        const lines = linesUnder(PAGE, heading).join('\n').replaceAll('/backup/', `${machine.home}/`).replaceAll('sudo ', '');
        const shown = await machine.shell(withTerminal(`set -e\n${lines}`), { HOLDFAST_CTL_CONF: machine.dir, HOLDFAST_PLAIN: '' });
        assertShows(stripVTControlCharacters(shown).replaceAll('\r', '\n'), linesUnder(PAGE, heading, 'text'));
    }

    for (const heading of ['Check the balances', 'Follow one call', 'Detect a rewritten log', 'Check the rate limits']) {
        await t.test(heading, () => followOnTerminal(heading));
    }

    await t.test('F87: the sums have a call that was just made, and the table fits a terminal', async () => {
        await machine.shell(machine.stands.curl);
        const { shown } = await onTerminal('holdfast-replay', ['--data', machine.file('data/node'), '--spend']);
        assert.match(shown, /^spend +0.0000134,/m);
        assert.match(shown, /^(?=.{1,80}$)main +0.0000134 +0.00 +0.00 +0 +ok$/m);
    });

    await t.test('Audit a backup', async ({ name: heading }) => {
        for (const day of ['monday', 'tuesday']) {
            await machine.shell(machine.stands.curl);
            await run(program('holdfast-ledger'), ['backup', '--config', machine.file('node.conf'), '--to', `${machine.home}/${day}`]);
        }
        await followOnTerminal(heading);
    });

    await t.test('Compare with a statement', ({ name: heading }) => followOnTerminal(heading));

    await t.test('F102 replay fits a long name and large amounts into 80 columns', async () => {
        const name = 'an-organisation-with-a-very-long-name';
        await machine.ctl('org', 'create', '--name', name);
        await machine.ctl('deposit', '--org', name, '--amount', '987654321.123456789');
        const { shown } = await onTerminal('holdfast-replay', ['--data', machine.file('data/node')]);
        assert.match(shown, /-long-name\n(?=.{1,80}$) +0.00( 987654321.123456789){2} +0 +ok$/m);
    });

    await t.test('replay wraps a mismatch on a terminal, and keeps it on one line in a pipe', async () => {
        const args = ['--data', machine.file('data/node'), '--expect-head', `5:${'0'.repeat(64)}`];
        const [wrapped] = /^result .*(\n {9}.*)*/m.exec((await onTerminal('holdfast-replay', args)).shown);
        const [piped] = /^result .{81}[^]*/m.exec((await run(program('holdfast-replay'), args, { check: false })).stdout);
        assert.doesNotMatch(wrapped, /.{81}/);
        assert.deepEqual(wrapped.match(/\S+/g), piped.match(/\S+/g));
    });

    await t.test('exit codes', async () => {
        const replay = (...args) => run(program('holdfast-replay'), ['--data', machine.file('data/node'), ...args], { check: false });
        assert.equal((await replay('--expect-head', `5:${'0'.repeat(64)}`)).status, 1);
        const { status, stderr } = await replay('--since', '2026-12-02', '--at', '2026-12-01');
        assert.equal(status, 2);
        assert.match(stderr, /--since is later than --at/);
    });
});
