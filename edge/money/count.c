/* SPDX-License-Identifier: Apache-2.0
 * Keeps the providers' counts of a call's input.
 *
 * An admitted call that is short of money is counted only if that could allow 25% more output, or
 * let a stream keep its own bound. A counted call holds the count plus 2% and 64 tokens.
 */
#include "edge/money/count.h"

#include "edge/dialect/embeddings.h"
#include "edge/money/hold.h"
#include "proto/base/bytes.h"
#include "proto/base/check.h"
#include "proto/wire/hash.h"

#include <sys/param.h>

/* The targets of `*` serve many models, so the model is a part of the mark. */
uint64_t edge_target_mark(const struct edge_route *route, const char *model)
{
    struct proto_hash hash;
    proto_sha256_of(model, strlen(model), &hash);
    return base_get_le(hash.b, sizeof(uint64_t)) ^ (uintptr_t)route;
}

/* New guardrails can change the request after its count. What they add counts by its bytes. */
struct edge_count edge_counts_of(const struct edge_counts *counts, const struct edge_route *route,
                                 const struct edge_call *call)
{
    const uint64_t target = edge_target_mark(route, call->model);
    for (const struct edge_target_count *c = counts->asked; c < counts->asked + counts->n; c++) {
        if (c->target != target)
            continue;
        if (c->tokens == 0)
            return (struct edge_count){.asked = true, .failed = true};
        const int64_t added = MAX((int64_t)call->body_len - c->body_bytes, 0);
        return (struct edge_count){.tokens = c->tokens + added, .asked = true};
    }
    return (struct edge_count){.asked = counts->n == EDGE_COUNTS_MAX};
}

void edge_counts_begin(struct edge_counts *counts, const struct edge_try *t)
{
    CHECK(counts->n < EDGE_COUNTS_MAX);
    counts->asked[counts->n++] =
        (struct edge_target_count){.target = edge_target_mark(t->route, t->call->model),
                                   .body_bytes = (int64_t)t->call->body_len};
    counts->under_way = true;
}

void edge_counts_take(struct edge_counts *counts, int64_t tokens)
{
    CHECK(counts->under_way);
    counts->asked[counts->n - 1].tokens = tokens;
    counts->under_way = false;
}

bool edge_count_tells_all(const struct edge_try *t)
{
    return t->call->parts.hosted == 0 && t->bound->stored_tokens == 0 &&
           t->upstream->schema != EDGE_SCHEMA_CHAT &&
           t->upstream->schema != EDGE_SCHEMA_INTERACTIONS && !edge_call_embeds_text(t->call);
}

bool edge_count_is_wanted(const struct edge_try *t, const struct edge_answer *a)
{
    const int64_t countable = t->bound->round_input - edge_bound_beside_count(t->bound, t->call);
    /* A model may never report the usage of embeddings, so even short texts add up. */
    const bool matters = countable > EDGE_COUNT_LEAST || edge_call_embeds_text(t->call);
    return matters && edge_hold_may_count(t) && !edge_answer_has_input(t, a);
}
