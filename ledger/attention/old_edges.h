/* SPDX-License-Identifier: Apache-2.0
 * Finds the edges that do not know the strict ceiling (proto/message/ceiling.h). Most of them tell
 * their version in their reports. Those before version 0.14.0 send no report, but each of them asks
 * the leader for the version of the prices every five seconds. So they are known by their address.
 *
 * Bound: ATTENTION_PER_KIND addresses. A further one replaces the one that was heard longest ago.
 */
#ifndef HOLDFAST_LEDGER_ATTENTION_OLD_EDGES_H
#define HOLDFAST_LEDGER_ATTENTION_OLD_EDGES_H

#include "ledger/attention/reports.h"
#include "proto/message/attention.h"

/* The edges that send no report. All zero is the empty list. */
struct old_edges {
    struct old_edge {
        char address[PROTO_NAME_MAX + 1];
        uint64_t heard_ms;
    } of[ATTENTION_PER_KIND];
};

/* An edge that sends no report has called from this address. */
void old_edges_note(struct old_edges *o, struct proto_str address, uint64_t mono_ms);
/* Adds a line for each old edge that runs. */
void old_edges_add(struct attention_list *list, const struct old_edges *o,
                   const struct reports *reports, uint64_t mono_ms);
/* Returns whether an old edge runs. `reason` then names those edges, and says what to do. */
bool old_edges_refuse(const struct old_edges *o, const struct reports *reports, uint64_t mono_ms,
                      char reason[PROTO_REASON_MAX]);

#endif
