// SPDX-License-Identifier: Apache-2.0
// What tests/run promises: no skip goes unnoticed, the schedule is true, and the date is fixed.
import assert from 'node:assert/strict';
import { cpSync, existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { concerned, faultsOf, readSchedule, testOf } from '../runner/schedule.mjs';
import { shared } from '../samples/sets.mjs';
import { program, root, temporary } from './lib/place.mjs';
import { run } from './lib/process.mjs';
import { until } from './lib/wait.mjs';

const text = (path) => readFileSync(join(root, 'tests', path), 'utf8');

/** The npm packages that a file loads when it starts. */
function packagesOf(path, seen = new Set()) {
    if (seen.has(path)) {
        return [];
    }
    seen.add(path);
    return [...text(path).matchAll(/^import [^;]*'(?!node:)([^']+)';/gm)]
        .flatMap(([, name]) => (name.startsWith('.') ? packagesOf(join(dirname(path), name), seen) : /^(@[^/]+\/)?[^/]+/.exec(name)[0]));
}

test('the schedule names what each file needs', () => {
    const rows = readSchedule();
    const sdks = JSON.parse(text('e2e/package.json')).dependencies;
    for (const path of globSync('{e2e,chaos}/*.test.mjs', { cwd: join(root, 'tests') })) {
        const marks = rows.get(testOf(`tests/${path}`))?.marks ?? [], source = text(path);
        assert.ok(marks.includes('history') || !/(lastReleasePrograms|firstReleaseMachine)\(/.test(source), `${path} needs the mark history`);
        assert.ok(marks.includes('browser') || !/launchBrowser\(/.test(source) || /existsSync\(BROWSER/.test(source), `${path} needs the mark browser`);
        if (marks.includes('main')) {
            assert.deepEqual([marks, packagesOf(path).filter((name) => !(name in sdks))], [['main'], []], path);
        }
    }
});

const EXAMPLE = readSchedule(`# A comment.
e2e/ceiling 10 2 main edge/ proto/admin/budget*
e2e/links   10 2 history
unit.money  1  -      edge/web/*
`);

test('a change chooses the tests that name it, use it, or name nothing', () => {
    const chosenBy = (file) => concerned(['e2e/ceiling', 'unit.money'], EXAMPLE, [file]);
    for (const file of ['edge/main.c', 'proto/admin/budget_put.c', 'tests/e2e/ceiling.test.mjs', 'tests/e2e/lib/place.mjs']) {
        assert.deepEqual(chosenBy(file), ['e2e/ceiling'], file);
    }
    for (const file of ['edge/web/app/api.js', 'tests/unit/test_money.c']) {
        assert.deepEqual(chosenBy(file), ['unit.money'], file);
    }
    for (const file of ['edge/scan/number.c', 'proto/admin/key.c', 'edge/CMakeLists.txt', 'tests/e2e/links.test.mjs']) {
        assert.deepEqual(chosenBy(file), [], file);
    }
    assert.deepEqual(concerned(['e2e/links', 'unit.new'], EXAMPLE, ['edge/main.c']), ['e2e/links', 'unit.new']);
});

test('the lint finds a folder without a test, and a row that is out of date', () => {
    const files = ['edge/main.c', 'edge/web/app/api.js', 'edge/new/a.c', 'edge/new/b.c', 'docs/index.md'];
    assert.deepEqual(faultsOf(['e2e/ceiling', 'unit.money'], EXAMPLE, files), [
        'e2e/ceiling names proto/admin/budget*, which has no file',
        'there is no test e2e/links',
        'no test names the folder edge/new/',
    ]);
});

test('a choice of tests that makes no sense is refused before anything is built', async () => {
    for (const args of [['--changed', '--all'], ['--only', 'lint', 'unit.money'], ['unit.money', '--changed']]) {
        const { status, stderr } = await run(join(root, 'tests/run'), args, { check: false });
        assert.equal(status, 2);
        assert.match(stderr, /cannot be combined/);
    }
});

test('--changed --list prints its choice, and neither builds nor installs', async (t) => {
    const dir = temporary(t);
    await run('sh', ['-ec', `mkdir -p tests/chaos tests/e2e tests/install proto/base
        cp -r "$0/tests/run" "$0/tests/runner" "$0/tests/schedule.txt" tests
        touch tests/chaos/powercut.test.mjs tests/chaos/fair.test.mjs
        git init -q && git add . && git -c user.name=test -c user.email=test@example.invalid commit -qm first
        touch proto/base/atomic_file.c`, root], { cwd: dir, env: { GIT_CONFIG_GLOBAL: '/dev/null' } });
    const chosen = (await run(join(dir, 'tests/run'), ['--changed', '--list'])).stdout.split('\n');
    assert.deepEqual(['unit.atomic_file', 'chaos/powercut', 'chaos/fair', 'sim.node'].filter((name) => chosen.includes(name)),
        ['unit.atomic_file', 'chaos/powercut']);
    assert.ok(!existsSync(join(dir, 'build/test/logs')));
});

test('a test that runs ahead is judged once, and has a limit of CPU time instead of real time', async (t) => {
    const dir = temporary(t);
    mkdirSync(join(dir, 'build/test/release'), { recursive: true });
    writeFileSync(join(dir, 'build/test/release/CTestTestfile.cmake'), `
        add_test(sim.good sh -c "echo sim.good >>${dir}/ran")
        add_test(sim.endless sh -c "while :; do :; done")
        add_test(unit.other false)
        set_tests_properties(sim.good sim.endless PROPERTIES TIMEOUT 0.001)`);
    const { stdout } = await run('bash', ['-uc', `. "$0/ahead.sh"; . "$0/ctest.sh"; . "$0/skips.sh"
        root=$PWD logs=$PWD hours= programs=release calendar=real test_limit_s=1 total_limit_s=600 end_s=600
        tally() { echo "$2"; }
        ctest_ahead sim release -R ^sim; finish_ctest sim release -R ^sim`, join(root, 'tests/runner')], { cwd: dir });
    assert.match(stdout, /sim\.good .* Passed/);
    assert.match(stdout, /\n1 1 0\n$/);
    assert.equal(readFileSync(join(dir, 'ran'), 'utf8'), 'sim.good\n');
});

/** Runs shell commands after tests/run's file for skips. Returns their lines, and then the number of failures. */
async function withSkips(dir, expected, commands, env) {
    const { stdout } = await run('bash', ['-uc', `. "$0"; logs=. stage=one expected_skips=$1 failed=0
        count() { failed=$((failed + $2)); }
        say() { echo "$1"; }
        read_expected_skips; ${commands}; echo $failed`, join(root, 'tests/runner/skips.sh'), expected], { cwd: dir, env });
    return stdout.trim().replaceAll(`${expected} does not expect the skip `, '').split(/\n */);
}

test('a skip of any kind fails the run unless it is expected', async (t) => {
    const dir = temporary(t);
    writeFileSync(join(dir, 'one.mjs'), "(await import('node:test')).test('a case', { skip: 'no tool' }, () => {});");
    writeFileSync(join(dir, 'CTestTestfile.cmake'), `
        add_test(spec "${process.execPath}" --test-reporter=spec one.mjs)
        add_test(tap "${process.execPath}" --test-reporter=tap one.mjs)
        add_test(cmocka echo "[  SKIPPED ]" a_case)
        add_test(part echo "skipped: a part")
        add_test(whole sh -c "exit 77")
        set_tests_properties(whole PROPERTIES SKIP_RETURN_CODE 77)`);
    writeFileSync(join(dir, 'expected'), '# A comment.\n\npart: a part\n');
    assert.deepEqual(await withSkips(dir, 'expected', 'env -u NODE_TEST_CONTEXT ctest -V >out; judge_skips < <(list_skips out)'), [
        'FAILED: spec: a case # no tool', 'FAILED: tap: a case # no tool', 'FAILED: cmocka: a_case', 'skipped: part: a part',
        'FAILED: whole: the whole test', '4']);
});

test('CI expects the skips of the shared data only without that folder, and says so', async (t) => {
    const dir = temporary(t);
    const skips = ['unit.sse: F28_streams/shared', `e2e/prices: a map # ${shared.skipWithout('no-such-file')}`];
    writeFileSync(join(dir, 'skips'), `${skips.join('\n')}\ne2e/shared-providers: it needs Chromium\n`);
    const judge = (folder) => withSkips(dir, join(root, '.ci/skips.txt'), 'say_lacking | grep -o "without shared data"; judge_skips <skips',
        { HOLDFAST_SHARED: folder });
    const otherFails = 'FAILED: e2e/shared-providers: it needs Chromium';
    assert.deepEqual(await judge(join(dir, 'none')), ['without shared data', ...skips.map((skip) => `skipped: ${skip}`), otherFails, '1']);
    assert.deepEqual(await judge(dir), [...skips.map((skip) => `FAILED: ${skip}`), otherFails, '3']);
});

/** Runs shell commands in a tree, after tests/run's file for builds. */
const withBuilds = (tree, commands, env) => run('bash', ['-uc', `root=$PWD logs=.; . "$0"; ${commands}`,
    join(root, 'tests/runner/builds.sh')], { cwd: tree, env });

test('a copy into the cache that breaks off spoils no earlier release', async (t) => {
    const dir = temporary(t), whole = 'x'.repeat(4096), bin = 'build/old/HEAD/bin';
    const [first, second] = ['first', 'second'].map((name) => join(dir, name));
    mkdirSync(join(first, 'tests/released'), { recursive: true });
    writeFileSync(join(first, 'tests/released/releases.txt'), 'HEAD\n');
    cpSync(join(root, 'tools/old-programs'), join(first, 'tools/old-programs'));
    const env = { XDG_CACHE_HOME: join(dir, 'cache') };
    await withBuilds(first, `cp -r . ../second; mkdir -p ${bin}
        printf ${whole} | tee ${bin}/holdfast-edge >${bin}/holdfastctl; touch -t 202001010000 ${bin}/*`, env);
    const build = (tree, before = '') => withBuilds(tree, `has_history() { true; }; ${before} build_releases e2e; true`, env);
    await build(first, "trap '' XFSZ; ulimit -f 1;");
    for (const tree of [first, second]) {
        await build(tree);
        for (const name of ['holdfast-edge', 'holdfastctl']) {
            assert.equal(readFileSync(join(tree, bin, name)).length, whole.length, `${tree}: ${name}`);
        }
    }
});

test('the runner builds only the last release and the first state machine, and the cache keeps both', async (t) => {
    const dir = temporary(t), env = { XDG_CACHE_HOME: join(dir, 'cache') };
    ['tests/released', 'tools'].forEach((folder) => mkdirSync(join(dir, folder), { recursive: true }));
    writeFileSync(join(dir, 'tests/released/releases.txt'), 'first\nmiddle\nlast\n');
    writeFileSync(join(dir, 'tools/old-programs'), '#!/bin/sh\necho "$*"\n', { mode: 0o755 });
    const files = ['first/bin/holdfast-machine', 'first/machine.sum', 'last/bin/holdfastctl'].map((name) => `build/old/${name}`);
    const build = 'has_history() { true; }; build_releases e2e';
    await withBuilds(dir, `mkdir -p build/old/{first,last}/bin; touch ${files.join(' ')}; ${build}`, env);
    assert.equal(readFileSync(join(dir, 'e2e.log'), 'utf8'), 'last\nfirst\n');

    const { stdout } = await withBuilds(dir, `rm -r build; ${build}; find build -type f | sort`, env);
    assert.deepEqual(stdout.trim().split('\n'), files);
});

test('the builds need no $HOME', async () => {
    const { stdout } = await withBuilds(root, 'unset HOME XDG_CACHE_HOME; . "$0"; echo "$cache"');
    assert.match(stdout, /\.cache\/holdfast\n$/);
});

test('.ci/release publishes only for the tag of the version, and only the files of SHA256SUMS', async (t) => {
    const dir = temporary(t), [, version] = /project\(holdfast VERSION (\S+)/.exec(text('../CMakeLists.txt'));
    await run('sh', ['-ec', `mkdir -p bin docs/reference build/packages && cp -r "$0/.ci" "$0/CMakeLists.txt" .
        echo '## ${version} (2027-01-01)' >docs/reference/changelog.md
        cd build/packages && touch holdfast.deb holdfast.tar stray && sha256sum holdfast* >SHA256SUMS`, root], { cwd: dir });
    writeFileSync(join(dir, 'bin/gh'), '#!/bin/sh\necho "gh $*"\n', { mode: 0o755 });
    const publish = (tag, maintainer = 'Ann <ann@example.invalid>') => run(join(dir, '.ci/release'), ['publish', tag],
        { check: false, env: { PATH: `${dir}/bin:${process.env.PATH}`, HOLDFAST_MAINTAINER: maintainer } });
    const assertRefused = ({ status, stdout, stderr }, cause) => {
        assert.match(stderr, cause);
        assert.deepEqual([status, stdout.includes('gh ')], [1, false]);
    };
    assert.match((await publish(`v${version}`)).stdout, /^gh release create v[\d.]+ --verify-tag .* holdfast.deb holdfast.tar SHA256SUMS\n$/);
    assertRefused(await publish(`v${version}1`), /but CMakeLists.txt has the version/);
    assertRefused(await publish(`v${version}`, ''), /HOLDFAST_MAINTAINER/);
    writeFileSync(join(dir, 'build/packages/holdfast.deb'), 'changed');
    assertRefused(await publish(`v${version}`), /does not match its SHA256SUMS/);
});

test('under at-noon it is noon in the middle of a month', async () => {
    const { stdout } = await run(join(root, 'tests/at-noon'), [process.execPath, '-p', 'new Date()'],
        { env: { LD_PRELOAD: '', HOLDFAST_BIN: dirname(program('holdfastctl')) } });
    assert.match(stdout, /-15T12:00/);
});

test('a wait ends at a mistyped name, and keeps the cause of other errors', async () => {
    await assert.rejects(until('a name', () => Promise.reject(new ReferenceError('mistyped'))), ReferenceError);
    const cause = new Error('not yet');
    await assert.rejects(until('an answer', () => Promise.reject(cause), { deadlineMs: 1 }), { cause });
});
