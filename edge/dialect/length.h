/* SPDX-License-Identifier: Apache-2.0
 * How a provider says that an answer has reached its output bound, and how to take that out of a
 * stream. `data` is always that of an event in the dialect's API, or a whole answer. Pure.
 */
#ifndef HOLDFAST_EDGE_DIALECT_LENGTH_H
#define HOLDFAST_EDGE_DIALECT_LENGTH_H

#include "edge/dialect/dialect.h"

bool edge_says_at_bound(const struct edge_dialect *dialect, struct proto_str data);
/* Returns whether the event only tells that the stream is complete, such as [DONE]. */
bool edge_is_end_mark(const struct edge_dialect *dialect, struct proto_str data);

/* An event that no longer says that its answer has ended. Zero-initialise it, and close `data`. */
struct edge_unended {
    struct base_buf data; /* It keeps the text and the usage. Empty: the event must be dropped. */
    uint64_t choices;     /* Bit n: the reason of the choice with index n was removed. */
};

/* Removes the reason that names the bound, or any reason if `any` is set. Returns false if the event
 * has no such reason. */
bool edge_length_remove(const struct edge_dialect *dialect, struct proto_str data, bool any,
                        struct edge_unended *out);
/* Appends an event that ends these choices at their bound after all. It takes fields such as `id`
 * from `data`, which is another event of the stream. False: memory has run out. */
bool edge_length_restore(const struct edge_dialect *dialect, struct proto_str data,
                         uint64_t choices, struct base_buf *out);

#endif
