/* SPDX-License-Identifier: Apache-2.0
 * Which answers show a provider's default tier (edge/cost/default_tier.h), and which calls hold it.
 *
 * The tier counts for all organisations. So an answer shows nothing if its client may have chosen
 * the tier in any way. A priority tier in such an answer only raises that key's margin.
 */
#ifndef HOLDFAST_EDGE_MONEY_TIER_H
#define HOLDFAST_EDGE_MONEY_TIER_H

#include "edge/money/try.h"

/* Returns whether the call must hold the priority tier, only because that is the learned default. */
bool edge_tier_is_priority_by_default(const struct edge_try *t);
/* Notes the tier of a report. Returns whether that was the priority tier, and is now the default. */
bool edge_tier_learn(const struct edge_try *t, const struct edge_usage *usage);

#endif
