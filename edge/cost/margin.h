/* SPDX-License-Identifier: Apache-2.0
 * A provider may bill more than the edge has expected: more input than a count or an earlier bill
 * has shown, more queries of grounding, or a more expensive host. The later calls of that root key
 * on that route then hold a margin on top, which is twice the largest such excess of the last hour.
 */
#ifndef HOLDFAST_EDGE_COST_MARGIN_H
#define HOLDFAST_EDGE_COST_MARGIN_H

#include <stdint.h>

enum { EDGE_MARGIN_MS = 3600000 };

/* All zeros mean that there was no excess. */
struct edge_margin {
    struct edge_excess {
        int64_t nanos;
        uint64_t until_ms;
    } largest, later; /* `later` is the largest one since `largest`, and succeeds it. */
};

void edge_margin_note(struct edge_margin *m, int64_t excess_nanos, uint64_t now_ms);
int64_t edge_margin_nanos(const struct edge_margin *m, uint64_t now_ms);

#endif
