/* SPDX-License-Identifier: Apache-2.0
 * The calls of hosted tools that an ended stream must hold for its charge. This file uses charge.c,
 * which uses rounds.c.
 */
#include "edge/money/rounds.h"

#include "edge/money/charge.h"
#include "edge/money/floor.h"
#include "edge/money/price.h"

/* Returns the most calls that the ended stream can be charged for. */
static int64_t most_charged(const struct edge_cover *c, const struct edge_answer *a)
{
    const int64_t shown = MIN(edge_rounds_shown(&a->meter->usage), edge_cover_allowed_tools(c));
    return MAX(c->rounds.most_tools, shown);
}

/* Finds the units that the try would be charged if its hold were no limit. Returns their cost. */
static int64_t charge_unlimited(const struct edge_try *t, const struct edge_answer *a,
                                int64_t tokens, struct proto_units *units)
{
    struct edge_bound all = *t->bound;
    struct edge_try held = *t;
    edge_cover_set_tools(&all.cover, most_charged(&all.cover, a));
    all.cover.tokens = MIN(tokens, all.cover.most);
    all.amount_nanos = all.cover.most_nanos;
    held.bound = &all;
    struct proto_settle settle;
    struct edge_uncounted unpriced;
    (void)edge_charge(&held, a, &(struct edge_charge){.settle = &settle, .unpriced = &unpriced});
    for (uint32_t i = 0; i < settle.units.n; i++)
        units->n[settle.units.e[i].unit] = settle.units.e[i].n;
    const struct edge_price *price = edge_price_billed(t, &a->meter->usage, &settle);
    return price != NULL ? edge_floor_units_cost(t, a, price, settle.class, units) : INT64_MAX;
}

/* A report is usually far below the bounds of the calls that have begun. It may need no more money. */
int64_t edge_rounds_charged(const struct edge_try *t, const struct edge_answer *a, int64_t tokens)
{
    struct edge_cover c = t->bound->cover;
    struct proto_units units = {{0}};
    if (edge_cover_has_all_tools(&c) ||
        charge_unlimited(t, a, tokens, &units) <= t->bound->amount_nanos)
        return c.rounds.tools;
    const int64_t input = edge_units_input(&units);
    edge_cover_set_tools(&c, MAX(c.rounds.tools, units.n[PROTO_UNIT_web_search]));
    c.tokens = tokens;
    while (c.rounds.tools < most_charged(&c, a) && edge_cover_input(&c) < input)
        edge_cover_set_tools(&c, c.rounds.tools + 1);
    return c.rounds.tools;
}
