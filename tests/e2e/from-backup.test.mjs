// SPDX-License-Identifier: Apache-2.0
// F99: a backup is enough. The whole machine is lost, and `setup --restore` runs on an empty one.
import assert from 'node:assert/strict';
import { copyFileSync, existsSync, mkdirSync, readFileSync, readdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { Admin } from './lib/admin.mjs';
import { textOf } from './lib/grown.mjs';
import { linesUnder } from './lib/manual.mjs';
import { type } from './lib/pages.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { FREE_PORTS, Machine, startMock } from './lib/set-up.mjs';
import { onTerminal } from './lib/terminal.mjs';
import { until } from './lib/wait.mjs';

const TOKENS = ['operator.token', 'edit.token', 'courier.token', 'people.token', 'batches.token'];
const BACKUP = 'backup/2026-11-22';

const charged = (machine, calls) => until(`${calls} charged calls`, async () => (await machine.ctl('usage', '--by', 'key')).usage[0]?.calls === calls);
const tryCtl = (machine, ...args) => run(machine.holdfastctl, [...args, '--config', machine.dir, '--json'], { env: machine.env, check: false });
const signIn = (link) => new Admin(new URL(link).origin).session(link);

function accept(invitation) {
    const { origin } = new URL(invitation);
    return new Admin(origin).with({ origin }).ok('invite/accept', { token: invitation.split('/').at(-1) });
}

/** Returns a machine that has charged one call, and still runs. */
async function startOld(t, mock, ...flags) {
    const old = new Machine(t, mock);
    await old.setup(...FREE_PORTS, ...flags);
    await old.run();
    assert.equal((await old.call()).status, 200);
    await charged(old, 1);
    return old;
}

/** Returns an empty machine with a new backup of `old`. */
async function emptyWithBackup(old, mock) {
    const fresh = new Machine(old.t, mock);
    await old.ctl('backup', '--to', join(fresh.home, BACKUP));
    fresh.key = old.key;
    return fresh;
}

async function refuses(machine, flags, cause) {
    const { status, stderr } = await machine.trySetup(flags);
    assert.equal(status, 2, stderr);
    assert.match(stderr, cause);
    return stderr;
}

/** Kills a setup once its `holdfast-ledger restore` has ended. `limit` is a command that runs before that restore. */
async function killAfterRestore(machine, flags, limit = '') {
    const bin = join(machine.home, 'killing');
    rmSync(bin, { recursive: true, force: true });
    mkdirSync(bin);
    copyFileSync(program('holdfastctl'), join(bin, 'holdfastctl'));
    symlinkSync(program('holdfast-edge'), join(bin, 'holdfast-edge'));
    writeFileSync(join(bin, 'holdfast-ledger'), `#!/bin/bash
        [ "$1" = restore ] || exec ${program('holdfast-ledger')} "$@"
        ${limit}
        ${program('holdfast-ledger')} "$@"
        kill -9 $PPID`, { mode: 0o755 });
    assert.equal(await machine.shell(`killing/holdfastctl setup --dir holdfast ${flags.join(' ')} >&2 || echo $?`), '137\n');
}

/** The kernel kills a program at its first large file. */
const SMALL_FILES = 'ulimit -c 0 -f 16';

test('setup --restore makes a working installation from a backup alone', async (t) => {
    const mock = await startMock(t);
    const old = await startOld(t, mock, '--provider', 'openai', '--org', 'acme', '--owner', 'ann@example.com');
    await accept(old.stands.owner_link);
    await old.ctl('service', 'make', '--name', 'cards', '--rights', 'billing', '--out', old.file('billing.token'));
    const { api_key: poorKey } = await old.ctl('key', 'create', '--label', 'poor');
    await old.ctl('budget', 'put', '--scope', 'key', '--subject', 'poor', '--window', 'monthly', '--mode', 'hard_block', '--limit', '0.000000001');
    await old.ctl('backup', '--daily', 'on', '--to', join(old.home, 'disk'));
    await old.ctl('org', 'create', '--name', 'tenant');
    await old.ctl('org', 'create', '--name', 'gone');
    const invitations = [];
    for (const [org, refusal] of [['acme', /INVITE_ENDED/], ['gone', /UNAUTHENTICATED/], ['tenant', /INVITE_ENDED/]]) {
        const { link } = await old.ctl('member', 'invite', '--org', org, '--email', `owner@${org}.example`, '--role', 'owner', '--mail', 'no');
        invitations.push({ link, refusal });
    }
    await old.ctl('org', 'delete', '--org', 'gone', '--confirm', 'gone');
    const { link: oldLink } = await old.ctl('web');
    const before = { usage: (await old.ctl('usage', '--by', 'key')).usage, keys: (await old.ctl('key', 'list')).keys };
    const fresh = await emptyWithBackup(old, mock);
    const restore = ['--restore', BACKUP, ...FREE_PORTS];

    await t.test('the backup has no secret of the configuration', async () => {
        const secrets = [...TOKENS, 'vault.key', 'providers.key'].map((name) => textOf(old, name).trim().split('\n').at(-1));
        const state = readFileSync(join(fresh.home, BACKUP, 'state/data.mdb'));
        assert.deepEqual([...secrets, old.key, old.env.OPENAI_API_KEY].filter((secret) => state.includes(secret)), []);
    });

    await t.test('it lists the losses, and writes nothing without consent', async () => {
        const said = await refuses(fresh, restore, /add --yes.*first copy the lost machine's configuration/);
        assert.match(said, /operator token[^]*invitations[^]*providers[^]*members \(1\)[^]*cannot detect or stop the old machines/);
        await refuses(fresh, [...restore, '--yes', '--budget', '5'], /budgets from the backup/);
        await refuses(fresh, ['--restore', 'backup', '--yes'], /MANIFEST|no backup/);
        const { shown } = await onTerminal('holdfastctl', ['setup', '--dir', fresh.dir, ...restore],
            { dialogue: [['accept this', '\r']], env: fresh.env, cwd: fresh.home });
        assert.match(shown, /nothing was restored/);
        assert.ok(!existsSync(fresh.dir));
    });

    await t.test('after the commands of the manual, the links sign in, and keys, budgets and reports go on', async () => {
        const [setup, resume, folder, daily, ...more] = linesUnder('operate/backup.md', 'Restore without the configuration');
        assert.deepEqual(more, []);
        fresh.stands = old.stands;
        const said = await type([fresh], `${setup} --yes --json ${FREE_PORTS.join(' ')} --provider openai --owner ann@example.com`);
        fresh.stands = JSON.parse(said);
        assert.match(fresh.stands.notices.join('\n'), /listens only on 127.0.0.1.* expose --host NAME/);
        await type([fresh], resume);
        await type([fresh], folder.replace('/mnt', fresh.home));
        await type([fresh], daily);
        assert.equal(readdirSync(join(fresh.home, 'backup/node-1')).length, 1);
        assert.deepEqual([fresh.stands.org, fresh.stands.org_name, fresh.stands.api_key], [old.stands.org, 'acme', null]);
        assert.deepEqual({ usage: (await fresh.ctl('usage', '--by', 'key')).usage, keys: (await fresh.ctl('key', 'list')).keys }, before);
        assert.equal((await fresh.call()).status, 200);
        await charged(fresh, 2);
        fresh.key = poorKey;
        assert.equal((await fresh.call()).status, 402);
        const admin = await signIn(fresh.stands.link);
        assert.deepEqual((await admin.ok('provider/list')).providers.map((provider) => provider.name), ['openai']);
        await accept(fresh.stands.owner_link);
        await fresh.ctl('provider', 'add', 'ollama', '--base-url', `${mock}/v1`);
        await fresh.ctl('status', '--check', '--strict', '--wait', '20');
    });

    await t.test('the old tokens and links are refused, and the new ones work', async () => {
        for (const name of [...TOKENS, 'billing.token']) {
            const { json } = await tryCtl(fresh, 'whoami', '--token-file', old.file(name));
            assert.equal(json.error?.code, 'UNAUTHENTICATED', name);
        }
        for (const name of TOKENS) {
            await fresh.ctl('whoami', '--token-file', fresh.file(name));
        }
        assert.equal((await new Admin(new URL(fresh.stands.link).origin).start(oldLink)).status, 401);
        for (const { link, refusal } of invitations) {
            await assert.rejects(accept(new URL(fresh.stands.link).origin + link.slice(new URL(link).origin.length)), refusal);
        }
    });

    await t.test('the new token and CA open nothing in the cluster that made the backup', async () => {
        assert.equal((await tryCtl(old, 'whoami', '--token-file', fresh.file('operator.token'))).json.error.code, 'UNAUTHENTICATED');
        const reset = await tryCtl(old, 'token', 'reset', '--certs', fresh.file('certs'), '--out', join(fresh.home, 'new.token'));
        assert.equal(reset.json.error.code, 'UNAUTHENTICATED');
        assert.equal((await old.call()).status, 200);
        await charged(old, 2);
    });
});

test('setup --restore keeps every charge if only the configuration is lost', async (t) => {
    const mock = await startMock(t);
    const machine = await startOld(t, mock);
    await machine.started.at(-1).end();
    await machine.shell('find holdfast -mindepth 1 -maxdepth 1 ! -name data -exec rm -r {} +');
    await refuses(machine, FREE_PORTS, /holdfast-ledger salvage --data/);
    await machine.shell('holdfast-ledger salvage --data holdfast/data/node --to last && mv holdfast lost');
    const restored = await machine.trySetup(['--json', '--restore', 'last', '--yes', ...FREE_PORTS], { https_proxy: 'http://127.0.0.1:9' }, true);
    assert.equal(restored.json.proxy, 'http://127.0.0.1:9');
    machine.stands = restored.json;
    await machine.run();
    await charged(machine, 1);
});

test('setup --restore keeps the prices of a backup, and survives kills', async (t) => {
    const mock = await startMock(t);
    const local = ['--local-url', `${mock}/v1`, '--local-model', 'small'];
    const old = await startOld(t, mock, ...local, '--local-price', '7,9');
    await old.ctl('provider', 'add', 'ollama', '--base-url', `${mock}/v1`);
    const price = await old.ctl('price', 'show', 'small');
    const fresh = await emptyWithBackup(old, mock);
    await old.started.at(-1).end();
    const flags = ['--yes', ...FREE_PORTS, ...local];

    await fresh.shell(`cp -r ${BACKUP} damaged && rm damaged/log/*`);
    await refuses(fresh, ['--restore', 'damaged', ...flags], /files are missing/);
    await killAfterRestore(fresh, ['--restore', BACKUP, ...flags], SMALL_FILES);
    await killAfterRestore(fresh, ['--restore', BACKUP, ...flags]);
    await refuses(fresh, ['--restore', 'damaged', ...flags], /is restored already/);
    await fresh.setup('--restore', BACKUP, ...flags);
    await fresh.run();
    assert.deepEqual(await fresh.ctl('price', 'show', 'small'), price);
    assert.equal((await fresh.call()).status, 200);
    await charged(fresh, 2);
    await fresh.ctl('outbox', 'resume');
    await fresh.ctl('status', '--check', '--wait', '20');
    assert.equal((await tryCtl(fresh, 'whoami', '--token-file', old.file('operator.token'))).json.error.code, 'UNAUTHENTICATED');
});

test('setup --restore rejects the configuration of another installation, and its advice works', async (t) => {
    const mock = await startMock(t);
    const fresh = await emptyWithBackup(await startOld(t, mock, '--provider', 'openai'), mock);
    const restore = ['--restore', BACKUP], foreign = /different installations.*Move \S+holdfast aside/;
    const files = () => fresh.shell('find holdfast -type f -printf "%p %s %T@\\n" | sort');
    await fresh.trySetup(FREE_PORTS, {}, true);
    await refuses(fresh, restore, foreign);
    await fresh.shell('mv holdfast/data/node unused');
    const before = await files();
    await refuses(fresh, restore, foreign);
    assert.equal(await files(), before);

    await fresh.shell('mv holdfast aside');
    await fresh.setup(...restore, '--yes', ...FREE_PORTS);
    await refuses(fresh, restore, foreign); // The backup knows none of the new secrets either.
    await fresh.run();
    assert.equal((await fresh.call()).status, 200);
    await charged(fresh, 2);
});

test('setup --restore only warns if every secret was rotated, and the runbook repairs that', async (t) => {
    const mock = await startMock(t);
    const machine = await startOld(t, mock, '--owner', 'ann@example.com');
    const commands = (script) => machine.shell(`cd holdfast\n${script}`, { HOLDFAST_CTL_CONF: machine.dir });
    const makeServices = (flag) => Object.entries({ courier: 'mail', people: 'people', batches: 'batches' })
        .map(([name, rights]) => `holdfastctl service make --name ${name} --rights ${rights} ${flag} ${name}.token`).join('\n');
    await machine.ctl('backup', '--to', join(machine.home, BACKUP));
    await commands(`rm courier.token people.token batches.token
        ${makeServices('--out')}
        holdfastctl provider init --replace
        holdfastctl vault replace --out new.key --reason test && mv vault.key old.key && mv new.key vault.key
        holdfastctl token rotate`);
    await machine.started.at(-1).end();

    for (const knowsCluster of [true, false]) {
        await commands('rm -r data/node && sed -i /retires/d node.conf'); // Releases before 0.20.0 did not record former clusters.
        const { stderr } = await machine.trySetup(['--restore', BACKUP], {}, true);
        assert.deepEqual(stderr.match(/\S+(?= does not match the backup)/g)?.sort(), [...TOKENS, 'vault.key'].sort());
        assert.equal(stderr.includes('cannot confirm'), !knowsCluster);
    }
    await commands('mv old.key vault.key');
    await machine.run();
    await commands(`holdfastctl token reset\n${makeServices('--from')}\nholdfastctl provider init`);
    for (const name of TOKENS) {
        await machine.ctl('whoami', '--token-file', machine.file(name));
    }
    assert.equal((await machine.call()).status, 200);
    await charged(machine, 2);
});

test('setup --restore rejects a rotated providers.key, and works with the old key or with none', async (t) => {
    const mock = await startMock(t);
    const machine = await startOld(t, mock, '--provider', 'openai'), restore = ['--restore', BACKUP];
    await machine.ctl('backup', '--to', join(machine.home, BACKUP));
    await machine.shell('cp -p holdfast/providers.key old.key');
    await machine.ctl('provider', 'init', '--replace');
    await machine.started.at(-1).end();
    await machine.shell('rm -r holdfast/data/node');
    await refuses(machine, restore, /providers.key cannot decrypt the shared providers/);
    assert.equal(existsSync(machine.file('data/node')), false);

    await machine.shell('rm holdfast/providers.key');
    assert.match((await machine.trySetup(restore, {}, true)).stderr, /Add the shared providers again/);

    await machine.shell('rm -r holdfast/data/node && mv old.key holdfast/providers.key');
    await machine.trySetup(restore, {}, true);
    await machine.run();
    assert.equal((await machine.call()).status, 200);
    await charged(machine, 2);
});

test('setup --restore selects the newest audited daily backup, unless the cluster is ambiguous', async (t) => {
    const mock = await startMock(t);
    const machine = await startOld(t, mock, '--owner', 'ann@example.com');
    const disk = join(machine.home, 'disk');
    await machine.ctl('backup', '--daily', 'on', '--to', disk);
    await machine.ctl('daily');
    assert.equal((await machine.call()).status, 200);
    await charged(machine, 2);
    await machine.ctl('daily');
    const newest = join(disk, 'node-1', readdirSync(join(disk, 'node-1')).sort().at(-1));
    await machine.ctl('backup', '--to', `${newest}.unaudited`);

    async function restoreInPlace(/** @type {string[]} */ skipped = []) {
        await machine.started.at(-1).end();
        await machine.shell('rm -r holdfast/data/node');
        await refuses(machine, ['--restore', disk, '--uuid', (await machine.ctl('uuid')).uuid], /same backup on every machine/);
        const { stderr } = await machine.trySetup(['--restore', disk], {}, true);
        assert.deepEqual(stderr.match(/(?<=warning: )[^,]*/g) ?? [], skipped.map((path) => `skipping ${path}`));
        await machine.run();
        return /newest audited backup:\s+(\S+)/.exec(stderr)[1];
    }

    const fresh = new Machine(t, mock), alone = ['--restore', join(disk, 'node-1'), ...FREE_PORTS];
    await fresh.setup(...alone, '--yes');
    assert.equal(JSON.parse(textOf(fresh, 'setup.done')).backup.directory, newest);
    assert.equal(await restoreInPlace([`${newest}.unaudited`]), newest);
    assert.equal((await machine.call()).status, 200);
    await charged(machine, 3);
    await machine.ctl('daily');
    await refuses(new Machine(t, mock), alone, new RegExp(`several clusters[^]*another cluster: ${newest}\n`));
    await restoreInPlace();
    await charged(machine, 3);
});

test('backup, setup --restore and grow remove their own leftovers, and nothing else', async (t) => {
    const mock = await startMock(t);
    const machine = await startOld(t, mock);
    const backUp = `holdfastctl backup --dir holdfast --to ${BACKUP}`, restore = ['--restore', BACKUP];
    await machine.shell(`(${SMALL_FILES}; ! ${backUp}) && test -d ${BACKUP}.partial`);
    assert.match(await machine.shell(`flock ${BACKUP}.partial ${backUp} 2>&1 || true`), /unless a backup is running/);
    await machine.shell(backUp);
    assert.deepEqual(readdirSync(join(machine.home, 'backup')), ['2026-11-22']);
    await machine.started.at(-1).end();

    await machine.shell('rm -r holdfast/data/node/vote');
    await refuses(machine, restore, /not empty/);
    await machine.shell('mv holdfast/data/node lost');
    await killAfterRestore(machine, restore, SMALL_FILES);
    await killAfterRestore(machine, restore);
    await machine.setup(...restore);
    await machine.shell('mv holdfast/data/node used');
    await killAfterRestore(machine, restore);
    await machine.shell('rm -r holdfast/data/node && mv used holdfast/data/node');
    await refuses(machine, restore, /not empty/);
    await machine.run();
    await charged(machine, 1);

    // The command fails at its last step, when the folders exist.
    const grow = 'holdfastctl grow --dir holdfast --hosts 127.0.0.1,127.0.0.2,127.0.0.3 --open-edge --out out';
    await machine.shell(`cert=holdfast/certs/edge-1-web.crt; rm $cert; mkdir $cert; ! ${grow}; rmdir $cert; test -d out/machine-2`);
    await machine.shell(grow);
    assert.deepEqual(readdirSync(join(machine.home, 'out')), ['machine-2', 'machine-3']);
    assert.match(await machine.shell(`${grow} 2>&1 || true`), /machine-2 exists: remove it first/);
});

test('setup --restore at another address prints a link that works, and names the folders that are outdated', async (t) => {
    const mock = await startMock(t);
    const machine = await startOld(t, mock);
    await machine.shell('holdfastctl add-edge --dir holdfast --port 7416');
    await machine.ctl('backup', '--to', join(machine.home, BACKUP));
    await machine.ctl('backup', '--daily', 'on', '--to', join(machine.home, 'mnt/backup'));
    await machine.started.at(-1).end();
    await machine.shell(`rm -r mnt holdfast/data/node && sed -i -E '/^(listen|url|peer|client) /s/127.0.0.1/192.0.2.1/' holdfast/*.conf`);
    const { link, notices } = await machine.setup('--restore', BACKUP);
    await machine.run();
    await signIn(link);
    assert.match(notices.join('\n'), /mnt\/backup, does not exist on this machine.*backup --daily on/);
    const daily = await tryCtl(machine, 'daily');
    assert.match(daily.stdout + daily.stderr, /backup --daily on/);
    const refusal = await machine.shell('holdfastctl setup --dir added --join edge-10 --timeout 1 2>&1 || true');
    assert.match(refusal, /If it was restored since, this directory is outdated/);
});
