/* SPDX-License-Identifier: Apache-2.0
 * Habits are what a worker has learnt about one model on one route: which request fields it
 * refuses, and whether it exceeds its output limit. All organisations share the habits, so the
 * calls of one API key may raise the holds of other API keys by at most EDGE_ALLOWANCE_TOKENS.
 * Times come from the loop's clock.
 */
#ifndef HOLDFAST_EDGE_COST_HABITS_H
#define HOLDFAST_EDGE_COST_HABITS_H

#include "edge/dialect/dialect.h"

enum {
    /* An exceeded output limit, or a refusal of stream_options, is remembered this long. */
    EDGE_HABITS_MS = 3600000,
    /* This is the capacity of `callers`, which lists the API keys that recently got an answer
     * longer than its output limit. */
    EDGE_HABITS_CALLERS = 16,
};

/* The habits start as all zeros, which means that nothing is known. */
struct edge_habits {
    struct edge_amends amends;
    uint64_t no_report_until_ms;
    int64_t excess; /* No answer has exceeded its output limit by more tokens than this. */
    uint64_t excess_until_ms;
    uint64_t callers[EDGE_HABITS_CALLERS];
    unsigned next_caller;
};

/* Returns the changes that a new request needs, so that the provider does not refuse it. */
struct edge_amends edge_habits_amends(const struct edge_habits *h, uint64_t now_ms);
/* Records that the provider refused a request, and then served it with these changes. */
void edge_habits_served(struct edge_habits *h, const struct edge_amends *amends, uint64_t now_ms);

/* Records that an answer exceeded its output limit by `excess` tokens. `caller` identifies the API
 * key, and must not be 0. */
void edge_habits_overran(struct edge_habits *h, uint64_t caller, int64_t excess, uint64_t now_ms);
/* Returns how many tokens to hold beyond the output limit, for each answer to the API key
 * `caller`. */
int64_t edge_habits_allowance(const struct edge_habits *h, uint64_t caller, uint64_t now_ms);

#endif
