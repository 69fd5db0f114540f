/* SPDX-License-Identifier: Apache-2.0
 * A copy of a node's usage, made by another process. The node may be running.
 */
#ifndef HOLDFAST_LEDGER_USAGE_SNAPSHOT_H
#define HOLDFAST_LEDGER_USAGE_SNAPSHOT_H

#include "ledger/usage/store.h"

struct usage_snapshot {
    uint64_t index; /* it has the entries up to this one, but for its gaps */
    uint64_t gaps;
};

/* Makes the folder `to`, with the one file usage.sqlite. That has the store of the folder `from`,
 * and the facts that waited for it. So it reaches at least to the node's last checkpoint, if the
 * node keeps usage. A store that is damaged is not copied. After a failure `to` is gone. */
__attribute__((warn_unused_result)) int usage_snapshot_make(const char *from, const char *to,
                                                            struct usage_snapshot *out,
                                                            struct store_why *why);

#endif
