/* SPDX-License-Identifier: Apache-2.0
 * Finds out how much of a node's log is committed, for a backup. The node's disk does not say so:
 * its checkpoint is up to 30 seconds old, and its last entries may still be replaced.
 *
 * - In a cluster of one node, every stored entry is committed.
 * - Otherwise the nodes are asked for the index and term of their last committed entry. A log that
 *   has an entry with this index and term also has the same entries before it (Raft, section 5.3).
 */
#ifndef HOLDFAST_LEDGER_COPY_COMMITTED_H
#define HOLDFAST_LEDGER_COPY_COMMITTED_H

#include "ledger/copy/seed_node.h"
#include "ledger/store/log_store.h"

enum { COMMITTED_WAIT_MS = 5000 }; /* for a leader, and for this node to catch up with it */

struct committed_sources {
    struct seed_link link;
    const uint64_t *nodes; /* all nodes of the cluster */
    unsigned n;
    bool takes_all; /* The other nodes are lost, so every stored entry counts as committed. */
};

struct committed {
    uint64_t index; /* The log is committed at least up to here. */
    bool current;   /* No later entry was acknowledged before the search began. */
};

/* `log` is the live log of the node `id`. The function waits only if that node runs. */
__attribute__((warn_unused_result)) int committed_find(struct log_store *log,
                                                       const struct node_identity *id,
                                                       const struct committed_sources *sources,
                                                       struct committed *out,
                                                       struct store_why *why);

#endif
