/* SPDX-License-Identifier: Apache-2.0
 * Each node of b675346 is migrated on its own (ledger/core/migration.h). Two nodes whose logs ended
 * at different entries then have different entries of the same index and term. Consensus must not
 * see that, so they drop each other's messages.
 *
 * A majority with the same migration had the same log. So it has every entry that was committed,
 * and could have elected one of its nodes, which would have committed the rest.
 */
#ifndef HOLDFAST_LEDGER_NODE_LINEAGE_H
#define HOLDFAST_LEDGER_NODE_LINEAGE_H

#include "ledger/core/core.h"
#include "ledger/raft/notice.h"

void lineage_tell(const struct core_machine *m, struct notice *out);
/* False: the message is to be dropped; the log says why. A node that joins learns here where the
 * entries of b675346 end. */
bool lineage_accepts(struct core_machine *m, uint64_t peer, const struct notice *in);

#endif
