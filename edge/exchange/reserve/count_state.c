/* SPDX-License-Identifier: Apache-2.0
 * What a call knows of its counts (count.h). These functions change nothing.
 */
#include "edge/exchange/exchange_state.h"

#include <sys/param.h>

static const struct exchange_count *find(const struct edge_exchange *x)
{
    for (unsigned i = 0; i < x->count.n; i++)
        if (x->count.asked[i].target == exchange_target_mark(x))
            return &x->count.asked[i];
    return NULL;
}

/* New guardrails can change the request after its count. What they add counts by its bytes. */
struct edge_count exchange_count_of(const struct edge_exchange *x)
{
    const struct exchange_count *count = find(x);
    if (count == NULL || count->tokens == 0)
        return (struct edge_count){.asked = count != NULL || x->count.n == EXCHANGE_COUNTS_MAX};
    const int64_t added = MAX((int64_t)x->request.call.body_len - count->body_bytes, 0);
    return (struct edge_count){.tokens = count->tokens + added, .asked = true};
}

bool exchange_count_failed(const struct edge_exchange *x)
{
    const struct exchange_count *count = find(x);
    return count != NULL && count->tokens == 0;
}

size_t exchange_count_memory(const struct edge_exchange *x)
{
    return x->count.request != NULL ? x->count.request->body.end : 0;
}
