/* SPDX-License-Identifier: Apache-2.0
 * Gives a restored node its usage store. That is the backup's own, if it is whole. Otherwise it is
 * made from the log, if that begins with entry 1, with the help of an archive or without. Otherwise
 * it is the backup's with its gaps, or none.
 *
 * The store waits in DATA/usage.restored until the node starts. Older scripts make DATA/usage with
 * holdfast-replay after a restore, and that refuses a store that is there.
 */
#ifndef HOLDFAST_LEDGER_COPY_RESTORE_USAGE_H
#define HOLDFAST_LEDGER_COPY_RESTORE_USAGE_H

#include "ledger/copy/manifest.h"
#include "ledger/copy/watch.h"

#define RESTORED_USAGE "usage.restored"

struct restore_usage {
    const char *from, *data; /* the backup, and the new directory */
    const char *archive;     /* NULL: none */
    struct backup_manifest *manifest;
    struct log_store *log; /* restored, with the new cluster's entry behind the backup's last one */
    const struct copy_watch *watch;
};

/* Sets manifest->usage_index and usage_gaps to what the node has. If the backup's store is missing,
 * or none can be made without an archive, no_usage says so. -EUCLEAN: it is damaged, or the archive
 * is of another history. -ERANGE: the archive has too few entries. */
__attribute__((warn_unused_result)) int restore_usage(const struct restore_usage *r,
                                                      struct store_why *why);
/* At a node's start: the restored store becomes its own, unless it has one. */
void restore_usage_adopt(const char *data);

#endif
