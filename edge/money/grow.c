/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/money/grow.h"

#include "edge/money/charge.h"
#include "edge/money/hold.h"
#include "edge/money/price.h"

#include <sys/param.h>

/* ---- a stream uses its own hold first ---- */

/* Some relays begin a stream with a made-up report. So the input keeps the money for this part of
 * the fewest tokens that its text usually has. */
enum { LEAST_PART = 2 };

/* Returns the money that the input does not need, now that it is reported or counted. The money for
 * hosted tools, compaction, other models and fees stays held. */
static int64_t spare_nanos(const struct edge_try *t, const struct edge_answer *a)
{
    const struct edge_bound *b = t->bound;
    const struct edge_parts *parts = &t->call->parts;
    struct proto_settle settle = {0};
    struct proto_units reported, input = {{0}};
    edge_usage_units(&a->meter->usage, &reported);
    for (unsigned unit = 0; unit < PROTO_UNIT_COUNT; unit++)
        if (proto_unit_is_input(unit))
            input.n[unit] = reported.n[unit];
    const int64_t told = edge_units_input(&input);
    if (told > 0)
        input.n[b->dearest.input] += MAX(edge_bound_least_input(b, t->call) / LEAST_PART - told, 0);
    else
        input.n[b->dearest.input] = edge_try_counted(t);
    const int64_t tokens = edge_units_input(&input);
    const struct edge_price *price = edge_price_billed(t, &a->meter->usage, &settle);
    if (price == NULL || tokens == 0 || tokens > b->round_input)
        return 0;
    /* Further rounds can raise the price of the first one, so only its unused tokens are spare. */
    if (parts->hosted > 0 || parts->n_others > 0)
        return edge_unit_cost(price, b->dearest.input, b->round_input - tokens);
    const int64_t held = MIN(edge_unit_cost(price, b->dearest.input, b->round_input),
                             b->cover.input_nanos + b->cover.spared_nanos);
    return held - edge_units_cost(price, PROTO_CLASS_standard, &input);
}

static void spare_input(const struct edge_try *t, const struct edge_answer *a, struct edge_cover *c)
{
    /* This is negative if a later report has more input. */
    const int64_t more = MIN(MAX(spare_nanos(t, a), 0) - c->spared_nanos, c->input_nanos);
    c->input_nanos -= more;
    c->most_nanos -= more;
    c->spared_nanos += more;
}

/* The hold cannot grow by a whole step. What its input does not need may still cover more output. */
static void use_own_hold(struct edge_bound *b)
{
    const int64_t tokens = edge_cover_tokens(&b->cover, b->amount_nanos);
    if (b->cover.spared_nanos > 0 && tokens > b->cover.tokens)
        edge_grow_take(b, (struct edge_step){tokens, b->amount_nanos});
}

/* ---- the decision ---- */

bool edge_grow_runs_out(const struct edge_bound *b, const struct edge_answer *a, int64_t ms)
{
    if (!edge_bound_can_grow(b) || a->meter->done)
        return false;
    const int64_t left = b->cover.tokens - edge_output_tokens(a->output, a->until_ms);
    return left * 1000 < edge_output_pace(a->output, a->until_ms) * ms;
}

bool edge_grow_fails(const struct edge_extension *last, uint64_t now_ms)
{
    return last->under_way ? now_ms - last->asked_ms >= EDGE_GROW_ANSWER_MS : last->failed;
}

static int64_t small_cover(const struct edge_try *t, const struct edge_answer *a)
{
    return edge_output_tokens(a->output, a->until_ms) + edge_hold_first_piece(t);
}

static bool may_shrink(const struct edge_try *t, const struct edge_answer *a)
{
    const struct edge_bound *b = t->bound;
    return b->host_cancels && b->flags == 0 && t->level >= PROTO_LEVEL_SHRINK &&
           edge_try_may_grow(t) && !a->meter->done && small_cover(t, a) < b->cover.most;
}

struct edge_step edge_grow_shrink(const struct edge_try *t, const struct edge_answer *a,
                                  struct edge_bound *b)
{
    const int64_t tokens = small_cover(t, a);
    const struct edge_step step = {tokens, edge_cover_nanos(&b->cover, tokens)};
    b->flags |= PROTO_RESERVE_GROWS;
    b->cover.first = edge_hold_first_piece(t);
    edge_grow_take(b, step);
    return step;
}

enum edge_growth edge_grow(const struct edge_try *t, const struct edge_answer *a,
                           const struct edge_extension *last, bool same_prices,
                           struct edge_bound *b)
{
    if (may_shrink(t, a))
        return EDGE_GROW_SHRINKS;
    if (!edge_grow_runs_out(b, a, EDGE_GROW_ASK_MS))
        return EDGE_GROW_COVERED;
    const bool fails = edge_grow_fails(last, t->now_ms);
    if (same_prices)
        spare_input(t, a, &b->cover);
    if (fails)
        use_own_hold(b);
    if (last->refused)
        return EDGE_GROW_REFUSED;
    if (fails && edge_grow_runs_out(b, a, EDGE_GROW_CUT_MS))
        return EDGE_GROW_USED_UP;
    const bool pauses = last->failed && t->now_ms - last->asked_ms < EDGE_GROW_RETRY_MS;
    if (last->under_way || pauses || !edge_grow_runs_out(b, a, EDGE_GROW_ASK_MS))
        return EDGE_GROW_WAITS;
    return EDGE_GROW_EXTENDS;
}

struct edge_step edge_grow_step(const struct edge_bound *b, int64_t tokens)
{
    tokens = MIN(tokens, b->cover.most);
    return (struct edge_step){tokens, MAX(edge_cover_nanos(&b->cover, tokens), b->amount_nanos)};
}

void edge_grow_take(struct edge_bound *b, struct edge_step step)
{
    b->amount_nanos = step.nanos;
    b->cover.tokens = step.tokens;
    if (step.tokens > b->cover.late_tokens) {
        b->input_tokens += b->late_input;
        b->late_input = 0;
    }
}

/* A report needs no hold. But the money buys the edge's own bound, so output within it is no overrun. */
static int64_t output_to_hold(const struct edge_try *t, const struct edge_answer *a)
{
    const bool has_much_text = a->meter->text_bytes > t->bound->cover.tokens;
    if (has_much_text && !edge_answer_is_reported(t, a))
        return edge_estimate_output(t, a);
    if (!edge_bound_is_own(t->bound, t->call))
        return 0;
    struct proto_units units;
    edge_usage_units(&a->meter->usage, &units);
    return edge_units_output(&units);
}

int64_t edge_grow_catch_up(const struct edge_try *t, const struct edge_answer *a)
{
    const struct edge_cover *c = &t->bound->cover;
    if (!edge_bound_can_grow(t->bound))
        return 0;
    const int64_t tokens = output_to_hold(t, a) - c->beside;
    return tokens > c->tokens ? tokens : 0;
}

bool edge_grow_is_past_hold(const struct edge_call *call, const struct edge_bound *b,
                            const struct edge_meter *meter)
{
    return call->bounds_output && edge_bound_is_exact(b) &&
           edge_meter_least_output(call, b, meter) > edge_call_all_output(call, b->most_output);
}
