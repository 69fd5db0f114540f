/* SPDX-License-Identifier: Apache-2.0
 * Keeps the error of the first target that has failed. A fallback may refuse a request that is right
 * for that target. The client then gets the kept error, because it would not retry the refusal.
 *
 * This header is private to edge/exchange.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_FAILOVER_OUTAGE_H
#define HOLDFAST_EDGE_EXCHANGE_FAILOVER_OUTAGE_H

#include "edge/exchange/step.h"

struct exchange_outage;

/* Keeps x->plan.failure and the provider's error, unless an earlier one is kept. */
void exchange_keep_outage(struct edge_exchange *x);
/* Returns whether another target than the present one has had an outage in this call. */
bool exchange_follows_outage(const struct edge_exchange *x);
/* Makes the kept error the call's answer, if the last try has set x->reply.gives_way. */
void exchange_recall_outage(struct edge_exchange *x);
void exchange_forget_outage(struct edge_exchange *x);

#endif
