// SPDX-License-Identifier: Apache-2.0
// Where things are: the programs built, temporary folders, free ports.
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import * as tls from 'node:tls';

export { freePorts } from './ports.mjs';

export const root = resolve(import.meta.dirname, '../../..');

/** No test may download the public catalogue of prices, and prices change only when a test asks for it. */
export const NO_PRICE_UPDATES = { HOLDFAST_PRICES_URL: 'http://127.0.0.1:9/prices.json', HOLDFAST_PRICE_TIMER: 'off' };
Object.assign(process.env, NO_PRICE_UPDATES);

/** Nodes and edges check the invariants of the money path in tests, but not in benchmarks. */
if (process.argv[1]?.endsWith('.test.mjs')) {
    process.env.HOLDFAST_TEST_INVARIANTS = '1';
}
/** The environment of a node whose books a test falsifies. */
export const WITHOUT_INVARIANTS = { HOLDFAST_TEST_INVARIANTS: '' };

/** The path of a program: from HOLDFAST_BIN, or the first build that has it. */
export function program(name) {
    const folders = process.env.HOLDFAST_BIN
        ? [process.env.HOLDFAST_BIN]
        : ['build/test/release/bin', 'build/test/main/bin', 'build/release/bin'].map((folder) => join(root, folder));
    const found = folders.map((folder) => join(folder, name)).find((path) => existsSync(path));
    if (!found) {
        throw new Error(`no program ${name} in ${folders.join(' or ')}: build first, or set HOLDFAST_BIN`);
    }
    return found;
}

/** The variable that preloads a library of the build, before those that this process has. */
export const preloading = (name) => ({ LD_PRELOAD: `${program(name)} ${process.env.LD_PRELOAD ?? ''}`.trim() });

/** The variable with which a normal user can read all of an edge's /proc. */
export const inspectable = () => preloading('holdfast-dumpable.so');

const folders = new Set();
const remove = (folder) => {
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
    folders.delete(folder);
};
process.on('exit', () => folders.forEach(removeIfQuiet));

// A test's hooks run in the order of their registration, so a program may still write into its folder.
// A hook that throws would also skip the hooks that end the programs. Such a folder waits for the exit.
function removeIfQuiet(folder) {
    try {
        remove(folder);
    } catch (error) {
        if (error.code !== 'ENOTEMPTY') {
            throw error;
        }
    }
}

/**
 * A temporary folder. It is removed after the test, and at the latest when this process ends.
 * HOLDFAST_KEEP=1 keeps it.
 * @param {import('node:test').TestContext} [t]
 */
export function temporary(t, prefix = 'holdfast-e2e-') {
    const folder = mkdtempSync(join(tmpdir(), prefix));
    if (process.env.HOLDFAST_KEEP) {
        t?.diagnostic?.(`kept: ${folder}`);
    } else {
        folders.add(folder);
        t?.after(() => removeIfQuiet(folder));
    }
    return folder;
}

/** Makes every TLS client of this process trust a CA's file beside those it trusts already. */
export function trust(file) {
    tls.setDefaultCACertificates([...tls.getCACertificates('default'), readFileSync(file, 'utf8')]);
}
