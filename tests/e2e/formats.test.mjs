// SPDX-License-Identifier: Apache-2.0
// Data of the first format, from the fixtures in tests/released: every program names it, points to
// migrate and changes nothing. tests/unit/test_formats.c has the data of newer versions.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { cpSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { program, temporary } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { firstReleaseMachine, openFixture, unpackFixture } from './lib/released.mjs';

const MIGRATE = /first format: 'holdfast-ledger migrate --config NODE\.conf' brings it over/;
const TRIMMED = 3; // the node whose log begins in the archive

/** What the second release has made of the first one's data. */
const second = temporary({ after });
unpackFixture('de8a761', 'rebuilt', second);

const open = (t) => openFixture(t, 'b675346', { providerUrl: 'http://127.0.0.1:9/v1' });

/** A hash of each file, but for the readers' tables of LMDB. */
function contents(dir) {
    return readdirSync(dir, { recursive: true }).sort()
        .filter((name) => !name.endsWith('lock.mdb') && statSync(join(dir, name)).isFile())
        .map((name) => `${name} ${createHash('sha256').update(readFileSync(join(dir, name))).digest('hex')}`);
}

function succeeds(answer) {
    assert.equal(answer.status, 0, answer.stdout + answer.stderr);
    return answer;
}

async function isRefused(cluster, n) {
    const before = contents(cluster.dataDir(n)), config = join(cluster.dir, `node-${n}.conf`);
    for (const args of [[], ['--init-if-empty'], ['init'], ['rebuild'], ['seed'], ['restore', '--from', join(cluster.dir, 'backup')]]) {
        const answer = await run(program('holdfast-ledger'), [...args, '--config', config], { check: false });
        assert.match(answer.stdout + answer.stderr, MIGRATE, args.join(' '));
        assert.equal(answer.status, 3, args.join(' '));
    }
    const answer = await cluster.replay(n);
    assert.equal(answer.status, 2);
    assert.equal(answer.json.result, 'first_format');
    assert.match(answer.json.cause, MIGRATE);
    assert.deepEqual(contents(cluster.dataDir(n)), before);
}

async function backUp(cluster, n) {
    const to = join(cluster.dir, 'ours');
    succeeds(await cluster.ledger('backup', n, '--to', to));
    return to;
}

/** Makes node 1 of a new cluster from a backup. */
async function restore(cluster, backup) {
    const conf = join(cluster.dir, 'cluster.conf');
    writeFileSync(conf, readFileSync(conf, 'utf8').replace(/^uuid = \S+/m, 'uuid = 01900000-0000-7000-8000-000000000001'));
    rmSync(cluster.dataDir(1), { recursive: true });
    return succeeds(await cluster.ledger('restore', 1, '--from', backup, '--json'));
}

/** Migrates node 1. Its log then replays through the stored cluster's last entry. */
async function hasWholeLog(cluster, { head }, ...args) {
    const options = ['--old-programs', firstReleaseMachine(), ...args];
    succeeds(await cluster.ledger('migrate', 1, ...options));
    succeeds(await cluster.replay(1, '--expect-head', `${head.index}:${head.chain}`, ...options));
}

test('a_directory_of_the_first_format_is_refused_and_not_changed', async (t) => {
    const { cluster } = await open(t);
    await isRefused(cluster, 1);
});

test('the_log_tells_the_first_format_where_the_state_does_not', async (t) => {
    const { cluster } = await open(t), data = cluster.dataDir(1);
    const backupFails = async () => {
        const answer = await cluster.ledger('backup', 1, '--to', join(cluster.dir, 'none'));
        assert.match(answer.stderr, MIGRATE);
        assert.equal(answer.status, 3);
    };
    const replaceData = (folder) => {
        rmSync(data, { recursive: true });
        cpSync(join(second, folder, 'node-1'), data, { recursive: true });
    };
    rmSync(join(data, 'state'), { recursive: true });
    await isRefused(cluster, 1);
    await backupFails();
    replaceData('emptied'); // the state is empty
    await isRefused(cluster, 1);
    await backupFails();
    replaceData('started');
    await isRefused(cluster, 1); // the state is of the second format, and has no org
});

const BACKUPS = {
    first: (cluster) => join(cluster.dir, 'backup'),
    second: () => join(second, 'backup'),
    ours: (cluster) => backUp(cluster, 1),
};
for (const [release, backupOf] of Object.entries(BACKUPS)) {
    test(`a_backup_of_the_first_format_is_restored_as_such: taken by ${release}`, async (t) => {
        const { cluster, stored } = await open(t);
        const answer = await restore(cluster, await backupOf(cluster));
        assert.equal(answer.json.first_format, true);
        assert.match(answer.stderr, /now run migrate/);
        await isRefused(cluster, 1);
        await hasWholeLog(cluster, stored);
    });
}

test('a_trimmed_log_and_its_archive_are_of_the_first_format', async (t) => {
    const { cluster, stored } = await open(t), archive = join(cluster.dir, 'archive');
    const sound = succeeds(await run(program('holdfast-ledger'), ['archive', '--from', archive, '--json']));
    assert.equal(sound.json.first_format, true);
    assert.match(sound.stderr, MIGRATE);

    const backup = await backUp(cluster, TRIMMED);
    assert.ok((await restore(cluster, backup)).json.log_first > 1);
    await hasWholeLog(cluster, stored, '--archive', archive);

    await restore(cluster, backup);
    rmSync(join(cluster.dataDir(1), 'log'), { recursive: true }); // as a seeded node: only the state tells
    await isRefused(cluster, 1);
    rmSync(join(cluster.dataDir(TRIMMED), 'state'), { recursive: true });
    await isRefused(cluster, TRIMMED);
});
