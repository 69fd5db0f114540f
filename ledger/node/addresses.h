/* SPDX-License-Identifier: Apache-2.0
 * Where the client ports of the other nodes are. Each node tells with its messages (notice.h), so a
 * node that joined after our cluster.conf was written is known, too. Edges and tools learn it here.
 */
#ifndef HOLDFAST_LEDGER_NODE_ADDRESSES_H
#define HOLDFAST_LEDGER_NODE_ADDRESSES_H

#include "ledger/raft/pump.h"
#include "proto/client/roster.h"

struct addresses {
    struct {
        uint64_t node;
        char client[PROTO_NAME_MAX + 1];
    } of[PUMP_SERVERS_MAX];
    unsigned next; /* the place that a new node takes */
    struct roster roster; /* The host keeps it current. */
};

/* Returns false if the node has moved away from the machine with this client address. The messages
 * of such a machine must be dropped, or its node would have two votes. */
bool addresses_accept(const struct addresses *a, uint64_t node, struct proto_str client);
void addresses_heard(struct addresses *a, uint64_t node, struct proto_str client);
const char *addresses_client(const struct addresses *a, uint64_t node); /* "": it did not tell */

#endif
