/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/money/rounds.h"

#include "edge/money/charge.h"
#include "edge/money/floor.h"
#include "edge/money/price.h"

enum { TOOLS_AHEAD = 1 };

int64_t edge_rounds_first(const struct edge_try *t)
{
    const enum edge_schema schema = t->upstream->schema;
    if (schema == EDGE_SCHEMA_MESSAGES || schema == EDGE_SCHEMA_RESPONSES)
        return TOOLS_AHEAD;
    return t->bound->cover.rounds.most_tools;
}

/* Some providers show a call only when it is done. */
int64_t edge_rounds_begun(const struct edge_answer *a)
{
    const struct edge_usage *u = &a->meter->usage;
    return MAX(u->begun_tools, u->fetches + u->images);
}

/* A provider may also answer the request for a stream in one piece. */
static bool is_late(const struct edge_answer *a)
{
    return !a->is_stream && !a->is_error && a->until_ms - a->output->sent_ms >= EDGE_ROUNDS_LATE_MS;
}

/* A short read between two pauses does not show all that the provider has sent. So pauses add up. */
int64_t edge_rounds_watch(const struct edge_answer *a, struct edge_bound *b)
{
    const struct edge_cover_rounds *r = &b->cover.rounds;
    struct edge_round_watch *w = &b->watch;
    if (a->stalled && w->stalled_ms != 0)
        w->lag_ms += a->until_ms - w->stalled_ms;
    w->stalled_ms = a->stalled ? a->until_ms : 0;
    if (a->meter->done)
        return r->tools;
    if (is_late(a) || w->lag_ms >= EDGE_ROUNDS_LAG_MS)
        return r->most_tools;
    return MIN(edge_rounds_begun(a) + TOOLS_AHEAD, r->most_tools);
}

int64_t edge_rounds_output(const struct edge_answer *a, const struct edge_bound *b)
{
    const int64_t each = b->cover.rounds.tool_output;
    if (each == 0 || !a->is_stream || a->stalled || b->watch.lag_ms > 0)
        return INT64_MAX;
    return b->most_output + edge_rounds_begun(a) * each;
}

/* Finds the units that the try would be charged if its hold were no limit. Returns their cost. */
static int64_t charge_unlimited(const struct edge_try *t, const struct edge_answer *a,
                                int64_t tokens, struct proto_units *units)
{
    struct edge_bound all = *t->bound;
    struct edge_try held = *t;
    edge_cover_set_tools(&all.cover, all.cover.rounds.most_tools);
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
    while (!edge_cover_has_all_tools(&c) && edge_cover_input(&c) < input)
        edge_cover_set_tools(&c, c.rounds.tools + 1);
    return c.rounds.tools;
}
