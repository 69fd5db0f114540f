/* SPDX-License-Identifier: Apache-2.0
 * The steps of hold.h that follow the reserve. They apply a remedy (remedy.h), which itself rests on
 * how hold.c sizes a call.
 */
#include "edge/money/hold.h"

void edge_hold_granted(const struct edge_try *t, const struct edge_grant *grant,
                       struct edge_bound *b)
{
    if (edge_remedy_granted(t, grant).kind == EDGE_REMEDY_count)
        b->for_count = true;
}

bool edge_hold_must_lower(const struct edge_try *t, const struct edge_grant *grant,
                          struct edge_constraints *k)
{
    const struct edge_remedy remedy = edge_remedy_granted(t, grant);
    if (remedy.kind != EDGE_REMEDY_lower_bound)
        return false;
    edge_remedy_take(k, remedy);
    return true;
}
