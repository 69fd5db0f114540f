/* SPDX-License-Identifier: Apache-2.0
 * Creates the usage store (the database for reports) of a node that is restored from a backup. The
 * backup's own store is copied if it is complete. Otherwise the store is rebuilt from the log, if
 * the log and the optional archive reach back to entry 1. Failing that, the node gets the backup's
 * incomplete store, or none.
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

/* Creates the usage store. In r->manifest, it sets usage_index to the last log entry that the store
 * includes, and usage_gaps to the store's count of gaps.
 *
 * If the backup should have a usage store but the store is missing, r->manifest->no_usage receives
 * an explanation. That field also receives the cause if the new store cannot be created and
 * r->archive is NULL; the restore then continues without a store.
 *
 * Returns -EUCLEAN if the backup's store is damaged or the archive belongs to another log. Returns
 * -ERANGE if the archive lacks entries. */
__attribute__((warn_unused_result)) int restore_usage(const struct restore_usage *r,
                                                      struct store_why *why);
/* Moves the restored store to DATA/usage, unless the node already has a store there. Call it when
 * the node starts. */
void restore_usage_adopt(const char *data);

#endif
