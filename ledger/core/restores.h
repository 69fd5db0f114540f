/* SPDX-License-Identifier: Apache-2.0
 * Recognises restores and survivors in the log. Whatever the old cluster did after its backup is
 * missing there, so the log is *silent* from the last batch before a restore to the first after it.
 *
 * A restore appends a configuration with a new term (ledger/copy/restore.h). No leader does that,
 * because it first commits another entry of its term (ledger/node/members.c). So this entry marks a
 * restore, also one by an earlier release. A survivor skips one term. The entry has no clock's time,
 * so machines that restore the same backup get the same log.
 *
 * From PROTO_LEVEL_RESTORES on, the state keeps the latest ones, so they outlast a retention.
 */
#ifndef HOLDFAST_LEDGER_CORE_RESTORES_H
#define HOLDFAST_LEDGER_CORE_RESTORES_H

#include "ledger/core/record.h"

/* By so much the entry's term exceeds the term before it. */
enum { CORE_RESTORE_TERMS = 1, CORE_SURVIVOR_TERMS = 2 };

/* Returns whether the next entry, which has this term and kind, marks a restore. If so, *out
 * describes it. This works at every feature level. */
bool core_restore_is_next(const struct core_machine *m, uint64_t term, uint8_t kind,
                          struct core_restore *out);
/* The result is all zero if the state has recorded none. */
struct core_restores core_machine_restores(struct core_machine *m);

/* ---- for machine.c ---- */
/* Call this before the position moves to an entry without commands. */
void core_restores_note(struct core_machine *m, uint64_t term, uint8_t kind);
/* Call this when the first batch of a term has moved the clock. */
void core_restores_end_silence(struct core_machine *m);

#endif
