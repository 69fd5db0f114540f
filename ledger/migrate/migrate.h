/* SPDX-License-Identifier: Apache-2.0
 * Brings the data directory of a stopped node of b675346 to today's format.
 *
 *   1. The old machine executes the log from entry 1 to its last one, N. Its chain must be that of
 *      the node's checkpoint, and of the leaders.
 *   2. Its records are converted, and packed into the entries N + 1 ... Today's machine applies
 *      them to a new state in DIR/migrate.
 *   3. The vote gets a newer format. From here on no earlier release opens the directory.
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
    const char *archive;  /* NULL: none */
    const char *programs; /* NULL: they are looked for */
    struct node_identity id;
    uint64_t segment_bytes;
    bool dry_run;          /* ends after step 2, and leaves nothing */
    bool without_history;  /* step 1 begins at the node's checkpoint */
    bool drop_new_entries; /* N is the entry before those that de8a761 has added */
    const struct copy_watch *watch;
    FILE *prices; /* gets what migrate_prices writes */
};

enum migrate_result { MIGRATE_NOT_NEEDED, MIGRATE_DONE_BEFORE, MIGRATE_DONE };

struct migrate_facts {
    enum migrate_result result;
    struct core_migration migration; /* not for MIGRATE_NOT_NEEDED */
    /* These two also for MIGRATE_DONE_BEFORE, if the node has not served since. Else zero. */
    struct proto_hash old_chain; /* at N */
    struct core_position at;     /* of the new state */
    /* The rest only for MIGRATE_DONE. */
    uint64_t dropped;      /* entries, by drop_new_entries */
    uint64_t records[256]; /* by table */
    uint32_t open_holds;
};

/* -EBUSY: the node runs. -ENOENT: no node's directory, or the old programs are missing. -EXDEV: of
 * another node. -ERANGE: the log's beginning is missing. -EUCLEAN: the log is not proven. -ENOSPC.
 * Call it before any thread is started. */
__attribute__((warn_unused_result)) int migrate(const struct migrate_config *config,
                                                struct migrate_facts *out, struct store_why *why);

#endif
