/* SPDX-License-Identifier: Apache-2.0
 * Asks the other nodes over the network, for seed_node(): one blocking connection to the peer port
 * of each, with this node's own certificate. One thread.
 */
#ifndef HOLDFAST_LEDGER_COPY_SEED_CLIENT_H
#define HOLDFAST_LEDGER_COPY_SEED_CLIENT_H

#include "ledger/copy/seed_node.h"
#include "ledger/node/config.h"

#include <stdatomic.h>

struct net_blocking_client;

struct seed_client {
    struct net_revoked *revoked;
    uint64_t node[LEDGER_NODES_MAX]; /* of cluster.conf and of the roster */
    struct net_blocking_client *connection[LEDGER_NODES_MAX];
    unsigned n;
    struct net_frame *reply; /* the last answer, whose views point into it */
};

/* Connects nowhere yet. Must be closed, also after a failure. */
__attribute__((warn_unused_result)) int
seed_client_open(struct seed_client *c, const struct node_config *config, struct store_why *why);
/* The same for a backup, which also asks this node. */
__attribute__((warn_unused_result)) int seed_client_open_all(struct seed_client *c,
                                                             const struct node_config *config,
                                                             struct store_why *why);
/* Returns the incarnation for a seeded directory: the time in seconds, or more if the machine before
 * it had a clock that was ahead of ours (proto/client/roster.h). */
uint64_t seed_client_incarnation(struct seed_client *c, const struct node_config *config);
/* Once another thread has set *flag, every question fails without waiting for its answer. */
void seed_client_cancel_by(struct seed_client *c, const atomic_bool *flag);
void seed_client_close(struct seed_client *c);
struct seed_link seed_client_link(struct seed_client *c);

#endif
