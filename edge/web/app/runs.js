// SPDX-License-Identifier: Apache-2.0
// Recognises the keys that holdfast-run makes. It revokes such a key when its command ends.

const RUN_NAME = /^run-[0-9a-f]{12}$/;

/** @param {string} name a key's label, or a session */
export const isRunName = (name) => RUN_NAME.test(name);

/** holdfast.sh labels a run "PROGRAM RUN". Returns the program of such a label. @param {string} label */
export function programOf(label) {
    const [program, name = '', ...rest] = label.split(' ');
    return isRunName(name) && rest.length === 0 ? program : undefined;
}
