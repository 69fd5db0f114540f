/* SPDX-License-Identifier: Apache-2.0
 * Copies a node's usage store, the SQLite database behind usage reports. The copy is made by a
 * separate process, and the node may keep running meanwhile.
 */
#ifndef HOLDFAST_LEDGER_USAGE_SNAPSHOT_H
#define HOLDFAST_LEDGER_USAGE_SNAPSHOT_H

#include "ledger/usage/store.h"

struct usage_snapshot {
    /* The copy holds the usage from the ledger's log up to entry `index`. `gaps` counts the ranges
     * of earlier log entries whose usage is missing. */
    uint64_t index;
    uint64_t gaps;
};

/* Copies the store in the directory `from` to a new directory `to`, as the single file
 * usage.sqlite. The copy includes the records that the node has queued on disk (spooled) but not
 * yet written into the store. So if the node records usage, the copy is at least as recent as the
 * node's last checkpoint. A damaged store is not copied. On failure, `to` is removed. */
__attribute__((warn_unused_result)) int usage_snapshot_make(const char *from, const char *to,
                                                            struct usage_snapshot *out,
                                                            struct store_why *why);

struct usage_store;
/* Frees a store that was opened on the snapshot in `dir`, and leaves the snapshot as one file. */
__attribute__((warn_unused_result)) int usage_snapshot_close(struct usage_store *store,
                                                             const char *dir,
                                                             struct usage_snapshot *out,
                                                             struct store_why *why);

#endif
