/* SPDX-License-Identifier: Apache-2.0
 * Creates the usage store (the database for reports) of a node that is restored from a backup. The
 * backup's own store is copied if it is complete. Otherwise the store is rebuilt from the log, if
 * the log and the optional archive reach back to entry 1. Failing that, the node gets the backup's
 * incomplete store, or none.
 *
 * The store stays in DATA/usage.restored until the node starts. The reason is that older scripts
 * run holdfast-replay after a restore to create DATA/usage, and holdfast-replay fails if DATA/usage
 * already exists.
 */
#ifndef HOLDFAST_LEDGER_COPY_RESTORE_USAGE_H
#define HOLDFAST_LEDGER_COPY_RESTORE_USAGE_H

#include "ledger/copy/manifest.h"
#include "ledger/copy/watch.h"

#define RESTORED_USAGE "usage.restored"

struct restore_usage {
    /* `from` is the backup's directory, and `data` is the node's new data directory. */
    const char *from, *data;
    const char *archive; /* This directory holds archived log entries. It may be NULL. */
    struct backup_manifest *manifest;
    /* The restored log holds the backup's entries, followed by the entry that starts the new
     * cluster. */
    struct log_store *log;
    const struct copy_watch *watch;
};

/* Creates the usage store, and sets manifest->usage_index and usage_gaps to describe it.
 * manifest->no_usage receives an explanation in two cases: the backup's store is missing, or
 * creating the store has failed and r->archive is NULL. Returns -EUCLEAN if the backup's store is
 * damaged or the archive belongs to another log, and -ERANGE if the archive lacks entries. */
__attribute__((warn_unused_result)) int restore_usage(const struct restore_usage *r,
                                                      struct store_why *why);
/* Moves the restored store to DATA/usage, unless the node already has a store there. Call it when
 * the node starts. */
void restore_usage_adopt(const char *data);

#endif
