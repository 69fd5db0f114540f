/* SPDX-License-Identifier: Apache-2.0
 * If a price does not tell a model's longest answer, the edge guesses it (edge/money/limit.h), and
 * many small servers refuse that guess. This remembers the lower bound that then passed, so that
 * later non-streaming calls need no refused try. A stream can often do without a bound instead.
 *
 * A client can provoke a refusal, so it counts only for that key and model. Its cause may be the
 * context window, so it says nothing of shorter requests. Temporary errors are not remembered.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_FAILOVER_BOUND_MEMORY_H
#define HOLDFAST_EDGE_EXCHANGE_FAILOVER_BOUND_MEMORY_H

#include "edge/exchange/step.h"

/* The target has served the call after it was amended. */
void exchange_remember_bound(const struct edge_exchange *x);
/* Returns the bound that the call's first try at this target must not exceed, or 0. */
int64_t exchange_recall_bound(const struct edge_exchange *x);

#endif
