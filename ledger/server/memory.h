/* SPDX-License-Identifier: Apache-2.0
 * Fits the node's cache to the memory that its process may use. It runs once, before the start.
 */
#ifndef HOLDFAST_LEDGER_SERVER_MEMORY_H
#define HOLDFAST_LEDGER_SERVER_MEMORY_H

#include "ledger/node/config.h"

enum {
    MEMORY_OTHER_BYTES = 192 << 20, /* for stacks, buffers, checkpoints and the usage store */
    MEMORY_RECORD_BYTES = 512,      /* for a cached record, with a margin for the allocator */
    MEMORY_RECORDS_LEAST = 10000,
};

/* Lowers the default of cache_records if the limit of a cgroup or an rlimit demands it. A value from
 * the file stays. Warns if the cache does not fit. */
void server_fit_cache(struct node_config *config);

#endif
