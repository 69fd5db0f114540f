// SPDX-License-Identifier: Apache-2.0
// Why the tests of the manual's site are skipped on this machine, or false.
import { existsSync } from 'node:fs';

export const noMkdocs = !['/usr/bin/mkdocs', '/usr/share/doc/mkdocs-material/copyright'].every(existsSync)
    && 'no mkdocs with mkdocs-material: run tools/setup --tests';
