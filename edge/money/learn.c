/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/money/learn.h"

#include "edge/money/broken.h"
#include "edge/money/floor.h"
#include "edge/money/price.h"
#include "edge/money/reported.h"
#include "edge/money/rounds.h"
#include "edge/money/tier.h"

#include <sys/param.h>

/* Returns the tokens of the answer. */
static int64_t learn_report(const struct edge_try *t, const struct edge_answer *a,
                            const struct proto_units *units, struct edge_findings *found)
{
    const struct edge_usage *u = &a->meter->usage;
    const struct edge_output *o = a->output;
    const int64_t input = edge_units_input(units);
    const struct edge_profile_answer answer = {
        .whose = edge_try_whose(t),
        .speed = edge_speed_reported(u),
        .tokens =
            units->n[PROTO_UNIT_output] + units->n[PROTO_UNIT_reasoning] - u->beside.completion,
        .hidden = units->n[PROTO_UNIT_reasoning],
        .text_bytes = a->meter->text_bytes,
        .words = a->meter->words,
        .burst_bytes = MIN(o->burst_bytes, a->meter->text_bytes),
        .thought_bytes = a->meter->thought_bytes,
        .ms = a->until_ms - o->sent_ms,
        .text_ms = o->text_ms - o->first_text_ms,
        .silent_ms = o->silent_ms,
    };
    if (u->fallback.ran || u->waived) /* It shows nothing about this model's answers. */
        return answer.tokens;
    found->reported = true;
    const bool hosted = u->searches + u->fetches + u->images + u->maps > 0;
    const struct edge_billed_call *billed = &t->bound->billed;
    if (!hosted)
        edge_billed_learn(t->billed, billed, input);
    /* No report counts tool searches, and billed->bound is only that of the first round. */
    if (!hosted && !t->call->parts.searches_tools && billed->bound > 0 && input > billed->bound)
        found->above_billed = (struct edge_excess_tokens){input, billed->bound};
    /* Several choices are written at once, and a slow client delays an answer: neither shows the
     * model's pace. Nor does an answer from a cache in front of it. */
    if (t->call->bounds_output && t->call->choices == 1 && o->behind_ms == 0 && input > 0) {
        edge_profile_learn(edge_try_lock_profile(t), &answer);
        edge_profiles_unlock(t->profiles);
    }
    return answer.tokens;
}

/* If the answer had more tokens than were allowed, later holds rise. */
static void check_output(const struct edge_try *t, const struct edge_answer *a, int64_t tokens,
                         struct edge_findings *found)
{
    const int64_t bound = edge_call_all_output(t->call, t->bound->allowed_output) +
                          edge_rounds_added_output(t->call, t->bound, a->meter);
    if (!t->call->bounds_output || tokens <= bound)
        return;
    edge_habits_overran(&edge_try_lock_profile(t)->habits, t->caller,
                        (tokens - bound) / t->call->choices + PROFILE_MARKS, t->now_ms);
    edge_profiles_unlock(t->profiles);
    found->above_output = (struct edge_excess_tokens){tokens, bound};
}

static void check_count(const struct edge_try *t, int64_t input, struct edge_findings *found)
{
    if (t->call->uncaps_tools) /* No number of rounds is too high. */
        return;
    int64_t counted = t->count.tokens;
    if (counted > 0 && t->call->parts.hosted > 0)
        counted = t->bound->input_tokens;
    if (counted > 0 && input > counted)
        found->above_count = (struct edge_excess_tokens){input, counted};
}

/* Returns what the input has cost beyond an earlier bill or a count, priced as a cache miss. */
static int64_t excess_of_input(const struct edge_try *t, const struct edge_findings *found,
                               const struct edge_price *price, unsigned class)
{
    const struct edge_excess_tokens *billed = &found->above_billed, *count = &found->above_count;
    struct proto_units excess = {{0}};
    excess.n[t->bound->dearest.input] =
        MAX(billed->tokens - billed->bound, count->tokens - count->bound);
    return edge_units_cost(price, class, &excess);
}

/* Returns what a call with an open cost was charged beyond its bound. */
static int64_t excess_of_cost(const struct edge_try *t, const struct edge_usage *usage,
                              const struct proto_units *reported, const struct edge_price *price,
                              const struct proto_settle *s)
{
    const struct edge_bound *b = t->bound;
    struct proto_units charged = {{0}};
    for (uint32_t i = 0; i < s->units.n; i++)
        charged.n[s->units.e[i].unit] = s->units.e[i].n;
    int64_t cost = edge_units_cost(price, s->class, &charged);
    if (usage->has_cost && (edge_reported_is_least(t) || s->source == PROTO_COST_PROVIDER))
        cost = usage->cost_nanos;

    /* A burst of output can come faster than a stream's hold grows. That is no excess. */
    const int64_t output = MIN(edge_units_output(reported), b->cover.most);
    const int64_t bound = MAX(b->amount_nanos, edge_cover_nanos(&b->cover, output));
    return cost - MAX(bound - b->margin_nanos, 0);
}

/* No provider adds more than a whole context window. A margin for such a report would only keep the
 * key's calls out. */
static bool is_absurd(const struct edge_bound *b, const struct proto_units *reported)
{
    return b->window > 0 && edge_units_input(reported) > b->input_tokens + b->window;
}

static void learn_margin(const struct edge_try *t, const struct edge_usage *usage,
                         const struct proto_units *reported, const struct proto_settle *s,
                         const struct edge_findings *found)
{
    const bool is_above = found->above_billed.bound > 0 || found->above_count.bound > 0;
    const bool has_unheld_tier = !t->call->priority && !found->priority_by_default &&
                                 usage->tier.class == PROTO_CLASS_priority;
    const bool is_open =
        edge_try_has_open_cost(t) || t->route->provider->kind->reports_cost || has_unheld_tier;
    if ((!is_above && !is_open) || is_absurd(t->bound, reported))
        return;
    struct proto_settle unused = *s;
    const struct edge_price *price = edge_price_billed(t, usage, &unused);
    if (price == NULL)
        return;
    int64_t excess = is_above ? excess_of_input(t, found, price, s->class) : 0;
    if (is_open) {
        const int64_t of_cost = excess_of_cost(t, usage, reported, price, s);
        excess = MAX(excess, of_cost);
    }
    if (excess > 0)
        edge_billed_note_excess(t->billed, t->caller, t->route->serial, excess, t->now_ms);
}

/* All organisations share the profiles, so a call without a bound teaches them nothing. */
struct edge_findings edge_learn(const struct edge_try *t, const struct edge_answer *a,
                                const struct proto_settle *s)
{
    struct edge_findings found = {0};
    struct proto_units units;
    const bool bounded = t->call->unbounded == NULL;
    edge_usage_units(&a->meter->usage, &units);
    if (bounded && !a->is_error && !edge_answer_is_unbilled_refusal(a)) {
        const bool reported =
            !edge_answer_lacks_input(t, a, &units) && !edge_answer_lacks_output(t, a, &units);
        const int64_t tokens = reported ? learn_report(t, a, &units, &found)
                                        : edge_meter_least_output(t->call, t->bound, a->meter);
        check_output(t, a, tokens, &found);
    }
    check_count(t, edge_units_input(&units), &found);
    found.priority_by_default = edge_tier_learn(t, &a->meter->usage);
    if (bounded)
        learn_margin(t, &a->meter->usage, &units, s, &found);
    edge_reported_learn(t, a);
    if (edge_floor_may_apply(t, a))
        edge_floor_learn(t, a);
    edge_broken_learn(t, a, &units);
    return found;
}

void edge_learn_host(const struct edge_try *t, struct edge_bound *b, bool cancels)
{
    struct edge_profile *p = edge_try_lock_profile(t);
    p->host_named = true;
    p->host_cancelled |= cancels;
    edge_profiles_unlock(t->profiles);
    b->host_cancels = cancels;
}
