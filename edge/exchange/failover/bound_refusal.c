/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/failover/bound_refusal.h"

#include "edge/dialect/amend.h"
#include "edge/dialect/find.h"
#include "edge/exchange/exchange_state.h"
#include "edge/target/cause.h"

static bool is_limit_event(const struct edge_exchange *x)
{
    return x->reply.mode != RELAY_ERROR && x->reply.meter.overloaded;
}

static bool blames_request(int status)
{
    return status == 400 || status == 413 || status == 422;
}

static bool quotes_bound(const struct edge_exchange *x, const char *words)
{
    char bound[EXCHANGE_NUMBER_TEXT];
    return exchange_own_bound(x, bound) != NULL && strstr(words, bound) != NULL;
}

/* Some providers count the bound against a quota or a balance. An error that says how high the bound
 * may be is left to edge_call_amend, once. */
bool exchange_refuses_raised_bound(const struct edge_exchange *x, int status, const char *words,
                                   bool may_retry)
{
    static const char *const surely[] = {"request too large", "max_tokens", NULL};
    static const char *const perhaps[] = {"token rate limit", "too many tokens", NULL};
    if (x->money.bound.default_output == 0)
        return false;
    const bool blames_size =
        edge_text_mentions(words, surely) || (edge_text_mentions(words, perhaps) && !may_retry);
    if ((status == 402 || status == 429 || is_limit_event(x)) && blames_size)
        return true;
    if (!blames_request(status))
        return false;
    if (edge_amend_is_about_bound(words))
        return x->request.call.amends.lowered > 0;
    return quotes_bound(x, words);
}

bool exchange_doubts_raised_bound(const struct edge_exchange *x, int status, const char *words)
{
    if (x->money.bound.default_output == 0 || x->reply.mode != RELAY_ERROR)
        return false;
    if ((status != 400 && status != 422) || edge_cause_of(status, words) != EDGE_CAUSE_NONE)
        return false;
    const struct edge_price *price = edge_prices_find(x->ctx->prices, x->money.bound.price_model);
    return price != NULL && price->max_output == 0;
}

bool exchange_finds_bound_too_high(const struct edge_exchange *x, int status, const char *words)
{
    if (!blames_request(status) || is_limit_event(x))
        return false;
    return edge_amend_is_about_bound(words) || quotes_bound(x, words);
}
