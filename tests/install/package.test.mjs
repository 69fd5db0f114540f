// SPDX-License-Identifier: Apache-2.0
// `cmake --install` and `tools/package --from` on the build under test. Nothing is installed on this
// machine. tests/install/roots tries the packages in bare systems.
import assert from 'node:assert/strict';
import { appendFileSync, cpSync, existsSync, mkdirSync, readFileSync, readdirSync, renameSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'node:test';
import { program, root, temporary } from '../e2e/lib/place.mjs';
import { run } from '../e2e/lib/process.mjs';
import { noMkdocs } from '../e2e/lib/site.mjs';
import { missingProtections } from './lib/hardening.mjs';
import { Machine } from './lib/machine.mjs';
import { Holdfast } from './lib/use.mjs';

const SHIPPED = ['holdfast-bench', 'holdfast-edge', 'holdfast-hold', 'holdfast-ledger', 'holdfast-mock', 'holdfast-replay', 'holdfast-run', 'holdfastctl'];
const SLOW = { deadlineMs: 280e3 };
const build = dirname(dirname(program('holdfastctl')));
const WITH_MOUNTS = ['unshare', '--map-root-user', '--mount'];
const noMounts = (await run(WITH_MOUNTS[0], [...WITH_MOUNTS.slice(1), 'true'], { check: false })).status !== 0 && 'this system allows no namespaces';
const text = (...path) => readFileSync(join(...path), 'utf8');

/** [{words, options}] of a command and all below it, as --help shows them. */
async function commandsOf(path, words = []) {
    const { stdout } = await run(path, path.endsWith('/holdfastctl') ? ['help', 'all', ...words] : [...words, '--help']);
    assert.ok(stdout.split('\n')[0].includes(words.join(' ')), `the help of '${words.join(' ')}' is that of another command`);
    const all = [{ words, options: [...stdout.split('\nexit status:')[0].matchAll(/^ {2}(--[a-z0-9-]+)/gm)].map(([, name]) => name), runs: !/^usage: .* COMMAND[^]*\ncommands:/.test(stdout) }];
    for (const [, name] of (/^commands:\n(.*?)^'/ms.exec(stdout)?.[1] ?? '').matchAll(/^ {2}([a-z-]+)/gm)) {
        all.push(...await commandsOf(path, [...words, name]));
    }
    return all;
}

/** What bash offers for each line, whose last word is the unfinished one. */
async function complete(prefix, name, lines) {
    const script = `. "$1" && f=$(complete -p "$2" | cut -d ' ' -f 3) && shift 2 && for line; do
        IFS=, read -r -a COMP_WORDS <<<"$line," && COMP_CWORD=$((\${#COMP_WORDS[@]} - 1)) && $f; echo "\${COMPREPLY[*]}"; done`;
    const { stdout } = await run('bash', ['-c', script, 'bash', join(prefix, 'share/bash-completion/completions', name), name,
        ...lines.map((words) => [name, ...words].join())]);
    return stdout.split('\n').slice(0, -1).map((line) => line.split(' ').filter(Boolean));
}

/** The site is there with its search and the theme's licences, and does not depend on this machine's packages. */
function hasSite(prefix) {
    const site = join(prefix, 'share/doc/holdfast/html');
    assert.match(text(site, 'search/search_index.json'), /start\/first-week\.html/);
    assert.match(text(site, 'assets/copyright.txt'), /mkdocs-material/);
    assert.deepEqual(readdirSync(site, { recursive: true, withFileTypes: true }).filter((entry) => entry.isSymbolicLink()), []);
}

test('F65_cmake_installs_to_any_prefix', async (t) => {
    const staged = temporary(t), prefix = join(staged, 'opt/my tools');
    await run('cmake', ['--install', build, '--prefix', '/opt/my tools', '--component', 'Unspecified'], { env: { DESTDIR: staged }, ...SLOW });

    await t.test('only the shipped programs, with the licence and the manual', () => {
        assert.deepEqual(readdirSync(join(prefix, 'bin')).sort(), SHIPPED);
        assert.match(text(prefix, 'share/doc/holdfast/LICENSE'), /Apache License\s+Version 2\.0/);
        for (const file of ['share/doc/holdfast/docs/start/install.md', 'share/holdfast/holdfast-alerts.yml', 'lib/systemd/system/holdfast-prices.timer',
            'lib/systemd/system/holdfast-daily.timer', 'lib/systemd/system/holdfast-daily.service']) {
            assert.ok(existsSync(join(prefix, file)), file);
        }
    });

    await t.test('the manual as a site', { skip: noMkdocs }, () => hasSite(prefix));

    await t.test('the units name the programs where they will be', () => {
        for (const [unit, name] of [['ledger', 'holdfast-ledger'], ['edge', 'holdfast-edge'], ['prices', 'holdfastctl']]) {
            const written = text(prefix, `lib/systemd/system/holdfast-${unit}.service`);
            assert.match(written, new RegExp(`^ExecStart="/opt/my tools/bin/${name}" `, 'm'));
            assert.doesNotMatch(written, /\/usr\/local/);
        }
    });

    await t.test('man pages and completions have every command and option', async () => {
        for (const name of SHIPPED) {
            const page = join(prefix, `share/man/man1/${name}.1`), commands = await commandsOf(join(prefix, 'bin', name));
            assert.equal((await run('mandoc', ['-T', 'lint', '-W', 'warning', page], { check: false })).stdout.replace(/.*\bdate\b.*\n/, ''), '');
            const shown = (await run('mandoc', ['-T', 'ascii', '-O', 'width=200', page])).stdout.replaceAll(/.[\b]/g, '');
            const offered = await complete(prefix, name, commands.map(({ words }) => [...words, '--']));
            commands.forEach(({ words, options, runs }, i) => {
                const title = [name, ...words].join(' ');
                assert.ok(words.length === 0 || shown.includes(`\n   ${title}\n`), title);
                assert.deepEqual(options.filter((option) => !shown.includes(`\n       ${option}`)), [], title);
                assert.deepEqual(offered[i].sort(), [...runs ? options : ['--version'], '--help'].sort(), title);
            });
        }
        assert.deepEqual(await complete(prefix, 'holdfastctl', [['bud'], ['org', 'cre'], ['certs', 'issue', '--kind', ''],
            ['certs', 'issue', '--kind', '=', 'e'], ['key', 'list', '--json', '--or'], ['status', '--config', '']]),
        [['budget'], ['create'], ['node', 'edge', 'ctl', 'web'], ['edge'], ['--org'], []]);
    });
});

test('F65_the_version_follows_the_commit', async (t) => {
    const dir = temporary(t), source = join(dir, 'source'), out = join(dir, 'commit.c');
    const git = async (...args) => (await run('git', ['-C', source, '-c', 'user.name=test', '-c', 'user.email=', ...args])).stdout;
    const said = async (from = source) => {
        await run('cmake', [`-DSOURCE=${from}`, `-DOUT=${out}`, '-P', join(root, 'cmake/Commit.cmake')]);
        return /"(.*)"/.exec(text(out))[1];
    };
    mkdirSync(join(source, 'below'), { recursive: true });
    writeFileSync(join(source, 'file'), '');
    assert.equal(await said(), 'commit unknown');
    await git('init', '-q');
    await git('add', 'file');
    await git('commit', '-qm', 'one');
    const commit = `commit ${(await git('rev-parse', 'HEAD')).slice(0, 12)}`;
    assert.equal(await said(), commit);
    const written = statSync(out).mtimeMs;
    await said();
    assert.equal(statSync(out).mtimeMs, written, 'the same commit compiles nothing');
    appendFileSync(join(source, 'file'), 'more');
    assert.equal(await said(), `${commit}, with changes`);
    assert.equal(await said(join(source, 'below')), 'commit unknown', 'a source tree inside another repository');
});

test('F65_one_command_makes_the_packages', async (t) => {
    const dir = temporary(t), out = join(dir, 'the packages');
    await run(join(root, 'tools/package'), ['--from', build, '--out', out, '--no-install'], SLOW);
    const [deb, tar] = ['.deb', '.tar.gz'].map((end) => readdirSync(out).find((name) => name.endsWith(end)));
    assert.deepEqual((await run('sha256sum', ['-c', 'SHA256SUMS'], { cwd: out })).stdout.trim().split('\n').sort(), [`${deb}: OK`, `${tar}: OK`].sort());

    await t.test('the .deb needs only its own release of Debian', async () => {
        const depends = (await run('dpkg-deb', ['-f', join(out, deb), 'Depends'])).stdout.trim().split(', ').map((one) => one.split(' ')[0]);
        assert.deepEqual(['libc6', 'liblmdb0', 'tzdata', 'ca-certificates'].filter((name) => !depends.includes(name)), []);
        const files = join(dir, 'deb');
        await run('dpkg-deb', ['-x', join(out, deb), files]);
        assert.match(text(files, 'usr/lib/systemd/system/holdfast-edge.service'), /^ExecStart=\/usr\/bin\/holdfast-edge /m);
        assert.equal(statSync(join(files, 'etc/needrestart/restart.d/holdfast-edge.service')).mode & 0o777, 0o755);
        assert.match((await run('dpkg-deb', ['-I', join(out, deb), 'conffiles'])).stdout, /^\/etc\/needrestart\/conf.d\/holdfast.conf$/m);
        assert.ok(existsSync(join(files, 'usr/lib/holdfast/b675346/bin/holdfast-machine')));
        assert.deepEqual(depends.filter((name) => /raft/.test(name)), []);
        assert.match(text(files, 'usr/share/doc/holdfast/licenses/libraft-dev.txt'), /LGPL/);
        assert.deepEqual(depends.filter((name) => /nng/.test(name)), []);
        assert.match(text(files, 'usr/share/doc/holdfast/licenses/libnng.txt'), /MIT License/);
        assert.match(text(files, 'usr/share/doc/holdfast/licenses/SOURCES.txt'), /apt-get source nng=1\./);
        if (deb.includes('+deb12')) {
            assert.deepEqual(depends.filter((name) => /llhttp|yyjson/.test(name)), []);
            assert.match((await run('dpkg-deb', ['-f', join(out, deb), 'Depends'])).stdout, /libssl3 \(>= 3\.0\.14\)/);
        }
    });

    const moved = join(dir, 'a new place'), links = join(dir, 'links');
    await run('tar', ['-xf', join(out, tar), '-C', dir], SLOW);
    renameSync(join(dir, tar.replace('.tar.gz', '')), moved);
    mkdirSync(links);
    SHIPPED.forEach((name) => symlinkSync(join(moved, 'bin', name), join(links, name)));

    await t.test('both have the manual as a site', { skip: noMkdocs }, () => [join(dir, 'deb/usr'), moved].forEach(hasSite));

    await t.test('F103 every packaged program is hardened', async () => {
        for (const prefix of [join(dir, 'deb/usr'), moved]) {
            for (const file of [...SHIPPED.map((name) => `bin/${name}`), 'lib/holdfast/b675346/bin/holdfast-machine']) {
                assert.deepEqual(await missingProtections(join(prefix, file)), [], join(prefix, file));
            }
        }
    });

    await t.test('the tar file has every library but those of glibc and GCC, and their licences', async () => {
        for (const path of [...SHIPPED.map((name) => join(moved, 'bin', name)), join(moved, 'lib/holdfast/b675346/bin/holdfast-machine')]) {
            const outside = [...(await run('ldd', [path])).stdout.matchAll(/^\t(\S+) => (.*)/gm)].filter(([, , from]) => !from.startsWith(moved));
            assert.deepEqual(outside.map(([, name]) => name).filter((name) => !/^lib(c|m|dl|pthread|resolv|stdc\+\+|gcc_s)\.so/.test(name)), [], path);
        }
        assert.match(text(moved, 'share/doc/holdfast/NEEDS.txt'), deb.includes('+deb12') ? / glibc 2\.34 or newer/ : / glibc 2\.\d+ or newer/);
        const licences = join(moved, 'share/doc/holdfast/licenses');
        assert.match(text(licences, 'SOURCES.txt'), /^libsodium\d\S* +apt-get source libsodium=\d/m);
        assert.ok(existsSync(join(licences, 'libbearssl0.txt')) && existsSync(join(licences, 'common-licenses/LGPL-3')));
    });

    await t.test('it runs after a move, through links: setup, a call, a refusal, replay, migrate', async (t) => {
        const holdfast = new Holdfast(new Machine(t, { home: dir }), { bin: links, dir: join(dir, 'my holdfast') });
        await holdfast.startMock();
        await holdfast.setUpAndRun('--port', '0', '--web-port', '0', '--ledger-port', '0');
        await holdfast.callRefusalReplay();
        await holdfast.stop();
        await holdfast.migratesOldData(join(dir, 'old'));
    });

    await t.test("it trusts a provider whose CA is only in Red Hat's file", { skip: noMounts }, async (t) => {
        const etc = join(dir, 'etc'), certs = join(dir, 'provider');
        await run(join(links, 'holdfastctl'), ['certs', 'init', '--out', certs]);
        cpSync(join(certs, 'web-ca.crt'), join(etc, 'pki/tls/certs/ca-bundle.crt'));
        const enter = [...WITH_MOUNTS, 'sh', '-c', 'mount --bind "$0" /etc && exec unshare --map-user=1000 --map-group=1000 "$@"', etc];
        const holdfast = new Holdfast(new Machine(t, { enter, home: dir }), { bin: links, dir: join(dir, 'red hat') });
        await holdfast.startMock('--tls-cert', join(certs, 'edge-1-web.crt'), '--tls-key', join(certs, 'edge-1-web.key'));
        await holdfast.setUpAndRun('--port', '0', '--web-port', '0', '--ledger-port', '0');
        const answer = await holdfast.machine.call(holdfast.url, holdfast.key);
        assert.equal(answer.status, 200, answer.body);
        await holdfast.stop();
    });
});

test('F68_packing_names_a_file_that_needs_a_newer_glibc', async (t) => {
    const dir = temporary(t);
    const check = async (name, call, ...options) => {
        writeFileSync(join(dir, 'main.c'), `#include <stdlib.h>\nint main(void) { return (int)${call}(); }\n`);
        await run('cc', ['-o', join(dir, name), join(dir, 'main.c'), ...options]);
        const script = 'die() { echo "$1" && exit 1; } && . "$0/tools/packaging/pack.sh" && check_versions "$1"';
        const { status, stdout } = await run('bash', ['-c', script, root, join(dir, name)], { check: false });
        return [status, stdout.split('\n').slice(1, -1)];
    };
    assert.deepEqual(await check('old', 'random'), [0, []]);
    assert.deepEqual(await check('new', 'arc4random'), [1, ['  new needs GLIBC_2.36 for arc4random']]);
    if (process.arch === 'x64') {
        assert.deepEqual(await check('packed', 'random', '-Wl,-z,pack-relative-relocs'), [1, ['  packed needs GLIBC_ABI_DT_RELR']]);
    }
});
