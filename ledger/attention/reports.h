/* SPDX-License-Identifier: Apache-2.0
 * The latest report of each edge (proto/message/edges.h), in the leader's memory.
 *
 * Bound: PROTO_EDGES_MAX reports. Further edges are refused until one report is dropped.
 */
#ifndef HOLDFAST_LEDGER_ATTENTION_REPORTS_H
#define HOLDFAST_LEDGER_ATTENTION_REPORTS_H

#include "ledger/attention/lost_edges.h"
#include "proto/message/codes.h"
#include "proto/message/edges.h"

struct kept_report {
    uint64_t got_ms;
    struct proto_edge_row row; /* Its texts point into `bytes`. */
    char bytes[];
};

/* An edge keeps its slot, so that the pages of a list fit together. NULL is a free slot. */
struct reports {
    struct kept_report *slots[PROTO_EDGES_MAX];
    struct lost_edges lost;
};

/* Takes an encoded report. Returns OK, MALFORMED or QUOTA_EXCEEDED. */
enum proto_code reports_put(struct reports *r, struct proto_str report, uint64_t mono_ms,
                            int64_t wall_us);
/* Marks the edges that have become silent, and drops old reports. Unless such a report was a
 * sign-off, its edge is then lost. */
void reports_age(struct reports *r, uint64_t mono_ms);
/* Returns the edge in this slot, or NULL if there is none that is listed. */
const struct proto_edge_row *reports_edge(const struct reports *r, unsigned slot);
void reports_close(struct reports *r);

#endif
