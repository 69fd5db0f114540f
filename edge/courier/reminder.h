/* SPDX-License-Identifier: Apache-2.0
 * Decides when the channels are warned of a certificate that expires. It knows this edge's
 * certificates, and asks the nodes for theirs and their clients'. It runs on the courier's thread.
 */
#ifndef HOLDFAST_EDGE_COURIER_REMINDER_H
#define HOLDFAST_EDGE_COURIER_REMINDER_H

#include "proto/client/client.h"
#include "proto/net/expiry.h"

#include <pthread.h>

enum { REMINDER_DAYS = 7 }; /* between two alerts */

struct reminder {
    pthread_mutex_t mutex; /* guards `own` */
    struct net_expiry own, of_nodes, listed;
    uint64_t ask_ms, due_ms;
};

void reminder_init(struct reminder *r);
/* Any thread. */
void reminder_set_own(struct reminder *r, const struct net_expiry *own);
/* Takes a warning from the leader's list, which also covers the ports of other edges. Empty: none. */
void reminder_set_listed(struct reminder *r, struct proto_str warning);
/* Asks the nodes every NET_EXPIRY_LOOK_MS. */
void reminder_tick(struct reminder *r, struct ledger_client *ledger, uint64_t now_ms);
/* Returns the warning to send; all zero: none. */
struct net_expiry reminder_due(struct reminder *r, uint64_t now_ms);
/* The ledger has taken the warning. */
void reminder_sent(struct reminder *r, uint64_t now_ms);

#endif
