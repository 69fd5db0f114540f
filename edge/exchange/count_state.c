/* SPDX-License-Identifier: Apache-2.0
 * What a call knows of its counts (count.h). These functions change nothing.
 */
#include "edge/exchange/count.h"

#include "edge/dialect/counter.h"

#include <sys/param.h>

static const struct exchange_count *find(const struct edge_exchange *x)
{
    for (unsigned i = 0; i < x->count.n; i++)
        if (x->count.asked[i].target == exchange_target_mark(x))
            return &x->count.asked[i];
    return NULL;
}

/* New guardrails can change the request after its count. What they add counts by its bytes. */
int64_t exchange_counted_round(const struct edge_exchange *x)
{
    const struct exchange_count *count = find(x);
    if (count == NULL || count->tokens == 0)
        return 0;
    return count->tokens + MAX((int64_t)x->request.call.body_len - count->body_bytes, 0);
}

bool exchange_counts_whole_input(const struct edge_exchange *x)
{
    return x->request.call.parts.hosted == 0 && x->bound.stored_tokens == 0 &&
           x->upstream->schema != EDGE_SCHEMA_CHAT;
}

int64_t exchange_counted(const struct edge_exchange *x)
{
    return exchange_counts_whole_input(x) ? exchange_counted_round(x) : 0;
}

bool exchange_count_failed(const struct edge_exchange *x)
{
    const struct exchange_count *count = find(x);
    return count != NULL && count->tokens == 0;
}

bool exchange_may_count(const struct edge_exchange *x)
{
    const struct edge_request *r = &x->request;
    if (edge_counter_of(&r->call, r->route) == NULL)
        return false;
    if ((x->bound.flags & (PROTO_RESERVE_UNPRICED | PROTO_RESERVE_FREE)) != 0)
        return false;
    return x->count.n < EXCHANGE_COUNTS_MAX && find(x) == NULL &&
           edge_billed_trusts_counts(x->ctx->billed, r->caller, r->route->serial,
                                     uv_now(x->ctx->loop));
}

size_t exchange_count_memory(const struct edge_exchange *x)
{
    return x->count.request != NULL ? x->count.request->body.end : 0;
}
