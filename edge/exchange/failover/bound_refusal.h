/* SPDX-License-Identifier: Apache-2.0
 * Recognises the errors with which providers refuse a raised output bound (edge/money/hold.h).
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_FAILOVER_BOUND_REFUSAL_H
#define HOLDFAST_EDGE_EXCHANGE_FAILOVER_BOUND_REFUSAL_H

#include "edge/exchange/step.h"

/* Returns whether the provider's error refuses the raised bound, where the default may pass.
 * may_retry: another target could get the call. */
bool exchange_refuses_raised_bound(const struct edge_exchange *x, int status, const char *words,
                                   bool may_retry);
/* Returns whether an error without a known cause may be due to a raised bound that is a guess. */
bool exchange_doubts_raised_bound(const struct edge_exchange *x, int status, const char *words);
/* Returns whether the error blames the bound or the window, and not a quota or a balance. */
bool exchange_finds_bound_too_high(const struct edge_exchange *x, int status, const char *words);

#endif
