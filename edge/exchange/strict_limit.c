/* SPDX-License-Identifier: Apache-2.0
 * A worker's memory of the keys that have a strict limit on tokens (output_bound.h).
 */
#include "edge/exchange/output_bound.h"

#include "proto/base/bytes.h"
#include "proto/budget.h"

enum { STRICT_MS = 600000 }; /* A worker remembers a strict limit for this time. */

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

bool exchange_knows_strict_limit(const struct edge_exchange *x)
{
    return known_strict_limit(x) != NULL;
}
