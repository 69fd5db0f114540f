// SPDX-License-Identifier: Apache-2.0
// Reads tests/schedule.txt, and says which tests a change concerns. A file of Node.js tests is named
// like e2e/ceiling, and a test of ctest like unit.money. Paths count from the root of the tree.
// `tests/run --changed --list` installs nothing, so this file must work with Debian 12's Node.js 18.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('../..', import.meta.url));

const textOf = (path) => readFileSync(join(root, path), 'utf8');

/** Each row's marks and paths, by the name of its test. */
export function readSchedule(text = textOf('tests/schedule.txt')) {
    const rows = new Map();
    for (const line of text.match(/^[^#\n].*/gm)) {
        const [name, , , ...words] = line.split(/ +/);
        rows.set(name, {
            marks: words.filter((word) => !word.includes('/')),
            paths: words.filter((word) => word.includes('/')),
        });
    }
    return rows;
}

/** Whether a path of a row stands for this file. */
export function covers(path, file) {
    if (path.endsWith('*')) {
        return file.startsWith(path.slice(0, -1));
    }
    return path === file || path === `${dirname(file)}/`;
}

const SOURCES = [
    [/^tests\/((?:e2e|chaos|install)\/[^/]+)\.test\.mjs$/, '$1'],
    [/^tests\/(http|cases)\/([^/]+)\.test\.mjs$/, '$1.$2'],
    [/^tests\/unit\/test_(.+)\.c$/, 'unit.$1'],
    [/^tests\/fuzz\/fuzz_(.+)\.c$/, 'fuzz.$1'],
    [/^tests\/fuzz\/corpus\/([^/]+)\/.*/, 'fuzz.$1'],
    [/^tests\/cases\/[^/]+\.case$/, 'cases.solo'],
];

/** The test whose source this file is, or undefined. */
export function testOf(file) {
    const source = SOURCES.find(([pattern]) => pattern.test(file));
    return source && file.replace(...source);
}

/** The tests of the build's ctest. Without a build, only those with a row are known. */
function testsOfCtest(build, rows) {
    if (!build) {
        return [...rows.keys()].filter((name) => !name.includes('/'));
    }
    const listed = execFileSync('ctest', ['--test-dir', build, '--show-only'], { encoding: 'utf8' });
    return [...listed.matchAll(/Test +#\d+: (\S+)/g)].map(([, name]) => name);
}

/** The tests of ctest, and then the files of Node.js tests that --all runs. */
export function allTests(build, rows) {
    const files = ['tests/chaos', 'tests/e2e', 'tests/install']
        .flatMap((folder) => readdirSync(join(root, folder)).map((name) => `${folder}/${name}`))
        .filter((file) => file.endsWith('.test.mjs'));
    return [...testsOfCtest(build, rows), ...files.sort().map(testOf)];
}

/** The file and the project's modules that it imports, directly or not. */
export function modulesOf(file, found = new Set()) {
    if (!found.has(file) && existsSync(join(root, file))) {
        found.add(file);
        for (const [, name] of textOf(file).matchAll(/(?:from|import)[ (]'(\.[^']+)'/g)) {
            modulesOf(join(dirname(file), name), found);
        }
    }
    return found;
}

/** Whether a file of Node.js tests imports one of the changed files, or names it by its whole path. */
function uses(name, changed) {
    const file = `tests/${name}.test.mjs`;
    if (!existsSync(join(root, file))) {
        return false;
    }
    const modules = modulesOf(file), text = textOf(file);
    return changed.some((path) => modules.has(path) || text.includes(path));
}

/** Those of the tests that the changed files concern. The build itself checks a CMakeLists.txt. */
export function concerned(tests, rows, files) {
    const changed = files.filter((file) => !file.endsWith('CMakeLists.txt'));
    return tests.filter((name) => {
        const paths = rows.get(name)?.paths ?? [];
        return paths.length === 0
            || changed.some((file) => testOf(file) === name || paths.some((path) => covers(path, file)))
            || uses(name, changed);
    });
}

/** What is wrong with the schedule, for these tests and files. */
export function faultsOf(tests, rows, files) {
    const faults = new Set(), paths = [...rows.values()].flatMap((row) => row.paths);
    for (const [name, row] of rows) {
        if (!tests.includes(name)) {
            faults.add(`there is no test ${name}`);
        }
        for (const path of row.paths.filter((each) => !files.some((file) => covers(each, file)))) {
            faults.add(`${name} names ${path}, which has no file`);
        }
    }
    for (const file of files.filter((each) => /^(edge|ledger|proto|tools)\//.test(each))) {
        if (!paths.some((path) => covers(path, file))) {
            faults.add(`no test names the folder ${dirname(file)}/`);
        }
    }
    return [...faults];
}
