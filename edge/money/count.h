/* SPDX-License-Identifier: Apache-2.0
 * What providers have counted of a call's input. A count shows the prompt to the provider, so the
 * machine (machine.h) asks for one only while the call has a hold:
 *
 *   before the call   A small hold comes first, the "count hold". After the count, that hold is
 *                     released, and the call is sized and reserved again.
 *   beside the call   Its client has left, or its hold cannot grow, and no input is reported.
 *   after the call    The charge would have to estimate the input.
 *
 * A call asks each target once.
 */
#ifndef HOLDFAST_EDGE_MONEY_COUNT_H
#define HOLDFAST_EDGE_MONEY_COUNT_H

#include "edge/money/answer.h"

enum {
    EDGE_COUNTS_MAX = 4,    /* A call's further targets are not asked for a count. */
    EDGE_COUNT_LEAST = 1024 /* Above so many input tokens, a call that was sent is counted. */
};

struct edge_counts {
    struct edge_target_count {
        uint64_t target; /* See edge_target_mark. */
        int64_t tokens;  /* This includes the margin. 0: the count has failed, or is under way. */
        int64_t body_bytes; /* The call had so many at that time. */
    } asked[EDGE_COUNTS_MAX];
    unsigned n;
    bool under_way;
};

/* Returns a number that stands for a route and its model. */
uint64_t edge_target_mark(const struct edge_route *route, const char *model);

/* Returns what the call's present target has counted. */
struct edge_count edge_counts_of(const struct edge_counts *counts, const struct edge_route *route,
                                 const struct edge_call *call);
/* Notes that the try's target is asked. */
void edge_counts_begin(struct edge_counts *counts, const struct edge_try *t);
/* Takes that target's answer. */
void edge_counts_take(struct edge_counts *counts, int64_t tokens);

/* Returns whether the call's own API has a counter, whose count is all of the call's input. */
bool edge_count_tells_all(const struct edge_try *t);
/* Returns whether a count would tell more about a call that was sent. */
bool edge_count_is_wanted(const struct edge_try *t, const struct edge_answer *a);

#endif
