/* SPDX-License-Identifier: Apache-2.0 */
#include "edge/exchange/reserve/wait.h"

#include "edge/exchange/exchange_state.h"
#include "edge/exchange/translate.h"
#include "edge/money/afford.h"
#include "proto/budget.h"
#include "proto/http/request.h"
#include "proto/message/private_budget.h"

#include <stdlib.h>
#include <sys/param.h>

/* Waiting calls leave so much of their key's share, as a part of the worker's memory, to calls that can run. */
enum { SPARE_MEMORY_PART = 32 };

struct edge_wait_queue {
    LIST_ENTRY(edge_wait_queue) entry;
    struct proto_uuid org;
    uint32_t budget; /* 0: the calls wait for a child key's budget, or for the org's balance. */
    uint64_t child;
    uint32_t subject;
    char instance[PROTO_NAME_MAX + 1];
    bool of_org;                       /* The calls of all keys count in it. */
    TAILQ_HEAD(, edge_exchange) calls; /* This is never empty. */
    struct edge_exchange *asker;       /* NULL: all calls are in EX_WAIT. */
    struct edge_exchange *smaller;     /* It asks next. NULL: the first call does. */
    uint64_t due_ms;
};

struct edge_wait_list *exchange_wait_list(struct edge_context *ctx, const struct proto_uuid *org)
{
    return &ctx->wait_lists[org->b[sizeof org->b - 1] % EDGE_WAIT_LISTS];
}

/* ---- joining and leaving ---- */

/* Finds or makes the queue for the refusal in x->error. NULL: no memory. */
static struct edge_wait_queue *queue_of(struct edge_exchange *x, const struct proto_uuid *org)
{
    const struct edge_error *e = &x->error;
    struct edge_wait_list *list = exchange_wait_list(x->ctx, org);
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
                                  .due_ms = uv_now(x->ctx->loop) + EXCHANGE_WAIT_ASK_MS};
    memcpy(q->instance, e->instance, sizeof q->instance);
    TAILQ_INIT(&q->calls);
    LIST_INSERT_HEAD(list, q, entry);
    return q;
}

static uint64_t patience_ms(const struct edge_exchange *x)
{
    const struct edge_try t = exchange_try(x);
    return edge_remedy_patience_ms(&t);
}

static uint64_t deadline_ms(const struct edge_exchange *x)
{
    return x->wait.since_ms + patience_ms(x) - x->wait.waited_ms;
}

/* A refusal for money shows that the key is valid, so the call counts in its org's share. */
static bool has_memory(struct edge_exchange *x, const struct proto_uuid *org)
{
    const struct http_memory *memory = x->ctx->memory;
    const struct http_claim *claim = &x->room.claim;
    edge_keys_accepted(x->ctx->keys, &x->request.cred, org, uv_now(x->ctx->loop));
    if (!x->is_trial)
        http_request_vouch(x->request.http);
    if (!exchange_move_room(x, org))
        return false;
    return !memory->scarce ||
           http_claim_fits(claim, http_claim_bytes(claim) + memory->limit / SPARE_MEMORY_PART);
}

/* The queue's asker is refused again. Each call that asks in its place is smaller, so this ends. */
static void find_smaller(struct edge_wait_queue *q, const struct proto_result *r)
{
    const struct edge_error *e = &q->asker->error;
    const int64_t most = MIN(edge_refusal_left(e, r), edge_refusal_needed(e) - 1);
    struct edge_exchange *x;
    TAILQ_FOREACH(x, &q->calls, wait.entry)
    {
        if (edge_refusal_needed(&x->error) <= most) {
            q->smaller = x;
            q->due_ms = 0;
            return;
        }
    }
}

bool exchange_may_wait(const struct edge_exchange *x)
{
    return !edge_context_hurries(x->ctx) && x->wait.waited_ms < patience_ms(x);
}

bool exchange_join_queue(struct edge_exchange *x, const struct proto_result *r)
{
    if (!exchange_may_wait(x))
        return false;
    const struct proto_uuid *org =
        x->error.has_budget ? &r->body.refused.org : &r->body.short_of.org;
    if (x->wait.queue == NULL && !has_memory(x, org))
        return false;
    struct edge_wait_queue *q = queue_of(x, org);
    if (q == NULL)
        return false;
    if (q == x->wait.queue) {
        find_smaller(q, r);
        q->asker = NULL;
        return true;
    }
    exchange_leave_queue(x);
    TAILQ_INSERT_TAIL(&q->calls, x, wait.entry);
    x->ctx->n_queued++;
    x->wait.queue = q;
    x->wait.since_ms = uv_now(x->ctx->loop);
    x->refusal.short_org = *org;
    return true;
}

void exchange_leave_queue(struct edge_exchange *x)
{
    struct edge_wait_queue *q = x->wait.queue;
    if (q == NULL)
        return;
    TAILQ_REMOVE(&q->calls, x, wait.entry);
    x->ctx->n_queued--;
    x->wait.queue = NULL;
    x->wait.waited_ms += uv_now(x->ctx->loop) - x->wait.since_ms;
    if (q->smaller == x)
        q->smaller = NULL;
    if (q->asker == x) {
        q->asker = NULL;
        q->due_ms = 0;
    }
    if (TAILQ_EMPTY(&q->calls)) {
        LIST_REMOVE(q, entry);
        free(q);
    }
}

/* The call keeps only the client's body, and the refusal that it gets if its time runs out. */
enum exchange_state exchange_wait(struct edge_exchange *x)
{
    edge_note_drop(x->reserve.note);
    x->reserve.note = NULL;
    exchange_drop_body(x);
    exchange_count_room(x);
    x->until_ms = deadline_ms(x);
    return EX_WAIT;
}

/* ---- asking again ---- */

void exchange_alert_queues(const struct edge_exchange *x)
{
    struct edge_wait_queue *q;
    LIST_FOREACH(q, exchange_wait_list(x->ctx, &x->org), entry)
    {
        const bool same_key = exchange_caller(TAILQ_FIRST(&q->calls)) == exchange_caller(x);
        if (proto_uuid_eq(&q->org, &x->org) && (q->of_org || same_key))
            q->due_ms = MIN(q->due_ms, uv_now(x->ctx->loop));
    }
}

/* Rules, prices and bills may have changed, so the call is checked and bounded again. */
static void forget_refusal(struct edge_exchange *x)
{
    exchange_withdraw_refusal(x);
    edge_remedy_waited(&x->constraints);
    x->permit.barred = PROTO_OK;
    x->reserve.stale_until_ms = 0;
}

enum exchange_state exchange_stop_waiting(struct edge_exchange *x)
{
    exchange_leave_queue(x);
    if (!x->refusal.announced.waits || edge_context_hurries(x->ctx))
        return x->error.has_credit ? EX_TOPUP : EX_DONE;
    forget_refusal(x);
    return EX_GUARD;
}

struct edge_exchange *exchange_next_asker(struct edge_wait_list *list, uint64_t by_ms)
{
    struct edge_wait_queue *q, *due = NULL;
    LIST_FOREACH(q, list, entry)
    {
        if (q->asker == NULL && q->due_ms <= by_ms && (due == NULL || q->due_ms < due->due_ms))
            due = q;
    }
    if (due == NULL)
        return NULL;
    struct edge_exchange *x = due->smaller != NULL ? due->smaller : TAILQ_FIRST(&due->calls);
    due->asker = x;
    due->smaller = NULL;
    due->due_ms = uv_now(x->ctx->loop) + EXCHANGE_WAIT_ASK_MS;
    forget_refusal(x);
    return x;
}
