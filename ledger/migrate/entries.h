/* SPDX-License-Identifier: Apache-2.0
 * Packs the converted records into log entries (ledger/core/migration.h). They have the term of
 * entry N, so all nodes with the same old log make the same entries.
 */
#ifndef HOLDFAST_LEDGER_MIGRATE_ENTRIES_H
#define HOLDFAST_LEDGER_MIGRATE_ENTRIES_H

#include "ledger/migrate/convert.h"

/* 0, or a negative code that ends the packing. */
typedef int migrate_entry_visit(void *ctx, const struct log_entry *e);

/* head: as convert() gave it for this input. old: where the old machine stands. */
__attribute__((warn_unused_result)) int migrate_entries(const struct convert_input *in,
                                                        const struct core_migration_head *head,
                                                        const struct core_position *old,
                                                        migrate_entry_visit *visit, void *ctx,
                                                        struct store_why *why);

#endif
