/* SPDX-License-Identifier: Apache-2.0
 * Tells whether a worker of this edge is at its connection limit: calls use all its connections, or
 * it turns clients away. Idle connections do not count, because they make room. The reporter calls
 * this on its worker's thread, and the other workers' figures come from their gauges.
 */
#ifndef HOLDFAST_EDGE_REPORT_FULLNESS_H
#define HOLDFAST_EDGE_REPORT_FULLNESS_H

#include "edge/exchange/context.h"
#include "proto/message/attention.h"

/* The line stays so long after the edge was last full. One short burst thus sends no alert. */
enum { EDGE_FULL_LISTED_MS = 15000 };

/* Zero-initialise this struct. */
struct edge_fullness {
    uint64_t turned_away; /* connections, over all workers, at the last look */
    uint64_t until_ms;    /* The line is listed until then. */
};

/* Looks at the workers, and adds the line `full_edge` if it applies to the edge `name`. */
void edge_fullness_list(struct attention_list *list, struct edge_fullness *f,
                        const struct edge_context *ctx, const char *name);

#endif
