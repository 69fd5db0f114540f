/* SPDX-License-Identifier: Apache-2.0
 * The edges whose reports have ended without a sign-off. They are only listed: they count for no
 * line, alert or verdict, and take no slot of a running edge. A node knows only those that it has
 * lost while it was the leader.
 *
 * Bound: LOST_EDGES_MAX. A further one replaces the oldest.
 */
#ifndef HOLDFAST_LEDGER_ATTENTION_LOST_EDGES_H
#define HOLDFAST_LEDGER_ATTENTION_LOST_EDGES_H

#include "proto/message/edges.h"

enum { LOST_EDGES_MAX = 64, LOST_EDGE_KEPT_HOURS = 6 };

struct lost_edge {
    char name[PROTO_NAME_MAX + 1], build[PROTO_NAME_MAX + 1];
    int64_t seen_us; /* The time of its last report, */
    uint64_t got_ms; /* and the same on the monotonic clock. */
};

/* The edge that was lost first comes first. All zero is the empty list. */
struct lost_edges {
    struct lost_edge of[LOST_EDGES_MAX];
    unsigned n;
};

/* Adds the edge whose last report came at got_ms. */
void lost_edges_add(struct lost_edges *lost, const struct proto_edge_row *report, uint64_t got_ms);
/* Removes the edge with this name, if there is one. */
void lost_edges_forget(struct lost_edges *lost, struct proto_str name);
void lost_edges_age(struct lost_edges *lost, uint64_t mono_ms);
/* Returns edge i. Its texts are valid until the list changes. */
struct proto_edge_row lost_edges_row(const struct lost_edges *lost, unsigned i);

#endif
