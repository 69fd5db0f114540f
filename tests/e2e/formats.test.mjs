// SPDX-License-Identifier: Apache-2.0
// Data of the first format, made by the programs of its release: every program names it, points to
// migrate and changes nothing. tests/unit/test_formats.c has the data of newer versions.
import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { appendFileSync, cpSync, existsSync, readFileSync, readdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import test, { after } from 'node:test';
import { program, temporary } from './lib/place.mjs';
import { Program, run } from './lib/process.mjs';
import { oldPrograms } from './lib/released.mjs';
import { until } from './lib/wait.mjs';

const MIGRATE = /first format: 'holdfast-ledger migrate --config NODE\.conf' brings it over/;
const folders = { first: oldPrograms('b675346'), second: oldPrograms('de8a761') };
const path = (release, name) => (release === 'ours' ? program(name) : join(folders[release], name));
const place = temporary({ after });

/** A cluster of one node, configured by the first release. */
async function configure(name) {
    const dir = join(place, name);
    await run(path('first', 'holdfastctl'), ['init', '--out', dir, '--ports', 'auto', '--nodes', '1', '--edges', '1',
        '--provider-name', 'mock', '--provider-url', 'http://127.0.0.1:9/v1', '--provider-key-env', 'UNUSED_KEY']);
    const config = join(dir, 'node-1.conf');
    appendFileSync(config, '\n[limits]\nsegment_mb = 1\n');
    return { dir, config, data: join(dir, 'data/node-1'), archive: join(dir, 'archive') };
}

const ledger = (release, node, ...args) => run(path(release, 'holdfast-ledger'), [...args, '--config', node.config], { check: false });
const ctl = (release, node, ...args) => run(path(release, 'holdfastctl'), [...args, '--config', join(node.dir, 'ctl.conf'), '--json']);
const replay = (release, node, ...args) => run(path(release, 'holdfast-replay'), ['--data', node.data, '--json', ...args], { check: false });

async function running(release, node, work) {
    const process = new Program(path(release, 'holdfast-ledger'), ['--config', node.config, '--init-if-empty']);
    try {
        await process.waitLine(/^ready node=/);
        await until('a leader', async () => (await ctl(release, node, 'status')).json.leader);
        await work();
    } finally {
        await process.end();
    }
}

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

async function isRefused(node) {
    const before = contents(node.data);
    for (const args of [[], ['--init-if-empty'], ['init'], ['rebuild'], ['seed'], ['restore', '--from', backup]]) {
        const answer = await ledger('ours', node, ...args);
        assert.match(answer.stdout + answer.stderr, MIGRATE, args.join(' '));
        assert.equal(answer.status, 3, args.join(' '));
    }
    const answer = await replay('ours', node);
    assert.equal(answer.status, 2);
    assert.equal(answer.json.result, 'first_format');
    assert.match(answer.json.cause, MIGRATE);
    assert.deepEqual(contents(node.data), before);
}

function copyOf(node, name) {
    const dir = join(place, name);
    cpSync(node.dir, dir, { recursive: true });
    const copy = { dir, config: join(dir, 'node-1.conf'), data: join(dir, 'data/node-1') };
    assert.ok(!readFileSync(copy.config, 'utf8').includes(node.dir));
    return copy;
}

const old = await configure('old');
const backup = join(place, 'backup');
await running('first', old, () => until('an org', () => ctl('first', old, 'org', 'create', '--name', 'acme')));
succeeds(await ledger('first', old, 'backup', '--to', backup));

test('a_directory_of_the_first_format_is_refused_and_not_changed', () => isRefused(old));

test('the_log_tells_the_first_format_where_the_state_does_not', async () => {
    const node = copyOf(old, 'stateless');
    const backupFails = async () => {
        const answer = await ledger('ours', node, 'backup', '--to', join(place, 'none'));
        assert.match(answer.stderr, MIGRATE);
        assert.equal(answer.status, 3);
    };
    rmSync(join(node.data, 'state'), { recursive: true });
    await isRefused(node);
    await backupFails();
    succeeds(await ledger('second', node, 'rebuild')); // the state is empty
    await isRefused(node);
    await backupFails();
    await running('second', node, () => until('the log to be applied', () => ctl('second', node, 'org', 'list')));
    await isRefused(node); // the state is of the second format, and has no org
});

for (const release of ['first', 'second', 'ours']) {
    test(`a_backup_of_the_first_format_is_restored_as_such: taken by ${release}`, async () => {
        const to = join(place, `backup-${release}`);
        succeeds(await ledger(release, old, 'backup', '--to', to));
        const node = await configure(`restored-${release}`);
        const answer = succeeds(await ledger('ours', node, 'restore', '--from', to, '--json'));
        assert.equal(answer.json.first_format, true);
        assert.match(answer.stderr, /now run migrate/);
        await isRefused(node);
        const proof = succeeds(await replay('first', node, '--expect-head', answer.json.head));
        assert.deepEqual(proof.json.orgs.map((org) => org.name), ['acme']);
    });
}

test('a_trimmed_log_and_its_archive_are_of_the_first_format', async () => {
    const node = await configure('trimmed');
    appendFileSync(node.config, '[log]\narchive = archive\nkeep_mb = 1\n');
    await running('first', node, () => until('the log to be trimmed', async () => {
        await run(path('first', 'holdfast-bench'), ['ledger', '--config', join(node.dir, 'ctl.conf'),
            '--clients', '8', '--seconds', '1', '--warmup', '0']);
        return !existsSync(join(node.data, 'log/00000000000000000001'));
    }, { deadlineMs: 120_000 }));
    const sound = succeeds(await run(path('ours', 'holdfast-ledger'), ['archive', '--from', node.archive, '--json']));
    assert.equal(sound.json.first_format, true);
    assert.match(sound.stderr, MIGRATE);

    const to = join(place, 'backup-trimmed');
    succeeds(await ledger('first', node, 'backup', '--to', to));
    const restored = await configure('restored-trimmed');
    const { json } = succeeds(await ledger('ours', restored, 'restore', '--from', to, '--json'));
    assert.ok(json.log_first > 1);
    succeeds(await replay('first', restored, '--archive', node.archive, '--expect-head', json.head));

    rmSync(join(restored.data, 'log'), { recursive: true }); // as a seeded node: only the state tells
    await isRefused(restored);
    rmSync(join(node.data, 'state'), { recursive: true });
    await isRefused(node);
});
