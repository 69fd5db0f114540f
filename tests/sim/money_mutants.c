/* SPDX-License-Identifier: Apache-2.0
 * Bugs that are planted in the rules for money. The checks must find each of them.
 */
#include "tests/sim/money_sim.h"

#include "edge/dialect/size.h"
#include "edge/money/broken.h"
#include "edge/money/charge.h"
#include "edge/money/rounds.h"
#include "tests/sim/wrap.h"

#include <stdlib.h>

enum mutant {
    BIG_BOUND,
    NO_MARGIN,
    EACH_MISS,
    NO_PATIENCE,
    NO_CUT,
    TIME_BEFORE_HEAD,
    FREE_BRACKETS,
    SUMMARY_IS_ANSWER,
    UNHELD_HEAD,
    FREE_PROXY,
    OFFERED_TOOLS,
    NO_READING,
    NO_ROUND,
    ALL_ROUNDS,
    NO_MUTANT,
};

const struct campaign_mutant money_mutants[MONEY_MUTANTS] = {
    [BIG_BOUND] = {"big_bound", "a granted stream keeps a bound that the money does not buy", 1000},
    [NO_MARGIN] = {"no_margin", "an excess teaches nothing", 1000},
    [EACH_MISS] = {"each_miss", "each dropped try pays a cache miss", 1000},
    [NO_PATIENCE] = {"no_patience", "no stream waits for another one to name its host", 8000},
    [NO_CUT] = {"no_cut", "a stream goes on when its hold is used up", 1000},
    [TIME_BEFORE_HEAD] = {"time_before_head", "the time before a head is output", 1000},
    [FREE_BRACKETS] = {"free_brackets", "the brackets of new messages hold nothing", 2000},
    [SUMMARY_IS_ANSWER] = {"summary_is_answer", "a summary hides the time of thinking", 2000},
    [UNHELD_HEAD] = {"unheld_head", "the time before a head is not held", 2000},
    [FREE_PROXY] = {"free_proxy", "a proxy's late error is free, unless it is a timeout", 2000},
    [OFFERED_TOOLS] = {"offered_tools", "a dropped stream pays for tools that never began", 8000},
    [NO_READING] = {"no_reading", "a stream is closed as soon as its client leaves", 2000},
    [NO_ROUND] = {"no_round", "a hold does not grow when a hosted tool begins", 4000},
    [ALL_ROUNDS] = {"all_rounds", "a stream holds all hosted tools from the start", 4000},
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

WRAP(int64_t, edge_rounds_watch, const struct edge_answer *a, struct edge_bound *b)
{
    return chosen == NO_ROUND ? b->cover.rounds.tools : __real_edge_rounds_watch(a, b);
}

WRAP(int64_t, edge_rounds_first, const struct edge_try *t)
{
    return chosen == ALL_ROUNDS ? t->bound->cover.rounds.most_tools : __real_edge_rounds_first(t);
}

WRAP(void, edge_answer_expect, const struct edge_try *t, struct edge_output *o)
{
    __real_edge_answer_expect(t, o);
    if (chosen == TIME_BEFORE_HEAD)
        o->awaits_head = false;
}

WRAP(int64_t, edge_json_size, yyjson_val *value)
{
    int64_t bytes = __real_edge_json_size(value);
    if (chosen != FREE_BRACKETS)
        return bytes;
    char *json = yyjson_val_write(value, 0, NULL);
    for (const char *p = json; p != NULL && *p != '\0'; p++)
        if (*p == '[' || *p == ']')
            bytes--;
    free(json);
    return bytes;
}

WRAP(void, edge_output_meter, struct edge_output *o, const struct edge_meter *meter, uint64_t ms)
{
    struct edge_meter seen = *meter;
    if (chosen == SUMMARY_IS_ANSWER)
        seen.thought_bytes = 0;
    __real_edge_output_meter(o, &seen, ms);
}

WRAP(int64_t, edge_output_tokens, const struct edge_output *o, uint64_t ms)
{
    const int64_t tokens = __real_edge_output_tokens(o, ms);
    return chosen == UNHELD_HEAD ? tokens - edge_output_before_head(o, ms) : tokens;
}

WRAP(enum edge_charge_reason, edge_charge, const struct edge_try *t, const struct edge_answer *a,
     const struct edge_charge *out)
{
    const enum edge_charge_reason reason = __real_edge_charge(t, a, out);
    if (chosen == FREE_PROXY && a->is_error && a->status != 504 && a->status != 524)
        *out->settle = (struct proto_settle){.source = PROTO_COST_USAGE};
    return reason;
}

WRAP(bool, edge_broken_shows_tools, const struct edge_try *t, const struct edge_answer *a)
{
    return chosen != OFFERED_TOOLS && __real_edge_broken_shows_tools(t, a);
}

WRAP(bool, edge_reads_on, const struct edge_try *t, const struct edge_answer *a,
     struct edge_reading *r)
{
    const bool reads_on = __real_edge_reads_on(t, a, r);
    return reads_on && (chosen != NO_READING || r->basis == EDGE_READING_UNPLANNED);
}
