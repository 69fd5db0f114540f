/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/output_bound.h"

#include "edge/dialect/amend.h"
#include "edge/dialect/find.h"
#include "edge/target/cause.h"
#include "proto/base/bytes.h"
#include "proto/budget.h"

#include <sys/param.h>

enum {
    ASSUMED_OUTPUT = 128000, /* the longest answer of a model whose price does not tell it */
    STRICT_MS = 600000,      /* A worker remembers a strict limit for this time. */
};

/* ---- strict limits ---- */

static uint64_t caller_with_customer(const struct edge_exchange *x)
{
    const char *customer = x->request.call.customer;
    struct proto_hash hash;
    proto_sha256_of(customer, strlen(customer), &hash);
    return exchange_caller(x) ^ base_get_be(hash.b, sizeof(uint64_t));
}

/* Returns NULL if no strict limit is known. */
static struct edge_strict_memory *recall(const struct edge_exchange *x, uint64_t of)
{
    struct edge_strict_memory *m = &x->ctx->strict[of % EDGE_STRICT_MEMORIES];
    return m->of == of && uv_now(x->ctx->loop) < m->until_ms ? m : NULL;
}

static struct edge_strict_memory *known_strict_limit(const struct edge_exchange *x)
{
    struct edge_strict_memory *m = recall(x, exchange_caller(x));
    return m != NULL ? m : recall(x, caller_with_customer(x));
}

bool exchange_meets_strict_limit(struct edge_exchange *x)
{
    const struct proto_limited *l = &x->error.limit;
    if (!x->estimate.raised || !x->error.has_limit || l->needed != UINT32_MAX)
        return false;
    const uint64_t of =
        l->scope == PROTO_SCOPE_customer ? caller_with_customer(x) : exchange_caller(x);
    x->ctx->strict[of % EDGE_STRICT_MEMORIES] =
        (struct edge_strict_memory){of, uv_now(x->ctx->loop) + STRICT_MS};
    x->plan.strict = true;
    exchange_withdraw_refusal(x);
    return true;
}

void exchange_review_strict_limit(struct edge_exchange *x)
{
    if (!x->plan.strict)
        return;
    for (uint32_t i = 0; i < x->rates.n; i++)
        if (x->rates.e[i].tokens)
            return;
    struct edge_strict_memory *m = known_strict_limit(x);
    if (m != NULL)
        m->until_ms = 0;
}

/* ---- the bound ---- */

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
    if (!exchange_may_grow(x) || x->estimate.held_whole || !has_default_bound(x) ||
        rests_on_bound(x))
        return false;
    if (x->plan.fitted_output > 0 || known_strict_limit(x) != NULL)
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
    const int64_t raised = edge_call_own_bound(&x->request.call, x->request.route,
                                               longest_answer(price), price->max_input);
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

/* Some providers count the bound against a quota or a balance. An error that says how high the bound
 * may be is left to edge_call_amend, once. */
bool exchange_refuses_raised_bound(const struct edge_exchange *x, int status, const char *words)
{
    static const char *const surely[] = {"request too large", "max_tokens", NULL};
    static const char *const perhaps[] = {"token rate limit", "too many tokens", NULL};
    char bound[EXCHANGE_NUMBER_TEXT];
    if (x->bound.default_output == 0)
        return false;
    if (status == 402 || status == 429)
        return edge_text_mentions(words, surely) ||
               (edge_text_mentions(words, perhaps) && !exchange_may_retry(x));
    if (status != 400 && status != 422)
        return false;
    if (edge_amend_is_about_bound(words))
        return x->request.call.amends.lowered > 0;
    return exchange_own_bound(x, bound) != NULL && strstr(words, bound) != NULL;
}

bool exchange_doubts_raised_bound(const struct edge_exchange *x, int status, const char *words)
{
    if (x->bound.default_output == 0 || x->reply.mode != RELAY_ERROR)
        return false;
    if ((status != 400 && status != 422) || edge_cause_of(status, words) != EDGE_CAUSE_NONE)
        return false;
    const struct edge_price *price = edge_prices_find(x->ctx->prices, x->bound.price_model);
    return price != NULL && price->max_output == 0;
}
