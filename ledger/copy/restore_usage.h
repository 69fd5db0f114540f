/* SPDX-License-Identifier: Apache-2.0
 * Creates the usage store (the database for reports) of a node that is restored from a backup. If
 * the backup has a complete usage store, that store is copied. Otherwise the store is rebuilt from
 * the Raft log and the optional archive of older entries. A rebuild needs all entries from entry 1
 * on. If a rebuild is not possible, the node gets the backup's incomplete store, if there is one.
 *
 * A node keeps its usage store in DATA/usage, where DATA is its data directory. But the restored
 * store stays in DATA/usage.restored until the node starts. The reason is that older scripts run
 * holdfast-replay after a restore to create DATA/usage, and holdfast-replay fails if DATA/usage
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

/* Creates the usage store, and describes it in r->manifest. usage_index is the last log entry that
 * the store includes. usage_gaps counts the ranges of log entries that are missing from the store.
 *
 * The function writes an explanation to r->manifest->no_usage in two cases. In the first, the
 * backup should have a usage store, but the store is missing. In the second, r->archive is NULL and
 * the new store cannot be created; the restore then continues without a store.
 *
 * Returns -EUCLEAN if the backup's store is damaged or the archive belongs to another log. Returns
 * -ERANGE if the archive lacks entries. */
__attribute__((warn_unused_result)) int restore_usage(const struct restore_usage *r,
                                                      struct store_why *why);
/* Moves the restored store to DATA/usage, unless the node already has a store there. Call it when
 * the node starts. */
void restore_usage_adopt(const char *data);

#endif
