/* SPDX-License-Identifier: Apache-2.0
 * Judges the providers by the reports of all edges, and keeps the verdicts that the ledger has yet
 * to hear (ledger/core/outage.h). They travel with the lease. It runs on the courier's thread.
 */
#ifndef HOLDFAST_EDGE_COURIER_OUTAGES_H
#define HOLDFAST_EDGE_COURIER_OUTAGES_H

#include "proto/client/client.h"
#include "proto/status/health.h"

struct outage {
    char provider[PROTO_NAME_MAX + 1], cause[PROTO_NAME_MAX];
    enum proto_outage_state verdict, sent, told; /* `told`: the ledger has confirmed it */
    uint64_t seen_ms;                            /* when an edge last reported the provider */
};

/* It begins all zero. */
struct outages {
    struct outage of[PROTO_HEALTH_PROVIDERS];
    unsigned n;
    bool urgent;  /* A verdict should not wait until the lease is renewed. */
    bool reading; /* A page of reports is under way. */
    uint64_t after, read_ms;
    uint64_t edges; /* It stands for the set of edges in `health`. */
    uint64_t edges_before;
    struct proto_health health;
};

/* Reads the reports when that is due. Call it only while the courier is on duty. */
void outages_tick(struct outages *o, struct ledger_client *ledger, uint64_t now_ms);
/* Returns true if there is a verdict that the ledger has not confirmed. */
bool outages_untold(const struct outages *o);
/* Adds new verdicts to a request for the lease. */
void outages_tell(struct outages *o, struct proto_outbox_lease *lease);
/* The ledger has granted that request. */
void outages_told(struct outages *o);
/* It has refused the request. Another courier may change what the ledger knows. */
void outages_forget(struct outages *o);

#endif
