/* SPDX-License-Identifier: Apache-2.0
 * How far the edge reads a stream whose client has left. A provider bills what it has made, whoever
 * still listens, and tells the sum only at the end. An estimate in its place is too high, but reading
 * on raises the bill. So the edge reads on until that has cost as much as the estimate would have
 * overcharged. It also reads on where an estimate would be a guess. With the provider's count, an
 * estimate is near the cost of a cache miss, so the edge reads far less.
 */
#ifndef HOLDFAST_EDGE_MONEY_READ_ON_H
#define HOLDFAST_EDGE_MONEY_READ_ON_H

#include "edge/money/answer.h"

/* The stream is closed when it has passed all three figures. All zeros: it is read to its end. */
struct edge_reading {
    uint64_t until_ms;
    int64_t likely, at_most; /* Tokens of output, as edge/cost/output.h counts them. */
};

/* Returns false if the stream is not worth reading at all. */
bool edge_reading_plan(const struct edge_try *t, const struct edge_answer *a,
                       struct edge_reading *r);
bool edge_reading_is_over(const struct edge_reading *r, const struct edge_bound *b,
                          const struct edge_answer *a);

#endif
