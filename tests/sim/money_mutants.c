/* SPDX-License-Identifier: Apache-2.0
 * Bugs that are planted in the rules for money. The checks must find each of them.
 */
#include "tests/sim/money_sim.h"

#include "tests/sim/wrap.h"

enum mutant { BIG_BOUND, NO_MARGIN, EACH_MISS, NO_PATIENCE, NO_CUT, TIME_BEFORE_HEAD, NO_MUTANT };

const struct campaign_mutant money_mutants[MONEY_MUTANTS] = {
    [BIG_BOUND] = {"big_bound", "a granted stream keeps a bound that the money does not buy", 1000},
    [NO_MARGIN] = {"no_margin", "an excess teaches nothing", 1000},
    [EACH_MISS] = {"each_miss", "each dropped try pays a cache miss", 1000},
    [NO_PATIENCE] = {"no_patience", "no stream waits for another one to name its host", 8000},
    [NO_CUT] = {"no_cut", "a stream goes on when its hold is used up", 1000},
    [TIME_BEFORE_HEAD] = {"time_before_head", "the time before a head is output", 1000},
};

static enum mutant chosen = NO_MUTANT;

void money_mutant_choose(unsigned mutant)
{
    chosen = mutant;
}

WRAP(struct edge_remedy, edge_remedy_granted, const struct edge_try *t, const struct edge_grant *g)
{
    if (chosen == BIG_BOUND)
        return (struct edge_remedy){.kind = EDGE_REMEDY_none};
    return __real_edge_remedy_granted(t, g);
}

WRAP(int64_t, edge_billed_margin, struct edge_billed *t, uint64_t caller, size_t route, uint64_t ms)
{
    return chosen == NO_MARGIN ? 0 : __real_edge_billed_margin(t, caller, route, ms);
}

WRAP(int64_t, edge_cached_tokens, struct edge_cached *c, const struct edge_cache_use *use,
     uint64_t ms)
{
    return chosen == EACH_MISS ? 0 : __real_edge_cached_tokens(c, use, ms);
}

WRAP(uint64_t, edge_remedy_patience_ms, const struct edge_try *t)
{
    return chosen == NO_PATIENCE ? 0 : __real_edge_remedy_patience_ms(t);
}

WRAP(enum edge_growth, edge_grow, const struct edge_try *t, const struct edge_answer *a,
     const struct edge_extension *last, bool same_prices, struct edge_bound *b)
{
    const enum edge_growth growth = __real_edge_grow(t, a, last, same_prices, b);
    return chosen == NO_CUT && growth == EDGE_GROW_USED_UP ? EDGE_GROW_WAITS : growth;
}

WRAP(void, edge_answer_expect, const struct edge_try *t, struct edge_output *o)
{
    __real_edge_answer_expect(t, o);
    if (chosen == TIME_BEFORE_HEAD)
        o->awaits_head = false;
}
