/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/money/broken.h"

#include "edge/money/error.h"
#include "edge/money/rounds.h"

#include <sys/param.h>

static bool broke_off(const struct edge_answer *a)
{
    return !a->whole || (a->is_stream && (a->meter->failed || !a->meter->done));
}

static bool client_was_slow(const struct edge_answer *a)
{
    return a->output->behind || a->output->behind_ms > 0;
}

/* Returns whether the provider may have done more than the edge has seen, apart from stopping. */
static bool may_hide_work(const struct edge_answer *a)
{
    return a->running || edge_end_is_given_up(a->end) || client_was_slow(a) ||
           a->meter->billed_error;
}

bool edge_may_be_provoked(const struct edge_answer *a)
{
    const bool left = edge_end_is_closed(a->end) && !edge_answer_is_cut_by_outage(a);
    return left || may_hide_work(a) || (!broke_off(a) && !a->meter->usage.seen);
}

/* A client can make the last event too long to be read. Such an answer is whole, and no break. */
static bool ended_early(const struct edge_answer *a)
{
    if (may_hide_work(a))
        return false;
    if (a->meter->failed)
        return a->meter->own_fault || a->end.provider == EDGE_PROVIDER_FAILED;
    return !a->whole;
}

/* ---- hosted tools ---- */

/* A relay may keep back the head until the answer is complete. */
static bool shows_tools(const struct edge_try *t, const struct edge_answer *a)
{
    const enum edge_schema schema = t->upstream->schema;
    if (schema != EDGE_SCHEMA_MESSAGES && schema != EDGE_SCHEMA_RESPONSES)
        return false;
    if (!t->call->stream || edge_try_goes_on(t) || may_hide_work(a))
        return false;
    if (edge_end_is_closed(a->end) && edge_try_may_go_on(t))
        return false;
    if (a->status != 0)
        return a->is_stream && (!a->whole || a->meter->failed);
    const uint64_t headless_ms = a->until_ms - a->output->sent_ms;
    if (edge_may_be_provoked(a))
        return headless_ms < EDGE_ROUNDS_LATE_MS;
    return headless_ms < EDGE_LATE_ERROR_MS;
}

int64_t edge_broken_unseen_tools(const struct edge_try *t, const struct edge_answer *a)
{
    const int64_t all = t->call->parts.hosted - t->call->parts.summaries;
    if (shows_tools(t, a))
        return 0;
    if (t->call->stream || edge_try_goes_on(t) || edge_end_is_closed(a->end) || !ended_early(a))
        return all;
    return MIN((int64_t)(a->until_ms - a->output->sent_ms) / EDGE_ROUNDS_TOOL_MS, all);
}

/* ---- the cache ---- */

bool edge_is_providers_break(const struct edge_answer *a)
{
    return ended_early(a) && !edge_may_be_provoked(a) && !edge_end_is_deserted(a->end) &&
           !edge_answer_is_cut_by_outage(a);
}

bool edge_broken_is_unreported(const struct edge_try *t, const struct edge_answer *a)
{
    struct proto_units units;
    edge_usage_units(&a->meter->usage, &units);
    return edge_is_providers_break(a) && edge_answer_lacks_cache(t, a, &units);
}

int64_t edge_broken_claim(const struct edge_try *t, const struct edge_answer *a)
{
    struct proto_units units;
    edge_usage_units(&a->meter->usage, &units);
    if (edge_try_goes_on(t) || client_was_slow(a) || !edge_answer_lacks_cache(t, a, &units))
        return 0;
    return edge_cached_claim(edge_billed_cached(t->billed), &t->bound->billed.cache,
                             a->output->sent_ms, a->until_ms);
}

int64_t edge_broken_cached(const struct edge_try *t, const struct edge_answer *a)
{
    if (edge_end_is_deserted(a->end) && ended_early(a))
        return a->left_cached;
    if (edge_try_goes_on(t) || !edge_is_providers_break(a))
        return 0;
    return edge_cached_tokens(edge_billed_cached(t->billed), &t->bound->billed.cache,
                              a->output->sent_ms);
}

/* A report adds up all rounds and attempts, so it shows the cache only if there was one. */
static bool had_one_round(const struct edge_try *t, const struct edge_answer *a)
{
    const struct edge_usage *u = &a->meter->usage;
    if (u->fallback.ran || u->beside.completion > 0 || t->call->unbounded != NULL)
        return false;
    return t->call->parts.hosted == 0 || (a->is_stream && u->begun_tools == 0);
}

void edge_broken_learn(const struct edge_try *t, const struct edge_answer *a,
                       const struct proto_units *units)
{
    struct edge_cached *cached = edge_billed_cached(t->billed);
    const struct edge_cache_use *use = &t->bound->billed.cache;
    const int64_t tokens = units->n[PROTO_UNIT_cache_read] + units->n[PROTO_UNIT_cache_write] +
                           units->n[PROTO_UNIT_cache_write_1h];
    if (edge_answer_lacks_cache(t, a, units)) {
        if (edge_is_providers_break(a))
            edge_cached_note_break(cached, use, a->output->sent_ms, a->until_ms);
    } else if (!a->is_error && edge_units_input(units) > 0 && had_one_round(t, a)) {
        /* Only a report with input can show a cache miss. A failed call may report zeros. */
        edge_cached_note_report(cached, use, tokens, a->whole, a->output->sent_ms);
    }
}
