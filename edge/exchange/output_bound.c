/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/output_bound.h"

#include "edge/dialect/amend.h"
#include "proto/tentative.h"

#include <sys/param.h>

enum {
    ASSUMED_OUTPUT = 128000, /* the longest answer of a model whose price does not tell it */
};

static bool has_default_bound(const struct edge_exchange *x)
{
    const struct edge_call *call = &x->request.call;
    return call->bounds_output && call->max_output == 0 && call->lifted_output == 0 &&
           !call->amends.no_bound && x->request.route->max_output == 0 &&
           !x->ctx->config->sets_max_output;
}

/* Fallbacks are held in full from the start. A stored response's id states its context by the bound,
 * before the answer is written. A translation has neither. */
static bool rests_on_bound(const struct edge_exchange *x)
{
    const struct edge_call *call = &x->request.call;
    const bool has_fallbacks = call->parts.n_others > 0 && call->parts.image_calls == 0;
    return (has_fallbacks || call->stores) &&
           edge_dialect_upstream(call->dialect, x->request.route) == call->dialect;
}

static bool may_raise(struct edge_exchange *x)
{
    if (x->state == EX_MODERATE) /* The call has its hold, so the decision stands. */
        return x->bound.default_output > 0;
    const bool unstoppable = exchange_is_unstoppable(x) && x->request.call.choices == 1;
    if ((!exchange_may_grow(x) && !unstoppable) || x->estimate.held_whole ||
        !has_default_bound(x) || rests_on_bound(x))
        return false;
    if ((x->plan.fitted_output > 0 && !unstoppable) || exchange_knows_strict_limit(x))
        x->plan.strict = true;
    return !x->plan.strict;
}

static int64_t longest_answer(const struct edge_price *price)
{
    if (price->max_output > 0)
        return price->max_output;
    return price->max_input > 0 ? MIN(price->max_input, ASSUMED_OUTPUT) : ASSUMED_OUTPUT;
}

void exchange_raise_bound(struct edge_exchange *x, const struct edge_price *price)
{
    struct edge_bound *b = &x->bound;
    const bool raises = price != NULL && may_raise(x);
    b->default_output = b->late_input = 0;
    if (!raises)
        return;
    int64_t raised = edge_call_own_bound(&x->request.call, x->request.route, longest_answer(price),
                                         price->max_input);
    if (x->plan.fitted_output > 0)
        raised = MIN(raised, x->plan.fitted_output);
    if (raised <= b->max_output)
        return;
    b->default_output = b->max_output;
    b->max_output = raised;
    x->estimate.raised = true;
}

/* The model reads its output again after each hosted tool, so a higher bound also means more input.
 * That input cannot come before the output does. */
void exchange_start_unraised(struct edge_exchange *x, const struct edge_bound *unraised)
{
    struct edge_bound *b = &x->bound;
    struct edge_cover *c = &b->cover;
    if ((b->flags & ~(uint32_t)PROTO_RESERVE_GROWS) != 0 || unraised->most_output >= c->most)
        return;
    b->flags |= PROTO_RESERVE_GROWS;
    c->tokens = c->first = MIN(unraised->cover.tokens, unraised->most_output);
    edge_cover_defer(c, unraised->most_output,
                     edge_cover_nanos(c, c->tokens) - unraised->amount_nanos);
    b->amount_nanos = edge_cover_nanos(c, c->tokens);
    b->late_input = b->input_tokens - unraised->input_tokens;
    b->input_tokens = unraised->input_tokens;
}

bool exchange_holds_raised_bound(const struct edge_exchange *x)
{
    return x->bound.default_output > 0 && x->bound.flags == 0 && exchange_is_unstoppable(x);
}

bool exchange_drop_raised_bound(struct edge_exchange *x, const struct proto_result *r)
{
    if (!exchange_holds_raised_bound(x) || !proto_only_holds_refuse(r))
        return false;
    x->plan.fitted_output = x->bound.default_output;
    exchange_withdraw_refusal(x);
    return true;
}
