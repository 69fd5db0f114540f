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
 *
 * A node refuses the notice if its cluster has worked ever since before the successor was made
 * (ledger/node/tenure.h), because it may have charges that the successor lacks. Its gossip then says
 * so, and the successor takes no new holds while it hears that. Both have the fault `two_ledgers`,
 * until the operator stops one of them.
 */
#ifndef HOLDFAST_LEDGER_SERVER_RETIREMENT_H
#define HOLDFAST_LEDGER_SERVER_RETIREMENT_H

#include "ledger/node/faults.h"
#include "proto/client/gossip.h"

enum {
    /* A fault outlasts the last contact by this long, because an alert needs TROUBLE_LASTS_S. */
    RETIREMENT_FAULT_S = 180,
    /* A node obeys a notice after this long. If it has just started, it first needs the tenure from
     * its peers. */
    RETIREMENT_WAIT_S = 3,
    /* The successor takes holds again when it has heard no refusal for this long. */
    RETIREMENT_YIELD_S = 5,
    RETIREMENT_TEXT_MAX = 2 * PROTO_NAME_MAX,
};

/* Zero-initialise this struct. Its times are in base_mono_ms. */
struct retirement {
    uint64_t look_ms; /* when retirement_turn works next */
    struct gossip_tenure tenure;
    /* The last node of a former cluster that has called this one. */
    struct {
        uint32_t id;
        struct proto_uuid cluster;
        uint64_t fault_until_ms, yield_until_ms;
    } caller;
    /* The last notice from the machine of a member. */
    struct {
        uint64_t id;
        int64_t alive_us; /* The real member had last answered then, by the wall clock. */
        struct proto_uuid successor;
        char cause[RETIREMENT_TEXT_MAX];
        uint64_t obey_ms; /* This node retires then; 0: it does not. */
        uint64_t fault_until_ms;
    } told;
};

struct server;

/* Call this in each turn of the loop, before gossip is sent. */
void retirement_turn(struct server *s);
void retirement_faults(const struct server *s, struct faults *f);

/* ---- in the new cluster ---- */

/* Returns the notice if the request is the gossip of a former cluster's node, or else NULL. */
struct net_frame *retirement_tell(struct server *s, const struct net_frame *request);
/* The Raft messages of an old machine that has not retired keep the fault up. */
void retirement_on_message(struct server *s, const void *bytes, size_t n);

/* ---- in the old cluster ---- */

/* As peers_config.on_answer. */
bool retirement_on_answer(void *ctx, uint64_t id, const char *address, const struct net_frame *f);
/* Takes the tenure from a believed message of this cluster. */
void retirement_on_gossip(struct server *s, const struct gossip_message *m);
/* Returns whether the node is about to retire. It must take no message of Raft then, so that old
 * machines commit nothing meanwhile. */
bool retirement_is_pending(const struct server *s);
/* Fails the node if its data directory is marked as retired. */
__attribute__((warn_unused_result)) int retirement_refuse_start(struct server *s);

#endif
