// SPDX-License-Identifier: Apache-2.0
// What the pages know about the scopes of budgets, rate limits and guardrails. The edge serves the table.
import table from './scope-table.js';

const rows = table.toSorted((a, b) => a.place - b.place);

/** @param {(row: typeof rows[number]) => boolean} test */
const namesOf = (test) => rows.filter(test).map(({ name }) => name);

/** The title of each scope. */
export const SCOPES = Object.fromEntries(rows.map(({ name, title }) => [name, title]));
/** The scopes whose names the caller sends. */
export const NAMED = namesOf(({ subject }) => subject === 'name');
/** The scopes whose subject is a name, which may also be that of a model or provider. */
export const WITH_NAMES = namesOf(({ subject }) => subject === 'name' || subject === 'target');
/** The scopes in which a budget with the subject * is always a default, with a counter for each record. */
export const WITH_RECORD_DEFAULTS = namesOf(({ subject, each }) => subject === 'record' && each !== 'NEVER');
export const WITH_LIMITS = namesOf(({ limits }) => limits !== 'NEVER');
export const WITH_GUARDRAILS = namesOf(({ guardrails }) => guardrails === 1);
