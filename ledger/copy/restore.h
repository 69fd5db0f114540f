/* SPDX-License-Identifier: Apache-2.0
 * Makes the data directory of a new cluster's node from a backup (F45). All nodes of the new
 * cluster are restored from the same backup.
 *
 * The new cluster has a UUID of its own, so that its nodes refuse nodes of the old cluster that
 * come back. Every record, hold and command id is as it was. One entry is added, the same on every
 * node: the configuration of the new cluster.
 */
#ifndef HOLDFAST_LEDGER_COPY_RESTORE_H
#define HOLDFAST_LEDGER_COPY_RESTORE_H

#include "ledger/copy/manifest.h"
#include "ledger/copy/watch.h"

struct restore_config {
    const char *data;        /* missing, empty, or left by a restore that was killed */
    struct node_identity id; /* of the new node */
    const void *conf;        /* the servers of its cluster (configuration_encode) */
    size_t conf_len;
    uint64_t segment_bytes; /* of its log; 0: the default */
    bool usage;             /* the node keeps usage (restore_usage.h) */
    const char *archive;    /* with the entries before the backup's log; NULL: none */
    bool survivor;          /* The log marks it as one (ledger/core/restores.h). */
    bool again;             /* `data` may be this node's directory, if it has never run. */
};

/* from: a backup. watch may be NULL. -EEXIST: data is not empty. -EINVAL: the new cluster has the
 * UUID of the old one, or another group. -ENOENT: `from` is no backup, or was interrupted.
 * -EUCLEAN: it is damaged, or its parts do not belong together. -ENOTSUP: a newer version
 * wrote it. A failed restore leaves nothing behind. A backup of the first format gives a directory
 * of that format. */
__attribute__((warn_unused_result)) int
restore_make(const char *from, const struct restore_config *config, const struct copy_watch *watch,
             struct backup_manifest *out, struct store_why *why);

#endif
