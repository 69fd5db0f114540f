/* SPDX-License-Identifier: Apache-2.0
 * Keeps nodes apart that were migrated from different logs. Each node of the old release b675346 is
 * migrated separately (ledger/core/migration.h). If two logs ended at different entries, they now
 * hold different entries with the same index and term. That breaks an invariant of Raft, so such
 * nodes drop each other's messages.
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
/* Returns false, and logs the reason, if the peer's message must be dropped because its migration
 * differs from ours. A joining node also learns here where the old release's entries end. */
bool lineage_accepts(struct core_machine *m, uint64_t peer, const struct notice *in);

#endif
