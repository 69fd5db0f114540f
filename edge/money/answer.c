/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/money/answer.h"

#include "edge/dialect/counter.h"

#include <sys/param.h>

enum {
    TOKEN_BYTES_MAX = 16, /* Longer tokens of text are rare. */
    SLACK_BYTES = 2048,
    SLACK_TOKENS = 128, /* The report of an answer at its bound may lack so many. */
};

/* Too few rather than too many, so that no provider is blamed for keeping to its bound. A provider
 * may cut a run of blanks into several events. The bytes of sound and images are not text. */
int64_t edge_meter_least_output(const struct edge_call *call, const struct edge_bound *b,
                                const struct edge_meter *meter)
{
    const bool only_text = !call->parts.audio_out && b->dearest.output != PROTO_UNIT_image_output;
    return MAX(meter->words - meter->words / 8,
               only_text ? (meter->text_bytes - SLACK_BYTES) / TOKEN_BYTES_MAX : 0);
}

bool edge_meter_is_below_bound(const struct edge_call *call, const struct edge_bound *b,
                               const struct edge_meter *meter)
{
    struct proto_units units;
    edge_usage_units(&meter->usage, &units);
    const int64_t output = edge_units_output(&units);
    const bool is_final =
        !meter->opens && output > 0 && output >= edge_meter_least_output(call, b, meter);
    return is_final && output < b->max_output - SLACK_TOKENS;
}

int64_t edge_call_all_output(const struct edge_call *call, int64_t each)
{
    return call->choices * (each + PROFILE_MARKS) + call->extra_output + call->fallback_output;
}

void edge_answer_expect(const struct edge_try *t, struct edge_output *o)
{
    const enum edge_schema schema = t->upstream->schema;
    edge_output_begin(o, edge_try_profile(t), edge_try_whose(t), t->now_ms);
    o->others = t->call->choices - 1;
    o->awaits_head = t->call->stream && t->route->provider->kind->early_head &&
                     (schema == EDGE_SCHEMA_MESSAGES || schema == EDGE_SCHEMA_RESPONSES);
}

int64_t edge_answer_at_most(const struct edge_answer *a)
{
    const bool is_cut = a->end.client == EDGE_CLIENT_WAITS && !a->shut_down;
    if (is_cut && edge_end_is_closed(a->end))
        return edge_output_when_cut(a->output, a->until_ms);
    const int64_t tokens = edge_output_at_most(a->output, a->until_ms);
    if (edge_end_is_deserted(a->end))
        return tokens;
    return tokens - edge_output_before_head(a->output, a->until_ms);
}

static bool shows_output(const struct edge_meter *meter)
{
    return meter->text_bytes > 0 || meter->generated;
}

/* Claude's opening report counts a few tokens before any block. A cost without tokens may be that
 * of output. */
static bool reports_output(const struct edge_meter *meter)
{
    const struct edge_usage *usage = &meter->usage;
    struct proto_units units;
    edge_usage_units(usage, &units);
    if (usage->cost_nanos > 0 && edge_units_input(&units) == 0)
        return true;
    return usage->searches + usage->maps > 0 || (edge_units_output(&units) > 0 && !meter->opens);
}

/* These rules are the same for a status, an event and a body with status 200. */
static bool is_early_refusal(const struct edge_answer *a)
{
    const struct edge_meter *meter = a->meter;
    if ((!a->is_error && !meter->failed) || a->error_after_ms >= EDGE_LATE_ERROR_MS)
        return false;
    if (meter->output_began || meter->text_bytes > 0 || reports_output(meter))
        return false;
    const bool is_overload = meter->overloaded && !edge_status_is_timeout(a->status);
    return a->error_after_ms < EDGE_EARLY_ERROR_MS || meter->blames_request || is_overload;
}

bool edge_answer_is_unbilled_refusal(const struct edge_answer *a)
{
    return is_early_refusal(a) && !a->meter->generated && !edge_end_is_given_up(a->end);
}

bool edge_answer_is_refusal(const struct edge_answer *a)
{
    const bool blames_request = a->status / 100 == 4 && a->status != 408;
    if (a->is_error && (blames_request || a->error_after_ms < EDGE_EARLY_ERROR_MS))
        return true;
    return is_early_refusal(a) && (!a->meter->generated || a->meter->billed_error);
}

static bool zeros_are_true(const struct edge_try *t, const struct edge_answer *a)
{
    const bool failed = a->meter->failed || a->is_error;
    if (edge_answer_is_unbilled_refusal(a))
        return true;
    if (!a->whole || !a->meter->usage.seen)
        return false;
    return t->route->provider->trust_zeros || a->meter->by_program ||
           (failed && !shows_output(a->meter));
}

bool edge_answer_lacks_input(const struct edge_try *t, const struct edge_answer *a,
                             const struct proto_units *units)
{
    return edge_units_input(units) == 0 && !zeros_are_true(t, a) && !a->meter->usage.waived;
}

/* Gemini's early reports have the input, but only its last one tells the cached part. */
bool edge_answer_lacks_cache(const struct edge_try *t, const struct edge_answer *a,
                             const struct proto_units *units)
{
    const bool is_gemini =
        t->upstream->action != NULL || t->upstream->schema == EDGE_SCHEMA_INTERACTIONS;
    const bool tells_it_last = is_gemini && a->is_stream;
    return edge_answer_lacks_input(t, a, units) ||
           (tells_it_last && !a->whole && units->n[PROTO_UNIT_cache_read] == 0);
}

/* Some streams report a running total. The provider may have worked on after such a report. */
static bool has_final_report(const struct edge_answer *a)
{
    const struct edge_meter *meter = a->meter;
    if (!a->is_stream || a->end_has_report)
        return true;
    return meter->done && !meter->failed && meter->text_bytes <= a->reported_bytes;
}

bool edge_answer_lacks_output(const struct edge_try *t, const struct edge_answer *a,
                              const struct proto_units *units)
{
    const struct edge_usage *usage = &a->meter->usage;
    if (edge_answer_is_unbilled_refusal(a))
        return false;
    if (!a->whole || !usage->seen || (t->strict_ceiling && !has_final_report(a)))
        return true;
    if (zeros_are_true(t, a) || usage->waived || usage->fallback.listed)
        return false;
    const int64_t output = edge_units_output(units);
    if (output == 0)
        return shows_output(a->meter);
    /* A stream's report may stand before most of its text. */
    const struct edge_dialect *dialect = t->call->dialect;
    const bool early = a->is_stream && a->meter->text_bytes > a->reported_bytes &&
                       (t->upstream == dialect || edge_dialect_becomes_chat(dialect, t->upstream));
    return early && output < edge_meter_least_output(t->call, t->bound, a->meter);
}

bool edge_answer_is_reported(const struct edge_try *t, const struct edge_answer *a)
{
    struct proto_units units;
    if (!a->whole)
        return false;
    edge_usage_units(&a->meter->usage, &units);
    return !edge_answer_lacks_input(t, a, &units) && !edge_answer_lacks_output(t, a, &units);
}

bool edge_answer_has_input(const struct edge_try *t, const struct edge_answer *a)
{
    struct proto_units units;
    edge_usage_units(&a->meter->usage, &units);
    return !edge_answer_lacks_input(t, a, &units);
}

bool edge_count_is_exact(const struct edge_try *t)
{
    if (t->count.tokens == 0)
        return false;
    const struct edge_token_counter *counter = edge_counter_of(t->call, t->route);
    return counter == NULL || !counter->is_partial;
}
