/* SPDX-License-Identifier: Apache-2.0
 * When a provider's budget refuses a call, the next target gets it. If no later target takes it,
 * the call goes back to the best of the skipped ones. There it waits, shrinks or is refused as under
 * any other budget. So a further target never makes a call fail that would pass without it.
 *
 * A provider's rate limit skips a target in the same way. If all limits are full, the best target is
 * the one with the shortest wait, and the client gets its refusal.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_FAILOVER_PROVIDER_BUDGET_H
#define HOLDFAST_EDGE_EXCHANGE_FAILOVER_PROVIDER_BUDGET_H

#include "edge/exchange/step.h"

/* Returns whether another reserve would follow a refusal by this provider's budget or limit. */
bool exchange_may_reroute(const struct edge_exchange *x);
/* This provider's budget or limit has refused. Returns whether the call leaves its target, so that
 * EX_PLAN follows. `may_fit` tells that it could also wait for money here, or ask for less. */
bool exchange_reroute(struct edge_exchange *x, const struct proto_result *r, bool may_fit);
/* Is called when the target cannot take the call for another reason than money. Returns whether
 * EX_PLAN has another one, which may be a skipped one. */
bool exchange_leave_target(struct edge_exchange *x);

#endif
