/* SPDX-License-Identifier: Apache-2.0
 * Habits are what an edge has learnt about one model at one provider: which request fields
 * the model refuses, and whether its answers exceed the requested limit on output tokens. If the
 * answers exceed that limit, the edge holds money for extra tokens on later calls.
 *
 * All organisations share the habits. One client must not be able to inflate everyone's holds
 * without bound. So the calls of one API key can add at most EDGE_ALLOWANCE_TOKENS extra tokens per
 * answer to the holds of other API keys. All times come from the event loop's clock.
 */
#ifndef HOLDFAST_EDGE_COST_HABITS_H
#define HOLDFAST_EDGE_COST_HABITS_H

#include "edge/dialect/dialect.h"

enum {
    /* After this many milliseconds, the edge forgets that a model has exceeded its output limit.
     * A refusal of the request field stream_options is remembered for the same time. */
    EDGE_HABITS_MS = 3600000,
    /* This is the capacity of `callers`, which lists the API keys that recently got an answer
     * longer than its output limit. */
    EDGE_HABITS_CALLERS = 16,
};

/* The habits start as all zeros, which means that nothing is known. */
struct edge_habits {
    struct edge_amends amends;
    uint64_t no_report_until_ms;
    /* `excess` is the largest number of tokens by which a recent answer has exceeded its output
     * limit. */
    int64_t excess;
    uint64_t excess_until_ms;
    uint64_t callers[EDGE_HABITS_CALLERS];
    unsigned next_caller;
};

/* Returns the changes that a new request needs, so that the provider does not refuse it. */
struct edge_amends edge_habits_amends(const struct edge_habits *h, uint64_t now_ms);
/* Records that the provider refused a request, and then accepted it after the edge had made the
 * changes in `amends`. */
void edge_habits_served(struct edge_habits *h, const struct edge_amends *amends, uint64_t now_ms);

/* Records that an answer exceeded its output limit by `excess` tokens. `caller` identifies the API
 * key, and must not be 0. */
void edge_habits_overran(struct edge_habits *h, uint64_t caller, int64_t excess, uint64_t now_ms);
/* Returns how many extra output tokens a hold must cover for each answer, in case the model exceeds
 * its output limit. `caller` identifies the API key that makes the call. */
int64_t edge_habits_allowance(const struct edge_habits *h, uint64_t caller, uint64_t now_ms);

#endif
