/* SPDX-License-Identifier: Apache-2.0
 * Writes the charge into the answer's `usage.cost`, for a client that has asked for that.
 *
 * The charge is known only after the settle. So a stream's last event with a usage waits for it, with
 * the events behind it. More text, or a later usage, shows that it was not the last one.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_REPLY_USAGE_COST_H
#define HOLDFAST_EDGE_EXCHANGE_REPLY_USAGE_COST_H

#include "proto/base/buf.h"

#include <stdint.h>

struct edge_exchange;

struct exchange_tail {
    struct base_buf events;
    int64_t text_bytes; /* The meter had so many when the first of them came. */
};

/* Takes the events that must wait out of `out`, and writes those that need wait no longer. Returns
 * what http_write has returned for those, or 0. */
size_t exchange_keep_tail(struct edge_exchange *x, struct base_buf *out);
/* Puts the cost into the answer, or writes the waiting events with it. "" becomes null. */
void exchange_tell_cost(struct edge_exchange *x, const char *cost);

#endif
