/* SPDX-License-Identifier: Apache-2.0
 * The input of a call with hosted tools. Each tool adds a round, in which the model reads all again:
 * the request, what the tools have found, and its own output. Pure.
 */
#ifndef HOLDFAST_EDGE_DIALECT_ROUNDS_H
#define HOLDFAST_EDGE_DIALECT_ROUNDS_H

#include <stdint.h>
#include <sys/param.h>

/* The most tokens of each part. */
struct edge_round_sizes {
    int64_t request;
    int64_t found;   /* By one tool. */
    int64_t written; /* By the model in one round. */
    int64_t window;  /* What the model can read at once. 0: that is not known. */
};

/* Returns the input of the first round and of `more` rounds, if the call writes `output` tokens. */
static inline int64_t edge_rounds_input(const struct edge_round_sizes *s, int64_t more,
                                        int64_t output)
{
    int64_t sum = s->request;
    for (int64_t i = 1; i <= more; i++) {
        const int64_t next = s->request + i * s->found + MIN(i * s->written, output);
        sum += s->window > 0 ? MIN(next, s->window) : next;
    }
    return sum;
}

#endif
