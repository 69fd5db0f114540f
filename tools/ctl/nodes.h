/* SPDX-License-Identifier: Apache-2.0
 * The status of every node of cluster.conf, and of nodes that have joined since it was written. All
 * are asked at once.
 */
#ifndef HOLDFAST_TOOLS_CTL_NODES_H
#define HOLDFAST_TOOLS_CTL_NODES_H

#include "proto/status/survey.h"
#include "tools/ctl/ctl.h"

/* Fills nodes in the order of c->ledger.cluster. That list is rewritten: it gets the current nodes
 * with their client addresses, and no peer addresses. */
int ctl_nodes_ask(struct ctl *c, struct survey_node nodes[LEDGER_NODES_MAX], unsigned timeout_ms);
/* The end of a message: how to start the node of a ledger of one, if it is down. Else "". */
const char *ctl_nodes_start_hint(const struct ctl *c, const struct survey_node *nodes);
/* If the node on this machine is retired, adds the lines about the nodes that must stay off. Call it
 * before survey_lines, which would advise to start or replace them. */
void ctl_nodes_add_retired(const struct ctl *c, const struct survey_node *nodes,
                           struct attention_list *list);

#endif
