/* SPDX-License-Identifier: Apache-2.0
 * Commands about the cluster itself. Only the operator may send them. The machine checks them,
 * writes the audit trail, sets the feature level, and keeps the last change of members. The leader
 * carries out changes of leadership and members once the entry is applied (ledger/node/members.h).
 */
#ifndef HOLDFAST_LEDGER_CORE_CLUSTER_H
#define HOLDFAST_LEDGER_CORE_CLUSTER_H

#include "ledger/core/state.h"

/* Whether the kind and all fields of a decoded command exist at the feature level in force. */
bool core_level_allows(const struct core_machine *m, const struct proto_command *c);
/* Fails the machine if this program does not know the level. 0, or the final code. */
int core_level_check(struct core_machine *m, uint32_t level);

#endif
