/* SPDX-License-Identifier: Apache-2.0
 * Converts a stopped node's data directory DIR from the format of the old release (git commit
 * b675346) to the current format. The directory holds the Raft log and the *state*: the records
 * (orgs, budgets, holds and so on) that result from applying the log. These are the steps:
 *
 *   1. The old release's state machine replays the log from entry 1 to its last entry, N. It
 *      computes the *chain hash*, a running hash of the log. The results must match the hashes in
 *      the node's checkpoint (its saved state), and those that leaders wrote into the log.
 *   2. The resulting records are converted, and packed into new entries from N + 1 on. The current
 *      state machine applies these entries to a new state in DIR/migrate.
 *   3. The node's stored Raft vote is marked with a newer format version. From here on, earlier
 *      releases refuse to open the directory.
 *   4. The new entries are appended to the log.
 *   5. The new state replaces the old one, by one rename.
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
     * searched (see docs/operate/upgrade.md). */
    const char *programs;
    struct node_identity id;
    uint64_t segment_bytes;
    bool dry_run; /* A dry run stops after step 2, and changes nothing. */
    /* If true, step 1 starts from the node's checkpoint instead of entry 1. */
    bool without_history;
    /* A log can hold a second ledger after the original one. This happens if the command `rebuild`
     * of a later release (git commit de8a761) was run on the old log, and the node then started
     * with an empty ledger. If this flag is true, the migration discards the second ledger's
     * entries. */
    bool drop_new_entries;
    const struct copy_watch *watch;
    /* The current release looks up prices differently, so some models may get another price. The
     * migration writes the names of these models to this stream (prices.h). */
    FILE *prices;
};

enum migrate_result { MIGRATE_NOT_NEEDED, MIGRATE_DONE_BEFORE, MIGRATE_DONE };

struct migrate_facts {
    enum migrate_result result;
    /* `migration` is valid unless the result is MIGRATE_NOT_NEEDED. */
    struct core_migration migration;
    /* old_chain and `at` are set if the result is MIGRATE_DONE. With MIGRATE_DONE_BEFORE, they are
     * set only if the node has not been in service since the migration. Otherwise they are zero. */
    struct proto_hash old_chain; /* This is the chain hash after the last old entry. */
    struct core_position at;     /* This is the log position of the new state. */
    /* `dropped`, `records` and open_holds are set only if the result is MIGRATE_DONE. */
    /* This counts the log entries that were discarded because of drop_new_entries. */
    uint64_t dropped;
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
