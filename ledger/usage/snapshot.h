/* SPDX-License-Identifier: Apache-2.0
 * Copies a node's usage store from another process. The node may be running meanwhile.
 */
#ifndef HOLDFAST_LEDGER_USAGE_SNAPSHOT_H
#define HOLDFAST_LEDGER_USAGE_SNAPSHOT_H

#include "ledger/usage/store.h"

struct usage_snapshot {
    /* The copy covers the log up to this index, except for `gaps` missing ranges. */
    uint64_t index;
    uint64_t gaps;
};

/* Creates the directory `to` with a single file, usage.sqlite. It holds the store from the
 * directory `from`, and the spooled records that the node had not yet written into it. So the copy
 * reaches at least to the node's last checkpoint, if the node keeps usage. A damaged store is not
 * copied. On failure, `to` is removed. */
__attribute__((warn_unused_result)) int usage_snapshot_make(const char *from, const char *to,
                                                            struct usage_snapshot *out,
                                                            struct store_why *why);

#endif
