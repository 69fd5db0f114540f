/* SPDX-License-Identifier: Apache-2.0
 * What a charged try shows about later calls: what they hold, and how they are estimated. This is
 * the only writer of t->billed, and of the figures in t->profiles.
 */
#ifndef HOLDFAST_EDGE_MONEY_LEARN_H
#define HOLDFAST_EDGE_MONEY_LEARN_H

#include "edge/money/answer.h"

/* A number of tokens that the provider has exceeded. `bound` is 0 if it has not. */
struct edge_excess_tokens {
    int64_t tokens, bound;
};

/* What the operator should be told. */
struct edge_findings {
    bool reported;            /* The report was one of this model's own answer. */
    bool priority_by_default; /* It has shown that tier to be the provider's default (tier.h). */
    struct edge_excess_tokens above_billed, above_count, above_output;
};

/* `s` is the try's charge. */
struct edge_findings edge_learn(const struct edge_try *t, const struct edge_answer *a,
                                const struct proto_settle *s);
/* A stream at OpenRouter has named its host, or has begun without one. `b` is the try's bound. */
void edge_learn_host(const struct edge_try *t, struct edge_bound *b, bool cancels);

#endif
