/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/reserve/wait.h"

#include "proto/message/private_budget.h"
#include "proto/rules/budget.h"

#include <stdlib.h>
#include <sys/param.h>

struct edge_wait_queue {
    LIST_ENTRY(edge_wait_queue) entry;
    struct proto_uuid org;
    uint32_t budget; /* 0: the calls wait for a child key's budget, or for the org's balance. */
    uint64_t child;
    uint32_t subject;
    char instance[PROTO_NAME_MAX + 1];
    bool of_org;                       /* The calls of all keys count in it. */
    TAILQ_HEAD(, exchange_wait) calls; /* This is never empty. */
    struct exchange_wait *asker;       /* NULL: all calls are in EX_WAIT. */
    struct exchange_wait *smaller;     /* It asks next. NULL: the first call does. */
    uint64_t due_ms;
};

struct edge_wait_list *exchange_wait_list(struct edge_context *ctx, const struct proto_uuid *org)
{
    return &ctx->wait_lists[org->b[sizeof org->b - 1] % EDGE_WAIT_LISTS];
}

/* ---- joining and leaving ---- */

/* Finds or makes the queue for the refusal in `e`. NULL: no memory. */
static struct edge_wait_queue *queue_of(struct edge_context *ctx, const struct proto_uuid *org,
                                        const struct edge_error *e)
{
    struct edge_wait_list *list = exchange_wait_list(ctx, org);
    struct edge_wait_queue *q;
    LIST_FOREACH(q, list, entry)
    {
        if (proto_uuid_eq(&q->org, org) && q->budget == e->budget.budget &&
            q->child == e->budget.child && q->subject == proto_refused_subject(&e->budget) &&
            strcmp(q->instance, e->instance) == 0)
            return q;
    }
    q = malloc(sizeof *q);
    if (q == NULL)
        return NULL;
    *q = (struct edge_wait_queue){.org = *org,
                                  .budget = e->budget.budget,
                                  .child = e->budget.child,
                                  .subject = proto_refused_subject(&e->budget),
                                  .of_org = e->has_credit || e->budget.scope == PROTO_SCOPE_org ||
                                            e->budget.scope == PROTO_SCOPE_provider,
                                  .due_ms = uv_now(ctx->loop) + EXCHANGE_WAIT_ASK_MS};
    memcpy(q->instance, e->instance, sizeof q->instance);
    TAILQ_INIT(&q->calls);
    LIST_INSERT_HEAD(list, q, entry);
    return q;
}

/* The queue's asker is refused again. Each call that asks in its place is smaller, so this ends. */
static void find_smaller(struct edge_wait_queue *q, int64_t most_nanos)
{
    struct exchange_wait *w;
    TAILQ_FOREACH(w, &q->calls, entry)
    {
        if (w->needed_nanos <= most_nanos) {
            q->smaller = w;
            q->due_ms = 0;
            return;
        }
    }
}

bool exchange_join_queue(struct exchange_wait *w, struct edge_context *ctx,
                         const struct proto_uuid *org, const struct proto_result *r,
                         const struct edge_error *e)
{
    struct edge_wait_queue *q = queue_of(ctx, org, e);
    if (q == NULL)
        return false;
    w->needed_nanos = edge_refusal_needed(e);
    if (q == w->queue) {
        find_smaller(q, MIN(edge_refusal_left(e, r), w->needed_nanos - 1));
        q->asker = NULL;
        return true;
    }
    exchange_leave_queue(w, ctx);
    TAILQ_INSERT_TAIL(&q->calls, w, entry);
    ctx->n_queued++;
    w->queue = q;
    w->since_ms = uv_now(ctx->loop);
    return true;
}

void exchange_leave_queue(struct exchange_wait *w, struct edge_context *ctx)
{
    struct edge_wait_queue *q = w->queue;
    if (q == NULL)
        return;
    TAILQ_REMOVE(&q->calls, w, entry);
    ctx->n_queued--;
    w->before_ms = exchange_waited_ms(w, uv_now(ctx->loop));
    w->queue = NULL;
    if (q->smaller == w)
        q->smaller = NULL;
    if (q->asker == w) {
        q->asker = NULL;
        q->due_ms = 0;
    }
    if (TAILQ_EMPTY(&q->calls)) {
        LIST_REMOVE(q, entry);
        free(q);
    }
}

uint64_t exchange_waited_ms(const struct exchange_wait *w, uint64_t now_ms)
{
    if (w->queue == NULL)
        return w->before_ms;
    return w->before_ms + now_ms - w->since_ms;
}

/* ---- asking again ---- */

void exchange_alert_queues(struct edge_context *ctx, const struct proto_uuid *org, uint64_t caller)
{
    struct edge_wait_queue *q;
    LIST_FOREACH(q, exchange_wait_list(ctx, org), entry)
    {
        const bool same_key = TAILQ_FIRST(&q->calls)->caller == caller;
        if (proto_uuid_eq(&q->org, org) && (q->of_org || same_key))
            q->due_ms = MIN(q->due_ms, uv_now(ctx->loop));
    }
}

void *exchange_next_asker(struct edge_wait_list *list, uint64_t by_ms, uint64_t now_ms)
{
    struct edge_wait_queue *q, *due = NULL;
    LIST_FOREACH(q, list, entry)
    {
        if (q->asker == NULL && q->due_ms <= by_ms && (due == NULL || q->due_ms < due->due_ms))
            due = q;
    }
    if (due == NULL)
        return NULL;
    due->asker = due->smaller != NULL ? due->smaller : TAILQ_FIRST(&due->calls);
    due->smaller = NULL;
    due->due_ms = now_ms + EXCHANGE_WAIT_ASK_MS;
    return due->asker->call;
}
