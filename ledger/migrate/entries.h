/* SPDX-License-Identifier: Apache-2.0
 * A migration (migrate.h) converts the ledger's records from an old release's format, and appends
 * them to the log. This file packs the converted records into log entries, as described in
 * ledger/core/migration.h. The new entries get the Raft term of the old log's last entry, so all
 * nodes with the same old log make the same entries.
 */
#ifndef HOLDFAST_LEDGER_MIGRATE_ENTRIES_H
#define HOLDFAST_LEDGER_MIGRATE_ENTRIES_H

#include "ledger/migrate/convert.h"

/* This callback receives each new log entry. It returns 0, or a negative code to abort. */
typedef int migrate_entry_visit(void *ctx, const struct log_entry *e);

/* Builds the migration's log entries, and passes each to `visit`. `head` is the result of convert()
 * for the same input. `old` is the position of the last old entry. */
__attribute__((warn_unused_result)) int migrate_entries(const struct convert_input *in,
                                                        const struct core_migration_head *head,
                                                        const struct core_position *old,
                                                        migrate_entry_visit *visit, void *ctx,
                                                        struct store_why *why);

#endif
