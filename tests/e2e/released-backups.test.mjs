// SPDX-License-Identifier: Apache-2.0
// F87: holdfast-replay reads the backup of every release (tests/released), and begins at it. `setup` restores it,
// with the configuration's secrets or without them.
import assert from 'node:assert/strict';
import { chmodSync, copyFileSync, existsSync, readFileSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { RELEASES } from '../released/releases.mjs';
import { program } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { differences, firstReleaseMachine, openFixture } from './lib/released.mjs';
import { FREE_PORTS, Machine } from './lib/set-up.mjs';
import { nanos } from './lib/tenant.mjs';

const [FIRST, ...LATER] = RELEASES.map(({ commit }) => commit);
/** Auditors keep digests, so this one must never change. */
const PINNED = { release: '671ea86', digest: '1644:8e30e9bb39a333d6b80f5a99ee281a44acc56bcff1f56065037d1492d7632e81' };
const SECRETS = ['operator.token', 'vault.key', 'providers.key', 'edit.token'];
const AS_STRANGER = process.getuid() === 0 && mapsOtherUsers() ? ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'] : [];

function mapsOtherUsers() {
    return !readFileSync('/proc/self/uid_map', 'utf8').trim().endsWith(' 1');
}

const tryAudit = (data, ...args) => run(program('holdfast-replay'), ['--data', data, '--json', ...args], { check: false });
const pathsOf = (dir) => ['', ...readdirSync(dir, { recursive: true }).sort()].map((name) => join(dir, name));
const changeTimes = (dir) => pathsOf(dir).map((path) => [path, statSync(path, { bigint: true }).ctimeNs]);

async function audit(data, ...args) {
    const { status, json, stderr } = await tryAudit(data, ...args);
    assert.equal(status, 0, stderr);
    return json;
}

async function backUp(cluster, n) {
    const to = join(cluster.dir, `backup-${n}`);
    const { status, stderr } = await cluster.ledger('backup', n, '--to', to);
    assert.equal(status, 0, stderr);
    return to;
}

for (const release of [FIRST, ...LATER]) {
    test(`F87_the_backup_of_${release}_is_audited_and_not_changed`, async (t) => {
        const { cluster, stored: { head, replays } } = await openFixture(t, release);
        const backup = join(cluster.dir, 'backup'), before = changeTimes(backup);
        const report = await audit(backup, '--old-programs', firstReleaseMachine(), '--expect-head', `${head.index}:${head.chain}`);
        assert.deepEqual(differences(replays[0].orgs, report.orgs), []);
        assert.ok(report.records > 100);
        assert.equal(report.reports.result, existsSync(join(backup, 'usage')) ? 'equal' : 'not_checked');
        assert.deepEqual(changeTimes(backup), before);
    });

    test(`F93_setup_restores_the_backup_of_${release}`, async (t) => {
        const { cluster, stored } = await openFixture(t, release);
        const machine = new Machine(t, cluster.providerUrl);
        firstReleaseMachine(); // `migrate` finds it by itself.
        await machine.setup(...FREE_PORTS);
        await machine.shell('rm -r holdfast/data/node');
        for (const name of SECRETS.filter((one) => existsSync(join(cluster.dir, one)))) {
            copyFileSync(join(cluster.dir, name), machine.file(name));
        }
        await machine.start('setup', '--run', '--restore', join(cluster.dir, 'backup')).waitLine(/runs until/);
        const listed = (await machine.ctl('org', 'list')).orgs.map((one) => one.org);
        assert.deepEqual(Object.values(stored.orgs).filter((org) => !listed.includes(org)), []);
    });

    test(`setup restores the backup of ${release} without its configuration`, async (t) => {
        const { cluster, stored: { orgs, keys, replays } } = await openFixture(t, release);
        const machine = new Machine(t, new URL(cluster.providerUrl).origin, cluster.env); // with the fixture's date
        const balanceOf = async (org) => (await machine.ctl('org', 'show', '--org', org)).balance_nanos;
        firstReleaseMachine();
        await machine.setup('--yes', '--provider', 'none', '--restore', join(cluster.dir, 'backup'), ...FREE_PORTS);
        await machine.run();
        const balances = new Map(replays[0].orgs.map((one) => [one.org, one.balance_nanos]));
        for (const [name, org] of Object.entries(orgs)) {
            assert.equal(await balanceOf(org), balances.get(org) ?? 0, name); // Replay omits an org that has only signed up.
        }

        await machine.ctl('provider', 'add', 'mock', '--preset', 'ollama', '--base-url', cluster.providerUrl, '--models', 'small');
        machine.key = keys.globex.api_key;
        const answer = await machine.call('small');
        assert.equal(answer.status, 200, await answer.text());
        const cost = nanos(answer.headers.get('x-holdfast-request-cost'));
        assert.ok(cost > 0);
        assert.equal(await balanceOf(orgs.globex), balances.get(orgs.globex) - cost);
    });
}

test("setup migrates a backup that today's programs have taken of the first format", async (t) => {
    const { cluster, stored } = await openFixture(t, FIRST);
    const machine = new Machine(t, cluster.providerUrl);
    firstReleaseMachine();
    await machine.setup(...FREE_PORTS);
    await machine.shell('rm -r holdfast/data/node');
    copyFileSync(join(cluster.dir, 'operator.token'), machine.file('operator.token'));
    await machine.start('setup', '--run', '--restore', await backUp(cluster, 1)).waitLine(/runs until/);
    assert.equal((await machine.ctl('org', 'show', '--org', stored.orgs.acme)).name, 'acme');
});

for (const release of LATER) {
    test(`F87_the_nodes_and_backups_of_${release}_have_one_digest`, async (t) => {
        const { cluster } = await openFixture(t, release);
        const backup = join(cluster.dir, 'backup'), whole = await audit(backup);
        for (const n of [1, 2, 3]) {
            const { digest, reports } = await audit(cluster.dataDir(n), '--from-backup', backup, '--expect-digest', whole.digest);
            assert.equal(digest, whole.digest);
            assert.equal(reports.result, existsSync(join(cluster.dataDir(n), 'usage')) ? 'equal' : 'not_checked');
        }
        const trimmed = await backUp(cluster, 3);
        assert.equal((await tryAudit(trimmed)).json.reason, 'missing_history');
        assert.equal((await audit(trimmed, '--archive', join(cluster.dir, 'archive'))).digest, whole.digest);
    });
}

test('F87_another_user_audits_a_read_only_backup', async (t) => {
    const { cluster } = await openFixture(t, PINNED.release);
    const backup = join(cluster.dir, 'backup'), replay = join(cluster.dir, 'holdfast-replay');
    copyFileSync(program('holdfast-replay'), replay);
    const setModes = (mode) => [cluster.dir, replay, ...pathsOf(backup)].forEach((path) => chmodSync(path, mode));
    setModes(0o555);
    const { json, stderr } = await run('env', ['-C', cluster.dir, '-u', 'TMPDIR', ...AS_STRANGER, './holdfast-replay',
        '--data', 'backup', '--from-backup', 'backup', '--json'], { check: false });
    setModes(0o700);
    assert.equal(json?.digest, PINNED.digest, stderr);
});

test('F87_a_migrated_log_is_audited_from_a_backup_without_the_old_rules', async (t) => {
    const { cluster } = await openFixture(t, FIRST);
    const oldRules = ['--old-programs', firstReleaseMachine()];
    assert.equal((await cluster.ledger('migrate', 1, ...oldRules)).status, 0);
    const migrated = await backUp(cluster, 1), { digest } = await audit(migrated, ...oldRules);
    const later = await audit(cluster.dataDir(1), '--from-backup', migrated, '--expect-digest', digest, '--old-programs', cluster.dir);
    assert.equal(later.digest, digest);
    const { status, stderr } = await tryAudit(migrated, '--from-backup', join(cluster.dir, 'backup'));
    assert.equal(status, 2);
    assert.match(stderr, /a backup from after the migration/);
});
