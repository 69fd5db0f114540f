/* SPDX-License-Identifier: Apache-2.0
 * Stops the nodes of a former cluster (proto/client/former.h), because two ledgers would spend each
 * budget twice. Loop thread.
 *
 * A node begins each connection to a peer with gossip. If that gossip has a former UUID, the answer
 * is a *notice* of retirement. The old node then writes DATA/RETIRED and ends. It does not start
 * again while that file exists. The node that was called has the fault `old_nodes` for a while.
 *
 * A notice is only ever an answer, and nobody passes it on. So it comes from an address that the
 * old node has dialled, with the certificate of the node that it expects there. That node must be a
 * member, and must not have moved since. A rehearsal on a spare, removed or replaced machine
 * therefore retires nobody. Nor does one that takes the address of a member which the old node has
 * heard since that restore. To forge a notice takes a member's key, which can also forge votes.
 */
#ifndef HOLDFAST_LEDGER_SERVER_RETIREMENT_H
#define HOLDFAST_LEDGER_SERVER_RETIREMENT_H

#include "ledger/node/faults.h"
#include "proto/net/frame.h"

/* The fault outlasts the last call by this long. An old node calls only once before it ends, and an
 * alert needs TROUBLE_LASTS_S. */
enum { RETIREMENT_FAULT_S = 180 };

struct server;

/* ---- in the new cluster ---- */

/* Returns the notice if the request is the gossip of a former cluster's node, or else NULL. */
struct net_frame *retirement_tell(struct server *s, const struct net_frame *request);
/* Nodes of older releases ignore a notice, so their messages of Raft keep the fault up. */
void retirement_on_message(struct server *s, const void *bytes, size_t n);
void retirement_faults(const struct server *s, struct faults *f);

/* ---- in the old cluster ---- */

/* As peers_config.on_answer. */
void retirement_on_answer(void *ctx, uint64_t id, const char *address, const struct net_frame *f);
/* Fails the node if its data directory is marked as retired. */
__attribute__((warn_unused_result)) int retirement_refuse_start(struct server *s);

#endif
