/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/money/learn.h"

#include "edge/money/others.h"
#include "edge/money/price.h"

#include <sys/param.h>

static struct edge_profile *own_profile(const struct edge_try *t)
{
    return edge_profiles_find(t->profiles, edge_bound_profile_name(t->bound));
}

/* Returns the tokens of the answer. */
static int64_t learn_report(const struct edge_try *t, const struct edge_answer *a,
                            const struct proto_units *units, struct edge_findings *found)
{
    const struct edge_usage *u = &a->meter->usage;
    const struct edge_output *o = a->output;
    const int64_t input = edge_units_input(units);
    const struct edge_profile_answer answer = {
        .tokens =
            units->n[PROTO_UNIT_output] + units->n[PROTO_UNIT_reasoning] - u->beside.completion,
        .hidden = units->n[PROTO_UNIT_reasoning],
        .text_bytes = a->meter->text_bytes,
        .ms = a->until_ms - o->sent_ms,
        .text_ms = o->text_ms - o->first_text_ms,
        .silent_ms = o->silent_ms,
    };
    if (u->fallback.ran || u->waived) /* It shows nothing about this model's answers. */
        return answer.tokens;
    found->reported = true;
    const bool hosted = u->searches + u->fetches + u->images + u->maps > 0;
    if (!hosted && !edge_billed_learn(t->billed, &t->bound->billed, input, a->until_ms))
        found->above_billed = (struct edge_excess_tokens){input, t->bound->billed.bound};
    /* Several choices are written at once, and a slow client delays an answer: neither shows the
     * model's pace. Nor does an answer from a cache in front of it. */
    if (t->call->bounds_output && t->call->choices == 1 && o->behind_ms == 0 && input > 0)
        edge_profile_learn(own_profile(t), &answer);
    return answer.tokens;
}

/* If the answer had more tokens than were allowed, later holds rise. */
static void check_output(const struct edge_try *t, int64_t tokens, struct edge_findings *found)
{
    const int64_t bound = edge_call_all_output(t->call, t->bound->allowed_output);
    if (!t->call->bounds_output || tokens <= bound)
        return;
    edge_habits_overran(&own_profile(t)->habits, t->caller,
                        (tokens - bound) / t->call->choices + PROFILE_MARKS, t->now_ms);
    found->above_output = (struct edge_excess_tokens){tokens, bound};
}

static void check_count(const struct edge_try *t, int64_t input, struct edge_findings *found)
{
    int64_t counted = t->count.tokens;
    if (counted > 0 && t->call->parts.hosted > 0)
        counted = t->bound->input_tokens + t->bound->late_input;
    if (counted == 0 || input <= counted)
        return;
    edge_billed_pause_counts(t->billed, t->caller, t->route->serial, t->now_ms);
    found->above_count = (struct edge_excess_tokens){input, counted};
}

/* If a call with an open cost is charged more than its bound, later calls hold for that. */
static void check_open_cost(const struct edge_try *t, const struct edge_usage *usage,
                            const struct proto_units *reported, const struct proto_settle *s)
{
    const struct edge_bound *b = t->bound;
    struct proto_settle unused = *s;
    const struct edge_price *price = edge_price_billed(t, usage, &unused);
    if (price == NULL)
        return;
    struct proto_units charged = {{0}};
    for (uint32_t i = 0; i < s->units.n; i++)
        charged.n[s->units.e[i].unit] = s->units.e[i].n;
    int64_t cost = edge_units_cost(price, s->class, &charged);
    if (usage->has_cost && (edge_others_pays_host(t) || s->source == PROTO_COST_PROVIDER))
        cost = usage->cost_nanos;

    /* A burst of output can come faster than a stream's hold grows. That is no excess. */
    const int64_t output = MIN(edge_units_output(reported), b->cover.most);
    const int64_t bound = MAX(b->amount_nanos, edge_cover_nanos(&b->cover, output));
    const int64_t plain_bound = MAX(bound - b->excess_nanos, 0);
    if (cost > plain_bound)
        edge_excess_note(&own_profile(t)->excesses, t->caller, cost - plain_bound, t->now_ms);
}

/* All organisations share the profiles, so a call without a bound teaches them nothing. */
struct edge_findings edge_learn(const struct edge_try *t, const struct edge_answer *a,
                                const struct proto_settle *s)
{
    struct edge_findings found = {0};
    struct proto_units units;
    const bool bounded = t->call->unbounded == NULL;
    edge_usage_units(&a->meter->usage, &units);
    if (bounded && !a->is_error) {
        const bool reported =
            !edge_answer_lacks_input(t, a, &units) && !edge_answer_lacks_output(t, a, &units);
        const int64_t tokens = reported ? learn_report(t, a, &units, &found)
                                        : edge_meter_least_output(t->call, t->bound, a->meter);
        check_output(t, tokens, &found);
    }
    if (bounded && edge_try_has_open_cost(t))
        check_open_cost(t, &a->meter->usage, &units, s);
    check_count(t, edge_units_input(&units), &found);
    return found;
}
