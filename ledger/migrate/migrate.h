/* SPDX-License-Identifier: Apache-2.0
 * Converts a stopped node's data directory from the old release b675346 to the current format:
 *
 *   1. The old state machine replays the log from entry 1 to its last entry, N. The chain hashes
 *      must match those in the node's checkpoint, and those that leaders wrote into the log.
 *   2. The resulting records are converted, and packed into new entries from N + 1 on. The current
 *      state machine applies them to a new state in DIR/migrate.
 *   3. The store of the Raft vote is marked with a newer format. From here on no earlier release
 *      opens the directory.
 *   4. The entries are appended to the log.
 *   5. The new state takes the place of the old one, by one rename.
 *
 * Until step 5 the old state and the entries up to N are untouched. So after a crash or a failure
 * the next run begins again at step 1, and gets the same result.
 */
#ifndef HOLDFAST_LEDGER_MIGRATE_MIGRATE_H
#define HOLDFAST_LEDGER_MIGRATE_MIGRATE_H

#include "ledger/copy/watch.h"
#include "ledger/core/migration.h"
#include "ledger/store/vote_store.h"

#include <stdio.h>

struct migrate_config {
    const char *data;
    const char *archive; /* This directory holds archived log entries. It may be NULL. */
    /* This directory holds the old release's programs. If it is NULL, the default directories are
     * searched (see docs/migrate.md). */
    const char *programs;
    struct node_identity id;
    uint64_t segment_bytes;
    bool dry_run; /* A dry run stops after step 2, and changes nothing. */
    /* If true, step 1 starts from the node's checkpoint instead of entry 1. */
    bool without_history;
    /* If true, the migration discards the entries that the later release de8a761 has appended to
     * the old log. */
    bool drop_new_entries;
    const struct copy_watch *watch;
    FILE *prices; /* The models whose price may change are listed in this stream (see prices.h). */
};

enum migrate_result { MIGRATE_NOT_NEEDED, MIGRATE_DONE_BEFORE, MIGRATE_DONE };

struct migrate_facts {
    enum migrate_result result;
    /* The migration's record is valid unless the result is MIGRATE_NOT_NEEDED. */
    struct core_migration migration;
    /* old_chain and `at` are set for MIGRATE_DONE. They are also set for MIGRATE_DONE_BEFORE if the
     * node has not served since the migration. Otherwise they are zero. */
    struct proto_hash old_chain; /* This is the chain hash after the last old entry. */
    struct core_position at;     /* This is the log position of the new state. */
    /* The remaining fields are set only for MIGRATE_DONE. */
    uint64_t dropped;      /* drop_new_entries has discarded this many entries. */
    uint64_t records[256]; /* records[t] is the count of converted records in table t. */
    uint32_t open_holds;
};

/* Runs the migration. Call it before any thread is started. Its errors include:
 *   -EBUSY    The node is running.
 *   -ENOENT   The directory is not a node's, or the old programs are missing.
 *   -EXDEV    The directory belongs to another node.
 *   -ERANGE   The beginning of the log is missing.
 *   -EUCLEAN  The log could not be verified.
 *   -ENOSPC   The disk has too little free space. */
__attribute__((warn_unused_result)) int migrate(const struct migrate_config *config,
                                                struct migrate_facts *out, struct store_why *why);

#endif
