/* SPDX-License-Identifier: Apache-2.0
 * Keeps the cluster at or above the floor (proto/wire/level.h). The server calls this file, and the
 * simulators do not, because they run the node at every level.
 *
 * Below the floor, a node answers only status requests, and gets the level raised:
 *
 *   as the leader   It raises the level once every node that it hears knows the floor. If one does
 *                   not, that node gets the leadership, because it can still serve its own edges.
 *   as a follower   If it has caught up, and its leader knows the floor but does not raise the level,
 *                   it starts an election. The previous release raises only to its own floor.
 *
 * A client from before the floor may only end or extend its holds. It is answered like a direct
 * client, in version 1. A direct client sends commands, but no queries.
 */
#ifndef HOLDFAST_LEDGER_NODE_FLOOR_H
#define HOLDFAST_LEDGER_NODE_FLOOR_H

#include "ledger/node/node.h"

/* Zero-initialise this struct. */
struct floor {
    uint64_t raise_ms;    /* This leader proposes no raise before this time. */
    uint64_t election_ms; /* When this follower starts an election; 0: none is planned. */
    unsigned elections;   /* Each election that it has started doubles the wait for the next one. */
};

void floor_turn(struct floor *f, struct node *n);

/* Returns why the request must not reach the node. PROTO_REPLY_bad_frame means that the client is
 * too old. If it returns NULL, it has marked the commands that the node must refuse. */
const struct request_refusal *floor_screen(const struct node *n, struct request *r);

#endif
