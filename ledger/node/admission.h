/* SPDX-License-Identifier: Apache-2.0
 * What a leader refuses instead of proposing it. Whether a command may run at all is decided by the
 * state machine, once it is in the log. The reasons of node_admit differ between nodes and moments
 * (a full disk, a node that is not heard), or are not in the command (the sender's version). So they
 * must not become a result in the log.
 */
#ifndef HOLDFAST_LEDGER_NODE_ADMISSION_H
#define HOLDFAST_LEDGER_NODE_ADMISSION_H

#include "ledger/node/request.h"
#include "proto/message/codes.h"

struct node;

/* As struct intake_calls.admit; ctx: the node. *reason lives until the next call. */
enum proto_code node_admit(void *ctx, const struct request_command *c, const char **reason);
/* Returns whether this node or a peer hears the majority of a cluster that this one has replaced. A
 * leader then refuses new holds. */
bool node_yields(const struct node *n);
/* The level that a new cluster starts at: the highest that this node and those it hears know. */
uint32_t node_first_level(const struct node *n);
/* As struct intake_calls.refuses. */
bool node_refuses(void *ctx, const struct request_command *c, struct proto_writer *w);

#endif
