/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/money/rounds.h"

#include "edge/money/charge.h"
#include "edge/money/floor.h"
#include "edge/money/price.h"

enum { TOOLS_AHEAD = 1 };

bool edge_rounds_may_uncap(const struct edge_try *t)
{
    const struct edge_parts *parts = &t->call->parts;
    if (!parts->limited_by_edge || t->config->sets_hosted_calls || edge_try_is_translated(t))
        return false;
    if (parts->n_others > 0 || parts->unbounded != NULL)
        return false;
    return edge_try_may_grow(t) && !t->constraints->unraised && !t->constraints->strict;
}

/* A relay may pass on the report without the events before it. */
static int64_t shown_tools(const struct edge_usage *u)
{
    return MIN(MAX(u->begun_tools, u->searches + u->fetches + u->images), EDGE_OPEN_TOOLS_MAX);
}

int64_t edge_rounds_added_output(const struct edge_call *call, const struct edge_bound *b,
                                 const struct edge_meter *meter)
{
    if (!call->uncaps_tools || !call->bounds_round)
        return 0;
    const int64_t sized = call->parts.hosted - call->parts.summaries;
    return MAX(shown_tools(&meter->usage) - sized, 0) * b->max_output;
}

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
    int64_t wanted = edge_rounds_begun(a) + TOOLS_AHEAD + (int64_t)w->lag_ms / EDGE_ROUNDS_TOOL_MS;
    if (is_late(a) || w->lag_ms >= EDGE_ROUNDS_LAG_MS)
        wanted = MAX(wanted, r->most_tools);
    return MIN(wanted, edge_cover_allowed_tools(&b->cover));
}

int64_t edge_rounds_output(const struct edge_answer *a, const struct edge_bound *b)
{
    const int64_t each = b->cover.rounds.tool_output;
    if (each == 0 || !a->is_stream || a->stalled || b->watch.lag_ms > 0)
        return INT64_MAX;
    return b->most_output + edge_rounds_begun(a) * each;
}

/* Returns the most calls that the ended stream can be charged for. */
static int64_t most_charged(const struct edge_cover *c, const struct edge_answer *a)
{
    const int64_t shown = MIN(shown_tools(&a->meter->usage), edge_cover_allowed_tools(c));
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
