/* SPDX-License-Identifier: Apache-2.0
 * Remembers what the ledger's refusals have shown about a key.
 *
 * A worker learns from a refusal that the client does not see, but that reports count. The refusal
 * recurs when its entry expires after ten minutes, or is replaced. A limit on a customer, model or
 * provider has its own entries.
 */
#include "edge/exchange/reserve/strict_limit.h"

#include "proto/base/bytes.h"
#include "proto/rules/budget.h"

enum { STRICT_MS = 600000 }; /* A worker remembers a refusal for this time. */

static uint64_t caller_with_customer(const struct edge_request *r)
{
    const char *customer = r->call.customer;
    struct proto_hash hash;
    proto_sha256_of(customer, strlen(customer), &hash);
    return r->caller ^ base_get_be(hash.b, sizeof(uint64_t));
}

/* A limit for certain models or for a provider says nothing about the caller's other calls. */
static uint64_t caller_with_target(const struct edge_request *r, bool with_customer)
{
    const char *const names[] = {r->call.model, r->route->provider->name,
                                 with_customer ? r->call.customer : ""};
    struct proto_sha256 sha;
    struct proto_hash hash;
    proto_sha256_init(&sha);
    for (size_t i = 0; i < sizeof names / sizeof *names; i++)
        proto_sha256_add(&sha, names[i], strlen(names[i]) + 1);
    proto_sha256_out(&sha, &hash);
    return r->caller ^ base_get_be(hash.b, sizeof(uint64_t));
}

/* Returns NULL if nothing is known. */
static struct edge_strict_memory *recall(struct edge_context *ctx, uint64_t of)
{
    struct edge_strict_memory *m = &ctx->strict[of % EDGE_STRICT_MEMORIES];
    return m->of == of && uv_now(ctx->loop) < m->until_ms ? m : NULL;
}

static void remember(struct edge_context *ctx, uint64_t of)
{
    ctx->strict[of % EDGE_STRICT_MEMORIES] =
        (struct edge_strict_memory){of, uv_now(ctx->loop) + STRICT_MS};
}

static struct edge_strict_memory *known_strict_limit(struct edge_context *ctx,
                                                     const struct edge_request *r)
{
    struct edge_strict_memory *m = recall(ctx, r->caller);
    if (m == NULL)
        m = recall(ctx, caller_with_customer(r));
    if (m != NULL || !ctx->has_strict_target)
        return m;
    m = recall(ctx, caller_with_target(r, false));
    return m != NULL ? m : recall(ctx, caller_with_target(r, true));
}

void exchange_note_strict_limit(struct edge_context *ctx, const struct edge_request *r,
                                const struct proto_limited *limit)
{
    const bool of_customer = limit->scope == PROTO_SCOPE_customer;
    if (limit->narrowed || proto_scope_is_target(limit->scope)) {
        ctx->has_strict_target = true;
        remember(ctx, caller_with_target(r, of_customer));
    } else {
        remember(ctx, of_customer ? caller_with_customer(r) : r->caller);
    }
}

void exchange_review_strict_limit(struct edge_context *ctx, const struct edge_request *r,
                                  const struct proto_reserved *reserved)
{
    for (uint32_t i = 0; i < reserved->rates.n; i++)
        if (reserved->rates.e[i].tokens)
            return;
    struct edge_strict_memory *m = known_strict_limit(ctx, r);
    if (m != NULL)
        m->until_ms = 0;
}

bool exchange_knows_strict_limit(struct edge_context *ctx, const struct edge_request *r)
{
    return known_strict_limit(ctx, r) != NULL;
}

/* A root key shares this tag with its children. It differs from the tags of strict limits. */
static uint64_t tag_for_bounds(const struct edge_request *r)
{
    return ~r->caller;
}

void exchange_note_need_of_bounds(struct edge_context *ctx, const struct edge_request *r)
{
    remember(ctx, tag_for_bounds(r));
}

bool exchange_knows_need_of_bounds(struct edge_context *ctx, const struct edge_request *r)
{
    return recall(ctx, tag_for_bounds(r)) != NULL;
}
