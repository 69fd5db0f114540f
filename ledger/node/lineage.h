/* SPDX-License-Identifier: Apache-2.0
 * Prevents two nodes from working together if they were migrated from different logs. A *migration*
 * upgrades one node from the old release (git commit b675346), and appends entries to that node's
 * log without using Raft (ledger/core/migration.h). If the old logs of two nodes ended at different
 * entries, the logs now hold different entries with the same index and term. That breaks an
 * invariant of Raft, so such nodes drop each other's messages.
 *
 * A majority of nodes with the same migration can safely continue. These nodes had the same old
 * log, so that log contains every committed entry. Its uncommitted entries are safe too: the same
 * majority could have elected a leader, which would have committed them.
 */
#ifndef HOLDFAST_LEDGER_NODE_LINEAGE_H
#define HOLDFAST_LEDGER_NODE_LINEAGE_H

#include "ledger/core/core.h"
#include "ledger/raft/notice.h"

void lineage_tell(const struct core_machine *m, struct notice *out);
/* Checks that the node `peer` was migrated from the same log as this node. `in` comes with the
 * peer's message, and identifies the peer's migration. If the migrations differ, the function logs
 * the reason and returns false. The caller must then drop the message. If this node is just joining
 * the cluster, the function also tells the state machine where the old release's log entries
 * end. */
bool lineage_accepts(struct core_machine *m, uint64_t peer, const struct notice *in);

#endif
