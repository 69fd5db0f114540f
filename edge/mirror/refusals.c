/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/mirror/refusals.h"

#include "proto/base/check.h"

#include <pthread.h>
#include <stdatomic.h>
#include <stdlib.h>

struct entry {
    struct proto_hash of;
    bool strict; /* the limit counts the most tokens */
    uint64_t at_ms;
    uint64_t ask_ms; /* one call may ask the ledger from then on */
    uint64_t end_ms; /* ... and all from then on; 0: nothing is remembered */
    struct edge_refusal refusal;
};

struct edge_refusals {
    pthread_mutex_t lock;
    _Atomic uint64_t end_ms; /* the last one's */
    struct entry e[EDGE_REFUSALS_MAX];
};

struct edge_refusals *edge_refusals_new(void)
{
    struct edge_refusals *r = calloc(1, sizeof *r);
    if (r != NULL)
        CHECK(pthread_mutex_init(&r->lock, NULL) == 0);
    return r;
}

void edge_refusals_free(struct edge_refusals *r)
{
    if (r != NULL)
        pthread_mutex_destroy(&r->lock);
    free(r);
}

static struct entry *entry_of(struct edge_refusals *r, const struct proto_hash *of)
{
    return &r->e[of->b[0] % EDGE_REFUSALS_MAX];
}

static void keep_until(struct edge_refusals *r, struct entry *e, uint64_t end_ms)
{
    e->end_ms = end_ms;
    if (end_ms > atomic_load_explicit(&r->end_ms, memory_order_relaxed))
        atomic_store_explicit(&r->end_ms, end_ms, memory_order_relaxed);
}

bool edge_refusals_any(const struct edge_refusals *r, uint64_t now_ms)
{
    return now_ms < atomic_load_explicit(&r->end_ms, memory_order_relaxed);
}

void edge_refusals_note(struct edge_refusals *r, const struct proto_hash *of,
                        const struct proto_result *result, uint64_t index, uint64_t now_ms)
{
    if (result->shape != PROTO_SHAPE_limited || result->code == PROTO_LIMIT_PARALLEL)
        return;
    const struct proto_limited *l = &result->body.limited;
    uint64_t wait_ms = (uint64_t)l->wait_us / 1000;
    if (wait_ms > EDGE_REFUSAL_MS || result->code == PROTO_REQUEST_EXCEEDS_LIMIT)
        wait_ms = EDGE_REFUSAL_MS;
    pthread_mutex_lock(&r->lock);
    struct entry *e = entry_of(r, of);
    *e = (struct entry){.of = *of,
                        .strict = l->strict,
                        .at_ms = now_ms,
                        .ask_ms = now_ms + wait_ms,
                        .refusal = {.result = *result, .index = index}};
    memcpy(e->refusal.instance, l->instance.p, l->instance.n);
    keep_until(r, e, e->ask_ms + EDGE_REFUSAL_MS);
    pthread_mutex_unlock(&r->lock);
}

static uint32_t counted(const struct entry *e, struct proto_tokens tokens)
{
    const struct proto_limited *l = &e->refusal.result.body.limited;
    return proto_tokens_counted(&tokens, l->limit, e->strict, l->skip_cache_reads);
}

/* Whether it refuses such a call of that size, too. */
static bool covers(const struct entry *e, const struct proto_hash *of, struct proto_tokens tokens,
                   uint64_t now_ms)
{
    const unsigned code = e->refusal.result.code;
    const struct proto_limited *l = &e->refusal.result.body.limited;
    if (now_ms >= e->end_ms || memcmp(of, &e->of, sizeof *of) != 0)
        return false;
    if (code == PROTO_LIMIT_TOKENS && counted(e, tokens) > l->limit) /* it will never fit */
        return false;
    return code == PROTO_LIMIT_REQUESTS || counted(e, tokens) >= l->needed;
}

static void repeat(const struct entry *e, struct proto_tokens tokens, uint64_t now_ms,
                   struct edge_refusal *out)
{
    *out = e->refusal;
    struct proto_limited *l = &out->result.body.limited;
    const int64_t since_us = (int64_t)(now_ms - e->at_ms) * 1000;
    l->instance.p = out->instance;
    l->wait_us = l->wait_us > since_us ? l->wait_us - since_us : 0;
    if (out->result.code != PROTO_LIMIT_REQUESTS)
        l->needed = counted(e, tokens);
}

bool edge_refusals_find(struct edge_refusals *r, const struct proto_hash *of,
                        struct proto_tokens tokens, uint64_t now_ms, struct edge_refusal *out)
{
    pthread_mutex_lock(&r->lock);
    struct entry *e = entry_of(r, of);
    bool found = covers(e, of, tokens, now_ms);
    if (found && now_ms >= e->ask_ms) { /* this call asks, for all */
        e->ask_ms = now_ms + EDGE_REFUSAL_MS;
        keep_until(r, e, e->ask_ms);
        found = false;
    }
    if (found)
        repeat(e, tokens, now_ms, out);
    pthread_mutex_unlock(&r->lock);
    return found;
}

void edge_refusals_end(struct edge_refusals *r, const struct proto_hash *of,
                       struct proto_tokens tokens, bool more, uint64_t now_ms)
{
    pthread_mutex_lock(&r->lock);
    struct entry *e = entry_of(r, of);
    if (covers(e, of, tokens, now_ms)) {
        e->ask_ms = now_ms;
        e->end_ms = more ? 0 : e->end_ms;
    }
    pthread_mutex_unlock(&r->lock);
}
