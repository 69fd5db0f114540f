/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/cost/habits.h"

#include <sys/param.h>

struct edge_amends edge_habits_amends(const struct edge_habits *h, uint64_t now_ms)
{
    struct edge_amends amends = h->amends;
    amends.no_report = now_ms < h->no_report_until_ms;
    return amends;
}

void edge_habits_served(struct edge_habits *h, const struct edge_amends *amends, uint64_t now_ms)
{
    if (amends->in_vain)
        return;
    if (amends->switched && !amends->no_bound)
        h->amends.bound_member = amends->bound_member;
    h->amends.refuses_metadata = h->amends.refuses_metadata || amends->refuses_metadata;
    if (amends->no_report && now_ms >= h->no_report_until_ms)
        h->no_report_until_ms = now_ms + EDGE_HABITS_MS;
}

static bool has_overrun(const struct edge_habits *h, uint64_t caller)
{
    for (unsigned i = 0; i < EDGE_HABITS_CALLERS; i++)
        if (h->callers[i] == caller)
            return true;
    return false;
}

void edge_habits_overran(struct edge_habits *h, uint64_t caller, int64_t excess, uint64_t now_ms)
{
    if (now_ms >= h->excess_until_ms) {
        h->excess = 0;
        memset(h->callers, 0, sizeof h->callers);
    }
    h->excess = MAX(h->excess, excess);
    h->excess_until_ms = now_ms + EDGE_HABITS_MS;
    h->amends.bound_member = EDGE_BOUND_AS_SENT; /* the provider may ignore the other member */
    if (!has_overrun(h, caller))
        h->callers[h->next_caller++ % EDGE_HABITS_CALLERS] = caller;
}

int64_t edge_habits_allowance(const struct edge_habits *h, uint64_t caller, uint64_t now_ms)
{
    if (now_ms >= h->excess_until_ms)
        return 0;
    return has_overrun(h, caller) ? MAX(2 * h->excess, EDGE_ALLOWANCE_TOKENS)
                                  : MIN(2 * h->excess, EDGE_ALLOWANCE_TOKENS);
}
