/* SPDX-License-Identifier: Apache-2.0
 * A call that only open holds keep out waits in EX_WAIT, for edge_remedy_patience_ms at most.
 * It holds no money.
 *
 * A worker has one queue for each counter of a budget, and one for each org's balance. Only one call
 * of a queue asks the ledger at a time, and it keeps its place while it asks:
 *
 *   the first call   every half second, after a settlement here, and when the last asker has left
 *   a smaller call   if the last refusal shows that it fits
 *
 * A new call asks before it joins a queue, so it is served at once if it fits. The shares of
 * connections and of memory bound the queues (queue.c). All functions run on the worker's loop thread.
 */
#ifndef HOLDFAST_EDGE_EXCHANGE_RESERVE_WAIT_H
#define HOLDFAST_EDGE_EXCHANGE_RESERVE_WAIT_H

#include "edge/exchange/context.h"
#include "edge/money/afford.h"
#include "edge/money/remedy.h"

enum {
    EXCHANGE_WAIT_ASK_MS = 500,
    EXCHANGE_WAIT_SWEEP_ASKS = 8, /* A sweep lets at most so many queues of one list ask. */
};

/* A call's place in a queue. Its owner sets the first two fields. */
struct exchange_wait {
    void *call;
    uint64_t caller;               /* As edge_request.caller. */
    int64_t needed_nanos;          /* Its last reserve has needed so much. */
    struct edge_wait_queue *queue; /* NULL: the call is in none. */
    TAILQ_ENTRY(exchange_wait) entry;
    uint64_t since_ms;  /* in that queue */
    uint64_t before_ms; /* in queues that it has left */
    bool has_seat;      /* It counts in the shares of its key and org (queue.c). */
    bool lacked_seat;   /* One of those shares was full when it last wanted to wait. */
};

/* `e` tells the refusal `r` by open holds of this org. Returns whether the call has a place. */
bool exchange_join_queue(struct exchange_wait *w, struct edge_context *ctx,
                         const struct proto_uuid *org, const struct proto_result *r,
                         const struct edge_error *e);
/* Call this when the call has its hold, or ends. It may be in no queue. */
void exchange_leave_queue(struct exchange_wait *w, struct edge_context *ctx);
/* Returns how long the call has waited, including the time in its present queue. */
uint64_t exchange_waited_ms(const struct exchange_wait *w, uint64_t now_ms);

/* Returns the list that has the org's queues. Several orgs can share a list. */
struct edge_wait_list *exchange_wait_list(struct edge_context *ctx, const struct proto_uuid *org);
/* A caller's hold has ended or shrunk. The queues that it has probably kept waiting become due. */
void exchange_alert_queues(struct edge_context *ctx, const struct proto_uuid *org, uint64_t caller);
/* Returns a call of the queue that is due longest at `by_ms`, or NULL. That call must now ask the
 * ledger. If by_ms is 0, only a queue that goes on after an answer of the ledger is due. */
void *exchange_next_asker(struct edge_wait_list *list, uint64_t by_ms, uint64_t now_ms);

#endif
