// SPDX-License-Identifier: Apache-2.0
// The edge makes the module scope-table.js from PROTO_SCOPES in proto/rules/budget.h, which explains the columns.

declare const rows: {
    name: string,
    title: string,
    subject: 'none' | 'record' | 'name' | 'target',
    place: number,
    /** The name of a feature level, or NEVER. */
    each: string,
    /** The name of a feature level, or NEVER. */
    limits: string,
    guardrails: 0 | 1,
}[];
export default rows;
