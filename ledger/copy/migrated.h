/* SPDX-License-Identifier: Apache-2.0
 * This program cannot execute log entries that the old release b675346 wrote. To make such a log
 * usable, 'holdfast-ledger migrate' appends entries that contain a snapshot of the ledger's state.
 * The appended entries are called the migration (ledger/core/migration.h). Code that replays a log
 * from the start uses this file to find the migration.
 */
#ifndef HOLDFAST_LEDGER_COPY_MIGRATED_H
#define HOLDFAST_LEDGER_COPY_MIGRATED_H

#include "ledger/core/migration.h"
#include "ledger/store/archive.h"
#include "ledger/store/log_store.h"

/* Presents a node's log and the archive of its older entries as one log. */
struct whole_log {
    struct log_store *log;
    struct archive *archive; /* The archive is optional, and may be NULL. */
};
/* Returns the index of the oldest available entry, or 0 if there are no entries. */
uint64_t whole_log_first(const struct whole_log *w);
/* Reads one page of entries from index `first` on, and not beyond `last`. Returns -ERANGE if entry
 * `first` is neither in the log nor in the archive. */
__attribute__((warn_unused_result)) int whole_log_read(const struct whole_log *w, uint64_t first,
                                                       uint64_t last, struct log_page *page,
                                                       struct store_why *why);
/* Visits each of these entries. A visit returns 0 to go on, 1 to stop, or a negative error. */
typedef int whole_log_visit(void *ctx, const struct log_entry *e, struct store_why *why);
__attribute__((warn_unused_result)) int whole_log_each(const struct whole_log *w, uint64_t first,
                                                       uint64_t last, whole_log_visit *visit,
                                                       void *ctx, struct store_why *why);

struct migrated {
    bool began_old;                  /* The log's first org was created by the release b675346. */
    struct core_migration migration; /* This is all zero if the log has no migration. */
};
/* Scans the log from its start until it finds the migration, and fills in *out. A log that was
 * created by a release after b675346 has no migration, so there the scan stops at the first
 * org_create command. */
__attribute__((warn_unused_result)) int migrated_find(const struct whole_log *w,
                                                      struct migrated *out, struct store_why *why);

/* Returns whether the log's last entry belongs to a migration, which means that no leader has
 * appended anything since. If so, *old is set to the position of the old release's last entry. */
bool migrated_ends_log(struct log_store *log, struct core_position *old);

#endif
