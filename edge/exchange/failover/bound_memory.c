/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/failover/bound_memory.h"

#include "edge/exchange/exchange_state.h"
#include "edge/exchange/failover/repair_memory.h"

enum fact { ACCEPTED_TOKENS, REFUSED_BYTES };

/* Newer prices may tell the model's limits, so they end the memory. */
static uint64_t tag_of(const struct edge_exchange *x, enum fact fact)
{
    const uint64_t of[] = {exchange_caller(x), exchange_target_mark(x),
                           edge_prices_version(x->ctx->prices), fact};
    return edge_repair_tag(of, sizeof of);
}

static bool may_have_guess(const struct edge_request *r)
{
    return !r->call.stream && r->call.max_output == 0 && r->route->max_output == 0;
}

void exchange_remember_bound(const struct edge_exchange *x)
{
    const struct edge_amends *amends = &x->plan.amends;
    const uint64_t now_ms = uv_now(x->ctx->loop);
    if (!may_have_guess(&x->request) || amends->no_bound || !x->plan.bound_is_too_high)
        return;
    const struct edge_price *price = edge_prices_find(x->ctx->prices, x->money.bound.price_model);
    if (price == NULL || price->max_output > 0)
        return;
    edge_repair_memory_put(tag_of(x, REFUSED_BYTES), (unsigned)x->request.call.body_len, now_ms);
    edge_repair_memory_put(tag_of(x, ACCEPTED_TOKENS), (unsigned)amends->lower_bound, now_ms);
}

int64_t exchange_recall_bound(const struct edge_exchange *x)
{
    const uint64_t now_ms = uv_now(x->ctx->loop);
    if (edge_repair_memory_is_empty(now_ms) || !may_have_guess(&x->request))
        return 0;
    const unsigned refused = edge_repair_memory_get(tag_of(x, REFUSED_BYTES), now_ms);
    if (refused == 0 || x->request.call.body_len < refused)
        return 0;
    return edge_repair_memory_get(tag_of(x, ACCEPTED_TOKENS), now_ms);
}
