/* SPDX-License-Identifier: Apache-2.0
 * Finds the migration in a log that b675346 began (ledger/core/migration.h), for those who execute
 * a log from its first entry.
 */
#ifndef HOLDFAST_LEDGER_COPY_MIGRATED_H
#define HOLDFAST_LEDGER_COPY_MIGRATED_H

#include "ledger/core/migration.h"
#include "ledger/store/archive.h"
#include "ledger/store/log_store.h"

/* Entries of a node's log, and those before it from an archive. */
struct whole_log {
    struct log_store *log;
    struct archive *archive; /* NULL: none */
};
uint64_t whole_log_first(const struct whole_log *w); /* 0: there are no entries */
/* Reads a page from `first` on, at most up to `last`. -ERANGE: entry `first` is in neither. */
__attribute__((warn_unused_result)) int whole_log_read(const struct whole_log *w, uint64_t first,
                                                       uint64_t last, struct log_page *page,
                                                       struct store_why *why);

struct migrated {
    bool began_old;                  /* the first org was made by b675346 */
    struct core_migration migration; /* all zero: the log has none */
};
/* Reads up to the migration. In a log that a later release began, it stops at the first org. */
__attribute__((warn_unused_result)) int migrated_find(const struct whole_log *w,
                                                      struct migrated *out, struct store_why *why);

/* Whether the log ends with an entry of a migration: no leader has added to it since. Then *old is
 * the position at N. */
bool migrated_ends_log(struct log_store *log, struct core_position *old);

/* The kind of an encoded command of any release; 0: it is none. */
unsigned migrated_command_kind(struct proto_str command);

#endif
