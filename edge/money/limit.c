/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/money/limit.h"
#include "proto/base/invariant.h"

#include <sys/param.h>

enum {
    ASSUMED_OUTPUT = 128000, /* The longest answer of a model whose price does not tell it. */
    OPTIONAL_LEAST = 1024,   /* An optional part is not halved to fewer tokens. */
};

/* ---- which rule applies ---- */

static bool has_default_bound(const struct edge_try *t)
{
    return edge_limit_can_be_set(t->call) && t->call->max_output == 0 &&
           t->route->max_output == 0 && !t->config->sets_max_output;
}

/* A translation leaves fallback and tool models out. */
static bool has_other_models(const struct edge_try *t)
{
    return t->call->parts.n_others > 0 && !edge_try_is_translated(t);
}

static bool grows(const struct edge_try *t)
{
    return edge_try_may_grow(t) && !t->constraints->unraised;
}

/* Fallbacks are held in full from the start. */
bool edge_limit_may_raise(const struct edge_try *t)
{
    const bool has_fallbacks = has_other_models(t) && t->call->parts.image_calls == 0;
    return grows(t) && !t->constraints->strict && has_default_bound(t) && !has_fallbacks;
}

static bool may_exceed_default(const struct edge_try *t)
{
    const struct edge_provider *provider = t->route->provider;
    const bool is_one_stream = t->call->stream && t->call->choices == 1;
    if (!t->strict_ceiling)
        return is_one_stream || !provider->kind->counts_bound;
    const bool is_stored = t->call->stores && !edge_try_is_translated(t);
    return is_one_stream && !is_stored && !has_other_models(t) && !provider->bills_all;
}

static bool has_optional_part(const struct edge_try *t)
{
    if (grows(t) || !edge_limit_can_be_set(t->call))
        return false;
    if (t->call->max_output > 0)
        return t->call->max_output > EDGE_MINIMUM_OUTPUT;
    return has_default_bound(t) && !t->constraints->strict && may_exceed_default(t);
}

/* ---- before the body is written ---- */

static int64_t within_constraints(const struct edge_try *t, int64_t tokens)
{
    const int64_t most = t->constraints->output;
    return most > 0 ? MIN(tokens, most) : tokens;
}

static int64_t longest_answer(const struct edge_price *price)
{
    if (price->max_output > 0)
        return price->max_output;
    return price->max_input > 0 ? MIN(price->max_input, ASSUMED_OUTPUT) : ASSUMED_OUTPUT;
}

/* Returns the highest bound for a call that has named none. */
static int64_t highest_bound(const struct edge_try *t, const struct edge_price *price)
{
    const int64_t longest = longest_answer(price);
    return within_constraints(t, edge_call_own_bound(t->call, t->route, longest, t->bound->window));
}

/* `usual` is the result of edge_call_max_output. A refusal may have told the model's own limit. */
static int64_t full_output(const struct edge_try *t, int64_t usual, uint32_t model_max)
{
    const struct edge_amends *amends = &t->call->amends;
    if (!edge_limit_can_be_set(t->call))
        return 0;
    int64_t longest = model_max > 0 ? model_max : INT64_MAX;
    if (amends->named_bound > 0)
        longest = MIN(longest, amends->named_bound);
    const bool is_edges = has_default_bound(t) || usual == amends->lower_bound;
    return is_edges ? longest : MIN(usual, longest);
}

static void begin_optional(const struct edge_try *t, struct edge_bound *b,
                           const struct edge_price *price)
{
    struct edge_optional part = {.share = PROTO_SHARE_OWN_LIMIT,
                                 .minimum = MIN(b->max_output, EDGE_MINIMUM_OUTPUT),
                                 .tokens = b->max_output};
    if (t->call->max_output == 0) {
        part.share = t->strict_ceiling ? PROTO_SHARE_SMALL : PROTO_SHARE_OPTIONAL;
        part.tokens = highest_bound(t, price);
    }
    if (part.tokens > part.minimum)
        b->optional = part;
}

static void set_bound(struct edge_bound *b, int64_t tokens)
{
    const struct edge_optional *part = &b->optional;
    const bool is_raised = tokens > part->minimum && part->share != PROTO_SHARE_OWN_LIMIT;
    b->max_output = tokens;
    b->default_output = is_raised ? part->minimum : 0;
}

void edge_limit_choose(const struct edge_try *t, struct edge_bound *b,
                       const struct edge_price *price, bool has_hold)
{
    const bool raises = has_hold ? b->default_output > 0 : edge_limit_may_raise(t);
    const uint32_t model_max = price != NULL ? price->max_output : 0;
    const int64_t usual = edge_call_max_output(t->call, t->route, t->config, model_max, b->window);
    /* If the edge can stop a stream, the client's own bound is lowered only once the hold is granted. */
    const bool may_lower = has_hold || edge_try_must_buy_bound(t);
    b->full_output = full_output(t, usual, model_max);
    b->max_output = may_lower ? within_constraints(t, usual) : usual;
    b->default_output = 0;
    if (!has_hold)
        b->optional = (struct edge_optional){0};
    if (price == NULL)
        return;
    if (!has_hold && has_optional_part(t))
        begin_optional(t, b, price);
    if (b->optional.minimum > 0) {
        set_bound(b, b->optional.applies ? b->optional.tokens : b->optional.minimum);
    } else if (raises && highest_bound(t, price) > b->max_output) {
        b->default_output = b->max_output;
        b->max_output = highest_bound(t, price);
    }
}

int64_t edge_limit_minimum(const struct edge_bound *b)
{
    return MAX(edge_sum(b->thinking_budget, EDGE_MINIMUM_TEXT), EDGE_MINIMUM_OUTPUT);
}

/* Under the strict ceiling, the thinking budget is fitted to the default bound instead. */
void edge_limit_prepare(struct edge_bound *b, bool has_hold)
{
    struct edge_optional *part = &b->optional;
    if (!has_hold && part->minimum > 0 && part->share != PROTO_SHARE_SMALL)
        b->max_output = part->minimum = MIN(edge_limit_minimum(b), part->tokens);
    part->written = edge_bound_to_write(b);
}

/* ---- under the hold ---- */

void edge_limit_take(struct edge_bound *b, int64_t nanos)
{
    struct edge_optional *part = &b->optional;
    if (part->nanos == 0)
        return;
    nanos = MIN(MAX(nanos, b->amount_nanos), part->nanos);
    const __int128 wanted = part->tokens - part->minimum;
    const __int128 bought = wanted * (nanos - b->amount_nanos) / (part->nanos - b->amount_nanos);
    part->tokens = part->minimum + (int64_t)bought;
    b->amount_nanos = nanos;
    INVARIANT(bought >= 0 && bought <= wanted);
}

/* What hosted tools and other models can write depends on the bound, so such a call is fitted again. */
bool edge_limit_apply(struct edge_bound *b, const struct edge_call *call)
{
    struct edge_optional *part = &b->optional;
    if (!edge_bound_awaits_optional(b))
        return true;
    part->applies = true;
    if (part->written != part->tokens)
        return false;
    if (part->tokens == part->minimum)
        return true;
    if (call->parts.hosted > 0 || call->parts.n_others > 0 ||
        part->cover.most_nanos > b->amount_nanos)
        return false;
    set_bound(b, part->tokens);
    b->allowed_output = part->allowed_output;
    b->most_output = part->most_output;
    b->cover = part->cover;
    return true;
}

/* With hosted tools, the cost is not linear in the bound. A guardrail may also have added text. */
bool edge_limit_must_reduce(struct edge_bound *b)
{
    struct edge_optional *part = &b->optional;
    if (!part->applies || part->tokens == part->minimum || b->cover.most_nanos <= b->amount_nanos)
        return false;
    const int64_t half = (part->tokens - part->minimum) / 2;
    part->tokens = part->minimum;
    if (half >= OPTIONAL_LEAST)
        part->tokens += half;
    /* Without an allowance beyond the bound, the cover tells how many tokens surely fit. */
    const int64_t fitting = edge_cover_tokens(&b->cover, b->amount_nanos);
    if (b->cover.most == b->max_output && fitting < b->max_output)
        part->tokens = MAX(part->tokens, fitting);
    return true;
}

/* ---- after a failure ---- */

/* A client that sends a high bound without streaming may well expect a long answer, and those are the
 * calls that a proxy gives up. So if that bound was kept, it counts in full. */
int64_t edge_limit_assumed(const struct edge_try *t)
{
    const struct edge_bound *b = t->bound;
    const bool is_kept = b->max_output == t->call->max_output;
    const bool is_unseen = !t->call->stream || t->route->provider->bills_all;
    if (!b->optional.applies || t->strict_ceiling || (is_kept && is_unseen))
        return b->max_output;
    return b->optional.minimum;
}
