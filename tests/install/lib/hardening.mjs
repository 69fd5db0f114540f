// SPDX-License-Identifier: Apache-2.0
// Reads from a stripped program whether it was built as cmake/Hardening.cmake says.
import { readFileSync } from 'node:fs';
import { run } from '../../e2e/lib/process.mjs';

const IN_HEADERS = {
    PIE: /\(FLAGS_1\).* PIE/,
    RELRO: /GNU_RELRO/,
    'immediate binding': /\(FLAGS_1\).* NOW/,
    'a stack that is not executable': /GNU_STACK.* RW /,
    'stack protector': / __stack_chk_fail@/,
    'fortified functions': / __v?snprintf_chk@/,
};

// Machine code, with the least number of occurrences. The start files of GCC have a few landing pads.
const IN_CODE = {
    x64: {
        'stack clash protection': ['4881ec00100000(80|4883)0c2400', 1], // sub $4096, %rsp; orb or orq $0, (%rsp)
        'control-flow protection': ['f30f1efa', 20], // endbr64
    },
    arm64: {
        // Only a frame of 64 KiB gets a probe against stack clashes, and not every program has one.
        'control-flow protection': ['3f2303d5', 20], // paciasp
    },
};

/** The names of the protections that a program lacks. */
export async function missingProtections(path) {
    const { stdout } = await run('readelf', ['--wide', '--program-headers', '--dynamic', '--dyn-syms', path], { env: { LC_ALL: 'C' } });
    const code = readFileSync(path, 'hex');
    const occurrences = (hex) => code.matchAll(new RegExp(hex, 'g')).filter(({ index }) => index % 2 === 0).toArray().length;
    return [
        ...Object.entries(IN_HEADERS).filter(([, pattern]) => !pattern.test(stdout)),
        ...Object.entries(IN_CODE[process.arch] ?? {}).filter(([, [hex, least]]) => occurrences(hex) < least),
    ].map(([name]) => name);
}
