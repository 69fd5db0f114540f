/* SPDX-License-Identifier: Apache-2.0
 * A provider's account can make the priority tier its default. One answer shows that, and calls that
 * name no tier then hold that tier's prices.
 *
 * Such an account still gets some answers in the standard tier, as when its traffic rises quickly.
 * So only a long run of those ends the rule. Times are of the loop's clock. Pure.
 */
#ifndef HOLDFAST_EDGE_COST_DEFAULT_TIER_H
#define HOLDFAST_EDGE_COST_DEFAULT_TIER_H

#include <stdbool.h>
#include <stdint.h>

enum {
    EDGE_TIER_RUN = 20,         /* A run has so many standard answers without a priority one, */
    EDGE_TIER_RUN_MS = 3600000, /* ... and its last one comes at least so long after its first. */
};

/* The rule also ends so long after the last priority answer. */
#define EDGE_TIER_KEPT_MS (INT64_C(30) * 24 * 3600000)

/* All zeros: the default is the standard tier. */
struct edge_default_tier {
    uint64_t until_ms;         /* The priority tier is held until then. */
    uint64_t standard_from_ms; /* From then on, the present run has lasted long enough. */
    uint32_t standard_answers; /* The answers of that run. */
};

static inline bool edge_default_tier_is_priority(const struct edge_default_tier *t, uint64_t now_ms)
{
    return now_ms < t->until_ms;
}

/* Each notes an answer to a request that has left the tier to the provider. */
void edge_default_tier_saw_priority(struct edge_default_tier *t, uint64_t now_ms);
void edge_default_tier_saw_standard(struct edge_default_tier *t, uint64_t now_ms);

#endif
