/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/batch/poller/counts.h"

#include <stdatomic.h>

static _Atomic int64_t ends[POLLER_END_COUNT], stuck;
static atomic_bool troubled;

void poller_count_end(enum poller_end end)
{
    ends[end]++;
}

void poller_count_stuck(void)
{
    stuck++;
}

void poller_count_trouble(bool has_trouble)
{
    troubled = has_trouble;
}

bool poller_has_trouble(void)
{
    return troubled;
}

void poller_counts_put(struct metrics_text *t)
{
    static const char polls[] = "holdfast_edge_batch_polls_total";
    metrics_family(t, polls, METRICS_COUNTER, "Polls of batches, by their end.");
#define X(name)                                                                                    \
    metrics_sample(t, polls, (struct metrics_label[]){{"end", #name}, {NULL, NULL}},               \
                   ends[POLLER_##name]);
    POLLER_ENDS(X)
#undef X
    metrics_one(t, "holdfast_edge_batch_stuck_polls_total", METRICS_COUNTER,
                "Polls that left a batch unsettled although it is more than 26 hours old.", stuck);
    metrics_one(t, "holdfast_edge_batch_poller_unavailable", METRICS_GAUGE,
                "1 while the ledger does not let this edge settle batches.", troubled);
}
