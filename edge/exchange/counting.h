/* SPDX-License-Identifier: Apache-2.0
 * Shows the forwarded body to the target's counter (reserve/count.h), when the machine asks for that
 * (edge/money/count.h). While a count is under way, x->counter.on_reply comes once.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_COUNTING_H
#define HOLDFAST_EDGE_EXCHANGE_COUNTING_H

#include "edge/exchange/step.h"

/* The step of EX_COUNT, before the call. */
enum exchange_state exchange_count(struct edge_exchange *x);
/* Asks a busy counter again, after its pause. */
enum exchange_state exchange_count_again(struct edge_exchange *x);
/* Starts the count of a call that was sent. Returns whether it is under way. */
bool exchange_count_late(struct edge_exchange *x);
/* Returns when a charge that begins to wait for its count goes on without it. 0: the count keeps its
 * own deadline. */
uint64_t exchange_count_due_ms(const struct edge_exchange *x);

#endif
