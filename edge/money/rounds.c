/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/money/rounds.h"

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
int64_t edge_rounds_shown(const struct edge_usage *u)
{
    return MIN(MAX(u->begun_tools, u->searches + u->fetches + u->images), EDGE_OPEN_TOOLS_MAX);
}

int64_t edge_rounds_added_output(const struct edge_call *call, const struct edge_bound *b,
                                 const struct edge_meter *meter)
{
    if (!call->uncaps_tools || !call->bounds_round)
        return 0;
    const int64_t sized = call->parts.hosted - call->parts.summaries;
    return MAX(edge_rounds_shown(&meter->usage) - sized, 0) * b->max_output;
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
