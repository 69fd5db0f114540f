/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/cost/default_tier.h"

void edge_default_tier_saw_priority(struct edge_default_tier *t, uint64_t now_ms)
{
    *t = (struct edge_default_tier){.until_ms = now_ms + EDGE_TIER_KEPT_MS};
}

void edge_default_tier_saw_standard(struct edge_default_tier *t, uint64_t now_ms)
{
    if (t->standard_answers++ == 0)
        t->standard_from_ms = now_ms + EDGE_TIER_RUN_MS;
    if (t->standard_answers >= EDGE_TIER_RUN && now_ms >= t->standard_from_ms)
        *t = (struct edge_default_tier){0};
}
