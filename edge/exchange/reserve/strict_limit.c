/* SPDX-License-Identifier: Apache-2.0
 * A worker's memory of the keys that have a strict limit on tokens (edge/money/hold.h), and of
 * those whose calls need a bound (edge/money/remedy.h). Only the ledger's refusals tell either.
 */
#include "edge/exchange/exchange_state.h"

#include "proto/base/bytes.h"
#include "proto/budget.h"

enum { STRICT_MS = 600000 }; /* A worker remembers a refusal for this time. */

static uint64_t caller_with_customer(const struct edge_exchange *x)
{
    const char *customer = x->request.call.customer;
    struct proto_hash hash;
    proto_sha256_of(customer, strlen(customer), &hash);
    return exchange_caller(x) ^ base_get_be(hash.b, sizeof(uint64_t));
}

/* Returns NULL if nothing is known. */
static struct edge_strict_memory *recall(const struct edge_exchange *x, uint64_t of)
{
    struct edge_strict_memory *m = &x->ctx->strict[of % EDGE_STRICT_MEMORIES];
    return m->of == of && uv_now(x->ctx->loop) < m->until_ms ? m : NULL;
}

static void remember(struct edge_exchange *x, uint64_t of)
{
    x->ctx->strict[of % EDGE_STRICT_MEMORIES] =
        (struct edge_strict_memory){of, uv_now(x->ctx->loop) + STRICT_MS};
}

static struct edge_strict_memory *known_strict_limit(const struct edge_exchange *x)
{
    struct edge_strict_memory *m = recall(x, exchange_caller(x));
    return m != NULL ? m : recall(x, caller_with_customer(x));
}

void exchange_note_strict_limit(struct edge_exchange *x)
{
    const bool of_customer = x->error.limit.scope == PROTO_SCOPE_customer;
    remember(x, of_customer ? caller_with_customer(x) : exchange_caller(x));
}

void exchange_review_strict_limit(struct edge_exchange *x)
{
    if (!x->constraints.strict)
        return;
    for (uint32_t i = 0; i < x->limits.n_rates; i++)
        if (x->limits.rates[i].tokens)
            return;
    struct edge_strict_memory *m = known_strict_limit(x);
    if (m != NULL)
        m->until_ms = 0;
}

bool exchange_knows_strict_limit(const struct edge_exchange *x)
{
    return known_strict_limit(x) != NULL;
}

/* A root key shares this tag with its children. It differs from the tags of strict limits. */
static uint64_t tag_for_bounds(const struct edge_exchange *x)
{
    return ~exchange_caller(x);
}

void exchange_note_need_of_bounds(struct edge_exchange *x)
{
    remember(x, tag_for_bounds(x));
}

bool exchange_knows_need_of_bounds(const struct edge_exchange *x)
{
    return recall(x, tag_for_bounds(x)) != NULL;
}
